#include "tools/guest/cluster/cluster_topology.h"

#include <optional>
#include <utility>

#include "core/base/strings.h"
#include "sim/model/host/hosts.h"
#include "tools/guest/cluster/cluster_watch.h"

namespace gossamer::guest {

void ClusterTopology::StartFirst(const Launch& launch, const std::function<void()>& start) {
  const uint32_t node = launch.node;
  bool failed = false;
  bool has_slots = false;
  if (std::optional<NodesConf> conf = FirstNodesConf(world_, (*world_.nodes)[node])) {
    uint16_t& flags = conf->nodes[conf->myself()].flags;
    failed = (flags & flag::kFail) != 0;
    has_slots = !conf->nodes[conf->myself()].slots.empty();
    flags &= static_cast<uint16_t>(~(flag::kFail | flag::kPfail));
    launch.machine->disk().Install(kNodesConfPath,
                                   WriteNodesConf(*conf, launch.binary->program.Format()));
  }
  start();
  if (failed) return world_.hosts->Kill(node);
  // With a prepared nodes.conf and no other files, the shard looks as if it had lost its record.
  const auto sync = launch.directives->find("sync-replication");
  if (has_slots && sync != launch.directives->end() && Lower(sync->second) == "yes")
    EnableSync(node);
}

void ClusterTopology::EnableSync(uint32_t node) {
  const auto refusals = std::make_shared<std::vector<std::string>>();
  console_.Send(node, {"CLUSTER", "SYNC", "ENABLE"}, refusals.get(), [this, node, refusals] {
    // It is refused until the node has checked its data.
    if (refusals->empty()) return;
    console_.WhileRunning(node, world_.run.queue->now() + Millis(100),
                          [this, node] { EnableSync(node); });
  });
}

std::vector<std::string> ClusterTopology::Configure(const Launch& launch) {
  InstallConfig(*launch.binary, (*world_.nodes)[launch.node], config_, *launch.directives,
                &launch.machine->disk());
  return {kConfigPath};
}

std::unique_ptr<NodeWatch> ClusterTopology::NewWatch(const Launch& launch) {
  return std::make_unique<ClusterWatch>(launch.node, world_, *launch.binary, launch.machine);
}

std::string ClusterTopology::Command(uint32_t node, std::vector<std::string> arguments,
                                     std::vector<std::string>* refusals) {
  // Operators repeat this command until the node has met its primary.
  if (arguments[0] == "REPLICATE" &&
      !world_.hosts->host(node).node->state().peers.Find(*NodeName::Parse(arguments[1])).valid()) {
    return "ERR Unknown node " + arguments[1];
  }
  arguments.insert(arguments.begin(), "CLUSTER");
  console_.Send(node, arguments, refusals, nullptr);
  return {};
}

}  // namespace gossamer::guest
