#include "core/commands/primary_stream.h"

#include <gtest/gtest.h>

#include <string>

#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

TEST(PrimaryStreamTest, ANewLinkBringsATransactionThatTheOldOneCut) {
  const std::string history = "MULTI\r\nINCR a\r\nINCR b\r\nEXEC\r\nINCR a\r\n";
  for (size_t cut = 0; cut < history.size(); ++cut) {
    CommandRig replica;
    std::string answers;
    PrimaryStream old_link(&replica.data, &replica, "");
    ASSERT_TRUE(old_link.OnCommands(history.substr(0, cut), &answers).ok());
    PrimaryStream link(&replica.data, &replica, "");
    link.OnContinue(replica.data.log.id());
    ASSERT_TRUE(link.OnCommands(history.substr(static_cast<size_t>(link.offset())), &answers).ok());
    EXPECT_EQ(replica("MGET a b"), R"(["2", "1"])") << cut;
    EXPECT_EQ(replica.data.log.From(0), history);
  }
}

TEST(PrimaryStreamTest, GoesOnCountingWhenItGivesUpInATransaction) {
  CommandRig replica({.by_slot = false});
  PrimaryStream link(&replica.data, &replica, "");
  const int64_t before = link.offset();
  const std::string stream = "MULTI\r\nNOSUCH a\r\nEXEC\r\nSET a 1\r\n";
  std::string answers;
  ASSERT_TRUE(link.OnCommands(stream, &answers).ok());
  EXPECT_FALSE(replica.data.complete);
  EXPECT_EQ(link.offset() - before, std::ssize(stream));
}

TEST(PrimaryStreamTest, ObeysCommandsThatClientsMayNotCall) {
  CommandRig replica({.by_slot = false},
                     {{"lpop", ""}, {"select", ""}, {"multi", ""}, {"exec", ""}});
  PrimaryStream link(&replica.data, &replica, "");
  std::string answers;
  ASSERT_TRUE(link.OnCommands("SELECT 0\r\nRPUSH l a b c\r\nLPOP l\r\nMULTI\r\nLPOP l\r\nEXEC\r\n",
                              &answers)
                  .ok());
  EXPECT_EQ(replica("LRANGE l 0 -1"), R"(["c"])");
}

}  // namespace
}  // namespace gossamer
