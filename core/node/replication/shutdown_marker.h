// A ShutdownMarker is what a cluster node leaves for its next start at a clean shutdown, in
// `nodes.conf.shutdown`. Without it that start only takes longer. Thread safety: the data lock is
// held.
#ifndef GOSSAMER_CORE_NODE_REPLICATION_SHUTDOWN_MARKER_H_
#define GOSSAMER_CORE_NODE_REPLICATION_SHUTDOWN_MARKER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "core/config/server_config.h"
#include "core/node/environment/environment.h"
#include "core/replication/stored_position.h"

namespace gossamer::server {

struct ShutdownMarker {
  ShutdownPosition position;
  bool owner = true;                          // the node was a primary with slots and verified data
  bool asynchronous = false;                  // it replicated without a record
  std::optional<uint64_t> aof_checksum = {};  // if those files held exactly the stream
  std::string stale_dump = {};                // FileFingerprint, if the data were not saved
};

// A checksum, two lines for the position, then one for each field that differs from its default.
std::string MarkerText(const ShutdownMarker& marker);
// Returns nothing for a text that is damaged or has an unknown line.
std::optional<ShutdownMarker> ParseMarker(std::string_view text);

// A failure is logged.
void WriteMarker(const ShutdownMarker& marker, const ServerConfig& config, const Environment& env);
// Reads the file and removes it, since a second start from the same files must not find it. After
// an error the node must therefore not start.
absl::StatusOr<std::optional<ShutdownMarker>> TakeMarker(const DataState& data,
                                                         const ServerConfig& config,
                                                         const Environment& env);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_REPLICATION_SHUTDOWN_MARKER_H_
