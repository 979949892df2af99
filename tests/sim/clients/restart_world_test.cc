// What clients of a simulated cluster lose when a primary restarts before it is replaced.
#include <gtest/gtest.h>

#include <cstdint>
#include <vector>

#include "tests/sim/check/evidence/examined_world.h"
#include "tests/sim/model/world_fixture.h"

namespace gossamer::sim {
namespace {

// Clients WAIT for one replica, and `fault` stops the nodes for 300 ms.
uint64_t LostInRestart(Scenario scenario, WorkloadSpec::Persistence persistence, FaultKind fault,
                       const std::vector<int64_t>& nodes) {
  scenario.timeline = {Lasting(Fault(fault, Millis(10'900), nodes), Millis(300))};
  scenario.duration = Seconds(30);
  WorkloadSpec& clients = scenario.workload.emplace();
  clients.rate = 100;
  clients.reads = {0};
  clients.wait_replicas = 1;
  clients.persistence = persistence;
  const ClientResult seen = *ExaminedWorld(scenario, {}, {}).Run().clients;
  EXPECT_TRUE(seen.broken_promises.empty()) << seen.broken_promises.front().text;
  EXPECT_EQ(seen.out_of_reach, 0u);
  return seen.lost;
}

TEST(RestartWorld, AReplicaKeepsWhatThePrimarysFilesLack) {
  using Kept = WorkloadSpec::Persistence;
  for (const int shards : {1, 2, 3}) {
    for (const Kept kept : {Kept::kNone, Kept::kDumps, Kept::kAofEverySecond, Kept::kAofNo}) {
      Scenario scenario = SixNodes();
      scenario.shards = shards;
      EXPECT_EQ(LostInRestart(scenario, kept, FaultKind::kHostLoss, {0}), 0u) << shards;
    }
  }
}

TEST(RestartWorld, AllPrimariesAtOnce) {
  EXPECT_EQ(
      LostInRestart(SixNodes(), WorkloadSpec::Persistence::kNone, FaultKind::kKill, {0, 1, 2}), 0u);
}

}  // namespace
}  // namespace gossamer::sim
