#include <gtest/gtest.h>

#include <bitset>
#include <optional>
#include <string>
#include <vector>

#include "core/base/rare_path.h"
#include "sim/model/world.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

// Returns whether a run of three shards with these timeline items takes the path.
bool Takes(RarePath path, const std::string& timeline) {
  const std::string text = R"(
version: 1
name: rare_paths
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 1s}}
workload: {clients: 1, rate: 50, keys: 30, persistence: aof-everysec}
duration: 12s
timeline:
  - {at: 1s, action: command, target: {node: 0}, command: PING}
)" + timeline;
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario = LoadScenario(text, "rare_paths.yaml", &diagnostics);
  World world(scenario.value(), {}, {});
  world.Run();
  return world.rare_paths().test(static_cast<size_t>(path));
}

constexpr char kFullDisk[] = "  - {at: 4s, for: 1s, fault: disk-full, target: {node: 0}}\n";
constexpr char kRestart[] = "  - {at: 4s, for: 100ms, fault: host-loss, target: {node: 0}}\n";
constexpr char kKill[] = "  - {at: 11s, fault: kill, target: {node: 0}}\n";

TEST(WorldRarePathsTest, ARunWithoutFaultsTakesNone) {
  EXPECT_FALSE(Takes(RarePath::kAofWriteFailed, ""));
  EXPECT_FALSE(Takes(RarePath::kDataCheckElectsReplica, ""));
}

TEST(WorldRarePathsTest, IncludesDataNodesThatRunOrHaveEnded) {
  EXPECT_TRUE(Takes(RarePath::kAofWriteFailed, kFullDisk));
  EXPECT_TRUE(Takes(RarePath::kAofWriteFailed, std::string(kFullDisk) + kKill));
}

TEST(WorldRarePathsTest, IncludesClusterMembersThatRunOrHaveEnded) {
  EXPECT_TRUE(Takes(RarePath::kDataCheckElectsReplica, kRestart));
  EXPECT_TRUE(Takes(RarePath::kDataCheckElectsReplica, std::string(kRestart) + kKill));
}

}  // namespace
}  // namespace gossamer::sim
