#include "core/cluster/protocol/slot_ownership.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "core/cluster/protocol/elections/election.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/elections/parallel_elections.h"
#include "core/cluster/protocol/epoch_request.h"
#include "core/cluster/protocol/epochs.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/identity.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/recent_imports.h"
#include "core/cluster/protocol/roles.h"
#include "core/cluster/protocol/saves.h"

namespace gossamer {
namespace {

void SetSlotsOf(Turn& t, NodeKey node, const SlotSet& slots) {
  State& s = t.s;
  const bool had_none = s.peers.slot_count(node) == 0;
  SlotSetRef shared = s.tables->pool.slot_sets().Intern(slots);
  s.peers.EditFacts(node, [&shared](PeerFacts* facts) { facts->slots = shared; });
  if (!had_none || shared->count() == 0) return;
  if (node == s.myself) RestartVoteLog(s);
  // A primary's first slot makes it a target of replica migration, if the cluster uses replicas at
  // all.
  for (const NodeKey other : s.peers.order()) {
    if (s.peers.IsReplica(other) && s.peers.facts(other).replicaof.valid()) {
      s.peers.SetFlags(node, flag::kMigrateTo);
      return;
    }
  }
}

// Removes `slots` from the sets of their owners.
void TakeFromOwners(Turn& t, const SlotSet& slots, NodeKey except) {
  State& s = t.s;
  std::vector<NodeKey> losers;
  s.slots.ForEachOwner(slots, [&](SlotRange, NodeKey owner) {
    if (!owner.valid() || owner == except) return;
    if (std::find(losers.begin(), losers.end(), owner) == losers.end()) losers.push_back(owner);
  });
  for (const NodeKey owner : losers) {
    SlotSet left = s.peers.facts(owner).slots->set();
    left -= slots;
    SetSlotsOf(t, owner, left);
  }
}

// What UpdateSlots found out on its way.
struct ClaimResult {
  SlotSet gained;                   // slots that the sender takes over
  SlotSet dirty;                    // of those: mine, so far
  uint32_t moved_from_current = 0;  // of those: owned by me or my primary
  SlotSet taken_back;               // imports of mine that the source has given up
};

// Follows an open slot to its new owner. Within a shard that is a failover, which open slots
// survive. From another shard it is an operator's deed: the migration is over, whether or not the
// slot went where it was meant to go.
void FollowOpenSlot(Turn& t, Slot slot, NodeKey new_owner) {
  State& s = t.s;
  if (!s.SameShard(s.myself, new_owner)) s.slots.migrating().erase(slot);
  const auto import = s.slots.importing().find(slot);
  if (import == s.slots.importing().end()) return;
  if (s.SameShard(import->second, new_owner)) {
    import->second = new_owner;
  } else {
    s.slots.importing().erase(import);
  }
}

// Two members that take over without votes can choose the same epoch. If one of them dies before
// they have resolved the collision, only the term of synchronous replication can decide. The same
// holds for a replaced primary and the target of its last migration.
bool YieldsToTerm(const State& s, NodeKey owner, NodeKey holder, Epoch epoch) {
  return s.peers.facts(owner).config_epoch == epoch &&
         s.peers.Has(owner, flag::kPfail | flag::kFail) &&
         (s.SameShard(owner, holder) || VotersInShardOf(s, owner) > 1);
}

// A replica can be elected in the epoch that its primary has taken but not yet announced. The tie
// has to go to the replica, which has the newer writes. One that supports leases takes the next
// epoch itself; Valkey and Redis would leave it to the node IDs.
bool SucceedsMeInMyEpoch(const State& s, NodeKey sender, Epoch epoch) {
  return s.rules.leases && !s.rules.bugs.Has(Bug::kReplacedWinsCollision) &&
         !s.peers.KnowsLeases(sender) && s.i_am_primary() && !s.won_my_epoch() &&
         s.SameShard(sender, s.myself) && s.peers.facts(s.myself).config_epoch == epoch;
}

// What lets a claim win against an owner with the same epoch.
struct TieBreakers {
  bool holds_term = false;
  bool succeeds_me = false;
};

void CollectGains(Turn& t, NodeKey sender, Epoch epoch, const SlotSet& claimed, NodeKey current,
                  TieBreakers ties, ClaimResult* result) {
  State& s = t.s;
  const SlotSet& owned = s.peers.facts(sender).slots->set();
  SlotSet kept = claimed;
  kept &= owned;
  s.slots.RenewClaims(kept);
  SlotSet others = claimed;
  others -= owned;
  result->gained = others;
  result->gained &= s.slots.not_claiming();
  // See SYNCSLOTS YIELD. A sender with a lower epoch yields too, and nobody would keep the slots.
  if (const PeerFacts& own = s.peers.facts(s.myself); s.rules.leases && epoch < own.config_epoch)
    result->gained -= own.slots->set();
  s.slots.ForEachOwner(others, [&](SlotRange range, NodeKey owner) {
    const bool newer = !owner.valid() || s.peers.facts(owner).config_epoch < epoch ||
                       (ties.holds_term && YieldsToTerm(s, owner, sender, epoch)) ||
                       (ties.succeeds_me && owner == s.myself);
    if (newer || s.rules.bugs.Has(Bug::kOldClaimsWin)) return result->gained.SetRange(range);
    // DEVIATION: the releases let a replaced primary take the slots that its successor has given
    // away, until their new owner is heard. It would serve them with its old keys.
    if (!s.rules.leases || !s.SameShard(owner, sender) || s.peers.NodeEpoch(owner) == epoch) return;
    // The holder of the term is the successor, even if its predecessor has a higher epoch by now.
    if (ties.holds_term) return;
    SlotSet given_away;
    given_away.SetRange(range);
    result->gained -= given_away;
  });
  KeepImportedSlots(s, sender, epoch, &result->gained);
  s.slots.ForEachOwner(result->gained, [&](SlotRange range, NodeKey owner) {
    if (owner == s.myself) result->dirty.SetRange(range);
    if (owner.valid() && owner == current) result->moved_from_current += range.size();
  });
  if (s.slots.migrating().empty() && s.slots.importing().empty()) return;
  result->gained.ForEach([&](Slot slot) { FollowOpenSlot(t, slot, sender); });
}

// This covers promotions without binding votes, and elections in which this node did not vote.
void FenceReplacedOwner(State& s, NodeKey successor, Epoch epoch, const SlotSet& gained) {
  if (!s.rules.leases || !s.i_am_voting()) return;
  s.slots.ForEachOwner(gained, [&](SlotRange, NodeKey owner) {
    if (owner.valid() && s.SameShard(owner, successor)) AddFence(s, successor, epoch);
  });
}

// Collects slots that the sender no longer claims. Their owner stays until somebody else claims
// them.
void CollectLosses(Turn& t, NodeKey sender, Epoch epoch, const SlotSet& claimed,
                   ClaimResult* result) {
  State& s = t.s;
  SlotSet dropped = s.peers.facts(sender).slots->set();
  dropped -= claimed;
  if (!s.rules.bugs.Has(Bug::kGivenUpSlotsKept)) s.slots.StopClaims(dropped);
  for (auto& [slot, target] : s.slots.migrating()) {
    if (claimed.test(slot) || target == sender) continue;
    const bool behind = s.peers.facts(target).config_epoch < epoch || s.peers.IsReplica(target);
    if (!behind || !s.SameShard(target, sender)) continue;
    target = sender;
    t.Todo(todo::kSaveFsync);
  }
  if (!s.i_am_primary()) return;
  for (auto at = s.slots.importing().begin(); at != s.slots.importing().end();) {
    if (!(at->second == sender) || claimed.test(at->first)) {
      ++at;
      continue;
    }
    // DEVIATION: Valkey does not ask whether the sender ever had the slot.
    const NodeKey owner = s.slots.owner(at->first);
    const bool spared =
        s.rules.imports_spare_owners && !(owner == sender) && !s.slots.unclaimed(at->first);
    if (!(owner == s.myself) && !spared) result->taken_back.set(at->first);
    at = s.slots.importing().erase(at);
    t.Todo(todo::kSaveFsync);
  }
}

// A source that has given its last slot to this node follows it, and so sends no claim that lacks
// the slot. Its header shows the handover, which this node may have lost in a restart. DEVIATION:
// in the releases the slot stays without an owner.
void FinishImportsFromReplica(Turn& t, NodeKey sender, const Header& header) {
  State& s = t.s;
  if (header.replicaof != s.myself || s.slots.importing().empty()) return;
  if (!s.rules.leases || !s.i_am_primary()) return;
  SlotSet given;
  for (const auto& [slot, source] : s.slots.importing()) {
    const bool unowned = !s.slots.owner(slot).valid();
    if (source == sender && unowned && header.slots->set().test(slot)) given.set(slot);
  }
  if (given.empty()) return;
  given.ForEach([&s](Slot slot) { s.slots.importing().erase(slot); });
  GiveSlots(t, given, s.myself);
  ClaimImportedSlots(t, given, sender);
  t.Todo(todo::kSaveFsync | todo::kBroadcastPong);
}

// Says whether a node without slots that claims `epoch` was elected in this node's shard, which has
// no slots either.
bool LeadsMyEmptyShard(const State& s, NodeKey node, Epoch epoch) {
  return s.rules.empty_shards_fail_over && !(s.my_primary() == node) &&
         s.peers.slot_count(s.myself) == 0 && s.peers.NodeEpoch(s.myself) < epoch &&
         s.SameShard(node, s.myself);
}

// Has a node without slots asked whether it leads this node's shard, if it says so. Who led before
// may hear of it from others first, and then nothing that the leader says is new.
void NoteEmptyClaim(State& s, NodeKey sender, Epoch epoch) {
  if (!s.rules.empty_claims_wait || s.peers.slot_count(sender) != 0) return;
  if (s.empty_claim.node == sender || !LeadsMyEmptyShard(s, sender, epoch)) return;
  s.empty_claim = {.node = sender};
}

// Redis frees the slots of a primary that says that it is a replica, and is down until the claim of
// the successor arrives. So an UPDATE goes ahead of the new role on the same link.
void AnnounceSuccessor(Turn& t, NodeKey successor) {
  const State& s = t.s;
  if (!s.rules.leases || !s.i_am_primary()) return;
  for (const NodeKey node : s.peers.order()) {
    const bool informed = node == s.myself || node == successor || s.peers.KnowsLeases(node);
    if (!informed && !s.peers.Has(node, flag::kHandshake)) SendUpdate(t, node, successor);
  }
}

// Follows the owner of this node's shard, whose data is of the same history, and tells everybody.
void FollowInMyShard(Turn& t, NodeKey owner) {
  AnnounceSuccessor(t, owner);
  BecomeReplicaOf(t, owner, /*close_slots=*/false, /*full_sync=*/false);
  t.Todo(todo::kSaveFsync | todo::kUpdateState | todo::kBroadcastPong);
}

// A replica that has missed the first slots of its shard takes over without any, in a higher epoch.
// Their owner can prevail later, by a new epoch or by the term, while its claim stays the same.
void YieldToOwner(Turn& t, NodeKey sender, const Header& header) {
  const State& s = t.s;
  if (s.i_am_replica() || s.i_am_voting() || !s.rules.leases || s.rules.bugs.Has(Bug::kNoDemotion))
    return;
  const bool by_term = header.HasStatus(status_bit::kHoldsTerm) && !s.holds_sync_term();
  if (by_term && s.peers.IsVoting(sender) && s.SameShard(sender, s.myself))
    return FollowInMyShard(t, sender);
  FollowOwnerOfMyShard(t, sender);
}

// Returns true if this primary has become the replica of another member of its shard.
bool FollowSuccessor(Turn& t) {
  if (t.s.i_am_replica()) return false;
  for (const NodeKey node : t.s.peers.order()) FollowOwnerOfMyShard(t, node);
  return t.s.i_am_replica();
}

// Follows a sender that took all slots of this node or its primary, where the rules say so.
void FollowNewOwner(Turn& t, NodeKey sender, Epoch epoch, const SlotSetRef& claimed,
                    NodeKey current, const ClaimResult& result) {
  State& s = t.s;
  const bool same_shard = s.SameShard(sender, s.myself);
  bool new_primary = result.moved_from_current > 0;
  if (!new_primary && claimed->count() == 0 && LeadsMyEmptyShard(s, sender, epoch)) {
    if (s.rules.empty_claims_wait) {
      s.empty_claim = {.node = sender};
    } else {
      new_primary = true;
    }
  }
  if (s.i_am_primary() && s.rules.bugs.Has(Bug::kNoDemotion)) return;
  const bool emptied = current.valid() && s.peers.slot_count(current) == 0;
  const bool stays = s.rules.bugs.Has(Bug::kReplicaLeftBehind) && s.i_am_replica();
  // A successor may have taken the other slots first. Its claims will not be news again.
  const bool succeeded = new_primary && emptied && !same_shard && FollowSuccessor(t);
  if (new_primary && emptied && !succeeded && (same_shard || (MayChangeShard(s) && !stays))) {
    if (result.moved_from_current > 0) AnnounceSuccessor(t, sender);
    BecomeReplicaOf(t, sender, /*close_slots=*/!same_shard, /*full_sync=*/!same_shard);
    t.Todo(todo::kSaveFsync | todo::kUpdateState |
           (s.rules.bump_broadcasts ? todo::kBroadcastPong : 0));
    return;
  }
  FollowOwnerOfMyShard(t, sender);
  // Before shards had ids, this was the only place where a replica of a replica noticed that it was
  // one.
  if (!s.rules.extension_shard) LeaveSubReplica(t);
  if (result.dirty.empty()) return;
  if (s.rules.bugs.Has(Bug::kEmptiedKeepsKeys) && new_primary && emptied) return;
  t.out->Add(DropSlots{s.tables->pool.slot_sets().Intern(result.dirty)});
  t.Event({.type = EventType::kSlotsLost, .value = result.dirty.count()});
}

// Takes a voter's word on the slots of the primary that this node replaces, or has just replaced.
// Equal epochs do not tell whose knowledge is newer, so only slots count that another owner has
// given up. DEVIATION: in the releases they stay with the dead primary, and the cluster is down.
void LearnMissedSlots(Turn& t, const SlotUpdate& update) {
  State& s = t.s;
  const bool asking = s.election.request && update.node == s.my_primary();
  const bool elected =
      s.i_am_voting() && s.SameShard(update.node, s.myself) && s.peers.slot_count(update.node) == 0;
  if (!s.rules.heirs_learn_slots || !(asking || elected)) return;
  SlotSet missed = update.slots->set();
  missed &= s.slots.not_claiming();
  missed -= s.peers.facts(update.node).slots->set();
  if (missed.empty()) return;
  GiveSlots(t, missed, elected ? s.myself : update.node);
  t.Todo(todo::kSaveFsync | (elected ? todo::kBroadcastPong : 0));
}

void ApplyClaim(Turn& t, NodeKey sender, Epoch epoch, const SlotSetRef& claimed, TieBreakers ties) {
  State& s = t.s;
  if (sender == s.myself) return;
  const NodeKey current = s.i_am_primary() ? s.myself : s.my_primary();
  ClaimResult result;
  CollectLosses(t, sender, epoch, claimed->set(), &result);
  CollectGains(t, sender, epoch, claimed->set(), current, ties, &result);
  const uint32_t gained = result.gained.count();
  if (gained > 0) {
    if (const SlotSet reopened = ReopenImports(s, sender, result.gained); !reopened.empty()) {
      result.dirty -= reopened;
      // By following another node, this one would lose the keys.
      result.moved_from_current = 0;
      if (s.i_am_primary()) LeaveSuccessorsShard(t);
    }
    FenceReplacedOwner(s, sender, epoch, result.gained);
    AssignSlots(t, result.gained, sender);
    t.Event({.type = EventType::kSlotsChanged, .subject = sender, .epoch = epoch, .value = gained});
    t.Todo(todo::kSaveFsync | todo::kUpdateState);
  }
  if (!result.taken_back.empty()) {
    GiveSlots(t, result.taken_back, s.myself);
    ClaimImportedSlots(t, result.taken_back, sender);
  }
  FollowNewOwner(t, sender, epoch, claimed, current, result);
}

}  // namespace

void FollowOwnerOfMyShard(Turn& t, NodeKey owner) {
  State& s = t.s;
  const bool joins = s.rules.late_shard_joins && !s.rules.bugs.Has(Bug::kNoDemotion);
  if (!joins || !s.i_am_primary() || s.peers.slot_count(s.myself) > 0) return;
  if (!s.peers.IsVoting(owner) || !s.SameShard(owner, s.myself)) return;
  if (s.peers.NodeEpoch(owner) <= s.peers.NodeEpoch(s.myself)) return;
  FollowInMyShard(t, owner);
}

bool LeaveReplacedPrimary(Turn& t) {
  State& s = t.s;
  if (!s.rules.late_shard_joins || s.peers.slot_count(s.my_primary()) > 0) return false;
  const auto owner = std::ranges::find_if(s.peers.order(), [&s](NodeKey node) {
    return s.peers.IsVoting(node) && s.SameShard(node, s.myself);
  });
  if (owner == s.peers.order().end()) return false;
  FollowInMyShard(t, *owner);
  return true;
}

void FollowEmptyClaimant(Turn& t) {
  State& s = t.s;
  const NodeKey node = s.empty_claim.node;
  if (!node.valid()) return;
  if (s.peers.Contains(node) && s.peers.IsPrimary(node)) {
    if (s.peers.PingPending(node)) return;
    if (!std::exchange(s.empty_claim.asked, true)) return SendPing(t, node, MessageType::kPing);
  }
  s.empty_claim = {};
  if (!s.peers.Contains(node) || !s.peers.IsPrimary(node)) return;
  if (s.i_am_primary() && s.rules.bugs.Has(Bug::kNoDemotion)) return;
  const NodeKey current = s.i_am_primary() ? s.myself : s.my_primary();
  const bool empty =
      s.peers.slot_count(node) == 0 && current.valid() && s.peers.slot_count(current) == 0;
  if (!empty || !LeadsMyEmptyShard(s, node, s.peers.NodeEpoch(node))) return;
  BecomeReplicaOf(t, node, /*close_slots=*/false, /*full_sync=*/false);
  t.Todo(todo::kSaveFsync | todo::kUpdateState |
         (s.rules.bump_broadcasts ? todo::kBroadcastPong : 0));
}

void AssignSlots(Turn& t, const SlotSet& slots, NodeKey owner) {
  State& s = t.s;
  if (owner == s.myself) NoteGainedSlots(t, slots);
  TakeFromOwners(t, slots, owner);
  s.slots.Assign(slots, owner);
  SlotSet all = s.peers.facts(owner).slots->set();
  all |= slots;
  SetSlotsOf(t, owner, all);
  t.Todo(todo::kUpdateState);
}

void GiveSlots(Turn& t, const SlotSet& slots, NodeKey owner) {
  uint32_t gained = 0;
  slots.ForEach([&](Slot slot) { gained += t.s.slots.owner(slot) == owner ? 0 : 1; });
  AssignSlots(t, slots, owner);
  if (gained == 0) return;
  t.Event({.type = EventType::kSlotsChanged,
           .subject = owner,
           .epoch = t.s.peers.facts(owner).config_epoch,
           .value = gained});
}

void UnassignSlots(Turn& t, const SlotSet& slots) {
  TakeFromOwners(t, slots, kNoKey);
  t.s.slots.Assign(slots, kNoKey);
  t.Todo(todo::kUpdateState);
}

void FreeSlotsOf(Turn& t, NodeKey node) {
  const SlotSetRef slots = t.s.peers.facts(node).slots;
  if (slots->count() > 0) UnassignSlots(t, slots->set());
}

void CloseOpenSlots(Turn& t) {
  t.s.slots.migrating().clear();
  t.s.slots.importing().clear();
}

void UpdateSlots(Turn& t, NodeKey sender, Epoch epoch, const SlotSetRef& claimed, bool holds_term) {
  ApplyClaim(t, sender, epoch, claimed, {.holds_term = holds_term});
}

void ApplyClaimedSlots(Turn& t, NodeKey sender, const Header& header, bool was_replica) {
  State& s = t.s;
  if (header.replicaof.valid()) {
    if (s.rules.bugs.Has(Bug::kReplicaMovesSlots) && s.peers.Contains(header.replicaof)) {
      UpdateSlots(t, header.replicaof, header.config_epoch, header.slots);
    }
    return FinishImportsFromReplica(t, sender, header);
  }
  ExpireImports(t, sender, header.slots->set());
  const bool same = header.slots == s.peers.facts(sender).slots;
  // The sender may claim again what it gave up. DEVIATION: in the releases such a slot stays free
  // for anybody who claims it.
  if (same && s.rules.claims_renew) s.slots.RenewClaims(header.slots->set());
  if (same && !was_replica) {
    YieldToOwner(t, sender, header);
    return NoteEmptyClaim(s, sender, header.config_epoch);
  }
  ApplyClaim(t, sender, header.config_epoch, header.slots,
             {.holds_term = header.HasStatus(status_bit::kHoldsTerm),
              .succeeds_me = was_replica && SucceedsMeInMyEpoch(s, sender, header.config_epoch)});
  if (header.slots == s.peers.facts(sender).slots) return;
  // The sender claims a slot that somebody owns with a newer epoch: tell it about the first such
  // owner.
  SlotSet refused = header.slots->set();
  refused -= s.peers.facts(sender).slots->set();
  const NodeKey newer = NewerOwner(s, refused, header.config_epoch);
  if (newer.valid()) SendUpdate(t, sender, newer);
}

NodeKey NewerOwner(const State& s, SlotSet slots, Epoch epoch) {
  slots -= s.slots.not_claiming();
  NodeKey newer = kNoKey;
  s.slots.ForEachOwner(slots, [&](SlotRange, NodeKey owner) {
    if (!newer.valid() && owner.valid() && s.peers.facts(owner).config_epoch > epoch) newer = owner;
  });
  return newer;
}

void SendUpdate(Turn& t, NodeKey peer, NodeKey owner) {
  State& s = t.s;
  if (!s.peers.HasOutLink(peer) || s.rules.bugs.Has(Bug::kNoUpdate)) return;
  SlotUpdate update;
  update.node = owner;
  update.config_epoch = s.peers.facts(owner).config_epoch;
  SlotSet slots = s.peers.facts(owner).slots->set();
  slots -= s.slots.not_claiming();
  update.slots = s.tables->pool.slot_sets().Intern(slots);
  Message* message = s.tables->pool.Make(MessageType::kUpdate);
  FillHeader(t, &message->header);
  message->body = std::move(update);
  SendTo(t, peer, s.tables->pool.Seal(message));
}

void TellOfMissedSlots(Turn& t, NodeKey candidate, const Header& request) {
  const State& s = t.s;
  if (!s.rules.heirs_learn_slots) return;
  const NodeKey primary = s.peers.facts(candidate).replicaof;
  SlotSet missed = s.peers.facts(primary).slots->set();
  missed -= s.slots.not_claiming();
  missed -= request.slots->set();
  if (!missed.empty()) SendUpdate(t, candidate, primary);
}

void HandleUpdate(Turn& t, NodeKey sender, const SlotUpdate& update) {
  State& s = t.s;
  if (!s.peers.Contains(update.node) || AwaitsReadmission(s, update.node)) return;
  const Epoch known = s.peers.facts(update.node).config_epoch;
  if (known == update.config_epoch) {
    LearnMissedSlots(t, update);
    // A voter has refused this node for what is no news here, and is asking that owner now.
    if (s.rules.heirs_learn_slots && !s.SameShard(update.node, s.myself)) PlanRetry(t);
  }
  if (known >= update.config_epoch) return;
  // DEVIATION: the releases take my own epoch, and even my role, from an UPDATE.
  if (update.node == s.myself || !AcceptEpoch(t, sender, update.config_epoch)) return;
  // A new epoch of a primary that is silent says nothing against its FAIL.
  const bool still_dead = s.peers.IsVoting(update.node) && IsSilent(t, update.node);
  if (s.peers.IsReplica(update.node)) SetNodePrimary(t, update.node);
  SetConfigEpoch(t, update.node, update.config_epoch);
  if (!still_dead) ForgetOldFail(t, update.node);
  // The request that was refused for the old epoch can be made again.
  if (s.rules.heirs_learn_slots && s.election.request && update.node == s.my_primary()) {
    RestartElection(t);
  }
  NoteReportedClaim(t, update.node, update.config_epoch);
  t.Todo(todo::kSaveFsync);
  UpdateSlots(t, update.node, update.config_epoch, update.slots);
}

}  // namespace gossamer
