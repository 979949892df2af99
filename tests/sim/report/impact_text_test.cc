#include "sim/report/common/impact_text.h"

#include <gtest/gtest.h>

#include <vector>

#include "sim/measure/outcome.h"

namespace gossamer::sim {
namespace {

Outcome TwoOfThirty() {
  Outcome o;
  o.primaries = 30;
  o.primaries_down = 2;
  o.slots_out = 1092;
  o.out_median = Millis(7219);
  o.out_worst = Millis(8140);
  o.refused = Millis(6950);
  return o;
}

TEST(ImpactTest, SaysWhatAnOutageCosts) {
  Outcome o = TwoOfThirty();
  EXPECT_EQ(
      ImpactText(o),
      "2 of 30 primaries go down. 6.7 % of the slots have no server for 7.2 s (median; the last "
      "of them for 8.1 s). The whole cluster refuses requests for 7.0 s.");
  o.out_worst = o.out_median;
  o.refused = {};
  o.lost_bytes = 0;
  EXPECT_EQ(
      ImpactText(o),
      "2 of 30 primaries go down. 6.7 % of the slots have no server for 7.2 s. No acknowledged "
      "write is lost.");
  o.lost_bytes = 1'200'000;
  o.lost_writes = Millis(350);
  EXPECT_EQ(ImpactText(o),
            "2 of 30 primaries go down. 6.7 % of the slots have no server for 7.2 s. Acknowledged "
            "writes are lost: 1.20 MB, 350 ms of them.");
}

TEST(ImpactTest, SaysWhatClientsSee) {
  Outcome o;
  ClientOutcome& c = o.clients.emplace();
  c.requests = 60'000;
  c.slowest = Millis(101);
  const std::string calm = "No primary goes down. Every slot is served all the time. ";
  EXPECT_EQ(ImpactText(o), calm +
                               "No client gets an error, and the slowest answer takes 101 ms. No "
                               "acknowledged write is lost.");
  c.errors = 842;
  c.error_time = Millis(5300);
  c.waiting = 12'302;
  c.longest_wait = Millis(39'900);
  c.lost = 1;
  c.out_of_reach = 7;
  c.stale_reads = 1;
  EXPECT_EQ(ImpactText(o),
            calm +
                "Clients never recover: 12,302 requests still wait for an answer at the end, for "
                "up to 39.9 s. Clients get errors for 5.3 s: 842 of 60,000 requests (1.4 %). 1 "
                "acknowledged write is lost. 7 acknowledged writes cannot be read at the end. "
                "1 read missed an acknowledged write.");
}

TEST(ImpactTest, SaysThatNothingHappened) {
  Outcome o;
  o.primaries = 3;
  EXPECT_EQ(ImpactText(o), "No primary goes down. Every slot is served all the time.");
}

TEST(ImpactTest, LostShardsCannotBeOverlooked) {
  Outcome o = TwoOfThirty();
  o.slots_out_at_end = 546;
  o.refused = Seconds(725);
  o.refused_at_end = true;
  o.lost_shards = {7};
  EXPECT_EQ(
      ImpactText(o),
      "2 of 30 primaries go down. Service never recovers: 3.3 % of the slots have no server at the "
      "end. The whole cluster refuses requests up to the end. Shard 7 is lost. Another 3.3 % of "
      "the slots have no server for 7.2 s (median; the last of them for 8.1 s).");
  o.slots_out_at_end = o.slots_out;
  o.lost_shards = {1, 2, 3, 4, 5, 6, 7, 8};
  EXPECT_EQ(ImpactText(o),
            "2 of 30 primaries go down. Service never recovers: 6.7 % of the slots have no server "
            "at the end. The whole cluster refuses requests up to the end. Shards 1, 2, 3, 4, 5, 6 "
            "and 2 more are lost.");
}

TEST(ImpactTest, RollingRestartsSayHowLongTheyTakeAndWritesPause) {
  Outcome o;
  o.primaries = 20;
  o.to_restart = o.restarted = 60;
  o.restart_length = Seconds(252);
  o.write_pause = Millis(83);
  EXPECT_EQ(
      ImpactText(o),
      "A rolling restart of 60 nodes takes 4 min 12 s. Writes to a shard pause for at most 83 "
      "ms at a time. Every slot is served all the time.");
  const std::vector<SeedImpact> seeds = {{1, o}, {2, o}};
  EXPECT_EQ(ImpactText(seeds),
            "A rolling restart of 60 nodes takes up to 4 min 12 s. Writes to a shard pause at a "
            "time for up to 83 ms. Every slot is served all the time.");
  o.restarted = 23;
  o.write_pause = Duration{};
  EXPECT_EQ(ImpactText(o),
            "A rolling restart does not finish: it has restarted 23 of 60 nodes when the run ends. "
            "Writes do not pause. Every slot is served all the time.");
}

TEST(ImpactTest, ReportsMedianAndWorstSeed) {
  std::vector<SeedImpact> seeds;
  for (uint64_t seed = 1; seed <= 4; ++seed) {
    seeds.push_back({seed, TwoOfThirty()});
    seeds.back().impact.out_worst = Millis(8000 + 1000 * (seed == 3));
  }
  EXPECT_EQ(
      ImpactText(seeds),
      "2 of 30 primaries go down. 6.7 % of the slots have no server for 7.2 s in the median "
      "seed, 9.0 s in the worst (seed 3). The whole cluster refuses requests for up to 7.0 s.");
  seeds[1].impact.primaries_down = 1;
  seeds[1].impact.refused_at_end = true;
  seeds[1].impact.lost_shards = seeds[1].impact.unserved_shards = {4};
  seeds[1].impact.slots_out_at_end = seeds[1].impact.slots_out;
  seeds[1].impact.out_median = seeds[1].impact.out_worst = Seconds(160);
  for (SeedImpact& seed : seeds) seed.impact.lost_bytes = 1000 * seed.seed;
  EXPECT_EQ(
      ImpactText(seeds),
      "1 to 2 of 30 primaries go down. Service never recovers in 1 of 4 seeds (2): 6.7 % of "
      "the slots have no server at the end (shard 4). The whole cluster refuses requests up "
      "to the end in 1 of 4 seeds (2). Shards are lost in 1 of 4 seeds (2): shard 4. In 3 of "
      "4 seeds (1, 3, 4), 6.7 % of the slots have no server for 7.2 s in the median, 9.0 s in "
      "the worst (seed 3). In 3 of 4 seeds (1, 3, 4), the whole cluster refuses requests for "
      "up to 7.0 s. Acknowledged writes are lost in 4 of 4 seeds: 2.00 kB (0 ms of them) in "
      "the median seed, 4.00 kB (0 ms of them) in the worst (seed 4).");
}

}  // namespace
}  // namespace gossamer::sim
