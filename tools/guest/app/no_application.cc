// LoadApplication() for architectures without guests.
#include "tools/guest/app/load_application.h"

namespace gossamer::guest {

absl::StatusOr<std::shared_ptr<const sim::Application>> LoadApplication(
    const std::string& /*command*/, const std::vector<std::string>& /*variables*/) {
  return absl::UnimplementedError("applications can be simulated only on x86-64");
}

}  // namespace gossamer::guest
