#include "sim/check/history/history_judge.h"

#include <algorithm>

#include "core/slots/key_slot.h"
#include "sim/check/history/loss_policy.h"
#include "sim/check/history/shard_prospects.h"
#include "sim/check/history/write_checks.h"
#include "sim/check/history/write_stalls.h"
#include "sim/clients/key_values.h"
#include "sim/scenario/expect/durable_promise.h"

namespace gossamer::sim {

void HistoryJudge::CheckDurability(const Scenario& scenario) {
  if (!PromisesDurability(scenario)) return;
  durable_ = &scenario;
  history_.writes.KeepRequests();
}

void HistoryJudge::CheckMixedClients(const Scenario& scenario) {
  const auto tags = static_cast<uint32_t>(scenario.workload->mixed->tags);
  machines_.Observe(
      &mixed_.emplace(tags, UsesSyncReplication(scenario), &machines_, &history_.commands));
}

std::vector<WriteStall> HistoryJudge::FindStalls(const FinalData& data) const {
  std::vector<KeyHolder> holders;
  for (uint32_t key = 0; key < history_.writes.keys(); ++key) {
    const uint32_t owner = data.OwnerOf(KeySlot(KeyText(key)));
    holders.push_back({owner, owner != kNoServer});
  }
  std::vector<WriteStall> stalls = FindWriteStalls(history_.writes, holders);
  const WorkloadSpec& spec = *durable_->workload;
  const ShardProspects prospects(machines_, machines_.checks().records(),
                                 std::max(spec.wait_replicas, spec.min_replicas_to_write));
  for (WriteStall& stall : stalls) {
    stall.obstacle = prospects.Obstacle(stall.slot);
    stall.nodes = prospects.NodesOf(stall.slot);
    stall.missing = prospects.Missing(stall.slot);
  }
  return stalls;
}

void HistoryJudge::Finish(const HazardLog& hazards, std::span<const Clients::StaleRead> stale_reads,
                          FinalData::AllVersions all_versions, ClientResult* result) {
  const LossPolicy policy(&hazards, /*strict=*/durable_ != nullptr);
  const FinalData data(&machines_, &audit_);
  WriteHistory& writes = history_.writes;
  JudgeWrites(writes, data.MarkSurvivors(all_versions, &writes), policy,
              machines_.scheduler().now(), result);
  CountStaleReads(writes, stale_reads, result);
  if (policy.strict() && UsesSyncReplication(*durable_)) {
    result->durability->stalls = FindStalls(data);
    result->durability->last_acknowledged = LastAcknowledgedWrite(writes);
  }
  for (const auto& [node, error] : audit_.unreadable()) {
    result->broken_promises.push_back({node, "cannot start from its own files: " + error});
  }
  if (!mixed_) return;
  const MixedResult& mixed = result->mixed.emplace(mixed_->Finish(policy));
  if (!result->durability) return;
  result->durability->no_lost_write.Add(mixed.no_lost_write);
  result->durability->linearizable.Add(mixed.of(HistoryRule::kLinearizable));
}

}  // namespace gossamer::sim
