#include "tools/sweep/compare_page.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/report/common/step_text.h"
#include "sim/report/html/markup.h"
#include "sim/text/escape.h"
#include "sim/text/text_format.h"
#include "tools/sweep/page_figures.h"
#include "tools/sweep/run_figures.h"

namespace gossamer::tool {
namespace {

namespace html = sim::html;

constexpr const char* kSideLetters[] = {"A", "B"};
constexpr double kStrongEvidence = 0.01;

const FigureValues& SideOf(const RunPair& pair, size_t side) { return side == 0 ? pair.a : pair.b; }

size_t RunsWith(std::span<const RunPair> pairs, size_t side, std::string_view key) {
  return static_cast<size_t>(std::ranges::count_if(
      pairs, [&](const RunPair& pair) { return HasAny(SideOf(pair, side), key); }));
}

size_t UnrecoveredRuns(std::span<const RunPair> pairs, size_t side) {
  return static_cast<size_t>(std::ranges::count_if(pairs, [&](const RunPair& pair) {
    return HasAny(SideOf(pair, side), "never_recovers") ||
           HasAny(SideOf(pair, side), "emptied_shards") ||
           HasAny(SideOf(pair, side), "clients_never_recover");
  }));
}

size_t PairsWonBy(const FigureComparison& one, size_t side) {
  return side == 1 ? one.smaller : one.pairs - one.equal - one.smaller;
}

// Returns the side that has significantly less. A count that is mostly zero can differ although the
// median of its differences is zero.
std::optional<size_t> WinnerOf(const FigureComparison& one) {
  if (one.shown()) return one.difference < 0 ? 1 : 0;
  if (one.figure.unit != FigureUnit::kCount || one.adjusted_p > kCompareAlpha) return std::nullopt;
  return PairsWonBy(one, 1) > PairsWonBy(one, 0) ? 1 : 0;
}

// Returns "the outage is 8.1 s shorter".
std::string Advantage(const FigureComparison& one, size_t side, std::span<const RunPair> pairs) {
  const SweepFigure& figure = one.figure;
  const std::string noun = FigureNoun(figure);
  if (IsRecoveryFlag(figure)) {
    return absl::StrCat(noun, " in ", RunsWith(pairs, side, figure.first), " of ",
                        sim::Plural(pairs.size(), "run"), " instead of ",
                        RunsWith(pairs, 1 - side, figure.first));
  }
  const std::string amount = RoundedFigure(figure, std::abs(one.difference));
  if (figure.unit == FigureUnit::kMicros) return "the " + noun + " is " + amount + " shorter";
  if (figure.unit != FigureUnit::kCount) return "the figure " + noun + " is " + amount + " lower";
  return one.shown() ? "there are " + amount + " fewer " + noun : "there are fewer " + noun;
}

std::string PValueText(double p) {
  return p < 0.001 ? "p\u00a0<\u00a00.001" : absl::StrFormat("p\u00a0=\u00a0%.1g", p);
}

std::string Evidence(const FigureComparison& one, size_t side) {
  return absl::StrCat(one.adjusted_p < kStrongEvidence ? "strong" : "moderate", " evidence: in ",
                      PairsWonBy(one, side), " of ", sim::Plural(one.pairs, "pair"), ", ",
                      PValueText(one.adjusted_p));
}

// Returns "B (rules valkey-9.1)": with what tells the side apart, if that is short.
std::string SideName(const Comparison& comparison, size_t side) {
  constexpr size_t kMaxLength = 40;
  const std::string& a = comparison.name_a;
  const auto common =
      static_cast<size_t>(std::ranges::mismatch(a, comparison.name_b).in1 - a.begin());
  const size_t comma = a.substr(0, common).rfind(", ");
  const std::string rest =
      (side == 0 ? a : comparison.name_b).substr(comma == std::string::npos ? 0 : comma + 2);
  if (rest.empty() || rest.size() > kMaxLength) return kSideLetters[side];
  return absl::StrCat(kSideLetters[side], " (", rest, ")");
}

Judgement WithoutWinner(const Comparison& comparison, std::span<const RunPair> pairs) {
  const std::string count = sim::Plural(pairs.size(), "pair") + " of runs";
  const size_t stuck[] = {UnrecoveredRuns(pairs, 0), UnrecoveredRuns(pairs, 1)};
  if (stuck[0] + stuck[1] > 0) {
    return {"No winner", sim::Tone::kBad,
            absl::StrCat("Neither is clearly better: A does not recover in ", stuck[0], " of ",
                         sim::Plural(pairs.size(), "run"), ", and B in ", stuck[1], ".")};
  }
  if (comparison.figures.empty()) {
    return {"No difference", sim::Tone::kGood, "Neither does any harm in " + count + "."};
  }
  const auto same = [](const FigureComparison& one) { return one.equal == one.pairs; };
  if (std::ranges::all_of(comparison.figures, same)) {
    return {"No difference", sim::Tone::kGood, "A and B have the same outcome in " + count + "."};
  }
  const bool few = std::ranges::all_of(comparison.figures, &FigureComparison::too_few);
  return {"No winner", sim::Tone::kDoubt,
          few ? "Too few runs differ to tell which is better; add seeds."
              : "Neither is clearly better: chance can explain the differences in " + count + "."};
}

sim::Tile SidesTile(const FigureComparison& one, std::span<const RunPair> pairs) {
  const SweepFigure& figure = one.figure;
  sim::Tile tile = {sim::Capitalized(FigureNoun(figure)), "", "No pair has it in both runs", ""};
  if (one.pairs == 0) return tile;
  if (IsRecoveryFlag(figure)) {
    const size_t a = RunsWith(pairs, 0, figure.first);
    const size_t b = RunsWith(pairs, 1, figure.first);
    tile.value = absl::StrCat(a, " \u2192 ", b);
    tile.unit = "of " + sim::Plural(pairs.size(), "run");
    tile.note = "Runs of A and B";
    tile.lasting = a + b > 0;
  } else {
    tile.value =
        RoundedFigure(figure, one.median_a) + " \u2192 " + RoundedFigure(figure, one.median_b);
    tile.unit = "";
    tile.note = "Medians of A and B";
  }
  const std::optional<size_t> side = WinnerOf(one);
  tile.spread = !side ? "No clear difference"
                      : absl::StrCat(kSideLetters[*side], " is better in ", PairsWonBy(one, *side),
                                     " of ", sim::Plural(one.pairs, "pair"));
  return tile;
}

std::string ServedCard(const Comparison& judged, std::span<const RunPair> pairs,
                       const ComparePageOptions& options) {
  if (pairs.empty() || !options.served.contains(pairs.front().seed)) return {};
  const auto decides = std::ranges::find_if(
      judged.figures, [](const FigureComparison& one) { return WinnerOf(one).has_value(); });
  uint64_t seed = pairs.front().seed;
  std::optional<double> nearest;
  for (const RunPair& pair : pairs) {
    if (decides == judged.figures.end() || !options.served.contains(pair.seed)) continue;
    const std::optional<int64_t> a = decides->figure.ValueIn(pair.a);
    const std::optional<int64_t> b = decides->figure.ValueIn(pair.b);
    if (!a || !b) continue;
    const double distance = std::abs(static_cast<double>(*b - *a) - decides->difference);
    if (nearest && *nearest <= distance) continue;
    nearest = distance;
    seed = pair.seed;
  }
  std::array<html::ServedLine, 2> lines = options.served.at(seed);
  lines[0].css = "a";
  lines[1].css = "b";
  return html::Card("Slots served",
                    absl::StrCat("seed ", seed, nearest ? ", whose difference is typical" : ""),
                    html::ServedChart(lines));
}

std::string SideCards(const Comparison& comparison, std::span<const RunPair> pairs) {
  std::string out;
  for (const FigureComparison& one : comparison.figures) {
    if (IsRecoveryFlag(one.figure)) continue;
    html::DotRow rows[] = {{.label = "A", .dots = {}, .css = "a"},
                           {.label = "B", .dots = {}, .css = "b"}};
    for (const RunPair& pair : pairs) {
      for (const size_t side : {0, 1})
        AddRun(one.figure, SideOf(pair, side), pair.seed, &rows[side]);
    }
    out += FigureCard(one.figure, rows);
  }
  return out.empty() ? out : html::Element("div", "plots", out);
}

std::vector<std::string> SideProblems(const Comparison& comparison) {
  std::vector<std::string> lines;
  for (const size_t side : {0, 1}) {
    const std::string in = absl::StrCat("In ", kSideLetters[side], ", ");
    for (const std::string& clause :
         (side == 0 ? comparison.outcome_a : comparison.outcome_b).Clauses()) {
      lines.push_back(in + clause + ".");
    }
    const NotPassed& runs = side == 0 ? comparison.not_passed_a : comparison.not_passed_b;
    if (!runs.any()) continue;
    lines.push_back(absl::StrCat(in, "the scenario's checks fail in ",
                                 sim::Plural(runs.failed, "run"), " and are inconclusive in ",
                                 runs.inconclusive, "."));
  }
  for (const FigureComparison& one : comparison.figures) {
    if (one.figure.text != "slots_out") continue;
    lines.emplace_back(
        "The outage of a typical slot is a median, so short outages can hide a long one. "
        "Runs of release 0.4.0 or later also have the worst one, slots_out_worst.");
  }
  return lines;
}

std::vector<std::string> PairCounts(const Comparison& comparison) {
  std::vector<std::string> setup = {sim::Plural(comparison.pairs, "pair") +
                                    " of runs with equal seeds"};
  if (comparison.unpaired > 0) {
    setup.push_back(sim::Plural(comparison.unpaired, "run") + " without a partner");
  }
  return setup;
}

sim::Document::Rows StatisticsTable(const Comparison& comparison) {
  sim::Document::Rows table = {
      {"median", "pairs", "A", "B", "B - A", "95 % interval", "B less", "p (Holm)"}};
  for (const FigureComparison& one : comparison.figures) {
    const SweepFigure& figure = one.figure;
    table.push_back({FigureHeading(figure), std::to_string(one.pairs)});
    if (one.pairs == 0) continue;
    table.back().insert(
        table.back().end(),
        {figure.Number(one.median_a), figure.Number(one.median_b),
         figure.SignedNumber(one.difference),
         figure.SignedNumber(one.interval.low) + ".." + figure.SignedNumber(one.interval.high),
         absl::StrCat((100 * one.smaller + one.pairs / 2) / one.pairs, " %"),
         one.adjusted_p < 0.0001 ? "<0.0001" : absl::StrFormat("%.4f", one.adjusted_p)});
  }
  return table;
}

void WriteVerdicts(const std::vector<FigureComparison>& figures, sim::Document* out) {
  out->Heading("Verdicts");
  if (figures.empty()) return out->Paragraph("none of the figures happened in any run");
  const bool identical = std::ranges::all_of(figures, [](const FigureComparison& one) {
    return one.equal == one.pairs && one.only_a + one.only_b == 0;
  });
  if (identical) return out->Paragraph("every pair is identical in every figure");
  for (const FigureComparison& one : figures) {
    const std::string label = FigureLabel(one.figure);
    out->Paragraph({label + ": " + VerdictText(one), label,
                    one.shown() ? sim::Tone::kGood : sim::Tone::kNote});
  }
}

Comparison HarmComparison(const Comparison& comparison, std::span<const RunPair> pairs) {
  std::vector<const FigureValues*> runs;
  for (const RunPair& pair : pairs) runs.insert(runs.end(), {&pair.a, &pair.b});
  Comparison harms = comparison;
  harms.figures = Compare(pairs, HarmFigures(runs)).figures;
  return harms;
}

}  // namespace

Judgement Judge(const Comparison& comparison, std::span<const RunPair> pairs) {
  const FigureComparison* won[2] = {};
  for (const FigureComparison& one : comparison.figures) {
    const std::optional<size_t> side = WinnerOf(one);
    if (side && won[*side] == nullptr) won[*side] = &one;
  }
  if (won[0] != nullptr && won[1] != nullptr) {
    return {"Trade-off", sim::Tone::kDoubt,
            absl::StrCat("With A ", Advantage(*won[0], 0, pairs), " (",
                         PValueText(won[0]->adjusted_p), "), but with B ",
                         Advantage(*won[1], 1, pairs), " (", PValueText(won[1]->adjusted_p), ").")};
  }
  const size_t side = won[0] != nullptr ? 0 : 1;
  if (won[side] == nullptr || UnrecoveredRuns(pairs, side) > UnrecoveredRuns(pairs, 1 - side)) {
    return WithoutWinner(comparison, pairs);
  }
  return {absl::StrCat(kSideLetters[side], " is better"), sim::Tone::kGood,
          absl::StrCat(SideName(comparison, side), " is better: ",
                       Advantage(*won[side], side, pairs), " (", Evidence(*won[side], side), ").")};
}

std::string ComparePage(const Comparison& comparison, std::span<const RunPair> pairs,
                        const ComparePageOptions& options) {
  constexpr size_t kMaxTiles = 4;
  const Comparison judged = options.chosen_figures ? comparison : HarmComparison(comparison, pairs);
  const Judgement judgement = Judge(judged, pairs);
  const std::vector<std::string> problems = SideProblems(judged);
  std::vector<sim::Tile> tiles;
  for (const FigureComparison& one : judged.figures) {
    if (tiles.size() < kMaxTiles) tiles.push_back(SidesTile(one, pairs));
  }
  const std::string sides =
      html::Element("li", "a", "<b>A</b> " + sim::XmlEscape(comparison.name_a)) +
      html::Element("li", "b", "<b>B</b> " + sim::XmlEscape(comparison.name_b));
  std::string details = html::Folded("Statistics", "signed-rank tests of the figures above",
                                     html::Table(StatisticsTable(judged)));
  if (!options.chosen_figures) {
    details +=
        html::Folded("Protocol", "detection, failover and bus traffic",
                     html::Table(StatisticsTable(comparison)) + SideCards(comparison, pairs));
  }
  return html::Page(
      "comparison", options.version, html::Scripts::kNone,
      absl::StrCat(html::Masthead("comparison", PairCounts(comparison)),
                   html::VerdictHeading(judgement.status, judgement.tone, judgement.sentence),
                   html::Element("ul", "sides", sides), html::Tiles(tiles),
                   ServedCard(judged, pairs, options), SideCards(judged, pairs),
                   problems.empty()
                       ? ""
                       : html::Card("What went wrong", "", html::List(problems), "failures"),
                   html::Element("section", "card details", details)));
}

std::string CompareText(const Comparison& comparison, std::span<const RunPair> pairs,
                        const ComparePageOptions& options, const sim::Paint& paint) {
  Comparison judged = options.chosen_figures ? comparison : HarmComparison(comparison, pairs);
  const Judgement judgement = Judge(judged, pairs);
  sim::Document out(paint);
  out.Paragraph("A: " + comparison.name_a);
  out.Paragraph("B: " + comparison.name_b);
  out.Paragraph(absl::StrJoin(PairCounts(comparison), ", "));
  out.Heading(judgement.status);
  out.Paragraph(absl::StrReplaceAll(judgement.sentence, {{"\u00a0", " "}}));
  out.List(SideProblems(judged));
  if (!judged.figures.empty()) out.Heading("Statistics");
  out.Table(StatisticsTable(judged));
  Comparison protocol = comparison;
  for (const FigureComparison& one : judged.figures) {
    std::erase_if(protocol.figures,
                  [&](const auto& other) { return other.figure.text == one.figure.text; });
  }
  if (!protocol.figures.empty()) out.Heading("Protocol");
  out.Table(StatisticsTable(protocol));
  judged.figures.insert(judged.figures.end(), protocol.figures.begin(), protocol.figures.end());
  WriteVerdicts(judged.figures, &out);
  return out.str();
}

}  // namespace gossamer::tool
