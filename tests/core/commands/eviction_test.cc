#include "core/commands/dispatch/eviction.h"

#include <string>

#include "core/commands/dispatch/dump_loader.h"
#include "core/commands/state/access_clock.h"
#include "core/persistence/snapshot.h"
#include "gtest/gtest.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

using EvictionOrder = EvictionPolicy::Order;

struct Eviction : testing::Test {
  void Write(const std::string& prefix, int count, const std::string& options = "") {
    for (int i = 0; i < count; ++i) {
      rig("SET " + prefix + std::to_string(i) + " " + std::string(100, 'v') + options);
    }
  }
  int Count(const std::string& prefix, int count) {
    int found = 0;
    for (int i = 0; i < count; ++i) found += rig("EXISTS " + prefix + std::to_string(i)) == "1";
    return found;
  }
  uint64_t used_bytes() const { return rig.data.keys.memory_bytes() + kEmptyServerBytes; }
  void LimitToNow(EvictionPolicy policy) {
    rig.data.options.eviction = policy;
    rig.data.options.max_memory = used_bytes();
  }

  CommandRig rig{{.by_slot = true, .databases = 2, .seed = 3}};
};

TEST_F(Eviction, KeepsUpWithWritesOfManyKeys) {
  Write("old", 5000);
  LimitToNow({EvictionOrder::kLeastRecent, false});
  const uint64_t limit = used_bytes();
  for (int round = 0; round < 20; ++round) {
    std::string line = "MSET";
    for (int i = 0; i < 1000; ++i)
      line += " k" + std::to_string(round * 1000 + i) + " " + std::string(100, 'v');
    ASSERT_EQ(rig(line), "OK");
    ASSERT_LT(used_bytes(), limit + limit / 32 + limit / 4);
  }
}

TEST_F(Eviction, ALoweredLimitIsReachedInSteps) {
  Write("k", 5000);
  LimitToNow({EvictionOrder::kRandom, false});
  rig.data.options.max_memory /= 10;
  EXPECT_EQ(rig("SET one more"), "OK");
  EXPECT_LE(rig.data.stats.evicted, 160U);
  while (EvictSome(&rig.data, /*before_write=*/false) == MemoryState::kEvicting) {
  }
  EXPECT_TRUE(FitsMaxMemory(rig.data));
  EXPECT_GT(rig.data.keys.size(), 450U);
}

TEST_F(Eviction, ALargeVictimIsFreedBeforeOthersGo) {
  for (int i = 0; i < 5000; ++i) rig("SADD large " + std::to_string(i));
  rig("EXPIRE large 10");
  Write("k", 2, " EX 1000");
  rig.data.options.eviction_samples = 64;
  LimitToNow({EvictionOrder::kSoonestExpiry, true});
  rig.data.options.max_memory /= 2;
  while (EvictSome(&rig.data, /*before_write=*/false) == MemoryState::kEvicting) {
  }
  EXPECT_EQ(rig.data.stats.evicted, 1U);
}

TEST_F(Eviction, HotKeysStayWhereFewSlotsHaveKeys) {
  Write("{a}cold", 4500);
  rig.Advance(Seconds(10));
  // The slot of {b} is the first one with keys, which a search from a random slot mostly finds.
  Write("{b}hot", 500);
  LimitToNow({EvictionOrder::kLeastRecent, false});
  Write("{c}new", 1500);
  EXPECT_GE(Count("{b}hot", 500), 498);
}

TEST_F(Eviction, GoodCandidatesAreRemembered) {
  Write("session", 2000, " EX 10000000");
  Write("cache", 2000, " EX 7200");
  LimitToNow({EvictionOrder::kSoonestExpiry, true});
  Write("cachf", 6000, " EX 7200");
  EXPECT_GE(Count("session", 2000), 1980);
}

TEST_F(Eviction, AReplicaEvictsOnlyOnRequestAndPropagatesNothing) {
  Write("k", 100);
  LimitToNow({EvictionOrder::kRandom, false});
  rig.data.options.max_memory -= 1000;
  rig.data.replica = true;
  rig.Logged();
  EXPECT_TRUE(MakeRoom(&rig.data));
  EXPECT_EQ(rig.data.stats.evicted, 0U);
  rig.data.options.replica_ignores_max_memory = false;
  EXPECT_TRUE(MakeRoom(&rig.data));
  EXPECT_TRUE(FitsMaxMemory(rig.data));
  EXPECT_EQ(rig.Logged(), "");
}

TEST_F(Eviction, ActiveExpiryPassesOverKeysWithoutAnExpiry) {
  Write("{a}lasting", 5000);
  Write("{a}timer", 20, " PX 5");
  rig.Advance(Millis(5));
  ExpiryWalk walk;
  EXPECT_EQ(ExpireSome(&rig.data, &walk, 20), 20U);
}

TEST_F(Eviction, SnapshotsKeepKeyAccessMetadata) {
  for (const auto order : {EvictionOrder::kLeastRecent, EvictionOrder::kLeastFrequent}) {
    CommandRig copy;
    rig.data.options.eviction = copy.data.options.eviction = {order, false};
    rig("FLUSHALL");
    rig("SET k v");
    for (int i = 0; i < 500; ++i) rig("GET k");
    rig.Advance(Seconds(30));
    Snapshot::Options options;
    options.usage = UsageToSave(rig.data);
    Snapshot snapshot(&rig.data.keys, options);
    while (snapshot.Step(10)) {
    }
    DumpLoader loader(&copy.data, &copy.data.keys, false);
    ASSERT_EQ(RdbReader(&loader).Feed(snapshot.Take()), absl::OkStatus());
    const std::string ask = CountsUses(rig.data) ? "OBJECT FREQ k" : "OBJECT IDLETIME k";
    EXPECT_EQ(copy(ask), rig(ask));
  }
}

TEST(Watch, OtherDatabasesAndSlotsDoNotMatter) {
  CommandRig rig({.by_slot = true, .databases = 3, .seed = 3});
  Keyspace& keys = rig.data.keys;
  const auto exec_after = [&rig](const auto& change) {
    rig("SET k 1");
    rig("WATCH k");
    change();
    rig("MULTI");
    return rig("EXEC");
  };
  EXPECT_EQ(exec_after([&] { keys.Clear({1}); }), "[]");
  EXPECT_EQ(exec_after([&] { keys.Swap({1}, {2}); }), "[]");
  EXPECT_EQ(exec_after([&] { keys.ClearSlot(keys.KeyOf("other").slot); }), "[]");
  EXPECT_EQ(exec_after([&] { keys.ClearSlot(keys.KeyOf("k").slot); }), "nil");
  EXPECT_EQ(exec_after([&] { keys.Swap({2}, {0}); }), "nil");
}

TEST_F(Eviction, AValueThatASnapshotKeepsCountsAsFreed) {
  for (int i = 0; i < 20 * 100; ++i) {
    rig.Run({"HSET", "h" + std::to_string(i % 20), std::to_string(i), std::string(1000, 'v')});
  }
  LimitToNow({EvictionOrder::kRandom, false});
  const Snapshot snapshot(&rig.data.keys, {});
  Write("new", 5);
  EXPECT_EQ(Count("h", 20), 19);
  EXPECT_GT(rig.data.keys.snapshot_bytes(), 100'000U);
}

TEST_F(Eviction, FlushedKeysThatASnapshotKeepsLeaveRoomForNewOnes) {
  for (const std::string flush : {"FLUSHDB SYNC", "FLUSHDB ASYNC"}) {
    Write("old", 3000);
    LimitToNow({});
    {
      Snapshot snapshot(&rig.data.keys, {});
      rig(flush);
      snapshot.Step(10);
      Write("new", 2900);
      EXPECT_EQ(Count("new", 2900), 2900);
      EXPECT_GT(rig.data.keys.snapshot_bytes(), 290'000U);
    }
    rig(flush);
    rig.data.keys.FreeDownTo(0);
    EXPECT_EQ(rig.data.keys.memory_bytes(), 0U);
    EXPECT_EQ(rig.data.keys.snapshot_bytes(), 0U);
  }
}

TEST(EvictionOrder, WithAnLrmPolicyOnlyWritesMakeAKeyRecent) {
  CommandRig rig;
  rig.data.options.eviction = {.order = EvictionPolicy::Order::kLeastRecent, .ignores_reads = true};
  rig("SET s 1");
  rig("HSET h f 1");
  rig.Advance(Seconds(9));
  for (const char* line : {"GET s", "HGET h f", "COPY s other"}) rig(line);
  EXPECT_EQ(rig("OBJECT IDLETIME s") + rig("OBJECT IDLETIME h"), "99");
  for (const char* line : {"INCR s", "HSET h f 2"}) rig(line);
  EXPECT_EQ(rig("OBJECT IDLETIME s") + rig("OBJECT IDLETIME h"), "00");
}

}  // namespace
}  // namespace gossamer
