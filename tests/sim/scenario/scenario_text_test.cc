#include "sim/scenario/generate/scenario_text.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/load/study.h"
#include "tests/source_dir.h"

namespace gossamer::sim {
namespace {

namespace fs = std::filesystem;

Scenario Reloaded(const Scenario& scenario) {
  const std::string text = ScenarioText(scenario);
  std::vector<Diagnostic> diagnostics;
  std::optional<Scenario> loaded = LoadScenario(text, scenario.file, &diagnostics);
  EXPECT_TRUE(loaded.has_value()) << Render(diagnostics) << text;
  if (!loaded) return {};
  loaded->cell = scenario.cell;
  return *std::move(loaded);
}

TEST(ScenarioTextTest, EveryCellOfTheLibraryIsReadBackAsItself) {
  const fs::path root = fs::path(GOSSAMER_SOURCE_DIR) / "scenarios";
  const TextReader read = [](const std::string& path) -> std::optional<std::string> {
    std::ifstream in(path, std::ios::binary);
    return std::string(std::istreambuf_iterator<char>(in), {});
  };
  size_t cells = 0;
  for (const auto& entry : fs::recursive_directory_iterator(root)) {
    if (entry.path().extension() != ".yaml") continue;
    std::vector<Diagnostic> diagnostics;
    const std::optional<Study> study =
        LoadStudy(*read(entry.path()), entry.path().string(), &diagnostics, read);
    ASSERT_TRUE(study.has_value()) << Render(diagnostics);
    for (const StudyCell& cell : study->cells) {
      Scenario scenario = cell.scenario;
      if (scenario.layout != nullptr) continue;
      EXPECT_TRUE(Reloaded(scenario) == scenario) << ScenarioText(scenario);
      ++cells;
    }
  }
  EXPECT_GT(cells, 100u);
}

TEST(ScenarioTextTest, ACustomLayoutRoundTrips) {
  const std::string text = R"(
version: 1
name: "own: cluster # 1"
cluster:
  start:
    cluster_nodes: |
      0123456789abcdef0123456789abcdef01234567 10.0.0.1:6379@16379 master - 0 0 1 connected 0-16383
      1123456789abcdef0123456789abcdef01234567 10.0.0.2:6379@16379 slave 0123456789abcdef0123456789abcdef01234567 0 0 1 connected
  zones: {a: 10.0.0.1, b: 10.0.0.2}
timeline:
  - {at: 60s, fault: kill, target: {zone: b}}
)";
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario = LoadScenario(text, "own.yaml", &diagnostics);
  ASSERT_TRUE(scenario.has_value()) << Render(diagnostics);
  const Scenario again = Reloaded(*scenario);
  EXPECT_EQ(again.name, "own: cluster # 1");
  EXPECT_TRUE(*again.layout == *scenario->layout) << ScenarioText(*scenario);
  EXPECT_EQ(again.zones, scenario->zones);
  EXPECT_TRUE(again.timeline == scenario->timeline);
}

TEST(ScenarioTextTest, ControlCharactersAreReadBack) {
  std::vector<Diagnostic> diagnostics;
  std::optional<Scenario> scenario =
      LoadScenario("version: 1\nname: plain\n", "plain.yaml", &diagnostics);
  ASSERT_TRUE(scenario.has_value()) << Render(diagnostics);
  scenario->about = "two\nlines,\ta \"quote\", a \\ and \xc3\xa9";
  EXPECT_EQ(Reloaded(*scenario).about, scenario->about);
}

}  // namespace
}  // namespace gossamer::sim
