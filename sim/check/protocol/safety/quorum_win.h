// quorum_win: whoever wins an election had the votes of a quorum of distinct voters in that epoch.
//
// The rule follows from the definition of winning: more than half of the voting primaries, by the
// size that the winner knows, whatever their health. The votes are counted where they are given
// (the voter's decision to grant), not where they are received, so that a vote counted twice, or
// one of another epoch, does not pass. It is needed so that two elections in one epoch share a
// voter. SOURCE: core/cluster/PROTOCOL.md 12.4.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_QUORUM_WIN_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_QUORUM_WIN_H_

#include <cstdint>
#include <map>
#include <vector>

#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/safety/late_votes.h"

namespace gossamer::sim {

class QuorumWin : public Checker {
 public:
  // The votes of so many epochs are remembered; no election lasts that long.
  static constexpr uint64_t kEpochsKept = 8192;

  QuorumWin() : Checker(Invariant::kQuorumWin) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;

 private:
  struct Grant {
    NodeIndex voter;
    NodeIndex candidate;
  };
  void CheckWinner(Instant at, NodeIndex winner, const Event& event);

  std::map<uint64_t, std::vector<Grant>> grants_;  // by epoch
  LateVotes late_votes_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_QUORUM_WIN_H_
