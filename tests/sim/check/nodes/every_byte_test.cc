// Both members of a shard crash, and one returns with a bit flipped in one byte of its files, or
// with one of them cut there. By default this takes every 199th byte; GOSSAMER_BYTE_STEP=1 takes
// all.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <string>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "sim/scenario/types/file_damage.h"
#include "tests/sim/check/evidence/examined_world.h"
#include "tests/sim/check/nodes/traffic_fixture.h"

namespace gossamer::sim {
namespace {

struct DamageWatcher final : Observer {
  void OnFileDamage(Instant /*at*/, NodeIndex /*node*/, const DamagedFiles& files) override {
    damage = files;
  }

  std::optional<DamagedFiles> damage;
};

// The parameters are sync-replication, the kind of damage, and the node.
class EveryByteTest : public testing::TestWithParam<std::tuple<const char*, const char*, int>> {};

TEST_P(EveryByteTest, NoWriteIsLostAndNoValueIsWrong) {
  const auto [synchronous, kind, node] = GetParam();
  const char* const step_text = std::getenv("GOSSAMER_BYTE_STEP");
  const int64_t step = step_text == nullptr ? 199 : std::strtol(step_text, nullptr, 10);
  int64_t byte = 0;
  for (;; byte += step) {
    const Scenario scenario = WithClients(
        absl::StrCat("rate: 3, persistence: aof-always, server: {sync-replication: ", synchronous,
                     "}"),
        12,
        absl::StrCat("{at: 2s, action: command, target: {shard: 0}, command: BGREWRITEAOF}, "
                     "{at: 5s, fault: file-damage, target: {node: ",
                     node, "}, file: all, damage: ", kind, ", byte: ", byte,
                     "}, {at: 6s, for: 500ms, fault: kill, target: {shard: 0}}"));
    DamageWatcher watcher;
    const RunResult run = ExaminedWorld(scenario, {}, {&watcher}).Run();
    if (!watcher.damage) break;
    SCOPED_TRACE(absl::StrCat("byte ", byte, ": ", watcher.damage->text));
    ASSERT_EQ(run.clients->lost + run.clients->unknown, 0U);
    ASSERT_THAT(run.clients->broken_promises, testing::IsEmpty());
    // Only a node that no longer knows who it is needs an operator.
    if (watcher.damage->nodes_conf) continue;
    ASSERT_THAT(run.clients->refused_starts, testing::IsEmpty());
    ASSERT_EQ(run.clients->out_of_reach, 0U);
  }
  EXPECT_GT(byte, 1500);
}

INSTANTIATE_TEST_SUITE_P(Modes, EveryByteTest,
                         testing::Combine(testing::Values("no", "yes"),
                                          testing::Values("flip-bit", "truncate"),
                                          testing::Values(0, 3)));

}  // namespace
}  // namespace gossamer::sim
