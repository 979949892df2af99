#include "tools/guest/linux/shim/signals.h"

#include <execinfo.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <utility>

#include "tools/guest/linux/shim/shim.h"

extern "C" [[gnu::visibility("hidden")]] void ReturnFromSignal();

namespace gossamer::guest {
namespace {

constexpr uint64_t kRestorerFlag = 0x04000000;  // SA_RESTORER

// The shim writes a backtrace for these, and then calls the guest's handler.
constexpr uint64_t kCrashSignals =
    BitOf(SIGILL) | BitOf(SIGABRT) | BitOf(SIGBUS) | BitOf(SIGFPE) | BitOf(SIGSEGV);
// A guest cannot block these.
constexpr uint64_t kOwnSignals = BitOf(SIGSYS) | BitOf(SIGTRAP) | BitOf(kSpinCheckSignal) |
                                 BitOf(kBacktraceSignal) | kCrashSignals;

constinit SignalActions process_actions = {};

uint64_t& MaskOf(ucontext_t* context) { return context->uc_sigmask.__val[0]; }

void SetHostMask(uint64_t mask) {
  HostCall(SYS_rt_sigprocmask, SIG_SETMASK, AddressOf(&mask), 0, sizeof mask);
}

// The simulator holds a signal back while it is blocked.
void NoteMask(uint64_t mask) {
  if ((std::exchange(Own()->blocked_signals, mask) & ~mask) == 0) return;
  SetHostMask(mask);
  Ask({kSignalsUnblocked});
}

// A runtime with small stacks, such as Go, wants all handlers on the alternate stack.
void SetHandlerStack(int signal, uint64_t flags) {
  Action action = {};
  HostCall(SYS_rt_sigaction, signal, 0, AddressOf(&action), sizeof action.mask);
  action.flags = (action.flags & ~uint64_t{SA_ONSTACK}) | (flags & SA_ONSTACK);
  HostCall(SYS_rt_sigaction, signal, AddressOf(&action), 0, sizeof action.mask);
}

void WriteBacktrace() {
  constexpr int kStandardError = 2;
  void* frames[32];
  backtrace_symbols_fd(frames, backtrace(frames, std::size(frames)), kStandardError);
}

}  // namespace

SignalActions& OwnActions() {
  return Own()->actions != nullptr ? *Own()->actions : process_actions;
}

void InheritSignals(uint64_t blocked, uint64_t ignored) {
  const Action ignore = {1, 0, nullptr, 0};
  for (int signal = 1; signal < kSpinCheckSignal; ++signal) {
    if ((ignored & BitOf(signal)) != 0)
      HostCall(SYS_rt_sigaction, signal, AddressOf(&ignore), 0, sizeof ignore.mask);
  }
  process_actions.dispositions.ignored = ignored;
  SetHostMask(blocked);
}

void Raise(const PendingSignal& signal) {
  const siginfo_t info = signal.InfoFor(Own()->pid);
  const uint64_t mask = Own()->blocked_signals;
  HostCall(SYS_rt_tgsigqueueinfo, Own()->host_pid, Own()->host_tid, signal.number,
           AddressOf(&info));
  // The return from a handler has undone its changes of the mask.
  NoteMask(mask);
}

// SOURCE: https://man7.org/linux/man-pages/man7/signal.7.html
bool Restarts(const Request& request, int signal) {
  constexpr int64_t kSleeps[] = {SYS_poll,          SYS_ppoll,           SYS_epoll_wait,
                                 SYS_epoll_pwait,   SYS_select,          SYS_pselect6,
                                 SYS_nanosleep,     SYS_clock_nanosleep, SYS_pause,
                                 SYS_rt_sigsuspend, SYS_rt_sigtimedwait};
  Action action = {};
  HostCall(SYS_rt_sigaction, signal, 0, AddressOf(&action), sizeof action.mask);
  const bool has_timeout = request.number == SYS_futex && request.arguments[3] != 0;
  return (action.flags & SA_RESTART) != 0 && !has_timeout &&
         std::ranges::count(kSleeps, request.number) == 0;
}

// On the host, a blocked signal is held back from when the trap handler returns.
int64_t SetMask(int how, const uint64_t* wanted, uint64_t* old, ucontext_t* context) {
  uint64_t& mask = MaskOf(context);
  const uint64_t before = mask;
  if (wanted != nullptr) {
    if (how != SIG_BLOCK && how != SIG_UNBLOCK && how != SIG_SETMASK) return -EINVAL;
    mask = how == SIG_BLOCK ? before | *wanted : how == SIG_UNBLOCK ? before & ~*wanted : *wanted;
    mask &= ~kOwnSignals;
  }
  if (old != nullptr) *old = before;
  if (wanted == nullptr) return 0;
  // Within a handler, the host's kernel has blocked more than the simulator knows.
  Own()->blocked_signals = before;
  NoteMask(mask);
  return 0;
}

int64_t AskWithMask(const Request& request, const uint64_t* mask) {
  if (mask == nullptr) return SimulatedCall(request);
  const uint64_t before = std::exchange(Own()->blocked_signals, *mask & ~kOwnSignals);
  SetHostMask(Own()->blocked_signals);
  const int64_t result = Ask(request);
  NoteMask(before);
  return result;
}

void Handle(int signal, Handler handler) {
  const Action action = {reinterpret_cast<uintptr_t>(handler),
                         SA_SIGINFO | SA_NODEFER | kRestorerFlag, ReturnFromSignal, 0};
  HostCall(SYS_rt_sigaction, signal, AddressOf(&action), 0, sizeof action.mask);
}

int64_t SetAction(int signal, const Action* wanted, Action* old) {
  Action action = wanted == nullptr ? Action{} : *wanted;
  action.mask &= ~kOwnSignals;
  if (signal < 1 || signal > kBacktraceSignal) return -EINVAL;
  const uint64_t bit = BitOf(signal);
  if ((bit & kOwnSignals) == 0) {
    const int64_t result =
        HostCall(SYS_rt_sigaction, signal, wanted == nullptr ? 0 : AddressOf(&action),
                 AddressOf(old), sizeof action.mask);
    if (result != 0 || wanted == nullptr) return result;
    Dispositions& all = OwnActions().dispositions;
    all.ignored = action.handler == 1 ? all.ignored | bit : all.ignored & ~bit;
    all.handled = action.handler > 1 ? all.handled | bit : all.handled & ~bit;
    if (signal == SIGCHLD) all.wants_no_zombies = (action.flags & SA_NOCLDWAIT) != 0;
    return 0;
  }
  const bool crash = (bit & kCrashSignals) != 0;
  if (old != nullptr) *old = crash ? OwnActions().of_crashes[signal] : Action{};
  if (wanted != nullptr && crash) OwnActions().of_crashes[signal] = action;
  if (wanted != nullptr && IsApplication()) SetHandlerStack(signal, action.flags);
  return 0;
}

void OnBacktraceSignal(int /*signal*/, siginfo_t* /*info*/, void* /*context*/) {
  WriteBacktrace();
  for (;;) Ask({SYS_pause});
}

void OnCrash(int signal, siginfo_t* info, void* context) {
  const Action action = OwnActions().of_crashes[signal];
  if ((action.flags & SA_RESETHAND) != 0) OwnActions().of_crashes[signal] = {};
  // The stack may be too damaged to unwind, and a guest's handler ends with another signal.
  static bool has_crashed = false;
  // Virtual machines use SIGSEGV routinely, and write their own backtraces.
  if (!IsApplication() && !std::exchange(has_crashed, true)) WriteBacktrace();
  if (action.handler > 1) {
    reinterpret_cast<Handler>(action.handler)(signal, info, context);
    Own()->blocked_signals = MaskOf(static_cast<ucontext_t*>(context)) & ~kOwnSignals;
    return;
  }
  Handle(signal, nullptr);
  Raise({signal});
}

}  // namespace gossamer::guest
