#include "core/keyspace/table_builder.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/keyspace/keyspace.h"
#include "core/keyspace/sorted_table.h"

namespace gossamer {
namespace {

TEST(TableBuilderTest, ASortedSetHasItsOrderAndSurvivesChanges) {
  Rng rng(1, "builder");
  for (const uint64_t size : {0, 1, 17, 128, 129, 300, 1300, 2600, 8000, 30'000}) {
    const Keyspace keys({.by_slot = false, .seed = size});
    auto table = keys.NewSorted();
    std::map<std::string, double> scores;
    TableBuilder builder(table.get(), 0, std::plus<>());
    for (uint64_t i = 0; i < size; ++i) {
      const std::string member = std::to_string(rng.Below(size));
      const double score = std::ldexp(static_cast<double>(rng.Between(-9, 9)),
                                      static_cast<int>(rng.Between(-40, 40)));
      builder.AddScore(member, score);
      scores[member] += score;
    }
    builder.Finish();
    EXPECT_EQ(table->packed(), scores.size() <= FieldTable::kMaxPacked);
    for (uint64_t i = 0; i < size; ++i) {
      const std::string member = std::to_string(size + i);
      table->PutScore(member, scores[member] = static_cast<double>(i % 7));
    }
    std::set<std::pair<double, std::string>> order;
    for (const auto& [member, score] : scores) order.emplace(score, member);
    ASSERT_EQ(table->size(), order.size());
    for (const auto& [score, member] : order) {
      ASSERT_EQ(table->at(0).name.view(), member);
      ASSERT_EQ(table->Score(member), score);
      ASSERT_TRUE(table->EraseMember(member));
    }
    table.reset();
    EXPECT_EQ(keys.slab().allocated_bytes(), 0U);
  }
}

TEST(TableBuilderTest, MembersFromAPartOfAScanAreAllFound) {
  const Keyspace keys({.by_slot = false});
  const auto all = keys.NewMembers();
  for (int i = 0; i < 100'000; ++i) all->Put("m" + std::to_string(i), "");
  std::vector<std::string_view> members;
  all->Scan(0, 6000,
            [&](FieldTable::Place place) { members.push_back(all->at(place).name.view()); });
  const auto part = keys.NewMembers();
  TableBuilder::Fill(members, {}, part.get());
  for (const std::string_view member : members) ASSERT_TRUE(part->Erase(member));
  EXPECT_EQ(part->size(), 0U);
}

TEST(TableBuilderTest, TheLaterOfTwoFieldsStaysWithItsExpiry) {
  const Keyspace keys({.by_slot = false});
  const std::vector<std::string_view> texts = {"a", "1", "b", "2", "a", "3"};
  for (const std::vector<Expiry>& expiries : {std::vector<Expiry>(), {{5}, {}, {9}}}) {
    const auto hash = keys.NewFields();
    TableBuilder::Fill(texts, expiries, hash.get());
    EXPECT_EQ(hash->size(), 2U);
    EXPECT_EQ(hash->Find("a").value_or(Field()).value.view(), "3");
    EXPECT_EQ(hash->CountOverAt({8}), 0U);
    EXPECT_EQ(hash->CountOverAt({9}), expiries.empty() ? 0U : 1U);
  }
}

TEST(TableBuilderTest, AHashIsUnpackedBeforeItsSizeHasToBeCounted) {
  const Keyspace keys({.by_slot = false, .packed_limits = {.hash_fields = 5000}});
  const auto hash = keys.NewFields();
  for (int i = 0; i < 2040; ++i)
    hash->Put(std::string(60, 'f') + std::to_string(i), std::string(64, 'v'));
  EXPECT_FALSE(hash->packed());
  EXPECT_FALSE(static_cast<const FieldTable&>(*hash->Copy()).packed());
}

TEST(TableBuilderTest, ARaisedLimitKeepsAHashPackedUpToTheCapacity) {
  const Keyspace keys({.by_slot = false, .packed_limits = {.hash_fields = 5000}});
  const auto hash = keys.NewFields();
  for (size_t i = 0; i <= FieldTable::kPackedCapacity; ++i) {
    ASSERT_TRUE(hash->packed());
    ASSERT_EQ(hash->most(), i);
    hash->Put(std::to_string(i), "value");
  }
  EXPECT_FALSE(hash->packed());
  EXPECT_EQ(hash->size(), FieldTable::kPackedCapacity + 1);
}

TEST(TableBuilderTest, ASmallHashIsFilledAsByPuttingEachField) {
  Rng rng(1, "small");
  const Keyspace keys({false, 1, 1});
  const auto listed = [](const FieldTable& table) {
    std::vector<std::pair<std::string, std::string>> fields;
    table.ForEach(
        [&](const Field& one) { fields.emplace_back(one.name.view(), one.value.view()); });
    return fields;
  };
  for (int round = 0; round < 3000; ++round) {
    std::vector<std::string> texts(2 + 2 * rng.Below(20));
    for (std::string& text : texts) {
      text.resize(rng.Below(rng.Chance(1, 4) ? 40 : 5));
      // The first three have the same low bits.
      for (char& byte : text) byte = "1q\xb1-07"[rng.Below(6)];
    }
    const auto filled = keys.NewFields();
    TableBuilder::Fill(std::vector<std::string_view>(texts.begin(), texts.end()), {}, filled.get());
    const auto put = keys.NewFields();
    for (size_t i = 0; i < texts.size(); i += 2) put->Put(texts[i], texts[i + 1]);
    auto expected = listed(*put);
    auto found = listed(*filled);
    // Duplicates do not keep their order.
    if (2 * expected.size() != texts.size()) {
      std::ranges::sort(expected);
      std::ranges::sort(found);
    }
    ASSERT_EQ(found, expected);
  }
}

}  // namespace
}  // namespace gossamer
