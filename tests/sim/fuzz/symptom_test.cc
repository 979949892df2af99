#include "sim/fuzz/symptom.h"

#include <gtest/gtest.h>

#include "sim/measure/run_report.h"

namespace gossamer::sim {
namespace {

RunReport Report() {
  RunReport report;
  for (const char* name : {"vote_once", "convergence"}) {
    Expectation e;
    e.kind = ExpectKind::kInvariant;
    e.name = name;
    report.scenario.expect.push_back(e);
  }
  return report;
}

TEST(SymptomTest, ASafetyViolationTakesPrecedenceOverItsConsequences) {
  RunReport report = Report();
  EXPECT_FALSE(SymptomOf(report).has_value());
  report.violations = {{Invariant::kConvergence, Instant{} + Seconds(5), 0, "views differ"},
                       {Invariant::kVoteOnce, Instant{} + Seconds(9), 0, "node 1 voted twice"}};
  EXPECT_EQ(SymptomOf(report)->rule, "vote_once");
}

TEST(SymptomTest, OnlyWhatIsExpectedCounts) {
  RunReport report = Report();
  report.violations = {{Invariant::kQuorumWin, Instant{} + Seconds(5), 0, "node 1 won alone"}};
  EXPECT_FALSE(SymptomOf(report).has_value());
  report.scenario.expect.front().name = "all";
  EXPECT_EQ(SymptomOf(report)->rule, "quorum_win");
  report.violations = {
      {Invariant::kFalseFail, Instant{} + Seconds(5), 0, "node 1 set FAIL on node 2"}};
  EXPECT_FALSE(SymptomOf(report).has_value()) << "no promise of the protocol";
}

TEST(SymptomTest, KindsLeaveOutNumbersAndWhatComesAfterTheFirstClause) {
  const Symptom one{"ok", "not ok at 121s: 2 slots of shard 1 have no server"};
  const Symptom other{"ok", "not ok at 99.5s: 16,384 slots of shard 12 have no server; 7 more"};
  EXPECT_EQ(one.Kind(), other.Kind());
  EXPECT_NE(one.Kind(), (Symptom{"ok", "not ok at 121s: shard 1 is lost, 2 slots"}).Kind());
}

}  // namespace
}  // namespace gossamer::sim
