#include "core/base/rare_path.h"

#include <gtest/gtest.h>

#include <set>
#include <string_view>

namespace gossamer {
namespace {

TEST(RarePathTest, EachPathHasItsOwnName) {
  std::set<std::string_view> names;
  for (size_t i = 0; i < kRarePaths; ++i) names.insert(RarePathName(static_cast<RarePath>(i)));
  EXPECT_EQ(names.size(), kRarePaths);
  EXPECT_EQ(RarePathName(RarePath::kElectionRetried), "election-retried");
  EXPECT_EQ(RarePathName(RarePath::kSyncDisabled), "sync-disabled");
  EXPECT_EQ(RarePathName(RarePath::kExportOutbidsClaim), "export-outbids-claim");
}

}  // namespace
}  // namespace gossamer
