#include "tools/sweep/baseline.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdio>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/measure/outcome_text.h"
#include "sim/text/text_format.h"
#include "tools/sweep/judgement.h"
#include "tools/sweep/page_figures.h"
#include "tools/sweep/run_figures.h"

namespace gossamer::tool {
namespace {

// This axis tells scenarios apart where one file of results holds several.
constexpr std::string_view kScenarioAxis = "scenario";
constexpr size_t kMaxSeedsNamed = 200;
constexpr double kMaxPercent = 100000;

SweepLine BaselineLine(const sim::RunReport& run) {
  SweepLine line = LineOf(run, run.environment.scenario_hash);
  line.sweep = run.scenario.name;
  line.cell.emplace_back(kScenarioAxis, run.scenario.name);
  for (const std::string_view part : SplitWords(run.scenario.cell, ",")) {
    const size_t equals = std::min(part.find('='), part.size() - 1);
    line.cell.emplace_back(part.substr(0, equals), part.substr(equals + 1));
  }
  return line;
}

std::string WithUnit(const SweepFigure& figure, double value) {
  const std::string unit = figure.UnitText();
  return figure.Number(value) + (unit.empty() ? "" : " " + unit);
}

// Returns " (+12.3 %)", or nothing when the figure was 0 before.
std::string PercentText(double difference, double of) {
  if (of == 0) return "";
  char text[48];
  std::snprintf(text, sizeof(text), " (%+.1f %%)", 100 * difference / std::abs(of));
  return text;
}

std::string SeedsOf(std::span<const RunPair> pairs) {
  std::set<uint64_t> seeds;
  for (const RunPair& pair : pairs) seeds.insert(pair.seed);
  return sim::RangesText(std::vector(seeds.begin(), seeds.end()), kMaxSeedsNamed);
}

sim::SeedsComparison JudgeLimit(const WorseLimit& limit, const Comparison& comparison,
                                std::span<const RunPair> pairs) {
  const SweepFigure figure = AsMeasured(limit.figure, RunsOf(pairs));
  sim::SeedsComparison out;
  out.name = figure.text;
  out.verdict = sim::Verdict::kInconclusive;
  if (pairs.empty()) {
    out.text =
        "the baseline has no run of this scenario with these seeds; recreate it with "
        "--save-baseline";
    return out;
  }
  const auto one = std::find_if(comparison.figures.begin(), comparison.figures.end(),
                                [&](const auto& f) { return f.figure.text == figure.text; });
  if (one == comparison.figures.end()) {
    out.text = "it happened in no run, neither then nor now";
    return out;
  }
  const std::string seeds =
      "; " + sim::Plural(one->pairs, "pair") + " of runs with equal seeds, " + SeedsOf(pairs);
  if (one->only_a > one->only_b) {
    out.verdict = sim::Verdict::kFail;
    out.text = "in " + sim::Plural(one->only_a, "run") + " it no longer happens" +
               (one->only_b > 0 ? ", in " + std::to_string(one->only_b) + " it does now" : "") +
               seeds;
    return out;
  }
  const std::string unknown = "unknown in " + sim::Plural(one->unknown, "pair");
  if (one->pairs == 0) {
    out.text = one->unknown > 0
                   ? unknown
                   : "no seed has it both then and now; recreate the baseline with --save-baseline";
    return out;
  }
  out.text = "median " + WithUnit(figure, one->median_b) + ", was " +
             WithUnit(figure, one->median_a) + "; by seed " + figure.SignedNumber(one->difference) +
             PercentText(one->difference, one->median_a) + ", 95 % interval " +
             figure.SignedNumber(one->interval.low) + " to " +
             figure.SignedNumber(one->interval.high) + ", allowed " + limit.share_text;
  const bool worse = one->difference > limit.share * std::abs(one->median_a);
  if (worse && !one->shown()) out.text += "; " + VerdictText(*one);
  if (!worse || !one->too_few()) {
    out.verdict = worse && one->shown() ? sim::Verdict::kFail : sim::Verdict::kPass;
  }
  // A count that grows in a minority of the runs leaves the median unchanged.
  if (!one->shown() && WinnerOf(*one) == size_t{0} &&
      one->mean_b > (1 + limit.share) * one->mean_a) {
    out.verdict = sim::Verdict::kFail;
    out.text += "; mean " + figure.Number(one->mean_b) + ", was " + figure.Number(one->mean_a);
  }
  if (one->unknown > 0 && out.verdict == sim::Verdict::kPass) {
    out.verdict = sim::Verdict::kInconclusive;
    out.text += "; " + unknown;
  }
  out.text += seeds;
  return out;
}

}  // namespace

absl::StatusOr<WorseLimit> ParseWorseLimit(std::string_view text) {
  const size_t equals = text.find('=');
  const std::string_view share = equals == text.npos ? "" : text.substr(equals + 1);
  double percent = 0;
  const char* const end = share.data() + share.size();
  const auto [rest, code] = std::from_chars(share.data(), end, percent);
  const bool good = !share.empty() && code == std::errc() && rest + 1 == end && *rest == '%' &&
                    percent >= 0 && percent <= kMaxPercent;
  if (!good) {
    return absl::InvalidArgumentError(Quoted(text) +
                                      " is not a limit, expected one like covered=10%");
  }
  absl::StatusOr<SweepFigure> figure = ResolveFigure(text.substr(0, equals), FigureKeys());
  if (!figure.ok()) return figure.status();
  return WorseLimit{*std::move(figure), std::string(share), percent / 100};
}

std::vector<sim::SeedsComparison> JudgeGate(std::span<const RunPair> pairs,
                                            const std::vector<WorseLimit>& limits) {
  std::vector<SweepFigure> figures;
  figures.reserve(limits.size());
  for (const WorseLimit& limit : limits) figures.push_back(limit.figure);
  const Comparison comparison = Compare(pairs, figures);
  std::vector<sim::SeedsComparison> all;
  for (const DamageDifference& one : comparison.damage) {
    if (one.worse == 0 || one.kind > sim::DamageKind::kUnknownWrites) continue;
    if (!one.fatal() && !one.one_sided() && !one.significant) continue;
    all.push_back(
        {"outcome", sim::IsSevere(one.kind) ? sim::Verdict::kFail : sim::Verdict::kInconclusive,
         absl::StrCat(sim::WordsOf(one.kind).clause, " in ", one.runs[1], " of ",
                      sim::Plural(pairs.size(), "run"), ", was ", one.runs[0], "; worse in ",
                      one.seeds.size() == 1 ? "seed " : "seeds ", sim::RangesText(one.seeds))});
  }
  for (const WorseLimit& limit : limits) all.push_back(JudgeLimit(limit, comparison, pairs));
  return all;
}

// ---- Baseline ----

Baseline::Key Baseline::KeyOf(const SweepLine& line) {
  std::map<std::string, std::string> cell(line.cell.begin(), line.cell.end());
  cell.erase(std::string(kScenarioAxis));
  return {line.sweep, std::move(cell), line.seed};
}

FigureValues Baseline::Keep(const FigureValues& all) const {
  FigureValues kept;
  for (const auto& [name, value] : all) {
    if (UnitOf(name) == FigureUnit::kCount) kept.emplace(name, value);
  }
  for (const WorseLimit& limit : limits_) {
    for (const std::string& name : {limit.figure.first, limit.figure.subtracted}) {
      if (const auto found = all.find(name); found != all.end()) kept.insert(*found);
    }
  }
  return kept;
}

std::string Baseline::Read(std::istream* in) {
  std::string text;
  for (size_t number = 1; std::getline(*in, text); ++number) {
    if (text.empty()) continue;
    const std::optional<SweepLine> line = ReadLine(text);
    if (line) {
      old_.emplace(KeyOf(*line), Old{Keep(line->figures), line->verdict});
    } else if (!in->eof()) {
      return name_ + ":" + std::to_string(number) +
             ": not a run result, expected a file of --save-baseline or of sweep";
    }
  }
  return old_.empty() ? name_ + " holds no run; --save-baseline makes such a file" : "";
}

void Baseline::Add(const sim::RunReport& run) {
  const SweepLine line = BaselineLine(run);
  const auto old = old_.find(KeyOf(line));
  if (old == old_.end()) return;
  pairs_.push_back({old->second.figures, Keep(line.figures), old->second.verdict, line.verdict});
  pairs_.back().seed = run.seed;
}

void Baseline::Judge(sim::SeedsReport* file) {
  file->SetComparisons(name_, JudgeGate(pairs_, limits_));
  pairs_.clear();
}

// ---- BaselineWriter ----

void BaselineWriter::Add(const sim::RunReport& run) { out_(WriteLine(BaselineLine(run)) + "\n"); }

}  // namespace gossamer::tool
