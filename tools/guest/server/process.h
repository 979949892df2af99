// A Process is a child process that does not outlive its object, nor this program however it ends.
//
// It has a process group of its own, so that Ctrl-C reaches only this program, and is killed by the
// kernel when this program dies. It runs in UTC and the C locale. Thread safety: none; the
// thread that starts it has to outlive it, as the kernel watches that thread.
#ifndef GOSSAMER_TOOLS_GUEST_SERVER_PROCESS_H_
#define GOSSAMER_TOOLS_GUEST_SERVER_PROCESS_H_

#include <sys/types.h>

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/time.h"

namespace gossamer::real {

class Process {
 public:
  // Starts `path` with `words`; what it writes goes to the file `output`. It is an error when there
  // can be no process; a program that cannot be run ends at once.
  static absl::StatusOr<std::unique_ptr<Process>> Start(const std::string& path,
                                                        const std::vector<std::string>& words,
                                                        const std::string& output);
  // Kills it if it still runs, and waits for its end.
  ~Process();
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  pid_t pid() const { return pid_; }
  void Signal(int number) const;
  // Says whether it has ended; it looks again at each call.
  bool Ended();
  // Waits for its end. Returns false when it does not come in time.
  bool WaitForEnd(Duration timeout);
  // Returns "ended with 1", "was killed by signal 9". REQUIRES: it has ended.
  std::string EndText() const;

 private:
  explicit Process(pid_t pid) : pid_(pid) {}

  pid_t pid_;
  std::optional<int> status_;
};

// Returns what a program that ends soon writes to its standard output, or the last so many bytes.
absl::StatusOr<std::string> OutputOf(const std::string& path, const std::vector<std::string>& words,
                                     size_t most_bytes = size_t{64} << 10,
                                     Duration timeout = Seconds(10));

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_GUEST_SERVER_PROCESS_H_
