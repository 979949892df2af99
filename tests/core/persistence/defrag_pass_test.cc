#include "core/keyspace/defrag_pass.h"

#include <gtest/gtest.h>

#include <array>
#include <optional>
#include <string>

#include "core/keyspace/path_hash.h"
#include "core/keyspace/stream.h"
#include "core/persistence/snapshot.h"

namespace gossamer {
namespace {

class MoveEverything final : public HeapAdvisor {
 public:
  bool IsWorthMoving(const void* /*memory*/) override { return true; }
};

// Changes keys of all types at random. The number of a key decides its type.
class RandomWriter {
 public:
  explicit RandomWriter(bool by_slot) : keys_({.by_slot = by_slot, .databases = 2}) {}

  Keyspace& keys() { return keys_; }

  // Half of the writes go to a few keys, which become large.
  void Write() {
    const bool large = rng_.Below(2) == 0;
    const uint64_t number = large ? rng_.Below(kTypes) : kTypes + rng_.Below(3000);
    const std::string name = std::to_string(number);
    const Key key = keys_.KeyOf(name);
    const DatabaseId database{static_cast<uint32_t>(number % 2)};
    const auto type = static_cast<ValueType>(number % kTypes);
    const std::string text(rng_.Below(large ? 900 : 60), 'v');
    Entry* entry = keys_.Find(database, key);
    if (entry != nullptr && !large && rng_.Below(8) == 0) {
      keys_.Erase(database, key, entry);
    } else if (entry != nullptr && rng_.Below(4) == 0) {
      keys_.SetExpiry(database, key, entry, DrawExpiry());
    } else if (type == ValueType::kString) {
      keys_.Put(database, key, entry, std::string(rng_.Below(900), 's'), DrawExpiry());
    } else {
      if (entry == nullptr)
        entry = keys_.PutCollection(database, key, nullptr, type, New(type), {});
      keys_.Touch(database, entry);
      Add(type, text, CollectionOf(*entry));
      if (type == ValueType::kHash) keys_.Reschedule(database, *entry);
    }
  }

 private:
  static constexpr uint64_t kTypes = 7;

  Expiry DrawExpiry() {
    return rng_.Below(4) == 0 ? Expiry{static_cast<int64_t>(1 + rng_.Below(1000))} : Expiry{};
  }

  std::unique_ptr<Collection> New(ValueType type) const {
    if (type == ValueType::kList) return keys_.NewList();
    if (type == ValueType::kSet) return keys_.NewMembers();
    if (type == ValueType::kSortedSet) return keys_.NewSorted();
    if (type == ValueType::kPathHash) return keys_.NewPathHash();
    return type == ValueType::kHash ? keys_.NewFields() : keys_.NewStream({});
  }

  void Add(ValueType type, const std::string& text, Collection* value) {
    const std::string name = std::to_string(rng_.Below(3000));
    if (type == ValueType::kList) {
      static_cast<ElementList*>(value)->Insert(rng_.Below(value->size() + 1), text);
    } else if (type == ValueType::kSet) {
      static_cast<FieldTable*>(value)->Put(name, "");
    } else if (type == ValueType::kSortedSet) {
      static_cast<SortedTable*>(value)->PutScore(name, static_cast<double>(text.size()));
    } else if (type == ValueType::kHash) {
      static_cast<FieldTable*>(value)->Put(name, text, DrawExpiry());
    } else if (type == ValueType::kPathHash) {
      static_cast<PathHash*>(value)->Change(name.substr(0, 1 + rng_.Below(4)),
                                            [&](FieldTable& fields) { fields.Put(name, text); });
    } else {
      Stream& stream = static_cast<StreamValue*>(value)->stream();
      stream.entries.Erase({rng_.Below(2 * ++stream.last_id.ms), 0});
      stream.entries.Append(stream.last_id, std::array<std::string_view, 2>{name, text}, {10, 0});
      static_cast<StreamValue*>(value)->Recount();
    }
  }

  Keyspace keys_;
  Rng rng_{1};
};

// Returns the snapshots that were taken during random writes. With `counts` it defragments, too.
std::string SnapshotsUnderLoad(bool by_slot, DefragCounts* counts) {
  RandomWriter writer(by_slot);
  MoveEverything heap;
  std::optional<DefragPass> pass(&writer.keys());
  const auto work = [&] {
    writer.Write();
    if (counts != nullptr && !pass->Step(20, &heap, counts)) pass.emplace(&writer.keys());
  };
  std::string files;
  for (int round = 0; round < 4; ++round) {
    for (int i = 0; i < 10'000; ++i) work();
    Snapshot snapshot(&writer.keys(), {});
    for (; snapshot.Step(1); files += snapshot.Take()) work();
    files += snapshot.Take() + std::to_string(writer.keys().memory_bytes());
  }
  return files;
}

TEST(DefragPass, ChangesNoByteOfConcurrentSnapshots) {
  for (const bool by_slot : {false, true}) {
    DefragCounts counts;
    EXPECT_TRUE(SnapshotsUnderLoad(by_slot, &counts) == SnapshotsUnderLoad(by_slot, nullptr));
    EXPECT_GT(counts.key_hits, 1000U);
    EXPECT_GT(counts.hits, counts.key_hits);
  }
}

TEST(DefragPass, OnePassInShortStepsCompactsKeysAndElements) {
  Keyspace keys({.by_slot = false});
  auto* const set = static_cast<SortedTable*>(CollectionOf(*keys.PutCollection(
      {}, keys.KeyOf("set"), nullptr, ValueType::kSortedSet, keys.NewSorted(), {})));
  for (int i = 0; i < 50'000; ++i) {
    keys.Put({}, keys.KeyOf(std::to_string(i)), nullptr, std::string(50, 'v'), Expiry{1});
    set->PutScore(std::to_string(i), i);
  }
  for (int i = 0; i < 50'000; ++i) {
    if (i % 5 == 0) continue;
    const std::string name = std::to_string(i);
    keys.Erase({}, keys.KeyOf(name), keys.Find({}, keys.KeyOf(name)));
    set->EraseMember(name);
  }
  EXPECT_GT(keys.slab().fragmented_bytes(), 3 * keys.entry_bytes());
  DefragPass pass(&keys);
  for (DefragCounts counts; pass.Step(20, nullptr, &counts); counts = {}) {
    ASSERT_LT(counts.hits + counts.misses, 30U);
  }
  EXPECT_LT(keys.slab().fragmented_bytes(), keys.entry_bytes() / 50);
  keys.ScanExpiring({}, 0, 0, SIZE_MAX, [&](const Entry* entry) {
    EXPECT_EQ(keys.Find({}, keys.KeyOf(entry->key())), entry);
  });
  const auto& moved = static_cast<SortedTable&>(*CollectionOf(*keys.Find({}, keys.KeyOf("set"))));
  for (size_t i = 0; i < 10'000; ++i) ASSERT_EQ(moved.at(i).name.view(), std::to_string(5 * i));
}

}  // namespace
}  // namespace gossamer
