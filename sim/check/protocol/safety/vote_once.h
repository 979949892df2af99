// vote_once: a voter gives one vote per epoch, also across restarts that keep its disk.
//
// The rule follows from lastVoteEpoch: a primary refuses once lastVoteEpoch is its current epoch,
// writes it before the vote leaves, and reads it back when it starts. Otherwise two replicas could
// each collect a quorum in one epoch. As both epochs only rise, a vote in an older epoch than the
// last one's counts as a breach too, but for nodes that elect in parallel. SOURCE:
// core/cluster/PROTOCOL.md 12.3.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_VOTE_ONCE_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_VOTE_ONCE_H_

#include <map>
#include <vector>

#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class VoteOnce : public Checker {
 public:
  VoteOnce() : Checker(Invariant::kVoteOnce) {}

  void OnVoteSent(Instant at, NodeIndex from, NodeIndex to, const Message& message,
                  const DurableEpochs& durable) override;
  void OnFileDamage(Instant at, NodeIndex node, const DamagedFiles& files) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;

 private:
  using Votes = std::map<Epoch, NodeIndex>;
  static constexpr size_t kVotesKept = 2048;

  void Begin() override;

  std::vector<Votes> votes_;  // by node
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_VOTE_ONCE_H_
