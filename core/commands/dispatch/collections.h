// How commands reach keys that hold a collection. Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_COLLECTIONS_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_COLLECTIONS_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/commands/dispatch/call.h"
#include "core/commands/util/numbers.h"
#include "core/keyspace/collection.h"
#include "core/keyspace/element_list.h"
#include "core/keyspace/field_table.h"
#include "core/keyspace/sorted_table.h"

namespace gossamer {

// Returns a collection of these elements, which have the form of RdbSink::OnElements. A stream
// begins empty.
std::unique_ptr<Collection> MakeCollection(const Keyspace& keys, ValueType type,
                                           std::span<const std::string_view> elements,
                                           std::span<const Expiry> field_expiries = {});
// Adds such elements to a collection that is no stream.
void AddElements(ValueType type, std::span<const std::string_view> elements,
                 std::span<const Expiry> field_expiries, Collection* collection);
// Returns how many elements describe such a collection, if none of them is repeated.
size_t CountElements(ValueType type, const Collection& collection);

// Says whether Valkey would keep a sorted set in a listpack.
inline bool IsListpackSize(const DataOptions& options, size_t members, size_t longest_bytes) {
  return members <= static_cast<size_t>(options.packed_sorted_members) &&
         longest_bytes <= static_cast<size_t>(options.packed_sorted_bytes);
}

// Puts a collection in the place of whatever the key holds. An empty one removes the key.
void StoreCollection(Call& call, const Key& key, ValueType type, std::unique_ptr<Collection> value);

// Access to a collection's key during a command. The key is deleted with its last element.
class CollectionKey {
 public:
  // Counts a hit or a miss if the command only reads.
  CollectionKey(Call& call, const Key& key, ValueType type);

  // False when the key has another type: then the reply has the error.
  bool ok() const { return ok_; }
  std::string_view name() const { return key_.text; }
  // Queues a keyspace notification that cannot be derived from the command's name.
  void Note(KeyEventKind kind, std::string_view event) const {
    NoteKeyEvent(call_, kind, event, key_.text);
  }
  // For a key that a write command only reads: counts the hit or the miss.
  void CountAsRead() const {
    if (call_.command.Has(CommandFlag::kWrite)) CountRead(call_, key_, entry_ != nullptr || !ok_);
  }
  // Removes the key if nothing is left in it.
  void DropIfEmpty();

 protected:
  Call& call() const { return call_; }
  const Entry* entry() const { return entry_; }
  const Collection* value() const { return entry_ == nullptr ? nullptr : CollectionOf(*entry_); }
  // Returns the value for modification, after notifying any snapshot in progress.
  Collection& Change();
  // Like Change, but does not trigger WATCH or client tracking for an existing key.
  Collection& ChangeQuietly();

 private:
  Call& call_;
  const Key& key_;
  ValueType type_;
  Entry* entry_ = nullptr;
  bool ok_ = true;
};

// A typed CollectionKey. value() is null if the key does not exist; Change() creates it.
template <class Value>
class TypedKey : public CollectionKey {
 public:
  using CollectionKey::CollectionKey;
  const Value* value() const { return static_cast<const Value*>(CollectionKey::value()); }
  size_t size() const { return value() == nullptr ? 0 : value()->size(); }
  Value& Change() { return static_cast<Value&>(CollectionKey::Change()); }
};

// Members can have an expiry, which only Redis gives them. Commands hide expired members. A replica
// does not when it replays a write, so the primary first removes those on which the write depends.
class SetKey : public TypedKey<FieldTable> {
 public:
  SetKey(Call& call, const Key& key) : TypedKey(call, key, ValueType::kSet) {}
  SetKey(const SetKey&) = delete;
  SetKey& operator=(const SetKey&) = delete;
  ~SetKey();

  // Removes the member if it has expired, and logs that. The key goes with its last member.
  void RemoveIfExpired(std::string_view member) {
    if (value() != nullptr && value()->expires()) RemoveIfExpiredMember(member);
  }
  FieldTable& Change() {
    changed_ = true;
    return TypedKey::Change();
  }

 private:
  void RemoveIfExpiredMember(std::string_view member);

  bool changed_ = false;
};
struct SortedKey : TypedKey<SortedTable> {
  SortedKey(Call& call, const Key& key) : TypedKey(call, key, ValueType::kSortedSet) {}
};
struct ListKey : TypedKey<ElementList> {
  ListKey(Call& call, const Key& key) : TypedKey(call, key, ValueType::kList) {}
};

// To be called before a command looks up a key whose members it may store elsewhere.
void RemoveExpiredBeforeStore(Call& call, const Key& key);
// Returns the collection of an entry without owning it, or for a set with expired members a copy
// without those.
std::shared_ptr<const Collection> WithoutHiddenMembers(const Call& call, const Entry& entry);

// Returns what HRANDFIELD and SRANDMEMBER return for a count: distinct fields, or with a negative
// one as many as asked for. Skips fields expired at `now`. REQUIRES: an unexpired field exists.
std::vector<FieldTable::Place> DrawFields(const FieldTable& table, int64_t count, Rng* rng,
                                          Expiry now = {});

// Reads a count that must be in this range, with an error in the reply if it is not.
std::optional<int64_t> ReadCount(Call& call, std::string_view word, int64_t least,
                                 std::string_view error);

// HRANDFIELD, SRANDMEMBER and ZRANDMEMBER: key [count [option]]. With the option each field comes
// with its value, which `reply_value` writes; it is null where there is none.
void ReplyDrawn(Call& call, ValueType type, std::string_view option,
                void (*reply_value)(Call& call, const Field& field));

// The ZADD and GEOADD options for new and existing members.
struct AddOptions {
  bool only_new = false;      // NX
  bool only_present = false;  // XX
  bool only_greater = false;  // GT
  bool only_less = false;     // LT
  bool counts_changes = false;
  bool adds_up = false;  // INCR
};
struct ScoredMember {
  double score = 0;
  std::string_view member;
};
// Adds members to the sorted set of the first key, and replies.
void AddMembers(Call& call, const AddOptions& options, std::span<const ScoredMember> members);

// What LMPOP and ZMPOP take: from which end, and how many elements.
struct PopOptions {
  bool first = false;
  uint64_t count = 1;
};
// Reads `numkeys key ... end [COUNT count]` from argument `at` on, where `end` is `first` or
// `last`. Returns nothing after an error reply.
std::optional<PopOptions> ReadPopOptions(Call& call, std::string_view first, std::string_view last,
                                         size_t at = 1);
// Replies with the name of the first key that has elements and with what pop(&value) takes of it,
// and logs it as `command`, which every replica knows. `pop` returns how many it took.
template <class Value, class Pop>
void PopFromFirst(Call& call, std::string_view command, Pop pop) {
  for (const Key& key : call.keys) {
    Value value(call, key);
    if (!value.ok()) return;
    if (value.size() == 0) continue;
    call.reply.Array(2);
    call.reply.Bulk(key.text);
    const IntegerText taken(static_cast<int64_t>(pop(&value)));
    return LogAs(call, {command, key.text, taken.view()});
  }
  call.reply.NullArray();
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_COLLECTIONS_H_
