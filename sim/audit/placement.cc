#include "sim/audit/placement.h"

#include <algorithm>
#include <cmath>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "core/bus/types.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/layout/layout.h"

namespace gossamer::sim::audit {
namespace {

// Shards whose sizes are within about this ratio count as equally large.
constexpr double kSameSizeRatio = 1.03;

bool Selects(const NodeOverride& over, size_t node) {
  return std::ranges::find(over.target.nodes, static_cast<int64_t>(node)) !=
         over.target.nodes.end();
}

std::string ProfileText(const Scenario& cluster, size_t node) {
  std::string text = cluster.rules;
  for (const NodeOverride& over : cluster.overrides) {
    if (over.rules && Selects(over, node)) text = *over.rules;
    if (over.link_down_for && Selects(over, node))
      absl::StrAppend(&text, " ", over.link_down_for->us);
  }
  for (const auto& [name, value] : ConfigOf(cluster, node)) {
    const bool identity = name.starts_with("cluster-announce") || name == "availability-zone";
    if (!identity) absl::StrAppend(&text, " ", name, "=", value);
  }
  return text;
}

void AddDomains(const Scenario& cluster, Placement* placement) {
  for (const HostSpec& host : cluster.hosts) {
    for (const int64_t node : host.nodes) {
      placement->nodes[static_cast<size_t>(node)].host = placement->hosts.size();
    }
    placement->hosts.push_back({host.name, {host.nodes.begin(), host.nodes.end()}});
  }
  for (const std::string& name : cluster.zones) {
    Domain zone{name, {}};
    for (size_t i = 0; i < placement->nodes.size(); ++i) {
      PlacedNode& node = placement->nodes[i];
      if (cluster.layout->nodes[node.line].address.availability_zone != name) continue;
      node.zone = placement->zones.size();
      zone.nodes.push_back(i);
    }
    if (!zone.nodes.empty()) placement->zones.push_back(std::move(zone));
  }
}

// A scenario has identifiers in place of IPv6 addresses and missing ones.
void NameHostsByAddress(const ObservedCluster& cluster, Placement* placement) {
  if (!cluster.sources.hosts.empty() || cluster.sources.kubernetes) return;
  for (Domain& host : placement->hosts) {
    const ObservedNode& node = cluster.nodes[placement->nodes[host.nodes.front()].line];
    host.known = !cluster.HasUnknownHost(node);
    if (!host.known) host.name = "unknown";
    if (node.host.find(':') != std::string::npos) host.name = node.host;
  }
}

void AddCommittees(const ObservedCluster& cluster, Placement* placement) {
  std::map<std::string_view, size_t> running;
  for (size_t i = 0; i < placement->nodes.size(); ++i) {
    if (placement->nodes[i].up)
      running[cluster.nodes[placement->nodes[i].line].line.name.view()] = i;
  }
  for (const PlacedNode& node : placement->nodes) {
    if (!node.primary) continue;
    const ObservedNode& primary = cluster.nodes[node.line];
    const auto listed_in = [&](std::string_view field) {
      std::vector<size_t> nodes;
      const std::vector<std::string> ids = absl::StrSplit(std::string(primary.Info(field)), ',');
      for (const std::string& id : ids) {
        if (const auto found = running.find(id); found != running.end())
          nodes.push_back(found->second);
      }
      return nodes;
    };
    const size_t size = primary.InfoNumber("sync_committee_seats");
    if (size == 0) continue;
    placement->shards[node.shard].committee = {size, listed_in("sync_committee_nodes"),
                                               listed_in("sync_in_sync_nodes")};
  }
}

bool LosesMajority(const Committee& committee, std::span<const size_t> lost) {
  const auto is_left = [lost](size_t node) { return std::ranges::find(lost, node) == lost.end(); };
  return !std::ranges::all_of(committee.copies, is_left) &&
         std::cmp_less_equal(2 * std::ranges::count_if(committee.seats, is_left), committee.size);
}

int64_t SizeClass(const Placement& placement, uint32_t slots) {
  const double average = static_cast<double>(kSlots) / static_cast<double>(placement.voters);
  return std::llround(std::log(slots / average) / std::log(kSameSizeRatio));
}

// Says whether the primary, or any replica that may replace it, refuses writes after a loss. The
// replicas have to connect again to a new primary, or to one that has `restarted`.
template <class IsLost>
bool RefusesWritesAfter(const Placement& placement, size_t shard, IsLost is_lost,
                        bool restarted = false) {
  const std::vector<size_t>& members = placement.shards[shard].nodes;
  const auto is_left = [&](size_t n) { return placement.nodes[n].has_copy() && !is_lost(n); };
  const auto refuses_as_primary = [&](size_t leader) {
    const NodeTraits& traits = placement.nodes[leader].traits;
    const bool keeps_links = placement.nodes[leader].primary && !restarted;
    const auto replicas = std::ranges::count_if(members, [&](size_t n) {
      return n != leader && is_left(n) &&
             (keeps_links || placement.nodes[n].traits.CanConnectTo(traits));
    });
    return traits.refuses_writes() || std::cmp_less(replicas, traits.min_replicas);
  };
  const std::optional<size_t> primary = placement.PrimaryOf(shard);
  if (primary && is_left(*primary)) return refuses_as_primary(*primary);
  return std::ranges::any_of(members, [&](size_t n) {
    return is_left(n) && placement.nodes[n].electable && refuses_as_primary(n);
  });
}

// Adds the effect on one shard that has slots, and returns its part of the signature.
std::string PredictShard(const Placement& placement, size_t shard, std::span<const size_t> lost,
                         bool loses_committee, Prediction* out) {
  const auto is_lost = [lost](size_t node) { return std::ranges::find(lost, node) != lost.end(); };
  const std::vector<size_t>& nodes = placement.shards[shard].nodes;
  const auto any_left = [&](auto predicate) {
    return std::ranges::any_of(nodes, [&](size_t node) {
      return placement.nodes[node].up && !is_lost(node) && predicate(placement.nodes[node]);
    });
  };
  const bool keeps_primary = any_left([](const PlacedNode& n) { return n.primary; });
  const bool served =
      keeps_primary || any_left([](const auto& n) { return n.has_copy() && n.electable; });
  const bool stalled = served && loses_committee;
  const bool read_only = served && !stalled && RefusesWritesAfter(placement, shard, is_lost) &&
                         !placement.RefusesWrites(shard);
  if (keeps_primary && !read_only && !stalled) return "";
  const uint32_t slots = placement.shards[shard].slots;
  if (!keeps_primary) out->slots += slots;
  if (stalled) out->stalled_shards.push_back(shard);
  if (read_only) out->read_only_shards.push_back(shard);
  if (!any_left([](const PlacedNode&) { return true; })) {
    out->lost_shards.push_back(shard);
  } else if (!served) {
    const bool unsynced = any_left([](const PlacedNode& n) { return !n.has_copy(); });
    (unsynced ? out->unsynced_shards : out->unelectable_shards).push_back(shard);
  }
  std::vector<std::string> members;
  for (const size_t index : nodes) {
    const PlacedNode& node = placement.nodes[index];
    if (node.up)
      members.push_back(
          absl::StrCat(is_lost(index) ? "-" : "+", node.primary ? "p" : "r", node.profile));
  }
  std::ranges::sort(members);
  return absl::StrCat(SizeClass(placement, slots), read_only ? "!" : "", stalled ? "?" : "",
                      absl::StrJoin(members, ""));
}

}  // namespace

const std::vector<Domain>& Placement::domains(Level level) const {
  return level == Level::kNode ? singles : level == Level::kHost ? hosts : zones;
}

size_t Placement::DomainOf(size_t node, Level level) const {
  return level == Level::kNode ? node : level == Level::kHost ? nodes[node].host : nodes[node].zone;
}

bool Placement::Votes(size_t node) const {
  return nodes[node].primary && nodes[node].up && shards[nodes[node].shard].slots > 0;
}

std::optional<size_t> Placement::PrimaryOf(size_t shard) const {
  for (const size_t node : shards[shard].nodes) {
    if (nodes[node].primary) return node;
  }
  return std::nullopt;
}

size_t Placement::SpareVoters() const {
  return live_voters - std::min(live_voters, voters / 2 + 1);
}

size_t Placement::VotersIn(const Domain& domain) const {
  return static_cast<size_t>(
      std::ranges::count_if(domain.nodes, [this](size_t node) { return Votes(node); }));
}

bool Placement::Exposed(size_t shard, Level level) const {
  const std::optional<size_t> primary = PrimaryOf(shard);
  if (!primary || !Votes(*primary) || domains(level).empty()) return false;
  return std::ranges::none_of(shards[shard].nodes, [&](size_t node) {
    return nodes[node].has_copy() && nodes[node].electable &&
           DomainOf(node, level) != DomainOf(*primary, level);
  });
}

bool Placement::WritesExposed(size_t shard, Level level) const {
  const std::vector<size_t>& members = shards[shard].nodes;
  const auto has_minimum = [this](size_t node) { return nodes[node].traits.min_replicas > 0; };
  if (shards[shard].slots == 0 || domains(level).empty() ||
      std::ranges::none_of(members, has_minimum)) {
    return false;
  }
  return std::ranges::any_of(members, [&](size_t lost) {
    return RefusesWritesAfter(
        *this, shard, [&](size_t node) { return DomainOf(node, level) == DomainOf(lost, level); });
  });
}

bool Placement::RefusesWrites(size_t shard) const {
  return RefusesWritesAfter(*this, shard, [](size_t) { return false; });
}

bool Placement::RestartStopsWrites(size_t shard) const {
  const auto nothing = [](size_t) { return false; };
  return !RefusesWrites(shard) && RefusesWritesAfter(*this, shard, nothing, /*restarted=*/true);
}

bool Placement::Pinned(size_t shard) const {
  return std::ranges::any_of(shards[shard].nodes, [this](size_t node) {
    return nodes[node].up && !nodes[node].traits.may_change_role;
  });
}

std::map<std::string, std::string> ConfigOf(const Scenario& cluster, size_t node) {
  std::map<std::string, std::string> config = cluster.config;
  for (const NodeOverride& over : cluster.overrides) {
    if (!Selects(over, node)) continue;
    for (const auto& [name, value] : over.config) config[name] = value;
  }
  return config;
}

Placement PlacementOf(const ClusterFacts& facts) {
  const Scenario& cluster = facts.scenario;
  const NodesConf& layout = *cluster.layout;
  Placement placement;
  placement.shards.resize(static_cast<size_t>(ShardCount(layout)));
  std::map<std::string, size_t> profiles;
  for (const LayoutNode& running : RunningNodes(layout)) {
    const size_t index = placement.nodes.size();
    const NodesConfNode& line = layout.nodes[running.line];
    PlacedNode& node = placement.nodes.emplace_back();
    node.line = running.line;
    node.shard = static_cast<size_t>(running.shard);
    node.primary = running.primary;
    node.up = (line.flags & flag::kFail) == 0;
    node.electable = ConfigOf(cluster, index)["cluster-replica-no-failover"] != "yes";
    node.traits = facts.observed.nodes[node.line].traits;
    node.profile = profiles.emplace(ProfileText(cluster, index), profiles.size()).first->second;
    PlacedShard& shard = placement.shards[node.shard];
    shard.nodes.push_back(index);
    for (const SlotRange& range : line.slots) shard.slots += range.last - range.first + 1u;
    // Primaries come first, and a replica stands in for one that was not read.
    if (!shard.data_bytes) shard.data_bytes = node.traits.data_bytes;
    if (!shard.write_bytes_per_s) shard.write_bytes_per_s = node.traits.write_bytes_per_s;
    placement.singles.push_back({facts.observed.nodes[node.line].label, {index}});
    placement.live_voters += placement.Votes(index) ? 1 : 0;
  }
  for (const NodesConfNode& line : layout.nodes) placement.voters += line.slots.empty() ? 0 : 1;
  AddDomains(cluster, &placement);
  NameHostsByAddress(facts.observed, &placement);
  AddCommittees(facts.observed, &placement);
  placement.needs_majority =
      facts.sync_directives.empty() || placement.voters >= 3 || placement.nodes.size() < 3;
  return placement;
}

Prediction Predict(const Placement& placement, std::span<const size_t> lost) {
  Prediction out;
  std::map<size_t, std::vector<size_t>> by_shard;
  for (const size_t index : lost) {
    const PlacedNode& node = placement.nodes[index];
    if (!node.up) continue;
    out.primaries += placement.Votes(index) ? 1 : 0;
    out.replicas += node.primary ? 0 : 1;
    if (placement.shards[node.shard].slots > 0) by_shard[node.shard].push_back(index);
  }
  std::vector<std::string> parts;
  for (const auto& [shard, nodes] : by_shard) {
    const bool loses_committee = LosesMajority(placement.shards[shard].committee, lost);
    std::string part = PredictShard(placement, shard, nodes, loses_committee, &out);
    if (!part.empty()) parts.push_back(std::move(part));
  }
  out.quorum_lost = placement.needs_majority && out.primaries > placement.SpareVoters();
  std::ranges::sort(parts);
  out.signature = absl::StrJoin(parts, " ");
  return out;
}

}  // namespace gossamer::sim::audit
