#include "sim/check/evidence/node_examination.h"

#include <algorithm>
#include <functional>

#include "core/slots/key_slot.h"
#include "sim/check/nodes/shard_prospects.h"
#include "sim/check/nodes/write_stalls.h"
#include "sim/clients/key_values.h"
#include "sim/clients/workload_history.h"
#include "sim/clients/write_audit.h"
#include "sim/node/slot_owners.h"
#include "sim/scenario/expect/durable_promise.h"

namespace gossamer::sim {

NodeExamination::NodeExamination(const Scenario& scenario, Workload* workload, Verdicts* verdicts)
    : scenario_(scenario),
      workload_(*workload),
      machines_(workload->data().machines()),
      data_(machines_.size(), &machines_.scheduler(), verdicts) {
  machines_.Observe(&data_);
  WorkloadHistory& history = *workload->mutable_history();
  if (PromisesDurability(scenario)) history.writes.KeepRequests();
  if (!scenario.workload->mixed) return;
  traffic::HistoryChecks* const checks =
      &history_.emplace(static_cast<uint32_t>(scenario.workload->mixed->tags),
                        UsesSyncReplication(scenario), &machines_, &history.commands);
  machines_.Observe(checks);
  workload->ListenToMixedClients(
      {.on_reply = std::bind_front(&traffic::HistoryChecks::OnReply, checks),
       .on_protocol_error = std::bind_front(&traffic::HistoryChecks::OnProtocolError, checks)});
}

void NodeExamination::FinishNodes(const HazardLog& hazards, ClientResult* clients) {
  data_.Finish(hazards);
  for (const auto& [node, error] : workload_.data().audit().unreadable())
    clients->broken_promises.push_back({node, "cannot start from its own files: " + error});
  if (!PromisesDurability(scenario_)) return;
  DurabilityResult& durability = clients->durability.emplace();
  if (!UsesSyncReplication(scenario_)) return;
  durability.stalls = FindStalls();
  durability.last_acknowledged = LastAcknowledgedWrite(workload_.history());
}

Verdicts NodeExamination::FinishHistory(const HazardLog& hazards) {
  if (!history_) return {};
  return history_->Finish(LossPolicy(&hazards, /*strict=*/PromisesDurability(scenario_)));
}

std::vector<WriteStall> NodeExamination::FindStalls() {
  const std::vector<uint32_t> owners = SlotClaimants(machines_.servers());
  std::vector<KeyHolder> holders;
  for (uint32_t key = 0; key < workload_.history().keys(); ++key) {
    const Slot slot = KeySlot(KeyText(key));
    const bool serves = WouldServe(owners[slot], slot, &machines_);
    holders.push_back({serves ? owners[slot] : kNoServer, serves});
  }
  std::vector<WriteStall> stalls = FindWriteStalls(workload_.history(), holders);
  const WorkloadSpec& spec = *scenario_.workload;
  const ShardProspects prospects(machines_, data_.records(),
                                 std::max(spec.wait_replicas, spec.min_replicas_to_write));
  for (WriteStall& stall : stalls) {
    stall.obstacle = prospects.Obstacle(stall.slot);
    stall.nodes = prospects.NodesOf(stall.slot);
    stall.missing = prospects.Missing(stall.slot);
  }
  return stalls;
}

}  // namespace gossamer::sim
