#include "sim/measure/seeds_summary.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "sim/measure/outcome_text.h"
#include "sim/measure/phases.h"

namespace gossamer::sim {

// ---- Values ----

Verdict SeedVerdicts::verdict() const {
  if (!failed.empty()) return Verdict::kFail;
  return inconclusive.empty() ? Verdict::kPass : Verdict::kInconclusive;
}

bool SeedVerdicts::Add(uint64_t seed, Verdict verdict) {
  if (verdict == Verdict::kPass) return false;
  std::vector<uint64_t>& seeds = verdict == Verdict::kFail ? failed : inconclusive;
  seeds.push_back(seed);
  return seeds.size() == 1;
}

const RunReport* SeedsReport::FirstNotPassed() const {
  const auto found = std::find_if(whole.begin(), whole.end(), [](const RunReport& run) {
    return run.verdict != Verdict::kPass;
  });
  return found == whole.end() ? nullptr : &*found;
}

std::vector<std::string> SeedsReport::Warnings() const {
  if (warned.empty()) return {};
  std::vector<std::string> lines = WholeOf(warned.front()).warnings;
  if (runs == 1) return lines;
  for (std::string& line : lines) line = absl::StrCat("seed ", warned.front(), ": ", line);
  lines.insert(lines.begin(), SeedCountText(warned, runs) + " did not fail but had warnings");
  return lines;
}

void SeedsReport::SetComparisons(std::string name, std::vector<SeedsComparison> all) {
  baseline = std::move(name);
  comparisons = std::move(all);
  for (const SeedsComparison& comparison : comparisons) {
    if (comparison.verdict == Verdict::kFail) verdict = Verdict::kFail;
    if (comparison.verdict == Verdict::kInconclusive && verdict == Verdict::kPass) {
      verdict = Verdict::kInconclusive;
    }
  }
}

const RunReport& SeedsReport::WholeOf(uint64_t seed) const {
  const auto found = std::find_if(whole.begin(), whole.end(),
                                  [&](const RunReport& run) { return run.seed == seed; });
  GOSSAMER_CHECK(found != whole.end());
  return *found;
}

// ---- SeedsSummary ----

void SeedsSummary::Add(RunReport run) {
  SeedsReport& all = report_;
  bool first = all.runs++ == 0;
  first = AddIncidents(run) || first;
  first = AddVerdicts(run) || first;
  all.impacts.push_back({run.seed, OutcomeOf(run)});
  all.impacts.back().impact.details = {};
  const std::optional<DamageKind> kind = DamageOf(all.impacts.back().impact).Headline();
  if (kind && IsLasting(*kind) && seen_damage_[*kind]++ == 0) first = true;
  if (!run.warnings.empty()) {
    first = first || all.warned.empty();
    all.warned.push_back(run.seed);
  }
  all.last_seed = run.seed;
  all.digest.Add(run.seed);
  all.digest.Add(run.result.digest.high(), run.result.digest.low());
  all.wall_us += run.environment.wall_us;
  all.virtual_us += run.virtual_us();
  all.peak_rss_bytes = run.environment.peak_rss_bytes;
  const bool failure = run.verdict != Verdict::kPass || !run.violations.empty();
  if (failure && whole_failures_ < kWholeFailures) {
    ++whole_failures_;
    first = true;
  }
  if (candidates_.size() < kTypicalCandidates) candidates_.push_back(run);
  if (first) all.whole.push_back(std::move(run));
}

bool SeedsSummary::AddIncidents(const RunReport& run) {
  const size_t known = report_.incidents.size();
  // The run that has most of them names all.
  const bool fullest = run.incidents.size() > known;
  if (fullest) report_.incidents.resize(run.incidents.size());
  bool first = false;
  for (size_t i = 0; i < run.incidents.size(); ++i) {
    const IncidentTimes& incident = run.incidents[i];
    SeedIncident& out = report_.incidents[i];
    if (fullest) {
      out.number = incident.number;
      out.text = incident.text;
    }
    out.first_at = i < known ? std::min(out.first_at, incident.at) : incident.at;
    out.last_at = std::max(out.last_at, incident.at);
    for (size_t s = 0; s < kStages.size(); ++s) out.stages[s].Add(kStages[s], incident);
    if (std::string quorum = QuorumText(incident); !quorum.empty()) {
      if (out.without_quorum++ == 0) out.quorum = std::move(quorum);
    }
    first = AddPhases(i, run) || first;
  }
  return first;
}

bool SeedsSummary::AddPhases(size_t incident, const RunReport& run) {
  bool first = false;
  size_t row = 0;
  for (const Phase& phase : Phases()) row += phase.of_incident != nullptr ? incident : 0;
  for (const Phase& phase : Phases()) {
    if (phase.of_incident == nullptr) continue;
    if (row == report_.phases.size()) {
      report_.phases.push_back({incident, phase.key, phase.label, {}, 0, {}, 0, 0});
      extremes_.emplace_back();
    }
    SeedPhase& out = report_.phases[row];
    Extremes& extremes = extremes_[row++];
    const std::optional<Duration> value = phase.of_incident(run.incidents[incident]);
    if (!value) {
      if (!Lacks(phase, run.incidents[incident])) continue;
      first = first || out.lacking.empty();
      out.lacking.push_back(run.seed);
      continue;
    }
    if (out.values.empty() || *value < extremes.least) {
      extremes.least = *value;
      out.min_seed = run.seed;
    }
    if (out.values.empty() || *value > extremes.greatest) {
      extremes.greatest = *value;
      out.max_seed = run.seed;
    }
    out.values.push_back(*value);
  }
  return first;
}

bool SeedsSummary::AddVerdicts(const RunReport& run) {
  if (report_.runs == 1) report_.expectations.resize(run.expectations.size());
  if (run.verdict == Verdict::kFail) report_.failed.push_back(run.seed);
  if (run.verdict == Verdict::kInconclusive) report_.inconclusive.push_back(run.seed);
  bool first = report_.checks.Add(run.seed, CheckRun(run).verdict);
  for (size_t i = 0; i < report_.expectations.size(); ++i) {
    const Verdict verdict =
        i < run.expectations.size() ? run.expectations[i].verdict : Verdict::kInconclusive;
    SeedVerdicts& seeds = report_.expectations[i];
    first = seeds.Add(run.seed, verdict) || first;
    if (verdict == Verdict::kFail)
      seeds.over_default = std::max(seeds.over_default, run.expectations[i].over_default);
  }
  for (const Violation& violation : run.violations) {
    std::vector<uint64_t>& seeds = report_.violated[violation.name()];
    first = first || seeds.empty();
    if (seeds.empty() || seeds.back() != run.seed) seeds.push_back(run.seed);
  }
  return first;
}

void SeedsSummary::ChooseTypical() {
  std::vector<Duration> times;
  for (const SeedImpact& seed : report_.impacts) {
    if (seed.impact.recovery_time) times.push_back(*seed.impact.recovery_time);
  }
  if (report_.runs == 1 || times.empty()) return;
  std::sort(times.begin(), times.end());
  const Duration median = Quantile(times, 50);
  std::optional<Duration> nearest;
  for (size_t i = 0; i < candidates_.size(); ++i) {
    const std::optional<Duration>& time = report_.impacts[i].impact.recovery_time;
    if (!time) continue;
    const Duration distance = std::max(*time - median, median - *time);
    if (nearest && *nearest <= distance) continue;
    nearest = distance;
    report_.typical = std::move(candidates_[i]);
  }
}

SeedsReport SeedsSummary::Finish() {
  GOSSAMER_CHECK(report_.runs > 0);
  ChooseTypical();
  for (SeedPhase& phase : report_.phases) {
    std::sort(phase.values.begin(), phase.values.end());
    phase.missing = report_.runs - phase.values.size();
  }
  for (SeedIncident& incident : report_.incidents) {
    for (StageSamples& samples : incident.stages) samples.Sort();
  }
  report_.verdict = !report_.failed.empty()         ? Verdict::kFail
                    : !report_.inconclusive.empty() ? Verdict::kInconclusive
                                                    : Verdict::kPass;
  return std::move(report_);
}

SeedsReport SummarizeSeeds(std::span<const RunReport> runs) {
  SeedsSummary summary;
  for (const RunReport& run : runs) summary.Add(run);
  return summary.Finish();
}

}  // namespace gossamer::sim
