// How commands that wait get along with pauses, renamed commands and CLIENT REPLY.
#include <gtest/gtest.h>

#include <string>

#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

TEST(BlockingTest, PopsWorkWhenThePlainOnesAreRenamed) {
  CommandRig run({.by_slot = false}, {{"lpop", ""}, {"lmove", "shift"}, {"zmpop", ""}});
  run("RPUSH l a b");
  run("ZADD z 1 m");
  EXPECT_EQ(run("BLPOP l 0"), R"(["l", "a"])");
  EXPECT_EQ(run("BLMOVE l other LEFT LEFT 0"), R"("b")");
  EXPECT_EQ(run("BZMPOP 0 1 z MIN"), R"(["z", [["m", "1"]]])");
  EXPECT_TRUE(run("LPOP other").starts_with("ERR unknown command"));
}

TEST(BlockingTest, ATimeoutEndsDuringAPauseAndTakesNothing) {
  for (const char* line : {"BLPOP l 1", "BLMPOP 1 1 l LEFT", "BLMOVE l m LEFT LEFT 1",
                           "XREADGROUP GROUP g c BLOCK 1000 STREAMS s >"}) {
    CommandRig run;
    run("XGROUP CREATE s g $ MKSTREAM");
    ASSERT_EQ(run(line), "");
    run.session.wait = Session::Wait::kNothing;
    run("RPUSH l a");
    run("XADD s * f v");
    run("CLIENT PAUSE 60000 WRITE");
    run.Logged();
    run.Advance(Seconds(1));
    run.session.resumed = true;
    EXPECT_EQ(run(line), "nil") << line;
    EXPECT_EQ(run.Logged(), "") << line;
  }
}

TEST(BlockingTest, WaitHeedsClientReplyAndUnblock) {
  CommandRig run;
  const auto wait = [&run](bool fails) {
    std::string out = run("WAIT 1 10");
    run.session.wait_fails = fails;
    EndWaitForReplicas(run.data, &run.session, &out);
    run.session.wait = Session::Wait::kNothing;
    return out;
  };
  EXPECT_TRUE(wait(true).starts_with("-UNBLOCKED"));
  run("CLIENT REPLY SKIP");
  EXPECT_EQ(wait(false), "");
  EXPECT_EQ(wait(false), ":0\r\n");
  run("CLIENT REPLY OFF");
  EXPECT_EQ(wait(false), "");
  EXPECT_EQ(wait(false), "");
}

}  // namespace
}  // namespace gossamer
