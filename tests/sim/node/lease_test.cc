// A primary that was replaced answers no read or write, wherever its threads were held up.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/sim/node/node_rig.h"

namespace gossamer::sim {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

using Arguments = std::vector<std::string>;

const std::string kLeasedKey = NodeRig::Key("k");

// The parameter is a command for the primary, node 0. A fault holds that node up from 2 s to 9 s,
// and its successor takes a write at 8 s.
class ReplacedPrimary : public ::testing::TestWithParam<Arguments> {
 protected:
  ReplacedPrimary() {
    rig_.scenario.duration = Seconds(11);
    rig_.scenario.workload->reads = {1'000'000};
    rig_.scenario.workload->server["data-plane-stall-timeout"] = "500";
  }

  TimelineItem& HoldUp(FaultKind kind) {
    return rig_.scenario.timeline.emplace_back(Lasting(Fault(kind, Seconds(2), {0}), Seconds(7)));
  }

  // Returns what the primary answers to the command, which is sent at `at`.
  std::string AnswerTo(Duration at) {
    rig_.Send(Seconds(1), 0, {{"SET", kLeasedKey, "old"}});
    const auto answer = rig_.Send(at, 0, {GetParam()});
    const auto successor = rig_.Send(Seconds(8), 3, {{"SET", kLeasedKey, "new"}});
    const auto value = rig_.Send(Seconds(10), 3, {{"GET", kLeasedKey}});
    rig_.Run();
    EXPECT_EQ(successor->text, "OK");
    EXPECT_EQ(value->text, "new");
    return answer->text;
  }

  NodeRig rig_;
};

TEST_P(ReplacedPrimary, RefusesWhatWaitedInItsSocketsWhileItWasPaused) {
  HoldUp(FaultKind::kPause);
  EXPECT_THAT(AnswerTo(Millis(8500)), StartsWith("CLUSTERDOWN"));
}

TEST_P(ReplacedPrimary, RefusesWhileItsBusThreadHasNotNoticed) {
  HoldUp(FaultKind::kStall).mode = "bus";
  EXPECT_THAT(AnswerTo(Millis(8500)), StartsWith("CLUSTERDOWN"));
}

TEST_P(ReplacedPrimary, HoldsBackAReplyThatOutlastedTheLease) {
  HoldUp(FaultKind::kStall).mode = "reply";
  EXPECT_EQ(AnswerTo(Micros(2'000'001)), "(closed)");
  EXPECT_THAT(rig_.log, HasSubstr("0: Closing client because the lease expired"));
}

INSTANTIATE_TEST_SUITE_P(Commands, ReplacedPrimary,
                         ::testing::Values(Arguments{"GET", kLeasedKey},
                                           Arguments{"SET", kLeasedKey, "late"},
                                           Arguments{"EVAL",
                                                     "return redis.call('SET', KEYS[1], 'late')",
                                                     "1", kLeasedKey}));

TEST(Lease, AReplyDoesNotLeaveAfterAnFsyncThatOutlastedIt) {
  NodeRig rig;
  rig.scenario.workload->persistence = WorkloadSpec::Persistence::kAofAlways;
  rig.scenario.workload->reads = {1'000'000};
  rig.scenario.workload->server["data-plane-stall-timeout"] = "500";
  rig.scenario.timeline = {Lasting(Fault(FaultKind::kDiskStall, Seconds(2), {0}), Seconds(8))};
  const auto set = rig.Send(Millis(2001), 0, {{"SET", kLeasedKey, "1"}});
  const auto role = rig.Send(Seconds(15), 3, {{"ROLE"}});
  rig.Run();
  EXPECT_EQ(set->text, "(closed)");
  EXPECT_THAT(rig.log, HasSubstr("0: Closing client because the lease expired"));
  EXPECT_THAT(role->text, StartsWith("master"));
}

}  // namespace
}  // namespace gossamer::sim
