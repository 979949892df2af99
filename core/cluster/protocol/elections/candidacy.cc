#include "core/cluster/protocol/elections/candidacy.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "core/cluster/protocol/cron.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/lease.h"

namespace gossamer {
namespace {

constexpr int64_t kOverdueMs = 1000;
// Candidates that have withdrawn together return at random times within this period.
constexpr uint64_t kWithdrawalSpreadMs = 500;
// An election that another shard has begun shows its result within this time.
constexpr int64_t kElectionMs = 1000;

bool HasBindingVotes(const State& s) { return s.leases.succession && s.leases.succession->binding; }

// Returns the responsive replica whose fence voids the vote of `voter`, or kNoKey.
NodeKey LiveRival(const Turn& t, NodeKey voter) {
  const State& s = t.s;
  const std::optional<Fence> fence = FenceAgainst(s, voter, s.myself);
  const NodeKey rival = fence ? CandidateOf(s, *fence) : kNoKey;
  return rival.valid() && s.peers.IsReplica(rival) && IsResponsive(t, rival) ? rival : kNoKey;
}

bool ChecksHandovers(const State& s) {
  return s.rules.leases && s.rules.binding_votes && !HasVoterWithoutLeases(s);
}

// A provisional successor cannot use its shard's vote while a member is silent.
bool SilenceCostsVote(const State& s, NodeKey successor) {
  return s.peers.voters().size > 2 && !(VotesBind(s) && SupportsFences(s, successor));
}

bool IsEpochRecent(const Turn& t) { return t.ms - t.s.leases.epoch_changed < kElectionMs; }

// True in a planned failover whose successor will need grants from a quorum of other voters.
bool NeedsOtherVoters(const Turn& t) {
  const State& s = t.s;
  if (!s.manual_failover.active() || s.manual_failover.forced) return false;
  if (!ChecksHandovers(s) || !SilenceCostsVote(s, s.myself)) return false;
  return std::ranges::any_of(s.peers.order(), [&](NodeKey node) {
    return node != s.myself && node != s.my_primary() && s.SameShard(node, s.myself) &&
           !IsResponsive(t, node) && !s.peers.Refuses(node);
  });
}

bool RespondsSince(Turn& t, NodeKey node, MonoMs since) {
  if (since == kLongAgo) return IsResponsive(t, node);
  if (t.s.peers.data_received_ms(node) >= since) return !t.s.peers.Refuses(node);
  Probe(t, node, signal_bit::kBrief);
  return false;
}

}  // namespace

bool IsResponsive(const Turn& t, NodeKey node) {
  const PeerTable& peers = t.s.peers;
  if (!peers.HasOutLink(node) || peers.Refuses(node)) return false;
  return !peers.PingPending(node) || t.ms - peers.ping_sent_ms(node) <= kOverdueMs;
}

uint32_t CountResponsiveVoters(Turn& t, MonoMs since) {
  const State& s = t.s;
  since = std::max(since, t.ms - LeaseMs(s) / 2);
  uint32_t count = 0;
  for (const NodeKey node : s.peers.order()) {
    if (node != s.myself && s.peers.IsVoting(node) && RespondsSince(t, node, since)) ++count;
  }
  return count;
}

bool IsCutOffFromQuorum(const Turn& t) {
  const State& s = t.s;
  if (s.peers.voters().reachable >= s.quorum()) return false;
  // A voter keeps its FAIL flag for a while after it has returned.
  const auto may_vote = [&](NodeKey node) {
    return s.peers.IsVoting(node) && (!s.peers.Has(node, flag::kPfail | flag::kFail) ||
                                      t.ms - s.peers.data_received_ms(node) <= LeaseMs(s));
  };
  return std::ranges::count_if(s.peers.order(), may_vote) < s.quorum() && VotesBind(s);
}

bool HandoverCanFinish(Turn& t, NodeKey successor, MonoMs since) {
  const State& s = t.s;
  if (!ChecksHandovers(s)) return true;
  uint32_t own_votes = 0;
  uint32_t other_votes = 0;
  bool whole_shard = true;
  for (const NodeKey node : s.peers.order()) {
    const bool member = s.SameShard(node, s.myself);
    if (!member && !s.peers.IsVoting(node)) continue;
    const bool responds = node == s.myself || RespondsSince(t, node, since);
    if (responds && s.peers.IsVoting(node)) ++(member ? own_votes : other_votes);
    if (member && !responds && !s.peers.Refuses(node)) whole_shard = false;
  }
  if (whole_shard || !SilenceCostsVote(s, successor)) return other_votes + own_votes >= s.quorum();
  return other_votes >= s.quorum() && !IsEpochRecent(t);
}

bool AwaitsOtherElection(const Turn& t) { return IsEpochRecent(t) && NeedsOtherVoters(t); }

bool IsVoteWithoutGrant(const Turn& t, NodeKey voter, const Header& vote) {
  const bool grants = voter != t.s.my_primary() && !vote.HasStatus(status_bit::kUnconfirmed);
  return !grants && NeedsOtherVoters(t);
}

void BeginVoting(Turn& t, Epoch epoch) {
  State& s = t.s;
  s.current_epoch = epoch;
  s.leases.epoch_changed = t.ms;
  t.Event({.type = EventType::kCurrentEpochChanged, .epoch = epoch});
  Election& e = s.election;
  e.epoch = epoch;
  e.request = Election::Request{.at = t.ms, .retries = e.request ? e.request->retries : 0};
  e.refusers.clear();
  if (s.rules.votes_by_voter) {
    e.votes = 0;
    e.voters.clear();
  }
  // A replica inherits all that it needs from the votes, and may have missed withdrawals.
  if (s.i_am_replica()) s.leases.fences = {};
  s.leases.succession.reset();
  if (!s.rules.leases || s.manual_failover.forced) return;
  Succession& succession = s.leases.succession.emplace();
  succession.predecessor = s.my_primary();
  succession.binding = VotesBind(s);
}

// Without a plan, the next step drops the votes.
bool IsCandidate(const State& s) {
  return s.i_am_replica() && s.election.plan && s.election.request && HasBindingVotes(s);
}

bool VoteCounts(const State& s, NodeKey voter) {
  if (!HasBindingVotes(s)) return true;
  if (!s.peers.Contains(voter)) return false;
  // The predecessor has no slots once this node has won.
  const bool has_seat = s.peers.IsVoting(voter) || voter == s.leases.succession->predecessor;
  return has_seat && !FenceAgainst(s, voter, s.myself);
}

bool HasVotes(Turn& t, uint32_t needed) {
  State& s = t.s;
  if (s.election.votes < needed) return false;
  if (!HasBindingVotes(s)) return true;
  std::vector<NodeKey>& rivals = s.leases.succession->rivals;
  rivals.clear();
  uint32_t votes = s.election.votes;
  for (const NodeKey voter : s.election.voters) {
    if (VoteCounts(s, voter)) continue;
    --votes;
    if (!s.peers.Contains(voter)) continue;
    if (const NodeKey rival = LiveRival(t, voter); rival.valid()) rivals.push_back(rival);
  }
  if (votes >= needed || votes + rivals.size() < needed) rivals.clear();
  for (const NodeKey rival : rivals) Probe(t, rival, signal_bit::kBrief);
  return votes >= needed;
}

bool AsksToWithdraw(const State& s, NodeKey peer) {
  return s.election.request && s.leases.succession &&
         std::ranges::count(s.leases.succession->rivals, peer) != 0;
}

void HandleWithdrawalRequest(Turn& t, NodeKey sender) {
  State& s = t.s;
  if (!IsCandidate(s)) return;
  const bool blocked = !s.leases.succession->rivals.empty();
  if (blocked && s.peers.name(s.myself) < s.peers.name(sender)) return;
  Election::Plan plan = *s.election.plan;
  plan.at = t.ms + kCronPeriodMs + static_cast<int64_t>(s.election_rng.Below(kWithdrawalSpreadMs));
  s.election.Drop();
  s.election.plan = plan;
  t.Event(
      {.type = EventType::kElectionScheduled, .subject = s.my_primary(), .value = plan.at - t.ms});
  AnnounceWithdrawal(t);
}

void AnnounceWithdrawal(Turn& t) {
  State& s = t.s;
  if (!s.i_am_replica() || !HasBindingVotes(s) || IsCandidate(s)) return;
  s.leases.succession.reset();
  t.Todo(todo::kBroadcastPong);
}

}  // namespace gossamer
