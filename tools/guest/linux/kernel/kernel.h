// The Kernel is the state of one machine: its processes and threads, its disk and its sockets.
// System calls (tools/guest/linux/calls) change it, and the Machine runs them. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_KERNEL_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_KERNEL_H_

#include <sys/resource.h>
#include <sys/syscall.h>

#include <cstddef>
#include <cstdint>
#include <ctime>
#include <deque>
#include <expected>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "core/base/time.h"
#include "tools/guest/linux/host/host_process.h"
#include "tools/guest/linux/kernel/environment.h"
#include "tools/guest/linux/kernel/error_source.h"
#include "tools/guest/linux/kernel/file.h"
#include "tools/guest/linux/kernel/file_system.h"
#include "tools/guest/linux/kernel/refusals.h"
#include "tools/guest/linux/kernel/tcp_socket.h"
#include "tools/guest/linux/kernel/timer.h"

namespace gossamer::guest {

class UnixSocket;

struct Process {
  static constexpr int kAlarm = -1;  // in `timers`
  static constexpr size_t kLongestName = 15;

  // Returns null for a descriptor that is not open.
  FilePtr FileOf(int fd) const;
  // Returns the lowest free descriptor from `lowest` on, or -EMFILE.
  int Open(FilePtr file, int lowest = 0);
  bool HasFreeDescriptor() { return Open(nullptr) >= 0; }
  // Does nothing for a descriptor that is not open.
  void Close(int fd);
  void SetClosesOnExec(int fd, bool closes);
  bool is_reaped() const { return host == nullptr && parent == 0; }

  int pid = 0;
  int parent = 0;  // 0 for the machine's program, for an orphan, and once it has been reaped
  std::unique_ptr<HostProcess> host;  // null once it has ended
  int wait_status = 0;                // from then on
  InodePtr directory = nullptr;       // null if the guest cannot see it
  std::vector<FilePtr> files = {};    // by descriptor
  rlimit open_files = {1024, 1 << 20};
  mode_t umask = 022;
  Dispositions dispositions = {};
  std::set<int> closed_on_exec = {};
  std::string program = {};  // its path
  std::string name = {};     // see PR_SET_NAME
  int group = 0;
  int session = 0;
  // A child inherits none of the following.
  std::deque<PendingSignal> signals = {};  // that all its threads block
  std::map<int, Timer> timers = {};        // by the IDs of timer_create
  int parent_death_signal = 0;
  bool has_executed = false;
};

// Returns the SIGCHLD for a process that has ended.
PendingSignal SignalOfEnd(const Process& child);

struct Thread {
  // What a call keeps between its attempts, from the moment it first blocks.
  struct Wait {
    Instant deadline = kNever;
    size_t bytes = 0;    // that it has written, or is syncing
    uint64_t futex = 0;  // the address, until it is woken
    uint64_t ticket = 0;
    // The files that it waits for, with their File::changes(). As in Linux, they stay open.
    std::vector<std::pair<FilePtr, uint64_t>> files = {};
    bool on_first_argument = false;  // the one file is that of this descriptor
    bool on_futex = false;
    bool is_shared = false;    // another process may wake the futex
    bool on_anything = false;  // it is attempted whenever the machine wakes
  };

  bool ended() const { return channel == nullptr; }
  // Says whether it has only paused a loop, to let other threads run.
  bool yields() const {
    return channel->number == SYS_sched_yield || channel->number == kBusyWait ||
           channel->number == kIdlePoll || channel->number == kClockLoop;
  }
  bool Blocks(int signal) const { return (channel->blocked_signals & BitOf(signal)) != 0; }
  // Returns the signals that wait for it or for its process; see BitOf.
  uint64_t pending_signals() const;
  bool has_signal() const { return (pending_signals() & ~channel->blocked_signals) != 0; }
  // Removes the oldest of these signals. Its number is 0 if none is pending.
  PendingSignal TakeSignal(uint64_t wanted);
  // Returns false if another attempt of its call would certainly block again.
  bool MayProceed(Instant now) const;

  Process* process = nullptr;
  Channel* channel = nullptr;
  uint64_t exit_futex = 0;  // is woken when the thread has ended
  std::optional<Wait> wait = {};
  std::deque<PendingSignal> signals = {};
  Instant alarm = kNever;       // when the scheduler wakes the machine for this thread
  bool has_event_loop = false;  // it has waited in epoll_wait
  // The argument and the result of its last epoll_wait.
  int epoll_fd = -1;
  std::vector<int> ready_fds = {};
  int64_t calls_since_wait = 0;
  int64_t empty_polls = 0;     // calls of this slice that have failed with EAGAIN
  int64_t polling_slices = 0;  // in a row
  std::optional<Instant> preempted_until = {};
  // See Machine::SetLongestDelay.
  uint64_t calls_per_delay = 0;  // on average; 0 until it has been drawn
  bool is_late = false;          // its next call has been delayed
  Instant on_time_until{kLongAgo};
  std::string name = {};  // empty while it has that of its process
};

class Kernel {
 public:
  // Is added to the monotonic clock, which is negative before time zero.
  static constexpr Duration kUptime = Seconds(1000);

  // `environment` outlives it. `wake` has the machine run its threads, later in the same instant.
  Kernel(uint32_t node, uint64_t seed, Environment* environment, const File::Wake& wake);
  ~Kernel() { EndAll(); }

  Instant now() const { return environment.scheduler().now(); }
  bool LacksRoomFor(const std::string& path) const {
    return environment.disk_full(node) && !environment.IsOnIdealDisk(path);
  }
  sim::ErrorRates error_rates() const { return environment.error_rates(node); }
  // Says whether the file is on the disk that faults affect.
  bool MayFail(const std::string& path) const {
    return path.starts_with(FileSystem::kHome) && !environment.IsOnIdealDisk(path);
  }
  // Draws whether an operation on the file gets an I/O error.
  bool DiskFails(uint32_t sim::ErrorRates::* rate_ppm, const std::string& path) {
    return MayFail(path) && errors.Draw(error_rates().*rate_ppm, now(), /*of_file=*/true);
  }
  Instant SyncedAt(const std::string& path) const {
    return environment.IsOnIdealDisk(path) ? now() : std::max(now(), environment.SyncedAt(node));
  }

  // Returns what the times of a file become if it changes now.
  timespec FileTime() const;

  // Adds a process with its first thread.
  Process& AddProcess(Process process);
  void AddThread(Process* process, Channel* channel, uint64_t exit_futex);
  // Adds a copy of another kernel's program, whose timers never expire. Returns false if the host
  // has no room for it.
  bool AddCopyOf(const Kernel& original, bool with_disk);
  // Makes it the machine of that program. REQUIRES: no process runs.
  void PrepareFor(const Executable& program);
  // The process has begun to run that program.
  void NoteProgram(Process* process, const std::string& path);
  // Does the rest of execve: the process goes on as `host`.
  void ReplaceProgram(Process* process, std::unique_ptr<HostProcess> host, const std::string& path);
  // Returns FileSystem::Canonical of a name that the caller uses. `base` is the directory of a
  // relative one.
  std::expected<std::string, int> Resolve(const Inode* base, const std::string& name, bool follows);
  // Notifies the environment, once for each text. `error` is the errno that the call gets, or 0.
  void ReportIgnored(const std::string& what, int error = 0);
  void End(Process* process, int wait_status);
  void EndAll();
  // Sends it to the first thread that does not block it.
  void Signal(Process* process, const PendingSignal& signal);
  void Signal(Thread* thread, const PendingSignal& signal);
  // Returns how many of the waiting threads it has woken, the longest waiting first.
  int WakeFutex(const Process& process, uint64_t address, int most);
  // The same for other processes, which may have the futex at another address. It wakes all that
  // may be waiting for it, since a waiter has to expect a wake for no reason.
  int WakeSharedFutex(const Process& process, uint64_t address);

  const uint32_t node;
  const uint64_t seed;
  Environment& environment;
  const File::Wake wake;
  Rng entropy;
  ErrorSource errors;
  Duration longest_delay;  // see Machine::SetLongestDelay
  Rng scheduling;          // draws the delays, and the order of ready events
  FileSystem disk;
  TcpStack tcp;
  // It decides where a program is placed and how its loops are treated, but not what it may call.
  bool is_application = false;
  std::map<std::string, UnixSocket*> unix_listeners;  // by inode or abstract name
  std::set<std::string> host_files_read;
  Refusals refusals;
  std::map<std::string, InodePtr> libraries;  // of the host, by path
  std::list<Process> processes;               // the first one is the machine's program
  std::list<Thread> threads;
  const Process* caller = nullptr;  // during a system call
  uint64_t tickets = 0;
  uint64_t last_activity = 0;  // a ticket from the last call other than kIdlePoll
  uint64_t reboots = 0;
  int watches = 0;              // of inotify, so far
  bool last_write_fit = false;  // so a disk that is full now has become so within this write
  bool has_torn_write = false;  // the current call must not return

 private:
  void EndThreads(Process* process);
  void NotifyParent(Process* parent, Process* child);
  void Hold(std::deque<PendingSignal>* signals, const PendingSignal& signal) const;

  int last_pid_ = 99;
  std::set<std::string> ignored_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_KERNEL_H_
