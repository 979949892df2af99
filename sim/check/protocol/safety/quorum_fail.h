// quorum_fail: a node marks a peer FAIL on its own only with failure reports from a quorum.
//
// FAIL needs failure reports from more than half of the voting primaries, each valid for 2 T after
// it was last sent. The checker records until when each node suspected each peer, and gives reports
// another T to arrive. SOURCE: core/cluster/PROTOCOL.md 7.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_QUORUM_FAIL_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_QUORUM_FAIL_H_

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class QuorumFail : public Checker {
 public:
  QuorumFail() : Checker(Invariant::kQuorumFail) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnSecond(Instant at) override;

 private:
  // A Mismatch says that `from` found another node where it looked for `subject`.
  struct Mismatch {
    NodeIndex from;
    NodeKey subject;
    Instant at;
  };

  void Begin() override;
  void Suspect(Instant at, NodeIndex node, NodeKey subject);
  void Trust(Instant at, NodeIndex node, NodeKey subject);
  // Returns how long failure reports stay valid, based on the longest timeout that was in force.
  Duration validity() const { return longest_timeout_ * 3 + Seconds(2); }
  void NoteVote(Instant at, NodeIndex node, bool counts_later);
  bool HadVote(Instant at, NodeIndex node) const;
  // REQUIRES: it has no vote.
  bool HasMigratedAll(NodeIndex node) const;
  bool HasReported(Instant at, NodeIndex voter, Instant suspected_until) const;
  // Says whether all suspicions of `node` come from its nodes.conf and are too old to count.
  bool HasOnlyExpiredSuspicions(Instant at, NodeIndex node) const;
  bool SuspectedOnlyAsReplica(NodeIndex node, NodeKey subject) const;
  // Returns why `node` may have counted `missing` more reports than the checker, or nothing.
  std::string_view ExemptionOf(Instant at, NodeIndex node, NodeKey subject, size_t missing) const;
  // Returns the bug of Valkey or Redis that explains so many missing reports, or nothing.
  std::string_view KnownBugOf(Instant at, NodeIndex node, NodeKey subject, size_t missing) const;

  // These say, by subject and by node, until when the node suspected the subject: kNever while it
  // does.
  std::map<uint32_t, std::vector<Instant>> words_;
  Mismatch mismatch_;           // the last one
  std::vector<Instant> voted_;  // by node: when it last was a voting primary
  std::vector<bool> votes_;     // by node: it is one, as of its last event
  std::vector<uint32_t> size_;  // by node: how many voters it knew a moment ago
  Duration longest_timeout_;
  std::map<NodeIndex, Instant> returned_;  // restarts of voters that were down beyond validity()
  // By subject and node: when a former voter began to suspect the subject, as a replica.
  std::map<std::pair<uint32_t, NodeIndex>, Instant> begun_as_replica_;
  std::set<NodeIndex> restarted_primaries_;
  std::map<NodeIndex, std::pair<Instant, Instant>> pauses_;  // the last one of each node
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_QUORUM_FAIL_H_
