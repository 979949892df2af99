#include "sim/measure/common/slot_counts.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "core/base/rng.h"

namespace gossamer::sim {
namespace {

TEST(SlotCountsTest, CountsAsPlainCountersDo) {
  Rng rng(1, "slot-counts");
  SlotCounts counts;
  std::vector<uint64_t> held(70);
  for (int step = 0; step < 1000; ++step) {
    uint64_t& one = held[rng.Below(held.size())];
    const uint64_t next = rng.Next64();
    counts.Move(3, one, next);
    one = next;
    const int64_t least = rng.Between(0, 70);
    uint64_t expected = 0;
    for (uint64_t bit = 1; bit != 0; bit <<= 1) {
      const auto has = [bit](uint64_t slots) { return (slots & bit) != 0; };
      if (std::count_if(held.begin(), held.end(), has) >= least) expected |= bit;
    }
    ASSERT_EQ(counts.AtLeast(3, static_cast<uint32_t>(least)), expected) << "step " << step;
  }
  EXPECT_EQ(counts.AtLeast(2, 1), 0u);
}

}  // namespace
}  // namespace gossamer::sim
