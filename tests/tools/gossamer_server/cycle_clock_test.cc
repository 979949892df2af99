#include "core/node/environment/cycle_clock.h"

#include <gtest/gtest.h>

#include "tools/os/server_clock.h"

namespace gossamer::server {
namespace {

struct Reading {
  Instant time = SampleClocks().mono;
  uint64_t ticks = SystemClock().Ticks();
};

// However long the machine has been up, and however soon after the start. The clock's own readings
// lie between those of the test, so the bounds hold wherever the process is descheduled.
TEST(CycleClock, IsCalibratedAfterAFewMilliseconds) {
  const Reading before_start;
  SystemClock system;
  CycleClock clock(&system);
  const Reading after_start;
  while (SampleClocks().mono < after_start.time + Micros(1900)) continue;
  const Reading before_adjust;
  clock.Adjust();
  const Reading after_adjust;
  EXPECT_GE(clock.TicksOf(after_adjust.time - before_start.time + Micros(1)),
            before_adjust.ticks - after_start.ticks);
  EXPECT_LE(clock.TicksOf(before_adjust.time - after_start.time),
            after_adjust.ticks - before_start.ticks);
}

TEST(CycleClock, BothWaysOfReadingTimeAgree) {
  SystemClock system;
  CycleClock clock(&system);
  for (int i = 0; i < 2; ++i) {
    const uint64_t ticks = clock.TicksOf(Seconds(3));
    EXPECT_NEAR(static_cast<double>(clock.NanosOf(ticks)), 3e9, 1e6);
    EXPECT_NEAR(static_cast<double>(clock.MicrosOf(ticks)), 3e6, 1e3);
    clock.Adjust();
  }
  EXPECT_GT(clock.NanosOf(UINT64_MAX), uint64_t{1'000'000'000'000});
}

}  // namespace
}  // namespace gossamer::server
