#include "sim/sweep/run_figures.h"

#include <algorithm>
#include <utility>

#include "sim/measure/phase_facts.h"
#include "sim/measure/phases.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/expect/run_values.h"

namespace gossamer::tool {
namespace {

// Files of the first release have only so many of the values.
constexpr int kRequiredValues = 21;

// Returns the key of the phase's figure. "slots_covered" is shortened to "covered", because that is
// what a study is mostly about.
std::string KeyOf(const sim::Phase& phase) {
  return phase.key == "slots_covered" ? "covered_us" : std::string(phase.key) + "_us";
}

// Names the phases that `compare` and `sweep` show by default.
std::string_view LabelOf(const sim::Phase& phase) {
  constexpr std::pair<std::string_view, std::string_view> kLabels[] = {
      {"first_pfail", "time to first PFAIL"},
      {"all_fail", "time until all see FAIL"},
      {"slots_covered", "time to slot coverage"},
      {"cluster_ok", "time to cluster ok"},
      {"pfail_to_covered", "PFAIL-to-coverage time"}};
  for (const auto& [key, label] : kLabels) {
    if (key == phase.key) return label;
  }
  return {};
}

std::optional<Duration> WorstOf(const sim::Phase& phase, const sim::RunReport& report) {
  std::optional<Duration> worst;
  for (const sim::IncidentTimes& incident : report.incidents) {
    if (sim::Lacks(phase, incident)) return std::nullopt;
    const std::optional<Duration> value = phase.of_incident(incident);
    if (value) worst = std::max(worst.value_or(Duration{}), *value);
  }
  return worst;
}

int64_t ScaleOf(const sim::RunValue& value) {
  return value.unit == sim::ValueUnit::kCount ? kMillionths : 1;
}

std::vector<FigureInfo> MakeInfos() {
  std::vector<FigureInfo> out;
  for (const sim::Phase& phase : sim::Phases()) {
    if (phase.of_incident == nullptr) continue;
    out.push_back({KeyOf(phase), FigureUnit::kMicros,
                   std::string(phase.label) + ", in the worst incident", /*optional=*/false,
                   LabelOf(phase)});
  }
  for (const sim::RunValue& value : sim::RunValuesIn(&sim::ValueUses::sweep)) {
    out.push_back({value.Key(), UnitOf(value.Key()), std::string(value.about),
                   value.uses.sweep > kRequiredValues, value.uses.label,
                   value.uses.negligible * ScaleOf(value)});
  }
  return out;
}

}  // namespace

const std::vector<FigureInfo>& FigureInfos() {
  static const std::vector<FigureInfo> kInfos = MakeInfos();
  return kInfos;
}

FigureValues FiguresOf(const sim::RunReport& report) {
  FigureValues figures;
  for (const sim::Phase& phase : sim::Phases()) {
    if (phase.of_incident == nullptr) continue;
    if (const auto worst = WorstOf(phase, report)) figures[KeyOf(phase)] = worst->us;
  }
  const sim::MeasuredValues measured(report);
  for (const sim::RunValue& value : sim::RunValuesIn(&sim::ValueUses::sweep)) {
    if (report.group != nullptr && !value.uses.groups) continue;
    if (const auto number = measured.Get(value.name))
      figures[value.Key()] = *number * ScaleOf(value);
  }
  // Statistics must not count writes that were not simulated, or errors that have not ended.
  const sim::Outcome& outcome = measured.outcome();
  // Shards that are known to be erased count even if others are in doubt.
  if (!outcome.emptied_shards.empty())
    figures["emptied_shards"] = std::ssize(outcome.emptied_shards) * kMillionths;
  if (!outcome.lost_bytes) {
    figures.erase("lost_bytes");
    figures.erase("lost_writes_us");
  }
  if (outcome.clients && !sim::IsRecovered(outcome.clients->recovery())) {
    figures.erase("client_error_time_us");
  }
  return figures;
}

int64_t NegligibleDifference(const SweepFigure& figure) {
  const auto info = std::ranges::find(FigureInfos(), figure.first, &FigureInfo::key);
  return info == FigureInfos().end() ? 0 : info->negligible;
}

bool IsOfGroup(const FigureValues& figures) { return figures.contains("failovers"); }

bool HasAny(const FigureValues& figures, std::string_view key) {
  const auto found = figures.find(key);
  return found != figures.end() && found->second > 0;
}

const std::vector<std::string>& FigureKeys() {
  static const std::vector<std::string> kKeys = [] {
    std::vector<std::string> keys;
    for (const FigureInfo& info : FigureInfos()) keys.push_back(info.key);
    return keys;
  }();
  return kKeys;
}

}  // namespace gossamer::tool
