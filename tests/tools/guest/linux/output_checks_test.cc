#include "tools/guest/cluster/output_checks.h"

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/clients/traffic/history.h"
#include "sim/engine/event_queue.h"
#include "tools/guest/cluster/migration_bugs.h"

namespace gossamer::guest {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class OutputChecksTest : public ::testing::Test {
 protected:
  // Returns the violation in these commands and replies of a new connection, if any.
  std::string Converse(const std::vector<std::pair<std::string_view, std::string_view>>& calls) {
    report_.verdicts[sim::Invariant::kValidReplies] = {sim::Invariant::kValidReplies};
    const std::unique_ptr<sim::ReplyTap> tap = checks_.NewTap();
    for (const auto& [command, reply] : calls) tap->OnCommand(SplitWords(command));
    for (const auto& [command, reply] : calls) tap->OnReply(0, sim::traffic::ParseReply(reply));
    const auto& violations = report_.verdicts[sim::Invariant::kValidReplies].violations;
    return violations.empty() ? "" : violations[0].text;
  }

  sim::EventQueue queue_{1};
  sim::Scheduler scheduler_{&queue_, /*kind=*/1};
  sim::ProgramReport report_;
  OutputChecks checks_{&scheduler_, &report_};
};

TEST_F(OutputChecksTest, AReplyHasItsDocumentedTypeOrIsAnError) {
  EXPECT_THAT(Converse({{"set k v nx", "$-1\r\n"},
                        {"SET k get", "+OK\r\n"},
                        {"GET k", "-MOVED 1 a:1\r\n"},
                        {"MODULE.COMMAND", ":1\r\n"}}),
              IsEmpty());
  EXPECT_THAT(Converse({{"SET k v", "$-1\r\n"}}),
              HasSubstr("SET returned nil instead of a status"));
  EXPECT_THAT(Converse({{"WAITAOF 0 1 0", "*1\r\n:1\r\n"}}), HasSubstr("two integers"));
  EXPECT_THAT(Converse({{"LRANGE k 0 1", "*1\r\n:1\r\n"}}), HasSubstr("an array of strings"));
  EXPECT_THAT(report_.observations, Contains("error: MOVED #"));
  EXPECT_THAT(report_.observations, Contains("MODULE.COMMAND returns an integer"));
}

TEST_F(OutputChecksTest, ATransactionHasAReplyOfTheRightTypeForEachCommand) {
  const auto exec = [this](std::string_view reply) {
    return Converse({{"MULTI", "+OK\r\n"}, {"DEL k", "+QUEUED\r\n"}, {"EXEC", reply}});
  };
  EXPECT_THAT(exec("*1\r\n:1\r\n"), IsEmpty());
  EXPECT_THAT(exec("*0\r\n"), HasSubstr("it has 0 for 1"));
  EXPECT_THAT(exec("*1\r\n+OK\r\n"), HasSubstr("DEL returned OK"));
  EXPECT_THAT(Converse({{"DEL k", "+QUEUED\r\n"}}), HasSubstr("DEL returned QUEUED"));
}

TEST_F(OutputChecksTest, AFenceShowsAMissingOrRepeatedReply) {
  EXPECT_THAT(Converse({{"GET k", "$7\r\nfence-1\r\n"}}), HasSubstr("has got no reply"));
  EXPECT_THAT(Converse({{"ECHO fence-1", "$1\r\na\r\n"}}), HasSubstr("several replies"));
  EXPECT_THAT(Converse({{"ECHO fence-1", "$7\r\nfence-1\r\n"}}), IsEmpty());
}

TEST_F(OutputChecksTest, OnlyACommandThatMaySwitchTheProtocolExcusesUnreadableBytes) {
  for (const std::string_view command : {"HELLO 3", "GET k"}) {
    const std::unique_ptr<sim::ReplyTap> tap = checks_.NewTap();
    tap->OnCommand(SplitWords(command));
    tap->OnProtocolError(0, "unknown type of a reply");
  }
  EXPECT_EQ(report_.verdicts[sim::Invariant::kValidReplies].exempt(), 1);
  EXPECT_EQ(report_.verdicts[sim::Invariant::kValidReplies].violations.size(), 1);
}

TEST_F(OutputChecksTest, AServerMayRefuseAConnectionBeforeItsFirstCommand) {
  checks_.NewTap()->OnProtocolError(0, "a reply without a command: -ERR max number of clients");
  EXPECT_THAT(report_.verdicts[sim::Invariant::kValidReplies].violations, IsEmpty());
  checks_.NewTap()->OnProtocolError(0, "a reply without a command");
  EXPECT_EQ(report_.verdicts[sim::Invariant::kValidReplies].violations.size(), 1);
}

TEST_F(OutputChecksTest, AnAlarmIsAViolationUnlessItHasAKnownCause) {
  checks_.OnLog(1, /*is_warning=*/true, "Connection with 10.0.0.1:6379 lost after 3 s");
  checks_.OnLog(1, true,
                "== CRITICAL == This slot-import-target is sending an error: '-NOREPLICAS");
  EXPECT_THAT(report_.verdicts[sim::Invariant::kNoAlarm].violations, IsEmpty());
  EXPECT_THAT(report_.observations, Contains("log: Connection with # lost after # s"));
  checks_.OnLog(1, true, "Bad message length or signature received", "some_bug");
  checks_.NoteDamagedFiles(1);
  checks_.OnLog(1, true, "Wrong RDB checksum");
  ASSERT_EQ(report_.verdicts[sim::Invariant::kNoAlarm].violations.size(), 1);
  EXPECT_THAT(report_.verdicts[sim::Invariant::kNoAlarm].violations[0].known_bug, IsEmpty());
}

TEST_F(OutputChecksTest, DamagedFilesExplainOnlyWhatTheyCanCause) {
  checks_.NoteDamagedFiles(1);
  checks_.OnLog(2, true, "== CRITICAL == This replica is sending an error to its primary");
  EXPECT_THAT(report_.verdicts[sim::Invariant::kNoAlarm].violations, IsEmpty());
  checks_.OnLog(2, true, "Wrong RDB checksum");
  checks_.OnLog(1, true, "Bad message length or signature received");
  EXPECT_EQ(report_.verdicts[sim::Invariant::kNoAlarm].violations.size(), 2);
}

TEST(MigrationBugsTest, AStreamErrorIsKnownOnlyWhileTheReplicaLacksTheImport) {
  const std::string created = "New slot import job created: {name: " + std::string(40, 'a');
  MigrationBugs bugs(/*uses_databases=*/false);
  EXPECT_THAT(bugs.OfStream({}, 1, 0, ""), IsEmpty());
  bugs.OnLog({}, 0, created);
  EXPECT_EQ(bugs.OfStream({}, 1, 0, ""), "import_command_split");
  bugs.OnLog({}, 1, created);
  EXPECT_THAT(bugs.OfStream({}, 1, 0, ""), IsEmpty());
  EXPECT_THAT(bugs.OfLosses({}, 0), IsEmpty());
}

TEST(MigrationBugsTest, AScriptInATransactionExplainsALossOnlyDuringAnExport) {
  const auto at = [](int seconds) { return Instant{} + Seconds(seconds); };
  const std::string job = "Slot migration {name: a, operation: export} ";
  MigrationBugs bugs(/*uses_databases=*/false);
  bugs.OnCommandAfterScript(at(1), 0);
  bugs.OnLog(at(2), 0, job + "state transition: waiting-to-snapshot -> snapshotting");
  bugs.OnCommandAfterScript(at(3), 1);
  bugs.OnLog(at(4), 0, job + "finished. State: success");
  bugs.OnCommandAfterScript(at(5), 0);
  EXPECT_THAT(bugs.OfLosses(at(6), 0), IsEmpty());
  bugs.OnCommandAfterScript(at(3), 0);
  EXPECT_THAT(bugs.OfLosses(at(2), 0), IsEmpty());
  EXPECT_EQ(bugs.OfLosses(at(6), 0), "export_skips_after_script");
}

TEST(MigrationBugsTest, SeveralDatabasesExplainOnlyWrongValuesAfterAnImportOfTheNode) {
  MigrationBugs bugs(/*uses_databases=*/true);
  const Instant import_at = Instant{} + Seconds(5);
  bugs.OnLog(import_at, 0, "New slot import job created: {name: " + std::string(40, 'a'));
  EXPECT_THAT(bugs.OfCopies(import_at - Millis(1), 0), IsEmpty());
  EXPECT_THAT(bugs.OfLosses(import_at - Millis(1), 0), IsEmpty());
  EXPECT_EQ(bugs.OfCopies(import_at, 0), "import_mixes_databases");
  EXPECT_EQ(bugs.OfLosses(import_at, 0), "export_omits_select");
  EXPECT_THAT(bugs.OfCopies(import_at, 1), IsEmpty());
  EXPECT_THAT(bugs.OfLosses(import_at, 1), IsEmpty());
  EXPECT_EQ(bugs.OfStream(import_at, 0, 0, "== CRITICAL == WRONGTYPE"), "import_mixes_databases");
  EXPECT_THAT(bugs.OfStream(import_at, 0, 0, "== CRITICAL == unknown command"), IsEmpty());
  EXPECT_THAT(bugs.OfStream(import_at, 0, 0, "Protocol error (x)"), IsEmpty());
}

}  // namespace
}  // namespace gossamer::guest
