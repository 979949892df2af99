// What the process asks of the kernel for its configuration: descriptors, CPUs and pages. Thread
// safety: any thread.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_RESOURCES_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_RESOURCES_H_

#include <cstdint>

#include "core/config/server_config.h"
#include "core/node/environment/log.h"

namespace gossamer::server {

// Raises the limit of open files until maxclients fit, as far as that is allowed. Returns how
// many do fit, at most that number.
int64_t MakeRoomForClients(const ServerConfig& config);

// Applies maxclients, which it may lower, server-cpulist and disable-thp, and warns of what the
// kernel does not allow. Threads that start later inherit the result.
void ClaimResources(ServerConfig* config, Log* log);

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_RESOURCES_H_
