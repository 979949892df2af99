// The LatencyLog records latency spikes, by kind of event. SOURCE: Valkey 9.1, latency.c
// latencyAddSample(). Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_LATENCY_LOG_H_
#define GOSSAMER_CORE_COMMANDS_STATE_LATENCY_LOG_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace gossamer {

class LatencyLog {
 public:
  struct Sample {
    int64_t at_s = 0;  // Unix time
    int64_t ms = 0;    // the greatest of that second
  };
  struct Event {
    std::deque<Sample> samples;  // the oldest first; never empty
    int64_t max_ms = 0;
    int64_t sum_ms = 0;
    int64_t count = 0;
  };

  const std::map<std::string, Event, std::less<>>& events() const { return events_; }
  void Add(std::string_view event, int64_t at_s, int64_t ms);
  // Forgets an event, or all of them, and returns how many there were.
  int64_t Forget(std::string_view event);
  int64_t ForgetAll();

 private:
  static constexpr size_t kMaxSamples = 160;

  std::map<std::string, Event, std::less<>> events_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_LATENCY_LOG_H_
