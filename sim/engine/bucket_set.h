// A BucketSet tells which buckets of a ring are in use, and finds the next one without visiting
// those between. Thread safety: none.
#ifndef GOSSAMER_SIM_ENGINE_BUCKET_SET_H_
#define GOSSAMER_SIM_ENGINE_BUCKET_SET_H_

#include <array>
#include <bit>
#include <cstdint>

namespace gossamer::sim {

template <uint32_t kBuckets>
class BucketSet {
 public:
  void Add(uint32_t bucket) {
    words_[bucket / 64] |= Bit(bucket);
    used_words_ |= Bit(bucket / 64);
  }
  void Remove(uint32_t bucket) {
    words_[bucket / 64] &= ~Bit(bucket);
    if (words_[bucket / 64] == 0) used_words_ &= ~Bit(bucket / 64);
  }

  // Returns the least number above `number` whose bucket is in use. REQUIRES: one is.
  int64_t After(int64_t number) const {
    const auto start = static_cast<uint32_t>(number + 1) % kBuckets;
    uint32_t word = start / 64;
    uint64_t bits = words_[word] & -Bit(start);
    if (bits == 0) {
      const uint64_t later = used_words_ & (-Bit(word) << 1);
      word = static_cast<uint32_t>(std::countr_zero(later != 0 ? later : used_words_));
      bits = words_[word];
    }
    const uint32_t bucket = word * 64 + static_cast<uint32_t>(std::countr_zero(bits));
    return number + 1 + (bucket - start) % kBuckets;
  }

 private:
  static_assert(std::has_single_bit(kBuckets) && kBuckets >= 64 && kBuckets <= 64 * 64);
  static uint64_t Bit(uint32_t index) { return uint64_t{1} << (index % 64); }

  std::array<uint64_t, kBuckets / 64> words_{};
  uint64_t used_words_ = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_ENGINE_BUCKET_SET_H_
