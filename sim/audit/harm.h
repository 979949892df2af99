// Harm is what one event costs the users of a cluster, at worst over the seeds that were run.
//
// SOURCE: tools/manual/simulator/audit.md. Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_AUDIT_HARM_H_
#define GOSSAMER_SIM_AUDIT_HARM_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/time.h"
#include "sim/measure/outcome.h"
#include "sim/measure/run_report.h"

namespace gossamer::sim::audit {

// The data that a restart, or the election of an unsynced replica, destroys in a whole shard.
enum class DataLoss : uint8_t { kNone, kSinceSnapshot, kAll };

// What the writers of a workload saw. It is empty unless no_lost_write is in force.
struct WriteCosts {
  bool resumed = false;  // writes were acknowledged, and all slots are served at the end
  uint64_t lost = 0;     // acknowledged writes
  Duration longest_gap;  // between the acknowledged writes of a shard
  Duration median_latency;
  uint64_t unknown = 0;  // acknowledged writes that may or may not be lost
};

struct Harm {
  uint32_t slots_down = 0;       // had no server at some time
  uint32_t slots_stay_down = 0;  // have none at the end
  uint32_t slots_lost = 0;       // of these, the slots of which no live node has a copy
  uint32_t slots_unserved = 0;   // have no server at the end, or are refused
  bool quorum_lost = false;
  bool replicas_too_stale = false;  // to be elected
  // From the event until every slot is served again: the longest and the shortest over the seeds.
  // Both are zero if service is never interrupted, or never returns.
  Duration outage;
  Duration shortest_outage;
  Duration cluster_down;  // how long the whole cluster refuses requests
  // Acknowledged writes that a failover loses: for how long they were written, and their size.
  Duration lost_writes;
  uint64_t lost_bytes = 0;
  DataLoss data_loss = DataLoss::kNone;
  uint64_t aborted_syncs = 0;
  uint64_t false_failures = 0;  // nodes that were marked FAIL or replaced although only paused
  uint64_t refused_commands = 0;
  std::optional<ClientOutcome> clients;
  WriteCosts writes;
  uint64_t seed = 0;  // the worst one
  std::vector<FinalNodeState> final_nodes;

  // These are not from a run.
  bool simulated = true;  // false: the slots follow from the placement, and times are unknown
  uint32_t slots_read_only = 0;   // are served, but refuse writes
  bool service_recovers = false;  // a managed service ends the outage that the cluster cannot end

  bool clients_stuck() const { return slots_unserved == 0 && clients && clients->unrecovered > 0; }

  // Says whether something stays broken or lost.
  bool lasting() const {
    return slots_unserved > 0 || slots_read_only > 0 || clients_stuck() ||
           data_loss != DataLoss::kNone || aborted_syncs > 0;
  }
};

Harm HarmOf(const RunReport& run);
// Returns the worse of two seeds of one scenario, with the extremes of both.
Harm Combine(const Harm& a, const Harm& b);
// Ranks by Damage (sim/measure/outcome.h).
bool IsWorse(const Harm& a, const Harm& b);

enum class Change : uint8_t { kFixed, kBetter, kSame, kWorse };
// Differences that seeds alone produce count as the same.
Change ChangeOf(const Harm& before, const Harm& after);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_HARM_H_
