// ActiveDefrag runs a DefragPass while memory is fragmented, in cycles that take the configured
// share of time. Thread safety: the data
// lock is held.
#ifndef GOSSAMER_CORE_NODE_MEMORY_ACTIVE_DEFRAG_H_
#define GOSSAMER_CORE_NODE_MEMORY_ACTIVE_DEFRAG_H_

#include <cstdint>
#include <optional>

#include "core/base/time.h"
#include "core/config/defrag_options.h"
#include "core/keyspace/defrag_pass.h"
#include "core/node/environment/environment.h"

namespace gossamer::server {

struct DefragFacts {
  DefragCounts counts;
  int64_t cpu_percent = 0;  // 0: no pass is under way
  // The durations of passes, including the pauses between their cycles.
  Duration total;
  Duration current;
};

// Returns the share of CPU time for this much fragmentation, or 0 if it is tolerated.
int64_t DefragCpuPercent(const DefragOptions& options, uint64_t fragmented_bytes,
                         uint64_t used_bytes);

class ActiveDefrag {
 public:
  // All of them outlive this.
  ActiveDefrag(const DefragOptions& options, Keyspace* keys, const Environment& env)
      : options_(options), keys_(*keys), env_(env) {}

  // Runs a cycle if one is due, and returns when to call it again. It must not be called while keys
  // are loaded, as a loader keeps pointers to them.
  // `credit` is DataState::background_credit.
  Instant Step(Instant now, Duration credit = {});
  DefragFacts Facts(Instant now) const;
  void ResetCounters(Instant now);

 private:
  // Measures the fragmentation, and begins a pass or adjusts its effort.
  void Check(Instant now);
  // Returns false if the pass is complete.
  bool RunCycle(Duration credit);
  void EndPass(Instant now);

  const DefragOptions& options_;
  Keyspace& keys_;
  const Environment& env_;
  std::optional<DefragPass> pass_;
  DefragCounts counts_;
  Duration total_;  // total duration of finished passes
  int64_t cpu_percent_ = 0;
  // State of the latest pass.
  uint64_t fragmented_before_bytes_ = 0;
  Instant began_;
  Instant retry_at_;
  Instant next_check_;
  Instant next_cycle_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_MEMORY_ACTIVE_DEFRAG_H_
