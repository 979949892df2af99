#include "sim/check/common/verdict.h"

#include <gtest/gtest.h>

#include <cstdint>

namespace gossamer::sim {
namespace {

TEST(VerdictTest, EachInvariantIsFoundByItsName) {
  const Verdicts verdicts;
  for (const InvariantInfo& info : Invariants()) {
    EXPECT_EQ(InvariantNamed(verdicts[info.id].name()), info.id);
    EXPECT_TRUE(info.on_binaries() || !info.on_groups()) << "only binaries form groups";
  }
  EXPECT_EQ(InvariantName(Invariant::kNoLostWrite), "no_lost_write");
  EXPECT_FALSE(InvariantNamed("all").has_value());
}

TEST(VerdictTest, KnownBugsDoNotCrowdOutANewViolation) {
  InvariantVerdict verdict{Invariant::kQuorumWin};
  EXPECT_EQ(verdict.result(), Verdict::kInconclusive);
  for (int i = 0; i < 30; ++i) verdict.Record({}, 1, "old", "some_bug");
  verdict.Record({}, 2, "new");
  EXPECT_EQ(verdict.violation_count(), 31U);
  ASSERT_EQ(verdict.violations.size(), InvariantVerdict::kKept + 1);
  EXPECT_EQ(verdict.violations.front().text, "old; known bug some_bug");
  EXPECT_EQ(verdict.violations.back().text, "new");
  EXPECT_EQ(verdict.result(), Verdict::kFail);
}

TEST(VerdictTest, PartsAddUpToTheEarliestViolations) {
  Verdicts verdicts;
  for (int64_t second = 30; second > 0; --second) {
    InvariantVerdict part{Invariant::kLinearizable};
    part.Count("");
    part.Count("a reason");
    part.Report(Instant{} + Seconds(second), 0, "stale");
    verdicts.Add(part);
  }
  const InvariantVerdict& sum = verdicts[Invariant::kLinearizable];
  EXPECT_EQ(sum.judged, 30U);
  EXPECT_EQ(sum.exempt(), 30U);
  EXPECT_EQ(sum.violations.front().at, Instant{} + Seconds(1));
  EXPECT_EQ(sum.violations.back().at, Instant{} + Seconds(InvariantVerdict::kKept));
}

}  // namespace
}  // namespace gossamer::sim
