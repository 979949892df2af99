#include "sim/check/app/recovery.h"

#include <algorithm>
#include <cmath>
#include <string>

#include "core/base/rng.h"
#include "gtest/gtest.h"
#include "sim/check/app/judge_application.h"

namespace gossamer::sim::app {
namespace {

using Result = SentCommand::Result;
using State = ApplicationState;

Instant AtMs(int64_t ms) { return Instant{} + Millis(ms); }

// Slot i belongs to shard i, whose primary is node i. Shard 0 is down from 10 s to 15 s of 60.
class RecoveryTest : public testing::Test {
 protected:
  RecoveryTest() {
    log_.started = Instant{};
    log_.errors = {{"CLUSTERDOWN", "CLUSTERDOWN"}, {"OOM", "OOM"}};
    for (uint32_t node = 0; node < 3; ++node)
      log_.connections.push_back({"10.0.0." + std::to_string(node) + ":6379", Instant{}, node});
  }

  SentCommand& Send(Slot shard, Instant at, Result result = Result::kOk) {
    return log_.commands.emplace_back(
        SentCommand{.sent = at,
                    .ended = result == Result::kUnanswered ? kNever : at,
                    .name = name_,
                    .connection = shard,
                    .slot = shard,
                    .result = result});
  }
  void SendAll(Slot shard, int64_t from_ms, int64_t to_ms, Result result = Result::kOk,
               int64_t step_ms = 100) {
    for (int64_t ms = from_ms; ms < to_ms; ms += step_ms) Send(shard, AtMs(ms), result);
  }
  void RecoverAt(int64_t ms) {
    SendAll(0, 0, 10'000);
    SendAll(0, ms, 60'000);
    SendAll(1, 0, 60'000);
  }
  void FailConnects(int64_t from_ms) {
    for (int64_t ms = from_ms; ms < 60'000; ms += 500)
      log_.connections.push_back({"10.0.0.0:6379", AtMs(ms), std::nullopt, AtMs(ms), true});
  }
  CopyVerdict Judge() {
    std::ranges::stable_sort(log_.commands, {}, &SentCommand::sent);
    return JudgeRecovery({&log_, 1}, service_).front();
  }
  void ExpectVerdict(State state, const std::string& text = "") {
    const CopyVerdict verdict = Judge();
    EXPECT_EQ(verdict.state, state) << verdict.problem;
    EXPECT_NE(verdict.problem.find(text), std::string::npos) << verdict.problem;
  }

  std::string_view name_ = "get";  // of the next commands
  CopyLog log_;
  ServiceTimes service_{.end = AtMs(60'000),
                        .down = {{AtMs(10'000), AtMs(15'000)}},
                        .disturbances = {AtMs(10'000)},
                        .shard_of_slot = {0, 1, 2},
                        .hit_shards = {0},
                        .down_shards = {},
                        .gone_at = {kNever, Instant{-1}, Instant{-1}},
                        .grace = Seconds(10),
                        .shard_of_node = {0, 1, 2}};
};

TEST_F(RecoveryTest, CountsOnlyTheTimeAfterTheCluster) {
  RecoverAt(17'500);
  ExpectVerdict(State::kRecovered);
  EXPECT_EQ(Judge().recovery, Millis(2500));
}

TEST_F(RecoveryTest, SilenceOnOneShardIsAFailure) {
  RecoverAt(60'000);
  ExpectVerdict(State::kStuck, "no command to shard 0 has succeeded since 9.900 s");
  EXPECT_EQ(Judge().recovery, std::nullopt);
}

TEST_F(RecoveryTest, SilenceWithinTheGracePeriodIsUndecided) {
  RecoverAt(60'000);
  service_.down[0].until = AtMs(50'100);
  ExpectVerdict(State::kUndecided, "too soon");
  service_.down[0].until = AtMs(50'000);
  ExpectVerdict(State::kStuck);
}

TEST_F(RecoveryTest, AKeyThatIsUsedOnlyAtTheStartIsNoFailure) {
  RecoverAt(15'000);
  SendAll(2, 0, 2000, Result::kOk, 10);
  ExpectVerdict(State::kRecovered);
  service_.hit_shards = {2};
  ExpectVerdict(State::kUndecided, "too little traffic");
}

TEST_F(RecoveryTest, RareCommandsAreUndecided) {
  SendAll(0, 0, 60'000, Result::kOk, 20'000);
  ExpectVerdict(State::kUndecided, "too little traffic");
}

TEST_F(RecoveryTest, ALostShardIsNotTheApplicationsFault) {
  service_.down[0].until = kNever;
  service_.down_shards = {0};
  SendAll(0, 0, 10'000);
  SendAll(0, 10'000, 60'000, Result::kError);
  SendAll(1, 0, 10'000);
  // One thread may wait for the lost shard.
  ExpectVerdict(State::kUndecided, "shards are down");
  SendAll(1, 10'000, 60'000);
  ExpectVerdict(State::kWorksInPart);
}

TEST_F(RecoveryTest, NeitherIsAPartitionOrAFullPrimary) {
  RecoverAt(60'000);
  log_.cut_off_at = AtMs(59'950);
  ExpectVerdict(State::kUndecided);
  log_.cut_off_at = Instant{-1};
  Send(0, AtMs(59'000), Result::kError).error = 1;
  ExpectVerdict(State::kUndecided);
}

TEST_F(RecoveryTest, StuckThreadsFailAlthoughOthersWork) {
  RecoverAt(15'000);
  SendAll(0, 10'000, 14'900, Result::kUnanswered);
  // A library that multiplexes may have given them up.
  ExpectVerdict(State::kRecovered);
  log_.connections[0].has_waiting_thread = true;
  ExpectVerdict(State::kStuck, "commands hang; 49 have no reply");
  const ApplicationReport report = JudgeApplication({{log_}, {}, {}, {}}, service_);
  EXPECT_EQ(report.outcome.hanging, 49U);
  EXPECT_EQ(report.evidence.at(0),
            "49 commands hang on 1 connection; the first is GET to 10.0.0.0:6379 (node 0), sent at "
            "10.000 s");
}

TEST_F(RecoveryTest, ABlockingCommandHangsAfterItsTimeoutOrWithoutItsNode) {
  RecoverAt(15'000);
  Send(2, AtMs(1000), Result::kUnanswered).blocks = true;
  ExpectVerdict(State::kRecovered);
  const CopyLog waiting = log_;
  for (SentCommand& command : log_.commands) command.block_limit_ms = 1000;
  ExpectVerdict(State::kStuck, "commands hang");
  log_ = waiting;
  log_.out_of_reach = {2};
  ExpectVerdict(State::kStuck, "commands hang");
  log_ = waiting;
  service_.gone_at[2] = AtMs(10'000);
  ExpectVerdict(State::kStuck, "commands hang");
}

TEST_F(RecoveryTest, RecurringErrorsFailUnlessTheyAreUsualOrRetried) {
  RecoverAt(15'000);
  SendAll(0, 10'000, 60'000, Result::kError, 1000);
  ExpectVerdict(State::kStuck, "commands keep failing");
  const CopyLog failing = log_;
  for (SentCommand& command : log_.commands) command.retried = command.result != Result::kOk;
  ExpectVerdict(State::kRecovered);
  log_ = failing;
  SendAll(0, 0, 10'000, Result::kError, 5000);
  ExpectVerdict(State::kRecovered);
  SendAll(0, 10'000, 60'000, Result::kError);
  ExpectVerdict(State::kStuck, "commands keep failing");
}

TEST_F(RecoveryTest, RedirectionsFailUnlessTheyAreFollowed) {
  RecoverAt(15'000);
  SendAll(0, 15'000, 60'000, Result::kRedirected);
  ExpectVerdict(State::kStuck, "commands keep failing");
  for (SentCommand& command : log_.commands) command.retried = command.sent < AtMs(59'500);
  ExpectVerdict(State::kRecovered);
}

TEST_F(RecoveryTest, AProducerDoesNotHideADeadConsumer) {
  RecoverAt(15'000);
  name_ = "lpop";
  SendAll(0, 0, 10'000);
  // It may be a job that has ended.
  ExpectVerdict(State::kUndecided, "no LPOP to shard 0 has succeeded since 9.900 s");
  Send(0, AtMs(10'000), Result::kDropped);
  ExpectVerdict(State::kStuck, "no LPOP to shard 0 has succeeded since 9.900 s");
  SendAll(0, 32'000, 60'000);
  ExpectVerdict(State::kRecovered);
  EXPECT_EQ(Judge().recovery, Seconds(17));
}

TEST_F(RecoveryTest, CommandsThatPileUpOnADeadConnectionHang) {
  RecoverAt(15'000);
  SendAll(0, 10'000, 60'000, Result::kUnanswered, 1000);
  ExpectVerdict(State::kStuck, "had not recovered after 45 s: commands hang");
}

TEST_F(RecoveryTest, AWaitingCommandDoesNotHideADeadLoop) {
  SendAll(0, 0, 10'000);
  Send(0, AtMs(10'000), Result::kDropped);
  name_ = "blpop";
  SentCommand& waiting = Send(0, AtMs(15'000), Result::kUnanswered);
  waiting.blocks = true;
  waiting.connection = 1;
  ExpectVerdict(State::kStuck, "no GET to shard 0");
}

TEST_F(RecoveryTest, ACommandThatEndsWithoutAnInterruptionIsNoFailure) {
  RecoverAt(15'000);
  name_ = "set";
  SendAll(0, 0, 5000);
  SendAll(1, 0, 10'000, Result::kOk, 500);
  ExpectVerdict(State::kRecovered);
}

TEST_F(RecoveryTest, AJobThatEndsJustBeforeTheFaultIsUndecided) {
  for (int64_t ms = 0; ms < 9850; ms += 50) Send(static_cast<Slot>(ms / 50 % 3), AtMs(ms));
  ExpectVerdict(State::kUndecided, "it has sent nothing since 9.800 s");
}

TEST_F(RecoveryTest, TheWritesOfAWarmingCacheMayEndAtAFault) {
  RecoverAt(15'000);
  FailConnects(10'000);
  name_ = "set";
  for (int64_t ms = 0, step = 5; ms < 10'000; ms += step, step += 3) Send(0, AtMs(ms));
  ExpectVerdict(State::kRecovered);
  // They come again when the keys expire.
  SendAll(0, 40'000, 41'000);
  EXPECT_EQ(Judge().recovery, Duration{});
}

TEST_F(RecoveryTest, ARareCommandThatStopsAtAFaultIsUndecided) {
  RecoverAt(15'000);
  name_ = "set";
  SendAll(0, 500, 10'000, Result::kOk, 3000);
  ExpectVerdict(State::kUndecided, "no SET to shard 0");
}

TEST_F(RecoveryTest, AnotherCopyMayTakeOver) {
  SendAll(0, 0, 10'000);
  SendAll(0, 15'000, 60'000);
  std::vector<CopyLog> copies = {log_, log_};
  for (int64_t ms = 0; ms < 60'000; ms += 100) {
    log_.commands = {Send(1, AtMs(ms))};
    copies[ms < 10'000 ? 0 : 1].commands.push_back(log_.commands.front());
  }
  EXPECT_EQ(JudgeRecovery(copies, service_).front().state, State::kRecovered);
  EXPECT_EQ(JudgeRecovery({copies.data(), 1}, service_).front().state, State::kStuck);
}

TEST_F(RecoveryTest, AnErrorOfTheApplicationMustBeNew) {
  RecoverAt(15'000);
  log_.errors[0].code = "BUSYGROUP";
  SendAll(1, 12'000, 60'000, Result::kError, 6000);
  ExpectVerdict(State::kUndecided, "keeps getting BUSYGROUP");
  SendAll(1, 12'000, 60'000, Result::kError, 500);
  ExpectVerdict(State::kStuck, "commands keep failing");
}

TEST_F(RecoveryTest, ALoadThatDropsAfterTheRecoveryIsNoStall) {
  SendAll(0, 0, 10'000);
  SendAll(0, 15'000, 40'000);
  SendAll(0, 40'000, 60'000, Result::kOk, 1000);
  FailConnects(10'000);
  ExpectVerdict(State::kRecovered);
  EXPECT_EQ(Judge().recovery, Duration{});
}

TEST_F(RecoveryTest, KeysThatChangeWithTheTimeAreNoFailure) {
  RecoverAt(15'000);
  SendAll(2, 0, 10'000);
  SendAll(1, 10'050, 60'000);
  ExpectVerdict(State::kRecovered);
  service_.hit_shards = {0, 2};
  ExpectVerdict(State::kUndecided, "other commands have taken its place");
}

TEST_F(RecoveryTest, LessTrafficWithoutACauseIsUndecided) {
  RecoverAt(15'000);
  SendAll(0, 50, 10'000);
  ExpectVerdict(State::kUndecided, "fewer commands succeed");
}

TEST_F(RecoveryTest, StallsCountUntilTheLastOne) {
  SendAll(0, 0, 10'000);
  for (const int64_t ms : {15'000, 20'000, 25'000}) SendAll(0, ms, ms + 2000);
  SendAll(0, 30'000, 60'000);
  FailConnects(10'000);
  ExpectVerdict(State::kRecovered);
  EXPECT_EQ(Judge().recovery, Seconds(15));
  std::erase_if(log_.commands, [](const SentCommand& one) { return one.sent > AtMs(32'000); });
  log_.connections.resize(3 + 44);
  service_.end = AtMs(32'000);
  EXPECT_GE(Judge().state, State::kUndecided);
}

TEST_F(RecoveryTest, ABlockingCommandIsServedFromWhenItIsSent) {
  for (const int64_t ms : {0, 2000, 4000, 6000, 8000}) {
    SentCommand& command = Send(0, AtMs(ms));
    command.blocks = true;
    command.ended = AtMs(ms + 1999);
  }
  for (int64_t ms = 15'010; ms < 58'000; ms += 2000) {
    SentCommand& command = Send(0, AtMs(ms));
    command.blocks = true;
    command.ended = AtMs(ms + 1999);
  }
  EXPECT_EQ(Judge().recovery, Millis(10));
}

TEST_F(RecoveryTest, ErrorsThatHaveEndedAreARecovery) {
  RecoverAt(15'000);
  SendAll(0, 10'000, 55'000, Result::kError, 1000);
  ExpectVerdict(State::kRecovered);
  EXPECT_EQ(Judge().recovery, Seconds(39));
}

TEST_F(RecoveryTest, FailedConnectsCountOnlyIfRequestsAreMissing) {
  RecoverAt(15'000);
  FailConnects(10'000);
  ExpectVerdict(State::kRecovered);
  SendAll(0, 50, 10'000);
  ExpectVerdict(State::kStuck, "connects keep failing");
  const ApplicationReport report = JudgeApplication({{log_}, {}, {}, {}}, service_);
  EXPECT_TRUE(report.evidence.at(0).starts_with("it keeps dialing 10.0.0.0:6379 (node 0): 100 "));
  // A longer round trip explains it as well.
  for (SentCommand& command : log_.commands)
    command.ended = command.sent + Millis(command.sent < AtMs(10'000) ? 1 : 5);
  ExpectVerdict(State::kUndecided, "fewer commands succeed");
}

TEST_F(RecoveryTest, TheExitCodeDecidesOnlyAfterTheFault) {
  SendAll(0, 0, 9000);
  log_.end = {AtMs(9000), ""};
  ExpectVerdict(State::kUndecided, "before the first fault");
  log_.end = {AtMs(20'000), ""};
  ExpectVerdict(State::kUndecided, "before it has recovered");
  Send(0, AtMs(19'000));
  ExpectVerdict(State::kFinished);
  log_.end->failure = "exits with code 1";
  ExpectVerdict(State::kFailed, "exits with code 1");
}

TEST_F(RecoveryTest, AnExitWithCodeZeroDoesNotHideASilentShard) {
  RecoverAt(60'000);
  log_.end = {AtMs(60'000), ""};
  ExpectVerdict(State::kUndecided, "before it has recovered: its commands stop");
}

TEST_F(RecoveryTest, RandomTrafficOfAnyRateRaisesNoFalseAlarm) {
  FailConnects(10'000);
  int recovered = 0;
  for (uint64_t seed = 0; seed < 1000; ++seed) {
    Rng rng(seed, "traffic");
    log_.commands.clear();
    const double mean_us = 20'000.0 * std::pow(2, static_cast<double>(seed % 10));
    for (Instant at; at < service_.end;) {
      const auto shard = static_cast<Slot>(rng.Below(3));
      name_ = rng.Chance(1, 10) ? "set" : "get";
      if (shard != 0 || at < AtMs(10'000) || at >= AtMs(15'000)) Send(shard, at);
      const double uniform = static_cast<double>(1 + rng.Below(1'000'000)) / 1e6;
      at = at + Micros(static_cast<int64_t>(-std::log(uniform) * mean_us));
    }
    const CopyVerdict verdict = Judge();
    ASSERT_NE(verdict.state, State::kStuck) << "seed " << seed << ": " << verdict.problem;
    recovered += verdict.state == State::kRecovered ? 1 : 0;
  }
  EXPECT_GE(recovered, 500);
}

}  // namespace
}  // namespace gossamer::sim::app
