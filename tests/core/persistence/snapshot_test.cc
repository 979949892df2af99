#include "core/persistence/snapshot.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <utility>

#include "core/base/rng.h"
#include "core/persistence/rdb_reader.h"

namespace gossamer {
namespace {

// By database and key.
using Model = std::map<std::pair<uint32_t, std::string>, std::string>;
constexpr uint32_t kDatabases = 3;

struct Loaded final : RdbSink {
  void OnAux(std::string_view /*name*/, std::string_view /*value*/) override {}
  absl::Status OnString(DatabaseId database, std::string_view key, std::string_view value,
                        const RdbKeyFacts& /*facts*/) override {
    EXPECT_TRUE(keys.try_emplace({database.value, std::string(key)}, value).second) << key;
    return absl::OkStatus();
  }
  absl::Status OnElements(DatabaseId /*database*/, std::string_view key, ValueType /*type*/,
                          std::span<const std::string_view> /*elements*/,
                          const RdbKeyFacts& /*facts*/) override {
    ADD_FAILURE() << key;
    return absl::OkStatus();
  }
  Model keys;
};

void Change(Rng* rng, Keyspace* keys, Model* model) {
  const DatabaseId database{static_cast<uint32_t>(rng->Below(kDatabases))};
  // Few slots have keys, so that clearing one matters.
  const std::string tag = "{" + std::to_string(rng->Below(8)) + "}";
  const std::string name = tag + std::to_string(rng->Below(500));
  const Key key = keys->KeyOf(name);
  Entry* entry = keys->Find(database, key);
  if (entry != nullptr && rng->Chance(1, 3)) {
    keys->Erase(database, key, entry);
    model->erase({database.value, name});
  } else {
    const std::string value = std::to_string(rng->Next64());
    keys->Put(database, key, entry, value, {});
    (*model)[{database.value, name}] = value;
  }
}

void ChangeInBulk(Rng* rng, Keyspace* keys, Model* model) {
  const auto a = static_cast<uint32_t>(rng->Below(kDatabases));
  const auto b = static_cast<uint32_t>(rng->Below(kDatabases));
  const Slot slot = keys->KeyOf(std::to_string(rng->Below(8))).slot;
  switch (rng->Below(3)) {
    case 0:
      keys->Clear({a});
      std::erase_if(*model, [&](const auto& one) { return one.first.first == a; });
      break;
    case 1:
      keys->ClearSlot(slot);
      std::erase_if(*model,
                    [&](const auto& one) { return keys->KeyOf(one.first.second).slot == slot; });
      break;
    default:
      keys->Swap({a}, {b});
      for (auto& [place, value] : std::exchange(*model, {})) {
        const uint32_t database = place.first == a ? b : place.first == b ? a : place.first;
        (*model)[{database, place.second}] = value;
      }
  }
}

TEST(Snapshot, CapturesTheDataAsOfItsStart) {
  for (const bool by_slot : {false, true}) {
    Keyspace keys({by_slot, kDatabases, 1});
    Model model;
    Rng rng(6);
    for (int round = 0; round < 15; ++round) {
      for (int i = 0; i < 5000; ++i) Change(&rng, &keys, &model);
      const Model at_cut = model;
      Snapshot snapshot(&keys, {});
      Loaded found;
      RdbReader reader(&found);
      bool more = true;
      // Every third one is abandoned on the way.
      for (int step = 0; more && (round % 3 != 0 || step < 10); ++step) {
        for (int i = 0; i < 50; ++i) Change(&rng, &keys, &model);
        if (rng.Chance(1, 8)) ChangeInBulk(&rng, &keys, &model);
        more = snapshot.Step(100);
        ASSERT_TRUE(reader.Feed(snapshot.Take()).ok());
      }
      ASSERT_EQ(keys.size(), model.size());
      if (more) continue;
      EXPECT_TRUE(reader.done());
      ASSERT_EQ(found.keys, at_cut);
    }
    for (uint32_t i = 0; i < kDatabases; ++i) keys.Clear({i});
    keys.FreeDownTo(0);
    EXPECT_EQ(keys.memory_bytes(), 0U);
  }
}

TEST(Snapshot, AStepOverLargeValuesEndsEarly) {
  constexpr size_t kValueBytes = 300'000;
  Keyspace keys({false, 2, 1});
  for (uint32_t i = 0; i < 40; ++i) {
    const std::string name = std::to_string(i);
    keys.Put({i % 2}, keys.KeyOf(name), nullptr, std::string(kValueBytes, 'v'), {});
  }
  Snapshot::Options options;
  options.format.compress = false;
  Snapshot snapshot(&keys, options);
  keys.Clear({1});
  for (bool more = true; more;) {
    more = snapshot.Step(1000);
    EXPECT_LT(snapshot.Take().size(), 5 * kValueBytes);
  }
  EXPECT_EQ(snapshot.saved(), 40U);
}

TEST(Snapshot, ADrainGetsALargeValueInPieces) {
  Keyspace keys({false, 1, 1});
  std::string value;
  value.resize(20'000'000, 'v');
  keys.Put({0}, keys.KeyOf("large"), nullptr, value, {});
  Loaded found;
  RdbReader reader(&found);
  Snapshot::Options options;
  options.drain = [&reader](const std::string& piece) {
    EXPECT_LT(piece.size(), 2'200'000U);
    EXPECT_TRUE(reader.Feed(piece).ok());
  };
  Snapshot snapshot(&keys, options);
  while (snapshot.Step(1)) {
  }
  options.drain(snapshot.Take());
  EXPECT_TRUE(reader.done());
  EXPECT_TRUE(found.keys.begin()->second == value);
}

}  // namespace
}  // namespace gossamer
