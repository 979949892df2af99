#include "sim/scenario/expect/expectations.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "core/base/enum_names.h"
#include "sim/scenario/expect/run_values.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {

bool ExpectsByName(const Scenario& scenario, Invariant invariant) {
  return std::ranges::any_of(scenario.expect, [invariant](const Expectation& e) {
    return e.kind == ExpectKind::kInvariant && e.name == gossamer::NameOf<'_'>(invariant);
  });
}

bool ConcernsApplication(const Expectation& expectation) {
  return expectation.kind == ExpectKind::kOutput ||
         (expectation.kind == ExpectKind::kMetric && expectation.name.starts_with("app-"));
}

void ExpectApplicationToRecover(Scenario* scenario) {
  for (const std::string name : {"app-failures", "app-unrecovered"}) {
    const auto bounds = [&](const Expectation& e) {
      return e.kind == ExpectKind::kMetric && e.name == name;
    };
    if (std::ranges::any_of(scenario->expect, bounds)) continue;
    Expectation& e = scenario->expect.emplace_back();
    e.kind = ExpectKind::kMetric;
    e.name = name;
    e.max = 0;
    e.text = name + " at most 0";
  }
}

const std::vector<NameInfo>& StateNames() {
  static const std::vector<NameInfo> kNames = {
      {"covered",
       "every slot that ever had an owner has a live primary that is not marked FAIL, in its own "
       "view and in that of half of the live nodes, and no slot remains unserved"},
      {"converged", "all live nodes have the same view of slots, epochs and roles"},
      {"ok", "every live node reports cluster_state:ok, and no slot remains unserved"},
      {"served",
       "the owner of every slot would answer a client, and service does not keep going down"},
  };
  return kNames;
}

const std::vector<MetricInfo>& Metrics() {
  static const std::vector<MetricInfo> kMetrics = [] {
    std::vector<MetricInfo> metrics;
    for (const RunValue& value : RunValues()) {
      if (!value.uses.metric) continue;
      metrics.push_back({value.name, value.unit == ValueUnit::kSampledMicros, value.about});
    }
    return metrics;
  }();
  return kMetrics;
}

const std::vector<std::string_view>& MetricStatistics() {
  static const std::vector<std::string_view> kStatistics = {"min", "p50", "p90",
                                                            "p99", "max", "count"};
  return kStatistics;
}

std::vector<std::string> MetricNames() {
  std::vector<std::string> names;
  for (const MetricInfo& metric : Metrics()) {
    if (!metric.sampled) {
      names.emplace_back(metric.name);
      continue;
    }
    for (const std::string_view statistic : MetricStatistics()) {
      names.push_back(std::string(metric.name) + "." + std::string(statistic));
    }
  }
  return names;
}

std::optional<MetricUnit> MetricUnitOf(std::string_view name) {
  const std::vector<std::string> names = MetricNames();
  if (std::find(names.begin(), names.end(), name) == names.end()) return std::nullopt;
  const ValueUnit unit = RunValueNamed(name.substr(0, name.find('.'))).unit;
  if (unit == ValueUnit::kPpm) return MetricUnit::kShare;
  const bool time = unit != ValueUnit::kCount && !name.ends_with(".count");
  return time ? MetricUnit::kMicroseconds : MetricUnit::kCount;
}

std::string FormatMetric(std::string_view name, int64_t value) {
  switch (MetricUnitOf(name).value_or(MetricUnit::kCount)) {
    case MetricUnit::kMicroseconds:
      return FormatDuration(Micros(value));
    case MetricUnit::kShare:
      return FormatShare(Ppm{static_cast<uint32_t>(value)});
    case MetricUnit::kCount:
      break;
  }
  return std::to_string(value);
}

const std::vector<NameInfo>& InvariantNames() {
  static const std::string kAll = [] {
    std::vector<std::string> others;
    for (const InvariantInfo& info : Invariants()) {
      if (!info.in_all()) others.push_back(InvariantName(info.id));
    }
    return "every invariant below except " + absl::StrJoin(others.begin(), others.end() - 1, ", ") +
           " and " + others.back();
  }();
  static const std::vector<NameInfo> kNames = [] {
    std::vector<NameInfo> names = {{"all", kAll}};
    for (const InvariantInfo& info : Invariants())
      names.push_back({gossamer::NameOf<'_'>(info.id), info.rule});
    return names;
  }();
  return kNames;
}

}  // namespace gossamer::sim
