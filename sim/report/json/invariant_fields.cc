#include "sim/report/json/invariant_fields.h"

#include <algorithm>
#include <optional>

namespace gossamer::sim {

void InvariantFields(const InvariantVerdict& invariant, JsonFields& out) {
  out.Add("invariant", invariant.name(), "name of the invariant");
  out.Add("verdict", invariant.result(), "inconclusive if no case was checked");
  out.Add("judged", invariant.judged, "cases checked");
  out.List("exemptions", invariant.exemptions, "cases skipped",
           [](const auto& exemption, JsonFields& one) {
             one.Add("reason", exemption.first, "why the invariant did not apply");
             one.Add("count", exemption.second, "cases with this reason");
           });
  out.List("exemption_causes", invariant.causes, "for each reason, the evidence of its first case",
           [](const auto& entry, JsonFields& one) {
             const ExemptionCause& cause = entry.second;
             const bool all = cause.node == ExemptionCause::kAllNodes;
             one.Add("reason", entry.first, "as in exemptions");
             one.Add("node", all ? std::nullopt : std::optional(cause.node), "null: all nodes");
             one.Add("from_us", std::max(cause.from, Instant{}) - Instant{},
                     "time from the start of the run");
             one.Add("until_us",
                     cause.until == kNever
                         ? std::nullopt
                         : std::optional(std::max(cause.until, Instant{}) - Instant{}),
                     "null: to the end");
             one.Add("event", cause.event, "what was recorded");
           });
}

}  // namespace gossamer::sim
