// The system calls for processes, threads and sleeping.
#include <linux/futex.h>
#include <sched.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <cstring>

#include "absl/strings/str_cat.h"
#include "tools/guest/linux/calls/call.h"

namespace gossamer::guest {
namespace {

// ---- Time ----

Result Sleep(Call& call, Duration length, uint64_t remaining_address) {
  const Result result = call.Block(length);
  if (result != -EINTR || remaining_address == 0) return result;
  const Duration left = call.thread.wait ? call.thread.wait->deadline - call.kernel.now() : length;
  call.Store(remaining_address, TimespecOf(std::max(left, Duration{})));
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

// ---- Threads ----

bool IsShared(const Call& call) { return (call.Int(1) & FUTEX_PRIVATE_FLAG) == 0; }

Result WakeFutex(Call& call) {
  const int woken = call.kernel.WakeFutex(call.process, call.Word(0), call.Int(2));
  if (woken >= call.Int(2) || !IsShared(call)) return woken;
  return std::min(woken + call.kernel.WakeSharedFutex(call.process, call.Word(0)), call.Int(2));
}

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
  call.thread.wait->is_shared = IsShared(call);
  return result;
}

Result Futex(Call& call) {
  const int operation = call.Int(1) & FUTEX_CMD_MASK;
  const bool has_bits = operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET;
  if (has_bits && call.Int(5) != -1) return call.Ignored("with a bit mask", -ENOSYS);
  if (operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET) return AwaitFutex(call, has_bits);
  if (operation == FUTEX_WAKE || operation == FUTEX_WAKE_BITSET) return WakeFutex(call);
  return call.Ignored(absl::StrCat("with operation ", operation), -ENOSYS);
}

// Work can come only from another thread, but this one may be waiting for the clock after all.
Result AwaitActivity(Call& call) {
  if (call.thread.wait && call.thread.wait->ticket < call.kernel.last_activity) return 0;
  return call.Polling(call.BlockUntil(call.kernel.now() + Millis(20)));
}

// The shim creates the real thread or process.
Result Clone(Call& call) {
  constexpr int kMostProcesses = 256;
  const uint64_t flags = call.Word(0);
  const bool is_thread = (flags & CLONE_THREAD) != 0;
  const bool may_share_memory = (flags & CLONE_VFORK) != 0;
  if (!is_thread && (flags & (may_share_memory ? CLONE_FILES : CLONE_VM | CLONE_FILES)) != 0)
    return call.Ignored("of a process that shares memory or descriptors", -EINVAL);
  if (!is_thread &&
      std::ranges::count(call.kernel.processes, false, &Process::is_reaped) >= kMostProcesses)
    return call.Unsupported(absl::StrCat("beyond ", kMostProcesses, " processes"));
  Process& parent = call.process;
  Channel* const channel = parent.host->NewChannel(call.thread.channel);
  if (channel == nullptr) return call.Unsupported(absl::StrCat("beyond ", kChannels, " threads"));
  if (is_thread) {
    call.kernel.AddThread(&parent, channel, (flags & CLONE_CHILD_CLEARTID) != 0 ? call.Word(3) : 0);
    return 0;
  }
  return call.kernel
      .AddProcess({0, parent.pid, parent.host->ExpectChild(channel), 0, parent.directory,
                   parent.files, parent.open_files, parent.umask, parent.dispositions,
                   parent.closed_on_exec, parent.program, parent.name, parent.group,
                   parent.session})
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

// ---- Processes ----

Process* FindProcess(Call& call, int pid) {
  if (pid == 0) return &call.process;
  const auto found = std::ranges::find(call.kernel.processes, pid, &Process::pid);
  return found == call.kernel.processes.end() ? nullptr : &*found;
}

Result AwaitExec(Call& call) {
  const Process* const child = FindProcess(call, call.Int(0));
  if (child == nullptr || child->host == nullptr || child->has_executed) return 0;
  return call.Polling(call.BlockUntil(kNever));
}

// `which` is as for waitpid. Sets *ended if the result is positive.
Result AwaitChild(Call& call, int which, int options, Process** ended) {
  const int group = which == 0 ? call.process.group : -which;
  bool has_child = false;
  for (Process& child : call.kernel.processes) {
    if (child.parent != call.process.pid) continue;
    if (which > 0 ? child.pid != which : which != -1 && child.group != group) continue;
    has_child = true;
    if (child.host != nullptr || (options & WEXITED) == 0) continue;
    if ((options & WNOWAIT) == 0) child.parent = 0;
    *ended = &child;
    return child.pid;
  }
  if (!has_child) return -ECHILD;
  return (options & WNOHANG) != 0 ? 0 : call.Polling(call.Block());
}

Result AwaitStatus(Call& call) {
  Process* child = nullptr;
  const Result result = AwaitChild(call, call.Int(0), call.Int(2) | WEXITED, &child);
  if (child != nullptr && call.Word(1) != 0) call.Store(call.Word(1), child->wait_status);
  if (child != nullptr && call.Word(3) != 0) call.Store(call.Word(3), rusage{});
  return result;
}

Result AwaitInfo(Call& call) {
  const int type = call.Int(0);
  if (type != P_ALL && type != P_PID && type != P_PGID) return -EINVAL;
  const int which = type == P_PID ? call.Int(1) : -call.Int(1);
  Process* child = nullptr;
  const Result result = AwaitChild(call, type == P_ALL ? -1 : which, call.Int(3), &child);
  if (!result || *result < 0) return result;
  if (call.Word(2) != 0)
    call.Store(call.Word(2), child == nullptr ? siginfo_t{} : SignalOfEnd(*child).InfoFor(0));
  if (call.Word(4) != 0) call.Store(call.Word(4), rusage{});
  return 0;
}

template <int Process::* kId>
Result GetId(Call& call) {
  const Process* const process = FindProcess(call, call.Int(0));
  return process == nullptr ? -ESRCH : process->*kId;
}

Result SetGroup(Call& call) {
  Process* const process = FindProcess(call, call.Int(0));
  if (call.Int(1) < 0) return -EINVAL;
  if (process == nullptr || (process != &call.process && process->parent != call.process.pid))
    return -ESRCH;
  if (process != &call.process && process->has_executed) return -EACCES;
  process->group = call.Int(1) != 0 ? call.Int(1) : process->pid;
  return 0;
}

// It also succeeds for the leader of a group, since a program cannot know how it was started.
Result NewSession(Call& call) {
  return call.process.group = call.process.session = call.process.pid;
}

constexpr SystemCall kProcessCalls[] = {
    {kHello, "start", Always<0>},
    {kClockLoop, "clock loop",
     [](Call& c) { return c.BlockUntil(c.kernel.now() + Micros(c.Long(0))); }},
    {kBusyWait, "busy wait", [](Call& c) { return c.BlockUntil(c.kernel.now() + Micros(200)); }},
    {kIdlePoll, "idle poll", AwaitActivity},
    {kCloneFailed, "clone", OnCloneFailed},
    {SYS_nanosleep, "nanosleep", SleepFor},
    {SYS_clock_nanosleep, "clock_nanosleep", SleepByClock},
    {SYS_sched_yield, "sched_yield",
     [](Call& c) { return c.BlockUntil(c.kernel.now() + Micros(1)); }},
    {SYS_futex, "futex", Futex},
    {SYS_clone, "clone", Clone},
    {SYS_execve, "execve", ExecuteProgram},
    {SYS_exit, "exit", ExitThread},
    {SYS_exit_group, "exit_group", ExitProcess},
    {kAwaitExec, "vfork", AwaitExec},
    {SYS_wait4, "wait4", AwaitStatus},
    {SYS_waitid, "waitid", AwaitInfo},
    {SYS_getpgrp, "getpgrp", [](Call& c) -> Result { return c.process.group; }},
    {SYS_getpgid, "getpgid", GetId<&Process::group>},
    {SYS_getsid, "getsid", GetId<&Process::session>},
    {SYS_setpgid, "setpgid", SetGroup},
    {SYS_setsid, "setsid", NewSession},
    {SYS_getppid, "getppid", [](Call& c) -> Result { return std::max(c.process.parent, 1); }},
    // Older kernels lack these, so their callers fall back.
    {SYS_clone3, "clone3", Always<-ENOSYS>},
    {SYS_rseq, "rseq", Always<-ENOSYS>},
};

}  // namespace

std::span<const SystemCall> ProcessCalls() { return kProcessCalls; }

}  // namespace gossamer::guest
