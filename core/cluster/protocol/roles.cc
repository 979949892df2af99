#include "core/cluster/protocol/roles.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/cluster/protocol/elections/election.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/elections/manual_failover.h"
#include "core/cluster/protocol/epochs.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/grants.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/replica_ring.h"
#include "core/cluster/protocol/slot_ownership.h"
#include "core/cluster/protocol/succession.h"
#include "core/cluster/protocol/survey.h"

namespace gossamer {
namespace {

// DEVIATION: the releases look one step up the chain of primaries. A bound keeps a cycle in a
// hostile table harmless.
constexpr int kMaxReplicaDepth = 8;

void ClearMigrateToIfAlone(State& s, NodeKey primary) {
  if (primary.valid() && s.peers.Contains(primary) && s.peers.ReplicaCount(primary) == 0) {
    s.peers.ClearFlags(primary, flag::kMigrateTo);
  }
}

// True if `node` replicates `top`, directly or through others.
bool Follows(const State& s, NodeKey node, NodeKey top) {
  for (int depth = 0; depth < kMaxReplicaDepth && node.valid() && node != top; ++depth)
    node = s.peers.facts(node).replicaof;
  return node == top;
}

// Makes `new_primary` a primary: others follow it, but it is a replica in the table, so this node
// missed a failover. SOURCE: core/cluster/PROTOCOL.md 10.1.
void SwapRoles(Turn& t, NodeKey old_primary, NodeKey new_primary, Epoch epoch) {
  State& s = t.s;
  SetNodePrimary(t, new_primary);
  const Epoch known = s.peers.facts(new_primary).config_epoch;
  const bool taken = s.rules.drop_stale_demotion ? known < epoch : !(known == epoch);
  if (taken) {
    SetConfigEpoch(t, new_primary, epoch);
    ForgetOldFail(t, new_primary);
    NoteReportedClaim(t, new_primary, epoch);
  }
  if (s.rules.swap_moves_slots) {
    const SlotSetRef moved = s.peers.facts(old_primary).slots;
    AssignSlots(t, moved->set(), new_primary);
    t.Event({.type = EventType::kSlotsChanged,
             .subject = new_primary,
             .epoch = epoch,
             .value = moved->count()});
    for (auto* open : {&s.slots.migrating(), &s.slots.importing()}) {
      for (auto& entry : *open) {
        if (entry.second == old_primary) entry.second = new_primary;
      }
    }
  }
}

// True when `sender`, a primary in the table, says that it follows `primary` of its shard, and what
// is known here is newer. SOURCE: core/cluster/PROTOCOL.md 10.1. DEVIATION: 9.1 ignores a former
// owner of slots that follows a primary of lower epoch for ever, and nobody votes for it.
bool IsStaleDemotion(const State& s, NodeKey sender, NodeKey primary, Epoch epoch, bool fresh) {
  const bool sender_newer = s.peers.NodeEpoch(sender) > epoch;
  if (!s.rules.drop_stale_demotion) return sender_newer;
  const bool believed = fresh && s.rules.answers_are_fresh;
  if (believed && MayCloseRing(s, sender, primary)) return false;
  return s.peers.NodeEpoch(primary) > epoch ||
         (s.rules.stale_if_sender_newer && sender_newer && !believed);
}

// Handles the claim of a primary in the table that it is a replica now. False when it is outdated.
bool ApplyDemotion(Turn& t, NodeKey sender, NodeKey primary, Epoch epoch, bool fresh) {
  State& s = t.s;
  const bool drops_slots = s.rules.bugs.Has(Bug::kOwnClaimDropsSlots);
  const auto ignore = [&] {
    t.Mark(RarePath::kStaleDemotionIgnored);
    t.Event({.type = EventType::kStaleIgnored, .subject = sender, .epoch = epoch});
    return false;
  };
  if (primary.valid() && s.SameShard(primary, sender) && !drops_slots) {
    const bool stale = IsStaleDemotion(s, sender, primary, epoch, fresh);
    if (stale && (s.rules.drop_stale_demotion || s.rules.drop_older_demotion)) return ignore();
    // Who has missed two failovers still has the winner of the second as a primary without slots.
    // DEVIATION: the releases from 8.1 on leave the slots with the sender, which is a replica.
    const bool back = s.rules.swaps_add_up && s.peers.slot_count(primary) == 0 &&
                      s.peers.NodeEpoch(primary) < epoch;
    // Since 9.0, a replica whose nodes.conf predates its promotion takes its role back here.
    if (s.rules.promoted_by_demotion && !stale && primary == s.myself && sender == s.my_primary())
      PromoteMyself(t, epoch);
    // DEVIATION: under other rules, no message changes this node's own role here. Releases before
    // 9.0 would make it a primary.
    const bool news = !(primary == s.myself) && !stale && !MayCloseRing(s, sender, primary) &&
                      (s.peers.IsReplica(primary) || back || !s.rules.drop_stale_demotion);
    if (news) SwapRoles(t, sender, primary, epoch);
  } else {
    // A message from before the sender's election names its predecessor, which may have left the
    // shard since. DEVIATION: the releases accept such a message.
    const bool outdated = s.peers.slot_count(sender) != 0 && s.peers.NodeEpoch(sender) > epoch;
    if (outdated && !fresh && s.rules.answers_are_fresh && !drops_slots) return ignore();
    FreeSlotsOf(t, sender);
  }
  const uint16_t kept =
      s.peers.flags(sender) & static_cast<uint16_t>(~(flag::kPrimary | flag::kMigrateTo));
  s.peers.ReplaceFlags(sender, kept | flag::kReplica);
  NoteDemotion(t, sender);
  t.Todo(todo::kSaveFsync | todo::kUpdateState);
  return true;
}

// The repair would hide the planted bug.
bool RepairsLostPromotions(const State& s) {
  return s.rules.rings_heal && !s.rules.bugs.Has(Bug::kClaimsBeforeDisk);
}

bool NamesSlotsOf(const State& s, const Header& header, NodeKey owner) {
  SlotSet both = s.peers.facts(owner).slots->set();
  both &= header.slots->set();
  return !both.empty();
}

// True if `sender` attributes its own slots to its predecessor, as it does after starting from a
// nodes.conf that predates its promotion. It must stay their owner until it is replaced.
bool SenderLostPromotion(const State& s, NodeKey sender, NodeKey primary, const Header& header) {
  return RepairsLostPromotions(s) && primary.valid() && s.peers.IsVoting(sender) &&
         s.SameShard(sender, primary) && header.config_epoch < s.peers.NodeEpoch(sender) &&
         NamesSlotsOf(s, header, sender);
}

// True if the sender follows this replica as the shard's owner, in an epoch that it does not know.
bool RevealsLostPromotion(const State& s, const Header& header) {
  return RepairsLostPromotions(s) && header.replicaof == s.myself && s.my_primary().valid() &&
         header.config_epoch > s.peers.facts(s.myself).config_epoch &&
         header.config_epoch > s.peers.NodeEpoch(s.myself) &&
         NamesSlotsOf(s, header, s.my_primary());
}

// This node's data may be as old as its file, and then one of its replicas has to take over. If
// none is ahead, it resumes its role: they may have restarted too, and could not be elected.
void RepairLostPromotion(Turn& t, const Header& header) {
  State& s = t.s;
  // A process that has synced did not start from such a file.
  if (s.data.has_synced()) return BroadcastFail(t, s.myself);
  // A first full sync leaves a replica with data at offset 0.
  const bool has_data = (header.status & status_bit::kUnsynced) == 0;
  bool behind = has_data && (s.data.repl_offset == 0 || header.repl_offset > s.data.repl_offset);
  bool unheard = false;
  for (const NodeKey node : s.peers.order()) {
    if (node == s.myself || node == header.sender || !s.SameShard(node, s.myself)) continue;
    if (s.peers.Has(node, flag::kPfail | flag::kFail)) continue;
    behind = behind || s.peers.repl_offset(node) > s.data.repl_offset;
    unheard = unheard || s.peers.data_received_ms(node) <= s.restarted;
  }
  if (behind) return BroadcastFail(t, s.myself);
  if (unheard) return;
  t.Mark(RarePath::kLostPromotionResumed);
  s.leases.succession.reset();
  PromoteMyself(t, header.config_epoch);
  // A replica may have been elected meanwhile, so the first lease has to be granted.
  s.leases.end = kLongAgo;
  t.Todo(todo::kUpdateState);
}

}  // namespace

// DEVIATION: in the releases a primary with slots keeps the flag for 2 T, in which two nodes of a
// shard that both were FAIL replace each other again and again.
void ForgetOldFail(Turn& t, NodeKey claimant) {
  State& s = t.s;
  if (!s.rules.promotion_clears_fail || !s.peers.Has(claimant, flag::kFail)) return;
  s.peers.ClearFlags(claimant, flag::kFail);
  if (claimant == s.my_primary()) ClearMyPrimaryFail(s);
  t.Event({.type = EventType::kFailCleared, .subject = claimant});
  t.Todo(todo::kSave | todo::kUpdateState);
}

void LeaveSubReplica(Turn& t) {
  State& s = t.s;
  if (!s.i_am_replica() || !s.my_primary().valid()) return;
  NodeKey top = s.my_primary();
  for (int depth = 0; depth < kMaxReplicaDepth && s.peers.facts(top).replicaof.valid(); ++depth) {
    top = s.peers.facts(top).replicaof;
  }
  if (top == s.my_primary() || top == s.myself || s.peers.facts(top).replicaof.valid()) return;
  t.Mark(RarePath::kSubReplicaMoved);
  const bool same_shard = s.SameShard(top, s.myself);
  BecomeReplicaOf(t, top, /*close_slots=*/true, /*full_sync=*/!same_shard);
  t.Todo(todo::kSaveFsync | todo::kUpdateState | todo::kBroadcastPong);
}

bool MayChangeShard(const State& s) {
  return s.options.allow_replica_migration || s.rules.bugs.Has(Bug::kEmptiedReplicaMoves);
}

void StartOwnShard(Turn& t) {
  const ShardId shard = t.s.RandomShardId();
  t.s.peers.EditFacts(t.s.myself, [&shard](PeerFacts* facts) { facts->shard_id = shard; });
  t.s.extensions = nullptr;
}

NodeKey MySuccessor(const State& s) {
  const auto found = std::ranges::find_if(s.peers.order(), [&s](NodeKey node) {
    return s.peers.IsVoting(node) && s.SameShard(node, s.myself) &&
           s.peers.facts(node).config_epoch > s.peers.facts(s.myself).config_epoch;
  });
  return found == s.peers.order().end() ? kNoKey : *found;
}

void LeaveSuccessorsShard(Turn& t) {
  if (MySuccessor(t.s).valid()) StartOwnShard(t);
}

void ResolveDuplicateShardId(Turn& t) {
  State& s = t.s;
  if (!s.rules.leases || !s.i_am_voting() || s.data.sync_term != SyncTerm::kNone) return;
  if (s.rules.bugs.Has(Bug::kShardIdsAssumedUnique)) return;
  const MonoMs settled = std::max(s.leases.epoch_changed, s.restarted) + 2 * LeaseMs(s);
  if (t.ms < std::max(settled, s.leases.begin) || s.leases.epoch_request) return;
  // Valkey 8 cannot load a nodes.conf in which only a part of a shard has the new ID.
  const Survey& survey = CurrentSurvey(t);
  const auto votes = [&s](NodeKey node) { return s.peers.IsVoting(node); };
  if (!survey.all_know_leases || std::ranges::none_of(survey.heirs, votes)) return;
  // The lease shows that the slots are still this node's.
  if (!MySuccessor(s).valid() || !HoldsLease(s, t.ms) || IsFenced(s, s.myself)) return;
  StartOwnShard(t);
  RelinkReplicasOf(t, s.myself);
  t.Todo(todo::kBroadcastPong);
}

void RelinkReplicasOf(Turn& t, NodeKey primary) {
  State& s = t.s;
  for (int depth = 0; depth < kMaxReplicaDepth; ++depth) {
    for (const NodeKey node : s.peers.order()) {
      const NodeKey above = s.peers.facts(node).replicaof;
      if (!above.valid() || !s.SameShard(above, primary) || s.SameShard(node, primary)) continue;
      RelinkReplica(t, node, above);
      if (node == s.myself) s.extensions = nullptr;
    }
  }
  t.Todo(todo::kSaveFsync);
}

uint32_t VotersInShardOf(const State& s, NodeKey member) {
  return static_cast<uint32_t>(std::ranges::count_if(s.peers.order(), [&](NodeKey node) {
    return s.peers.IsVoting(node) && s.SameShard(node, member);
  }));
}

void ClearMyPrimaryFail(State& s) {
  if (s.rules.clear_my_primary_fail) s.peers.ClearFlags(s.myself, flag::kMyPrimaryFail);
}

void SetNodePrimary(Turn& t, NodeKey node) {
  State& s = t.s;
  if (s.peers.IsPrimary(node)) return;
  const NodeKey old = s.peers.facts(node).replicaof;
  if (old.valid()) {
    s.peers.EditFacts(node, [](PeerFacts* facts) { facts->replicaof = kNoKey; });
    ClearMigrateToIfAlone(s, old);
    if (!(node == s.myself)) s.peers.SetFlags(node, flag::kMigrateTo);
  }
  const uint16_t kept = s.peers.flags(node) & static_cast<uint16_t>(~flag::kReplica);
  s.peers.ReplaceFlags(node, kept | flag::kPrimary);
  t.Event({.type = EventType::kRoleChanged, .subject = node});
  t.Todo(todo::kSave | todo::kUpdateState);
}

void BecomeReplicaOf(Turn& t, NodeKey primary, bool close_slots, bool full_sync) {
  State& s = t.s;
  GOSSAMER_CHECK(!(primary == s.myself));
  FreeSlotsOf(t, s.myself);
  const NodeKey old = s.my_primary();
  const uint16_t kept =
      s.peers.flags(s.myself) & static_cast<uint16_t>(~(flag::kPrimary | flag::kMigrateTo));
  s.peers.ReplaceFlags(s.myself, kept | flag::kReplica);
  ClearMyPrimaryFail(s);
  if (close_slots) CloseOpenSlots(t);
  if (!s.SameShard(primary, s.myself)) s.leases.new_to_primary = s.rules.leases;
  RelinkReplica(t, s.myself, primary);
  // Releases before 9.2 set the flag only when a primary fails while this node follows it.
  if (s.rules.clear_my_primary_fail && s.peers.Has(primary, flag::kFail)) {
    s.peers.SetFlags(s.myself, flag::kMyPrimaryFail);
  }
  s.extensions = nullptr;
  t.out->Add(Replicate{primary, full_sync});
  ResetManualFailover(t);
  s.election.Drop();
  s.data_check.reset();
  DropLease(t);
  ForgetVoteAgainst(s, s.myself);
  s.leases.primary_lease_ms = 0;
  s.leases.primary_may_wait = true;
  // FORCE and TAKEOVER give a first lease that no voter counts as a grant.
  if (s.rules.leases) s.leases.granted_unasked = t.ms;
  t.Event({.type = EventType::kBecameReplica, .subject = primary, .other = old});
}

void RelinkReplica(Turn& t, NodeKey node, NodeKey primary) {
  State& s = t.s;
  const NodeKey old = s.peers.facts(node).replicaof;
  const ShardId shard = s.peers.facts(primary).shard_id;
  s.peers.EditFacts(node, [&](PeerFacts* facts) {
    facts->replicaof = primary;
    facts->shard_id = shard;
  });
  if (!(old == primary)) ClearMigrateToIfAlone(s, old);
  s.peers.SetFlags(primary, flag::kMigrateTo);
}

bool ApplyClaimedRole(Turn& t, NodeKey sender, const Header& header, bool fresh,
                      bool* was_replica) {
  State& s = t.s;
  *was_replica = s.peers.IsReplica(sender);
  if (!header.replicaof.valid()) {
    SetNodePrimary(t, sender);
    if (*was_replica) ForgetOldFail(t, sender);
    return true;
  }
  const NodeKey primary = s.peers.Contains(header.replicaof) && !(header.replicaof == sender)
                              ? header.replicaof
                              : kNoKey;
  if (RevealsLostPromotion(s, header)) {
    RepairLostPromotion(t, header);
    return false;
  }
  if (fresh && SenderLostPromotion(s, sender, primary, header)) {
    if (sender == s.my_primary() && primary == s.myself) NoteLostPromotion(t);
    if (sender == s.my_primary()) t.Mark(RarePath::kLostPromotionSeenByReplica);
    fresh = false;
  }
  if (!*was_replica && !ApplyDemotion(t, sender, primary, header.config_epoch, fresh)) return false;
  const bool moves = primary.valid() && !(s.peers.facts(sender).replicaof == primary) &&
                     !(s.rules.rings_refused && Follows(s, primary, sender));
  if (moves) RelinkReplica(t, sender, primary);
  if (moves || !*was_replica) {
    t.Event({.type = EventType::kRoleChanged, .subject = sender, .other = primary});
  }
  if (!moves) return true;
  t.Todo(todo::kSave);
  if (!s.rules.bugs.Has(Bug::kSubReplicaStays)) LeaveSubReplica(t);
  return true;
}

}  // namespace gossamer
