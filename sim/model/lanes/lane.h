// A Lane has some of a run's shards, and carries out their local events on a thread of its own.
//
// It has views of the hosts and of the network, its own clock, and a journal in place of the trace.
// windows.h tells how lanes work together. Thread safety: one thread at a time.
#ifndef GOSSAMER_SIM_MODEL_LANES_LANE_H_
#define GOSSAMER_SIM_MODEL_LANES_LANE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "core/base/cache_line.h"
#include "sim/engine/event_queue.h"
#include "sim/engine/journal.h"
#include "sim/model/host/hosts.h"
#include "sim/model/network/network.h"

namespace gossamer::sim {

class alignas(kCacheLineBytes) Lane final : public HostLane {
 public:
  // `run`, `hosts` and `network` are the run's shared objects, not a lane's views.
  Lane(size_t number, const RunContext& run, const Hosts& hosts, const Network& network);

  // Carries out the events from `start` until before `end`, for each shard up to the first that is
  // not local. The others stay in the queue.
  void Run(Instant start, Instant end);
  // Collects the events that all lanes have produced for this one, and its own messages that they
  // have finished reading.
  // REQUIRES: no lane is running.
  void Collect(std::span<const std::unique_ptr<Lane>> lanes);
  // Moves this lane's counters into the run's totals.
  void Report(TrafficTotals* traffic, Hosts* hosts, Network* network);

  const Journal& journal() const { return journal_; }
  // These count the events that it has carried out: all, and those of the last Run.
  uint64_t events() const { return events_; }
  uint64_t events_in_window() const { return events_ - events_before_; }

  // ---- HostLane ----

  void Leave(const TimedEvent& event) override;
  void Retire(std::span<HostInput> inputs) override;

 private:
  struct alignas(kCacheLineBytes) Read {
    std::vector<MessageRef> messages;
  };

  size_t number_;
  EventQueue* queue_;
  Journal journal_;
  Trace trace_;
  TrafficTotals traffic_;
  Hosts hosts_;
  Network network_;
  Instant end_;
  std::vector<Instant> halted_until_;  // by shard
  std::vector<TimedEvent> left_;
  std::vector<Read> read_;  // by the sender's lane
  uint64_t events_ = 0;
  uint64_t events_before_ = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_LANES_LANE_H_
