// A World is a simulated cluster. It hosts ClusterNodes on a virtual clock, a simulated network and
// simulated disks.
//
// One World is one run of one scenario with one seed. It shares nothing with other Worlds,
// so that seeds run in parallel. The same scenario, seed and options give the same
// digest on every compiler, in every transport, with any crew. tools/manual/simulator/model.md says
// what is assumed.
#ifndef GOSSAMER_SIM_MODEL_WORLD_H_
#define GOSSAMER_SIM_MODEL_WORLD_H_

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/enum_names.h"
#include "core/base/hash.h"
#include "core/base/ids.h"
#include "core/base/rare_path.h"
#include "core/base/time.h"
#include "core/cluster/cluster_node.h"
#include "core/slots/slot_refusal.h"
#include "sim/engine/delay_histogram.h"
#include "sim/model/common/node_info.h"
#include "sim/model/common/observer.h"
#include "sim/model/common/run_options.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class Workload;

class World {
 public:
  // REQUIRES: `scenario` was accepted by the loader, and outlives the world; so do the observers.
  // At most one of them is an Examiner.
  World(const Scenario& scenario, const RunOptions& options, std::vector<Observer*> observers);
  World(const Scenario&&, const RunOptions&, std::vector<Observer*>) = delete;
  ~World();
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  // Runs to the end. It may be called once.
  RunResult Run();
  // Asks Run to return at the next event, with a crew within a virtual second; safe to call from a
  // signal handler or another thread.
  void Interrupt();
  // The same for an observer, but the final read still takes place (RunOptions::final_read).
  void EndEarly();

  Instant now() const;
  size_t node_count() const;
  const NodeInfo& info(NodeIndex node) const;
  // Returns the node's core, or null while its process does not run.
  const ClusterNode* node(NodeIndex node) const;
  // Says whether the process runs and is neither paused nor on a lost host.
  bool live(NodeIndex node) const;
  // Returns the node whose *current* name is `key`, or an invalid index for names that no node has
  // (those of handshakes).
  NodeIndex IndexOf(NodeKey key) const;
  const HostTables& tables() const;
  // Returns what was delivered so far, and the CPU time that the nodes' turns took.
  const TrafficTotals& traffic() const;
  uint64_t cpu_nanos(NodeIndex node) const;
  // Returns when the node's event loop goes on; until then it does one thing and serves nobody.
  Instant busy_until(NodeIndex node) const;
  // Returns the latest such interval of the running process, which may not have ended yet.
  BlockedInterval last_blocked(NodeIndex node) const;
  bool waits_for_core(NodeIndex node) const;
  // Returns what the node's monotonic clock has gained by drift; negative if it has lost time.
  Duration monotonic_gain(NodeIndex node) const;
  const QueueDelay& queue_delay() const;
  const Scenario& scenario() const;
  const RunOptions& options() const;
  // Returns the clients and the keys of the nodes, or null without a workload and with real
  // programs.
  const Workload* workload() const;
  // Returns why synchronous replication keeps this primary from serving, or nothing.
  std::string SyncObstacle(NodeIndex node) const;
  // Returns why this primary accepts no writes whatever its cluster state: an error such as MISCONF
  // or NOREPLICAS, or CLIENT PAUSE. The bounded pauses of failovers and shutdowns do not count.
  std::string WriteRefusal(NodeIndex node) const;
  // Says whether that bug of tools/manual/evidence/bugs.md can show on this node, given the
  // versions of the run's programs. An invalid index means any node. True without programs.
  bool MayShowBug(NodeIndex node, std::string_view bug) const;
  // Returns the slots for which this primary answers TRYAGAIN, LOADING, CLUSTERDOWN or the like,
  // for another reason than its cluster state.
  SlotRefusals Refusals(NodeIndex index) const;
  // See DataNodes::SyncQuorum. A node that this one does not know is NodeIndex{}.
  std::vector<NodeIndex> SyncQuorum(NodeIndex node) const;
  // Says whether the data of a replica keep it from being elected.
  bool LacksWrites(NodeIndex node) const;
  // Returns the rare paths that any process of the run has taken, indexed by RarePath. It looks at
  // all nodes, so an observer may call it in OnSecond and OnEnd, but not in OnEvent.
  std::bitset<kCount<RarePath>> rare_paths() const;
  // Says whether the node follows a release of Valkey or Redis that is not the run's `rules`.
  bool HasOtherRules(NodeIndex node) const;
  // Returns the node's own slots in its nodes.conf, or null if that was never saved.
  const SlotSet* saved_slots(NodeIndex node) const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_WORLD_H_
