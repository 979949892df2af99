#include "sim/model/host/loop_timers.h"

#include <gtest/gtest.h>

namespace gossamer::sim {
namespace {

constexpr Instant kStart = Instant{} + Seconds(1);

Instant At(int64_t us) { return kStart + Micros(us); }

// A cron that takes no time, at `now`.
void Cron(LoopTimers* timers, Instant now) {
  timers->CronEnds(now);
  timers->Turn(now, now);
}

// As strace shows of a Valkey 8.0 without work: epoll_wait(..., 100) again and again.
TEST(LoopTimers, AnIdleLoopIsHardlyLate) {
  LoopTimers timers;
  timers.Start(kStart, false);
  Cron(&timers, kStart);
  EXPECT_EQ(timers.NextCron(), At(100'000));
  EXPECT_EQ(timers.WakesForCron(At(100'000)), At(100'100));
  Cron(&timers, At(100'100));
  EXPECT_EQ(timers.WakesForCron(timers.NextCron()), At(200'200));
}

// A message after 37.4 ms leaves 62.6, of which 63 are slept.
TEST(LoopTimers, AnInterveningTurnDelaysTheCronByUnderAMillisecond) {
  LoopTimers timers;
  timers.Start(kStart, false);
  Cron(&timers, kStart);
  timers.Turn(At(37'000), At(37'400));
  EXPECT_EQ(timers.WakesForCron(At(100'000)), At(100'463));
}

TEST(LoopTimers, ABusyLoopIsAwake) {
  LoopTimers timers;
  timers.Start(kStart, true);
  Cron(&timers, kStart);
  timers.Turn(At(99'000), At(101'000));
  EXPECT_LE(timers.WakesForCron(At(100'000)), At(100'000));
}

// The clients' timer fires 87 ms after the cron. The wait for the next cron begins anew there.
TEST(LoopTimers, TheClientsTimerEndsASleep) {
  LoopTimers timers;
  timers.Start(kStart, true);
  timers.Turn(kStart, kStart);
  Cron(&timers, At(13'000));
  EXPECT_EQ(timers.WakesForCron(At(113'000)), At(113'137));
}

// Both are due within one millisecond: the loop wakes once for both.
TEST(LoopTimers, TimersThatAreDueTogetherWakeTheLoopOnce) {
  LoopTimers timers;
  timers.Start(kStart, true);
  timers.CronEnds(At(400));
  timers.Turn(kStart, At(500));
  timers.Turn(At(50'000), At(50'000));
  EXPECT_EQ(timers.WakesForCron(At(100'400)), At(101'051));
}

}  // namespace
}  // namespace gossamer::sim
