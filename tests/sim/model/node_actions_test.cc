#include "sim/model/timeline/node_actions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace gossamer::sim {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// Nodes 0 and 1 are primaries, 2 and 3 their replicas. It writes down what it is asked to do.
class ScriptedCluster : public ClusterAccess {
 public:
  ScriptedCluster() {
    for (uint32_t i = 0; i < 4; ++i) {
      NodeInfo info;
      info.index = NodeIndex{i};
      info.shard = i % 2;
      nodes_.push_back(info);
    }
    view_.nodes = &nodes_;
    view_.is_primary = [this](uint32_t i) { return primary[i]; };
    view_.is_down = [this](uint32_t i) { return down[i]; };
  }

  Instant now() const override { return time; }
  const SelectView& view() const override { return view_; }
  NodeContact ContactOf(NodeIndex node) const override {
    return {"id" + std::to_string(node.value), "10.0.0.1", 7000, 17000};
  }
  bool Answers(NodeIndex node) override { return !down[node.value]; }
  bool IsServing(NodeIndex node) override { return Answers(node) && primary[node.value]; }
  bool SeesClusterOk(NodeIndex node) override { return Answers(node) && ok; }
  std::optional<NodeIndex> LiveReplicaOf(NodeIndex node) override {
    return node.value < 2 && !down[node.value + 2] ? std::optional(NodeIndex{node.value + 2})
                                                   : std::nullopt;
  }
  std::string Command(NodeIndex node, std::vector<std::string> words) override {
    std::string line = std::to_string(node.value);
    for (const std::string& word : words) line += " " + word;
    asked.push_back(line);
    return line == refused ? "ERR no" : "";
  }
  std::string Replicate(NodeIndex node, NodeIndex primary) override {
    return Command(node, {"REPLICATE", ContactOf(primary).id});
  }
  std::vector<std::string> Configure(NodeIndex node,
                                     const std::map<std::string, std::string>& options) override {
    std::vector<std::string> refusals;
    for (const auto& [name, value] : options) {
      const std::string why = Command(node, {name, value});
      if (!why.empty()) refusals.push_back(why);
    }
    return refusals;
  }
  std::string ShutDown(NodeIndex node) override {
    down[node.value] = true;
    return Command(node, {"shutdown"});
  }
  std::string Restart(NodeIndex node, bool with_disk) override {
    down[node.value] = false;
    return Command(node, {with_disk ? "restart" : "restart blank"});
  }
  std::string RestartElsewhere(NodeIndex node) override { return Command(node, {"move"}); }

  Instant time;
  bool ok = true;
  std::vector<bool> primary = {true, true, false, false};
  std::vector<bool> down = std::vector<bool>(4);
  std::string refused;
  std::vector<std::string> asked;

 private:
  std::vector<NodeInfo> nodes_;
  SelectView view_;
};

Target Nodes(std::vector<int64_t> numbers) {
  Target target;
  target.nodes = std::move(numbers);
  return target;
}

TimelineItem Action(ActionKind action, Target target, Target to) {
  TimelineItem item;
  item.is_fault = false;
  item.action = action;
  item.target = std::move(target);
  item.to = std::move(to);
  return item;
}

class NodeActionsTest : public testing::Test {
 protected:
  std::vector<uint32_t> Hit(FaultKind fault, Target target) {
    TimelineItem item;
    item.fault = fault;
    item.target = std::move(target);
    std::vector<uint32_t> nodes;
    for (const NodeIndex node : ChooseVictims(item, &cluster_, &rng_, &refusals_)) {
      nodes.push_back(node.value);
    }
    return nodes;
  }
  void Do(const TimelineItem& item) {
    const ActionPlan plan = PlanAction(item, &cluster_, &rng_, &refusals_);
    Act(item, plan, &cluster_, &refusals_);
  }

  ScriptedCluster cluster_;
  Rng rng_{1};
  RefusalTexts refusals_;
};

TEST_F(NodeActionsTest, AFaultSkipsNodesThatItCannotAffect) {
  cluster_.down[2] = true;
  EXPECT_THAT(Hit(FaultKind::kKill, Nodes({1, 2})), ElementsAre(1));
  EXPECT_THAT(refusals_, ElementsAre("node 2: is not running"));
}

TEST_F(NodeActionsTest, AFaultWithoutVictimsIsReported) {
  cluster_.down = {true, true, true, true};
  EXPECT_THAT(Hit(FaultKind::kKill, Target()), IsEmpty());
  EXPECT_THAT(refusals_, ElementsAre("the target: no node matches it"));
}

TEST_F(NodeActionsTest, ForgetTakesManyNodesAndReplicateTakesOne) {
  Do(Action(ActionKind::kForget, Nodes({3}), Nodes({0, 1, 3})));
  Do(Action(ActionKind::kReplicate, Nodes({3}), Nodes({0, 1, 3})));
  EXPECT_THAT(cluster_.asked, ElementsAre("3 FORGET id0", "3 FORGET id1", "3 REPLICATE id0"));
  EXPECT_THAT(refusals_, IsEmpty());
}

TEST_F(NodeActionsTest, ASlotStaysWhereItIsWhenAStepIsRefused) {
  TimelineItem item = Action(ActionKind::kMigrateSlots, Nodes({0}), Nodes({1}));
  item.slots = {5, 6};
  cluster_.refused = "0 SETSLOT 5 MIGRATING id1";
  Do(item);
  EXPECT_THAT(cluster_.asked, ElementsAre("1 SETSLOT 5 IMPORTING id0", "0 SETSLOT 5 MIGRATING id1",
                                          "1 SETSLOT 6 IMPORTING id0", "0 SETSLOT 6 MIGRATING id1",
                                          "1 SETSLOT 6 NODE id1", "0 SETSLOT 6 NODE id1"));
  EXPECT_THAT(refusals_, ElementsAre("node 0: ERR no"));
}

TEST_F(NodeActionsTest, ARollingRestartHandsOverFirstAndWaitsForOk) {
  RestartSequence restart({NodeIndex{0}, NodeIndex{3}}, cluster_.time);
  const auto go_on = [&] {
    const auto wait = restart.Continue(&cluster_, &refusals_);
    if (wait) cluster_.time = cluster_.time + *wait;
    return wait.has_value();
  };
  ASSERT_TRUE(go_on());
  EXPECT_THAT(cluster_.asked, ElementsAre("2 FAILOVER"));
  ASSERT_TRUE(go_on());
  EXPECT_EQ(cluster_.asked.size(), 1u) << "its replica has not taken over yet";
  cluster_.primary = {false, true, true, false};
  cluster_.ok = false;
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(go_on());
  EXPECT_THAT(cluster_.asked, ElementsAre("2 FAILOVER", "0 shutdown", "0 restart"));
  cluster_.ok = true;
  while (go_on()) {
  }
  EXPECT_THAT(cluster_.asked,
              ElementsAre("2 FAILOVER", "0 shutdown", "0 restart", "3 shutdown", "3 restart"));
  EXPECT_THAT(refusals_, IsEmpty());
}

TEST_F(NodeActionsTest, APrimaryRestartsEvenIfNoReplicaTakesOver) {
  RestartSequence restart({NodeIndex{0}}, cluster_.time);
  while (const auto wait = restart.Continue(&cluster_, &refusals_))
    cluster_.time = cluster_.time + *wait;
  EXPECT_THAT(cluster_.asked, ElementsAre("2 FAILOVER", "0 shutdown", "0 restart"));
  EXPECT_THAT(refusals_,
              ElementsAre("node 0: no replica took over in time; restarted as a primary"));
}

}  // namespace
}  // namespace gossamer::sim
