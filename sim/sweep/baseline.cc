#include "sim/sweep/baseline.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <set>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/measure/outcome_text.h"
#include "sim/sweep/page_figures.h"
#include "sim/sweep/run_figures.h"
#include "sim/text/text_format.h"

namespace gossamer::tool {
namespace {

// This axis tells scenarios apart where one file of results holds several.
constexpr std::string_view kScenarioAxis = "scenario";
constexpr double kMaxPercent = 100000;
constexpr char kRecreate[] = "recreate the baseline with --save-baseline";
constexpr const char* kGatedHarms[] = {"client_lost_writes", "lost_bytes",     "loss_window",
                                       "slots_out_worst",    "write_downtime", "read_downtime",
                                       "client_stale_reads"};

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

// Returns "median 20.1 s, was 19.9 s; " of the pairs that have both values, or nothing.
std::string MediansText(const SweepFigure& figure, std::span<const RunPair> pairs) {
  std::vector<int64_t> before;
  std::vector<int64_t> after;
  for (const RunPair& pair : pairs) {
    const std::optional<int64_t> a = figure.ValueIn(pair.a);
    const std::optional<int64_t> b = figure.ValueIn(pair.b);
    if (!a || !b || IsUnknown(figure, pair.a) || IsUnknown(figure, pair.b)) continue;
    before.push_back(*a);
    after.push_back(*b);
  }
  if (before.empty()) return {};
  const auto median = [&](std::vector<int64_t>& values) {
    std::ranges::sort(values);
    return WithUnit(figure, static_cast<double>(sim::TwiceMedian(values)) / 2);
  };
  return absl::StrCat("median ", median(after), ", was ", median(before), "; ");
}

// Returns "median 20.1 s, was 19.9 s; worse by more than 10% in 19 of 50 pairs, better in 0; ...".
std::string RegressionText(const WorseLimit& limit, const Regression& regression,
                           std::span<const RunPair> pairs) {
  const SweepFigure& figure = limit.figure;
  std::string text =
      absl::StrCat(MediansText(figure, pairs), "worse by more than ", limit.share_text, " in ",
                   regression.worse.size(), " of ", sim::Plural(pairs.size(), "pair"),
                   ", better in ", regression.better);
  if (regression.worse.empty()) return text;
  const SeedValues& worst = regression.worse.front();
  if (!regression.found) return text + ", which chance can explain";
  if (worst.after == kEndlessHarm)
    return absl::StrCat(text, "; in seed ", worst.seed, " it no longer happens or never ends");
  return absl::StrCat(text, "; most in seed ", worst.seed, ": ",
                      WithUnit(figure, static_cast<double>(worst.after)), ", was ",
                      WithUnit(figure, static_cast<double>(worst.before)));
}

bool HasValue(const SweepFigure& figure, const FigureValues& run) {
  return figure.ValueIn(run) || HasNoEnd(figure, run);
}

// Returns why a limit cannot pass although no regression was found, or nothing. A run that has not
// changed leaves no doubt.
std::string DoubtAbout(const WorseLimit& limit, bool named, std::span<const RunPair> pairs) {
  size_t unknown = 0;
  size_t incomparable = 0;
  const bool in_baseline = std::ranges::any_of(
      pairs, [&](const RunPair& pair) { return HasValue(limit.figure, pair.a); });
  for (const RunPair& pair : pairs) {
    if (pair.same_digest) continue;
    const bool in_a = IsUnknown(limit.figure, pair.a);
    const bool in_b = IsUnknown(limit.figure, pair.b);
    if (named ? in_a || in_b : in_b && !in_a) ++unknown;
    const bool is_new = !in_baseline && HasValue(limit.figure, pair.b);
    if (named && (is_new || pair.incomparable.contains(limit.figure.first))) ++incomparable;
  }
  if (incomparable > 0)
    return absl::StrCat("not comparable in ", sim::Plural(incomparable, "pair"), "; ", kRecreate);
  return unknown == 0 ? "" : "unknown in " + sim::Plural(unknown, "pair");
}

sim::SeedsComparison JudgeLimit(const WorseLimit& limit, bool named,
                                std::span<const RunPair> pairs) {
  const Regression regression = RegressionIn(pairs, limit.figure, 1, limit.share,
                                             named ? IfMissing::kWorstValue : IfMissing::kSkipPair);
  const bool happens = std::ranges::any_of(
      RunsOf(pairs), [&](const FigureValues* run) { return HasValue(limit.figure, *run); });
  sim::SeedsComparison out = {limit.figure.text, sim::Verdict::kPass,
                              "it happened in no run that can be compared"};
  if (happens) out.text = RegressionText(limit, regression, pairs);
  std::string doubt = DoubtAbout(limit, named, pairs);
  if (pairs.size() < kFewestWorseSeeds && !regression.worse.empty())
    doubt = "too few pairs to tell";
  if (regression.found) {
    out.verdict = sim::Verdict::kFail;
  } else if (!doubt.empty()) {
    out.verdict = sim::Verdict::kInconclusive;
    out.text = happens ? out.text + "; " + doubt : doubt;
  }
  return out;
}

bool IsOutageLength(const SweepFigure& figure) {
  constexpr std::string_view kParts[] = {"covered", "promoted", "ok_",       "slots_out",
                                         "refused", "downtime", "error_time"};
  return figure.unit == FigureUnit::kMicros && std::ranges::any_of(kParts, [&](auto part) {
           return figure.first.find(part) != std::string::npos;
         });
}

// Returns the limits on the harms that occur and that `named` leaves out. A wider named limit on
// another length of the outage, or on another amount of lost writes, applies to them too.
std::vector<WorseLimit> DefaultLimits(std::span<const RunPair> pairs,
                                      std::span<const WorseLimit> named) {
  const std::vector<const FigureValues*> runs = RunsOf(pairs);
  std::vector<WorseLimit> limits;
  for (const char* name : kGatedHarms) {
    WorseLimit limit = {*ResolveFigure(name, FigureKeys()), "10%", kDefaultWorseShare};
    const SweepFigure& figure = limit.figure;
    const bool occurs = std::ranges::any_of(runs, [&](const FigureValues* run) {
      return HasAny(*run, figure.first) || IsUnknown(figure, *run) || HasNoEnd(figure, *run);
    });
    const auto is_it = [&](const WorseLimit& other) { return other.figure.text == figure.text; };
    if (!occurs || std::ranges::any_of(named, is_it)) continue;
    for (const WorseLimit& other : named) {
      const bool related = IsWriteLoss(figure) || IsWriteLoss(other.figure)
                               ? IsWriteLoss(figure) && IsWriteLoss(other.figure)
                               : IsOutageLength(figure) && IsOutageLength(other.figure);
      if (related && other.share > limit.share) limit = {figure, other.share_text, other.share};
    }
    limits.push_back(std::move(limit));
  }
  return limits;
}

void JudgeDamage(std::span<const RunPair> pairs, std::vector<sim::SeedsComparison>* all) {
  for (size_t i = 0; i <= static_cast<size_t>(sim::DamageKind::kUnknownWrites); ++i) {
    const DamageDifference one = DamageDifferenceIn(pairs, static_cast<sim::DamageKind>(i), 1);
    if (one.seeds.empty() || (!one.decisive && !one.one_sided())) continue;
    all->push_back(
        {"outcome", sim::IsSevere(one.kind) ? sim::Verdict::kFail : sim::Verdict::kInconclusive,
         absl::StrCat(sim::WordsOf(one.kind).clause, " in ", one.runs[1], " of ",
                      sim::Plural(pairs.size(), "run"), ", was ", one.runs[0], "; worse in ",
                      one.seeds.size() == 1 ? "seed " : "seeds ", sim::RangesText(one.seeds))});
  }
}

// Returns "client_lost_writes (median 107, was 0; differs in 6 pairs)", or only the name if no pair
// has two different values.
std::string IncomparableText(const std::string& name, std::span<const RunPair> stored) {
  const SweepFigure figure = {std::string(WithoutUnit(name)), name, "", UnitOf(name)};
  const auto differing =
      static_cast<size_t>(std::ranges::count_if(stored, [&](const RunPair& pair) {
        const std::optional<int64_t> a = figure.ValueIn(pair.a);
        const std::optional<int64_t> b = figure.ValueIn(pair.b);
        return a && b && *a != *b;
      }));
  if (differing == 0) return figure.text;
  return absl::StrCat(figure.text, " (", MediansText(figure, stored), "differs in ",
                      sim::Plural(differing, "pair"), ")");
}

// Lists the figures that cannot be compared. That passes unless a run has changed, and may have
// lost data that it did not lose before.
void JudgeIncomparable(std::span<const RunPair> pairs, std::vector<sim::SeedsComparison>* all) {
  std::set<std::string> names;
  std::vector<RunPair> stored;
  bool may_hide_loss = false;
  for (const RunPair& pair : pairs) {
    stored.push_back(AsStored(pair));
    for (const auto& [name, values] : pair.incomparable) {
      if (values.a || values.b) names.insert(name);
      const bool is_loss =
          name == "emptied_shards" || name == "excess_loss" || name == "client_lost_writes";
      if (is_loss && !pair.same_digest && values.growth() > 0) may_hide_loss = true;
    }
  }
  if (names.empty()) return;
  std::vector<std::string> figures;
  figures.reserve(names.size());
  for (const std::string& name : names) figures.push_back(IncomparableText(name, stored));
  all->push_back(
      {"not comparable", may_hide_loss ? sim::Verdict::kInconclusive : sim::Verdict::kPass,
       absl::StrCat(absl::StrJoin(figures, ", "),
                    "; the baseline has other definitions of these, or none; ", kRecreate),
       /*comparable=*/false});
}

}  // namespace

absl::StatusOr<WorseLimit> ParseWorseLimit(std::string_view text) {
  const size_t equals = text.find('=');
  const std::string_view share = equals == text.npos ? "" : text.substr(equals + 1);
  double percent = 0;
  const char* const end = share.data() + share.size();
  const auto [rest, code] = std::from_chars(share.data(), share.data() + share.size(), percent);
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
  if (pairs.empty()) {
    return {{limits.empty() ? "outcome" : limits.front().figure.text, sim::Verdict::kInconclusive,
             absl::StrCat("no run of this scenario has these seeds; ", kRecreate)}};
  }
  std::vector<WorseLimit> named = limits;
  for (WorseLimit& limit : named) limit.figure = AsMeasured(limit.figure, RunsOf(pairs));
  std::vector<sim::SeedsComparison> all;
  JudgeDamage(pairs, &all);
  for (const WorseLimit& limit : named) all.push_back(JudgeLimit(limit, /*named=*/true, pairs));
  for (const WorseLimit& limit : DefaultLimits(pairs, named))
    all.push_back(JudgeLimit(limit, /*named=*/false, pairs));
  JudgeIncomparable(pairs, &all);
  return all;
}

// ---- Baseline ----

Baseline::Key Baseline::KeyOf(const SweepLine& line) {
  std::map<std::string, std::string> cell(line.cell.begin(), line.cell.end());
  cell.erase(std::string(kScenarioAxis));
  return {line.sweep, std::move(cell), line.seed};
}

std::string Baseline::Read(std::istream* in) {
  std::string text;
  for (size_t number = 1; std::getline(*in, text); ++number) {
    if (text.empty()) continue;
    const std::optional<SweepLine> line = ReadLine(text);
    if (line) {
      old_[KeyOf(*line)].runs.push_back(RunOf(*line));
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
  const std::vector<SweepRun>& runs = old->second.runs;
  const size_t in_order = std::min(old->second.used++, runs.size() - 1);
  const auto unchanged = std::ranges::find(runs, line.hash, &SweepRun::hash);
  pairs_.push_back(PairOf(unchanged == runs.end() ? runs[in_order] : *unchanged, RunOf(line)));
}

void Baseline::Judge(sim::SeedsReport* file) {
  std::vector<sim::SeedsComparison> all = JudgeGate(pairs_, limits_);
  if (!pairs_.empty() && pairs_.size() < file->runs) {
    const bool too_few = pairs_.size() < kFewestBaselineSeeds;
    all.push_back({"not compared", too_few ? sim::Verdict::kInconclusive : sim::Verdict::kPass,
                   absl::StrCat("the baseline lacks ", file->runs - pairs_.size(), " of ",
                                sim::Plural(file->runs, "seed"), "; ", kRecreate),
                   /*comparable=*/false});
  }
  file->SetComparisons(name_, std::move(all));
  pairs_.clear();
}

// ---- BaselineWriter ----

void BaselineWriter::Add(const sim::RunReport& run) { out_(WriteLine(BaselineLine(run)) + "\n"); }

}  // namespace gossamer::tool
