// The timeline items that need a workload: command, stall and atomic slot migration.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/sim/check/evidence/examined_world.h"
#include "tests/sim/check/nodes/traffic_fixture.h"
#include "tests/sim/model/world_fixture.h"

namespace gossamer::sim {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// Keeps the refusals that come after their incidents, too.
class RefusalWatcher : public Watcher {
 public:
  void OnIncident(Instant /*at*/, const Incident& incident) override { all_.push_back(&incident); }
  void OnEnd(Instant /*at*/) override {
    for (const Incident* one : all_)
      refusals.insert(refusals.end(), one->refusals.begin(), one->refusals.end());
  }

  std::vector<std::string> refusals;

 private:
  std::vector<const Incident*> all_;
};

TEST(OperatorsTest, ItemsForDataNodesNeedAWorkload) {
  for (const char* item : {"fault: stall", "action: command, command: SAVE",
                           "action: migrate-slots, mode: atomic, to: {node: 1}, slots: 0"}) {
    std::vector<Diagnostic> diagnostics;
    const std::string text =
        std::string(kSixNodes) + "timeline: [{at: 5s, target: {node: 0}, " + item + "}]";
    EXPECT_FALSE(LoadScenario(text, "", &diagnostics).has_value());
    EXPECT_THAT(Render(diagnostics), HasSubstr("needs a workload"));
  }
}

TEST(OperatorsTest, TheLoaderRefusesBadCommandsAndFamilies) {
  std::vector<Diagnostic> diagnostics;
  LoadScenario(std::string(kSixNodes) +
                   "workload: {mixed: {rate: 5000, commands: [list]}}\n"
                   "timeline: [{at: 5s, target: {node: 0}, action: command, command: 'GET \"a'},"
                   "{at: 6s, target: {node: 0}, action: command, command: 'SET key:1 x'}]",
               "", &diagnostics);
  for (const char* message :
       {"lists", "at most 200,000 pipelines", "a quote is left open", "belong to the workload"}) {
    EXPECT_THAT(Render(diagnostics), HasSubstr(message));
  }
}

TEST(OperatorsTest, ACommandRunsAndItsErrorIsARefusal) {
  const Scenario scenario =
      WithClients("rate: 5", 2,
                  "{at: 1s, action: command, target: {node: 0}, command: CONFIG SET maxmemory 1mb},"
                  "{at: 1s, action: command, target: {node: 1}, command: SWAPDB 0 1},"
                  "{at: 1s, action: command, target: {node: 5}, command: SHUTDOWN NOSAVE}");
  RefusalWatcher watcher;
  ExaminedWorld world(scenario, {}, {&watcher});
  world.Run();
  EXPECT_EQ(DataOf(world, 0).options.max_memory, 1U << 20);
  EXPECT_EQ(world.node(NodeIndex{5}), nullptr);
  EXPECT_THAT(watcher.refusals, ElementsAre(HasSubstr("node 1: ERR")));
}

TEST(OperatorsTest, AFlushLosesWritesAndBreaksNoPromise) {
  const Scenario scenario = WithClients(
      "rate: 30", 3, "{at: 2500ms, action: command, target: {node: 0}, command: FLUSHALL}");
  const RunResult result = ExaminedWorld(scenario, {}, {}).Run();
  EXPECT_GT(result.clients->lost, 0U);
  EXPECT_EQ(result.clients->evicted, 0U);
  EXPECT_THAT(result.clients->broken_promises, IsEmpty());
}

TEST(OperatorsTest, EvictionLosesNoWritesAndBreaksNoPromise) {
  const Scenario scenario =
      WithClients("rate: 30, server: {maxmemory: 1500, maxmemory-policy: allkeys-lru}", 3);
  const RunResult result = ExaminedWorld(scenario, {}, {}).Run();
  EXPECT_EQ(result.clients->lost, 0U);
  EXPECT_GT(result.clients->evicted, 0U);
  EXPECT_THAT(result.clients->broken_promises, IsEmpty());
}

TEST(OperatorsTest, OperatorWritesToWorkloadKeysAreNotTakenForClientWrites) {
  for (const std::string write : {"'SET', k, '4000000'", "'LPUSH', k, 'x'"}) {
    const Scenario scenario =
        WithClients("rate: 60", 3,
                    "{at: 2s, action: command, target: {node: 0}, command: \"EVAL \\\"for _, k in "
                    "ipairs(redis.call('KEYS', 'key:*')) do redis.call('DEL', k) redis.call(" +
                        write + ") end\\\" 0\"}");
    RefusalWatcher watcher;
    const RunResult result = ExaminedWorld(scenario, {}, {&watcher}).Run();
    EXPECT_THAT(watcher.refusals, IsEmpty());
    EXPECT_GT(result.clients->lost, 0U);
    EXPECT_THAT(result.clients->broken_promises, IsEmpty());
  }
}

TEST(OperatorsTest, AnAtomicMigrationMovesTheKeysOrSaysWhyNot) {
  const Scenario scenario = WithClients("rate: 50", 5,
                                        "{at: 2s, action: migrate-slots, mode: atomic, target: "
                                        "{node: 0}, to: {node: 1}, slots: [0-3000, 4000]},"
                                        "{at: 3s, fault: kill, target: {node: 2}},"
                                        "{at: 3s, action: migrate-slots, mode: atomic, target: "
                                        "{node: 0}, to: {node: 2}, slots: 5000}");
  RefusalWatcher watcher;
  ExaminedWorld world(scenario, {}, {&watcher});
  EXPECT_THAT(world.Run().clients->broken_promises, IsEmpty());
  const Routing& routing = *DataOf(world, 1).routing;
  EXPECT_EQ(routing.owner[3000], routing.myself);
  EXPECT_NE(routing.owner[3001], routing.myself);
  EXPECT_EQ(routing.owner[4000], routing.myself);
  EXPECT_THAT(watcher.refusals, ElementsAre(HasSubstr("node 0: migration failed")));
}

TEST(OperatorsTest, OnlyAStallOfTheBusThreadOrALongOneCausesAFailover) {
  const auto promotions = [](const std::string& mode, const std::string& workload) {
    const Scenario scenario = WithClients(
        workload, 8, "{at: 2s, for: 4s, fault: stall, target: {node: 0}, mode: " + mode + "}");
    Watcher watcher;
    ExaminedWorld world(scenario, {}, {&watcher});
    world.Run();
    EXPECT_EQ(NodesOk(world), 6U);
    return watcher.Count(EventType::kPromoted);
  };
  EXPECT_EQ(promotions("data", "rate: 20"), 0U);
  EXPECT_EQ(promotions("data", "rate: 20, server: {data-plane-stall-timeout: 500}"), 1U);
  EXPECT_EQ(promotions("bus", "rate: 20"), 1U);
}

}  // namespace
}  // namespace gossamer::sim
