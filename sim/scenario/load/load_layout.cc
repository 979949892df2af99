// This file reads starts from a cluster that exists: its nodes, who of them runs, and in which
// zones and on which hosts they stand.
#include <algorithm>
#include <memory>
#include <utility>

#include "core/base/strings.h"
#include "core/bus/types.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/layout/host_map.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/layout/zones.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

constexpr size_t kMaxNamed = 3;

// Returns the path of a file that the scenario names, which is relative to the scenario's own.
std::string Beside(const std::string& scenario, const std::string& path) {
  const size_t slash = scenario.rfind('/');
  if (path.starts_with('/') || slash == std::string::npos) return path;
  return scenario.substr(0, slash + 1) + path;
}

// Returns the text of a start that the file has, and how errors call it. Returns null, and reports
// it, if it is not exactly one.
const TreeNode* LayoutText(const MapReader& start, LoadContext* context, std::string* text,
                           std::string* name) {
  const bool pasted = start.Has("cluster_nodes");
  if (pasted == start.Has("nodes_conf")) {
    ErrorAt(context->sink, pasted ? start.KeyNode("cluster_nodes") : start.node(),
            "a start from a layout has either nodes_conf or cluster_nodes",
            "nodes_conf: FILE, or cluster_nodes: | and the reply of CLUSTER NODES below it");
    return nullptr;
  }
  const TreeNode* value = start.Scalar(pasted ? "cluster_nodes" : "nodes_conf");
  if (value == nullptr) return nullptr;
  // A text block under the other key can only be the reply itself.
  if (pasted || value->text.find('\n') != std::string::npos) {
    *text = value->text;
    *name = pasted ? "cluster_nodes" : "nodes_conf";
    return value;
  }
  context->scenario->nodes_conf_file = value->text;
  *name = Beside(context->scenario->file, value->text);
  const std::optional<std::string> read =
      *context->read ? (*context->read)(*name) : std::optional<std::string>();
  if (!read) {
    ErrorAt(context->sink, *value, "cannot read " + *name,
            "expected a nodes.conf or a CLUSTER NODES reply, in the scenario's directory");
    return nullptr;
  }
  *text = *read;
  return value;
}

// Returns "node 473cce13 (10.0.0.5:6379)", and how many more there are.
std::string NamesOf(const std::vector<const NodesConfNode*>& nodes) {
  std::string out = nodes.size() == 1 ? "node " : "nodes ";
  for (size_t i = 0; i < std::min(nodes.size(), kMaxNamed); ++i) {
    const NodesConfNode& node = *nodes[i];
    out += (i == 0 ? "" : ", ") + std::string(node.name.view().substr(0, 8));
    if (!Runs(node)) continue;
    out += " (" + std::string(node.address.endpoint.ip.view()) + ":" +
           std::to_string(node.address.endpoint.port) + ")";
  }
  if (nodes.size() > kMaxNamed) out += " and " + std::to_string(nodes.size() - kMaxNamed) + " more";
  return out;
}

std::string SlotsOf(const std::vector<const NodesConfNode*>& nodes) {
  size_t slots = 0;
  for (const NodesConfNode* node : nodes) {
    for (const SlotRange& range : node->slots) slots += range.last - range.first + 1u;
  }
  return slots == 0 ? "" : ", with " + std::to_string(slots) + " slots";
}

// Warns of nodes that do not run, as they change what the cluster survives.
void WarnOfDeadNodes(const NodesConf& layout, const TreeNode& source, DiagnosticSink* sink) {
  std::vector<const NodesConfNode*> lost;
  std::vector<const NodesConfNode*> failed;
  for (const NodesConfNode& node : layout.nodes) {
    if (!Runs(node)) {
      lost.push_back(&node);
    } else if ((node.flags & flag::kFail) != 0) {
      failed.push_back(&node);
    }
  }
  const auto warn = [&](std::string message, std::string help) {
    sink->Add(Severity::kWarning, source.place, source.length, std::move(message), std::move(help));
  };
  if (!lost.empty()) {
    warn(NamesOf(lost) + (lost.size() == 1 ? " has" : " have") +
             " no address there (noaddr) and will not run" + SlotsOf(lost),
         "if it is running, replace ':0' with its ip:port, or use the reply of another node");
  }
  if (!failed.empty()) {
    warn(NamesOf(failed) + (failed.size() == 1 ? " is" : " are") +
             " marked fail there: down from the start" + SlotsOf(failed),
         "to bring it back: {at: 30s, action: restart, target: {killed: true}}");
  }
}

// Warns of a cluster without all of its slots, which is one, but rarely what the user means to
// simulate.
void WarnOfLostSlots(const NodesConf& layout, const TreeNode& source, DiagnosticSink* sink) {
  const size_t lost = kSlots - OwnedSlots(layout).count();
  if (lost == 0) return;
  sink->Add(Severity::kWarning, source.place, source.length,
            std::to_string(lost) + " of " + std::to_string(kSlots) + " slots have no owner in it",
            "such a cluster is down unless cluster-require-full-coverage is no");
}

// A replica's flag `nofailover` is its option cluster-replica-no-failover.
void KeepFromFailover(const NodesConf& layout, std::vector<NodeOverride>* overrides) {
  NodeOverride over;
  const std::vector<LayoutNode> nodes = RunningNodes(layout);
  for (size_t i = 0; i < nodes.size(); ++i) {
    const bool never = (layout.nodes[nodes[i].line].flags & flag::kNoFailover) != 0;
    if (never) over.target.nodes.push_back(static_cast<int64_t>(i));
  }
  if (over.target.nodes.empty()) return;
  over.config["cluster-replica-no-failover"] = "yes";
  overrides->push_back(std::move(over));
}

// The aux field `replica-priority` of nodes.conf is a node's option cluster-replica-priority.
void KeepPriorities(const NodesConf& layout, std::vector<NodeOverride>* overrides) {
  std::map<uint32_t, NodeOverride> by_priority;
  const std::vector<LayoutNode> nodes = RunningNodes(layout);
  for (size_t i = 0; i < nodes.size(); ++i) {
    const uint32_t priority = layout.nodes[nodes[i].line].address.replica_priority;
    if (priority != 0) by_priority[priority].target.nodes.push_back(static_cast<int64_t>(i));
  }
  for (auto& [priority, over] : by_priority) {
    over.config["cluster-replica-priority"] = std::to_string(priority);
    overrides->push_back(std::move(over));
  }
}

// Reads a map from zones or hosts to their members. Returns none, and reports it, when it is
// something else.
std::vector<ZoneMembers> ReadMembers(const TreeNode& value, const std::string& noun,
                                     DiagnosticSink* sink) {
  std::vector<ZoneMembers> zones;
  bool good = true;
  for (size_t i = 0; i < value.keys.size(); ++i) {
    ZoneMembers zone{value.keys[i].text, {}};
    const TreeNode& item = value.items[i];
    if (!IsName(zone.zone)) {
      ErrorAt(sink, value.keys[i], "a " + noun + "'s name has letters, digits, '-', '_' and '.'");
      good = false;
    }
    const bool list = item.kind == TreeNode::Kind::kList;
    for (const TreeNode& member : list ? item.items : std::vector<TreeNode>{item}) {
      if (member.kind == TreeNode::Kind::kScalar) {
        zone.members.push_back(member.text);
        continue;
      }
      ErrorAt(sink, member, "a " + noun + " takes an address range, a node or a list of these",
              noun + "s: {a: 10.1.0.0/16, b: [10.2.0.7, 10.2.0.8]}");
      good = false;
    }
    zones.push_back(std::move(zone));
  }
  return good ? zones : std::vector<ZoneMembers>();
}

// Zones that are only named exist if every node announces one of them.
bool CheckNamed(const MapReader& cluster, const NodesConf& layout) {
  std::vector<std::string> named;
  if (!cluster.Read("zones", &named)) return false;
  const std::vector<std::string> announced = AnnouncedZones(layout);
  if (announced.empty()) {
    ErrorAt(cluster.sink(), *cluster.Value("zones"),
            "zone names alone do not say which node of your cluster is in which zone",
            ZonesHelp(layout));
    return false;
  }
  for (const std::string& zone : named) {
    if (std::find(announced.begin(), announced.end(), zone) != announced.end()) continue;
    ErrorAt(cluster.sink(), *cluster.Value("zones"), "no node announces zone " + Quoted(zone),
            NearestHelp(zone, {announced.begin(), announced.end()}));
    return false;
  }
  return true;
}

}  // namespace

bool LoadLayout(const MapReader& cluster, const TreeNode& value, LoadContext* context) {
  const MapReader start(value, Section::kStart, context);
  Scenario* scenario = context->scenario;
  scenario->start = StartKind::kNodesConf;
  bool good = true;
  for (const std::string_view key : {"shards", "replicas_per_shard"}) {
    if (!cluster.Has(key)) continue;
    good = false;
    ErrorAt(context->sink, cluster.KeyNode(key),
            std::string(key) + " cannot be combined with a start from a layout",
            "remove it: the layout determines the number of nodes");
  }
  std::string text;
  std::string name;
  const TreeNode* source = LayoutText(start, context, &text, &name);
  if (source == nullptr) return false;
  auto layout = ParseLayout(text, name);
  if (!layout.ok()) {
    ErrorAt(context->sink, *source, std::string(ToStd(layout.status().message())));
    return false;
  }
  WarnOfLostSlots(*layout, *source, context->sink);
  WarnOfDeadNodes(*layout, *source, context->sink);
  const auto running = static_cast<int64_t>(RunningNodes(*layout).size());
  scenario->shards = ShardCount(*layout);
  scenario->layout_nodes = running;
  scenario->replicas_per_shard =
      std::max<int64_t>(0, (running + scenario->shards - 1) / scenario->shards - 1);
  KeepFromFailover(*layout, &scenario->overrides);
  KeepPriorities(*layout, &scenario->overrides);
  scenario->layout = std::make_shared<const NodesConf>(*std::move(layout));
  return good;
}

bool LoadLayoutZones(const MapReader& cluster, Scenario* scenario) {
  const TreeNode* value = cluster.Value("zones");
  if (cluster.Has("zones") && value == nullptr) return false;
  if (value != nullptr && value->kind == TreeNode::Kind::kMap) {
    const std::vector<ZoneMembers> zones = ReadMembers(*value, "zone", cluster.sink());
    if (zones.empty()) return false;
    NodesConf layout = *scenario->layout;
    if (std::string wrong = AssignZones(zones, &layout); !wrong.empty()) {
      ErrorAt(cluster.sink(), *value, std::move(wrong), ZonesHelp(layout));
      return false;
    }
    scenario->layout = std::make_shared<const NodesConf>(std::move(layout));
  } else if (value != nullptr && !CheckNamed(cluster, *scenario->layout)) {
    return false;
  }
  for (const NodesConfNode& node : scenario->layout->nodes) {
    const std::string& zone = node.address.availability_zone;
    if (Runs(node) && !zone.empty()) scenario->zones.push_back(zone);
  }
  std::sort(scenario->zones.begin(), scenario->zones.end());
  scenario->zones.erase(std::unique(scenario->zones.begin(), scenario->zones.end()),
                        scenario->zones.end());
  return true;
}

bool LoadLayoutHosts(const TreeNode& value, DiagnosticSink* sink, Scenario* scenario) {
  if (value.kind != TreeNode::Kind::kMap || value.keys.empty()) {
    ErrorAt(sink, value, "hosts does not say which node of your cluster is on which host",
            std::string(kHostsHelp));
    return false;
  }
  const std::vector<ZoneMembers> members = ReadMembers(value, "host", sink);
  if (members.empty()) return false;
  std::string wrong = AssignHosts(members, *scenario->layout, &scenario->hosts);
  if (wrong.empty()) return true;
  ErrorAt(sink, value, std::move(wrong), std::string(kHostsHelp));
  return false;
}

}  // namespace gossamer::sim
