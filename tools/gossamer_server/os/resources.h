// What the process asks of the kernel for its configuration: descriptors, CPUs and pages. Thread
// safety: any thread.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_RESOURCES_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_RESOURCES_H_

#include <cstddef>
#include <cstdint>

#include "core/config/server_config.h"
#include "core/node/environment/log.h"

namespace gossamer::server {

// Raises the limit of open files until maxclients and the cluster bus fit, as far as that is
// allowed. Returns how many clients fit without the bus, at most maxclients.
int64_t MakeRoomForClients(const ServerConfig& config);

// Returns how many clients the limit of open files allows beside the links to so many nodes.
size_t RoomBesideBus(const ServerConfig& config, size_t nodes);

// Applies maxclients, which it may lower, server-cpulist and disable-thp, and warns of what the
// kernel does not allow. Threads that start later inherit the result.
void ClaimResources(ServerConfig* config, Log* log);

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_RESOURCES_H_
