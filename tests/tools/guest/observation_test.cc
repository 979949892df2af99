// What tools/guest_cluster makes of the files and logs of a server.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_replace.h"
#include "core/cluster/cluster_node.h"
#include "tools/guest/kernel/file_system.h"
#include "tools/guest_cluster/crash_log.h"
#include "tools/guest_cluster/log_events.h"
#include "tools/guest_cluster/mirror.h"

namespace gossamer::guest {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

// A, B and C stand for node IDs.
std::string WithIds(const std::string& text) {
  return absl::StrReplaceAll(text, {{"<A>", std::string(40, 'a')},
                                    {"<B>", std::string(40, 'b')},
                                    {"<C>", std::string(40, 'c')},
                                    {"@", "10.0.0.1:6379@16379"}});
}

class MirrorTest : public testing::Test {
 protected:
  MirrorTest() {
    Apply("<A> @ master - 0 0 1 connected 0-16383\n<B> @ myself,slave <A> 0 0 1 connected");
  }

  std::vector<std::string_view> Apply(const std::string& text) {
    std::vector<Event> events;
    Mirror(ParseView(WithIds(text)).value(), 0, &s_, &events);
    s_.peers.CheckInvariants();
    std::vector<std::string_view> names(events.size());
    std::ranges::transform(events, names.begin(), EventTypeName, &Event::type);
    return names;
  }

  HostTables tables_;
  ClusterNode node_{{}, {}, &tables_};
  State& s_ = node_.mutable_state();
};

TEST_F(MirrorTest, AFailoverGivesItsEventsOnce) {
  const std::string view =
      "<A> @ master,fail - 0 0 1 connected\n<B> @ myself,master - 0 0 2 connected 0-16383";
  EXPECT_THAT(Apply(view), ElementsAre("fail-set", "promoted", "config-epoch-changed",
                                       "slots-changed", "current-epoch-changed"));
  EXPECT_EQ(s_.slots.owner(16383), s_.myself);
  EXPECT_THAT(Apply(view), IsEmpty());
}

TEST_F(MirrorTest, ACycleOfReplicasStaysAndCanBeReset) {
  Apply("<A> @ slave <B> 0 0 1 connected\n<B> @ myself,slave <A> 0 0 1 connected");
  EXPECT_EQ(s_.peers.facts(s_.my_primary()).replicaof, s_.myself);
  EXPECT_EQ(s_.slots.assigned(), 0U);
  Apply("<C> @ myself,master - 0 0 0 connected\n<A> @ handshake - 0 0 0 connected");
  EXPECT_EQ(s_.peers.size(), 1U);
  EXPECT_EQ(s_.peers.name(s_.myself).str(), WithIds("<C>"));
}

TEST(LogEventsTest, ReadsNodesEpochsAndReasons) {
  const auto read = [](const std::string& text) {
    return EventInLog("100:S 01 Jan 2026 00:00:01.000 * " + WithIds(text));
  };
  EXPECT_EQ(read("Starting a failover election for epoch 7, node config epoch is 2")->event,
            (Event{.type = EventType::kElectionStarted, .epoch = {7}}));
  EXPECT_EQ(read("Migrating to orphaned primary <A> () in shard <B>")->node->str(), WithIds("<A>"));
  EXPECT_EQ(read("Failover auth denied to <A>: already voted for epoch 4")->event.value,
            static_cast<int64_t>(VoteRefusal::kAlreadyVoted));
  EXPECT_EQ(read("Ready to accept connections"), std::nullopt);
}

TEST(CrashLogTest, KeepsTheFirstCauseAndTheFirstBacktrace) {
  CrashLog log;
  for (const char* line :
       {"100:M 01 Jan 2026 00:00:01.000 # ==> a.c:7 'x\xff' is not true",
        "/proc/self/fd/4(+0x10)[0x7f01]", "/bin/valkey-server *:6379 [cluster](main+0x1) [0x5501]",
        "", "b(other+0x2)[0x5502]", "Guru Meditation: later"}) {
    log.OnLine(line);
  }
  EXPECT_EQ(log.Text(SIGSEGV), "has crashed: a.c:7 'x?' is not true");
  EXPECT_THAT(log.backtrace(), ElementsAre("valkey-server(main+0x1)"));
}

TEST(DurableBytesTest, AReplacedFileCountsOnceItsNameIsSynced) {
  FileSystem disk;
  disk.Install("/data/a", "old");
  disk.Create("/data/b", /*is_directory=*/false);
  disk.Find("/data/b")->Write(0, "new");
  disk.Rename("/data/b", "/data/a");
  EXPECT_EQ(disk.DurableBytes("/data/a"), "old");
  disk.SyncNames();
  disk.Find("/data/a")->Write(3, "er");
  EXPECT_EQ(disk.DurableBytes("/data/a"), "new");
  disk.SyncAll();
  EXPECT_EQ(disk.DurableBytes("/data/a"), "newer");
}

}  // namespace

}  // namespace gossamer::guest
