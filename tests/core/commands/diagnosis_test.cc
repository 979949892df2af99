#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "core/commands/state/latency_histogram.h"
#include "core/commands/state/latency_log.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

// The replies of Valkey 9.1.
TEST(Diagnosis, MonitorsOfAReplicaSeeWhatItsPrimarySends) {
  CommandRig rig;
  rig.data.monitored = rig.session.from_primary = true;
  rig.data.primary = {"10.0.0.1", 6379};
  rig("DEL a");
  EXPECT_EQ(rig.monitored, "+1700000000.000000 [0 10.0.0.1:6379] \"DEL\" \"a\"\r\n");
}

TEST(LatencyLog, ShowsEventsAsValkeyDoes) {
  CommandRig rig;
  EXPECT_EQ(rig("LATENCY LATEST"), "[]");
  rig.data.latency.Add("command", 1000, 20);
  rig.data.latency.Add("command", 1000, 30);
  rig.data.latency.Add("command", 1001, 5);
  rig.data.latency.Add("expire-cycle", 900, 7);
  EXPECT_EQ(rig("LATENCY LATEST"),
            "[[\"command\", 1001, 5, 30, 55, 3], [\"expire-cycle\", 900, 7, 7, 7, 1]]");
  EXPECT_EQ(rig("LATENCY HISTORY command"), "[[1000, 30], [1001, 5]]");
  EXPECT_EQ(rig("LATENCY HISTORY nosuch"), "[]");
  EXPECT_EQ(rig("LATENCY RESET command nosuch"), "1");
  EXPECT_EQ(rig("LATENCY RESET"), "1");
  EXPECT_EQ(rig("LATENCY LATEST"), "[]");
}

TEST(LatencyLog, KeepsOnlyTheLatestSamples) {
  LatencyLog log;
  for (int64_t second = 0; second < 1000; ++second) log.Add("command", second, 1);
  const LatencyLog::Event& event = log.events().at("command");
  EXPECT_EQ(event.samples.size(), 160u);
  EXPECT_EQ(event.samples.front().at_s, 840);
  EXPECT_EQ(event.count, 1000);
}

TEST(LatencyHistogram, IsWithinSixPerCent) {
  for (uint64_t ns = 1; ns < 8'000'000'000; ns = ns * 17 / 16 + 1) {
    LatencyHistogram one;
    one.Add(ns);
    EXPECT_GE(one.QuantileNs(500'000), ns);
    EXPECT_LE(one.QuantileNs(500'000), ns + ns / 16);
  }
  LatencyHistogram many;
  for (uint64_t ns = 1; ns <= 1000; ++ns) many.Add(ns);
  EXPECT_EQ(many.CountBelow(512), 511u);
  EXPECT_EQ(many.CountBelow(1024), 1000u);
  EXPECT_NEAR(static_cast<double>(many.QuantileNs(990'000)), 990, 32);
  many.Add(UINT64_MAX);
  EXPECT_GT(many.QuantileNs(1'000'000), 8'000'000'000u);
}

TEST(Diagnosis, HistogramsAreThoseOfTheCommandsAskedFor) {
  CommandRig rig;
  EXPECT_EQ(rig("LATENCY HISTOGRAM"), "[]");
  const auto add = [&rig](std::string_view name, uint64_t ns) {
    const std::vector<Command>& rows = rig.data.commands.rows();
    const auto found = std::find_if(rows.begin(), rows.end(),
                                    [name](const Command& row) { return row.name == name; });
    rig.data.stats_by_command[rig.data.commands.NumberOf(*found)].latency.Add(ns);
  };
  add("get", 500);
  add("get", 3000);
  add("config|get", 40'000);
  EXPECT_EQ(rig("LATENCY HISTOGRAM GET"),
            R"(["get", ["calls", 2, "histogram_usec", [1, 1, 4, 2]]])");
  EXPECT_EQ(rig("LATENCY HISTOGRAM config nosuch"),
            R"(["config|get", ["calls", 1, "histogram_usec", [66, 1]]])");
}

TEST(Diagnosis, CommandLogTypesAreIndependent) {
  CommandRig rig;
  rig.data.large_replies.Add({0, 1000, 2'000'000, {}, "a:1", "me"},
                             std::vector<std::string_view>{"x"}, 128);
  EXPECT_EQ(rig("COMMANDLOG LEN large-reply"), "1");
  EXPECT_EQ(rig("COMMANDLOG LEN slow"), "0");
  EXPECT_EQ(rig("COMMANDLOG GET -1 LARGE-REPLY"), R"([[0, 1000, 2000000, ["x"], "a:1", "me"]])");
  EXPECT_EQ(rig("COMMANDLOG GET 1 x"),
            "ERR type should be one of the following: slow, large-request, large-reply");
  EXPECT_EQ(rig("COMMANDLOG RESET large-reply"), "OK");
  EXPECT_EQ(rig("COMMANDLOG LEN large-reply"), "0");
}

TEST(Diagnosis, GraphsShowTheGreatestAsFullBars) {
  CommandRig rig;
  rig.data.now.wall = {1'010'000'000};
  rig.data.latency.Add("command", 1000, 10);
  rig.data.latency.Add("command", 1001, 50);
  const std::string graph = rig("LATENCY GRAPH command");
  EXPECT_NE(graph.find("high 50 ms, low 10 ms"), std::string::npos) << graph;
  EXPECT_NE(graph.find("The first sample was taken 10 s ago, the last 9 s."), std::string::npos)
      << graph;
}

}  // namespace
}  // namespace gossamer
