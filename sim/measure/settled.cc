#include "sim/measure/settled.h"

#include <algorithm>

#include "sim/scenario/types/node_options.h"

namespace gossamer::sim {
namespace {

// Nodes that have lost each other report cluster_state:ok until the node timeout has passed.
bool AddressesAreTested(const Scenario& scenario, Instant now) {
  return std::ranges::all_of(scenario.timeline, [&](const TimelineItem& item) {
    if (item.pod.address == PodSpec::Address::kSame && !item.Is(ActionKind::kAddressChange))
      return true;
    const Instant changed = Instant{} + item.latest() + item.length.value_or(Duration{});
    return changed + OptionsOf(scenario.config).node_timeout * 2 < now;
  });
}

bool IsDealtWith(const VictimTimes& victim) {
  if (victim.returned) return true;
  return victim.fail_known.back() && (!victim.was_primary || victim.covered_known.back());
}

}  // namespace

bool FaultsAreOver(const Scenario& scenario, const FailoverTimeline& timeline, Instant now) {
  return !timeline.incidents().empty() &&
         std::ranges::all_of(scenario.timeline, [now](const TimelineItem& item) {
           // The steps of a procedure have no fixed times.
           return item.procedure.empty() &&
                  Instant{} + item.latest() + item.length.value_or(Duration{}) < now;
         });
}

bool IsCovered(const Scenario& scenario, const FailoverTimeline& timeline, Instant now) {
  return FaultsAreOver(scenario, timeline, now) &&
         std::ranges::all_of(timeline.incidents(), [](const IncidentTimes& incident) {
           return incident.NeedsCover() && incident.CoveredKnown(kShares.size() - 1).has_value();
         });
}

bool HasSettled(const Scenario& scenario, const FailoverTimeline& timeline, Instant now) {
  return FaultsAreOver(scenario, timeline, now) && timeline.service().all_served() &&
         timeline.not_ok() == 0 && AddressesAreTested(scenario, now) &&
         std::ranges::all_of(timeline.incidents(), [](const IncidentTimes& incident) {
           return std::ranges::all_of(incident.victims, IsDealtWith);
         });
}

}  // namespace gossamer::sim
