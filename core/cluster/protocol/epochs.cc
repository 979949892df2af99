#include "core/cluster/protocol/epochs.h"

#include <algorithm>

#include "core/cluster/protocol/elections/election.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/epoch_request.h"
#include "core/cluster/protocol/roles.h"
#include "core/cluster/protocol/saves.h"
#include "core/cluster/protocol/slot_ownership.h"

namespace gossamer {
namespace {

void SetCurrentEpoch(Turn& t, Epoch epoch) {
  t.s.current_epoch = epoch;
  t.s.leases.epoch_changed = t.ms;
  t.Event({.type = EventType::kCurrentEpochChanged, .epoch = epoch});
}

bool ClaimsMySlots(const State& s, const Header& header) {
  SlotSet both = s.peers.facts(s.myself).slots->set();
  both &= header.slots->set();
  return !both.empty();
}

// Says whether it is this node that takes a new epoch, of two primaries that have the same. That
// one gets the slots that both claim. DEVIATION: the releases always ask the names, so a primary
// that was replaced before anybody heard of its last epoch may undo what its successor
// acknowledged.
bool EndsCollision(const State& s, NodeKey sender, const Header& header) {
  const bool guarded = s.rules.leases && header.Signals(signal_bit::kLeases) &&
                       !s.rules.bugs.Has(Bug::kReplacedWinsCollision);
  const bool rivals = guarded && s.SameShard(sender, s.myself);
  if (rivals && s.claim_ticket.value != 0) return false;
  const bool one_was_elected = s.won_my_epoch() != header.HasStatus(status_bit::kElected);
  if (guarded && one_was_elected && (rivals || ClaimsMySlots(s, header))) return s.won_my_epoch();
  const bool sender_serves = header.state == 0;
  if (rivals && s.health.ok != sender_serves) return s.health.ok;
  return s.peers.name(s.myself) < s.peers.name(sender);
}

// A replaced primary may keep slots that its successor did not know of. A node that saw its next
// epoch before the successor's claim would take the successor for the replaced one.
void ForwardSuccessorsClaim(Turn& t) {
  const State& s = t.s;
  const NodeKey successor = s.rules.leases && s.i_am_voting() ? MySuccessor(s) : kNoKey;
  if (!successor.valid()) return;
  for (const NodeKey node : s.peers.order()) {
    if (node != s.myself && node != successor && !s.peers.Has(node, flag::kHandshake))
      SendUpdate(t, node, successor);
  }
}

}  // namespace

bool SkipEpoch(Turn& t) {
  if (t.s.current_epoch.value == UINT64_MAX) return false;
  SetCurrentEpoch(t, {t.s.current_epoch.value + 1});
  t.Todo(todo::kSaveFsync);
  return true;
}

bool TakeNextEpoch(Turn& t) {
  ForwardSuccessorsClaim(t);
  if (!SkipEpoch(t)) return false;
  SetConfigEpoch(t, t.s.myself, t.s.current_epoch);
  if (t.s.rules.bump_broadcasts) t.Todo(todo::kBroadcastPong);
  return true;
}

Ticket BatchTicket(Turn& t) {
  t.Todo(todo::kSaveFsync);
  if (t.s.saves_in_background()) return {};
  if (t.s.vote_ticket.value == 0) t.s.vote_ticket = {++t.s.tickets};
  return t.s.vote_ticket;
}

void SaveClaim(Turn& t) {
  if (t.s.rules.bugs.Has(Bug::kClaimsBeforeDisk)) return;
  if (t.s.claim_ticket.value == 0) t.s.claim_since = t.ms;
  t.s.claim_ticket = BatchTicket(t);
}

void SetConfigEpoch(Turn& t, NodeKey node, Epoch epoch) {
  if (node == t.s.myself) {
    SaveClaim(t);
    NoteNewEpoch(t, epoch);
  }
  t.s.peers.EditFacts(node, [epoch](PeerFacts* facts) { facts->config_epoch = epoch; });
  t.s.peers.NoteClaim(node);
  DropEarlierSupport(t.s, node);
  t.Event({.type = EventType::kConfigEpochChanged, .subject = node, .epoch = epoch});
}

Epoch MaxEpoch(const State& s) {
  Epoch max = s.current_epoch;
  for (const NodeKey node : s.peers.order()) {
    max = std::max(max, s.peers.facts(node).config_epoch);
  }
  return max;
}

bool HasHighestEpoch(const State& s) {
  const Epoch mine = s.peers.facts(s.myself).config_epoch;
  const auto ties = [&](NodeKey node) {
    return node != s.myself && s.peers.facts(node).config_epoch == mine;
  };
  return mine.value != 0 && mine == MaxEpoch(s) &&
         !(s.rules.bumps_overtake && std::ranges::any_of(s.peers.order(), ties));
}

bool BumpConfigEpoch(Turn& t) { return !HasHighestEpoch(t.s) && TakeNextEpoch(t); }

bool OvertakeEpochs(Turn& t) {
  const Epoch highest = MaxEpoch(t.s);
  if (t.s.rules.bumps_overtake && highest > t.s.current_epoch) SetCurrentEpoch(t, highest);
  return BumpConfigEpoch(t);
}

// DEVIATION: the releases take any epoch at once, so one damaged message lifts the whole cluster.
// If another message says nearly the same soon after, it is no accident, and a node that went on
// refusing would be cut off from a cluster that is up there. Half of the epochs stay out of reach
// of such jumps.
bool AcceptEpoch(Turn& t, NodeKey sender, Epoch claim) {
  constexpr uint64_t kHighestJump = uint64_t{1} << 63;
  State& s = t.s;
  const uint64_t lead = s.rules.max_epoch_lead;
  const uint64_t mine = s.current_epoch.value;
  if (lead == 0 || claim.value <= mine || claim.value - mine <= lead) return true;
  const auto [low, high] = std::minmax(s.far_epoch, claim);
  const bool again = t.ms - s.far_epoch_at <= s.timeout_ms() && high.value - low.value <= lead &&
                     claim.value < kHighestJump;
  s.far_epoch = claim;
  s.far_epoch_at = t.ms;
  if (again) return true;
  ++t.s.stats.epochs_refused;
  t.Event({.type = EventType::kEpochRefused, .subject = sender, .epoch = claim});
  return false;
}

bool LearnEpochs(Turn& t, NodeKey sender, const Header& header) {
  if (!AcceptEpoch(t, sender, std::max(header.current_epoch, header.config_epoch))) return false;
  if (header.current_epoch > t.s.current_epoch) SetCurrentEpoch(t, header.current_epoch);
  const bool claims_primary = !header.replicaof.valid();
  if (!claims_primary || header.config_epoch <= t.s.peers.facts(sender).config_epoch) return true;
  SetConfigEpoch(t, sender, header.config_epoch);
  ForgetOldFail(t, sender);
  t.Todo(todo::kSaveFsync);
  NoteNewerClaim(t, sender, header.config_epoch);
  return true;
}

void ResolveCollision(Turn& t, NodeKey sender, const Header& header) {
  if (!t.s.i_am_primary() || !t.s.peers.IsPrimary(sender)) return;
  const Epoch mine = t.s.peers.facts(t.s.myself).config_epoch;
  if (header.config_epoch != mine || t.s.peers.facts(sender).config_epoch != mine) return;
  if (!EndsCollision(t.s, sender, header)) return;
  // Voters grant neither of two members of a shard a lease until their collision has ended.
  if (!t.s.leases.needed || t.s.SameShard(sender, t.s.myself) || MayTakeEpoch(t)) {
    return EndCollision(t, sender);
  }
  RequestEpoch(t).collision = sender;
}

void EndCollision(Turn& t, NodeKey other) {
  const State& s = t.s;
  const Epoch mine = s.peers.facts(s.myself).config_epoch;
  if (!s.peers.IsPrimary(other) || s.peers.facts(other).config_epoch != mine) return;
  if (s.rules.bugs.Has(Bug::kEpochsMayCollide)) return;
  if (s.rules.leases && s.won_my_epoch() && s.SameShard(other, s.myself) &&
      mine < s.current_epoch) {
    // A third member may have won one of the later epochs. It would win a tie, and must not be
    // overtaken.
    SetConfigEpoch(t, s.myself, {mine.value + 1});
    t.Todo(todo::kSaveFsync | todo::kBroadcastPong);
  } else if (!TakeNextEpoch(t)) {
    return;
  }
  t.Event(
      {.type = EventType::kEpochCollision, .subject = other, .epoch = s.peers.NodeEpoch(s.myself)});
}

}  // namespace gossamer
