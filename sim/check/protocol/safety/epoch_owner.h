// epoch_owner: an epoch that is won by election belongs to one node.
//
// The rule follows from one vote per voter and epoch, and from any two quorums of the same voters
// sharing one. The winner claims its slots with that epoch; two owners of one epoch could claim the
// same slots with equal right. Where a primary is replaced between two elections, its predecessor
// may vote in one and it in the other: then more nodes vote than there are seats, two can win an
// epoch, and the collision rule parts them. Epochs taken without votes (TAKEOVER, BUMPEPOCH,
// collisions) are outside of the rule. SOURCE: core/cluster/PROTOCOL.md 12.3.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_EPOCH_OWNER_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_EPOCH_OWNER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/safety/late_votes.h"

namespace gossamer::sim {

class EpochOwner : public Checker {
 public:
  EpochOwner() : Checker(Invariant::kEpochOwner) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;

 private:
  struct Grant {
    NodeIndex voter;
    NodeIndex candidate;
  };
  struct Win {
    NodeIndex node;
    Instant at;
    size_t voters = 0;  // that the winner knew
  };
  // Counts the distinct nodes that voted for one of the two.
  size_t VotersOf(uint64_t epoch, NodeIndex a, NodeIndex b) const;

  std::map<uint64_t, Win> owner_;                   // by epoch
  std::map<uint64_t, std::vector<Grant>> granted_;  // by epoch
  LateVotes late_votes_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_EPOCH_OWNER_H_
