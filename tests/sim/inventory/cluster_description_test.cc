#include "sim/inventory/describe/cluster_description.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/inventory/describe/cluster_address.h"
#include "sim/inventory/describe/shard_spread.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

class ClusterDescriptionTest : public ::testing::Test {
 protected:
  ClusterDescriptionTest() {
    sources_.name = "nodes.txt";
    SetNodes("10.1.0.3:6379@16379 slave");
  }

  static std::string Id(char c) { return std::string(40, c); }

  // Node 2 is a replica of node 0, with this address and these flags.
  void SetNodes(const std::string& replica) {
    sources_.nodes = Id('a') + " 10.1.0.1:6379@16379 myself,master - 0 0 1 connected 0-8191\n" +
                     Id('b') + " 10.1.0.2:6379@16379 master - 0 0 2 connected 8192-16383\n" +
                     Id('c') + " " + replica + " " + Id('a') + " 0 0 1 connected\n";
  }

  std::string AddList(const std::string& text) {
    if (!sources_.kubernetes) sources_.kubernetes.emplace();
    return ReadKubernetesList(text, &*sources_.kubernetes);
  }

  Scenario Load() {
    const Parsed<ClusterDescription> described = DescribeCluster(sources_);
    EXPECT_TRUE(described.ok()) << described.error().message;
    if (!described.ok()) return {};
    description_ = described.value();
    description_.scenario.name = "test";
    description_.scenario.cluster_only = true;
    const Parsed<NewScenarioText> made = WriteNewScenario(description_.scenario);
    EXPECT_TRUE(made.ok()) << made.error().message;
    if (!made.ok()) return {};
    std::vector<Diagnostic> all;
    const auto scenario = LoadScenario(made.value().text, "", &all);
    EXPECT_TRUE(scenario) << Render(all) << made.value().text;
    return scenario.value_or(Scenario());
  }

  void ExpectAssumed(const std::string& part) {
    EXPECT_THAT(description_.assumptions, ::testing::Contains(::testing::HasSubstr(part)));
  }

  const std::string table_ =
      "NAME      READY   STATUS      RESTARTS     IP         NODE     NOMINATED NODE   ZONE\r\n"
      "pod/v-0   1/1     Running     3 (5d ago)   10.1.0.1   w1       <none>\r\n"
      "pod/v-1   1/1     Running     0            10.1.0.2   w2       <none>\r\n"
      "pod/v-2   1/1     Running     0            10.1.0.3   w1       <none>\r\n"
      "pod/job   0/1     Completed   0            10.1.0.3   w2       <none>\r\n"
      "pod/new   0/1     Pending     0            <none>     <none>   <none>\r\n\r\n"
      "NAME      ROLES    ZONE   LABELS\r\n"
      "node/w1   <none>   east   a=b\r\n"
      "node/w2   <none>          a=b,failure-domain.beta.kubernetes.io/zone=west\r\n";
  const std::vector<HostSpec> two_hosts_ = {{"w1", {0, 2}}, {"w2", {1}}};
  ClusterSources sources_;
  ClusterDescription description_;
};

TEST_F(ClusterDescriptionTest, AFileAloneListsItsAssumptions) {
  sources_.default_rules = "valkey-9.1";
  const Scenario scenario = Load();
  EXPECT_EQ(scenario.rules, "valkey-9.1");
  EXPECT_TRUE(scenario.hosts.empty() && scenario.zones.empty() && scenario.timeline.empty());
  for (const char* part : {"valkey-9.1", "15s", "--persistence", "--data-size", "--zones"}) {
    ExpectAssumed(part);
  }
}

TEST_F(ClusterDescriptionTest, NodesThatDifferGetOverrides) {
  const ServerFields info = {
      {"valkey_version", "8.1.3"}, {"used_memory_dataset", "2040000"}, {"db0", "keys=5"}};
  const ServerFields config = {{"cluster-node-timeout", "5000"},
                               {"save", "60 1"},
                               {"client-output-buffer-limit", "normal 0 0 0 slave 900 800 7"}};
  sources_.reports[Id('a')] = {"", info, config, 1000};
  sources_.reports[Id('b')] = {"", info, config, 3000};
  sources_.reports[Id('c')] = {
      "", {{"redis_version", "7.0.15"}}, {{"cluster-node-timeout", "900"}, {"save", ""}}, {}};
  const Scenario scenario = Load();
  EXPECT_EQ(description_.server, "Redis 7.0.15 (1 node), Valkey 8.1.3 (2 nodes)");
  EXPECT_EQ(scenario.rules, "valkey-8.1");
  EXPECT_EQ(scenario.config.at("cluster-node-timeout"), "5000");
  ASSERT_EQ(scenario.overrides.size(), 1u);
  EXPECT_EQ(scenario.overrides[0].target.nodes, std::vector<int64_t>{2});
  EXPECT_EQ(scenario.overrides[0].rules, "redis-7");
  EXPECT_EQ(scenario.overrides[0].config.at("cluster-node-timeout"), "900");
  EXPECT_EQ(description_.without_persistence, std::vector<int64_t>{2});
  ASSERT_TRUE(scenario.data);
  EXPECT_EQ(scenario.data->shard_bytes, 2'000'000u);
  EXPECT_EQ(scenario.data->hard_limit_bytes, 900u);
  EXPECT_EQ(scenario.replication.write_bytes_per_s, 3000u);
  sources_.rules = "valkey-9.0";
  sources_.config = {{"cluster-node-timeout", "2000"}};
  EXPECT_TRUE(Load().overrides.empty());
}

TEST_F(ClusterDescriptionTest, ANewerServersPreferencesAreRead) {
  const ServerFields config = {{"cluster-replica-no-failover", "if-empty"},
                               {"cluster-replica-priority", "0"}};
  for (const char id : {'a', 'b', 'c'})
    sources_.reports[Id(id)] = {"", {{"valkey_version", "9.4.0"}}, config, {}};
  sources_.reports[Id('c')].config["cluster-replica-priority"] = "7";
  const Scenario scenario = Load();
  EXPECT_EQ(scenario.rules, "valkey-9.2");
  ExpectAssumed("Valkey 9.4.0 has no rule set");
  EXPECT_EQ(scenario.config.at("cluster-replica-no-failover"), "if-empty");
  ASSERT_EQ(scenario.overrides.size(), 1u);
  EXPECT_EQ(scenario.overrides[0].config.at("cluster-replica-priority"), "7");
}

TEST_F(ClusterDescriptionTest, ZonesFromTheClusterBecomeDistinctValidNames) {
  sources_.shard_zones = {{Id('a'), "a\x1b"}, {Id('b'), "a\n"}, {Id('c'), "a_"}};
  EXPECT_EQ(Load().zones, (std::vector<std::string>{"a_", "a_-2", "a_-3"}));
  sources_.shard_zones.erase(Id('c'));
  EXPECT_TRUE(Load().zones.empty());
  ExpectAssumed("10.1.0.3:6379 is unknown");
}

TEST_F(ClusterDescriptionTest, ASharedAddressIsAHostUnlessZonesContradict) {
  SetNodes("10.1.0.1:6380@16380 slave");
  EXPECT_EQ(Load().hosts, (std::vector<HostSpec>{{"10.1.0.1", {0, 2}}, {"10.1.0.2", {1}}}));
  sources_.zones = {{"a", {"aaaa", "bbbb"}}, {"b", {"cccc"}}};
  EXPECT_TRUE(Load().hosts.empty());
  ExpectAssumed("in different zones");
  sources_.zones.clear();
  sources_.own_ip = "fd00::1";
  SetNodes("fd00::1:6380@16380 slave");
  EXPECT_EQ(Load().hosts, (std::vector<HostSpec>{{"10.1.0.2", {1}}, {"ipv6-fd00--1", {0, 2}}}));
}

TEST_F(ClusterDescriptionTest, KubernetesTables) {
  ASSERT_EQ(AddList("\xef\xbb\xbf" + table_), "");
  const Scenario scenario = Load();
  EXPECT_EQ(scenario.hosts, two_hosts_);
  EXPECT_EQ(scenario.zones, (std::vector<std::string>{"east", "west"}));
  ASSERT_EQ(ConcentratedShards(scenario).size(), 2u);
  EXPECT_THAT(ConcentratedShards(scenario)[0],
              ::testing::HasSubstr("10.1.0.1:6379, 10.1.0.3:6379 in zone east"));
  sources_.zones = {{"x", {"w1"}}, {"y", {"w2"}}};
  EXPECT_EQ(Load().zones, (std::vector<std::string>{"x", "y"}));
}

TEST_F(ClusterDescriptionTest, KubernetesJsonByPodAddressNodeAddressAndName) {
  SetNodes("10.9.9.9:6379@16379,v-2.valkey.prod.svc slave");
  ASSERT_EQ(AddList(R"({"kind": "List", "items": [
    {"kind": "Pod", "spec": {"nodeName": "w1"},
     "status": {"podIP": "fd00::1", "podIPs": [{"ip": "fd00::1"}, {"ip": "10.1.0.1"}]}},
    {"kind": "Pod", "metadata": {"name": "v-2", "namespace": "prod"}, "spec": {"nodeName": "w1"}},
    {"kind": "Pod", "metadata": {"name": "v-2", "namespace": "test"}, "spec": {"nodeName": "w2"}},
    {"kind": "Node", "metadata": {"name": "w2"}, "status": {"addresses": [{"address": "10.1.0.2"}]}}
  ]})"),
            "");
  EXPECT_EQ(Load().hosts, two_hosts_);
  ExpectAssumed("no zone labels");
}

TEST_F(ClusterDescriptionTest, OnlyAFailedNodeMayLackAPod) {
  ASSERT_EQ(AddList(table_), "");
  SetNodes("10.9.9.9:6379@16379 slave");
  const Parsed<ClusterDescription> described = DescribeCluster(sources_);
  ASSERT_FALSE(described.ok());
  EXPECT_EQ(described.error().message,
            "--kubernetes: no running pod has the address of 10.9.9.9:6379");
  SetNodes("10.9.9.9:6379@16379 slave,fail");
  EXPECT_EQ(Load().node_count(), 2);
  ExpectAssumed("stay down: 10.9.9.9:6379");
}

TEST_F(ClusterDescriptionTest, WrongKubernetesFiles) {
  EXPECT_THAT(AddList("NAME   READY   STATUS   RESTARTS\n"), ::testing::HasSubstr("add -o wide"));
  EXPECT_THAT(AddList("apiVersion: v1\n"), ::testing::HasSubstr("YAML"));
  EXPECT_THAT(AddList("{\"items\": ["), ::testing::HasSubstr("complete JSON"));
  EXPECT_THAT(AddList("{\"items\": [1]}"), ::testing::HasSubstr("no running pod"));
}

TEST(ClusterAddressTest, TakesABusPortAndNamesAList) {
  const Parsed<ClusterAddress> address = ParseClusterAddress("10.0.0.1:7000@17000");
  ASSERT_TRUE(address.ok());
  EXPECT_EQ(HostAndPort(address.value().host, address.value().port), "10.0.0.1:7000");
  EXPECT_EQ(ParseClusterAddress("a:1,b:2").error().message,
            "this is a list, but one node is enough");
}

TEST(ClusterAddressTest, UrisAndTheirPasswords) {
  const Parsed<ClusterAddress> address = ParseClusterAddress("rediss://ops:p%40s/s@[fd00::1]/0");
  ASSERT_TRUE(address.ok());
  EXPECT_EQ(HostAndPort(address.value().host, address.value().port), "[fd00::1]:6379");
  EXPECT_TRUE(address.value().tls);
  EXPECT_EQ(address.value().user, "ops");
  EXPECT_EQ(address.value().password, "p@s/s");
  for (const char* wrong : {"u:secret@h:1", "http://secret@h", "redis://h?password=secret",
                            "redis://:secret%@h", "redis://secret@h:0"}) {
    EXPECT_FALSE(ParseClusterAddress(wrong).ok()) << wrong;
    EXPECT_EQ(WithoutCredentials(wrong).find("secret"), std::string::npos) << wrong;
  }
}

}  // namespace
}  // namespace gossamer::sim
