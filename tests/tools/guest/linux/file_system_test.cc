#include "tools/guest/linux/kernel/file_system.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cerrno>
#include <set>
#include <string>

namespace gossamer::guest {
namespace {

using ::testing::ElementsAre;

// Returns what a power loss can leave of a file that was written under another name.
std::set<std::string> OutcomesOfRenaming(bool replaces, bool syncs_file, bool syncs_directory) {
  std::set<std::string> outcomes;
  for (uint64_t seed = 0; seed < 200; ++seed) {
    FileSystem disk;
    if (replaces) disk.Install("/data/file", "old");
    disk.Create("/data/temp", /*is_directory=*/false);
    disk.Find("/data/temp")->Write(0, "ab");
    if (syncs_file) disk.Find("/data/temp")->Sync(2);
    disk.Rename("/data/temp", "/data/file");
    if (syncs_directory) disk.SyncNames();
    Rng rng(seed);
    disk.LosePower(&rng);
    const InodePtr file = disk.Find("/data/file");
    outcomes.insert(file == nullptr ? "missing" : file->bytes());
  }
  return outcomes;
}

TEST(FileSystemTest, ANewFileNeedsBothSyncs) {
  EXPECT_THAT(OutcomesOfRenaming(false, false, false), ElementsAre("", "a", "ab", "missing"));
  EXPECT_THAT(OutcomesOfRenaming(false, true, false), ElementsAre("ab", "missing"));
  EXPECT_THAT(OutcomesOfRenaming(false, true, true), ElementsAre("ab"));
}

TEST(FileSystemTest, AReplacementIsAtomic) {
  EXPECT_THAT(OutcomesOfRenaming(true, false, false), ElementsAre("ab", "old"));
}

std::set<std::string> OutcomesOfChange(const std::string& synced, void (*change)(Inode*)) {
  std::set<std::string> outcomes;
  for (uint64_t seed = 0; seed < 200; ++seed) {
    FileSystem disk;
    disk.Install("/data/file", synced);
    change(disk.Find("/data/file").get());
    Rng rng(seed);
    disk.LosePower(&rng);
    outcomes.insert(disk.Find("/data/file")->bytes());
  }
  return outcomes;
}

TEST(FileSystemTest, ATruncatedFileCanBeOldEmptyOrNew) {
  const auto rewrite = [](Inode* file) {
    file->Resize(0);
    file->Write(0, "ab");
  };
  EXPECT_THAT(OutcomesOfChange("old", rewrite), ElementsAre("", "a", "ab", "old"));
}

TEST(FileSystemTest, AnOverwriteReachesTheDiskByBlocks) {
  const std::string a(4096, 'a');
  const std::string b(4096, 'b');
  EXPECT_THAT(OutcomesOfChange(a + a, [](Inode* file) { file->Write(0, std::string(8192, 'b')); }),
              ElementsAre(a + a, b + a, b + b));
}

TEST(FileSystemTest, RetryingAFailedSyncDoesNotHelp) {
  const auto retry = [](Inode* file) {
    file->Write(1, "b");
    file->FailSync();
    file->Sync(2);
  };
  EXPECT_THAT(OutcomesOfChange("a", retry), ElementsAre("a", "ab"));
}

TEST(FileSystemTest, NamesNeedTheirDirectories) {
  FileSystem disk;
  EXPECT_EQ(disk.Create("/data/a/b", false), -ENOENT);
  EXPECT_EQ(disk.Create("/data/a", true), 0);
  EXPECT_EQ(disk.Create("/data/a/b", false), 0);
  EXPECT_EQ(disk.Create("/data/a/b/c", false), -ENOTDIR);
  EXPECT_EQ(disk.Link("/data/a/b", "/data/c"), 0);
  EXPECT_EQ(disk.Remove("/data/a", true), -ENOTEMPTY);
  EXPECT_THAT(disk.List("/data"), ElementsAre("a", "c"));
  EXPECT_THAT(disk.List("/"), ElementsAre("data", "tmp"));
}

}  // namespace
}  // namespace gossamer::guest
