// The RunLogger observes a run with a workload and fills the judge's RunLog. It samples the nodes
// periodically, and a shard when the timeline acts on it. Thread safety: that of an Observer.
#ifndef GOSSAMER_SIM_CHECK_EVIDENCE_RUN_LOGGER_H_
#define GOSSAMER_SIM_CHECK_EVIDENCE_RUN_LOGGER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/data/passwords.h"
#include "sim/check/data/replica_checks.h"
#include "sim/check/data/run_log.h"
#include "sim/model/common/client_side.h"
#include "sim/model/common/node_info.h"
#include "sim/model/common/observer.h"
#include "sim/model/host/hosts.h"

namespace gossamer::sim {

class RunLogger final : public Observer {
 public:
  // Begins with the nodes as they are now. The arguments outlive it.
  RunLogger(const Scenario& scenario, const std::vector<NodeInfo>& nodes, const Hosts& hosts,
            const ClientSide& side, const HazardLog& hazards);

  const judge::RunLog& log() const { return log_; }
  judge::ReplicaChecks& replicas() { return replicas_; }
  // `shards` are numbered as in the log.
  void Sample(Instant at, const std::set<uint32_t>& shards);
  void SampleAll(Instant at);

  bool WatchesLinks() const override { return false; }
  bool WatchesFinalRead() const override { return true; }
  void OnSecond(Instant at) override;
  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnProgress(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnIntervention(Instant at, NodeIndex node, Intervention what) override;
  void OnFileDamage(Instant at, NodeIndex node, const DamagedFiles& files) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnProgramFailure(const ProgramFailure& failure) override;
  void OnCommand(Instant at, NodeIndex node, std::span<const std::string> arguments) override;
  void OnMigration(Instant at, const MigrationRequest& request) override;

 private:
  struct Node {
    std::optional<judge::LogEntry::Kind> stop;  // how the timeline has asked it to stop
    std::optional<size_t> down;                 // the index of the fault
    std::optional<size_t> locked;               // likewise, while passwords do not match
    // A command of the timeline that may have run although no reply has arrived.
    const Incident* unanswered = nullptr;
    bool has_damaged_files = false;  // and has not answered since
    bool leaves_aof_unused = false;  // it has just started with appendonly no, after using the file
    std::vector<size_t> process_faults = {};  // that end with its process
  };

  const State& StateOf(uint32_t node) const { return hosts_.host(node).node->state(); }
  uint32_t NodeNamed(std::string_view id) const;
  void AddOpenSlots(const NodesConf& layout);
  size_t AddNodeFault(judge::Fault::Kind kind, uint32_t node, Instant from, Instant until,
                      std::string event);
  void SetDown(Instant at, uint32_t node, bool down);
  void ReadPasswords(uint32_t node);
  void LockProcess(Instant at, uint32_t node, const std::string& command);
  void UpdateLocks(Instant at);
  void UpdateRole(Instant at, uint32_t node);
  void OnCommandSent(Instant at, const Incident& incident);
  void OnClusterCommand(Instant at, uint32_t node, std::span<const std::string> arguments);
  void NoteSettings(Instant at, const Incident& incident);
  void NoteStop(Instant at, uint32_t node, judge::LogEntry::Kind how);
  std::optional<ExemptionCause> FindDisturbance(const std::string& procedure) const;
  void NoteDeletions(Instant at, uint32_t node, std::span<const std::string> arguments);

  const Scenario& scenario_;
  const std::vector<NodeInfo>& infos_;
  const Hosts& hosts_;
  const ClientSide& side_;
  judge::RunLog log_;
  judge::ReplicaChecks replicas_;
  judge::Passwords passwords_;
  std::vector<const Incident*> incidents_;  // that have hit a node
  std::vector<Node> nodes_;
  std::map<uint32_t, size_t> faults_;  // by incident
  bool has_damaged_state_ = false;     // in a way that only an operator can repair
  bool has_deleting_script_ = false;   // an operator has sent one
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_EVIDENCE_RUN_LOGGER_H_
