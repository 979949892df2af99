// The server's append-only file on a disk that fails, in processes that end within any call to it.
// Each new process has to start, with the data of one moment that is as late as the policy says.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/commands/dispatch/data_orders.h"
#include "core/commands/transfer/primary_stream.h"
#include "core/commands/util/data_digest.h"
#include "core/storage/append_only_file.h"
#include "sim/node/simulated_storage.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer::sim {
namespace {

struct Process {
  Process(const StorageOptions& options, Storage* storage, bool by_slot)
      : run({.by_slot = by_slot, .databases = 2}), aof(options, &run.data, storage) {}

  CommandRig run;
  PrimaryStream primary{&run.data, &run, ""};
  AppendOnlyFile aof;
  bool in_transaction = false;
  // Other data took the place of the old ones, and are safe after so many rewrites.
  uint64_t rewrites_needed = 0;
};

// That the cases which matter have come up.
struct Reached {
  uint64_t rewrites = 0;
  uint64_t crashes_in_rewrites = 0;
  uint64_t errors = 0;
  uint64_t losses = 0;
};

class CrashingMachine {
 public:
  CrashingMachine(uint64_t seed, AppendFsync policy, Reached* reached)
      : rng_(seed, "crashes"),
        by_slot_(seed % 20 == 0),
        reached_(*reached),
        storage_(seed, [this](auto operation) { return Fails(operation); }) {
    options_.append_only = true;
    options_.append_fsync = policy;
    options_.aof_begins_with_dump = rng_.Chance(1, 2);
    options_.aof_timestamps = rng_.Chance(1, 2);
  }

  // One process, from its start to its crash.
  void Live() {
    ASSERT_NO_FATAL_FAILURE(Start());
    error_percent_ = rng_.Chance(1, 2) ? 4 : 0;
    for (uint64_t turns = rng_.Below(80); turns > 0 && !storage_.halted(); --turns) Turn();
    if (rng_.Chance(1, 4)) Recover();
    reached_.rewrites += p_->aof.Facts().rewrites;
    reached_.crashes_in_rewrites += p_->aof.Facts().rewriting ? 1 : 0;
    p_ = nullptr;
    storage_.EndProcess();
    // What a failed sync has dropped is hidden from a new process while the kernel has the pages.
    if (!std::exchange(sync_failed_, false) && rng_.Chance(1, 2)) return;
    storage_.LosePower();
    written_ = synced_;
  }

 private:
  bool Fails(SimulatedStorage::Operation operation) {
    if (rng_.Chance(1, 100)) storage_.Halt();
    if (storage_.halted()) return true;
    if (!rng_.Chance(error_percent_, 100)) return false;
    sync_failed_ |= operation == SimulatedStorage::Operation::kSync;
    ++reached_.errors;
    return true;
  }

  void Start() {
    error_percent_ = 0;
    absl::Status started;
    do {
      storage_.EndProcess();
      p_ = std::make_unique<Process>(options_, &storage_, by_slot_);
      const auto files = p_->aof.FilesToLoad(true);
      if (storage_.halted()) continue;
      ASSERT_TRUE(files.ok()) << files.status();
      StartLoader loader(options_, *files, &p_->run.data, &p_->run, &storage_);
      started = loader.Finish();
      p_->run.data.replica = rng_.Chance(1, 3);
      if (started.ok()) started = p_->aof.Begin(&loader);
    } while (storage_.halted());
    ASSERT_TRUE(started.ok()) << started;
    const auto found =
        std::find(moments_.rbegin(), moments_.rend(), DigestOfAll(p_->run.data.keys));
    ASSERT_TRUE(found != moments_.rend()) << "there never were such data";
    reached_.losses += found == moments_.rbegin() ? 0 : 1;
    moments_.erase(found.base(), moments_.end());
    ASSERT_GE(moments_.size(), written_) << "a promised write is lost";
    written_ = moments_.size();
  }

  std::string DrawCommand() {
    if (rng_.Chance(1, p_->in_transaction ? 3 : 8)) {
      p_->in_transaction = !p_->in_transaction;
      return p_->in_transaction ? "MULTI" : "EXEC";
    }
    const std::string n = std::to_string(rng_.Below(1'000'000));
    // This one makes commands lie across the blocks of the log.
    if (rng_.Chance(1, 20)) return "MSET m " + std::string(20'000, 'x') + " m " + n;
    // None of them can fail, as a primary propagates no command that did.
    const std::array<std::string, 9> commands = {
        "SELECT 0",     "SELECT 1",         "INCRBY i " + n,         "APPEND a " + n,
        "RPUSH l " + n, "HINCRBY h f " + n, "ZINCRBY z " + n + " m", "RPOPLPUSH l k",
        "DEL a"};
    return commands[rng_.Below(commands.size())];
  }

  void Turn() {
    DataState& data = p_->run.data;
    const uint64_t errors = reached_.errors;
    const size_t before = moments_.size();
    std::string answers;
    if (rng_.Chance(1, 100)) {
      p_->aof.BeforeFlush();
      DropAll(std::string(40, 'b'), &data);
      p_->rewrites_needed = p_->aof.Facts().rewrites + 1;
    } else if (data.replica) {
      EXPECT_TRUE(p_->primary.OnCommands(DrawCommand() + "\r\n", &answers).ok());
    } else {
      p_->run(DrawCommand());
    }
    if (const Sha1Digest now = DigestOfAll(data.keys); now != moments_.back())
      moments_.push_back(now);
    if (rng_.Chance(1, 15) && !p_->aof.Facts().rewriting) p_->aof.Rewrite(false);
    p_->aof.Step();
    p_->aof.Write();
    if (storage_.halted()) return;
    // The reply leaves. A replica obeys even while its disk fails.
    const bool always = options_.append_fsync == AppendFsync::kAlways;
    const bool excused = data.replica ? !data.aof.error.empty() : errors != reached_.errors;
    if (moments_.size() > before && (always || !excused) &&
        p_->aof.Facts().rewrites >= p_->rewrites_needed) {
      written_ = moments_.size();
      if (always) synced_ = written_;
    }
    // That is what WAITAOF goes by.
    if (data.log.end() != 0 && data.aof.synced >= data.log.end())
      synced_ = written_ = moments_.size();
    if (rng_.Chance(1, 3)) storage_.RunJob();
    if (rng_.Chance(1, 8)) Second(rng_.Chance(1, 2));
  }

  void Second(bool disk_keeps_up) {
    while (disk_keeps_up && storage_.has_jobs()) storage_.RunJob();
    p_->run.Advance(Seconds(1));
    p_->aof.EverySecond();
    while (disk_keeps_up && storage_.has_jobs()) storage_.RunJob();
    const bool well = disk_keeps_up && !storage_.halted() && !sync_failed_;
    if (well && options_.append_fsync == AppendFsync::kEverysec) synced_ = written_;
  }

  // Once the disk is well again, so is the file, without anybody's help.
  void Recover() {
    error_percent_ = 0;
    Second(true);
    p_->run.Advance(Seconds(4000));
    while (!storage_.halted() && (p_->aof.Step() || storage_.has_jobs())) storage_.RunJob();
    Second(true);
    if (storage_.halted()) return;
    EXPECT_EQ(p_->run.data.aof.error, "");
    EXPECT_TRUE(p_->aof.current());
    written_ = moments_.size();
    if (options_.append_fsync == AppendFsync::kNo) return;
    EXPECT_GE(p_->run.data.aof.synced, p_->run.data.log.end());
  }

  Rng rng_;
  bool by_slot_;  // then the file has positions of the replication stream; it is slower
  Reached& reached_;
  StorageOptions options_;
  SimulatedStorage storage_;
  std::unique_ptr<Process> p_;
  uint64_t error_percent_ = 0;
  bool sync_failed_ = false;
  std::vector<Sha1Digest> moments_ = {Sha1Digest{}};  // the data after each change
  size_t written_ = 1;                                // so many of them outlive the process
  size_t synced_ = 1;                                 // and so many the machine
};

TEST(AppendOnlyFullDiskTest, LeavesNoPartOfALongCommand) {
  int appends_left = 100;
  SimulatedStorage storage(1, [&](SimulatedStorage::Operation operation) {
    return operation == SimulatedStorage::Operation::kGrow && --appends_left < 0;
  });
  StorageOptions options;
  options.append_only = true;
  Process process(options, &storage, /*by_slot=*/false);
  ASSERT_TRUE(process.aof.FilesToLoad(true).ok());
  ASSERT_TRUE(process.aof.Begin().ok());
  const uint64_t bytes = process.aof.Facts().bytes;
  appends_left = 1;
  process.run("SET a " + std::string(300'000, 'x'));
  process.aof.Write();
  EXPECT_NE(process.run.data.aof.error, "");
  EXPECT_EQ(process.aof.Facts().bytes, bytes);
}

TEST(AppendOnlyReadErrorTest, AnUnreadableSnapshotIsNeverTakenForAbsent) {
  int failed_starts = 0;
  for (int failing = 0; failing < 30; ++failing) {
    SimulatedStorage storage(1, [](SimulatedStorage::Operation /*any*/) { return false; });
    StorageOptions options;
    options.append_only = true;
    const std::string snapshot(5000, 'x');
    ASSERT_TRUE(storage.WriteAtomically(DumpPath(options), snapshot).ok());
    storage.SetErrorRates([left = failing]() mutable {
      return ErrorRates{.read_ppm = left-- == 0 ? ErrorRates::kAlwaysPpm : 0};
    });
    Process process(options, &storage, /*by_slot=*/false);
    if (process.aof.FilesToLoad(true).ok() && process.aof.Begin().ok()) {
      EXPECT_EQ(process.aof.Facts().bytes, snapshot.size()) << failing;
    } else {
      ++failed_starts;
    }
  }
  EXPECT_GT(failed_starts, 3);
  EXPECT_LT(failed_starts, 30);
}

TEST(AppendOnlyReadErrorTest, AManifestThatWasNotWrittenIsNotInForce) {
  SimulatedStorage storage(1, [](SimulatedStorage::Operation /*any*/) { return false; });
  const StorageOptions options;
  AofFiles files(options, &storage);
  storage.SetErrorRates([] { return ErrorRates{ErrorRates::kAlwaysPpm, ErrorRates::kAlwaysPpm}; });
  EXPECT_FALSE(files.Replace({files.NextBase(true), {}, {}}).ok());
  EXPECT_TRUE(files.empty());
}

TEST(AppendOnlyReadErrorTest, NoPartOfADamagedManifestIsWrittenBack) {
  SimulatedStorage storage(1, [](SimulatedStorage::Operation /*any*/) { return false; });
  StorageOptions options;
  const AofFiles files(options, &storage);
  const std::string path = files.PathOf({options.aof_name + ".manifest", 0});
  const std::string text = "file old seq 1 type h\nfile new seq 2 type ?\n";
  ASSERT_TRUE(files.Preparation()().ok() && storage.WriteAtomically(path, text).ok());
  Process process(options, &storage, /*by_slot=*/false);
  options.aof_keeps_obsolete = true;
  process.aof.Configure();
  EXPECT_FALSE(process.aof.FilesToLoad(/*wanted=*/true).ok());
  options.aof_keeps_obsolete = false;
  process.aof.Configure();
  while (storage.has_jobs()) storage.RunJob();
  EXPECT_EQ(storage.SizeOf(path), text.size());
}

TEST(AppendOnlyFullDiskTest, WithAlwaysAFailedFirstRewriteRefusesWrites) {
  bool full = true;
  SimulatedStorage storage(1, [&full](SimulatedStorage::Operation /*any*/) { return full; });
  StorageOptions options;
  options.append_fsync = AppendFsync::kAlways;
  Process process(options, &storage, /*by_slot=*/false);
  options.append_only = true;
  process.aof.Configure();
  for (int attempt = 0; attempt < 10; ++attempt) {
    process.aof.Step();
    storage.RunJob();
    process.run.data.now.mono = process.run.data.now.mono + Seconds(5);
  }
  EXPECT_NE(process.run.data.aof.error, "");
  full = false;
  while (process.aof.Step() || storage.has_jobs()) storage.RunJob();
  EXPECT_EQ(process.run.data.aof.error, "");
}

class AppendOnlyCrashTest : public testing::TestWithParam<AppendFsync> {};

TEST_P(AppendOnlyCrashTest, ThousandsOfCrashesLoseNothingThatThePolicyPromises) {
  constexpr uint64_t kSeeds = 400;
  constexpr int kCrashes = 5;
  Reached reached;
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    CrashingMachine machine(seed, GetParam(), &reached);
    for (int life = 0; life <= kCrashes; ++life) ASSERT_NO_FATAL_FAILURE(machine.Live());
  }
  EXPECT_GT(reached.rewrites, 200u);
  EXPECT_GT(reached.crashes_in_rewrites, 40u);
  EXPECT_GT(reached.errors, 200u);
  EXPECT_GT(reached.losses, 40u);
}

INSTANTIATE_TEST_SUITE_P(Policies, AppendOnlyCrashTest,
                         testing::Values(AppendFsync::kAlways, AppendFsync::kEverysec,
                                         AppendFsync::kNo));

TEST(AppendOnlyFileTest, WritesBehindTwoForksDoNotPassForThoseOfTheFirstReplicationId) {
  bool full = false;
  SimulatedStorage storage(1, [&full](auto operation) {
    return full && operation == SimulatedStorage::Operation::kGrow;
  });
  StorageOptions options;
  options.append_only = true;
  Process p(options, &storage, /*by_slot=*/true);
  p.run.data.replica = true;
  ASSERT_TRUE(p.aof.Begin().ok());
  const auto replicate = [&p](const std::string& value) {
    std::string answers;
    ASSERT_TRUE(p.primary.OnCommands("SET k " + value + "\r\n", &answers).ok());
    p.aof.Write();
  };
  replicate("written");
  full = true;
  replicate("under-a");
  p.run.data.log.Fork(std::string(40, 'b'));
  replicate("under-b");
  p.run.data.log.Fork(std::string(40, 'c'));
  replicate("under-c");
  full = false;
  p.aof.Write();

  const std::string path = p.aof.FilesToLoad(true).value().back().path;
  std::string text(storage.SizeOf(path).value_or(0), '\0');
  ASSERT_TRUE(storage.Open(path, Storage::Mode::kRead).value()->Read(text).ok());
  const size_t new_id = text.find(std::string(40, 'c'));
  EXPECT_LT(text.find("under-a"), new_id) << text;
  EXPECT_LT(new_id, text.find("under-b")) << text;
  EXPECT_NE(text.find("under-c"), std::string::npos) << text;
}

}  // namespace
}  // namespace gossamer::sim
