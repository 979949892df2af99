// The part of Keyspace that clears keys in bulk and frees memory, at once or in steps.
#include <algorithm>
#include <utility>

#include "core/keyspace/frozen_values.h"
#include "core/keyspace/keyspace.h"

namespace gossamer {
namespace {

// Freeing so many keys or allocations takes less than 100 µs.
constexpr size_t kFreedAtOnce = 1000;

bool IsScheduled(const Entry& entry) {
  return MayHaveExpiringFields(entry.type()) &&
         static_cast<const FieldTable*>(CollectionOf(entry))->scheduled().exists();
}

bool IsFreedLater(const Collection& collection) {
  constexpr size_t kMaxBytesAtOnce = size_t{1} << 20;
  return collection.allocations() > kFreedAtOnce || collection.memory_bytes() > kMaxBytesAtOnce;
}

void Dispose(std::unique_ptr<Collection> collection, CollectionHome* home) {
  if (IsFreedLater(*collection)) home->unfreed.push_back({std::move(collection), 0});
}

}  // namespace

// ---- Single keys ----

size_t Keyspace::BytesOfKey(const Entry& entry) {
  const size_t bytes = Slab::RoomFor(entry.bytes());
  if (entry.type() == ValueType::kString) return bytes;
  return bytes + CollectionOf(entry)->slab_bytes() +
         (IsScheduled(entry) ? ScheduleBytes(entry) : 0);
}

// Deleting is cheap however much is deleted. But whoever has allocated new memory while garbage
// waits frees as much of it, so that it cannot pile up under load, in a script or while loading.
void Keyspace::LimitGarbage() {
  constexpr size_t kMaxGrowthBytes = size_t{4} << 20;
  const auto waits = [this] { return !home_->unfreed.empty() || !garbage_.empty(); };
  size_t& base_bytes = home_->bytes_at_first_garbage;
  while (waits() && home_->slab.allocated_bytes() > base_bytes + kMaxGrowthBytes)
    FreeSome(kFreedAtOnce);
  if (!waits()) base_bytes = home_->slab.allocated_bytes();
}

void Keyspace::Free(Database* database, Entry* entry) {
  if (entry->type() != ValueType::kString && IsFreedLater(*CollectionOf(*entry))) LimitGarbage();
  Forget(database, *entry);
  FreeUnscheduled(entry);
}

void Keyspace::FreeUnscheduled(Entry* entry) {
  CollectionHome* const home = home_.get();
  if (entry->retained()) home->retained_bytes -= BytesOfKey(*entry);
  if (entry->type() == ValueType::kString) {
    PinString(*entry);
    return home->slab.Free(entry, entry->bytes());
  }
  Collection* const collection = CollectionOf(*entry);
  if (IsScheduled(*entry)) home->slab.Uncount(ScheduleBytes(*entry));
  home->slab.Free(entry, entry->bytes());
  Release(std::unique_ptr<Collection>(collection));
}

void Keyspace::Discard(std::unique_ptr<Collection> part) {
  if (IsFreedLater(*part)) LimitGarbage();
  Release(std::move(part));
}

void Keyspace::Release(std::unique_ptr<Collection> collection) {
  CollectionHome* const home = home_.get();
  if (!home->frozen.contains(collection.get())) return Dispose(std::move(collection), home);
  home->retained_bytes += collection->slab_bytes();
  const std::shared_ptr<Collection> owner(collection.release(), [home](Collection* gone) {
    home->retained_bytes -= gone->slab_bytes();
    Dispose(std::unique_ptr<Collection>(gone), home);
  });
  home->ForEachView<FrozenValue>(owner.get(), [&owner](FrozenValue* view) { view->Keep(owner); });
}

void Keyspace::PinString(const Entry& string) {
  home_->ForEachView<FrozenValue>(
      &string, [&](FrozenValue* view) { view->Keep(Share(string), string.bytes()); });
}

void Keyspace::AbandonViews() {
  while (!home_->frozen.empty()) home_->frozen.begin()->second->Abandon();
}

// ---- Databases and slots ----

void Keyspace::ClearIndex(Database* database, Slot slot, Freeing freeing) {
  if (database->slots[slot].size() == 0) return;
  Index index = database->slots.Take(slot);
  const size_t keys = index.size();
  indexed_ -= keys;
  if (database->expiring.size() != 0) indexed_ -= database->expiring.Take(slot).size();
  // The count is 0 while the whole database is cleared, so that its keys need not be visited.
  if (!database->field_schedule.empty() || database->path_hashes != 0) {
    index.Scan(0, SIZE_MAX, [&](Entry* entry) { Forget(database, *entry); });
  }
  if (barrier_ != nullptr || freeing == Freeing::kLazy) {
    (barrier_ != nullptr ? detached_ : garbage_).push_back({database->id_at_cut, std::move(index)});
    if (freeing == Freeing::kNow) MeasureDetached(keys);
  } else {
    index.Scan(0, SIZE_MAX, [this](Entry* entry) { FreeUnscheduled(entry); });
  }
}

void Keyspace::Clear(DatabaseId database, Freeing freeing) {
  LimitGarbage();
  TellOfChanges({database});
  Database& db = at(database);
  if (db.slots.size() <= kFreedAtOnce) freeing = Freeing::kNow;
  db.path_hashes = db.expiring_sets = 0;
  FieldSchedule schedule = std::exchange(db.field_schedule, {});
  if (freeing == Freeing::kLazy && !schedule.empty()) {
    garbage_.push_back({.id_at_cut = {}, .index = {}, .field_schedule = std::move(schedule)});
  }
  for (uint32_t slot = 0; db.slots.size() != 0; ++slot) {
    slot = db.slots.NextUsedSlot(slot);
    ClearIndex(&db, static_cast<Slot>(slot), freeing);
  }
}

void Keyspace::ClearSlot(Slot slot) {
  SlotSet slots;
  slots.set(slot);
  ClearSlots(slots, Freeing::kNow);
}

void Keyspace::ClearSlots(const SlotSet& slots, Freeing freeing) {
  LimitGarbage();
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
  measured_slots_ = std::min(measured_slots_, detached_.size());
  return true;
}

void Keyspace::MeasureDetached(size_t entries) {
  for (size_t done = 0; done < entries && measured_slots_ < detached_.size();) {
    Detached& slot = detached_[measured_slots_];
    const uint64_t from = std::max(slot.position, slot.measured);
    slot.measured = slot.index.Scan(from, entries - done, [&](Entry* entry) {
      ++done;
      if (!entry->retained()) home_->retained_bytes += BytesOfKey(*entry);
      entry->set_retained();
    });
    if (slot.measured == 0) ++measured_slots_;
  }
}

bool Keyspace::FreeSome(size_t elements) {
  if (std::vector<CollectionHome::Unfreed>& unfreed = home_->unfreed; !unfreed.empty()) {
    auto& [collection, position] = unfreed.back();
    if (!collection->FreeSome(&position, elements)) unfreed.pop_back();
    return this->unfreed() != 0;
  }
  MeasureDetached(elements);
  for (size_t freed = 0; freed < elements && !garbage_.empty();) {
    Detached& last = garbage_.back();
    if (!last.field_schedule.empty()) {
      last.field_schedule.erase(last.field_schedule.begin());
      ++freed;
      continue;
    }
    // A key may have up to kFreedAtOnce allocations that are freed with it.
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
