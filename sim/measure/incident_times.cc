// This file has the queries on the results of a FailoverTimeline.
#include <algorithm>
#include <optional>
#include <vector>

#include "sim/measure/common/statistics.h"
#include "sim/measure/failover_timeline.h"
#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim {
namespace {

// Returns the greatest of `of(victim)` over the victims for which `counts(victim)`, or null when
// one of them has none.
template <class Counts, class Of>
std::optional<Instant> Greatest(const IncidentTimes& incident, Counts counts, Of of) {
  Instant greatest = incident.at;
  for (const VictimTimes& victim : incident.victims) {
    if (!counts(victim)) continue;
    const std::optional<Instant> value = of(victim);
    if (!value) return std::nullopt;
    greatest = std::max(greatest, *value);
  }
  return greatest;
}

template <class Of>
std::optional<Instant> Least(const IncidentTimes& incident, Of of) {
  std::optional<Instant> least;
  for (const VictimTimes& victim : incident.victims) {
    const std::optional<Instant> value = of(victim);
    if (value && (!least || *value < *least)) least = value;
  }
  return least;
}

bool Survives(const VictimTimes& victim) { return victim.has_survivor; }
bool Any(const VictimTimes& /*victim*/) { return true; }
bool WantsCover(const VictimTimes& victim) { return victim.was_primary && victim.has_survivor; }

}  // namespace

bool TakesNodesAway(FaultKind kind) {
  const FaultCategory category = FaultInfoOf(kind).category;
  return category == FaultCategory::kExit || category == FaultCategory::kPause ||
         category == FaultCategory::kPartition;
}

size_t IncidentTimes::primaries() const {
  return static_cast<size_t>(std::count_if(victims.begin(), victims.end(),
                                           [](const VictimTimes& v) { return v.was_primary; }));
}
std::optional<Instant> IncidentTimes::FirstPfail() const {
  return Least(*this, [](const VictimTimes& v) { return v.first_pfail; });
}
std::optional<Instant> IncidentTimes::FirstFail() const {
  return Least(*this, [](const VictimTimes& v) { return v.first_fail; });
}
std::optional<Instant> IncidentTimes::AllFail(size_t share) const {
  const bool survivors = std::any_of(victims.begin(), victims.end(), Survives);
  return Greatest(*this, survivors ? Survives : Any,
                  [&](const VictimTimes& v) { return v.fail_known[share]; });
}
std::optional<Instant> IncidentTimes::Covered() const {
  return Greatest(*this, WantsCover, [](const VictimTimes& v) { return v.covered; });
}
std::optional<Instant> IncidentTimes::CoveredKnown(size_t share) const {
  return Greatest(*this, WantsCover, [&](const VictimTimes& v) { return v.covered_known[share]; });
}
std::optional<Instant> IncidentTimes::SlotsCovered() const {
  return NeedsCover() ? Covered() : std::nullopt;
}
std::optional<Instant> IncidentTimes::ClusterOk() const {
  return NeedsCover() ? ok.back() : std::nullopt;
}
bool IncidentTimes::NeedsCover() const {
  return std::any_of(victims.begin(), victims.end(), WantsCover);
}
bool IncidentTimes::AllReturned() const {
  return std::all_of(victims.begin(), victims.end(),
                     [](const VictimTimes& v) { return v.returned.has_value(); });
}

std::optional<int64_t> ElectionTotals::VotesUs(uint32_t per_mille) const {
  if (votes_us.empty()) return std::nullopt;
  std::vector<int64_t> sorted = votes_us;
  std::sort(sorted.begin(), sorted.end());
  return QuantileOf(sorted, per_mille);
}

}  // namespace gossamer::sim
