#include <algorithm>
#include <utility>

#include "core/base/words.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/layout/zones.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

// Digits alone are an index, unless they are as long as the beginning of an id.
constexpr size_t kLeastIdLength = 12;

// Reads `all: true` and `one: true`; the opposite would say nothing.
bool ReadFlag(const MapReader& reader, std::string_view key, bool* out) {
  bool value = false;
  if (!reader.Read(key, &value)) return !reader.Has(key);
  if (!value) {
    ErrorAt(reader.sink(), reader.KeyNode(key), std::string(key) + ": false has no effect",
            "remove it");
    return false;
  }
  *out = true;
  return true;
}

// Reads how many of the matches are taken.
bool ReadAmount(const MapReader& reader, Target* target) {
  bool all = false;
  bool one = false;
  bool good = ReadFlag(reader, "all", &all) && ReadFlag(reader, "one", &one);
  for (const std::string_view key : {"percent", "count"}) {
    if (!reader.Has(key)) continue;
    good &=
        key == "percent" ? reader.Read(key, &target->percent) : reader.Read(key, &target->count);
  }
  std::string_view first;
  for (const std::string_view key : {"percent", "count", "all", "one"}) {
    if (!reader.Has(key)) continue;
    if (!first.empty()) {
      ErrorAt(reader.sink(), reader.KeyNode(key),
              "'" + std::string(key) + "' beside '" + std::string(first) + "'",
              "a target has one of percent, count, all, one");
      return false;
    }
    first = key;
  }
  if (one) target->count = 1;
  if (target->percent && target->percent->value == 0) {
    ErrorAt(reader.sink(), *reader.Value("percent"), "0% selects nothing");
    return false;
  }
  good &= ReadEnum(reader, Section::kTarget, "of", &target->of);
  if (good && reader.Has("of") && !target->percent && !target->count) {
    ErrorAt(reader.sink(), reader.KeyNode("of"), "'of' needs percent or count");
    return false;
  }
  return good;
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
  return good && MapReader(copy, Section::kTarget, reader.sink()).Read("node", &target->nodes);
}

bool ReadNodes(const MapReader& reader, const Scenario& scenario, Target* target) {
  bool good = true;
  if (reader.Has("node")) {
    good = scenario.layout != nullptr ? ReadNamedNodes(reader, *scenario.layout, target)
                                      : reader.Read("node", &target->nodes);
  }
  if (reader.Has("nodes")) good &= reader.Read("nodes", &target->nodes);
  if (reader.Has("node") && reader.Has("nodes")) {
    ErrorAt(reader.sink(), reader.KeyNode("nodes"), "'nodes' cannot be combined with 'node'",
            "list all of them in nodes");
    return false;
  }
  return good;
}

bool WithinLimit(const MapReader& reader, std::string_view key, int64_t value, int64_t limit,
                 std::string_view noun) {
  if (value < limit) return true;
  ErrorAt(reader.sink(), *reader.Value(key),
          std::string(key) + " " + std::to_string(value) + " does not exist: there are " +
              std::to_string(limit) + " " + std::string(noun) + ", from 0");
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
    ErrorAt(reader.sink(), place, "unknown " + key + " " + Quoted(names[i]),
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
            "count " + std::to_string(*target.count) + " is more than the " + std::to_string(most) +
                (of_shards ? " shards" : " nodes") + " of the cluster");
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

bool LoadTarget(const TreeNode& node, LoadContext* context, Target* target) {
  const MapReader reader(node, Section::kTarget, context->sink);
  target->place = node.place;
  if (!reader.ok()) return false;
  if (node.keys.empty()) {
    ErrorAt(context->sink, node, "an empty target", "for every node write {all: true}");
    return false;
  }
  bool good = ReadEnum(reader, Section::kTarget, "role", &target->role);
  good &= ReadEnum(reader, Section::kTarget, "process", &target->process);
  const std::optional<GroupSpec>& group = context->scenario->group;
  if (reader.Has("process") && (!group || group->sentinels == 0)) {
    ErrorAt(context->sink, reader.KeyNode("process"), "'process' needs Sentinels", "remove it");
    return false;
  }
  if (reader.Has("shard")) good &= reader.Read("shard", &target->shards);
  if (reader.Has("zone")) good &= reader.Read("zone", &target->zones);
  if (reader.Has("host")) good &= reader.Read("host", &target->hosts);
  if (reader.Has("killed")) good &= reader.Read("killed", &target->killed);
  if (reader.Has("keep_one_per_shard")) {
    good &= reader.Read("keep_one_per_shard", &target->keep_one_per_shard);
  }
  good &= ReadFlag(reader, "triggered", &target->triggered);
  if (target->triggered && !context->has_trigger) {
    ErrorAt(context->sink, reader.KeyNode("triggered"),
            "'triggered' belongs in the target of an item with 'when'", "when: vote-granted");
    return false;
  }
  good &= ReadNodes(reader, *context->scenario, target);
  good &= ReadAmount(reader, target);
  good = good && ApplyOf(reader, target);
  if (good && context->cluster_known) good = CheckAgainst(reader, *context, *target);
  return good;
}

}  // namespace gossamer::sim
