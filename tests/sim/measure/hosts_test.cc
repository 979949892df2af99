#include <string>
#include <vector>

#include "sim/report/common/step_text.h"
#include "tests/sim/measure/finished_run.h"

namespace gossamer::sim {
namespace {

using testing::ElementsAre;

std::vector<std::string> HostsOf(const std::string& cluster, uint32_t nodes) {
  const FinishedRun run("duration: 1s\ncluster: " + cluster);
  std::vector<std::string> hosts;
  for (uint32_t i = 0; i < nodes; ++i) hosts.push_back(run.info(i).host);
  return hosts;
}

TEST(HostsTest, TheNodesOfAShardAreApartAndTheLoadsEven) {
  EXPECT_THAT(HostsOf("{hosts: [a, b, c]}", 6), ElementsAre("a", "b", "c", "b", "c", "a"));
  EXPECT_THAT(HostsOf("{hosts: [a, b, c, d, e, f]}", 6), ElementsAre("a", "b", "c", "d", "e", "f"));
  EXPECT_THAT(HostsOf("{shards: 1}", 2), ElementsAre("", ""));
}

TEST(HostsTest, AHostLiesInOneZone) {
  // The nodes are in the zones x, y, x, y, x, y.
  EXPECT_THAT(HostsOf("{zones: [x, y], hosts: [x1, y1, x2]}", 6),
              ElementsAre("x1", "y1", "x2", "y1", "x2", "y1"));
}

TEST(HostsTest, ALostHostTakesItsNodes) {
  const FinishedRun run(R"(cluster: {hosts: [a, b, c], config: {cluster-node-timeout: 1s}}
duration: 15s
timeline: [{at: 5s, fault: host-loss, target: {host: b}}])");
  EXPECT_TRUE(run.Passes());
  EXPECT_THAT(run.report.steps.at(0).nodes, ElementsAre(NodeIndex{1}, NodeIndex{3}));
  EXPECT_THAT(NodesOf(run.promotions), ElementsAre(4));
  EXPECT_EQ(StepLabel(run.report, run.report.history.steps.at(0)), "Host b lost");
}

TEST(HostsTest, AHostOfALayoutTakesTheNodesThatItLists) {
  const FinishedRun run(R"(cluster:
  config: {cluster-node-timeout: 1s}
  hosts: {w1: [10.0.0.1:6379, 10.0.0.5:6379], w2: [10.0.0.2:6379, 10.0.0.4:6379], w3: 10.0.0.3}
  start:
    cluster_nodes: |
      0123456789abcdef0123456789abcdef01234567 10.0.0.4:6379@16379 slave 1123456789abcdef0123456789abcdef01234567 0 0 1 connected
      1123456789abcdef0123456789abcdef01234567 10.0.0.1:6379@16379 master - 0 0 1 connected 0-99
      2123456789abcdef0123456789abcdef01234567 10.0.0.5:6379@16379 slave 3123456789abcdef0123456789abcdef01234567 0 0 2 connected
      3123456789abcdef0123456789abcdef01234567 10.0.0.2:6379@16379 master - 0 0 2 connected 100-199
      4123456789abcdef0123456789abcdef01234567 10.0.0.3:6379@16379 master - 0 0 3 connected 200-16383
duration: 15s
timeline: [{at: 5s, fault: host-loss, target: {host: w1}}])");
  EXPECT_TRUE(run.Passes());
  std::vector<std::string> lost;
  for (const NodeIndex node : run.report.steps.at(0).nodes) lost.push_back(run.info(node.value).ip);
  EXPECT_THAT(lost, testing::UnorderedElementsAre("10.0.0.1", "10.0.0.5"));
  EXPECT_EQ(run.info(run.promotions.at(0).node).ip, "10.0.0.4");
}

}  // namespace
}  // namespace gossamer::sim
