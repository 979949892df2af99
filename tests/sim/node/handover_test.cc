// The target of a synchronous migration has taken a slot, but has not claimed it in gossip yet.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "core/slots/key_slot.h"
#include "tests/sim/node/shard_rig.h"

namespace gossamer::sim {
namespace {

using testing::HasSubstr;

class UnclaimedSlotTest : public testing::Test {
 protected:
  UnclaimedSlotTest() {
    shard_.Set("sync-replication", "yes");
    shard_.Set("enable-debug-command", "yes");
    shard_.Write(10);
    HoldClaim(true);
    shard_.Migrate(KeySlot(NodeRig::Key("1")), 1);
    shard_.Wait(Seconds(3));
  }
  void HoldClaim(bool hold) {
    shard_.Call(1, {"DEBUG", "SLOTMIGRATION", "PREVENT-FAILOVER", hold ? "1" : "0"});
  }
  void ExpectKeysAtTarget() {
    HoldClaim(false);
    shard_.Wait(Seconds(3));
    const auto value = shard_.Call(1, {"GET", NodeRig::Key("1")});
    shard_.Run();
    EXPECT_EQ(value->text, "x") << shard_.rig.log;
  }

  Shard shard_;
};

TEST_F(UnclaimedSlotTest, TheSourceFailsOverAndKeepsBothCopies) {
  shard_.Call(3, {"CLUSTER", "FAILOVER"});
  shard_.Wait(Seconds(5));
  const auto info = shard_.Call(3, {"INFO", "sync"});
  ExpectKeysAtTarget();
  EXPECT_THAT(info->text, HasSubstr("sync_state:serving"));
  EXPECT_THAT(info->text, HasSubstr("sync_in_sync_copies:2"));
}

TEST_F(UnclaimedSlotTest, NeitherShardLeavesTheModeBeforeTheClaim) {
  shard_.Call(1, {"CLUSTER", "SYNC", "DISABLE"});
  // The source refuses the command until a failover has ended its export.
  shard_.Call(3, {"CLUSTER", "FAILOVER"});
  shard_.Wait(Seconds(5));
  shard_.Call(3, {"CLUSTER", "SYNC", "DISABLE"});
  shard_.Wait(Seconds(2));
  const auto target = shard_.Call(1, {"INFO", "sync"});
  const auto source = shard_.Call(3, {"INFO", "sync"});
  const auto read = shard_.Call(3, {"GET", NodeRig::Key("1")});
  HoldClaim(false);
  shard_.Wait(Seconds(3));
  const auto target_later = shard_.Call(1, {"INFO", "sync"});
  const auto source_later = shard_.Call(3, {"INFO", "sync"});
  ExpectKeysAtTarget();
  EXPECT_THAT(target->text, HasSubstr("disabling waits"));
  EXPECT_THAT(source->text, HasSubstr("sync_mode:disabling"));
  EXPECT_THAT(read->text, HasSubstr("TRYAGAIN"));
  EXPECT_THAT(target_later->text, HasSubstr("sync_enabled:0"));
  EXPECT_THAT(source_later->text, HasSubstr("sync_enabled:0"));
}

}  // namespace
}  // namespace gossamer::sim
