// The system calls for timers that send signals or make a descriptor readable.
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <csignal>
#include <memory>

#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/kernel/timer.h"

namespace gossamer::guest {
namespace {

// It signals the thread, or with `tid` 0 the process. A signal with the number 0 is not sent.
Timer& AddTimer(Call& call, int id, bool wall_clock, PendingSignal signal, int tid) {
  const auto expire = [kernel = &call.kernel, process = &call.process, signal, tid](Timer* timer) {
    timer->TakeExpiries();
    if (signal.number == 0) return;
    if (tid == 0) return kernel->Signal(process, signal);
    for (Thread& thread : kernel->threads) {
      if (!thread.ended() && thread.channel->tid == tid) return kernel->Signal(&thread, signal);
    }
  };
  return call.process.timers
      .try_emplace(id, &call.kernel.environment.scheduler(), wall_clock, expire)
      .first->second;
}

// ---- The alarm ----

Timer& AlarmOf(Call& call) { return AddTimer(call, Process::kAlarm, false, {SIGALRM}, 0); }

void SetAlarm(Call& call, Duration after, Duration interval) {
  AlarmOf(call).Set(after.us == 0 ? kNever : call.kernel.now() + after, interval);
}

Result GetIntervalTimer(Call& call, uint64_t address) {
  const auto time = [](Duration d) { return timeval{d.us / 1'000'000, d.us % 1'000'000}; };
  const Timer& alarm = AlarmOf(call);
  itimerval value = {};
  if (call.Int(0) == ITIMER_REAL && alarm.Remaining().us != 0)
    value = {time(alarm.interval()), time(alarm.Remaining())};
  if (address != 0) call.Store(address, value);
  return 0;
}

Result SetIntervalTimer(Call& call) {
  const auto length = [](timeval time) { return DurationOf({time.tv_sec, time.tv_usec * 1000}); };
  const auto wanted = call.Load<itimerval>(call.Word(1));
  const Duration first = length(wanted.it_value);
  if (first.us < 0 || length(wanted.it_interval).us < 0) return -EINVAL;
  GetIntervalTimer(call, call.Word(2));
  if (call.Int(0) == ITIMER_REAL) SetAlarm(call, first, length(wanted.it_interval));
  return call.Int(0) == ITIMER_REAL || first.us == 0 ? 0 : call.Ignored("for CPU time", 0);
}

Result SetAlarmInSeconds(Call& call) {
  const Duration left = AlarmOf(call).Remaining();
  SetAlarm(call, Seconds(static_cast<uint32_t>(call.Word(0))), {});
  return left.us == 0 ? 0 : std::max<int64_t>(1, (left.ms() + 500) / 1000);
}

// ---- Timers with an ID or a descriptor ----

bool IsTimerClock(int clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC || clock == CLOCK_BOOTTIME;
}

Result MakeTimer(Call& call) {
  int id = 0;
  while (call.process.timers.contains(id)) ++id;
  PendingSignal signal = {SIGALRM, SI_TIMER, id, id};
  int tid = 0;
  if (call.Word(1) != 0) {
    const auto event = call.Load<sigevent>(call.Word(1));
    signal.number = event.sigev_notify == SIGEV_NONE ? 0 : event.sigev_signo;
    signal.value = reinterpret_cast<int64_t>(event.sigev_value.sival_ptr);
    if (event.sigev_notify == SIGEV_THREAD_ID) tid = event._sigev_un._tid;
  }
  if (signal.number < 0 || signal.number >= NSIG) return -EINVAL;
  if (!IsTimerClock(call.Int(0))) {
    call.Ignored("for CPU time", 0);
    signal.number = 0;
  }
  AddTimer(call, id, call.Int(0) == CLOCK_REALTIME, signal, tid);
  call.Store(call.Word(2), id);
  return 0;
}

Result MakeTimerFile(Call& call) {
  if (!IsTimerClock(call.Int(0)) || (call.Int(1) & ~(TFD_NONBLOCK | TFD_CLOEXEC)) != 0)
    return -EINVAL;
  return call.Open(std::make_shared<TimerFile>(&call.kernel.environment.scheduler(),
                                               call.Int(0) == CLOCK_REALTIME, call.kernel.wake),
                   call.Int(1));
}

void StoreSetting(Call& call, const Timer& timer, uint64_t address) {
  call.Store(address, itimerspec{TimespecOf(timer.interval()), TimespecOf(timer.Remaining())});
}

Result GetSetting(Call& call, Timer* timer) {
  StoreSetting(call, *timer, call.Word(1));
  return 0;
}

Result ChangeSetting(Call& call, Timer* timer) {
  static_assert(TIMER_ABSTIME == TFD_TIMER_ABSTIME);
  const auto wanted = call.Load<itimerspec>(call.Word(2));
  for (const timespec& time : {wanted.it_value, wanted.it_interval}) {
    if (time.tv_sec < 0 || time.tv_nsec < 0 || time.tv_nsec >= 1'000'000'000) return -EINVAL;
  }
  if (call.Word(3) != 0) StoreSetting(call, *timer, call.Word(3));
  const Duration first = DurationOf(wanted.it_value);
  const bool is_absolute = (call.Int(1) & TIMER_ABSTIME) != 0;
  const Duration after =
      is_absolute ? TimeUntil(call, timer->wall_clock(), wanted.it_value) : first;
  timer->Set(first.us == 0 ? kNever : call.kernel.now() + after, DurationOf(wanted.it_interval));
  return 0;
}

Result DeleteTimer(Call& call, Timer* /*timer*/) {
  call.process.timers.erase(call.Int(0));
  return 0;
}

Result GetOverruns(Call& /*call*/, Timer* /*timer*/) { return 0; }

template <Result (*kRun)(Call&, Timer*)>
Result OnTimer(Call& call) {
  const auto found = call.process.timers.find(call.Int(0));
  return call.Int(0) < 0 || found == call.process.timers.end() ? -EINVAL
                                                               : kRun(call, &found->second);
}

template <Result (*kRun)(Call&, Timer*)>
Result OnTimerFile(Call& call) {
  if (const auto file = call.FileAt<TimerFile>(0)) return kRun(call, &file->timer);
  return call.FileAt(0) == nullptr ? -EBADF : -EINVAL;
}

constexpr SystemCall kTimerCalls[] = {
    {SYS_alarm, "alarm", SetAlarmInSeconds},
    {SYS_setitimer, "setitimer", SetIntervalTimer},
    {SYS_getitimer, "getitimer", [](Call& c) { return GetIntervalTimer(c, c.Word(1)); }},
    {SYS_timer_create, "timer_create", MakeTimer},
    {SYS_timer_settime, "timer_settime", OnTimer<ChangeSetting>},
    {SYS_timer_gettime, "timer_gettime", OnTimer<GetSetting>},
    {SYS_timer_getoverrun, "timer_getoverrun", OnTimer<GetOverruns>},
    {SYS_timer_delete, "timer_delete", OnTimer<DeleteTimer>},
    {SYS_timerfd_create, "timerfd_create", MakeTimerFile},
    {SYS_timerfd_settime, "timerfd_settime", OnTimerFile<ChangeSetting>},
    {SYS_timerfd_gettime, "timerfd_gettime", OnTimerFile<GetSetting>},
};

}  // namespace

std::span<const SystemCall> TimerCalls() { return kTimerCalls; }

}  // namespace gossamer::guest
