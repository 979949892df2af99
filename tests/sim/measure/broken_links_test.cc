#include <string>
#include <vector>

#include "sim/measure/outcome.h"
#include "tests/sim/measure/finished_run.h"

namespace gossamer::sim {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* kDataPlanes[] = {"", "replication: {write_rate: 1MB/s}\n",
                                       "data: {size_per_shard: 10MB}\n", "workload: {rate: 20}\n"};
constexpr char kPrimaryIsAway[] = "{at: 10s, for: 15s, fault: kill, target: {node: 0}}";
constexpr char kAnyAge[] = ", config: {cluster-replica-validity-factor: 0}";

// Node 3 replicates node 0. By default, data older than 32 s is too old.
std::string BrokenLink(const std::string& keys, const std::string& timeline,
                       const std::string& rules = "valkey-9.1", const std::string& cluster = "") {
  return "rules: " + rules + "\ncluster:\n  config: {cluster-node-timeout: 2s}\n" + cluster +
         "  nodes: [{target: {node: 3}, " + keys + "}]\ntimeline: [" + timeline + "]\n";
}

TEST(BrokenLinksTest, FinalStatesShowThatTheLinkStaysDownAfterARestart) {
  for (const std::string data : kDataPlanes) {
    SCOPED_TRACE(data);
    const FinishedRun run(data + BrokenLink("link_down_for: 1s",
                                            "{at: 10s, action: restart, target: {node: [3, 4]}},"
                                            "{at: 20s, fault: kill, target: {node: 5}}"));
    EXPECT_TRUE(run.Passes());
    const auto is = [](bool running, NodeIndex primary, uint32_t slots, bool link_up) {
      return testing::FieldsAre(running, primary, slots, link_up);
    };
    EXPECT_THAT(
        run.report.result.final_nodes,
        ElementsAre(is(true, {}, 5461, false), is(true, {}, 5462, false), is(true, {}, 5461, false),
                    is(true, {0}, 0, false), is(true, {1}, 0, true), is(false, {}, 0, false)));
  }
}

TEST(BrokenLinksTest, TheAgeOfTheDataDecidesAnElection) {
  for (const std::string data : kDataPlanes) {
    SCOPED_TRACE(data);
    const FinishedRun young(data + BrokenLink("link_down_for: 5s", kPrimaryIsAway));
    EXPECT_THAT(NodesOf(young.promotions), ElementsAre(3));
    EXPECT_TRUE(young.Passes());
    for (const char* age : {"link_down_for: 25s", "never_synced: true"}) {
      const FinishedRun old(data + BrokenLink(age, kPrimaryIsAway));
      EXPECT_THAT(old.promotions, IsEmpty()) << age;
      // A primary with keys returns without them, as it has not saved a snapshot yet.
      EXPECT_EQ(old.report.result.emptied_shards.size(), old.report.scenario.workload ? 1U : 0U)
          << age;
      EXPECT_EQ(old.report.reasons.size(), old.report.result.emptied_shards.size()) << age;
    }
  }
}

// The data is too old when the partition heals. Its age restarts when the link goes down: at the
// timeout if the host is lost, and otherwise when a reset gets through.
TEST(BrokenLinksTest, ALinkStaysUpUntilTheReplicaLearnsThatItsPrimaryIsGone) {
  for (const std::string data : kDataPlanes) {
    for (const auto& [fault, earliest_s] : {std::pair("host-loss", 55), std::pair("kill", 40)}) {
      SCOPED_TRACE(data + fault);
      const FinishedRun run(data + R"(rules: valkey-9.1
cluster: {config: {cluster-node-timeout: 2s}}
duration: 80s
timeline:
  - {at: 5s, for: 35s, fault: partition, target: {node: 3}}
  - {at: 6s, target: {node: 0}, fault: )" +
                            fault + "}");
      ASSERT_THAT(NodesOf(run.promotions), ElementsAre(3));
      EXPECT_GE(run.promotions[0].at, Instant{} + Seconds(earliest_s));
    }
  }
}

TEST(BrokenLinksTest, AReplicaThatNeverSyncedEmptiesItsShardWithFactorZero) {
  const std::string and_back =
      std::string(kPrimaryIsAway) + ", {at: 45s, action: failover, target: {node: 0}}";
  for (const std::string data : kDataPlanes) {
    for (const char* rules : {"redis-7", "valkey-9.1", "gossamer"}) {
      SCOPED_TRACE(data + rules);
      const FinishedRun run(
          data + BrokenLink(std::string("never_synced: true") + kAnyAge, and_back, rules));
      EXPECT_THAT(NodesOf(run.promotions), ElementsAre(3, 0));
      EXPECT_THAT(run.report.result.emptied_shards, ElementsAre(0));
      EXPECT_THAT(run.report.reasons, ElementsAre(HasSubstr("emptied-shards is 1")));
    }
  }
}

TEST(BrokenLinksTest, ARestartedPrimaryCopiesAReplicaThatIsSaving) {
  const FinishedRun run(R"(cluster:
  config: {cluster-node-timeout: 2s, cluster-replica-no-failover: true}
workload: {rate: 40, keys: 200, reads: 50%, wait: 1}
duration: 45s
timeline:
  - {at: 9s, action: command, target: {node: 3}, command: CONFIG SET rdb-key-save-delay 500000}
  - {at: 9.5s, action: command, target: {node: 3}, command: BGSAVE}
  - {at: 10s, for: 500ms, fault: kill, target: {node: 0}})");
  EXPECT_EQ(run.report.result.clients->lost, 0U);
  EXPECT_FALSE(OutcomeOf(run.report).down_at_end());
}

TEST(BrokenLinksTest, AStaleReplicaLosesWhatItMissedBeforeTheRun) {
  const FinishedRun run(std::string(kDataPlanes[1]) +
                        BrokenLink(std::string("link_down_for: 5m") + kAnyAge, kPrimaryIsAway));
  EXPECT_NEAR(static_cast<double>(run.report.lost_writes.at(0).writes.ms()), 310'000, 200);
}

TEST(BrokenLinksTest, AnEmptySuccessorLosesTheWritesOfTheRun) {
  const FinishedRun run(std::string(kDataPlanes[1]) +
                        BrokenLink(std::string("never_synced: true") + kAnyAge, kPrimaryIsAway));
  EXPECT_NEAR(static_cast<double>(run.report.lost_writes.at(0).writes.ms()), 10'000, 200);
}

TEST(BrokenLinksTest, DataLostInARestartDoesNotCountAsReplicationLag) {
  const FinishedRun run(
      std::string(kDataPlanes[1]) + "data: {size_per_shard: 1GB}\n" +
      BrokenLink("config: {cluster-replica-validity-factor: 0}",
                 "{at: 20s, for: 1s, fault: kill, target: {node: 3}, with_data: false},"
                 "{at: 22s, fault: kill, target: {node: 0}}"));
  EXPECT_THAT(run.report.violations, IsEmpty());
  EXPECT_THAT(run.report.result.emptied_shards, ElementsAre(0));
  EXPECT_NEAR(static_cast<double>(run.report.lost_writes.at(0).writes.ms()), 22'000, 200);
}

TEST(BrokenLinksTest, AHealthySiblingRanksFirst) {
  for (const std::string age : {"link_down_for: 5m", "never_synced: true"}) {
    const FinishedRun run(
        BrokenLink(age + kAnyAge, kPrimaryIsAway, "valkey-9.1", "  replicas_per_shard: 2\n"));
    EXPECT_THAT(NodesOf(run.promotions), ElementsAre(4)) << age;
  }
}

TEST(BrokenLinksTest, ALayoutCanStartWithABrokenLink) {
  std::string layout = "  start:\n    cluster_nodes: |\n";
  char digit = '1';
  for (const std::string& rest :
       std::vector<std::string>{"master - 0 0 1 connected 0-99", "master - 0 0 2 connected 100-199",
                                "master - 0 0 3 connected 200-16383",
                                "slave " + std::string(40, '1') + " 0 0 1 connected"}) {
    layout += "      " + std::string(40, digit) + " 10.0.0." + digit + ":6379@16379 " + rest + "\n";
    ++digit;
  }
  for (const std::string data : kDataPlanes) {
    const FinishedRun run(data + BrokenLink(std::string("never_synced: true") + kAnyAge,
                                            kPrimaryIsAway, "valkey-9.1", layout));
    EXPECT_THAT(run.report.result.emptied_shards, ElementsAre(0)) << data;
  }
}

TEST(BrokenLinksTest, CheckerCountsLinkDowntimeFromBeforeTheRun) {
  for (const char* age : {"link_down_for: 5m", "never_synced: true"}) {
    const FinishedRun run(
        BrokenLink(age, kPrimaryIsAway, "{base: valkey-9.1, bugs: data-age-ignored}"));
    EXPECT_EQ(run.report.violations.at(0).name(), "fit_replica") << age;
  }
}

}  // namespace
}  // namespace gossamer::sim
