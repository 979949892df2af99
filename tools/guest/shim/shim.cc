// The shim is preloaded into every guest. Its seccomp filter traps all system calls except those
// for anonymous memory, and the trap handler passes them to the simulator. It keeps only what the
// simulator cannot do from outside: signals, new threads, and clocks, which must be fast.
//
// It runs before the constructors of the C library, so only a backtrace calls into that.
#include "tools/guest/shim/shim.h"

#include <asm/prctl.h>
#include <execinfo.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <initializer_list>
#include <iterator>
#include <utility>

#include "tools/guest/shim/batch.h"
#include "tools/guest/shim/channel.h"
#include "tools/guest/shim/spin_check.h"

#pragma GCC visibility push(hidden)
extern "C" {
// Makes a real system call. Its instruction, which ends at AfterHostCall, passes the filter.
int64_t HostCall(int64_t number, int64_t = 0, int64_t = 0, int64_t = 0, int64_t = 0, int64_t = 0,
                 int64_t = 0);
void AfterHostCall();
// A new thread returns from HostCall to here, and from here into the C library's clone().
void ThreadEntry();
void ReturnFromSignal();
void Attach(int64_t channel);
// A thread of a copy returns from HostCall to here.
void CopyEntry();
void ContinueCopy(int64_t channel);
}
#pragma GCC visibility pop

// Debuggers and unwinders recognize a signal frame by the name and the bytes of __restore_rt.
asm(R"(
  .text
HostCall:
  .cfi_startproc
  mov %rdi, %rax
  mov %rsi, %rdi
  mov %rdx, %rsi
  mov %rcx, %rdx
  mov %r8, %r10
  mov %r9, %r8
  mov 8(%rsp), %r9
  syscall
AfterHostCall:
  ret
  .cfi_endproc
CopyEntry:
  mov (%rsp), %rdi
  call ContinueCopy

ThreadEntry:
  mov (%rsp), %rdi
  call Attach
  pop %rdi
  xor %eax, %eax
  ret
  nop
ReturnFromSignal:
__restore_rt:
  movq $15, %rax
  syscall
)");

namespace gossamer::guest {
namespace {

constexpr int64_t kNanosPerSecond = 1'000'000'000;
// Code takes no virtual time, so a loop that waits for the clock has to sleep at some point.
constexpr uint32_t kClockReadsPerInstant = 5000;
// A worker thread that does so is polling for work, and the main thread will poll for its results.
// From then on, the threads of the process take turns sooner.
constexpr uint32_t kClockReadsPerPoll = 50;
constexpr uint64_t kRestorerFlag = 0x04000000;  // SA_RESTORER

// The shim writes a backtrace for these, and then calls the guest's handler.
constexpr uint64_t kCrashSignals =
    BitOf(SIGILL) | BitOf(SIGABRT) | BitOf(SIGBUS) | BitOf(SIGFPE) | BitOf(SIGSEGV);
// A guest cannot block these.
constexpr uint64_t kOwnSignals = BitOf(SIGSYS) | BitOf(SIGTRAP) | BitOf(kSpinCheckSignal) |
                                 BitOf(kBacktraceSignal) | kCrashSignals;
constexpr uint64_t kIgnoredByDefault =
    BitOf(SIGCHLD) | BitOf(SIGCONT) | BitOf(SIGURG) | BitOf(SIGWINCH);

using Handler = void (*)(int, siginfo_t*, void*);

// The kernel's struct sigaction. The handlers 0 and 1 are SIG_DFL and SIG_IGN.
struct Action {
  uintptr_t handler;
  uint64_t flags;
  void (*restorer)();
  uint64_t mask;
};

Channel* channels;
Batch* batch;
int32_t simulator_pid;
int32_t polling_pid = -1;  // of this process once its threads poll; a child process has another
Action guest_crash_actions[SIGSEGV + 1];  // by signal
uint64_t ignored_signals = kIgnoredByDefault;
[[gnu::tls_model("initial-exec")]] thread_local Channel* own;
[[gnu::tls_model("initial-exec")]] thread_local SpinCheck spin_check;
[[gnu::tls_model("initial-exec")]] thread_local uint32_t reads_since_request;

// ---- The simulator ----

void AwaitTurn(Channel* channel, uint32_t turn) {
  for (uint32_t seen; (seen = channel->turn) != turn;) {
    HostCall(SYS_futex, AddressOf(&channel->turn), FUTEX_WAIT, seen);
  }
}

void Bind(int64_t channel) {
  own = &channels[channel];
  own->host_pid = static_cast<int32_t>(HostCall(SYS_getpid));
  own->host_tid = static_cast<int32_t>(HostCall(SYS_gettid));
  HostCall(SYS_arch_prctl, ARCH_GET_FS, AddressOf(&own->tls));
  HostCall(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
  if (HostCall(SYS_getppid) != simulator_pid) HostCall(SYS_exit_group, 1);
}

// A fork keeps only the calling thread. All others wait in AwaitReply, so the copy can start them
// again there, on their own stacks.
void ForkCopy() {
  constexpr int64_t kThreadFlags = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND |
                                   CLONE_THREAD | CLONE_SYSVSEM | CLONE_SETTLS;
  constexpr int64_t kRedZoneBytes = 128;
  const int32_t first = own->copy_channel;
  own->copy_channel = 0;
  if (const int64_t pid = HostCall(SYS_clone, CLONE_PARENT | SIGCHLD); pid != 0) {
    own->result = pid;
    return;
  }
  Bind(first);
  for (int32_t i = own->next_copy_channel; i != 0; i = channels[i].next_copy_channel) {
    auto* const frame = PointerTo<int64_t>((channels[i].stack - kRedZoneBytes) & -16) - 3;
    frame[0] = AddressOf(&CopyEntry);
    frame[1] = i;
    if (HostCall(SYS_clone, kThreadFlags, AddressOf(frame), 0, 0, AddressOf(channels[i].tls)) < 0) {
      HostCall(SYS_exit_group, 1);
    }
  }
}

[[gnu::noinline]] void AwaitReply() {
  asm("mov %%rsp, %0" : "=m"(own->stack));
  __builtin_setjmp(own->context);
  for (;;) {
    own->turn = Channel::kSimulatorRuns;
    HostCall(SYS_futex, AddressOf(&own->turn), FUTEX_WAKE, INT32_MAX);
    AwaitTurn(own, Channel::kGuestRuns);
    if (own->copy_channel == 0) return;
    ForkCopy();
  }
}

// pthread_cancel checks the sender.
void Raise(int signal) {
  siginfo_t info = {};
  info.si_code = SI_TKILL;
  info.si_pid = own->pid;
  HostCall(SYS_rt_tgsigqueueinfo, own->host_pid, own->host_tid, signal, AddressOf(&info));
}

// Says whether Linux would repeat a call that the signal has interrupted.
// SOURCE: https://man7.org/linux/man-pages/man7/signal.7.html
bool Restarts(const Request& request, int signal) {
  Action action = {};
  HostCall(SYS_rt_sigaction, signal, 0, AddressOf(&action), sizeof action.mask);
  const int64_t number = request.number;
  const bool sleeps = number == SYS_poll || number == SYS_epoll_wait || number == SYS_epoll_pwait ||
                      number == SYS_select || number == SYS_pselect6 || number == SYS_nanosleep ||
                      number == SYS_clock_nanosleep || number == SYS_pause;
  return (action.flags & SA_RESTART) != 0 && !sleeps;
}

int64_t Ask(const Request& request) {
  for (;;) {
    const int64_t before_ns = own->monotonic_ns;
    reads_since_request = 0;
    own->number = request.number;
    own->ignored_signals = ignored_signals;
    for (size_t i = 0; i < std::size(own->arguments); ++i) own->arguments[i] = request.arguments[i];
    AwaitReply();
    if (own->monotonic_ns != before_ns) own->clock_reads = 0;
    const int64_t result = own->result;
    const int signal = own->signal;
    if (signal == 0) return result;
    const bool again = result == -EINTR && Restarts(request, signal);
    Raise(signal);
    if (!again) return result;
  }
}

// ---- Clocks ----

void PauseClockLoop() {
  const bool is_worker = own->host_tid != own->host_pid;
  ++reads_since_request;
  if (polling_pid == own->pid) {
    if (reads_since_request > kClockReadsPerPoll) Ask({is_worker ? kIdlePoll : kBusyWait});
  } else if (++own->clock_reads > kClockReadsPerInstant) {
    if (is_worker && reads_since_request >= kClockReadsPerInstant / 2) polling_pid = own->pid;
    Ask({kClockLoop});
  }
}

int64_t ReadClockNs(clockid_t clock) {
  PauseClockLoop();
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) return own->wall_ns;
  const bool cpu_time =
      clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
  return cpu_time ? 0 : own->monotonic_ns;
}

int GetTime(clockid_t clock, timespec* to) {
  const int64_t ns = ReadClockNs(clock);
  *to = {ns / kNanosPerSecond, ns % kNanosPerSecond};
  return 0;
}

int GetTimeOfDay(timeval* to, struct timezone* zone) {
  const int64_t ns = ReadClockNs(CLOCK_REALTIME);
  if (to != nullptr) *to = {ns / kNanosPerSecond, ns % kNanosPerSecond / 1000};
  if (zone != nullptr) *zone = {};
  return 0;
}

time_t GetSeconds(time_t* to) {
  const time_t seconds = ReadClockNs(CLOCK_REALTIME) / kNanosPerSecond;
  if (to != nullptr) *to = seconds;
  return seconds;
}

// ---- Signals ----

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
    const bool ignores =
        action.handler == 1 || (action.handler == 0 && (bit & kIgnoredByDefault) != 0);
    ignored_signals = ignores ? ignored_signals | bit : ignored_signals & ~bit;
    return 0;
  }
  const bool crash = (bit & kCrashSignals) != 0;
  if (old != nullptr) *old = crash ? guest_crash_actions[signal] : Action{};
  if (wanted != nullptr && crash) guest_crash_actions[signal] = action;
  return 0;
}

// The mask takes effect when the trap handler returns.
int64_t SetMask(int how, const uint64_t* wanted, uint64_t* old, ucontext_t* context) {
  auto& mask = context->uc_sigmask.__val[0];
  const uint64_t before = mask;
  if (wanted != nullptr) {
    if (how != SIG_BLOCK && how != SIG_UNBLOCK && how != SIG_SETMASK) return -EINVAL;
    mask = how == SIG_BLOCK ? before | *wanted : how == SIG_UNBLOCK ? before & ~*wanted : *wanted;
    mask &= ~kOwnSignals;
    own->blocked_signals = mask;
  }
  if (old != nullptr) *old = before;
  // The simulator holds a signal back while it is blocked.
  return (before & ~mask) == 0 ? 0 : Ask({kSignalsUnblocked});
}

void WriteBacktrace() {
  constexpr int kStandardError = 2;
  void* frames[32];
  backtrace_symbols_fd(frames, backtrace(frames, std::size(frames)), kStandardError);
}

void OnBacktraceSignal(int /*signal*/, siginfo_t* /*info*/, void* /*context*/) {
  WriteBacktrace();
  for (;;) Ask({SYS_pause});
}

void OnCrash(int signal, siginfo_t* info, void* context) {
  const Action action = guest_crash_actions[signal];
  if ((action.flags & SA_RESETHAND) != 0) guest_crash_actions[signal] = {};
  // The stack may be too damaged to unwind, and a guest's handler ends with another signal.
  static bool has_crashed = false;
  if (!std::exchange(has_crashed, true)) WriteBacktrace();
  if (action.handler > 1) return reinterpret_cast<Handler>(action.handler)(signal, info, context);
  Handle(signal, nullptr);
  Raise(signal);
}

void OnSpinCheckSignal(int /*signal*/, siginfo_t* /*info*/, void* context) {
  if (own->turn == Channel::kGuestRuns) spin_check.Begin(static_cast<ucontext_t*>(context));
}

void OnStep(int signal, siginfo_t* info, void* context) {
  if (!SpinCheck::IsStep(*static_cast<ucontext_t*>(context))) return OnCrash(signal, info, context);
  if (spin_check.Step(static_cast<ucontext_t*>(context))) Ask({kBusyWait});
}

void OnSegv(int signal, siginfo_t* info, void* context) {
  greg_t* const registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
  const auto* const code = PointerTo<const uint8_t>(registers[REG_RIP]);
  if (info->si_code == SI_KERNEL && code[0] == 0x0f && code[1] == 0x31) {
    // RDTSC counts nanoseconds.
    const int64_t ns = ReadClockNs(CLOCK_MONOTONIC);
    registers[REG_RAX] = ns & UINT32_MAX;
    registers[REG_RDX] = ns >> 32;
    registers[REG_RIP] += 2;
    return;
  }
  OnCrash(signal, info, context);
}

// ---- System calls ----

// The simulator never runs the new thread before it has said hello, so the order is fixed.
int64_t Clone(const Request& request, int64_t return_address) {
  const auto [flags, stack, parent_tid, child_tid, tls, unused] = request.arguments;
  const int64_t pid = Ask(request);
  if (pid < 0) return pid;
  const int32_t child = own->child_channel;
  channels[child].blocked_signals = own->blocked_signals;
  const bool thread = (flags & CLONE_THREAD) != 0;
  int64_t* const frame = thread ? PointerTo<int64_t>(stack) - 3 : nullptr;
  if (thread) {
    frame[0] = AddressOf(&ThreadEntry);
    frame[1] = child;
    frame[2] = return_address;
  }
  // Every process is the simulator's child, so that it can be reaped and dies with the simulator.
  const int64_t id = HostCall(SYS_clone, thread ? flags : flags | CLONE_PARENT, AddressOf(frame),
                              parent_tid, child_tid, tls);
  if (id == 0) {
    Attach(child);
    return 0;
  }
  if (id < 0) return Ask({kCloneFailed, {-id}});
  AwaitTurn(&channels[child], Channel::kSimulatorRuns);
  return thread ? id : pid;
}

// All files are the simulator's, which copies this one into anonymous memory.
int64_t MapFile(Request request) {
  const auto [address, bytes, protection, flags, fd, offset] = request.arguments;
  const int64_t mapped = HostCall(SYS_mmap, address, bytes, PROT_READ | PROT_WRITE,
                                  (flags & MAP_FIXED) | MAP_PRIVATE | MAP_ANONYMOUS, -1);
  if (mapped < 0) return mapped;
  request.arguments[0] = mapped;
  if (const int64_t error = Ask(request); error < 0) {
    HostCall(SYS_munmap, mapped, bytes);
    return error;
  }
  HostCall(SYS_mprotect, mapped, bytes, protection);
  return mapped;
}

bool IsPath(int64_t address, const char* path) {
  for (const char* text = PointerTo<char>(address); text != nullptr && *text == *path; ++text) {
    if (*path++ == '\0') return true;
  }
  return false;
}

int64_t Execute(const Request& request, ucontext_t* context) {
  const int64_t* const a = request.arguments;
  const auto first = static_cast<int>(a[0]);
  switch (request.number) {
    case SYS_clock_gettime:
      return GetTime(first, PointerTo<timespec>(a[1]));
    case SYS_gettimeofday:
      return GetTimeOfDay(PointerTo<timeval>(a[0]), PointerTo<struct timezone>(a[1]));
    case SYS_time:
      return GetSeconds(PointerTo<time_t>(a[0]));
    case SYS_getpid:
      return own->pid;
    case SYS_rt_sigaction:
      return SetAction(first, PointerTo<Action>(a[1]), PointerTo<Action>(a[2]));
    case SYS_rt_sigprocmask:
      return SetMask(first, PointerTo<uint64_t>(a[1]), PointerTo<uint64_t>(a[2]), context);
    case SYS_clone:
      return Clone(request, context->uc_mcontext.gregs[REG_RIP]);
    case SYS_mmap:
      return MapFile(request);
    case SYS_openat:
      // Valkey looks for its RSS in every cron. This saves a round trip to the simulator.
      return IsPath(a[1], "/proc/self/stat") ? -ENOENT : Ask(request);
    case SYS_exit:
      Ask(request);
      return HostCall(SYS_exit, first);
    default:
      return SimulatedCall(request);
  }
}

void OnTrap(int /*signal*/, siginfo_t* info, void* pointer) {
  auto* const context = static_cast<ucontext_t*>(pointer);
  greg_t* const r = context->uc_mcontext.gregs;
  r[REG_RAX] = Execute(
      {info->si_syscall, {r[REG_RDI], r[REG_RSI], r[REG_RDX], r[REG_R10], r[REG_R8], r[REG_R9]}},
      context);
}

bool InstallFilter() {
  constexpr int kAllowed[] = {SYS_rt_sigreturn, SYS_munmap,  SYS_mremap,
                              SYS_mprotect,     SYS_madvise, SYS_brk,
                              SYS_sigaltstack,  SYS_gettid,  SYS_set_robust_list};
  constexpr uint32_t kPointer = offsetof(seccomp_data, instruction_pointer);
  const auto host_call = static_cast<uint64_t>(AddressOf(&AfterHostCall));
  sock_filter filter[16 + 2 * std::size(kAllowed)];
  uint16_t size = 0;
  const auto load = [&](uint32_t offset) {
    filter[size++] = {BPF_LD | BPF_W | BPF_ABS, 0, 0, offset};
  };
  const auto skip_unless = [&](uint16_t test, uint64_t value, uint8_t instructions) {
    filter[size++] = {static_cast<uint16_t>(BPF_JMP | test), 0, instructions,
                      static_cast<uint32_t>(value)};
  };
  const auto end_with = [&](uint32_t action) { filter[size++] = {BPF_RET, 0, 0, action}; };
  load(kPointer + 4);
  skip_unless(BPF_JEQ, host_call >> 32, 3);
  load(kPointer);
  skip_unless(BPF_JEQ, host_call, 1);
  end_with(SECCOMP_RET_ALLOW);
  load(offsetof(seccomp_data, nr));
  for (const int number : kAllowed) {
    skip_unless(BPF_JEQ, static_cast<uint64_t>(number), 1);
    end_with(SECCOMP_RET_ALLOW);
  }
  skip_unless(BPF_JEQ, SYS_mmap, 3);
  load(offsetof(seccomp_data, args[3]));
  skip_unless(BPF_JSET, MAP_ANONYMOUS, 1);
  end_with(SECCOMP_RET_ALLOW);
  end_with(SECCOMP_RET_TRAP);
  const sock_fprog program = {size, filter};
  return HostCall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, AddressOf(&program)) == 0;
}

[[gnu::constructor]] void Start() {
  auto* const shared = PointerTo<SharedMemory>(
      HostCall(SYS_mmap, 0, sizeof(SharedMemory), PROT_READ | PROT_WRITE, MAP_SHARED, kChannelsFd));
  shared->address_in_guest = static_cast<uint64_t>(AddressOf(shared));
  channels = shared->channels;
  batch = &shared->batch;
  simulator_pid = channels[0].simulator_pid;
  HostCall(SYS_close, kChannelsFd);
  HostCall(SYS_close, kShimFd);
  Handle(SIGSYS, OnTrap);
  Handle(SIGSEGV, OnSegv);
  for (const int signal : {SIGILL, SIGABRT, SIGBUS, SIGFPE}) Handle(signal, OnCrash);
  Handle(SIGTRAP, OnStep);
  Handle(kSpinCheckSignal, OnSpinCheckSignal);
  Handle(kBacktraceSignal, OnBacktraceSignal);
  if (HostCall(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV) != 0 || !InstallFilter()) {
    HostCall(SYS_exit_group, 1);
  }
  Attach(0);
}

}  // namespace

std::optional<int64_t> QueueCall(const Request& request) { return AddToBatch(request, batch); }

int64_t SimulatedCall(Request request) {
  if (const std::optional<int64_t> result = QueueCall(request)) return *result;
  // The simulator reaches shared memory without a system call.
  int64_t* const a = request.arguments;
  if (request.number == SYS_epoll_ctl && a[3] != 0 && static_cast<int>(a[1]) != EPOLL_CTL_DEL)
    CopyBytes(AddressOf(own->events), std::exchange(a[3], AddressOf(own->events)),
              sizeof(epoll_event));
  if (request.number != SYS_epoll_wait || a[1] == 0) return Ask(request);
  const int64_t events = std::exchange(a[1], AddressOf(own->events));
  a[2] = std::min<int64_t>(static_cast<int>(a[2]), std::ssize(own->events));
  const int64_t count = Ask(request);
  if (count > 0) CopyBytes(events, a[1], static_cast<size_t>(count) * sizeof(epoll_event));
  return count;
}

extern "C" void Attach(int64_t channel) {
  Bind(channel);
  Ask({kHello});
}

extern "C" void ContinueCopy(int64_t channel) {
  Bind(channel);
  __builtin_longjmp(own->context, 1);
}

// These replace functions of the C library. The first three only save a trap.
#pragma GCC visibility push(default)
int ClockGettime(clockid_t clock, timespec* to) asm("clock_gettime");
int Gettimeofday(timeval* to, struct timezone* zone) asm("gettimeofday");
time_t Time(time_t* to) asm("time");
// std::random_device would use RDSEED, which cannot be trapped.
uint32_t RandomDevice() asm("_ZNSt13random_device9_M_getvalEv");
#pragma GCC visibility pop

int ClockGettime(clockid_t clock, timespec* to) { return GetTime(clock, to); }
int Gettimeofday(timeval* to, struct timezone* zone) { return GetTimeOfDay(to, zone); }
time_t Time(time_t* to) { return GetSeconds(to); }

uint32_t RandomDevice() {
  uint32_t value = 0;
  Ask({SYS_getrandom, {AddressOf(&value), sizeof value}});
  return value;
}

}  // namespace gossamer::guest
