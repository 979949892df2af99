// The checkers of client histories pass a sound cluster, and each finds a node that is sabotaged.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "core/commands/dispatch/call.h"
#include "core/slots/key_slot.h"
#include "sim/check/common/verdict.h"
#include "sim/clients/traffic/history.h"
#include "sim/clients/traffic/values.h"
#include "tests/sim/check/evidence/examined_world.h"
#include "tests/sim/check/nodes/traffic_fixture.h"

namespace gossamer::sim {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

using Sabotage = std::function<void(DataState*)>;

// All nodes and the checkers' model share the rows of the command table, so a replacement has to
// find out which node runs it, and be undone after the run.
class ReplacedCommand {
 public:
  static void Install(DataState* data, std::string_view name, void (*run)(Call&)) {
    row_ = const_cast<Command*>(data->commands.FindRow(name));
    data_ = data;
    replacement_ = run;
    original_ = std::exchange(
        row_->run, [](Call& call) { (&call.data == data_ ? replacement_ : original_)(call); });
  }
  static void Undo() {
    if (row_ != nullptr) std::exchange(row_, nullptr)->run = original_;
  }

 private:
  static inline Command* row_ = nullptr;
  static inline const DataState* data_ = nullptr;
  static inline void (*replacement_)(Call&) = nullptr;
  static inline void (*original_)(Call&) = nullptr;
};

// Changes one node at 1 s.
class Saboteur : public Observer {
 public:
  Saboteur(uint32_t node, Sabotage sabotage) : node_(node), sabotage_(std::move(sabotage)) {}
  void OnStart(const World& world) override { world_ = &world; }
  void OnSecond(Instant at) override {
    if (at == Instant{} + Seconds(1)) sabotage_(&DataOf(*world_, node_));
  }

 private:
  const uint32_t node_;
  const Sabotage sabotage_;
  const World* world_ = nullptr;
};

// Returns all that the checker of that name reports.
std::string Found(std::string_view invariant, const Scenario& scenario, uint32_t node,
                  Sabotage sabotage) {
  Saboteur saboteur(node, std::move(sabotage));
  ExaminedWorld world(scenario, {}, {&saboteur});
  world.Run();
  ReplacedCommand::Undo();
  std::string found;
  for (const Violation& one :
       world.examination.verdicts()[InvariantNamed(invariant).value()].violations)
    found += one.text + "\n";
  return found;
}

Scenario Using(const std::string& families, const std::string& more = "",
               const std::string& timeline = "") {
  return WithClients("rate: 5, " + more + "mixed: {tags: 1, commands: [" + families + "]}",
                     timeline.empty() ? 3 : 5, timeline);
}

Sabotage Replace(std::string_view name, void (*run)(Call&)) {
  return [name, run](DataState* data) { ReplacedCommand::Install(data, name, run); };
}

void Overwrite(DataState* data) {
  const gossamer::Key key = data->keys.KeyOf(traffic::KeyName(0));
  data->keys.Put({}, key, data->keys.Find({}, key), "stray", {});
}

TEST(HistoryChecksTest, EachTagIsInItsSlot) {
  for (uint32_t key = 0; key < MixedSpec::kMaxTags * traffic::kKeysPerTag; ++key) {
    EXPECT_EQ(KeySlot(traffic::KeyName(key)), MixedSpec::SlotOfTag(traffic::TagOf(key)));
    EXPECT_EQ(traffic::KeyNumber(traffic::KeyName(key)), key);
  }
}

TEST(HistoryChecksTest, ASoundClusterIsJudgedByEveryRuleAndBreaksNone) {
  const Scenario scenario = WithClients(
      "rate: 10, persistence: aof-everysec, mixed: {}", 11,
      "{at: 2s, action: migrate-slots, mode: atomic, target: {node: 0}, to: {node: 1}, slots: 0},"
      "{at: 3s, action: migrate-slots, target: {node: 1}, to: {node: 2}, slots: 5500},"
      "{at: 5s, for: 3s, fault: host-loss, target: {node: 2}}");
  ExaminedWorld world(scenario, {}, {});
  const RunResult result = world.Run();
  EXPECT_TRUE(result.clients->broken_promises.empty());
  EXPECT_EQ(world.examination.mixed_checks().size(), 8U);
  for (const InvariantVerdict& verdict : world.examination.mixed_checks()) {
    SCOPED_TRACE(verdict.name());
    EXPECT_GT(verdict.judged, 10 * verdict.exempt());
    for (const auto& violation : verdict.violations) ADD_FAILURE() << violation.text;
  }
  // The examination changes nothing.
  EXPECT_EQ(World(scenario, {}, {}).Run().digest, result.digest);
}

TEST(HistoryChecksTest, FindsAKeyThatChangesByItself) {
  EXPECT_THAT(Found("linearizable", Using("strings"), 0, Overwrite),
              AllOf(HasSubstr("a key has changed between two commands"),
                    HasSubstr("found \"stray\" in {3560}:text")));
}

TEST(HistoryChecksTest, FindsAWrongReply) {
  const Sabotage constant = Replace("get", [](Call& call) { call.reply.Bulk("old"); });
  for (const uint32_t node : {0U, 3U}) {
    EXPECT_THAT(Found("linearizable", Using("strings, replica-reads"), node, constant),
                AllOf(HasSubstr("`GET {3560}:text` on node " + std::to_string(node)),
                      HasSubstr("returned \"old\" instead of")));
  }
}

TEST(HistoryChecksTest, FindsAWriteWithoutEffect) {
  const Sabotage idle = Replace("mset", [](Call& call) { call.reply.Simple("OK"); });
  EXPECT_THAT(Found("linearizable", Using("strings"), 0, idle), HasSubstr("wrong effect; `MSET"));
}

TEST(HistoryChecksTest, FindsATransactionThatIgnoresWatch) {
  const Sabotage idle = Replace("watch", [](Call& call) { call.reply.Simple("OK"); });
  EXPECT_THAT(Found("linearizable", Using("strings, transactions"), 0, idle),
              HasSubstr("although a watched key had changed"));
}

TEST(HistoryChecksTest, FindsAReplicaThatDiffers) {
  EXPECT_THAT(Found("replica_data", Using("strings"), 3, Overwrite),
              AllOf(HasSubstr("node 3 differs from node 0 at offset"),
                    HasSubstr("is \"stray\" instead of")));
}

TEST(HistoryChecksTest, FindsAWaitThatDoesNotWait) {
  const Scenario scenario = Using("wait", "", "{at: 2s, fault: pause, target: {node: 3}}");
  const Sabotage hasty = Replace("wait", [](Call& call) { call.reply.Integer(1); });
  EXPECT_THAT(Found("confirmed_writes", scenario, 0, hasty),
              HasSubstr("returned 1, but 0 replicas had reached"));
}

TEST(HistoryChecksTest, FindsAWaitAofThatDoesNotWait) {
  const Scenario scenario = Using("wait", "persistence: aof-no, ",
                                  "{at: 3s, for: 100ms, fault: host-loss, target: {node: 0}}");
  const Sabotage hasty =
      Replace("waitaof", [](Call& call) { call.reply.Raw("*2\r\n:1\r\n:0\r\n"); });
  EXPECT_THAT(Found("restored_data", scenario, 0, hasty),
              AllOf(HasSubstr("older than promised"), HasSubstr("despite the reply to `WAITAOF")));
}

TEST(HistoryChecksTest, FindsAFileWithAStrayWrite) {
  const Scenario scenario =
      Using("lists", "persistence: aof-always, ", "{at: 2s, action: restart, target: {node: 0}}");
  const Sabotage only_logged = [](DataState* data) {
    const gossamer::Key key = data->keys.KeyOf(traffic::KeyName(0));
    const std::array<std::string_view, 3> set = {"SET", key.text, "never"};
    data->log.Append(0, set);
  };
  EXPECT_THAT(Found("restored_data", scenario, 0, only_logged),
              HasSubstr("has data that the node never had"));
}

TEST(HistoryChecksTest, FindsAStatusThatIsNotTrue) {
  const Sabotage linked = [](DataState* data) { data->primary.state = "connected"; };
  EXPECT_THAT(Found("sync_status", Using("strings"), 0, linked),
              HasSubstr("says that its link is up"));
}

TEST(HistoryChecksTest, FindsAScanThatSkipsKeys) {
  const Sabotage empty =
      Replace("scan", [](Call& call) { call.reply.Raw("*2\r\n$1\r\n0\r\n*0\r\n"); });
  EXPECT_THAT(Found("complete_scan", Using("hashes, scan"), 0, empty),
              HasSubstr("without {3560}:hash, which existed throughout"));
}

TEST(HistoryChecksTest, FindsAWriteAboveMaxmemory) {
  // The limit appears when the write has been admitted.
  const Sabotage late_limit = Replace("mset", [](Call& call) {
    call.data.options.max_memory = 1;
    call.reply.Simple("OK");
  });
  EXPECT_THAT(Found("bounded_memory", Using("strings"), 0, late_limit),
              HasSubstr("has run a write above maxmemory"));
}

TEST(VerdictsTest, BinaryValuesAreEscapedInAViolation) {
  Verdicts verdicts;
  verdicts.Report(Invariant{}, Instant(), 0, "read \"\xff\n\xc3\xa9\"");
  EXPECT_EQ(verdicts[Invariant{}].violations.at(0).text, "read \"\\xff\\x0a\xc3\xa9\"");
}

}  // namespace
}  // namespace gossamer::sim
