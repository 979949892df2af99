// FailurePeriods are the periods in which the reads, or the writes, of a workload failed or hung.
// Thread safety: values.
#ifndef GOSSAMER_SIM_CLIENTS_FAILURE_PERIODS_H_
#define GOSSAMER_SIM_CLIENTS_FAILURE_PERIODS_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"

namespace gossamer::sim {

class FailurePeriods {
 public:
  struct Period {
    Instant from;       // the first failed request began
    Instant to;         // the last one ended
    std::string cause;  // of the last one: "OOM", "timeouts"
  };

  // Requests are added in the order in which they end.
  void AddSuccess() { ++successes_; }
  void AddFailure(Instant began, Instant ended, std::string_view cause) {
    if (!periods_.empty() && successes_ < kSuccessesToEnd)
      began = std::min(began, periods_.back().to);
    for (; !periods_.empty() && began <= periods_.back().to + kGapToEnd; periods_.pop_back())
      began = std::min(began, periods_.back().from);
    periods_.push_back({began, ended, std::string(cause)});
    successes_ = 0;
  }

  // They are sorted and disjoint.
  const std::vector<Period>& periods() const { return periods_; }

 private:
  // A period ends after both. Time alone would split it at a low request rate, and successes alone
  // while other shards answer.
  static constexpr Duration kGapToEnd = Seconds(1);
  static constexpr uint64_t kSuccessesToEnd = 10;

  std::vector<Period> periods_;
  uint64_t successes_ = 0;  // since the last failure
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_FAILURE_PERIODS_H_
