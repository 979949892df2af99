#include "sim/check/app/data/follow_writes.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/rng.h"
#include "core/slots/key_slot.h"
#include "gtest/gtest.h"
#include "sim/check/nodes/specification.h"

namespace gossamer::sim::app {
namespace {

using Trace = judge::ApplicationWrite::Trace;
using Arguments = Execution::Arguments;

// A shard with one key, whose primary can be replaced by one that lacks the last writes.
class Shard {
 public:
  Shard() {
    log.keys = {{0, "k"}};
    log.key_numbers[log.keys[0]] = 0;
  }

  Execution& Write(const Arguments& command) {
    history_.push_back(command);
    const std::string reply = Run(command);
    std::string_view bytes = reply;
    ReplyScanner scanner;
    EXPECT_EQ(scanner.Scan(&bytes), ReplyScanner::Result::kReply);
    now_ = now_ + Millis(10);
    return log.executions.emplace_back(Execution{.order = ++order_,
                                                 .tenure = tenure_,
                                                 .arrived_at = now_,
                                                 .run_at = now_,
                                                 .acknowledged_at = now_,
                                                 .name = "write",
                                                 .commands = {command},
                                                 .reply = ReplySummary::Of(scanner.reply()),
                                                 .keys = {0},
                                                 .slot = KeySlot("k"),
                                                 .state = Execution::State::kAnswered});
  }
  void FailOver(size_t lost) {
    history_.resize(history_.size() - lost);
    server_ = std::make_unique<traffic::Specification>();
    for (const Arguments& command : history_) Run(command);
    tenure_ = {tenure_.node + 1, now_};
  }
  void Read(bool is_final = false) {
    const std::string reply = Run({"DUMP", "k"});
    const size_t begin = reply.find('\n') + 1;
    const std::string payload =
        reply.substr(begin, reply.size() - std::min(begin + 2, reply.size()));
    log.readings.push_back({++order_, tenure_, now_, {}, 0, {payload}, is_final});
  }
  std::vector<Trace> Finish() {
    Read(/*is_final=*/true);
    log.final_servers[KeySlot("k")] = {tenure_.node, now_};
    std::vector<Trace> traces;
    for (const auto& write : FollowWrites(log, now_).acknowledged) traces.push_back(write.trace);
    return traces;
  }
  std::string Run(const Arguments& command) {
    return server_->RunOne(std::vector<std::string_view>(command.begin(), command.end()));
  }

  WriteLog log;

 private:
  std::unique_ptr<traffic::Specification> server_ = std::make_unique<traffic::Specification>();
  std::vector<Arguments> history_;
  Tenure tenure_{0, {}};
  Instant now_;
  uint64_t order_ = 0;
};

Arguments WriteOfType(uint64_t type, const std::string& number) {
  const Arguments commands[] = {{"SET", "k", number},          {"INCR", "k"},
                                {"RPUSH", "k", number},        {"SADD", "k", number},
                                {"HSET", "k", "f", number},    {"ZADD", "k", number, number},
                                {"XADD", "k", number, "f", ""}};
  return commands[type % std::size(commands)];
}

TEST(FollowWritesTest, FindsExactlyTheWritesThatFailoversHaveDropped) {
  for (uint64_t seed = 0; seed < 70; ++seed) {
    Rng rng(seed, "failovers");
    Shard shard;
    std::vector<Trace> expected;
    for (int failover = 0; failover < 3; ++failover) {
      const uint64_t writes = 2 + rng.Below(10);
      for (uint64_t i = 0; i < writes; ++i) {
        expected.push_back(Trace::kPresent);
        shard.Write(WriteOfType(seed, std::to_string(expected.size())));
      }
      const uint64_t lost = rng.Below(writes);
      std::fill_n(expected.rbegin(), lost, Trace::kMissing);
      shard.FailOver(lost);
      shard.Read();
    }
    EXPECT_EQ(shard.Finish(), expected) << "seed " << seed;
  }
}

TEST(FollowWritesTest, ALostDeletionIsALostWrite) {
  Shard shard;
  shard.Write({"SET", "k", "1"});
  shard.Write({"DEL", "k"});
  shard.FailOver(1);
  EXPECT_EQ(shard.Finish(), (std::vector{Trace::kPresent, Trace::kMissing}));
}

TEST(FollowWritesTest, SoIsALostAcknowledgementOfAStreamEntry) {
  Shard shard;
  shard.Write({"XGROUP", "CREATE", "k", "g", "0", "MKSTREAM"});
  shard.Write({"XADD", "k", "1", "f", "v"});
  shard.Write({"XREADGROUP", "GROUP", "g", "c", "STREAMS", "k", ">"});
  shard.Write({"XACK", "k", "g", "1"});
  shard.FailOver(1);
  EXPECT_EQ(shard.Finish(),
            (std::vector{Trace::kPresent, Trace::kPresent, Trace::kPresent, Trace::kMissing}));
}

TEST(FollowWritesTest, ABlockedPopRunsAfterThePushThatServesIt) {
  Shard shard;
  shard.Write({"RPUSH", "k", "1"});
  Execution& pop = shard.Write({"BLPOP", "k", "0"});
  pop.waits_until_order = shard.Write({"RPUSH", "k", "2", "3"}).order;
  pop.is_atomic = true;
  pop.order = 0;
  EXPECT_EQ(shard.Finish(), std::vector(3, Trace::kPresent));
}

TEST(FollowWritesTest, ACommandThatChangesNothingIsNoWrite) {
  Shard shard;
  shard.Write({"SET", "k", "1"});
  shard.Write({"SET", "k", "2", "NX"});
  EXPECT_EQ(shard.Finish(), std::vector{Trace::kPresent});
}

TEST(FollowWritesTest, AValueThatNoWriteExplainsIsNotFollowed) {
  Shard shard;
  shard.Write({"SET", "k", "1"});
  shard.Run({"SET", "k", "from elsewhere"});
  EXPECT_EQ(shard.Finish(), std::vector{Trace::kNotFollowed});
}

TEST(FollowWritesTest, AWriteWithoutAReadingHidesTheEarlierOnes) {
  Shard shard;
  shard.Write({"SET", "k", "1"});
  shard.FailOver(1);
  shard.Write({"SET", "k", "2"});
  EXPECT_EQ(shard.Finish(), (std::vector{Trace::kNotFollowed, Trace::kPresent}));
}

TEST(FollowWritesTest, AnotherReplyThanTheNodesShowsNoLoss) {
  Shard shard;
  shard.Write({"INCR", "k"}).reply->integer = "7";
  shard.Write({"INCR", "k"});
  shard.FailOver(1);
  EXPECT_EQ(shard.Finish(), (std::vector{Trace::kNotFollowed, Trace::kNotFollowed}));
}

}  // namespace
}  // namespace gossamer::sim::app
