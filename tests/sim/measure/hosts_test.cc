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
              ElementsAre("x1", "y1", "x2", "y1", "x1", "y1"));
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

}  // namespace
}  // namespace gossamer::sim
