// LoadSampler records how busy the bus and the nodes were, second by second. Thread safety: none.
#ifndef GOSSAMER_SIM_MEASURE_LOAD_SAMPLER_H_
#define GOSSAMER_SIM_MEASURE_LOAD_SAMPLER_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/enum_names.h"
#include "core/base/time.h"
#include "sim/engine/delay_histogram.h"
#include "sim/measure/common/sample_series.h"
#include "sim/model/common/observer.h"
#include "sim/model/common/run_options.h"

namespace gossamer::sim {

// Kinds of bus messages that mean the same to an operator are one group.
enum class MessageGroup : uint8_t { kHeartbeat, kFail, kVote, kOther };
// Returns "heartbeats (ping, pong, meet)".
std::string_view MessageGroupName(MessageGroup group);

struct TrafficSample {
  std::array<uint32_t, kCount<MessageGroup>> messages{};  // delivered, by MessageGroup
  uint64_t bytes = 0;

  void Merge(const TrafficSample& later);
};

// A CpuSample is CPU time of the nodes. In a step longer than a second, its two figures of a second
// are those of the greatest one, each by itself.
struct CpuSample {
  uint64_t sum_us = 0;  // of all nodes
  uint32_t max_us = 0;  // of the busiest node, in a second
  uint32_t p99_us = 0;  // what 99 % of the nodes did not exceed in a second, nearest rank

  void Merge(const CpuSample& later);
};

struct NodeCpu {
  uint64_t busy_us = 0;      // in all
  uint64_t peak_us = 0;      // in its busiest virtual second
  uint64_t peak_second = 0;  // the first such second; 0 is the first of the run
};

struct LoadHistory {
  SampleSeries<TrafficSample> traffic;
  // Both are empty when nothing took CPU time.
  SampleSeries<CpuSample> cpu_over_time;
  std::vector<NodeCpu> cpu;  // by node
  // These say when the timeline began, and what CPU time each node had taken until then.
  std::optional<Instant> disturbed_at;
  std::vector<uint64_t> cpu_before_us;
  QueueDelay delay;
};

class LoadSampler : public Observer {
 public:
  void OnStart(const World& world) override;
  bool WatchesLinks() const override { return false; }
  void OnIncident(Instant at, const Incident& incident) override;
  void OnSecond(Instant at) override;
  void OnEnd(Instant at) override;

  // Adds what came since the last call; OnSecond calls it with the world's figures. `cpu_us` is the
  // time that each node took so far, for as many nodes at every call. Nothing happens unless `at`
  // is later.
  void Add(Instant at, const TrafficTotals& totals, const std::vector<uint64_t>& cpu_us);

  // It is valid after OnEnd.
  const LoadHistory& history() const { return history_; }

 private:
  void AddWorld(Instant at);
  std::vector<uint64_t> CpuOfWorld() const;
  void AddTraffic(uint64_t second, const TrafficTotals& totals);
  void AddCpu(uint64_t second, const std::vector<uint64_t>& cpu_us);

  const World* world_ = nullptr;
  LoadHistory history_;
  TrafficTotals last_;
  Instant last_at_;
  std::vector<uint32_t> second_us_;  // scratch of AddCpu
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_LOAD_SAMPLER_H_
