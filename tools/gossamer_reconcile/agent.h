// The agent runs beside each server. It heals that node, answers the readiness probe, and tells the
// scripts of the server's container when they may go on.
//
// That container may have another image, so they communicate through files in `run_directory`: a
// script creates `starting` or `stopping` and waits until the agent has removed it, and the agent
// keeps `unresponsive` while the server hangs. `sync-settings` has Wanted::sync_settings, and
// `snapshot` is a link to the RDB file. In `data_directory`, `crash-offset` has
// Wanted::crash_offset until the server allows full syncs. Thread safety: call it once per process.
#ifndef GOSSAMER_TOOLS_GOSSAMER_RECONCILE_AGENT_H_
#define GOSSAMER_TOOLS_GOSSAMER_RECONCILE_AGENT_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "core/reconcile/reconcile.h"

namespace gossamer::reconcile {

struct AgentOptions {
  std::string server_ip;
  uint16_t probe_port = 0;
  std::string members_path;
  std::string data_directory;
  std::string run_directory;
  Duration failover_timeout;
  Duration handover_timeout;
};

// Returns only if it cannot begin.
absl::Status RunAgent(Wanted wanted, const AgentOptions& options);

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_TOOLS_GOSSAMER_RECONCILE_AGENT_H_
