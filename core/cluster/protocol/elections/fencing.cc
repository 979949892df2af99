#include "core/cluster/protocol/elections/fencing.h"

#include <algorithm>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "core/cluster/protocol/lease.h"

namespace gossamer {
namespace {

// A member that has missed an election is suspected or up to date after so many leases.
constexpr int64_t kLeasesToSettle = 3;
// Such a fence exempts no member, and is never withdrawn.
constexpr uint64_t kNoCandidate = 0;

std::span<const Fence> FencesOfShard(const State& s, NodeKey member) {
  if (s.leases.fences.empty()) return {};
  return s.leases.fences.OfShard(Fingerprint(s.peers.facts(member).shard_id));
}

// Two primaries of one shard can each end up with slots of their own.
bool OwnsOtherSlots(const State& s, NodeKey primary, const Fence& fence) {
  const NodeKey candidate = CandidateOf(s, fence);
  return candidate.valid() && s.peers.IsVoting(candidate) && s.peers.IsVoting(primary);
}

bool UsesFences(const State& s) {
  return s.rules.leases && s.rules.binding_votes && s.peers.voters().size > 1 &&
         !HasVoterWithoutLeases(s);
}

// A node without fences would never seek re-election.
bool CanBeFenced(const State& s, NodeKey primary) {
  return UsesFences(s) && SupportsFences(s, primary);
}

// A victory also leaves a fence without a candidate, when the predecessor is demoted.
bool ComesFrom(const State& s, NodeKey node, const Fence& fence) {
  if (fence.candidate != kNoCandidate) return fence.candidate == Fingerprint(s.peers.name(node));
  return s.peers.IsPrimary(node) && fence.epoch < s.peers.facts(node).config_epoch;
}

void NoteSupport(State& s, NodeKey sender, const Header& header) {
  std::vector<NodeKey>& peers = s.leases.peers_without_fences;
  const auto at = std::ranges::lower_bound(peers, sender.value, {}, &NodeKey::value);
  const bool listed = at != peers.end() && *at == sender;
  const bool lacks = header.Signals(signal_bit::kLeases) && !header.HasStatus(status_bit::kFences);
  if (lacks && !listed) peers.insert(at, sender);
  if (!lacks && listed) peers.erase(at);
}

// A header from before the election has a lower current epoch.
bool NoteWithdrawal(State& s, NodeKey sender, const Header& header) {
  const bool primary = !header.replicaof.valid();
  if (header.HasStatus(status_bit::kCandidate) || (primary && header.slots->count() > 0))
    return false;
  for (const Fence& fence : FencesOfShard(s, sender)) {
    if (fence.withdrawn || fence.epoch > header.current_epoch) continue;
    // CLUSTER RESET leaves a primary without slots, whose epoch shows whether it had won.
    if (primary && header.config_epoch >= fence.epoch) continue;
    if (fence.candidate != Fingerprint(s.peers.name(sender))) continue;
    std::vector<Fence> update = {{fence.shard, fence.candidate, fence.epoch, /*withdrawn=*/true}};
    // The sender may have won and been replaced since, so its predecessor must stay fenced.
    if (header.config_epoch > fence.epoch && s.peers.Contains(header.replicaof) &&
        s.SameShard(header.replicaof, sender)) {
      update.push_back({fence.shard, kNoCandidate, fence.epoch});
    }
    s.rare_paths.Mark(RarePath::kFenceWithdrawn);
    s.leases.fences.Merge(Fences(std::move(update)));
    return true;
  }
  return false;
}

// No election could overcome the fence of a damaged message with a huge epoch.
bool ArePlausible(const State& s, const Fences& fences) {
  const Epoch highest = fences.highest_epoch();
  return highest <= s.current_epoch || s.rules.max_epoch_lead == 0 ||
         highest.value - s.current_epoch.value <= s.rules.max_epoch_lead;
}

// What the peer table says about a shard that has fences.
struct ShardStatus {
  bool settled = true;  // no member can be a replaced primary that is unaware of it
  Epoch owners_fence;   // it makes lower ones redundant
};

void NoteMember(const State& s, NodeKey node, std::span<const Fence> fences, ShardStatus* shard) {
  const NodeKey primary = s.peers.IsReplica(node) ? s.peers.facts(node).replicaof : node;
  shard->settled = shard->settled && primary.valid() && s.peers.IsVoting(primary) &&
                   !s.peers.Has(node, flag::kPfail | flag::kFail);
  if (!s.peers.IsVoting(node)) return;
  for (const Fence& fence : fences) {
    if (fence.withdrawn) continue;
    const Epoch owners = s.peers.facts(node).config_epoch;
    if (fence.candidate == Fingerprint(s.peers.name(node)) && fence.epoch <= owners) {
      shard->owners_fence = fence.epoch;
    } else if (fence.epoch >= owners) {
      shard->settled = false;
    }
  }
}

void PruneFences(Turn& t) {
  State& s = t.s;
  const MonoMs quiet_since = std::max(s.leases.epoch_changed, s.restarted);
  if (s.leases.fences.empty() || t.ms - quiet_since < kLeasesToSettle * LeaseMs(s)) return;
  std::map<uint64_t, ShardStatus> shards;
  for (const NodeKey node : s.peers.order()) {
    const std::span<const Fence> fences = FencesOfShard(s, node);
    if (!fences.empty()) NoteMember(s, node, fences, &shards[fences.front().shard]);
  }
  std::vector<Fence> kept;
  for (const Fence& fence : s.leases.fences.ToVector()) {
    const ShardStatus& shard = shards[fence.shard];
    if (!shard.settled && fence.epoch >= shard.owners_fence) kept.push_back(fence);
  }
  s.leases.fences = Fences(std::move(kept));
}

}  // namespace

bool SupportsFences(const State& s, NodeKey node) {
  return s.rules.binding_votes && std::ranges::count(s.leases.peers_without_fences, node) == 0;
}

bool HasVoterWithoutLeases(const State& s) {
  return std::ranges::any_of(s.peers.order(), [&s](NodeKey node) {
    return s.peers.IsVoting(node) && !s.peers.KnowsLeases(node) && node != s.myself &&
           s.peers.data_received_ms(node) != kLongAgo;
  });
}

// A fenced primary must be able to win a re-election, which takes other voters that support it.
bool VotesBind(const State& s) {
  const auto votes = [&s](NodeKey node) { return s.peers.IsVoting(node); };
  return UsesFences(s) && std::ranges::none_of(s.leases.peers_without_fences, votes);
}

// An equal epoch is fenced, as a partitioned primary may have taken the election's epoch.
std::optional<Fence> FenceAgainst(const State& s, NodeKey primary, NodeKey except) {
  std::optional<Fence> highest;
  for (const Fence& fence : FencesOfShard(s, primary)) {
    if (fence.withdrawn || fence.epoch < s.peers.facts(primary).config_epoch) continue;
    if (fence.candidate == Fingerprint(s.peers.name(primary))) continue;
    if (except.valid() && ComesFrom(s, except, fence)) continue;
    if (highest && highest->epoch >= fence.epoch) continue;
    if (!OwnsOtherSlots(s, primary, fence)) highest = fence;
  }
  return highest && CanBeFenced(s, primary) ? highest : std::nullopt;
}

NodeKey CandidateOf(const State& s, const Fence& fence) {
  const auto found = std::ranges::find_if(s.peers.order(), [&](NodeKey node) {
    return Fingerprint(s.peers.name(node)) == fence.candidate;
  });
  return found == s.peers.order().end() ? kNoKey : *found;
}

bool HasOwnFence(const State& s, Epoch since) {
  return std::ranges::any_of(FencesOfShard(s, s.myself), [&](const Fence& fence) {
    return !fence.withdrawn && fence.epoch >= since &&
           fence.candidate == Fingerprint(s.peers.name(s.myself));
  });
}

void AddFence(State& s, NodeKey candidate, Epoch epoch) {
  if (!s.rules.leases) return;
  s.leases.fences.Add({.shard = Fingerprint(s.peers.facts(candidate).shard_id),
                       .candidate = Fingerprint(s.peers.name(candidate)),
                       .epoch = epoch});
}

void AttachFences(const State& s, const Header& request, Header* answer) {
  if (!request.HasStatus(status_bit::kFences) || !answer->HasStatus(status_bit::kFences)) return;
  if (s.rules.bugs.Has(Bug::kFencesNotSent)) return;
  if (request.fences_digest != s.leases.fences.digest()) answer->fences = s.leases.fences;
}

void LearnFences(Turn& t, NodeKey sender, const Header& header) {
  State& s = t.s;
  if (!s.rules.leases) return;
  NoteSupport(s, sender, header);
  Fences& fences = s.leases.fences;
  const uint64_t before = fences.digest();
  if (!header.fences.empty() && ArePlausible(s, header.fences) && fences.Merge(header.fences)) {
    // Otherwise two voters could keep giving each other what they have just deleted.
    PruneFences(t);
  }
  // The fence outlasts a power cut, after which the candidate may not be there to repeat this.
  if (NoteWithdrawal(s, sender, header)) t.Todo(todo::kSaveFsync);
  if (fences.digest() != before && s.election.request) t.Todo(todo::kElection);
}

void DropEarlierSupport(State& s, NodeKey voter) {
  const auto grantor = s.leases.grantors.find(voter.value);
  if (grantor != s.leases.grantors.end()) grantor->second.confirmed = kLongAgo;
  s.leases.quorum_time.reset();
  if (!s.leases.succession || !s.leases.succession->binding) return;
  s.election.votes -= static_cast<uint32_t>(std::erase(s.election.voters, voter));
}

void DropObsoleteFences(Turn& t) {
  const uint64_t before = t.s.leases.fences.digest();
  PruneFences(t);
  if (t.s.leases.fences.digest() != before) t.Todo(todo::kSave);
}

}  // namespace gossamer
