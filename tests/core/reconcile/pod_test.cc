#include "core/reconcile/pod.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/sha.h"
#include "tests/core/reconcile/three_shards.h"

namespace gossamer::reconcile {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr char kHold[] = "repl-diskless-sync-delay 2147483647";

std::string NodesConfOf(bool is_primary, int epoch = 1) {
  const std::string a(40, 'a');
  return a + " 10.0.0.0:6379@16379 " + (is_primary ? "myself," : "") + "master - 0 0 " +
         std::to_string(epoch) + " connected 0-5460\n" + std::string(40, 'b') +
         " 10.0.0.1:6379@16379 " + (is_primary ? "" : "myself,") + "slave " + a +
         " 0 0 1 connected\nvars currentEpoch 9 lastVoteEpoch 0\n";
}

void Apply(const FileChange& change, Volume* volume) {
  auto& files = volume->files;
  if (change.kind == FileChange::Kind::kWrite) files[change.name] = {volume->now, "", change.value};
  if (change.kind >= FileChange::Kind::kRename) files[change.value] = files.at(change.name);
  if (change.kind == FileChange::Kind::kRemove || change.kind == FileChange::Kind::kRename)
    files.erase(change.name);
}

class PodTest : public ReconcileTest {
 protected:
  // The pod has the files that release 0.5.0 leaves after a clean stop.
  void Become(size_t i, const std::string& config = "", const char* program = "valkey-server") {
    wanted_.self = PodAt(i);
    volume_ = {{{"dump.rdb", {.modified = {}, .version = "1", .offset = 99}},
                {"nodes.conf", {.modified = {}, .text = NodesConfOf(i == 0)}},
                {"persistence", {.modified = {}, .text = "rdb\n"}}},
               Instant{} + Seconds(1000)};
    pod_.emplace(wanted_, PodOptions{Seconds(45), Seconds(60)}, [this](auto&) { return volume_; });
    pod_->SetServer(ServerSetup::Parse(program, config));
    pod_->ConfirmName();
  }
  PodAction Round(PodRequest request = PodRequest::kNone) {
    pod_->Begin(request, now_);
    PodAction action = pod_->Decide(
        pod_->observes() ? ObserveFor(pod_->wanted(), pod_->memory()) : Observation(), now_);
    for (const FileChange& change : action.changes) Apply(change, &volume_);
    now_ = now_ + action.pause;
    return action;
  }
  // Returns the action that grants the request, and sets waited_.
  PodAction Ask(PodRequest request) {
    const Instant began = now_;
    while (true) {
      waited_ = now_ - began;
      if (PodAction action = Round(request); action.granted == request) return action;
    }
  }
  void PromoteReplica() {
    nodes_[1].self.slots = std::exchange(table_[Id(0)].slots, {});
    nodes_[1].self.is_replica = false;
    nodes_[1].self.primary.clear();
    nodes_[1].self.epoch = 5;
    table_[Id(1)] = nodes_[1].self;
  }

  Volume volume_;
  std::optional<Pod> pod_;
  Instant now_;
  Duration waited_;
};

TEST_F(PodTest, OnlyACrashedPrimaryWithoutAnAppendOnlyFileWaits) {
  const auto waits = [this](size_t i, bool crashed, const std::string& mode) {
    unreachable_ = {i};
    Become(i, mode == "aof" ? "appendonly yes" : "");
    volume_.files["persistence"].text = mode + "\n";
    if (crashed) volume_.files["running"] = {};
    if (mode == "aof") volume_.files["appendonlydir"].has_commands = true;
    const bool holds = std::ranges::contains(Ask(PodRequest::kStart).directives, kHold);
    EXPECT_TRUE(volume_.Has("running"));
    EXPECT_EQ(holds, waited_.us > 0);
    return waited_ >= Seconds(45);
  };
  EXPECT_FALSE(waits(0, false, "rdb"));
  EXPECT_FALSE(waits(1, true, "rdb"));
  EXPECT_FALSE(waits(0, true, "aof"));
  EXPECT_TRUE(waits(0, true, "rdb"));
  EXPECT_EQ(CrashOffsetOf(volume_), 99);
}

TEST_F(PodTest, AValkeyPrimaryWaitsIfItsAppendOnlyFileIsEmptyOrMissing) {
  Cut(0);
  for (const bool is_missing : {false, true}) {
    Become(0, "appendonly yes");
    volume_.files["persistence"].text = "aof\n";
    volume_.files["running"] = {};
    if (!is_missing) volume_.files["appendonlydir"] = {};
    EXPECT_EQ(CommandsOf(Ask(PodRequest::kStart).step),
              is_missing ? "CLUSTER FAILOVER TAKEOVER, ROLE" : "");
    EXPECT_GE(waited_, Seconds(45));
  }
}

TEST_F(PodTest, APrimaryThatKeepsFailingPromotesAReplicaWithKeys) {
  Cut(0);
  for (const bool has_keys : {false, true}) {
    nodes_[1].has_keys = has_keys;
    Become(0, "appendonly yes", "gossamer-server");
    volume_.files["persistence"].text = "aof\n";
    for (int i = 0; i < 2; ++i) EXPECT_EQ(CommandsOf(Ask(PodRequest::kStart).step), "");
    EXPECT_EQ(CommandsOf(Ask(PodRequest::kStart).step),
              has_keys ? "CLUSTER FAILOVER FORCE, ROLE" : "");
  }
  PromoteReplica();
  for (int i = 0; i < 2; ++i) {
    Ask(PodRequest::kStart);
    EXPECT_TRUE(volume_.Has("dump.rdb.damaged-1000"));
  }
}

TEST_F(PodTest, ACrashedPrimaryStartsOnceItIsReplacedAndKeepsItsFirstOffset) {
  Become(0);
  Cut(0);
  volume_.files["running"] = {};
  volume_.files["crash-offset"].text = "7";
  for (int i = 0; i < 3; ++i) EXPECT_EQ(Round(PodRequest::kStart).granted, PodRequest::kNone);
  PromoteReplica();
  EXPECT_EQ(Round(PodRequest::kStart).granted, PodRequest::kStart);
  EXPECT_EQ(CrashOffsetOf(volume_), 7);
}

TEST_F(PodTest, AShutdownOfAPrimaryIsCleanOnlyIfItHasSaved) {
  nodes_[0].fields["connected_slaves"] = "0";
  nodes_[0].fields["save"] = "3600 1";
  Become(0);
  volume_.files["running"] = {};
  Ask(PodRequest::kStop);
  EXPECT_TRUE(LastRun({}, volume_).crashed);
  volume_.files["dump.rdb"].version = "2";
  EXPECT_FALSE(LastRun({}, volume_).crashed);
  EXPECT_NE(Round().why_not_ready, "");
}

TEST_F(PodTest, AStopInterruptsTheWaitAndKeepsTheMarkOfTheCrash) {
  Become(0);
  Cut(0);
  volume_.files["running"] = {};
  Round(PodRequest::kStart);
  Ask(PodRequest::kStop);
  EXPECT_TRUE(LastRun({}, volume_).crashed);
}

TEST_F(PodTest, AStartThatHasFailedSetsOnlyDamagedStateAside) {
  for (const bool is_torn : {false, true}) {
    Become(1);
    unreachable_ = {1};
    if (is_torn) volume_.files["nodes.conf"].text.resize(60);
    Ask(PodRequest::kStart);
    EXPECT_TRUE(volume_.Has("dump.rdb"));
    EXPECT_THAT(Ask(PodRequest::kStart).directives, Contains(kHold));
    EXPECT_TRUE(volume_.Has("dump.rdb.damaged-1000") && !volume_.Has("dump.rdb"));
    EXPECT_EQ(volume_.Has("nodes.conf"), !is_torn);
  }
}

TEST_F(PodTest, FilesReturnIfTheServerDoesNotStartWithoutThemEither) {
  Become(1);
  unreachable_ = {1};
  for (const bool has_snapshot : {true, false, true, true, true}) {
    Ask(PodRequest::kStart);
    EXPECT_EQ(volume_.Has("dump.rdb"), has_snapshot);
    EXPECT_NE(volume_.Has("dump.rdb.damaged-1000"), has_snapshot);
  }
}

TEST_F(PodTest, AServerThatHasLoadedItsFilesKeepsThem) {
  Become(1);
  Ask(PodRequest::kStart);
  Round();
  Ask(PodRequest::kStart);
  EXPECT_TRUE(volume_.Has("dump.rdb"));
}

TEST_F(PodTest, FilesStayUnlessAnotherPodServesTheShard) {
  const auto sets_aside = [this] {
    Become(1);
    volume_.files["nodes.conf"].text = "";
    Ask(PodRequest::kStart);
    return !volume_.Has("dump.rdb");
  };
  unreachable_ = {1};
  EXPECT_TRUE(sets_aside());
  nodes_[0].fields["cluster_state"] = "fail";
  EXPECT_FALSE(sets_aside());
  nodes_[0].fields["cluster_state"] = "ok";
  nodes_[0].fields["repl-diskless-sync-delay"] = kEndlessSyncDelay;
  EXPECT_FALSE(sets_aside());
  unreachable_ = {0, 1};
  EXPECT_FALSE(sets_aside());
}

TEST_F(PodTest, APrimaryKeepsItsFilesBesideOneWithAnEarlierEpoch) {
  Cut(0);
  PromoteReplica();
  for (const int epoch : {4, 6}) {
    Become(0);
    volume_.files["nodes.conf"].text = NodesConfOf(true, epoch);
    Ask(PodRequest::kStart);
    Ask(PodRequest::kStart);
    EXPECT_EQ(volume_.Has("dump.rdb"), epoch == 6);
  }
}

TEST_F(PodTest, AServerThatRunsWithoutItsIdRestartsAtMostThreeTimes) {
  Become(1);
  LoseVolume(1);
  EXPECT_THAT(CommandsOf(Round().step), HasSubstr("MEET"));
  nodes_[1].has_keys = true;
  nodes_[1].fields["cluster_state"] = "fail";
  for (int i = 0; i < 3; ++i) {
    volume_.files["dump.rdb"] = {};
    volume_.now = volume_.now + Seconds(1);
    ASSERT_EQ(CommandsOf(Round().step), "SHUTDOWN NOSAVE");
    Ask(PodRequest::kStart);
    EXPECT_FALSE(volume_.Has("dump.rdb"));
  }
  volume_.files["dump.rdb"] = {};
  EXPECT_EQ(CommandsOf(Round().step), "");
}

TEST_F(PodTest, AMissingHostNameDelaysOnlyTheFirstReadiness) {
  Become(0);
  nodes_[0].fields["cluster-preferred-endpoint-type"] = "hostname";
  table_[Id(2)].hostname = "";
  EXPECT_THAT(Round().why_not_ready, HasSubstr("host name"));
  table_[Id(2)].hostname = PodAt(2).host;
  EXPECT_EQ(Round().why_not_ready, "");
  table_[Id(2)].hostname = "";
  EXPECT_EQ(Round().why_not_ready, "");
}

TEST_F(PodTest, AnOldPasswordGoesOnlyWhenNoRunningPodUsesIt) {
  const Login old_login{{Sha256Text("old")}, "old"};
  const std::set<std::string> both = {Sha256Text("old"), Sha256Text("new")};
  const auto commands = [this] {
    const std::string first = CommandsOf(Round().step);
    return first.empty() ? CommandsOf(Round().step) : first;
  };
  for (Node& node : nodes_) node.login = old_login;
  Become(0);
  pod_->SetPasswords({"old"});
  EXPECT_EQ(commands(), "");
  EXPECT_THAT(pod_->wanted().watched, IsEmpty());
  pod_->SetPasswords({"new"});
  EXPECT_EQ(commands(), "ACL SETUSER default >new");
  for (const size_t i : {0U, 1U, 2U, 3U, 4U}) nodes_[i].login.hashes = both;
  EXPECT_EQ(commands(), "");
  nodes_[5].login.hashes = both;
  EXPECT_EQ(commands(), "CONFIG SET masterauth new");
  for (const size_t i : {0U, 1U, 2U, 3U, 4U}) nodes_[i].login.used = "new";
  EXPECT_EQ(commands(), "");
  Cut(5);
  EXPECT_EQ(commands(), "ACL SETUSER default <old");
  nodes_[0].login.hashes = {Sha256Text("new")};
  EXPECT_EQ(commands(), "");
  EXPECT_THAT(pod_->known_passwords(), ElementsAre("new"));
}

TEST_F(PodTest, ANewPodLogsInWithThePreviousPasswordWhileItsPrimaryNeedsThat) {
  nodes_[0].login = {{Sha256Text("old")}, "old"};
  nodes_[1].login = {{Sha256Text("old"), Sha256Text("new")}, "new"};
  Become(1);
  pod_->SetPasswords({"new", "old"});
  EXPECT_EQ(CommandsOf(Round().step), "CONFIG SET masterauth old");
}

// Whatever part of a plan was made before a crash, the next start loads the same files.
TEST(PlanStartTest, CanBeCutShortAnywhere) {
  const auto loaded = [](const ServerSetup& setup, Volume volume) {
    for (const FileChange& change : PlanStart(setup, volume, Suspects::kKeep).changes)
      Apply(change, &volume);
    const bool uses_aof = volume.TextOf("persistence") == "aof\n";
    if (uses_aof && volume.Has("appendonlydir")) return "aof";
    return volume.Has(uses_aof ? "appendonly.aof" : "dump.rdb") ? "snapshot" : "nothing";
  };
  for (const char* last : {"", "none\n", "rdb\n", "aof\n"}) {
    for (const char* config : {"save \"\"", "", "appendonly yes"}) {
      const ServerSetup setup = ServerSetup::Parse("valkey-server", config);
      Volume volume{{{"dump.rdb", {}}, {"appendonlydir", {}}, {"running", {}}}, {}};
      volume.files["persistence"].text = last;
      const std::string expected = loaded(setup, volume);
      for (const FileChange& change : PlanStart(setup, volume, Suspects::kKeep).changes) {
        if (change.name == "persistence") break;
        Apply(change, &volume);
        EXPECT_EQ(loaded(setup, volume), expected) << last << config;
      }
    }
  }
}

TEST(ServerSetupTest, TheLastDirectiveCounts) {
  const ServerSetup setup = ServerSetup::Parse(
      "gossamer-server",
      "# save \"\"\r\nappendonly yes\r\nAppendOnly \"no\"\ndbfilename 'a b.rdb'\n");
  EXPECT_EQ(setup.mode, Persistence::kRdb);
  EXPECT_EQ(setup.snapshot, "a b.rdb");
}

}  // namespace
}  // namespace gossamer::reconcile
