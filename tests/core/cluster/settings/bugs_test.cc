// Bugs: the table, and what those do that no scenario shows. Every other one makes a file of
// scenarios/ fail (tests/scenarios), or is in the data plane (tests/sim/node/planted_bugs_test.cc).
#include "core/cluster/settings/bugs.h"

#include <gtest/gtest.h>

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/grants.h"
#include "core/cluster/settings/rules.h"
#include "tests/core/cluster/cluster_fixture.h"

namespace gossamer {
namespace {

ClusterSetup With(Bug bug) {
  ClusterSetup setup;
  Plant(bug, &setup.rules);
  return setup;
}

TEST(BugsTest, EachHasANameOfItsOwnAndSaysWhatGoesWrong) {
  std::set<std::string_view> names;
  for (size_t i = 0; i < kCount<Bug>; ++i) {
    const Bug bug = static_cast<Bug>(i);
    const BugInfo& info = InfoOf(bug);
    EXPECT_TRUE(names.insert(info.name).second) << info.name;
    EXPECT_EQ(FindBug(info.name), bug);
    EXPECT_FALSE(info.about.empty()) << info.name;
    EXPECT_FALSE(info.source.empty()) << info.name;
    EXPECT_EQ(BugNames()[i], info.name);
  }
  EXPECT_FALSE(FindBug("R-7396").has_value());
  EXPECT_FALSE(FindBug("").has_value());
}

TEST(BugsTest, NobodyHasAnyUntilItIsPlantedButRedisItsOwn) {
  for (const std::string_view name : RuleNames()) {
    for (size_t i = 0; i < kCount<Bug>; ++i) {
      const Bug bug = static_cast<Bug>(i);
      Rules rules = RulesNamed(name);
      const bool released = InfoOf(bug).name[0] == 'R' || InfoOf(bug).name[0] == 'V';
      EXPECT_TRUE(!rules.bugs.Has(bug) || (name.starts_with("redis") && released))
          << InfoOf(bug).name;
      const Bug next = static_cast<Bug>((i + 1) % kCount<Bug>);
      const bool had_next = rules.bugs.Has(next);
      Plant(bug, &rules);
      EXPECT_TRUE(rules.bugs.Has(bug));
      EXPECT_EQ(rules.bugs.Has(next), had_next);
    }
  }
}

TEST(BugsTest, V2512SuspectsGetFreshPongTimes) {
  for (const bool planted : {false, true}) {
    Cluster c(planted ? With(Bug::kGossipRefreshesSuspects) : ClusterSetup{});
    const NodeKey a = c.AddPrimary("a", {{0, 9}});
    const NodeKey b = c.AddPrimary("b", {{10, 19}});
    c.peers().SetPong(b, c.ms() - 5000);
    c.peers().SetFlags(b, flag::kFail);
    c.Deliver(a, MessageType::kPing, [&](Message* m) {
      const auto a_second_ago = static_cast<uint32_t>(c.now().wall.us / 1000000 - 1);
      std::get<Heartbeat>(m->body).gossip.push_back({b, flag::kPrimary, a_second_ago});
    });
    EXPECT_EQ(c.peers().pong_ms(b), c.ms() - (planted ? 1000 : 5000));
  }
}

TEST(BugsTest, V2811BelievesWhatIsOlderThanItsSender) {
  for (const bool planted : {false, true}) {
    Cluster c(planted ? With(Bug::kOldClaimBelieved) : ClusterSetup{});
    // b took over from a; what it says comes from before.
    const NodeKey a = c.AddPrimary("a", {}, 10);
    const NodeKey b = c.AddPrimary("b", {{0, 9}}, 11);
    const ShardId shard = c.facts(a).shard_id;
    c.peers().EditFacts(b, [&](PeerFacts* facts) { facts->shard_id = shard; });
    c.Deliver(b, MessageType::kPing, [&](Message* m) {
      m->header.replicaof = a;
      m->header.config_epoch = {10};
    });
    EXPECT_EQ(c.peers().IsReplica(b), planted);
  }
}

// A node says where it is, and where it was reached is known, too.
TEST(BugsTest, ANodeThatMovedGetsAnotherAddress) {
  const auto address_with = [](std::optional<Bug> bug) {
    Cluster c(bug ? With(*bug) : ClusterSetup{});
    const NodeKey a = c.AddPrimary("a", {{0, 9}});
    const MessageRef ping =
        c.Make(a, MessageType::kPing, [](Message* m) { m->header.ip = IpText::From("192.0.2.9"); });
    LinkPeer peer;
    peer.local_ip = IpText::From("192.0.2.1");
    c.node().OnMessage(c.now(), c.in_link(a), peer, ping, &c.effects());
    return std::string(c.facts(a).address.endpoint.ip.view());
  };
  EXPECT_EQ(address_with(std::nullopt), "192.0.2.9");
  EXPECT_EQ(address_with(Bug::kOwnAddressGiven), "192.0.2.1");
  EXPECT_EQ(address_with(Bug::kAddressUnreadable), "?");
}

TEST(BugsTest, OldWordsCountWhereTheyArePlanted) {
  for (const bool planted : {false, true}) {
    Cluster c(planted ? With(Bug::kOldWordsCount) : ClusterSetup{});
    c.GiveSlots(c.me(), {{0, 9}});
    const NodeKey a = c.AddPrimary("a", {{10, 19}});
    const NodeKey b = c.AddPrimary("b", {{20, 29}});
    c.peers().SetFlags(a, flag::kPfail);
    c.s().next_cron = c.ms() - 60'000;
    Turn t = c.turn();
    ReportFailing(t, a, b);
    EXPECT_EQ(c.peers().Has(a, flag::kFail), planted);
  }
}

TEST(BugsTest, AVoterMeasuresAGrantByItsOwnTimeout) {
  for (const bool planted : {false, true}) {
    Cluster c(planted ? With(Bug::kGrantsByOwnTimeout) : ClusterSetup{});
    const NodeKey a = c.AddPrimary("a", {{10, 19}});
    const MessageRef ping =
        c.Make(a, MessageType::kPing, [](Message* m) { m->header.lease_ms = 60'000; });
    Turn t = c.turn();
    ASSERT_TRUE(GrantLease(t, a, ping->header));
    EXPECT_EQ(GrantLeftMs(t, a, 0), planted ? c.s().timeout_ms() : 60'000);
  }
}

TEST(BugsTest, V2989KeepsTheShardOfAReplicaThatWasReset) {
  for (const bool planted : {false, true}) {
    Cluster c(planted ? With(Bug::kSoftResetKeepsShard) : ClusterSetup{});
    const NodeKey a = c.AddPrimary("a", {{0, 16383}});
    c.MakeMeReplicaOf(a);
    const ShardId before = c.facts(c.me()).shard_id;
    EXPECT_TRUE(c.Command({"RESET", "SOFT"}).ok());
    EXPECT_EQ(c.facts(c.me()).shard_id == before, planted);
  }
}

TEST(BugsTest, V4533TheFlagOutlivesTheFailure) {
  for (const bool planted : {false, true}) {
    Cluster c(planted ? With(Bug::kPrimaryFailOutlivesFailure) : ClusterSetup{});
    const NodeKey a = c.AddPrimary("a", {{0, 8191}}, 1);
    const NodeKey b = c.AddPrimary("b", {{8192, 16383}}, 2);
    c.MakeMeReplicaOf(a);
    c.Deliver(b, MessageType::kFail, [&](Message* m) { m->body = Fail{a}; });
    ASSERT_TRUE(c.peers().Has(c.me(), flag::kMyPrimaryFail));
    c.Advance(Seconds(31));
    c.Deliver(a, MessageType::kPong);
    EXPECT_FALSE(c.peers().Has(a, flag::kFail));
    EXPECT_EQ(c.peers().Has(c.me(), flag::kMyPrimaryFail), planted);
  }
}

}  // namespace
}  // namespace gossamer
