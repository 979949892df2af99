// The way of a bug: it is found, made small, run again, and is gone without its cause.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <string>

#include "tests/tools/gossamer_sim/cli_fixture.h"

namespace gossamer {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class FuzzCliTest : public CliTest {
 protected:
  std::string path(const std::string& name) const { return (directory_ / name).string(); }
  // The first file in the directory of findings.
  std::string FirstFinding() const {
    for (const auto& entry : fs::directory_iterator(path("findings"))) return entry.path().string();
    return "";
  }
};

TEST_F(FuzzCliTest, APlantedBugIsFoundMadeSmallAndExplained) {
  const Result found = Run("fuzz --quiet --seeds 1..512 --nodes 6 --fail-fast --findings " +
                           path("findings") + " --bugs fail-never-cleared");
  ASSERT_EQ(found.code, 1) << found.out << found.err;
  EXPECT_THAT(found.out, HasSubstr("gossamer-sim shrink " + path("findings/")));
  const std::string finding = FirstFinding();
  EXPECT_EQ(Run("run --quiet " + finding).code, 1);
  const std::string small = path("small.yaml");
  const Result shrunk = Run("shrink --quiet " + finding + " --out " + small);
  EXPECT_EQ(shrunk.code, 1) << shrunk.err;
  EXPECT_THAT(shrunk.out, HasSubstr("gossamer-sim run " + small));
  const std::string text = ReadFile(small);
  EXPECT_THAT(text, HasSubstr("shards: 3"));
  EXPECT_LE(std::count(text.begin(), text.end(), '\n'), 40) << text;
  EXPECT_EQ(Run("run --quiet " + small).code, 1);
  // The bug stands in the file; without it nothing is wrong.
  std::string mended = text;
  const std::string rules = "rules: {base: gossamer, bugs: fail-never-cleared}\n";
  ASSERT_NE(mended.find(rules), std::string::npos) << text;
  mended.erase(mended.find(rules), rules.size());
  const Result well = Run("run --quiet " + File("mended.yaml", mended));
  EXPECT_EQ(well.code, 0) << well.out;
}

TEST_F(FuzzCliTest, ASecondOpinionReportsOnlyWhatTheOtherRulesSurvive) {
  const std::string fuzz = "fuzz --quiet --seeds 1..48 --nodes 6 --bugs fail-never-cleared --out " +
                           path("out.jsonl") + " --findings " + path("findings");
  const Result found = Run(fuzz + " --against gossamer");
  ASSERT_EQ(found.code, 1) << found.out << found.err;
  EXPECT_THAT(found.out, HasSubstr(".yaml --against gossamer\n"));
  EXPECT_THAT(found.out, Not(HasSubstr(" and 0 failed there too")));
  const std::string planted = "rules: {base: gossamer, bugs: fail-never-cleared}\n";
  for (const auto& entry : fs::directory_iterator(path("findings"))) {
    EXPECT_EQ(Run("run " + entry.path().string()).code, 1) << entry.path();
    std::string text = ReadFile(entry.path().string());
    text.erase(text.find(planted), planted.size());
    EXPECT_THAT(Run("run " + File("sound.yaml", text)).out, Not(HasSubstr("\n  fail "))) << text;
  }
  EXPECT_EQ(Run(fuzz + " --against gossamer").out, found.out) << "stored blocks give the same";
  EXPECT_THAT(Run(fuzz).err, HasSubstr(R"(against "gossamer", not "none")"));
}

TEST_F(FuzzCliTest, ShrinkKeepsTheDifferenceBetweenTwoRuleSets) {
  const std::string file = File("zone.yaml", R"(
version: 1
name: zone
rules: {base: gossamer, bugs: votes-expire}
cluster: {shards: 3, replicas_per_shard: 2, config: {cluster-node-timeout: 2s}}
duration: 100s
timeline:
  - {at: 10s, for: 1s, fault: pause, target: {node: 8}}
  - {at: 20s, fault: host-loss, target: {node: [0, 5, 7]}}
  - {at: 20.1s, action: failover, target: {node: 6}}
expect: [{state: served, by: end}]
)");
  const std::string small = path("small.yaml");
  const Result shrunk = Run("shrink --against valkey-9.1 --out " + small + " " + file);
  ASSERT_EQ(shrunk.code, 1) << shrunk.err;
  EXPECT_THAT(ReadFile(small), Not(HasSubstr("fault: pause")));
  // The loss of a majority would be a smaller scenario with an outage, but under any rules.
  EXPECT_THAT(ReadFile(small), HasSubstr("action: failover"));
}

TEST_F(FuzzCliTest, ASecondOpinionNeedsOtherRulesThatPass) {
  EXPECT_THAT(Run("fuzz --against gossamer").err, HasSubstr("is also the rule set under test"));
  EXPECT_THAT(Run("fuzz --against valkey-6").err, HasSubstr("--against"));
  EXPECT_EQ(Run("fuzz --against valkey-9.1 --sync").code, 2);
  const Result result = Run("shrink --against valkey-9.1 " + File("lost.yaml", R"(
version: 1
name: lost
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 2s}}
duration: 100s
timeline: [{at: 20s, fault: kill, target: {node: 0-1}}]
expect: [{state: served, by: end}]
)"));
  EXPECT_EQ(result.code, 3);
  EXPECT_THAT(result.err, HasSubstr("served also fails under valkey-9.1"));
}

TEST_F(FuzzCliTest, APrimaryThatIsAwayWhileTheClusterFormsGetsItsSlots) {
  const Result result = Run("run --quiet " + File("away.yaml", R"(version: 1
name: away
cluster: {shards: 3, replicas_per_shard: 0, start: meet}
duration: 120s
timeline: [{at: 300ms, for: 10s, fault: kill, target: {node: 2}}]
expect: [{state: ok, by: end}]
)"));
  EXPECT_EQ(result.code, 0) << result.out;
}

TEST_F(FuzzCliTest, TheNumberOfJobsChangesNothing) {
  const std::string fuzz = "fuzz --seeds 1..300 --nodes 3..5 --progress none --findings " +
                           path("findings") + " --bugs vote-twice --beyond --jobs ";
  EXPECT_EQ(Run(fuzz + "1").out, Run(fuzz + "3").out);
}

TEST_F(FuzzCliTest, AFindingIsHandedOverWhileTheCampaignGoesOn) {
  const Result result = Run("fuzz --seeds 1..200 --block 32 --nodes 3..4 --findings " +
                            path("findings") + " --bugs fail-never-cleared");
  EXPECT_EQ(result.code, 1);
  EXPECT_THAT(result.err, HasSubstr("Found: gossamer-sim shrink " + path("findings/")));
  EXPECT_GE(
      std::ranges::count_if(fs::directory_iterator(path("findings")),
                            [](const auto& entry) {
                              return entry.path().filename().string().starts_with("progress_");
                            }),
      5);
  for (const auto& entry : fs::directory_iterator(path("findings"))) {
    EXPECT_THAT(result.err + result.out, HasSubstr(entry.path().string()));
    EXPECT_EQ(Run("run " + entry.path().string()).code, 1) << entry.path();
  }
}

TEST_F(FuzzCliTest, ShrinkSaysWhyItLeavesATimelineAlone) {
  const Result result = Run("shrink --out " + path("small.yaml") + " " + File("slow.yaml", R"(
version: 1
name: slow
cluster: {shards: 3, replicas_per_shard: 1}
duration: 120s
timeline: [{at: 60s, fault: kill, target: {node: 2}}]
expect: [{metric: outage.max, max: 1s}]
)"));
  EXPECT_EQ(result.code, 1) << result.err;
  EXPECT_THAT(result.out, HasSubstr("The timeline stays"));
  EXPECT_EQ(result.err, "") << "standard error is no terminal";
}

TEST_F(FuzzCliTest, WhatIsWellCannotBeShrunk) {
  const Result result = Run("shrink --quiet " + Scenario("well", ""));
  EXPECT_EQ(result.code, 3);
  EXPECT_THAT(result.err, HasSubstr("breaks no rule"));
  EXPECT_THAT(Run("fuzz --nodes 2..5").err, HasSubstr("'2..5' is no size, expected 3 to 1000"));
  EXPECT_THAT(Run("fuzz --budget 5").err, HasSubstr("--budget: "));
}

}  // namespace
}  // namespace gossamer
