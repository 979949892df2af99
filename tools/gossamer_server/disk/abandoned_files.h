// The temporary files of interrupted saves. They take space, and keep data that have been deleted.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_ABANDONED_FILES_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_ABANDONED_FILES_H_

#include "core/config/server_config.h"
#include "core/node/environment/disk.h"

namespace gossamer::server {

// Removes those of a server with that configuration, except for any that a process is writing.
void RemoveAbandonedFiles(const ServerConfig& config, Disk* disk);

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_DISK_ABANDONED_FILES_H_
