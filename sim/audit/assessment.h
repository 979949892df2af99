// Assess() runs the events of a plan on one state of the cluster, and grades them. The state after
// the advice is assessed exactly as today's is.
//
// SOURCE: tools/manual/simulator/audit.md, "Findings". Thread safety: as Trials.
#ifndef GOSSAMER_SIM_AUDIT_ASSESSMENT_H_
#define GOSSAMER_SIM_AUDIT_ASSESSMENT_H_

#include <cstddef>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/audit/client_option.h"
#include "sim/audit/events.h"

namespace gossamer::sim::audit {

struct AssessedState {
  When when = When::kToday;
  const Variant* cluster = nullptr;
  const ManagedService* service = nullptr;      // null for a self-managed cluster
  const ClientOption* client_option = nullptr;  // null: the library has its defaults
};

struct AssessedEvent {
  Harm harm;
  Risk risk = Risk::kNone;
  Scenario scenario;  // the scenario that shows the harm
  size_t shard = 0;   // the shard on which it is shown
  bool clients_omitted = false;
};

// Returns one entry per event of the plan. `today` numbers the nodes of these events, and `budget`
// is for runs with clients. Errors are those of Trials::Run.
absl::StatusOr<std::vector<AssessedEvent>> Assess(const AssessedState& state, const EventPlan& plan,
                                                  const Placement& today, const Options& options,
                                                  Budget budget, Trials* trials);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_ASSESSMENT_H_
