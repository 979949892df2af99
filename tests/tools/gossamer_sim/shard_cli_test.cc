// Many machines: the results of shards are merged into those of one machine.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/tools/gossamer_sim/cli_fixture.h"

namespace gossamer {
namespace {

using ::testing::HasSubstr;

class ShardCliTest : public CliTest {
 protected:
  std::string path(const std::string& name) const { return (directory_ / name).string(); }
  std::string Study() const {
    return File("cells.yaml",
                "version: 1\nname: cells\nduration: 20s\nseeds: 1..5\nmatrix: {count: [1, 2]}\n"
                "cluster: {shards: 5, replicas_per_shard: 1, config: {cluster-node-timeout: 1s}}\n"
                "timeline:\n"
                "  - {at: 5s, fault: kill, target: {role: primary, count: \"${count}\"}}\n");
  }
  // Runs `command` as shards of so many, each with a file of its own. Returns their names.
  std::string RunShards(const std::string& command, int shards) const {
    std::string files;
    for (int i = 1; i <= shards; ++i) {
      const std::string file = path("shard" + std::to_string(i) + ".jsonl");
      const Result result = Run(command + " -q --shard " + std::to_string(i) + "/" +
                                std::to_string(shards) + " --out " + file);
      EXPECT_LE(result.code, 1) << result.err;
      files += " " + file;
    }
    return files;
  }
};

TEST_F(ShardCliTest, ShardsOfASweepGiveTheReportOfOneMachine) {
  const std::string out = " --out " + path("all.jsonl");
  for (const std::string more : {"", " --until 'covered 30' --min-seeds 3"}) {
    const std::string sweep = "sweep " + Study() + more;
    const Result one = Run(sweep + " -q --fresh" + out);
    ASSERT_EQ(one.code, 0) << one.err;
    for (const int shards : {1, 3}) {
      const Result merged = Run("merge" + RunShards(sweep + " --fresh", shards) + out);
      EXPECT_EQ(merged.code, 0) << merged.err;
      EXPECT_EQ(merged.out, one.out) << shards;
      EXPECT_EQ(merged.err, "");
    }
    // The merged file is one of a sweep, which has nothing left to run.
    const std::string text = ReadFile(path("all.jsonl"));
    EXPECT_EQ(Run(sweep + " -q" + out).out, one.out);
    EXPECT_EQ(ReadFile(path("all.jsonl")), text);
    EXPECT_EQ(text.find("\"shard\":"), std::string::npos);
  }
}

TEST_F(ShardCliTest, ReportsMissingAndDuplicateResults) {
  RunShards("sweep " + Study(), 3);
  const std::string first = path("shard1.jsonl");
  const std::string out = " --out " + path("all.jsonl");
  const Result two = Run("merge " + first + " " + first + " " + path("shard3.jsonl") + out);
  EXPECT_EQ(two.code, 3);
  EXPECT_THAT(two.err, HasSubstr("shard1.jsonl repeats 4 runs of " + first + ", shard 1;"));
  EXPECT_THAT(two.err, HasSubstr("missing, all of shard 2 (of 3); 3 of 10 runs to go"));
  const std::string text = ReadFile(path("shard2.jsonl"));
  const std::string torn = File("torn.jsonl", text.substr(0, text.size() - 100));
  const Result part = Run("merge " + first + " " + torn + " " + path("shard3.jsonl") + out);
  EXPECT_EQ(part.code, 3);
  EXPECT_THAT(part.err, HasSubstr("torn.jsonl: the last line is cut off, left out"));
  EXPECT_THAT(part.err, HasSubstr("a part of shard 2 (of 3); 1 of 10 runs to go"));
  // The results of a shard are not overwritten by those of the others.
  const Result pattern = Run("merge --out " + path("shard*.jsonl"));
  EXPECT_EQ(pattern.code, 2);
  EXPECT_THAT(pattern.err, HasSubstr("which would be lost"));
}

TEST_F(ShardCliTest, OtherStudiesAreRefused) {
  const std::string first = path("first.jsonl");
  const std::string other = path("other.jsonl");
  const std::string sweep = "sweep -q " + Study();
  const std::string merge = "merge " + first + " " + other + " --out " + path("all.jsonl");
  Run(sweep + " --shard 1/2 --out " + first);
  Run(sweep + " --shard 2/2 --seeds 1..4 --out " + other);
  EXPECT_THAT(Run(merge).err, HasSubstr("other.jsonl:1: a shard of a sweep with other cells"));
  Run(sweep + " --shard 2/2 --rules valkey-8.0 --fresh --out " + other);
  EXPECT_THAT(Run(merge).err, HasSubstr("another scenario, other rules or another cpu than"));
  File("other.jsonl", "version: 1\n");
  EXPECT_THAT(Run(merge).err, HasSubstr("other.jsonl:1: this is no file of"));
  File("other.jsonl", "");
  EXPECT_THAT(Run("merge " + other + " --out " + path("all.jsonl")).err, HasSubstr("no run in"));
}

TEST_F(ShardCliTest, ShardsOfACampaignGiveTheReportOfOneMachine) {
  const std::string out = " -q --findings " + path("findings") + " --out " + path("all.jsonl");
  for (const std::string more : {"", " --fail-fast"}) {
    const std::string fuzz =
        "fuzz --seeds 1..200 --block 32 --nodes 3..4 --bugs fail-never-cleared" + more;
    fs::remove(path("all.jsonl"));
    const Result one = Run(fuzz + out);
    ASSERT_EQ(one.code, 1) << one.err;
    EXPECT_THAT(one.out, HasSubstr("gossamer-sim shrink " + path("findings/")));
    const std::string text = ReadFile(path("all.jsonl"));
    for (const int shards : {1, 3}) {
      const std::string files = RunShards(fuzz + " --findings " + path("own"), shards);
      const Result merged = Run("merge" + files + out);
      EXPECT_EQ(merged.code, 1) << merged.err;
      EXPECT_EQ(merged.out, one.out) << shards;
      EXPECT_EQ(merged.err, "");
      EXPECT_EQ(ReadFile(path("all.jsonl")), text);
      for (int i = 1; i <= shards; ++i) fs::remove(path("shard" + std::to_string(i) + ".jsonl"));
    }
    // Nothing is left to run.
    EXPECT_EQ(Run(fuzz + out).out, one.out);
    EXPECT_EQ(ReadFile(path("all.jsonl")), text);
  }
}

TEST_F(ShardCliTest, OtherCampaignsAreRefused) {
  const std::string fuzz = "fuzz -q --seeds 1..64 --nodes 3 --findings " + path("findings");
  const std::string files = RunShards(fuzz + " --block 16", 3);
  const std::string out = " --out " + path("all.jsonl");
  const std::string first = path("shard1.jsonl");
  const Result part = Run("merge " + first + " " + first + " " + path("shard3.jsonl") + out);
  EXPECT_EQ(part.code, 3);
  EXPECT_THAT(part.err, HasSubstr("missing, all of shard 2 (of 3); 1 of 4 blocks to go"));
  const std::string other = path("other.jsonl");
  EXPECT_EQ(Run(fuzz + " --beyond --block 16 --shard 2/3 --out " + other).code, 0);
  const Result mixed = Run("merge " + first + " " + other + out);
  EXPECT_EQ(mixed.code, 2);
  EXPECT_THAT(mixed.err, HasSubstr("other.jsonl:1: a block of another campaign than " + first));
  EXPECT_THAT(mixed.err, HasSubstr("beyond true, not false"));
  const Result again = Run(fuzz + " --out " + other);
  EXPECT_EQ(again.code, 2);
  EXPECT_THAT(again.err, HasSubstr("beyond true, not false; --out names another file"));
  const Result kinds = Run("merge " + first + " " + Study() + out);
  EXPECT_EQ(kinds.code, 2);
  EXPECT_THAT(kinds.err, HasSubstr("cells.yaml:1: this is no file of a fuzz campaign"));
  EXPECT_THAT(Run(fuzz + " --out " + directory_.string()).err, HasSubstr("is no regular file"));
  EXPECT_THAT(Run(fuzz + " --shard 2/2 --out " + path("none.jsonl")).err,
              HasSubstr("nothing is left for this shard"));
}

TEST_F(ShardCliTest, ValidatesTheShardArgument) {
  for (const auto& [shard, error] : {std::pair{"0/4", "no shard '0/4', expected 1/4 to 4/4"},
                                     std::pair{"5/4", "no shard '5/4', expected 1/4 to 4/4"},
                                     std::pair{"x", "'x' is not a shard, expected I/N"},
                                     std::pair{"1/0", "'1/0' is not a shard, expected I/N"}}) {
    for (const std::string command : {"sweep x.yaml", "fuzz"}) {
      const Result result = Run(command + " --shard " + shard);
      EXPECT_EQ(result.code, 2);
      EXPECT_THAT(result.err, HasSubstr(error));
    }
  }
}

}  // namespace
}  // namespace gossamer
