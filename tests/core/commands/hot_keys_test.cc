#include "core/commands/state/hot_keys.h"

#include <string>

#include "gtest/gtest.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

struct HotKeyRig : CommandRig {
  explicit HotKeyRig(HotKeyOptions options = {.most_keys = 2, .sampled_percent = 100}) {
    data.hot_keys.Configure(options, data.now.mono);
  }
  void Repeat(int times, const std::string& line) {
    for (int i = 0; i < times; ++i) (*this)(line);
  }
  std::string ReportAfter(Duration time) {
    Advance(time);
    return (*this)("HOTKEYS GET");
  }
};

TEST(HotKeys, TheLastCompleteWindowIsReportedAsRates) {
  HotKeyRig rig({.most_keys = 2, .sampled_percent = 100, .window_s = 2});
  rig.Repeat(20, "GET a");
  rig.Repeat(4, "GET third");
  rig("SELECT 1");
  rig.Repeat(30, "MSET a 1 a 2");
  EXPECT_EQ(rig.ReportAfter(Millis(1999)), "[]");
  const std::string report =
      R"([["key", "a", "db", 1, "qps", 30], ["key", "a", "db", 0, "qps", 10]])";
  EXPECT_EQ(rig.ReportAfter(Millis(1500)), report);
  EXPECT_EQ(rig.ReportAfter(Millis(500)), report);
  EXPECT_EQ(rig.ReportAfter(Millis(1)), "[]");
  rig("GET a");
  EXPECT_EQ(rig.ReportAfter(Seconds(4)), "[]");
}

TEST(HotKeys, EachAccessOfAClientCountsOnce) {
  HotKeyRig rig;
  for (const char* line : {"MULTI", "DEL k", "EXEC", "EVAL \"server.call('get', KEYS[1])\" 1 k",
                           "OBJECT ENCODING k", "SPUBLISH k message"}) {
    rig(line);
  }
  rig.session.from_primary = true;
  rig("SET k 1");
  rig.session.from_primary = false;
  EXPECT_EQ(rig.ReportAfter(Seconds(1)), R"([["key", "k", "db", 0, "qps", 2]])");
}

TEST(HotKeys, ManyColdKeysNeitherHideAHotOneNorLookHot) {
  HotKeyRig rig;
  for (int i = 0; i < 5000; ++i) {
    rig("GET cold" + std::to_string(i));
    if (i % 10 == 0) rig("GET hot");
  }
  rig.Advance(Seconds(1));
  const auto keys = rig.data.hot_keys.Report(rig.data.now.mono);
  ASSERT_EQ(keys.size(), 2U);
  EXPECT_EQ(keys[0].name, "hot");
  EXPECT_EQ(keys[0].accesses_per_s, 500U);
  EXPECT_EQ(keys[1].accesses_per_s, 1U);
}

TEST(HotKeys, ASampleIsScaledAndShiftsNoOtherDraw) {
  HotKeyRig rig({.most_keys = 1, .sampled_percent = 10});
  const auto state = rig.data.rng.state();
  rig.Repeat(20'000, "GET k");
  EXPECT_EQ(rig.data.rng.state(), state);
  rig.Advance(Seconds(1));
  const auto keys = rig.data.hot_keys.Report(rig.data.now.mono);
  ASSERT_EQ(keys.size(), 1U);
  EXPECT_NEAR(static_cast<double>(keys[0].accesses_per_s), 20'000, 2000);
}

TEST(HotKeys, FlushesAndResetForgetBothWindows) {
  for (const std::string command : {"FLUSHDB", "FLUSHALL", "HOTKEYS RESET"}) {
    HotKeyRig rig;
    for (const char* database : {"1", "0"}) {
      rig.Advance(Seconds(1));
      rig("GET k");
      rig(std::string("SELECT ") + database);
      rig("GET k");
    }
    rig(command);
    const std::string left = command == "FLUSHDB" ? R"([["key", "k", "db", 1, "qps", 1]])" : "[]";
    EXPECT_EQ(rig.ReportAfter(Seconds(0)), left) << command;
    EXPECT_EQ(rig.ReportAfter(Seconds(1)), left) << command;
  }
}

TEST(HotKeys, OtherOptionsKeepTheReportUnlessTheyTurnItOff) {
  HotKeyRig rig;
  rig("GET k");
  rig.Advance(Seconds(1));
  rig.data.hot_keys.Configure({.most_keys = 5, .window_s = 300}, rig.data.now.mono);
  EXPECT_EQ(rig.ReportAfter(Seconds(299)), R"([["key", "k", "db", 0, "qps", 1]])");
  rig.data.hot_keys.Configure({}, rig.data.now.mono);
  EXPECT_EQ(rig("HOTKEYS GET"), "[]");
}

}  // namespace
}  // namespace gossamer
