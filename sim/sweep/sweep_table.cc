#include "sim/sweep/sweep_table.h"

#include <algorithm>
#include <span>
#include <string_view>

#include "sim/sweep/outcome_tally.h"
#include "sim/sweep/page_figures.h"
#include "sim/sweep/run_figures.h"
#include "sim/text/text_format.h"

namespace gossamer::tool {
namespace {

size_t FailedOf(const SweepRow& row) {
  return static_cast<size_t>(
      std::count_if(row.lines.begin(), row.lines.end(),
                    [](const SweepLine* line) { return line->verdict != "pass"; }));
}

void AddFigure(const SweepFigure& figure, const SweepRow& row, std::vector<std::string>* cells) {
  const FigureSummary summary = Summarize(figure, row.lines);
  const auto never = static_cast<size_t>(
      std::count_if(row.lines.begin(), row.lines.end(),
                    [&](const SweepLine* line) { return IsNever(figure, line->figures); }));
  const auto unknown = std::ranges::count_if(
      row.lines, [&](const SweepLine* line) { return IsUnknown(figure, line->figures); });
  if (summary.count == 0) {
    cells->insert(cells->end(), {never > 0     ? "never"
                                 : unknown > 0 ? "unknown"
                                               : "-",
                                 "-", "-", "-"});
    return;
  }
  const auto text = [&](double value) { return figure.Number(value); };
  std::string median = text(summary.median);
  if (summary.count < row.lines.size()) {
    median += " (" + std::to_string(summary.count) +
              (unknown > 0 ? "; " + std::to_string(unknown) + " unknown" : "") +
              (never > 0 ? "; " + std::to_string(never) + " never)" : ")");
  }
  cells->insert(cells->end(), {median, text(summary.low) + ".." + text(summary.high),
                               text(summary.p5), text(summary.p95)});
}

std::string Part(const std::vector<sim::StudyAxis>& axes, const std::vector<SweepRow>& rows,
                 std::span<const SweepFigure> figures, TableDetail detail) {
  std::vector<std::string> head;
  for (const sim::StudyAxis& axis : axes) head.push_back(axis.name);
  head.insert(head.end(), {"n", "not passed"});
  for (const SweepFigure& figure : figures) {
    head.push_back(FigureHeading(figure));
    if (detail == TableDetail::kSpread) head.insert(head.end(), {"95 %", "p5", "p95"});
  }
  sim::TextTable table(head);
  for (size_t a = 0; a < axes.size(); ++a) table.Left(a);
  for (const SweepRow& row : rows) {
    std::vector<std::string> cells = row.labels;
    cells.push_back(std::to_string(row.lines.size()));
    cells.push_back(std::to_string(FailedOf(row)));
    for (const SweepFigure& figure : figures) {
      const size_t median = cells.size();
      AddFigure(figure, row, &cells);
      if (detail == TableDetail::kMedians) cells.resize(median + 1);
    }
    table.Add(std::move(cells));
  }
  return table.Render(0);
}

size_t WidthOf(std::string_view text) {
  size_t width = 0;
  while (!text.empty()) {
    const size_t end = std::min(text.find('\n'), text.size());
    width = std::max(width, end);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return width;
}

}  // namespace

OutcomeTally TallyOf(const SweepRow& row) {
  OutcomeTally tally;
  for (const SweepLine* line : row.lines) tally.Add(line->figures, line->unserved_shards);
  return tally;
}

std::vector<const FigureValues*> RunsOf(const std::vector<SweepRow>& rows) {
  std::vector<const FigureValues*> runs;
  for (const SweepRow& row : rows) {
    for (const SweepLine* line : row.lines) runs.push_back(&line->figures);
  }
  return runs;
}

ShownFigures FiguresToShow(const std::vector<SweepRow>& rows,
                           const std::vector<SweepFigure>& chosen) {
  const std::vector<const FigureValues*> runs = RunsOf(rows);
  if (!chosen.empty()) {
    ShownFigures shown = {chosen, chosen.size()};
    for (SweepFigure& figure : shown.all) figure = AsMeasured(figure, runs);
    return shown;
  }
  ShownFigures shown = {HarmFigures(runs)};
  std::erase_if(shown.all, IsRecoveryFlag);
  shown.leading = shown.all.size();
  std::vector<std::string_view> names = {"all_fail", "covered", "pfail_to_covered", "false_fails",
                                         "rest_bytes_per_s_node"};
  if (!runs.empty() && std::ranges::all_of(runs, [](const auto* run) { return IsOfGroup(*run); }))
    names = {"failovers"};
  if (std::ranges::any_of(runs, [](const auto* run) { return run->contains("client_errors"); })) {
    names.insert(names.end(),
                 {"client_errors", "client_error_time", "client_waiting", "client_lost_writes"});
  }
  for (const std::string_view name : names) {
    if (std::ranges::count(shown.all, name, &SweepFigure::text) > 0) continue;
    shown.all.push_back(*ResolveFigure(name, FigureKeys()));
  }
  return shown;
}

std::string SweepHeadline(const std::vector<sim::StudyAxis>& axes,
                          const std::vector<SweepRow>& rows) {
  std::string out;
  for (const SweepRow& row : rows) {
    const std::string cell = sim::CellText(axes, row.labels);
    for (const std::string& clause : TallyOf(row).Clauses()) {
      out += sim::Wrap(cell.empty() ? clause : cell + ": " + clause, 2);
    }
  }
  return out;
}

std::string SweepTable(const std::vector<sim::StudyAxis>& axes, const std::vector<SweepRow>& rows,
                       const std::vector<SweepFigure>& figures, TableDetail detail) {
  std::string out;
  for (std::span<const SweepFigure> left = figures; !left.empty();) {
    size_t count = 1;
    std::string part = Part(axes, rows, left.first(1), detail);
    while (count < left.size()) {
      std::string wider = Part(axes, rows, left.first(count + 1), detail);
      // In a narrow terminal, a table that is too wide splits itself.
      if (WidthOf(wider) > sim::ReportWidth() || wider.find("\n\n") != std::string::npos) break;
      part = std::move(wider);
      ++count;
    }
    out += (out.empty() ? "" : "\n") + part;
    left = left.subspan(count);
  }
  return out;
}

}  // namespace gossamer::tool
