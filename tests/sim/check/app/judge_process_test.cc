#include "sim/check/app/judge_process.h"

#include <cstddef>
#include <cstdint>
#include <string>

#include "gtest/gtest.h"

namespace gossamer::sim::app {
namespace {

// Slots are down from 10 s to 15 s of 60, and the traffic to the cluster has recovered at once.
class JudgeProcessTest : public testing::Test {
 protected:
  using enum ApplicationState;

  static Instant At(int64_t ms) { return Instant{} + Millis(ms); }

  JudgeProcessTest() {
    log_.started = Instant{};
    service_.end = At(60'000);
    service_.down = {{At(10'000), At(15'000)}};
    service_.disturbances = {At(10'000)};
    service_.grace = Seconds(10);
  }

  // There are ten requests per second. Status 0 leaves them without a response.
  void Respond(int64_t from_ms, int64_t to_ms, uint16_t status, int64_t step_ms = 100) {
    if (!log_.process.http) log_.process.http = HttpLog{.paths = {"GET /"}};
    log_.process.http->requests.resize(600);
    for (int64_t ms = from_ms; ms < to_ms; ms += step_ms) {
      HttpRequest& request = log_.process.http->requests[static_cast<size_t>(ms / 100)];
      request = {.sent = At(ms)};
      if (status != 0) request = {At(ms), At(ms), 0, status, HttpRequest::Result::kAnswered};
    }
  }
  void Crash(int64_t from_ms, int64_t to_ms) {
    for (int64_t ms = from_ms; ms < to_ms; ms += 1000)
      log_.process.restarts.push_back({At(ms), "exits with code 1"});
  }
  CopyVerdict Expect(ApplicationState state, const std::string& text = "") {
    CopyVerdict verdict{.state = kRecovered, .recovery = Duration{}};
    JudgeProcess(log_, service_, &verdict);
    EXPECT_EQ(verdict.state, state) << verdict.problem;
    EXPECT_NE(verdict.problem.find(text), std::string::npos) << verdict.problem;
    return verdict;
  }

  CopyLog log_;
  ServiceTimes service_;
};

TEST_F(JudgeProcessTest, TheLastFailedResponseEndsTheRecovery) {
  Respond(0, 60'000, 200);
  Respond(0, 2000, 503);
  Respond(10'000, 18'100, 500);
  Respond(30'000, 31'000, 404);
  EXPECT_EQ(Expect(kRecovered).recovery, Seconds(3));
  Respond(25'000, 25'100, 500);
  Expect(kStuck, "the last at 25.000 s (500)");
}

TEST_F(JudgeProcessTest, TheGracePeriodBeginsAtTheLastDisturbance) {
  Respond(0, 60'000, 200);
  Respond(40'000, 41'100, 500);
  service_.disturbances.push_back(At(40'000));
  EXPECT_EQ(Expect(kRecovered).recovery, Seconds(1));
}

TEST_F(JudgeProcessTest, UsualFailuresAreNotBlamedOnTheFault) {
  Respond(0, 60'000, 200);
  Respond(1000, 60'000, 500, 3000);
  Expect(kUndecided, "fail without any fault; 3 of 100");
  Respond(10'000, 60'000, 500);
  Expect(kStuck);
}

TEST_F(JudgeProcessTest, RequestsThatHangAtTheEndLeaveItOpen) {
  Respond(0, 60'000, 200);
  Respond(59'500, 60'000, 0);
  Expect(kRecovered);
  Respond(50'000, 60'000, 0);
  Expect(kUndecided, "fail or hang");
}

TEST_F(JudgeProcessTest, NothingIsBlamedWhileSlotsAreDown) {
  Respond(0, 10'000, 200);
  Respond(10'000, 60'000, 500);
  Crash(10'000, 60'000);
  service_.down[0].until = kNever;
  Expect(kUndecided, "restarting at the end");
}

TEST_F(JudgeProcessTest, OnlyACrashLoopThatLastsFails) {
  Crash(10'000, 30'000);
  Expect(kRecovered);
  Crash(30'000, 60'000);
  Expect(kFailed, "keeps crashing; 45 times since 15.000 s");
  service_.down[0].until = At(55'000);
  Expect(kUndecided);
}

}  // namespace
}  // namespace gossamer::sim::app
