// Results of sweeps and measured points: read, or refused with the line that is wrong; what was
// read can be compared and drawn.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "sim/sweep/compare.h"
#include "sim/sweep/compare_page.h"
#include "sim/sweep/plot.h"
#include "sim/sweep/plot_svg.h"
#include "sim/sweep/results.h"

namespace gossamer::tool {
namespace {

constexpr std::string_view kPath = "results.jsonl";

void Draw(const SweepResults& results) {
  PlotRequest request;
  request.x = results.figures.front();
  request.y = results.figures.back();
  const auto plot = MakePlot(results, request);
  GOSSAMER_CHECK(plot.ok() || !plot.status().message().empty());
  if (plot.ok()) GOSSAMER_CHECK(PlotSvg(*plot).ends_with("</svg>\n"));
}

void Read(std::string_view text) {
  const auto results = ParseResults(text, kPath);
  GOSSAMER_CHECK(results.ok() || ToStd(results.status().message()).starts_with(kPath));
  if (!results.ok() || results->runs.size() > 50 || results->figures.empty()) return;
  Draw(*results);
  size_t unpaired = 0;
  const auto figure = ResolveFigure(results->figures.front(), results->figures);
  const auto pairs = PairCells({*results, {}}, {*results, {}}, &unpaired);
  GOSSAMER_CHECK(unpaired == 0);
  if (figure.ok()) GOSSAMER_CHECK(!CompareText(Compare(pairs, {*figure}), pairs, {}).empty());
}

}  // namespace
}  // namespace gossamer::tool

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  gossamer::tool::Read(text);
  const auto points = gossamer::tool::ParsePoints(text, "points.csv");
  GOSSAMER_CHECK(points.ok() ||
                 gossamer::ToStd(points.status().message()).starts_with("points.csv:"));
  return 0;
}
