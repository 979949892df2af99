// epochs_monotonic: a node's epochs never fall while its disk is kept, and never leap.
//
// That holds for currentEpoch and lastVoteEpoch always, for configEpoch while the node is a primary
// with slots: a replica carries its primary's claim and starts with zero, as does one that is reset
// and has nothing to claim. The rule follows from those that only raise epochs; with a falling
// epoch a newer claim would lose to an older one. After a restart the node must have at least what
// its disk held when it last sent a vote or asked for one: whatever was learned and not yet written
// may be forgotten. RESET starts a new life of claims, HARD one of all epochs. An epoch that leaps
// came from a damaged message, and there are no epochs after the last one. SOURCE:
// core/cluster/PROTOCOL.md 5.4 and 9.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_EPOCHS_MONOTONIC_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_EPOCHS_MONOTONIC_H_

#include <map>
#include <span>
#include <string>
#include <vector>

#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class EpochsMonotonic : public Checker {
 public:
  EpochsMonotonic() : Checker(Invariant::kEpochsMonotonic) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnVoteSent(Instant at, NodeIndex from, NodeIndex to, const Message& message,
                  const DurableEpochs& durable) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnCommand(Instant at, NodeIndex node, std::span<const std::string> arguments) override;
  void OnIntervention(Instant at, NodeIndex node, Intervention what) override;
  void OnFileDamage(Instant at, NodeIndex node, const DamagedFiles& files) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnSecond(Instant at) override;

 private:
  // A Floor holds the least values that are still in order.
  struct Floor {
    Epoch current;
    Epoch last_vote;
    Epoch config;
    bool operator==(const Floor&) const = default;
  };
  void Begin() override;
  void Reset(NodeIndex node, bool hard);
  void NoteEpoch(NodeIndex node, Epoch epoch);
  void Look(Instant at, NodeIndex node);
  void OnWithdrawal(Instant at, NodeIndex node, Epoch previous);

  // The highest epoch that a node with other rules has accepted since a corrupted message.
  Epoch unchecked_;
  std::vector<Floor> floor_;    // by node
  std::vector<Floor> durable_;  // by node: what its disk is known to hold
  // CLUSTER RESET over the network runs some time after it was announced, and replies later still.
  std::map<NodeIndex, bool> pending_resets_;  // true if it is a hard one
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_EPOCHS_MONOTONIC_H_
