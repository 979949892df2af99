#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "sim/audit/loss_harm.h"
#include "sim/audit/placement.h"
#include "sim/audit/report/advice_text.h"
#include "sim/audit/report/summary_text.h"
#include "tests/sim/audit/reported_cluster.h"

namespace gossamer::sim::audit {
namespace {

using testing::ElementsAre;
using testing::Field;
using testing::HasSubstr;

// Three synchronous shards. The first has the primary 0, the replica 1 and the witness 3.
class SyncShardsTest : public testing::Test {
 protected:
  SyncShardsTest() {
    for (size_t node = 0; node < 6; ++node) {
      c_.info(node)["server_name"] = "gossamer";
      c_.info(node)["sync_enabled"] = "1";
      c_.config(node)["min-sync-replicas"] = "0";
    }
    c_.info(0).insert({{"sync_state", "serving"},
                       {"sync_committee_seats", "3"},
                       {"sync_committee_seats_up", "3"},
                       {"sync_committee_nodes", Ids({0, 1, 3})},
                       {"sync_in_sync_nodes", Ids({0, 1})}});
  }

  std::string Ids(const Nodes& nodes) {
    return absl::StrJoin(nodes, ",",
                         [this](std::string* out, size_t n) { *out += c_.line(n).name.str(); });
  }

  uint32_t SlotsStoppedByLossOf(size_t line) {
    const Placement placement = PlacementOf(c_.Facts());
    const auto node = static_cast<size_t>(
        std::ranges::find(placement.nodes, line, &PlacedNode::line) - placement.nodes.begin());
    Harm harm;
    AddTraitHarm(placement, {}, Predict(placement, {&node, 1}), &harm);
    return harm.slots_unserved;
  }

  ReportedCluster c_;
};

TEST_F(SyncShardsTest, AHealthyShardSurvivesTheLossOfAnyNode) {
  EXPECT_TRUE(c_.Facts().problems.empty());
  for (size_t node = 0; node < 6; ++node) EXPECT_EQ(SlotsStoppedByLossOf(node), 0U);
}

TEST_F(SyncShardsTest, WithoutItsWitnessAShardNeedsBothMembers) {
  c_.Stop(3);
  c_.info(0)["sync_committee_seats_up"] = "2";
  EXPECT_EQ(c_.Facts().problems.at(0).kind, "sync_no_failover");
  EXPECT_EQ(SlotsStoppedByLossOf(0), 5461U);
  EXPECT_EQ(SlotsStoppedByLossOf(1), 5461U);
}

TEST_F(SyncShardsTest, AWitnessInTheZoneOfAMemberShouldMove) {
  EXPECT_THAT(SummaryOf(c_.AuditWithoutSimulation()).lead, testing::Not(HasSubstr("committees")));
  c_.info(0)["sync_committee_nodes"] = Ids({0, 1, 5});
  EXPECT_THAT(SummaryOf(c_.AuditWithoutSimulation()).lead, HasSubstr("Spread the committees"));
}

TEST(SyncPairTest, NeedsAThirdNodeButNoMoreShards) {
  ReportedCluster c({"ab"});
  for (const size_t node : {0, 1})
    c.info(node).insert({{"server_name", "gossamer"}, {"sync_enabled", "1"}});
  EXPECT_THAT(AdditionsOf(c.AuditWithoutSimulation()),
              ElementsAre(HasSubstr("a committee of three nodes")));
}

TEST_F(SyncShardsTest, MinSyncReplicasAffectsOnlyItsOwnShard) {
  c_.config(0)["min-sync-replicas"] = c_.config(1)["min-sync-replicas"] = "1";
  EXPECT_EQ(c_.Facts().sync_directives.at("min-sync-replicas"), "0");
  EXPECT_EQ(SlotsStoppedByLossOf(1), 5461U);
  EXPECT_EQ(SlotsStoppedByLossOf(5), 0U);
}

TEST_F(SyncShardsTest, AReplicaOutsideTheSetIsNotBlamedOnNoFailover) {
  c_.line(1).flags |= flag::kNoFailover;
  c_.info(1).insert({{"sync_is_in_sync", "0"}, {"sync_missing", "it has not joined"}});
  EXPECT_THAT(c_.Facts().problems,
              ElementsAre(Field(&Problem::cause, HasSubstr("it has not joined"))));
  c_.line(0).flags = flag::kPrimary;
  c_.line(2).flags |= flag::kMyself;
  c_.Stop(0);
  EXPECT_THAT(c_.Facts().problems.at(0).cause, HasSubstr("No replica is in the in-sync set"));
}

TEST_F(SyncShardsTest, ReportsADuplicateShardId) {
  c_.info(0)["sync_missing"] = "the primary X owns other slots under the same shard ID";
  EXPECT_THAT(c_.Facts().problems, ElementsAre(Field(&Problem::kind, "duplicate_shard_id")));
}

TEST_F(SyncShardsTest, InfoAloneShowsAModeThatWasDisabled) {
  c_.info(2)["sync_enabled"] = "0";
  c_.info(2)["sync_missing"] = "sync-replication is set, but the mode was disabled";
  EXPECT_THAT(c_.Facts().problems, ElementsAre(Field(&Problem::kind, "sync_mode_off")));
}

}  // namespace
}  // namespace gossamer::sim::audit
