// The table of permitted losses, row by row, on logs that are written by hand.
#include "sim/check/data/loss_rules.h"

#include <gtest/gtest.h>

#include <string>
#include <tuple>

#include "sim/check/data/replica_checks.h"
#include "tests/sim/check/data/story.h"

namespace gossamer::sim::judge {
namespace {

using enum LogEntry::Kind;

constexpr char kUnsavedReason[] = "restart without the write on disk";

TEST(LossRulesTest, AFailoverMayLoseOnlyWhatTheReplicaCannotHave) {
  const auto after = [](int64_t ms, int64_t replica_offset, const char* workload = "wait: 0") {
    Story story(workload);
    story.Offsets(ms, 100, replica_offset);
    story.CrashAndFailOver(ms);
    return story.MissingOn(1);
  };
  const std::string violation = "violation after a failover to a replica that had caught up";
  EXPECT_EQ(after(10'100, 99), "failover before replication");
  EXPECT_EQ(after(10'100, 100), violation);
  EXPECT_EQ(after(10'100, 99, "wait: 1"), violation);
  EXPECT_EQ(after(15'000, 0), violation) << "nothing has kept the replica from following";
}

TEST(LossRulesTest, APlannedFailoverLosesNothingEvenOverASlowLink) {
  for (const auto command : {kFailoverCommand, kForcedFailoverCommand}) {
    Story story;
    story.AddFault(Fault::Kind::kDelay, {1, 2, 0}, 9000, 12'000);
    story.log.Add(command, AtMs(9900), 1);
    story.log.Add(kPromotion, AtMs(10'100), 1);
    EXPECT_EQ(story.MissingOn(1), command == kFailoverCommand ? "violation after a planned failover"
                                                              : "failover before replication");
  }
}

TEST(LossRulesTest, ARestartKeepsWhatThePersistencePromises) {
  const std::tuple<const char*, LogEntry::Kind, int64_t, bool> rows[] = {
      {"aof-always", kPowerLoss, 10'002, true},
      {"aof-everysec", kPowerLoss, 11'000, false},
      {"aof-everysec", kPowerLoss, 14'000, true},
      {"aof-no", kKill, 10'002, true},
      {"aof-no", kPowerLoss, 20'000, false},
      {"dumps", kKill, 20'000, false},
      {"dumps", kShutdown, 10'002, true},
      {"none", kShutdown, 20'000, false},
      {"none, server: {appendonly: yes, appendfsync: always}", kPowerLoss, 10'002, true},
      {"aof-always, server: {no-appendfsync-on-rewrite: yes}", kPowerLoss, 10'002, false}};
  for (const auto& [persistence, how, ms, keeps] : rows) {
    Story story(std::string("persistence: ") + persistence);
    story.Restart(how, ms);
    EXPECT_EQ(story.MissingOn(0), keeps ? "violation after a restart" : kUnsavedReason)
        << persistence << " at " << ms;
  }
}

TEST(LossRulesTest, AStricterAppendfsyncCoversTheLaterWrites) {
  for (const int64_t ms : {9000, 10'100}) {
    Story story("persistence: aof-no");
    story.log.settings().Set(AtMs(ms), 0, {{"appendfsync", "always"}});
    story.Restart(kPowerLoss, 10'200);
    EXPECT_EQ(story.MissingOn(0), ms == 9000 ? "violation after a restart" : kUnsavedReason);
  }
}

TEST(LossRulesTest, OnlyGossamerRecoversARestartedPrimaryFromItsReplica) {
  for (const bool gossamer : {false, true}) {
    Story story("persistence: none", gossamer);
    story.Offsets(11'000, 100, 100);
    story.Restart(kKill, 11'000);
    story.Offsets(15'000, 0, 0, "b");
    EXPECT_EQ(story.MissingOn(0), gossamer ? "violation after a restart" : kUnsavedReason);
  }
}

TEST(LossRulesTest, WhatAServerDoesByItselfExcusesNothing) {
  Story exits;
  exits.Restart(kExit, 11'000);
  EXPECT_EQ(exits.MissingOn(0), "violation after a restart");
  Story elects;
  elects.log.Add(kPromotionAfterFail, AtMs(10'002), 1);
  EXPECT_EQ(elects.MissingOn(1), "violation after a failover without a fault");
  Story leaves("persistence: aof-always");
  leaves.Restart(kKill, 11'000);
  leaves.log.Add(kFollow, AtMs(12'000), 0, 2);
  EXPECT_EQ(leaves.MissingOn(2), "violation after a change of the slot's owner");
}

TEST(LossRulesTest, APrimaryThatStillLoadsItsFilesMayBeReplaced) {
  for (const bool has_loaded : {false, true}) {
    Story story("persistence: aof-always");
    story.Restart(kKill, 10'002);
    story.Restart(kKill, 10'600, /*node=*/1);
    if (has_loaded) story.log.AddSample(AtMs(11'200), {.node = 0, .is_primary = true});
    story.log.Add(kPromotionAfterFail, AtMs(59'000), 1);
    EXPECT_EQ(story.MissingOn(1).starts_with("violation"), has_loaded) << story.MissingOn(1);
  }
}

TEST(LossRulesTest, ALaterFaultDoesNotExcuseAnEarlierLoss) {
  Story story;
  story.Restart(kKill, 20'000);
  EXPECT_EQ(story.MissingOn(0, 25'000), kUnsavedReason);
  EXPECT_EQ(story.MissingOn(0, 15'000), "violation after its acknowledgement");
}

TEST(LossRulesTest, AFinishedMigrationLosesNothing) {
  for (const int64_t crash_ms : {12'001, 20'000}) {
    Story story;
    story.log.AddMigration({0, 2, /*atomic=*/false, AtMs(11'000), SlotSet::All()});
    story.log.AddClaim(AtMs(12'000), 2, SlotSet::All());
    story.CrashAndFailOver(crash_ms);
    EXPECT_EQ(story.MissingOn(2, 11'500), "violation after a slot migration");
    EXPECT_EQ(story.MissingOn(2), crash_ms == 12'001 ? "slot migration interrupted"
                                                     : "violation after a slot migration");
  }
}

TEST(LossRulesTest, AFlushOfTheSourceMayDeleteAKeyOnlyUntilItsSlotHasMoved) {
  for (const bool has_moved : {false, true}) {
    Story story;
    story.log.AddMigration({0, 2, /*atomic=*/false, AtMs(11'000), SlotSet::All()});
    if (has_moved) story.log.AddClaim(AtMs(12'000), 2, SlotSet::All());
    story.log.Add(kKeysDeleted, AtMs(13'000), 0, kAllKeys);
    story.log.AddMigration({2, 0, /*atomic=*/false, AtMs(14'000), SlotSet::All()});
    EXPECT_EQ(story.MissingOn(0),
              has_moved ? "violation after a slot migration" : WriteHistory::kDeleted);
  }
}

TEST(LossRulesTest, AMigrationToTheOwnerDoesNotBringBackFlushedKeys) {
  Story story;
  story.log.AddMigration({0, 2, /*atomic=*/true, AtMs(11'000), SlotSet::All()});
  story.log.AddClaim(AtMs(12'000), 2, SlotSet::All());
  story.log.AddMigration({2, 0, /*atomic=*/true, AtMs(13'000), SlotSet::All()});
  story.log.AddMigration({0, 2, /*atomic=*/true, AtMs(14'000), SlotSet::All()});
  story.log.Add(kKeysDeleted, AtMs(15'000), 2, kAllKeys);
  story.log.AddClaim(AtMs(17'000), 2, SlotSet::All());
  EXPECT_EQ(story.MissingOn(2), WriteHistory::kDeleted);
}

TEST(LossRulesTest, ANodeThatWaitsInMigrateDoesNotSyncItsFileEverySecond) {
  for (const bool migrates : {false, true}) {
    Story story("persistence: aof-everysec");
    SlotSet other_slot;
    other_slot.set(7);
    if (migrates) story.log.AddMigration({0, 2, /*atomic=*/false, AtMs(10'002), other_slot});
    story.Restart(kPowerLoss, 20'000);
    EXPECT_EQ(static_cast<bool>(story.RulingOn(0).permitted), migrates);
  }
}

TEST(LossRulesTest, ASynchronousShardStaysDownOnlyIfFaultsHaveDestroyedData) {
  for (const std::string persistence : {"aof-always", "aof-everysec"}) {
    Story story("server: {sync-replication: yes}, persistence: " + persistence);
    EXPECT_FALSE(story.MayBeUnreadable());
    story.Restart(kPowerLoss, 10'002);
    EXPECT_EQ(story.MayBeUnreadable(), persistence == "aof-everysec");
    EXPECT_EQ(story.MissingOn(0), "violation with synchronous replication");
  }
}

TEST(LossRulesTest, ASynchronousShardSurvivesTheLossOfAnyOneNode) {
  for (const uint32_t node : {0U, 1U, 2U}) {
    Story story("server: {sync-replication: yes, min-sync-replicas: 0, maxmemory: 4gb}",
                /*gossamer=*/true);
    story.log.Add(kKill, AtMs(11'000), node);
    story.log.Add(kStateDeleted, AtMs(11'000), node);
    EXPECT_FALSE(story.MayBeUnreadable()) << node;
    Story cut_off = story;
    cut_off.AddFault(Fault::Kind::kPartition, {1, 2, 0}, 8000, 12'000);
    EXPECT_EQ(cut_off.MayBeUnreadable(), node == 0) << node;
    Story restarted = story;
    restarted.Restart(kShutdown, 12'000, node == 0 ? 1 : 0);
    EXPECT_TRUE(node == 2 || restarted.MayBeUnreadable()) << node;
    story.log.Add(kStateDeleted, AtMs(12'000), (node + 1) % 3);
    EXPECT_TRUE(story.MayBeUnreadable()) << node;
  }
}

TEST(LossRulesTest, AddressesThatChangeOneAtATimeExcuseNothing) {
  for (const int64_t second_ms : {11'000, 50'000}) {
    Story story("server: {sync-replication: yes}", /*gossamer=*/true);
    story.log.Add(kNewAddress, AtMs(11'000), 0);
    story.log.Add(kNewAddress, AtMs(second_ms), 1);
    EXPECT_EQ(story.MayBeUnreadable(), second_ms == 11'000);
  }
}

TEST(LossRulesTest, ALaterCommandDoesNotExcuseAnEarlierLoss) {
  Story story;
  story.hazards.Add({Hazard::kManualEpoch, 0, AtMs(20'000), AtMs(30'000), SlotSet::All()});
  EXPECT_EQ(story.MissingOn(0, 25'000), ReasonOf(Hazard::kManualEpoch));
  EXPECT_EQ(story.MissingOn(0, 15'000), "violation after its acknowledgement");
}

TEST(LossRulesTest, ResettingAReplicaExcusesNoLossOnItsPrimary) {
  for (const char* workload : {"persistence: none", "server: {sync-replication: yes}"}) {
    Story story(workload);
    story.hazards.Add({Hazard::kReset, 1, AtMs(20'000), AtMs(30'000), SlotSet::All()});
    story.log.Add(kDataDeleted, AtMs(20'000), 1);
    EXPECT_TRUE(story.MissingOn(0).starts_with("violation")) << workload;
  }
}

TEST(LossRulesTest, DeletingOneKeyExcusesNoOther) {
  Story story;
  story.log.Add(kKeysDeleted, AtMs(11'000), 0, story.write.key);
  LossRules rules(story.log, story.hazards, story.guarantees, story.history);
  const Observation seen = {0, AtMs(20'000)};
  EXPECT_STREQ(rules.OnMissing(story.write, seen, seen).permitted.reason, WriteHistory::kDeleted);
  ++story.write.key;
  EXPECT_EQ(rules.OnMissing(story.write, seen, seen).permitted.reason, nullptr);
}

TEST(LossRulesTest, AnEditedFileAffectsOnlyWhatThatNodeLoadsNext) {
  const auto after = [](const std::string& persistence, uint32_t node, const char* value,
                        int64_t ms) {
    Story story("persistence: " + persistence);
    if (ms < 20'500) story.log.settings().EditFile(node, {{"appendonly", value}});
    story.Restart(kShutdown, 20'000);
    story.log.settings().EditFile(node, {{"appendonly", value}});
    return story.MissingOn(0) == kUnsavedReason;
  };
  EXPECT_TRUE(after("aof-always", 0, "no", 20'400));
  EXPECT_TRUE(after("dumps", 0, "yes", 5000));
  EXPECT_FALSE(after("aof-always", 0, "yes", 5000));
  EXPECT_FALSE(after("aof-always", 2, "no", 5000));
  EXPECT_FALSE(after("aof-always", 0, "no", 30'000));
}

TEST(LossRulesTest, OnlyTheDepartureOfARequiredReplicaLetsAShardStayDown) {
  Story story("server: {sync-replication: yes, min-sync-replicas: 1}", /*gossamer=*/true);
  story.hazards.Add({Hazard::kMembership, 0, AtMs(12'000), AtMs(22'000), SlotSet::All()});
  EXPECT_FALSE(story.MayBeUnreadable());
  story.log.Add(kReplicateCommand, AtMs(15'000), 1, 0);
  EXPECT_TRUE(story.MayBeUnreadable());
}

TEST(LossRulesTest, EvictionExplainsAsManyKeysAsTheShardHasEvictedMeanwhile) {
  Story story("server: {maxmemory: 1mb, maxmemory-policy: allkeys-lru}");
  story.log.AddSample(AtMs(12'000), {.node = 0, .eviction = {0, true}});
  story.log.AddSample(AtMs(12'000), {.node = 2, .eviction = {50, true}});
  story.log.AddSample(AtMs(20'000), {.node = 0, .eviction = {1, true}});
  LossRules rules(story.log, story.hazards, story.guarantees, story.history);
  EXPECT_EQ(rules.OnKeyGone(story.write, AtMs(11'000), true).reason, nullptr);
  EXPECT_STREQ(rules.OnKeyGone(story.write, AtMs(15'000), true).reason, WriteHistory::kDeleted);
  ++story.write.key;
  EXPECT_EQ(rules.OnKeyGone(story.write, AtMs(15'000), true).reason, nullptr);
  story.write.run_at = AtMs(22'000);
  EXPECT_STREQ(rules.OnKeyGone(story.write, AtMs(25'000), true).reason, kMaybeEvicted);
}

TEST(LossRulesTest, LaterEvictionsDoNotExplainAnEarlierLoss) {
  Story story("server: {maxmemory: 1mb, maxmemory-policy: allkeys-lru}");
  story.log.AddSample(AtMs(20'000), {.node = 0, .eviction = {1, true}});
  story.log.AddSample(AtMs(30'000), {.node = 0, .eviction = {99, true}});
  LossRules rules(story.log, story.hazards, story.guarantees, story.history);
  EXPECT_NE(rules.OnKeyGone(story.write, AtMs(15'000), true).reason, nullptr);
  ++story.write.key;
  EXPECT_EQ(rules.OnKeyGone(story.write, AtMs(15'000), true).reason, nullptr);
}

TEST(ReplicaChecksTest, APartialSyncMustNotContinueBeyondTheFailover) {
  for (const int64_t offset : {100, 101}) {
    const Story story;
    ReplicaChecks checks({}, &story.log, &story.hazards);
    const Sample samples[] = {
        {.node = 0,
         .is_primary = true,
         .replication_id = "b",
         .previous_id = "a",
         .fork_offset = 100},
        {.node = 1, .replication_id = "b", .previous_id = "a", .fork_offset = offset}};
    checks.Compare({}, samples);
    EXPECT_EQ(checks.data_verdict().violations.size(), offset == 101 ? 1U : 0U);
  }
}

}  // namespace
}  // namespace gossamer::sim::judge
