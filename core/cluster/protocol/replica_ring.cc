#include "core/cluster/protocol/replica_ring.h"

#include <algorithm>
#include <vector>

#include "core/cluster/protocol/elections/manual_failover.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/roles.h"
#include "core/cluster/protocol/slot_ownership.h"

namespace gossamer {
namespace {

constexpr int64_t kLongestRingWaitMs = 1000;

// Returns the other members of the ring that this node is in, or none.
std::vector<NodeKey> OthersInRing(const State& s) {
  std::vector<NodeKey> others;
  for (NodeKey node = s.my_primary(); node != s.myself; node = s.peers.facts(node).replicaof) {
    if (!node.valid() || !s.peers.IsReplica(node) || others.size() == s.peers.size()) return {};
    others.push_back(node);
  }
  return others;
}

}  // namespace

bool MayCloseRing(const State& s, NodeKey sender, NodeKey primary) {
  if (!s.rules.rings_heal || !s.peers.IsReplica(primary)) return false;
  if (primary != s.myself && s.peers.facts(primary).replicaof == sender) return false;
  return std::ranges::none_of(s.peers.order(), [&](NodeKey node) {
    return s.peers.IsVoting(node) && s.SameShard(node, sender);
  });
}

void BreakReplicaRing(Turn& t) {
  State& s = t.s;
  if (!s.rules.rings_heal) return;
  const std::vector<NodeKey> others = OthersInRing(s);
  const auto goes_first = [&s](NodeKey node) {
    return s.peers.KnowsLeases(node) && s.peers.name(node) < s.peers.name(s.myself);
  };
  if (others.empty() || std::ranges::any_of(others, goes_first)) {
    s.ring_since = kLongAgo;
    return;
  }
  if (s.ring_since == kLongAgo) s.ring_since = t.ms;
  // After a failover, an outdated message can show a ring that does not exist.
  const MonoMs settled = s.ring_since + std::min(kLongestRingWaitMs, s.timeout_ms() / 4);
  if (t.ms < settled) return;
  bool confirmed = true;
  for (const NodeKey node : others) {
    if (s.peers.data_received_ms(node) >= settled && !s.peers.PingPending(node)) continue;
    confirmed = false;
    Probe(t, node, 0);
  }
  if (!confirmed || LeaveReplacedPrimary(t)) return;
  t.Mark(RarePath::kReplicaRingBroken);
  t.Event({.type = EventType::kRingBroken, .subject = s.my_primary()});
  SetNodePrimary(t, s.myself);
  ClearMyPrimaryFail(s);
  ResetManualFailover(t);
  s.election.Drop();
  t.out->Add(Promote{});
  t.Todo(todo::kSaveFsync | todo::kBroadcastPong);
}

}  // namespace gossamer
