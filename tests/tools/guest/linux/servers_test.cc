// Clusters of real servers as guests: Debian's redis-server, gossamer-server, and the program in
// GOSSAMER_VALKEY if that is set.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/node/resp_client.h"
#include "tests/tools/guest/linux/test_world.h"
#include "tools/guest/linux/probe.h"

namespace gossamer::guest {
namespace {

using ::testing::HasSubstr;
using ::testing::Optional;
using ::testing::StartsWith;

constexpr uint32_t kShards = 3;
constexpr uint32_t kNodes = 6;
constexpr char kConfig[] =
    "bind 0.0.0.0\nprotected-mode no\ncluster-enabled yes\ncluster-node-timeout 2000\n"
    "appendonly yes\nappendfsync always\nrepl-diskless-sync-delay 0\n";

class Cluster {
 public:
  Cluster(std::string program, uint64_t seed) : world(kNodes, seed), program_(std::move(program)) {
    for (uint32_t i = 0; i < kNodes; ++i) Start(i);
    world.RunFor(Seconds(1));
    for (uint32_t i = 0; i < kShards; ++i) {
      Ask(i, {"CLUSTER", "ADDSLOTSRANGE", std::to_string(kSlots * i / kShards),
              std::to_string(kSlots * (i + 1) / kShards - 1)});
    }
    for (uint32_t i = 1; i < kNodes; ++i) Ask(i, {"CLUSTER", "MEET", "10.0.0.1", "6379"});
    world.RunFor(Seconds(5));
    for (uint32_t i = kShards; i < kNodes; ++i) {
      Ask(i, {"CLUSTER", "REPLICATE", Ask(i - kShards, {"CLUSTER", "MYID"})});
    }
    world.RunFor(Seconds(5));
  }

  void Start(uint32_t node) {
    world.machines[node].disk().Install("/data/server.conf", kConfig);
    world.Start(node, program_, {"./server.conf"});
  }

  // Returns the text or the number of the reply, or why there is none.
  std::string Ask(uint32_t node, const std::vector<std::string>& arguments) {
    sim::RespClient client(world.streams().Connect(sim::kNoServer, node, {.own = 1, .peer = 6379}),
                           &world.scheduler());
    std::string text = "no reply";
    client.Send(std::vector<std::string_view>(arguments.begin(), arguments.end()),
                [&text](const resp::Reply* reply) {
                  if (reply == nullptr) return;
                  const bool is_number = reply->kind == resp::Reply::Kind::kInteger;
                  text = is_number ? std::to_string(reply->integer) : reply->text;
                });
    world.RunFor(Millis(100));
    const TestWorld::Node& state = world.nodes[node];
    return text == "no reply" ? absl::StrCat(state.failure.value_or(Failure{}).text, state.log)
                              : text;
  }

  TestWorld world;

 private:
  const std::string program_;
};

// The key "b" is in the first shard. Returns the digest.
uint64_t RunFailover(const std::string& program, uint64_t seed) {
  Cluster cluster(program, seed);
  TestWorld& world = cluster.world;
  EXPECT_EQ(cluster.Ask(0, {"EVAL", "return redis.call('INCR', KEYS[1])", "1", "b"}), "1");
  world.machines[0].Kill();
  world.RunFor(Seconds(8));
  EXPECT_EQ(cluster.Ask(3, {"INCR", "b"}), "2");
  cluster.Start(0);
  world.RunFor(Seconds(5));
  EXPECT_THAT(cluster.Ask(0, {"INFO", "replication"}), HasSubstr("master_link_status:up"));

  EXPECT_THAT(cluster.Ask(3, {"BGREWRITEAOF"}), StartsWith("Background append only"));
  world.RunFor(Seconds(1));
  EXPECT_EQ(cluster.Ask(3, {"INCR", "b"}), "3");
  for (Machine& machine : world.machines) machine.LosePower();
  for (uint32_t i = 0; i < kNodes; ++i) cluster.Start(i);
  world.RunFor(Seconds(8));
  EXPECT_EQ(cluster.Ask(3, {"GET", "b"}), "3");

  if (world.machines[4].running()) world.machines[4].Signal(SIGTERM);
  world.RunFor(Seconds(2));
  EXPECT_THAT(world.nodes[4].wait_status, Optional(0));
  for (const TestWorld::Node& node : world.nodes)
    EXPECT_EQ(node.failure.value_or(Failure{}).text, "");
  return world.digest;
}

std::vector<std::string> Programs() {
  std::vector<std::string> programs = {"/usr/bin/redis-server", GOSSAMER_SERVER};
  if (const char* valkey = std::getenv("GOSSAMER_VALKEY")) programs.emplace_back(valkey);
  return programs;
}

class ServersTest : public testing::TestWithParam<std::string> {};

TEST_P(ServersTest, AClusterSurvivesAKillAndAPowerLossTheSameWayTwice) {
  const uint64_t digest = RunFailover(GetParam(), 1);
  EXPECT_EQ(RunFailover(GetParam(), 1), digest);
  EXPECT_NE(RunFailover(GetParam(), 2), digest);
}

TEST_P(ServersTest, AProbeGetsRepliesAndChangesNothing) {
  Cluster probed(GetParam(), 1);
  Cluster untouched(GetParam(), 1);
  for (Cluster* cluster : {&probed, &untouched}) EXPECT_EQ(cluster->Ask(0, {"INCR", "b"}), "1");
  for (int i = 0; i < 20; ++i) {
    const ProbeResult probe =
        Probe(probed.world.machines[0], 6379,
              {{"GET", "b"}, {"CLUSTER", "INFO"}, {"CLIENT", "PAUSE", "9999"}});
    ASSERT_EQ(probe.replies.size(), 3U);
    EXPECT_EQ(probe.replies[0].text, "1");
    EXPECT_THAT(probe.replies[1].text, HasSubstr("cluster_known_nodes:6"));
    for (Cluster* cluster : {&probed, &untouched}) cluster->world.RunFor(Millis(70));
  }
  for (Cluster* cluster : {&probed, &untouched}) EXPECT_EQ(cluster->Ask(0, {"INCR", "b"}), "2");
  EXPECT_EQ(probed.world.digest, untouched.world.digest);
}

INSTANTIATE_TEST_SUITE_P(Programs, ServersTest, testing::ValuesIn(Programs()));

}  // namespace
}  // namespace gossamer::guest
