// fresh_views: late or overtaken messages do not undo what a node has learned about a failover.
//
// - A node that has seen a promoted primary's claim does not take it for a replica again.
// - After a shard's first failover, no node sees a replica as the owner of its slots. A node that
//   has missed two may do so until it hears the primary.
// - A replica whose primary has become a replica follows the new primary.
//
// Valkey and Redis break all three, so it runs only where it is expected by name.
// SOURCE: core/cluster/PROTOCOL.md 10.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_FRESH_VIEWS_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_FRESH_VIEWS_H_

#include <map>
#include <set>
#include <string>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class FreshViews : public Checker {
 public:
  FreshViews() : Checker(Invariant::kFreshViews) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;

 private:
  struct Promotion {
    Epoch epoch;
    std::set<NodeIndex> witnesses = {};  // nodes that have seen its claim
  };

  void Begin() override;
  // Says whether `key` has slots in that view which `owner` really claims.
  bool HasSlotsOf(const PeerTable& view, NodeKey key, NodeIndex owner) const;
  // Returns what is wrong with the view of `node` after that event, or nothing.
  std::string ProblemOf(NodeIndex node, const Event& event);

  bool active_ = false;
  std::map<ShardId, int> failovers_;
  std::map<NodeIndex, Promotion> promotions_;  // of the running processes that are still primaries
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_FRESH_VIEWS_H_
