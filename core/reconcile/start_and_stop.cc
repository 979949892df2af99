#include <algorithm>

#include "core/reconcile/survey.h"

namespace gossamer::reconcile {
namespace {

// Says whether another node may have taken over slots of the crashed primary.
bool MayBeReplaced(const Survey& survey, const Entry& crashed) {
  for (const Node* node : survey.nodes()) {
    for (const auto& [id, entry] : node->table) {
      if (id != crashed.id && Overlap(entry.SlotsAsSet(), crashed.SlotsAsSet())) return true;
      if (entry.primary == crashed.id && survey.WithId(id) == nullptr) return true;
    }
  }
  return false;
}

// Returns the replica of the crashed `self` that would lose its data to a full sync. A replica of
// Gossamer protects them by itself, and one that has restarted has only a snapshot too.
const Node* EndangeredReplica(const Survey& survey) {
  const Node* best = nullptr;
  for (const Node* node : survey.nodes()) {
    const Entry* const primary = node->Find(node->self.primary);
    if (primary == nullptr || primary->hostname != survey.wanted().self.host) continue;
    if (!primary->down || primary->slots.empty() || MayBeReplaced(survey, *primary)) return nullptr;
    if (!node->lacks_sync_mode() || node->Number("master_link_down_since_seconds") <= 0) continue;
    if (best == nullptr || node->Number("slave_repl_offset") > best->Number("slave_repl_offset"))
      best = node;
  }
  return best;
}

}  // namespace

// A primary that returns first would replace the data of its replicas with those of its files.
Step AwaitSuccessor(const Survey& survey) {
  const Shard* const shard = survey.ShardOf(survey.wanted().self.host);
  if (shard != nullptr && survey.OwnerOf(*shard) != nullptr)
    return {Step::Kind::kDone, "a replica has taken over"};
  const Node* const replica = survey.wanted().is_last_attempt ? EndangeredReplica(survey) : nullptr;
  return replica != nullptr ? FailOver(*replica, "TAKEOVER") : Wait("no replica has taken over");
}

Step StepDown(const Survey& survey) {
  const Step done = {Step::Kind::kDone, "there is nothing to hand over"};
  const Node* const self = survey.At(survey.wanted().self);
  if (self == nullptr) return done;
  MaybeStep step;
  if (!self->is_terminating() && self->fields.contains("replica-priority")) {
    step = Send(*self, "declines planned failovers",
                {"CONFIG", "SET", "replica-priority", kTerminatingPriority});
  }
  if (self->owns_slots() && self->Number("connected_slaves") > 0) {
    const Node* const successor = survey.BestSuccessor(survey.ReplicasOf(self->self.id));
    Combine(successor != nullptr ? FailOver(*successor) : Wait("no replica can take over"), &step);
  }
  return step.value_or(done);
}

}  // namespace gossamer::reconcile
