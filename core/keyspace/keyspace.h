// The Keyspace holds all keys of a node: databases, each with an index for every slot.
//
// In cluster mode a key's slot chooses its index, so that the keys of a slot are counted, listed
// and dropped without looking at others. Outside it each database has one index. The keyspace knows
// no time: it keeps the keys with an expiry in a second index, and the caller decides what is due.
//
// A Barrier sees each entry that exists before it is changed or removed for the first time since
// Cut(), the start of a snapshot. This is how a snapshot gets the data of one moment while commands
// go on. Entries that are cleared in bulk meanwhile are detached: they are no longer found, but
// keep their memory until the barrier has seen them. Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_KEYSPACE_H_
#define GOSSAMER_CORE_KEYSPACE_KEYSPACE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "core/keyspace/collection.h"
#include "core/keyspace/element_list.h"
#include "core/keyspace/entry.h"
#include "core/keyspace/field_table.h"
#include "core/keyspace/index.h"
#include "core/keyspace/slab.h"
#include "core/keyspace/slot_indexes.h"
#include "core/keyspace/sorted_table.h"
#include "core/slots/slot_set.h"

namespace gossamer {

struct Stream;

// The number of a database, from 0.
struct DatabaseId {
  uint32_t value = 0;
  friend constexpr bool operator==(DatabaseId, DatabaseId) = default;
};

// A key as the keyspace looks it up. `text` is a view: the key's bytes must live as long.
struct Key {
  std::string_view text;
  Slot slot = 0;  // 0 outside of cluster mode
  uint64_t hash = 0;
};

// A place between two entries of a database. Scans begin and end at 0.
struct KeyPosition {
  Slot slot = 0;
  uint64_t hash = 0;
  friend constexpr bool operator==(const KeyPosition&, const KeyPosition&) = default;
};

class Keyspace {
 public:
  // The keys of hashes and sets with expiring fields, ordered by their earliest expiry.
  using FieldSchedule = std::set<std::pair<Expiry, std::string>>;

  static constexpr size_t kMaxPrefetched = 32;

  enum class Reach : uint8_t { kAll, kShown };
  // Whether the memory of many keys is freed before the call returns, or left to FreeSome.
  enum class Freeing : uint8_t { kNow, kLazy };

  // The keys that one operation has changed in bulk.
  struct Scope {
    bool Has(DatabaseId in, const Key& key) const {
      return database.value_or(in) == in && (slots == nullptr || slots->test(key.slot));
    }

    std::optional<DatabaseId> database = {};  // nothing: all
    const SlotSet* slots = nullptr;           // null: all
  };
  // The bytes of a string from `begin` up to `end`.
  struct ByteRange {
    size_t begin;
    size_t end;
  };

  struct Shape {
    bool by_slot = true;
    uint32_t databases = 1;
    uint64_t seed = 0;             // hash seed; must be secret if clients choose the keys
    size_t packed_hash_bytes = 0;  // see PackHashesUpTo
    size_t packed_integers = kDefaultPackedIntegers;  // see PackIntegersUpTo
    PackedLimits packed_limits = {};
  };
  class Barrier {
   public:
    // Called with an entry as it was at the cut, and the database that it was in then.
    virtual void Save(DatabaseId database, const Entry& entry) = 0;
    // Returns the memory of what it has saved and not passed on yet.
    virtual size_t queued_bytes() const { return 0; }

   protected:
    ~Barrier() = default;
  };

  // An Observer is notified of every change to a key.
  class Observer {
   public:
    // Called before a change, with the old entry. Not called for a new key.
    virtual void BeforeChange(DatabaseId /*database*/, const Entry& /*entry*/) {}
    virtual void OnChange(DatabaseId database, std::string_view key) = 0;
    // Called both before and after a bulk change. Any key that exists at either time may have
    // changed.
    virtual void OnChangeOfAll() = 0;
    // The same, for an observer that needs to know which keys.
    virtual void OnChangeOfMany(const Scope& /*scope*/) { OnChangeOfAll(); }

   protected:
    ~Observer() = default;
  };

  explicit Keyspace(const Shape& shape);
  ~Keyspace();
  Keyspace(const Keyspace&) = delete;
  Keyspace& operator=(const Keyspace&) = delete;

  Key KeyOf(std::string_view text) const;
  // Prefetches what looking up these keys will read, and the beginning of their values. The cache
  // misses of different keys overlap. REQUIRES: at most kMaxPrefetched keys.
  void PrefetchAll(DatabaseId database, std::span<const Key> keys) const;
  // Prefetches only the index, which is enough for keys that are expected to be new.
  void PrefetchPlaces(DatabaseId database, std::span<const Key> keys) const;
  // Two steps of PrefetchAll, for one key.
  void Prefetch(DatabaseId database, const Key& key) const {
    at(database).slots[key.slot].Prefetch(key.hash);
  }
  void PrefetchEntry(DatabaseId database, const Key& key) const {
    at(database).slots[key.slot].PrefetchEntry(key.hash);
  }

  // Returns the entry, or null. Its expiry may have passed.
  Entry* Find(DatabaseId database, const Key& key) const {
    return at(database).slots[key.slot].Find(key.text, key.hash);
  }
  // Makes the key a string with this value and expiry, in place of `old`, the entry that Find
  // returned. `value` must not be a part of `old`.
  Entry* Put(DatabaseId database, const Key& key, Entry* old, std::string_view value,
             Expiry expiry);
  // Makes the key a collection. The keyspace deletes it with the key.
  Entry* PutCollection(DatabaseId database, const Key& key, Entry* old, ValueType type,
                       std::unique_ptr<Collection> value, Expiry expiry);
  // Removes a key that is no string, and returns its value.
  std::unique_ptr<Collection> TakeCollection(DatabaseId database, const Key& key, Entry* entry);
  // Return an empty hash, set, sorted set or list.
  std::unique_ptr<FieldTable> NewFields() const { return New<FieldTable>(); }
  std::unique_ptr<MemberTable> NewMembers() const { return New<MemberTable>(); }
  std::unique_ptr<SortedTable> NewSorted() const { return New<SortedTable>(); }
  std::unique_ptr<ElementList> NewList() const { return New<ElementList>(); }
  std::unique_ptr<Collection> NewStream(Stream stream) const;
  std::unique_ptr<Collection> NewPathHash() const;
  // Returns a reference that keeps a string's bytes unchanged, whatever happens to its key. Any
  // thread may hold it. REQUIRES: their size is Slab::kLeastShared or more.
  std::shared_ptr<const void> Share(const Entry& string) { return home_->slab.Share(&string); }
  // Returns a view of a large value as it is now (frozen_values.h), or null for a small one.
  std::unique_ptr<FrozenValue> Freeze(const Entry& entry);
  // To be called before a string is changed in place, with the length that it is to have. New bytes
  // are 0. If only the bytes of `changed` are going to change, a snapshot under way copies no
  // others. Returns the entry, which may have moved.
  Entry* Resize(DatabaseId database, const Key& key, Entry* entry, size_t value_bytes,
                std::optional<ByteRange> changed = {});
  // Gives a string and its expiry to another key. A large value is not copied. Returns the new
  // entry.
  Entry* MoveString(DatabaseId database, const Key& key, Entry* entry, DatabaseId to_database,
                    const Key& to);
  // Returns the entry, which may have moved. A snapshot under way copies only a short value.
  Entry* SetExpiry(DatabaseId database, const Key& key, Entry* entry, Expiry expiry);
  // To be called before a collection is changed in place. Tells the observer, and the barrier too,
  // if that has not seen the entry since the cut.
  void Touch(DatabaseId database, Entry* entry);
  // Like Touch, for a change that WATCH and client tracking ignore: OnChange is not called.
  void TouchQuietly(DatabaseId database, Entry* entry);
  // To be called after a hash or set was changed in place.
  void Reschedule(DatabaseId database, const Entry& hash);
  // Passes the entry to the barrier without notifying observers.
  void ShowBarrier(DatabaseId database, Entry* entry);
  // Registers or unregisters an observer.
  void Observe(Observer* observer, bool on);
  // The elements of a large collection are left to FreeSome.
  void Erase(DatabaseId database, const Key& key, Entry* entry);
  // Frees a part that was taken out of a collection as if it were the value of an erased key.
  void Discard(std::unique_ptr<Collection> part);
  // Frees about so many keys that were cleared lazily, or elements of collections whose keys are
  // gone. Detached keys are measured instead. Returns whether some are left.
  bool FreeSome(size_t elements);
  // Returns how many collections and cleared slots wait for FreeSome.
  size_t unfreed() const {
    return home_->unfreed.size() + garbage_.size() + detached_.size() - measured_slots_;
  }
  // Frees the collections that were left to FreeSome since unfreed() returned `count`.
  void FreeDownTo(size_t count);
  // See Slab::ReleasePages.
  bool ReleasePages(bool all, absl::FunctionRef<void(std::span<char>)> release) {
    return home_->slab.ReleasePages(all, release);
  }

  void Clear(DatabaseId database, Freeing freeing = Freeing::kNow);
  void ClearSlot(Slot slot);
  void ClearSlots(const SlotSet& slots, Freeing freeing);
  void Swap(DatabaseId a, DatabaseId b);
  // Exchanges all contents with a keyspace of the same shape. REQUIRES: neither has a barrier.
  void Exchange(Keyspace* other);
  Shape shape() const {
    return {
        slots_ != 1,         databases(), seed_, home_->packed_hash_bytes, home_->packed_integers,
        home_->packed_limits};
  }
  // Lets hashes stay packed with strings of up to `bytes`, if that exceeds the built-in limit.
  void PackHashesUpTo(size_t bytes) { home_->packed_hash_bytes = bytes; }
  // Lets tables stay packed with so many elements, up to FieldTable::kPackedCapacity.
  void PackTablesUpTo(const PackedLimits& limits) { home_->packed_limits = limits; }
  // Lets sets of so many integers be sorted arrays. Existing sets follow when they grow.
  void PackIntegersUpTo(size_t members) { home_->packed_integers = members; }

  // Calls visit(entry) for the entries from `position` on, until at least `least` were visited.
  // Returns where to go on, the beginning when nothing is left. Each entry that stays meanwhile is
  // visited at least once. `visit` must not change the keyspace. REQUIRES: least > 0.
  template <class Visit>
  KeyPosition Scan(DatabaseId database, KeyPosition position, size_t least, Visit visit,
                   Reach reach = Reach::kAll) const;
  // The same within one slot.
  template <class Visit>
  uint64_t ScanSlot(DatabaseId database, Slot slot, uint64_t position, size_t least,
                    Visit visit) const {
    return at(database).slots[slot].Scan(position, least, visit);
  }
  // The same for the keys with an expiry; the others cost nothing.
  template <class Visit>
  uint64_t ScanExpiring(DatabaseId database, Slot slot, uint64_t position, size_t least,
                        Visit visit) const {
    return expiring(database) == 0 ? 0 : at(database).expiring[slot].Scan(position, least, visit);
  }
  // Return a uniformly random entry of the database that is not hidden, or null if there is none.
  Entry* Random(DatabaseId database, Rng* rng) const {
    return at(database).slots.Random(hidden_, rng);
  }
  Entry* RandomExpiring(DatabaseId database, Rng* rng) const {
    return at(database).expiring.Random(hidden_, rng);
  }

  // Sets the hidden slots. Their keys can be looked up by name, but are not listed or sampled.
  void Hide(const SlotSet& slots) {
    hidden_ = slots;
    hides_ = !slots.empty();
  }
  bool hidden(Slot slot) const { return hidden_.test(slot); }
  uint64_t shown_size(DatabaseId database) const;

  // From now on `barrier` sees every entry that is there, once: before it changes, or when Touch is
  // called for it. What is put later is not seen. REQUIRES: there is no barrier.
  void Cut(Barrier* barrier);
  // Frees the detached entries, too. REQUIRES: every entry is seen or removed before the next cut.
  void EndCut();
  // Ends a cut whose barrier has not seen all entries. Detached ones are left to FreeSome.
  void AbandonCut();
  bool has_barrier() const { return barrier_ != nullptr; }
  // Returns the number that a database has now, given its number at the cut. Swap changes it.
  DatabaseId CurrentIdOf(DatabaseId at_cut) const { return current_ids_[at_cut.value]; }
  // Shows the barrier the next detached entry, or a few, and frees them. Returns false if there was
  // none.
  bool SaveDetached();

  uint32_t databases() const { return static_cast<uint32_t>(databases_.size()); }
  uint32_t slots() const { return slots_; }
  uint64_t size(DatabaseId database) const { return at(database).slots.size(); }
  uint64_t size() const;
  // How many keys have an expiry.
  uint64_t expiring(DatabaseId database) const { return at(database).expiring.size(); }
  // How many keys are path hashes, which older RDB versions cannot hold.
  uint64_t path_hashes(DatabaseId database) const { return at(database).path_hashes; }
  // The number of sets in which a member has an expiry.
  uint64_t expiring_sets(DatabaseId database) const { return at(database).expiring_sets; }
  const FieldSchedule& field_schedule(DatabaseId database) const {
    return at(database).field_schedule;
  }
  uint64_t size_of_slot(DatabaseId database, Slot slot) const {
    return at(database).slots[slot].size();
  }
  uint64_t expiring_in_slot(DatabaseId database, Slot slot) const {
    return expiring(database) == 0 ? 0 : at(database).expiring[slot].size();
  }
  // Return the first slot from `from` on that has keys, or keys with an expiry; slots() if there is
  // none.
  uint32_t NextUsedSlot(DatabaseId database, uint32_t from) const {
    return at(database).slots.NextUsedSlot(from);
  }
  uint32_t NextExpiringSlot(DatabaseId database, uint32_t from) const {
    return expiring(database) == 0 ? slots_ : at(database).expiring.NextUsedSlot(from);
  }
  // Returns the memory that keys take, with an estimate for their place in the index. It follows
  // from the keys alone. Keys that are gone count only while they wait for FreeSome.
  uint64_t memory_bytes() const { return entry_bytes() + indexed_ * kIndexBytes; }
  // The same without the index.
  uint64_t entry_bytes() const { return home_->slab.allocated_bytes() - home_->retained_bytes; }
  // Returns the additional memory that snapshots and migrations hold: old keys and values, and
  // queued output.
  uint64_t snapshot_bytes() const;
  const Slab& slab() const { return home_->slab; }

 private:
  friend class DefragPass;

  // Approximate index overhead per entry.
  static constexpr uint64_t kIndexBytes = 10;

  struct Database {
    SlotIndexes slots;
    SlotIndexes expiring;  // it has no slots until a key has an expiry
    FieldSchedule field_schedule;
    uint64_t path_hashes = 0;
    uint64_t expiring_sets = 0;
    DatabaseId id_at_cut;
  };
  // The entries of a cleared slot that are not freed yet: those from `position` on.
  struct Detached {
    DatabaseId id_at_cut;
    Index index;
    uint64_t position = 0;
    FieldSchedule field_schedule = {};
    uint64_t measured = 0;  // the position up to which entries are retained()
  };

  template <class Value>
  std::unique_ptr<Value> New() const {
    return std::unique_ptr<Value>(new (home_.get()) Value(home_.get()));
  }
  void TellOfChange(DatabaseId database, std::string_view key) const {
    for (Observer* observer : observers_) observer->OnChange(database, key);
  }
  void TellOfChanges(const Scope& scope) const {
    for (Observer* observer : observers_) observer->OnChangeOfMany(scope);
  }
  const Database& at(DatabaseId database) const { return databases_[database.value]; }
  Database& at(DatabaseId database) { return databases_[database.value]; }
  // Updates the index of keys with an expiry. Each entry is null if it has none.
  void IndexExpiry(Database* database, const Key& key, const Entry* old, Entry* now);
  Entry* Make(std::string_view key, size_t value_bytes, Expiry expiry);
  // Puts an entry in the place of another one, or of none.
  void Place(Database* database, const Key& key, Entry* old, Entry* now);
  // Takes an entry from its index.
  void Unlist(DatabaseId database, const Key& key, Entry* entry);
  void ShowBarrierAs(DatabaseId id_at_cut, Entry* entry);
  // Gives the barrier an entry as if it had this expiry.
  void SaveWithExpiry(DatabaseId id_at_cut, Entry* entry, Expiry expiry);
  // Returns a copy with another expiry. A collection is not copied.
  Entry* CopyEntry(const Entry& entry, Expiry expiry);
  void NumberDatabases();
  void Schedule(Database* database, const Entry& hash, Expiry due);
  static size_t ScheduleBytes(const Entry& hash);
  // Removes a key from the schedule of expiring fields and from the count of path hashes.
  void Forget(Database* database, const Entry& entry);

  // These are in keyspace_freeing.cc.

  // Frees an entry with its value.
  // To be called before something may be left to FreeSome.
  void LimitGarbage();
  void Free(Database* database, Entry* entry);
  // The same for an entry that its database has forgotten.
  void FreeUnscheduled(Entry* entry);
  // Frees a collection now, in steps, or once its frozen views have ended.
  void Release(std::unique_ptr<Collection> collection);
  // Has the frozen views of a string keep its bytes as they are.
  void PinString(const Entry& string);
  void AbandonViews();
  // Returns what freeing an entry with its value would gain.
  static size_t BytesOfKey(const Entry& entry);
  // Moves about so many detached entries from memory_bytes() to snapshot_bytes().
  void MeasureDetached(size_t entries);
  // Empties a slot. While there is a barrier its entries are detached.
  void ClearIndex(Database* database, Slot slot, Freeing freeing);

  uint32_t slots_;
  uint64_t seed_;
  std::unique_ptr<CollectionHome> home_ = std::make_unique<CollectionHome>();
  std::vector<Database> databases_;
  Barrier* barrier_ = nullptr;
  std::vector<DatabaseId> current_ids_;  // indexed by the database number at the cut
  std::vector<Detached> detached_;       // they wait for the barrier
  std::vector<Detached> garbage_;        // they wait for FreeSome
  size_t measured_slots_ = 0;            // at the front of detached_
  // For entries that the barrier has not seen, and of which only the expiry has changed.
  // lint: allow(pointer-key) nothing depends on the order
  std::map<const Entry*, Expiry> expiries_at_cut_;
  std::vector<Observer*> observers_;
  uint64_t indexed_ = 0;         // entries in all indexes
  uint32_t generation_ = 0;      // Entry::saved() of those that the latest snapshot has
  uint32_t abandoned_cuts_ = 0;  // since all entries last had one generation
  SlotSet hidden_;
  bool hides_ = false;  // hidden_ is not empty
};

template <class Visit>
KeyPosition Keyspace::Scan(DatabaseId database, KeyPosition position, size_t least, Visit visit,
                           Reach reach) const {
  const Database& db = at(database);
  size_t visited = 0;
  while (true) {
    const auto count = [&visited, &visit](Entry* entry) {
      ++visited;
      visit(entry);
    };
    const bool passed = reach == Reach::kShown && hidden(position.slot);
    position.hash =
        passed ? 0 : db.slots[position.slot].Scan(position.hash, least - visited, count);
    if (position.hash == 0) {
      const uint32_t next = db.slots.NextUsedSlot(position.slot + 1U);
      if (next == slots_) return {};
      position.slot = static_cast<Slot>(next);
    }
    if (visited >= least) return position;
  }
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_KEYSPACE_H_
