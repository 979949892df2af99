// `new`, and what the command line says when something is left out.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "tests/tools/gossamer_sim/cli_fixture.h"

namespace gossamer {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;

class NewCliTest : public CliTest {
 protected:
  const std::string reply_ =
      fs::absolute("tests/golden/data/replies/valkey/steady-19400-resp2-CLUSTER_NODES.resp")
          .string();
};

TEST_F(NewCliTest, FromAReplyToAnAnswer) {
  const std::string out = (directory_ / "first.yaml").string();
  const Result made =
      Run("new " + reply_ + " --lose node=127.0.0.1:19402 --node-timeout 5000 --out " + out);
  EXPECT_EQ(made.code, 0) << made.err;
  EXPECT_THAT(made.out, IsEmpty());
  EXPECT_THAT(made.err, HasSubstr("next: gossamer-sim run " + out + " --seeds 1..20"));
  const Result run = Run("run -q " + out);
  EXPECT_EQ(run.code, 0) << run.out << run.err;
  const std::string text = ReadFile(out);
  const Result again = Run("new --out " + out);
  EXPECT_EQ(again.code, 2);
  EXPECT_THAT(again.err, HasSubstr("first.yaml exists; --force replaces it"));
  EXPECT_EQ(ReadFile(out), text);
  EXPECT_EQ(Run("new --force --out " + out).code, 0);
  EXPECT_NE(ReadFile(out), text);
}

TEST_F(NewCliTest, ToStandardOutputAndFromStandardInput) {
  const Result made = Run("new - --lose 2 < " + reply_);
  EXPECT_EQ(made.code, 0) << made.err;
  const Result checked = Run("check " + File("first.yaml", made.out));
  EXPECT_EQ(checked.code, 0) << checked.err;
  // All nodes but one have the address 127.0.0.1.
  EXPECT_THAT(checked.err, HasSubstr("warning: 5 shards have all their nodes on one host"));
  const Result zone = Run("new " + reply_ + " --lose zone=a");
  EXPECT_EQ(zone.code, 2);
  EXPECT_THAT(zone.err, HasSubstr("--zones a=10.1.0.0/16"));
  EXPECT_THAT(Run("new " + reply_ + " --shards 3").err, HasSubstr("beside"));
}

TEST_F(NewCliTest, ErrorsNameTheOptionAndNoGeneratedLine) {
  const std::string own = reply_ + " ";
  const std::pair<std::string, std::string> mistakes[] = {
      {own + "--lose zone=us-east-1a", "--lose zone=us-east-1a needs --zones"},
      {own + "--lose zone=b --zones a=0.0.0.0/0", "--lose: unknown zone 'b'"},
      {own + "--lose node=nowhere", "--lose: no node"},
      {own + "--lose host=127.0.0.1,10.9.9.9", "--lose: no node has the address 10.9.9.9"},
      {own + "--zones a,b", "--zones: names alone"},
      {own + "--zones a=10.9.0.0/16", "--zones: no node is"},
      {"--lose zone=east", "--lose: unknown zone 'east'"},
      {"--lose shard=3", "--lose: shard 3 does not exist"},
      {"--lose 7", "--lose: count 7 is more"},
      {"--lose 0%", "--lose: 0% selects nothing"},
      {"--zones a,a", "--zones: zone 'a'"},
      {"--zones a=10.0.0.0/8", "--zones: addresses need"},
      {"--shards 9000", "--shards: 9000 shards"},
      {"--replicas 20000", "--replicas: "},
      {"--node-timeout 100.5", "--node-timeout: "},
      {"--node-timeout 9d", "--node-timeout: "},
      {"--server-version 10.0.0", "--server-version: '10.0.0' is ambiguous"},
      {"--server-version unstable", "--server-version: 'unstable' is ambiguous"},
      {"--server-version 8.0", "--server-version: '8.0' is ambiguous"}};
  for (const auto& [options, message] : mistakes) {
    const Result result = Run("new " + options);
    EXPECT_EQ(result.code, 2) << options;
    EXPECT_THAT(result.err, StartsWith("gossamer-sim: " + message));
    EXPECT_THAT(result.err, Not(HasSubstr(".yaml")));
    EXPECT_THAT(result.out, IsEmpty());
  }
}

TEST_F(NewCliTest, TheServerVersionDecidesTheRules) {
  EXPECT_THAT(Run("new").err, HasSubstr("the answer is about gossamer-server"));
  const Result made = Run("new --server-version 'Redis 6.2.14'");
  EXPECT_THAT(made.out, HasSubstr("\nrules: redis-7\n"));
  EXPECT_THAT(made.err, Not(HasSubstr("gossamer-server")));
  const std::string file = File("first.yaml", made.out);
  const Result run = Run("run -q --stop-at 1s --rules valkey-7.2 " + file);
  EXPECT_THAT(run.err, HasSubstr("Valkey 7.2 is simulated with the rule set redis-7"));
  EXPECT_EQ(Run("run --digest-only --rules redis-8.0.2 " + file).out,
            Run("run --digest-only --rules redis-8 " + file).out);
  EXPECT_THAT(Run("compare -q --seeds 1..2 --rules redis-6 redis-8 " + file).out,
              HasSubstr("rules redis-7 for redis-6"));
  EXPECT_THAT(Run("list rules").out, HasSubstr("valkey-7.2  simulated with the rule set redis-7"));
}

TEST_F(NewCliTest, AnOptionIsNoValue) {
  const Result result = Run("run scenarios/quickstart.yaml --html --quiet");
  EXPECT_EQ(result.code, 2);
  EXPECT_THAT(result.err,
              HasSubstr("--html needs a value, but the next word is the option --quiet"));
  EXPECT_FALSE(fs::exists("--quiet"));
}

TEST_F(NewCliTest, ScenariosThatDoNotLoadAreErrorsInEveryReport) {
  const std::string junit = (directory_ / "j.xml").string();
  File("j.xml", "old");
  const std::string bad = File("bad.yaml", "version: 1\nname: bad\nclustr: {}\n");
  const Result result = Run("run --annotations github --junit " + junit + " " + bad + " none.yaml");
  EXPECT_EQ(result.code, 5);
  EXPECT_THAT(result.err,
              HasSubstr("::error file=" + bad + ",line=3,col=1,endColumn=7::unknown key"));
  EXPECT_THAT(result.err, HasSubstr("::error file=none.yaml::the file cannot be read"));
  EXPECT_THAT(ReadFile(junit), HasSubstr("errors=\"2\""));
  EXPECT_THAT(ReadFile(junit), HasSubstr("unknown key &#39;clustr&#39;"));
}

// An unset variable in a script must not turn a limit off, or change what is simulated.
TEST_F(NewCliTest, AnAuditRefusesEmptyValues) {
  for (const std::string option : {"--max-outage", "--library", "--server-version"}) {
    const Result result = Run("audit scenarios/example_nodes.txt " + option + " ''");
    EXPECT_EQ(result.code, 2) << option;
    EXPECT_THAT(result.err, HasSubstr(option + ": "));
  }
}

TEST_F(NewCliTest, ExplainSaysWhichNodesAreWorthALook) {
  const Result result = Run("explain -q scenarios/quickstart.yaml --seed 1");
  EXPECT_EQ(result.code, 2);
  EXPECT_THAT(result.err,
              HasSubstr("gossamer-sim explain scenarios/quickstart.yaml --seed 1 --node "));
  EXPECT_THAT(result.err, HasSubstr("took the place of node"));
}

}  // namespace
}  // namespace gossamer
