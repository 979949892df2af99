#include "tools/gossamer_server/os/aligned_clocks.h"

#include <gtest/gtest.h>

namespace gossamer::server {
namespace {

constexpr int64_t kDistanceUs = 1'700'000'000'000'000;

int64_t DistanceMs(const Now& now) { return now.wall.ms() - now.mono.us / 1000; }

// Reading two clocks takes a few microseconds, and never the same number of them.
TEST(AlignedClocksTest, TheClockOffsetIsStableAtAnySubMillisecondPhase) {
  for (int64_t fraction_us = 0; fraction_us < 1000; ++fraction_us) {
    AlignedClocks clocks;
    const auto read = [&](int64_t us) {
      return Now{Instant{us}, WallTime{us + kDistanceUs + fraction_us + us % 7}};
    };
    const int64_t first_ms = DistanceMs(clocks.Align(read(0)));
    for (int64_t us = 0; us < 3000; us += 37) {
      const Now now = clocks.Align(read(us));
      ASSERT_EQ(DistanceMs(now), first_ms) << fraction_us << " " << us;
      ASSERT_LT(std::abs(now.wall.us - read(us).wall.us), 1000);
    }
  }
}

TEST(AlignedClocksTest, FollowsAClockThatIsSet) {
  AlignedClocks clocks;
  for (const int64_t step_us : {0, 60'000'000, -5'000}) {
    const Now read{Instant{42}, WallTime{42 + kDistanceUs + step_us}};
    EXPECT_EQ(clocks.Align(read).wall.us, read.wall.us);
  }
}

}  // namespace
}  // namespace gossamer::server
