// A CommandFuzzer sends random commands to copies of servers, in whatever state a run has brought
// them to, and looks for crashes. It takes the commands without keys from the server's own COMMAND,
// and their arguments from COMMAND DOCS and from what the server says about itself.
//
// The run is not changed. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_COMMAND_FUZZER_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_COMMAND_FUZZER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/rng.h"
#include "core/resp/reply_parser.h"
#include "tools/guest/linux/machine.h"
#include "tools/guest/server/crash_log.h"

namespace gossamer::guest {

class CommandFuzzer {
 public:
  struct Crash {
    real::CrashLog log;
    int wait_status = 0;
    std::string commands;  // reduced, but not always minimal
  };

  explicit CommandFuzzer(uint64_t seed) : rng_(seed, "command-fuzzer") {}

  // Tries a few dozen commands. REQUIRES: the machine can be probed.
  std::optional<Crash> Try(const Machine& machine, uint16_t port);

 private:
  struct Syntax {
    std::vector<std::string> name;
    resp::Reply docs;
  };

  void LearnCommands(const Machine& machine, uint16_t port);

  Rng rng_;
  std::vector<Syntax> commands_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_COMMAND_FUZZER_H_
