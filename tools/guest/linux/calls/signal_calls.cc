// The system calls that send signals and wait for them. The shim has the masks and the actions.
#include <sys/syscall.h>

#include <csignal>
#include <optional>

#include "tools/guest/linux/calls/call.h"

namespace gossamer::guest {
namespace {

// A stopped thread would never answer the simulator.
bool Stops(int signal) {
  return signal == SIGSTOP || signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU;
}

Result SignalProcesses(Call& call) {
  const int which = call.Int(0);
  const int number = call.Int(1);
  if (number < 0 || number >= NSIG) return -EINVAL;
  if (Stops(number)) return call.Unsupported("with a stop signal");
  const int group = which == 0 ? call.process.group : -which;
  const PendingSignal signal = {number, SI_USER, call.process.pid};
  int64_t result = -ESRCH;
  for (Process& process : call.kernel.processes) {
    const bool is_in_group = which == -1 ? &process != &call.process : process.group == group;
    if (process.is_reaped() || (which > 0 ? process.pid != which : !is_in_group)) continue;
    if (number != 0) call.kernel.Signal(&process, signal);
    result = 0;
  }
  return result;
}

// The threads of a server have their real IDs, which the C library gets from the host's kernel.
Result SignalThread(Call& call, int tid, int signal) {
  if (signal < 0 || signal >= NSIG) return -EINVAL;
  if (Stops(signal)) return call.Unsupported("with a stop signal");
  // Go preempts a running thread with it, but all other threads are in a call.
  if (signal == SIGURG) signal = 0;
  for (Thread& thread : call.kernel.threads) {
    if (thread.ended()) continue;
    if ((thread.channel->tid != 0 ? thread.channel->tid : thread.channel->host_tid) != tid)
      continue;
    if (signal != 0) call.kernel.Signal(&thread, {signal});
    return 0;
  }
  return -ESRCH;
}

Result AwaitSignal(Call& call) {
  const PendingSignal signal = call.thread.TakeSignal(call.Load<uint64_t>(call.Word(0)));
  if (signal.number != 0) {
    if (call.Word(1) != 0) call.Store(call.Word(1), signal.InfoFor(call.process.pid));
    return signal.number;
  }
  std::optional<Duration> timeout;
  if (call.Word(2) != 0) timeout = DurationOf(call.Load<timespec>(call.Word(2)));
  return call.Polling(call.Block(timeout, -EAGAIN));
}

Result GetPendingSignals(Call& call) {
  call.Store(call.Word(0), call.thread.pending_signals() & call.thread.channel->blocked_signals);
  return 0;
}

constexpr SystemCall kSignalCalls[] = {
    {kSignalsUnblocked, "rt_sigprocmask", Always<0>},
    {SYS_kill, "kill", SignalProcesses},
    {SYS_tgkill, "tgkill", [](Call& c) { return SignalThread(c, c.Int(1), c.Int(2)); }},
    {SYS_tkill, "tkill", [](Call& c) { return SignalThread(c, c.Int(0), c.Int(1)); }},
    {SYS_pause, "pause", [](Call& c) { return c.Block(); }},
    {SYS_rt_sigsuspend, "rt_sigsuspend", [](Call& c) { return c.Block(); }},
    {SYS_rt_sigtimedwait, "rt_sigtimedwait", AwaitSignal},
    {SYS_rt_sigpending, "rt_sigpending", GetPendingSignals},
};

}  // namespace

std::span<const SystemCall> SignalCalls() { return kSignalCalls; }

}  // namespace gossamer::guest
