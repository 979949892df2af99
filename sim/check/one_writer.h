// one_writer: no successor serves while the primary that it replaced may still accept writes.
//
// A node may accept writes if a client that reached it would get no error, so the rule holds for
// every client, and a stopped process counts. It follows from leases, and is judged where those
// promise it: all nodes have them, with one timeout; no operator forced the failover; the old
// primary knew its successor as a member of its shard. Where that primary has a lease all the same,
// the two must also agree on who votes, and the lease must not stem from a voter that had been
// replaced by then, nor from the time before it heard of a new member. SOURCE: core/README.md,
// "Faster failover".
#ifndef GOSSAMER_SIM_CHECK_ONE_WRITER_H_
#define GOSSAMER_SIM_CHECK_ONE_WRITER_H_

#include <string_view>
#include <vector>

#include "sim/check/checker.h"

namespace gossamer::sim {

class OneWriter : public Checker {
 public:
  std::string_view name() const override { return "one_writer"; }
  std::string_view rule() const override {
    return "with leases, no successor serves while the old primary may still accept writes";
  }
  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnSecond(Instant at) override;

 private:
  struct Replacement {
    NodeIndex predecessor;
    NodeIndex successor;
    bool voters_differed = false;  // at the election
  };

  // The time in which a node may hold a lease that its successor knows nothing of.
  struct Doubt {
    Instant from{kLongAgo};
    Instant to{kLongAgo};
  };

  void Begin() override;
  void NoteNewVoter(Instant at, NodeIndex node, NodeIndex voter);
  void NoteReplica(Instant at, NodeIndex node, NodeIndex replica);
  void AddDoubt(Instant at, NodeIndex node, Instant from);
  void CheckPremises(NodeIndex node);
  bool KnowsAsHeir(NodeIndex primary, NodeIndex heir) const;
  bool VotersDiffer(const Replacement& pair) const;
  SlotSet Served(Instant at, NodeIndex node) const;
  // Reports the pair and returns true if both serve a slot.
  bool Overlaps(Instant at, const Replacement& pair);

  bool promised_ = true;
  Duration timeout_;
  std::vector<Instant> promoted_;  // by node
  std::vector<Doubt> doubts_;      // by node
  std::vector<ShardId> shards_;    // by node: of the last primary that heard of it as its replica
  std::vector<bool> ordered_;      // by node: an operator asked for its last election
  std::vector<Replacement> replacements_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_ONE_WRITER_H_
