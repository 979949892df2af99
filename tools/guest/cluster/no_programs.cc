// LoadPrograms() for architectures without guests.
#include <memory>
#include <optional>
#include <string>

#include "tools/guest/cluster/programs.h"

namespace gossamer::guest {

absl::StatusOr<std::shared_ptr<const sim::GuestPrograms>> LoadPrograms(
    const std::string& /*argument*/, const ProgramOptions& /*options*/) {
  return absl::UnimplementedError("binaries can be simulated only on x86-64");
}

}  // namespace gossamer::guest
