#include "sim/sweep/compare_page.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/measure/terms.h"
#include "sim/report/common/step_text.h"
#include "sim/report/html/markup.h"
#include "sim/sweep/judgement.h"
#include "sim/sweep/page_figures.h"
#include "sim/sweep/run_figures.h"
#include "sim/text/escape.h"
#include "sim/text/text_format.h"

namespace gossamer::tool {
namespace {

namespace html = sim::html;

constexpr const char* kSideLetters[] = {"A", "B"};
constexpr const char* kGateTitle = "B against A as the baseline";

const FigureValues& SideOf(const RunPair& pair, size_t side) { return side == 0 ? pair.a : pair.b; }

size_t RunsWith(std::span<const RunPair> pairs, size_t side, std::string_view key) {
  return static_cast<size_t>(std::ranges::count_if(
      pairs, [&](const RunPair& pair) { return HasAny(SideOf(pair, side), key); }));
}

sim::Tile SidesTile(const FigureComparison& one, std::span<const RunPair> pairs) {
  const SweepFigure& figure = one.figure;
  sim::Tile tile = {sim::Capitalized(FigureNoun(figure)), "", "No pair has it in both runs", ""};
  if (one.unknown > 0) tile.unit = "Unknown in " + sim::Plural(one.unknown, "pair");
  if (one.pairs == 0 || one.unknown > 0) return tile;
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
  // If only some seeds differ, the median difference is zero, and its seed would show nothing.
  const bool in_tail = decides != judged.figures.end() && !decides->shown();
  for (const RunPair& pair : pairs) {
    if (decides == judged.figures.end() || !options.served.contains(pair.seed)) continue;
    const std::optional<int64_t> a = decides->figure.ValueIn(pair.a);
    const std::optional<int64_t> b = decides->figure.ValueIn(pair.b);
    if (!a || !b) continue;
    const auto difference = static_cast<double>(*b - *a);
    const double lead = *WinnerOf(*decides) == 0 ? difference : -difference;
    const double distance = in_tail ? -lead : std::abs(difference - decides->difference);
    if (nearest && *nearest <= distance) continue;
    nearest = distance;
    seed = pair.seed;
  }
  std::array<html::ServedLine, 2> lines = options.served.at(seed);
  lines[0].css = "a";
  lines[1].css = "b";
  const char* const why = in_tail ? ", one of those that differ" : ", whose difference is typical";
  return html::Card(sim::TermsOf(IsOfGroup(pairs.front().a)).served,
                    absl::StrCat("seed ", seed, nearest ? why : ""), html::ServedChart(lines));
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
  if (!comparison.incomparable.empty())
    lines.push_back(IncomparableSentence(comparison.incomparable));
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

void WriteVerdicts(const std::vector<FigureComparison>& figures, bool incomparable_differs,
                   sim::Document* out) {
  out->Heading("Verdicts");
  if (figures.empty()) return out->Paragraph("none of the figures happened in any run");
  const bool identical = std::ranges::all_of(figures, [](const FigureComparison& one) {
    return one.equal == one.pairs && one.only_a + one.only_b + one.unknown == 0;
  });
  if (identical) {
    return out->Paragraph(incomparable_differs ? "only figures that cannot be compared differ"
                                               : "every pair is identical in every figure");
  }
  for (const FigureComparison& one : figures) {
    const std::string label = FigureLabel(one.figure);
    out->Paragraph({label + ": " + VerdictText(one), label,
                    one.shown() ? sim::Tone::kGood : sim::Tone::kNote});
  }
}

std::vector<std::string> GateLines(const ComparePageOptions& options) {
  std::vector<std::string> lines;
  lines.reserve(options.gate.size());
  for (const sim::SeedsComparison& one : options.gate) {
    lines.push_back(std::string(sim::VerdictName(one.verdict)) + " " + one.name + ": " + one.text);
  }
  return lines;
}

Comparison HarmComparison(const Comparison& comparison, std::span<const RunPair> pairs) {
  Comparison harms = comparison;
  harms.figures = Compare(pairs, HarmFigures(RunsOf(pairs))).figures;
  return harms;
}

}  // namespace

std::string ComparePage(const Comparison& comparison, std::span<const RunPair> pairs,
                        const ComparePageOptions& options) {
  constexpr size_t kMaxTiles = 4;
  const Comparison judged = options.chosen_figures ? comparison : HarmComparison(comparison, pairs);
  const Judgement judgement = Judge(judged);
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
        html::Folded("Protocol", "detection, failover and traffic",
                     html::Table(StatisticsTable(comparison)) + SideCards(comparison, pairs));
  }
  return html::Page(
      "comparison", options.version, html::Scripts::kNone,
      absl::StrCat(
          html::Masthead("comparison", PairCounts(comparison)),
          html::VerdictHeading(judgement.status, judgement.tone, judgement.sentence),
          html::Element("ul", "sides", sides), html::Tiles(tiles),
          options.gate.empty() ? "" : html::Card(kGateTitle, "", html::List(GateLines(options))),
          ServedCard(judged, pairs, options), SideCards(judged, pairs),
          problems.empty() ? ""
                           : html::Card("What went wrong", "", html::List(problems), "failures"),
          html::Element("section", "card details", details)));
}

std::string CompareText(const Comparison& comparison, std::span<const RunPair> pairs,
                        const ComparePageOptions& options, const sim::Paint& paint) {
  Comparison judged = options.chosen_figures ? comparison : HarmComparison(comparison, pairs);
  const Judgement judgement = Judge(judged);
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
  WriteVerdicts(judged.figures, comparison.incomparable_differs, &out);
  if (!options.gate.empty()) out.Heading(kGateTitle);
  out.List(GateLines(options));
  return out.str();
}

}  // namespace gossamer::tool
