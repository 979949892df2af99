// Scenarios with a workload, from text.
#ifndef GOSSAMER_TESTS_SIM_CHECK_NODES_TRAFFIC_FIXTURE_H_
#define GOSSAMER_TESTS_SIM_CHECK_NODES_TRAFFIC_FIXTURE_H_

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "sim/model/workload.h"
#include "sim/model/world.h"
#include "sim/node/machines.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {

// Nodes 0 to 2 are primaries, and 3 to 5 their replicas.
inline constexpr char kSixNodes[] =
    "version: 1\nname: x\ncluster: {shards: 3, config: {cluster-node-timeout: 1s}}\n";

// `workload` and `timeline` are what stands between the braces and the brackets.
inline Scenario WithClients(const std::string& workload, int seconds,
                            const std::string& timeline = "") {
  const std::string text = std::string(kSixNodes) + "workload: {clients: 2, keys: 30, reads: 0%, " +
                           workload + "}\nduration: " + std::to_string(seconds) + "s\n" +
                           (timeline.empty() ? "" : "timeline: [" + timeline + "]\n");
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario = LoadScenario(text, "", &diagnostics);
  EXPECT_TRUE(scenario.has_value()) << Render(diagnostics);
  return scenario.value_or(Scenario());
}

inline DataState& DataOf(const World& world, uint32_t node) {
  Machines& machines = const_cast<Workload*>(world.workload())->data().machines();
  return const_cast<DataState&>(machines.process(node)->data().data());
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_TESTS_SIM_CHECK_NODES_TRAFFIC_FIXTURE_H_
