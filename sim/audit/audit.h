// RunAudit() simulates what can happen to an existing cluster, works out advice, and simulates the
// same events again with that advice applied.
//
// The result depends only on the facts and the options. SOURCE: sim/audit/README.md. Thread safety:
// a pure function, apart from the Runner.
#ifndef GOSSAMER_SIM_AUDIT_AUDIT_H_
#define GOSSAMER_SIM_AUDIT_AUDIT_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "sim/audit/cases.h"
#include "sim/audit/cluster_facts.h"
#include "sim/audit/durability.h"
#include "sim/audit/harm.h"
#include "sim/audit/node_timeout.h"
#include "sim/audit/options.h"
#include "sim/audit/placement.h"
#include "sim/audit/rearrange.h"
#include "sim/audit/trials.h"
#include "sim/audit/variant.h"

namespace gossamer::sim::audit {

enum class Event : uint8_t {
  kNone,  // the cluster as it is, if it is damaged already
  kLoss,
  kRestart,           // of a primary
  kFullRestart,       // of all nodes
  kShardLoss,         // shows cluster-require-full-coverage
  kLossDuringOutage,  // shows cluster-replica-validity-factor
  kFullSync,          // shows client-output-buffer-limit
};

struct Finding {
  Event event = Event::kLoss;
  CaseGroup group;  // without cases for kNone and kFullRestart
  Risk risk = Risk::kNone;
  Harm today;
  std::optional<Harm> after;  // if there is advice
  Risk risk_after = Risk::kNone;
  Change change = Change::kSame;
  Scenario scenario;  // shows `today` for the first case; to be written with ScenarioText
};

struct Audit {
  ClusterFacts facts;
  Options options;
  Placement today;
  Placement after;
  Duration node_timeout;
  std::vector<Finding> findings;  // the worst first

  std::vector<Step> steps;
  bool rehearsal_failed = false;  // the steps failed in a simulation, and were dropped
  std::vector<Setting> settings;
  std::vector<Shortfall> shortfalls;  // that remain after the steps
  std::optional<TimeoutSearch> timeout_search;
  std::optional<ReplicationComparison> replication;

  uint64_t seeds = 0;  // of the losses that recover
  uint64_t runs = 0;
  // What sampling left out.
  uint64_t cases_not_simulated = 0;
  uint64_t findings_without_clients = 0;
  bool pairs_sampled = false;
  // Checks of settings that could not be made: the full sync would take more than 30 minutes; the
  // cluster is damaged, or cannot lose a voter.
  bool full_sync_too_long = false;
  bool outage_settings_skipped = false;

  bool has_advice() const { return !steps.empty() || !settings.empty(); }
  Risk risk() const { return findings.empty() ? Risk::kNone : findings.front().risk; }
};

// Fails with the Runner's error, or with kInvalidArgument for a cluster that cannot be simulated.
absl::StatusOr<Audit> RunAudit(ClusterFacts facts, const Options& options, Runner runner);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_AUDIT_H_
