// How the copies of a shard are compared, and which remedies their differences withhold.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "sim/audit/report/advice_text.h"
#include "sim/audit/report/audit_report.h"
#include "sim/check/health/observe/copies.h"
#include "sim/inventory/describe/node_contents.h"
#include "tests/sim/audit/reported_cluster.h"

namespace gossamer::sim::audit {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

// A cluster of which everything is known. By default, node 3 should replace node 2.
class FullyReadCluster : public ReportedCluster {
 public:
  explicit FullyReadCluster(const std::vector<std::string>& shards = {"ab", "ac", "bc"})
      : ReportedCluster(shards) {
    for (size_t node = 0; node < view.nodes.size(); ++node) {
      SetLoad(node, 500, 0);
      SetKeys(node, 100);
      info(node).insert({{"cluster_enabled", "1"},
                         {"number_of_libraries", "0"},
                         {"config_file", absl::StrCat("/etc/", node)},
                         {"rdb_last_bgsave_status", "ok"},
                         {"master_replid", "x"},
                         {"master_repl_offset", "1000"}});
      config(node).insert({{"dir", "/data"},
                           {"dbfilename", "dump.rdb"},
                           {"appendfilename", "log"},
                           {"timeout", "0"},
                           {"hz", "10"}});
      Set(node, "cluster-config-file", absl::StrCat(node, ".conf"));
      report(node).users = ServerFields{{"default", "on"}};
      report(node).foreign_keys.emplace();
      report(node).primary_auth_accepted = report(node).permits_replication = true;
      OwnView(node);
    }
  }

  void SetKeys(size_t node, int keys) {
    info(node)["db0"] = absl::StrCat("keys=", keys, ",expires=0");
  }
  void Set(size_t node, const std::string& name, const std::string& value) {
    config(node)[name] = value;
    report(node).all_config = std::make_shared<const ServerFields>(config(node));
  }
  void MoveToHostOf(size_t node, size_t other) {
    Endpoint& at = line(node).address.endpoint = line(other).address.endpoint;
    ++at.port;
    ++at.cport;
    for (size_t viewer = 0; viewer < view.nodes.size(); ++viewer) OwnView(viewer);
  }
  OpenPreconditions Open(Remedy::Kind kind, const Nodes& nodes = {}) {
    const ObservedCluster cluster = Facts().observed;
    return EvaluatePreconditions(cluster, {kind, TargetsOf(cluster, nodes)});
  }
  std::string Kinds() {
    std::vector<std::string> kinds;
    for (const Problem& problem : Facts().problems) kinds.emplace_back(problem.kind);
    return absl::StrJoin(kinds, " ");
  }
};

TEST(RemedyTest, NothingIsSaidOfVerifiedPreconditions) {
  const Advice item = AdviceOf(FullyReadCluster().AuditWithoutSimulation()).at(0);
  EXPECT_EQ(CautionOf(item), "");
  ASSERT_EQ(item.runbook.blocks.size(), 2u);
  EXPECT_THAT(item.runbook.blocks[0].commands,
              ElementsAre("valkey-cli -h 10.0.0.3 -p 6379 cluster failover"));
  EXPECT_EQ(item.runbook.blocks[1].kind, Block::Kind::kWait);
}

TEST(RemedyTest, ADifferenceIsAFindingAndWithholdsTheFailover) {
  const struct {
    void (*damage)(FullyReadCluster&);
    const char* finding;
    const char* reason;
  } cases[] = {
      {[](auto& c) { c.report(2).users->emplace("shop", "on"); }, "users_differ", "ACL user shop"},
      {[](auto& c) { c.report(3).users->at("default") = "off"; }, "users_differ",
       "ACL user default"},
      {[](auto& c) { AddInfoField("module", "name=json,ver=1", &c.info(2)); }, "modules_differ",
       "module json"},
      {[](auto& c) { c.Set(3, "timeout", "5"); }, "settings_differ", "setting timeout"},
      {[](auto& c) { c.report(2).foreign_keys->emplace(7, 40); }, "foreign_keys",
       "outside the slots"},
      {[](auto& c) { c.SetKeys(3, 99); }, "copies_differ", "Keys are missing"},
      {[](auto& c) { c.SetKeys(2, 99); }, "last_copy", "would erase"},
      {[](auto& c) { c.Set(0, "dir", ""); }, "missing_directory", "is gone"},
      {[](auto& c) { c.MoveToHostOf(3, 5); }, "shared_files shared_files", "/data/dump.rdb"}};
  for (const auto& one : cases) {
    FullyReadCluster c;
    one.damage(c);
    EXPECT_EQ(c.Kinds(), one.finding);
    EXPECT_THAT(c.Open(Remedy::Kind::kFailover, {3}).violated, ElementsAre(HasSubstr(one.reason)));
    EXPECT_THAT(AuditMarkdown(c.AuditWithoutSimulation()),
                Not(HasSubstr("10.0.0.3 -p 6379 cluster")));
  }
}

TEST(RemedyTest, AnUnknownPreconditionIsLeftToTheOperatorOrToALiveAudit) {
  const std::pair<void (*)(NodeReport&), Claim> cases[] = {
      {[](NodeReport& r) { r.users.reset(); }, Claim::kSameUsers},
      {[](NodeReport& r) { r.all_config.reset(); }, Claim::kSameSettings},
      {[](NodeReport& r) { r.foreign_keys.reset(); }, Claim::kKeysInOwnSlots},
      {[](NodeReport& r) { r.primary_auth_accepted.reset(); }, Claim::kReplicationLogin},
      {[](NodeReport& r) { r.config.erase("dir"); }, Claim::kDirectoryExists}};
  for (const auto& [forget, claim] : cases) {
    FullyReadCluster c;
    forget(c.report(2));
    const Runbook runbook = AdviceOf(c.AuditWithoutSimulation()).at(0).runbook;
    EXPECT_THAT(runbook.open.unverified, ElementsAre(claim));
    EXPECT_THAT(runbook.open.conditions, ElementsAre(HasSubstr(ClaimText(claim))));
    c.sources.saved = true;
    const std::vector<Block> blocks = PlainBlocksOf(AdviceOf(c.AuditWithoutSimulation()).at(0));
    ASSERT_EQ(blocks.size(), 2u);
    EXPECT_THAT(blocks[0].commands, ElementsAre("gossamer-sim audit 10.0.0.0:6379"));
    EXPECT_THAT(blocks[1].commands, ElementsAre(testing::EndsWith("cluster failover")));
  }
}

TEST(RemedyTest, ASavedListGetsNoSwapAndNoStepThatFollowsIt) {
  ReportedCluster c({"aa", "ac", "bb"});
  c.sources.saved = true;
  const std::vector<Advice> advice = AdviceOf(c.AuditWithoutSimulation());
  ASSERT_GT(advice.size(), 1u);
  EXPECT_THAT(advice.front().note, HasSubstr(":6379 follows 10.0.0."));
  EXPECT_EQ(advice.back().runbook.name, "failover");
  for (const Advice& item : advice) EXPECT_THAT(item.runbook.commands, IsEmpty()) << item.title;
}

TEST(RemedyTest, NoCommandNeedsARefusedConfig) {
  FullyReadCluster c;
  for (size_t node = 0; node < 6; ++node) c.config(node).clear();
  Audit audit = c.AuditWithoutSimulation();
  audit.settings.push_back({Setting::Kind::kReplicaBuffer, 1 << 30});
  const std::string text = AuditMarkdown(audit);
  EXPECT_THAT(text, testing::AllOf(HasSubstr("cluster failover"), HasSubstr("CONFIG was refused"),
                                   Not(HasSubstr(" config "))));
}

TEST(RemedyTest, ASettingThatARestartWouldUndoIsReported) {
  FullyReadCluster c({"ab", "bc", "ca"});
  c.info(1)["cmdstat_config|set"] = "calls=2,usec=9,rejected_calls=0,failed_calls=1";
  EXPECT_THAT(c.Facts().problems.at(0).runbook.commands,
              ElementsAre("valkey-cli -h 10.0.0.1 -p 6379 config rewrite"));
  c.info(1)["cmdstat_config|rewrite"] = "calls=1,usec=9,rejected_calls=0,failed_calls=0";
  EXPECT_EQ(c.Kinds(), "");
  c.info(1)["cmdstat_config|rewrite"] = "calls=1,usec=9,rejected_calls=0,failed_calls=1";
  c.info(1)["config_file"] = "";
  EXPECT_EQ(c.Kinds(), "unsaved_settings");
  EXPECT_THAT(c.Facts().problems.at(0).runbook.commands, IsEmpty());
}

TEST(RemedyTest, AnUnsavedSettingIsNoticedAfterAnEarlierRewriteAndPutsAFailoverInDoubt) {
  FullyReadCluster c;
  c.Set(3, "appendonly", "no");
  c.info(3)["cmdstat_config|rewrite"] = "calls=1";
  EXPECT_THAT(AdviceOf(c.AuditWithoutSimulation()).at(0).runbook.blocks.at(0).commands,
              ElementsAre(testing::EndsWith("config resetstat")));
  FullyReadCluster after;
  after.info(3)["cmdstat_config|set"] = "calls=1";
  EXPECT_EQ(AdviceOf(after.AuditWithoutSimulation()).at(0).runbook.name, "rewrite_config");
  EXPECT_THAT(after.Open(Remedy::Kind::kFailover, {3}).unverified,
              ElementsAre(Claim::kSavedSettings));
}

TEST(RemedyTest, ASilentNodeIsBroughtBackBeforeAnyStep) {
  FullyReadCluster c;
  c.Stop(1);
  EXPECT_EQ(AdviceOf(c.AuditWithoutSimulation()).at(0).title, "Bring back 10.0.0.1:6379");
}

TEST(RemedyTest, ASilentLastCopyIsSavedBeforeAnyRepairStartsItsNode) {
  for (const bool is_ghost : {false, true}) {
    ReportedCluster c;
    for (size_t node = 0; node < 6; ++node) {
      c.info(node)["db0"] = node == 2 ? "keys=1,expires=0" : "keys=1000,expires=0";
      c.config(node)["min-replicas-to-write"] = "1";
    }
    c.Stop(3);
    if (is_ghost) c.line(3).address = c.line(5).address;
    const Audit audit = c.AuditWithoutSimulation();
    EXPECT_EQ(audit.facts.problems.front().kind, "too_few_replicas");
    const Advice first = AdviceOf(audit).at(0);
    EXPECT_THAT(first.title, HasSubstr("Copy the data files"));
    EXPECT_THAT(first.note, HasSubstr("CLUSTER FORGET"));
  }
}

TEST(RemedyTest, NoStepIsAdvisedDuringTheFirstRewrite) {
  FullyReadCluster c;
  c.info(3).insert(
      {{"aof_enabled", "1"}, {"aof_rewrite_in_progress", "1"}, {"aof_base_size", "90"}});
  EXPECT_EQ(c.AuditWithoutSimulation().steps.size(), 1u);
  c.info(3)["aof_base_size"] = "0";
  EXPECT_EQ(c.Kinds(), "first_rewrite");
  EXPECT_THAT(c.AuditWithoutSimulation().steps, IsEmpty());
}

TEST(RemedyTest, TuningIsReportedButWithholdsNothing) {
  FullyReadCluster c;
  c.Set(3, "hz", "50");
  EXPECT_THAT(c.Facts().problems.at(0).cause, HasSubstr(R"(hz is "50" instead of "10")"));
  EXPECT_EQ(c.AuditWithoutSimulation().steps.size(), 1u);
}

TEST(RemedyTest, ReplicaPrioritiesMayDiffer) {
  FullyReadCluster c;
  c.Set(2, "cluster-replica-priority", "0");
  c.Set(3, "cluster-replica-priority", "5");
  EXPECT_THAT(c.Facts().problems, IsEmpty());
}

TEST(RemedyTest, NoReplicaMovesToAShardWithOtherUsers) {
  FullyReadCluster c({"ab", "bb", "ca"});
  for (const size_t node : {2, 3}) c.report(node).users->emplace("shop", "on");
  EXPECT_EQ(c.Kinds(), "users_differ");
  const Audit audit = c.AuditWithoutSimulation();
  EXPECT_THAT(audit.steps, IsEmpty());
  EXPECT_THAT(CautionOf(AdviceOf(audit).at(1)), HasSubstr("ACL user shop"));
  EXPECT_THAT(AdditionsOf(audit), IsEmpty());
}

TEST(RemedyTest, FilesAreSharedOnlyOutsideContainers) {
  FullyReadCluster c;
  c.MoveToHostOf(3, 5);
  c.Set(3, "dbfilename", "3.rdb");
  for (size_t node = 0; node < 6; ++node) c.Set(node, "appendonly", "no");
  EXPECT_THAT(c.Open(Remedy::Kind::kEnableAof).violated, ElementsAre(HasSubstr("/data/log")));
  EXPECT_THAT(c.Open(Remedy::Kind::kRewriteConfig).violated, IsEmpty());
  c.info(3)["config_file"] = "/etc/5";
  EXPECT_THAT(c.Open(Remedy::Kind::kRewriteConfig).violated, ElementsAre(HasSubstr("/etc/5")));
  c.Set(3, "cluster-config-file", "5.conf");
  EXPECT_THAT(c.Open(Remedy::Kind::kEnableAof).violated, IsEmpty());
}

TEST(RemedyTest, ALessDurableReplicaIsPromotedOnlyIfItCanKeepAnAppendOnlyFile) {
  FullyReadCluster c;
  c.Set(3, "appendonly", "no");
  EXPECT_THAT(c.Open(Remedy::Kind::kFailover, {3}).violated, IsEmpty());
  c.info(3)["config_file"] = "";
  EXPECT_THAT(c.Open(Remedy::Kind::kFailover, {3}).violated, ElementsAre(HasSubstr("persistence")));
}

TEST(RemedyTest, NoRepairStartsTheSyncThatErasesTheLastCopy) {
  FullyReadCluster c;
  c.BreakLink(3, "5");
  c.report(3).primary_auth_accepted = false;
  c.SetKeys(2, 0);
  const std::vector<Advice> advice = AdviceOf(c.AuditWithoutSimulation());
  ASSERT_EQ(advice.size(), 2u);
  EXPECT_EQ(advice[0].runbook.name, "promote_copy");
  EXPECT_THAT(advice[1].title, HasSubstr("primaryauth"));
  EXPECT_TRUE(advice[1].runbook.withheld());
  EXPECT_EQ(advice[1].note, "");
}

TEST(RemedyTest, ADeadPrimaryIsForgottenBeforeSlotsAreClosedUnlessThatStrandsKeys) {
  ReportedCluster c;
  const size_t dead = c.AddIdleNode('a');
  c.Stop(dead);
  c.OwnView(2).nodes[2].importing = {{7, c.line(0).name}};
  EXPECT_THAT(AdviceOf(c.AuditWithoutSimulation()).at(0).runbook.commands,
              ElementsAre(HasSubstr("getkeysinslot")));
  c.OwnView(2).nodes[2].importing = {{6000, c.line(0).name}};  // of which it is the owner
  EXPECT_EQ(AdviceOf(c.AuditWithoutSimulation()).at(1).runbook.name, "forget");
  c.OwnView(2).nodes[2].importing = {{7, c.line(dead).name}};
  EXPECT_THAT(c.Facts().problems.back().last_resort->runbook.open.violated,
              Contains(HasSubstr("strand")));
}

TEST(RemedyTest, KeysMoveOnlyToATargetThatCanLoadAndServeThem) {
  void (*const obstacles[])(FullyReadCluster&) = {
      [](auto& c) { c.info(2)["valkey_version"] = "8.1.0"; },
      [](auto& c) {
        c.info(2).insert({{"maxmemory", "900"}, {"maxmemory_policy", "allkeys-lru"}});
      },
      [](auto& c) { c.report(0).users->emplace("shop", "on"); }};
  for (const auto obstacle : obstacles) {
    FullyReadCluster c;
    c.OwnView(2).nodes[2].importing = {{7, c.line(0).name}};
    EXPECT_FALSE(c.Facts().problems.at(0).runbook.withheld());
    obstacle(c);
    EXPECT_TRUE(c.Facts().problems.at(0).runbook.withheld());
  }
}

TEST(RemedyTest, AChainedReplicaIsNotMovedToAPrimaryThatDeniesSyncs) {
  ReportedCluster c({"abc", "bc", "ca"});
  c.line(2).replicaof = c.line(1).name;
  c.report(0).permits_replication = false;
  EXPECT_THAT(c.Facts().problems.at(0).runbook.open.violated,
              ElementsAre(HasSubstr("denies PSYNC")));
}

TEST(RemedyTest, ARewriteOfUsersNeedsALookAtIncludedFiles) {
  FullyReadCluster c;
  EXPECT_THAT(c.Open(Remedy::Kind::kRewriteConfig).unverified,
              ElementsAre(Claim::kNoIncludedDefinitions));
  for (size_t node = 0; node < 6; ++node) c.Set(node, "aclfile", "users.acl");
  EXPECT_THAT(c.Open(Remedy::Kind::kRewriteConfig).unverified, IsEmpty());
}

TEST(CopiesTest, ARunningReshardingIsNoConflict) {
  FullyReadCluster c;
  c.OwnView(2).nodes[2].slots.front().first -= 1;
  c.report(2).foreign_keys->emplace(5459, 3);
  EXPECT_THAT(c.Kinds(), HasSubstr("two_owners"));
  c.report(0).migrates_slots = c.report(2).migrates_slots = true;
  EXPECT_EQ(c.Kinds(), "slot_migration");
}

TEST(CopiesTest, AnAppendOnlyFileDoesNotProveThatARestartedPrimaryIsCurrent) {
  FullyReadCluster c;
  c.BreakLink(3, "5");
  c.info(2)["master_replid"] = "y";
  c.info(2)["uptime_in_seconds"] = "2";
  EXPECT_EQ(c.Kinds(), "last_copy");
}

TEST(CopiesTest, TheHistoryDecidesWhetherADisconnectedReplicaIsAhead) {
  FullyReadCluster c;
  c.BreakLink(3, "5");
  c.SetKeys(2, 60);
  EXPECT_EQ(c.Kinds(), "replica_not_synced");  // it has missed deletions
  c.info(2)["master_replid"] = "y";
  EXPECT_EQ(c.Kinds(), "last_copy");
  c.report(3).foreign_keys->emplace(7, 100);
  EXPECT_EQ(c.Kinds(), "replica_not_synced");  // it comes from another shard
  c.report(3).foreign_keys->clear();
  c.SetKeys(2, 150);
  c.info(2).insert({{"master_replid2", "x"}, {"second_repl_offset", "1001"}});
  EXPECT_EQ(c.Kinds(), "replica_not_synced");
  c.info(2)["second_repl_offset"] = "1000";
  EXPECT_EQ(c.Kinds(), "last_copy");
  EXPECT_THAT(c.Facts().problems.front().last_resort.value().runbook.commands,
              ElementsAre("valkey-cli -h 10.0.0.3 -p 6379 cluster failover force"));
}

TEST(CopiesTest, WritesBetweenTwoReadingsAreNoDifference) {
  FullyReadCluster c;
  c.SetKeys(2, 110);
  c.info(2)["master_repl_offset"] = "1300";
  EXPECT_EQ(c.Kinds(), "");
  EXPECT_THAT(c.Open(Remedy::Kind::kFailover, {3}).unverified, ElementsAre(Claim::kSameKeyCount));
  c.SetKeys(2, 500);
  EXPECT_EQ(c.Kinds(), "copies_differ");
}

resp::Reply ListReply(const std::vector<std::string>& texts) {
  resp::Reply reply;
  for (const std::string& text : texts) reply.items.emplace_back().text = text;
  return reply;
}

TEST(CopiesTest, SecretsAreComparedButNotKept) {
  std::map<std::string, uint64_t> numbers;
  const auto number = [&](std::string_view secret) {
    return numbers.emplace(secret, numbers.size()).first->second;
  };
  const auto rules = [&](const std::string& text) {
    return ReadUsers(ListReply({"user a " + text}), number).value().at("a");
  };
  EXPECT_THAT(rules("on #abc +get"), Not(HasSubstr("abc")));
  EXPECT_EQ(rules("on #abc #def -@all +get +set"),
            rules("on sanitize-payload #def #abc -@all +set +get"));
  EXPECT_NE(rules("on #abc"), rules("on #def"));
  EXPECT_EQ(ReadUsers(ListReply({"user a on", "user gossamer-job-1-x off +@all"}), number)->size(),
            1U);
  EXPECT_EQ(ReadUsers(ListReply({"role a +get", "user a on role=a"}), number).value().size(), 2U);
  EXPECT_NE(rules("+@read -get"), rules("-get +@read"));
  for (const char* name :
       {"requirepass", "masterauth", "tls-key-file-pass", "ldap.bind_key", "hz"}) {
    const ServerFields config = ReadAllConfig(ListReply({name, "4711"}), number).value();
    EXPECT_EQ(config.at(name) == "4711", name == std::string("hz")) << name;
  }
}

}  // namespace

}  // namespace gossamer::sim::audit
