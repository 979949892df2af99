// Series of runs as a job of continuous integration makes them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <string>

#include "nlohmann/json.hpp"
#include "tests/tools/gossamer_sim/cli_fixture.h"

namespace gossamer {
namespace {

using ::testing::HasSubstr;

class SeriesCliTest : public CliTest {
 protected:
  // A primary dies; the node timeout decides how long its slots are out.
  std::string Kill(const std::string& timeout) const {
    return File("kill.yaml",
                "version: 1\nname: kill\ncluster:\n  shards: 3\n  replicas_per_shard: 1\n"
                "  config: {cluster-node-timeout: " +
                    timeout +
                    "}\nduration: 30s\ntimeline:\n"
                    "  - {at: 5s, fault: kill, target: {shard: 0, role: primary}}\n");
  }
  std::string path(const char* name) const { return (directory_ / name).string(); }
};

TEST_F(SeriesCliTest, ALaterRunThatIsWorseFails) {
  const std::string seeds = " --quiet --seeds 1..8 --jobs 2 ";
  const Result saved = Run("run" + seeds + Kill("2s") + " --save-baseline " + path("base.jsonl"));
  EXPECT_EQ(saved.code, 0) << saved.err;
  const std::string against =
      "run" + seeds + " --baseline " + path("base.jsonl") + " --max-worse covered=10% ";
  const Result same = Run(against + Kill("2s"));
  EXPECT_EQ(same.code, 0) << same.out;
  const Result slower = Run(against + Kill("4s") + " --annotations github --junit " +
                            path("j.xml") + " --markdown " + path("m.md"));
  EXPECT_EQ(slower.code, 1) << slower.out;
  for (const std::string& text : {slower.out, slower.err, ReadFile(path("j.xml"))}) {
    EXPECT_THAT(text, HasSubstr("8 of 8 pairs"));
  }
  EXPECT_THAT(ReadFile(path("m.md")), HasSubstr("| covered | **fail** | median "));
  EXPECT_EQ(Run("run --quiet --json --seeds 1..8 --baseline " + path("base.jsonl") +
                " --max-worse covered=10% --max-worse bytes_per_s_node=500% " + Kill("4s"))
                .code,
            1);
  // The same file is what `compare` takes.
  EXPECT_EQ(Run("compare " + path("base.jsonl") + " " + path("base.jsonl")).code, 0);
}

TEST_F(SeriesCliTest, WrongBaselinesAreToldBeforeAnythingRuns) {
  const std::string run = "run --quiet " + Kill("2s");
  const std::string worse = " --max-worse covered=10%";
  EXPECT_THAT(Run(run + worse).err, HasSubstr("--max-worse needs --baseline"));
  EXPECT_THAT(Run(run + " --baseline " + Kill("2s") + worse).err, HasSubstr("at least 6"));
  EXPECT_THAT(Run(run + " --seeds 1..9 --baseline " + Kill("2s") + " --max-worse coverd=1%").err,
              HasSubstr("'covered'"));
  const Result none = Run(run + " --seeds 1..9 --baseline " + Kill("2s") + worse);
  EXPECT_EQ(none.code, 2);
  EXPECT_THAT(none.err, HasSubstr("kill.yaml:1: not a run result"));
  EXPECT_EQ(Run(run + " --seeds 1..9 --baseline /nonexistent" + worse).code, 5);
}

TEST_F(SeriesCliTest, FailFastEndsAtTheFirstFailure) {
  const std::string file =
      File("late.yaml",
           "version: 1\nname: late\ncluster: {shards: 3, replicas_per_shard: 1,"
           " config: {cluster-node-timeout: 2s}}\nduration: 30s\ntimeline:\n"
           "  - {at: 5s, fault: kill, target: {shard: 0, role: primary}}\n"
           "expect:\n  - {state: covered, within: 1s}\n");
  for (const char* jobs : {"1", "3"}) {
    const Result result = Run(std::string("run --quiet --digest-only --fail-fast --seeds 1..500 ") +
                              "--jobs " + jobs + " " + file + " --junit " + path("j.xml"));
    EXPECT_EQ(result.code, 1);
    EXPECT_THAT(result.err, HasSubstr("stopped at the first failure, 1 of 500 runs"));
    EXPECT_EQ(std::count(result.out.begin(), result.out.end(), '\n'), 1);
    EXPECT_THAT(ReadFile(path("j.xml")), HasSubstr("failures=\"1\" errors=\"0\" skipped=\"0\""));
  }
}

TEST_F(SeriesCliTest, ReportsOfManySeedsAreWhole) {
  const std::string run = "run --quiet --seeds 1..40 " + Kill("1s");
  // Little room for what waits aside: the text goes through a file, and is the same without one.
  const Result json = Run(run + " --json --jobs 2 --csv " + path("c.csv"), "TMPDIR=" + path(""));
  const Result other = Run(run + " --json --jobs 3", "TMPDIR=/nonexistent");
  auto read = nlohmann::json::parse(json.out);
  EXPECT_EQ(read["runs"].size(), 40u);
  EXPECT_EQ(read["digest"], nlohmann::json::parse(other.out)["digest"]);
  EXPECT_EQ(read["runs"][39]["seed"], 40);
  const std::string rows = ReadFile(path("c.csv"));
  EXPECT_EQ(std::count(rows.begin(), rows.end(), '\n'), 41);
}

}  // namespace
}  // namespace gossamer
