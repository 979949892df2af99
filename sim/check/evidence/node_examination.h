// A NodeExamination has the checks of sim/check/nodes watch the data planes of simulated nodes.
// Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_EVIDENCE_NODE_EXAMINATION_H_
#define GOSSAMER_SIM_CHECK_EVIDENCE_NODE_EXAMINATION_H_

#include <optional>
#include <vector>

#include "sim/check/common/verdict.h"
#include "sim/check/data/hazard_log.h"
#include "sim/check/nodes/data_checks.h"
#include "sim/check/nodes/history_checks.h"
#include "sim/clients/client_result.h"
#include "sim/model/workload.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class NodeExamination {
 public:
  // The arguments outlive all calls. The checks of node state record into *verdicts as the run
  // goes. REQUIRES: no node has started.
  NodeExamination(const Scenario& scenario, Workload* workload, Verdicts* verdicts);
  NodeExamination(const NodeExamination&) = delete;
  NodeExamination& operator=(const NodeExamination&) = delete;

  const SyncChecks& sync() const { return data_.sync(); }

  // These are called once each, when the clients have stopped.
  // Completes the verdicts on node state, and adds the stalls and unreadable files to *clients.
  void FinishNodes(const HazardLog& hazards, ClientResult* clients);
  // Returns the verdicts on the mixed clients. `hazards` are as ApplyFaultModel returns them.
  Verdicts FinishHistory(const HazardLog& hazards);

 private:
  std::vector<WriteStall> FindStalls();

  const Scenario& scenario_;
  Workload& workload_;
  Machines& machines_;
  DataChecks data_;
  std::optional<traffic::HistoryChecks> history_;  // with mixed clients
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_EVIDENCE_NODE_EXAMINATION_H_
