#include "core/cluster/protocol/epoch_request.h"

#include <algorithm>
#include <utility>

#include "core/cluster/protocol/cron.h"
#include "core/cluster/protocol/elections/candidacy.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/epochs.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/recent_imports.h"
#include "core/cluster/protocol/roles.h"

namespace gossamer {
namespace {

// A node that is cut off has lost its lease or suspects a majority after so many timeouts.
constexpr int64_t kTimeoutsToSpread = 2;

bool QuorumGrantedInCurrentEpoch(Turn& t) {
  const State& s = t.s;
  const auto granted = std::ranges::count_if(s.leases.grantors, [&](const auto& entry) {
    const auto& [key, grantor] = entry;
    return s.peers.IsVoting({key}) && grantor.confirmed_epoch == s.current_epoch &&
           t.ms - grantor.confirmed < LeaseMs(s);
  });
  return static_cast<size_t>(granted) >= GrantsForQuorum(t);
}

bool CurrentEpochHasSpread(const Turn& t) {
  const State& s = t.s;
  const MonoMs since = std::max(s.leases.epoch_changed, s.restarted);
  return t.ms - since > kTimeoutsToSpread * LeaseMs(s) && HoldsLease(s, t.ms) &&
         s.peers.voters().reachable >= s.quorum();
}

// True when the node has lost its other slots while it waited for an epoch for its imports. Voters
// then grant it nothing, as with a node that gets its first slots.
bool HasOnlyImports(const State& s) {
  SlotSet others = s.peers.facts(s.myself).slots->set();
  others -= SlotsAwaitingEpoch(s);
  return s.i_am_voting() && others.empty();
}

bool HasImports(const State& s) { return !SlotsAwaitingEpoch(s).empty(); }

// A voter that knows of a successor sends an UPDATE right after its answer. Grants are not needed,
// as the voters may not know of any slot of this node yet.
bool MayReplaceWithdrawnEpoch(Turn& t, EpochRequest* request) {
  const State& s = t.s;
  const bool fenced = IsFenced(s, s.myself) && !HasOnlyImports(s);
  if (s.claim_ticket.value != 0 || fenced ||
      CountResponsiveVoters(t, request->since) < s.peers.voters().size / 2) {
    request->not_before = kLongAgo;
    return false;
  }
  if (request->not_before != kLongAgo) return true;
  // The successor of a source is only heard of by its own heartbeat.
  request->not_before = t.ms + (HasImports(s) ? LeaseMs(s) / 2 : 2 * kCronPeriodMs);
  return false;
}

bool IsLate(const Turn& t, const EpochRequest& request) {
  return t.ms - request.since > LeaseMs(t.s) / 2;
}

bool MayTakeRequestedEpoch(Turn& t, EpochRequest* request) {
  const bool late = IsLate(t, *request);
  if (!MayTakeEpoch(t) && !(late && HasOnlyImports(t.s))) return false;
  if (!late || request->not_before != kLongAgo || !HasImports(t.s)) return true;
  // This node was cut off, and a source may have a successor by now, whose claim must come first.
  request->not_before = t.ms + LeaseMs(t.s) / 2;
  return false;
}

}  // namespace

bool MayTakeEpoch(Turn& t) {
  const State& s = t.s;
  if ((s.i_am_voting() && IsFenced(s, s.myself)) || HasWithdrawnEpoch(s)) return false;
  // With two voters or fewer no node is elected without this node's vote.
  if (!s.rules.leases || !s.i_am_voting() || s.peers.voters().size <= 2) return true;
  if (s.rules.bugs.Has(Bug::kEpochsInMinority)) return true;
  return CurrentEpochHasSpread(t) || QuorumGrantedInCurrentEpoch(t);
}

EpochRequest& RequestEpoch(Turn& t) {
  std::optional<EpochRequest>& request = t.s.leases.epoch_request;
  if (!request) {
    request = EpochRequest{.since = t.ms, .epoch = t.s.current_epoch};
    t.Todo(todo::kAskForLease);
  }
  return *request;
}

void ClaimImportedSlots(Turn& t, const SlotSet& slots, NodeKey source) {
  State& s = t.s;
  NoteImport(t, slots, source);
  const bool waits = s.leases.epoch_request && s.leases.epoch_request->bump;
  // Voters grant nothing to a primary whose only slots are still another node's in their tables.
  const bool first_slots = s.peers.slot_count(s.myself) == slots.count();
  if (!waits && (first_slots || HasHighestEpoch(s) || MayTakeEpoch(t))) {
    BumpConfigEpoch(t);
    return ProbeImportSources(t);
  }
  EpochRequest& request = RequestEpoch(t);
  if (!waits) {
    request = {
        .since = t.ms, .epoch = s.current_epoch, .bump = true, .collision = request.collision};
    SaveClaim(t);
  }
  StopAwaitingEpoch(s, slots);
  ImportFrom(s, source).awaiting_epoch |= slots;
}

void WithdrawEpoch(Turn& t, Epoch previous) {
  EpochRequest& request = RequestEpoch(t);
  request.bump = true;
  request.withdrawn = t.s.peers.facts(t.s.myself).config_epoch;
  request.not_before = kLongAgo;
  for (RecentImport& one : t.s.leases.recent_imports) {
    SlotSet owned = t.s.peers.facts(t.s.myself).slots->set();
    owned &= one.slots;
    one.awaiting_epoch |= owned;
  }
  SetConfigEpoch(t, t.s.myself, previous);
}

void RestoreEpochRequest(Turn& t, const SavedLeases& saved) {
  if (!t.s.rules.leases || !t.s.i_am_primary()) return;
  RestoreImports(t, saved);
  if (saved.withdrawn_epoch.value == 0 && saved.imports.empty()) return;
  EpochRequest& request = RequestEpoch(t);
  request.bump = true;
  request.withdrawn = saved.withdrawn_epoch;
  // Like a node that was cut off, it first has to hear of any successor.
  if (!HasWithdrawnEpoch(t.s)) request.since = t.ms - LeaseMs(t.s);
}

bool HasWithdrawnEpoch(const State& s) {
  return s.leases.epoch_request && s.leases.epoch_request->withdrawn.value != 0;
}

void KeepImportedSlots(const State& s, NodeKey sender, Epoch epoch, SlotSet* slots) {
  const std::optional<EpochRequest>& request = s.leases.epoch_request;
  // An election in the majority may have used an epoch that this node has seen in a minority.
  if (!request || slots->empty() || s.SameShard(sender, s.myself)) return;
  if (epoch < request->withdrawn) {
    SlotSet kept = s.peers.facts(s.myself).slots->set();
    // The target has the keys, and cannot know of the epoch that it would have to beat.
    for (const auto& [slot, target] : s.slots.migrating()) {
      if (s.SameShard(sender, target)) kept.reset(slot);
    }
    kept -= SlotsAwaitingEpoch(s);
    *slots -= kept;
  }
  // A node that has been replaced may not have heard that the source gave the slot to another one.
  const bool replaced = HasOnlyImports(s);
  for (const RecentImport& one : s.leases.recent_imports) {
    const NodeKey source = one.source;
    const bool of_source = source.valid() && s.SameShard(sender, source);
    const bool replaces_source = of_source && epoch > s.peers.facts(source).config_epoch;
    const bool precedes_source = of_source && epoch < s.peers.facts(source).config_epoch;
    const bool beaten = source == sender || precedes_source ||
                        (epoch <= request->epoch && !replaces_source && !replaced);
    SlotSet owned = s.peers.facts(s.myself).slots->set();
    owned &= one.awaiting_epoch;
    if (beaten) *slots -= owned;
  }
}

SlotSetRef AdvertisedSlots(const State& s) {
  const SlotSetRef& mine = s.peers.facts(s.myself).slots;
  if (!s.leases.epoch_request || s.leases.recent_imports.empty()) return mine;
  SlotSet slots = mine->set();
  for (const RecentImport& one : s.leases.recent_imports) {
    if (one.source.valid() && s.peers.NodeEpoch(one.source) > s.peers.NodeEpoch(s.myself))
      slots -= one.awaiting_epoch;
  }
  return s.tables->pool.slot_sets().Intern(slots);
}

void TakeRequestedEpoch(Turn& t) {
  State& s = t.s;
  std::optional<EpochRequest>& waiting = s.leases.epoch_request;
  if (!waiting || t.ms < waiting->not_before) return;
  // A collision and an atomic migration ask again if they still need an epoch.
  if (!waiting->bump && IsLate(t, *waiting)) return waiting.reset();
  const bool withdrawn = HasWithdrawnEpoch(s);
  if (!(withdrawn ? MayReplaceWithdrawnEpoch : MayTakeRequestedEpoch)(t, &*waiting)) return;
  const EpochRequest request = *std::exchange(waiting, std::nullopt);
  const bool imports = HasImports(s);
  StopAwaitingEpoch(s, SlotSet::All());
  if (imports) LeaveSuccessorsShard(t);
  if (request.bump) BumpConfigEpoch(t);
  // A re-election may have made the bump unnecessary, but unsaved slots wait for a save.
  if (withdrawn) SaveClaim(t);
  if (imports) {
    t.Todo(todo::kSaveFsync);
    ProbeImportSources(t);
  }
  if (request.collision.valid()) EndCollision(t, request.collision);
}

}  // namespace gossamer
