// A Machine runs an unmodified Linux program as a guest: on the virtual clock, network and disk of
// its Environment, one thread at a time. The same seed and events give the same run. README.md says
// how, and what is not simulated.
//
// Thread safety: all calls, and the scheduler's tasks, have to come from one thread. Errors: Start
// returns them; later ones go to Environment::OnFailure.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_MACHINE_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_MACHINE_H_

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "core/base/rng.h"
#include "tools/guest/linux/host/executable.h"
#include "tools/guest/linux/host/host_files.h"
#include "tools/guest/linux/kernel/environment.h"
#include "tools/guest/linux/kernel/file_system.h"
#include "tools/guest/linux/kernel/kernel.h"

namespace gossamer::guest {

class Machine {
 public:
  struct Options {
    // For an application, the machine from which it connects: a node's, or sim::kNoServer.
    uint32_t node = 0;
    uint64_t seed = 0;  // copies of an application need different ones
    // A thread hangs if it uses so much real CPU time without a system call, or makes so many
    // without blocking.
    std::chrono::milliseconds cpu_limit{3000};
    int64_t call_limit = 1'000'000;
  };

  // `environment` outlives it, and its scheduler runs no task after the machine is gone.
  Machine(const Options& options, Environment* environment);

  FileSystem& disk() { return kernel_.disk; }
  const FileSystem& disk() const { return kernel_.disk; }
  const ErrorSource& errors() const { return kernel_.errors; }
  // It still describes a program that has ended.
  const Refusals& refusals() const { return kernel_.refusals; }
  bool running() const { return !kernel_.processes.empty(); }
  const Options& options() const { return options_; }
  // Returns the clocks that the program has read last.
  Now last_clocks() const { return last_clocks_; }
  // Returns the program's /proc/PID/maps, or nothing if it has ended. OnLog may call it.
  std::string MemoryMap() const;
  // Returns the sorted paths of the host's files that an application has opened or mapped, also
  // after it has ended. See HashHostFiles.
  std::vector<std::string> HostFilesRead() const {
    return {kernel_.host_files_read.begin(), kernel_.host_files_read.end()};
  }
  // Returns the regular files that the program has written to and not removed, sorted by their
  // present paths, also after it has ended. The contents are valid until it runs again.
  std::vector<WrittenFile> WrittenFiles() const { return kernel_.disk.WrittenFiles(); }
  // Returns the sorted TCP ports on which the program listens now.
  std::vector<uint16_t> ListeningPorts() const;
  // Tells the tap of each socket for which a thread is blocked, unless it waits for others too.
  void ReportAwaitedSockets() const;
  // REQUIRES for these four: it runs.
  pid_t host_pid() const { return kernel_.processes.front().host->pid(); }
  // Returns when the first timer of its event loops expires, or nothing if none waits for events or
  // its first thread waits for the disk or a child.
  std::optional<Instant> SleepsUntil() const;
  // Returns when the call of its first thread returns at the latest.
  Instant BlockedUntil() const;
  // If the thread of an event loop waits in another call, returns the deadline of that call.
  std::optional<Instant> EventLoopBlockedUntil() const;

  // The program begins later in this instant, a server in FileSystem::kHome. REQUIRES: none runs,
  // and no server follows an application.
  absl::Status Start(const Executable& executable, std::span<const std::string> arguments);
  // Continues a copy of the program that `original` runs; see FileCopies. Returns false if the host
  // has no room for it. REQUIRES: none runs here.
  bool StartCopyOf(const Machine& original, bool with_disk);
  // Lets the program run at once, until it blocks. REQUIRES: it runs.
  void RunThreads();
  // Sends a signal to the program, as kill(1) does; its child processes get none. Later in this
  // instant, a handler runs or the default action follows. If that ends the program, OnExit gets
  // the signal as its status. REQUIRES: it runs, and the signal does not stop a process.
  void Signal(int signal);
  // Opens a connection to one of ListeningPorts, or returns null for another port. It is open at
  // once, comes from the machine itself, takes no time and has no faults and no tap. The caller
  // sets its owner, and sees its end when the program closes it or ends.
  sim::SocketPtr ConnectTo(uint16_t port);
  // Ends the program and its child processes, without a call of OnExit. Peers see their connections
  // close.
  void Kill();
  // The same, but peers see nothing, and the disk loses what was not synced.
  void LosePower();
  bool has_lost_power() const { return kernel_.reboots > 0; }
  // While the program is paused, its sockets go on receiving and its timers expire.
  void SetPaused(bool paused);
  // Unless it is zero, random system calls begin late by up to this time, and epoll_wait returns
  // its events in random order. A thread is on time for at least half of the time.
  void SetLongestDelay(Duration delay) { kernel_.longest_delay = delay; }
  // Says whether such a delay holds up a thread of the program itself.
  bool IsLate() const;
  // The program notes which of these instructions it executes, also in child processes and copies.
  // REQUIRES: Start has just returned, and they are sorted and at most kMostBreakpoints.
  void WatchInstructions(std::span<const uint64_t> addresses);
  // Returns the indexes of those that the last such program has executed, also after it has ended.
  std::vector<size_t> TakeExecutedInstructions();

 private:
  FilePtr NewOutput();
  void Wake();
  void OnProgramEnded(int wait_status);
  void RunSlice(Thread* thread);
  // Runs the thread until it blocks or ends, or has made so many calls. Returns false in that case.
  bool Run(Thread* thread, int64_t most_calls);
  // Returns whether the thread's next call is held up.
  bool Delay(Thread* thread);
  // Returns whether the thread's call has a result, which the channel then has.
  bool Attempt(Thread* thread);
  // Returns the result of the call in the thread's channel, or nothing if it has none yet.
  std::optional<int64_t> Execute(Thread* thread);
  // Executes the calls that the shim has answered by itself.
  void ExecuteBatch(Thread* thread);
  bool OthersCanRun(const Thread& thread) const;
  void Await(Thread* thread);
  void ReportHang(Thread* thread, std::string_view how, bool in_call);

  const Options options_;
  Rng rng_;
  bool paused_ = false;
  bool wake_pending_ = false;
  bool hangs_ = false;
  bool has_run_ = false;  // since the last OnBlocked
  int64_t calls_ = 0;
  Now last_clocks_;
  std::optional<Failure> failure_;
  bool takes_backtrace_ = false;
  std::shared_ptr<const Breakpoints> breakpoints_;  // may be null
  size_t watched_instructions_ = 0;
  Kernel kernel_;  // comes last, since its files use the rest when they close
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_MACHINE_H_
