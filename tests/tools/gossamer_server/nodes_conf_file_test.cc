#include "tools/gossamer_server/disk/nodes_conf_file.h"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <future>
#include <iterator>
#include <string>

#include "gtest/gtest.h"
#include "tools/os/atomic_file.h"

namespace gossamer::server {
namespace {

namespace fs = std::filesystem;

constexpr char kConf[] =
    "0123456789012345678901234567890123456789 127.0.0.1:7000@17000 myself,master - 0 0 1 connected "
    "0-5\nvars currentEpoch 1 lastVoteEpoch 0\n";

class NodesConfFileTest : public testing::Test {
 protected:
  NodesConfFileTest() {
    std::string pattern = (fs::temp_directory_path() / "nodes-conf-XXXXXX").string();
    directory_ = mkdtemp(pattern.data());
    path_ = (directory_ / "nodes.conf").string();
  }
  ~NodesConfFileTest() override { fs::remove_all(directory_); }

  std::string Content() const {
    std::ifstream file(path_);
    return {std::istreambuf_iterator<char>(file), {}};
  }

  fs::path directory_;
  std::string path_;
};

TEST_F(NodesConfFileTest, ANewFileIsEmptyAndWhatWasSavedComesBack) {
  {
    NodesConfFile file;
    const auto conf = file.Open(path_);
    ASSERT_TRUE(conf.ok()) << conf.status();
    EXPECT_FALSE(conf->has_value());
    EXPECT_EQ(file.SaveNow(kConf, true), "");
  }
  EXPECT_EQ(Content(), kConf);
  NodesConfFile again;
  const auto conf = again.Open(path_);
  ASSERT_TRUE(conf.ok()) << conf.status();
  ASSERT_TRUE(conf->has_value());
  EXPECT_EQ((*conf)->nodes.size(), 1u);
  EXPECT_EQ(std::distance(fs::directory_iterator(directory_), {}), 1);
}

TEST_F(NodesConfFileTest, TheLockOutlastsSaves) {
  NodesConfFile file;
  ASSERT_TRUE(file.Open(path_).ok());
  ASSERT_EQ(file.SaveNow(kConf, false), "");
  NodesConfFile other;
  EXPECT_EQ(other.Open(path_).status().message(),
            path_ + " is in use by another server: each cluster node needs its own file");
}

TEST_F(NodesConfFileTest, TheLockOfValkeyIsRespectedAndTaken) {
  const int valkey = OpenLocked(path_ + ".lock");
  EXPECT_EQ(NodesConfFile().Open(path_).status().code(), absl::StatusCode::kFailedPrecondition);
  ::close(valkey);
  NodesConfFile file;
  ASSERT_TRUE(file.Open(path_).ok());
  EXPECT_EQ(OpenLocked(path_ + ".lock"), -1);
}

TEST_F(NodesConfFileTest, ADamagedFileIsRefusedWithItsLine) {
  std::ofstream(path_) << "nonsense\n";
  NodesConfFile file;
  const std::string error(file.Open(path_).status().message());
  EXPECT_NE(error.find("nodes.conf:1"), std::string::npos) << error;
}

TEST_F(NodesConfFileTest, SavesOnItsOwnThreadAndTellsOfFailures) {
  NodesConfFile file;
  ASSERT_TRUE(file.Open(path_).ok());
  std::promise<std::string> done;
  ASSERT_TRUE(file.Start([&done](std::string error) { done.set_value(std::move(error)); }).ok());
  file.Save(kConf, true);
  EXPECT_EQ(done.get_future().get(), "");
  EXPECT_EQ(Content(), kConf);
  fs::remove_all(directory_);
  done = {};
  file.Save(kConf, true);
  EXPECT_NE(done.get_future().get(), "");
}

}  // namespace
}  // namespace gossamer::server
