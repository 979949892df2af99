#include "tests/core/sync/random_shard.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <cstdlib>
#include <string>

namespace gossamer::sync_replication {
namespace {

using Runner = RandomRun (*)(uint64_t, const BugSet&);

// Says whether one of the first seeds breaks a safety rule with the bug, and none without it.
bool Finds(Runner run, Bug bug, uint64_t seeds) {
  BugSet bugs;
  bugs.Add(bug);
  for (uint64_t seed = 0; seed < seeds; ++seed) {
    const std::string violation = run(seed, bugs).violation;
    if (violation.empty() || violation.starts_with("the shard does not recover")) continue;
    return run(seed, {}).violation.empty();
  }
  return false;
}

// GOSSAMER_SYNC_SEEDS makes a test a campaign.
uint64_t SeedCount() {
  const char* const wanted = std::getenv("GOSSAMER_SYNC_SEEDS");  // NOLINT(concurrency-mt-unsafe)
  return wanted == nullptr ? 500 : std::stoull(wanted);
}

TEST(RandomShardTest, LosesNothingAndRecovers) {
  const uint64_t seeds = SeedCount();
  uint64_t replies = 0;
  uint64_t terms = 0;
  uint64_t accepted_losses = 0;
  uint64_t copied_logs = 0;
  uint64_t recoveries = 0;
  for (uint64_t seed = 0; seed < seeds; ++seed) {
    const RandomRun run = RunRandomShard(seed, {});
    ASSERT_EQ(run.violation, "") << "seed " << seed;
    ASSERT_EQ(run.broken_invariant, "") << "seed " << seed;
    replies += static_cast<uint64_t>(run.replies);
    terms += static_cast<uint64_t>(run.terms);
    copied_logs += static_cast<uint64_t>(run.copied_logs);
    accepted_losses += static_cast<uint64_t>(run.accepted_losses);
    recoveries += run.recovered ? 1 : 0;
  }
  EXPECT_GT(replies, 100 * seeds);
  EXPECT_GT(terms, 3 * seeds);
  EXPECT_GT(recoveries, seeds * 9 / 10);
  EXPECT_GT(accepted_losses, seeds / 100);
  EXPECT_GT(copied_logs, seeds / 100);
}

TEST(RandomShardTest, KeepsThePromiseFromEnableToDisable) {
  const uint64_t seeds = SeedCount();
  uint64_t enabled_again = 0;
  uint64_t recoveries = 0;
  for (uint64_t seed = 0; seed < seeds; ++seed) {
    const RandomRun run = RunSwitchingShard(seed, {});
    ASSERT_EQ(run.violation, "") << "seed " << seed;
    ASSERT_EQ(run.broken_invariant, "") << "seed " << seed;
    enabled_again += run.enablings > 1 ? 1 : 0;
    recoveries += run.recovered ? 1 : 0;
  }
  EXPECT_GT(enabled_again, seeds / 10);
  EXPECT_GT(recoveries, seeds / 2);
}

TEST(RandomShardTest, TwoMembersMayEnableTheModeAtOnce) {
  EXPECT_EQ(RunSwitchingShard(8831, {}).violation, "");
  EXPECT_EQ(RunSwitchingShard(10800, {}).violation, "");
}

TEST(RandomShardTest, FindsEachMissingSafeguard) {
  using enum Bug;
  for (const Bug bug :
       {kSyncAllCopies, kSyncAwaitJoiner, kSyncCaughtUp, kSyncConfirmDrop, kSyncConfirmFirst,
        kSyncCopyId, kSyncFollowTerm, kSyncInSet, kSyncKeepRecord, kSyncLeaseWait, kSyncNewerRecord,
        kSyncOneSeat, kSyncOneVote, kSyncReadRound, kSyncSavedTerm, kSyncSeatAfterConfirm,
        kSyncSeatId, kSyncTermInConfirm}) {
    EXPECT_TRUE(Finds(RunRandomShard, bug, 20'000)) << InfoOf(bug).name;
  }
}

TEST(RandomShardTest, ALeaseOutlastsTwoFailovers) {
  for (uint64_t seed = 0; seed < 30; ++seed) EXPECT_EQ(RunTwoFailovers(seed, {}).violation, "");
  EXPECT_TRUE(Finds(RunTwoFailovers, Bug::kSyncWaitBeforeGrow, 30));
}

}  // namespace
}  // namespace gossamer::sync_replication
