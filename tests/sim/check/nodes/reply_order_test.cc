#include "sim/check/nodes/reply_order.h"

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/check/nodes/specification.h"

namespace gossamer::sim::traffic {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using Kind = judge::LogEntry::Kind;

constexpr int64_t kEpochMs = 1'800'000'000'000;
constexpr char kOk[] = "+OK\r\n";
constexpr char kNil[] = "$-1\r\n";

std::string Bulk(const std::string& text) {
  return "$" + std::to_string(text.size()) + "\r\n" + text + "\r\n";
}

// Node 0 is the primary of the one tag, node 1 its replica, and node 2 another primary.
class ReplyOrderTest : public ::testing::Test {
 protected:
  struct Call {
    int64_t from_ms = 0;
    int64_t to_ms = 0;
    uint32_t client = 0;
    uint32_t node = 0;
  };

  ReplyOrderTest() {
    scenario_.workload.emplace().mixed.emplace().tags = 1;
    guarantees_.step = Millis(2);
  }

  static Instant At(int64_t ms) { return Instant{} + Millis(ms); }

  // Words that begin with a colon are keys. Without a reply, the connection ends at `to_ms`.
  void Add(Call call, std::string_view command, const std::string& reply) {
    if (!ends_.contains(call.client)) {
      ends_[call.client] = std::make_shared<Instant>(kNever);
      connections_[call.client] = history_.AddConnection({0, false, ends_[call.client]});
    }
    Arguments arguments;
    for (const std::string_view word : SplitWords(command))
      arguments.push_back((word[0] == ':' ? "{3560}" : "") + std::string(word));
    Operation& operation = *history_.Add(connections_[call.client], std::move(arguments));
    operation.node = call.node;
    operation.sent_at = At(call.from_ms);
    operation.sent_wall_ms = kEpochMs + call.from_ms;
    if (reply.empty()) {
      *ends_[call.client] = At(call.to_ms);
      return;
    }
    operation.reply = ParseReply(reply);
    operation.answered_at = At(call.to_ms);
  }

  // Reads :text, which has that value unless it is empty.
  void AddSnapshot(Call call, const std::string& value, int64_t expiry_ms = -1) {
    const std::vector<Arguments> commands = {{"SET", "k", value}, {"DUMP", "k"}};
    const std::string payload = Specification().Run(commands).items.at(1).text;
    Add(call, "MULTI", kOk);
    Add(call, "DUMP :text", "+QUEUED\r\n");
    Add(call, "PEXPIRETIME :text", "+QUEUED\r\n");
    const int64_t expiry = value.empty() ? -2 : expiry_ms < 0 ? -1 : kEpochMs + expiry_ms;
    Add(call, "EXEC",
        "*2\r\n" + (value.empty() ? kNil : Bulk(payload)) + ":" + std::to_string(expiry) + "\r\n");
  }

  Verdicts Judge() {
    Verdicts verdicts;
    JudgeReplies(scenario_, {guarantees_, log_, HazardLog(), {}, history_, true, At(100'000)},
                 &verdicts);
    return verdicts;
  }
  std::string Violations() {
    std::string text;
    for (const auto& one : Judge()[Invariant::kLinearizable].violations) text += one.text + "\n";
    return text;
  }

  Scenario scenario_;
  judge::Guarantees guarantees_;
  judge::RunLog log_{{{.running = true},
                      {.running = true, .is_primary = false, .primary = 0},
                      {.running = true, .shard = 2}},
                     std::vector<Directives>(3)};
  History history_;
  std::map<uint32_t, uint32_t> connections_;  // by client
  std::map<uint32_t, std::shared_ptr<Instant>> ends_;
};

TEST_F(ReplyOrderTest, AKeyMayBeServedInTheMillisecondOfItsExpiryTime) {
  AddSnapshot({0, 0}, "");
  Add({10, 11}, "SET :text a PX 100", kOk);
  AddSnapshot({20, 21}, "a", 110);
  // The node's clock is known to a millisecond.
  Add({111, 112}, "GET :text", Bulk("a"));
  EXPECT_THAT(Violations(), IsEmpty());
}

TEST_F(ReplyOrderTest, ConcurrentCommandsMayRunInEitherOrderButOnlyInOne) {
  Add({10, 20, 0}, "SET :text a", kOk);
  Add({11, 19, 1}, "SET :text b", kOk);
  Add({30, 31}, "GET :text", Bulk("b"));
  EXPECT_THAT(Violations(), IsEmpty());
  EXPECT_EQ(Judge()[Invariant::kLinearizable].judged, 3);
  Add({40, 41}, "GET :text", Bulk("a"));
  EXPECT_THAT(Violations(),
              HasSubstr("returned \"a\" on node 0 at 0.041 s, but {3560}:text should be \"b\""));
}

TEST_F(ReplyOrderTest, APipelineKeepsItsOrder) {
  Add({10, 20}, "SET :text a", kOk);
  Add({10, 20}, "SET :text b", kOk);
  Add({30, 31}, "GET :text", Bulk("a"));
  EXPECT_THAT(Violations(), HasSubstr("a client got the wrong reply"));
}

TEST_F(ReplyOrderTest, AnElementIsServedToOneBlockedClient) {
  const std::string popped = "*2\r\n" + Bulk("{3560}:queue") + Bulk("a");
  Add({10, 501, 1}, "BLPOP :queue 0", popped);
  Add({500, 501}, "RPUSH :queue a", ":1\r\n");
  EXPECT_THAT(Violations(), IsEmpty());
  Add({20, 501, 2}, "BLPOP :queue 0", popped);
  EXPECT_THAT(Violations(), HasSubstr("BLPOP"));
}

TEST_F(ReplyOrderTest, ARedirectedWriteHasNoEffect) {
  Add({10, 11}, "SET :text a", "-MOVED 0 10.0.0.3:6379\r\n");
  Add({20, 21}, "GET :text", Bulk("a"));
  EXPECT_THAT(Violations(), HasSubstr("should be nothing"));
}

TEST_F(ReplyOrderTest, AWriteWithoutReplyMayRunUntilItsConnectionEnds) {
  Add({10, 5000, 1}, "SET :text a", "");
  AddSnapshot({2000, 2001}, "");
  AddSnapshot({4000, 4001}, "a");
  AddSnapshot({6000, 6001}, "a");
  EXPECT_THAT(Violations(), IsEmpty());
  EXPECT_EQ(Judge()[Invariant::kLinearizable].judged, 0);
  AddSnapshot({7000, 7001}, "");
  EXPECT_THAT(Violations(), HasSubstr("had nothing in {3560}:text at 7.001 s instead of \"a\""));
}

TEST_F(ReplyOrderTest, AKeyExpiresNeitherEarlyNorLate) {
  Add({10, 14}, "SET :text a PX 1000", kOk);
  AddSnapshot({500, 501}, "a", 1013);
  Add({1012, 1015}, "GET :text", Bulk("a"));
  Add({1012, 1015, 1}, "GET :text", kNil);
  EXPECT_THAT(Violations(), IsEmpty());
  Add({1100, 1101}, "GET :text", Bulk("a"));
  EXPECT_THAT(Violations(), HasSubstr("and the reply nil"));
}

TEST_F(ReplyOrderTest, AChangedExpiryTimeIsReported) {
  Add({10, 14}, "SET :text a PX 1000", kOk);
  AddSnapshot({500, 501}, "a", 1100);
  EXPECT_THAT(Violations(), HasSubstr("a key differs"));
}

TEST_F(ReplyOrderTest, OnlyAnAsynchronousFailoverMayLoseAWrite) {
  Add({10, 11}, "SET :text a", kOk);
  log_.Add(Kind::kPromotionAfterFail, At(3000), 1);
  Add({4000, 4001, 1, /*node=*/1}, "GET :text", kNil);
  EXPECT_THAT(Violations(), IsEmpty());
  EXPECT_EQ(Judge()[Invariant::kLinearizable].exemptions.at("failover or restart"), 1);
  guarantees_.strict = true;
  EXPECT_THAT(Violations(), HasSubstr("the last write was `SET {3560}:text a`"));
}

TEST_F(ReplyOrderTest, AMigrationKeepsTheKeysUnlessAFaultInterruptsIt) {
  Add({10, 11}, "SET :text a", kOk);
  SlotSet slots;
  slots.set(0);
  log_.AddMigration({0, 2, /*atomic=*/false, At(1000), slots});
  log_.AddClaim(At(1100), 2, slots);
  AddSnapshot({2000, 2001, 1, /*node=*/2}, "");
  EXPECT_THAT(Violations(), HasSubstr("node 2 had nothing"));
  log_.AddFault({judge::Fault::Kind::kPartition, {1, 2, 2}, At(1050), At(1060), {}, false, "cut"});
  EXPECT_THAT(Violations(), IsEmpty());
}

TEST_F(ReplyOrderTest, AnOperatorMayDeleteKeysUntilItsReply) {
  Add({10, 11}, "SET :text a", kOk);
  log_.BeginOperatorWrite(At(100), 0, "FLUSHALL");
  log_.EndOperatorWrite(At(101), 0);
  Add({200, 201}, "GET :text", kNil);
  EXPECT_THAT(Violations(), IsEmpty());
}

TEST_F(ReplyOrderTest, AScanReturnsTheKeysThatNoCommandHasTouchedMeanwhile) {
  Add({10, 11}, "SET :text a", kOk);
  Add({10, 11}, "SET :counter 1", kOk);
  Add({20, 30, 1}, "SCAN 0", "*2\r\n" + Bulk("0") + "*0\r\n");
  Add({25, 26}, "DEL :counter", ":1\r\n");
  const InvariantVerdict verdict = Judge()[Invariant::kCompleteScan];
  ASSERT_EQ(verdict.violations.size(), 1);
  EXPECT_THAT(verdict.violations[0].text, HasSubstr("without {3560}:text"));
}

TEST_F(ReplyOrderTest, TooManyOrdersAreUnknownAndNoPass) {
  for (uint32_t client = 0; client < 9; ++client)
    Add({10, 20 + client, client}, "LTRIM :queue 0 " + std::to_string(client), kOk);
  for (uint32_t client = 9; client < 18; ++client)
    Add({10, 20 + client, client}, "SET :text " + std::to_string(client), kOk);
  EXPECT_EQ(Judge()[Invariant::kLinearizable].exemptions.count("too many concurrent commands"), 1);
  EXPECT_THAT(Violations(), IsEmpty());
}

}  // namespace
}  // namespace gossamer::sim::traffic
