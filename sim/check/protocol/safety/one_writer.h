// one_writer: the primary that a successor replaced accepts no writes once the successor serves.
//
// A node may accept writes if a client that reached it would get no error, so the rule holds for
// every client, and a stopped process counts. It holds until the old primary has become a replica
// or has been re-elected, whatever becomes of the successor. It follows from leases, and a failover
// is excused where those do not promise it: FORCE and TAKEOVER; a node without leases is one of the
// two, or has recently been a voter; the old primary has forgotten its successor; slots that move
// have changed which shards vote; or a message was corrupted. SOURCE: core/cluster/LEASES.md.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_ONE_WRITER_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_ONE_WRITER_H_

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class OneWriter : public Checker {
 public:
  OneWriter() : Checker(Invariant::kOneWriter) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnSecond(Instant at) override;

  // Every promotion counts in one of the two.

 private:
  struct Replacement {
    NodeIndex predecessor;
    NodeIndex successor;
    bool voters_differed = false;  // at the election
    bool successor_left = false;   // it has become a replica
    bool counted = false;          // as a case; a pair of siblings is not
    bool settled = false;
    SlotSet served = {};         // by the successor, and still claimed by the predecessor
    bool overridden = false;     // one of the two has received TAKEOVER as a primary
    NodeKey served_as = kNoKey;  // the successor's ID then; a new disk gives it another one
  };

  struct Node {
    bool has_leases = true;
    bool has_forgotten = false;       // another node, on an operator's command
    bool forced = false;              // its last manual failover is FORCE or TAKEOVER
    bool by_force = false;            // its last election is that of such a failover
    bool may_have_forgotten = false;  // it has removed a node, or has restarted
    uint32_t voters = 0;              // how many it knew last
    Instant old_voters_until;         // it may hold a lease from another number of voters
    Epoch reelected;                  // the epoch of its last re-election
  };

  void Begin() override;
  void NoteVoters(Instant at, NodeIndex node);
  void NotePromotion(Instant at, NodeIndex node, NodeIndex predecessor);
  void NoteReelection(NodeIndex node);
  void NoteNewEpoch(Instant at, NodeIndex node, NodeKey subject);
  void ExcusePairsOf(NodeIndex node);
  bool KnowsSuccessor(const Replacement& pair) const;
  bool VotersDiffer(const Replacement& pair) const;
  // Returns why leases do not keep the two apart, or nothing.
  std::string_view ExemptionOf(Instant at, const Replacement& pair) const;
  SlotSet Served(Instant at, NodeIndex node) const;
  // Returns true when the pair has broken the rule or is excused, and needs no further look.
  bool Judge(Instant at, Replacement* pair);
  // Judges the pairs that `about` is in, or all without it.
  void JudgeAll(Instant at, NodeIndex about);

  std::vector<Node> nodes_;
  std::vector<Replacement> replacements_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_ONE_WRITER_H_
