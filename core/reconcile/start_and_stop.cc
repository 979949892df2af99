#include <algorithm>

#include "core/reconcile/survey.h"

namespace gossamer::reconcile {
namespace {

// It outlasts a manual failover, which gives up after 5 s.
constexpr Duration kWritePause = Seconds(10);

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

// Says whether the primary has the data with which it started after its crash, and no others.
bool IsUnchanged(const Node& primary, int64_t crash_offset) {
  if (primary.Number("rdb_changes_since_last_save") != 0) return false;
  if (crash_offset == 0) return !primary.has_keys;
  // A save resets that count. Without one, the time of the last save is that of the start.
  const int64_t now_s = primary.Number("server_time_usec") / 1'000'000;
  const int64_t uptime_s = std::clamp<int64_t>(primary.Number("uptime_in_seconds"), 0, INT32_MAX);
  if (primary.Number("rdb_last_save_time") > now_s - uptime_s + 1) return false;
  // It may have restarted again. A primary's own history begins after the offset that it has
  // loaded.
  const int64_t first_own_offset = primary.Number("second_repl_offset");
  return first_own_offset > 0 && first_own_offset - 1 == crash_offset;
}

MaybeStep HandOver(const Survey& survey, const Node& self) {
  const bool has_time = !survey.wanted().is_last_attempt;
  std::vector<const Node*> replicas = survey.ReplicasOf(self.self.id);
  // A successor claims the slots that its own table gives to its primary.
  std::erase_if(replicas, [&](const Node* replica) {
    const Entry* const seen = replica->Find(self.self.id);
    return has_time && (seen == nullptr || seen->slots != self.self.slots);
  });
  const Node* const successor = survey.BestSuccessor(std::move(replicas));
  if (self.has_open_slots()) {
    // A primary without slots has no failover, and the replicas of Redis 7 inherit no open slot.
    if (has_time && successor != nullptr &&
        (!self.owns_slots() || successor->importing.size() != self.importing.size() ||
         successor->migrating.size() != self.migrating.size()))
      return CloseSlotOf(survey, self);
    if (!self.owns_slots() && !self.saves_at_shutdown())
      return Send(self, "will save the keys of its open slot", {"CONFIG", "SET", "save", "3600 1"});
  }
  if (!self.owns_slots() || self.Number("connected_slaves") == 0) return std::nullopt;
  return successor != nullptr ? FailOver(*successor) : Wait("no replica can take over");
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

// A replica that has restarted too is never elected, since it has not synced since. A synchronous
// shard decides by itself which copy is complete.
MaybeStep ReplaceUnloadablePrimary(const Survey& survey) {
  const Shard* const shard = survey.ShardOf(survey.wanted().self.host);
  if (shard == nullptr) return std::nullopt;
  std::vector<const Node*> copies;
  for (const Address& pod : *shard) {
    if (pod == survey.wanted().self) continue;
    const Node* const node = survey.At(pod);
    const Entry* const primary = node == nullptr ? nullptr : node->Find(node->self.primary);
    if (primary == nullptr || primary->hostname != survey.wanted().self.host || !primary->down ||
        primary->slots.empty() || MayBeReplaced(survey, *node, *primary))
      return std::nullopt;
    if (node->has_keys && !node->self.no_failover && node->Number("sync_enabled") == 0)
      copies.push_back(node);
  }
  return copies.empty() ? MaybeStep() : FailOver(*MostAdvanced(copies), "FORCE");
}

MaybeStep ProtectReplicas(const Survey& survey, const Node& primary) {
  const std::optional<int64_t>& crash_offset = survey.wanted().crash_offset;
  if (!crash_offset || !primary.owns_slots()) return std::nullopt;
  std::vector<const Node*> ahead = survey.ReplicasOf(primary.self.id);
  std::erase_if(ahead, [&](const Node* replica) {
    return !replica->has_keys || replica->Number("slave_repl_offset") <= *crash_offset ||
           replica->Field("master_replid") == primary.Field("master_replid");
  });
  if (const Node* replica = MostAdvanced(ahead)) {
    if (!IsUnchanged(primary, *crash_offset))
      return Wait(primary.address.Text() + " and its replica " + replica->address.Text() +
                  " may each have writes that the other lacks; delete the replica's volume claim "
                  "to keep the primary's data, or send the replica CLUSTER FAILOVER FORCE");
    // The pause ends by itself, since the primary learns of its successor only later.
    Step step = FailOver(*replica, "FORCE");
    Prepend({{primary.address, {"CLIENT", "PAUSE", std::to_string(kWritePause.ms()), "WRITE"}},
             {primary.address, {"INFO", "persistence"}, true, Command::Kind::kCheckNoWrites}},
            &step);
    return step;
  }
  for (const auto& [id, entry] : primary.table) {
    if (entry.primary == primary.self.id && survey.WithId(id) == nullptr &&
        survey.ReplacementOf(entry) == nullptr)
      return Wait("full syncs wait for " +
                  survey.NamedAddress(entry).value_or(entry.address).Text() +
                  ", which may have writes from before the crash");
  }
  return std::nullopt;
}

Step StepDown(const Survey& survey) {
  Step done = {Step::Kind::kDone, "there is nothing to hand over"};
  const Node* const self = survey.At(survey.wanted().self);
  if (self == nullptr) return done;
  MaybeStep step;
  if (!self->is_terminating() && self->fields.contains("replica-priority")) {
    step = Send(*self, "declines planned failovers",
                {"CONFIG", "SET", "replica-priority", kTerminatingPriority});
    // A job opens no further slot after that, so the next observation shows all of them.
    if (!survey.wanted().is_last_attempt) return *step;
  }
  Combine(HandOver(survey, *self), &step);
  return step.value_or(done);
}

}  // namespace gossamer::reconcile
