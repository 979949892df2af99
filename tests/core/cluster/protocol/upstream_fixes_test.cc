// The cluster features and fixes of Valkey 9.2, under its rules and ours. The numbers are those of
// pull requests in valkey-io/valkey.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "core/cluster/protocol/elections/election.h"
#include "core/cluster/settings/config_options.h"
#include "core/cluster/state/consistency.h"
#include "core/cluster/text/nodes_conf.h"
#include "tests/core/cluster/cluster_fixture.h"

namespace gossamer {
namespace {

// This node is a replica of "a"; "b" and "d" are the other primaries.
class Valkey92Test : public testing::TestWithParam<std::string_view> {
 protected:
  Valkey92Test() : c(GetParam()) {
    a = c.AddPrimary("a", {{0, 5000}}, 1);
    b = c.AddPrimary("b", {{5001, 10000}}, 2);
    d = c.AddPrimary("d", {{10001, 16000}}, 3);
    c.MakeMeReplicaOf(a);
    c.SettleHealth();
  }
  ~Valkey92Test() override { EXPECT_EQ(CheckConsistency(c.s()), ""); }

  void Configure(std::string_view name, std::string_view value) {
    ClusterOptions options = c.s().options;
    ASSERT_TRUE(ApplyOption(name, value, &options).ok());
    c.node().OnConfig(c.now(), options, &c.effects());
    c.EndBatch();
  }
  void FailMyPrimary() {
    c.Deliver(b, MessageType::kFail, [this](Message* m) { m->body = Fail{a}; });
    c.EndBatch();
  }
  void Announce(NodeKey from, Extensions x) {
    x.shard_id = c.facts(from).shard_id;
    c.Deliver(from, MessageType::kPing, [&](Message* m) {
      std::get<Heartbeat>(m->body).extensions = ExtensionsRef(new SharedExtensions(std::move(x)));
    });
  }
  static Extensions Priority(uint32_t priority) {
    Extensions x;
    x.replica_priority = priority;
    return x;
  }
  bool LastRequestForces() {
    const MessageRef request = c.SentTo(b, MessageType::kAuthRequest).back();
    return (request->header.mflags[0] & mflag::kForceAck) != 0;
  }
  std::string File() { return c.node().SerializeState(c.now()); }

  Cluster c;
  NodeKey a, b, d;
};

// 5446
TEST_P(Valkey92Test, OnlyANewFailForcesVotes) {
  FailMyPrimary();
  ASSERT_TRUE(c.HasEvent(EventType::kElectionStarted));
  EXPECT_TRUE(LastRequestForces());
  c.Advance(GetParam() == "gossamer" ? Seconds(2) : Seconds(31));
  c.s().data.data_fresh = c.now().mono;
  Turn t = c.turn();
  RestartElection(t);
  c.EndBatch();
  ASSERT_EQ(c.Events(EventType::kElectionStarted).size(), 2u);
  EXPECT_FALSE(LastRequestForces());
}

TEST_P(Valkey92Test, VotesAgainstAPrimaryThatIsGoneAreForcedForLonger) {
  FailMyPrimary();
  c.node().OnLinkDown(c.now(), c.out_link(a), LinkError::kRefused, &c.effects());
  c.Advance(Seconds(2));
  Turn t = c.turn();
  RestartElection(t);
  c.EndBatch();
  ASSERT_EQ(c.Events(EventType::kElectionStarted).size(), 2u);
  EXPECT_TRUE(LastRequestForces());
}

TEST_P(Valkey92Test, PriorityRanksAfterTheOffsetAndBeforeTheName) {
  const NodeKey later = c.AddReplica("z", a);
  EXPECT_EQ(ReplicaRank(c.s()), 0);
  Configure("cluster-replica-priority", "5");
  EXPECT_EQ(ReplicaRank(c.s()), 1);
  EXPECT_EQ(c.SentTo(later, MessageType::kPong).size(), 1u) << "the change is broadcast";
  Announce(later, Priority(6));
  EXPECT_EQ(ReplicaRank(c.s()), 0);
  c.peers().SetReplOffset(later, 101);
  EXPECT_EQ(ReplicaRank(c.s()), 1);
}

TEST_P(Valkey92Test, OnlyAPriorityThatIsSetIsSaved) {
  EXPECT_FALSE(File().contains("replica-priority"));
  Announce(b, Priority(7));
  EXPECT_TRUE(File().contains(",,replica-priority=7,tls-port=0,shard-id=b")) << File();
  EXPECT_EQ(ParseNodesConf(File())->nodes.at(1).address.replica_priority, 7u);
  Announce(b, Priority(0));
  EXPECT_FALSE(File().contains("replica-priority"));
}

TEST_P(Valkey92Test, IfEmptyHoldsBackOnlyAReplicaWithoutData) {
  Configure("cluster-replica-validity-factor", "0");
  Configure("cluster-replica-no-failover", "if-empty");
  EXPECT_FALSE(c.peers().Has(c.me(), flag::kNoFailover));
  const DataFacts with_data = std::exchange(c.s().data, {});
  FailMyPrimary();
  EXPECT_EQ(c.s().election.reason, CantFailover::kNoData);
  c.s().data = with_data;
  c.Run(Millis(100));
  EXPECT_TRUE(c.HasEvent(EventType::kElectionStarted));
}

// 3827
TEST_P(Valkey92Test, AllowingFailoverStartsTheElectionAtOnce) {
  Configure("cluster-replica-no-failover", "yes");
  FailMyPrimary();
  EXPECT_FALSE(c.HasEvent(EventType::kElectionStarted));
  Configure("cluster-replica-no-failover", "no");
  EXPECT_TRUE(c.HasEvent(EventType::kElectionStarted));
}

// 4533
TEST_P(Valkey92Test, AResetClearsMyPrimaryFail) {
  FailMyPrimary();
  ASSERT_TRUE(c.Command({"reset"}).ok());
  EXPECT_FALSE(c.peers().Has(c.me(), flag::kMyPrimaryFail));
}

// 4020
TEST_P(Valkey92Test, AReplicaTakesNoSlots) {
  EXPECT_FALSE(c.Command({"addslots", "16001"}).ok());
  c.s().data.has_keys = false;
  EXPECT_FALSE(c.Command({"flushslots"}).ok());
  EXPECT_EQ(c.s().slots.assigned(), 16001u);
  const bool may_unassign = c.s().rules.name == "gossamer";
  EXPECT_EQ(c.Command({"delslots", "1"}).ok(), may_unassign);
  EXPECT_EQ(c.Command({"delslotsrange", "2", "3"}).ok(), may_unassign);
  EXPECT_EQ(c.s().slots.assigned(), may_unassign ? 15998u : 16001u);
}

// 4092
TEST_P(Valkey92Test, OneBumpPassesEveryEpoch) {
  Cluster p(GetParam());
  const NodeKey dead = p.AddPrimary("x", {}, 5);
  p.SetEpochs(p.me(), 5);
  p.Command({"bumpepoch"});
  EXPECT_EQ(p.facts(p.me()).config_epoch.value, 6u);
  p.peers().EditFacts(dead, [](PeerFacts* facts) { facts->config_epoch = {999}; });
  p.Command({"bumpepoch"});
  EXPECT_EQ(p.facts(p.me()).config_epoch.value, 1000u);
}

// 4171
TEST_P(Valkey92Test, ALostPingIsRepeatedAlthoughThePeerIsHeard) {
  const LinkId link = c.out_link(b);
  c.peers().SetPingSent(b, c.ms());
  for (int second = 0; second < 16; ++second) {
    c.Deliver(b, MessageType::kPing);
    c.Run(Seconds(1));
  }
  EXPECT_FALSE(c.s().links.Contains(link));
}

// 5145 and 5134
TEST_P(Valkey92Test, OnlyKnownNodesIntroduceOthers) {
  const NodeKey rumour = c.Key("q");
  const auto gossip = [rumour](Message* m) {
    auto& heartbeat = std::get<Heartbeat>(m->body);
    heartbeat.gossip.push_back({rumour, flag::kPrimary | flag::kMyself, 0});
    heartbeat.endpoints.push_back({0, {IpText::From("10.9.9.9"), 7000, 0, 17000}});
  };
  c.DeliverOn(c.Accept(), c.Make(c.Key("s"), MessageType::kMeet, gossip));
  EXPECT_TRUE(c.HasEvent(EventType::kHandshakeStarted));
  EXPECT_FALSE(c.peers().Contains(rumour));
  c.Deliver(b, MessageType::kPing, gossip);
  ASSERT_TRUE(c.peers().Contains(rumour));
  EXPECT_TRUE(ParseNodesConf(File()).ok());
}

// 4675
TEST_P(Valkey92Test, ASenderCannotHaveItselfForgotten) {
  Extensions x;
  x.forgotten.push_back({NameOf("b"), 60});
  Announce(b, x);
  EXPECT_TRUE(c.peers().Contains(b));
  EXPECT_EQ(c.s().slots.owner(5001), b);
}

// 5137
TEST_P(Valkey92Test, NoAnnouncedTextBreaksTheFile) {
  Extensions x;
  x.hostname = x.human_nodename = x.client_ipv4 = x.availability_zone = "a\nb,c";
  Announce(b, x);
  EXPECT_TRUE(ParseNodesConf(File()).ok());
  x.client_ipv4 = x.client_ipv6 = "no-address";
  Announce(b, x);
  EXPECT_FALSE(File().contains("no-address")) << "Valkey would not start from that file";
}

// 5452 and 5556. Our rules keep the ring in the table, because its members repair it.
TEST_P(Valkey92Test, ARingOfOtherReplicasDoesNoHarm) {
  const NodeKey x = c.AddReplica("x", b);
  const NodeKey y = c.AddReplica("y", b);
  for (const auto& [node, primary] : {std::pair(x, y), std::pair(y, x)})
    c.Deliver(node, MessageType::kPing, [primary](Message* m) { m->header.replicaof = primary; });
  EXPECT_EQ(c.facts(y).replicaof, GetParam() == "gossamer" ? x : b);
  HostTables tables;
  Effects effects;
  ClusterNode restarted({}, RulesNamed(GetParam()), &tables, ParseNodesConf(File()).value(), 1, 0,
                        c.now(), &effects);
  restarted.Tick(c.now(), &effects);
  EXPECT_EQ(CheckConsistency(restarted.state()), "");
  effects.Clear();
}

INSTANTIATE_TEST_SUITE_P(Rules, Valkey92Test, testing::Values("valkey-9.2", "gossamer"));

TEST(NewerNodesConfTest, AnUnknownFieldBesideAShardIdIsSkipped) {
  const std::string id(40, 'a');
  const auto parse = [&id](const std::string& fields) {
    return ParseNodesConf(id + " 10.0.0.1:1@2,," + fields + " myself,master - 0 0 0 connected\n" +
                          "vars currentEpoch 0 lastVoteEpoch 0\n");
  };
  EXPECT_EQ(parse("rack=r1,shard-id=" + id).value(), parse("shard-id=" + id).value());
  EXPECT_FALSE(parse("shard-ie=" + id).ok());
  EXPECT_FALSE(parse("replica-priority=4294967296,shard-id=" + id).ok());
}

TEST(NewerOptionsTest, NoFailoverHasThreeValuesAndAnAddressNoPort) {
  ClusterOptions options;
  for (const std::string_view value : {"if-empty", "yes", "if-empty", "no"}) {
    EXPECT_TRUE(ApplyOption("cluster-replica-no-failover", value, &options).ok());
    EXPECT_EQ(OptionText("cluster-replica-no-failover", options), value);
    EXPECT_EQ(options.replica_no_failover, value == "yes");
  }
  EXPECT_FALSE(ApplyOption("cluster-announce-ip", "10.0.0.1:6379", &options).ok());
  EXPECT_TRUE(ApplyOption("cluster-announce-ip", "::ffff:10.0.0.1", &options).ok());
}

}  // namespace
}  // namespace gossamer
