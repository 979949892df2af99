// How hosts, pods, the data size and scaling are read, written and refused.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/generate/scenario_text.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/load/node_list.h"
#include "sim/scenario/types/added_nodes.h"

namespace gossamer::sim {
namespace {

const std::string kThreeNodes = R"(cluster:
  start:
    cluster_nodes: |
      0123456789abcdef0123456789abcdef01234567 10.0.0.1:6379@16379 master - 0 0 1 connected 0-99
      1123456789abcdef0123456789abcdef01234567 10.0.0.1:6380@16380 master - 0 0 2 connected 100-16383
      2123456789abcdef0123456789abcdef01234567 10.0.1.1:6379@16379 slave 0123456789abcdef0123456789abcdef01234567 0 0 1 connected
)";

Scenario LoadOperations(const std::string& text) {
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario =
      LoadScenario("version: 1\nname: x\n" + text, "", &diagnostics);
  EXPECT_TRUE(scenario) << Render(diagnostics);
  return scenario.value_or(Scenario());
}

Scenario WrittenAndRead(const Scenario& scenario) {
  const std::string text = ScenarioText(scenario);
  return LoadOperations(text.substr(text.find("seed: ")));
}

TEST(LoadOperationsTest, FileDamageIsWrittenAsItIsRead) {
  const Scenario scenario = LoadOperations(R"(workload: {rate: 1}
timeline:
  - {at: 30s, fault: file-damage, target: {node: 0}, file: aof-base, damage: swap, copy_of: 1}
  - {at: 31s, for: 1s, fault: kill, target: {node: 0}, torn_write: true}
)");
  EXPECT_EQ(scenario.timeline.at(0).damage,
            (FileDamage{FileDamage::Kind::kSwap, FileDamage::Files::kAofBase}));
  EXPECT_TRUE(scenario.timeline.at(1).pod.torn_write);
  EXPECT_TRUE(WrittenAndRead(scenario) == scenario);
}

TEST(LoadOperationsTest, HostsAreCountedOrNamed) {
  EXPECT_EQ(LoadOperations("cluster: {hosts: 2}").hosts,
            (std::vector<HostSpec>{{"host-0", {}}, {"host-1", {}}}));
  const Scenario named = LoadOperations(
      "cluster: {hosts: [w1, w2]}\ntimeline: [{at: 30s, fault: partition, target: {host: w2}}]");
  EXPECT_EQ(named.timeline.at(0).text, "partition nodes on host w2 | all others");
  EXPECT_TRUE(WrittenAndRead(named) == named);
}

TEST(LoadOperationsTest, HostsOfALayoutListTheirNodes) {
  const Scenario s = LoadOperations(kThreeNodes + "  hosts: {w2: 10.0.1.0/24, w1: 10.0.0.1}");
  EXPECT_EQ(s.hosts, (std::vector<HostSpec>{{"w2", {2}}, {"w1", {0, 1}}}));
  EXPECT_EQ(WrittenAndRead(s).hosts, s.hosts);
  EXPECT_TRUE(LoadOperations(kThreeNodes).hosts.empty());
}

TEST(LoadOperationsTest, EveryKeyIsWrittenBack) {
  const Scenario s = LoadOperations(R"(network: {vanished_address: refuse}
cluster:
  nodes: [{target: {node: 3}, link_down_for: 5m}, {target: {node: 4}, never_synced: true}]
data: {size_per_shard: 4GB, save_speed: 1MB/s, load_speed: 2MB/s, transfer_speed: 1Gbit,
       migrate_speed: 3MB/s, backlog: 1MiB, output_buffer_limit: 0B,
       output_buffer_soft_limit: 1001B, output_buffer_soft_time: 5s}
timeline:
  - {at: 30s, action: rolling-restart, target: {all: true}, order: ordinal, down: 5s,
     failover_first: false, shutdown_on_sigterm: failover, address: reused, with_disk: false,
     rules: {base: valkey-9.1, bugs: vote-twice}}
  - {at: 31s, action: rolling-restart, target: {node: 0}, stop: kill, order: replicas-first,
     with_data: false, wait_for_sync: true}
  - {at: 32s, action: add-node, replicas: 2, every: 1s, times: 2}
  - {at: 40s, action: add-node, to_shard: 4}
  - {at: 41s, action: rebalance, mode: atomic}
  - {at: 42s, action: remove-node, target: {node: 12}}
  - {at: 43s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 6}, slots: 0}
)");
  EXPECT_TRUE(WrittenAndRead(s) == s) << ScenarioText(s);
  EXPECT_EQ(s.overrides.at(0).link_down_for, Seconds(300));
  EXPECT_EQ(s.overrides.at(1).link_down_for, kEndless);
  EXPECT_EQ(s.data, (DataSpec{4'000'000'000, 1'000'000, 2'000'000, 125'000'000, 3'000'000, 1 << 20,
                              0, 1001, Seconds(5)}));
  EXPECT_EQ(s.timeline.at(0).text,
            "rolling-restart nodes (by ordinal, no failover first, failover on SIGTERM, down for "
            "5s, reused address, rules valkey-9.1, without its disk)");
  EXPECT_EQ(s.timeline.at(2).text, "add-node (with 2 replicas)");
  std::vector<int64_t> shards;
  for (const AddedNode& node : AddedNodes(s)) shards.push_back(node.shard);
  EXPECT_THAT(shards, testing::ElementsAre(3, 3, 3, 4, 4, 4, 4));
  EXPECT_TRUE(ParseNodeList("12", s).ok());
  EXPECT_FALSE(ParseNodeList("13", s).ok());
}

TEST(LoadOperationsTest, EachMistakeGetsOneMessage) {
  const auto item = [](const std::string& keys) { return "timeline: [{at: 30s, " + keys + "}]"; };
  const std::pair<std::string, std::string_view> rows[] = {
      {"cluster: {hosts: 0}", "hosts 0 is out of range, expected 1 to 16384"},
      {"cluster: {hosts: [a, a]}", "host 'a' appears twice"},
      {"cluster: {hosts: 2, zones: [a, b, c]}", "fewer hosts than zones: 2 for 3"},
      {"cluster: {hosts: {a: 10.0.0.1}}", "applies only to the nodes of an existing cluster"},
      {kThreeNodes + "  hosts: 3", "does not say which node of your cluster is on which host"},
      {kThreeNodes + "  hosts: {a: 10.0.0.1}", "node 10.0.1.1:6379 is on no host"},
      {kThreeNodes + "  hosts: {a: '10.*', b: 10.0.1.1}", "is on host a and on host b"},
      {kThreeNodes + "  hosts: {a: '10.*', b: 10.9.9.9}", "no node is '10.9.9.9', of host b"},
      {kThreeNodes + "  hosts: {a: '10.*', b: []}", "host b has no node"},
      {kThreeNodes + "  hosts: {a: '10.*'}\n  zones: {x: 10.0.0.1, y: 10.0.1.1}",
       "host a is in zone x and in zone y"},
      {item("fault: kill, target: {host: a}"), "unknown host 'a'"},
      {item("fault: kill, target: {node: 0}, address: new"), "'address' of a fault needs 'for'"},
      {item("fault: kill, target: {node: 0}, rules: redis-7"), "'rules' of a fault needs 'for'"},
      {item(
           "action: rolling-restart, target: {node: 0}, stop: kill, shutdown_on_sigterm: failover"),
       "has no effect with stop: kill"},
      {item("fault: kill, target: {node: 0}, with_data: false"), "of a fault needs 'for'"},
      {item("action: restart, target: {node: 0}, with_data: true, with_disk: false"),
       "a node without its disk has no data"},
      {"workload: {rate: 1}\n" + item("action: restart, target: {node: 0}, with_data: false"),
       "its persistence decides"},
      {item("action: restart, target: {node: 0}, with_sync_conf: false"),
       "with_sync_conf needs a workload"},
      {"workload: {rate: 1}\n" + item("fault: kill, target: {node: 0}, with_sync_conf: false"),
       "'with_sync_conf' of a fault needs 'for'"},
      {"workload: {rate: 1}\n" +
           item("action: restart, target: {node: 0}, with_sync_conf: true, with_disk: false"),
       "a node without its disk has no sync.conf"},
      {"network: {dns_delay: 5s}", "dns_delay needs a workload"},
      {"data: {backlog: 1MB}", "data has no 'size_per_shard'"},
      {"data: {size_per_shard: 0B}", "'0B' is out of range, expected 1B to 10TB"},
      {"data: {size_per_shard: 1GB}\nworkload: {rate: 1}", "in scenarios without a workload"},
      {item("action: add-node, to_shard: 3"), "shard 3 does not exist: there are 3 shards"},
      {item("action: add-node, to_shard: 0, replicas: 1"), "'replicas' beside 'to_shard'"},
      {item("action: add-node}, {at: 31s, action: remove-node, target: {node: 7}"),
       "node 7 does not exist: there are 7 nodes"},
      {"cluster: {shards: 8192}\n" + item("action: add-node"), "grows to 16385 nodes"},
  };
  for (const auto& [text, message] : rows) {
    std::vector<Diagnostic> errors;
    EXPECT_FALSE(LoadScenario("version: 1\nname: x\n" + text, "", &errors)) << text;
    std::erase_if(errors, [](const Diagnostic& d) { return d.severity != Severity::kError; });
    ASSERT_EQ(errors.size(), 1u) << text << Render(errors);
    EXPECT_THAT(errors[0].message, testing::HasSubstr(std::string(message)));
  }
}

}  // namespace
}  // namespace gossamer::sim
