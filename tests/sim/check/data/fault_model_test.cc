// The edges of the fault model, and the evidence that an exemption needs.
#include "sim/check/data/fault_model.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "sim/check/data/reached_limits.h"
#include "sim/check/data/settings_log.h"
#include "tests/sim/check/data/story.h"

namespace gossamer::sim::judge {
namespace {

using enum LogEntry::Kind;
using Damage = FileDamage::Kind;

constexpr char kSynchronous[] = "persistence: aof-always, server: {sync-replication: yes}";
constexpr char kViolation[] = "violation with synchronous replication";

DamagedFiles DataDamage(Damage kind) { return {.kind = kind, .data = true, .text = "damage"}; }

bool IsInside(const Story& story) {
  return IsInsideFaultModel(ApplyFaultModel(story.log, story.guarantees, story.hazards),
                            story.guarantees);
}

TEST(FaultModelTest, AnyDamageToOneOfTwoCopiesIsInside) {
  for (const Damage kind :
       {Damage::kDelete, Damage::kTruncate, Damage::kRollback, Damage::kFlipBit, Damage::kSwap}) {
    for (const uint32_t node : {0U, 1U}) {
      Story story(kSynchronous, /*gossamer=*/true);
      const DamagedFiles damage = DataDamage(kind);
      story.Restart(kPowerLoss, 20'000, node, &damage);
      story.Restart(kPowerLoss, 20'500, 1 - node);
      EXPECT_TRUE(IsInside(story));
      EXPECT_EQ(story.MissingOn(0), kViolation);
    }
  }
}

TEST(FaultModelTest, ASecondDamageIsOutsideOnlyUntilTheFirstCanHaveBeenRepaired) {
  const DamagedFiles damage = DataDamage(Damage::kRollback);
  for (const int64_t second_ms : {21'000, 50'000}) {
    Story story(kSynchronous, /*gossamer=*/true);
    story.Restart(kKill, 20'000, 1, &damage);
    story.Restart(kKill, second_ms, 0, &damage);
    EXPECT_EQ(IsInside(story), second_ms == 50'000);
    EXPECT_EQ(story.MissingOn(0) == kViolation, second_ms == 50'000);
  }
}

TEST(FaultModelTest, ADeletedMarkerFileIsNoSecondDamage) {
  const DamagedFiles data = DataDamage(Damage::kRollback);
  const DamagedFiles marker = {.kind = Damage::kDelete, .saved_mode = true, .text = "marker"};
  Story story(kSynchronous, /*gossamer=*/true);
  story.Restart(kKill, 20'000, 1, &data);
  story.Restart(kKill, 21'000, 0, &marker);
  EXPECT_EQ(story.MissingOn(0), kViolation);
}

TEST(FaultModelTest, TheIntactCopyMayBeLateOnlyIfTheDamagedOneDoesNotServeAlone) {
  const DamagedFiles damage = DataDamage(Damage::kRollback);
  for (const std::string alone : {"yes", "no"}) {
    for (const int64_t return_ms : {30'000, 40'000}) {
      Story story("persistence: aof-always, server: {sync-replication: yes, sync-restart-alone: " +
                      alone + "}",
                  /*gossamer=*/true);
      story.AddFault(Fault::Kind::kStopped, {0, 1, 0}, 20'000, return_ms);
      story.Restart(kKill, 20'000, 0, &damage);
      EXPECT_EQ(IsInside(story), alone == "no" || return_ms == 30'000);
    }
  }
}

TEST(FaultModelTest, APowerLossWithoutFsyncIsTheSecondDamage) {
  const DamagedFiles damage = DataDamage(Damage::kTruncate);
  Story story("persistence: aof-everysec, server: {sync-replication: yes}", /*gossamer=*/true);
  story.Restart(kKill, 20'000, 0, &damage);
  EXPECT_TRUE(IsInside(story));
  story.Restart(kPowerLoss, 21'000, 1);
  EXPECT_EQ(story.MissingOn(0), ReasonOf(Hazard::kTwoCopiesDamaged));
}

TEST(FaultModelTest, APrimaryThatMayHaveDroppedItsReplicaHasTheOnlyCopy) {
  const DamagedFiles damage = DataDamage(Damage::kRollback);
  for (const int minimum : {0, 1}) {
    Story story("persistence: aof-always, server: {sync-replication: yes, min-sync-replicas: " +
                    std::to_string(minimum) + "}",
                /*gossamer=*/true);
    story.AddFault(Fault::Kind::kPartition, {1, 2, 0}, 9000, 20'000);
    story.Restart(kKill, 20'000, 0, &damage);
    EXPECT_EQ(story.MissingOn(0), minimum == 0 ? ReasonOf(Hazard::kOnlyCopyDamaged) : kViolation);
  }
}

TEST(FaultModelTest, AnExemptionNamesItsCauseAndCoversOnlyEarlierWrites) {
  const DamagedFiles damage = DataDamage(Damage::kRollback);
  Story story(kSynchronous, /*gossamer=*/true);
  story.AddFault(Fault::Kind::kPartition, {1, 2, 0}, 9000, 20'000);
  story.Restart(kKill, 20'000, 0, &damage);
  const ExemptionCause cause = story.RulingOn(0).permitted.cause;
  EXPECT_EQ(cause.node, 0U);
  EXPECT_EQ(cause.from, AtMs(20'500));
  EXPECT_TRUE(cause.event.starts_with("damage; ") && cause.event.ends_with("a fault"))
      << cause.event;
  story.write.run_at = story.write.acknowledged_at = AtMs(30'000);
  EXPECT_EQ(story.MissingOn(0), kViolation);
}

TEST(FaultModelTest, InAnAsynchronousShardASwapIsOutsideAndOnValkeyAFlippedBitToo) {
  for (const bool gossamer : {false, true}) {
    for (const Damage kind : {Damage::kTruncate, Damage::kFlipBit, Damage::kSwap}) {
      Story story("persistence: aof-always", gossamer);
      const DamagedFiles damage = DataDamage(kind);
      story.Restart(kKill, 20'000, 0, &damage);
      EXPECT_EQ(IsInside(story),
                kind == Damage::kTruncate || (gossamer && kind == Damage::kFlipBit));
    }
  }
}

TEST(SettingsLogTest, ConfigSetLastsUntilARestartAndAnEditedFileBeginsThere) {
  SettingsLog log({Directives{{"appendonly", "yes"}, {"appendfsync", "no"}}, Directives{}});
  log.Set(AtMs(10), 0, {{"appendfsync", "always"}});
  log.Start(AtMs(20), 0);
  log.EditFile(0, {{"appendfsync", "always"}});
  log.Start(AtMs(40), 0);
  EXPECT_EQ(log.At(0, AtMs(5)).aof, AofMode::kNoFsync);
  EXPECT_EQ(log.At(0, AtMs(15)).aof, AofMode::kAlways);
  EXPECT_EQ(log.At(0, AtMs(25)).aof, AofMode::kNoFsync);
  EXPECT_EQ(log.At(0, AtMs(45)).aof, AofMode::kAlways);
  EXPECT_EQ(log.At(1, AtMs(15)).aof, AofMode::kOff);
}

TEST(ReachedLimitsTest, ALimitCountsOnlyForTheNodeAndThePeriodInWhichItWasReached) {
  const NodeSettings settings = ParseSettings({{"maxmemory", "1mb"}, {"maxclients", "20"}});
  ReachedLimits limits;
  const auto sample = [&](int64_t ms, int64_t rejected) {
    limits.OnSample(AtMs(ms),
                    {.node = 1, .is_primary = true, .limits = {.rejected_connections = rejected}},
                    settings, [] { return ReachedLimits::Replicas{1, 0}; });
  };
  sample(1000, 0);
  sample(2000, 0);
  EXPECT_EQ(limits.Find(1, {}, kNever), nullptr);
  sample(3000, 4);
  sample(4000, 4);
  ASSERT_NE(limits.Find(1, {}, kNever), nullptr);
  EXPECT_EQ(limits.Find(1, {}, kNever)->event, kReachedMaxClients);
  EXPECT_EQ(limits.Find(0, {}, kNever), nullptr);
  EXPECT_EQ(limits.Find(1, {}, AtMs(1999)), nullptr);
  EXPECT_EQ(limits.Find(1, AtMs(4001), kNever), nullptr);
}

}  // namespace
}  // namespace gossamer::sim::judge
