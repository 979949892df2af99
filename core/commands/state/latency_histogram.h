// A LatencyHistogram counts how long the calls of a command took, within 6 %.
//
// Each power of two has kSteps buckets of equal width, up to 8 s. SOURCE: Valkey 9.1, latency.c
// latencyHistogramCommand(). Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_LATENCY_HISTOGRAM_H_
#define GOSSAMER_CORE_COMMANDS_STATE_LATENCY_HISTOGRAM_H_

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace gossamer {

class LatencyHistogram {
 public:
  void Add(uint64_t ns) {
    if (counts_.empty()) counts_.resize(BucketOf(kMaxNs) + 1);
    ++counts_[BucketOf(std::min(ns, kMaxNs))];
    ++calls_;
  }
  uint64_t calls() const { return calls_; }

  // Counts the calls that took less than a power of two.
  uint64_t CountBelow(uint64_t ns) const {
    uint64_t count = 0;
    for (size_t i = 0; i < counts_.size() && UpperNs(i) < ns; ++i) count += counts_[i];
    return count;
  }
  // Returns the latency at a quantile given in parts per million. REQUIRES: there are calls.
  uint64_t QuantileNs(uint64_t ppm) const {
    const uint64_t wanted = std::max<uint64_t>((calls_ * ppm + 999'999) / 1'000'000, 1);
    uint64_t count = 0;
    for (size_t i = 0; i < counts_.size(); ++i) {
      count += counts_[i];
      if (count >= wanted) return UpperNs(i);
    }
    return kMaxNs;
  }

 private:
  static constexpr uint64_t kSteps = 16;
  static constexpr int kStepBits = 4;
  static constexpr uint64_t kMaxNs = (uint64_t{1} << 33) - 1;

  static size_t BucketOf(uint64_t ns) {
    if (ns < kSteps) return static_cast<size_t>(ns);
    const int shift = std::bit_width(ns) - kStepBits - 1;
    return static_cast<size_t>(static_cast<uint64_t>(shift + 1) * kSteps +
                               ((ns >> shift) & (kSteps - 1)));
  }
  // Returns the longest time that falls into a bucket.
  static uint64_t UpperNs(size_t bucket) {
    if (bucket < kSteps) return bucket;
    const uint64_t shift = bucket / kSteps - 1;
    return ((kSteps + bucket % kSteps + 1) << shift) - 1;
  }

  std::vector<uint64_t> counts_;  // empty until the first call
  uint64_t calls_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_LATENCY_HISTOGRAM_H_
