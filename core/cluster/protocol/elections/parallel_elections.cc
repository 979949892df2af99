#include "core/cluster/protocol/elections/parallel_elections.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/cluster/protocol/failure_detector.h"

namespace gossamer {
namespace {

constexpr size_t kVotesLogged = 1024;

// True when the replica of `voter` may ask for votes soon.
bool MayBeReplaced(const Turn& t, NodeKey voter) {
  const PeerTable& peers = t.s.peers;
  return peers.Has(voter, flag::kPfail | flag::kFail) ||
         (peers.PingPending(voter) &&
          t.ms - peers.ping_sent_ms(voter) > TimeoutOfMs(t.s, voter) / 2);
}

}  // namespace

bool ElectsInParallel(const State& s) {
  if (!s.rules.epochs_apart) return false;
  return std::ranges::count_if(s.peers.order(), [&s](NodeKey node) {
           return s.peers.IsVoting(node) && s.peers.KnowsLeases(node) &&
                  !s.peers.Has(node, flag::kPfail | flag::kFail);
         }) >= s.quorum();
}

// Shards take turns in the order of their ids, which every candidate knows alike whoever has
// failed.
Epoch NextElectionEpoch(const Turn& t) {
  const State& s = t.s;
  GOSSAMER_CHECK(s.current_epoch.value != UINT64_MAX);
  const uint64_t next = s.current_epoch.value + 1;
  const uint64_t shards = s.peers.voters().size;
  if (!ElectsInParallel(s) || next > UINT64_MAX - shards) return {next};
  uint64_t place = 0;
  bool rivals = s.election.request.has_value();
  for (const NodeKey node : s.peers.order()) {
    if (!s.peers.IsVoting(node) || node == s.my_primary()) continue;
    if (s.peers.facts(node).shard_id < s.peers.facts(s.myself).shard_id) ++place;
    rivals = rivals || MayBeReplaced(t, node);
  }
  return {rivals ? next + (place + shards - next % shards) % shards : next};
}

bool MayVoteLate(const State& s, NodeKey candidate, const Header& request) {
  const VoteLog& log = s.vote_log;
  const Epoch epoch = request.current_epoch;
  // Only by its slots can it be told that a request is outdated.
  if (!s.rules.epochs_apart || !s.rules.leases || epoch <= log.floor || request.slots->count() == 0)
    return false;
  // The winner's claim would not beat that of its own primary.
  if (epoch <= request.config_epoch) return false;
  const ShardId& shard = s.peers.facts(candidate).shard_id;
  return std::none_of(log.given.lower_bound(epoch), log.given.end(), [&](const auto& vote) {
    return vote.first == epoch || vote.second == shard;
  });
}

void LogVote(State& s, NodeKey candidate, Epoch epoch) {
  s.last_vote_epoch = std::max(s.last_vote_epoch, epoch);
  if (!s.rules.epochs_apart) return;
  VoteLog& log = s.vote_log;
  log.given[epoch] = s.peers.facts(candidate).shard_id;
  if (log.given.size() <= kVotesLogged) return;
  log.floor = std::max(log.floor, log.given.begin()->first);
  log.given.erase(log.given.begin());
}

void RestartVoteLog(State& s) {
  s.vote_log = {.floor = std::max(s.current_epoch, s.last_vote_epoch), .given = {}};
}

}  // namespace gossamer
