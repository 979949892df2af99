// An Examination holds the verdicts of one run, and judges its data. It records the hazards, has
// the nodes and the clients' history checked, and takes in what the hosts of binaries have found.
// The checkers of the protocol join it (sim/check/protocol/checkers.h).
//
// Thread safety: that of an Observer. Its results outlast the world.
#ifndef GOSSAMER_SIM_CHECK_EVIDENCE_EXAMINATION_H_
#define GOSSAMER_SIM_CHECK_EVIDENCE_EXAMINATION_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/common/verdict.h"
#include "sim/check/evidence/hazard_recorder.h"
#include "sim/model/common/examiner.h"

namespace gossamer::sim {

class DataExamination;
class NodeExamination;

// Returns `bug` if the node, which may be invalid, can have that known bug, and else nothing.
// Gossamer has none of them.
std::string_view BugIfPossible(const World& world, NodeIndex node, std::string_view bug);

class Examination final : public Examiner {
 public:
  Examination();
  ~Examination() override;

  // Returns what the world is to be given, before any observer that reads the hazards.
  std::vector<Observer*> observers() { return {&hazards_, this}; }

  const HazardLog& hazards() const { return hazards_.log(); }
  Verdicts& verdicts() { return verdicts_; }
  const Verdicts& verdicts() const { return verdicts_; }
  // Reports show these two parts of the verdicts on their own: what the checks inside the nodes
  // have found for the mixed clients, and `no_lost_write` with the strict form of `linearizable`.
  // Each is empty if the run does not have it.
  const std::vector<InvariantVerdict>& mixed_checks() const { return mixed_checks_; }
  const std::vector<InvariantVerdict>& strict_checks() const { return strict_checks_; }

  void OnStart(const World& world) override { world_ = &world; }
  bool WatchesLinks() const override { return false; }
  void OnDataPlanes(const Scenario& scenario, Workload* workload) override;
  Observer* OnClientsBegin(const std::vector<NodeInfo>& nodes, const Hosts& hosts,
                           ClientSide side) override;
  void OnClientsStop(ClientResult* clients) override;
  void ReadKeys(Timeline* timeline, RunUntil run_until) override;
  void Conclude(ClientResult clients, RunResult* result) override;
  void OnProgramReport(const ProgramReport& report) override;

 private:
  // Enters those of a judge's verdicts that apply to this run.
  void Record(const Verdicts& found);
  bool Applies(const InvariantInfo& info) const;

  const World* world_ = nullptr;
  HazardRecorder hazards_;
  Verdicts verdicts_;
  Verdicts of_data_;  // what the judges of histories have reported, until Conclude records it
  std::vector<InvariantVerdict> mixed_checks_;
  std::vector<InvariantVerdict> strict_checks_;
  std::unique_ptr<NodeExamination> nodes_;  // null for binaries
  std::unique_ptr<DataExamination> data_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_EVIDENCE_EXAMINATION_H_
