#include "core/cluster/protocol/saves.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "core/cluster/protocol/elections/manual_failover.h"
#include "core/cluster/protocol/epoch_request.h"
#include "tests/core/cluster/protocol/lease_fixture.h"

namespace gossamer {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

void FailSaves(Cluster& c) {
  c.EndBatch();
  c.node().OnPersisted(c.now(), {c.s().tickets}, PersistResult::kFailed, &c.effects());
  c.EndBatch();
}

// Runs crons while no save ends.
void RunStalled(Cluster& c, Duration length) {
  for (int64_t ms = 0; ms < length.ms(); ms += 100) {
    c.Advance(Millis(100));
    c.Tick();
    c.EndBatch();
  }
}

// The member has taken slot 0 from `source`.
struct AtomicImport {
  explicit AtomicImport(const ClusterSetup& setup = {}) : c(setup) {
    c.GiveSlots(c.me(), {{8192, 16383}});
    c.SettleHealth();
    EXPECT_TRUE(c.Command({"SYNCSLOTS", "TAKE", NameOf("a").str(), "0", "0"}).ok());
    c.EndBatch();
  }
  Cluster c;
  NodeKey source = c.AddPrimary("a", {{0, 8191}}, 1);
};

TEST(SavesTest, ALateImportIsWithdrawnWithItsMessages) {
  AtomicImport x;
  RunStalled(x.c, Millis(2500));
  EXPECT_EQ(x.c.s().slots.owner(0), x.c.me());
  RunStalled(x.c, Millis(100));
  EXPECT_EQ(x.c.s().slots.owner(0), x.source);
  ASSERT_FALSE(x.c.All<Send>().empty());
  for (const Send& send : x.c.All<Send>()) EXPECT_FALSE(x.c.s().links.Contains(send.link));
}

TEST(SavesTest, ImportedKeysStayWhileTheDiskMayHoldTheClaim) {
  AtomicImport x;
  const Ticket claim = x.c.s().claim_ticket;
  RunStalled(x.c, Seconds(3));
  x.c.node().OnPersisted(x.c.now(), claim, PersistResult::kDone, &x.c.effects());
  EXPECT_TRUE(x.c.All<DropSlots>().empty());
  x.c.FinishSaves();
  EXPECT_EQ(x.c.All<DropSlots>().size(), 1u);
  EXPECT_TRUE(x.c.s().saves.claims.empty());
}

TEST(SavesTest, AFailedSaveCountsOnlyWithBestEffort) {
  for (const bool best_effort : {false, true}) {
    ClusterSetup setup;
    setup.options.best_effort_saves = best_effort;
    AtomicImport x(setup);
    FailSaves(x.c);
    EXPECT_EQ(x.c.s().slots.owner(0) == x.c.me(), best_effort);
    EXPECT_EQ(x.c.s().saves.claims.empty(), best_effort);
    EXPECT_EQ(x.c.node().Releases(PersistResult::kFailed), best_effort);
  }
}

TEST(SavesTest, AnImportThatIsTakenBackWaitsForTheDiskWithoutLimit) {
  Cluster c;
  const NodeKey source = c.AddPrimary("a", {{0, 16383}}, 1);
  c.s().slots.importing()[0] = source;
  c.Deliver(source, MessageType::kPing, [&c](Message* m) {
    m->header.slots = c.tables().pool.slot_sets().Intern(SlotsOf({{1, 16383}}));
  });
  RunStalled(c, Seconds(10));
  ASSERT_EQ(c.s().saves.claims.size(), 1u);
  EXPECT_EQ(c.s().saves.claims[0].slots, SlotsOf({{0, 0}}));
  c.FinishSaves();
  EXPECT_TRUE(c.s().saves.claims.empty());
  EXPECT_EQ(c.s().slots.owner(0), c.me());
}

TEST(SavesTest, AnOpenSlotWaitsForTheDiskAndIsRefusedWhileSavesFail) {
  for (const auto& [action, slot] : {std::pair{"MIGRATING", 0}, {"IMPORTING", 6000}}) {
    Shards x(Shards::kPrimary);
    const auto open = [&x, action = action](int number) {
      return x.c.Command({"SETSLOT", std::to_string(number), action, NameOf("b").str()});
    };
    ASSERT_TRUE(open(slot).ok());
    ASSERT_EQ(x.c.s().saves.claims.size(), 1u);
    EXPECT_TRUE(x.c.s().saves.claims[0].slots.test(static_cast<Slot>(slot)));
    FailSaves(x.c);
    EXPECT_THAT(open(slot + 1).text, HasSubstr("while nodes.conf cannot be saved"));
    RunStalled(x.c, Millis(200));
    x.c.FinishSaves();
    EXPECT_TRUE(x.c.s().saves.claims.empty());
    EXPECT_TRUE(open(slot + 1).ok());
  }
}

TEST(SavesTest, StableReleasesAnOpenSlotButNoUnsavedAssignment) {
  Shards x(Shards::kPrimary);
  ASSERT_TRUE(x.c.Command({"DELSLOTS", "1"}).ok());
  ASSERT_TRUE(x.c.Command({"ADDSLOTS", "1"}).ok());
  for (const char* slot : {"0", "1"}) {
    ASSERT_TRUE(x.c.Command({"SETSLOT", slot, "MIGRATING", NameOf("b").str()}).ok());
  }
  FailSaves(x.c);
  for (const char* slot : {"0", "1"}) ASSERT_TRUE(x.c.Command({"SETSLOT", slot, "STABLE"}).ok());
  SlotSet waiting;
  for (const UnsavedClaim& claim : x.c.s().saves.claims) waiting |= claim.slots;
  EXPECT_EQ(waiting, SlotsOf({{1, 1}}));
}

TEST(SavesTest, ALatePromotionIsWithdrawnOnceThePredecessorIsHeard) {
  for (const std::string mode : {"FORCE", "TAKEOVER"}) {
    Shards x(Shards::kReplica);
    ASSERT_TRUE(x.c.Command({"FAILOVER", mode}).ok());
    if (mode == "FORCE") {
      x.c.Run(Millis(100));
      for (const NodeKey voter : {x.b, x.d}) x.Signal(voter, MessageType::kAuthAck, 0);
    }
    RunStalled(x.c, Seconds(4));
    ASSERT_TRUE(x.c.s().i_am_voting()) << mode;
    x.c.Deliver(x.a, MessageType::kPing);
    RunStalled(x.c, Millis(100));
    EXPECT_EQ(x.c.s().my_primary(), x.a) << mode;
    EXPECT_EQ(x.c.s().slots.owner(0), x.a) << mode;
  }
}

// The primary has a Valkey replica, and has taken epoch 4 instead of 1.
struct UnsavedEpoch : Shards {
  UnsavedEpoch() : Shards(kPrimary) {
    c.peers().SetKnowsLeases(r, false);
    Run(Millis(200), {b, d, r});
    c.peers().SetKnowsLeases(r, false);
    EXPECT_EQ(c.Command({"BUMPEPOCH"}).text, "BUMPED 4");
  }
  uint64_t epoch() { return c.s().peers.facts(c.me()).config_epoch.value; }
};

TEST(SavesTest, AnOverdueEpochIsWithdrawnSoThatASuccessorWithALowerOneWins) {
  UnsavedEpoch x;
  RunStalled(x.c, Millis(2500));
  EXPECT_EQ(x.epoch(), 4);
  RunStalled(x.c, Millis(100));
  EXPECT_EQ(x.epoch(), 1);
  x.c.FinishSaves();
  x.c.Deliver(x.r, MessageType::kPing, [](Message* m) {
    m->header.replicaof = kNoKey;
    m->header.config_epoch = {2};
  });
  EXPECT_EQ(x.c.s().my_primary(), x.r);
}

TEST(SavesTest, AWithdrawnEpochIsReplacedOnlyAfterAQuorumHasAnswered) {
  UnsavedEpoch x;
  FailSaves(x.c);
  EXPECT_EQ(x.epoch(), 1);
  RunStalled(x.c, Millis(200));
  x.c.FinishSaves();
  RunStalled(x.c, Seconds(1));
  EXPECT_EQ(x.epoch(), 1);
  x.c.Deliver(x.b, MessageType::kPong);
  RunStalled(x.c, Millis(400));
  EXPECT_EQ(x.epoch(), 5);
  // The second attempt has twice the time.
  RunStalled(x.c, Seconds(4));
  EXPECT_EQ(x.epoch(), 5);
}

TEST(SavesTest, AWithdrawnEpochKeepsSlotsUnlessTheyAreMigratingToTheClaimant) {
  UnsavedEpoch x;
  ASSERT_TRUE(x.c.Command({"SETSLOT", "1", "MIGRATING", NameOf("b").str()}).ok());
  FailSaves(x.c);
  SlotSet claim = x.c.facts(x.b).slots->set();
  claim.SetRange({0, 1});
  x.c.Deliver(x.b, MessageType::kPing, [&](Message* m) {
    m->header.slots = x.c.s().tables->pool.slot_sets().Intern(claim);
  });
  EXPECT_EQ(x.c.s().slots.owner(0), x.a);
  EXPECT_EQ(x.c.s().slots.owner(1), x.b);
}

TEST(SavesTest, AWithdrawnEpochHidesItsImportsAndKeepsThemFromASuccessor) {
  UnsavedEpoch x;
  ASSERT_TRUE(x.c.Command({"SETSLOT", "6000", "IMPORTING", NameOf("b").str()}).ok());
  ASSERT_TRUE(x.c.Command({"SETSLOT", "6000", "NODE", NameOf("m").str()}).ok());
  FailSaves(x.c);
  ASSERT_EQ(x.epoch(), 1);
  EXPECT_FALSE(AdvertisedSlots(x.c.s())->set().test(6000));
  RunStalled(x.c, Millis(200));
  x.c.FinishSaves();
  x.c.Deliver(x.r, MessageType::kPing, [&](Message* m) {
    m->header.replicaof = kNoKey;
    m->header.config_epoch = {2};
    m->header.slots = x.c.tables().pool.slot_sets().Intern(SlotsOf({{0, 5460}}));
  });
  x.Run(Seconds(20), {x.b, x.d});
  EXPECT_EQ(x.c.s().slots.owner(0), x.r);
  EXPECT_EQ(x.c.s().slots.owner(6000), x.a);
  EXPECT_GT(x.epoch(), 4);
  EXPECT_FALSE(x.c.s().SameShard(x.a, x.r));
}

TEST(SavesTest, ManyMigrationsDuringOneSaveShareTheirClaims) {
  Shards x(Shards::kPrimary);
  for (int slot = 6000; slot < 7000; ++slot) {
    const std::string text = std::to_string(slot);
    ASSERT_TRUE(x.c.Command({"SETSLOT", text, "IMPORTING", NameOf("b").str()}).ok());
    ASSERT_TRUE(x.c.Command({"SETSLOT", text, "NODE", NameOf("m").str()}).ok());
  }
  EXPECT_LT(x.c.s().saves.claims.size(), 100u);
}

TEST(SavesTest, NodesConfHasAWithdrawnEpochUntilItIsReplaced) {
  UnsavedEpoch x;
  FailSaves(x.c);
  EXPECT_THAT(x.c.node().SerializeState(x.c.now()), HasSubstr(" withdrawnEpoch 4"));
  RunStalled(x.c, Millis(200));
  x.c.FinishSaves();
  RunStalled(x.c, Seconds(1));
  x.c.Deliver(x.b, MessageType::kPong);
  RunStalled(x.c, Millis(400));
  EXPECT_THAT(x.c.node().SerializeState(x.c.now()), Not(HasSubstr("withdrawnEpoch")));
}

TEST(SavesTest, SaveConfigReportsThatSavesFail) {
  Shards x(Shards::kPrimary);
  EXPECT_TRUE(x.c.Command({"SAVECONFIG"}).ok());
  FailSaves(x.c);
  EXPECT_FALSE(x.c.Command({"SAVECONFIG"}).ok());
}

TEST(SavesTest, AnUnannouncedEpochYieldsToAValkeySuccessorWithTheSameEpoch) {
  for (const bool saved : {false, true}) {
    for (const uint64_t epoch : {1, 4}) {
      Shards x(Shards::kPrimary);
      x.c.peers().SetKnowsLeases(x.r, false);
      ASSERT_EQ(x.c.Command({"BUMPEPOCH"}).text, "BUMPED 4");
      RunStalled(x.c, Seconds(2));
      if (saved) x.c.FinishSaves();
      x.c.Deliver(x.r, MessageType::kPing, [&](Message* m) {
        m->header.replicaof = kNoKey;
        m->header.config_epoch = {epoch};
      });
      EXPECT_EQ(x.c.s().slots.owner(0), epoch == 1 ? x.a : x.r) << epoch << saved;
      EXPECT_EQ(x.c.s().i_am_replica(), epoch != 1) << epoch << saved;
    }
  }
}

TEST(SavesTest, APrimaryWhoseReplicaMayHaveWonServesOnlyOnceItsNewEpochIsSaved) {
  Shards x(Shards::kPrimary);
  Turn t = x.c.turn();
  BeginResumption(t, {x.c.s().current_epoch.value - 1}, /*paused=*/true);
  for (int i = 0; i < 10 && x.c.s().leases.resumption; ++i) {
    RunStalled(x.c, Millis(100));
    for (const NodeKey voter : {x.b, x.d}) {
      if (!x.c.peers().PingPending(voter)) continue;
      x.Signal(voter, MessageType::kPong, signal_bit::kGranted,
               x.Last(voter, MessageType::kPing).signal_number());
    }
  }
  ASSERT_EQ(x.c.All<Unpause>().size(), 1u);
  ASSERT_FALSE(x.c.s().saves.claims.empty());
  EXPECT_EQ(x.c.s().saves.claims[0].slots, SlotsOf({{0, 5460}}));
  x.c.FinishSaves();
  EXPECT_TRUE(x.c.s().saves.claims.empty());
}

TEST(SavesTest, ATermHolderKeepsItsClaim) {
  AtomicImport x;
  x.c.node().OnData({.sync_term = SyncTerm::kHeld});
  FailSaves(x.c);
  EXPECT_EQ(x.c.s().slots.owner(0), x.c.me());
  EXPECT_TRUE(x.c.s().saves.claims.empty());
}

TEST(SavesTest, ExplainNamesAStalledAndAFailingSave) {
  AtomicImport x;
  EXPECT_THAT(x.c.Command({"EXPLAIN"}).text, Not(HasSubstr("nodes.conf")));
  RunStalled(x.c, Seconds(2));
  EXPECT_THAT(x.c.Command({"EXPLAIN"}).text, HasSubstr("nodes.conf has stalled for 2.0 s"));
  FailSaves(x.c);
  RunStalled(x.c, Seconds(1));
  EXPECT_THAT(x.c.Command({"EXPLAIN"}).text, HasSubstr("nodes.conf has failed for 1.0 s"));
  x.c.FinishSaves();
  EXPECT_THAT(x.c.Command({"EXPLAIN"}).text, Not(HasSubstr("nodes.conf")));
}

TEST(SavesTest, NoHandoverIsAskedForThatNeedsThePrimarysVote) {
  for (const bool voter_lost : {false, true}) {
    Shards x(Shards::kPrimary);
    if (voter_lost) x.HearOfFail(x.b);
    FailSaves(x.c);
    RunStalled(x.c, Seconds(12));
    EXPECT_EQ(x.c.Sends(MessageType::kMfStart).size(), voter_lost ? 0u : 1u);
  }
}

TEST(SavesTest, HandoverRequestsStayFrequentDuringALongFailure) {
  Shards x(Shards::kPrimary);
  FailSaves(x.c);
  Saves& saves = x.c.s().saves;
  saves.failing_since -= 3'600'000;
  const auto requests = [&x] {
    RunStalled(x.c, Millis(200));
    return x.c.Sends(MessageType::kMfStart).size();
  };
  ASSERT_EQ(requests(), 1u);
  saves.handover_asked -= 60'000;
  EXPECT_EQ(requests(), 1u);
  saves.handover_asked -= 6'000;
  EXPECT_EQ(requests(), 2u);
}

TEST(SavesTest, AValkeyReplicaIsToldOfAFailureOnlyWhenItHasEveryWrite) {
  for (const int64_t offset : {99, 100}) {
    Shards x(Shards::kPrimary);
    x.c.node().OnData({.repl_offset = 100});
    x.c.peers().SetReplOffset(x.r, offset);
    x.c.peers().SetKnowsLeases(x.r, false);
    FailSaves(x.c);
    RunStalled(x.c, Seconds(9));
    EXPECT_FALSE(x.c.All<PauseWrites>().empty());
    EXPECT_EQ(x.c.SentTo(x.r, MessageType::kFail).size(), offset < 100 ? 0u : 1u);
  }
}

TEST(SavesTest, APrimaryThatReportsItsFailureStaysPausedWhileTheFlagMayLast) {
  Shards x(Shards::kPrimary);
  x.c.node().OnData({.repl_offset = 100});
  x.c.peers().SetReplOffset(x.r, 100);
  x.c.peers().SetKnowsLeases(x.r, false);
  FailSaves(x.c);
  const auto run = [&x](int64_t seconds) {
    for (int64_t i = 0; i < seconds; ++i) {
      for (const NodeKey node : {x.b, x.d, x.r}) {
        x.c.Deliver(node, MessageType::kPong, [](Message* m) { m->header.repl_offset = 100; });
      }
      x.c.peers().SetKnowsLeases(x.r, false);
      RunStalled(x.c, Seconds(1));
    }
    return x.c.SentTo(x.r, MessageType::kFail).size();
  };
  // The node timeout is 15 s, so the report leaves after 7.5 s and the flag may last until 45 s.
  ASSERT_EQ(run(45), 1u);
  EXPECT_TRUE(x.c.All<Unpause>().empty());
  EXPECT_FALSE(x.c.s().manual_failover.active());
  EXPECT_GT(x.c.All<PauseWrites>().back().until, x.c.now().mono);
  EXPECT_EQ(run(20), 1u);
  EXPECT_FALSE(x.c.All<Unpause>().empty());
  EXPECT_EQ(run(68), 2u);
  EXPECT_EQ(run(5), 3u);
}

TEST(SavesTest, AReplicaThatCannotSaveIgnoresTheRequest) {
  for (const bool full : {false, true}) {
    Shards x(Shards::kReplica);
    if (full) FailSaves(x.c);
    x.c.Deliver(x.a, MessageType::kMfStart);
    EXPECT_EQ(x.c.s().manual_failover.active(), !full);
  }
}

}  // namespace
}  // namespace gossamer
