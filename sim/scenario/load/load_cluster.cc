// The section `cluster`, with its start and its overrides.
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/enum_names.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/layout/host_map.h"
#include "sim/scenario/layout/zones.h"
#include "sim/scenario/load/fields.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

std::vector<std::string_view> StartWords() { return {"formed", "cold", "meet"}; }

// Returns false if the cluster's size is unknown because of it.
bool LoadStart(const MapReader& cluster, Scenario* scenario) {
  const TreeNode* value = cluster.Value("start");
  if (value != nullptr && value->kind == TreeNode::Kind::kMap)
    return LoadLayout(cluster, *value, cluster.context());
  cluster.Read("start", &scenario->start);
  return true;
}

std::string StartText(const Scenario& scenario) {
  if (scenario.layout != nullptr) return MapWriter(Section::kStart, scenario).Lines("    ");
  return std::string(NameOf(scenario.start));
}

// A layout stands in the text, wherever it came from, so that one file is enough.
std::string ClusterNodesText(const Scenario& scenario) {
  if (scenario.layout == nullptr) return "";
  std::string out = "|";
  const std::string conf = WriteNodesConf(*scenario.layout, {});
  for (const std::string_view line : SplitWords(conf, "\n")) {
    if (!line.starts_with("vars ")) absl::StrAppend(&out, "\n      ", ToAbsl(line));
  }
  return out;
}

constexpr KeyInfo kStartKeys[] = {
    Key("nodes_conf", Expanded<Scenario>(),
        "a file in the scenario's directory: the nodes.conf of any node, or a CLUSTER NODES reply"),
    Key("cluster_nodes", Expanded<Scenario>().WrittenBy<ClusterNodesText>(),
        "a CLUSTER NODES reply, pasted as a text block"),
};

void ReadOverrideRules(const MapReader& reader, NodeOverride* over) {
  LoadOwnRules(reader, &over->rules, &over->bugs);
}
std::string OverrideRulesText(const NodeOverride& over) { return RulesText(over.rules, over.bugs); }

void ReadNeverSynced(const MapReader& reader, NodeOverride* over) {
  bool never_synced = false;
  reader.Read("never_synced", &never_synced);
  if (!never_synced) return;
  if (over->link_down_for) {
    ErrorAt(reader.sink(), reader.KeyNode("never_synced"),
            "never_synced cannot be combined with link_down_for", "remove one of them");
  }
  over->link_down_for = kEndless;
}

std::string NeverSyncedText(const NodeOverride& over) {
  return over.link_down_for == kEndless ? "true" : "false";
}

constexpr KeyInfo kNodeOverrideKeys[] = {
    Key("target", Member<&NodeOverride::target>(), "which nodes, by their roles at the start",
        {.required = true, .child = Section::kTarget}),
    Key("config", Member<&NodeOverride::config>(), "cluster-* options of these nodes",
        {.type = ValueType::kConfig}),
    Key("rules", ByHand<ReadOverrideRules, OverrideRulesText>(),
        "rule set or server version that these nodes follow, or one with bugs to plant",
        {.child = Section::kRules, .words = RuleNames}),
    Key("link_down_for", Member<&NodeOverride::link_down_for>(),
        "their replication link has been down for this long at the start, and stays down",
        {.max = 30 * kDayUs}),
    Key("never_synced", ByHand<ReadNeverSynced, NeverSyncedText>(),
        "as link_down_for, but replicas have never synced and have no data",
        {.type = ValueType::kBoolean}),
};

void LoadOverrides(const MapReader& cluster, Scenario* scenario) {
  for (const TreeNode* item : cluster.List("nodes")) {
    MapReader reader(*item, Section::kNodeOverride, cluster.context());
    NodeOverride over;
    if (!reader.Has("target") || !reader.ReadKeys({"target"}, &over)) continue;
    reader.ReadAll(&over);
    if (item->keys.size() == 1) {
      ErrorAt(cluster.sink(), *item, "an override with only a target changes nothing",
              "add config, rules, link_down_for or never_synced");
    }
    scenario->overrides.push_back(std::move(over));
  }
}

std::string OverridesText(const Scenario& scenario) {
  std::string out;
  for (const NodeOverride& over : scenario.overrides) {
    MapWriter map(Section::kNodeOverride, over);
    if (over.link_down_for == kEndless) map.Drop("link_down_for");
    absl::StrAppend(&out, "\n    - ", map.Braces());
  }
  return out;
}

bool CheckSize(const MapReader& cluster, const Scenario& scenario) {
  if (scenario.node_count() <= kMaxScenarioNodes) return true;
  ErrorAt(cluster.sink(), cluster.KeyNode(cluster.Has("shards") ? "shards" : "replicas_per_shard"),
          absl::StrCat(scenario.shards, " shards with ", scenario.replicas_per_shard,
                       " replicas each are ", scenario.node_count(), " nodes, at most ",
                       kMaxScenarioNodes));
  return false;
}

// Reports a name that appears twice.
bool AreDistinct(std::vector<std::string> names, const std::string& noun, const TreeNode& value,
                 DiagnosticSink* sink) {
  std::sort(names.begin(), names.end());
  const auto twice = std::adjacent_find(names.begin(), names.end());
  if (twice != names.end())
    ErrorAt(sink, value, absl::StrCat(noun, " '", *twice, "' appears twice"));
  return twice == names.end();
}

// Reads failure domains. Returns false if they are wrong.
bool LoadZones(const MapReader& cluster, Scenario* scenario) {
  if (scenario->layout != nullptr) return LoadLayoutZones(cluster, scenario);
  if (!cluster.Has("zones")) return true;
  const TreeNode* value = cluster.Value("zones");
  if (value != nullptr && value->kind == TreeNode::Kind::kMap) {
    ErrorAt(cluster.sink(), *value, "a zone map applies only to the nodes of an existing cluster",
            "with `shards`, nodes are assigned to zones automatically: write zones: [a, b, c]");
    return false;
  }
  if (!cluster.Read("zones", &scenario->zones)) return false;
  return AreDistinct(scenario->zones, "zone", *value, cluster.sink());
}

std::string ZoneNamesText(const Scenario& scenario) {
  return scenario.zones.empty() ? "" : absl::StrCat("[", JoinedOf(scenario.zones, InFlow), "]");
}

// Reads the machines that nodes share. Returns false if they are wrong.
bool LoadHosts(const MapReader& cluster, Scenario* scenario) {
  const TreeNode* value = cluster.Value("hosts");
  if (value == nullptr) return !cluster.Has("hosts");
  if (scenario->layout != nullptr) return LoadLayoutHosts(*value, cluster.sink(), scenario);
  if (scenario->start == StartKind::kNodesConf) return false;  // the layout has errors
  if (value->kind == TreeNode::Kind::kMap) {
    ErrorAt(cluster.sink(), *value, "a host map applies only to the nodes of an existing cluster",
            "with `shards`, nodes are assigned to hosts automatically: write hosts: 3");
    return false;
  }
  std::vector<std::string> names;
  if (value->kind == TreeNode::Kind::kScalar && IsNumber(value->text)) {
    int64_t count = 0;
    if (!cluster.Read("hosts", &count)) return false;
    for (int64_t i = 0; i < count; ++i) names.push_back(absl::StrCat("host-", i));
  } else if (!cluster.Read("hosts", &names) ||
             !AreDistinct(names, "host", *value, cluster.sink())) {
    return false;
  }
  if (names.size() < scenario->zones.size()) {
    ErrorAt(cluster.sink(), *value,
            absl::StrCat("fewer hosts than zones: ", names.size(), " for ", scenario->zones.size()),
            "a host lies in one zone, so every zone needs a host");
    return false;
  }
  for (std::string& name : names) scenario->hosts.push_back({std::move(name), {}});
  return true;
}

std::string HostsText(const Scenario& scenario) {
  if (scenario.hosts.empty()) return "";
  if (scenario.layout != nullptr)
    return ZonesText(MembersOfHosts(scenario.hosts, *scenario.layout));
  const auto name = [](const HostSpec& host) { return InFlow(host.name); };
  return absl::StrCat("[", JoinedOf(scenario.hosts, name), "]");
}

constexpr KeyInfo kClusterKeys[] = {
    Key("shards", Member<&Scenario::shards>(),
        "shards, each with one primary; they share the 16384 slots evenly",
        {.always_written = true, .min = 1, .max = kMaxScenarioNodes}),
    Key("replicas_per_shard", Member<&Scenario::replicas_per_shard>(), "replicas of each primary",
        {.always_written = true, .max = kMaxScenarioNodes - 1}),
    Key("zones", ByHand<LoadZones, ZoneNamesText>(),
        "failure domains; the nodes of each shard are spread over them. For an existing cluster, a "
        "map assigns nodes to zones by address range, pattern (10.1.*) or node",
        {.type = ValueType::kZones}),
    Key("hosts", ByHand<LoadHosts, HostsText>(),
        "machines that nodes share, each in one zone; a number names them host-0, host-1 and so "
        "on. For an existing cluster, a map assigns nodes to hosts as for zones",
        {.type = ValueType::kHosts, .min = 1, .max = kMaxScenarioNodes}),
    Key("config", Member<&Scenario::config>(), "cluster-* options of all nodes, by Valkey's names",
        {.type = ValueType::kConfig}),
    Key("start", ByHand<LoadStart, StartText>(),
        "formed: a sampled steady state; cold: formed, but all nodes start at the same instant; "
        "meet: new nodes are joined with CLUSTER MEET; or your own cluster, from its nodes.conf",
        {.child = Section::kStart, .words = StartWords}),
    Key("nodes", ByHand<LoadOverrides, OverridesText>(), "other options or rules for some nodes",
        {.type = ValueType::kSections, .child = Section::kNodeOverride}),
    Key("thread_delay", Member<&Scenario::thread_delay>(),
        "with --binary: threads and child processes are late by up to this time at random system "
        "calls, and ready events come in random order",
        {.max = kSecondUs / 10}),
};

}  // namespace

constexpr SectionInfo kClusterSection = {
    "cluster", "the nodes", kClusterKeys,
    "shards replicas_per_shard start zones hosts config thread_delay"};
constexpr SectionInfo kStartSection = {"start", "the initial state of the cluster", kStartKeys};
constexpr SectionInfo kNodeOverrideSection = {"cluster.nodes item", "options of some nodes",
                                              kNodeOverrideKeys};

void LoadCluster(const MapReader& root, Scenario* scenario) {
  if (root.Has("sentinel") || root.Has("standalone")) return;
  bool& known = root.context()->cluster_known;
  known = !root.Has("cluster");
  std::optional<MapReader> cluster = root.Child("cluster");
  if (!cluster) return;
  // The targets of `nodes` refer to these keys.
  known = cluster->ReadKeys({"shards", "replicas_per_shard"}, scenario) &&
          CheckSize(*cluster, *scenario);
  known &= cluster->ReadKeys({"start", "zones", "hosts"}, scenario);
  cluster->ReadAll(scenario);
}

std::string ClusterText(const Scenario& scenario) {
  if (scenario.group) return "";
  MapWriter map(Section::kCluster, scenario);
  if (scenario.layout != nullptr) {
    map.Drop("shards");
    map.Drop("replicas_per_shard");
  }
  return map.Lines("  ");
}

}  // namespace gossamer::sim
