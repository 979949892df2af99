// The agent hosts a Pod beside each server, and answers the readiness probe.
//
// The server's container may have another image, so they communicate through files in
// `run_directory`. A script creates `starting` or `stopping` and waits until the agent has removed
// it. Before a start, it writes the name of the server to `program` and its configuration to
// `config`, and the agent answers with `directives`. The agent keeps `unresponsive` while the
// server hangs, and its `passwords` for its own restart. Thread safety: call it once per process.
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
