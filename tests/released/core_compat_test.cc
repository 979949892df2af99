// Tests core/compat as a program of an earlier release sees it.
#undef GOSSAMER_NO_COMPAT

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "core/base/fields.h"
#include "core/cluster/bugs.h"
#include "core/cluster/protocol/grants.h"
#include "core/cluster/protocol/health.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/roles.h"
#include "core/cluster/slot_map.h"
#include "tests/core/cluster/cluster_fixture.h"

namespace gossamer {
namespace {

TEST(CoreCompat, NumberedBugsKeepTheirMeaning) {
  std::string names;
  for (const Bug bug :
       {Bug::kR2285, Bug::kR7395, Bug::kR8435, Bug::kR12824, Bug::kR13018, Bug::kV461,
        Bug::kV634,  Bug::kV762,  Bug::kV1009, Bug::kV1018,  Bug::kV1032,  Bug::kV1191,
        Bug::kV1274, Bug::kV1305, Bug::kV1777, Bug::kV2178,  Bug::kV2301,  Bug::kV2512,
        Bug::kV2811, Bug::kV2989, Bug::kV4533}) {
    names.append(InfoOf(bug).name).append(" ");
  }
  EXPECT_EQ(names,
            "R-2285 R-7395 R-8435 R-12824 R-13018 V-461 V-634 V-762 V-1009 V-1018 V-1032 V-1191 "
            "V-1274 V-1305 V-1777 V-2178 V-2301 V-2512 V-2811 V-2989 V-4533 ");
}

TEST(CoreCompat, FieldWriterDefaultsToTheReadersFormat) {
  std::string bytes;
  FieldWriter writer(&bytes);
  writer(uint16_t{0x4142});
  EXPECT_EQ(bytes, "AB");
  EXPECT_EQ(writer.format(), FieldReader(ByteSpan()).format());
}

TEST(CoreCompat, SetNotClaimingChangesOneSlot) {
  SlotMap map;
  map.SetNotClaiming(5, true);
  map.SetNotClaiming(6, true);
  map.SetNotClaiming(5, false);
  EXPECT_EQ(map.not_claiming(), SlotsOf({{6, 6}}));
}

class ProtocolCompat : public testing::Test {
 protected:
  ProtocolCompat() {
    cluster_.GiveSlots(cluster_.me(), {{0, 99}});
    cluster_.SettleHealth();
  }

  Cluster cluster_;
  NodeKey primary_ = cluster_.AddPrimary("p", {{100, 16383}});
  NodeKey replica_ = cluster_.AddReplica("r", cluster_.me());
  Turn turn_ = cluster_.turn();
};

TEST_F(ProtocolCompat, StopAsSilentStopsUnconditionally) {
  StopIfSilent(turn_);
  EXPECT_TRUE(turn_.s.health.ok);
  StopAsSilent(turn_);
  EXPECT_FALSE(turn_.s.health.ok);
  EXPECT_EQ(turn_.s.health.reason, StateReason::kMinority);
}

TEST_F(ProtocolCompat, VoteReportsTheRemainingGrant) {
  const int64_t lease_ms = LeaseMs(turn_.s);
  turn_.s.restarted = turn_.ms - lease_ms / 2;
  EXPECT_EQ(GrantLeftMs(turn_, primary_), lease_ms / 2);
  EXPECT_EQ(VoteAgainst(turn_, primary_), 128);
  EXPECT_TRUE(VotedAgainst(turn_, primary_));
}

TEST_F(ProtocolCompat, LeaseCountsFromTheRequest) {
  BeginLease(turn_);
  const MonoMs end = turn_.s.leases.end;
  BeginLease(turn_, turn_.ms - 500);
  EXPECT_TRUE(HoldsLease(turn_.s, end - 501));
  EXPECT_FALSE(HoldsLease(turn_.s, end - 499));
  BeginLease(turn_, kLongAgo);
  EXPECT_FALSE(HoldsLease(turn_.s, turn_.ms));
}

TEST_F(ProtocolCompat, ElectedSuccessorWaitsForGrants) {
  turn_.s.leases.succession.emplace().predecessor = replica_;
  BeginLease(turn_, turn_.ms);
  EXPECT_FALSE(HoldsLease(turn_.s, turn_.ms));
}

TEST_F(ProtocolCompat, ApplyClaimedRolePromotesAReplica) {
  bool was_replica = false;
  EXPECT_TRUE(ApplyClaimedRole(turn_, replica_, Header{}, &was_replica));
  EXPECT_TRUE(was_replica);
  EXPECT_TRUE(cluster_.peers().IsPrimary(replica_));
}

}  // namespace
}  // namespace gossamer
