#include "sim/model/start/start.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/cluster/settings/config_options.h"
#include "core/cluster/start/formed_start.h"
#include "sim/model/common/select.h"
#include "sim/model/start/broken_links.h"
#include "sim/model/start/placement.h"
#include "sim/model/start/start_layout.h"
#include "sim/model/start/start_parts.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/types/added_nodes.h"
#include "sim/scenario/types/groups.h"

namespace gossamer::sim {
namespace {

// Where time is synchronised, a node's wall clock may be off by so much.
constexpr Duration kClockError = Millis(2);

// ---- Formed and cold ----

class FormedBuilder {
 public:
  FormedBuilder(const Scenario& scenario, uint64_t seed, HostTables* tables, Hosts* hosts,
                const std::vector<NodeInfo>& nodes)
      : scenario_(scenario), seed_(seed), tables_(tables), hosts_(hosts), nodes_(nodes) {}

  // REQUIRES: every host was booted with its own line.
  FormedCluster Build() {
    FormedCluster cluster;
    cluster.linked = scenario_.start == StartKind::kFormed;
    cluster.spread = cluster.linked;
    cluster.current_epoch = {static_cast<uint64_t>(scenario_.shards)};
    for (const NodeInfo& info : nodes_) {
      cluster.members.push_back(Member(info));
      if (!info.starts_as_primary) continue;
      const SlotRange range = SlotsOfShard(info.shard, scenario_.shards);
      for (uint32_t slot = range.first; slot <= range.last; ++slot) {
        cluster.slots.Assign(static_cast<Slot>(slot), cluster.members.back().key);
      }
    }
    if (cluster.spread) DrawPongWave(seed_, hosts_->host(0).node->state(), &cluster);
    return cluster;
  }

 private:
  FormedMember Member(const NodeInfo& info) {
    const State& own = hosts_->host(info.index.value).node->state();
    FormedMember member;
    member.key = own.myself;
    member.repl_offset = hosts_->host(info.index.value).start_offset;
    member.knows_leases = own.rules.leases;
    member.flags = CapabilityFlags(hosts_->host(info.index.value));
    PeerFacts facts = own.peers.facts(own.myself);
    uint64_t primary_hash = 0;
    if (info.starts_as_primary) {
      member.flags |= flag::kPrimary;
      if (scenario_.replicas_per_shard > 0) member.flags |= flag::kMigrateTo;
      facts.config_epoch = {static_cast<uint64_t>(info.shard) + 1};
      SlotSet slots;
      slots.SetRange(SlotsOfShard(info.shard, scenario_.shards));
      facts.slots = tables_->pool.slot_sets().Intern(slots);
    } else {
      member.flags |= flag::kReplica;
      const NodeKey primary =
          hosts_->host(PrimaryOf(nodes_, info.index.value).value).node->state().myself;
      facts.replicaof = primary;
      primary_hash = tables_->pool.names().name_hash(primary);
    }
    member.facts = tables_->facts.Intern(facts, primary_hash);
    return member;
  }

  const Scenario& scenario_;
  uint64_t seed_;
  HostTables* tables_;
  Hosts* hosts_;
  const std::vector<NodeInfo>& nodes_;
};

void StartFormed(const Scenario& scenario, uint64_t seed, Network* network,
                 ReplicationModel* replication, Hosts* hosts, const std::vector<NodeInfo>& nodes) {
  for (const NodeInfo& info : nodes) {
    hosts->Boot(info.index.value, OwnLine(info, DrawShardId(seed, info.shard)), true);
  }
  FormedCluster cluster;
  for (uint32_t i = 0; i < nodes.size(); ++i) {
    // Facts are interned in each lane's own table.
    HostTables* tables = hosts->host(i).tables;
    if (i == 0 || tables != hosts->host(i - 1).tables)
      cluster = FormedBuilder(scenario, seed, tables, hosts, nodes).Build();
    FillFormedState(cluster, i, hosts->NowOf(i), Rng(seed, "formed-start", i),
                    &hosts->host(i).node->mutable_state());
    // Primaries come first. After a cold start replicas have to sync before their data count.
    const bool synced = cluster.linked && !nodes[i].starts_as_primary;
    const uint32_t source = synced ? PrimaryOf(nodes, i).value : ReplicationModel::kNone;
    replication->Begin(i, source, hosts->host(i).start_offset, Instant{});
    hosts->Adopt(i);
  }
  for (const NodeInfo& info : nodes) {
    if (cluster.linked || info.starts_as_primary) continue;
    const uint32_t primary = PrimaryOf(nodes, info.index.value).value;
    hosts->StartFollowing(info.index.value, cluster.members[primary].key, false);
  }
  if (!cluster.linked) return;
  std::vector<LinkedMember> linked;
  for (uint32_t i = 0; i < nodes.size(); ++i) linked.push_back({.node = i, .member = i});
  ConnectAll(linked, network);
}

// Appends a node that is the `place`-th of its shard.
void AppendNode(const Scenario& scenario, uint64_t seed, int64_t shard, int64_t place,
                std::vector<NodeInfo>* nodes) {
  NodeInfo info;
  info.index = NodeIndex{static_cast<uint32_t>(nodes->size())};
  info.starts_as_primary = place == 0;
  info.shard = shard;
  if (!scenario.zones.empty()) {
    info.zone = scenario.zones[static_cast<size_t>(shard + place) % scenario.zones.size()];
  }
  info.name = DrawNodeName(seed, info.index.value);
  info.ip = std::string(NodeIp(info.index.value, 0).view());
  info.port = kClientPort;
  info.cport = kBusPort;
  info.ordinal = info.index.value;
  nodes->push_back(std::move(info));
}

void AppendSentinels(const Scenario& scenario, uint64_t seed, std::vector<NodeInfo>* nodes) {
  for (uint32_t i = 0; i < scenario.group->sentinels; ++i) {
    AppendNode(scenario, seed, 0, i, nodes);
    NodeInfo& info = nodes->back();
    info.shard = 1;
    info.is_sentinel = info.starts_as_primary = true;
    info.port = kSentinelPort;
    info.cport = kSentinelPort + (kBusPort - kClientPort);
    if (!scenario.group->own_hosts) info.beside = NodeIndex{i};
  }
}

std::vector<NodeInfo> GeneratedNodes(const Scenario& scenario, uint64_t seed) {
  std::vector<NodeInfo> nodes;
  for (int64_t shard = 0; shard < scenario.shards; ++shard) {
    AppendNode(scenario, seed, shard, 0, &nodes);
  }
  for (int64_t shard = 0; shard < scenario.shards; ++shard) {
    for (int64_t place = 1; place <= scenario.replicas_per_shard; ++place) {
      AppendNode(scenario, seed, shard, place, &nodes);
    }
  }
  if (scenario.group) AppendSentinels(scenario, seed, &nodes);
  return nodes;
}

void AppendAddedNodes(const Scenario& scenario, uint64_t seed, std::vector<NodeInfo>* nodes) {
  for (const AddedNode& added : AddedNodes(scenario)) {
    const int64_t place = std::ranges::count(*nodes, added.shard, &NodeInfo::shard);
    AppendNode(scenario, seed, added.shard, place, nodes);
    NodeInfo& info = nodes->back();
    info.starts_as_primary = added.primary;
    info.present = false;
    // It gets its address as a node that moves does, which avoids those of a layout.
    info.ip = std::string(NodeIp(info.index.value, 1).view());
  }
}

SelectView ViewAtStart(const std::vector<NodeInfo>& nodes) {
  SelectView view;
  view.nodes = &nodes;
  view.is_primary = [&nodes](uint32_t i) { return nodes[i].starts_as_primary; };
  view.is_down = [](uint32_t) { return false; };
  return view;
}

// ---- From a layout ----

// Returns 3 for a node that announces the name "valkey-3" or "valkey-3.valkey.default.svc".
std::optional<int64_t> OrdinalOf(const PeerAddress& address) {
  for (const std::string_view name : {address.hostname, address.human_nodename}) {
    const std::string_view pod = name.substr(0, name.find('.'));
    const size_t dash = pod.rfind('-');
    uint64_t ordinal = 0;
    if (dash != std::string_view::npos && ParseU64(pod.substr(dash + 1), &ordinal)) {
      return static_cast<int64_t>(ordinal);
    }
  }
  return std::nullopt;
}

std::vector<NodeInfo> NodesOfLayout(const NodesConf& conf) {
  std::vector<NodeInfo> nodes;
  for (const LayoutNode& place : RunningNodes(conf)) {
    const NodesConfNode& node = conf.nodes[place.line];
    NodeInfo info;
    info.index = NodeIndex{static_cast<uint32_t>(nodes.size())};
    info.name = node.name;
    info.starts_as_primary = place.primary;
    info.shard = place.shard;
    info.ip = std::string(node.address.endpoint.ip.view());
    info.port = node.address.endpoint.port;
    info.cport = node.address.endpoint.cport;
    info.zone = node.address.availability_zone;
    info.ordinal = OrdinalOf(node.address).value_or(info.index.value);
    nodes.push_back(std::move(info));
  }
  return nodes;
}

}  // namespace

Rules RulesOf(const std::string& name, const std::vector<Bug>& bugs,
              const std::vector<Bug>& more_bugs) {
  Rules rules = *FindRules(name);
  for (const Bug bug : bugs) Plant(bug, &rules);
  for (const Bug bug : more_bugs) Plant(bug, &rules);
  return rules;
}

absl::StatusOr<NodesConf> ReadStartConf(const Scenario& scenario) {
  if (scenario.layout == nullptr) return absl::FailedPreconditionError("the layout was not read");
  if (scenario.layout->nodes.size() > kMaxActors) {
    return absl::InvalidArgumentError(
        ToAbsl("a layout of more than " + std::to_string(kMaxActors) + " nodes"));
  }
  return *scenario.layout;
}

SlotRange SlotsOfShard(int64_t shard, int64_t shards) {
  const auto bound = [shards](int64_t n) { return (n * kSlots * 2 + shards) / (shards * 2); };
  return {static_cast<Slot>(bound(shard)), static_cast<Slot>(bound(shard + 1) - 1)};
}

IpText NodeIp(uint32_t index, uint32_t move) {
  const uint32_t n = index + 1;
  return IpText::From("10." + std::to_string(move % 256) + "." + std::to_string(n / 256) + "." +
                      std::to_string(n % 256));
}

std::vector<NodeInfo> DescribeNodes(const Scenario& scenario, uint64_t seed,
                                    const std::optional<NodesConf>& conf) {
  std::vector<NodeInfo> nodes = conf ? NodesOfLayout(*conf) : GeneratedNodes(scenario, seed);
  AppendAddedNodes(scenario, seed, &nodes);
  PlaceOnHosts(scenario, &nodes);
  return nodes;
}

std::vector<NodeIndex> NodesAtStart(const Target& target, uint64_t seed, std::string_view what,
                                    size_t index, const std::vector<NodeInfo>& nodes) {
  Rng rng(seed, what, index);
  return Select(target, ViewAtStart(nodes), Selectable::kAny, &rng);
}

std::vector<NodeIndex> OverriddenNodes(const Scenario& scenario, size_t index, uint64_t seed,
                                       const std::vector<NodeInfo>& nodes) {
  const Target& target = scenario.overrides[index].target;
  std::vector<NodeIndex> all = NodesAtStart(target, seed, "override", index, nodes);
  const std::vector<NodeIndex> later = AbsentMatches(target, ViewAtStart(nodes));
  all.insert(all.end(), later.begin(), later.end());
  return all;
}

void ConfigureHosts(const Scenario& scenario, const RunOptions& options,
                    const std::vector<NodeInfo>& nodes, Hosts* hosts) {
  const auto apply = [&options](const std::map<std::string, std::string>& config,
                                ClusterOptions* to) {
    for (const auto& [name, text] : config) {
      if (options.programs != nullptr && FindOption(name) == nullptr) continue;
      const bool ok = ApplyOption(name, text, to).ok();
      GOSSAMER_CHECK(ok);  // the loader has checked every option
    }
  };
  // The clocks are synchronised, so one sub-second part serves all.
  const auto part = static_cast<int64_t>(Rng(options.seed, "wall").Below(1'000'000));
  const Rules base = RulesOf(options.rules.value_or(scenario.rules), scenario.bugs, options.bugs);
  for (const NodeInfo& info : nodes) {
    Host& host = hosts->host(info.index.value);
    host.shard = static_cast<uint32_t>(info.shard);
    host.rules = base;
    host.options = ClusterOptions{};
    host.options.port = info.port;
    host.options.cport = info.cport;
    host.options.availability_zone = info.zone;
    apply(scenario.config, &host.options);
    host.disk = Disk(scenario.fsync);
    Rng clock(options.seed, "clock", info.index.value);
    host.mono_offset = Micros(static_cast<int64_t>(clock.Below(1000)));
    const int64_t error = clock.Between(-kClockError.us, kClockError.us);
    host.wall_offset = Duration{kWallEpoch.us} + Micros(part + error);
  }
  for (size_t k = 0; k < scenario.overrides.size(); ++k) {
    const NodeOverride& o = scenario.overrides[k];
    for (const NodeIndex node : OverriddenNodes(scenario, k, options.seed, nodes)) {
      Host& host = hosts->host(node.value);
      apply(o.config, &host.options);
      if (o.rules.has_value()) host.rules = RulesOf(*o.rules, o.bugs, options.bugs);
      host.named_rules = o.rules.value_or(host.named_rules);
    }
  }
  ConfigureLinks(scenario, options.seed, nodes, hosts);
}

void StartHosts(const Scenario& scenario, uint64_t seed, const std::optional<NodesConf>& conf,
                Network* network, ReplicationModel* replication, Hosts* hosts,
                std::vector<NodeInfo>* nodes) {
  const std::vector<NodeInfo> first(nodes->begin(),
                                    std::ranges::find(*nodes, false, &NodeInfo::present));
  for (const NodeInfo& info : first) {
    const uint32_t i = info.index.value;
    network->SetAddress(i, IpText::From(info.ip), hosts->host(i).options.cport);
    network->SetNodelay(i, hosts->host(i).rules.tcp_nodelay_outbound);
  }
  switch (scenario.start) {
    case StartKind::kFormed:
    case StartKind::kCold:
      StartFormed(scenario, seed, network, replication, hosts, first);
      break;
    case StartKind::kNodesConf:
      StartLayout(*conf, seed, network, replication, hosts, first);
      break;
    case StartKind::kMeet:
      for (uint32_t i = 0; i < first.size(); ++i) {
        replication->Begin(i, ReplicationModel::kNone, 0, Instant{});
        hosts->Boot(i, std::nullopt, false);
        const State& state = hosts->host(i).node->state();
        (*nodes)[i].name = state.peers.name(state.myself);
      }
      break;
  }
  BreakLinks(*hosts, replication);
}

}  // namespace gossamer::sim
