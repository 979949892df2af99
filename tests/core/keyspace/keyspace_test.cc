#include "core/keyspace/keyspace.h"

#include <gtest/gtest.h>

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace gossamer {
namespace {

constexpr DatabaseId kFirst{0};
constexpr DatabaseId kSecond{1};

std::string Name(uint64_t number) { return "k" + std::to_string(number); }

// What a key should be.
struct Wanted {
  std::string value;
  Expiry expiry;
  friend bool operator==(const Wanted&, const Wanted&) = default;
};
using Model = std::map<std::string, Wanted>;

Model Read(const Keyspace& keys, DatabaseId database) {
  Model found;
  KeyPosition position;
  do {
    position = keys.Scan(database, position, 100, [&found](Entry* entry) {
      found[std::string(entry->key())] = {std::string(entry->value()), entry->expiry()};
    });
  } while (!(position == KeyPosition{}));
  return found;
}

// One random change of the keyspace and of the model.
void Change(Rng* rng, Keyspace* keys, Model* model) {
  const std::string name = Name(rng->Below(3000));
  const Key key = keys->KeyOf(name);
  Entry* entry = keys->Find(kFirst, key);
  const auto known = model->find(name);
  ASSERT_EQ(entry != nullptr, known != model->end());
  const Expiry expiry = rng->Chance(1, 3) ? Expiry{rng->Between(-5, 1000)} : Expiry{};
  const size_t length = rng->Chance(1, 50) ? 70000 : rng->Below(600);
  switch (rng->Below(4)) {
    case 0: {
      const std::string value(length, static_cast<char>('a' + rng->Below(26)));
      keys->Put(kFirst, key, entry, value, expiry);
      (*model)[name] = {value, expiry};
      break;
    }
    case 1:
      if (entry == nullptr) break;
      keys->Resize(kFirst, key, entry, length);
      known->second.value.resize(length);
      break;
    case 2:
      if (entry == nullptr) break;
      keys->SetExpiry(kFirst, key, entry, expiry);
      known->second.expiry = expiry;
      break;
    default:
      if (entry == nullptr) break;
      keys->Erase(kFirst, key, entry);
      model->erase(name);
  }
}

TEST(Keyspace, MatchesAModelUnderRandomChanges) {
  for (const bool by_slot : {false, true}) {
    Keyspace keys({by_slot, 2, 11});
    Model model;
    Rng rng(2);
    for (int step = 0; step < 40000; ++step) Change(&rng, &keys, &model);
    EXPECT_EQ(Read(keys, kFirst), model);
    EXPECT_EQ(keys.size(kFirst), model.size());
    uint64_t expiring = 0;
    for (const auto& [name, wanted] : model) expiring += wanted.expiry.exists() ? 1 : 0;
    EXPECT_EQ(keys.expiring(kFirst), expiring);
    for (uint32_t slot = 0; slot < keys.slots(); ++slot) {
      keys.ScanExpiring(kFirst, static_cast<Slot>(slot), 0, SIZE_MAX, [&](Entry* entry) {
        EXPECT_TRUE(entry->expires() && keys.Find(kFirst, keys.KeyOf(entry->key())) == entry);
      });
    }
    keys.Swap(kFirst, kSecond);
    EXPECT_EQ(Read(keys, kSecond), model);
    EXPECT_EQ(keys.size(kFirst), 0u);
    keys.Clear(kSecond);
    EXPECT_EQ(keys.size(), 0u);
    EXPECT_EQ(keys.memory_bytes(), 0u);
  }
}

// Keeps what it sees, once.
struct Copy final : Keyspace::Barrier {
  void Save(DatabaseId database, const Entry& entry) override {
    EXPECT_EQ(database, kFirst);
    EXPECT_TRUE(seen.try_emplace(std::string(entry.key()),
                                 Wanted{std::string(entry.value()), entry.expiry()})
                    .second);
  }
  Model seen;
};

TEST(Keyspace, ABarrierSeesTheDataOfItsCut) {
  Keyspace keys({true, 1, 5});
  Model model;
  Rng rng(4);
  for (int round = 0; round < 30; ++round) {
    for (int step = 0; step < 1000; ++step) Change(&rng, &keys, &model);
    const Model at_cut = model;
    Copy copy;
    keys.Cut(&copy);
    KeyPosition position;
    do {
      for (int step = 0; step < 20; ++step) Change(&rng, &keys, &model);
      std::vector<Entry*> entries;
      position = keys.Scan(kFirst, position, 50, [&](Entry* entry) { entries.push_back(entry); });
      for (Entry* entry : entries) keys.Touch(kFirst, entry);
    } while (!(position == KeyPosition{}));
    keys.EndCut();
    ASSERT_EQ(copy.seen, at_cut);
  }
}

TEST(Keyspace, ACutSeesAllKeysAfterAnyNumberOfAbandonedOnes) {
  for (const uint32_t abandoned : {1U, Entry::kGenerations - 1, 2 * Entry::kGenerations - 1}) {
    Keyspace keys({false, 1, 5});
    Entry* const entry = keys.Put(kFirst, keys.KeyOf("k"), nullptr, "v", {});
    Copy copy;
    for (uint32_t i = 0; i < abandoned; ++i) {
      keys.Cut(&copy);
      keys.AbandonCut();
    }
    keys.Cut(&copy);
    keys.ShowBarrier(kFirst, entry);
    EXPECT_EQ(copy.seen.size(), 1U) << abandoned;
  }
}

TEST(Keyspace, CountsAndClearsSlots) {
  Keyspace keys({true, 2, 5});
  for (int i = 0; i < 100; ++i) {
    const std::string name = "{a}" + std::to_string(i);
    keys.Put(kFirst, keys.KeyOf(name), nullptr, "x", Expiry{i % 2 == 0 ? 5 : Expiry::kNone});
  }
  const Key other = keys.KeyOf("b");
  keys.Put(kFirst, other, nullptr, "y", {});
  const Slot slot = keys.KeyOf("a").slot;
  EXPECT_EQ(keys.size_of_slot(kFirst, slot), 100u);
  EXPECT_EQ(keys.expiring_in_slot(kFirst, slot), 50u);
  keys.ClearSlot(slot);
  EXPECT_EQ(keys.size_of_slot(kFirst, slot), 0u);
  EXPECT_EQ(keys.expiring(kFirst), 0u);
  EXPECT_EQ(keys.size(kFirst), 1u);
  EXPECT_NE(keys.Find(kFirst, other), nullptr);
}

TEST(Keyspace, DrawsEveryKey) {
  Keyspace keys({true, 1, 5});
  Rng rng(1);
  EXPECT_EQ(keys.Random(kFirst, &rng), nullptr);
  EXPECT_EQ(keys.Random(kFirst, &rng), nullptr);
  for (int i = 0; i < 5; ++i) {
    const std::string name = Name(static_cast<uint64_t>(i));
    keys.Put(kFirst, keys.KeyOf(name), nullptr, "", {});
  }
  std::map<std::string, int> drawn;
  for (int i = 0; i < 1000; ++i) ++drawn[std::string(keys.Random(kFirst, &rng)->key())];
  EXPECT_EQ(drawn.size(), 5u);
  for (const auto& [key, count] : drawn) EXPECT_GT(count, 130);
  EXPECT_NE(keys.Random(kFirst, &rng), nullptr);
}

TEST(Keyspace, ChosenKeysDoNotCollide) {
  // With these two numbers in it, HashText of a key depends neither on the seed nor on the rest.
  std::array<uint64_t, 4> parts = {0, 0x8ebc6af09c88c6e3u, 0, 0x589965cc75374cc3u};
  std::set<uint64_t> hashes;
  for (const uint64_t seed : {1, 2}) {
    const Keyspace keys({false, 1, seed});
    for (parts[0] = 0; parts[0] < 100; ++parts[0]) {
      hashes.insert(keys.KeyOf({reinterpret_cast<const char*>(parts.data()), sizeof(parts)}).hash);
    }
  }
  EXPECT_EQ(hashes.size(), 200U);
}

TEST(KeyspaceTest, FindsTheNextSlotWithKeys) {
  Keyspace keys({.by_slot = true});
  EXPECT_EQ(keys.NextUsedSlot(kFirst, 0), kSlots);
  EXPECT_EQ(keys.NextExpiringSlot(kFirst, 0), kSlots);
  const auto put = [&keys](Slot slot, Expiry expiry) {
    Key key = keys.KeyOf("k");
    key.slot = slot;
    keys.Put(kFirst, key, nullptr, "v", expiry);
  };
  put(127, {});
  put(128, Expiry{1000});
  put(kSlots - 1, {});
  EXPECT_EQ(keys.NextUsedSlot(kFirst, 0), 127U);
  EXPECT_EQ(keys.NextUsedSlot(kFirst, 128), 128U);
  EXPECT_EQ(keys.NextUsedSlot(kFirst, 129), kSlots - 1);
  EXPECT_EQ(keys.NextUsedSlot(kFirst, kSlots), kSlots);
  EXPECT_EQ(keys.NextExpiringSlot(kFirst, 0), 128U);
  EXPECT_EQ(keys.NextExpiringSlot(kFirst, 129), kSlots);
  // The first of these has no expiries, and the second has never had a key.
  keys.ClearSlot(kSlots - 1);
  keys.ClearSlot(5000);
  EXPECT_EQ(keys.NextUsedSlot(kFirst, 129), kSlots);
  EXPECT_EQ(keys.size_of_slot(kFirst, 5000), 0U);
  EXPECT_EQ(keys.size(), 2U);
}

}  // namespace
}  // namespace gossamer
