// Large values are saved and migrated in steps, while commands change them.
#include <memory>
#include <string>
#include <vector>

#include "core/commands/dispatch/data_orders.h"
#include "core/commands/dispatch/dump_loader.h"
#include "core/commands/transfer/aof_replay.h"
#include "core/commands/util/data_digest.h"
#include "core/keyspace/frozen_values.h"
#include "core/persistence/command_writer.h"
#include "core/persistence/snapshot.h"
#include "core/persistence/value_encoder.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/core/commands/migration_rig.h"

namespace gossamer {
namespace {

constexpr int kLargeElements = 4000;
// Every value of FillLargeValues is several times as long.
constexpr size_t kMaxBytesPerStep = 100'000;

std::string LargeElement(uint64_t number) { return std::string(90, 'e') + std::to_string(number); }

void FillLargeValues(CommandRig* rig) {
  Rng rng(1);
  for (uint64_t i = 1; i <= kLargeElements; ++i) {
    const std::string element = LargeElement(i);
    const std::string number = std::to_string(i);
    rig->Run({"SADD", "{a}set", element});
    rig->Run({"HSET", "{a}hash", element, number});
    rig->Run({"ZADD", "{a}zset", number, element});
    rig->Run({"RPUSH", "{a}list", element});
    rig->Run({"XADD", "{a}stream", number, "f", element});
    rig->Run({"PHMSET", "{a}paths", number, "FIELDS", "1", "f", element, "2", "FIELDS", "1",
              element, number});
    rig->Run({"APPEND", "{a}text", element});
    std::string noise;
    while (noise.size() < 100) noise += static_cast<char>(rng.Next64());
    rig->Run({"APPEND", "{a}noise", noise});
  }
  (*rig)("HEXPIRE {a}hash 1000 FIELDS 1 " + LargeElement(7));
  (*rig)("EXPIRE {a}list 1000");
  (*rig)("XGROUP CREATE {a}stream g 0");
  (*rig)("XREADGROUP GROUP g c COUNT 2500 STREAMS {a}stream >");
  (*rig)("XDEL {a}stream 1 2 300");
}

// In the forms `#` is a number and `@` an element. The rare ones replace or shrink a whole value.
std::string DrawLargeWrite(Rng* rng) {
  // clang-format off
  constexpr std::string_view kCommon[] = {
      "SADD {a}set @x", "SREM {a}set @", "SPOP {a}set 40", "HSET {a}hash @ #", "HDEL {a}hash @",
      "HEXPIRE {a}hash 9# FIELDS 1 @", "HPERSIST {a}hash FIELDS 1 @", "ZINCRBY {a}zset # @",
      "ZADD {a}zset # @x", "ZPOPMIN {a}zset 30", "LPUSH {a}list @", "RPUSH {a}list @",
      "LPOP {a}list 20", "RPOP {a}list 20", "LSET {a}list # x", "LINSERT {a}list BEFORE @ @",
      "LREM {a}list 1 @", "XADD {a}stream * f #", "XDEL {a}stream #", "XACK {a}stream g #",
      "XREADGROUP GROUP g d COUNT 5 STREAMS {a}stream >", "SETRANGE {a}text #00 x",
      "APPEND {a}text @", "SETBIT {a}noise #000 1", "BITFIELD {a}noise INCRBY u8 #000 1",
      "EXPIRE {a}text 9#", "PERSIST {a}text", "PHSET {a}paths # FIELDS 1 g @",
      "PHSET {a}paths 2 FIELDS 1 @ x", "PHDEL {a}paths 2 @", "PHDEL {a}paths # f",
      "PHPATHDEL {a}paths # WITHSUBPATHS"};
  constexpr std::string_view kRare[] = {
      "DEL {a}set", "RENAME {a}hash {a}other", "RENAME {a}other {a}hash", "LTRIM {a}list # -1",
      "LTRIM {a}list 0 3", "ZREMRANGEBYRANK {a}zset 0 #", "XTRIM {a}stream MINID #",
      "DEL {a}stream", "SET {a}text #", "RENAME {a}noise {a}a-longer-name", "MOVE {a}text 1",
      "BITOP NOT {a}noise {a}noise", "SET {a}zset #", "PHPATHDEL {a}paths 2",
      "PHPATHDEL {a}paths 2 WITHSUBPATHS"};
  // clang-format on
  std::string line;
  for (const char c : rng->Chance(1, 150) ? kRare[rng->Below(std::size(kRare))]
                                          : kCommon[rng->Below(std::size(kCommon))]) {
    const uint64_t number = 1 + rng->Below(kLargeElements);
    line += c == '#' ? std::to_string(number) : c == '@' ? LargeElement(number) : std::string(1, c);
  }
  return line;
}

// Checks a snapshot that is loaded while it is made, with random writes between its steps.
void CheckLargeSnapshot(uint64_t seed, bool as_commands) {
  CommandRig source;
  CommandRig copy;
  FillLargeValues(&source);
  const auto digest = DigestOfAll(source.data.keys);
  const std::string pending = source("XPENDING {a}stream g - + 9000");
  AofReplay replay(&copy.data, &copy);
  DumpLoader loader(&copy.data, &copy.data.keys, false);
  RdbReader reader(&loader);
  Snapshot::Options options;
  options.as_commands = as_commands;
  Snapshot snapshot(&source.data.keys, options);
  Rng rng(seed);
  for (int step = 0, more = 1; more != 0; ++step) {
    for (int i = 0; i < 3; ++i) source(DrawLargeWrite(&rng));
    if (seed == 0 && step == 20) source("FLUSHDB ASYNC");
    source.data.keys.FreeSome(1000);
    more = snapshot.Step(100) ? 1 : 0;
    const std::string bytes = snapshot.Take();
    ASSERT_LT(bytes.size(), kMaxBytesPerStep);
    ASSERT_EQ(as_commands ? replay.Feed(bytes) : reader.Feed(bytes), absl::OkStatus());
  }
  EXPECT_TRUE(as_commands || reader.done());
  EXPECT_EQ(DigestOfAll(copy.data.keys), digest);
  EXPECT_EQ(copy("XPENDING {a}stream g - + 9000"), pending);
  for (const uint32_t database : {0, 1}) source.data.keys.Clear({database});
  source.data.keys.FreeDownTo(0);
  EXPECT_EQ(source.data.keys.memory_bytes(), 0U);
  EXPECT_EQ(source.data.keys.snapshot_bytes(), 0U);
}

TEST(LargeValues, ASnapshotHasThemAsTheyWereAtItsBeginning) {
  for (uint64_t seed = 0; seed < 6; ++seed) {
    SCOPED_TRACE(seed);
    CheckLargeSnapshot(seed, /*as_commands=*/false);
    CheckLargeSnapshot(seed, /*as_commands=*/true);
  }
}

TEST(LargeValues, OnceDeletedTheyCountOnlyAsMemoryOfTheSnapshot) {
  for (const std::string_view removal :
       {"FLUSHDB", "DEL {a}set {a}hash {a}zset {a}list {a}stream {a}paths {a}text {a}noise"}) {
    CommandRig rig;
    FillLargeValues(&rig);
    const uint64_t bytes = rig.data.keys.memory_bytes();
    const Snapshot snapshot(&rig.data.keys, {});
    rig(removal);
    EXPECT_EQ(rig.data.keys.memory_bytes(), 0U);
    EXPECT_GT(rig.data.keys.snapshot_bytes(), bytes / 10 * 9);
  }
}

TEST(LargeValues, ANewExpiryDoesNotMakeASnapshotCopyThem) {
  CommandRig rig;
  rig("SETRANGE wide 100000 x");
  rig("SETRANGE narrow 10000 x");
  rig("RPUSH list " + std::string(10'000, 'e'));
  Snapshot::Options options;
  options.format.compress = false;
  const Snapshot snapshot(&rig.data.keys, options);
  for (const std::string key : {"wide", "narrow", "list"}) rig("EXPIRE " + key + " 100");
  EXPECT_LT(rig.data.keys.snapshot_bytes(), 1000U);
}

TEST(LargeValues, ASmallWriteMakesASnapshotCopyOnePage) {
  for (const std::string size : {"70000", "3000000"}) {
    CommandRig rig;
    rig("SETRANGE k " + size + " x");
    Snapshot::Options options;
    options.format.compress = false;
    const Snapshot snapshot(&rig.data.keys, options);
    rig("SETRANGE k 5000 abc");
    rig("SETBIT k 48000 1");
    EXPECT_GE(rig.data.keys.snapshot_bytes(), 4096U);
    EXPECT_LT(rig.data.keys.snapshot_bytes(), 5000U);
  }
}

TEST(LargeValues, ASnapshotHasTheExpiriesOfItsBeginning) {
  constexpr std::string_view kValues[] = {"SETRANGE k 500 ", "SETRANGE k 140000 ", "RPUSH k "};
  constexpr std::string_view kChanges[] = {
      "'EXPIRE', 'k', 7",  "'PERSIST', 'k'", "'RENAME', 'k', 'l'", "'APPEND', 'k', 'x'",
      "'RPUSH', 'k', 'x'", "'DEL', 'k'",     "'FLUSHDB'",          "'SWAPDB', 0, 1"};
  Rng rng(1);
  for (size_t round = 0; round < 120; ++round) {
    CommandRig source;
    CommandRig copy;
    source(std::string(kValues[round % 3]) + std::string(300, 'v'));
    if (rng.Chance(1, 2)) source("EXPIRE k 100");
    const std::string ttl = source("TTL k");
    const auto digest = DigestOfAll(source.data.keys);
    std::string script;
    for (const size_t choices : {size_t{2}, size_t{2}, std::size(kChanges)}) {
      script += "redis.pcall(" + std::string(kChanges[rng.Below(choices)]) + ") ";
    }
    ASSERT_TRUE(source.CopyTo(&copy, rng.Chance(1, 2), "EVAL \"" + script + "\" 0").ok());
    EXPECT_EQ(copy("TTL k"), ttl) << script;
    EXPECT_EQ(DigestOfAll(copy.data.keys), digest) << script;
  }
}

// Lists the pending entries of a view that has copied them all.
std::string PendingText(const FrozenStream& view) {
  std::string text;
  for (const FrozenStream::Group& group : view.summary().groups) {
    for (const auto& one : group.pending)
      text += one.id.Text() + "x" + std::to_string(one.deliveries);
    for (const FrozenStream::Consumer& consumer : group.consumers) {
      for (const StreamId id : consumer.pending) text += consumer.name + id.Text();
    }
  }
  return text;
}

TEST(LargeValues, TheCopyOfPendingEntriesIsFreedInSteps) {
  CommandRig rig;
  rig("XGROUP CREATE s g 0 MKSTREAM");
  for (int i = 0; i < 100'000; ++i) rig.Run({"XADD", "s", "*", "f", "v"});
  while (rig("XREADGROUP GROUP g c COUNT 1000 STREAMS s >").size() > 100) {
  }
  const Entry* const entry = rig.data.keys.Find({}, rig.data.keys.KeyOf("s"));
  std::unique_ptr<FrozenValue> value = rig.data.keys.Freeze(*entry);
  const auto& groups = static_cast<const FrozenStream&>(*value).summary().groups;
  const auto encoder = CommandWriter::EncoderOf(*entry, std::move(value));
  bool freed_in_part = false;
  size_t most_pending = 0;
  for (std::string out; encoder->Step(&out); out.clear()) {
    most_pending = std::max(most_pending, groups.at(0).pending.size());
    freed_in_part |= groups.at(0).pending.size() < most_pending;
  }
  EXPECT_EQ(most_pending, 100'000U);
  EXPECT_TRUE(freed_in_part);
  EXPECT_TRUE(groups.empty());
}

TEST(LargeValues, PendingEntriesAreCopiedInStepsWhileTheyChange) {
  for (const std::string_view drastic :
       {"XACK s g 1 4000", "XGROUP DESTROY s g", "XGROUP DESTROY s h", "XGROUP DELCONSUMER s h d",
        "XAUTOCLAIM s h a 0 0 COUNT 4000", "DEL s"}) {
    CommandRig rig;
    for (int i = 1; i <= kLargeElements; ++i) rig("XADD s " + std::to_string(i) + " f v");
    for (const std::string group : {"g", "h"}) {
      rig("XGROUP CREATE s " + group + " 0");
      rig("XREADGROUP GROUP " + group + " d COUNT 2000 STREAMS s >");
      rig("XREADGROUP GROUP " + group + " c STREAMS s >");
    }
    Rng rng(1);
    const auto change = [&] {
      const auto id = [&rng] { return std::to_string(1 + rng.Below(kLargeElements)); };
      for (int i = 0; i < 200; ++i) {
        rig.Run({"XACK", "s", i % 2 == 0 ? "g" : "h", id()});
        rig.Run({"XCLAIM", "s", i % 2 == 0 ? "g" : "h", id(), "0", id(), "FORCE"});
      }
    };
    change();
    const Entry& entry = *rig.data.keys.Find({0}, rig.data.keys.KeyOf("s"));
    FrozenStream expected(StreamOf(entry));
    while (expected.CopyPending()) {
    }
    const std::unique_ptr<FrozenValue> frozen = rig.data.keys.Freeze(entry);
    auto& view = static_cast<FrozenStream&>(*frozen);
    ASSERT_TRUE(view.CopyPending());
    change();
    rig(drastic);
    while (view.CopyPending()) change();
    EXPECT_TRUE(PendingText(view) == PendingText(expected)) << drastic;
  }
}

TEST(LargeValues, TheyMigrateBesideASnapshot) {
  for (uint64_t seed = 1; seed <= 4; ++seed) {
    MigrationRig rig;
    FillLargeValues(&rig.source);
    rig.Begin();
    Snapshot snapshot(&rig.source.data.keys, {});
    Rng rng(seed);
    int steps = 0;
    for (; rig.source.latest().state < MigrationState::kPaused; ++steps) {
      for (int i = 0; i < 2; ++i) rig.source(DrawLargeWrite(&rng));
      snapshot.Step(1);
      rig.Step(100);
    }
    EXPECT_GT(steps, 100);
    rig.Settle();
    ASSERT_EQ(rig.target.state(), "success") << rig.target.latest().message;
    ASSERT_EQ(DigestOfAll(rig.target.data.keys), DigestOfAll(rig.source.data.keys)) << seed;
  }
}

TEST(LargeValues, AMigrationThatIsFlushedReadsNoFreedValue) {
  MigrationRig rig;
  FillLargeValues(&rig.source);
  rig.Begin();
  for (int i = 0; i < 5; ++i) rig.Step(100);
  rig.source("DEL {a}set {a}hash {a}zset {a}list {a}stream {a}text");
  rig.source("FLUSHALL");
  rig.Settle();
  EXPECT_EQ(rig.source.state(), "failed");
}

TEST(LargeValues, ARenamedOrExpiringStringIsNotCopied) {
  CommandRig rig;
  rig("SETRANGE a 100000 end");
  const auto bytes_of = [&rig](std::string_view key) {
    return rig.data.keys.Find({0}, rig.data.keys.KeyOf(key))->value().data();
  };
  const void* const before = bytes_of("a");
  rig("EXPIRE a 100");
  rig("RENAME a longer");
  EXPECT_EQ(rig("TTL longer"), "100");
  rig("PERSIST longer");
  EXPECT_EQ(bytes_of("longer"), before);
  EXPECT_EQ(rig("GETRANGE longer -3 -1"), "\"end\"");
  EXPECT_EQ(rig.data.keys.expiring({0}), 0U);
}

TEST(LargeValues, FlushdbLeavesTheKeysToTheBackground) {
  CommandRig rig;
  rig("SET stays 1");
  const uint64_t before = rig.data.keys.memory_bytes();
  rig("SELECT 1");
  for (int i = 0; i < 3000; ++i) rig("HSETEX k" + std::to_string(i) + " EX 100 FIELDS 1 f v");
  rig("FLUSHDB ASYNC");
  EXPECT_EQ(rig("DBSIZE"), "0");
  EXPECT_GT(rig.data.keys.memory_bytes(), before + 3000 * 100);
  int steps = 1;
  while (rig.data.keys.FreeSome(100)) ++steps;
  EXPECT_GT(steps, 30);
  EXPECT_EQ(rig.data.keys.memory_bytes(), before);
}

TEST(LargeValues, ManyKeysOfASlotAreDroppedByOneCommandUnlessAReplicaIsOld) {
  for (const uint32_t version : {0x90000, 0x80100}) {
    MigrationNode node(0);
    node.data.followers.push_back({.address = "r", .version = version, .acknowledged_at = {}});
    for (int i = 0; i <= 10'000; ++i) node("SET {a}" + std::to_string(i) + " v");
    node.Logged();
    DropSlot(15495, &node.data);
    EXPECT_EQ(node("DBSIZE"), "0");
    EXPECT_THAT(node.Logged(),
                testing::StartsWith(version == 0x90000 ? "CLUSTER FLUSHSLOT 15495" : "UNLINK"));
  }
}

}  // namespace
}  // namespace gossamer
