// `plot` draws the results of a sweep as a picture.

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>

#include "sim/scenario/types/diagnostics.h"
#include "sim/sweep/plot.h"
#include "sim/sweep/plot_svg.h"
#include "sim/sweep/results.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

struct PlotArguments : CommonArguments {
  PlotRequest request;
  std::string points;  // path, empty: none
  std::string out;
};

constexpr size_t kMaxPointsBytes = 1 << 20;

void TellGaps(const Plot& plot) {
  constexpr size_t kMostShown = 8;
  for (size_t i = 0; i < std::min(plot.gaps.size(), kMostShown); ++i) {
    std::fprintf(stderr, "gossamer-sim: left out, as a figure did not happen: %s\n",
                 sim::Printable(plot.gaps[i]).c_str());
  }
  if (plot.gaps.size() > kMostShown) {
    std::fprintf(stderr, "gossamer-sim: and of %zu more marks\n", plot.gaps.size() - kMostShown);
  }
}

std::string FileName(const std::string& path) { return path.substr(path.find_last_of('/') + 1); }

ExitCode RunPlot(const PlotArguments& arguments) {
  const std::string& path = arguments.files.front();
  const auto text = ReadWholeFile(path, kMaxResultsBytes);
  if (!text) return ExitCode::kEnvironment;
  const auto results = ParseResults(*text, path);
  if (!results.ok()) return Fail(ExitCode::kUsage, std::string(results.status().message()));
  auto plot = MakePlot(*results, arguments.request);
  if (!plot.ok()) return Fail(ExitCode::kUsage, std::string(plot.status().message()));
  const std::string& points_path = arguments.points;
  if (!points_path.empty()) {
    const auto points_text = ReadWholeFile(points_path, kMaxPointsBytes);
    if (!points_text) return ExitCode::kEnvironment;
    const auto points = ParsePoints(*points_text, points_path);
    if (!points.ok()) return Fail(ExitCode::kUsage, std::string(points.status().message()));
    plot->points = *points;
    plot->points_label = "measured (" + FileName(points_path) + ")";
  }
  const std::string& out_path = arguments.out;
  std::ofstream out(out_path, std::ios::binary);
  out << PlotSvg(*plot);
  if (!arguments.quiet) TellGaps(*plot);
  if (out.flush().good()) return ExitCode::kPass;
  std::fprintf(stderr, "gossamer-sim: cannot write %s\n", out_path.c_str());
  return ExitCode::kEnvironment;
}

void CheckPlot(const Command& /*command*/, PlotArguments* a) {
  const std::string ending = std::filesystem::path(a->out).extension();
  if (!ending.empty() && ending != ".svg") {
    throw UsageError("--out: the picture is an SVG file, expected a name that ends in .svg, not " +
                     ending);
  }
  const bool lines = a->request.kind == PlotKind::kLines;
  if (!a->points.empty() && !lines) throw UsageError("--points without --as lines");
  if (a->request.trace && lines) throw UsageError("--trace beside --as lines");
  a->request.command = a->typed;
}

}  // namespace

Command PlotCommand() {
  Command command("plot", "Draw the results of a sweep as an SVG picture", R"(
  gossamer-sim plot results.jsonl --out plot.svg --x bytes_per_s_node --y covered --panel size
  gossamer-sim plot results.jsonl --out curve.svg --as lines --x victims --y pfail_to_covered
)");
  command.common = "--out --x --y --as --series";
  PlotArguments* const a = command.Calls(RunPlot, CheckPlot);
  PlotRequest& request = a->request;
  command.AddFiles("RESULTS", "A results file from sweep", 1, 1);
  command.Add("--out FILE", "The picture", &a->out).Required().Output();
  command
      .Add("--x FIGURE", "A figure or, with --as lines, a numeric axis of the matrix", &request.x)
      .Required();
  command.Add("--y FIGURE", "A figure, or a difference of two: covered-first_fail", &request.y)
      .Required();
  command.AddChoice("--as", "Plot type: a point per cell, or lines over an axis",
                    {"scatter", "lines"}, &request.kind);
  command.Add("--panel AXIS", "A panel for each label of this axis", &request.panel);
  command.Add("--series AXIS", "A mark or line for each label of this axis; default: for each cell",
              &request.series);
  command
      .Add("--where AXIS=LABEL,...", "Only cells that have all these labels: a=1,b=2",
           &request.where)
      .Greedy();
  command.Add("--trace", "Join the marks of a panel in the order of the results", &request.trace);
  command
      .Add("--points FILE", "With --as lines: measured points to add, one x,y per line", &a->points)
      .Input();
  return command;
}

}  // namespace gossamer::tool
