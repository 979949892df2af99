// The cost of a failover grows no faster than the square of the cluster's size.
#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <numeric>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/model/world.h"
#include "sim/scenario/load/loader.h"
#include "tests/bench/allocations.h"

namespace gossamer::sim {
namespace {

// Returns counted work and accounted memory, neither of which depends on the machine.
std::map<std::string, uint64_t> CostOfFailover(const std::string& rules, int shards,
                                               const std::string& more,
                                               const std::string& fault = "kill") {
  const std::string text = "version: 1\nname: growth\nrules: " + rules +
                           "\ncluster: {shards: " + std::to_string(shards) +
                           R"(, replicas_per_shard: 1,
  config: {cluster-node-timeout: 2s}}
network: {latency: {p50: 300us, p99: 2ms}}
duration: 6s
timeline: [{at: 100ms, fault: )" +
                           fault + R"(, target: {role: primary, percent: 20%}}]
)" + more;
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario = LoadScenario(text, "", &diagnostics);
  if (!scenario) {
    ADD_FAILURE() << Render(diagnostics);
    return {};
  }
  bench::TakePeakBytes();
  const uint64_t earlier_allocations = bench::Allocations();
  const RunResult result = World(*scenario, {}, {}).Run();
  uint32_t served_slots = 0;
  for (const FinalNodeState& node : result.final_nodes)
    served_slots += node.running ? node.slots : 0;
  EXPECT_EQ(served_slots, kSlots);
  const TrafficTotals& traffic = result.traffic;
  const MemoryByKind& memory = result.memory;
  const auto sum = [](const auto& counts) {
    return std::accumulate(counts.begin(), counts.end(), uint64_t{0});
  };
  return {{"events", traffic.events},
          // They stand for the work within events, such as that of building a routing table.
          {"allocations", bench::Allocations() - earlier_allocations},
          {"messages", sum(traffic.messages)},
          {"connects", traffic.connects},
          {"memory of peer tables", memory.peer_tables},
          {"memory of failure reports", memory.failure_reports},
          {"memory of slot maps", memory.slot_maps},
          {"memory of connections", memory.connections},
          {"memory of messages", memory.messages},
          {"memory of shared facts", memory.shared_facts},
          {"memory of events", memory.events},
          // It also has short peaks and what nobody accounts. The slot maps would hide those.
          {"peak of the heap", bench::TakePeakBytes() - memory.slot_maps},
          // The protocol makes every heartbeat mention a tenth of the nodes.
          {"gossip entries per node", sum(traffic.entries) / result.final_nodes.size()}};
}

void ExpectAtMostQuadraticGrowth(const std::string& rules, int shards, const std::string& more) {
  // Quadratic growth gives 4 and cubic growth 8. Containers that double their capacity add noise.
  constexpr double kLimit = 5.5;
  const auto small = CostOfFailover(rules, shards, more);
  const auto large = CostOfFailover(rules, 2 * shards, more);
  for (const auto& [name, cost] : small) {
    EXPECT_LE(static_cast<double>(large.at(name)), kLimit * static_cast<double>(cost))
        << rules << ": " << name;
  }
}

TEST(GrowthTest, TwiceTheNodesCostAtMostAboutFourTimesAsMuch) {
  // Gossamer's rules change at 256 nodes. Valkey's do not, and take much longer to simulate.
  ExpectAtMostQuadraticGrowth("gossamer", 130, "");
  ExpectAtMostQuadraticGrowth("valkey-9.1", 50, "");
}

TEST(GrowthTest, TheSameHoldsWithServersAndClients) {
  // The rate is low, so that the requests do not hide the cost of the failover.
  ExpectAtMostQuadraticGrowth("gossamer", 130, "workload: {library: ioredis, rate: 200}\n");
}

// After a kill, connections are reset at once. After a host loss, messages wait in them.
TEST(GrowthTest, MessagesToLostHostsTakeLittleMemory) {
  const auto bytes_of_messages = [](const std::string& fault) {
    return CostOfFailover("gossamer", 130, "", fault).at("memory of messages");
  };
  EXPECT_LE(bytes_of_messages("host-loss"), bytes_of_messages("kill"));
}

}  // namespace
}  // namespace gossamer::sim
