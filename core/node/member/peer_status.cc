#include "core/node/member/peer_status.h"

#include <algorithm>

namespace gossamer::server {

bool SeemsDown(const State& s, NodeKey node) {
  return s.peers.Has(node, flag::kPfail | flag::kFail) || s.peers.Refuses(node);
}

bool IsForeign(const State& s, NodeKey node) {
  return node != s.myself && s.peers.HasInLink(node) && !s.peers.KnowsLeases(node);
}

bool MayMissSlotOwner(const State& s, Instant now) {
  const auto just_forgotten = [now](const auto& entry) { return entry.second > now.us / 1000; };
  const auto has_unknown_slots = [&s](NodeKey node) {
    if (s.SameShard(node, s.myself) || s.peers.IsVoting(node)) return false;
    if (!s.peers.IsReplica(node)) return SeemsDown(s, node) || !s.peers.HasInLink(node);
    const NodeKey primary = s.peers.facts(node).replicaof;
    return !primary.valid() || !s.peers.IsPrimary(primary);
  };
  return std::ranges::any_of(s.blacklist, just_forgotten) ||
         std::ranges::any_of(s.peers.order(), has_unknown_slots);
}

}  // namespace gossamer::server
