#include "core/node/memory/active_defrag.h"

#include <algorithm>
#include <memory>

namespace gossamer::server {

int64_t DefragCpuPercent(const DefragOptions& options, uint64_t fragmented_bytes,
                         uint64_t used_bytes) {
  if (fragmented_bytes < options.ignored_bytes || used_bytes == 0) return 0;
  const auto percent = static_cast<int64_t>(100 * fragmented_bytes / used_bytes);
  if (percent < options.lower_percent) return 0;
  const int64_t range = std::max<int64_t>(options.max_cpu_percent - options.min_cpu_percent, 0);
  if (percent >= options.upper_percent) return options.min_cpu_percent + range;
  return options.min_cpu_percent + range * (percent - options.lower_percent) /
                                       (options.upper_percent - options.lower_percent);
}

Instant ActiveDefrag::Step(Instant now, Duration credit) {
  if (!options_.enabled) {
    if (pass_) EndPass(now);
    retry_at_ = now;
    return kNever;
  }
  if (now >= next_check_) Check(now);
  if (pass_ && now >= next_cycle_ && !RunCycle(credit)) EndPass(now);
  return pass_ ? next_cycle_ : kNever;
}

void ActiveDefrag::Check(Instant now) {
  next_check_ = now + Millis(100);
  const ProcessInfo::Heap heap = env_.process.info().HeapBytes();
  const uint64_t bytes = keys_.slab().fragmented_bytes() + heap.active_bytes -
                         std::min(heap.active_bytes, heap.allocated_bytes);
  const int64_t wanted = DefragCpuPercent(options_, bytes, keys_.memory_bytes());
  if (!pass_) {
    // What the last pass could not reduce probably does not belong to keys.
    const auto [low, high] = std::minmax(bytes, fragmented_before_bytes_);
    if (wanted == 0 || (now < retry_at_ && high - low <= low / 8)) return;
    pass_.emplace(&keys_);
    fragmented_before_bytes_ = bytes;
    began_ = next_cycle_ = now;
  }
  // A pass does not slow down as it makes progress.
  cpu_percent_ = std::max(
      {std::min(cpu_percent_, options_.max_cpu_percent), options_.min_cpu_percent, wanted});
}

bool ActiveDefrag::RunCycle(Duration credit) {
  // Moving this many members of a sorted set takes about as long as a default cycle.
  constexpr int64_t kMaxElements = 128;
  const auto elements = static_cast<size_t>(std::min(options_.max_scan_fields, kMaxElements));
  const Instant began = env_.clock.Read().mono;
  // The credit is half of the time for which the cycle has waited.
  const Instant end = began + Micros(options_.cycle_us + credit.us * 2 * cpu_percent_ / 100);
  const std::unique_ptr<HeapAdvisor> heap = env_.process.NewHeapAdvisor();
  do {
    if (!pass_->Step(elements, heap.get(), &counts_)) return false;
  } while (!env_.clock.SliceExpired(end));
  const int64_t took_us =
      std::max<int64_t>({(env_.clock.Read().mono - began).us, options_.cycle_us, 1});
  // Timers are late by up to a millisecond, which the next cycles make up for.
  next_cycle_ = std::max(next_cycle_, began - Millis(1)) + Micros(took_us * 100 / cpu_percent_);
  return true;
}

void ActiveDefrag::EndPass(Instant now) {
  constexpr Duration kPauseWithoutGain = Seconds(10);
  pass_.reset();
  cpu_percent_ = 0;
  total_ = total_ + (now - began_);
  retry_at_ = now + kPauseWithoutGain;
}

DefragFacts ActiveDefrag::Facts(Instant now) const {
  const Duration current = pass_ ? now - began_ : Duration{};
  return {counts_, cpu_percent_, total_ + current, current};
}

void ActiveDefrag::ResetCounters(Instant now) {
  counts_ = {};
  total_ = {};
  began_ = now;
}

}  // namespace gossamer::server
