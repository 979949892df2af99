// These functions express planned steps and settings as remedies, and keep those out of the plan
// whose preconditions are violated.
//
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_AUDIT_PLAN_REMEDIES_H_
#define GOSSAMER_SIM_AUDIT_PLAN_REMEDIES_H_

#include <span>
#include <string>
#include <vector>

#include "sim/audit/rearrange.h"
#include "sim/audit/variant.h"
#include "sim/check/health/remedy/remedy.h"

namespace gossamer::sim::audit {

Remedy RemedyOf(const Setting& setting);
// `before` is the placement when the step starts.
Remedy RemedyOf(const Step& step, const Placement& before);

// Returns the violated preconditions of the first step that has any.
std::vector<std::string> FirstViolations(const ObservedCluster& cluster, Placement placement,
                                         std::span<const Step> steps);

struct SafeSteps {
  std::vector<Step> steps;
  bool avoids_nodes = false;  // the planner's first choice has violated a precondition
};
SafeSteps PlanSafely(const ObservedCluster& cluster, Placement placement,
                     std::vector<Step> (*planner)(const Placement&));

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_PLAN_REMEDIES_H_
