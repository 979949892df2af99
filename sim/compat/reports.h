// The report functions of 0.1.0, which take all runs at once.
//
// REQUIRES: the runs of one scenario file are adjacent, in the order of their seeds.
#ifndef GOSSAMER_SIM_COMPAT_REPORTS_H_
#define GOSSAMER_SIM_COMPAT_REPORTS_H_

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "nlohmann/json.hpp"
#include "sim/report/common/impact_text.h"
#include "sim/report/common/stage_text.h"
#include "sim/report/formats/csv_report.h"
#include "sim/report/formats/github_annotations.h"
#include "sim/report/formats/junit_report.h"
#include "sim/report/formats/markdown_report.h"
#include "sim/report/formats/prometheus_report.h"
#include "sim/report/html/html_charts.h"
#include "sim/report/html/html_report.h"
#include "sim/report/json/json_report.h"
#include "sim/report/text/seeds_report.h"
#include "sim/report/text/text_report.h"

namespace gossamer::sim {

namespace compat {

inline std::vector<SeedsReport> SummarizeFiles(std::span<const RunReport> runs) {
  std::vector<SeedsReport> files;
  while (!runs.empty()) files.push_back(SummarizeSeeds(TakeFile(&runs)));
  return files;
}

template <class Writer, class... Arguments>
std::string WriteRuns(std::span<const RunReport> runs, std::span<const FailedRun> failed,
                      Arguments... arguments) {
  std::string text;
  Writer writer([&text](std::string_view part) { text += part; }, std::move(arguments)...);
  while (!runs.empty()) {
    const std::span<const RunReport> file = TakeFile(&runs);
    for (const RunReport& run : file) writer.Add(run);
    writer.EndFile(SummarizeSeeds(file));
  }
  writer.Finish(failed);  // cannot fail with spools in memory
  return text;
}

}  // namespace compat

inline std::string CsvReport(std::span<const RunReport> runs) {
  return compat::WriteRuns<CsvWriter>(runs, {});
}

inline std::string JunitReport(std::span<const RunReport> runs,
                               std::span<const FailedRun> failed = {}) {
  return compat::WriteRuns<JunitWriter>(runs, failed, std::make_unique<MemorySpool>());
}

inline std::string PrometheusReport(std::span<const RunReport> runs) {
  return compat::WriteRuns<PrometheusWriter>(runs, {},
                                             [] { return std::make_unique<MemorySpool>(); });
}

// These three are templates so that the argument `{}` selects the current overload.
template <class = void>
std::string GithubAnnotations(std::span<const RunReport> runs) {
  return GithubAnnotations(compat::SummarizeFiles(runs));
}

template <class = void>
std::string HtmlReport(std::span<const RunReport> runs) {
  return HtmlReport(compat::SummarizeFiles(runs));
}

template <class = void>
std::string MarkdownReport(std::span<const RunReport> runs) {
  return MarkdownReport(compat::SummarizeFiles(runs));
}

inline std::string StageFigure(std::string_view id, std::span<const RunReport> runs) {
  return runs.empty() ? "" : StageFigure(id, SummarizeSeeds(runs));
}

inline std::string DistributionFigures(std::string_view id, std::span<const RunReport> runs) {
  return runs.empty() ? "" : DistributionFigures(id, SummarizeSeeds(runs));
}

inline std::string StageBoxes(std::span<const RunReport> runs, size_t incident,
                              const Paint& paint = Paint()) {
  return runs.empty() ? "" : StageBoxes(SummarizeSeeds(runs), incident, paint);
}

inline std::string SeedsText(std::span<const RunReport> runs, const Paint& paint = Paint()) {
  return SeedsText(SummarizeSeeds(runs), paint);
}

inline nlohmann::ordered_json SeedsJson(std::span<const RunReport> runs) {
  nlohmann::ordered_json json = SeedsJson(SummarizeSeeds(runs));
  for (const RunReport& run : runs) json["runs"].push_back(JsonReport(run));
  return json;
}

inline std::string ScenarioText(const RunReport& report, const Paint& paint) {
  return ScenarioText(report, ImpactText(OutcomeOf(report)), paint);
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_REPORTS_H_
