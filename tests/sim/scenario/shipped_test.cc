// The scenarios of the repository and the page that explains the language.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/generate/reference.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/load/study.h"
#include "sim/scenario/schema/schema_table.h"
#include "tests/source_dir.h"

namespace gossamer::sim {
namespace {

namespace fs = std::filesystem;

std::string ReadFile(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  EXPECT_TRUE(in) << path;
  return {std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
}

std::map<std::string, std::string> ShippedFiles() {
  std::map<std::string, std::string> files;
  const fs::path root = fs::path(GOSSAMER_SOURCE_DIR) / "scenarios";
  for (const auto& entry : fs::recursive_directory_iterator(root)) {
    if (entry.path().extension() != ".yaml") continue;
    files[fs::relative(entry.path(), root).string()] = ReadFile(entry.path());
  }
  return files;
}

TEST(ShippedScenariosTest, AllLoadWithoutAWarning) {
  const std::map<std::string, std::string> files = ShippedFiles();
  EXPECT_GE(files.size(), 14u);
  for (const auto& [path, text] : files) {
    std::vector<Diagnostic> diagnostics;
    EXPECT_TRUE(LoadStudy(text, path, &diagnostics).has_value());
    EXPECT_TRUE(diagnostics.empty()) << Render(diagnostics);
  }
}

TEST(ShippedScenariosTest, BeginWithTheSchemaLineAndSayWhatTheyShow) {
  for (const auto& [path, text] : ShippedFiles()) {
    const std::string up = path.find('/') == std::string::npos ? "../" : "../../";
    const std::string first =
        "# yaml-language-server: $schema=" + up + "tools/schema/scenario.schema.json\n#";
    EXPECT_EQ(text.substr(0, first.size()), first) << path;
    EXPECT_NE(text.find("\nabout: "), std::string::npos) << path;
    EXPECT_NE(text.find("\nexpect:\n"), std::string::npos) << path;
  }
}

const Scenario* Find(const std::map<std::string, Scenario>& all, const std::string& name) {
  const auto found = all.find(name);
  return found == all.end() ? nullptr : &found->second;
}

TEST(ShippedScenariosTest, TheStormsHaveTheirSizes) {
  std::map<std::string, Scenario> all;
  for (const auto& [path, text] : ShippedFiles()) {
    std::vector<Diagnostic> diagnostics;
    if (auto scenario = LoadScenario(text, path, &diagnostics)) all[scenario->name] = *scenario;
  }
  const Scenario* storm = Find(all, "ten_percent_2000");
  ASSERT_NE(storm, nullptr);
  EXPECT_EQ(storm->node_count(), 1998);
  EXPECT_EQ(storm->timeline.at(0).target.percent, Ppm{100'000});
  EXPECT_TRUE(storm->timeline.at(0).target.keep_one_per_shard);
  const std::map<std::string, int64_t> victims = {
      {"primaries_0_1pct", 1},  {"primaries_10pct", 100}, {"primaries_25pct", 250},
      {"primaries_33pct", 330}, {"primaries_50pct", 499}, {"half_dead", 500}};
  for (const auto& [name, count] : victims) {
    const Scenario* s = Find(all, name);
    ASSERT_NE(s, nullptr) << name;
    EXPECT_EQ(s->shards, 1000) << name;
    EXPECT_EQ(s->node_count(), 2000) << name;
    EXPECT_EQ(s->timeline.at(0).target.role, Target::Role::kPrimary) << name;
    EXPECT_EQ(s->timeline.at(0).target.count, count) << name;
  }
}

std::string Page(const std::string& name) {
  return ReadFile(fs::path(GOSSAMER_SOURCE_DIR) / "tools/manual" / name);
}

// Blocks between ```yaml and ```. Those that begin with a comment name the file of another program.
std::vector<std::string> Examples(const std::string& page) {
  constexpr std::string_view kOpen = "```yaml\n";
  std::vector<std::string> blocks;
  for (size_t at = page.find(kOpen); at != std::string::npos; at = page.find(kOpen, at)) {
    at += kOpen.size();
    const size_t end = page.find("```", at);
    if (page[at] != '#') blocks.push_back(page.substr(at, end - at));
    at = end;
  }
  return blocks;
}

TEST(ScenarioPageTest, ItsExamplesLoad) {
  const std::vector<std::string> examples = Examples(Page("simulator/scenarios.md"));
  EXPECT_GE(examples.size(), 4u);
  for (const std::string& example : examples) {
    std::vector<Diagnostic> diagnostics;
    EXPECT_TRUE(LoadStudy(example, "example.yaml", &diagnostics).has_value());
    EXPECT_TRUE(diagnostics.empty()) << example << Render(diagnostics);
  }
}

TEST(ScenarioPageTest, ReferenceIsCurrent) {
  EXPECT_TRUE(Page("reference/language.md") == LanguageReference()) << "tools/dev generate";
}

TEST(ScenarioPageTest, ListOfScenariosIsCurrent) {
  std::string rows;
  for (const auto& [path, text] : ShippedFiles()) {
    std::vector<Diagnostic> diagnostics;
    const std::optional<Study> study = LoadStudy(text, path, &diagnostics);
    ASSERT_TRUE(study.has_value()) << path;
    constexpr std::string_view kHead = "\n# Fails with: ";
    const size_t head = text.find(kHead);
    const size_t bug = head + kHead.size();
    const char* const otherwise = path.starts_with("groups/") ? "real servers"
                                  : text.find("\n# Binaries violate: ") == std::string::npos
                                      ? "a study"
                                      : "a bug of binaries";
    rows += "| " + path + " | " + study->cells.at(0).scenario.about + " | " +
            (head == std::string::npos ? otherwise : text.substr(bug, text.find('\n', bug) - bug)) +
            " |\n";
  }
  EXPECT_NE(Page("reference/library.md").find("|---|---|---|\n" + rows + "<!-- list: end -->"),
            std::string::npos)
      << "tools/dev generate";
}

// The reference has every word by its making; the page that explains them groups those that happen.
TEST(ScenarioPageTest, NamesEveryFaultActionAndState) {
  const std::string page = Page("simulator/scenarios.md");
  const auto names = [&page](std::string_view word) {
    EXPECT_NE(page.find("`" + std::string(word) + "`"), std::string::npos) << word;
  };
  for (const KindInfo& kind : FaultKinds()) names(kind.word);
  for (const KindInfo& kind : ActionKinds()) names(kind.word);
  for (const NameInfo& state : StateNames()) names("state: " + std::string(state.name));
}

}  // namespace
}  // namespace gossamer::sim
