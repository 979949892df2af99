// The final read and the slot maps, on whole runs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "sim/clients/map_replies.h"
#include "sim/clients/traffic/history.h"
#include "tests/sim/check/evidence/examined_world.h"
#include "tests/sim/check/nodes/traffic_fixture.h"

namespace gossamer::sim {
namespace {

struct JudgedRun : RunResult {
  Verdicts verdicts;
};

JudgedRun RunAndRead(const std::string& workload, const std::string& timeline, bool reads = true) {
  const Scenario scenario = WithClients("rate: 50, " + workload, 8, timeline);
  RunOptions options;
  options.final_read = reads;
  options.rules = "valkey-9.1";
  ExaminedWorld world(scenario, options, {});
  return {world.Run(), world.examination.verdicts()};
}

TEST(FinalReadTest, HealsEveryKindOfFaultAndChangesNothingThatWasMeasured) {
  for (const std::string fault : {"kill", "host-loss", "pause", "partition", "disk-stall"}) {
    const std::string item = "{at: 3s, target: {shard: 0}, fault: " + fault + "}";
    const JudgedRun read = RunAndRead("persistence: aof-always", item);
    const JudgedRun unread = RunAndRead("persistence: aof-always", item, /*reads=*/false);
    EXPECT_EQ(read.digest, unread.digest) << fault;
    EXPECT_EQ(read.ended_at, unread.ended_at) << fault;
    EXPECT_EQ(read.traffic.messages, unread.traffic.messages) << fault;
    EXPECT_EQ(read.clients->lost + read.clients->unknown, 0U) << fault;
    EXPECT_GT(read.clients->out_of_reach, 30U) << fault;
    EXPECT_EQ(read.verdicts[Invariant::kReplicaProgress].judged, 3U) << fault;
  }
}

TEST(FinalReadTest, WhatOnlyTheHealingErasesIsNotLost) {
  // Without a majority, the replicas keep the data until their primaries return empty.
  const JudgedRun run =
      RunAndRead("persistence: none", "{at: 3s, fault: kill, target: {role: primary}}");
  EXPECT_LE(run.clients->lost, 1U);
  EXPECT_GT(run.clients->out_of_reach, 100U);
  EXPECT_THAT(run.emptied_shards, testing::IsEmpty());
}

TEST(FinalReadTest, WritesThatAnOperatorLocksAwayAreUnknown) {
  const JudgedRun run = RunAndRead(
      "persistence: none",
      "{at: 3s, action: command, target: {all: true}, command: CLIENT PAUSE 9000000 ALL}");
  EXPECT_EQ(run.clients->lost, 0U);
  EXPECT_GT(run.clients->unknown, 100U);
  EXPECT_EQ(run.clients->unknown, run.clients->acknowledged);
}

TEST(FinalReadTest, ARestartEmptiesAShardButAFailoverOrAFlushDoesNot) {
  const auto emptied = [](const std::string& item) {
    return RunAndRead("persistence: none", item).emptied_shards;
  };
  EXPECT_THAT(emptied("{at: 3s, action: restart, target: {shard: 1}}"), testing::ElementsAre(1));
  EXPECT_THAT(emptied("{at: 7s, action: restart, target: {shard: 1}}"), testing::ElementsAre(1));
  for (const std::string later : {"fault: kill, target: {shard: 2}",
                                  "action: migrate-slots, mode: atomic, target: {node: 1}, to: "
                                  "{node: 2}, slots: 5461-10922"}) {
    EXPECT_THAT(emptied("{at: 2s, action: restart, target: {shard: 1}}, {at: 5s, " + later + "}"),
                testing::ElementsAre(1))
        << later;
  }
  EXPECT_THAT(emptied("{at: 3s, fault: partition, target: {node: 1}}"), testing::IsEmpty());
  EXPECT_THAT(emptied("{at: 3s, action: command, command: FLUSHALL, target: {node: 1}},"
                      "{at: 3010ms, action: failover, target: {node: 4}}"),
              testing::IsEmpty());
}

TEST(MapRepliesTest, NameTheFirstSlotOnWhichTheyDisagree) {
  const auto replies = [](const std::string& in_slots, const std::string& in_shards) {
    MapReplies made;
    made.nodes.text = "a 10.0.0.1:1@2 myself,master - 0 0 1 connected 0-8 9 [9->-b]\n";
    made.slots =
        traffic::ParseReply("*1\r\n*3\r\n:0\r\n:" + in_slots + "\r\n*3\r\n+h\r\n:1\r\n+a\r\n");
    made.shards = traffic::ParseReply("*1\r\n*4\r\n+slots\r\n*2\r\n:0\r\n:" + in_shards +
                                      "\r\n+nodes\r\n*1\r\n*2\r\n+id\r\n+a\r\n");
    return made;
  };
  EXPECT_EQ(SlotsDisagreement(replies("9", "9")) + ShardsDisagreement(replies("9", "9")), "");
  EXPECT_THAT(SlotsDisagreement(replies("12", "9")),
              testing::EndsWith("only SLOTS gives slot 10 to a"));
  EXPECT_THAT(ShardsDisagreement(replies("9", "5")),
              testing::EndsWith("only NODES gives slot 6 to a"));
  EXPECT_THAT(SlotsDisagreement(replies("16384", "9")), testing::HasSubstr("malformed"));
}

}  // namespace
}  // namespace gossamer::sim
