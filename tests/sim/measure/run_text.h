// Runs a scenario that a test gives as text, and looks for a phrase in all its reports.
#ifndef GOSSAMER_TESTS_SIM_MEASURE_RUN_TEXT_H_
#define GOSSAMER_TESTS_SIM_MEASURE_RUN_TEXT_H_

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/measure/run_recorder.h"
#include "sim/report/json/json_report.h"
#include "sim/report/text/text_report.h"
#include "sim/scenario/load/loader.h"
#include "tests/sim/report/example_report.h"

namespace gossamer::sim {

inline RunReport RunText(std::string_view text, uint64_t seed = 1, int version = 1) {
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario = LoadScenario(
      "version: " + std::to_string(version) + "\nname: x\n" + std::string(text), "", &diagnostics);
  EXPECT_TRUE(scenario) << (diagnostics.empty() ? "" : diagnostics.front().message);
  if (!scenario) return {};
  RunOptions options;
  options.seed = seed;
  options.final_read = version > 1;
  RunRecorder recorder;
  World world(*scenario, options, recorder.observers());
  const RunResult result = world.Run();
  return recorder.Finish(*scenario, options, result, {});
}

// Lines are wrapped; words are not.
inline std::string Unwrapped(const std::string& text) {
  std::string out;
  for (const char c : text) {
    const char plain = c == '\n' ? ' ' : c;
    if (plain != ' ' || out.empty() || out.back() != ' ') out += plain;
  }
  return out;
}

inline void ExpectInAllReports(const RunReport& run, const std::string& what) {
  const Runs runs = {run};
  RunReport next = run;
  ++next.seed;
  EXPECT_THAT(Unwrapped(TextReport(run)), ::testing::HasSubstr(what));
  EXPECT_THAT(JsonReport(run).dump(), ::testing::HasSubstr(what));
  EXPECT_THAT(JunitReport(runs), ::testing::HasSubstr(what));
  EXPECT_THAT(MarkdownReport(runs), ::testing::HasSubstr(what));
  EXPECT_THAT(HtmlReport(runs), ::testing::HasSubstr(what));
  EXPECT_THAT(Unwrapped(SeedsText(Runs{run, next})), ::testing::HasSubstr(what));
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_TESTS_SIM_MEASURE_RUN_TEXT_H_
