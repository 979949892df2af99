#include "sim/scenario/expect/default_limits.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/expect/run_length.h"
#include "sim/scenario/types/node_options.h"

namespace gossamer::sim {
namespace {

// Adds a limit on a metric, or an invariant if there is no `max`.
void AddLimit(const std::string& name, std::optional<int64_t> max, Scenario* scenario) {
  const ExpectKind kind = max ? ExpectKind::kMetric : ExpectKind::kInvariant;
  const auto names_it = [&](const Expectation& e) { return e.kind == kind && e.name == name; };
  if (std::ranges::any_of(scenario->expect, names_it)) return;
  Expectation& limit = scenario->expect.emplace_back();
  limit.kind = kind;
  limit.name = name;
  limit.max = max;
  limit.text = max ? name + " at most " + FormatMetric(name, *max) : "invariant " + name;
  limit.is_default_limit = true;
}

}  // namespace

Duration ExplainedLoss(const Scenario& scenario) {
  Duration longest = AnswerTime(scenario);
  for (const NodeOverride& nodes : scenario.overrides) {
    if (!nodes.config.contains("cluster-node-timeout")) continue;
    longest = std::max(longest, OptionsOf(nodes.config).node_timeout * 2 + Seconds(1));
  }
  return longest;
}

void SetDefaultLimits(Scenario* scenario) {
  if (!scenario->has_default_limits) return;
  std::erase_if(scenario->expect, [](const Expectation& e) { return e.is_default_limit; });
  const std::optional<WorkloadSpec>& workload = scenario->workload;
  const bool has_clients = workload && workload->clients > 0;
  AddLimit("emptied-shards", 0, scenario);
  if (workload && workload->initial_keys) AddLimit("lost-initial-keys", 0, scenario);
  if (has_clients || scenario->app || scenario->replication.write_bytes_per_s > 0)
    AddLimit("loss-window", ExplainedLoss(*scenario).us, scenario);
  AddLimit(scenario->group ? "down-at-end" : "unserved-slots", 0, scenario);
  if (scenario->start == StartKind::kNodesConf) AddLimit("unassigned-slots", 0, scenario);
  AddLimit("unstable", 0, scenario);
  if (has_clients) AddLimit("client-unrecovered", 0, scenario);
  if (scenario->data) AddLimit("aborted-syncs", 0, scenario);
  AddLimit("all", std::nullopt, scenario);
}

std::string AcceptingExpectation(std::string_view metric, int64_t value) {
  std::string max = std::to_string(value);
  if (MetricUnitOf(metric) == MetricUnit::kMicroseconds)
    max = std::to_string((value + Seconds(1).us - 1) / Seconds(1).us) + "s";
  return "{metric: " + std::string(metric) + ", max: " + max + "}";
}

}  // namespace gossamer::sim
