// JudgeData() is the one judge of the clients' data, for simulated nodes and for binaries. It
// counts the lost writes and checks `kept_writes`, `no_lost_write`, the strict form of
// `linearizable`, and the counts of WAIT.
//
// It sees only what an outsider sees; tools/lint/layers.py keeps headers with node state out of
// this folder. SOURCE: tools/manual/simulator/data_loss.md. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_CHECK_DATA_DATA_JUDGE_H_
#define GOSSAMER_SIM_CHECK_DATA_DATA_JUDGE_H_

#include <span>
#include <vector>

#include "sim/check/common/verdict.h"
#include "sim/check/data/application_writes.h"
#include "sim/check/data/guarantees.h"
#include "sim/check/data/hazard_log.h"
#include "sim/check/data/run_log.h"
#include "sim/clients/client_result.h"
#include "sim/clients/readings.h"
#include "sim/clients/traffic/history.h"
#include "sim/clients/write_history.h"

namespace gossamer::sim::judge {

inline constexpr char kUndecided[] = "final read not possible";  // an exemption

struct Evidence {
  const Guarantees& guarantees;
  const RunLog& log;  // without nodes if the faults are not known; losses are then only counted
  const HazardLog& hazards;  // as ApplyFaultModel returns them
  const Readings& readings;
  const traffic::History& commands;
  bool lists = false;  // each key is a list of its versions
  Instant end;         // of the measured run
  std::span<const ApplicationWrite> application = {};
};

// What is known of the data even if no client has written any.
struct DataFindings {
  std::vector<uint32_t> emptied_by;     // the nodes that have emptied their shard
  std::vector<uint32_t> unverified_by;  // see EmptiedShards::FindUnverified
  uint64_t lost_initial_keys = 0;
};

// Marks the writes that have survived, counts their fates in *result, and adds to *verdicts.
// REQUIRES: no write is marked yet, and the history has kept its requests if the guarantees are
// strict.
DataFindings JudgeData(const Evidence& evidence, WriteHistory* history, ClientResult* result,
                       Verdicts* verdicts);

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_DATA_JUDGE_H_
