// What a reply promises is true: WAIT, WAITAOF, the lease, and PING.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

// A primary with an append-only file and one replica, which both have all that was written so far.
struct CopiedRig : CommandRig {
  CopiedRig() {
    data.aof.on = true;
    data.followers.emplace_back().online = true;
    (*this)("SET old 1");
    CopyUpTo(data.log.end());
  }
  void CopyUpTo(int64_t offset) {
    data.aof.synced = data.followers[0].acknowledged = data.followers[0].synced = offset;
  }
  // Returns the reply as of now, as if the timeout had passed.
  std::string Copies(const std::string& command) {
    std::string reply = (*this)(command);
    if (!reply.empty()) return reply;
    EndWaitForReplicas(data, &session, &reply);
    session.wait = Session::Wait::kNothing;
    std::string_view bytes = reply;
    return ShowReply(&bytes);
  }
};

TEST(AcknowledgementTest, WaitCoversTheLastByteOfEveryKindOfWrite) {
  const std::string script = "EVAL \"redis.call('SET', 'a', 1)\" 0";
  const std::vector<std::vector<std::string>> writes = {
      {"SET a 1"},
      {"MULTI", "SET a 1", "EXEC"},
      {"MULTI", "SET a 1", "SET b 1", "EXEC"},
      {"MULTI", "SET a 1", "GET a", "EXEC"},
      {script},
      {"MULTI", script, "EXEC"},
      {"MULTI", script, script, "EXEC"},
      {"EVAL \"redis.call('SET', 'a', 1) return redis.call('NOSUCH')\" 0"},
      {"PUBLISH channel text"}};
  for (const std::vector<std::string>& commands : writes) {
    SCOPED_TRACE(testing::PrintToString(commands));
    CopiedRig rig;
    for (const std::string& command : commands) rig(command);
    rig.CopyUpTo(rig.data.log.end() - 1);
    EXPECT_EQ(rig.Copies("WAIT 1 10"), "0");
    EXPECT_EQ(rig.Copies("WAITAOF 1 1 10"), "[0, 0]");
    rig.CopyUpTo(rig.data.log.end());
    EXPECT_EQ(rig.Copies("WAIT 1 10"), "1");
    EXPECT_EQ(rig.Copies("WAITAOF 1 1 10"), "[1, 1]");
  }
}

TEST(AcknowledgementTest, WaitWithinATransactionCountsNoCopyOfItsWrites) {
  CopiedRig rig;
  for (const char* command : {"MULTI", "WAIT 1 0", "SET a 1", "WAIT 1 0", "WAITAOF 1 1 0"}) {
    rig(command);
  }
  EXPECT_EQ(rig("EXEC"), "[1, OK, 0, [0, 0]]");
  rig.CopyUpTo(rig.data.log.end());
  EXPECT_EQ(rig("EVAL \"redis.call('SET', 'a', 2) return redis.call('WAIT', 1, 0)\" 0"), "0");
}

struct LeasedRig : CommandRig {
  LeasedRig() : CommandRig({.by_slot = true, .databases = 1, .seed = 1}) {
    routing->in_cluster = true;
    routing->myself = 0;
    routing->owner.assign(kSlots, 0);
    data.routing = routing;
    data.lease_end = data.now.mono + Seconds(5);
  }
  bool NeedsLease(const std::string& command) {
    session.replies_lease_end = kNever;
    (*this)(command);
    return session.replies_lease_end == data.lease_end;
  }

  std::shared_ptr<Routing> routing = std::make_shared<Routing>();
};

TEST(AcknowledgementTest, ReadsAndWritesDependOnTheLease) {
  LeasedRig rig;
  for (const char* command : {"SET a 1", "GET a", "GET missing", "FLUSHALL",
                              "EVAL \"return redis.call('GET', 'a')\" 0"}) {
    EXPECT_TRUE(rig.NeedsLease(command)) << command;
  }
  for (const char* command : {"PING", "INFO", "SPUBLISH a text"}) {
    EXPECT_FALSE(rig.NeedsLease(command)) << command;
  }
  rig.routing->allow_reads_when_down = true;
  EXPECT_FALSE(rig.NeedsLease("GET a"));
  EXPECT_TRUE(rig.NeedsLease("SET a 1"));
}

TEST(AcknowledgementTest, OnlyARenewalCoversRepliesAfterTheirLease) {
  LeasedRig rig;
  const Instant end = rig.data.lease_end;
  EXPECT_TRUE(LeaseCovers(rig.data, end, end - Micros(1)));
  EXPECT_FALSE(LeaseCovers(rig.data, end, end));
  rig.data.lease_end = end + Seconds(1);
  EXPECT_TRUE(LeaseCovers(rig.data, end, end));
  // A primary that was replaced needs no lease any more.
  rig.data.lease_end = kNever;
  EXPECT_FALSE(LeaseCovers(rig.data, end, end));
}

TEST(AcknowledgementTest, PingFailsForAsLongAsWritesFailForTheDisk) {
  CommandRig rig;
  rig.data.save.last_ok = false;
  EXPECT_EQ(rig("PING"), "PONG");
  rig.data.options.writes_need_dumps = true;
  EXPECT_TRUE(rig("PING").starts_with("MISCONF"));
  EXPECT_EQ(rig("PING"), rig("SET a 1"));
  EXPECT_EQ(rig("GET a"), "nil");
  rig.data.save.last_ok = true;
  rig.data.aof.error = "No space left on device";
  EXPECT_EQ(rig("PING"), "MISCONF Errors writing to the AOF file: No space left on device");
  rig.data.aof.error.clear();
  rig.data.options.min_replicas = 1;
  EXPECT_EQ(rig("PING"), "PONG");
}

}  // namespace
}  // namespace gossamer
