// Guarantees are what the configuration of a scenario promises about its data.
// SOURCE: tools/manual/simulator/data_loss.md. Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_JUDGE_GUARANTEES_H_
#define GOSSAMER_SIM_JUDGE_GUARANTEES_H_

#include <cstdint>

#include "core/base/time.h"
#include "sim/judge/run_log.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim::judge {

// The exemption from a time limit without Guarantees::reliable.
inline constexpr char kUnreliable[] = "limited by the scenario's resources or settings";

struct Persistence {
  enum class Aof : uint8_t { kOff, kNoFsync, kEverySecond, kAlways };

  Aof aof = Aof::kOff;
  bool skips_fsync = false;        // during a rewrite
  bool loads_snapshot = false;     // at a start, and not the append-only file
  bool saves_at_shutdown = false;  // a snapshot
};

struct Guarantees {
  Guarantees() = default;
  // REQUIRES: the scenario has a workload.
  explicit Guarantees(const Scenario& scenario);

  // Returns the weakest settings that the node has had until then. An appendfsync that its
  // process was given before `since` replaces the earlier one.
  Persistence PersistenceOf(const RunLog& log, uint32_t node, Instant at, Instant since = {}) const;

  Persistence persistence;
  bool synchronous = false;  // from the start
  bool may_be_synchronous = false;
  bool needs_replicas = false;  // min-sync-replicas may be set
  bool has_witnesses = false;   // sync-witnesses has its default
  bool strict = false;          // no_lost_write applies
  int64_t wait_replicas = 0;
  bool evicts = false;  // keys without an expiry
  bool flushes_before_load = false;
  bool checks_data = false;  // Gossamer's data check has at least its default timeout
  bool shutdown_waits = false;
  // Neither the network, the processors nor a setting can keep nodes from working in time.
  bool reliable = false;
  // A real program gets in sync eventually, in spite of a slow disk, latency or small socket
  // buffers.
  bool replicates = false;
  // A real replica at least connects to its primary, even if a limit then ends each sync.
  bool connects = false;
  Duration node_timeout;      // the longest
  Duration failover_timeout;  // the longest
  Duration step;              // an upper bound for a round trip with an fsync at both ends
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_JUDGE_GUARANTEES_H_
