#include "tools/sweep/sweep_page.h"

#include <algorithm>
#include <span>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "sim/report/common/step_text.h"
#include "sim/report/html/markup.h"
#include "sim/text/text_format.h"
#include "tools/sweep/outcome_tally.h"
#include "tools/sweep/page_figures.h"
#include "tools/sweep/run_figures.h"

namespace gossamer::tool {
namespace {

namespace html = sim::html;

// The table has all cells.
constexpr size_t kMaxPlottedCells = 100;

struct RankedCell {
  std::string name;
  double median = 0;
};

struct Ranking {
  SweepFigure figure;
  std::vector<RankedCell> cells;  // in which every run recovers, the best first
  size_t unrecovered_cells = 0;
  size_t unrecovered_runs = 0;
  size_t not_passed = 0;
  size_t runs = 0;
};

std::string CellName(const SweepPageInput& input, const SweepRow& row) {
  if (input.axes.empty()) return input.name;
  return absl::StrReplaceAll(sim::CellText(input.axes, row.labels), {{",", ", "}});
}

Ranking RankingOf(const SweepPageInput& input) {
  Ranking ranking;
  ranking.figure = input.figures.empty() ? OutageFigure(RunsOf(input.rows)) : input.figures.front();
  for (const SweepRow& row : input.rows) {
    size_t unrecovered = 0;
    for (const SweepLine* line : row.lines) {
      const bool down =
          HasAny(line->figures, "never_recovers") || HasAny(line->figures, "unserved_slots");
      unrecovered += down || HasAny(line->figures, "client_unrecovered") ? 1 : 0;
      ranking.not_passed += line->verdict == "pass" ? 0 : 1;
    }
    ranking.runs += row.lines.size();
    ranking.unrecovered_runs += unrecovered;
    ranking.unrecovered_cells += unrecovered > 0 ? 1 : 0;
    const FigureSummary summary = Summarize(ranking.figure, row.lines);
    if (unrecovered == 0 && summary.count > 0) {
      ranking.cells.push_back({CellName(input, row), summary.median});
    }
  }
  std::ranges::stable_sort(ranking.cells, {}, &RankedCell::median);
  return ranking;
}

std::string RankingSentence(const Ranking& ranking, size_t cells) {
  std::string text;
  if (ranking.unrecovered_cells > 0) {
    text = absl::StrCat("In ", ranking.unrecovered_cells, " of ", sim::Plural(cells, "cell"),
                        ", runs do not recover");
  }
  if (ranking.cells.empty()) {
    return text.empty() ? "No run has the figure " + ranking.figure.text + "." : text + ".";
  }
  text += text.empty() ? "The " : "; elsewhere the ";
  const std::string best = RoundedFigure(ranking.figure, ranking.cells.front().median);
  const std::string worst = RoundedFigure(ranking.figure, ranking.cells.back().median);
  absl::StrAppend(&text, "median ", ranking.figure.unit == FigureUnit::kMicros ? "" : "of ",
                  FigureNoun(ranking.figure));
  if (best == worst) return absl::StrCat(text, " is ", best, ".");
  return absl::StrCat(text, " ranges from ", best, " (", ranking.cells.front().name, ") to ", worst,
                      " (", ranking.cells.back().name, ").");
}

std::vector<sim::Tile> RankingTiles(const Ranking& ranking) {
  std::vector<sim::Tile> tiles;
  if (!ranking.cells.empty()) {
    const auto tile = [&](const char* title, const RankedCell& cell) {
      return sim::Tile{title,
                       RoundedFigure(ranking.figure, cell.median),
                       FigureNoun(ranking.figure),
                       cell.name,
                       false,
                       "Median over its seeds"};
    };
    tiles = {tile("Best cell", ranking.cells.front()),
             tile("Worst cell that recovers", ranking.cells.back())};
  }
  const std::string of = "of " + sim::Plural(ranking.runs, "run");
  tiles.push_back({"Not recovered", sim::CountText(ranking.unrecovered_runs), of,
                   "Service or clients, at the end", ranking.unrecovered_runs > 0});
  tiles.push_back({"Checks not passed", sim::CountText(ranking.not_passed), of,
                   "Failed or inconclusive", ranking.not_passed > 0});
  return tiles;
}

std::string CellCards(const SweepPageInput& input, std::span<const SweepFigure> figures) {
  const size_t plotted = std::min(input.rows.size(), kMaxPlottedCells);
  std::string out;
  for (const SweepFigure& figure : figures) {
    std::vector<html::DotRow> rows;
    for (const SweepRow& row : std::span(input.rows).first(plotted)) {
      rows.push_back({.label = CellName(input, row), .dots = {}});
      for (const SweepLine* line : row.lines)
        AddRun(figure, line->figures, line->seed, &rows.back());
    }
    out += FigureCard(figure, rows);
  }
  if (out.empty()) return out;
  out = html::Element("div", "plots", out);
  if (plotted == input.rows.size()) return out;
  return out + html::Paragraph(absl::StrCat("The plots have the first ", plotted,
                                            " cells. --cell selects others."),
                               "note");
}

std::string CellProblems(const SweepPageInput& input) {
  std::vector<std::string> lines;
  for (const SweepRow& row : input.rows) {
    OutcomeTally tally;
    for (const SweepLine* line : row.lines) tally.Add(line->figures, line->unserved_shards);
    const std::vector<std::string> clauses = tally.Clauses();
    if (!clauses.empty())
      lines.push_back(CellName(input, row) + ": " + sim::ListText(clauses) + ".");
  }
  return lines.empty() ? "" : html::Card("What went wrong", "", html::List(lines), "failures");
}

std::string MediansTable(const SweepPageInput& input, std::span<const SweepFigure> figures) {
  sim::Document::Row head = {"cell", "runs"};
  for (const SweepFigure& figure : figures) head.emplace_back(FigureLabel(figure));
  sim::Document::Rows table = {head};
  for (const SweepRow& row : input.rows) {
    sim::Document::Row cells = {CellName(input, row), sim::CountText(row.lines.size())};
    for (const SweepFigure& figure : figures) {
      const FigureSummary summary = Summarize(figure, row.lines);
      std::string text = summary.count == 0 ? "-" : RoundedFigure(figure, summary.median);
      if (summary.count > 0 && summary.count < row.lines.size()) {
        absl::StrAppend(&text, " in ", sim::Plural(summary.count, "run"));
      }
      cells.emplace_back(std::move(text));
    }
    table.push_back(cells);
  }
  return html::Table(table);
}

}  // namespace

std::string SweepPage(const SweepPageInput& input) {
  const auto [all, leading] = FiguresToShow(input.rows, input.figures);
  const auto shown = std::span(all).first(leading);
  const auto folded = std::span(all).subspan(leading);
  const Ranking ranking = RankingOf(input);
  const bool stuck = ranking.unrecovered_runs > 0;
  const char* const status = stuck               ? "Not all recover"
                             : ranking.runs == 0 ? "No runs"
                                                 : "All recover";
  const std::string setup[] = {sim::Plural(input.rows.size(), "cell"),
                               sim::Plural(ranking.runs, "run")};
  const std::string details =
      html::Folded("Medians", "of every cell", MediansTable(input, all)) +
      html::Folded("Protocol", "detection, failover and bus traffic", CellCards(input, folded));
  return html::Page(
      input.name, input.version, html::Scripts::kNone,
      absl::StrCat(html::Masthead(input.name, setup),
                   html::VerdictHeading(status, stuck ? sim::Tone::kBad : sim::Tone::kDoubt,
                                        RankingSentence(ranking, input.rows.size())),
                   html::Tiles(RankingTiles(ranking)), CellCards(input, shown), CellProblems(input),
                   html::Element("section", "card details", details)));
}

}  // namespace gossamer::tool
