#include "core/cluster/protocol/saves.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/cluster/protocol/elections/election.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/elections/manual_failover.h"
#include "core/cluster/protocol/epoch_request.h"
#include "core/cluster/protocol/epochs.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/roles.h"
#include "core/cluster/protocol/slot_ownership.h"

namespace gossamer {
namespace {

using ClaimKind = UnsavedClaim::Kind;

// A replica that has recovered is asked to take over within so many node timeouts.
constexpr int64_t kLongestBackoffTimeouts = 4;

// A term of synchronous replication is on disk elsewhere, and excludes every other writer.
bool TracksClaims(const State& s) { return s.rules.claims_need_disk && !s.holds_sync_term(); }

void AddUnsavedClaim(Turn& t, ClaimKind kind, const SlotSet& slots, NodeKey former_owner) {
  Saves& saves = t.s.saves;
  ++saves.claims_version;
  // An operator may assign thousands of slots, one by one, while the disk is stalled.
  constexpr size_t kClaimsApart = 64;
  const bool may_merge = kind == ClaimKind::kAssigned || kind == ClaimKind::kOpened;
  if (saves.claims.size() >= kClaimsApart && may_merge) {
    // Migrations alternate between the two kinds, so the last claim may be of the other one.
    const auto last =
        std::ranges::find(saves.claims.rbegin(), saves.claims.rend(), kind, &UnsavedClaim::kind);
    if (last != saves.claims.rend()) {
      last->slots |= slots;
      last->ticket = BatchTicket(t);
      return;
    }
  }
  saves.claims.push_back({kind, slots, former_owner, BatchTicket(t), t.ms});
}

// A dead predecessor accepts no writes that a late claim could undo, and the shard needs this node.
bool PredecessorLives(const State& s, const UnsavedClaim& claim) {
  const NodeKey node = claim.former_owner;
  return s.peers.Contains(node) && node != s.myself && s.peers.IsPrimary(node) &&
         s.SameShard(node, s.myself) && s.peers.HasInLink(node) &&
         s.peers.data_received_ms(node) > claim.since;
}

bool MustWithdraw(const State& s, const UnsavedClaim& claim) {
  if (!claim.overdue || s.rules.bugs.Has(Bug::kLateClaimStands)) return false;
  return claim.kind == ClaimKind::kImport ||
         (claim.kind == ClaimKind::kPromotion && s.i_am_primary() && PredecessorLives(s, claim));
}

// The messages that tell of a claim wait for the disk, and are dropped with their links.
void DropHeldMessages(Turn& t) {
  std::vector<LinkId> links;
  t.s.links.ForEach([&links](LinkId link, NodeKey) { links.push_back(link); });
  for (const LinkId link : links) FreeLink(t, link);
}

void WithdrawClaim(Turn& t, UnsavedClaim* claim) {
  State& s = t.s;
  const NodeKey former = claim->former_owner;
  const bool can_own = s.peers.Contains(former) && former != s.myself && s.peers.IsPrimary(former);
  SlotSet mine = claim->slots;
  mine &= s.peers.facts(s.myself).slots->set();
  t.Event({.type = EventType::kClaimWithdrawn,
           .subject = can_own ? former : kNoKey,
           .value = claim->slots.count()});
  can_own ? GiveSlots(t, mine, former) : UnassignSlots(t, mine);
  if (claim->kind == ClaimKind::kPromotion) {
    t.Mark(RarePath::kUnsavedPromotionWithdrawn);
    BecomeReplicaOf(t, former, /*close_slots=*/false, /*full_sync=*/false);
    claim->kind = ClaimKind::kAssigned;
    claim->slots = {};
  } else {
    t.Mark(RarePath::kUnsavedImportWithdrawn);
    claim->kind = ClaimKind::kWithdrawnImport;
  }
  DropHeldMessages(t);
  // The claim may still reach the disk, so the node stays silent until it has been overwritten.
  SaveClaim(t);
  claim->ticket = BatchTicket(t);
  ++s.saves.claims_version;
}

// Withdraws an epoch whose save has failed or stalls. The time allowed for the save doubles with
// each attempt, so that a disk that is always slow still gets an epoch saved.
void WithdrawEpochIfLate(Turn& t, const UnsavedClaim& claim) {
  constexpr uint8_t kMaxDoublings = 16;
  State& s = t.s;
  if (!s.i_am_voting() || s.peers.facts(s.myself).config_epoch <= claim.previous_epoch) return;
  const bool stalled = t.ms - claim.since > ClaimTimeoutMs(s) << s.saves.epochs_withdrawn;
  if ((!stalled && !CannotSave(s)) || s.rules.bugs.Has(Bug::kLateClaimStands)) return;
  if (s.saves.epochs_withdrawn < kMaxDoublings) ++s.saves.epochs_withdrawn;
  t.Mark(RarePath::kUnsavedEpochWithdrawn);
  t.Event({.type = EventType::kEpochWithdrawn, .epoch = claim.previous_epoch});
  DropHeldMessages(t);
  WithdrawEpoch(t, claim.previous_epoch);
}

void DropImportedKeys(Turn& t, SlotSet slots) {
  State& s = t.s;
  slots -= s.peers.facts(s.myself).slots->set();
  for (const auto& [slot, source] : s.slots.importing()) slots.reset(slot);
  if (!s.i_am_primary() || slots.empty()) return;
  t.out->Add(DropSlots{s.tables->pool.slot_sets().Intern(slots)});
}

void SettleClaims(Turn& t, Ticket saved) {
  Saves& saves = t.s.saves;
  if (t.s.claim_ticket.value == 0 && !HasWithdrawnEpoch(t.s)) saves.epochs_withdrawn = 0;
  // Slots that have waited for a withdrawn epoch wait for the next one.
  const auto is_saved = [&saves, saved](const UnsavedClaim& claim) {
    return claim.ticket <= saved &&
           (claim.kind != ClaimKind::kAssigned || saves.epochs_withdrawn == 0);
  };
  for (const UnsavedClaim& claim : saves.claims) {
    if (is_saved(claim) && claim.kind == ClaimKind::kWithdrawnImport)
      DropImportedKeys(t, claim.slots);
  }
  saves.claims_version += std::erase_if(saves.claims, is_saved);
}

void CheckClaims(Turn& t, Ticket failed) {
  State& s = t.s;
  if (!TracksClaims(s)) s.saves.claims_version += std::exchange(s.saves.claims, {}).size();
  for (UnsavedClaim& claim : s.saves.claims) {
    const bool overdue = claim.ticket <= failed || t.ms - claim.since > ClaimTimeoutMs(s);
    if (overdue && !std::exchange(claim.overdue, true)) ++s.saves.claims_version;
    if (MustWithdraw(s, claim)) WithdrawClaim(t, &claim);
    if (claim.kind == ClaimKind::kEpoch && claim.overdue) WithdrawEpochIfLate(t, claim);
  }
}

// False for Valkey and Redis. They set no fence in an election, and ignore an
// MFSTART from their primary.
bool HasCurrentRules(const State& s, NodeKey replica) {
  return s.peers.KnowsLeases(replica) && SupportsFences(s, replica);
}

// An attempt that fails pauses writes in vain, so the time until the next one doubles.
bool HandoverIsDue(const Turn& t) {
  const Saves& saves = t.s.saves;
  const bool fails = CannotSave(t.s);
  const MonoMs since = fails ? saves.failing_since : saves.pending_since;
  if (since == kLongAgo) return false;
  // A stall may end by itself. Valkey, which blocks while it saves, is replaced after as long.
  const int64_t patience_ms = fails ? t.s.timeout_ms() / 2 : t.s.timeout_ms();
  if (saves.handover_asked < since) return t.ms - since >= patience_ms;
  // Other nodes answer CLUSTERDOWN after each report, so this backoff has no upper limit. It starts
  // at 4 T, the interval at which a replica would retry its election if Valkey had exited instead.
  const int64_t report_backoff_ms =
      std::max(saves.failure_reported - since, kLongestBackoffTimeouts * t.s.timeout_ms());
  if (t.ms - saves.failure_reported < report_backoff_ms) return false;
  const int64_t backoff_ms =
      std::min(saves.handover_asked - since, kLongestBackoffTimeouts * t.s.timeout_ms());
  return t.ms - saves.handover_asked >= backoff_ms + t.s.options.manual_failover_timeout.ms();
}

// A primary that cannot save cannot vote, so the cluster tolerates one failure less. DEVIATION:
// Valkey exits, and is replaced after the node timeout.
void AskForHandover(Turn& t) {
  State& s = t.s;
  if (!s.rules.failing_disk_hands_over || !HandoverIsDue(t)) return;
  if (!s.i_am_voting() || s.data_check || s.manual_failover.active()) return;
  // A silent node is replaced anyway, and the replica has to win without this node's vote.
  if (s.claim_ticket.value != 0 || s.peers.voters().reachable <= s.quorum()) return;
  std::vector<NodeKey> replicas;
  s.peers.ForEachReplica(s.myself, [&](NodeKey replica) {
    const bool unfit = s.peers.Has(replica, flag::kPfail | flag::kFail | flag::kNoFailover);
    // A replica that gets a request checks its own link before any client is paused.
    const bool may_be_synced = HasCurrentRules(s, replica) || s.peers.repl_offset(replica) > 0;
    if (!unfit && may_be_synced && s.peers.HasOutLink(replica)) replicas.push_back(replica);
  });
  if (replicas.empty()) return;
  // Any of them may have a full disk too, so it must not always be the same one.
  std::ranges::sort(replicas, {}, [&s](NodeKey replica) { return s.peers.name(replica); });
  const NodeKey chosen = replicas[s.election_rng.Below(replicas.size())];
  t.Mark(RarePath::kHandoverForFailingDisk);
  s.saves.handover_asked = t.ms;
  t.Event({.type = EventType::kHandoverAsked, .subject = chosen});
  if (!HasCurrentRules(s, chosen)) return HandleMfStart(t, chosen);
  SendTo(t, chosen, MakeBare(t, MessageType::kMfStart, 0));
}

// For a replica that ignores the request, the primary pauses by itself, and reports its own failure
// once that replica has every write.
void HandOverByFailure(Turn& t) {
  State& s = t.s;
  const NodeKey replica = s.manual_failover.replica;
  const MonoMs asked = s.saves.handover_asked;
  if (!replica.valid() || HasCurrentRules(s, replica)) return;
  if (t.ms - asked >= ClaimTimeoutMs(s) || s.saves.failure_reported >= asked) return;
  if (s.peers.repl_offset(replica) != s.data.repl_offset) {
    return Probe(t, replica, signal_bit::kBrief);
  }
  s.saves.failure_reported = t.ms;
  ExtendPause(t, LongestFailMs(s));
  ReportMyselfFailed(t, replica);
}

// A target that withdraws its claim closes its links and stays silent. A partition ends a link too,
// but only by keepalive after a long silence, or when it heals, and then the claim follows.
bool HasWithdrawn(const Turn& t, NodeKey target) {
  constexpr int64_t kKeepaliveMs = 30000;
  const State& s = t.s;
  if (!s.peers.KnowsLeases(target) || s.peers.HasInLink(target)) return false;
  const MonoMs closed = s.peers.in_link_freed_ms(target);
  const int64_t silence_ms = closed - s.peers.data_received_ms(target);
  return silence_ms >= 0 && silence_ms < std::min(s.timeout_ms() * 3 / 2, kKeepaliveMs) &&
         t.ms - closed >= ClaimTimeoutMs(s);
}

}  // namespace

// The source of a migration pauses for two of these timeouts, and the target may use one before it
// claims. That leaves half of one for the disk and half for the network.
int64_t ClaimTimeoutMs(const State& s) { return s.options.manual_failover_timeout.ms() / 2; }

void NoteGainedSlots(Turn& t, const SlotSet& slots) {
  State& s = t.s;
  // The slots with which a node starts come from its disk.
  if (!TracksClaims(s) || s.next_cron == kLongAgo) return;
  SlotSet gained = slots;
  gained -= s.peers.facts(s.myself).slots->set();
  if (gained.empty()) return;
  NodeKey former;
  s.slots.ForEachOwner(gained, [&former](SlotRange, NodeKey owner) { former = owner; });
  const bool promoted = former.valid() && s.SameShard(former, s.myself) &&
                        s.peers.slot_count(s.myself) == 0 && s.claim_ticket == BatchTicket(t);
  AddUnsavedClaim(t, promoted ? ClaimKind::kPromotion : ClaimKind::kAssigned, gained, former);
}

void NoteOpenedSlot(Turn& t, Slot slot) {
  if (!TracksClaims(t.s) || !t.s.i_am_primary()) return;
  SlotSet one;
  one.set(slot);
  AddUnsavedClaim(t, ClaimKind::kOpened, one, kNoKey);
}

void NoteClosedSlot(Turn& t, Slot slot) {
  for (UnsavedClaim& claim : t.s.saves.claims) {
    if (claim.kind != ClaimKind::kOpened || !claim.slots.test(slot)) continue;
    claim.slots.reset(slot);
    ++t.s.saves.claims_version;
  }
}

const UnsavedClaim* UnsavedImport(const State& s, Slot slot) {
  if (!s.slots.importing().contains(slot) || s.rules.bugs.Has(Bug::kUnsavedClaimServes))
    return nullptr;
  const auto claim = std::ranges::find_if(
      s.saves.claims, [slot](const UnsavedClaim& one) { return one.slots.test(slot); });
  return claim == s.saves.claims.end() ? nullptr : &*claim;
}

void NoteNewEpoch(Turn& t, Epoch epoch) {
  const State& s = t.s;
  const Epoch previous = s.peers.facts(s.myself).config_epoch;
  // With two voters or fewer no node is elected without this node's vote.
  if (!TracksClaims(s) || !s.leases.needed || s.peers.voters().size <= 2 || epoch <= previous) {
    return;
  }
  bool fenced = VotesBind(s);
  s.peers.ForEachReplica(s.myself,
                         [&](NodeKey replica) { fenced = fenced && HasCurrentRules(s, replica); });
  if (fenced) return;
  AddUnsavedClaim(t, ClaimKind::kEpoch, {}, kNoKey);
  t.s.saves.claims.back().previous_epoch = previous;
}

void HoldSlotsUntilSaved(Turn& t) {
  const State& s = t.s;
  if (!TracksClaims(s)) return;
  AddUnsavedClaim(t, ClaimKind::kAssigned, s.peers.facts(s.myself).slots->set(), kNoKey);
}

void ImportSlots(Turn& t, const SlotSet& slots, NodeKey source) {
  GiveSlots(t, slots, t.s.myself);
  if (TracksClaims(t.s)) AddUnsavedClaim(t, ClaimKind::kImport, slots, source);
}

// A target that is merely unreachable may be serving the slots, and would lose those writes.
bool ShouldOutbid(const Turn& t, NodeKey target) {
  const State& s = t.s;
  if (s.rules.bugs.Has(Bug::kLateClaimStands)) return false;
  // An epoch that cannot be saved would silence this node, and become a late claim itself.
  if (CannotSave(s) || s.saves.IsStalled(t.ms, ClaimTimeoutMs(s))) return false;
  return s.i_am_voting() && (s.peers.Refuses(target) || HasWithdrawn(t, target));
}

void InquireAboutClaim(Turn& t, NodeKey target) {
  // The claim may have the next epoch. Skipping it also makes MayTakeEpoch wait for new answers.
  SkipEpoch(t);
  RequestEpoch(t);
  for (const NodeKey node : t.s.peers.order()) {
    if (t.s.SameShard(node, target)) Probe(t, node, 0);
  }
}

bool OutbidClaim(Turn& t, NodeKey target) {
  const State& s = t.s;
  if (!MayTakeEpoch(t)) {
    RequestEpoch(t);
    return false;
  }
  // A replica may be the only node that has the claim, and writes that the target made under it.
  const auto owes_answer = [&](NodeKey node) {
    return node != target && s.SameShard(node, target) && !s.peers.Refuses(node) &&
           (s.peers.PingPending(node) || !s.peers.HasInLink(node));
  };
  return std::ranges::none_of(s.peers.order(), owes_answer) && TakeNextEpoch(t);
}

MonoMs OwnFailEnd(const State& s) { return s.saves.failure_reported + LongestFailMs(s); }

bool IgnoresFailedSaves(const State& s) {
  return s.options.best_effort_saves && !s.rules.bugs.Has(Bug::kBestEffortIgnored);
}

bool CannotSave(const State& s) {
  return s.saves.failing_since != kLongAgo && !IgnoresFailedSaves(s);
}

void RequestSave(Turn& t, const Persist& persist) {
  if (t.s.saves.pending_since == kLongAgo) t.s.saves.pending_since = t.ms;
  t.out->Add(persist);
}

void HandleSaveEnd(Turn& t, Ticket ticket, bool ok) {
  State& s = t.s;
  Saves& saves = s.saves;
  if (ok) NoteRequestReleased(t);
  saves.pending_since = ticket.value < s.tickets ? t.ms : kLongAgo;
  if (ok) {
    saves.failing_since = saves.handover_asked = kLongAgo;
    saves.last_saved = t.ms;
  } else {
    if (saves.failing_since == kLongAgo) saves.failing_since = t.ms;
    t.Event({.type = EventType::kPersistFailed, .value = static_cast<int64_t>(ticket.value)});
    t.Todo(todo::kRetrySave);
  }
  if (CannotSave(s)) {
    if (s.claim_ticket.value != 0) t.Todo(todo::kFreeInLinks);
    return CheckClaims(t, ticket);
  }
  if (ticket >= s.claim_ticket) {
    if (s.claim_ticket.value != 0 && HasWithdrawnEpoch(s)) s.leases.epoch_request->since = t.ms;
    s.claim_ticket = {};
  }
  SettleClaims(t, ticket);
}

void WatchSaves(Turn& t) {
  CheckClaims(t, /*failed=*/{});
  HandOverByFailure(t);
  AskForHandover(t);
}

void HandleHandoverRequest(Turn& t) {
  const State& s = t.s;
  if (!s.rules.failing_disk_hands_over || s.options.replica_no_failover) return;
  if (CannotSave(s) || s.manual_failover.active() || !s.data.link_up) return;
  StartManualFailover(t, ManualFailoverMode::kDefault);
}

}  // namespace gossamer
