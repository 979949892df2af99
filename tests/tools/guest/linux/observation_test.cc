// What tools/guest/cluster makes of the files and logs of a server.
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
#include "core/cluster/text/event_text.h"
#include "core/slots/key_slot.h"
#include "tools/guest/cluster/mirror.h"
#include "tools/guest/cluster/slot_probe.h"
#include "tools/guest/linux/kernel/file_system.h"
#include "tools/guest/server/crash_log.h"
#include "tools/guest/server/log_events.h"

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
    std::ranges::transform(events, names.begin(), NameOf<'-', EventType>, &Event::type);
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
    return real::EventInLog("100:S 01 Jan 2026 00:00:01.000 * " + WithIds(text));
  };
  EXPECT_EQ(read("Starting a failover election for epoch 7, node config epoch is 2")->event,
            (Event{.type = EventType::kElectionStarted, .epoch = {7}}));
  EXPECT_EQ(read("Migrating to orphaned primary <A> () in shard <B>")->node->str(), WithIds("<A>"));
  EXPECT_EQ(read("Failover auth denied to <A>: already voted for epoch 4")->event.value,
            static_cast<int64_t>(VoteRefusal::kAlreadyVoted));
  EXPECT_EQ(read("Failover election for epoch 7 cannot reach quorum 2")->event,
            (Event{.type = EventType::kElectionRestarted, .epoch = {7}, .value = 1}));
  EXPECT_EQ(read("Ready to accept connections"), std::nullopt);
}

// This fails if a line of gossamer-server is reworded and its phrase is not.
TEST(LogEventsTest, ReadsBackTheEventsOfOurServer) {
  using enum EventType;
  const Event events[] = {
      {kPfailSet},
      {kFailSet},
      {kElectionRestarted},
      {kManualFailoverStarted},
      {kManualFailoverReady},
      {kManualFailoverTimedOut},
      {kReplicaMigrated},
      {kDataCheckStarted},
      {.type = kStateChanged, .value = 1},
      {.type = kStateChanged, .reason = StateReason::kNoLease},
      {.type = kElectionScheduled, .value = 612},
      {.type = kElectionStarted, .epoch = {7}},
      {.type = kElectionWon, .epoch = {7}},
      {.type = kElectionExpired, .epoch = {7}},
      {.type = kEpochWithdrawn, .epoch = {7}},
      {.type = kVoteRefused, .epoch = {7}, .value = static_cast<int64_t>(VoteRefusal::kPrimaryUp)},
      {.type = kCantFailover, .value = static_cast<int64_t>(CantFailover::kDataAge)}};
  for (const Event& event : events) {
    Event named = event;
    named.subject = NodeKey{1};
    const std::string text = EventText(named, [](NodeKey) { return WithIds("<A>"); });
    const auto logged = real::EventInLog("100:S 01 Jan 2026 00:00:01.000 * " + text);
    EXPECT_TRUE(logged && logged->event == event) << text;
  }
}

TEST(LogEventsTest, TheStepsWithinAFullSyncAreNoEvents) {
  EXPECT_FALSE(real::DataEventInLog("Starting BGSAVE for SYNC with target: disk"));
  EXPECT_FALSE(
      real::DataEventInLog("Dual channel replication: PRIMARY <-> REPLICA sync: Primary accepted a "
                           "Partial Resynchronization, RDB load in background."));
}

TEST(SlotProbeTest, AsksForAllSlotsOnlyAfterAChange) {
  SlotSet refused;
  size_t asked = 0;
  const auto send = [&](const SlotProbe::Commands& commands) {
    std::vector<resp::Reply> replies(commands.size());
    for (size_t i = 1; i < commands.size(); ++i, ++asked)
      replies[i].text = refused.test(KeySlot(commands[i][1])) ? "TRYAGAIN later" : "QUEUED";
    return replies;
  };
  SlotProbe probe;
  const auto update = [&](const std::string& trouble) {
    asked = 0;
    EXPECT_TRUE(probe.Update(SlotSet::All(), {}, trouble, send));
    EXPECT_EQ(RefusedSlots(probe.refusals()), refused);
    return asked;
  };
  EXPECT_EQ(update(""), 2U);
  refused.SetRange({700, 709});
  EXPECT_EQ(update("trouble"), kSlots);
  EXPECT_EQ(update("trouble"), 6U);

  const auto wait = [](const SlotProbe::Commands&) { return std::vector<resp::Reply>(1); };
  EXPECT_FALSE(probe.Update(SlotSet::All(), {}, "", wait));
  EXPECT_EQ(RefusedSlots(probe.refusals()), refused);
  refused = {};
  EXPECT_EQ(update(""), 6 + kSlots);
}

TEST(CrashLogTest, KeepsTheFirstCauseAndTheFirstBacktrace) {
  real::CrashLog log;
  for (const char* line :
       {"100:M 01 Jan 2026 00:00:01.000 # ==> a.c:7 'x\xff' is not true",
        "/proc/self/fd/4(+0x10)[0x7f01]", "/bin/valkey-server *:6379 [cluster](main+0x1) [0x5501]",
        "", "b(other+0x2)[0x5502]", "Guru Meditation: later"}) {
    log.OnLine(line);
  }
  EXPECT_EQ(log.Text(SIGSEGV), "has crashed: a.c:7 'x?' is not true");
  EXPECT_THAT(log.backtrace(), ElementsAre(testing::FieldsAre("valkey-server(main+0x1)", 0x5501)));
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
