// LoadPrograms() is the interface of this module: it turns the argument of --binary into
// sim::RunOptions::programs. Thread safety: may be called from any thread.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_PROGRAMS_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_PROGRAMS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "sim/model/common/guest_programs.h"
#include "tools/guest/server/config_file.h"

namespace gossamer::guest {

// When gdb attaches to which node.
struct Breakpoint {
  uint32_t node = 0;
  Instant at;
};

struct ProgramOptions {
  real::ConfigFile config = {};
  // The programs may be older than that file, and leave out the directives that they lack.
  bool is_base = false;
  std::optional<Breakpoint> breakpoint = std::nullopt;
  std::optional<std::string> diff = std::nullopt;  // the text of --diff
};

// Runs each program once, with --version. The error says why one cannot be a guest.
absl::StatusOr<std::shared_ptr<const sim::GuestPrograms>> LoadPrograms(
    const std::string& argument, const ProgramOptions& options = {});

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_PROGRAMS_H_
