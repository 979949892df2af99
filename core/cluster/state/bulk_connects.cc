#include "core/cluster/state/bulk_connects.h"

#include <algorithm>

namespace gossamer {
namespace {

// Such a MEET is built while the cron goes through the table, so its gossip depends on the order.
bool MayRepeatMeet(const State& s, const std::vector<NodeKey>& rows) {
  return s.rules.meet_repair && std::ranges::any_of(rows, [&s](NodeKey peer) {
           return !s.peers.HasInLink(peer) && s.peers.HasOutLink(peer) &&
                  !s.peers.Has(peer, flag::kPfail | flag::kFail);
         });
}

}  // namespace

bool AllowsBulkConnects(const Rules& rules) {
  return rules.cron_drifts && !rules.reconnects_wait && !rules.refusals_start_timeout &&
         rules.sampling != GossipSampling::kShuffledRing;
}

void BeginBulkConnects(State& s, NodeKey peer) {
  if (s.peers.HasOutLink(peer) || s.peers.Has(peer, flag::kHandshake | flag::kMeet)) return;
  s.peers.PutInBulk(peer);
}

void EndBulkConnects(State& s) {
  for (NodeKey peer{0}; peer.value < s.peers.row_count(); ++peer.value) {
    if (s.peers.InBulk(peer)) s.peers.TakeOutOfBulk(peer);
  }
}

void BeginBulkRound(Turn& t, std::vector<NodeKey>* rows) {
  State& s = t.s;
  if (s.peers.bulk_links().unused()) return;
  if (const auto sleeping = static_cast<int64_t>(s.peers.sleeping()); sleeping > 0) {
    const int64_t awake =
        std::ranges::count_if(*rows, [&s](NodeKey peer) { return !s.peers.HasOutLink(peer); });
    const bool over_budget = s.rules.throttle_reconnects && sleeping + awake > s.reconnect_budget;
    if (over_budget || s.manual_failover.active() || MayRepeatMeet(s, *rows))
      s.peers.WakeInto(rows);
  }
  s.reconnect_budget -= static_cast<int64_t>(s.peers.sleeping());
  s.peers.BeginBulkRound(t.ms);
}

}  // namespace gossamer
