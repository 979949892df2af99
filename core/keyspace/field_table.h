// A FieldTable is the value of a hash, fields with values. That of a set, whose fields have none,
// and that of a sorted set, whose fields have scores, build on it.
//
// A small one is packed: it keeps the order in which fields came, or that of their scores, and is
// searched one by one. With more than kMaxPacked fields or a text of more than kMaxPackedBytes
// (unless its keyspace allows more), it has an Index, whose order is that of the hashes, and
// remains so. A hash or set also gets an Index once a field has an expiry. The table has no clock,
// and returns expired fields like any others.
//
// A set is a sorted array while it has only integers, and no more than its keyspace allows. Thread
// safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_FIELD_TABLE_H_
#define GOSSAMER_CORE_KEYSPACE_FIELD_TABLE_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "core/base/rng.h"
#include "core/keyspace/collection.h"
#include "core/keyspace/index.h"
#include "core/keyspace/packed_texts.h"
#include "core/keyspace/sorted_blocks.h"

namespace gossamer {

// A view of a field, valid until the table changes.
struct Field {
  HeldText name;
  HeldText value;    // of a hash
  Expiry expiry;     // in a hash or set
  double score = 0;  // in a sorted set
};

class FieldTable : public Collection {
 public:
  // Valkey's defaults for what it packs.
  static constexpr size_t kMaxPacked = 128;
  static constexpr size_t kMaxPackedOfHash = 512;
  static constexpr size_t kMaxPackedBytes = 64;
  // No keyspace can allow more packed fields.
  static constexpr size_t kPackedCapacity = 2047;

  // A field's location, valid until the table changes.
  using Place = uint64_t;

  using Collection::Collection;
  ~FieldTable() override;

  size_t size() const override;
  std::unique_ptr<Collection> Copy() const override;
  bool FreeSome(uint64_t* position, size_t elements) override;
  bool Defragment(Position* position, size_t elements, Relocator* relocator) override;
  size_t memory_bytes() const override;
  void Prefetch() const override { packed() ? packed_.Prefetch() : PrefetchLine(large_.get()); }

  // High-water marks of string length and field count, from which OBJECT ENCODING is derived. An
  // integer array reports its current values.
  size_t longest() const;
  size_t most() const;

  bool packed() const { return large_ == nullptr; }

  std::optional<Field> Find(std::string_view name) const;
  std::optional<Place> PlaceOf(std::string_view name) const;
  bool Contains(std::string_view name) const { return PlaceOf(name).has_value(); }
  Field at(Place place) const;
  // Sets a field and returns whether it is new. `value` must not be a part of the table.
  bool Put(std::string_view name, std::string_view value, Expiry expiry = {});
  // The same without a search. REQUIRES: `old` is PlaceOf(name).
  void PutAt(std::optional<Place> old, std::string_view name, std::string_view value,
             Expiry expiry = {});
  // REQUIRES: this is a hash, and the field is there.
  void SetExpiry(std::string_view name, Expiry expiry);
  // Returns whether the field was there.
  bool Erase(std::string_view name);
  // Erases the fields that have expired at `now`.
  void EraseOverAt(Expiry now);
  // Returns a uniformly random field. REQUIRES: the table is not empty.
  Place Random(Rng* rng) const;
  // True if Random takes time in proportion to the size.
  bool random_is_linear() const { return packed() && !has_integers(); }

  // Says whether this is a hash or set with a field that has an expiry.
  bool expires() const {
    return large_ != nullptr && !large_->order.empty() && large_->order.at(0).expires();
  }
  // Returns the field that expires first. REQUIRES: expires().
  Field soonest() const { return at(PlaceOf(&large_->order.at(0))); }
  size_t CountOverAt(Expiry now) const;
  // The time at which the keyspace has scheduled this hash for field expiry. Unless expires(), it
  // may only be cleared.
  Expiry scheduled() const { return large_ == nullptr ? Expiry{} : large_->scheduled; }
  void set_scheduled(Expiry due) { large_->scheduled = due; }

  // Calls visit(field) for each. `visit` must not change the table.
  template <class Visit>
  void ForEach(Visit visit) const {
    uint64_t position = 0;
    do {
      position = Scan(position, Index::kSplitAt, [&](Place place) { visit(at(place)); });
    } while (position != 0);
  }
  // The same until visit(field) returns false.
  template <class Visit>
  void ForEachWhile(Visit visit) const {
    // The steps begin short for a caller that wants few fields. Long ones can prefetch.
    size_t step = 16;
    bool more = true;
    uint64_t position = 0;
    do {
      position = Scan(position, step, [&](Place place) { more = more && visit(at(place)); });
      step = std::min<size_t>(2 * step, Index::kSplitAt);
    } while (more && position != 0);
  }
  // Calls visit(place) for the fields from `position` on, as Index::Scan does. A small table is
  // visited as a whole.
  template <class Visit>
  uint64_t Scan(uint64_t position, size_t least, Visit visit) const {
    if (large_ != nullptr) {
      return large_->index.Scan(position, least, [&visit](Entry* field) { visit(PlaceOf(field)); });
    }
    if (has_integers()) {
      for (size_t i = 0, count = size(); i < count; ++i) visit(i);
      return 0;
    }
    const size_t each = texts();
    for (size_t place = packed_.begin(); place != packed_.end(); place = Behind(place, each)) {
      visit(place);
    }
    return 0;
  }

 protected:
  friend class TableBuilder;

  enum class Content : uint8_t { kNames, kValues, kScores };

  // What a table is once it is no longer packed. Its entries are fields with their values, or with
  // the bytes of their scores.
  struct Large {
    Index index;
    SortedBlocks order;  // of a sorted set, or of the fields that expire
    Expiry scheduled;
    size_t bytes = 0;
    size_t longest = 0;
    size_t most = 0;
  };

  virtual Content content() const { return Content::kValues; }

  static Place PlaceOf(const Entry* field) { return reinterpret_cast<uintptr_t>(field); }
  static Entry* EntryAt(Place place) { return reinterpret_cast<Entry*>(place); }
  size_t texts() const { return content() == Content::kNames ? 1 : 2; }
  // Returns the position after skipping `texts` packed strings (1 or 2).
  size_t Behind(size_t place, size_t texts) const {
    const size_t next = packed_.Next(place);
    return texts == 1 ? next : packed_.Next(next);
  }
  // Returns where the name is, or the end.
  size_t FindPacked(const CodedText& name) const { return packed_.Find(name, texts()); }
  // Updates the high-water marks after an insertion.
  void Note(size_t longest);
  // Says whether one more field with such a text may be packed.
  bool Fits(bool is_new, size_t longest) const {
    return (longest <= kMaxPackedBytes || FitsAsLong(longest)) && (!is_new || size() < MaxPacked());
  }
  size_t MaxPacked() const;
  // REQUIRES: `copy` is an empty table of the same kind.
  void CopyTo(FieldTable* copy) const;
  bool FitsAsLong(size_t longest) const;
  void Unpack();
  // Puts an entry into the index, in the place of `old` or of none.
  void PutEntry(std::string_view name, std::string_view value, Entry* old, Expiry expiry = {});

  PackedTexts packed_;
  std::unique_ptr<Large> large_;

 private:
  // Each change moves the bytes behind it.
  static constexpr size_t kMaxLongBlockBytes = size_t{192} << 10;

  bool has_integers() const { return packed_.integers().active(); }
  // Adds a new member to a set that is empty or has integers. Returns false if it does not fit.
  bool AddInteger(std::string_view name);
  void PutText(std::optional<Place> old, std::string_view name, std::string_view value,
               Expiry expiry);
  void IntegersToTexts();
  // To be called before a field of a table that is not packed is added, changed or removed.
  void BeforeChange(std::string_view name) const;
  // The entry counts as a part of the table from now on.
  Entry* NewEntry(std::string_view name, std::string_view value, Expiry expiry);
  void Free(Entry* field);
};

// The value of a set.
class MemberTable final : public FieldTable {
 public:
  using FieldTable::FieldTable;

 protected:
  Content content() const override { return Content::kNames; }
};

constexpr bool MayHaveExpiringFields(ValueType type) {
  return type == ValueType::kHash || type == ValueType::kSet;
}

// Says whether a key is a hash or set in which something has an expiry.
inline bool HasExpiringFields(const Entry& entry) {
  return MayHaveExpiringFields(entry.type()) &&
         static_cast<const FieldTable*>(CollectionOf(entry))->expires();
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_FIELD_TABLE_H_
