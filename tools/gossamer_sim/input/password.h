// FindPassword() gets the password for a live cluster from where valkey-cli takes it.
//
// Thread safety: none; it reads the environment and may read standard input.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_PASSWORD_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_PASSWORD_H_

#include <optional>
#include <string>

#include "tools/gossamer_sim/cli/cluster_arguments.h"

namespace gossamer::tool {

// With --askpass it reads a line, without echo on a terminal. Otherwise it takes the first of -a
// or the URI, VALKEYCLI_AUTH and REDISCLI_AUTH. Returns nothing if there is no password.
std::optional<std::string> FindPassword(const ConnectionArguments& arguments);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_PASSWORD_H_
