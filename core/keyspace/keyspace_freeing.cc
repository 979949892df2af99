// The part of Keyspace that clears keys in bulk and frees memory, at once or in steps.
#include <algorithm>
#include <utility>

#include "core/keyspace/frozen_values.h"
#include "core/keyspace/keyspace.h"

namespace gossamer {
namespace {

// Freeing so many keys or elements takes less than 100 µs.
constexpr size_t kFreedAtOnce = 1000;

void Dispose(std::unique_ptr<Collection> collection, CollectionHome* home) {
  constexpr size_t kMaxBytesAtOnce = size_t{1} << 20;
  if (collection->size() > kFreedAtOnce || collection->memory_bytes() > kMaxBytesAtOnce) {
    home->unfreed.push_back({std::move(collection), 0});
  }
}

}  // namespace

// ---- Single keys ----

void Keyspace::Free(Database* database, Entry* entry) {
  if (entry->type() == ValueType::kHash) Schedule(database, *entry, {});
  FreeUnscheduled(entry);
}

void Keyspace::FreeUnscheduled(Entry* entry) {
  CollectionHome* const home = home_.get();
  if (entry->type() == ValueType::kString) {
    PinString(*entry);
    return home->slab.Free(entry, entry->bytes());
  }
  Collection* const collection = CollectionOf(*entry);
  if (entry->type() == ValueType::kHash &&
      static_cast<FieldTable*>(collection)->scheduled().exists()) {
    home->slab.Uncount(ScheduleBytes(*entry));
  }
  home->slab.Free(entry, entry->bytes());
  const auto dispose = [home](Collection* gone) {
    Dispose(std::unique_ptr<Collection>(gone), home);
  };
  if (!home->frozen.contains(collection)) return dispose(collection);
  const std::shared_ptr<Collection> owner(collection, dispose);
  home->ForEachView<FrozenValue>(collection, [&owner](FrozenValue* view) { view->Keep(owner); });
}

void Keyspace::PinString(const Entry& string) {
  home_->ForEachView<FrozenValue>(&string, [&](FrozenValue* view) { view->Keep(Share(string)); });
}

void Keyspace::AbandonViews() {
  while (!home_->frozen.empty()) home_->frozen.begin()->second->Abandon();
}

// ---- Databases and slots ----

void Keyspace::ClearIndex(Database* database, Slot slot, Freeing freeing) {
  if (database->slots[slot].size() == 0) return;
  Index index = database->slots.Take(slot);
  indexed_ -= index.size();
  if (database->expiring.size() != 0) indexed_ -= database->expiring.Take(slot).size();
  if (!database->field_schedule.empty()) {
    index.Scan(0, SIZE_MAX, [&](Entry* entry) {
      if (entry->type() == ValueType::kHash) Schedule(database, *entry, {});
    });
  }
  if (barrier_ != nullptr || freeing == Freeing::kLazy) {
    (barrier_ != nullptr ? detached_ : garbage_).push_back({database->id_at_cut, std::move(index)});
  } else {
    index.Scan(0, SIZE_MAX, [this](Entry* entry) { FreeUnscheduled(entry); });
  }
}

void Keyspace::Clear(DatabaseId database, Freeing freeing) {
  TellOfChanges({database});
  Database& db = at(database);
  if (db.slots.size() <= kFreedAtOnce) freeing = Freeing::kNow;
  FieldSchedule schedule = std::exchange(db.field_schedule, {});
  if (freeing == Freeing::kLazy && !schedule.empty()) {
    garbage_.push_back({.id_at_cut = {}, .index = {}, .field_schedule = std::move(schedule)});
  }
  for (uint32_t slot = 0; db.slots.size() != 0; ++slot) {
    ClearIndex(&db, static_cast<Slot>(slot), freeing);
  }
}

void Keyspace::ClearSlot(Slot slot) {
  SlotSet slots;
  slots.set(slot);
  ClearSlots(slots, Freeing::kNow);
}

void Keyspace::ClearSlots(const SlotSet& slots, Freeing freeing) {
  TellOfChanges({.slots = &slots});
  for (Database& db : databases_) slots.ForEach([&](Slot slot) { ClearIndex(&db, slot, freeing); });
}

// ---- Steps ----

bool Keyspace::SaveDetached() {
  if (detached_.empty()) return false;
  Detached& last = detached_.back();
  last.position = last.index.Scan(last.position, 1, [&](Entry* entry) {
    ShowBarrierAs(last.id_at_cut, entry);
    FreeUnscheduled(entry);
  });
  if (last.position == 0) detached_.pop_back();
  return true;
}

bool Keyspace::FreeSome(size_t elements) {
  if (std::vector<CollectionHome::Unfreed>& unfreed = home_->unfreed; !unfreed.empty()) {
    auto& [collection, position] = unfreed.back();
    if (!collection->FreeSome(&position, elements)) unfreed.pop_back();
    return this->unfreed() != 0;
  }
  for (size_t freed = 0; freed < elements && !garbage_.empty();) {
    Detached& last = garbage_.back();
    if (!last.field_schedule.empty()) {
      last.field_schedule.erase(last.field_schedule.begin());
      ++freed;
      continue;
    }
    // A key may have up to kFreedAtOnce elements that are freed with it.
    constexpr size_t kKeysPerScan = 8;
    last.position = last.index.Scan(last.position, kKeysPerScan, [&](Entry* entry) {
      const bool string = entry->type() == ValueType::kString;
      freed += 1 + (string ? 0 : std::min(CollectionOf(*entry)->size(), kFreedAtOnce));
      FreeUnscheduled(entry);
    });
    if (last.position == 0) garbage_.pop_back();
  }
  return unfreed() != 0;
}

void Keyspace::FreeDownTo(size_t count) {
  while (unfreed() > count) FreeSome(kFreedAtOnce);
}

}  // namespace gossamer
