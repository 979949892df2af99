// The section `target`.
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/layout/zones.h"
#include "sim/scenario/load/fields.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

// Digits alone are an index, unless they are as long as the beginning of an id.
constexpr size_t kLeastIdLength = 12;

// Returns whether the key is there and true; `false` would say nothing.
bool ReadFlag(const MapReader& reader, const char* key) {
  bool value = false;
  if (!reader.Read(key, &value)) return false;
  if (!value)
    ErrorAt(reader.sink(), reader.KeyNode(key), absl::StrCat(key, ": false has no effect"),
            "remove it");
  return value;
}

bool ReadTriggered(const MapReader& reader, Target* target) {
  target->triggered = ReadFlag(reader, "triggered");
  return target->triggered;
}

bool ReadAllFlag(const MapReader& reader, Target* /*target*/) { return ReadFlag(reader, "all"); }

bool ReadOneFlag(const MapReader& reader, Target* target) {
  if (!ReadFlag(reader, "one")) return false;
  target->count = 1;
  return true;
}

std::string OneFlagText(const Target& target) { return target.count == 1 ? "true" : ""; }

// Checks how many of the matches are taken.
bool CheckAmount(const MapReader& reader, const Target& target) {
  std::string_view first;
  for (const std::string_view key : {"percent", "count", "all", "one"}) {
    if (!reader.Has(key)) continue;
    if (!first.empty()) {
      ErrorAt(reader.sink(), reader.KeyNode(key),
              absl::StrCat("'", ToAbsl(key), "' beside '", ToAbsl(first), "'"),
              "a target has one of percent, count, all, one");
      return false;
    }
    first = key;
  }
  if (target.percent && target.percent->value == 0) {
    ErrorAt(reader.sink(), *reader.Value("percent"), "0% selects nothing");
    return false;
  }
  const bool has_wrong_amount = !first.empty() && reader.Rejected(first);
  if (reader.Took("of") && !has_wrong_amount && !target.percent && !target.count) {
    ErrorAt(reader.sink(), reader.KeyNode("of"), "'of' needs percent or count");
    return false;
  }
  return true;
}

// `of: primaries` and `of: replicas` are short for a role.
bool ApplyOf(const MapReader& reader, Target* target) {
  Target::Role role = Target::Role::kAny;
  if (target->of == Target::Of::kPrimaries) role = Target::Role::kPrimary;
  if (target->of == Target::Of::kReplicas) role = Target::Role::kReplica;
  if (role == Target::Role::kAny) return true;
  if (target->role != Target::Role::kAny && target->role != role) {
    ErrorAt(reader.sink(), *reader.Value("of"), "'of' and 'role' contradict each other");
    return false;
  }
  target->role = role;
  return true;
}

bool IsNumberOrRange(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789-") == std::string_view::npos &&
         text.front() != '-' && text.size() < kLeastIdLength;
}

// Puts the index in place of a name that the cluster's layout knows. Returns false, and reports it,
// for a name that it does not know.
bool ReplaceName(const NodesConf& layout, const std::vector<LayoutNode>& nodes,
                 DiagnosticSink* sink, TreeNode* node) {
  if (node->kind != TreeNode::Kind::kScalar || node->refused) return true;
  if (IsNumberOrRange(node->text)) return true;
  const std::optional<size_t> index = FindLayoutNode(layout, nodes, node->text);
  // The beginning of an id can look like a number, as 12e4 does, so names come first.
  if (!index && IsNumber(node->text) && node->text.size() < kLeastIdLength) return true;
  if (!index) {
    ErrorAt(sink, *node, "no node, or more than one, is called " + Quoted(node->text),
            "write an index, a node ID or its prefix, ip:port, or a host name from the layout");
    return false;
  }
  node->text = std::to_string(*index);
  return true;
}

// Reads `node` in a cluster whose nodes have names.
bool ReadNamedNodes(const MapReader& reader, const NodesConf& layout, Target* target) {
  const TreeNode* value = reader.Value("node");
  if (value == nullptr) return false;
  TreeNode copy;
  copy.kind = TreeNode::Kind::kMap;
  copy.keys = {reader.KeyNode("node")};
  copy.items = {*value};
  const std::vector<LayoutNode> nodes = RunningNodes(layout);
  bool good = true;
  for (TreeNode& item : copy.items.front().items) {
    good &= ReplaceName(layout, nodes, reader.sink(), &item);
  }
  good &= ReplaceName(layout, nodes, reader.sink(), &copy.items.front());
  return good && MapReader(copy, Section::kTarget, reader.context()).Read("node", &target->nodes);
}

bool ReadNode(const MapReader& reader, Target* target) {
  const NodesConf* const layout = reader.context()->scenario->layout.get();
  return layout != nullptr ? ReadNamedNodes(reader, *layout, target)
                           : reader.Read("node", &target->nodes);
}

constexpr KeyInfo kTargetKeys[] = {
    Key("role", Member<&Target::role>(), "role at that moment, in the node's own view"),
    Key("process", Member<&Target::process>(),
        "with `sentinel`, what is hit on the matching hosts; by default `host` for host-loss and "
        "for faults of links and clocks, else `server`",
        {.listed_default = kUnlisted}),
    Key("shard", Member<&Target::shards>(), "shards, from 0", {.max = kMaxScenarioNodes - 1}),
    Key("zone", Member<&Target::zones>(), "zones"),
    Key("host", Member<&Target::hosts>(), "hosts, as cluster.hosts names them"),
    Key("node", Member<&Target::nodes>().ReadBy<ReadNode>(),
        "nodes by index: first the primary of each shard, then the replicas; in a cluster from a "
        "layout also by node ID or its prefix, ip:port, host name or announced name",
        {.type = ValueType::kNodes, .max = kMaxScenarioNodes - 1}),
    Key("nodes", Member<&Target::nodes>(), "a range of node indexes: 0-99",
        {.max = kMaxScenarioNodes - 1}),
    Key("killed", Member<&Target::killed>(), "true: only nodes that are down; false: only others"),
    Key("triggered", Member<&Target::triggered>().ReadBy<ReadTriggered>(),
        "the node on which the event of `when` happened", {.listed_default = kUnlisted}),
    Key("percent", Member<&Target::percent>(), "a random share of the matching nodes, rounded up"),
    Key("count", Member<&Target::count>(), "this many of the matching nodes, chosen at random",
        {.min = 1, .max = kMaxScenarioNodes}),
    Key("all", Expanded<Target>().ReadBy<ReadAllFlag>(), "all matching nodes, which is the default",
        {.type = ValueType::kBoolean}),
    Key("one", ByHand<ReadOneFlag, OneFlagText>(), "one matching node, chosen at random",
        {.type = ValueType::kBoolean}),
    Key("of", Member<&Target::of>(),
        "what percent and count refer to: matching nodes, those with a role, or whole shards"),
    Key("keep_one_per_shard", Member<&Target::keep_one_per_shard>(),
        "never select the last live node of a shard"),
};

bool WithinLimit(const MapReader& reader, std::string_view key, int64_t value, int64_t limit,
                 std::string_view noun) {
  if (value < limit) return true;
  ErrorAt(reader.sink(), *reader.Value(key),
          absl::StrCat(ToAbsl(key), " ", value, " does not exist: there are ", limit, " ",
                       ToAbsl(noun), ", from 0"));
  return false;
}

// Reports the names under `key` that are not `known`. `how` says how to give the cluster some.
bool AreKnown(const MapReader& reader, const std::string& key,
              const std::vector<std::string>& names, const std::vector<std::string_view>& known,
              const std::string& how) {
  bool good = true;
  for (size_t i = 0; i < names.size(); ++i) {
    if (std::find(known.begin(), known.end(), names[i]) != known.end()) continue;
    good = false;
    const TreeNode& value = *reader.Value(key);
    const TreeNode& place = value.kind == TreeNode::Kind::kList ? value.items[i] : value;
    ErrorAt(reader.sink(), place, absl::StrCat("unknown ", key, " ", Quoted(names[i])),
            known.empty() ? how : NearestHelp(names[i], known));
  }
  return good;
}

// Checks that what the target refers to exists in this cluster.
bool CheckAgainst(const MapReader& reader, const LoadContext& context, const Target& target) {
  const Scenario& scenario = *context.scenario;
  const int64_t shards = scenario.shards + context.added_shards;
  const int64_t nodes = scenario.node_count() + context.added_nodes;
  bool good = true;
  if (!target.shards.empty()) {
    good &= WithinLimit(reader, "shard", target.shards.back(), shards, "shards");
  }
  if (!target.nodes.empty()) {
    good &= WithinLimit(reader, reader.Has("node") ? "node" : "nodes", target.nodes.back(), nodes,
                        "nodes");
  }
  const bool of_shards = target.of == Target::Of::kShards;
  const int64_t most = of_shards ? shards : nodes;
  if (target.count && *target.count > most) {
    good = false;
    ErrorAt(reader.sink(), *reader.Value("count"),
            absl::StrCat("count ", *target.count, " is more than the ", most,
                         of_shards ? " shards" : " nodes", " of the cluster"));
  }
  const bool own = scenario.layout != nullptr;
  if (!target.zones.empty()) {
    good &= AreKnown(
        reader, "zone", target.zones, {scenario.zones.begin(), scenario.zones.end()},
        own ? ZonesHelp(*scenario.layout) : "the cluster has no zones: add zones: [...] to it");
  }
  if (!target.hosts.empty()) {
    std::vector<std::string_view> hosts;
    for (const HostSpec& host : scenario.hosts) hosts.push_back(host.name);
    good &=
        AreKnown(reader, "host", target.hosts, hosts,
                 std::string(own ? kHostsHelp : "the cluster has no hosts: add hosts: 3 to it"));
  }
  return good;
}

}  // namespace

constexpr SectionInfo kTargetSection = {"target", "selects nodes; all conditions must hold",
                                        kTargetKeys, "role process shard zone host node triggered"};

bool LoadTarget(const TreeNode& node, LoadContext* context, Target* target) {
  MapReader reader(node, Section::kTarget, context);
  target->place = node.place;
  if (!reader.ok()) return false;
  if (node.keys.empty()) {
    ErrorAt(context->sink, node, "an empty target", "for every node write {all: true}");
    return false;
  }
  bool good = reader.ReadAll(target);
  const std::optional<GroupSpec>& group = context->scenario->group;
  if (reader.Has("process") && (!group || group->sentinels == 0)) {
    ErrorAt(context->sink, reader.KeyNode("process"), "'process' needs Sentinels", "remove it");
    return false;
  }
  if (target->triggered && !context->has_trigger) {
    ErrorAt(context->sink, reader.KeyNode("triggered"),
            "'triggered' belongs in the target of an item with 'when'", "when: vote-granted");
    return false;
  }
  if (reader.Has("node") && reader.Has("nodes")) {
    ErrorAt(context->sink, reader.KeyNode("nodes"), "'nodes' cannot be combined with 'node'",
            "list all of them in nodes");
    good = false;
  }
  good &= CheckAmount(reader, *target);
  good = good && ApplyOf(reader, target);
  if (good && context->cluster_known) good = CheckAgainst(reader, *context, *target);
  return good;
}

std::string TargetText(const Target& target, bool names_process) {
  MapWriter map(Section::kTarget, target);
  if (names_process) map.Keep("process");
  map.Drop("nodes");  // `node` takes ranges too
  if (target.count == 1) map.Drop("count");
  if (map.empty()) map.Set("all", "true");
  return map.Braces();
}

}  // namespace gossamer::sim
