#include "sim/audit/harm.h"

#include <algorithm>
#include <cmath>

#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/types/added_nodes.h"

namespace gossamer::sim::audit {
namespace {

DataLoss DataLossOf(const RunReport& run, const Outcome& outcome) {
  // A real node has a snapshot from before the simulated time.
  const bool has_snapshot = run.scenario.workload && !MayEmptyShards(run.scenario) &&
                            run.scenario.workload->persistence == WorkloadSpec::Persistence::kDumps;
  if (!outcome.emptied_shards.empty() && !has_snapshot) return DataLoss::kAll;
  if (!outcome.clients || outcome.clients->lost == 0) return DataLoss::kNone;
  const WorkloadSpec::Persistence persistence = run.scenario.workload->persistence;
  if (persistence == WorkloadSpec::Persistence::kNone) return DataLoss::kAll;
  return persistence == WorkloadSpec::Persistence::kDumps ? DataLoss::kSinceSnapshot
                                                          : DataLoss::kNone;
}

WriteCosts WriteCostsOf(const RunReport& run, const Outcome& outcome) {
  if (!outcome.clients || !run.result.clients->durability) return {};
  const DurabilityResult& writes = *run.result.clients->durability;
  // Clients that ask only a partitioned primary for the slot map never find its successor.
  const bool stranded = outcome.clients->unrecovered == outcome.clients->count;
  return {.resumed = outcome.clients->acknowledged > 0 && !outcome.down_at_end() && !stranded,
          .lost = outcome.clients->lost,
          .longest_gap = writes.longest_write_gap,
          .median_latency = Micros(static_cast<int64_t>(writes.write_latency.QuantileUs(50))),
          .unknown = outcome.clients->unknown};
}

// Returns -1, 0 or 1 as `after` is clearly lower than `before`, about equal or clearly higher.
int CompareRoughly(int64_t before, int64_t after, int64_t percent, int64_t least) {
  const int64_t tolerance = std::max(std::max(before, after) * percent / 100, least);
  return after < before - tolerance ? -1 : after > before + tolerance ? 1 : 0;
}

// A Harm is often predicted or scaled up from an excerpt, so it has no Outcome of its own.
Damage DamageOfHarm(const Harm& harm) {
  using enum DamageKind;
  Damage damage;
  damage[kErasedShards] = harm.data_loss == DataLoss::kAll ? 1 : 0;
  damage[kLostWrites] = harm.data_loss == DataLoss::kSinceSnapshot ? 1 : 0;
  damage[kDown] = harm.slots_unserved;
  damage[kDeadShards] = harm.slots_stay_down;
  damage[kReadOnly] = harm.slots_read_only;
  damage[kClientsStuck] = harm.clients_stuck() ? 1 : 0;
  damage[kUnsyncedShards] = harm.aborted_syncs > 0 ? 1 : 0;
  damage[kOutageExtent] = harm.slots_down;
  damage[kOutageLength] = harm.outage.us;
  return damage;
}

}  // namespace

Harm HarmOf(const RunReport& run) {
  const Outcome outcome = OutcomeOf(run);
  Harm harm;
  harm.slots_down = outcome.slots_out;
  harm.slots_stay_down = outcome.slots_out_at_end;
  harm.slots_unserved =
      std::max(outcome.slots_unserved, outcome.slots_out_at_end) + outcome.slots_unassigned;
  harm.slots_unserved = std::min<uint32_t>(harm.slots_unserved, kSlots);
  for (const SlotOutage& outage : run.outages) harm.slots_lost += outage.lost ? outage.slots : 0;
  for (const IncidentTimes& incident : run.incidents) {
    harm.quorum_lost = harm.quorum_lost || (outcome.down_at_end() && !incident.has_quorum());
    for (const VictimTimes& victim : incident.victims) {
      if (victim.data_too_old && !victim.promoted) harm.replicas_too_stale = true;
    }
  }
  if (!outcome.down_at_end() && !run.steps.empty()) {
    const Instant event = run.steps.front().at;
    for (const Interruption& one : outcome.details.interruptions) {
      if (one.until) harm.outage = std::max(harm.outage, *one.until - event);
    }
    harm.shortest_outage = harm.outage;
  }
  harm.cluster_down = outcome.refused;
  harm.lost_writes = outcome.lost_writes;
  harm.lost_bytes = outcome.lost_bytes.value_or(0);
  harm.data_loss = DataLossOf(run, outcome);
  // A sync that succeeds at a later attempt is no loop.
  if (run.syncs && run.syncs->unsynced > 0) harm.aborted_syncs = run.syncs->aborted;
  for (const IncidentTimes& incident : run.incidents) {
    if (FaultInfoOf(incident.fault).category == FaultCategory::kPause && incident.FirstFail())
      ++harm.false_failures;
  }
  harm.false_failures = std::max<uint64_t>(harm.false_failures, outcome.needless_failovers());
  for (const TimelineStep& step : run.steps) harm.refused_commands += step.refusals.size();
  harm.final_nodes = run.result.final_nodes;
  harm.clients = outcome.clients;
  harm.writes = WriteCostsOf(run, outcome);
  harm.seed = run.seed;
  return harm;
}

Harm Combine(const Harm& a, const Harm& b) {
  Harm worst = IsWorse(b, a) ? b : a;
  if (worst.slots_unserved == 0) {
    worst.outage = std::max(a.outage, b.outage);
    worst.shortest_outage = std::min(a.shortest_outage, b.shortest_outage);
  }
  worst.cluster_down = std::max(a.cluster_down, b.cluster_down);
  worst.lost_writes = std::max(a.lost_writes, b.lost_writes);
  worst.lost_bytes = std::max(a.lost_bytes, b.lost_bytes);
  worst.false_failures = a.false_failures + b.false_failures;
  return worst;
}

bool IsWorse(const Harm& a, const Harm& b) {
  const auto rank = [](const Harm& harm) {
    Damage damage = DamageOfHarm(harm);
    // Shards differ by a slot or two, which must not outweigh the duration.
    damage[DamageKind::kOutageExtent] = std::llround(std::log2(harm.slots_down + 1.0) * 12);
    return damage;
  };
  return rank(a) > rank(b);
}

Change ChangeOf(const Harm& before, const Harm& after) {
  if (before.lasting() != after.lasting()) return after.lasting() ? Change::kWorse : Change::kFixed;
  const Damage from = DamageOfHarm(before);
  const Damage to = DamageOfHarm(after);
  for (size_t i = 0; i < kCount<DamageKind>; ++i) {
    const auto kind = static_cast<DamageKind>(i);
    const bool time = kind == DamageKind::kOutageLength;
    if (kind == DamageKind::kOutageExtent && before.lasting()) continue;
    if (time && !(before.simulated && after.simulated)) continue;
    const int difference =
        CompareRoughly(from[kind], to[kind], time ? 20 : 10, time ? Seconds(1).us : 0);
    if (difference != 0) return difference < 0 ? Change::kBetter : Change::kWorse;
  }
  return Change::kSame;
}

}  // namespace gossamer::sim::audit
