#include "sim/audit/cluster_facts.h"

#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/strings.h"
#include "sim/check/health/common/enumeration.h"
#include "sim/check/health/observe/copies.h"
#include "sim/check/health/observe/read_traits.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/layout/zones.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/types/diagnostics.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

// The loader keeps the zones of a nodes.conf even if only some nodes have one.
void DropIncompleteZones(Scenario* scenario) {
  if (scenario->zones.empty() || !AnnouncedZones(*scenario->layout).empty()) return;
  NodesConf layout = *scenario->layout;
  for (NodesConfNode& node : layout.nodes) node.address.availability_zone.clear();
  scenario->layout = std::make_shared<const NodesConf>(std::move(layout));
  scenario->zones.clear();
}

std::optional<Duration> SimulatedLinkOutage(const ObservedCluster& cluster,
                                            const ObservedNode& node, bool has_majority) {
  if (!node.up || !node.primary) return std::nullopt;
  const ObservedNode& primary = cluster.nodes[*node.primary];
  // A link that is broken now has been so for long when the primary fails.
  constexpr Duration kUntilTheFailure = Seconds(86'400);
  if (node.traits.link == LinkState::kDown) {
    return primary.up ? kUntilTheFailure
                      : std::clamp(node.traits.link_down_for, Seconds(1), kUntilTheFailure);
  }
  // A replica that could be elected would have been.
  const bool passed_over =
      has_majority && (IsFailoverOverdue(cluster, primary) || primary.lost_address);
  return node.traits.link_broken() || passed_over ? std::optional(kEndless) : std::nullopt;
}

void BreakLinks(const ObservedCluster& cluster, Scenario* scenario) {
  const bool has_majority = HasMajority(cluster);
  std::map<int64_t, NodeOverride> by_length;
  int64_t index = 0;
  for (const LayoutNode& node : RunningNodes(*scenario->layout)) {
    if (const auto outage = SimulatedLinkOutage(cluster, cluster.nodes[node.line], has_majority)) {
      by_length[outage->us].link_down_for = outage;
      by_length[outage->us].target.nodes.push_back(index);
    }
    ++index;
  }
  for (auto& [length_us, over] : by_length) scenario->overrides.push_back(std::move(over));
}

// The audit has these values per node, where a description has one for all.
void DropSharedValues(ClusterSources* sources) {
  sources->persistence = true;
  sources->shard_bytes = sources->write_bytes_per_s = 0;
}

std::optional<UnitError> LoadCluster(ClusterFacts* facts) {
  ClusterSources sources = facts->observed.sources;
  DropSharedValues(&sources);
  sources.addresses_are_hosts = facts->observed.service == nullptr;
  const Parsed<ClusterDescription> described = DescribeCluster(sources);
  if (!described.ok()) return described.error();
  NewScenario wanted = described.value().scenario;
  wanted.name = "audit";
  wanted.cluster_only = true;
  const Parsed<NewScenarioText> made = WriteNewScenario(wanted);
  if (!made.ok()) return made.error();
  facts->server = described.value().server;
  facts->sync_directives = described.value().sync_directives;
  facts->assumptions = described.value().assumptions;
  std::vector<Diagnostic> diagnostics;
  std::optional<Scenario> scenario = LoadScenario(made.value().text, "", &diagnostics);
  for (const Diagnostic& d : diagnostics) {
    const std::string& source = SourceOfLine(made.value(), d.line);
    if (d.severity == Severity::kError) return UnitError{source + ": " + d.message, d.help};
    // The problems say more than the warnings about the node list.
    if (source != sources.name)
      facts->assumptions.push_back(Printable(source + ": " + d.message + "."));
  }
  if (!scenario) return UnitError{"this cluster cannot be simulated", ""};
  DropIncompleteZones(&*scenario);
  BreakLinks(facts->observed, &*scenario);
  facts->scenario = *std::move(scenario);
  return std::nullopt;
}

void FindMachines(ClusterFacts* facts) {
  std::vector<ObservedNode>& nodes = facts->observed.nodes;
  // Given hosts can join several addresses, but do not split one.
  std::map<std::string, std::string> host_of_address;
  const Scenario& scenario = facts->scenario;
  const std::vector<LayoutNode> running =
      scenario.layout ? RunningNodes(*scenario.layout) : std::vector<LayoutNode>();
  for (const HostSpec& host : scenario.hosts) {
    for (const int64_t index : host.nodes)
      host_of_address.emplace(nodes[running[static_cast<size_t>(index)].line].host, host.name);
  }
  for (ObservedNode& node : nodes) {
    if (node.pod || node.host.empty()) continue;
    const bool loopback = node.host.starts_with("127.") || node.host == "::1";
    node.machine =
        loopback ? "localhost" : host_of_address.emplace(node.host, node.host).first->second;
  }
}

void PinNodes(ClusterFacts* facts) {
  std::vector<ObservedNode>& nodes = facts->observed.nodes;
  for (const Problem& problem : facts->problems) {
    // A primary that only lacks replicas may be given some.
    if (problem.impact == Impact::kNone || problem.kind == "too_few_replicas") continue;
    for (const size_t node : problem.nodes) {
      NodeTraits& traits = nodes[node].traits;
      traits.may_change_role = false;
      traits.can_log_in &=
          problem.kind != "no_primary_auth" && problem.kind != "wrong_primary_auth";
      traits.permits_sync &= problem.kind != "replication_denied";
    }
  }
  // With synchronous replication, a primary without slots is a witness.
  for (ObservedNode& node : nodes) {
    if (!facts->sync_directives.empty() && !node.is_replica() && node.slots == 0) {
      node.traits.may_change_role = false;
    }
  }
}

void ListUnknownState(ClusterFacts* facts) {
  const ObservedCluster& cluster = facts->observed;
  const auto note = [&](const char* what, auto lacks) {
    const size_t count = cluster.UpWhere(lacks).size();
    const bool all = count == cluster.UpNodes().size();
    if (count > 0) facts->unknown.push_back(what + (all ? "" : " of " + Plural(count, "node")));
  };
  if (cluster.nodes.empty()) facts->unknown.emplace_back("the nodes, which CLUSTER NODES lists");
  note("replication, disk and memory state", [](const ObservedNode& n) {
    return n.Info("role").empty() || n.Info("used_memory").empty();
  });
  note("the settings", [](const ObservedNode& n) { return n.report.config.empty(); });
  note("the pod volumes",
       [](const auto& n) { return n.pod && n.pod->volume == PodVolume::kUnknown; });
  if (cluster.sources.saved) {
    note("the views", [](const ObservedNode& n) { return n.report.view == nullptr; });
  }
  if (cluster.from_nodes_conf && cluster.sources.saved)
    facts->unknown.emplace_back("whether the nodes run, which a nodes.conf does not show");
  note("the host", [&](const ObservedNode& n) { return cluster.HasUnknownHost(n); });
  const std::vector<std::string>& unread = cluster.sources.unread;
  facts->unknown.insert(facts->unknown.end(), unread.begin(), unread.end());
}

void ListUncomparedContents(ClusterFacts* facts) {
  const ObservedCluster& cluster = facts->observed;
  std::vector<std::string> parts;
  const auto note = [&](const char* what, auto lacks) {
    if (!cluster.UpWhere(lacks).empty()) parts.emplace_back(what);
  };
  note("key counts", [&](const ObservedNode& n) {
    return n.primary && cluster.nodes[*n.primary].up &&
           CompareData(n, cluster.nodes[*n.primary]) == CopyState::kUnknown;
  });
  note("users", [](const auto& n) { return !IsKnown(Aspect::kUsers, n); });
  note("modules", [](const auto& n) { return !IsKnown(Aspect::kModules, n); });
  note("functions", [](const auto& n) { return !IsKnown(Aspect::kFunctions, n); });
  note("some settings",
       [](const auto& n) { return !n.report.config.empty() && !IsKnown(Aspect::kSettings, n); });
  note("keys outside owned slots",
       [](const auto& n) { return n.slots > 0 && !ForeignKeyCount(n); });
  if (parts.empty()) return;
  const std::string missing = absl::StrJoin(cluster.sources.missing_permissions, " ");
  facts->unknown.push_back(Enumeration(parts, parts.size()) +
                           (missing.empty() ? "" : " (the user lacks " + missing + ")"));
}

void ListAssumedTraits(ClusterFacts* facts) {
  const ObservedCluster& cluster = facts->observed;
  const Nodes assumed = cluster.UpWhere([](const auto& n) { return n.traits.persistence_assumed; });
  if (!assumed.empty()) {
    const bool none = cluster.nodes[assumed.front()].traits.persistence == Persistence::kNone;
    const std::string nodes = Plural(assumed.size(), "node");
    facts->assumptions.push_back(
        none ? "No persistence is assumed on " + nodes +
                   ", as on a node that was read (--persistence)."
             : "Snapshots are assumed on " + nodes +
                   ". With none, a quick restart erases a shard (--persistence).");
  }
  const Nodes unmeasured = cluster.UpWhere([](const ObservedNode& n) {
    return n.slots > 0 && !n.replicas.empty() &&
           !(n.traits.data_bytes && n.traits.write_bytes_per_s);
  });
  if (!unmeasured.empty()) {
    facts->unknown.emplace_back("full syncs");
    facts->assumptions.push_back("Without --data-size and --write-rate, syncs of " +
                                 Plural(unmeasured.size(), "shard") +
                                 " are simulated as fast and successful.");
  }
  if (const ManagedService* similar = ServiceWithSamePorts(cluster.view);
      similar != nullptr && cluster.given.service.empty()) {
    facts->assumptions.push_back(
        absl::StrCat("These ports are also those of ", ToAbsl(similar->name),
                     ". If the cluster is managed, add --service ", ToAbsl(similar->option), "."));
  }
}

}  // namespace

Parsed<ClusterFacts> GatherFacts(ClusterSources sources, GivenFacts given) {
  // Without a name, WriteNewScenario() would ignore the node list.
  if (sources.name.empty()) sources.name = "input";
  ClusterFacts facts;
  facts.source = Printable(sources.name);
  const Parsed<ObservedCluster> observed = Observe(std::move(sources), std::move(given));
  if (!observed.ok()) return observed.error();
  facts.observed = observed.value();
  if (!facts.observed.sources.nodes.empty()) {
    if (std::optional<UnitError> error = LoadCluster(&facts)) return *std::move(error);
  }
  FindMachines(&facts);
  facts.problems = Diagnose(facts.observed);
  PinNodes(&facts);
  ListUnknownState(&facts);
  if (facts.observed.service == nullptr) ListUncomparedContents(&facts);
  if (facts.observed.service == nullptr && !facts.observed.partial && !facts.Has(Impact::kOutage))
    ListAssumedTraits(&facts);
  return facts;
}

}  // namespace gossamer::sim::audit
