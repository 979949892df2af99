// The HistoryJudge is the one place that judges a WorkloadHistory: lost writes, stale reads, wrong
// replies and shards that accept no writes. One LossPolicy gives all of its checks their
// exemptions.
//
// SOURCE: sim/README.md, "Checkers of client histories". Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_HISTORY_HISTORY_JUDGE_H_
#define GOSSAMER_SIM_CHECK_HISTORY_HISTORY_JUDGE_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/check/history/final_data.h"
#include "sim/check/history/hazard_log.h"
#include "sim/check/history/history_checks.h"
#include "sim/check/history/write_audit.h"
#include "sim/clients/client_result.h"
#include "sim/clients/clients.h"
#include "sim/clients/workload_history.h"
#include "sim/node/machines.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class HistoryJudge {
 public:
  // The pointers outlive all calls, and the judge outlives the nodes' processes.
  HistoryJudge(Machines* machines, const WriteAudit* audit, WorkloadHistory* history)
      : machines_(*machines), audit_(*audit), history_(*history) {}

  // These two are to be called before the first node starts. `scenario` outlives the judge.
  // Adds the guarantees of synchronous replication, if the scenario promises or expects them.
  void CheckDurability(const Scenario& scenario);
  // REQUIRES: the scenario has mixed clients.
  void CheckMixedClients(const Scenario& scenario);

  // REQUIRES for both: CheckMixedClients was called.
  void OnReply(const traffic::Operation& operation) { mixed_->OnReply(operation); }
  void OnProtocolError(uint32_t node, const std::string& error) {
    mixed_->OnProtocolError(node, error);
  }

  // Adds the verdicts to what the clients have measured. To be called once, at the end.
  void Finish(const HazardLog& hazards, std::span<const Clients::StaleRead> stale_reads,
              FinalData::AllVersions all_versions, ClientResult* result);

 private:
  std::vector<WriteStall> FindStalls(const FinalData& data) const;

  Machines& machines_;
  const WriteAudit& audit_;
  WorkloadHistory& history_;
  const Scenario* durable_ = nullptr;  // see CheckDurability
  std::optional<traffic::HistoryChecks> mixed_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_HISTORY_HISTORY_JUDGE_H_
