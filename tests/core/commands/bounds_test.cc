// Replies and cursors stay within their bounds.
#include <gtest/gtest.h>

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "core/resp/reply_buffer.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

std::string RepeatedText(const std::string& text, int times) {
  std::string all;
  for (int i = 0; i < times; ++i) all += text;
  return all;
}

TEST(BoundsTest, AReplyStopsGrowingAtTheClientsLimit) {
  const std::string value(1000, 'v');
  for (const std::string& command :
       {"MGET" + RepeatedText(" string", 1000), "HMGET hash" + RepeatedText(" f", 1000),
        std::string("HRANDFIELD hash -1000 WITHVALUES"),
        "SORT list BY nosort" + RepeatedText(" GET str*", 1000),
        std::string("EVAL \"return string.rep('x', 1000000)\" 0")}) {
    CommandRig rig;
    rig("SET string " + value);
    rig("HSET hash f " + value);
    rig("RPUSH list ing");
    rig.session.most_reply_bytes = 10'000;
    EXPECT_TRUE(rig(command).starts_with("ERR the command was executed")) << command;
    EXPECT_TRUE(rig.session.over_reply_limit);
  }
}

TEST(BoundsTest, ATransactionRunsToItsEndWhenItsReplyIsTooLong) {
  CommandRig rig;
  rig("SET string " + std::string(1000, 'v'));
  rig.session.most_reply_bytes = 10'000;
  rig("MULTI");
  for (int i = 0; i < 20; ++i) rig("GET string");
  rig("SET last 1");
  EXPECT_TRUE(rig("EXEC").starts_with("ERR the command was executed"));
  EXPECT_TRUE(rig.session.over_reply_limit);
  EXPECT_EQ(rig("GET last"), "\"1\"");
}

TEST(BoundsTest, TheClientsLimitDoesNotApplyWithinAScript) {
  CommandRig rig;
  rig("SET string " + std::string(20'000, 'v'));
  rig.session.most_reply_bytes = 10'000;
  EXPECT_EQ(rig("EVAL \"return #redis.call('GET', 'string')\" 0"), "20000");
  EXPECT_FALSE(rig.session.over_reply_limit);
}

TEST(BoundsTest, AWriterAppendsNothingAfterItsLimit) {
  ReplyBuffer buffer;
  buffer.text() = "+earlier\r\n";
  ReplyWriter writer(2, &buffer.text());
  writer.Limit(20);
  writer.SharedBulk("shared bytes do not count", nullptr, &buffer);
  writer.Bulk("fits");
  EXPECT_FALSE(writer.overflowed());
  const size_t size = buffer.size();
  writer.Bulk("too long");
  writer.Simple("");
  writer.SharedBulk("later", nullptr, &buffer);
  EXPECT_TRUE(writer.overflowed());
  EXPECT_EQ(buffer.size(), size);
  buffer.Truncate(10);
  EXPECT_EQ(buffer.size(), 10U);
}

// Calls a command of the SCAN family until its cursor is 0, and returns the names that it gave.
std::set<std::string> ScanAll(CommandRig& rig, const std::string& command, int deleted_per_call) {
  std::set<std::string> found;
  std::string cursor = "0";
  int deleted = 0;
  do {
    const std::string reply = rig(command + " " + cursor + " MATCH stays*");
    cursor = reply.substr(2, reply.find('"', 2) - 2);
    // That is small enough for a 32-bit integer, and for Lua's tostring().
    EXPECT_LT(std::stoull(cursor), uint64_t{1} << 31);
    for (size_t at = 0; (at = reply.find("stays", at + 1)) != std::string::npos;) {
      found.insert(reply.substr(at, reply.find('"', at) - at));
    }
    for (int i = 0; i < deleted_per_call; ++i) rig("DEL goes" + std::to_string(deleted++));
  } while (cursor != "0");
  return found;
}

TEST(BoundsTest, CursorsAreSmallAndFindAllThatStays) {
  constexpr size_t kStaying = 2000;
  for (const bool by_slot : {false, true}) {
    CommandRig rig({.by_slot = by_slot, .databases = 1, .seed = 9});
    for (size_t i = 0; i < kStaying; ++i) {
      const std::string name = "stays" + std::to_string(i);
      for (const std::string& command :
           {"SET " + name + " 1", "HSET h " + name + " 1", "SADD s " + name, "ZADD z 1 " + name}) {
        rig(command);
      }
    }
    for (const char* command : {"HSCAN h", "SSCAN s", "ZSCAN z"}) {
      EXPECT_EQ(ScanAll(rig, command, 0).size(), kStaying) << command;
    }
    // The index shrinks during the scan.
    for (int i = 0; i < 10000; ++i) rig("SET goes" + std::to_string(i) + " 1");
    EXPECT_EQ(ScanAll(rig, "SCAN", 100).size(), kStaying);
    EXPECT_TRUE(rig("SCAN 18446744073709551615 COUNT 100000").starts_with("[\"0\""));
  }
}

}  // namespace
}  // namespace gossamer
