#include "sim/scenario/expect/run_values.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <string>

#include "sim/measure/phase_facts.h"
#include "sim/model/common/group_report.h"
#include "tests/sim/measure/run_text.h"

namespace gossamer::sim {
namespace {

TEST(RunValuesTest, DeclaredAndMeasuredValuesAreTheSame) {
  std::set<std::string> measured;
  for (const char* variant : {"workload: {rate: 20}", "data: {size_per_shard: 1MB}"}) {
    RunReport run = RunText(std::string(variant) + R"(
cpu: redis-7
cluster: {config: {cluster-node-timeout: 2s}}
timeline:
  - {at: 5s, for: 10s, fault: kill, target: {node: 0}}
  - {at: 30s, action: rolling-restart, target: {node: 5}})");
    run.app.emplace().outcome.recovery = Duration{};
    run.app->outcome.http_requests = 1;
    run.app->process.is_supervised = true;
    run.group = std::make_shared<GroupReport>();
    RunFacts facts;
    AddRunValues(run, OutcomeOf(run), &facts);
    for (const auto& [name, value] : facts.metrics) measured.insert(name.substr(0, name.find('.')));
  }
  std::set<std::string> declared;
  for (const RunValue& value : RunValues()) EXPECT_TRUE(declared.emplace(value.name).second);
  EXPECT_THAT(measured, ::testing::ContainerEq(declared));
}

TEST(RunValuesTest, PositionsInEachOutputAreConsecutive) {
  for (const auto output :
       {&ValueUses::json, &ValueUses::csv, &ValueUses::sweep, &ValueUses::harm}) {
    int position = 0;
    for (const RunValue& value : RunValuesIn(output)) {
      EXPECT_EQ(value.uses.*output, ++position) << value.name;
      EXPECT_TRUE(value.uses.harm == 0 || value.uses.sweep > 0) << value.name;
    }
  }
}

}  // namespace
}  // namespace gossamer::sim
