// A primary that restarts compares its data with those of its replicas.
#include "core/cluster/protocol/data_check.h"

#include <gtest/gtest.h>

#include "tests/core/cluster/protocol/lease_fixture.h"

namespace gossamer {
namespace {

constexpr int64_t kLoadedOffset = 100;

ClusterSetup WithTimeout() {
  ClusterSetup setup;
  setup.options.data_check_timeout = Seconds(15);
  return setup;
}

struct Restarted : Shards {
  explicit Restarted(LoadedData loaded = LoadedData::kAtOffset, const ClusterSetup& setup = {})
      : Shards(kPrimary, setup) {
    sibling = c.AddReplica("s", a);
    c.peers().SetKnowsLeases(sibling, true);
    c.s().data.loaded = loaded;
    c.s().data.has_keys = loaded != LoadedData::kUnreplicated;
    c.s().data.repl_offset = loaded == LoadedData::kUnreplicated ? 0 : kLoadedOffset;
    Turn t = c.turn();
    PrepareDataCheck(t);
    Wait(Millis(100));
  }

  // `replica` sends a ping and a PSYNC.
  void Report(NodeKey replica, SyncRequest request, const Cluster::Edit& edit = nullptr) {
    c.Deliver(replica, MessageType::kPing, [&](Message* m) {
      m->header.repl_offset = request.offset;
      m->header.lease_ms = 15'000;
      if (edit) edit(m);
    });
    c.node().OnSyncRequest(request);
    Wait(Millis(200));
  }
  void Wait(Duration length) { Run(length, {b, d}); }
  bool serves() { return ok() && c.node().accepts_replicas(); }
  NodeKey newer() {
    return c.HasEvent(EventType::kNewerReplica) ? c.Events(EventType::kNewerReplica)[0].subject
                                                : kNoKey;
  }

  NodeKey sibling;
};

TEST(DataCheckTest, ServesWhenNoReplicaIsAhead) {
  Restarted x;
  x.Report(x.r, {kLoadedOffset});
  EXPECT_FALSE(x.ok());
  EXPECT_FALSE(x.c.node().accepts_replicas());
  x.Report(x.sibling, {kLoadedOffset - 1});
  EXPECT_TRUE(x.serves());
}

TEST(DataCheckTest, AReplicaThatHasTheIntactPartOfDamagedFilesTakesOver) {
  Restarted x(LoadedData::kDamaged);
  x.Report(x.r, {kLoadedOffset - 1});
  x.Report(x.sibling, {kLoadedOffset});
  x.Wait(Seconds(2));
  EXPECT_EQ(x.newer(), x.sibling);
}

TEST(DataCheckTest, HasNoTimeoutWhileAReplicaLoadsItsFiles) {
  Restarted x(LoadedData::kAtOffset, WithTimeout());
  x.Report(x.sibling, {kLoadedOffset});
  x.c.s().data.copying = true;
  x.Wait(Seconds(60));
  EXPECT_FALSE(x.c.node().accepts_replicas());
  x.c.s().data.copying = false;
  x.Wait(Seconds(16));
  EXPECT_TRUE(x.c.node().accepts_replicas());
}

TEST(DataCheckTest, VotesMeanwhile) {
  Restarted x;
  EXPECT_TRUE(x.AskForVote(x.c.AddReplica("t", x.b), 4));
}

TEST(DataCheckTest, AsksNothingAfterACleanShutdownOrWhenItIsOff) {
  EXPECT_TRUE(Restarted(LoadedData::kLatest).serves());
  ClusterSetup off;
  off.options.data_check_timeout = {};
  EXPECT_TRUE(Restarted(LoadedData::kAtOffset, off).serves());
  EXPECT_TRUE(Restarted(LoadedData::kAtOffset, With("valkey-9.1")).serves());
}

TEST(DataCheckTest, OnlyTheNewestReplicaIsAskedToTakeOver) {
  Restarted x;
  x.Report(x.r, {kLoadedOffset + 1});
  x.Report(x.sibling, {kLoadedOffset + 2});
  EXPECT_EQ(x.newer(), x.sibling);
  x.c.ClearEffects();
  for (const NodeKey replica : {x.r, x.sibling}) x.c.peers().ClearPing(replica);
  x.Wait(Millis(1500));
  EXPECT_TRUE(x.Last(x.sibling, MessageType::kPing).Signals(signal_bit::kTakeOver));
  EXPECT_FALSE(x.Last(x.r, MessageType::kPing).Signals(signal_bit::kTakeOver));
  EXPECT_FALSE(x.serves());
}

TEST(DataCheckTest, ChoosesAgainWhenTheNewestReplicaRestartsEmpty) {
  Restarted x;
  x.Report(x.r, {kLoadedOffset + 1});
  x.Report(x.sibling, {kLoadedOffset + 2});
  ASSERT_TRUE(AsksToTakeOver(x.c.s(), x.sibling));
  x.c.Unlink(x.sibling);
  x.c.Link(x.sibling);
  EXPECT_FALSE(AsksToTakeOver(x.c.s(), x.sibling));
  x.Report(x.sibling, {0}, [](Message* m) { m->header.status = status_bit::kEmpty; });
  EXPECT_TRUE(AsksToTakeOver(x.c.s(), x.r));
}

TEST(DataCheckTest, AReplicaThatIsAskedStandsForElection) {
  Shards x(Shards::kReplica);
  x.Signal(x.a, MessageType::kPing, signal_bit::kTakeOver);
  EXPECT_TRUE(x.c.HasEvent(EventType::kElectionStarted));
}

TEST(DataCheckTest, AHigherOffsetOnAnOlderStreamIsNotNewer) {
  Restarted x;
  x.Report(x.r, {.offset = kLoadedOffset + 50, .older_stream = true});
  x.Report(x.sibling, {kLoadedOffset});
  EXPECT_TRUE(x.serves());
}

TEST(DataCheckTest, AReplicaWithKeysAtOffsetZeroIsNewerThanAnEmptyPrimary) {
  Restarted x(LoadedData::kUnreplicated);
  x.Report(x.r, {0});
  x.Report(x.sibling, {5}, [](Message* m) { m->header.status = status_bit::kEmpty; });
  EXPECT_EQ(x.newer(), x.r);
}

// Only Valkey and Redis, which send no status, use the bus while they load their files.
TEST(DataCheckTest, WaitsForAReplicaThatIsStillLoading) {
  Restarted x;
  x.Report(x.sibling, {kLoadedOffset});
  x.c.Deliver(x.r, MessageType::kPing, [](Message* m) {
    m->header.repl_offset = 0;
    m->header.status = 0;
  });
  x.Wait(Seconds(5));
  EXPECT_FALSE(x.serves());
  x.Report(x.r, {kLoadedOffset + 1});
  EXPECT_EQ(x.newer(), x.r);
}

TEST(DataCheckTest, OnlyAnOperatorEndsTheWaitForASilentReplica) {
  for (const bool forgets : {false, true}) {
    Restarted x;
    x.Report(x.sibling, {kLoadedOffset - 1});
    x.c.peers().SetFlags(x.r, flag::kNoAddr);
    x.Wait(Seconds(120));
    EXPECT_FALSE(x.c.node().accepts_replicas());
    const std::string id = x.c.peers().name(x.r).str();
    EXPECT_TRUE(x.c.Command({forgets ? "FORGET" : "FAILOVER", forgets ? id : "ACCEPT-LOSS"}).ok());
    x.Wait(Millis(200));
    EXPECT_TRUE(x.c.node().accepts_replicas());
  }
}

TEST(DataCheckTest, ANewerReplicaThatCannotBeCopiedIsNotGivenUp) {
  Restarted x;
  x.Report(x.sibling, {kLoadedOffset});
  x.Report(x.r, {kLoadedOffset + 1}, [](Message* m) { m->header.flags |= flag::kNoFailover; });
  x.Wait(Seconds(120));
  EXPECT_FALSE(x.c.Command({"FAILOVER", "ACCEPT-LOSS"}).ok());
  EXPECT_FALSE(x.c.node().accepts_replicas());
}

TEST(DataCheckTest, ServesWhatItHasAfterATimeoutThatIsSet) {
  Restarted x(LoadedData::kAtOffset, WithTimeout());
  x.Wait(Millis(14'700));
  EXPECT_FALSE(x.serves());
  x.Wait(Millis(400));
  EXPECT_TRUE(x.serves());
  EXPECT_TRUE(x.c.HasEvent(EventType::kDataCheckFailed));
}

TEST(DataCheckTest, CopiesFromAReplicaThatIsNotElected) {
  for (const bool no_failover : {false, true}) {
    Restarted x;
    x.Report(x.sibling, {kLoadedOffset});
    x.Report(x.r, {kLoadedOffset + 1}, [no_failover](Message* m) {
      if (no_failover) m->header.flags |= flag::kNoFailover;
    });
    EXPECT_EQ(x.c.node().copy_source(), no_failover ? x.r : kNoKey);
    x.Wait(Seconds(5));
    EXPECT_EQ(x.c.node().copy_source(), x.r);
    x.c.s().data.copying = true;
    x.Wait(Seconds(60));
    EXPECT_FALSE(x.serves());
    x.c.s().data.loaded = LoadedData::kLatest;
    x.Wait(Millis(200));
    EXPECT_TRUE(x.serves());
  }
}

TEST(DataCheckTest, AReplicaOfAnotherReleaseIsElectedThroughAFailMessage) {
  Restarted x;
  x.Report(x.sibling, {kLoadedOffset});
  x.Report(x.r, {kLoadedOffset + 1}, [](Message* m) { m->header.lease_ms = 0; });
  for (const NodeKey node : {x.r, x.b, x.d})
    EXPECT_EQ(x.c.SentTo(node, MessageType::kFail).size(), 1u);
  EXPECT_TRUE(x.c.SentTo(x.sibling, MessageType::kFail).empty());
}

}  // namespace
}  // namespace gossamer
