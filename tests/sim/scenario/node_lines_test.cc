#include "sim/scenario/layout/node_lines.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "core/base/strings.h"

namespace gossamer::sim {
namespace {

const std::string kA = std::string(40, 'a') +
                       " 10.0.0.1:6379@16379,host-1 myself,master - 0 0 1 "
                       "connected 0-99 [93->-" +
                       std::string(40, 'b') + "]";
const std::string kB = std::string(40, 'b') + " 10.0.0.2:6379@16379 slave " + std::string(40, 'a') +
                       " 0 17 1 connected";
const std::string kVars = "vars currentEpoch 3 lastVoteEpoch 0";

std::vector<std::string> LinesOf(const std::string& text) {
  const auto found = FindNodeLines(text, "f");
  EXPECT_TRUE(found.ok()) << found.status();
  std::vector<std::string> lines;
  if (!found.ok()) return lines;
  for (const NumberedLine& line : *found) lines.push_back(line.text);
  return lines;
}

std::string ErrorOfLines(const std::string& text) {
  const auto found = FindNodeLines(text, "f");
  return found.ok() ? "none" : std::string(ToStd(found.status().message()));
}

TEST(NodeLinesTest, WhatStandsAroundAReplyIsPassedOver) {
  const std::vector<std::string> both = {kA, kB};
  const std::string texts[] = {
      kA + "\n" + kB + "\n",
      "127.0.0.1:6379> cluster nodes\r\n" + kA + "\r\n" + kB + "\r\n127.0.0.1:6379> \r\n",
      "root@redis-0:/data$ redis-cli -h 10.0.0.1 cluster nodes\n" + kA + "\n" + kB,
      "Defaulted container \"redis\" out of: redis, exporter\n" + kA + "\n" + kB + "\n",
      "Warning: Using a password with '-a' may not be safe.\n" + kA + "\n" + kB + "\n(0.52s)\n",
      "2026-01-02 10:00:00\tnodes of 10.0.0.1:6379:\n\t" + kA + "\n\t" + kB + "\n",
      "redis-1  | " + kA + "\nredis-1  | " + kB + "\n",
      "1) \"" + kA + "\"\n2) \"" + kB + "\"\n",
      "\"" + kA + "\\n" + kB + "\\n\"\n",
      "{\"stdout\": \"" + kA + "\\r\\n" + kB + "\"}\n",
      "  [\n    \"" + kA + "\",\n    \"" + kB + "\"\n  ]\n",
      "$400\r\ntxt:" + kA + "\n" + kB + "\n\r\n",
      kA + " " + kB + "\n",
      "\x1b[32m" + kA + "\x1b[0m\n" + kB + "\n",
      "```\n" + kA + "\n" + kB + "\n```\n",
  };
  for (const std::string& text : texts) EXPECT_EQ(LinesOf(text), both) << text;
  EXPECT_EQ(LinesOf(kA + " " + kVars), (std::vector<std::string>{kA, kVars}));
}

TEST(NodeLinesTest, LinesKeepTheirNumbers) {
  const auto found = FindNodeLines("cluster nodes\n\n" + kA + "\n" + kB + "\n", "f");
  ASSERT_TRUE(found.ok());
  EXPECT_EQ((*found)[0].number, 3u);
  EXPECT_EQ((*found)[1].number, 4u);
}

// To leave a node out would be a wrong answer without a word.
TEST(NodeLinesTest, ADamagedLineIsKept) {
  const std::string cut = kB.substr(1);
  EXPECT_EQ(LinesOf(kA + "\n" + cut + "\n"), (std::vector<std::string>{kA, cut}));
}

TEST(NodeLinesTest, SaysWhatItFoundInstead) {
  EXPECT_EQ(ErrorOfLines(""), "f: no node; expected a nodes.conf or the reply of CLUSTER NODES");
  EXPECT_EQ(ErrorOfLines("\nERR This instance has cluster support disabled\n"),
            "f:2: no node, but 'ERR This instance has cluster support disabled'; expected a "
            "nodes.conf or the reply of CLUSTER NODES");
  for (const std::string& broken :
       {kA + " 200-299\n300-399 400\n" + kB,
        kB.substr(0, 60) + "\nslave " + std::string(40, 'a') + " 0 17 1 connected\n"}) {
    EXPECT_NE(ErrorOfLines(broken).find("f:2: this line continues the previous one"),
              std::string::npos)
        << ErrorOfLines(broken);
  }
}

}  // namespace
}  // namespace gossamer::sim
