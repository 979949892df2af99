// A primary that shuts down with a failover keeps voting until it is replaced.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/sim/node/node_rig.h"

namespace gossamer::sim {
namespace {

TEST(ShutdownFailoverTest, TwoOfThreePrimariesAreReplaced) {
  NodeRig rig;
  const auto ended = rig.Send(Seconds(5), 0, {{"SHUTDOWN", "FAILOVER"}});
  rig.Send(Seconds(5), 1, {{"SHUTDOWN", "FAILOVER"}});
  const auto first = rig.Send(Seconds(9), 3, {{"SET", "b", "1"}});
  const auto second = rig.Send(Seconds(9), 4, {{"SET", "c", "1"}});
  rig.Run();
  EXPECT_EQ(ended->text, "(closed)");
  EXPECT_LT(ended->at, Instant{} + Seconds(7));
  EXPECT_EQ(first->text, "OK");
  EXPECT_EQ(second->text, "OK");
}

TEST(ShutdownFailoverTest, TheWaitEndsAtTheTimeoutOrOnRequest) {
  for (const bool hurried : {false, true}) {
    NodeRig rig;
    rig.scenario.workload->server["shutdown-timeout"] = "3";
    rig.scenario.timeline = {Fault(FaultKind::kKill, Millis(4900), {1, 2})};
    const auto ended = rig.Send(Seconds(5), 0, {{"SHUTDOWN", "FAILOVER"}});
    const auto abort = rig.Send(Millis(5500), 0, {{"SHUTDOWN", "ABORT"}});
    if (hurried) rig.Send(Seconds(6), 0, {{"SHUTDOWN", "NOW"}});
    rig.Run();
    EXPECT_THAT(abort->text, ::testing::HasSubstr("already taking over"));
    EXPECT_EQ(ended->at.us / 1'000'000, hurried ? 6 : 8);
  }
}

}  // namespace
}  // namespace gossamer::sim
