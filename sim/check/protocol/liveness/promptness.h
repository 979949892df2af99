// promptness: a calm cluster handles a single event in the time that the protocol allows, and does
// no more than is needed.
//
// A cluster is calm when it has served every slot for a while, and no fault affects its links or
// running nodes. Nodes may be down for good. The rules apply until the next event:
//
// - Nodes do not keep saving nodes.conf.
// - Stopped nodes, and no others, are marked FAIL by all nodes: after about T, and not much sooner.
// - Each stopped primary with a usable replica is replaced by one election.
// - A replica migrates only after the delay, alone, and without crossing the migration barrier.
//
// Two more need only that earlier faults have worn off:
//
// - A CLUSTER FAILOVER succeeds.
// - No node suspects a running node that it can reach.
//
// At all times, a vote that is granted is also sent.
//
// It judges clusters in which all nodes use leases, and runs only where it is expected by name.
// SOURCE: core/cluster/PROTOCOL.md 7 and 12.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_PROMPTNESS_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_PROMPTNESS_H_

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/liveness/viability.h"

namespace gossamer::sim {

class Promptness : public Checker {
 public:
  Promptness() : Checker(Invariant::kPromptness) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnCommand(Instant at, NodeIndex node, std::span<const std::string> arguments) override;
  void OnProgress(Instant at, const Incident& incident) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnSave(Instant at, NodeIndex node) override;
  void OnSecond(Instant at) override;

 private:
  // A deadline for a number of events about one stopped node.
  struct Deadline {
    Instant at;
    size_t missing = 0;
  };
  // Nodes have stopped in a calm cluster, and nothing else has happened since.
  struct Stop {
    Instant at;
    std::vector<NodeIndex> victims;
    std::map<NodeIndex, Deadline> detections = {};
    std::map<NodeIndex, Deadline> promotions = {};
    std::optional<size_t> elections_left = {};  // none where rivals may ask at once
  };

  void Begin() override;
  bool IsHealthy() const;
  // Ends all judgments under way. Failovers are judged again after `settling`.
  void Interrupt(Instant at, Duration settling);
  void BeginStop(Instant at, const Incident& incident);
  void JudgeSaves(Instant at);
  void JudgeSuspicions(Instant at);
  void NoteOrder(Instant at, const Incident& incident);
  void JudgeAfterStop(Instant at, NodeIndex node, const Event& event);
  void JudgeMigration(Instant at, NodeIndex node, const Event& event);
  void CheckDeadlines(Instant now);
  size_t LiveReplicasOf(NodeIndex primary) const;
  void ReportStop(Instant at, NodeIndex node, const std::string& text);

  bool active_ = false;
  Viability world_;
  Duration exchanges_;  // the time for the messages and saves of a failover
  Instant views_changed_at_;
  Instant judged_change_ = kNever;  // by JudgeSuspicions
  Instant calm_until_{kLongAgo};
  size_t calm_nodes_ = 0;  // that ran then
  std::map<NodeIndex, int> calm_saves_;
  Instant settled_at_;
  std::optional<Stop> stop_;
  std::map<NodeIndex, NodeIndex> orders_;        // the replicas that have to take over, by primary
  std::map<NodeIndex, Instant> busy_until_;      // with an earlier failover, by primary
  std::map<NodeIndex, Instant> hindered_until_;  // by an operator's command
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_PROMPTNESS_H_
