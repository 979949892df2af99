// A Channel is the shared memory through which one thread of a guest makes its system calls. Only
// the side whose turn it is may touch it. The shim and the simulator both include this header.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_SHIM_CHANNEL_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_SHIM_CHANNEL_H_

#include <netinet/in.h>
#include <sys/epoll.h>

#include <atomic>
#include <csignal>
#include <cstddef>
#include <cstdint>

namespace gossamer::guest {

// The descriptors with which a guest starts: its channels, and the shim for the dynamic loader.
inline constexpr int kChannelsFd = 3;
inline constexpr int kShimFd = 4;
// For all threads of a guest and of its child processes. The first thread has the first one.
inline constexpr size_t kChannels = 4096;
// Makes a thread write its backtrace to standard error and block forever.
inline constexpr int kBacktraceSignal = 64;
// Makes a thread check whether it is in a loop that only another thread can end.
inline constexpr int kSpinCheckSignal = 63;

// Requests that are no system calls.
inline constexpr int64_t kHello = 1000;        // the first one of each thread
inline constexpr int64_t kClockLoop = 1001;    // the thread reads the clock until it changes
inline constexpr int64_t kCloneFailed = 1002;  // the host has no room for a thread; errno
inline constexpr int64_t kSignalsUnblocked = 1003;
inline constexpr int64_t kBusyWait = 1004;  // the thread polls memory that another one writes
inline constexpr int64_t kIdlePoll = 1005;  // a worker polls for work, and has found none
// Sets SharedMemory::path to a file of the host that can be mapped in place of a descriptor.
// Returns 0 if the mapping has to be private, 1 if it is shared, and -ENODEV if there is no such
// file.
inline constexpr int64_t kHostPathOf = 1006;
inline constexpr int64_t kAwaitExec = 1007;  // waits until the child of a vfork executes or ends

constexpr uint64_t BitOf(int signal) { return uint64_t{1} << (signal - 1); }

struct PendingSignal {
  siginfo_t InfoFor(int32_t receiver) const {
    siginfo_t info = {};
    info.si_signo = number;
    info.si_code = code;
    // pthread_cancel checks the sender.
    info.si_pid = code == SI_TKILL ? receiver : sender;
    info.si_value.sival_ptr = reinterpret_cast<void*>(value);
    return info;
  }

  int32_t number = 0;
  int32_t code = SI_TKILL;
  int32_t sender = 0;  // a process or a timer
  int64_t value = 0;   // of a timer, or the status of a child
};

// What the simulator has to know of the signal actions of a process. The masks are as from BitOf.
struct Dispositions {
  bool Discards(int signal) const {
    constexpr uint64_t kByDefault =
        BitOf(SIGCHLD) | BitOf(SIGCONT) | BitOf(SIGURG) | BitOf(SIGWINCH);
    return ((ignored | (kByDefault & ~handled)) & BitOf(signal)) != 0;
  }

  uint64_t ignored = 0;  // with SIG_IGN
  uint64_t handled = 0;
  bool wants_no_zombies = false;  // SA_NOCLDWAIT
};

struct SignalActions;

struct alignas(64) Channel {
  enum Turn : uint32_t { kGuestRuns, kSimulatorRuns };

  std::atomic<uint32_t> turn;  // a futex

  // The request.
  int32_t host_pid;
  int32_t host_tid;
  int64_t number;
  int64_t arguments[6];
  uint64_t blocked_signals;   // by the thread; see BitOf
  Dispositions dispositions;  // of its process. The first thread starts with these two.

  // The reply.
  int64_t result;  // a negative errno for an error
  int64_t monotonic_ns;
  int64_t wall_ns;
  std::atomic<uint32_t> clock_reads;  // since its time last changed
  int32_t pid;
  int32_t tid;            // virtual, or 0 in a server, which sees `host_tid`
  PendingSignal signal;   // to be raised before the call returns, unless its number is 0
  int32_t child_channel;  // of clone
  int32_t simulator_pid;

  // Unless 0, the reply is an order: to fork a copy of the process, and to repeat the request with
  // the copy's host PID in `result`. This is the channel of the thread in the copy.
  int32_t copy_channel;
  int32_t next_copy_channel;  // of another thread of the copy, or 0
  // Where the thread waits, for __builtin_longjmp, with its stack pointer and thread pointer.
  void* context[5];
  int64_t stack;
  void* tls;
  SignalActions* actions;  // null unless its process shares the memory of its parent

  epoll_event events[256];  // for the arguments and results of epoll calls
};

struct Request {
  int64_t number;
  int64_t arguments[6] = {};
};

// Most calls follow an epoll_wait, concern the sockets that it has returned, and have a result that
// is already certain. With each reply, the simulator describes these sockets. The shim answers such
// calls from that and queues them, and the simulator executes them before the next request.
struct Batch {
  // It is connected, does not block, and is watched by `epoll_fd`.
  struct Socket {
    int32_t fd;
    uint32_t input_at;  // in `bytes`
    uint32_t input_bytes;
    uint32_t writable_bytes;
    sockaddr_in peer;
  };
  struct Call {
    Request request;  // its pointers lead into `bytes`
    int64_t result;
  };

  int32_t epoll_fd;
  uint32_t socket_count;
  uint32_t call_count;
  uint32_t used_bytes;
  Socket sockets[32];
  Call calls[128];
  char bytes[128 << 10];
};

// The shim replaces the first byte of these instructions with int3 when the program starts, and
// restores it when a process first gets there.
inline constexpr size_t kMostBreakpoints = 1 << 18;
struct Breakpoints {
  struct Instruction {
    uint64_t address;
    uint8_t first_byte;
    bool hit;
  };

  size_t count;
  Instruction all[kMostBreakpoints];  // sorted
};

// One thread of a program and its child processes runs at a time, so they share one batch.
struct SharedMemory {
  uint64_t address_in_guest;
  bool is_application;
  char path[4096];  // at the start, that of the program
  Channel channels[kChannels];
  Batch batch;
  Breakpoints breakpoints;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_SHIM_CHANNEL_H_
