// A FrozenValue is a view of a large value as it was at one moment. Snapshots and slot migrations
// read it a piece at a time, while commands go on changing, renaming or deleting the key.
//
// A view copies nothing when it is created. Before a part that it has not read yet changes, the
// value has it preserve that part (copy-on-write), and a deleted value lives until its last view is
// destroyed. If the contents of the keyspace are exchanged or destroyed, a view has no further
// pieces. Views come from Keyspace::Freeze. Thread safety: that of the keyspace.
#ifndef GOSSAMER_CORE_KEYSPACE_FROZEN_VALUES_H_
#define GOSSAMER_CORE_KEYSPACE_FROZEN_VALUES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/keyspace/chunked_vector.h"
#include "core/keyspace/element_list.h"
#include "core/keyspace/field_table.h"
#include "core/keyspace/stream.h"

namespace gossamer {

class FrozenValue {
 public:
  // Returns a view of the entry's value, or null if the value is small enough to be read at once.
  static std::unique_ptr<FrozenValue> OfLarge(const Entry& entry, CollectionHome* home);

  virtual ~FrozenValue() { Unregister(); }
  FrozenValue(const FrozenValue&) = delete;
  FrozenValue& operator=(const FrozenValue&) = delete;

  // The bytes of a string, or the elements of a collection.
  size_t size() const { return size_; }

  // For the keyspace: keeps a value alive that it has removed. `bytes` of it have left the slab.
  void Keep(std::shared_ptr<const void> owner, size_t bytes = 0);
  // For the keyspace: ends the view.
  void Abandon();

 protected:
  explicit FrozenValue(size_t size) : size_(size) {}

  // Returns a view of a part of a value.
  template <class View, class Value>
  static std::unique_ptr<View> Of(const Value& value, CollectionHome* home) {
    auto view = std::make_unique<View>(value);
    static_cast<FrozenValue&>(*view).Register(&value, home);
    return view;
  }

  bool abandoned() const { return abandoned_; }
  void Register(const void* value, CollectionHome* home);
  // Adds to CollectionHome::preserved_bytes until the view ends.
  void CountPreserved(size_t bytes);

 private:
  void Unregister();

  size_t size_;
  size_t preserved_bytes_ = 0;
  bool abandoned_ = false;
  CollectionHome* home_ = nullptr;
  decltype(CollectionHome::frozen)::iterator registration_;
  std::shared_ptr<const void> owner_;
};

class FrozenString final : public FrozenValue {
 public:
  static constexpr size_t kPieceBytes = size_t{64} << 10;

  explicit FrozenString(const Entry& entry)
      : FrozenValue(entry.value().size()), data_(entry.value().data()) {}

  // Returns the next piece, which is valid until the next call or change. It is empty at the end.
  std::string_view Next();

  // For the keyspace: the bytes from `begin` up to `end` are about to change.
  void Preserve(size_t begin, size_t end);
  // For the keyspace: the entry has moved.
  void Follow(const Entry& entry, CollectionHome* home);

 private:
  std::string_view PieceAt(size_t number) const;

  const char* data_;
  size_t next_ = 0;
  std::map<size_t, std::string> preserved_;  // unread pages, by their offset
  std::string current_;
};

// A view of a hash, a set or a sorted set.
class FrozenFields final : public FrozenValue {
 public:
  explicit FrozenFields(const FieldTable& table) : FrozenValue(table.size()), table_(table) {}

  // Visits the next few fields, possibly none. Returns false at the end.
  bool Next(absl::FunctionRef<void(const Field&)> visit);

  // For the table: the field is about to be added, changed or removed.
  void Preserve(std::string_view name);

 private:
  struct OldField {
    std::string value;
    Expiry expiry;
    double score = 0;
  };

  uint64_t HashOf(std::string_view name) const;
  bool IsScanned(uint64_t hash) const { return scanned_all_ || hash < position_; }

  const FieldTable& table_;
  uint64_t position_ = 0;
  bool scanned_all_ = false;
  bool changed_ = false;
  // The fields that changed ahead of the scan, by hash and name. New ones have no OldField.
  std::map<std::pair<uint64_t, std::string>, std::optional<OldField>> preserved_;
};

class FrozenList final : public FrozenValue {
 public:
  // REQUIRES: list.has_several_blocks().
  explicit FrozenList(const ElementList& list);

  // Visits the elements of the next block. Returns false at the end.
  bool Next(absl::FunctionRef<void(std::string_view)> visit);
  // The same with one call for all of them, as coded texts.
  bool NextBlock(absl::FunctionRef<void(std::string_view)> visit);

  // For the list: the block is about to change.
  void Preserve(uint64_t id, const PackedTexts& texts);

 private:
  std::vector<ElementList::Block> blocks_;  // their texts are valid unless they are preserved
  uint64_t first_new_id_;
  size_t next_ = 0;
  std::map<uint64_t, std::string> preserved_;  // by id
};

// Groups and consumers are copied when the view is created, and their pending entries in steps.
class FrozenStream final : public FrozenValue {
 public:
  struct Pending {
    StreamId id;
    int64_t delivered_ms = 0;
    int64_t deliveries = 0;
  };
  struct Consumer {
    std::string name;
    int64_t seen_ms = 0;
    ChunkedVector<StreamId> pending;
  };
  struct Group {
    std::string name;
    GroupPosition position;
    ChunkedVector<Pending> pending;  // in the order of their IDs
    std::vector<Consumer> consumers;
  };
  struct Summary {
    size_t blocks = 0;
    StreamId first_id;
    StreamId last_id;
    StreamId max_deleted_id;
    int64_t entries_added = 0;
    std::vector<Group> groups;
  };

  // A view that does not come from Keyspace::Freeze requires that the stream does not change.
  explicit FrozenStream(const Stream& stream);

  // Adds some pending entries to the summary. Returns false once it has all.
  bool CopyPending();
  // Frees a part of the summary's groups, which have been read. Returns false once none is left.
  bool FreeGroups();
  const Summary& summary() const { return summary_; }
  // Calls visit(coded names, entries) for the next block. Returns false at the end.
  bool Next(StreamEntries::BlockVisitor visit);

  // For the entries: the block is about to change.
  void Preserve(const StreamEntries::Blocks::value_type& block);
  // For the groups: a pending entry is about to be added, changed or removed.
  void Preserve(const ConsumerGroup& group, StreamId id);
  // For the groups: the group is about to be removed.
  void Preserve(const ConsumerGroup& group);

 private:
  struct OwnedPending {
    Pending pending;
    Consumer* owner = nullptr;
  };
  // A group of which the pending entries from `next` to `last` have yet to be copied.
  struct GroupCopy {
    // REQUIRES: the entry has not changed since the view was created.
    OwnedPending Read(StreamId id, const PendingEntry& entry) const;
    // Handles one ID. Returns false if it was the last.
    bool Step();

    const ConsumerGroup* from = nullptr;
    Group* to = nullptr;
    StreamId next;
    StreamId last;
    // The entries in that range that have changed. New ones have no value.
    std::map<StreamId, std::optional<OwnedPending>> preserved = {};
  };

  const StreamEntries& entries_;
  Summary summary_;
  uint64_t first_new_number_;
  std::optional<StreamId> last_read_;  // the ID of a block
  StreamEntries::Blocks preserved_;
  std::vector<GroupCopy> copies_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_FROZEN_VALUES_H_
