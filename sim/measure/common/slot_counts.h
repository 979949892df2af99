// SlotCounts has a counter below 65536 for each slot, and works on the 64 of a SlotSet's word at
// once.
//
// The counters are bit-sliced: one word holds the same binary digit of 64 of them. Thread safety:
// none.
#ifndef GOSSAMER_SIM_MEASURE_COMMON_SLOT_COUNTS_H_
#define GOSSAMER_SIM_MEASURE_COMMON_SLOT_COUNTS_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

#include "core/slots/slot_set.h"

namespace gossamer::sim {

class SlotCounts {
 public:
  // Decrements the counters of the slots in `before`, and increments those in `after`.
  void Move(size_t word, uint64_t before, uint64_t after) {
    size_t digit = 0;
    for (uint64_t carry = before ^ after; carry != 0; ++digit) {
      uint64_t& bits = digits_[word][digit];
      bits ^= carry;
      // A counter that rises carries where its digit became 0, one that falls where it became 1.
      carry &= bits ^ after;
    }
    used_ = std::max(used_, digit);
  }

  // Returns the slots of that word whose counters are `least` or more.
  uint64_t AtLeast(size_t word, uint32_t least) const {
    uint64_t enough = ~uint64_t{0};
    for (size_t digit = 0; digit < used_; ++digit, least /= 2) {
      const uint64_t bits = digits_[word][digit];
      enough = least % 2 != 0 ? enough & bits : enough | bits;
    }
    return least == 0 ? enough : 0;
  }

 private:
  std::array<std::array<uint64_t, 16>, SlotSet::kWords> digits_{};
  size_t used_ = 0;  // higher digits are zero
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_COMMON_SLOT_COUNTS_H_
