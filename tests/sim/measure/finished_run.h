// Runs a scenario that a test gives as text, and keeps its world for a look at the end.
#ifndef GOSSAMER_TESTS_SIM_MEASURE_FINISHED_RUN_H_
#define GOSSAMER_TESTS_SIM_MEASURE_FINISHED_RUN_H_

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/measure/run_recorder.h"
#include "sim/model/world.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {

class FinishedRun : private Observer {
 public:
  struct Change {
    Instant at;
    uint32_t node = 0;
  };

  explicit FinishedRun(const std::string& text) {
    std::vector<Diagnostic> diagnostics;
    const std::optional<Scenario> loaded =
        LoadScenario("version: 1\nname: x\n" + text, "", &diagnostics);
    EXPECT_TRUE(loaded) << Render(diagnostics);
    scenario_ = loaded.value();
    std::vector<Observer*> observers = recorder_.observers();
    observers.push_back(this);
    world_ = std::make_unique<World>(scenario_, RunOptions(), observers);
    report = recorder_.Finish(scenario_, {}, world_->Run(), {});
  }

  const NodeInfo& info(uint32_t node) const { return world_->info(NodeIndex{node}); }
  bool runs(uint32_t node) const { return world_->node(NodeIndex{node}) != nullptr; }
  // These REQUIRE that the node runs.
  const State& state(uint32_t node) const { return world_->node(NodeIndex{node})->state(); }
  uint32_t PrimaryOf(uint32_t node) const {
    return world_->IndexOf(state(node).my_primary()).value;
  }

  // Returns how many slots each node claims.
  std::vector<uint32_t> Slots() const {
    std::vector<uint32_t> slots;
    for (uint32_t i = 0; i < world_->node_count(); ++i) {
      slots.push_back(runs(i) ? state(i).peers.slot_count(state(i).myself) : 0);
    }
    return slots;
  }
  testing::AssertionResult Passes() const {
    if (report.verdict == Verdict::kPass) return testing::AssertionSuccess();
    return testing::AssertionFailure() << testing::PrintToString(report.reasons);
  }

  RunReport report;
  std::vector<Change> starts;
  std::vector<Change> exits;
  std::vector<Change> promotions;

 private:
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override {
    if (change == ProcessChange::kStarted) starts.push_back({at, node.value});
    if (change == ProcessChange::kKilled) exits.push_back({at, node.value});
  }
  void OnEvent(Instant at, NodeIndex node, const Event& event) override {
    if (event.type == EventType::kPromoted) promotions.push_back({at, node.value});
  }

  Scenario scenario_;
  RunRecorder recorder_;
  std::unique_ptr<World> world_;
};

inline std::vector<uint32_t> NodesOf(const std::vector<FinishedRun::Change>& changes) {
  std::vector<uint32_t> nodes;
  for (const FinishedRun::Change& change : changes) nodes.push_back(change.node);
  return nodes;
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_TESTS_SIM_MEASURE_FINISHED_RUN_H_
