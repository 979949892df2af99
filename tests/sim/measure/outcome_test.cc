// Whole scenarios whose outcome is known, and what every report says about them.
#include "sim/measure/outcome.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/report/common/impact_text.h"
#include "tests/sim/measure/run_text.h"

namespace gossamer::sim {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

// A cluster of three shards with a node timeout of 2 s, for 40 s.
RunReport RunSmall(const std::string& timeline, const std::string& more = "",
                   const std::string& config = "", uint64_t seed = 1) {
  return RunText("cluster: {config: {cluster-node-timeout: 2s" + config +
                     "}}\nduration: 40s\ntimeline: [" + timeline + "]\n" + more,
                 seed);
}

std::string Headline(const RunReport& run) { return ImpactText(OutcomeOf(run)); }

constexpr char kNewAddresses[] = "{at: 10s, action: address-change, target: {all: true}}";
constexpr char kKillShard[] = "{at: 10s, fault: kill, target: {shard: 1}}";
constexpr char kOnlyInvariants[] = "expect: [{invariant: all}]\n";

// ---- Service ----

TEST(Outcome, PrimariesThatRunButRefuseDoNotServe) {
  const RunReport run = RunSmall(kNewAddresses, "rules: redis-7\n");
  const Outcome outcome = OutcomeOf(run);
  EXPECT_EQ(outcome.service(), Recovery::kNever);
  EXPECT_EQ(outcome.slots_unserved, kSlots);
  EXPECT_THAT(outcome.unserved_shards, ElementsAre(0, 1, 2));
  EXPECT_EQ(run.verdict, Verdict::kFail);
  EXPECT_THAT(Headline(run), Not(HasSubstr("Every slot")));
  ExpectInAllReports(run, "no node knows the new address of any other");
}

TEST(Outcome, OnePrimaryThatRefusesIsAnOutage) {
  // Node 0 alone lacks an owner for a third of the slots, until gossip may name it again.
  const RunReport run =
      RunSmall("{at: 10s, action: forget, target: {node: 0}, to: {node: 1}}", "rules: redis-7\n");
  const Outcome outcome = OutcomeOf(run);
  EXPECT_FALSE(outcome.refused_at_end);
  EXPECT_EQ(outcome.slots_out_at_end, 0u);
  EXPECT_THAT(outcome.details.unserved, ElementsAre(SlotRange{0, 5460}));
  EXPECT_THAT(run.reasons,
              Contains(HasSubstr("33.3 % of the slots are refused at the end (shard 0)")));
}

TEST(Outcome, ASynchronousPrimaryServesWhileItIsMarkedFail) {
  const auto run = [](const std::string& full_coverage, const std::string& synchronous) {
    return OutcomeOf(RunText(
        "duration: 40s\ntimeline: [{at: 10s, fault: partition, mode: bus, target: {node: 0}}]\n"
        "cluster: {replicas_per_shard: 0, config: {cluster-node-timeout: 2s, "
        "cluster-require-full-coverage: " +
        full_coverage +
        "}}\nworkload: {clients: 2, rate: 20, keys: 30, server: {sync-replication: " + synchronous +
        "}}\n"));
  };
  const Outcome serving = run("false", "yes");
  EXPECT_EQ(serving.clients->errors, 0u);
  EXPECT_EQ(serving.service(), Recovery::kUnaffected);
  for (const Outcome& down : {run("true", "yes"), run("false", "no")}) {
    EXPECT_GT(down.clients->errors, 0u);
    EXPECT_EQ(down.service(), Recovery::kNever);
  }
}

TEST(Outcome, ASynchronousPrimaryServesWithoutItsWitnesses) {
  const auto cut_off = [](const std::string& target) {
    return OutcomeOf(
        RunSmall("{at: 10s, fault: partition, target: " + target + "}",
                 "workload: {clients: 2, rate: 20, keys: 30, server: {sync-replication: yes}}\n",
                 ", cluster-require-full-coverage: false"));
  };
  const Outcome with_replica = cut_off("{shard: 0}");
  EXPECT_EQ(with_replica.clients->errors, 0u);
  EXPECT_EQ(with_replica.service(), Recovery::kUnaffected);
  EXPECT_EQ(cut_off("{node: 0}").service(), Recovery::kRecovered);
}

TEST(Outcome, PassingRunWarnsOfAnOngoingOutage) {
  const RunReport run = RunSmall(kKillShard, kOnlyInvariants);
  EXPECT_EQ(run.verdict, Verdict::kPass);
  const std::string warning = "Warning: service never recovers: 33.3 % of the slots";
  EXPECT_THAT(Unwrapped(TextReport(run)), HasSubstr("Verdict: pass " + warning));
  EXPECT_THAT(HtmlReport(Runs{run}), HasSubstr(warning));
  EXPECT_THAT(JunitReport(Runs{run}), HasSubstr(warning));
  EXPECT_THAT(MarkdownReport(Runs{run}), HasSubstr("pass\n\n**Warning:** service never recovers"));
  EXPECT_THAT(GithubAnnotations(Runs{run}), HasSubstr("::warning "));
  EXPECT_EQ(JsonReport(run)["warnings"].size(), 1u);
  EXPECT_THAT(CsvReport(Runs{run}),
              HasSubstr(",never,16384,0,,0,,,0,0,0,30000000,30000000,,0,,,\r\n"));
  const Runs runs = {run, RunSmall(kKillShard, kOnlyInvariants, "", 2)};
  EXPECT_THAT(Unwrapped(SeedsText(runs)),
              HasSubstr("inconclusive) Warning: 2 of 2 seeds did not fail but had warnings"));
  EXPECT_THAT(RunSmall("{at: 10s, fault: kill, target: {node: 0}}", kOnlyInvariants).warnings,
              IsEmpty());
}

TEST(Outcome, UnrecoveredRunsAreExcludedFromDurations) {
  // Shard 0 fails over, so the phases of the incident have times.
  const std::string text =
      "cluster: {shards: 7, config: {cluster-node-timeout: 2s}}\nduration: 40s\n"
      "timeline: [{at: 10s, fault: kill, target: {node: [0, 1, 8]}}]\n";
  const Runs runs = {RunText(text, 1), RunText(text, 2)};
  ASSERT_TRUE(runs[0].incidents[0].SlotsCovered());
  EXPECT_LT(OutcomeOf(runs[0]).out_worst, Seconds(5));
  EXPECT_THAT(Unwrapped(SeedsText(runs)),
              AllOf(HasSubstr("Service never recovers in 2 of 2 seeds: 14.3 % of the slots have no "
                              "server at the end (shard 1)"),
                    Not(HasSubstr("30.0 s"))));
  EXPECT_EQ(SeedsJson(runs)["service"]["never"], 2);
  EXPECT_THAT(HtmlReport(runs),
              AllOf(HasSubstr("<b>None</b>"), HasSubstr("No recovery in 2 of 2 seeds"),
                    Not(HasSubstr("Worst of 2 seeds"))));
  EXPECT_THAT(HtmlReport(Runs{runs[0]}), Not(HasSubstr("Until every slot is served")));
}

TEST(Outcome, ARunThatEndsDuringAFailoverIsUndecided) {
  const RunReport run =
      RunSmall("{at: 39s, fault: host-loss, target: {node: 0}}", "workload: {rate: 100}\n");
  EXPECT_EQ(OutcomeOf(run).service(), Recovery::kUndecided);
  EXPECT_EQ(run.verdict, Verdict::kInconclusive);
  EXPECT_THAT(Headline(run), Not(HasSubstr("never")));
  const RunReport longer = RunSmall(
      "{at: 5s, action: config-set, target: {all: true}, config: {cluster-node-timeout: 30s}}, "
      "{at: 20s, fault: host-loss, target: {node: 0}}");
  EXPECT_EQ(OutcomeOf(longer).service(), Recovery::kUndecided);
}

TEST(Outcome, ASuccessorThatWaitsForItsLeaseDoesNotServeYet) {
  const RunReport run = RunText(
      "cpu: redis-7\ndisk: {fsync: 200ms}\nduration: 5950ms\n"
      "timeline: [{at: 5s, action: failover, target: {node: 3}}]\n");
  EXPECT_EQ(OutcomeOf(run).service(), Recovery::kUndecided);
  EXPECT_THAT(OutcomeOf(run).cause, HasSubstr("no lease yet"));
}

TEST(Outcome, ServiceThatKeepsGoingDownHasNotRecovered) {
  RunReport run = RunSmall("{at: 5s, fault: pause, for: 100ms, target: {node: 3}}");
  ASSERT_EQ(OutcomeOf(run).service(), Recovery::kUnaffected);
  for (const int64_t second : {10, 15, 20}) {
    run.refusals.push_back({Instant{} + Seconds(second), Instant{} + Seconds(second + 1)});
  }
  EXPECT_EQ(OutcomeOf(run).service(), Recovery::kRecovered);
  EXPECT_THAT(Headline(run), HasSubstr("Service goes down again 2 times without a new fault."));
  run.refusals.push_back({Instant{} + Seconds(30), Instant{} + Seconds(31)});
  EXPECT_EQ(OutcomeOf(run).service(), Recovery::kUnstable);
}

TEST(Outcome, ReplicasThatAreCutOffAreNotTheWholeCluster) {
  const RunReport run = RunSmall("{at: 10s, fault: partition, target: {role: replica}}");
  EXPECT_EQ(Headline(run), "No primary goes down. Every slot is served all the time.");
  const RunReport lossy =
      RunSmall("{at: 10s, fault: loss, probability: 100%, target: {role: replica}}");
  EXPECT_EQ(OutcomeOf(lossy).service(), Recovery::kUnaffected) << Headline(lossy);
}

TEST(Outcome, APrimaryWhoseEventLoopIsBlockedDoesNotServe) {
  const RunReport run = RunText(
      "cpu: redis-7\ncluster: {shards: 1, replicas_per_shard: 0}\nduration: 60s\n"
      "timeline: [{at: 10s, fault: slow, factor: 1000000, target: {node: 0}}]\n");
  EXPECT_EQ(OutcomeOf(run).service(), Recovery::kNever) << Headline(run);
  EXPECT_THAT(Headline(run), HasSubstr("100 % of the slots have no server at the end (shard 0)"));
}

RunReport RunSleep(const std::string& rules, const std::string& seconds) {
  return RunSmall(
      "{at: 10.3s, action: command, target: {node: 0}, command: DEBUG SLEEP " + seconds + "}",
      "rules: " + rules + "\nworkload: {rate: 5}\nexpect: [{invariant: false_fail}]\n");
}

TEST(Outcome, TheWholeSleepOfAPrimaryIsAnOutage) {
  for (const char* rules : {"valkey-9.1", "gossamer"}) {
    EXPECT_THAT(Headline(RunSleep(rules, "1.5")), HasSubstr("1.5 s")) << rules;
  }
}

TEST(Outcome, TheFailOfASleepingPrimaryIsNotFalse) {
  const RunReport run = RunSleep("valkey-9.1", "6");
  EXPECT_EQ(run.elections.won, 1u);
  EXPECT_THAT(run.violations, IsEmpty());
}

// The new epoch of the failover makes node 0 save with fsync.
RunReport RunWithDiskFault(const std::string& fault, const std::string& rules,
                           const std::string& config = "") {
  return RunSmall("{at: 9s, for: 10s, target: {node: 0}, fault: " + fault +
                      "}, {at: 10s, action: failover, target: {node: 4}}",
                  "rules: " + rules + "\n", config);
}

TEST(Outcome, ValkeyIsReplacedWhileItWaitsForAStalledDisk) {
  const RunReport run = RunWithDiskFault("disk-stall", "valkey-9.1");
  EXPECT_EQ(run.elections.won, 2u);
  EXPECT_THAT(run.violations, IsEmpty());
}

TEST(Outcome, ValkeyExitsOnAFullDiskUnlessSavesAreBestEffort) {
  const auto survives = [](const std::string& rules, const std::string& config) {
    return RunWithDiskFault("disk-full", rules, config).result.final_nodes[0].running;
  };
  EXPECT_FALSE(survives("valkey-9.1", ""));
  EXPECT_TRUE(survives("valkey-9.1", ", cluster-config-save-behavior: best-effort"));
  EXPECT_TRUE(survives("gossamer", ""));
}

TEST(Outcome, ValkeyExitsIfADiskErrorFailsASave) {
  const auto survives = [](const std::string& rules, const std::string& mode) {
    return RunWithDiskFault("disk-error, mode: " + mode, rules).result.final_nodes[0].running;
  };
  EXPECT_FALSE(survives("valkey-9.1", "write"));
  EXPECT_FALSE(survives("valkey-9.1", "fsync"));
  EXPECT_TRUE(survives("valkey-9.1", "read"));
  EXPECT_TRUE(survives("gossamer", "default"));
}

TEST(Outcome, ValkeyDoesNotStartOnAFullDisk) {
  const RunReport run = RunSmall(
      "{at: 9s, fault: disk-full, target: {node: 3}}, "
      "{at: 10s, for: 100ms, fault: kill, target: {node: 3}}",
      "rules: valkey-9.1\n");
  EXPECT_FALSE(run.result.final_nodes[3].running);
}

TEST(Outcome, ValkeyDoesNotAnswerAMeetThatItCannotSave) {
  const RunReport run = RunText(
      "rules: valkey-9.1\ncluster: {start: meet, replicas_per_shard: 0}\nduration: 40s\n"
      "timeline: [{at: 50ms, fault: disk-full, target: {node: 1}}]\n");
  EXPECT_THAT(Headline(run), HasSubstr("never formed"));
}

TEST(Outcome, ARestartedValkeyPrimaryNeedsNoQuorumForASavedSuspicion) {
  const auto failovers = [](const std::string& rules, const std::string& save) {
    return RunText(
               "cluster: {shards: 5, config: {cluster-node-timeout: 3s}}\nduration: 30s\nrules: " +
               rules +
               "\ntimeline: [{at: 5s, fault: partition, between: [{node: [0, 1]}, {node: 2}]}, " +
               save + "{at: 15s, for: 100ms, fault: kill, target: {node: 0}}]\n")
        .elections.won;
  };
  const std::string save =
      "{at: 14s, action: config-set, target: {node: 0}, config: {cluster-announce-hostname: a}}, ";
  EXPECT_EQ(failovers("valkey-9.1", save), 1u);
  EXPECT_EQ(failovers("valkey-9.1", ""), 0u);
  EXPECT_EQ(failovers("gossamer", save), 0u);
}

TEST(Outcome, ASuccessorThatBridgesAPartitionEndsTheOutage) {
  // At first nodes 0 and 1 are the only live voters, and each has half of them.
  const RunReport run = RunSmall(
      "{at: 10s, fault: host-loss, target: {node: 2}}, "
      "{at: 12.5s, fault: partition, between: [{node: 0}, {node: 1}]}, "
      "{at: 15s, action: failover, mode: takeover, target: {node: 5}}",
      "rules: redis-7\n");
  EXPECT_EQ(OutcomeOf(run).service(), Recovery::kRecovered) << Headline(run);
}

TEST(Outcome, AClusterThatNeverFormsIsDown) {
  const RunReport run = RunText(
      "cluster: {start: meet, config: {cluster-node-timeout: 2s}}\nduration: 20s\n"
      "timeline: [{at: 0s, fault: kill, target: {all: true}}]\n");
  EXPECT_EQ(OutcomeOf(run).service(), Recovery::kNever);
}

TEST(Outcome, ARestartIsInTheHeadline) {
  const RunReport run = RunSmall("{at: 10s, action: address-change, target: {node: 0}}",
                                 "rules: valkey-8.1\nworkload: {library: ioredis, rate: 50}\n");
  EXPECT_THAT(Headline(run),
              HasSubstr("1 primary is killed and restarted without saving. 33.3 % of "
                        "the slots have no server for 2.0 s."));
}

TEST(Outcome, ServiceThatCameBackInAnUnusualWayPasses) {
  const RunReport takeover = RunSmall(
      "{at: 10s, action: failover, mode: takeover, target: {node: 3}}, "
      "{at: 10s, fault: shutdown, target: {node: 0}}",
      "rules: valkey-9.1\n");
  EXPECT_THAT(takeover.reasons, IsEmpty());
  EXPECT_EQ(takeover.incidents[0].SlotsCovered(), Instant{} + Seconds(10));
  // No node ever marks these replicas FAIL.
  EXPECT_THAT(RunSmall("{at: 10s, fault: kill, target: {node: 3}}, "
                       "{at: 10s, action: forget, target: {all: true}, to: {node: 3}}")
                  .reasons,
              IsEmpty());
}

// ---- Needless failovers ----

TEST(Outcome, CountsFailoversOfPrimariesThatWereOnlyPausedOrSlow) {
  const RunReport paused = RunSmall("{at: 10s, for: 8s, fault: pause, target: {node: 0}}");
  ASSERT_EQ(paused.needless_failovers.size(), 1u);
  EXPECT_EQ(paused.needless_failovers[0].primary, NodeIndex{0});
  EXPECT_EQ(paused.needless_failovers[0].successor, NodeIndex{3});
  ExpectInAllReports(paused, "only paused");
  const RunReport slow =
      RunSmall("{at: 10s, for: 10s, fault: delay, latency: 1500ms, target: {node: 0}}");
  EXPECT_EQ(OutcomeOf(slow).failovers_of_slow, 1u);
  EXPECT_EQ(OutcomeOf(slow).failovers_of_paused, 0u);
}

TEST(Outcome, OtherFailoversAreNotNeedless) {
  constexpr const char* kPauseThenRestart =
      "{at: 10s, fault: pause, target: {node: 0}}, {at: 20s, action: restart, target: {node: 0}}";
  for (const char* timeline :
       {"{at: 10s, fault: pause, target: {node: 0}}",
        "{at: 10s, for: 8s, fault: kill, target: {node: 0}}",
        "{at: 10s, for: 8s, fault: partition, target: {node: 0}}",
        "{at: 10s, action: failover, target: {node: 3}}", kPauseThenRestart}) {
    const RunReport run = RunSmall(timeline);
    EXPECT_EQ(run.elections.won, 1u) << timeline;
    EXPECT_THAT(run.needless_failovers, IsEmpty()) << timeline;
  }
}

// ---- Clients ----

constexpr char kLosePrimary[] = "{at: 10s, fault: host-loss, target: {node: 0}}";
constexpr char kNoRefresh[] =
    "rate: 100, refresh_on_errors: false, refresh_after_moved: 0, retries: 0";

TEST(Outcome, RequestsThatHangFailTheRunAndAreInTheSummary) {
  const std::string workload = "workload: {timeout: 0s, " + std::string(kNoRefresh) + "}\n";
  const Runs runs = {RunSmall(kLosePrimary, workload), RunSmall(kLosePrimary, workload, "", 2)};
  const Outcome outcome = OutcomeOf(runs[0]);
  EXPECT_EQ(outcome.service(), Recovery::kRecovered);
  EXPECT_EQ(outcome.clients->recovery(), Recovery::kNever);
  EXPECT_NEAR(outcome.clients->waiting, 29 * 100 / 3.0, 100);
  EXPECT_EQ(runs[0].verdict, Verdict::kFail);
  for (const std::string& text :
       {Unwrapped(SeedsText(runs)), MarkdownReport(runs), HtmlReport(runs), JunitReport(runs)}) {
    EXPECT_THAT(text,
                AllOf(HasSubstr("Requests still wait for an answer at the end in 2 of 2 seeds"),
                      Not(HasSubstr("No client gets an error"))));
  }
}

TEST(Outcome, OngoingErrorsHaveNoDuration) {
  const RunReport run = RunSmall("{at: 10s, fault: kill, target: {node: 0}}",
                                 "workload: {" + std::string(kNoRefresh) + "}\n");
  EXPECT_EQ(OutcomeOf(run).clients->unrecovered, 10u);
  EXPECT_EQ(run.verdict, Verdict::kFail);
  EXPECT_THAT(Headline(run), HasSubstr("Clients get errors up to the end"));
}

TEST(Outcome, LowRateClientsCountAsRecovered) {
  const RunReport run =
      RunSmall("{at: 10s, for: 5s, fault: kill, target: {role: replica}}",
               "workload: {clients: 500, rate: 50, reads: 0%, min_replicas_to_write: 1}\n");
  EXPECT_GT(OutcomeOf(run).clients->errors, 100u);
  EXPECT_EQ(OutcomeOf(run).clients->recovery(), Recovery::kRecovered);
  EXPECT_THAT(run.reasons, IsEmpty());
}

TEST(Outcome, ABlankNodeCostsClientsOnlyItsOwnSlots) {
  const RunReport run =
      RunSmall("{at: 10s, for: 1s, fault: kill, with_disk: false, target: {shard: 0}}",
               "workload: {rate: 100}\n", ", cluster-require-full-coverage: false");
  EXPECT_NEAR(OutcomeOf(run).clients->errors, 30 * 100 / 3.0, 100);
}

TEST(Outcome, ARequestInFlightDoesNotHang) {
  const RunReport run = RunText(
      "network: {latency: 50ms}\nworkload: {rate: 100}\nduration: 5s\n"
      "expect: [{metric: client-waiting, max: 0}]\n");
  ASSERT_GT(run.result.clients->waiting, 0u);
  EXPECT_EQ(run.verdict, Verdict::kPass);
}

// ---- Writes ----

ClientOutcome ClientsAfter(const std::string& timeline, const std::string& persistence) {
  return *OutcomeOf(RunSmall(timeline, "workload: {rate: 100, reads: 0%, persistence: " +
                                           persistence + "}\n"))
              .clients;
}

TEST(Outcome, WritesAreLostWhenNoMemoryAndNoDiskHasThem) {
  constexpr double kAll = 10 * 100;  // acknowledged before the fault
  for (const char* persistence : {"none", "dumps"}) {
    EXPECT_NEAR(ClientsAfter(kKillShard, persistence).lost, kAll / 3, 50) << persistence;
  }
  const std::string wipe =
      "{at: 10s, for: 2s, fault: shutdown, with_disk: false, target: {shard: 1}}";
  EXPECT_NEAR(ClientsAfter(wipe, "aof-always").lost, kAll / 3, 50);
  for (const auto& [timeline, persistence] :
       {std::pair{kKillShard, "aof-always"},
        {"{at: 10s, fault: shutdown, target: {shard: 1}}", "dumps"},
        {"{at: 10s, fault: pause, target: {shard: 1}}", "none"}}) {
    const ClientOutcome clients = ClientsAfter(timeline, persistence);
    EXPECT_EQ(clients.lost, 0u) << timeline;
    EXPECT_GT(clients.out_of_reach, kAll * 0.9) << "the whole cluster refuses: " << timeline;
  }
}

TEST(Outcome, AWipedShardLosesItsWriteRateToo) {
  const std::string rate = "replication: {write_rate: 1kB/s}\n";
  const Outcome wiped = OutcomeOf(
      RunSmall("{at: 10s, for: 2s, fault: kill, with_disk: false, target: {shard: 1}}", rate));
  EXPECT_EQ(wiped.lost_bytes, 10'000u);
  const Outcome replica = OutcomeOf(
      RunSmall("{at: 10s, for: 2s, fault: kill, with_disk: false, target: {node: 4}}", rate));
  EXPECT_EQ(replica.lost_bytes, 0u);
  EXPECT_THAT(Headline(RunSmall(kKillShard, rate)), Not(HasSubstr("No acknowledged write")));
}

}  // namespace
}  // namespace gossamer::sim
