// The values that only Redis 8.10 and 8.12 store. The file and the payloads are those of 8.12.2.
#include <map>
#include <string>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/commands/dispatch/eviction.h"
#include "core/commands/transfer/primary_stream.h"
#include "core/persistence/rdb_writer.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

class RedisValues : public testing::Test {
 protected:
  void SetUp() override { ASSERT_EQ(LoadCorpusFile("redis_8_12", &rig_), ""); }

  void Replay(const std::string& write) {
    std::string out;
    ASSERT_EQ(PrimaryStream(&rig_.data, &rig_, "").OnCommands(write + "\r\n", &out),
              absl::OkStatus());
  }
  // Lists the members of a set in order, each with its expiry in milliseconds after kSoonestMs.
  static std::string Members(CommandRig& rig, std::string_view key) {
    std::map<std::string, std::string> members;
    const Entry* entry = rig.data.keys.Find({0}, rig.data.keys.KeyOf(key));
    if (entry == nullptr) return "no key";
    static_cast<const FieldTable*>(CollectionOf(*entry))->ForEach([&](const Field& member) {
      members[std::string(member.name.view().substr(0, 1))] =
          member.expiry.exists() ? absl::StrCat("@", member.expiry.unix_ms - kSoonestMs) : "";
    });
    return absl::StrJoin(members, " ", absl::PairFormatter(""));
  }
  void GoTo(int64_t after_soonest_ms) {
    rig_.Advance(Millis(kSoonestMs + after_soonest_ms - rig_.data.now.wall.ms()));
  }
  std::string Restore(std::string payload) {
    AppendPayloadFooter(0, &payload, 17);
    return rig_.Run({"RESTORE", "k", "0", payload, "REPLACE"});
  }

  static constexpr int64_t kSoonestMs = 4'000'000'000'000;
  CommandRig rig_;
};

TEST_F(RedisValues, HashesWithTemplatesBecomePlainHashes) {
  const std::string long_text(70, 'x');
  EXPECT_EQ(rig_("HMGET small name age"), R"(["ann", "7"])");
  EXPECT_EQ(rig_("PEXPIRETIME small"), "4000000000000");
  EXPECT_EQ(rig_("HMGET long name age"), "[\"" + long_text + "\", \"8\"]");
  EXPECT_EQ(rig_("HMGET names b " + long_text), R"(["2", "1"])");

  const std::string names = absl::HexStringToBytes("00121200000002008361676504846e616d6505ff");
  const std::string values = absl::HexStringToBytes("101000000003000001070183616e6e04ff");
  ASSERT_EQ(Restore("\x1d" + names + values), "OK");
  EXPECT_EQ(rig_("HGETALL k"), R"(["age", "7", "name", "ann"])");
  ASSERT_EQ(Restore("\x1f\x01\x02\x01p\x01q\x01y\x01z"), "OK");
  EXPECT_EQ(rig_("HGETALL k"), R"(["p", "y", "q", "z"])");
  EXPECT_EQ(Restore("\x1d\x01\x01\x01p" + values), "ERR Bad data format");
  EXPECT_EQ(Restore("\x1f" + names + "\x01y"), "ERR Bad data format");
  EXPECT_EQ(Restore("\x1e" + values), "ERR Bad data format");
}

TEST_F(RedisValues, NativeBitmapsBecomeStrings) {
  EXPECT_EQ(rig_("STRLEN sparse"), "10001");
  EXPECT_EQ(rig_("BITCOUNT sparse"), "2");
  EXPECT_EQ(rig_("BITFIELD_RO sparse GET u1 9 GET u1 70000"), "[1, 1]");
  EXPECT_EQ(rig_("BITCOUNT runs"), "71999");
  EXPECT_EQ(rig_("BITPOS runs 0"), "13");
  rig_.Run({"SET", "plain", std::string(8192, '\x81')});
  EXPECT_EQ(rig_("GET dense"), rig_("GET plain"));

  // One bucket with one array, which has bit 9.
  const std::string bit_9 = absl::HexStringToBytes(
      "1e0100000000000000000000003a30000001000000"
      "00000000100000000900");
  ASSERT_EQ(Restore("\x21\x02" + bit_9), "OK");
  EXPECT_EQ(rig_("BITPOS k 1"), "9");
  EXPECT_EQ(Restore("\x21\x01" + bit_9), "ERR Bad data format");
  EXPECT_THAT(Restore("\x21\x80\x7f\xff\xff\xff" + bit_9), testing::HasSubstr("more than 512 MiB"));
}

TEST_F(RedisValues, ABlessedKeyLoadsOnlyWhereNothingIsEvicted) {
  EXPECT_EQ(rig_("GET blessed"), R"("v")");
  CommandRig cache;
  cache.data.options.eviction.order = EvictionPolicy::Order::kRandom;
  EXPECT_THAT(LoadCorpusFile("redis_8_12", &cache), testing::HasSubstr("BLESS"));
}

TEST_F(RedisValues, MembersKeepTheirExpiryInFilesAndPayloads) {
  for (const bool as_commands : {false, true}) {
    CommandRig copy;
    ASSERT_EQ(rig_.CopyTo(&copy, as_commands), absl::OkStatus());
    EXPECT_EQ(Members(copy, "few"), "1 2@5 3");
    EXPECT_EQ(Members(copy, "many"), "a@0 b@7 x");
  }
  std::string payload;
  AppendDumpPayload(*rig_.data.keys.Find({0}, rig_.data.keys.KeyOf("few")), &payload);
  ASSERT_EQ(rig_.Run({"RESTORE", "k", "0", payload}), "OK");
  rig_("RENAME k renamed");
  rig_("COPY renamed copied");
  GoTo(5);
  ExpiryWalk walk;
  ExpireSome(&rig_.data, &walk, 100);
  EXPECT_EQ(Members(rig_, "renamed"), "1 3");
  EXPECT_EQ(Members(rig_, "copied"), "1 3");
}

TEST_F(RedisValues, WritesOfMemberExpiryAreReplayedButNotOfferedToClients) {
  rig_("SADD s 1 2 3");
  for (const std::string write :
       {"SPEXPIREAT s 4000000000001 NX MEMBERS 3 1 2 9", "SPERSIST s MEMBERS 1 2",
        "SADDEX s MEMBERS 2 4 members PXAT 4000000000002", "SADDEX s KEEPTTL MEMBERS 2 1 5",
        "SADDEX s MXX MEMBERS 1 4"}) {
    EXPECT_THAT(rig_(write), testing::StartsWith("ERR unknown command"));
    Replay(write);
  }
  EXPECT_EQ(Members(rig_, "s"), "1@1 2 3 4 5 m@2");
}

TEST_F(RedisValues, MovedAndStoredMembersInheritTheirExpiry) {
  Replay("SADDEX other PXAT 4000000000009 MEMBERS 3 1 2 4");
  rig_("SUNIONSTORE union few other");
  rig_("SINTERSTORE common other few");
  rig_("SDIFFSTORE rest other few");
  EXPECT_EQ(Members(rig_, "union"), "1@9 2@9 3 4@9");
  EXPECT_EQ(Members(rig_, "common"), "1@9 2@5");
  EXPECT_EQ(Members(rig_, "rest"), "4@9");
  rig_("SMOVE few other 1");
  rig_("SMOVE few other 2");
  EXPECT_EQ(Members(rig_, "other"), "1 2@5 4@9");
  EXPECT_EQ(rig_.data.keys.field_schedule({0}).size(), 5U) << "all sets but `few`";
}

TEST_F(RedisValues, APrimaryDeletesExpiredMembersBeforeAWrite) {
  Replay("SADDEX gone PXAT 4000000000001 MEMBERS 1 g");
  GoTo(5);
  rig_.Logged();
  EXPECT_EQ(rig_("SADD few 2"), "1");
  EXPECT_EQ(rig_.Logged(), "SREM few 2; SADD few 2");
  EXPECT_EQ(Members(rig_, "few"), "1 2 3");
  EXPECT_EQ(rig_("SPOP gone"), "nil");
  EXPECT_EQ(rig_("SISMEMBER gone g"), "0");
  EXPECT_EQ(rig_.Logged(), "") << "active expiry removes what no write depends on";
  EXPECT_EQ(rig_("SREM gone g"), "0");
  EXPECT_EQ(Members(rig_, "gone"), "no key");
}

TEST_F(RedisValues, AStoredResultIsTheSameOnReplicas) {
  rig_.data.options.eviction.ignores_reads = true;
  rig_.data.options.import_mode = true;
  for (const std::string store : {"ZUNIONSTORE to 1 s", "SORT s STORE to", "SINTERSTORE to s"}) {
    Replay("SADDEX s PXAT 1 MEMBERS 1 2");
    rig_("SADD s 1");
    rig_.Logged();
    EXPECT_EQ(rig_(store), "1");
    EXPECT_EQ(rig_.Logged(), "SREM s 2; " + store);
  }
}

TEST_F(RedisValues, ReplicasGetAPayloadThatTheyCanLoad) {
  rig_.data.followers.emplace_back().rdb_version = rdb::kPathHashVersion;
  const int64_t before = rig_.data.log.end();
  ASSERT_EQ(Restore("\x1f\x01\x01\x01p\x01y"), "OK");
  std::string own;
  AppendDumpPayload(*rig_.data.keys.Find({0}, rig_.data.keys.KeyOf("k")), &own);
  EXPECT_THAT(std::string(rig_.data.log.From(before)), testing::HasSubstr(own));
  own.clear();
  AppendDumpPayload(*rig_.data.keys.Find({0}, rig_.data.keys.KeyOf("few")), &own);
  EXPECT_THAT(rig_.Run({"RESTORE", "copy", "0", own}), testing::HasSubstr("too old"));

  EXPECT_EQ(OldestVersionFor(rig_.data.keys), rdb::kExpiringSetVersion);
  rig_("DEL few");
  rig_("SREM many a b");
  EXPECT_EQ(OldestVersionFor(rig_.data.keys), rdb::kWrittenVersion);
}

TEST_F(RedisValues, AReplicaHidesExpiredMembers) {
  rig_.data.replica = true;
  GoTo(5);
  EXPECT_EQ(rig_("SMISMEMBER few 1 2"), "[1, 0]");
  EXPECT_EQ(rig_("SCARD few"), "2");
  EXPECT_EQ(rig_("SINTERCARD 2 few few"), "2");
  EXPECT_EQ(rig_("SORT_RO few"), R"(["1", "3"])");
  EXPECT_EQ(rig_("ZUNION 1 few"), R"(["1", "3"])");
  EXPECT_THAT(rig_("SMEMBERS few"), testing::AnyOf(R"(["1", "3"])", R"(["3", "1"])"));
  EXPECT_EQ(Members(rig_, "few"), "1 2@5 3");
}

}  // namespace
}  // namespace gossamer
