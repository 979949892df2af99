// A ShutdownMode says how the server is to end: the arguments of SHUTDOWN and of
// shutdown-on-sigterm.
#ifndef GOSSAMER_CORE_CONFIG_SHUTDOWN_MODE_H_
#define GOSSAMER_CORE_CONFIG_SHUTDOWN_MODE_H_

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace gossamer::server {

struct ShutdownMode {
  bool save = false;
  bool no_save = false;
  bool now = false;       // without waiting for replicas
  bool force = false;     // even if the data cannot be saved
  bool safe = false;      // refuse if the node owns slots
  bool failover = false;  // a replica takes over
  bool restart = false;   // the program starts again, for DEBUG RESTART
};

// Returns nothing for an unknown argument, and for arguments that contradict each other.
std::optional<ShutdownMode> ReadShutdownMode(std::span<const std::string_view> words);
std::string ShutdownModeText(const ShutdownMode& mode);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_CONFIG_SHUTDOWN_MODE_H_
