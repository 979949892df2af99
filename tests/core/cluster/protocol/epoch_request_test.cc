// A primary takes a new config epoch only while a quorum hears it.
#include "core/cluster/protocol/epoch_request.h"

#include <gtest/gtest.h>

#include <string>

#include "core/cluster/text/nodes_conf.h"
#include "tests/core/cluster/protocol/lease_fixture.h"

namespace gossamer {
namespace {

// The member imports a slot of b just after the current epoch has changed.
void ImportSlot(Shards* x) {
  x->Run(Seconds(1), {x->r, x->b, x->d});
  x->c.Deliver(x->b, MessageType::kPing, [](Message* m) { m->header.current_epoch = {4}; });
  ASSERT_TRUE(x->c.Command({"SETSLOT", "6000", "IMPORTING", NameOf("b").str()}).ok());
  ASSERT_TRUE(x->c.Command({"SETSLOT", "6000", "NODE", NameOf("m").str()}).ok());
  x->c.EndBatch();
}

TEST(EpochRequestTest, AnImportInAMinorityGainsNoEpoch) {
  Shards x(Shards::kPrimary);
  ImportSlot(&x);
  x.Run(Seconds(30), {x.r});
  EXPECT_EQ(x.c.facts(x.a).config_epoch, Epoch{1});
}

TEST(EpochRequestTest, TheEpochComesWithTheGrantOfAQuorum) {
  Shards x(Shards::kPrimary);
  ImportSlot(&x);
  x.Run(Millis(300), {x.b});
  EXPECT_EQ(x.c.facts(x.a).config_epoch, Epoch{5});
}

TEST(EpochRequestTest, TheSourceDoesNotTakeTheSlotBackMeanwhile) {
  Shards x(Shards::kPrimary);
  const SlotSetRef before = x.c.facts(x.b).slots;
  ImportSlot(&x);
  x.c.Deliver(x.b, MessageType::kPing, [&](Message* m) { m->header.slots = before; });
  EXPECT_EQ(x.c.s().slots.owner(6000), x.a);
}

TEST(EpochRequestTest, TheSourceDoesNotTakeTheSlotBackAfterARestart) {
  Shards x(Shards::kPrimary);
  const SlotSetRef before = x.c.facts(x.b).slots;
  ImportSlot(&x);
  const NodesConf conf = ParseNodesConf(x.c.node().SerializeState(x.c.now())).value();
  x.c.s().leases.epoch_request.reset();
  Turn t = x.c.turn();
  RestoreEpochRequest(t, conf.leases);
  x.c.Deliver(x.b, MessageType::kPing, [&](Message* m) { m->header.slots = before; });
  EXPECT_EQ(x.c.s().slots.owner(6000), x.a);
  // It has no such privilege for its other slots.
  SlotSet claim = x.c.facts(x.d).slots->set();
  claim.set(0);
  x.c.Deliver(x.d, MessageType::kPing, [&](Message* m) {
    m->header.slots = x.c.s().tables->pool.slot_sets().Intern(claim);
  });
  EXPECT_EQ(x.c.s().slots.owner(0), x.d);
  x.c.FinishSaves();
  x.Run(Millis(500), {x.b});
  EXPECT_EQ(x.c.facts(x.a).config_epoch, Epoch{1}) << "an UPDATE may still come";
  x.Run(Seconds(15), {x.b});
  EXPECT_EQ(x.c.facts(x.a).config_epoch, Epoch{5});
}

TEST(EpochRequestTest, ASuccessorOfEitherSideTakesTheSlotEvenInAnEpochThatItHasSeen) {
  for (const bool own : {false, true}) {
    Shards x(Shards::kPrimary);
    const NodeKey successor = own ? x.r : x.c.AddReplica("s", x.b);
    ImportSlot(&x);
    x.c.Deliver(successor, MessageType::kPing, [&](Message* m) {
      m->header.replicaof = kNoKey;
      m->header.config_epoch = {4};
      m->header.slots = x.c.tables().pool.slot_sets().Intern(SlotsOf({{6000, 6000}}));
    });
    EXPECT_EQ(x.c.s().slots.owner(6000), successor) << own;
    EXPECT_EQ(x.c.s().slots.importing().contains(6000), !own);
    EXPECT_EQ(x.c.All<DropSlots>().empty(), !own);
  }
}

// Delivers a heartbeat of the primary `node` with that epoch and those slots.
void Claim(Shards* x, NodeKey node, uint64_t epoch, const SlotSet& slots) {
  x->c.Deliver(node, MessageType::kPing, [&](Message* m) {
    m->header.replicaof = kNoKey;
    m->header.current_epoch = m->header.config_epoch = {epoch};
    m->header.slots = x->c.tables().pool.slot_sets().Intern(slots);
  });
}

TEST(EpochRequestTest, ATargetWithoutOtherSlotsKeepsItsKeysWhenTheSourceIsReplaced) {
  Shards x(Shards::kPrimary);
  const NodeKey successor = x.c.AddReplica("s", x.b);
  ImportSlot(&x);
  x.c.GiveSlots(x.d, {{0, 5460}});
  Claim(&x, successor, 4, SlotsOf({{6000, 6000}}));
  EXPECT_TRUE(x.c.s().i_am_primary());
  EXPECT_TRUE(x.c.s().slots.importing().contains(6000));
  EXPECT_TRUE(x.c.All<DropSlots>().empty());
}

// The import has its epoch 5, but the source has not heard of that.
struct FinishedImport : Shards {
  FinishedImport() : Shards(kPrimary), before(c.facts(b).slots->set()) {
    ImportSlot(this);
    Run(Millis(300), {d});
    c.FinishSaves();
  }
  SlotSet before;
};

TEST(RecentImportsTest, ASlotThatReturnsToItsSourceIsImportingWhileTheSourceClaimsIt) {
  FinishedImport x;
  Claim(&x, x.b, 6, x.before);
  EXPECT_EQ(x.c.s().slots.owner(6000), x.b);
  EXPECT_TRUE(x.c.s().slots.importing().contains(6000));
  EXPECT_TRUE(x.c.All<DropSlots>().empty());
  x.before.reset(6000);
  Claim(&x, x.b, 6, x.before);
  EXPECT_EQ(x.c.s().slots.owner(6000), x.a);
}

TEST(RecentImportsTest, ASlotThatIsMigratedBackIsDropped) {
  for (const bool atomic : {false, true}) {
    FinishedImport x;
    const std::string source = NameOf("b").str();
    ASSERT_TRUE(atomic ? x.c.Command({"SYNCSLOTS", "GRANT", source}).ok()
                       : x.c.Command({"SETSLOT", "6000", "MIGRATING", source}).ok());
    Claim(&x, x.b, 6, x.before);
    EXPECT_TRUE(x.c.s().slots.importing().empty()) << atomic;
    EXPECT_EQ(x.c.All<DropSlots>().size(), 1u) << atomic;
  }
}

TEST(RecentImportsTest, AnEarlierMessageOfASourceWithAHigherEpochStillReopensTheImport) {
  FinishedImport x;
  Claim(&x, x.b, 6, x.c.facts(x.b).slots->set());
  Claim(&x, x.b, 6, x.before);
  EXPECT_TRUE(x.c.s().slots.importing().contains(6000));
}

TEST(RecentImportsTest, AssigningAReopenedSlotWithoutKeysToAnotherNodeClosesIt) {
  FinishedImport x;
  Claim(&x, x.b, 6, x.before);
  ASSERT_TRUE(x.c.s().slots.importing().contains(6000));
  ASSERT_TRUE(x.c.Command({"SETSLOT", "6000", "NODE", NameOf("b").str()}).ok());
  EXPECT_TRUE(x.c.s().slots.importing().empty());
}

TEST(RecentImportsTest, AReplicaReopensAnImportThatItsPrimaryHasNotAnnounced) {
  for (const bool announced : {false, true}) {
    Shards x(Shards::kReplica);
    x.Run(Seconds(1), {x.a, x.b, x.d});
    const SlotSet before = x.c.facts(x.b).slots->set();
    for (const auto& [action, node] : {std::pair{"IMPORTING", x.b}, std::pair{"NODE", x.a}}) {
      ClusterCommand command;
      command.words = {"SETSLOT", "6000", action, x.c.peers().name(node).str()};
      command.from_primary = true;
      Effects effects;
      ASSERT_TRUE(x.c.node().OnCommand(x.c.now(), command, {}, &effects).ok());
    }
    if (announced) Claim(&x, x.a, 5, x.c.facts(x.a).slots->set());
    Claim(&x, x.b, 6, before);
    EXPECT_EQ(x.c.s().slots.importing().contains(6000), !announced);
  }
}

TEST(EpochRequestTest, AnAtomicMigrationIsGrantedOnlyOnceTheSourcesEpochIsAnnounced) {
  Shards x(Shards::kPrimary);
  ImportSlot(&x);
  EXPECT_FALSE(x.c.Command({"SYNCSLOTS", "GRANT", NameOf("b").str()}).ok());
  x.Run(Millis(300), {x.d});
  x.c.FinishSaves();
  EXPECT_TRUE(x.c.Command({"SYNCSLOTS", "GRANT", NameOf("b").str()}).ok());
}

TEST(RecentImportsTest, AnImportIsForgottenOnlyOnceItsSourceHasBeenHeard) {
  for (const bool heard : {false, true}) {
    FinishedImport x;
    heard ? x.Run(Millis(200), {x.b, x.d}) : x.Run(Seconds(20), {x.d});
    Claim(&x, x.b, 6, x.before);
    EXPECT_EQ(x.c.s().slots.importing().contains(6000), !heard);
  }
}

// No voter grants anything to a primary whose only slots are imports without an epoch.
TEST(EpochRequestTest, ANodeThatIsLeftWithItsImportsNeedsNoQuorum) {
  Shards x(Shards::kPrimary);
  ImportSlot(&x);
  x.c.GiveSlots(x.d, {{0, 5460}});
  x.Run(Seconds(30), {x.r});
  EXPECT_EQ(x.c.facts(x.a).config_epoch, Epoch{5});
}

TEST(EpochRequestTest, AReplacedNodeThatKeepsItsImportsStartsAShardOfItsOwn) {
  Shards x(Shards::kPrimary);
  ImportSlot(&x);
  x.c.Deliver(x.r, MessageType::kPing, [&](Message* m) {
    m->header.replicaof = kNoKey;
    m->header.config_epoch = {4};
    m->header.slots = x.c.tables().pool.slot_sets().Intern(SlotsOf({{0, 5460}}));
  });
  x.Run(Seconds(30), {x.b});
  EXPECT_EQ(x.c.s().slots.owner(6000), x.a);
  EXPECT_FALSE(x.c.s().SameShard(x.a, x.r));
}

TEST(EpochRequestTest, AnImportIsAdvertisedOnlyWithAnEpochThatBeatsItsSource) {
  Shards x(Shards::kPrimary);
  ImportSlot(&x);
  EXPECT_FALSE(x.Last(x.d, MessageType::kPong).slots->set().test(6000));
  x.Run(Millis(300), {x.b});
  EXPECT_TRUE(AdvertisedSlots(x.c.s())->set().test(6000));
}

TEST(EpochRequestTest, ACollisionInAMinorityWaitsToo) {
  Shards x(Shards::kPrimary);
  x.Run(Seconds(1), {x.r, x.b, x.d});
  const NodeKey other = x.c.AddPrimary("z", {}, 1);
  x.c.Deliver(other, MessageType::kPing, [](Message* m) { m->header.current_epoch = {4}; });
  x.Run(Seconds(1), {x.r});
  EXPECT_EQ(x.c.facts(x.a).config_epoch, Epoch{1});
  x.Run(Millis(300), {x.b});
  EXPECT_EQ(x.c.facts(x.a).config_epoch, Epoch{5});
}

}  // namespace
}  // namespace gossamer
