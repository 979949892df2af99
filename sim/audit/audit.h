// RunAudit() simulates what can happen to an existing cluster, works out advice, rehearses it, and
// simulates the same events again in the state that the rehearsal reached.
//
// The result depends only on the facts and the options. SOURCE: tools/manual/simulator/audit.md.
// Thread safety: a pure function, apart from the Runner.
#ifndef GOSSAMER_SIM_AUDIT_AUDIT_H_
#define GOSSAMER_SIM_AUDIT_AUDIT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "sim/audit/client_option.h"
#include "sim/audit/cluster_facts.h"
#include "sim/audit/durability.h"
#include "sim/audit/events.h"
#include "sim/audit/node_timeout.h"
#include "sim/audit/rearrange.h"
#include "sim/audit/rehearsal.h"

namespace gossamer::sim::audit {

struct Audit {
  ClusterFacts facts;
  Options options;
  Placement today;  // empty without a layout
  Placement after;
  Duration node_timeout;
  // The worst first. A cluster that is down has at most one, with Event::kNone.
  std::vector<Finding> findings;

  std::vector<Step> steps;  // none if their rehearsal failed
  Rehearsal rehearsal = Rehearsal::kNotRun;
  std::vector<Setting> settings;
  // What would help too, but has a violated precondition.
  std::vector<Setting> withheld_settings;
  std::vector<std::string> step_obstacles;  // sentences
  const ClientOption* client_option = nullptr;
  std::vector<Shortfall> shortfalls;  // that remain after the steps
  bool minimum_blocks_steps = false;  // more steps would help, but each would stop writes
  std::optional<uint32_t> unserved_after_promotions;  // see RehearsePromotions()
  std::optional<TimeoutSearch> timeout_search;
  std::optional<ReplicationComparison> replication;

  uint64_t seeds = 0;  // seeds per recoverable loss
  uint64_t runs = 0;
  Omissions omitted;

  bool is_down() const { return facts.Has(Impact::kOutage); }
  // True if there is advice that changes the simulated cluster.
  bool has_advice() const {
    return !steps.empty() || !settings.empty() || client_option != nullptr;
  }
  // True if the steps or settings end the problem.
  bool AdviceEnds(const Problem& problem) const;
  // These cover problems and findings. Repairs without commands are not assumed to be done.
  Risk risk() const;
  Risk risk_after() const;
};

// Fails with the Runner's error, or with kInvalidArgument for a cluster that cannot be simulated.
absl::StatusOr<Audit> RunAudit(ClusterFacts facts, const Options& options, Runner runner);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_AUDIT_H_
