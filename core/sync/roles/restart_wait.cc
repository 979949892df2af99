#include "core/sync/roles/restart_wait.h"

#include <algorithm>

namespace gossamer::sync_replication {

bool RestartWait::AwaitsOffsets(const ShardFacts& facts, const NodeView* ahead) {
  if (!facts.restart) return false;
  since_ = std::min(since_, facts.now);
  if (ahead != nullptr) {
    ahead_ = ahead->id;
    since_ = facts.now;
  }
  const Duration waited = facts.now - since_;
  if (facts.LacksSecondMember() &&
      (!facts.options.restarts_alone || waited < facts.view.data_check_timeout))
    return true;
  const bool verified = facts.HearsRunningCopy();
  const auto is_awaited = [&](const std::string& id) {
    // Release 0.4.0 omits its data from the answer to the request that brings it the record.
    if (const Answer* const answer = facts.peers.AnswerOf(id))
      return !verified && answer->copy == 0 && answer->stream == 0 && facts.IsNewContact(id);
    const bool in_set = ContainsNode(facts.record()->copies, id);
    // The shard could not serve yet, and would wait for a full sync if that copy is ahead.
    if (in_set && facts.LacksReplicas()) return true;
    const NodeView& node = *facts.view.Find(id);
    const PeerStates::Peer* const peer = facts.peers.Find(id);
    if (peer == nullptr && waited < Seconds(1) && (in_set || !(verified || node.failed)))
      return true;
    if (verified || waited >= facts.view.data_check_timeout) return false;
    if (id == ahead_) return true;
    const bool crashed = !facts.restart->shutdown_offset;
    if (peer != nullptr && peer->failure == Failure::kLoading) return in_set || crashed;
    return in_set && crashed && !node.failed &&
           (waited < facts.view.node_timeout || !node.suspected);
  };
  return facts.view.FindSibling(is_awaited) != nullptr;
}

// A replica that lags by more than a restarted primary's backlog needs a full sync. If the shard
// would have to wait for that, the replicas do better among themselves.
bool RestartWait::YieldsToReplicas(const ShardFacts& facts) const {
  constexpr Duration kLongestYield = Seconds(3);
  if (!facts.restart || since_ == kNever || facts.now - since_ > kLongestYield) return false;
  int64_t level = 0;
  int64_t running = 0;
  for (const Holder& other : facts.record()->copies) {
    const Answer* const answer = facts.peers.AnswerOf(other);
    if (answer == nullptr) continue;
    if (answer->offset >= facts.data.log_end - facts.data.backlog_bytes) ++level;
    if (!answer->restarted && !answer->no_failover) ++running;
  }
  return level < facts.options.min_replicas && running > facts.options.min_replicas;
}

}  // namespace gossamer::sync_replication
