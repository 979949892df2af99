// Guarantees are what the configuration of a run promises about its data, and how fast its nodes
// can be expected to work. SOURCE: tools/manual/simulator/data_loss.md.
// Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_CHECK_DATA_GUARANTEES_H_
#define GOSSAMER_SIM_CHECK_DATA_GUARANTEES_H_

#include <cstdint>

#include "core/base/time.h"
#include "sim/check/common/verdict.h"
#include "sim/check/data/run_log.h"
#include "sim/scenario/types/node_settings.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim::judge {

// The reason of an exemption from a time limit; see Guarantees::WhyMayStarve.
inline constexpr char kUnreliable[] = "limited by the scenario's resources or settings";

// What a node's next start is sure to load.
struct Persistence {
  AofMode aof = AofMode::kOff;
  bool may_fsync = false;          // in the background, at any time so far
  bool loads_snapshot = false;     // and not the append-only file
  bool saves_at_shutdown = false;  // a snapshot
};

struct Guarantees {
  Guarantees() = default;
  // `settings` adds the timeouts that commands have set. REQUIRES: the scenario has a workload.
  explicit Guarantees(const Scenario& scenario, const SettingsLog& settings = {});

  // Returns the weakest settings that the node has had until `at`, and has at its next start. Of
  // appendfsync, only the values from `since` on count.
  Persistence PersistenceOf(const RunLog& log, uint32_t node, Instant at, Instant since = {}) const;
  // Returns what may keep the two nodes, or any for kNoNode, from working in time in that period:
  // the scenario's machines, or a limit that one of them has reached.
  Exemption WhyMayStarve(const RunLog& log, uint32_t a, uint32_t b, Instant from, Instant to) const;
  // Returns how long a calm cluster may take to notice a change and to repair it. Votes and FAIL
  // flags last for up to 4 T, and a full sync takes seconds.
  Duration RepairTime() const { return node_timeout * 4 + step * 20 + Seconds(10); }

  bool synchronous = false;  // from the start
  bool may_be_synchronous = false;
  bool strict = false;  // no_lost_write applies
  int64_t wait_replicas = 0;
  // What may keep all nodes from working in time, such as packet loss; null if nothing does.
  const char* slow_machines = "nothing is known of the machines";
  // A real program gets in sync eventually, even with a slow disk, latency or small socket buffers.
  bool replicates = false;
  Duration node_timeout;      // the longest
  Duration failover_timeout;  // the longest
  Duration step;              // an upper bound for a round trip with an fsync at both ends
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_GUARANTEES_H_
