// Procedures in the scenario language, and how their runs are judged.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/check/evidence/examined_world.h"
#include "tests/sim/check/nodes/traffic_fixture.h"

namespace gossamer::sim {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class ProcedureRun : private Observer {
 public:
  // Each step is an item without its time and its procedure, unless it begins with `at`.
  ProcedureRun(const std::vector<std::string>& steps, int seconds, const std::string& server = "",
               const std::string& rules = "gossamer") {
    std::string text = kSixNodes + ("rules: " + rules) + "\nduration: " + std::to_string(seconds) +
                       "s\nworkload: {clients: 2, keys: 30, rate: 30, reads: 0%, persistence: "
                       "aof-always, server: {" +
                       server + "}}\ntimeline:\n";
    for (const std::string& step : steps)
      text += (step.starts_with("at:") ? "- {" : "- {at: 2s, procedure: p, ") + step + "}\n";
    std::vector<Diagnostic> diagnostics;
    const std::optional<Scenario> scenario = LoadScenario(text, "", &diagnostics);
    errors = Render(diagnostics);
    if (!scenario) return;
    RunOptions options;
    options.final_read = true;
    ExaminedWorld world(*scenario, options, {this});
    clients = *world.Run().clients;
    verdicts = world.examination.verdicts();
  }

  std::string errors;
  ClientResult clients;
  Verdicts verdicts;
  std::map<size_t, int64_t> began_ms;  // by item
  std::vector<std::string> failures;

 private:
  void OnIncident(Instant at, const Incident& incident) override {
    began_ms[incident.number] = at.us / 1000;
  }
  void OnProgress(Instant /*at*/, const Incident& incident) override {
    if (incident.progress->gave_up) failures = incident.refusals;
  }
};

TEST(ProcedureTest, StepsWaitForEachOtherButNotForConcurrentItems) {
  ProcedureRun run({"fault: kill, target: {node: 3}, for: 900ms",
                    "action: command, target: {node: 3}, command: PING, until: accepted",
                    "at: 2s, during: p, delay: 1s, fault: pause, for: 1ms, target: {node: 4}",
                    "at: [2s, 2500ms], during: p, when: promoted, fault: kill, target: {node: 5}",
                    "delay: 100ms, action: failover, target: {node: 4}, until: primary"},
                   5);
  EXPECT_EQ(run.began_ms[1], 2000) << run.errors;
  EXPECT_EQ(run.began_ms[2], 4200);
  EXPECT_EQ(run.began_ms[4], 3300);
  EXPECT_GE(run.began_ms[3], 3300);
  EXPECT_LT(run.began_ms[3], 3700);
}

TEST(ProcedureTest, AgentsDoNotRecreateAShardWhoseCopyIsAway) {
  const std::string reconcile = "action: reconcile, target: {all: true}, mode: recreate";
  // The last item still has open connections when the run ends.
  const ProcedureRun run(
      {"fault: pause, target: {node: 3}", "action: restart, target: {node: 0}, with_disk: false",
       reconcile + ", timeout: 12s", "at: 14500ms, " + reconcile},
      15);
  EXPECT_THAT(run.failures, ::testing::Contains(HasSubstr("no primary answers"))) << run.errors;
}

TEST(ProcedureTest, AReconciliationHasToFinishOnceTheFaultsAreOver) {
  // The job waits in vain for the end of the replicas, which it was not given.
  for (const std::string length : {"1s", "10s"}) {
    const ProcedureRun run({"at: 2s, fault: pause, target: {node: 4}, for: " + length,
                            "action: reconcile, target: {node: 0-2}, mode: apply, timeout: 18s"},
                           21);
    EXPECT_EQ(run.verdicts[Invariant::kOperationProgress].violations.size(),
              length == "1s" ? 1U : 0U)
        << run.errors;
  }
}

TEST(ProcedureTest, AStepThatTimesOutEndsTheProcedureAndIsAViolation) {
  const ProcedureRun run({"action: wait, target: {node: 0}, until: sync-ready, timeout: 14s",
                          "fault: kill, target: {node: 0}"},
                         17);
  EXPECT_THAT(run.failures, ElementsAre("node 0: does not serve synchronously"));
  EXPECT_EQ(run.began_ms.size(), 1U);
  EXPECT_EQ(run.verdicts[Invariant::kOperationProgress].violations.size(), 1U);
}

TEST(ProcedureTest, AnEditedFileTakesEffectAtTheNextStart) {
  const ProcedureRun run(
      {"action: edit-config, target: {all: true}, server: {sync-replication: yes}",
       "delay: 1s, action: wait, target: {all: true}, until: sync-off",
       "action: rolling-restart, target: {shard: 0}, order: replicas-first",
       "action: wait, target: {shard: 0}, until: sync-ready",
       "action: copy-disk, target: {node: 0}"},
      12);
  EXPECT_EQ(run.began_ms.size(), 5U) << run.errors;
}

TEST(ProcedureTest, OnlyAnUnknownPasswordMakesWritesUnknown) {
  for (const std::string password : {"new", "typo"}) {
    const std::string to_all = "action: command, target: {all: true}, until: accepted, command: ";
    const ProcedureRun run(
        {to_all + "ACL SETUSER default >new", to_all + "CONFIG SET primaryauth new",
         "action: edit-config, target: {all: true}, server: {requirepass: new, primaryauth: new}",
         to_all + "CONFIG SET requirepass " + password},
        4, "requirepass: old, primaryauth: old");
    EXPECT_GT(run.clients.acknowledged, 80U) << run.errors;
    EXPECT_EQ(run.clients.unknown, password == "new" ? 0 : run.clients.acknowledged);
    EXPECT_THAT(run.clients.broken_promises, IsEmpty());
  }
}

TEST(ProcedureTest, RestoredFilesLoseWritesUnlessAReplicaUndoesThat) {
  for (const std::string nodes : {"{node: 0}", "{shard: 0}"}) {
    const ProcedureRun run({"action: copy-disk, target: " + nodes,
                            "delay: 2s, action: restart, restore: disk, target: " + nodes},
                           9);
    EXPECT_EQ(run.clients.lost > 5, nodes == "{shard: 0}") << run.errors;
    EXPECT_THAT(run.clients.broken_promises, IsEmpty());
  }
}

TEST(ProcedureTest, WritesToARestoredShardAreProtected) {
  std::vector<std::string> steps = {
      "action: config-set, target: {all: true}, config: {cluster-blacklist-ttl: 2s}",
      "fault: host-loss, target: {shard: 2}",
      "action: forget, target: {shard: [0, 1]}, to: {node: 2}, until: accepted",
      "action: forget, target: {shard: [0, 1]}, to: {node: 5}, until: accepted",
      "action: command, target: {node: 0}, command: CLUSTER ADDSLOTSRANGE 10923 16383"};
  const ProcedureRun restored(steps, 8);
  EXPECT_GT(restored.clients.lost, 0U) << restored.errors;
  EXPECT_THAT(restored.clients.broken_promises, IsEmpty());
  // Valkey lets the forgotten primary back in, where its higher epoch wins.
  steps.emplace_back("delay: 6s, action: restart, target: {node: 2}");
  EXPECT_EQ(ProcedureRun(steps, 14, "", "valkey-9.1").verdicts[Invariant::kKeptWrites].result(),
            Verdict::kFail);
}

TEST(ProcedureTest, RejectsStepsThatCannotWork) {
  const std::map<std::string, std::string> cases = {
      {"action: wait, target: {node: 0}, until: accepted", "sends nothing"},
      {"action: wait, target: {one: true}, until: running", "random target"},
      {"action: failover, target: {node: 3}, timeout: 1s", "'timeout' needs 'until'"},
      {"during: p, action: restart, target: {node: 0}", "'during' beside 'procedure'"},
      {"action: restart, target: {node: 0}, copy_of: 1", "'copy_of' needs 'restore'"},
      {"action: add-node, restore: disk", "no copy of its own"},
      {"action: add-node, restore: disk, copy_of: 9", "node 9 does not exist"}};
  for (const auto& [step, error] : cases)
    EXPECT_THAT(ProcedureRun({step}, 3).errors, HasSubstr(error));
}

}  // namespace
}  // namespace gossamer::sim
