#include "core/commands/state/key_events.h"

#include <gtest/gtest.h>

#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

class KeyEventsTest : public ::testing::Test {
 protected:
  KeyEventsTest() {
    listener_.id = 2;
    rig_.data.subscriptions.Add(SubscriptionKind::kPattern, "__keyevent*", &listener_);
    rig_.data.options.key_events = *ParseKeyEventKinds("AE");
  }
  // Runs a command and returns its events with their keys.
  std::string EventsOf(std::string_view line) {
    rig_.pushed.clear();
    rig_(line);
    std::string events;
    for (std::string_view rest = rig_.pushed[2]; !rest.empty();) {
      const std::string message =
          ShowReply(&rest);  // ["pmessage", "...", "__keyevent@0__:set", "a"]
      const size_t event = message.find("__:") + 3;
      const size_t end = message.find('"', event);
      events += (events.empty() ? "" : ", ") + message.substr(event, end - event) + " " +
                message.substr(end + 4, message.size() - end - 6);
    }
    return events;
  }

  Session listener_;
  CommandRig rig_;
};

TEST_F(KeyEventsTest, ArePublishedForKeyChanges) {
  const std::pair<const char*, const char*> cases[] = {
      {"SET a 1", "set a"},
      {"SET a 1 EX 10", "set a, expire a"},
      {"MSETEX 2 a 1 b 2 EX 9", "set a, expire a, set b, expire b"},
      {"MSET a 1 b 2", "set a, set b"},
      {"INCR a", "incrby a"},
      {"PERSIST a", ""},
      {"EXPIRE a 10", "expire a"},
      {"EXPIRE a -1", "expired a"},
      {"DEL a b", "del b"},
      {"RPUSH l 1 2", "rpush l"},
      {"LPOP l", "lpop l"},
      {"LMOVE l m LEFT RIGHT", "rpush m, lpop l, del l"},
      {"RENAME m l", "rename_from m, rename_to l"},
      {"COPY l m", "copy_to m"},
      {"SADD s a b", "sadd s"},
      {"SADD s a b", ""},
      {"SREM s a b", "srem s, del s"},
      {"SUNIONSTORE l s", "del l"},
      {"ZADD z INCR 1 a", "zincr z"},
      {"ZPOPMIN z", "zpopmin z, del z"},
      {"PHSET p a FIELDS 1 f v", "phset p"},
      {"PHMSET p ab FIELDS 1 f v b FIELDS 1 f v", "phmset p"},
      {"PHDEL p b g", ""},
      {"PHDEL p b f", "phdel p"},
      {"PHPATHDEL p a WITHSUBPATHS", "phpathdel p, del p"},
      {"HSET h f 1", "hset h"},
      {"HINCRBY h f 1", "hincrby h"},
      {"GET nothing", ""}};
  for (const auto& [line, events] : cases) EXPECT_EQ(EventsOf(line), events) << line;
  EXPECT_EQ(EventsOf("GEOADD g 1 2 a"), "zadd g");
}

TEST_F(KeyEventsTest, CopyNotifiesTheDestinationDatabase) {
  rig_("SET a 1");
  EXPECT_EQ(EventsOf("COPY a b DB 3"), "copy_to b");
  EXPECT_NE(rig_.pushed[2].find("__keyevent@3__:copy_to"), std::string::npos);
}

TEST_F(KeyEventsTest, NewKeyMissAndExpiredEvents) {
  rig_.data.options.key_events = *ParseKeyEventKinds("Exmn$");
  EXPECT_EQ(EventsOf("SET a 1 PX 5"), "new a, set a");
  rig_.Advance(Seconds(1));
  EXPECT_EQ(EventsOf("GET a"), "expired a, keymiss a");
}

TEST(KeyEventKinds, AreWrittenAsValkeyWritesThem) {
  const std::pair<const char*, const char*> cases[] = {{"KA", "AK"},   {"EA", "AE"},
                                                       {"gKE", "gKE"}, {"$lshzxeKE", "$lshzxeKE"},
                                                       {"", ""},       {"nmE", "nEm"}};
  for (const auto& [given, shown] : cases) {
    ASSERT_TRUE(ParseKeyEventKinds(given).has_value()) << given;
    EXPECT_EQ(KeyEventKindsText(*ParseKeyEventKinds(given)), shown);
  }
  EXPECT_FALSE(ParseKeyEventKinds("q").has_value());
}

}  // namespace
}  // namespace gossamer
