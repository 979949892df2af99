#include "sim/scenario/layout/zones.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/scenario/layout/layout.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

std::string Id(int n) { return std::string(39, 'a') + static_cast<char>('a' + n); }

// Three shards of two: a primary and the replica of another in each of three networks.
std::string Reply(const std::string& network = "10.1.", const std::string& zone = "") {
  std::string text;
  for (int i = 0; i < 6; ++i) {
    const int place = i < 3 ? i : (i + 1) % 3;
    text += Id(i) + " " + network + std::to_string(place) + "." + std::to_string(i + 1) +
            ":6379@16379,db-" + std::to_string(i) + ".example" +
            (zone.empty() ? "" : ",availability-zone=" + zone + std::to_string(place));
    text += i < 3 ? " master - 0 0 " + std::to_string(i + 1) + " connected " +
                        std::to_string(i * 5000) + "-" + std::to_string(i * 5000 + 4999) + "\n"
                  : " slave " + Id(i - 3) + " 0 0 1 connected\n";
  }
  return text;
}

NodesConf Layout(const std::string& text) { return *ParseLayout(text, "reply"); }

TEST(ZonesTest, AreToldByRangesPatternsAndLists) {
  NodesConf layout = Layout(Reply());
  EXPECT_EQ(
      AssignZones(
          {{"x", {"10.1.0.0/24"}}, {"y", {"10.1.1.*"}}, {"z", {"10.1.2.3:6379", "db-4.example"}}},
          &layout),
      "");
  std::vector<std::string> zones;
  for (const NodesConfNode& node : layout.nodes) zones.push_back(node.address.availability_zone);
  EXPECT_EQ(zones, (std::vector<std::string>{"x", "y", "z", "y", "z", "x"}));
  EXPECT_EQ(AssignZones({{"x", {"10.1.0.0/16"}}, {"y", {"10.1.0.1"}}}, &layout),
            "node 10.1.0.1:6379 is in zone x and in zone y");
  EXPECT_EQ(AssignZones({{"x", {"10.1.0.0/23"}}}, &layout), "node 10.1.2.3:6379 is in no zone");
  EXPECT_EQ(AssignZones({{"x", {"10.2.0.0/16"}}}, &layout), "no node is '10.2.0.0/16', of zone x");
}

TEST(ZonesTest, ANamedNodeMayHaveLostItsAddress) {
  NodesConf layout = Layout(Reply());
  NodesConfNode& ghost = layout.nodes.back();
  ghost.flags |= flag::kNoAddr;
  ASSERT_FALSE(Runs(ghost));
  EXPECT_EQ(AssignZones({{"x", {"10.1.0.0/16"}}, {"y", {ghost.name.str()}}}, &layout), "");
}

TEST(ZonesTest, AddressesTellZonesOverWhichShardsAreSpread) {
  EXPECT_EQ(ZonesText(ZonesByAddress(Layout(Reply()))),
            "{a: 10.1.0.0/24, b: 10.1.1.0/24, c: 10.1.2.0/24}");
  std::string one_network;
  for (int i = 0; i < 2; ++i) {
    one_network += Id(i) + " 10.1.0." + std::to_string(i + 1) + ":6379@16379 " +
                   (i == 0 ? "master -" : "slave " + Id(0)) + " 0 0 1 connected\n";
  }
  EXPECT_TRUE(ZonesByAddress(Layout(one_network)).empty());
}

std::string Load(const std::string& cluster, const std::string& reply, Scenario* scenario) {
  std::string text = "version: 1\nname: x\ncluster:\n" + cluster + "  start: {nodes_conf: n}\n";
  std::vector<Diagnostic> all;
  const auto loaded = LoadScenario(text, "x.yaml", &all, [&](const std::string&) { return reply; });
  if (loaded) *scenario = *loaded;
  return loaded ? "" : Render(all);
}

TEST(ZonesTest, OfYourOwnClusterAreNeverMadeUp) {
  Scenario scenario;
  const std::string invented = Load("  zones: [a, b, c]\n", Reply(), &scenario);
  EXPECT_NE(invented.find("do not say which node of your cluster"), std::string::npos) << invented;
  EXPECT_EQ(invented.find("10.1.1.0/24"), std::string::npos) << invented;
  EXPECT_EQ(Load("", Reply(), &scenario), "");
  EXPECT_TRUE(scenario.zones.empty());
  EXPECT_EQ(Load("  zones: {w: 10.1.0.0/24, e: [10.1.1.0/24, 10.1.2.0/24]}\n", Reply(), &scenario),
            "");
  EXPECT_EQ(scenario.zones, (std::vector<std::string>{"e", "w"}));
  EXPECT_EQ(scenario.layout->nodes[0].address.availability_zone, "w");
}

TEST(ZonesTest, AnnouncedOnesAreTaken) {
  Scenario scenario;
  EXPECT_EQ(Load("", Reply("10.1.", "az"), &scenario), "");
  EXPECT_EQ(scenario.zones, (std::vector<std::string>{"az0", "az1", "az2"}));
  EXPECT_EQ(Load("  zones: [az1, az0]\n", Reply("10.1.", "az"), &scenario), "");
  EXPECT_NE(Load("  zones: [az7]\n", Reply("10.1.", "az"), &scenario).find("no node announces"),
            std::string::npos);
}

}  // namespace
}  // namespace gossamer::sim
