// The voter's side of an election.
#include <optional>

#include "core/cluster/protocol/data_check.h"
#include "core/cluster/protocol/elections/election.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/elections/nacks.h"
#include "core/cluster/protocol/elections/parallel_elections.h"
#include "core/cluster/protocol/epochs.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/grants.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/slot_ownership.h"

namespace gossamer {
namespace {

bool IsReelection(const State& s, const Header& request) {
  return s.rules.leases && s.rules.binding_votes && !request.replicaof.valid() &&
         request.HasStatus(status_bit::kCandidate);
}

MessageRef MakeVote(Turn& t, NodeKey candidate, const Header& request) {
  Message* vote = t.s.tables->pool.Make(MessageType::kAuthAck);
  FillHeader(t, &vote->header);
  vote->header.current_epoch = request.current_epoch;
  if (IsReelection(t.s, request)) {
    VoteAgainst(t, candidate, request, &vote->header);
  } else if (t.s.rules.leases && request.Signals(signal_bit::kAutomatic | signal_bit::kPlanned)) {
    VoteAgainst(t, t.s.peers.facts(candidate).replicaof, request, &vote->header);
  }
  AttachFences(t.s, request, &vote->header);
  return t.s.tables->pool.Seal(vote);
}

// Sends the vote back on the candidate's own link if there is no other. DEVIATION: the releases
// lose it then, and with it the voter's word in this epoch.
bool SendVote(Turn& t, NodeKey candidate, const MessageRef& vote, Ticket ticket) {
  State& s = t.s;
  if (SendTo(t, candidate, vote, ticket)) return true;
  if (!s.rules.votes_find_links || !s.peers.HasInLink(candidate)) return false;
  t.Mark(RarePath::kVoteOnInboundLink);
  SendOn(t, s.peers.in_link(candidate), vote, ticket);
  return true;
}

void Refuse(Turn& t, NodeKey candidate, const Header& header, VoteRefusal reason) {
  t.Event({.type = EventType::kVoteRefused,
           .subject = candidate,
           .epoch = header.current_epoch,
           .value = static_cast<int64_t>(reason)});
}

// The ticket for which the vote of this batch must wait.
Ticket VoteTicket(Turn& t) {
  if (!t.s.rules.bugs.Has(Bug::kVoteBeforeSave)) return BatchTicket(t);
  t.Todo(todo::kSave);
  return {};
}

// Null for a replica whose primary has failed or that forces the vote, and for a re-election.
std::optional<VoteRefusal> NotEntitled(const State& s, NodeKey candidate, const Header& header) {
  if (IsReelection(s, header)) {
    if (!s.peers.IsVoting(candidate)) return VoteRefusal::kStaleSlots;
    return std::nullopt;
  }
  const NodeKey primary = s.peers.facts(candidate).replicaof;
  if (s.peers.IsPrimary(candidate) || !primary.valid()) return VoteRefusal::kNotReplica;
  const bool force = (header.mflags[0] & mflag::kForceAck) != 0;
  if (!s.peers.Has(primary, flag::kFail) && !force && !AsksToTakeOver(s, candidate))
    return VoteRefusal::kPrimaryUp;
  return std::nullopt;
}

// Such a request says that the primary is FAIL. Often the candidate is the only one to have told
// that, and its word may have found no link.
void LearnMissedFail(Turn& t, NodeKey candidate, const Header& request) {
  const NodeKey primary = t.s.peers.facts(candidate).replicaof;
  if (!t.s.rules.suspicions_told || !request.Signals(signal_bit::kAutomatic) || !primary.valid())
    return;
  if (primary == request.replicaof && t.s.peers.Has(primary, flag::kPfail) && !WasStopped(t)) {
    t.Mark(RarePath::kFailLearnedFromVoteRequest);
    MarkFail(t, primary, candidate, 0);
  }
}

// Null when the vote may be given.
std::optional<VoteRefusal> Objection(Turn& t, NodeKey candidate, const Header& header) {
  State& s = t.s;
  if (s.rules.safe_to_join_votes && !s.health.safe_to_join) return VoteRefusal::kNotSafeToJoin;
  if (header.current_epoch < s.current_epoch && !MayVoteLate(s, candidate, header)) {
    return VoteRefusal::kOldEpoch;
  }
  if (s.last_vote_epoch == header.current_epoch && !s.rules.bugs.Has(Bug::kVoteTwice)) {
    return VoteRefusal::kAlreadyVoted;
  }
  if (const auto reason = NotEntitled(s, candidate, header)) return reason;
  const NodeKey primary = s.peers.facts(candidate).replicaof;
  if (s.rules.revote_lock && primary.valid() &&
      t.ms - s.peers.moment(primary, Moment::kVoted) < 2 * s.timeout_ms()) {
    return VoteRefusal::kRevoteLock;
  }
  return std::nullopt;
}

}  // namespace

void HandleVoteRequest(Turn& t, NodeKey candidate, const Header& header) {
  State& s = t.s;
  // A rival may split the votes so that none wins, and then no claim ends this node's election.
  if (header.current_epoch >= s.election.epoch && !NotEntitled(s, candidate, header)) PlanRetry(t);
  LearnMissedFail(t, candidate, header);
  if (!s.i_am_voting()) return;
  if (const std::optional<VoteRefusal> objection = Objection(t, candidate, header)) {
    Refuse(t, candidate, header, *objection);
    SendNack(t, candidate, header.current_epoch, *objection);
    return;
  }
  const NodeKey newer = NewerOwner(s, header.slots->set(), header.config_epoch);
  if (newer.valid()) {
    t.Mark(RarePath::kVoteRefusedForStaleSlots);
    Refuse(t, candidate, header, VoteRefusal::kStaleSlots);
    if (s.rules.update_refused_candidate) SendUpdate(t, candidate, newer);
    SendNack(t, candidate, header.current_epoch, VoteRefusal::kStaleSlots);
    // It may be this node that is behind: it is not notified when an owner gives a slot away.
    if (s.rules.heirs_learn_slots && newer != s.myself) Probe(t, newer, signal_bit::kBrief);
    return;
  }
  if (const NodeKey primary = s.peers.facts(candidate).replicaof; primary.valid()) {
    if (s.rules.revote_lock) s.peers.SetMoment(primary, Moment::kVoted, t.ms);
    TellOfMissedSlots(t, candidate, header);
  }
  LogVote(s, candidate, header.current_epoch);
  const Ticket ticket = VoteTicket(t);
  if (!SendVote(t, candidate, MakeVote(t, candidate, header), ticket)) {
    Refuse(t, candidate, header, VoteRefusal::kNoLink);
    return;
  }
  t.Event({.type = EventType::kVoteGranted, .subject = candidate, .epoch = header.current_epoch});
}

}  // namespace gossamer
