// The process's PID file, and its score for the kernel's out-of-memory killer.
//
// SOURCE: Valkey 9.1, server.c createPidFile() and setOOMScoreAdj(). Thread safety: none.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_PROCESS_FILES_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_PROCESS_FILES_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "core/config/server_config.h"
#include "core/node/environment/log.h"

namespace gossamer::server {

// The file exists for the object's lifetime. A failure to write it logs a warning.
class PidFile {
 public:
  PidFile(const ServerConfig& config, Log* log);
  ~PidFile();
  PidFile(const PidFile&) = delete;
  PidFile& operator=(const PidFile&) = delete;

 private:
  std::string path_;  // empty: none was written
};

class OomScore {
 public:
  // Sets the score that the directives ask for, or the former one again.
  absl::Status Set(const ServerConfig& config, bool replica);
  // Calls Set at startup and after a role change. A failure logs a warning.
  void Follow(const ServerConfig& config, bool replica, Log* log);

 private:
  std::optional<int64_t> former_;
  std::optional<bool> replica_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_PROCESS_FILES_H_
