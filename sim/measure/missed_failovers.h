// MissedFailovers watches a run and explains every failover that did not happen.
//
// It covers slots that are not served at the moment, primaries that were away or suspected and
// were not replaced, and manual failovers that were refused or did not complete. It looks at the
// whole cluster only at incidents and full seconds, so its texts do not depend on the number of
// threads. Thread safety: none.
#ifndef GOSSAMER_SIM_MEASURE_MISSED_FAILOVERS_H_
#define GOSSAMER_SIM_MEASURE_MISSED_FAILOVERS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/check/protocol/common/reach.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

class MissedFailovers : public Observer {
 public:
  void OnStart(const World& world) override;
  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnSecond(Instant at) override;

  // Returns the reasons up to now as paragraphs that name nodes as "node 5". Within each kind,
  // those about the shard of `focus` come first, and a long list is cut short. There are none only
  // if a failover has happened and none was missed. REQUIRES: the run is in progress, or in OnEnd.
  std::vector<std::string> Reasons(NodeIndex focus) const;

 private:
  // A Sample is what stood in the way of a failover at one moment.
  struct Sample {
    Instant at;
    std::string obstacle;
  };
  // An Absence is a period in which a primary with slots was unavailable or suspected.
  struct Absence {
    NodeKey key;
    Instant from;
    const char* condition = nullptr;  // "down", "paused" or the like; null: only suspected
    std::optional<Instant> until = std::nullopt;
    size_t most_suspicions = 0;
    bool failed = false;
    std::optional<Sample> sample = std::nullopt;
  };
  struct ManualAttempt {
    Instant from;
    std::optional<Sample> sample = std::nullopt;
    std::string refusal = {};  // a sentence about the last vote that was refused
  };
  struct Finding {
    NodeIndex node;
    std::string text;
  };

  void NoteRole(NodeIndex node);
  void NoteSuspicion(Instant at, NodeIndex observer, const Event& event);
  void NoteAway(Instant at, NodeIndex node, const char* condition);
  void NoteReturn(Instant at, NodeIndex node);
  void EndManual(NodeIndex replica, const std::string& ending);
  void TakeSamples(Instant at);
  bool IsAway(NodeIndex node, const Absence& absence) const;
  bool Serves(NodeIndex node, const Absence& absence) const;
  // Counts the nodes that are live, are not cut off and have marked it PFAIL or FAIL.
  size_t Suspicions(NodeKey key) const;
  // Returns the faults in force that the nodes' states do not show, or nothing.
  std::string HiddenFaults() const;
  Sample SampleOf(Instant at, std::string obstacle) const;
  static std::string SampleText(const std::optional<Sample>& sample);
  std::string AbsenceText(NodeIndex node, const Absence& absence) const;
  std::vector<std::string> UnservedReasons(NodeIndex focus) const;
  std::vector<Finding> ManualFindings() const;
  std::vector<std::string> Ordered(std::vector<Finding> findings, NodeIndex focus) const;

  std::unique_ptr<ClusterProbe> probe_;
  Reach reach_;
  std::vector<NodeKey> owners_;  // by node: its key while it is a primary with slots
  std::map<NodeIndex, Absence> absences_;
  std::map<NodeIndex, ManualAttempt> attempts_;  // by replica
  std::vector<Finding> past_absences_;
  std::vector<Finding> past_attempts_;
  std::vector<const Incident*> manual_actions_;
  std::vector<const Incident*> hidden_faults_;
  bool promoted_ = false;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_MISSED_FAILOVERS_H_
