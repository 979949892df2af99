#include "sim/sweep/sweep_page.h"

#include <algorithm>
#include <span>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "sim/report/common/step_text.h"
#include "sim/report/html/markup.h"
#include "sim/sweep/judgement.h"
#include "sim/sweep/outcome_tally.h"
#include "sim/sweep/page_figures.h"
#include "sim/sweep/run_figures.h"
#include "sim/text/text_format.h"

namespace gossamer::tool {
namespace {

namespace html = sim::html;

// The table has all cells.
constexpr size_t kMaxPlottedCells = 100;

std::string CellName(const SweepPageInput& input, const SweepRow& row) {
  if (input.axes.empty()) return input.name;
  return absl::StrReplaceAll(sim::CellText(input.axes, row.labels), {{",", ", "}});
}

// Counts the runs that have damage of the kinds from `first` to `last`.
sim::Tile DamageTile(const char* title, const char* note, sim::DamageKind first,
                     sim::DamageKind last, std::span<const FigureValues* const> runs) {
  const auto count = std::ranges::count_if(runs, [&](const FigureValues* run) {
    return std::ranges::any_of(StoredDamage(*run).Kinds(),
                               [&](sim::DamageKind kind) { return first <= kind && kind <= last; });
  });
  return {title, sim::CountText(static_cast<uint64_t>(count)),
          "of " + sim::Plural(runs.size(), "run"), note, count > 0};
}

std::vector<sim::Tile> SweepTiles(const std::vector<SweepRow>& rows) {
  using enum sim::DamageKind;
  const std::vector<const FigureValues*> runs = RunsOf(rows);
  size_t not_passed = 0;
  size_t unknown = 0;
  for (const SweepRow& row : rows) {
    for (const SweepLine* line : row.lines) {
      not_passed += line->verdict == "pass" ? 0 : 1;
      unknown += StoredDamage(line->figures).Has(kUnknownWrites) ? 1 : 0;
    }
  }
  sim::Tile data = DamageTile("Excess data loss", "More than a failover explains", kErasedShards,
                              kLostWrites, runs);
  if (unknown > 0) {
    if (!data.lasting) data = {data.title, "Unknown", "", data.note};
    data.spread = "Unknown in " + sim::Plural(unknown, "run");
  }
  return {data,
          DamageTile("Not recovered", "Service or clients, at the end", kDown, kUndecided, runs),
          DamageTile("Unfinished", "Syncs of replicas, or operations", kUnsyncedShards,
                     kFailedOperations, runs),
          {"Checks not passed", sim::CountText(not_passed), "of " + sim::Plural(runs.size(), "run"),
           "Failed or inconclusive", not_passed > 0}};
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
    const std::vector<std::string> clauses = TallyOf(row).Clauses();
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
        absl::StrAppend(&text, " (median of ", sim::Plural(summary.count, "run"), ")");
      }
      const auto unknown = [&](const SweepLine* line) { return IsUnknown(figure, line->figures); };
      if (std::ranges::any_of(row.lines, unknown)) text = "unknown";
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
  const Judgement judgement = Recommend(input.axes, input.rows, input.figures);
  const std::string setup[] = {sim::Plural(input.rows.size(), "cell"),
                               sim::Plural(RunsOf(input.rows).size(), "run")};
  const std::string details =
      html::Folded("Medians", "of every cell", MediansTable(input, all)) +
      html::Folded("Protocol", "detection, failover and traffic", CellCards(input, folded));
  return html::Page(
      input.name, input.version, html::Scripts::kNone,
      absl::StrCat(html::Masthead(input.name, setup),
                   html::VerdictHeading(judgement.status, judgement.tone, judgement.sentence),
                   html::Tiles(SweepTiles(input.rows)), CellCards(input, shown),
                   CellProblems(input), html::Element("section", "card details", details)));
}

}  // namespace gossamer::tool
