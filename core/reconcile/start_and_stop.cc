#include <algorithm>

#include "core/reconcile/survey.h"

namespace gossamer::reconcile {
namespace {

// Says whether another node may have taken over slots of the crashed primary.
bool MayBeReplaced(const Survey& survey, const Node& replica, const Entry& crashed) {
  bool has_silent_replica = false;
  for (const Node* node : survey.nodes()) {
    for (const auto& [id, entry] : node->table) {
      if (id != crashed.id && Overlap(entry.SlotsAsSet(), crashed.SlotsAsSet())) return true;
      if (entry.primary == crashed.id && survey.WithId(id) == nullptr) has_silent_replica = true;
    }
  }
  // A successor serves only beside a majority of the primaries, so one that answers would know it.
  int64_t margin = 0;
  for (const auto& [id, entry] : replica.table) {
    if (!entry.slots.empty()) margin += id != crashed.id && survey.WithId(id) == nullptr ? 1 : -1;
  }
  return has_silent_replica && margin > 0;
}

bool IsAheadOf(const Node& replica, const std::optional<SavedSnapshot>& snapshot) {
  const int64_t offset = replica.Number("slave_repl_offset");
  if (!snapshot) return replica.has_keys || offset > 1;
  if (snapshot->offset > 0) return offset > snapshot->offset;
  const Duration unlinked =
      Seconds(std::clamp<int64_t>(replica.Number("master_link_down_since_seconds"), 0, INT32_MAX));
  return unlinked.us > 0 && unlinked < snapshot->age;
}

// Returns the replica of the crashed `self` that would lose writes to a full sync. A replica of
// Gossamer protects them by itself.
const Node* EndangeredReplica(const Survey& survey) {
  std::vector<const Node*> ahead;
  for (const Node* node : survey.nodes()) {
    const Entry* const primary = node->Find(node->self.primary);
    if (primary == nullptr || primary->hostname != survey.wanted().self.host) continue;
    if (!primary->down || primary->slots.empty() || MayBeReplaced(survey, *node, *primary))
      return nullptr;
    if (node->lacks_sync_mode() && IsAheadOf(*node, survey.wanted().snapshot))
      ahead.push_back(node);
  }
  return MostAdvanced(ahead);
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
  Step done = {Step::Kind::kDone, "there is nothing to hand over"};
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
