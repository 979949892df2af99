// The refusals. Each test shows that a step is taken, and that one changed fact prevents it.
#include "core/reconcile/reconcile.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "core/reconcile/step_run.h"
#include "tests/core/reconcile/three_shards.h"

namespace gossamer::reconcile {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::StartsWith;

TEST_F(ReconcileTest, AHealthyAgentAsksOnlyItsNodeAndItsPrimary) {
  for (const size_t i : {0U, 1U}) {
    EXPECT_EQ(Commands(i), "");
    EXPECT_EQ(Observe().nodes.size(), i + 1);
  }
}

TEST_F(ReconcileTest, OnlyAnEmptyFormerMemberRejoins) {
  LoseVolume(1);
  EXPECT_THAT(Commands(1), HasSubstr("MEET 10.0.0.0"));
  nodes_[1].has_keys = true;
  EXPECT_EQ(Commands(1), "");
  nodes_[1].has_keys = false;
  table_.erase(Id(1));
  EXPECT_EQ(Commands(1), "");
  EXPECT_THAT(Commands(1, Goal::kApply), HasSubstr("MEET 10.0.0.0"));
}

TEST_F(ReconcileTest, ANameThatLeadsToAStrangerIsNoPod) {
  LoseVolume(1);
  ASSERT_THAT(Commands(1), HasSubstr("MEET"));
  nodes_[0].self.hostname = "pod0.other";
  EXPECT_EQ(Commands(1), "");
}

TEST_F(ReconcileTest, AnIdIsForgottenOnlyAfterItsPodHasAnotherCopy) {
  Cut(1);
  EXPECT_EQ(Commands(2) + Commands(2, Goal::kApply), "");
  LoseVolume(1);
  EXPECT_EQ(Commands(2), "");
  nodes_[1].self.is_replica = true;
  nodes_[1].self.primary = Id(0);
  table_["new1"] = nodes_[1].self;
  EXPECT_EQ(Commands(2), "CLUSTER CANREMOVE id1, CLUSTER FORGET id1");
  nodes_[2].checks_removal = false;
  EXPECT_EQ(Commands(2), "CLUSTER FORGET id1");
  nodes_[1].fields["master_link_status"] = "down";
  EXPECT_EQ(Commands(2), "");
  nodes_[1].fields["master_link_status"] = "up";
  Cut(4);
  EXPECT_EQ(Commands(2), "");
}

TEST_F(ReconcileTest, VotesAreBypassedOnlyIfTheVotersAreLost) {
  Cut(0);
  EXPECT_EQ(Commands(1), "");
  LoseVolume(0);
  EXPECT_EQ(Commands(1), "CLUSTER FAILOVER FORCE, ROLE");
  Cut(2);
  EXPECT_EQ(Commands(1), "");
  LoseVolume(2);
  EXPECT_EQ(Commands(1), "CLUSTER FAILOVER TAKEOVER, ROLE");
  nodes_[4].self.slots.push_back({0, 0});
  EXPECT_EQ(Commands(1), "");
}

TEST_F(ReconcileTest, AShardIsRecreatedOnlyOnRequestAndIfNoCopyCanExist) {
  wanted_.recreates_lost_shards = true;
  LoseVolume(2);
  Cut(3);
  EXPECT_EQ(Commands(2), "");
  LoseVolume(3);
  table_["new2"] = nodes_[2].self;
  EXPECT_THAT(Commands(2), HasSubstr("ADDSLOTSRANGE 5461 10921"));
  nodes_[3].has_keys = true;
  EXPECT_EQ(Commands(2) + Commands(3), "");
  nodes_[3].has_keys = wanted_.recreates_lost_shards = false;
  EXPECT_EQ(Commands(2) + Commands(2, Goal::kApply), "");
}

TEST_F(ReconcileTest, AStrayIsAdoptedByItselfOnlyWithTheOnlyKeysOfItsFormerSlots) {
  table_[Id(4)].epoch = 7;
  LoseVolume(0);
  LoseVolume(1);
  nodes_[0].has_keys = true;
  nodes_[0].self.slots = {{0, 9}};
  EXPECT_EQ(
      Commands(0),
      "CLUSTER SET-CONFIG-EPOCH 8, CLUSTER ADDSLOTSRANGE 10 5460, CLUSTER MEET 10.0.0.2 6379 0");
  nodes_[1].has_keys = true;
  EXPECT_EQ(Commands(0), "");
  nodes_[1].has_keys = false;
  nodes_[0].self.slots.push_back({6000, 6000});
  EXPECT_EQ(Commands(0), "");
  wanted_.accepts_loss = true;
  EXPECT_THAT(Commands(0, Goal::kApply), HasSubstr("DELSLOTSRANGE 6000 6000"));
  Cut(1);
  EXPECT_EQ(Commands(0, Goal::kApply), "");
}

TEST_F(ReconcileTest, AStrayNeitherServesNorBlocksAReplicaWithACopy) {
  wanted_.sync_settings = {"repl-diskless-sync-delay", "5"};
  LoseVolume(0);
  nodes_[0].has_keys = true;
  nodes_[0].self.slots = {{0, 9}};
  nodes_[0].fields["repl-diskless-sync-delay"] = kEndlessSyncDelay;
  EXPECT_EQ(Commands(0), "");
  EXPECT_EQ(Commands(1), "CLUSTER FAILOVER FORCE, ROLE");
}

TEST_F(ReconcileTest, AReplicaWaitsOutTheDnsCaches) {
  wanted_.dns_cache = Seconds(30);
  EXPECT_EQ(Commands(0, Goal::kStop), "CLUSTER FAILOVER, ROLE");
  nodes_[1].fields["uptime_in_seconds"] = "30";
  EXPECT_EQ(Commands(0, Goal::kStop), "");
  EXPECT_EQ(Commands(1), "");
  EXPECT_THAT(WhyNotReady(wanted_, Observe(), true), HasSubstr("DNS caches"));
}

TEST_F(ReconcileTest, TheLastAttemptIgnoresDnsCachesButNotATerminatingPod) {
  wanted_.dns_cache = Seconds(300);
  wanted_.is_last_attempt = true;
  EXPECT_EQ(Commands(0, Goal::kStop), "CLUSTER FAILOVER, ROLE");
  nodes_[1].fields["replica-priority"] = kTerminatingPriority;
  EXPECT_EQ(Commands(0, Goal::kStop), "");
}

TEST_F(ReconcileTest, ATerminatingPrimaryFinishesItsOpenSlotFirst) {
  nodes_[0].migrating[0] = Id(2);
  nodes_[2].importing[0] = Id(0);
  nodes_[0].fields["replica-priority"] = "100";
  EXPECT_EQ(Commands(0, Goal::kStop), "CONFIG SET replica-priority 2147483647");
  nodes_[0].fields["replica-priority"] = kTerminatingPriority;
  for (const size_t i : {0U, 2U})
    EXPECT_THAT(Commands(i, Goal::kStop), StartsWith("CLUSTER SETSLOT 0 IMPORTING id0"));
  nodes_[1].migrating = nodes_[0].migrating;
  EXPECT_EQ(Commands(0, Goal::kStop), "CLUSTER FAILOVER, ROLE");
  wanted_.is_last_attempt = true;
  EXPECT_EQ(Commands(2, Goal::kStop), "CLUSTER FAILOVER, ROLE");
  nodes_[2].self.slots.clear();
  table_[Id(2)].slots.clear();
  EXPECT_EQ(Commands(2, Goal::kStop), "CONFIG SET save 3600 1");
  wanted_.is_last_attempt = false;
  EXPECT_THAT(Commands(2, Goal::kStop), EndsWith("CLUSTER SETSLOT 0 NODE id2"));
  // Without a successor, finishing would only add to what is lost.
  nodes_[3].fields["master_link_status"] = "down";
  EXPECT_EQ(Commands(2, Goal::kStop), "CONFIG SET save 3600 1");
}

TEST_F(ReconcileTest, ASuccessorHasToKnowWhichSlotsHaveMoved) {
  nodes_[0].self.slots = {{1, 5460}};
  EXPECT_EQ(Commands(0, Goal::kStop), "");
  table_[Id(0)].slots = nodes_[0].self.slots;
  EXPECT_EQ(Commands(0, Goal::kStop), "CLUSTER FAILOVER, ROLE");
}

TEST_F(ReconcileTest, AJobOpensNoSlotOfATerminatingPod) {
  wanted_.rebalances = true;
  table_[Id(0)].slots = nodes_[0].self.slots = {{0, 999}};
  table_[Id(2)].slots = nodes_[2].self.slots = {{1000, 10921}};
  ASSERT_THAT(Commands(0, Goal::kApply), HasSubstr("SETSLOT 1000 IMPORTING"));
  for (const std::string priority : {"100", kTerminatingPriority}) {
    StepRun run(NextStep(wanted_, Observe(), {}).commands, "");
    const resp::Reply reply{
        resp::Reply::Kind::kArray, "", 0, {{}, {resp::Reply::Kind::kBulk, priority, 0, {}}}};
    run.OnReply(&reply);
    EXPECT_EQ(run.Next().has_value(), priority == "100");
  }
  nodes_[2].fields["replica-priority"] = kTerminatingPriority;
  EXPECT_EQ(Commands(0, Goal::kApply), "");
}

TEST_F(ReconcileTest, ACrashedPrimaryPromotesOnlyAnUnprotectedReplicaThatIsAhead) {
  const auto promotes = [this] {
    return Commands(0, Goal::kStart) == "CLUSTER FAILOVER TAKEOVER, ROLE";
  };
  Cut(0);
  nodes_[1].fields.insert({{"master_link_down_since_seconds", "45"}, {"slave_repl_offset", "100"}});
  EXPECT_FALSE(promotes());
  wanted_.is_last_attempt = true;
  EXPECT_TRUE(promotes());
  for (const SavedSnapshot snapshot : {SavedSnapshot{100, Seconds(99)}, {0, Seconds(40)}}) {
    wanted_.snapshot = snapshot;
    EXPECT_FALSE(promotes());
  }
  for (const SavedSnapshot snapshot : {SavedSnapshot{99, Seconds(1)}, {0, Seconds(50)}}) {
    wanted_.snapshot = snapshot;
    EXPECT_TRUE(promotes());
  }
  nodes_[4].self.slots.push_back({0, 0});
  EXPECT_FALSE(promotes());
  nodes_[4].self.slots.pop_back();
  nodes_[1].fields["sync_enabled"] = "0";
  EXPECT_FALSE(promotes());
}

TEST_F(ReconcileTest, ACrashedPrimaryPromotesNobodyWhileAMajorityMayHaveElectedAnother) {
  wanted_.is_last_attempt = true;
  table_[Id(3)].primary = Id(0);
  for (const size_t i : {0U, 2U, 3U}) Cut(i);
  EXPECT_EQ(Commands(0, Goal::kStart), "CLUSTER FAILOVER TAKEOVER, ROLE");
  Cut(4);
  EXPECT_EQ(Commands(0, Goal::kStart), "");
}

// The first primary has started from a snapshot with offset 99, and its replica is at 100.
class RestartedPrimaryTest : public ReconcileTest {
 protected:
  static constexpr char kPromotes[] =
      "CLIENT PAUSE 10000 WRITE, INFO persistence, CLUSTER FAILOVER FORCE, ROLE";
  static constexpr char kAllows[] = "CONFIG SET repl-diskless-sync-delay 5";

  RestartedPrimaryTest() {
    wanted_.sync_settings = {"repl-diskless-sync-delay", "5"};
    wanted_.crash_offset = 99;
    nodes_[0].fields.insert({{"repl-diskless-sync-delay", kEndlessSyncDelay},
                             {"master_replid", "after"},
                             {"second_repl_offset", "100"},
                             {"server_time_usec", "1100000000"},
                             {"rdb_last_save_time", "1000"}});
    nodes_[1].fields.insert({{"master_replid", "before"}, {"slave_repl_offset", "100"}});
  }
};

TEST_F(RestartedPrimaryTest, AllowsFullSyncsOnlyIfNoReplicaCanBeAhead) {
  EXPECT_EQ(Commands(0), kPromotes);
  nodes_[1].fields["master_replid"] = "after";
  EXPECT_EQ(Commands(0), kAllows);
  nodes_[1].fields["master_replid"] = "before";
  nodes_[1].fields["slave_repl_offset"] = "99";
  EXPECT_EQ(Commands(0), kAllows);
  Cut(1);
  EXPECT_EQ(Commands(0), "");
  LoseVolume(1);
  EXPECT_EQ(Commands(0), kAllows);
}

TEST_F(RestartedPrimaryTest, KeepsBothCopiesOnceItHasAcceptedWrites) {
  const Node unchanged = nodes_[0];
  for (const char* field :
       {"rdb_changes_since_last_save", "rdb_last_save_time", "second_repl_offset"}) {
    nodes_[0] = unchanged;
    nodes_[0].fields[field] = "1050";
    EXPECT_EQ(Commands(0), "") << field;
  }
  wanted_.crash_offset = 0;
  EXPECT_EQ(Commands(0), "");
  nodes_[0].has_keys = false;
  EXPECT_EQ(Commands(0), kPromotes);
}

TEST_F(RestartedPrimaryTest, AnUpgradeSparesTheReplicaThatWaits) {
  wanted_.restarts_pods = true;
  nodes_[1].fields["master_link_status"] = "down";
  const auto deletes = [this] {
    Observation observed = Observe();
    observed.pods[PodAt(1)] = PodStatus{.outdated = true};
    return NextStep(wanted_, observed, {}).kind == Step::Kind::kDeletePod;
  };
  EXPECT_FALSE(deletes());
  nodes_[0].fields["repl-diskless-sync-delay"] = "5";
  EXPECT_TRUE(deletes());
}

TEST_F(RestartedPrimaryTest, AWriteJustBeforeThePauseCancelsTheFailover) {
  ASSERT_EQ(Commands(0), kPromotes);
  for (const std::string changes : {"0", "1"}) {
    StepRun run(NextStep(wanted_, Observe(), {}).commands, "");
    const resp::Reply reply{
        resp::Reply::Kind::kBulk, "rdb_changes_since_last_save:" + changes + "\r\n", 0, {}};
    run.OnReply(&reply);
    run.OnReply(&reply);
    EXPECT_EQ(run.Next().has_value(), changes == "0");
  }
}

TEST_F(ReconcileTest, ACommitteeIsReplacedOnlyIfItIsLostAndNoLaterPrimaryCanExist) {
  for (const size_t i : {0U, 1U}) {
    nodes_[i].fields.insert({{"sync_enabled", "1"},
                             {"sync_record_id", "shard"},
                             {"sync_is_in_sync", "1"},
                             {"sync_in_sync_nodes", "id0,id1"},
                             {"sync_committee_nodes", "id0,id1,id2,id3,id4"}});
  }
  LoseVolume(2);
  LoseVolume(3);
  Cut(4);
  EXPECT_EQ(Commands(0), "");
  LoseVolume(4);
  EXPECT_EQ(Commands(0), "CLUSTER FAILOVER ACCEPT-LOSS, ROLE");
  nodes_[1].fields["sync_term"] = "2";
  EXPECT_EQ(Commands(0), "");
  LoseVolume(1);
  nodes_[1].fields["sync_is_in_sync"] = "0";
  EXPECT_EQ(Commands(0), "");
  wanted_.accepts_loss = true;
  EXPECT_EQ(Commands(0), "CLUSTER FAILOVER ACCEPT-LOSS, ROLE");
}

TEST(ParseNodeTest, OnlyAnAnnouncedAddressOverridesThatOfTheConnection) {
  const auto ip_with = [](const std::string& announced) {
    const auto bulk = [](const std::string& text) {
      return resp::Reply{resp::Reply::Kind::kBulk, text, 0, {}};
    };
    const std::vector<resp::Reply> replies = {
        bulk(std::string(40, 'a') + " 10.0.0.1:1@2,pod0.db myself,master - 0 0 1 connected\n"),
        bulk(""),
        bulk(""),
        {resp::Reply::Kind::kArray, "", 0, {bulk("cluster-announce-ip"), bulk(announced)}}};
    return ParseNode(PodAt(0), "10.0.0.2", replies).value().self.address.host;
  };
  EXPECT_EQ(ip_with("10.0.0.1"), "10.0.0.1");
  EXPECT_EQ(ip_with(""), "10.0.0.2");
}

TEST(StepRunTest, ARefusedCheckSkipsTheRemoval) {
  const auto forgets = [](const std::string& error) {
    StepRun run({{PodAt(0), {"CLUSTER", "CANREMOVE", "x"}, false, Command::Kind::kCheckRemoval},
                 {PodAt(0), {"CLUSTER", "FORGET", "x"}, true}},
                "");
    const resp::Reply reply{resp::Reply::Kind::kError, error, 0, {}};
    run.OnReply(&reply);
    return run.Next().has_value();
  };
  EXPECT_TRUE(forgets("ERR in any wording [single-copy]; or this one [few-nodes]"));
  EXPECT_FALSE(forgets("ERR in any wording [single-copy]; or this one [committee]"));
  EXPECT_FALSE(forgets("ERR its primary would have the only copy [another-code]"));
  EXPECT_FALSE(forgets("LOADING"));
}

TEST(StepRunTest, OnlyTheTableShowsThatANodeIsForgotten) {
  for (const std::string table : {"id0 myself\nid2 slave id1\n", "id0 myself\nid1 master\n"}) {
    StepRun run({{PodAt(0), {"id1"}, false, Command::Kind::kCheckForgotten}}, "");
    const resp::Reply reply{resp::Reply::Kind::kBulk, table, 0, {}};
    run.OnReply(&reply);
    EXPECT_EQ(run.error().empty(), table.contains("slave"));
  }
}

TEST(ProgressTest, ALongMigrationIsProgressButARepeatedOneIsNot) {
  using enum Step::Kind;
  Progress progress(Seconds(10));
  const auto admit = [&progress](const Step& step, int64_t at_s) {
    return progress.Admit(step, Instant{} + Seconds(at_s)).kind;
  };
  const Step move{kSend, "move"};
  const Step copying{.kind = kWait, .text = "copying", .unbounded = true};
  EXPECT_EQ(admit(move, 0), kSend);
  EXPECT_EQ(admit(copying, 100), kWait);
  EXPECT_EQ(admit(move, 101), kSend);
  EXPECT_EQ(admit(copying, 200), kWait);
  EXPECT_EQ(admit(move, 201), kFail);
}

}  // namespace
}  // namespace gossamer::reconcile
