// Probe() sends commands to a server without changing its run. It forks a copy of the process, with
// a stopped clock and one connection, and kills the copy when that has replied.
//
// Thread safety: that of the Machine.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_PROBE_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_PROBE_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/resp/reply_parser.h"
#include "tools/guest/linux/machine.h"

namespace gossamer::guest {

struct ProbeResult {
  // Fewer than the commands if the server would not reply at once.
  std::vector<resp::Reply> replies;
  std::optional<Failure> failure;       // of the copy
  std::string output = {};              // its lines, each after a newline
  std::optional<int> wait_status = {};  // if it has exited
};

// Copying the files takes time in proportion to their size.
enum class ProbeFiles : uint8_t { kNone, kCopied };

// REQUIRES: the machine runs, and the call does not come from one of its system calls.
ProbeResult Probe(const Machine& machine, uint16_t port,
                  const std::vector<std::vector<std::string_view>>& commands,
                  ProbeFiles files = ProbeFiles::kNone);

// Like Probe, but sends each command on its own connection, after `login`. The replies are in any
// order.
ProbeResult ProbeSeparately(const Machine& machine, uint16_t port,
                            const std::vector<std::string_view>& login,
                            const std::vector<std::vector<std::string>>& commands);

// Starts the server alone, and sends it the commands.
// `install` writes its files, and returns the path of its configuration.
ProbeResult ProbeNewServer(const Executable& executable,
                           const std::function<std::string(FileSystem*)>& install, uint16_t port,
                           const std::vector<std::vector<std::string_view>>& commands);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_PROBE_H_
