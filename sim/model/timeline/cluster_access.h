// ClusterAccess is a cluster as its operators reach it, be it simulated or made of real processes.
//
// Whatever can be refused returns why, or an empty text when it was done. The simulated cluster is
// sim/model/timeline/host_access.h, the real one tools/real_cluster/process_access.h. Thread
// safety: none.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_CLUSTER_ACCESS_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_CLUSTER_ACCESS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/model/common/observer.h"
#include "sim/model/common/select.h"

namespace gossamer::sim {

// NodeContact is what another node is told to find this one.
struct NodeContact {
  std::string id;
  std::string ip;
  uint16_t port = 0;
  uint16_t cport = 0;
};

class ClusterAccess {
 public:
  virtual ~ClusterAccess() = default;

  virtual Instant now() const = 0;
  virtual const SelectView& view() const = 0;
  virtual NodeContact ContactOf(NodeIndex node) const = 0;

  // Says whether the process runs and is not paused.
  virtual bool Answers(NodeIndex node) = 0;
  // Says whether the node answers and is a primary with slots, in its own view.
  virtual bool IsServing(NodeIndex node) = 0;
  // Says whether the node answers and takes the cluster for ok.
  virtual bool SeesClusterOk(NodeIndex node) = 0;
  // Says whether the process saves its data before it exits, or loads them before it answers.
  virtual bool IsBusyWithData(NodeIndex /*node*/) { return false; }
  // Returns a replica of `primary` that answers, or nothing.
  virtual std::optional<NodeIndex> LiveReplicaOf(NodeIndex primary) = 0;

  // Sends CLUSTER with these arguments.
  virtual std::string Command(NodeIndex node, std::vector<std::string> words) = 0;
  virtual std::string Replicate(NodeIndex node, NodeIndex primary) = 0;
  // Begins to move slots with their keys, which takes time, and adds errors to *refusals as they
  // come. Returns false where that is left to the caller, who then calls Command and MoveKeys.
  virtual bool MigrateSlots(const std::vector<int64_t>& /*slots*/, NodeIndex /*from*/,
                            NodeIndex /*to*/, std::vector<std::string>* /*refusals*/) {
    return false;
  }
  // Begins CLUSTER MIGRATESLOTS, and adds errors to *refusals as they come.
  virtual void MigrateAtomically(const std::vector<int64_t>& /*slots*/, NodeIndex /*from*/,
                                 NodeIndex /*to*/, std::vector<std::string>* refusals) {
    refusals->emplace_back("atomic migration: this cluster has no simulated data plane");
  }
  // Sends any command as a client. An error is added to *refusals when it comes.
  virtual void SendCommand(NodeIndex /*node*/, const std::vector<std::string>& /*arguments*/,
                           std::vector<std::string>* refusals) {
    refusals->emplace_back("the command: this cluster has no simulated data plane");
  }
  // Gives the keys of these slots to another node, between the steps of SETSLOT.
  virtual void MoveKeys(const std::vector<int64_t>& /*slots*/, NodeIndex /*from*/,
                        NodeIndex /*to*/) {}
  // Sets options; a node that is down gets them when it starts. Returns a reason for each refusal.
  virtual std::vector<std::string> Configure(NodeIndex node,
                                             const std::map<std::string, std::string>& options) = 0;

  // Ends the process in an orderly way, if it runs.
  virtual std::string ShutDown(NodeIndex node) = 0;
  // Ends the process if it runs, and starts it: as a new node when it is without its disk.
  virtual std::string Restart(NodeIndex node, bool with_disk) = 0;
  // Ends the process if it runs, and starts it with its disk under another address.
  virtual std::string RestartElsewhere(NodeIndex node) = 0;
  // These are ShutDown and Restart as `pod` says. The defaults serve a cluster whose owner accepts
  // only scenarios that leave its fields `stop`, `on_sigterm`, `address` and `rules` alone.
  virtual std::string StopPod(NodeIndex node, const PodSpec& /*pod*/) { return ShutDown(node); }
  virtual std::string StartPod(NodeIndex node, bool with_disk, const PodSpec& /*pod*/) {
    return Restart(node, with_disk);
  }
  // Says whether the node answers, and is a primary or a replica that has finished its sync. The
  // default serves a cluster whose owner rejects `wait_for_sync`.
  virtual bool HasSynced(NodeIndex node) { return Answers(node); }
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_CLUSTER_ACCESS_H_
