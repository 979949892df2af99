// A Collection is the value of a key that has many elements: a hash, a set, a sorted set, a list, a
// stream or a path hash.
//
// The key's entry holds its address in place of a value, and the keyspace deletes it with the
// entry. A small collection is one block of packed texts; what a larger one has is in the slab,
// too, so that maxmemory counts it. Whoever changes a collection calls Keyspace::Touch for the key
// first. Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_COLLECTION_H_
#define GOSSAMER_CORE_KEYSPACE_COLLECTION_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <map>
#include <memory>
#include <new>
#include <vector>

#include "core/keyspace/entry.h"
#include "core/keyspace/slab.h"

namespace gossamer {

class Collection;
class FrozenValue;
class Relocator;

inline constexpr size_t kDefaultPackedIntegers = 512;

// The most elements of a packed table, where that is above the built-in limit.
struct PackedLimits {
  size_t hash_fields = 0;
  size_t set_members = 0;
  size_t sorted_members = 0;
};

// What all collections of a keyspace share. It outlives them.
struct CollectionHome {
  // A collection whose key is gone. Its elements before `position` are freed.
  struct Unfreed {
    std::unique_ptr<Collection> collection;
    uint64_t position = 0;
  };

  // Calls visit(view) for each frozen view of a value. `visit` may create views of other values.
  // REQUIRES: they are of the type View.
  template <class View, class Visit>
  void ForEachView(const void* value, Visit visit) const {
    if (frozen.empty()) return;
    for (auto at = frozen.lower_bound(value); at != frozen.end() && at->first == value; ++at) {
      visit(static_cast<View*>(at->second));
    }
  }

  Slab slab;
  uint64_t seed = 0;             // seed for hashing fields
  size_t packed_hash_bytes = 0;  // strings up to this length may stay in a packed hash
  std::vector<Unfreed> unfreed = {};
  // By the address of a collection, or of the entry of a string.
  // lint: allow(pointer-key) nothing depends on the order
  std::multimap<const void*, FrozenValue*> frozen = {};
  // In the slab: keys and values that are gone, but that a snapshot or a migration still needs.
  size_t retained_bytes = 0;
  // Outside the slab: copies preserved by frozen views.
  size_t preserved_bytes = 0;
  size_t packed_integers = kDefaultPackedIntegers;  // the most members of a set of PackedIntegers
  PackedLimits packed_limits = {};
  // Slab::allocated_bytes() when the last garbage arose that found no other waiting.
  size_t bytes_at_first_garbage = 0;
};

class Collection {
 public:
  // Where Defragment continues. Each kind has its own use for the numbers; zeros are the beginning.
  using Position = std::array<uint64_t, 2>;

  explicit Collection(CollectionHome* home) : home_(*home) {}
  virtual ~Collection() = default;
  Collection(const Collection&) = delete;
  Collection& operator=(const Collection&) = delete;

  // The object itself is in the slab: new (home) ...
  static void* operator new(size_t /*bytes*/, CollectionHome* home) {
    return home->slab.Allocate(kObjectBytes);
  }
  static void operator delete(Collection* collection, std::destroying_delete_t /*destroying*/) {
    Slab& slab = collection->home_.slab;
    collection->~Collection();
    slab.Free(collection, kObjectBytes);
  }

  virtual size_t size() const = 0;
  // Returns a deep copy.
  virtual std::unique_ptr<Collection> Copy() const = 0;
  // Frees about `elements` elements from *position (initially 0) and advances it. Returns whether
  // any remain. Once freeing has begun, no other method may be called.
  virtual bool FreeSome(uint64_t* position, size_t elements) = 0;
  // Returns the collection's memory usage.
  virtual size_t memory_bytes() const = 0;
  // Returns the part of it that the slab counts.
  virtual size_t slab_bytes() const { return memory_bytes(); }
  // Prefetches the memory that most commands read first.
  virtual void Prefetch() const {}
  // Offers the allocations of about so many elements from *position on to the relocator, and
  // advances it. Returns whether some are left. Any position is valid, and the collection may
  // change between calls. REQUIRES: it has no frozen view.
  virtual bool Defragment(Position* /*position*/, size_t /*elements*/, Relocator* /*relocator*/) {
    return false;
  }
  // Offers the object itself, and returns where it is now. It is moved as plain bytes, so an object
  // that has pointers to itself must correct them.
  virtual Collection* Relocate(Relocator* relocator);
  // Estimates how many allocations it has, which decides how long freeing it takes.
  virtual size_t allocations() const { return size(); }
  const CollectionHome& home() const { return home_; }

 protected:
  // All kinds have this size.
  static constexpr size_t kObjectBytes = 4 * sizeof(void*);

  CollectionHome& home_;
};

// Returns the collection that an entry stands for. REQUIRES: the entry is no string.
inline Collection* CollectionOf(const Entry& entry) {
  Collection* collection = nullptr;
  std::memcpy(&collection, entry.value().data(), sizeof(collection));
  return collection;
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_COLLECTION_H_
