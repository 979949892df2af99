#include "core/keyspace/keyspace.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "core/base/cache_line.h"
#include "core/base/check.h"
#include "core/base/sip_hash.h"
#include "core/keyspace/frozen_values.h"
#include "core/keyspace/path_hash.h"
#include "core/keyspace/stream.h"
#include "core/slots/key_slot.h"

namespace gossamer {
namespace {

// What a remembered expiry takes, by and large.
constexpr size_t kOldExpiryBytes = 48;

Entry* IfExpiring(Entry* entry) { return entry != nullptr && entry->expires() ? entry : nullptr; }

bool HasRoomFor(const Entry& entry, Expiry expiry) {
  return entry.wide() || entry.expires() == expiry.exists();
}

}  // namespace

Keyspace::Keyspace(const Shape& shape)
    : slots_(shape.by_slot ? kSlots : 1), seed_(shape.seed), databases_(shape.databases) {
  home_->seed = shape.seed;
  home_->packed_hash_bytes = shape.packed_hash_bytes;
  home_->packed_limits = shape.packed_limits;
  home_->packed_integers = shape.packed_integers;
  for (Database& database : databases_) database.slots = SlotIndexes(slots_);
  NumberDatabases();
}

void Keyspace::NumberDatabases() {
  current_ids_.resize(databases());
  for (uint32_t i = 0; i < databases(); ++i) current_ids_[i] = databases_[i].id_at_cut = {i};
}

Keyspace::~Keyspace() {
  // Observers may have gone before.
  observers_.clear();
  AbandonViews();
  EndCut();
  for (uint32_t i = 0; i < databases(); ++i) Clear({i});
  while (FreeSome(SIZE_MAX / 2)) {
  }
}

Key Keyspace::KeyOf(std::string_view text) const {
  return {text, slots_ == 1 ? Slot{0} : KeySlot(text), KeyedHash(text, seed_)};
}

void Keyspace::PrefetchPlaces(DatabaseId database, std::span<const Key> keys) const {
  const SlotIndexes& slots = at(database).slots;
  for (const Key& key : keys) PrefetchLine(&slots[key.slot]);
  for (const Key& key : keys) slots[key.slot].PrefetchDirectory(key.hash);
  for (const Key& key : keys) slots[key.slot].Prefetch(key.hash);
}

void Keyspace::PrefetchAll(DatabaseId database, std::span<const Key> keys) const {
  GOSSAMER_CHECK(keys.size() <= kMaxPrefetched);
  PrefetchPlaces(database, keys);
  const SlotIndexes& slots = at(database).slots;
  std::array<const Entry*, kMaxPrefetched> entries;
  size_t found = 0;
  for (const Key& key : keys) {
    entries[found] = slots[key.slot].Candidate(key.hash);
    if (entries[found] != nullptr) PrefetchBytes(entries[found++], 2 * kCacheLineBytes);
  }
  size_t collections = 0;
  for (const Entry* entry : std::span(entries).first(found)) {
    if (entry->type() == ValueType::kString) {
      PrefetchLine(reinterpret_cast<const char*>(entry) + entry->bytes() - 1);
    } else {
      PrefetchLine(CollectionOf(*entry));
      entries[collections++] = entry;
    }
  }
  for (const Entry* entry : std::span(entries).first(collections)) CollectionOf(*entry)->Prefetch();
}

uint64_t Keyspace::size() const {
  uint64_t size = 0;
  for (const Database& database : databases_) size += database.slots.size();
  return size;
}

uint64_t Keyspace::shown_size(DatabaseId database) const {
  uint64_t shown = size(database);
  if (hides_) hidden_.ForEach([&](Slot slot) { shown -= size_of_slot(database, slot); });
  return shown;
}

uint64_t Keyspace::snapshot_bytes() const {
  return home_->retained_bytes + home_->preserved_bytes +
         expiries_at_cut_.size() * kOldExpiryBytes +
         (barrier_ == nullptr ? 0 : barrier_->queued_bytes());
}

Entry* Keyspace::Make(std::string_view key, size_t value_bytes, Expiry expiry) {
  const size_t bytes = Entry::BytesFor(key.size(), value_bytes, expiry.exists());
  Entry* entry = Entry::Make(home_->slab.Allocate(bytes), key, value_bytes, expiry);
  entry->set_saved(generation_);
  return entry;
}

void Keyspace::IndexExpiry(Database* database, const Key& key, const Entry* old, Entry* now) {
  SlotIndexes& expiring = database->expiring;
  if (old != nullptr && now != nullptr) {
    expiring.Replace(key.slot, old, now, key.hash);
  } else if (old != nullptr) {
    expiring.Erase(key.slot, old, key.hash);
    --indexed_;
  } else if (now != nullptr) {
    if (expiring.slots() == 0) expiring = SlotIndexes(slots_);
    expiring.Insert(key.slot, now, key.hash, seed_);
    ++indexed_;
  }
}

std::unique_ptr<FrozenValue> Keyspace::Freeze(const Entry& entry) {
  return FrozenValue::OfLarge(entry, home_.get());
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
  if (entry->saved() == generation_) return;
  entry->set_saved(generation_);
  if (barrier_ == nullptr) return;
  const auto old = expiries_at_cut_.extract(entry);
  old ? SaveWithExpiry(id_at_cut, entry, old.mapped()) : barrier_->Save(id_at_cut, *entry);
}

void Keyspace::SaveWithExpiry(DatabaseId id_at_cut, Entry* entry, Expiry expiry) {
  if (HasRoomFor(*entry, expiry)) {
    const Expiry current = entry->expiry();
    entry->set_expiry(expiry);
    barrier_->Save(id_at_cut, *entry);
    return entry->set_expiry(current);
  }
  // No view refers to the copy: only wide strings are frozen.
  Entry* const copy = CopyEntry(*entry, expiry);
  barrier_->Save(id_at_cut, *copy);
  home_->slab.Free(copy, copy->bytes());
}

Entry* Keyspace::CopyEntry(const Entry& entry, Expiry expiry) {
  Entry* const copy = Make(entry.key(), entry.value().size(), expiry);
  copy->set_type(entry.type());
  copy->set_last_use(entry.last_use());
  copy->set_form(entry.form());
  copy->set_saved(entry.saved());
  entry.value().copy(copy->mutable_value().data(), entry.value().size());
  return copy;
}

Entry* Keyspace::Put(DatabaseId database, const Key& key, Entry* old, std::string_view value,
                     Expiry expiry) {
  Database& db = at(database);
  if (old != nullptr) Touch(database, old);
  if (old != nullptr && old->wide()) PinString(*old);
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
  IndexExpiry(database, key, IfExpiring(old), IfExpiring(now));
  if (old == nullptr) {
    database->slots.Insert(key.slot, now, key.hash, seed_);
    ++indexed_;
  } else {
    now->set_last_use(old->last_use());
    database->slots.Replace(key.slot, old, now, key.hash);
    Free(database, old);
  }
}

Entry* Keyspace::PutCollection(DatabaseId database, const Key& key, Entry* old, ValueType type,
                               std::unique_ptr<Collection> value, Expiry expiry) {
  Database& db = at(database);
  if (old != nullptr) Touch(database, old);
  Collection* const collection = value.release();
  Entry* entry = Make(key.text, sizeof(collection), expiry);
  entry->set_type(type);
  std::memcpy(entry->mutable_value().data(), &collection, sizeof(collection));
  Place(&db, key, old, entry);
  if (MayHaveExpiringFields(type)) Reschedule(database, *entry);
  if (type == ValueType::kPathHash) ++db.path_hashes;
  if (old == nullptr) TellOfChange(database, key.text);
  return entry;
}

std::unique_ptr<Collection> Keyspace::NewStream(Stream stream) const {
  return std::unique_ptr<Collection>(new (home_.get()) StreamValue(home_.get(), std::move(stream)));
}

std::unique_ptr<Collection> Keyspace::NewPathHash() const { return New<PathHash>(); }

void Keyspace::Reschedule(DatabaseId database, const Entry& hash) {
  const auto& fields = static_cast<const FieldTable&>(*CollectionOf(hash));
  Schedule(&at(database), hash, fields.expires() ? fields.soonest().expiry : Expiry{});
}

// Returns roughly what a hash's place in the schedule and the order of its fields take.
size_t Keyspace::ScheduleBytes(const Entry& hash) { return 224 + hash.key().size(); }

void Keyspace::Schedule(Database* database, const Entry& hash, Expiry due) {
  auto& fields = static_cast<FieldTable&>(*CollectionOf(hash));
  if (fields.scheduled() == due) return;
  const size_t bytes = ScheduleBytes(hash);
  const uint64_t sets = hash.type() == ValueType::kSet ? 1 : 0;
  if (fields.scheduled().exists()) {
    database->field_schedule.erase({fields.scheduled(), std::string(hash.key())});
    database->expiring_sets -= sets;
    home_->slab.Uncount(bytes);
  }
  if (due.exists()) {
    database->field_schedule.emplace(due, hash.key());
    database->expiring_sets += sets;
    home_->slab.Count(bytes);
  }
  fields.set_scheduled(due);
}

void Keyspace::Forget(Database* database, const Entry& entry) {
  if (MayHaveExpiringFields(entry.type())) Schedule(database, entry, {});
  if (entry.type() == ValueType::kPathHash) --database->path_hashes;
}

Entry* Keyspace::Resize(DatabaseId database, const Key& key, Entry* entry, size_t value_bytes,
                        std::optional<ByteRange> changed) {
  Touch(database, entry);
  const size_t old_value_bytes = entry->value().size();
  // The key of a wide entry is behind the value, where shrinking would cut it off.
  const bool in_place =
      entry->wide() ? value_bytes >= old_value_bytes : !Entry::IsWide(key.text.size(), value_bytes);
  std::vector<FrozenString*> views;
  if (changed && in_place) {
    home_->ForEachView<FrozenString>(entry, [&](FrozenString* view) { views.push_back(view); });
    for (FrozenString* view : views) view->Preserve(changed->begin, changed->end);
  } else {
    PinString(*entry);
  }
  if (old_value_bytes == value_bytes && !home_->slab.IsShared(entry, value_bytes)) return entry;
  Database& db = at(database);
  Entry* moved = nullptr;
  if (in_place) {
    const size_t bytes = Entry::BytesFor(key.text.size(), value_bytes, entry->expires());
    moved = static_cast<Entry*>(home_->slab.Resize(entry, entry->bytes(), bytes));
    moved->set_value_bytes(value_bytes);
    if (moved != entry) {
      db.slots.Replace(key.slot, entry, moved, key.hash);
      if (moved->expires()) IndexExpiry(&db, key, entry, moved);
      for (FrozenString* view : views) view->Follow(*moved, home_.get());
    }
  } else {
    moved = Make(entry->key(), value_bytes, entry->expiry());
    entry->value().copy(moved->mutable_value().data(), value_bytes);
    Place(&db, key, entry, moved);
  }
  if (value_bytes > old_value_bytes) {
    std::memset(moved->mutable_value().data() + old_value_bytes, 0, value_bytes - old_value_bytes);
  }
  return moved;
}

Entry* Keyspace::MoveString(DatabaseId database, const Key& key, Entry* entry,
                            DatabaseId to_database, const Key& to) {
  Entry* const old = Find(to_database, to);
  if (!Entry::IsWide(0, entry->value().size())) {
    Entry* const copy = Put(to_database, to, old, entry->value(), entry->expiry());
    copy->set_form(entry->form());
    Erase(database, key, entry);
    return copy;
  }
  if (old != nullptr) Touch(to_database, old);
  Unlist(database, key, entry);
  PinString(*entry);
  const size_t bytes = Entry::BytesFor(to.text.size(), entry->value().size(), entry->expires());
  auto* const moved = static_cast<Entry*>(home_->slab.Resize(entry, entry->bytes(), bytes));
  moved->set_key(to.text);
  Place(&at(to_database), to, old, moved);
  if (old == nullptr) TellOfChange(to_database, to.text);
  return moved;
}

Entry* Keyspace::SetExpiry(DatabaseId database, const Key& key, Entry* entry, Expiry expiry) {
  const bool unseen = barrier_ != nullptr && entry->saved() != generation_;
  if (unseen && BytesOfKey(*entry) > 4 * kOldExpiryBytes) {
    for (Observer* observer : observers_) observer->BeforeChange(database, *entry);
    expiries_at_cut_.try_emplace(entry, entry->expiry());
    TellOfChange(database, entry->key());
  } else {
    Touch(database, entry);
  }
  Database& db = at(database);
  const Entry* const indexed = IfExpiring(entry);
  if (HasRoomFor(*entry, expiry)) {
    entry->set_expiry(expiry);
    if (indexed != IfExpiring(entry)) IndexExpiry(&db, key, indexed, IfExpiring(entry));
    return entry;
  }
  Entry* const moved = CopyEntry(*entry, expiry);
  if (const auto old = expiries_at_cut_.extract(entry)) expiries_at_cut_[moved] = old.mapped();
  db.slots.Replace(key.slot, entry, moved, key.hash);
  IndexExpiry(&db, key, indexed, IfExpiring(moved));
  home_->slab.Free(entry, entry->bytes());
  return moved;
}

void Keyspace::Unlist(DatabaseId database, const Key& key, Entry* entry) {
  Touch(database, entry);
  Database& db = at(database);
  IndexExpiry(&db, key, IfExpiring(entry), nullptr);
  db.slots.Erase(key.slot, entry, key.hash);
  --indexed_;
}

void Keyspace::Erase(DatabaseId database, const Key& key, Entry* entry) {
  Unlist(database, key, entry);
  Free(&at(database), entry);
}

std::unique_ptr<Collection> Keyspace::TakeCollection(DatabaseId database, const Key& key,
                                                     Entry* entry) {
  Unlist(database, key, entry);
  Forget(&at(database), *entry);
  std::unique_ptr<Collection> collection(CollectionOf(*entry));
  home_->slab.Free(entry, entry->bytes());
  return collection;
}

void Keyspace::Swap(DatabaseId a, DatabaseId b) {
  if (a == b) return;
  for (const DatabaseId database : {a, b}) TellOfChanges({database});
  std::swap(at(a), at(b));
  current_ids_[at(a).id_at_cut.value] = a;
  current_ids_[at(b).id_at_cut.value] = b;
  for (const DatabaseId database : {a, b}) TellOfChanges({database});
}

void Keyspace::Exchange(Keyspace* other) {
  TellOfChanges({});
  AbandonViews();
  other->AbandonViews();
  std::swap(databases_, other->databases_);
  std::swap(current_ids_, other->current_ids_);
  std::swap(indexed_, other->indexed_);
  std::swap(generation_, other->generation_);
  std::swap(abandoned_cuts_, other->abandoned_cuts_);
  std::swap(home_, other->home_);
  std::swap(home_->packed_hash_bytes, other->home_->packed_hash_bytes);
  std::swap(home_->packed_limits, other->home_->packed_limits);
  std::swap(home_->packed_integers, other->home_->packed_integers);
  std::swap(garbage_, other->garbage_);
  TellOfChanges({});
}

void Keyspace::Observe(Observer* observer, bool on) {
  std::erase(observers_, observer);
  if (on) observers_.push_back(observer);
}

void Keyspace::Cut(Barrier* barrier) {
  GOSSAMER_CHECK(barrier_ == nullptr);
  // The next generation may still be that of an entry which no snapshot has seen since.
  if (abandoned_cuts_ == Entry::kGenerations - 1) {
    for (uint32_t i = 0; i < databases(); ++i) {
      Scan({i}, {}, SIZE_MAX, [this](Entry* entry) { entry->set_saved(generation_); });
    }
    abandoned_cuts_ = 0;
  }
  generation_ = (generation_ + 1) % Entry::kGenerations;
  barrier_ = barrier;
  NumberDatabases();
}

void Keyspace::EndCut() {
  barrier_ = nullptr;
  expiries_at_cut_.clear();
  abandoned_cuts_ = 0;
  while (SaveDetached()) {
  }
}

void Keyspace::AbandonCut() {
  barrier_ = nullptr;
  expiries_at_cut_.clear();
  ++abandoned_cuts_;
  measured_slots_ = 0;
  for (Detached& slot : std::exchange(detached_, {})) garbage_.push_back(std::move(slot));
}

}  // namespace gossamer
