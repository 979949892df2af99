#include "tools/gossamer_sim/input/live_topology.h"

#include <string_view>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "sim/inventory/saved/saved_output.h"
#include "sim/scenario/layout/layout.h"

namespace gossamer::tool {
namespace {

NodeFailure WhyNoNodes(const NodeSession& seed, const resp::Reply& info_reply,
                       const resp::Reply& nodes_reply) {
  const sim::ServerFields info = sim::ReadInfoReply(info_reply);
  std::string_view mode = sim::FieldText(info, "server_mode");
  if (mode.empty()) mode = sim::FieldText(info, "redis_mode");
  const std::string& error = nodes_reply.text;
  if (mode == "sentinel") {
    return NodeFailure{ExitCode::kUsage, "it is a Sentinel; expected a node in cluster mode"};
  }
  if (mode == "standalone" || error.find("cluster support disabled") != std::string::npos) {
    return NodeFailure{ExitCode::kUsage,
                       "it is a standalone server; expected a node with cluster-enabled yes"};
  }
  if (error.starts_with("LOADING")) {
    return NodeFailure{ExitCode::kEnvironment,
                       "it is loading its data and does not list its nodes yet; name another node"};
  }
  if (error.starts_with("NOPERM")) {
    return NodeFailure{
        ExitCode::kUsage,
        "the user may not run CLUSTER NODES; expected the permissions "
        "+cluster|nodes +cluster|info +cluster|myid +cluster|shards +info +config|get +acl|dryrun "
        "+acl|getuser, and for a complete audit +acl|list +function|list +select "
        "+cluster|countkeysinslot and, from Valkey 9 on, +cluster|getslotmigrations"};
  }
  return NodeFailure{
      ExitCode::kEnvironment,
      "CLUSTER NODES answered " + seed.ReplyText(nodes_reply) + "; expected its nodes"};
}

// Some managed services and proxies have only the commands that clients need.
bool ReadWithoutClusterNodes(NodeSession* seed, LiveTopology* topology,
                             sim::ClusterSources* sources) {
  for (const char* command : {"SHARDS", "SLOTS"}) {
    std::vector<resp::Reply> replies;
    if (seed->Call({{"CLUSTER", command}, {"CLUSTER", "MYID"}}, &replies)) return false;
    sim::ClusterSources read = *sources;
    if (!sim::ReadTopologyReply(replies[0], &read).empty() || read.nodes.empty()) continue;
    *sources = std::move(read);
    topology->has_cluster_nodes = false;
    if (!IsErrorReply(replies[1])) topology->seed_id = replies[1].text;
    return true;
  }
  return false;
}

}  // namespace

std::optional<NodeFailure> ReadLiveTopology(NodeSession* seed, LiveTopology* topology,
                                            sim::ClusterSources* sources) {
  std::vector<resp::Reply> replies;
  if (auto failure = seed->Call({{"INFO", "server"}, {"CLUSTER", "NODES"}}, &replies)) {
    return failure;
  }
  if (replies[1].kind == resp::Reply::Kind::kBulk) {
    sources->nodes = std::move(replies[1].text);
    if (!seed->Call({{"CLUSTER", "SHARDS"}}, &replies)) {
      sources->shard_zones = sim::ReadShardZones(replies[0]);
      sources->shard_health = sim::ReadShardHealth(replies[0]);
    }
  } else if (!replies[1].text.starts_with("ERR") ||
             !ReadWithoutClusterNodes(seed, topology, sources)) {
    return WhyNoNodes(*seed, replies[0], replies[1]);
  }
  auto view = sim::ParseNodeView(sources->nodes, "CLUSTER NODES");
  if (!view.ok()) return NodeFailure{ExitCode::kUsage, std::string(ToStd(view.status().message()))};
  if (view->myself() < view->nodes.size()) {
    topology->seed_id = view->nodes[view->myself()].name.str();
  }
  topology->view = *std::move(view);
  return std::nullopt;
}

}  // namespace gossamer::tool
