// ReplicaChecks compares each replica with its primary: their data at equal offsets
// (`replica_data`), and whether the replica catches up once all faults have ended
// (`replica_progress`). Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_DATA_REPLICA_CHECKS_H_
#define GOSSAMER_SIM_CHECK_DATA_REPLICA_CHECKS_H_

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/common/verdict.h"
#include "sim/check/data/hazard_log.h"
#include "sim/check/data/run_log.h"

namespace gossamer::sim::judge {

// The reason of an exemption from `replica_data` and `restored_data`.
inline constexpr char kAlteredFiles[] = "data files were altered";
inline constexpr char kUnreplicatedChanges[] = "unreplicated changes by an operator";

// Returns "A and B", and leaves out most of what long values have in common at their beginning.
std::string DifferenceText(std::string a, std::string b);

// What a scenario's machines let one expect of a replica.
struct Progress {
  const char* slow_machines = nullptr;  // if set, it need not get in sync; see Guarantees
  bool connects = false;  // it connects to its primary even while a limit ends each sync
};

class ReplicaChecks {
 public:
  using Connections = std::set<std::pair<uint32_t, uint32_t>>;  // from a node to a client port

  // A fault whose effect ends within this time of BeginCalm exempts no replica.
  static constexpr Duration kLongestAftereffect = Seconds(30);

  // `keys` are the names behind Sample::digests. The pointers outlive it.
  ReplicaChecks(std::vector<std::string> keys, const RunLog* log, const HazardLog* hazards,
                DescribeValue describe = nullptr)
      : keys_(std::move(keys)), log_(*log), hazards_(*hazards), describe_(std::move(describe)) {}

  // The samples are of one instant.
  void Compare(Instant at, std::span<const Sample> samples);
  const InvariantVerdict& data_verdict() const { return data_; }

  // Forgets which replicas have been in sync, and all connections but the open ones.
  void BeginCalm(Instant at, Connections open);
  void OnConnection(uint32_t from, uint32_t to) { connections_.emplace(from, to); }
  // Returns the shards with a replica that could have made that progress since then, but has not.
  std::set<uint32_t> LaggingShards(Progress expected) const;
  // `exemption`, if it is one, applies to all replicas that are not in sync.
  InvariantVerdict JudgeProgress(Instant at, Progress expected, const Exemption& exemption) const;
  // Judges `operations_finish` for the replicas of running primaries.
  InvariantVerdict JudgeSyncs(Instant at) const;

 private:
  void CompareForks(Instant at, const Sample& primary, const Sample& replica);
  bool Lags(uint32_t node) const;
  // Says whether it has loaded its data, but not connected to its primary.
  bool IsIdle(uint32_t replica) const;
  Exemption WhyMayLag(uint32_t replica, Progress expected) const;

  const std::vector<std::string> keys_;
  const RunLog& log_;
  const HazardLog& hazards_;
  const DescribeValue describe_;
  Instant calm_at_;
  Connections connections_;
  InvariantVerdict data_{Invariant::kReplicaData};
  std::set<uint32_t> diverged_;  // each is reported once
  std::set<uint32_t> synced_;
  std::set<uint32_t> answered_;  // since BeginCalm
  std::set<uint32_t> waiting_;   // see Sample::awaits_term
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_REPLICA_CHECKS_H_
