// convergence: once every fault is over and time has passed, all live nodes have the same view.
//
// The view has of every live node its role, a replica's primary, a primary's slots and the
// configEpoch with which it claims them, all as that node itself sees them; of every dead node the
// slots that it still owns; and the currentEpoch. Slots that nobody claims any more may stay with
// their last owner (a primary that was reset softly, or gave them up), and who first heard of a
// node when it was dead knows nothing of its slots, as only the node itself tells of them. Also no
// two live primaries with slots share a configEpoch. The rule follows from heartbeats, which carry
// their sender's claims to everybody, and from the UPDATE and collision rules that settle
// conflicting ones. SOURCE: core/cluster/PROTOCOL.md 9, 10 and 11.
//
// The cluster is the largest group of live nodes that know each other, directly or through others
// of the group. Whom it knew and knows no more (reset, blank, forgotten, alone or with others)
// belongs to another cluster and is left out.
//
// A node that others were told to forget while some still know it is reported in those words.
//
// The checker compares the views at full seconds when something changed since the last time, which
// gives a history of when they agreed, and at the end. Only an end that comes after the quiet
// period, with no fault of links, disks or speed in force, can break the rule.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_CONVERGENCE_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_CONVERGENCE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/slots/slot_set.h"
#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/common/disturbance.h"

namespace gossamer::sim {

class Convergence : public Checker {
 public:
  // A Change says that from `at` on the views agree, or do not, and `difference` says where.
  struct Change {
    Instant at;
    bool agree = false;
    std::string difference;
  };

  Convergence() : Checker(Invariant::kConvergence) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnProgress(Instant at, const Incident& /*incident*/) override { Disturb(at); }
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnSecond(Instant at) override;
  void OnEnd(Instant at) override;

  // Returns changes that rise in time and alternate; the first entry is of the start.
  const std::vector<Change>& history() const { return history_; }
  // Says whether the end came after heal and quiet; it is false before OnEnd.
  bool settled_at_end() const { return settled_at_end_; }
  // Returns how long after the last fault, action or restart the rule applies: max(6 T, 60 s).
  Duration quiet_period() const;

 private:
  // A Claim is what a live node says about itself.
  struct Claim {
    NodeIndex node;
    NodeKey key;
    bool is_primary = false;
    NodeKey primary;
    Epoch config_epoch;
    const SharedSlotSet* slots = nullptr;
  };
  void Begin() override;
  void Disturb(Instant at);
  void Evaluate(Instant at);
  // Returns the first difference in words, or nothing.
  std::string Compare();
  void LeaveOutStrangers(std::vector<Claim>* claims);
  // Says, by position in `claims`, whether the node belongs to the largest group.
  std::vector<bool> LargestGroup(const std::vector<Claim>& claims) const;
  bool Knows(const Claim& observer, const Claim& claim) const;
  // Whether an observer may hold `theirs` for the slots of a node that claims `own`.
  static bool Agree(const SlotSet& theirs, const SlotSet& own, const std::vector<Claim>& claims);
  std::string CompareEpochs(const std::vector<Claim>& claims);
  std::string CompareView(NodeIndex observer, const std::vector<Claim>& claims) const;
  std::string CompareDead(NodeIndex observer, NodeIndex reference) const;
  // True when `observer` learned of `node` after that one went down.
  bool CameLater(NodeIndex observer, NodeIndex node) const;

  std::vector<NodeKey> key_;  // by node: its last known key
  std::vector<bool> live_;
  std::vector<Instant> down_;     // by node: when its process last ended or was paused
  std::vector<bool> known_once_;  // by node: it belonged to the cluster
  bool changed_ = true;
  bool any_forget_ = false;  // the run has had a CLUSTER FORGET
  size_t differed_ = 0;      // position in the claims of the observer that differed last
  Instant disturbed_;
  FaultsApart apart_;
  std::vector<Change> history_;
  bool settled_at_end_ = false;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_CONVERGENCE_H_
