#include "sim/check/nodes/key_order.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <string>

namespace gossamer::sim::traffic {
namespace {

class KeyOrderTest : public testing::Test {
 protected:
  ValueId ValueOf(const std::string& text) {
    if (text.empty()) return kAbsent;
    const gossamer::Key key = keys_.KeyOf(KeyName(0));
    keys_.Put({}, key, keys_.Find({}, key), text, {});
    return values_.Read(keys_, 0);
  }

  // The node has the number of its term.
  void Write(uint32_t term, const std::string& before, const std::string& after,
             bool answered = true) {
    Operation& operation = operations_.emplace_back();
    operation.arguments = {"SET", KeyName(0), after};
    operation.node = term;
    operation.run_at = Instant{} + Seconds(std::ssize(operations_));
    if (answered) operation.released_at = operation.run_at + reply_delay_;
    if (answered) operation.reply.emplace();
    order_.Add(
        Access{&operation, 0, term, ValueOf(before), ValueOf(after), {}, false, stale_reads_});
  }

  InvariantVerdict Judged(Invariant rule) {
    Verdicts verdicts;
    order_.Judge(1, values_, {}, LossPolicy(&hazards_, /*strict=*/false), &verdicts);
    return verdicts[rule];
  }
  size_t Violations() { return Judged(Invariant::kLinearizable).violations.size(); }

  KeyOrder order_;
  HazardLog hazards_;
  Duration reply_delay_;
  bool stale_reads_ = false;

 private:
  Keyspace keys_{{.by_slot = false}};
  Values values_;
  std::deque<Operation> operations_;
};

TEST_F(KeyOrderTest, AnUnansweredWriteMayTakeEffectOrNot) {
  Write(1, "", "a");
  Write(1, "a", "b", /*answered=*/false);
  Write(1, "b", "c");
  Write(1, "c", "d", /*answered=*/false);
  Write(1, "c", "e");
  EXPECT_EQ(Violations(), 0U);
  Write(1, "d", "f");
  EXPECT_EQ(Violations(), 1U);
}

TEST_F(KeyOrderTest, AFailoverMayLoseWritesOnce) {
  Write(1, "", "a");
  Write(1, "a", "b");
  order_.Add(NewTerm{0, 2, true});
  Write(2, "a", "c");
  EXPECT_EQ(Violations(), 0U);
  EXPECT_EQ(Judged(Invariant::kLinearizable).exempt(), 1U);
  Write(2, "a", "d");
  EXPECT_EQ(Violations(), 1U);
}

TEST_F(KeyOrderTest, AMigrationLacksOnlyWhatAReplacedPrimaryHasWritten) {
  Write(1, "", "a");
  order_.Add(NewTerm{0, 3, true});
  Write(3, "a", "b");
  Write(1, "a", "c");
  order_.Add(Handover{0});
  Write(2, "b", "d");
  EXPECT_EQ(Violations(), 0U);
  order_.Add(Handover{0});
  Write(3, "b", "e");
  EXPECT_EQ(Violations(), 1U);
}

TEST_F(KeyOrderTest, AMigrationLosesNothingUnlessItBreaks) {
  Write(1, "", "a");
  order_.Add(Handover{0});
  Write(2, "", "b");
  EXPECT_EQ(Violations(), 1U);
  order_.Add(Handover{0});
  order_.Add(BrokenMigration{0});
  Write(1, "", "c");
  EXPECT_EQ(Violations(), 1U);
}

TEST_F(KeyOrderTest, AFlushIsADeletion) {
  Write(1, "", "a");
  order_.Add(Overwrite{0, kAbsent});
  Write(1, "", "b");
  EXPECT_EQ(Violations(), 0U);
}

TEST_F(KeyOrderTest, AReplacedPrimaryMustNotAcknowledgeWhereLeasesPromiseIt) {
  Write(1, "", "a");
  order_.Add(NewTerm{0, 2, true});
  Write(1, "a", "b");
  Write(2, "a", "c");
  Write(1, "b", "d", /*answered=*/false);
  EXPECT_TRUE(Judged(Invariant::kExclusiveWrites).violations.empty());
  Write(1, "d", "e");
  const InvariantVerdict verdict = Judged(Invariant::kExclusiveWrites);
  ASSERT_EQ(verdict.violations.size(), 1U);
  EXPECT_THAT(
      verdict.violations[0].text,
      testing::HasSubstr(
          "then `SET {3560}:text c` on node 2 at 3.000 s, then `SET {3560}:text e` on node 1"));
  hazards_.Add({Hazard::kTakeover, 0, Instant{}, kNever, SlotSet::All()});
  EXPECT_TRUE(Judged(Invariant::kExclusiveWrites).violations.empty());
}

TEST_F(KeyOrderTest, AReplacedPrimaryMustNotAnswerAReadUnlessThatIsAllowed) {
  Write(1, "", "a");
  order_.Add(NewTerm{0, 2, true});
  Write(2, "a", "b");
  stale_reads_ = true;
  Write(1, "a", "a");
  EXPECT_TRUE(Judged(Invariant::kExclusiveWrites).violations.empty());
  stale_reads_ = false;
  Write(1, "a", "a");
  EXPECT_EQ(Judged(Invariant::kExclusiveWrites).violations.size(), 1U);
}

TEST_F(KeyOrderTest, AReplyMustNotLeaveAfterTheSuccessorHasRunACommand) {
  reply_delay_ = Millis(999);
  Write(1, "", "a");
  order_.Add(NewTerm{0, 2, true});
  reply_delay_ = Millis(1001);
  Write(2, "a", "b");
  EXPECT_TRUE(Judged(Invariant::kExclusiveWrites).violations.empty());
  order_.Add(NewTerm{0, 3, true});
  Write(3, "a", "c");
  const InvariantVerdict verdict = Judged(Invariant::kExclusiveWrites);
  ASSERT_EQ(verdict.violations.size(), 1U);
  EXPECT_THAT(verdict.violations[0].text, testing::HasSubstr("left at 3.001 s, after `SET"));
}

}  // namespace
}  // namespace gossamer::sim::traffic
