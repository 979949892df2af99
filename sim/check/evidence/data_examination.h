// A DataExamination collects the evidence of a run with a workload, and has sim/check/data rule on
// it. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_EVIDENCE_DATA_EXAMINATION_H_
#define GOSSAMER_SIM_CHECK_EVIDENCE_DATA_EXAMINATION_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/check/app/data/follow_writes.h"
#include "sim/check/app/data/write_recorder.h"
#include "sim/check/data/data_judge.h"
#include "sim/check/data/guarantees.h"
#include "sim/check/evidence/final_read.h"
#include "sim/check/evidence/run_logger.h"
#include "sim/model/common/client_side.h"
#include "sim/model/initial_keys.h"

namespace gossamer::sim {

// Leaves out reads that miss a lost write: they show the loss, not a replica that is behind.
void CountStaleReads(const WriteHistory& history, const Clients& clients, ClientResult* result);

class DataExamination {
 public:
  // Begins with the nodes as they are now. The references outlive it.
  DataExamination(const Scenario& scenario, const std::vector<NodeInfo>& nodes, const Hosts& hosts,
                  ClientSide side, const HazardLog& hazards);

  // It has to observe the run, and also the final read.
  Observer* observer() { return &logger_; }

  // Stops the clients, and returns what is known without changing the nodes.
  ClientResult Stop();
  // One of these two follows. They set `clients`, and what the result says of the shards' data.
  void Finish(Timeline* timeline, FinalRead::RunUntil run_until, RunResult* result);
  void FinishWithoutReading(RunResult* result) {
    Conclude(side_.peek(/*with_files=*/true), result);
  }

 private:
  judge::Evidence EvidenceOf(const HazardLog& hazards, const judge::Readings& readings) const;
  judge::DataFindings Judge(const judge::Readings& readings, WriteHistory* history,
                            ClientResult* result);
  void Conclude(const judge::Readings& readings, RunResult* result);

  const Scenario& scenario_;
  const std::vector<NodeInfo>& nodes_;
  const Hosts& hosts_;
  const ClientSide side_;
  const HazardLog& hazards_;
  RunLogger logger_;
  judge::Guarantees guarantees_;  // from Stop on
  std::optional<InitialKeys> initial_keys_;
  std::optional<app::WriteRecorder> application_;
  app::FollowedWrites followed_;  // from Conclude on
  Instant end_;
  ClientResult measured_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_EVIDENCE_DATA_EXAMINATION_H_
