#include "tools/guest/linux/machine.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <set>
#include <string>

#include "tests/tools/guest/linux/test_world.h"

namespace gossamer::guest {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Optional;
using ::testing::StartsWith;

TestWorld::Node RunGuest(const std::string& mode, uint64_t seed = 1) {
  TestWorld world(1, seed, std::chrono::milliseconds(200));
  world.Start(0, TEST_GUEST, {mode});
  world.RunFor(Seconds(4000));
  return world.nodes[0];
}

Failure FailureOf(const std::string& mode) {
  return RunGuest(mode).failure.value_or(Failure{Failure::Kind::kHost, "none"});
}

TEST(MachineTest, ClocksAreVirtual) {
  const TestWorld::Node node = RunGuest("clocks");
  EXPECT_EQ(node.log, "wall 1800000000\nslept 3600000\ncounted 3600000\nwaited 3600010\n");
  EXPECT_THAT(node.wait_status, Optional(0));
}

TEST(MachineTest, RandomNumbersAndAddressesDependOnlyOnTheSeed) {
  EXPECT_THAT(RunGuest("entropy").log, AllOf(StartsWith("1 "), RunGuest("entropy").log));
  EXPECT_NE(RunGuest("entropy").log, RunGuest("entropy", 2).log);
}

TEST(MachineTest, ThreadsWaitForEachOther) { EXPECT_EQ(RunGuest("threads").log, "abc 2000\n"); }

TEST(MachineTest, ThreadsThatBusyWaitTakeTurns) {
  EXPECT_THAT(RunGuest("spin-for-thread").wait_status, Optional(0));
  EXPECT_THAT(RunGuest("call-for-thread").wait_status, Optional(0));
  EXPECT_EQ(RunGuest("poll-each-other").log, "soon\n");
}

TEST(MachineTest, DelaysAndTheOrderOfEventsDependOnlyOnTheSeed) {
  const auto run = [](const std::string& mode, uint64_t seed) {
    TestWorld world(1, seed);
    world.machines[0].SetLongestDelay(Millis(20));
    world.Start(0, TEST_GUEST, {mode});
    world.RunFor(Seconds(100));
    EXPECT_THAT(world.nodes[0].wait_status, Optional(0)) << mode << " " << seed;
    return world.nodes[0].log;
  };
  EXPECT_EQ(RunGuest("order-of-events").log, "0123 at once\n");
  std::set<std::string> logs;
  for (uint64_t seed = 1; seed <= 12; ++seed) {
    logs.insert(run("order-of-events", seed));
    EXPECT_TRUE(logs.contains(run("order-of-events", seed)));
    run("spin-for-thread", seed);
  }
  EXPECT_GT(logs.size(), 4);
}

TEST(MachineTest, SignalsInterruptAndKill) {
  TestWorld world(1);
  world.Start(0, TEST_GUEST, {"signals"});
  world.RunFor(Millis(3500));
  world.machines[0].Signal(SIGTERM);
  world.RunFor(Millis(1));
  EXPECT_EQ(world.nodes[0].log, "polled 1000\nhandled\nhandled\nleft 7\n");
  EXPECT_THAT(world.nodes[0].wait_status, Optional(SIGPIPE));
}

TEST(MachineTest, APausedProgramDoesNotRun) {
  TestWorld world(1);
  world.Start(0, TEST_GUEST, {"sleep"});
  world.RunFor(Millis(500));
  world.machines[0].SetPaused(true);
  world.RunFor(Seconds(10));
  EXPECT_EQ(world.nodes[0].log, "");
  world.machines[0].SetPaused(false);
  world.RunFor(Millis(1));
  EXPECT_EQ(world.nodes[0].log, "awake 0\nawake 0\n");
}

TEST(MachineTest, NoGuestSurvivesAKilledSimulator) {
  ASSERT_EQ(prctl(PR_SET_CHILD_SUBREAPER, 1), 0);
  if (fork() == 0) {
    TestWorld world(1);
    world.Start(0, TEST_GUEST, {"sleep"});
    world.RunFor(Seconds(2));
    raise(SIGKILL);
  }
  int killed = 0;
  for (int status = 0; wait(&status) > 0;) killed += status == SIGKILL ? 1 : 0;
  EXPECT_EQ(killed, 3);
}

TEST(MachineTest, ACrashEndsTheProgramWithABacktrace) {
  const TestWorld::Node node = RunGuest("crash");
  EXPECT_THAT(node.wait_status, Optional(SIGSEGV));
  EXPECT_THAT(node.log, HasSubstr("WriteTo"));
  EXPECT_THAT(RunGuest("abort").wait_status, Optional(SIGABRT));
}

TEST(MachineTest, AHangIsReportedWithABacktrace) {
  const Failure spin = FailureOf("spin");
  EXPECT_EQ(spin.kind, Failure::Kind::kHang);
  EXPECT_THAT(spin.text, AllOf(HasSubstr("without a system call"), HasSubstr("LoopForever")));
  const Failure calls = FailureOf("call-forever");
  EXPECT_EQ(calls.kind, Failure::Kind::kHang);
  EXPECT_THAT(calls.text, AllOf(HasSubstr("never blocks"), HasSubstr("getuid")));
}

TEST(MachineTest, WhatIsNotSimulatedIsNamedAndIsNoFaultOfTheGuest) {
  EXPECT_EQ(RunGuest("needed-call").needed_call, "system call 999");
  const Failure failure = FailureOf("count-for-thread");
  EXPECT_EQ(failure.kind, Failure::Kind::kUnsupported);
  EXPECT_THAT(failure.text, HasSubstr("preemption is not simulated"));
}

TEST(MachineTest, AnOptionalCallIsListedOnceAndTheProgramGoesOn) {
  const TestWorld::Node node = RunGuest("optional-calls");
  EXPECT_EQ(node.log,
            "call ENOSYS\ncall ENOSYS\nnewer call ENOSYS\ninert option 0\n"
            "newer option ENOPROTOOPT\nflag EOPNOTSUPP\n");
  EXPECT_THAT(node.events, testing::ElementsAre("ignored io_uring_setup", "ignored system call 999",
                                                "ignored setsockopt with TCP_CORK",
                                                "ignored setsockopt with option 999 of level 6",
                                                "ignored sendto with flags 0x20000000"));
  EXPECT_THAT(node.wait_status, Optional(0));
}

TEST(MachineTest, AServerThatWaitsForItsChildNeitherSleepsNorHangs) {
  TestWorld world(1);
  world.Start(0, TEST_GUEST, {"call-while-held-up"});
  world.RunFor(Seconds(1));
  EXPECT_EQ(world.machines[0].SleepsUntil(), std::nullopt);
  EXPECT_THAT(RunGuest("call-while-held-up").wait_status, Optional(0));
}

TEST(MachineTest, AnEventLoopSleepsUntilItsTimerFileExpires) {
  TestWorld world(1);
  world.Start(0, TEST_GUEST, {"await-timer"});
  world.RunFor(Seconds(1));
  EXPECT_EQ(world.machines[0].SleepsUntil(), Instant{} + Seconds(7));
}

TEST(MachineTest, SynchronousWritesAreDurable) {
  TestWorld world(1);
  world.Start(0, TEST_GUEST, {"sync-writes"});
  world.RunFor(Seconds(1));
  EXPECT_EQ(world.machines[0].disk().DurableBytes("/data/log"), "durable");
}

TEST(MachineTest, APowerLossKeepsWhatWasSyncedAndAKillEverything) {
  for (const bool power_loss : {false, true}) {
    TestWorld world(1);
    world.Start(0, TEST_GUEST, {"files"});
    world.RunFor(Seconds(1));
    EXPECT_EQ(world.nodes[0].log,
              "write 4\nsynced 5\nhost ENOENT\nbad address EFAULT\nfolder\nsynced\n");
    power_loss ? world.machines[0].LosePower() : world.machines[0].Kill();
    const std::string& bytes = world.machines[0].disk().Find("/data/synced")->bytes();
    EXPECT_THAT(bytes, StartsWith("kept"));
    EXPECT_EQ(bytes.size() < 1004, power_loss);
  }
}

TEST(MachineTest, AFullDiskRefusesWrites) {
  TestWorld world(1);
  world.disks_full = true;
  world.Start(0, TEST_GUEST, {"files"});
  world.RunFor(Millis(1));
  EXPECT_EQ(world.nodes[0].log, "write ENOSPC\n");
}

std::string ResultsWith(const sim::ErrorRates& errors, bool fills_disk = false) {
  TestWorld world(1);
  world.Start(0, TEST_GUEST, {"repeat-calls"});
  world.RunFor(Millis(500));
  world.errors = errors;
  world.disks_full = fills_disk;
  world.RunFor(Seconds(2));
  return world.nodes[0].log;
}

TEST(MachineTest, DiskErrorsAffectOnlyTheirOperations) {
  EXPECT_EQ(ResultsWith({.read_ppm = 1'000'000}), "fsync 0\nread EIO\nsocket 0\nwrite 2\n");
  EXPECT_EQ(ResultsWith({.write_ppm = 1'000'000}),
            "fsync 0\nread 1\nsocket 0\nwrite 1\nwrite EIO\n");
  EXPECT_EQ(ResultsWith({.fsync_ppm = 500'000}), "fsync 0\nfsync EIO\nread 1\nsocket 0\nwrite 2\n");
}

TEST(MachineTest, EachCallFailsInItsOwnWays) {
  EXPECT_EQ(ResultsWith({.syscall_ppm = 1'000'000}),
            "fsync 0\nread 1\nsocket EMFILE\nsocket ENFILE\nsocket ENOBUFS\nsocket ENOMEM\n"
            "write 1\nwrite 2\nwrite EDQUOT\nwrite ENOSPC\n");
}

TEST(MachineTest, ADiskCanFillUpWithinAWrite) {
  EXPECT_THAT(ResultsWith({}, /*fills_disk=*/true),
              testing::EndsWith("socket 0\nwrite 1\nwrite ENOSPC\n"));
}

// Node 0 accepts a connection of node 1.
void StartPair(const std::string& mode, TestWorld* world) {
  world->Start(0, TEST_GUEST, {"receive"});
  world->Start(1, TEST_GUEST, {mode});
  world->RunFor(Seconds(5));
}

TEST(MachineTest, AHalfClosedConnectionCarriesTheAnswer) {
  TestWorld world(2);
  StartPair("send", &world);
  EXPECT_THAT(world.nodes[0].log, StartsWith("from 10.0.0.2\n"));
  EXPECT_EQ(world.nodes[1].log, "write 5000000\nreceived 5000000\n");
}

TEST(MachineTest, NaglesAlgorithmWaitsForTheDelayedAcknowledgement) {
  for (const auto& [mode, last] :
       {std::pair("send-twice", "last 46\n"), std::pair("send-twice-no-delay", "last 4\n")}) {
    TestWorld world(2);
    StartPair(mode, &world);
    EXPECT_THAT(world.nodes[0].log, HasSubstr(last));
  }
}

TEST(MachineTest, KeepaliveEndsAConnectionOnlyDuringAPartition) {
  TestWorld world(2);
  StartPair("await-input", &world);
  world.RunFor(Seconds(100));
  world.isolated = {0};
  world.RunFor(Seconds(100));
  EXPECT_EQ(world.nodes[1].log, "read ETIMEDOUT\nseconds 116\n");
}

TEST(MachineTest, PeersSeeAKillAsAnEndAndAPowerLossAsAReset) {
  for (const bool power_loss : {false, true}) {
    TestWorld world(2);
    StartPair("await-input", &world);
    power_loss ? world.machines[0].LosePower() : world.machines[0].Kill();
    world.RunFor(Seconds(100));
    EXPECT_THAT(world.nodes[1].log, StartsWith(power_loss ? "read ECONNRESET\n" : "read 0\n"));
  }
}

TEST(MachineTest, NoConnectionLeavesTheSimulatedNetwork) {
  TestWorld world(2);
  world.Start(1, TEST_GUEST, {"connect-in-vain"});
  world.RunFor(Seconds(200));
  EXPECT_EQ(world.nodes[1].log, "closed port ECONNREFUSED\nno machine ETIMEDOUT\nseconds 131\n");
}

}  // namespace
}  // namespace gossamer::guest
