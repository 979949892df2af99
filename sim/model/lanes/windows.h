// Windows lets the threads of a pool share one run, with the result of a single thread.
//
// Shards are dealt out to lanes. No packet arrives sooner than the least latency, so within a
// window of that length the events of different shards cannot touch one another. In each window the
// lanes first carry out all that is local, at the same time: heartbeats, crons, refused connects,
// saves. A shard halts at its first event or effect that is not: one that opens or closes a
// connection, fills a backlog, changes a node name or a replication link, or is reported to
// observers. Then one thread carries out that rest in the total order, and adds the lanes' journals
// to the trace where they belong. Events of the world, such as faults and full seconds, end a
// window.
//
// INVARIANT: the deferred work of one shard changes nothing that a local event of another one
// reads, and reads nothing that such an event changes. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_LANES_WINDOWS_H_
#define GOSSAMER_SIM_MODEL_LANES_WINDOWS_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/engine/crew.h"
#include "sim/engine/event_queue.h"
#include "sim/engine/journal.h"
#include "sim/model/common/node_info.h"
#include "sim/model/common/run_options.h"
#include "sim/model/host/hosts.h"
#include "sim/model/lanes/lane.h"
#include "sim/model/network/network.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Assigns the nodes to the lanes of the thread pool, or to none where a run cannot be shared:
// with clients, shared cores, damaged messages, messages as bytes, a tap, or a limit of events.
LaneAssignment AssignLanes(const Scenario& scenario, const RunOptions& options,
                           const std::vector<NodeInfo>& nodes);

class Windows {
 public:
  // REQUIRES: the run's queue has a lane for each thread of `pool`.
  Windows(const RunContext& run, Hosts* hosts, Network* network, ThreadPool* pool);

  // Takes the place of the queue's Pop, and gives only the events that no lane has carried out.
  bool Pop(TimedEvent* event);
  // Says whether all events before the last Pop are done, and no later one.
  bool in_step() const { return !open_; }
  // Updates the run's total counters. Pop does so before each global event, such as a fault.
  void Report();
  // Calls visit(node) for all nodes, each on the thread of its lane.
  void ForEachNode(absl::FunctionRef<void(uint32_t)> visit);
  // Returns the event counts and their split among threads, given that the main queue has returned
  // `popped` events.
  SharedWork Work(uint64_t popped) const;

 private:
  // Returns false when the next event has to be carried out alone.
  bool OpenWindow();

  RunContext run_;
  Hosts* hosts_;
  Network* network_;
  ThreadPool* pool_;
  Duration length_;
  std::vector<std::unique_ptr<Lane>> lanes_;
  JournalMerge merge_;
  bool open_ = false;  // the lanes have finished a window; its deferred events are running
  Instant end_;
  uint64_t rests_of_turns_ = 0;
  uint64_t busiest_events_ = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_LANES_WINDOWS_H_
