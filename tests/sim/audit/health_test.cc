// What Diagnose() finds in damaged clusters.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "tests/sim/audit/reported_cluster.h"

namespace gossamer::sim::audit {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

// Returns "kind!1,3 other:2": the kind of each problem, "!" if it is critical, and its nodes.
std::string Problems(ReportedCluster& c) {
  std::string text;
  for (const Problem& problem : c.Facts().problems) {
    text.append(text.empty() ? "" : " ").append(problem.kind);
    text += problem.risk == Risk::kCritical ? "!" : ":";
    for (const size_t node : problem.nodes)
      absl::StrAppend(&text, node == problem.nodes.front() ? "" : ",", node);
  }
  return text;
}

TEST(HealthTest, AHealthyClusterHasNoProblem) {
  ReportedCluster c;
  c.AddIdleNode('a');
  c.OwnView(2);
  EXPECT_EQ(Problems(c), "");
}

TEST(HealthTest, SuspectedPrimariesAreDownAndOnlyReplicasWithDataTakeOver) {
  ReportedCluster c;
  c.Stop(2, flag::kPfail);
  c.Stop(4, flag::kPfail);
  c.BreakLink(5);
  EXPECT_EQ(Problems(c), "no_majority!2,4");
  EXPECT_THAT(c.Facts().problems.front().runbook.commands, IsEmpty());
  const LastResort problem = c.Facts().problems.front().last_resort.value();
  EXPECT_THAT(problem.runbook.open.conditions.at(0), HasSubstr("files are lost"));
  EXPECT_THAT(problem.runbook.commands,
              ElementsAre("valkey-cli -h 10.0.0.3 -p 6379 cluster failover takeover"));
  EXPECT_THAT(problem.runbook.destroys, HasSubstr("loses"));
}

TEST(HealthTest, AMinorityIsNotAdvisedToCoverSlots) {
  ReportedCluster c;
  c.line(2).slots.front().first += 100;
  c.Stop(2, flag::kPfail);
  c.Stop(4, flag::kPfail);
  const std::vector<Problem> problems = c.Facts().problems;
  const auto uncovered = std::ranges::find(problems, "uncovered_slots", &Problem::kind);
  ASSERT_NE(uncovered, problems.end());
  EXPECT_TRUE(uncovered->runbook.commands.empty());
}

TEST(HealthTest, SaysWhyAPrimaryIsNotReplaced) {
  ReportedCluster c;
  const auto cause = [&c] { return c.Facts().problems.front().cause; };
  c.Stop(2);
  c.BreakLink(3, "175");
  EXPECT_THAT(cause(), HasSubstr("under way"));
  c.BreakLink(3, "176");
  EXPECT_THAT(cause(), HasSubstr("validity-factor"));
  c.line(3).flags |= flag::kNoFailover;
  EXPECT_THAT(cause(), HasSubstr("no-failover"));
  c.BreakLink(3);
  EXPECT_THAT(cause(), HasSubstr("No replica has synced"));
  c.Stop(3);
  EXPECT_THAT(cause(), HasSubstr("no running replica"));
}

TEST(HealthTest, ABrokenLinkIsCriticalWithoutAnotherReplica) {
  ReportedCluster c({"abc", "bc", "ca"});
  c.BreakLink(1);
  EXPECT_EQ(Problems(c), "replica_not_synced:1");
  c.BreakLink(2);
  EXPECT_EQ(Problems(c), "replica_not_synced!1,2");
}

TEST(HealthTest, EachNodeHasItsOwnView) {
  ReportedCluster c;
  c.OwnView(2).nodes[2].migrating = {{6000, c.line(0).name}};
  EXPECT_EQ(Problems(c), "open_slots:2");
  c.OwnView(2).nodes.pop_back();
  EXPECT_EQ(Problems(c), "views_disagree:2");
  c.OwnView(2).nodes[4].flags |= flag::kPfail;
  EXPECT_EQ(Problems(c), "views_disagree!2");
  c.OwnView(2).nodes[2].slots.front().last = 10'000;
  EXPECT_EQ(c.Facts().problems.front().summary,
            "The cluster is down: no node owns slots 10001-10921.");
  c.OwnView(2).nodes[2].slots.front().last = 12'000;
  EXPECT_EQ(Problems(c), "two_owners!2 views_disagree!2");
}

TEST(HealthTest, ASlotThatOneViewLacksIsNoOutage) {
  ReportedCluster c;
  c.OwnView(2).nodes[0].slots.front().first = 1;
  c.report(2).cluster_info = {{"cluster_state", "ok"}, {"cluster_slots_assigned", "16383"}};
  EXPECT_EQ(Problems(c), "views_disagree!2");
}

TEST(HealthTest, PrimariesThatRefuseWrites) {
  ReportedCluster c;
  c.info(0)["rdb_last_bgsave_status"] = c.info(1)["rdb_last_bgsave_status"] = "err";
  c.SetLoad(2, 500, 0);
  c.info(2).insert({{"maxmemory", "1000"}, {"maxmemory_policy", "volatile-lru"}});
  EXPECT_EQ(Problems(c), "saves_fail!0 memory!2 saves_fail:1");
  c.config(0)["stop-writes-on-bgsave-error"] = "no";
  c.info(2)["maxmemory_policy"] = "allkeys-lru";
  c.given.min_replicas_to_write = 1;
  c.Stop(5);
  EXPECT_EQ(Problems(c), "too_few_replicas!4 saves_fail:0,1 node_down:5");
}

TEST(HealthTest, ANodeIsForgottenOnlyAsALastResort) {
  ReportedCluster c;
  const size_t ghost = c.AddIdleNode('a');
  c.Stop(ghost);
  const auto runbook = [&c] { return c.Facts().problems.front().last_resort.value().runbook; };
  EXPECT_THAT(runbook().open.conditions.at(0), HasSubstr("files are lost"));
  c.line(ghost).address = c.line(5).address;
  EXPECT_THAT(runbook().open.conditions.at(0), HasSubstr("files are lost"));
  EXPECT_THAT(runbook().commands,
              ElementsAre("valkey-cli --cluster call 10.0.0.0:6379 cluster forget " +
                          c.line(ghost).name.str()));
  c.given.service = "memorystore";
  EXPECT_FALSE(c.Facts().problems.front().last_resort.has_value());
}

TEST(HealthTest, AReplicaThatItsPrimaryHearsFromIsNeverForgotten) {
  ReportedCluster c;
  c.Stop(3);
  c.info(2)["slave0"] = "ip=10.0.0.3,port=6379,state=online,offset=9,lag=40";
  EXPECT_FALSE(c.Facts().problems.front().last_resort->runbook.withheld());
  c.info(2)["slave0"] = "ip=10.0.0.3,port=6379,state=online,offset=9,lag=1";
  EXPECT_TRUE(c.Facts().problems.front().last_resort->runbook.withheld());
  c.info(2)["slave0"] = "ip=10.9.9.9,port=40000,state=online,offset=9,lag=1";
  EXPECT_FALSE(c.Facts().problems.front().last_resort->runbook.withheld());
  c.info(2)["slave0"] = "ip=10.9.9.9,port=6379,state=online,offset=9,lag=1";
  EXPECT_TRUE(c.Facts().problems.front().last_resort->runbook.withheld());
  c.info(2)["slave0"] = "ip=10.0.0.3,port=6379,state=online,offset=9,lag=1";
  c.line(3).address = c.line(5).address;
  EXPECT_EQ(Problems(c), "wrong_address:3");
  EXPECT_EQ(c.Facts().problems.front().repair, "Correct the address that 10.0.0.3:6379 announces");
}

TEST(HealthTest, APromotionDoesNotWriteOffASilentReplica) {
  ReportedCluster c({"ab", "bca", "ca"});
  c.Stop(2);
  c.Stop(4);
  c.BreakLink(3, "4000");
  const Problem problem = c.Facts().problems.front();
  EXPECT_THAT(problem.instructions, HasSubstr("unreachable replica 10.0.0.4:6379"));
  EXPECT_THAT(problem.instructions, HasSubstr("start no primary that has lost its files"));
  EXPECT_THAT(problem.last_resort.value().runbook.open.conditions,
              testing::Contains(HasSubstr("10.0.0.4:6379 cannot be started")));
}

TEST(HealthTest, APrimaryIsNotStartedDuringAnElection) {
  ReportedCluster c;
  c.Stop(2);
  c.BreakLink(3, "1");
  EXPECT_EQ(c.Facts().problems.front().repair, "Wait for the failover of 10.0.0.2:6379");
  c.BreakLink(3);
  EXPECT_EQ(c.Facts().problems.front().repair, "Bring back 10.0.0.2:6379");
}

TEST(HealthTest, ASilentNodeMayHaveTheKeysThatAPrimaryLacks) {
  for (const bool is_former_primary : {false, true}) {
    ReportedCluster c;
    for (size_t node = 0; node < 6; ++node) c.info(node)["db0"] = "keys=1000,expires=0";
    if (is_former_primary) {
      c.line(3).flags = c.line(2).flags;
      c.line(3).replicaof.reset();
    }
    c.Stop(3);
    EXPECT_EQ(Problems(c), "node_down:3");
    c.info(2)["db0"] = "keys=1,expires=0";
    EXPECT_EQ(Problems(c), "node_down!3");
    EXPECT_FALSE(c.Facts().problems.front().last_resort.has_value());
    c.line(3).ping_sent_ms = 1'000'000;
    c.line(4).pong_received_ms = 1'100'000;
    c.info(2)["uptime_in_seconds"] = "90";
    EXPECT_EQ(Problems(c), "node_down!3");
    c.info(2)["uptime_in_seconds"] = "9000";
    EXPECT_EQ(Problems(c), "node_down:3");
  }
}

TEST(HealthTest, TheNoFailoverOfAMovedReplicaIsUndoneAndNotSaved) {
  ReportedCluster c({"abc", "bc", "ca"});
  c.line(1).flags |= flag::kNoFailover;
  EXPECT_EQ(Problems(c), "");
  c.info(1)["cmdstat_config|set"] = "calls=1";
  EXPECT_EQ(Problems(c), "temporary_nofailover:1");
  EXPECT_THAT(c.Facts().problems.front().runbook.commands,
              ElementsAre(testing::EndsWith("cluster-replica-no-failover no")));
}

TEST(HealthTest, TheUsualValueOfASettingIsAdvisedUnlessItCanLoseData) {
  ReportedCluster c;
  c.config(3)["cluster-node-timeout"] = "500";
  EXPECT_THAT(c.Facts().problems.front().runbook.commands,
              ElementsAre("valkey-cli -h 10.0.0.3 -p 6379 config set cluster-node-timeout 15000"));
  ReportedCluster other;
  other.config(3)["appendonly"] = "no";
  EXPECT_THAT(other.Facts().problems.front().runbook.commands, IsEmpty());
}

TEST(HealthTest, APromotionSaysHowOldTheReplicaIs) {
  ReportedCluster c;
  c.Stop(2);
  c.BreakLink(3, "4000");
  EXPECT_THAT(c.Facts().problems.front().last_resort->instructions,
              HasSubstr("has received nothing for 4000 s"));
}

TEST(HealthTest, TheReplicaOfAForgottenPrimaryIsPromotedAndNotErased) {
  ReportedCluster c;
  c.view.nodes.erase(c.view.nodes.begin() + 2);
  EXPECT_THAT(c.Facts().problems.front().runbook.commands, IsEmpty());
  EXPECT_THAT(c.Facts().problems.front().last_resort.value().runbook.commands,
              ElementsAre("valkey-cli -h 10.0.0.3 -p 6379 cluster failover takeover"));
}

TEST(HealthTest, APartitionNamesOnlyTheMinority) {
  ReportedCluster c;
  for (NodesConfNode& line : c.OwnView(3).nodes) line.flags |= flag::kPfail;
  c.OwnView(0).nodes[3].flags |= flag::kFail;
  c.report(3).cluster_info["cluster_state"] = "fail";
  EXPECT_EQ(Problems(c), "partitioned!3");
}

TEST(HealthTest, DamageThatNoFlagShows) {
  const std::pair<void (*)(ReportedCluster&), const char*> cases[] = {
      {[](ReportedCluster& c) {
         c.line(1).ping_sent_ms = 1000;
         c.line(2).pong_received_ms = 17'000;
         c.OwnView(0);
       },
       "views_disagree!0"},
      {[](ReportedCluster& c) { c.info(0)["slave0"] = "ip=10.0.0.1,port=6379,lag=37"; },
       "replica_not_synced!1"},
      {[](ReportedCluster& c) { c.info(0)["sync_state"] = "waiting"; }, "sync_shard_down!0"},
      {[](ReportedCluster& c) { c.info(2)["paused_reason"] = "client_pause"; }, "paused!2"},
      {[](ReportedCluster& c) { c.report(2).lacks_primary_auth = true; }, "no_primary_auth:2"},
      {[](ReportedCluster& c) { c.report(2).primary_auth_accepted = false; },
       "wrong_primary_auth:2"},
      {[](ReportedCluster& c) { c.report(2).permits_replication = false; }, "replication_denied:2"},
      {[](ReportedCluster& c) {
         c.report(2).permits_replication = c.report(2).denies_replconf = true;
       },
       "replconf_denied:2"},
      {[](ReportedCluster& c) { c.SetLoad(c.AddIdleNode('a'), 100, 0); }, "stray_keys:6"},
      {[](ReportedCluster& c) { c.info(2)["mem_cluster_slot_export"] = "1664"; },
       "slot_migration:2"},
      {[](ReportedCluster& c) {
         c.view.nodes.pop_back();
         c.info(4).insert({{"connected_slaves", "1"}, {"slave0", "ip=10.0.0.5,port=6379,lag=0"}});
       },
       "unlisted_replica:4"},
      {[](ReportedCluster& c) { c.info(0)["min_slaves_good_slaves"] = "0"; }, "too_few_replicas!0"},
      {[](ReportedCluster& c) {
         c.report(2).contact = Contact::kDenied;
         c.report(2).error = "it needs a password";
       },
       "settings_differ:2"},
      {[](ReportedCluster& c) {
         for (size_t node = 1; node < 6; ++node)
           c.line(node).address.endpoint.ip = IpText::From(absl::StrCat("203.0.113.", node));
       },
       "wrong_address:0"},
      {[](ReportedCluster& c) {
         c.config(0)["cluster-preferred-endpoint-type"] = "hostname";
         for (NodesConfNode& line : c.view.nodes) line.address.hostname = "example.com";
         c.line(2).address.hostname = "localhost";
       },
       "wrong_address:2"},
      {[](ReportedCluster& c) {
         const size_t replaced = c.AddIdleNode('a');
         c.info(replaced)["loading"] = "1";
         c.OwnView(replaced).nodes[replaced].slots = c.line(0).slots;
       },
       "loading:6"}};
  for (const auto& [damage, expected] : cases) {
    ReportedCluster c;
    damage(c);
    EXPECT_EQ(Problems(c), expected);
  }
}

TEST(HealthTest, ALaterSavedViewShowsThatADisconnectedNodeRuns) {
  ReportedCluster c;
  c.sources.saved = true;
  c.report(2).contact = Contact::kNotAsked;
  NodesConf& own = c.OwnView(2);
  c.line(2).connected = false;
  c.line(2).ping_sent_ms = 50'000;
  c.OwnView(0);
  const auto worst = [&c] {
    const std::string conf = WriteNodesConf(c.view, {});
    c.sources.nodes = conf.substr(0, conf.rfind("vars "));
    return Diagnose(Observe(c.sources, {}).value()).at(0).kind;
  };
  own.nodes[0].pong_received_ms = 49'000;
  EXPECT_EQ(worst(), "primary_down");
  own.nodes[0].pong_received_ms = 60'000;
  EXPECT_EQ(worst(), "views_disagree");
}

TEST(HealthTest, ClusterInfoShowsThatFullCoverageIsOff) {
  ReportedCluster c;
  c.Stop(2);
  c.report(0).cluster_info = {{"cluster_state", "ok"}, {"cluster_slots_fail", "5461"}};
  EXPECT_EQ(c.Facts().observed.Config({}, "cluster-require-full-coverage"), "no");
}

TEST(HealthTest, TextFromTheClusterIsNotExpanded) {
  ReportedCluster c;
  c.line(5).address.endpoint.ip = IpText::From("{IP}");
  c.OwnView(2).nodes.pop_back();
  EXPECT_THAT(c.Facts().problems.at(0).summary, HasSubstr("does not know {IP}:6379."));
  c.OwnView(2);
  c.view.nodes.pop_back();
  EXPECT_THAT(c.Facts().problems.at(0).summary, HasSubstr("knows {IP}:6379."));
  c.info(0).insert({{"sync_down", "1"}, {"sync_missing", "$ {a|b} \\"}});
  EXPECT_EQ(c.Facts().problems.at(0).cause, "10.0.0.0:6379 reports: $ {a|b} \\.");
}

TEST(HealthTest, AReplacedPrimaryBlocksTheRepairOfOpenSlots) {
  ReportedCluster c;
  c.Stop(c.AddIdleNode('a'));
  c.OwnView(2).nodes[2].importing = {{6000, c.line(0).name}};
  EXPECT_THAT(c.Facts().problems.at(0).runbook.open.violated,
              ElementsAre(HasSubstr("or forget 10.0.0.6:6379")));
}

TEST(HealthTest, VersionsAndSettingsThatDiffer) {
  ReportedCluster c;
  c.info(1)["valkey_version"] = "8.1.3";
  c.config(3)["cluster-node-timeout"] = "30000";
  EXPECT_EQ(Problems(c), "older_replica:1 versions_differ:1 settings_differ:3");
}

TEST(HealthTest, GossamerCanReplicateTheRedisVersionsWhoseFilesItLoads) {
  using enum ServerVersion::Product;
  const ServerVersion gossamer{.product = kGossamer};
  EXPECT_TRUE(gossamer.CanReplicate({kRedis, 808}));
  EXPECT_FALSE(gossamer.CanReplicate({kRedis, 900}));
}

Problem Worst(ReportedCluster& c) { return c.Facts().problems.at(0); }

TEST(HealthTest, AValkeyReplicaOfASynchronousShardMustNotBeElected) {
  ReportedCluster c;
  for (const size_t node : {0U, 2U, 3U, 4U, 5U}) c.info(node)["sync_enabled"] = "1";
  EXPECT_EQ(Worst(c).kind, "asynchronous_candidate");
  EXPECT_EQ(Worst(c).nodes, Nodes{1});
  EXPECT_TRUE(c.Facts().sync_directives.empty());
  c.line(1).flags |= flag::kNoFailover;
  EXPECT_THAT(Worst(c).instructions, HasSubstr("Keep cluster-replica-no-failover"));
  EXPECT_FALSE(c.Facts().sync_directives.empty());
}

TEST(HealthTest, ANewReplicaWithoutSyncFieldsIsNoAsynchronousCandidate) {
  ReportedCluster c;
  for (size_t node = 0; node < 6; ++node) {
    c.info(node)["server_name"] = "gossamer";
    if (node != 1) c.info(node)["sync_enabled"] = "1";
  }
  EXPECT_EQ(Problems(c), "");
}

TEST(HealthTest, SynchronousReplicationIsConfiguredButOff) {
  ReportedCluster c;
  c.info(1)["sync_enabled"] = "0";
  c.info(1)["sync_missing"] = "the mode was disabled";
  EXPECT_EQ(Problems(c), "");
  for (size_t node = 0; node < 6; ++node) c.config(node)["sync-replication"] = "yes";
  EXPECT_EQ(Problems(c), "sync_mode_off!1");
  EXPECT_THAT(Worst(c).cause, HasSubstr("reports: the mode was disabled."));
}

std::string CommandTo(size_t node, const std::string& command) {
  return absl::StrCat("valkey-cli -h 10.0.0.", node, " -p 6379 ", command);
}

void SetKeys(ReportedCluster& c, size_t node, int keys) {
  c.info(node)["db0"] = absl::StrCat("keys=", keys, ",expires=0");
}

void MakeGhost(ReportedCluster& c, size_t node) {
  c.Stop(node, flag::kFail | flag::kNoAddr);
  c.line(node).address.endpoint = {};
}

TEST(HealthTest, AfterRestartsTheReplicaWithMoreKeysIsPromoted) {
  for (const size_t full : {3, 4}) {
    const size_t stale = 7 - full;
    ReportedCluster c({"ab", "bca", "ca"});
    c.Stop(2);
    c.BreakLink(full);
    SetKeys(c, full, 56);
    SetKeys(c, stale, 8);
    c.info(stale)["slave_repl_offset"] = "900";
    for (const char* since_s : {"-1", "4000"}) {
      c.BreakLink(stale, since_s);
      EXPECT_THAT(Worst(c).last_resort->runbook.commands,
                  ElementsAre(CommandTo(full, "cluster failover force")));
      EXPECT_THAT(Worst(c).last_resort->instructions,
                  HasSubstr(absl::StrCat("(56 keys) overwrites 10.0.0.", stale, ":6379 (8 keys)")));
    }
    c.view.nodes.erase(c.view.nodes.begin() + 2);
    EXPECT_THAT(Worst(c).last_resort.value().runbook.commands,
                ElementsAre(CommandTo(full, "cluster failover takeover")));
  }
}

TEST(HealthTest, ComparableOffsetsOutweighKeyCounts) {
  ReportedCluster c({"ab", "bca", "ca"});
  c.Stop(2);
  c.info(3) = c.info(4) = {};
  EXPECT_THAT(Worst(c).last_resort->runbook.open.unverified,
              testing::Contains(Claim::kNewestReplica));
  for (const size_t node : {3, 4}) {
    c.BreakLink(node, "4000");
    SetKeys(c, node, node == 3 ? 56 : 8);
    c.info(node)["slave_repl_offset"] = absl::StrCat(node * 100);
  }
  EXPECT_THAT(Worst(c).last_resort->runbook.commands,
              ElementsAre(CommandTo(4, "cluster failover force")));
}

TEST(HealthTest, NoClusterCallBesideASilentNode) {
  ReportedCluster c;
  c.Stop(5);
  const std::string forget = "cluster forget " + c.line(5).name.str();
  EXPECT_THAT(Worst(c).last_resort->runbook.commands, testing::SizeIs(5));
  EXPECT_THAT(Worst(c).last_resort->runbook.commands, testing::Contains(CommandTo(4, forget)));
  c.report(3).contact = Contact::kSilent;
  EXPECT_THAT(c.Facts().problems.back().last_resort->runbook.commands, testing::SizeIs(4));
  c.OwnView(2).nodes[2].importing = {{6000, c.line(0).name}};
  EXPECT_THAT(Worst(c).runbook.destroys, HasSubstr("10.0.0.5:6379 and 10.0.0.3:6379, and hangs"));
}

TEST(HealthTest, APrimaryThatLostOnlyNodesConfGetsItsSlotsBack) {
  ReportedCluster c({"a", "b", "c"});
  MakeGhost(c, 1);
  EXPECT_THAT(Worst(c).instructions, HasSubstr("lost that file but kept its data"));
  EXPECT_THAT(Worst(c).runbook.commands, IsEmpty());
  const size_t returned = c.AddIdleNode('b');
  c.line(returned).config_epoch = {};
  SetKeys(c, returned, 56);
  c.OwnView(returned).nodes[returned].slots = {{6000, 6001}};
  EXPECT_EQ(Problems(c), "primary_down!1");
  EXPECT_THAT(Worst(c).cause, HasSubstr("10.0.0.3:6379 (56 keys)"));
  EXPECT_THAT(Worst(c).runbook.commands, ElementsAre(CommandTo(returned, "cluster bumpepoch"),
                                                     HasSubstr("with-unreachable-masters")));
  // The command would also take the slots of a primary that is only stopped.
  c.Stop(2);
  EXPECT_THAT(Worst(c).runbook.commands, IsEmpty());
}

TEST(HealthTest, ANodeAmongGhostsIsNotToldToCheckTheNetwork) {
  ReportedCluster c({"a", "b", "c"});
  MakeGhost(c, 1);
  MakeGhost(c, 2);
  EXPECT_EQ(Problems(c), "isolated!0");
  EXPECT_THAT(Worst(c).cause, HasSubstr("every other node, a node with another ID"));
}

TEST(HealthTest, TheLastCopyIsNamedBeforeKeysAreGivenUp) {
  ReportedCluster c;
  c.Stop(2);
  c.Stop(3);
  EXPECT_THAT(Worst(c).instructions, HasSubstr("unreachable replica 10.0.0.3:6379"));
  ReportedCluster reset({"a", "bc"});
  reset.line(0).slots = reset.line(1).slots = {};
  reset.info(2) = {};
  MakeGhost(reset, 1);
  EXPECT_THAT(Worst(reset).cause, Not(HasSubstr("never created")));
  EXPECT_THAT(Worst(reset).instructions, testing::StartsWith("First save the data of 10.0.0.2"));
}

TEST(HealthTest, AChainedReplicaIsSentToThePrimary) {
  ReportedCluster c({"abc", "bc", "ca"});
  c.line(2).replicaof = c.line(1).name;
  EXPECT_EQ(Worst(c).summary, "Replica 10.0.0.2:6379 follows another replica.");
  EXPECT_THAT(Worst(c).runbook.commands,
              ElementsAre(CommandTo(2, "cluster replicate " + c.line(0).name.str())));
  c.line(1).replicaof = c.line(2).name;
  c.sources.nodes = WriteNodesConf(c.view, {});
  EXPECT_THAT(Diagnose(Observe(c.sources, {}).value()).at(0).runbook.commands, IsEmpty());
}

TEST(HealthTest, NoUpgradeLeadsFromValkeyToRedis8) {
  ReportedCluster c;
  for (const size_t primary : {0, 2, 4}) c.info(primary) = {{"redis_version", "8.2.0"}};
  EXPECT_EQ(Problems(c), "older_replica:1,3,5 versions_differ:1,3,5");
  for (const Problem& problem : c.Facts().problems)
    EXPECT_THAT(problem.repair, HasSubstr("product"));
  for (const size_t primary : {0, 2, 4}) c.info(primary) = {{"redis_version", "7.2.4"}};
  EXPECT_EQ(Worst(c).repair, "Finish the upgrade");
}

TEST(HealthTest, AShortenedSlotListNamesItsUnit) {
  ReportedCluster c;
  c.line(0).slots = {{1, 1}, {3, 3}, {5, 5}, {7, 7}, {20, 5460}};
  EXPECT_THAT(Worst(c).summary, HasSubstr("0, 2, 4, 6 and 12 other slots."));
}

TEST(HealthTest, UnreadNodesDoNotGetTheSafestPersistence) {
  ReportedCluster c;
  for (size_t node = 1; node < 6; ++node) {
    c.report(node) = {};
    c.report(node).contact = Contact::kSilent;
  }
  EXPECT_EQ(Problems(c), "");
  EXPECT_EQ(c.Facts().observed.nodes[2].traits.persistence, Persistence::kSnapshots);
  c.config(0) = {{"appendonly", "no"}, {"save", ""}};
  EXPECT_EQ(c.Facts().observed.nodes[2].traits.persistence, Persistence::kNone);
}

}  // namespace

}  // namespace gossamer::sim::audit
