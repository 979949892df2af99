#include "sim/scenario/expect/run_length.h"

#include <algorithm>

#include "sim/scenario/types/node_options.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

bool TakesAway(const TimelineItem& item) {
  if (!item.is_fault || item.length) return false;
  return item.fault == FaultKind::kKill || item.fault == FaultKind::kHostLoss ||
         item.fault == FaultKind::kPause || item.fault == FaultKind::kPartition;
}

Duration LongestNodeTimeout(const Scenario& scenario) {
  Duration timeout = OptionsOf(scenario.config).node_timeout;
  for (const TimelineItem& item : scenario.timeline) {
    if (!item.config.contains("cluster-node-timeout")) continue;
    timeout = std::max(timeout, OptionsOf(item.config).node_timeout);
  }
  return timeout;
}

}  // namespace

bool DemandsRecovery(const Scenario& scenario) {
  return std::any_of(scenario.expect.begin(), scenario.expect.end(), [](const Expectation& e) {
    return e.kind == ExpectKind::kState && e.name != "converged";
  });
}

Duration LongestWay(const Scenario& scenario) {
  Duration longest;
  for (const LatencySpec& spec :
       {scenario.latency, scenario.between_zones.value_or(LatencySpec())}) {
    for (const auto& [ppm, latency] : spec.quantiles) longest = std::max(longest, latency);
  }
  return longest;
}

Duration AnswerTime(const Scenario& scenario) {
  return LongestNodeTimeout(scenario) * 2 + Seconds(1);
}

std::string TooShortText(const Scenario& scenario, Duration at) {
  const Duration timeout = LongestNodeTimeout(scenario);
  const Duration left = scenario.duration - at;
  if (left >= timeout + timeout / 2) return "";
  return "the run ends " + FormatDuration(left) + " after it; with a node timeout of " +
         FormatDuration(timeout) + " detection and failover take up to " +
         FormatDuration(AnswerTime(scenario));
}

void WarnShortRun(const Scenario& scenario, DiagnosticSink* sink) {
  if (!DemandsRecovery(scenario) && !scenario.has_default_limits) return;
  const TimelineItem* first = nullptr;
  Duration last;
  for (const TimelineItem& item : scenario.timeline) {
    if (!TakesAway(item)) continue;
    last = std::max(last, item.latest());
    if (first == nullptr && !TooShortText(scenario, item.latest()).empty()) first = &item;
  }
  if (first == nullptr) return;
  sink->Add(Severity::kWarning, first->place, 1,
            "too short for this fault: " + TooShortText(scenario, first->latest()),
            "write duration: " + FormatDuration(last + AnswerTime(scenario)));
}

}  // namespace gossamer::sim
