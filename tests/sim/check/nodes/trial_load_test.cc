#include "sim/check/nodes/trial_load.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <string_view>

namespace gossamer::sim::traffic {
namespace {

class TrialLoadTest : public testing::Test {
 protected:
  static constexpr char kIncrement[] = "./appendonlydir/appendonly.aof.1.incr.aof";
  static constexpr char kManifest[] = "./appendonlydir/appendonly.aof.manifest";

  void SetUp() override {
    options_.append_only = true;
    ASSERT_TRUE(
        files_.WriteAtomically(kManifest, "file appendonly.aof.1.incr.aof seq 1 type i\n").ok());
    file_ = *files_.Open(kIncrement, Storage::Mode::kAppend);
  }

  static std::string SetOf(char key) {
    return std::string("*3\r\n$3\r\nSET\r\n$1\r\n") + key + "\r\n$1\r\nv\r\n";
  }
  void Append(std::string_view bytes) { ASSERT_TRUE(file_->Append(bytes).ok()); }
  std::unique_ptr<TrialLoad> Load(DiskHistory::Promise promise = DiskHistory::Promise::kWritten) {
    return std::make_unique<TrialLoad>(&files_, options_, live_, promise);
  }

  SimulatedStorage files_{1, [](SimulatedStorage::Operation /*any*/) { return false; }};
  std::unique_ptr<Storage::File> file_;
  StorageOptions options_;
  DataState live_{{}, {}, std::string(kNameLength, '0'), 0};
};

TEST_F(TrialLoadTest, FollowsAppendsAsFarAsThePromiseCovers) {
  const auto written = Load();
  const auto synced = Load(DiskHistory::Promise::kSynced);
  Append(SetOf('a'));
  ASSERT_TRUE(file_->Sync().ok());
  Append(SetOf('b'));
  ASSERT_TRUE(written->CatchUp({}));
  ASSERT_TRUE(synced->CatchUp({}));
  EXPECT_EQ(written->data().keys.size(), 2u);
  EXPECT_EQ(synced->data().keys.size(), 1u);
  ASSERT_TRUE(file_->Sync().ok());
  ASSERT_TRUE(synced->CatchUp({}));
  EXPECT_EQ(synced->data().keys.size(), 2u);
}

TEST_F(TrialLoadTest, DoesNotContinueAfterATruncationEvenIfTheFileHasGrown) {
  Append(SetOf('a'));
  const auto trial = Load();
  ASSERT_TRUE(file_->Truncate(0).ok());
  Append(SetOf('b') + SetOf('c'));
  EXPECT_FALSE(trial->CatchUp({}));
}

TEST_F(TrialLoadTest, DoesNotContinueAfterAFileIsReplaced) {
  const auto trial = Load();
  ASSERT_TRUE(files_.WriteAtomically(kManifest, "").ok());
  EXPECT_FALSE(trial->CatchUp({}));
}

TEST_F(TrialLoadTest, DropsATornCommandAsARestartDoesAndDoesNotContinueFromThere) {
  const auto trial = Load();
  Append(SetOf('a') + SetOf('b').substr(0, 9));
  ASSERT_TRUE(trial->CatchUp({}));
  EXPECT_EQ(trial->data().keys.size(), 1u);
  Append(SetOf('b').substr(9));
  EXPECT_FALSE(trial->CatchUp({}));
  EXPECT_EQ(Load()->data().keys.size(), 2u);
}

TEST_F(TrialLoadTest, DoesNotAcceptAppendedGarbage) {
  const auto trial = Load();
  Append("*1\r\n$x\r\n" + SetOf('a'));
  EXPECT_FALSE(trial->CatchUp({}));
  EXPECT_FALSE(Load()->status().ok());
}

}  // namespace
}  // namespace gossamer::sim::traffic
