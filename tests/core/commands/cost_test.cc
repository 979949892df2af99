// The shortcuts that make commands cheap give the results of the plain way.
#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/integer_text.h"
#include "core/commands/util/byte_loops.h"
#include "core/commands/util/hyperloglog.h"
#include "core/persistence/rdb_writer.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

TEST(CostTest, ByteLoopsAgreeOnEveryInstructionSet) {
  Rng rng(1, "bytes");
  for (const Instructions with : {Instructions::kBaseline, BestInstructions()}) {
    std::string a;
    std::string b;
    std::string results[4];  // by ByteOperation
    uint64_t bits = 0;
    for (size_t size = 0; size < 600; ++size) {
      ASSERT_EQ(CountSetBits(a, with), bits);
      ASSERT_EQ(CountLeading(std::string(size, '\xff') + "x" + a, '\xff', with), size);
      const auto x = static_cast<uint8_t>(rng.Below(256));
      const auto y = static_cast<uint8_t>(rng.Below(256));
      const int next[] = {x & y, x | y, x ^ y, ~y};
      for (size_t i = 0; i < std::size(results); ++i) {
        std::string target = a;
        CombineBytes(static_cast<ByteOperation>(i), b, target.data(), with);
        ASSERT_EQ(target, results[i]);
        results[i] += static_cast<char>(next[i]);
      }
      a += static_cast<char>(x);
      b += static_cast<char>(y);
      bits += static_cast<uint64_t>(std::popcount(x));
    }
  }
}

TEST(CostTest, SixBitValuesAgreeOnEveryInstructionSet) {
  Rng rng(1, "values");
  for (size_t count = 4; count <= 200; count += 4) {
    std::vector<uint8_t> values(count);
    for (uint8_t& value : values) value = static_cast<uint8_t>(rng.Below(64));
    std::vector<char> packed(count / 4 * 3);
    std::vector<char> portable(packed.size());
    PackSixBitValues(values, packed.data());
    PackSixBitValues(values, portable.data(), Instructions::kBaseline);
    ASSERT_EQ(packed, portable);
    for (uint8_t& value : values) value = std::max<uint8_t>(value, 9);
    for (const Instructions with : {Instructions::kBaseline, BestInstructions()}) {
      std::vector<uint8_t> raised(count, 9);
      RaiseToSixBitValues(packed.data(), raised, with);
      ASSERT_EQ(raised, values);
    }
  }
}

TEST(CostTest, ADifferenceErasesSmallSetsAndSearchesLargeOnes) {
  CommandRig rig;
  for (int i = 0; i < 300; ++i) {
    const std::string member = std::to_string(i);
    rig.Run({"ZADD", "all", member, member});
    rig.Run({"SADD", i < 10 ? "small" : i < 298 ? "large" : "rest", member});
  }
  EXPECT_EQ(rig("ZDIFF 4 all small missing large WITHSCORES"), R"(["298", "298", "299", "299"])");
  EXPECT_EQ(rig("ZDIFFSTORE target 4 all small large rest"), "0");
  EXPECT_EQ(rig("ZDIFF 2 all all"), "[]");
  EXPECT_EQ(rig("SDIFF large small large"), "[]");
  EXPECT_EQ(rig("SINTERCARD 3 large large large"), "288");
  EXPECT_EQ(rig("ZINTERSTORE twice 2 all all WEIGHTS 1 2"), "300");
  EXPECT_EQ(rig("ZSCORE twice 7"), "\"21\"");
}

TEST(CostTest, DenseRegistersAreTheSameInBulk) {
  Rng rng(1, "registers");
  const auto written = std::make_unique<Registers>();
  for (uint8_t& value : *written) value = static_cast<uint8_t>(rng.Below(64));
  std::string dense = ToDense(EmptyHll()).value_or("");
  SetDenseRegisters(dense, *written);
  for (uint32_t i = 0; i < kRegisters; ++i) ASSERT_EQ(DenseRegister(dense, i), (*written)[i]);
  const auto read = std::make_unique<Registers>();
  ASSERT_TRUE(MergeRegisters(dense, read.get()));
  EXPECT_EQ(*read, *written);
}

TEST(CostTest, GarbageDoesNotPileUpBetweenTurns) {
  for (const char* removal : {"PING", "UNLINK copy", "FLUSHDB ASYNC"}) {
    CommandRig r;
    for (int i = 0; i < 2000; ++i)
      r.Run({"SADD", "set", std::string(400, 'x') + std::to_string(i)});
    for (int i = 0; i < 30; ++i) {
      r("SELECT 0");
      r("COPY set copy DB 1 REPLACE");
      r("SELECT 1");
      r(removal);
    }
    EXPECT_LT(r.data.keys.slab().allocated_bytes(), size_t{8} << 20) << removal;
  }
}

TEST(CostTest, DeletingLargeKeysInARowStaysLazy) {
  CommandRig r;
  for (int i = 0; i < 2000; ++i) r.Run({"RPUSH", "a", std::string(4000, 'x')});
  r("COPY a b");
  r("UNLINK a b");
  EXPECT_EQ(r.data.keys.unfreed(), 2U);
}

TEST(CostTest, AListOfFewBlocksIsFreedAtOnce) {
  CommandRig r;
  for (int i = 0; i < 5000; ++i) r("RPUSH a element");
  r("UNLINK a");
  EXPECT_EQ(r.data.keys.slab().allocated_bytes(), 0U);
}

TEST(CostTest, AListIsRestoredInPartsOrNotAtAll) {
  CommandRig r;
  // The last part is full, or has one element.
  for (const int count : {2048, 2049, 4096, 5000}) {
    r("FLUSHALL SYNC");
    for (int i = 0; i < count; ++i) r.Run({"RPUSH", "a", std::to_string(i) + (i % 3 ? "" : "x")});
    std::string payload;
    AppendDumpPayload(*r.data.keys.Find({0}, r.data.keys.KeyOf("a")), &payload);
    r.Run({"RESTORE", "b", "0", payload});
    EXPECT_EQ(r("LRANGE b 0 -1"), r("LRANGE a 0 -1"));
    const size_t bytes = r.data.keys.slab().allocated_bytes();
    constexpr size_t kFooterBytes = 10;
    const std::string value = payload.substr(0, payload.size() - kFooterBytes);
    const std::string with_second_key = value + value[0] + "\x01k" + value.substr(1);
    for (std::string bad : {value.substr(0, value.size() - 1), with_second_key}) {
      AppendPayloadFooter(0, &bad);
      r.Run({"RESTORE", "c", "0", bad});
      EXPECT_EQ(r("EXISTS c"), "0");
      EXPECT_EQ(r.data.keys.slab().allocated_bytes(), bytes);
    }
  }
}

TEST(CostTest, TheLengthOfACommonSubsequenceIsThatOfThePlainRecurrence) {
  Rng rng(1, "lcs");
  CommandRig r;
  for (int round = 0; round < 200; ++round) {
    std::string texts[2];
    for (std::string& text : texts) {
      text.resize(rng.Below(80));
      for (char& byte : text) byte = "ab\xff"[rng.Below(3)];
    }
    const auto& [a, b] = texts;
    std::vector table(a.size() + 1, std::vector<int>(b.size() + 1));
    for (size_t i = 0; i < a.size(); ++i) {
      for (size_t j = 0; j < b.size(); ++j) {
        table[i + 1][j + 1] =
            a[i] == b[j] ? table[i][j] + 1 : std::max(table[i][j + 1], table[i + 1][j]);
      }
    }
    r.Run({"MSET", "a", a, "b", b});
    ASSERT_EQ(r("LCS a b LEN"), std::to_string(table.back().back()));
  }
}

TEST(CostTest, IntegersAreParsedAsByTheStandardLibrary) {
  Rng rng(1, "integers");
  for (int round = 0; round < 100'000; ++round) {
    std::string text(rng.Below(22), '0');
    for (char& byte : text) byte = "0123456789-+/: \xb1"[rng.Below(rng.Chance(1, 20) ? 16 : 10)];
    if (rng.Chance(1, 3)) text.insert(0, 1, '-');
    int64_t number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    ASSERT_EQ(ParseInteger(text),
              std::to_string(number) == text ? std::optional(number) : std::nullopt)
        << text;
  }
}

TEST(CostTest, AScanWithAHashTagEndsAfterItsSlot) {
  CommandRig r({.by_slot = true});
  for (int i = 0; i < 500; ++i) r("SET k" + std::to_string(i) + " 1");
  r("SET {user}a 1");
  EXPECT_EQ(r("SCAN 0 MATCH {user}*"), R"(["0", ["{user}a"]])");
  EXPECT_EQ(r("KEYS {user}?"), R"(["{user}a"])");
}

TEST(CostTest, AStoredSortOfAUnionIsTheSameWithEveryHashSeed) {
  const auto stored = [](uint64_t seed, int members) {
    CommandRig r({.by_slot = false, .seed = seed});
    for (int i = 0; i < members; ++i) r("SADD s m" + std::to_string(i));
    r("SUNIONSTORE u s s");
    r("SORT u BY w* ALPHA STORE l");
    return r("LRANGE l 0 -1");
  };
  for (const int members : {12, 300}) EXPECT_EQ(stored(1, members), stored(2, members));
}

TEST(CostTest, SortReadsAndOrdersOnlyThePage) {
  CommandRig r;
  r("RPUSH l 3 10 2 prefix-b prefix-a");
  EXPECT_EQ(r("SORT l BY nosort LIMIT 1 2"), R"(["10", "2"])");
  EXPECT_EQ(r("SORT l BY nosort DESC LIMIT 3 9"), R"(["10", "3"])");
  EXPECT_EQ(r("SORT l BY nosort DESC LIMIT 5 1"), "[]");
  EXPECT_EQ(r("SORT l ALPHA LIMIT 2 2"), R"(["3", "prefix-a"])");
}

}  // namespace
}  // namespace gossamer
