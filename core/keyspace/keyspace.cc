#include "core/keyspace/keyspace.h"

#include <algorithm>
#include <cstring>

#include "core/base/check.h"
#include "core/base/sip_hash.h"
#include "core/keyspace/stream.h"
#include "core/slots/key_slot.h"

namespace gossamer {

Keyspace::Keyspace(const Shape& shape)
    : slots_(shape.by_slot ? kSlots : 1), seed_(shape.seed), databases_(shape.databases) {
  home_->seed = shape.seed;
  home_->packed_hash_bytes = shape.packed_hash_bytes;
  for (Database& database : databases_) {
    database.slots.resize(slots_);
    database.expiring_by_slot.resize(slots_);
  }
  NumberDatabases();
}

void Keyspace::NumberDatabases() {
  current_ids_.resize(databases());
  for (uint32_t i = 0; i < databases(); ++i) current_ids_[i] = databases_[i].id_at_cut = {i};
}

Keyspace::~Keyspace() {
  // Observers may have gone before.
  observers_.clear();
  EndCut();
  for (uint32_t i = 0; i < databases(); ++i) Clear({i});
  while (FreeSome(SIZE_MAX / 2)) {
  }
}

Key Keyspace::KeyOf(std::string_view text) const {
  return {text, slots_ == 1 ? Slot{0} : KeySlot(text), KeyedHash(text, seed_)};
}

uint64_t Keyspace::size() const {
  uint64_t size = 0;
  for (const Database& database : databases_) size += database.size;
  return size;
}

uint64_t Keyspace::shown_size(DatabaseId database) const {
  uint64_t shown = size(database);
  hidden_.ForEach([&](Slot slot) { shown -= size_of_slot(database, slot); });
  return shown;
}

Entry* Keyspace::Make(std::string_view key, size_t value_bytes, Expiry expiry) {
  const size_t bytes = Entry::BytesFor(key.size(), value_bytes, expiry.exists());
  Entry* entry = Entry::Make(home_->slab.Allocate(bytes), key, value_bytes, expiry);
  entry->set_saved(saved_);
  return entry;
}

void Keyspace::CountExpiry(Database* database, Slot slot, bool before, bool after) {
  if (before == after) return;
  const uint64_t change = after ? 1 : ~uint64_t{0};
  database->expiring += change;
  database->expiring_by_slot[slot] += static_cast<uint32_t>(change);
}

void Keyspace::Touch(DatabaseId database, Entry* entry) {
  TouchQuietly(database, entry);
  TellOfChange(database, entry->key());
}

void Keyspace::TouchQuietly(DatabaseId database, Entry* entry) {
  for (Observer* observer : observers_) observer->BeforeChange(database, *entry);
  ShowBarrier(database, entry);
}

void Keyspace::ShowBarrier(DatabaseId database, Entry* entry) {
  ShowBarrierAs(at(database).id_at_cut, entry);
}

void Keyspace::ShowBarrierAs(DatabaseId id_at_cut, Entry* entry) {
  if (entry->saved() == saved_) return;
  entry->set_saved(saved_);
  if (barrier_ != nullptr) barrier_->Save(id_at_cut, *entry);
}

Entry* Keyspace::Put(DatabaseId database, const Key& key, Entry* old, std::string_view value,
                     Expiry expiry) {
  Database& db = at(database);
  CountExpiry(&db, key.slot, old != nullptr && old->expires(), expiry.exists());
  if (old != nullptr) Touch(database, old);
  const bool fits = old != nullptr && old->type() == ValueType::kString &&
                    old->expires() == expiry.exists() && old->value().size() == value.size() &&
                    !home_->slab.IsShared(old, value.size());
  if (fits) {
    if (expiry.exists()) old->set_expiry(expiry);
    old->set_form(StringForm::kPlain);
    if (!value.empty()) std::memcpy(old->mutable_value().data(), value.data(), value.size());
    return old;
  }
  Entry* entry = Make(key.text, value.size(), expiry);
  if (!value.empty()) std::memcpy(entry->mutable_value().data(), value.data(), value.size());
  Place(&db, key, old, entry);
  if (old == nullptr) TellOfChange(database, key.text);
  return entry;
}

void Keyspace::Place(Database* database, const Key& key, Entry* old, Entry* now) {
  if (old == nullptr) {
    database->slots[key.slot].Insert(now, key.hash, seed_, KeyedHash);
    ++database->size;
  } else {
    now->set_last_use(old->last_use());
    database->slots[key.slot].Replace(old, now, key.hash);
    Free(database, old);
  }
}

Entry* Keyspace::PutCollection(DatabaseId database, const Key& key, Entry* old, ValueType type,
                               std::unique_ptr<Collection> value, Expiry expiry) {
  Database& db = at(database);
  CountExpiry(&db, key.slot, old != nullptr && old->expires(), expiry.exists());
  if (old != nullptr) Touch(database, old);
  Collection* const collection = value.release();
  Entry* entry = Make(key.text, sizeof(collection), expiry);
  entry->set_type(type);
  std::memcpy(entry->mutable_value().data(), &collection, sizeof(collection));
  Place(&db, key, old, entry);
  if (type == ValueType::kHash) Reschedule(database, *entry);
  if (old == nullptr) TellOfChange(database, key.text);
  return entry;
}

std::unique_ptr<Collection> Keyspace::NewStream(Stream stream) const {
  return std::unique_ptr<Collection>(new (home_.get()) StreamValue(home_.get(), std::move(stream)));
}

void Keyspace::Reschedule(DatabaseId database, const Entry& hash) {
  const auto& fields = static_cast<const FieldTable&>(*CollectionOf(hash));
  Schedule(&at(database), hash, fields.expires() ? fields.soonest().expiry : Expiry{});
}

void Keyspace::Schedule(Database* database, const Entry& hash, Expiry due) {
  auto& fields = static_cast<FieldTable&>(*CollectionOf(hash));
  if (fields.scheduled() == due) return;
  // What its place in the schedule and the order of its fields take, by and large.
  const size_t bytes = 224 + hash.key().size();
  if (fields.scheduled().exists()) {
    database->field_schedule.erase({fields.scheduled(), std::string(hash.key())});
    home_->slab.Uncount(bytes);
  }
  if (due.exists()) {
    database->field_schedule.emplace(due, hash.key());
    home_->slab.Count(bytes);
  }
  fields.set_scheduled(due);
}

void Keyspace::Free(Database* database, Entry* entry) {
  if (entry->type() == ValueType::kHash) Schedule(database, *entry, {});
  FreeUnscheduled(entry);
}

void Keyspace::FreeUnscheduled(Entry* entry) {
  // So many elements take some 20 µs.
  constexpr size_t kFreedAtOnce = 1000;
  if (entry->type() != ValueType::kString) {
    std::unique_ptr<Collection> collection(CollectionOf(*entry));
    if (collection->size() > kFreedAtOnce) unfreed_.push_back({std::move(collection), 0});
  }
  home_->slab.Free(entry, entry->bytes());
}

bool Keyspace::FreeSome(size_t elements) {
  if (unfreed_.empty()) return false;
  Unfreed& last = unfreed_.back();
  if (!last.collection->FreeSome(&last.position, elements)) unfreed_.pop_back();
  return !unfreed_.empty();
}

Entry* Keyspace::Resize(DatabaseId database, const Key& key, Entry* entry, size_t value_bytes) {
  Touch(database, entry);
  const size_t old_value_bytes = entry->value().size();
  if (old_value_bytes == value_bytes && !home_->slab.IsShared(entry, value_bytes)) return entry;
  const Expiry expiry = entry->expiry();
  const size_t old_bytes = entry->bytes();
  const size_t bytes = Entry::BytesFor(key.text.size(), value_bytes, expiry.exists());
  // A header that is of one size before and after may stay where it is, and the rest with it.
  const bool same_header = bytes - value_bytes == old_bytes - old_value_bytes;
  Entry* moved = nullptr;
  if (same_header) {
    moved = static_cast<Entry*>(home_->slab.Resize(entry, old_bytes, bytes));
    moved->set_value_bytes(value_bytes);
  } else {
    moved = Make(entry->key(), value_bytes, expiry);
    moved->set_type(entry->type());
    moved->set_last_use(entry->last_use());
    const size_t kept = std::min(old_value_bytes, value_bytes);
    if (kept != 0) std::memcpy(moved->mutable_value().data(), entry->value().data(), kept);
  }
  if (moved != entry) at(database).slots[key.slot].Replace(entry, moved, key.hash);
  if (!same_header) home_->slab.Free(entry, old_bytes);
  if (value_bytes > old_value_bytes) {
    std::memset(moved->mutable_value().data() + old_value_bytes, 0, value_bytes - old_value_bytes);
  }
  return moved;
}

Entry* Keyspace::SetExpiry(DatabaseId database, const Key& key, Entry* entry, Expiry expiry) {
  Touch(database, entry);
  Database& db = at(database);
  CountExpiry(&db, key.slot, entry->expires(), expiry.exists());
  if (entry->expires() == expiry.exists()) {
    if (expiry.exists()) entry->set_expiry(expiry);
    return entry;
  }
  Entry* moved = Make(entry->key(), entry->value().size(), expiry);
  moved->set_type(entry->type());
  moved->set_last_use(entry->last_use());
  moved->set_form(entry->form());
  if (!entry->value().empty()) {
    std::memcpy(moved->mutable_value().data(), entry->value().data(), entry->value().size());
  }
  db.slots[key.slot].Replace(entry, moved, key.hash);
  home_->slab.Free(entry, entry->bytes());
  return moved;
}

void Keyspace::Unlist(DatabaseId database, const Key& key, Entry* entry) {
  Touch(database, entry);
  Database& db = at(database);
  CountExpiry(&db, key.slot, entry->expires(), false);
  db.slots[key.slot].Erase(entry, key.hash);
  --db.size;
}

void Keyspace::Erase(DatabaseId database, const Key& key, Entry* entry) {
  Unlist(database, key, entry);
  Free(&at(database), entry);
}

std::unique_ptr<Collection> Keyspace::TakeCollection(DatabaseId database, const Key& key,
                                                     Entry* entry) {
  Unlist(database, key, entry);
  if (entry->type() == ValueType::kHash) Schedule(&at(database), *entry, {});
  std::unique_ptr<Collection> collection(CollectionOf(*entry));
  home_->slab.Free(entry, entry->bytes());
  return collection;
}

void Keyspace::ClearIndex(Database* database, Index* index) {
  if (index->size() == 0) return index->Clear();
  const auto for_each = [index](const auto& visit) { index->Scan(0, SIZE_MAX, visit); };
  if (barrier_ == nullptr) {
    for_each([&](Entry* entry) { Free(database, entry); });
    return index->Clear();
  }
  if (!database->field_schedule.empty()) {
    for_each([&](Entry* entry) {
      if (entry->type() == ValueType::kHash) Schedule(database, *entry, {});
    });
  }
  detached_.push_back({database->id_at_cut, std::exchange(*index, {})});
}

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

void Keyspace::Clear(DatabaseId database) {
  TellOfChangeOfAll();
  Database& db = at(database);
  for (Index& index : db.slots) ClearIndex(&db, &index);
  std::fill(db.expiring_by_slot.begin(), db.expiring_by_slot.end(), 0);
  db.size = db.expiring = 0;
}

void Keyspace::ClearSlot(Slot slot) {
  TellOfChangeOfAll();
  for (Database& db : databases_) {
    db.size -= db.slots[slot].size();
    db.expiring -= std::exchange(db.expiring_by_slot[slot], 0);
    ClearIndex(&db, &db.slots[slot]);
  }
}

void Keyspace::Swap(DatabaseId a, DatabaseId b) {
  TellOfChangeOfAll();
  std::swap(at(a), at(b));
  current_ids_[at(a).id_at_cut.value] = a;
  current_ids_[at(b).id_at_cut.value] = b;
  TellOfChangeOfAll();
}

void Keyspace::Exchange(Keyspace* other) {
  TellOfChangeOfAll();
  std::swap(databases_, other->databases_);
  std::swap(current_ids_, other->current_ids_);
  std::swap(saved_, other->saved_);
  std::swap(home_, other->home_);
  std::swap(home_->packed_hash_bytes, other->home_->packed_hash_bytes);
  std::swap(unfreed_, other->unfreed_);
  TellOfChangeOfAll();
}

Entry* Keyspace::Random(DatabaseId database, Rng* rng) const {
  const Database& db = at(database);
  const uint64_t shown = shown_size(database);
  if (shown == 0) return nullptr;
  uint64_t rank = rng->Below(shown);
  for (Slot slot = 0;; ++slot) {
    if (hidden(slot)) continue;
    if (rank < db.slots[slot].size()) return db.slots[slot].Random(rng);
    rank -= db.slots[slot].size();
  }
}

Entry* Keyspace::Sample(DatabaseId database, Rng* rng) const {
  const Database& db = at(database);
  if (db.size == 0) return nullptr;
  auto slot = static_cast<uint32_t>(rng->Below(slots_));
  for (uint32_t left = slots_; left > 0; --left, slot = slot + 1 == slots_ ? 0 : slot + 1) {
    const Index& index = db.slots[slot];
    if (index.size() != 0 && !hidden(static_cast<Slot>(slot))) return index.Random(rng);
  }
  return nullptr;
}

void Keyspace::Observe(Observer* observer, bool on) {
  std::erase(observers_, observer);
  if (on) observers_.push_back(observer);
}

void Keyspace::Cut(Barrier* barrier) {
  GOSSAMER_CHECK(barrier_ == nullptr);
  saved_ = !saved_;
  barrier_ = barrier;
  NumberDatabases();
}

void Keyspace::EndCut() {
  barrier_ = nullptr;
  while (SaveDetached()) {
  }
}

}  // namespace gossamer
