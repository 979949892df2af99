// durable_vote: what a vote or a request for votes says is on the sender's disk before it leaves.
//
// For a vote lastVoteEpoch on disk must have reached the vote's epoch; else the voter could crash,
// forget, and vote again. For a request currentEpoch on disk must have reached the election's
// epoch; else the candidate could start a second election in it after a crash. SOURCE:
// core/cluster/PROTOCOL.md 3.2 and 12.3.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_DURABLE_VOTE_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_DURABLE_VOTE_H_

#include <map>
#include <string_view>

#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class DurableVote : public Checker {
 public:
  DurableVote() : Checker(Invariant::kDurableVote) {}

  void OnVoteSent(Instant at, NodeIndex from, NodeIndex to, const Message& message,
                  const DurableEpochs& durable) override;
  void OnServerLog(Instant at, NodeIndex node, bool warning, std::string_view line) override;

 private:
  std::string_view KnownBugOf(Instant at, NodeIndex voter, const DurableEpochs& durable) const;

  std::map<NodeIndex, Instant> granted_at_;  // the last vote in the log of a program
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_DURABLE_VOTE_H_
