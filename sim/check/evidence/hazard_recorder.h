// The HazardRecorder observes a run and fills its HazardLog. SOURCE: sim/README.md, "Exemptions".
// Thread safety: that of an Observer. Errors: none.
#ifndef GOSSAMER_SIM_CHECK_EVIDENCE_HAZARD_RECORDER_H_
#define GOSSAMER_SIM_CHECK_EVIDENCE_HAZARD_RECORDER_H_

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/check/data/hazard_log.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

class SyncChecks;

class HazardRecorder final : public Observer {
 public:
  const HazardLog& log() const { return log_; }
  // Takes the checks of simulated data planes, which outlive all calls.
  void Consult(const SyncChecks* sync) { sync_ = sync; }

  void OnStart(const World& world) override;
  bool WatchesLinks() const override { return false; }
  bool WatchesFinalRead() const override { return true; }
  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnIntervention(Instant at, NodeIndex node, Intervention what) override;
  void OnFileDamage(Instant at, NodeIndex node, const DamagedFiles& files) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnCommand(Instant at, NodeIndex node, std::span<const std::string> arguments) override;
  void OnCorruptMessage(Instant at, NodeIndex node, NodeIndex from,
                        const Message& message) override;
  void OnSecond(Instant at) override;

 private:
  // Returns when the cluster must have recovered from a hazard at `at`.
  Instant SettledAt(Instant at) const;
  // Returns the slots that the node's shard has or had.
  SlotSet SlotsOf(NodeIndex node) const;
  void Add(Hazard kind, Instant at, NodeIndex node, const SlotSet& slots);
  // Adds a hazard that affects only the data that the node's shard had by `at`.
  void AddDataLoss(Hazard kind, Instant at, NodeIndex node);
  void NoteCommand(Instant at, NodeIndex node, std::span<const std::string> arguments);
  void NoteForget(Instant at, NodeIndex node, const std::string& id);
  void NoteAddedSlots(Instant at, NodeIndex node, const SlotSet& slots);
  void NoteSlots(NodeIndex node);
  void NoteVoter(Instant at, NodeIndex node);
  void NoteForcedFailover(Instant at, NodeIndex node, const Event& event);
  void NoteOldVoter(Instant at);
  void ExtendAcceptedLoss(HazardLog::Entry* entry) const;
  void ExtendSyncDisabled(Instant at, HazardLog::Entry* entry) const;

  const World* world_ = nullptr;
  const SyncChecks* sync_ = nullptr;
  HazardLog log_;
  // By node. Only client histories are judged by slot, so both are empty without a workload.
  std::vector<SlotSet> slots_;
  std::vector<uint32_t> voters_;       // the voter count each voter saw a second ago; 0 for others
  std::vector<uint32_t> link_faults_;  // IDs of the active link faults
  std::set<NodeIndex> forcing_;        // replicas whose last manual failover is by FORCE
  std::set<NodeIndex> old_voters_;  // the primaries that they have replaced, until those step down
  std::set<NodeIndex> removed_;
  std::set<NodeIndex> forgotten_;
  std::map<NodeIndex, std::string> flipped_;  // the damage to a nodes.conf that is not loaded yet
  Duration longest_timeout_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_EVIDENCE_HAZARD_RECORDER_H_
