#include "core/keyspace/index.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>

#include "core/base/hash.h"
#include "core/keyspace/slab.h"

namespace gossamer {
namespace {

constexpr uint64_t kSeed = 7;

// An index with the memory of its entries.
class Keys {
 public:
  ~Keys() {
    while (index_.size() > 0) Erase(std::string(AnyKey()));
  }

  void Insert(const std::string& key) {
    void* memory = slab_.Allocate(Entry::BytesFor(key.size(), 0, false));
    index_.Insert(Entry::Make(memory, key, 0, {}), Hash(key), kSeed);
  }
  void Erase(const std::string& key) {
    Entry* entry = Find(key);
    index_.Erase(entry, Hash(key));
    slab_.Free(entry, entry->bytes());
  }
  Entry* Find(const std::string& key) const { return index_.Find(key, Hash(key)); }
  const Index& index() const { return index_; }

 private:
  static uint64_t Hash(const std::string& key) { return HashText(key, kSeed); }
  std::string_view AnyKey() {
    Rng rng(1);
    return index_.Random(&rng)->key();
  }

  Slab slab_;
  Index index_;
};

std::string KeyName(uint64_t number) { return "key:" + std::to_string(number); }

TEST(Index, FindsWhatIsThereWhileItGrowsAndShrinks) {
  Keys keys;
  std::set<std::string> model;
  Rng rng(3);
  for (const uint64_t most : {40000, 300, 9000, 0}) {
    for (int step = 0; step < 60000; ++step) {
      const std::string key = KeyName(rng.Below(60000));
      const bool known = model.contains(key);
      ASSERT_EQ(keys.Find(key) != nullptr, known);
      if (known && model.size() > most) {
        keys.Erase(key);
        model.erase(key);
      } else if (!known && model.size() < most) {
        keys.Insert(key);
        model.insert(key);
      }
    }
    ASSERT_EQ(keys.index().size(), model.size());
    for (const std::string& key : model) ASSERT_EQ(keys.Find(key)->key(), key);
  }
}

// What stays is met by every scan, whatever comes and goes meanwhile.
TEST(Index, ScanMeetsEveryEntryThatStays) {
  for (const size_t least : {1, 10, 1000}) {
    Keys keys;
    for (uint64_t i = 0; i < 5000; ++i) keys.Insert(KeyName(i));
    std::map<std::string, int> met;
    uint64_t position = 0;
    uint64_t added = 5000;
    uint64_t removed = 1000;
    do {
      position = keys.index().Scan(position, least,
                                   [&met](Entry* entry) { ++met[std::string(entry->key())]; });
      // First it grows, so that blocks are split, then it shrinks, so that they are merged.
      for (int i = 0; i < 60 && added < 20000; ++i) keys.Insert(KeyName(added++));
      for (int i = 0; i < 200 && added == 20000 && removed < 20000; ++i)
        keys.Erase(KeyName(removed++));
    } while (position != 0);
    for (uint64_t i = 0; i < 1000; ++i) ASSERT_GE(met[KeyName(i)], 1) << i;
  }
}

TEST(Index, AScanOfAnUnchangedIndexVisitsEachEntryOnceInSmallSteps) {
  Keys keys;
  for (uint64_t i = 0; i < 30000; ++i) keys.Insert(KeyName(i));
  std::set<std::string> met;
  size_t most = 0;
  uint64_t position = 0;
  do {
    const size_t before = met.size();
    position = keys.index().Scan(position, 10, [&met](Entry* entry) {
      EXPECT_TRUE(met.insert(std::string(entry->key())).second);
    });
    most = std::max(most, met.size() - before);
    // The cursor of SCAN uses these bits for the slot.
    EXPECT_EQ(position & 0x3fff, 0u);
  } while (position != 0);
  EXPECT_EQ(met.size(), 30000u);
  EXPECT_LT(most, 15u);
}

TEST(Index, RandomEntriesAreUniform) {
  Keys keys;
  // Some blocks are split and some are not.
  constexpr uint64_t kCount = 2000;
  for (uint64_t i = 0; i < kCount; ++i) keys.Insert(KeyName(i));
  std::map<std::string, int> drawn;
  Rng rng(5);
  for (uint64_t i = 0; i < 100 * kCount; ++i) {
    ++drawn[std::string(keys.index().Random(&rng)->key())];
  }
  EXPECT_EQ(drawn.size(), kCount);
  for (const auto& [key, count] : drawn) {
    EXPECT_GT(count, 50) << key;
    EXPECT_LT(count, 160) << key;
  }
}

// Hashes from a narrow range make long runs, which reach the ends of a block.
TEST(Index, KeepsCollidingEntriesInOrder) {
  constexpr auto kHash = [](std::string_view key, uint64_t first) -> uint64_t {
    return first + (std::stoull(std::string(key)) / 3 << 53);
  };
  Rng rng(9);
  for (const uint64_t first : {uint64_t{0}, uint64_t{1} << 63, ~uint64_t{0} << 59}) {
    Index index;
    std::map<std::string, std::array<uint64_t, 2>> model;
    for (int step = 0; step < 3000; ++step) {
      const std::string key = std::to_string(rng.Below(400));
      const Entry* const entry = index.Find(key, kHash(key, first));
      ASSERT_EQ(entry != nullptr, model.contains(key));
      if (entry == nullptr) {
        index.Insert(Entry::Make(&model[key], key, 0, {}), kHash(key, first), first, kHash);
      } else {
        index.Erase(entry, kHash(key, first));
        model.erase(key);
      }
      std::vector<uint64_t> hashes;
      index.Scan(0, SIZE_MAX, [&](Entry* one) { hashes.push_back(kHash(one->key(), first)); });
      ASSERT_EQ(hashes.size(), model.size());
      ASSERT_TRUE(std::ranges::is_sorted(hashes));
    }
  }
}

// These are the first entries in a scan of 16 million, or the last ones.
TEST(Index, TakesEntriesInTheOrderOfAScan) {
  constexpr uint64_t kEntries = 100'000;
  constexpr auto kHash = [](std::string_view key, uint64_t inverted) -> uint64_t {
    return (std::stoull(std::string(key)) << 40) ^ inverted;
  };
  for (const uint64_t inverted : {uint64_t{0}, ~uint64_t{0}}) {
    Index index;
    std::vector<std::array<uint64_t, 2>> memory(kEntries);
    for (uint64_t i = 0; i < kEntries; ++i) {
      const std::string key = std::to_string(i);
      index.Insert(Entry::Make(&memory[i], key, 0, {}), kHash(key, inverted), inverted, kHash);
    }
    for (uint64_t i = kEntries; i-- > 0;) {
      const std::string key = std::to_string(i);
      const Entry* const entry = index.Find(key, kHash(key, inverted));
      ASSERT_NE(entry, nullptr) << key;
      index.Erase(entry, kHash(key, inverted));
    }
    EXPECT_LT(index.memory_bytes(), 100U);
  }
}

// Half of the hashes are so close that their entries form a long run, with others and gaps behind.
TEST(Index, FindsThePlaceOfAnEntryInALongRun) {
  constexpr auto kHash = [](std::string_view key, uint64_t seed) -> uint64_t {
    const uint64_t hash = HashText(key, seed);
    return hash % 2 == 0 ? hash : hash >> 6;
  };
  Index index;
  std::vector<std::array<uint64_t, 2>> memory(700);
  for (size_t i = 0; i < memory.size(); ++i) {
    const std::string key = std::to_string(i);
    ASSERT_EQ(index.Find(key, kHash(key, kSeed)), nullptr);
    index.Insert(Entry::Make(&memory[i], key, 0, {}), kHash(key, kSeed), kSeed, kHash);
  }
  std::vector<uint64_t> tags;
  index.Scan(0, SIZE_MAX, [&](const Entry* entry) {
    EXPECT_EQ(index.Find(entry->key(), kHash(entry->key(), kSeed)), entry);
    tags.push_back(kHash(entry->key(), kSeed) >> 48);
  });
  EXPECT_EQ(tags.size(), memory.size());
  EXPECT_TRUE(std::ranges::is_sorted(tags));
}

}  // namespace
}  // namespace gossamer
