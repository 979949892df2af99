#include "tools/gossamer_server/bus/shared_value.h"

#include <gtest/gtest.h>

#include "core/node/environment/cluster_update.h"

namespace gossamer::server {
namespace {

TEST(SharedValueTest, BeginsWithTheDefaultsAndCarriesTheFirstAndTheLastField) {
  SharedValue<DataStatus> shared;
  EXPECT_TRUE(shared.Load().complete);
  DataStatus status;
  status.facts.repl_offset = int64_t{1} << 40;
  status.stays_in_shard = true;
  shared.Store(status);
  EXPECT_EQ(shared.Load().facts.repl_offset, int64_t{1} << 40);
  EXPECT_TRUE(shared.Load().stays_in_shard);
}

}  // namespace
}  // namespace gossamer::server
