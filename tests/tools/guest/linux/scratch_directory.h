// A ScratchDirectory is the working directory while it exists.
#ifndef GOSSAMER_TESTS_TOOLS_GUEST_LINUX_SCRATCH_DIRECTORY_H_
#define GOSSAMER_TESTS_TOOLS_GUEST_LINUX_SCRATCH_DIRECTORY_H_

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>

namespace gossamer::guest {

class ScratchDirectory {
 public:
  ScratchDirectory() {
    std::string name = testing::TempDir() + "guest-XXXXXX";
    EXPECT_NE(mkdtemp(name.data()), nullptr);
    path_ = std::filesystem::canonical(name);
    std::filesystem::current_path(path_);
  }
  ~ScratchDirectory() {
    std::filesystem::current_path(previous_);
    std::filesystem::remove_all(path_);
  }
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;

  const std::string& path() const { return path_; }
  // Creates an executable file, and its directories.
  void Write(const std::string& name, const std::string& text) const {
    const std::filesystem::path file = path_ + "/" + name;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text;
    std::filesystem::permissions(file, std::filesystem::perms::owner_all);
  }

 private:
  const std::filesystem::path previous_ = std::filesystem::current_path();
  std::string path_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TESTS_TOOLS_GUEST_LINUX_SCRATCH_DIRECTORY_H_
