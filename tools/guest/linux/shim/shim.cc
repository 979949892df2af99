// The shim is preloaded into every guest. Its seccomp filter traps all system calls except those
// for anonymous memory, and the trap handler passes them to the simulator. It keeps only what the
// simulator cannot do from outside: signals, new threads, and clocks, which must be fast.
//
// It runs before the constructors of the C library, so only a backtrace calls into that.
#include "tools/guest/linux/shim/shim.h"

#include <asm/prctl.h>
#include <fcntl.h>
#include <linux/futex.h>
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

#include "tools/guest/linux/shim/batch.h"
#include "tools/guest/linux/shim/breakpoints.h"
#include "tools/guest/linux/shim/channel.h"
#include "tools/guest/linux/shim/signals.h"
#include "tools/guest/linux/shim/spin_check.h"

#pragma GCC visibility push(hidden)
extern "C" {
// The instruction of HostCall ends here.
void AfterHostCall();
// A new thread returns from HostCall to here, and from here into the C library's clone().
void ThreadEntry();
void Attach(int64_t channel);
// A thread of a copy returns from HostCall to here.
void CopyEntry();
void ContinueCopy(int64_t channel);
// ProgramEntry, the entry point of the shim as a program, calls this.
void StartStaticProgram(int64_t* stack);
}
#pragma GCC visibility pop

// Debuggers and unwinders recognize a signal frame by the name and the bytes of __restore_rt.
asm(R"(
  .text
  .globl HostCall, ProgramEntry, ReturnFromSignal
  .hidden HostCall, ProgramEntry, ReturnFromSignal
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

ProgramEntry:
  mov %rsp, %rdi
  and $-16, %rsp
  call StartStaticProgram

ThreadEntry:
  mov (%rsp), %rdi
  call Attach
  pop %rdi
  .irp name, r8, r9, r10, r11, r12, r13, r14, r15, rdi, rsi, rbp, rbx, rdx, rax
  pop %\name
  .endr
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
constexpr int64_t kClockLoopPauseUs = 1000;
// At its start, .NET doubles the length of a loop until it takes a microsecond. The number of reads
// is odd, so that a pause also falls between the two of one measurement.
constexpr uint32_t kClockReadsOfTimedLoop = 9;
constexpr int64_t kTimedLoopUs = 2;
constexpr uint64_t kMostTimedLoops = 256;
uint64_t timed_loops = 0;

struct ThreadState {
  ThreadState* self;
  Channel* channel;
  SpinCheck spin_check;
  uint32_t reads_since_request;
};

SharedMemory* shared;
Channel* channels;
Batch* batch;
int32_t simulator_pid;
int32_t polling_pid = -1;  // of this process once its threads poll; a child process has another
ThreadState thread_states[kChannels];  // by channel

// Go and static programs set FS themselves, so the shim cannot use thread-local variables.
ThreadState& State() {
  ThreadState* state = nullptr;
  asm volatile("mov %%gs:0, %0" : "=r"(state) : : "memory");
  return *state;
}

// ---- The simulator ----

void AwaitTurn(Channel* channel, uint32_t turn) {
  for (uint32_t seen; (seen = channel->turn) != turn;) {
    HostCall(SYS_futex, AddressOf(&channel->turn), FUTEX_WAIT, seen);
  }
}

void Bind(int64_t channel) {
  ThreadState& state = thread_states[channel];
  state = {&state, &channels[channel], {}, 0};
  HostCall(SYS_arch_prctl, ARCH_SET_GS, AddressOf(&state));
  Own()->host_pid = static_cast<int32_t>(HostCall(SYS_getpid));
  Own()->host_tid = static_cast<int32_t>(HostCall(SYS_gettid));
  HostCall(SYS_arch_prctl, ARCH_GET_FS, AddressOf(&Own()->tls));
  HostCall(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
  if (HostCall(SYS_getppid) != simulator_pid) HostCall(SYS_exit_group, 1);
}

// A fork keeps only the calling thread. All others wait in AwaitReply, so the copy can start them
// again there, on their own stacks.
void ForkCopy() {
  constexpr int64_t kThreadFlags = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND |
                                   CLONE_THREAD | CLONE_SYSVSEM | CLONE_SETTLS;
  constexpr int64_t kRedZoneBytes = 128;
  const int32_t first = Own()->copy_channel;
  Own()->copy_channel = 0;
  if (const int64_t pid = HostCall(SYS_clone, CLONE_PARENT | SIGCHLD); pid != 0) {
    Own()->result = pid;
    return;
  }
  Bind(first);
  for (int32_t i = Own()->next_copy_channel; i != 0; i = channels[i].next_copy_channel) {
    auto* const frame = PointerTo<int64_t>((channels[i].stack - kRedZoneBytes) & -16) - 3;
    frame[0] = AddressOf(&CopyEntry);
    frame[1] = i;
    if (HostCall(SYS_clone, kThreadFlags, AddressOf(frame), 0, 0, AddressOf(channels[i].tls)) < 0) {
      HostCall(SYS_exit_group, 1);
    }
  }
}

[[gnu::noinline]] void AwaitReply() {
  asm("mov %%rsp, %0" : "=m"(Own()->stack));
  __builtin_setjmp(Own()->context);
  for (;;) {
    Own()->turn = Channel::kSimulatorRuns;
    HostCall(SYS_futex, AddressOf(&Own()->turn), FUTEX_WAKE, INT32_MAX);
    AwaitTurn(Own(), Channel::kGuestRuns);
    if (Own()->copy_channel == 0) return;
    ForkCopy();
  }
}

// ---- Clocks ----

void PauseClockLoop() {
  const bool is_worker = !shared->is_application && Own()->host_tid != Own()->host_pid;
  const uint32_t reads_since_request = ++State().reads_since_request;
  if (polling_pid == Own()->pid) {
    if (reads_since_request > kClockReadsPerPoll) Ask({is_worker ? kIdlePoll : kBusyWait});
  } else if (++Own()->clock_reads > kClockReadsPerInstant) {
    if (is_worker && reads_since_request >= kClockReadsPerInstant / 2) polling_pid = Own()->pid;
    Ask({kClockLoop, kClockLoopPauseUs});
  } else if (shared->is_application && reads_since_request == kClockReadsOfTimedLoop &&
             ++timed_loops <= kMostTimedLoops) {
    Ask({kClockLoop, kTimedLoopUs});
  }
}

int64_t ReadClockNs(clockid_t clock) {
  PauseClockLoop();
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) return Own()->wall_ns;
  const bool cpu_time =
      clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
  return cpu_time ? 0 : Own()->monotonic_ns;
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

void OnSpinCheckSignal(int /*signal*/, siginfo_t* /*info*/, void* context) {
  if (Own()->turn == Channel::kGuestRuns)
    State().spin_check.Begin(static_cast<ucontext_t*>(context));
}

void OnStep(int signal, siginfo_t* info, void* context) {
  if (info->si_code == SI_KERNEL &&
      PassBreakpoint(&shared->breakpoints, static_cast<ucontext_t*>(context)))
    return;
  if (!SpinCheck::IsStep(*static_cast<ucontext_t*>(context))) return OnCrash(signal, info, context);
  if (State().spin_check.Step(static_cast<ucontext_t*>(context))) Ask({kBusyWait});
}

void OnSegv(int signal, siginfo_t* info, void* context) {
  greg_t* const registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
  const auto* const code = PointerTo<const uint8_t>(registers[REG_RIP]);
  const bool is_privileged = info->si_code == SI_KERNEL && code[0] == 0x0f;
  const bool is_rdtscp = is_privileged && code[1] == 0x01 && code[2] == 0xf9;
  if (is_rdtscp || (is_privileged && code[1] == 0x31)) {
    // RDTSC counts nanoseconds.
    const int64_t ns = ReadClockNs(CLOCK_MONOTONIC);
    registers[REG_RAX] = ns & UINT32_MAX;
    registers[REG_RDX] = ns >> 32;
    if (is_rdtscp) registers[REG_RCX] = 0;
    registers[REG_RIP] += is_rdtscp ? 3 : 2;
    return;
  }
  OnCrash(signal, info, context);
}

// ---- System calls ----

// Returns the stack with which HostCall returns to ThreadEntry, and that to the caller of clone.
int64_t* NewThreadFrame(int64_t stack, int32_t channel, const greg_t* registers) {
  constexpr int kRegisters = REG_RAX + 1;
  int64_t* const frame = PointerTo<int64_t>(stack) - kRegisters - 3;
  frame[0] = AddressOf(&ThreadEntry);
  frame[1] = channel;
  CopyBytes(AddressOf(frame + 2), AddressOf(registers), kRegisters * sizeof(greg_t));
  frame[kRegisters + 2] = registers[REG_RIP];
  return frame;
}

// The simulator never runs the new thread before it has said hello, so the order is fixed.
int64_t Clone(const Request& request, greg_t* registers) {
  const auto [flags, stack, parent_tid, child_tid, tls, unused] = request.arguments;
  const int64_t pid = Ask(request);
  if (pid < 0) return pid;
  const int32_t child = Own()->child_channel;
  const int32_t tid = channels[child].tid;
  channels[child].blocked_signals = Own()->blocked_signals;
  const bool thread = (flags & CLONE_THREAD) != 0;
  // The child of posix_spawn has its own stack, and reports errors through the shared memory.
  const bool spawns = !thread && (flags & CLONE_VM) != 0 && stack != 0;
  SignalActions child_actions;
  if (spawns) {
    CopyBytes(AddressOf(&child_actions), AddressOf(&OwnActions()), sizeof child_actions);
    channels[child].actions = &child_actions;
  }
  int64_t* const frame = thread || spawns ? NewThreadFrame(stack, child, registers) : nullptr;
  // Every process is the simulator's child, so that it can be reaped and dies with the simulator.
  // Any other vfork becomes a fork, since the child would overwrite the frame of this handler.
  const int64_t dropped = spawns ? CLONE_VFORK : CLONE_VFORK | CLONE_VM;
  const int64_t host_flags = thread ? flags : (flags & ~dropped) | CLONE_PARENT;
  const int64_t id = HostCall(SYS_clone, host_flags, AddressOf(frame), parent_tid, child_tid, tls);
  if (id == 0) {
    if (stack != 0) registers[REG_RSP] = stack;
    if (tid != 0 && (flags & CLONE_CHILD_SETTID) != 0) *PointerTo<int32_t>(child_tid) = tid;
    Attach(child);
    return 0;
  }
  if (id < 0) return Ask({kCloneFailed, {-id}});
  AwaitTurn(&channels[child], Channel::kSimulatorRuns);
  if (tid != 0 && (flags & CLONE_PARENT_SETTID) != 0) *PointerTo<int32_t>(parent_tid) = tid;
  if (!thread && (flags & CLONE_VFORK) != 0) Ask({kAwaitExec, {pid}});
  if (!thread) return pid;
  return tid != 0 ? tid : id;
}

// Unless the simulator has made the file for this, the mapping is private, so it cannot change.
int64_t MapHostFile(const Request& request, bool is_shared) {
  const auto [address, bytes, protection, flags, fd, offset] = request.arguments;
  const int64_t host_fd =
      HostCall(SYS_open, AddressOf(shared->path), is_shared ? O_RDWR : O_RDONLY);
  if (host_fd < 0) return host_fd;
  const int64_t mapped =
      HostCall(SYS_mmap, address, bytes, protection,
               is_shared ? flags : (flags & ~MAP_TYPE) | MAP_PRIVATE, host_fd, offset);
  HostCall(SYS_close, host_fd);
  return mapped;
}

// The simulator copies any other file into anonymous memory.
int64_t MapFile(Request request) {
  const auto [address, bytes, protection, flags, fd, offset] = request.arguments;
  const int64_t kind =
      shared->is_application ? Ask({kHostPathOf, {fd, protection, flags}}) : -ENODEV;
  if (kind != -ENODEV) return kind < 0 ? kind : MapHostFile(request, /*is_shared=*/kind == 1);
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
      return Own()->pid;
    case SYS_rt_sigaction:
      return SetAction(first, PointerTo<Action>(a[1]), PointerTo<Action>(a[2]));
    case SYS_rt_sigprocmask:
      return SetMask(first, PointerTo<uint64_t>(a[1]), PointerTo<uint64_t>(a[2]), context);
    case SYS_rt_sigsuspend:
      return AskWithMask(request, PointerTo<uint64_t>(a[0]));
    case SYS_ppoll:
      return AskWithMask(request, PointerTo<uint64_t>(a[3]));
    case SYS_epoll_pwait:
      return AskWithMask(request, PointerTo<uint64_t>(a[4]));
    case SYS_pselect6:
      return AskWithMask(request, a[5] == 0 ? nullptr : *PointerTo<uint64_t*>(a[5]));
    case SYS_clone:
      return Clone(request, context->uc_mcontext.gregs);
    case SYS_fork:
      return Clone({SYS_clone, {SIGCHLD}}, context->uc_mcontext.gregs);
    case SYS_vfork:
      return Clone({SYS_clone, {CLONE_VFORK | SIGCHLD}}, context->uc_mcontext.gregs);
    case SYS_gettid:
      return Own()->tid;
    case SYS_set_tid_address:
      HostCall(SYS_set_tid_address, a[0]);
      return Own()->tid;
    case SYS_arch_prctl:
      if (first != ARCH_SET_FS && first != ARCH_GET_FS) return -EINVAL;
      return HostCall(SYS_arch_prctl, first, a[1]);
    case SYS_mmap:
      return MapFile(request);
    case SYS_openat:
      // Valkey looks for its RSS in every cron. This saves a round trip to the simulator.
      return !shared->is_application && IsPath(a[1], "/proc/self/stat") ? -ENOENT : Ask(request);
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

// The C library has got the first thread's ID from the host, before the shim was loaded.
void HideFirstThreadId() {
  constexpr int64_t kTidOffset = 0x2d0;  // in glibc's struct pthread
  auto* const tid = PointerTo<int32_t>(AddressOf(Own()->tls) + kTidOffset);
  if (*tid == Own()->host_tid) *tid = Own()->tid;
}

[[gnu::constructor]] void Start() {
  shared = PointerTo<SharedMemory>(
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
  if (HostCall(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV) != 0 ||
      !InstallFilter(AddressOf(&AfterHostCall), shared->is_application)) {
    HostCall(SYS_exit_group, 1);
  }
  InheritSignals(channels[0].blocked_signals, channels[0].dispositions.ignored);
  Attach(0);
  if (!SetBreakpoints(&shared->breakpoints)) HostCall(SYS_exit_group, 1);
  if (shared->is_application) HideFirstThreadId();
}

}  // namespace

Channel* Own() { return State().channel; }
bool IsApplication() { return shared->is_application; }

int64_t Ask(const Request& request) {
  for (;;) {
    const int64_t before_ns = Own()->monotonic_ns;
    State().reads_since_request = 0;
    Own()->number = request.number;
    Own()->dispositions = OwnActions().dispositions;
    for (size_t i = 0; i < std::size(Own()->arguments); ++i)
      Own()->arguments[i] = request.arguments[i];
    AwaitReply();
    if (Own()->monotonic_ns != before_ns) Own()->clock_reads = 0;
    const int64_t result = Own()->result;
    const PendingSignal signal = Own()->signal;
    if (signal.number == 0) return result;
    const bool again = result == -EINTR && Restarts(request, signal.number);
    Raise(signal);
    if (!again) return result;
  }
}

std::optional<int64_t> QueueCall(const Request& request) { return AddToBatch(request, batch); }

int64_t SimulatedCall(Request request) {
  if (const std::optional<int64_t> result = QueueCall(request)) return *result;
  // The simulator reaches shared memory without a system call.
  int64_t* const a = request.arguments;
  if (request.number == SYS_epoll_ctl && a[3] != 0 && static_cast<int>(a[1]) != EPOLL_CTL_DEL)
    CopyBytes(AddressOf(Own()->events), std::exchange(a[3], AddressOf(Own()->events)),
              sizeof(epoll_event));
  if (request.number != SYS_epoll_wait || a[1] == 0) return Ask(request);
  const int64_t events = std::exchange(a[1], AddressOf(Own()->events));
  a[2] = std::min<int64_t>(static_cast<int>(a[2]), std::ssize(Own()->events));
  const int64_t count = Ask(request);
  if (count > 0) CopyBytes(events, a[1], static_cast<size_t>(count) * sizeof(epoll_event));
  return count;
}

extern "C" void Attach(int64_t channel) {
  Bind(channel);
  Ask({kHello});
}

// The dynamic loader leaves the constructors of a program to the program.
extern "C" void StartStaticProgram(int64_t* stack) {
  Start();
  RunStaticProgram(shared->path, stack);
}

extern "C" void ContinueCopy(int64_t channel) {
  Bind(channel);
  __builtin_longjmp(Own()->context, 1);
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
