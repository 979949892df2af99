// needed_changes: slots, shards and members change only on command or as configured.
//
// - A slot leaves its shard only if an operator has migrated it from there.
// - A node changes its shard by itself only with cluster-allow-replica-migration.
// - A replica that migrated to a stopped primary is not elected before that primary has run again.
// - A node with a new ID, or one that a healthy cluster has forgotten, joins only after a MEET.
//
// Valkey and Redis break some of these, so it runs only where it is expected by name.
// SOURCE: core/cluster/PROTOCOL.md 5 and 10.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_NEEDED_CHANGES_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_NEEDED_CHANGES_H_

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/common/disturbance.h"

namespace gossamer::sim {

class NeededChanges : public Checker {
 public:
  NeededChanges() : Checker(Invariant::kNeededChanges) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant /*at*/, const Incident& incident) override {
    apart_.OnIncidentEnd(incident);
  }
  void OnProgress(Instant at, const Incident& incident) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnCommand(Instant at, NodeIndex node, std::span<const std::string> arguments) override;
  void OnSecond(Instant at) override;

 private:
  // What a running node said about itself at its last event.
  struct Own {
    ShardId shard;
    SlotSet slots;
  };

  // A change that needs an operator's command, which is reported only after its effects.
  struct Suspect {
    Instant at;
    NodeIndex node;
    std::string text;
    SlotSet slots = {};  // that have gone to another shard
  };

  void Begin() override;
  void NoteOwn(NodeIndex node);
  void NoteMeet(Instant at);
  void NoteMigration(const Incident& incident);
  void NoteLosses(Instant at, NodeIndex node, const Own& before);
  void JudgeMember(Instant at, NodeIndex node, NodeIndex member);
  // Returns the reason of a hazard that explains the change, or an empty string.
  std::string_view HazardOf(const Suspect& suspect, Instant at) const;
  // `problem` is empty if the rule holds.
  void Judge(Instant at, NodeIndex node, std::string problem);

  bool active_ = false;
  FaultsApart apart_;
  Instant disturbed_at_;
  std::map<NodeIndex, Own> own_;
  SlotSet migrated_;
  std::map<NodeIndex, SlotSet> ever_owned_;
  std::map<ShardId, SlotSet> ever_in_shard_;
  std::vector<Suspect> suspects_;  // of this second
  SlotSet gained_;                 // in this second, by shards that never had them
  Instant meeting_until_;
  Instant scaling_until_;
  std::set<NodeIndex> invited_;                  // by a rolling restart that replaces their disks
  std::map<NodeIndex, NodeIndex> without_data_;  // replicas, and their stopped primaries
  std::set<NodeIndex> strangers_;  // restarted with a blank disk, and not sent a MEET since
  std::set<NodeIndex> forgotten_;  // since the last fault
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_NEEDED_CHANGES_H_
