#include "core/sync/roles/departure.h"

#include <algorithm>

namespace gossamer::sync_replication {

void Departure::Step(const ShardFacts& facts) {
  leaving_since_ = facts.data.leaving ? std::min(leaving_since_, facts.now) : kNever;
  hands_over_ = facts.data.leaving && (hands_over_ || facts.view.is_primary());
}

// A drop needs a majority, for which this node's seat may be indispensable. Without the drop, the
// primary also waits for sync-replica-timeout while this node saves its data.
bool Departure::IsNeeded(const ShardFacts& facts) const {
  // Several heartbeats, by which the primary learns of the shutdown.
  constexpr Duration kLongestWait = Seconds(2);
  if (!facts.has_record() || facts.view.is_primary() || facts.view.Suspects(facts.view.primary))
    return false;
  const bool waited = leaving_since_ != kNever && facts.now - leaving_since_ > kLongestWait;
  if (!hands_over_ && (waited || !facts.data.streaming)) return false;
  const PeerStates::Peer* const primary = facts.peers.Find(facts.view.primary);
  if (primary == nullptr) return true;
  if (!primary->answer) return false;
  const Record& own = *facts.record();
  const bool settled = own.primary == facts.view.primary && !primary->answer->changing &&
                       primary->answer->record_term == own.term &&
                       primary->answer->record_version == own.version;
  return !settled || (facts.in_sync() && std::ssize(own.copies) - 1 > facts.options.min_replicas);
}

}  // namespace gossamer::sync_replication
