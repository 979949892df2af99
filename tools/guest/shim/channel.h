// A Channel is the shared memory through which one thread of a guest makes its system calls. Only
// the side whose turn it is may touch it. The shim and the simulator both include this header.
#ifndef GOSSAMER_TOOLS_GUEST_SHIM_CHANNEL_H_
#define GOSSAMER_TOOLS_GUEST_SHIM_CHANNEL_H_

#include <atomic>
#include <cstddef>
#include <cstdint>

namespace gossamer::guest {

// The descriptors with which a guest starts: its channels, and the shim for the dynamic loader.
inline constexpr int kChannelsFd = 3;
inline constexpr int kShimFd = 4;
// For all threads of a guest and of its child processes. The first thread has the first one.
inline constexpr size_t kChannels = 512;
// Makes a thread write its backtrace to standard error and block forever.
inline constexpr int kBacktraceSignal = 64;

// Requests that are no system calls.
inline constexpr int64_t kHello = 1000;        // the first one of each thread
inline constexpr int64_t kClockLoop = 1001;    // the thread reads the clock until it changes
inline constexpr int64_t kCloneFailed = 1002;  // the host has no room for a thread; errno
inline constexpr int64_t kSignalsUnblocked = 1003;

constexpr uint64_t BitOf(int signal) { return uint64_t{1} << (signal - 1); }

struct alignas(64) Channel {
  enum Turn : uint32_t { kGuestRuns, kSimulatorRuns };

  std::atomic<uint32_t> turn;  // a futex

  // The request.
  int32_t host_pid;
  int32_t host_tid;
  int64_t number;
  int64_t arguments[6];
  uint64_t blocked_signals;  // by the thread; see BitOf
  uint64_t ignored_signals;  // by its process

  // The reply.
  int64_t result;  // a negative errno for an error
  int64_t monotonic_ns;
  int64_t wall_ns;
  std::atomic<uint32_t> clock_reads;  // since its time last changed
  int32_t pid;
  int32_t signal;         // to be raised before the call returns, unless 0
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
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_SHIM_CHANNEL_H_
