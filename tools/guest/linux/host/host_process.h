// A HostProcess is the real process behind a process of a guest. It runs only between Resume and
// the end of Await, and dies with this object or with the thread that launched it.
//
// Thread safety: all calls have to come from the thread that called Launch.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_HOST_HOST_PROCESS_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_HOST_HOST_PROCESS_H_

#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "tools/guest/linux/host/executable.h"
#include "tools/guest/linux/shim/channel.h"

namespace gossamer::guest {

class HostProcess {
 public:
  enum class Stop : uint8_t {
    kCall,          // the channel has the next request
    kEnded,         // see wait_status()
    kSpins,         // the thread still runs, and has used up its CPU time
    kWatchesClock,  // it has computed for long, and keeps reading the clock
  };

  // Starts the program, up to its hello on first_channel(). `seed` decides AT_RANDOM.
  static absl::StatusOr<std::unique_ptr<HostProcess>> Launch(const Executable& executable,
                                                             std::span<const std::string> arguments,
                                                             uint64_t seed);
  // Returns the process that a fork will create, with a channel from NewChannel.
  std::unique_ptr<HostProcess> ExpectChild(Channel* channel) const;
  // Forks a copy with all threads, which repeat their requests, or returns null if the host has no
  // room for it. Its channels() are in the same order. REQUIRES: all threads wait for a reply.
  std::unique_ptr<HostProcess> Copy();
  ~HostProcess();

  // Is 0 for a child that has not been forked yet.
  pid_t pid() const { return pid_ != 0 ? pid_ : first_channel()->host_pid; }
  const std::vector<Channel*>& channels() const { return channels_; }
  Channel* first_channel() const { return channels_.front(); }
  Batch& batch() const;
  // They stay valid after the process has ended.
  std::shared_ptr<Breakpoints> breakpoints() const;
  // Returns its /proc/PID/maps.
  std::string MemoryMap() const;
  // Sets SharedMemory::path.
  void SharePath(std::string_view path) const;
  // Returns the channel of a new thread, or null if there are too many. `parent` gets its number.
  Channel* NewChannel(Channel* parent);

  static void Resume(Channel* channel);
  // Real time is used only to notice that no request will come. With `others_can_run`, a thread
  // that busy-waits makes a request for it.
  Stop Await(
      Channel* channel, std::chrono::milliseconds cpu_limit,
      absl::FunctionRef<bool()> others_can_run = [] { return false; });
  // Lets a thread end that has asked for it. REQUIRES: the process has another one.
  void EndThread(Channel* channel);
  void RequestBacktrace(const Channel& channel) const;
  int wait_status() const { return *wait_status_; }

  // These two return false if a part of the range is not mapped.
  bool Read(uint64_t address, std::span<char> to) const;
  bool Write(uint64_t address, std::string_view bytes) const;

 private:
  class SharedChannels;

  HostProcess(std::shared_ptr<SharedChannels> shared, Channel* first);

  bool HasEnded();

  std::shared_ptr<SharedChannels> shared_;
  std::vector<Channel*> channels_;
  pid_t pid_ = 0;  // of a launched process or a copy
  std::optional<int> wait_status_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_HOST_HOST_PROCESS_H_
