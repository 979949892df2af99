// A DataExamination collects the evidence of a run with a workload, and has sim/check/data rule on
// it. It is the same for simulated nodes and binaries. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_EVIDENCE_DATA_EXAMINATION_H_
#define GOSSAMER_SIM_CHECK_EVIDENCE_DATA_EXAMINATION_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/check/app/data/follow_writes.h"
#include "sim/check/app/data/write_recorder.h"
#include "sim/check/common/verdict.h"
#include "sim/check/data/data_judge.h"
#include "sim/check/data/guarantees.h"
#include "sim/check/evidence/final_read.h"
#include "sim/check/evidence/run_logger.h"
#include "sim/model/common/client_side.h"

namespace gossamer::sim {

class DataExamination {
 public:
  // Begins with the nodes as they are now. The references outlive it.
  DataExamination(const Scenario& scenario, const std::vector<NodeInfo>& nodes, const Hosts& hosts,
                  ClientSide side, const HazardLog& hazards);

  // It has to observe the run, and also the final read.
  Observer* observer() { return &logger_; }

  // These are called once each, in this order, for the calls of an Examiner. ReadKeys is optional.
  // Returns the hazards, as ApplyFaultModel does.
  HazardLog Stop();
  void ReadKeys(Timeline* timeline, RunUntil run_until);
  // Judges the acknowledged writes, and adds to what *result says of the shards' data.
  void JudgeWrites(ClientResult* clients, Verdicts* verdicts, RunResult* result);
  // Adds the other verdicts.
  void JudgeRest(ClientResult* clients, Verdicts* verdicts);

 private:
  HazardLog ModelledHazards() const;
  judge::Evidence EvidenceOf(const HazardLog& hazards) const;

  const Scenario& scenario_;
  const std::vector<NodeInfo>& nodes_;
  const Hosts& hosts_;
  const ClientSide side_;
  const HazardLog& hazards_;
  RunLogger logger_;
  std::optional<app::WriteRecorder> application_;
  // From Stop on:
  Instant end_;
  judge::Guarantees guarantees_;
  Verdicts found_;  // for JudgeRest
  // From JudgeWrites on:
  std::optional<Readings> readings_;
  app::FollowedWrites followed_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_EVIDENCE_DATA_EXAMINATION_H_
