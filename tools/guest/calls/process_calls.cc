// The system calls for processes, threads, signals and sleeping.
#include <linux/futex.h>
#include <sched.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <cstring>

#include "absl/strings/str_cat.h"
#include "tools/guest/calls/call.h"

namespace gossamer::guest {
namespace {

// ---- Time ----

// Returns how long it is until a clock shows that time.
Duration TimeUntil(Call& call, bool wall_clock, const timespec& time) {
  const Now now = call.kernel.environment.NowOf(call.kernel.node);
  return DurationOf(time) - Micros(wall_clock ? now.wall.us : (now.mono + Kernel::kUptime).us);
}

Result Sleep(Call& call, Duration length, uint64_t remaining_address) {
  const Result result = call.Block(length);
  if (result != -EINTR || remaining_address == 0) return result;
  const Duration left = call.thread.wait ? call.thread.wait->deadline - call.kernel.now() : length;
  const int64_t us = std::max<int64_t>(left.us, 0);
  call.Store(remaining_address, timespec{us / 1'000'000, us % 1'000'000 * 1000});
  return result;
}

Result SleepFor(Call& call) {
  return Sleep(call, DurationOf(call.Load<timespec>(call.Word(0))), call.Word(1));
}

Result SleepByClock(Call& call) {
  const auto time = call.Load<timespec>(call.Word(2));
  if ((call.Int(1) & TIMER_ABSTIME) == 0) return Sleep(call, DurationOf(time), call.Word(3));
  return call.Block(TimeUntil(call, call.Int(0) == CLOCK_REALTIME, time));
}

void ArmAlarm(Kernel* kernel, Process* process, Duration after) {
  process->alarm = after.us == 0 ? kNever : kernel->now() + after;
  if (process->alarm == kNever) return;
  kernel->environment.scheduler().At(process->alarm, [kernel] {
    for (Process& due : kernel->processes) {
      if (due.host == nullptr || due.alarm > kernel->now()) continue;
      ArmAlarm(kernel, &due, due.alarm_interval);
      kernel->Signal(&due, SIGALRM);
    }
  });
}

Result SetTimer(Call& call) {
  const auto length = [](timeval time) { return DurationOf({time.tv_sec, time.tv_usec * 1000}); };
  const auto time = [](Duration d) { return timeval{d.us / 1'000'000, d.us % 1'000'000}; };
  const auto wanted = call.Load<itimerval>(call.Word(1));
  const Duration first = length(wanted.it_value);
  if (first.us < 0 || length(wanted.it_interval).us < 0) return -EINVAL;
  Process& process = call.process;
  itimerval old = {};
  if (call.Int(0) == ITIMER_REAL) {
    if (process.alarm != kNever)
      old = {time(process.alarm_interval), time(process.alarm - call.kernel.now())};
    process.alarm_interval = length(wanted.it_interval);
    ArmAlarm(&call.kernel, &process, first);
  }
  if (call.Word(2) != 0) call.Store(call.Word(2), old);
  return call.Int(0) == ITIMER_REAL || first.us == 0 ? 0 : call.Ignored("for CPU time", 0);
}

Result SetAlarm(Call& call) {
  const Instant before = call.process.alarm;
  call.process.alarm_interval = {};
  ArmAlarm(&call.kernel, &call.process, Seconds(static_cast<uint32_t>(call.Word(0))));
  if (before == kNever) return 0;
  return std::max<int64_t>(1, ((before - call.kernel.now()).ms() + 500) / 1000);
}

// ---- Threads ----

Result AwaitFutex(Call& call, bool absolute) {
  if (call.thread.wait && call.thread.wait->futex == 0) return 0;
  std::optional<Duration> timeout;
  if (!call.thread.wait) {
    if (call.Load<int>(call.Word(0)) != call.Int(2)) return -EAGAIN;
    if (call.Word(3) != 0) {
      const auto time = call.Load<timespec>(call.Word(3));
      const bool wall_clock = (call.Int(1) & FUTEX_CLOCK_REALTIME) != 0;
      timeout = absolute ? TimeUntil(call, wall_clock, time) : DurationOf(time);
    }
  }
  const Result result = call.Block(timeout, -ETIMEDOUT);
  if (result) return result;
  call.thread.wait->futex = call.Word(0);
  call.thread.wait->on_futex = true;
  return result;
}

Result Futex(Call& call) {
  const int operation = call.Int(1) & FUTEX_CMD_MASK;
  const bool has_bits = operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET;
  if (has_bits && call.Int(5) != -1) return call.Unsupported("with a bit mask");
  if (operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET) return AwaitFutex(call, has_bits);
  if (operation == FUTEX_WAKE || operation == FUTEX_WAKE_BITSET)
    return call.kernel.WakeFutex(call.process, call.Word(0), call.Int(2));
  return call.Unsupported(absl::StrCat("with operation ", operation));
}

// Work can come only from another thread, but this one may be waiting for the clock after all.
Result AwaitActivity(Call& call) {
  if (call.thread.wait && call.thread.wait->ticket < call.kernel.last_activity) return 0;
  return call.Polling(call.BlockUntil(call.kernel.now() + Millis(20)));
}

// The shim creates the real thread or process.
Result Clone(Call& call) {
  const bool is_thread = (call.Word(0) & CLONE_THREAD) != 0;
  // The child of an application only gets as far as execve, for which a copy of the memory will do.
  const uint64_t shared = call.kernel.is_application ? CLONE_FILES : CLONE_VM | CLONE_FILES;
  if (!is_thread && (call.Word(0) & shared) != 0)
    return call.Unsupported("for vfork or posix_spawn");
  Process& parent = call.process;
  Channel* const channel = parent.host->NewChannel(call.thread.channel);
  if (channel == nullptr) return call.Unsupported(absl::StrCat("beyond ", kChannels, " threads"));
  if (is_thread) {
    const bool clears = (call.Word(0) & CLONE_CHILD_CLEARTID) != 0;
    call.kernel.AddThread(&parent, channel, clears ? call.Word(3) : 0);
    return 0;
  }
  return call.kernel
      .AddProcess({0, parent.pid, parent.host->ExpectChild(channel), 0, parent.directory,
                   parent.files, parent.open_files, parent.umask, parent.ignored_signals})
      .pid;
}

Result OnCloneFailed(Call& call) {
  return call.Fail({Failure::Kind::kHost, absl::StrCat("cannot create a thread or process: ",
                                                       std::strerror(call.Int(0)))});
}

Result ExitProcess(Call& call) {
  call.kernel.End(&call.process, W_EXITCODE(call.Int(0) & 0xff, 0));
  return std::nullopt;
}

Result ExitThread(Call& call) {
  if (call.thread.channel == call.process.host->first_channel())
    return call.Unsupported("of the first thread");
  call.process.host->EndThread(std::exchange(call.thread.channel, nullptr));
  if (call.thread.exit_futex != 0) call.kernel.WakeFutex(call.process, call.thread.exit_futex, 1);
  return std::nullopt;
}

// ---- Processes and signals ----

Result AwaitChild(Call& call) {
  bool has_child = false;
  for (Process& child : call.kernel.processes) {
    if (child.parent != call.process.pid || (call.Int(0) > 0 && call.Int(0) != child.pid)) continue;
    has_child = true;
    if (child.host != nullptr) continue;
    child.parent = 0;
    if (call.Word(1) != 0) call.Store(call.Word(1), child.wait_status);
    if (call.Word(3) != 0) call.Store(call.Word(3), rusage{});
    return child.pid;
  }
  if (!has_child) return -ECHILD;
  return (call.Int(2) & WNOHANG) != 0 ? 0 : call.Polling(call.Block());
}

// A stopped thread would never answer the simulator.
bool Stops(int signal) {
  return signal == SIGSTOP || signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU;
}

Result SignalProcess(Call& call) {
  const int signal = call.Int(1);
  if (signal < 0 || signal >= NSIG) return -EINVAL;
  if (call.Int(0) <= 0 || Stops(signal))
    return call.Unsupported("of a group, or with a stop signal");
  const auto process = std::ranges::find(call.kernel.processes, call.Int(0), &Process::pid);
  if (process == call.kernel.processes.end()) return -ESRCH;
  if (signal != 0) call.kernel.Signal(&*process, signal);
  return 0;
}

// The threads of a server have their real IDs, which the C library gets from the host's kernel.
Result SignalThread(Call& call, int tid, int signal) {
  if (signal < 0 || signal >= NSIG) return -EINVAL;
  if (Stops(signal)) return call.Unsupported("with a stop signal");
  const bool is_application = call.kernel.is_application;
  // Go preempts a running thread with it, but all other threads are in a call.
  if (is_application && signal == SIGURG) signal = 0;
  for (Thread& thread : call.kernel.threads) {
    if (thread.ended() || (is_application ? thread.channel->tid : thread.channel->host_tid) != tid)
      continue;
    if (signal != 0) call.kernel.Signal(&thread, signal);
    return 0;
  }
  return -ESRCH;
}

constexpr SystemCall kProcessCalls[] = {
    {kHello, "start", Always<0>},
    {kClockLoop, "clock loop", [](Call& c) { return c.BlockUntil(c.kernel.now() + Millis(1)); }},
    {kBusyWait, "busy wait", [](Call& c) { return c.BlockUntil(c.kernel.now() + Micros(200)); }},
    {kIdlePoll, "idle poll", AwaitActivity},
    {kSignalsUnblocked, "rt_sigprocmask", Always<0>},
    {kCloneFailed, "clone", OnCloneFailed},
    {SYS_nanosleep, "nanosleep", SleepFor},
    {SYS_clock_nanosleep, "clock_nanosleep", SleepByClock},
    {SYS_pause, "pause", [](Call& c) { return c.Block(); }},
    {SYS_sched_yield, "sched_yield",
     [](Call& c) { return c.BlockUntil(c.kernel.now() + Micros(1)); }},
    {SYS_setitimer, "setitimer", SetTimer},
    {SYS_alarm, "alarm", SetAlarm},
    {SYS_futex, "futex", Futex},
    {SYS_clone, "clone", Clone},
    {SYS_exit, "exit", ExitThread},
    {SYS_exit_group, "exit_group", ExitProcess},
    {SYS_wait4, "wait4", AwaitChild},
    {SYS_kill, "kill", SignalProcess},
    {SYS_tgkill, "tgkill", [](Call& c) { return SignalThread(c, c.Int(1), c.Int(2)); }},
    {SYS_tkill, "tkill", [](Call& c) { return SignalThread(c, c.Int(0), c.Int(1)); }},
    {SYS_getppid, "getppid", [](Call& c) -> Result { return std::max(c.process.parent, 1); }},
    // Older kernels lack these, so their callers fall back.
    {SYS_clone3, "clone3", Always<-ENOSYS>},
    {SYS_rseq, "rseq", Always<-ENOSYS>},
    {SYS_timerfd_create, "timerfd_create", Missing},
};

}  // namespace

std::span<const SystemCall> ProcessCalls() { return kProcessCalls; }

}  // namespace gossamer::guest
