// LoadApplication() is the interface of this module: it turns the argument of --app into
// sim::RunOptions::application. Thread safety: may be called from any thread.
#ifndef GOSSAMER_TOOLS_GUEST_APP_LOAD_APPLICATION_H_
#define GOSSAMER_TOOLS_GUEST_APP_LOAD_APPLICATION_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/model/common/application.h"

namespace gossamer::guest {

// `variables` have the form NAME=VALUE. The error says why the command cannot be a guest.
absl::StatusOr<std::shared_ptr<const sim::Application>> LoadApplication(
    const std::string& command, const std::vector<std::string>& variables);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_APP_LOAD_APPLICATION_H_
