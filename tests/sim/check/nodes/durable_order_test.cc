// KeyOrder under a strict LossPolicy.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <string>
#include <vector>

#include "sim/check/nodes/key_order.h"

namespace gossamer::sim::traffic {
namespace {

class DurableOrderTest : public testing::Test {
 protected:
  struct Change {
    std::string before;
    std::string after;
  };
  enum Fate { kAnswered, kUnanswered };

  ValueId ValueOf(const std::string& text) {
    if (text.empty()) return kAbsent;
    const Key key = keys_.KeyOf(KeyName(0));
    keys_.Put({}, key, keys_.Find({}, key), text, {});
    return values_.Read(keys_, 0);
  }

  // One command each second, on the keys from `first_key` on. The node has the number of its term.
  Operation& Command(uint32_t term, const std::vector<Change>& changes, Fate fate = kAnswered,
                     uint32_t first_key = 0) {
    Operation& operation = operations_.emplace_back();
    operation.arguments = {"EXEC"};
    operation.number = operations_.size();
    operation.node = term;
    operation.sent_at = operation.run_at = Instant{} + Seconds(std::ssize(operations_));
    if (fate == kAnswered) {
      operation.reply.emplace();
      operation.answered_at = operation.run_at + Millis(1);
    }
    for (const auto& [before, after] : changes) {
      order_.Add(Access{&operation, first_key++, term, ValueOf(before), ValueOf(after), {}});
    }
    return operation;
  }

  void Judge(const std::vector<FinalValue>& at_end = {}) {
    Verdicts verdicts;
    order_.Judge(1, values_, at_end, LossPolicy(&hazards_, /*strict=*/true), &verdicts);
    lost_ = verdicts[Invariant::kNoLostWrite];
    linearizable_ = verdicts[Invariant::kLinearizable];
  }

  void ExpectViolations(size_t lost, size_t not_linearizable) {
    Judge();
    EXPECT_EQ(lost_.violations.size(), lost);
    EXPECT_EQ(linearizable_.violations.size(), not_linearizable);
  }

  HazardLog hazards_;
  InvariantVerdict lost_;
  InvariantVerdict linearizable_;

 private:
  KeyOrder order_;
  Keyspace keys_{{.by_slot = false}};
  Values values_;
  std::deque<Operation> operations_;
};

TEST_F(DurableOrderTest, AFailoverMayLoseOnlyUnansweredWrites) {
  Command(1, {{"", "a"}});
  Command(1, {{"a", "b"}}, kUnanswered);
  Command(2, {{"a", "c"}});
  ExpectViolations(0, 0);
  Command(3, {{"a", "d"}});
  ExpectViolations(1, 1);
  // Nothing has looked at the last write.
  EXPECT_EQ(lost_.judged, 2U);
  EXPECT_EQ(lost_.exempt(), 1U);
}

TEST_F(DurableOrderTest, AnUnansweredCommandOnOldDataExcusesNothing) {
  Command(1, {{"", "a"}});
  Command(2, {{"a", "b"}});
  Command(1, {{"a", "c"}}, kUnanswered);
  Command(3, {{"c", "c"}});
  ExpectViolations(1, 1);
}

TEST_F(DurableOrderTest, AStaleReadLosesNothing) {
  Command(1, {{"", "a"}});
  Command(2, {{"a", "b"}});
  Command(1, {{"a", "a"}});
  Command(2, {{"b", "c"}});
  ExpectViolations(0, 1);
}

TEST_F(DurableOrderTest, AReadMayMissAWriteWhoseReplyIsStillHeld) {
  Command(1, {{"", "a"}});
  Command(2, {{"a", "b"}}).answered_at = Instant{} + Seconds(10);
  Command(1, {{"a", "a"}});
  ExpectViolations(0, 0);
}

TEST_F(DurableOrderTest, AReadMustNotSeeAWriteThatIsThenLost) {
  Command(1, {{"", "a"}});
  Command(1, {{"a", "b"}}, kUnanswered);
  Command(1, {{"b", "b"}});
  Command(2, {{"a", "a"}});
  ExpectViolations(0, 1);
}

TEST_F(DurableOrderTest, AnErrorOfTheNodeProvesNothing) {
  Command(1, {{"", "a"}});
  Command(2, {{"a", "b"}});
  Command(1, {{"a", "a"}}).reply->kind = resp::Reply::Kind::kError;
  ExpectViolations(0, 0);
}

TEST_F(DurableOrderTest, AnUnansweredTransactionTakesEffectOnAllKeysOrNone) {
  Command(1, {{"", "a"}, {"", "x"}}, kUnanswered);
  Command(2, {{"a", "a"}, {"x", "x"}});
  Command(2, {{"a", "b"}, {"x", "y"}}, kUnanswered);
  Command(3, {{"a", "a"}, {"x", "x"}});
  ExpectViolations(0, 0);
  Command(3, {{"a", "c"}, {"x", "z"}}, kUnanswered);
  Command(4, {{"c", "c"}});
  Command(4, {{"x", "x"}}, kAnswered, 1);
  ExpectViolations(0, 1);
  EXPECT_THAT(linearizable_.violations.at(0).text, testing::HasSubstr("taken effect in part"));
}

TEST_F(DurableOrderTest, TheLastWriteMustBeThereAtTheEnd) {
  Command(1, {{"", "a"}});
  Command(2, {{"", "x"}}, kAnswered, 1);
  Judge({{0, 1, 1, kAbsent, {}, {}}, {0, 2, 2, ValueOf("a"), {}, {}}});
  EXPECT_TRUE(lost_.violations.empty());
  Judge({{0, 2, 2, kAbsent, {}, {}}});
  EXPECT_EQ(lost_.violations.size(), 1U);
}

TEST_F(DurableOrderTest, AcceptLossExcusesOnlyEarlierWrites) {
  const Instant at = Instant{} + Millis(1500);
  hazards_.Add({Hazard::kAcceptedLoss, 0, at, at, SlotSet::All()});
  Command(1, {{"", "a"}});
  Command(2, {{"", "b"}});
  ExpectViolations(0, 0);
  Command(3, {{"", "c"}});
  ExpectViolations(1, 1);
}

TEST_F(DurableOrderTest, AHazardExemptsOnlyItsSlotsAndItsPeriod) {
  SlotSet others = SlotSet::All();
  others.reset(SlotOfTag(0));
  hazards_.Add({Hazard::kReset, 1, Instant{}, kNever, others});
  hazards_.Add({Hazard::kReset, 0, Instant{}, Instant{} + Millis(2500), SlotSet::All()});
  for (uint32_t term = 1; term <= 3; ++term) Command(term, {{"", std::to_string(term)}});
  ExpectViolations(0, 0);
  EXPECT_EQ(lost_.exemptions.at("CLUSTER RESET"), 2U);
  Command(4, {{"", "4"}});
  ExpectViolations(1, 1);
}

}  // namespace
}  // namespace gossamer::sim::traffic
