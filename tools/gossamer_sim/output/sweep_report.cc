#include "tools/gossamer_sim/output/sweep_report.h"

#include <cstdio>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "sim/sweep/judgement.h"
#include "sim/sweep/run_figures.h"
#include "sim/sweep/sweep_page.h"
#include "sim/sweep/sweep_table.h"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/run/build_info.h"

namespace gossamer::tool {

namespace {

// A study with more cells is an enumeration, and nobody reads its rows.
constexpr size_t kMostRows = 500;

// Returns the verdicts of all runs and, if some fail, the failures under each label of each axis.
std::string VerdictsText(const SweepReport& report, const std::vector<SweepRow>& rows) {
  std::map<std::string, uint64_t> verdicts;
  std::map<std::pair<size_t, std::string>, uint64_t> failures;  // by axis and label
  for (const SweepRow& row : rows) {
    for (const SweepLine* line : row.lines) {
      ++verdicts[line->verdict];
      for (size_t a = 0; line->verdict == "fail" && a < row.labels.size(); ++a)
        ++failures[{a, row.labels[a]}];
    }
  }
  std::string out =
      sim::Wrap(absl::StrCat(report.name, ": ", sim::CountText(verdicts["fail"]), " failed, ",
                             sim::CountText(verdicts["inconclusive"]), " inconclusive and ",
                             sim::CountText(verdicts["pass"]), " passed, of ",
                             sim::Plural(rows.size(), "cell"), "; the runs are in ", report.path),
                0);
  if (!failures.empty()) out += "\nFailed runs by axis:\n";
  for (size_t a = 0; !failures.empty() && a < report.axes.size(); ++a) {
    std::vector<std::string> counts;
    for (const std::string& label : report.axes[a].labels) {
      if (failures.contains({a, label}))
        counts.push_back(absl::StrCat(label, " ", sim::CountText(failures.at({a, label}))));
    }
    out += sim::WrapItems(report.axes[a].name + ":", counts, ",", 2);
  }
  return out +
         "\n--cell or --verbose shows the figures of cells, and --failures saves the failed "
         "runs.\n";
}

}  // namespace

ExitCode PrintSweepTable(const SweepReport& report) {
  std::vector<SweepRow> rows;
  ExitCode code = ExitCode::kPass;
  size_t runs = 0;
  for (const SweepReport::Cell& cell : report.cells) {
    const SweepRow& row = rows.emplace_back(SweepRow{cell.labels, cell.runs->Lines()});
    runs += row.lines.size();
    for (const SweepLine* line : row.lines) {
      if (line->verdict == "fail") code = Worse(code, ExitCode::kFinding);
      if (line->verdict == "inconclusive") code = Worse(code, ExitCode::kInconclusive);
    }
  }
  if (rows.size() > kMostRows && !report.verbose && report.figures.empty()) {
    std::fputs(VerdictsText(report, rows).c_str(), stdout);
    return code;
  }
  auto [figures, leading] = FiguresToShow(rows, report.figures);
  const bool spread = report.verbose || !report.figures.empty();
  if (!spread && leading > 0) figures.resize(leading);
  std::string out;
  if (rows.size() > 1) {
    const Judgement judgement = Recommend(report.axes, rows, report.figures);
    out = sim::Wrap(
              judgement.status + ": " + absl::StrReplaceAll(judgement.sentence, {{"\u00a0", " "}}),
              0) +
          "\n";
  }
  absl::StrAppend(&out, report.name, ": ", sim::Plural(runs, "run"), " of ",
                  sim::Plural(rows.size(), "cell"), ", in ", report.path, "\n",
                  SweepHeadline(report.axes, rows), "\n",
                  SweepTable(report.axes, rows, figures,
                             spread ? TableDetail::kSpread : TableDetail::kMedians));
  if (!spread) {
    out += "\n" +
           sim::Wrap("These are medians. --verbose adds their spread, and figures of the protocol.",
                     0);
  }
  std::fputs(out.c_str(), stdout);
  return code;
}

std::string SweepPageOf(const SweepReport& report) {
  SweepPageInput input = {
      report.name, report.axes, {}, report.figures, Version() + " (" + BuildId() + ")"};
  for (const SweepReport::Cell& cell : report.cells) {
    input.rows.push_back({cell.labels, cell.runs->Lines()});
  }
  return SweepPage(input);
}

void PrintOpenCells(const SweepReport& report) {
  if (report.until.empty()) return;
  std::string open;
  size_t count = 0;
  for (const SweepReport::Cell& cell : report.cells) {
    if (cell.runs->IsKnown()) continue;
    if (++count == 1) open = sim::CellText(report.axes, cell.labels);
  }
  if (count == 0) return;
  std::printf("\n--until %s: not reached in %s%s; more runs are needed\n", report.until.c_str(),
              sim::Plural(count, "cell").c_str(),
              open.empty() ? "" : (count == 1 ? ", " + open : ", first " + open).c_str());
}

std::string ReadTableFigures(const std::vector<std::string>& texts,
                             std::vector<SweepFigure>* figures) {
  for (const std::string& text : texts) {
    absl::StatusOr<SweepFigure> figure = ResolveFigure(text, FigureKeys());
    if (!figure.ok()) return "--figure: " + std::string(figure.status().message());
    figures->push_back(*std::move(figure));
  }
  return "";
}

std::string BuildsText(const std::map<std::string, uint64_t>& runs) {
  if (runs.size() < 2) return "";
  std::string text;
  for (const auto& [build, count] : runs) {
    if (count == 0) continue;
    text += (text.empty() ? "" : ", ") + sim::Plural(count, "run") + " of build " + build;
  }
  return text;
}

std::map<std::string, uint64_t> BuildsOf(const std::vector<SweepLine>& lines) {
  std::map<std::string, uint64_t> runs;
  for (const SweepLine& line : lines) ++runs[line.build];
  return runs;
}

}  // namespace gossamer::tool
