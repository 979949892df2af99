// PlanEvents() lists what can happen to a cluster, and chooses what to simulate within a budget.
//
// A loss that the placement shows to be fatal is always listed. SOURCE:
// tools/manual/simulator/audit.md. Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_AUDIT_EVENTS_H_
#define GOSSAMER_SIM_AUDIT_EVENTS_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/audit/cases.h"
#include "sim/audit/harm.h"
#include "sim/audit/trials.h"
#include "sim/audit/variant.h"
#include "sim/check/health/common/options.h"

namespace gossamer::sim::audit {

enum class Event : uint8_t {
  kNone,  // the cluster as it is, if it is down already
  kLoss,
  kRestart,           // of a primary
  kFullRestart,       // of all nodes
  kShardLoss,         // shows cluster-require-full-coverage
  kLossDuringOutage,  // shows cluster-replica-validity-factor
  kFullSync,          // shows client-output-buffer-limit
};

inline bool IsRestart(Event event) {
  return event == Event::kRestart || event == Event::kFullRestart;
}

struct Finding {
  Event event = Event::kLoss;
  CaseGroup group;  // without cases for kNone and kFullRestart
  Risk risk = Risk::kNone;
  Harm today;
  std::optional<Harm> after;  // if there is advice
  Risk risk_after = Risk::kNone;
  Change change = Change::kSame;
  Scenario scenario;  // shows `today` for the first case; to be written with ScenarioText

  bool is_single_loss() const { return event == Event::kLoss && group.cases.front().size() == 1; }
};

enum class When : bool { kToday, kAfter };

// What an audit has left out.
struct Omissions {
  uint64_t cases = 0;  // cases not simulated on today's cluster
  uint64_t findings_without_clients = 0;
  bool pairs_sampled = false;
  bool outage_settings = false;  // the cluster cannot lose a voter
};

struct EventPlan {
  std::vector<Finding> events;             // only `event` and `group` are set
  std::set<std::string> simulated_losses;  // by LossKey()
  uint64_t seeds = 0;                      // seeds per recoverable loss
  Omissions omitted;
};

// REQUIRES: all primaries with slots are up.
EventPlan PlanEvents(const Variant& today, const Placement& after, const Options& options,
                     Budget budget);

const Prediction& PredictionAt(const CaseGroup& group, When when);
// Losses with one key are simulated once.
std::string LossKey(const CaseGroup& group, When when);
// False if every seed has the same result.
bool NeedsSeeds(const Prediction& prediction);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_EVENTS_H_
