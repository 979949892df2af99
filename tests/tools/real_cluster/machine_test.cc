#include "tools/real_cluster/machine.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace gossamer::real {
namespace {

TEST(MachineTest, DetectsACacheSharedBySeveralCores) {
  const auto caches =
      std::filesystem::temp_directory_path() / ("gossamer_caches_" + std::to_string(::getpid()));
  EXPECT_FALSE(CoresShareCache(caches.string())) << "none is described";
  const auto add = [&caches](const char* index, const char* cores) {
    std::filesystem::create_directories(caches / index);
    std::ofstream(caches / index / "shared_cpu_list") << cores << "\n";
  };
  add("index0", "0");
  EXPECT_FALSE(CoresShareCache(caches.string()));
  add("index3", "0-7");
  EXPECT_TRUE(CoresShareCache(caches.string()));
  std::filesystem::remove_all(caches);
}

}  // namespace
}  // namespace gossamer::real
