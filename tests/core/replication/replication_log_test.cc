#include "core/replication/replication_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace gossamer {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

// The history a has 2 bytes, b has 4, and c has just begun.
ReplicationLog TwiceForked() {
  ReplicationLog log("a");
  log.Activate();
  log.Append("12");
  log.Fork("b");
  log.Append("34");
  log.Fork("c");
  return log;
}

TEST(ReplicationLogTest, EachEarlierReplicationIdIsValidUpToItsFork) {
  const ReplicationLog log = TwiceForked();
  EXPECT_TRUE(log.CanContinue("a", 2));
  EXPECT_FALSE(log.CanContinue("a", 3));
  EXPECT_TRUE(log.CanContinue("b", 4));
  EXPECT_FALSE(log.CanContinue("b", 5));
  EXPECT_FALSE(log.CanContinue("", 0));
}

TEST(ReplicationLogTest, OffersOnlyTheIdsOfItsEnd) {
  ReplicationLog log = TwiceForked();
  EXPECT_EQ(log.id_to_follow(), "b");
  EXPECT_THAT(log.OtherIds(), ElementsAre("c"));
  log.Append("5");
  EXPECT_THAT(log.OtherIds(), IsEmpty());
}

TEST(ReplicationLogTest, AdoptingAnUnrelatedIdForgetsEarlierIds) {
  ReplicationLog log = TwiceForked();
  log.Adopt("b", 4);
  EXPECT_TRUE(log.CanContinue("a", 2));
  log.Adopt("d", 4);
  EXPECT_FALSE(log.CanContinue("a", 2));
  EXPECT_FALSE(log.CanContinue("c", 4));
}

TEST(ReplicationLogTest, AForkBeforeTheEndOfAnEarlierStreamDivergesFromIt) {
  ReplicationLog log = TwiceForked();
  log.Adopt("c", 3);
  log.Fork("d");
  log.Append("x");
  EXPECT_TRUE(log.CanContinue("b", 3));
  EXPECT_FALSE(log.CanContinue("b", 4));
}

TEST(ReplicationLogTest, EquateIsLimitedToTheSharedPrefix) {
  ReplicationLog log = TwiceForked();
  log.Equate("a", "x", 4);
  EXPECT_TRUE(log.CanContinue("x", 2));
  EXPECT_FALSE(log.CanContinue("x", 3));
  log.Equate("y", "b", 3);
  EXPECT_TRUE(log.CanContinue("y", 3));
  EXPECT_FALSE(log.CanContinue("y", 4));
  log.Equate("u", "v", 4);
  EXPECT_FALSE(log.CanContinue("u", 0));
}

TEST(ReplicationLogTest, HasTheChecksumAtEachOffsetAcrossIdsAndTrims) {
  ReplicationLog log("a");
  log.Activate();
  std::vector<HistoryChecksum> wanted = {{}};
  for (size_t i = 0; i < 100; ++i) {
    const std::string bytes(i * 71, static_cast<char>(i));
    log.Append(bytes);
    wanted.push_back(wanted.back());
    wanted.back().Append(bytes);
    if (i % 10 == 0) log.Fork(std::to_string(i));
    log.Trim(i, log.end());
    ASSERT_EQ(log.CheckInvariants(), "");
    for (HistoryChecksum one : wanted) {
      ASSERT_FALSE(log.Contradicts(one));
      one.crc ^= 1;
      ASSERT_EQ(log.Contradicts(one), one.end >= log.begin());
    }
  }
  EXPECT_GT(log.begin(), 0);
}

TEST(ReplicationLogTest, ComparesOnlyChecksumsWithTheSameBegin) {
  ReplicationLog primary = TwiceForked();
  ReplicationLog replica("b");
  replica.Adopt("b", 2);
  replica.Activate();
  replica.Append("xx");
  EXPECT_FALSE(primary.Contradicts(replica.HistoryAt(4)));
  replica.AdoptHistory(primary.HistoryAt(2));
  EXPECT_TRUE(primary.Contradicts(replica.HistoryAt(4)));
}

TEST(ReplicationLogTest, AForgottenTransactionLeavesTheChecksum) {
  ReplicationLog log = TwiceForked();
  const HistoryChecksum before = log.HistoryAt(log.end());
  log.BeginTransaction();
  log.Append(std::string(10'000, 'x'));
  log.Trim(1 << 20, 0);
  ASSERT_TRUE(log.ForgetTransaction());
  EXPECT_EQ(log.HistoryAt(log.end()), before);
}

TEST(ReplicationLogTest, DescribesABrokenInvariant) {
  ReplicationLog log = TwiceForked();
  log.Append(std::string(200'000, 'x'));
  log.Trim(0, log.end());
  EXPECT_EQ(log.CheckInvariants(), "");
  log.Adopt("e", -1);
  EXPECT_EQ(log.CheckInvariants(), "the replication log begins at a negative offset");
}

TEST(ReplicationLogDeathTest, ChecksItsPreconditions) {
  ReplicationLog log = TwiceForked();
  EXPECT_DEATH(log.From(log.end() + 1), "CHECK failed");
  EXPECT_DEATH(log.OpenTransaction(), "CHECK failed");
  EXPECT_DEATH(log.EndTransaction(), "CHECK failed");
}

}  // namespace
}  // namespace gossamer
