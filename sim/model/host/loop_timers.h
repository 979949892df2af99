// LoopTimers: when the event loop of Redis or Valkey wakes for its cron.
//
// The next cron is due 100 ms after the last one ended. The loop sleeps in epoll_wait, which takes
// whole milliseconds: the servers round up what is left, counted from the end of the loop's last
// turn, and Linux adds a thousandth of the time or 50 us. So a cron comes up to a millisecond late
// where something happened since the one before, and hardly where nothing did. From 8.1 on clients
// have a timer of their own, which ends a sleep, too. Thread safety: values. Times must not fall
// from call to call. SOURCE: Valkey 9.1, ae.c aeProcessEvents(), ae_epoll.c aeApiPoll(), server.c
// clientsTimeProc(); Linux 6.1, fs/select.c select_estimate_accuracy().
#ifndef GOSSAMER_SIM_MODEL_HOST_LOOP_TIMERS_H_
#define GOSSAMER_SIM_MODEL_HOST_LOOP_TIMERS_H_

#include "core/base/time.h"

namespace gossamer::sim {

class LoopTimers {
 public:
  static constexpr Duration kPeriod = Millis(100);

  // A process begins. Its first cron is due at once.
  void Start(Instant now, bool clients_timer);
  // The loop works from `begin` to `end`, and then sleeps.
  void Turn(Instant begin, Instant end);
  // Records that the cron ends at `end`, within the turn passed to the next call of Turn.
  void CronEnds(Instant end) { cron_ended_ = end; }

  Instant NextCron() const { return cron_ended_ + kPeriod; }
  // When the loop wakes for a cron that is due `now`, if nothing else wakes it.
  Instant WakesForCron(Instant now);

 private:
  // When a sleep that began with the last turn's end, for a timer due at `due`, is over.
  Instant Wakes(Instant due) const;
  // The clients' timer fires as often as it was due before `now` while the loop slept.
  void PassClients(Instant now);

  Instant cron_ended_;
  Instant asleep_;
  Instant clients_due_;  // kNever: there is no such timer
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_LOOP_TIMERS_H_
