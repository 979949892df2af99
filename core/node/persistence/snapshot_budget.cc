#include "core/node/persistence/snapshot_budget.h"

#include <algorithm>
#include <string>

namespace gossamer::server {

Instant SnapshotBudget::Update(uint64_t held_bytes) {
  constexpr Duration kLongestPause = Seconds(1);
  constexpr uint64_t kMebibyte = uint64_t{1} << 20;
  const Instant now = data_.now.mono;
  const uint64_t used = data_.keys.memory_bytes();
  const uint64_t limit = data_.options.max_memory;
  peak_bytes_ = held_bytes == 0 ? used : std::max(peak_bytes_, used);
  const uint64_t budget =
      limit != 0 ? std::max(8 * kMebibyte, limit / 16) : std::max(64 * kMebibyte, peak_bytes_ / 4);
  const uint64_t excess =
      used + held_bytes - std::min(used + held_bytes, std::max(limit, peak_bytes_));
  const bool was_over = data_.pauses.BySnapshot(now);
  if (was_over) data_.stats.snapshot_pause_time += now - updated_at_;
  if (!was_over) paused_at_ = now;
  if (held_bytes == 0) raised_bytes_ = 0;
  bool over = excess > std::max(budget, raised_bytes_);
  if (over && now - paused_at_ >= kLongestPause) {
    over = false;
    raised_bytes_ = 2 * excess;
    log_.Warning(
        {DataEventType::kSnapshotBudgetRaised},
        "A snapshot or slot migration is too slow for the rate of writes. Raising its memory "
        "budget to " +
            std::to_string(raised_bytes_ / kMebibyte) + " MiB");
  }
  updated_at_ = now;
  if (over) data_.Mark(RarePath::kSnapshotPausesWrites);
  if (over != was_over) {
    over ? data_.pauses.Set(PauseReason::kSnapshot, kNever)
         : data_.pauses.End(PauseReason::kSnapshot);
    return now;
  }
  // What clients of other threads do begins no turn.
  return held_bytes > kMebibyte ? now + Millis(2) : kNever;
}

}  // namespace gossamer::server
