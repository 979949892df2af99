// Random schedules with clients: whatever breaks, no write is lost that others had.
#include <gtest/gtest.h>

#include <cstdlib>
#include <string>

#include "sim/fuzz/draw_scenario.h"
#include "sim/model/world.h"
#include "sim/scenario/generate/scenario_text.h"
#include "tests/sim/check/evidence/examined_world.h"

namespace gossamer::sim {
namespace {

// GOSSAMER_SEEDS="1000 5000" tries others than the usual ones.
struct Seeds {
  uint64_t first = 1;
  uint64_t last = 25;
};
Seeds SeedsToTry() {
  Seeds seeds;
  const char* const wanted = std::getenv("GOSSAMER_SEEDS");
  if (wanted == nullptr) return seeds;
  char* rest = nullptr;
  seeds.first = std::strtoull(wanted, &rest, 10);
  seeds.last = std::strtoull(rest, nullptr, 10);
  return seeds;
}

TEST(ClientsFuzzTest, ReplicatedOrPersistedWritesAreKept) {
  const Seeds seeds = SeedsToTry();
  uint64_t acknowledged = 0;
  uint64_t lost = 0;
  for (uint64_t seed = seeds.first; seed <= seeds.last; ++seed) {
    FuzzWishes wishes;
    wishes.beyond = seed % 2 == 0;
    wishes.max_nodes = 12;
    Scenario scenario = DrawScenario(seed, wishes);
    scenario.replication.write_bytes_per_s = 0;
    scenario.data.reset();
    WorkloadSpec& clients = scenario.workload.emplace();
    clients.rate = 100;
    clients.keys = 200;
    clients.reads = {300'000};
    clients.policy.timeout = Seconds(1);
    clients.persistence = static_cast<WorkloadSpec::Persistence>(seed / 2 % 6);
    if (seed % 5 == 0) clients.wait_replicas = 1;
    ExaminedWorld world(scenario, {}, {});
    const RunResult result = world.Run();
    acknowledged += result.clients->acknowledged;
    lost += result.clients->lost;
    EXPECT_TRUE(result.clients->broken_promises.empty())
        << "seed " << seed << ": " << result.clients->broken_promises.front().text << "\n"
        << ScenarioText(scenario);
  }
  EXPECT_GT(acknowledged, 1000u);
  EXPECT_GT(lost, 0u);
}

}  // namespace
}  // namespace gossamer::sim
