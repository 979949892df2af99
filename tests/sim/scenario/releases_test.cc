#include "sim/scenario/types/releases.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "core/cluster/settings/rules.h"
#include "sim/scenario/load/study.h"

namespace gossamer::sim {
namespace {

TEST(ReleasesTest, VersionsAreReadAsPeopleTypeThem) {
  constexpr std::pair<std::string_view, std::string_view> kRows[] = {
      {"valkey-7.2", "redis-7"},
      {"redis-6", "redis-7"},
      {"redis-6.2", "redis-7"},
      {"redis-7.0.15", "redis-7"},
      {"redis-7.2.4", "redis-7"},
      {"7.2", "redis-7"},
      {"redis-7.4", "redis-8"},
      {"Redis 8", "redis-8"},
      {"redis8", "redis-8"},
      {"redis_version:8.2.1", "redis-8"},
      {"Redis server v=8.6.3 sha=0", "redis-8.6"},
      {"redis-8.10", "redis-8.6"},
      {"redis-8.12.2", "redis-8.12"},
      {"9.2.2", "valkey-9.2"},
      {"8.1.3", "valkey-8.1"},
      {"v9", "valkey-9.0"},
      {"valkey:8.1-alpine", "valkey-8.1"},
      {"Valkey 8.0.x", "valkey-8.0"},
      {"valkey-8", "valkey-8.0"},
      {"gossamer-server", "gossamer"}};
  for (const auto& [text, rules] : kRows) {
    const Parsed<RulesChoice> choice = ParseRules(text);
    ASSERT_TRUE(choice.ok()) << text << ": " << choice.error().message;
    EXPECT_EQ(choice.value().rules, rules) << text;
  }
  EXPECT_EQ(ParseRules("valkey-7.2.5").value().note,
            "Valkey 7.2.5 is simulated with the rule set redis-7");
  EXPECT_EQ(ParseRules("valkey-8.1").value().note, "");
}

TEST(ReleasesTest, EveryListedNameStandsForARuleSet) {
  for (const std::string_view name : ReleaseNames()) {
    EXPECT_TRUE(FindRules(ParseRules(name).value().rules).has_value()) << name;
  }
}

TEST(ReleasesTest, ANewerVersionGetsTheNearestRulesAndANote) {
  const RulesChoice choice = ParseRules("valkey-10.1.3").value();
  EXPECT_EQ(choice.rules, "valkey-9.2");
  EXPECT_EQ(choice.note, "Valkey 10.1.3 has no rule set; the nearest one, valkey-9.2, is used");
  EXPECT_FALSE(choice.exact);
  EXPECT_EQ(ParseRules("redis-255.255.255").value().rules, "redis-8.12");
  EXPECT_EQ(ParseRules("redis-8.11").value().rules, "redis-8.6");
  EXPECT_TRUE(ParseRules("redis-8.10").value().exact);
}

TEST(ReleasesTest, WhatIsAmbiguousOrUnknownIsNotGuessed) {
  EXPECT_EQ(ParseRules("8.0.1").error().help, "write redis-8.0.1 or valkey-8.0.1");
  EXPECT_EQ(ParseRules("8").error().help, "write redis-8 or valkey-8");
  EXPECT_NE(ParseRules("7.2.4").error().message.find("every Valkey"), std::string::npos);
  EXPECT_TRUE(ParseRules("valkey-7.0").error().help.ends_with("closest rule set is redis-7"));
  EXPECT_EQ(ParseRules("valky-8.1").error().help, "nearest is 'valkey-8.1'");
  for (const std::string_view bad :
       {"", "redis", "redis-4", "redis-7.", "redis-7.0.1.2", "10", "redis-99999999999"}) {
    EXPECT_FALSE(ParseRules(bad).ok()) << bad;
  }
}

TEST(ReleasesTest, AScenarioTakesVersionsAndSaysWhichRuleSetItUses) {
  constexpr char kText[] = R"(version: 1
name: versions
matrix: {release: [redis-6.2, redis-8.0.2]}
rules: "${release}"
cluster:
  nodes: [{target: {node: 0}, rules: {base: valkey-7.2, bugs: [R-7395]}}]
)";
  std::vector<Diagnostic> diagnostics;
  const auto study = LoadStudy(kText, "", &diagnostics);
  ASSERT_TRUE(study) << Render(diagnostics);
  EXPECT_EQ(study->cells[0].scenario.rules, "redis-7");
  EXPECT_EQ(study->cells[1].scenario.rules, "redis-8");
  EXPECT_EQ(study->cells[1].scenario.overrides[0].rules, "redis-7");
  ASSERT_EQ(diagnostics.size(), 3u);
  EXPECT_EQ(diagnostics[2].severity, Severity::kNote);
  EXPECT_EQ(diagnostics[2].message, "Valkey 7.2 is simulated with the rule set redis-7");
}

}  // namespace
}  // namespace gossamer::sim
