#include "sim/app/recovery.h"

#include <algorithm>
#include <cmath>
#include <string>

#include "core/base/rng.h"
#include "gtest/gtest.h"
#include "sim/app/judge_application.h"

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
                    .name = "get",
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
    return JudgeRecovery(log_, service_);
  }
  void ExpectVerdict(State state, const std::string& text = "") {
    const CopyVerdict verdict = Judge();
    EXPECT_EQ(verdict.state, state) << verdict.problem;
    EXPECT_NE(verdict.problem.find(text), std::string::npos) << verdict.problem;
  }

  CopyLog log_;
  ServiceTimes service_{.end = AtMs(60'000),
                        .down = {{AtMs(10'000), AtMs(15'000)}},
                        .disturbances = {AtMs(10'000)},
                        .shard_of_slot = {0, 1, 2},
                        .hit_shards = {0},
                        .down_shards = {},
                        .gone_at = {kNever, Instant{-1}, Instant{-1}},
                        .grace = Seconds(10)};
};

TEST_F(RecoveryTest, CountsOnlyTheTimeAfterTheCluster) {
  RecoverAt(17'500);
  ExpectVerdict(State::kRecovered);
  EXPECT_EQ(Judge().recovery, Millis(2500));
}

TEST_F(RecoveryTest, SilenceOnOneShardIsAFailure) {
  RecoverAt(60'000);
  ExpectVerdict(State::kStuck, "none to shard 0 has succeeded since 9.900 s");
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
  ExpectVerdict(State::kUndecided, "slots are down");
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
  ExpectVerdict(State::kStuck, "commands hang; 49 have no reply");
  const ApplicationReport report = JudgeApplication({{log_}, {}, {}, {}}, service_);
  EXPECT_EQ(report.outcome.hanging, 49U);
  EXPECT_EQ(report.evidence.at(0),
            "49 commands hang on 1 connection; the first is GET to 10.0.0.0:6379 (node 0), sent at "
            "10.000 s");
}

TEST_F(RecoveryTest, ABlockingCommandHangsOnlyIfItsNodeIsGone) {
  RecoverAt(15'000);
  Send(2, AtMs(1000), Result::kUnanswered).blocks = true;
  ExpectVerdict(State::kRecovered);
  service_.gone_at[2] = AtMs(10'000);
  ExpectVerdict(State::kStuck, "commands hang");
}

TEST_F(RecoveryTest, RecurringErrorsFailUnlessTheyAreUsualOrRetried) {
  RecoverAt(15'000);
  SendAll(0, 10'000, 60'000, Result::kError, 1000);
  ExpectVerdict(State::kStuck, "commands keep failing");
  const CopyLog failing = log_;
  for (SentCommand& command : log_.commands) command.retried = command.failed();
  ExpectVerdict(State::kRecovered);
  log_ = failing;
  Send(0, AtMs(5000), Result::kError);
  ExpectVerdict(State::kRecovered);
}

TEST_F(RecoveryTest, ErrorsThatHaveEndedAreARecovery) {
  RecoverAt(15'000);
  SendAll(0, 10'000, 55'000, Result::kError, 1000);
  ExpectVerdict(State::kRecovered);
}

TEST_F(RecoveryTest, FailedConnectsCountOnlyIfRequestsAreMissing) {
  RecoverAt(15'000);
  FailConnects(10'000);
  ExpectVerdict(State::kRecovered);
  SendAll(0, 50, 10'000);
  ExpectVerdict(State::kStuck, "connects keep failing");
  const ApplicationReport report = JudgeApplication({{log_}, {}, {}, {}}, service_);
  EXPECT_TRUE(report.evidence.at(0).starts_with("it keeps dialing 10.0.0.0:6379 (node 0): 100 "));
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

TEST_F(RecoveryTest, RandomTrafficOfAnyRateRaisesNoFalseAlarm) {
  FailConnects(10'000);
  int recovered = 0;
  for (uint64_t seed = 0; seed < 1000; ++seed) {
    Rng rng(seed, "traffic");
    log_.commands.clear();
    const double mean_us = 20'000.0 * std::pow(2, static_cast<double>(seed % 10));
    for (Instant at; at < service_.end;) {
      const auto shard = static_cast<Slot>(rng.Below(3));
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
