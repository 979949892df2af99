// The command line names a configuration file and overrides its directives. Thread safety: these
// functions are called before there are other threads.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_COMMAND_LINE_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_COMMAND_LINE_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/gossamer_server/net/host_config.h"

namespace gossamer::server {

// Says whether the program was started through a link named valkey-server or redis-server.
bool HasValkeyName(std::string_view program);

// Reads and checks the configuration. `program` is argv[0], `words` are the other arguments.
absl::StatusOr<HostConfig> ReadConfig(std::string_view program, std::vector<std::string> words);

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_COMMAND_LINE_H_
