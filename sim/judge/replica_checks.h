// ReplicaChecks compares each replica with its primary: their data at equal offsets
// (`replica_data`), and whether the replica catches up once all faults have ended
// (`replica_progress`). Thread safety: none.
#ifndef GOSSAMER_SIM_JUDGE_REPLICA_CHECKS_H_
#define GOSSAMER_SIM_JUDGE_REPLICA_CHECKS_H_

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/clients/client_result.h"
#include "sim/judge/hazard_log.h"
#include "sim/judge/run_log.h"

namespace gossamer::sim::judge {

class ReplicaChecks {
 public:
  // `keys` are the names behind Sample::digests. The pointers outlive it.
  ReplicaChecks(std::vector<std::string> keys, const RunLog* log, const HazardLog* hazards)
      : keys_(std::move(keys)), log_(*log), hazards_(*hazards) {}

  // The samples are of one instant.
  void Compare(Instant at, std::span<const Sample> samples);
  const HistoryVerdict& data_verdict() const { return data_; }

  // Forgets which replicas have been in sync.
  void BeginCalm() { synced_.clear(); }
  // Returns the shards with a replica that could have been in sync since then, but was not.
  std::set<uint32_t> LaggingShards() const;
  // If `exemption` is not empty, replicas that are not in sync are exempt for that reason.
  HistoryVerdict JudgeProgress(Instant at, std::string_view exemption) const;

 private:
  void CompareForks(Instant at, const Sample& primary, const Sample& replica);
  bool Lags(uint32_t node) const;
  std::string_view WhyCannotSync(uint32_t replica) const;

  const std::vector<std::string> keys_;
  const RunLog& log_;
  const HazardLog& hazards_;
  Instant now_;  // of the last samples
  HistoryVerdict data_;
  std::set<uint32_t> diverged_;  // each is reported once
  std::set<uint32_t> synced_;
  std::set<uint32_t> waiting_;  // see Sample::awaits_term
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_JUDGE_REPLICA_CHECKS_H_
