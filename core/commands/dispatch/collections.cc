#include "core/commands/dispatch/collections.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <set>
#include <string>
#include <utility>

#include "core/base/strings.h"
#include "core/commands/dispatch/arguments.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/eviction.h"
#include "core/commands/state/access_clock.h"
#include "core/commands/util/numbers.h"
#include "core/keyspace/path_hash.h"
#include "core/keyspace/stream.h"
#include "core/keyspace/table_builder.h"

namespace gossamer {

std::unique_ptr<Collection> MakeCollection(const Keyspace& keys, ValueType type,
                                           std::span<const std::string_view> elements,
                                           std::span<const Expiry> field_expiries) {
  if (type == ValueType::kStream) return keys.NewStream({});
  std::unique_ptr<Collection> collection;
  if (type == ValueType::kList) collection = keys.NewList();
  if (type == ValueType::kSortedSet) collection = keys.NewSorted();
  if (type == ValueType::kSet) collection = keys.NewMembers();
  if (type == ValueType::kHash) collection = keys.NewFields();
  if (type == ValueType::kPathHash) collection = keys.NewPathHash();
  AddElements(type, elements, field_expiries, collection.get());
  return collection;
}

static void AddPaths(std::span<const std::string_view> elements, PathHash* hash) {
  while (!elements.empty()) {
    const auto pairs = elements.subspan(2, 2 * static_cast<size_t>(*ParseInteger(elements[1])));
    hash->Change(elements[0], [pairs](FieldTable& fields) {
      AddElements(ValueType::kHash, pairs, {}, &fields);
    });
    elements = elements.subspan(2 + pairs.size());
  }
}

void AddElements(ValueType type, std::span<const std::string_view> elements,
                 std::span<const Expiry> field_expiries, Collection* collection) {
  if (type == ValueType::kList) return static_cast<ElementList&>(*collection).Append(elements);
  if (type == ValueType::kPathHash) return AddPaths(elements, static_cast<PathHash*>(collection));
  auto& table = static_cast<FieldTable&>(*collection);
  if (table.size() == 0 && table.packed()) {
    return TableBuilder::Fill(
        type == ValueType::kSet ? elements : elements.first(elements.size() / 2 * 2),
        field_expiries, &table);
  }
  if (type == ValueType::kSet) {
    for (size_t i = 0; i < elements.size(); ++i)
      table.Put(elements[i], "", field_expiries.empty() ? Expiry{} : field_expiries[i]);
    return;
  }
  for (size_t i = 0; i + 1 < elements.size(); i += 2) {
    if (type == ValueType::kHash) {
      table.Put(elements[i], elements[i + 1],
                field_expiries.empty() ? Expiry{} : field_expiries[i / 2]);
      continue;
    }
    double score = 0;
    std::memcpy(&score, elements[i + 1].data(), sizeof(score));
    static_cast<SortedTable&>(table).PutScore(elements[i], score);
  }
}

size_t CountElements(ValueType type, const Collection& collection) {
  const bool singles = type == ValueType::kList || type == ValueType::kSet;
  size_t elements = collection.size() * (singles ? 1 : 2);
  if (type == ValueType::kPathHash) {
    static_cast<const PathHash&>(collection).ForEach([&elements](const StoredPath& stored) {
      elements += 2 * stored.fields.size();
    });
  }
  return elements;
}

void StoreCollection(Call& call, const Key& key, ValueType type,
                     std::unique_ptr<Collection> value) {
  const DatabaseId database = call.session.database;
  Entry* old = Peek(call, database, key);
  if (value->size() == 0) {
    if (old == nullptr) return;
    Remove(call, key, old);
  } else {
    NoteNew(call.data,
            call.data.keys.PutCollection(database, key, old, type, std::move(value), {}));
    if (old == nullptr) NoteKeyEvent(call, KeyEventKind::kNew, "new", key.text);
  }
  Changed(call);
}

CollectionKey::CollectionKey(Call& call, const Key& key, ValueType type)
    : call_(call), key_(key), type_(type) {
  const bool writes = call.command.Has(CommandFlag::kWrite);
  entry_ = writes ? FindToWrite(call, key) : const_cast<Entry*>(FindToRead(call, key));
  if (entry_ == nullptr || entry_->type() == type) return;
  ok_ = false;
  entry_ = nullptr;
  call.reply.Error(kWrongType);
}

Collection& CollectionKey::Change() {
  DataState& data = call_.data;
  const DatabaseId database = call_.session.database;
  if (entry_ != nullptr) {
    data.keys.Touch(database, entry_);
  } else {
    entry_ = data.keys.PutCollection(database, key_, nullptr, type_,
                                     MakeCollection(data.keys, type_, {}), {});
    NoteNew(data, entry_);
    Note(KeyEventKind::kNew, "new");
  }
  return *CollectionOf(*entry_);
}

Collection& CollectionKey::ChangeQuietly() {
  if (entry_ == nullptr) return Change();
  call_.data.keys.TouchQuietly(call_.session.database, entry_);
  return *CollectionOf(*entry_);
}

void CollectionKey::DropIfEmpty() {
  if (entry_ == nullptr || CollectionOf(*entry_)->size() != 0) return;
  Remove(call_, key_, entry_);
  entry_ = nullptr;
}

SetKey::~SetKey() {
  if (changed_ && entry() != nullptr)
    call().data.keys.Reschedule(call().session.database, *entry());
}

void SetKey::RemoveIfExpiredMember(std::string_view member) {
  const std::optional<Field> found = value()->Find(member);
  if (!found || !found->expiry.IsOverAt(ExpiryClock(call()))) return;
  DataState& data = call().data;
  Change().Erase(member);
  ++data.stats.expired_fields;
  const std::array<std::string_view, 3> words = {"SREM", name(), member};
  if (!data.replica) data.log.AppendAutomatic(call().session.database.value, words);
  Note(KeyEventKind::kExpired, "sexpired");
  // A replica deletes the key with its last member, and the key's own expiry with it.
  DropIfEmpty();
}

void RemoveExpiredBeforeStore(Call& call, const Key& key) {
  if (!call.command.Has(CommandFlag::kWrite) || call.data.replica || !ExpiryClock(call).exists())
    return;
  const Entry* const entry = call.data.keys.Find(call.session.database, key);
  if (entry != nullptr && entry->type() == ValueType::kSet)
    RemoveExpiredFields(&call.data, call.session.database, key);
}

std::shared_ptr<const Collection> WithoutHiddenMembers(const Call& call, const Entry& entry) {
  const Collection* const whole = CollectionOf(entry);
  const Expiry now = ExpiryClock(call);
  if (entry.type() != ValueType::kSet ||
      static_cast<const FieldTable*>(whole)->CountOverAt(now) == 0) {
    return {std::shared_ptr<void>(), whole};
  }
  std::unique_ptr<Collection> copy = whole->Copy();
  static_cast<FieldTable&>(*copy).EraseOverAt(now);
  return copy;
}

std::vector<FieldTable::Place> DrawFields(const FieldTable& table, int64_t count, Rng* rng,
                                          Expiry now) {
  const size_t live = table.size() - table.CountOverAt(now);
  const auto is_live = [&](FieldTable::Place field) {
    return live == table.size() || !table.at(field).expiry.IsOverAt(now);
  };
  const bool repeats = count < 0;
  const auto wanted = static_cast<uint64_t>(repeats ? -count : count);
  std::vector<FieldTable::Place> drawn;
  // A few of many are drawn until they will do. Otherwise all are listed first.
  const bool few = repeats ? live * 3 > table.size() || wanted < live : wanted < (live + 2) / 3;
  constexpr uint64_t kMaxLinearDraws = 4;
  if (few && (wanted <= kMaxLinearDraws || !table.random_is_linear())) {
    std::set<FieldTable::Place> seen;
    while (drawn.size() < wanted) {
      const FieldTable::Place field = table.Random(rng);
      if (is_live(field) && (repeats || seen.insert(field).second)) drawn.push_back(field);
    }
    return drawn;
  }
  uint64_t position = 0;
  do {
    position = table.Scan(position, Index::kSplitAt, [&](FieldTable::Place field) {
      if (is_live(field)) drawn.push_back(field);
    });
  } while (position != 0);
  if (repeats) {
    std::vector<FieldTable::Place> repeated(wanted);
    for (FieldTable::Place& field : repeated) field = drawn[rng->Below(live)];
    return repeated;
  }
  if (wanted >= drawn.size()) return drawn;
  for (size_t i = 0; i < wanted; ++i) {
    std::swap(drawn[i], drawn[i + rng->Below(drawn.size() - i)]);
  }
  drawn.resize(wanted);
  return drawn;
}

std::optional<int64_t> ReadCount(Call& call, std::string_view word, int64_t least,
                                 std::string_view error) {
  const std::optional<int64_t> count = ParseInteger(word);
  if (count && *count >= least) return count;
  call.reply.Error(error);
  return std::nullopt;
}

// With a negative count the same field may come several times. DEVIATION: Valkey has no limit, and
// one small command can fill its memory.
constexpr int64_t kMaxRepeated = 1 << 24;

// Reads `count [option]`. Returns nothing after an error reply.
static std::optional<int64_t> ReadDrawCount(Call& call, std::string_view option) {
  const std::optional<int64_t> count = ReadInRange(call, call.words[2], -INT64_MAX);
  if (!count) return std::nullopt;
  const bool with_values = call.words.size() == 4 && IsWord(call.words[3], option);
  if (call.words.size() > 3 && !with_values) {
    call.reply.Error(kSyntaxError);
  } else if (with_values && std::abs(*count) > INT64_MAX / 2) {
    call.reply.Error("ERR value is out of range");
  } else {
    return count;
  }
  return std::nullopt;
}

void ReplyDrawn(Call& call, ValueType type, std::string_view option,
                void (*reply_value)(Call& call, const Field& field)) {
  if (reply_value == nullptr && call.words.size() > 3) return call.reply.Error(kSyntaxError);
  const bool with_values = call.words.size() > 3;
  std::optional<int64_t> count;
  if (call.words.size() > 2) {
    count = ReadDrawCount(call, option);
    if (!count) return;
  }
  const TypedKey<FieldTable> key(call, call.keys[0], type);
  if (!key.ok()) return;
  const Expiry now = ExpiryClock(call);
  if (key.size() == 0 || key.size() == key.value()->CountOverAt(now)) {
    return count ? call.reply.Array(0) : call.reply.Null();
  }
  if (count.value_or(0) < -kMaxRepeated) {
    return call.reply.Error("ERR value is out of range, must be at least -" +
                            std::to_string(kMaxRepeated));
  }
  const FieldTable& table = *key.value();
  const auto drawn = DrawFields(table, count.value_or(-1), &call.data.rng, now);
  if (!count) return call.reply.Bulk(table.at(drawn[0]).name.view());
  const bool pairs = with_values && call.reply.resp3();
  call.reply.Array(drawn.size() * (with_values && !pairs ? 2 : 1));
  for (const FieldTable::Place place : drawn) {
    const Field field = table.at(place);
    if (pairs) call.reply.Array(2);
    call.reply.Bulk(field.name.view());
    if (with_values) reply_value(call, field);
  }
}

std::optional<PopOptions> ReadPopOptions(Call& call, std::string_view first, std::string_view last,
                                         size_t at) {
  const auto keys = ReadCount(call, call.words[at], 1, "ERR numkeys should be greater than 0");
  if (!keys) return std::nullopt;
  auto rest = call.words.subspan(std::min(at + 1 + static_cast<size_t>(*keys), call.words.size()));
  const bool has_end = !rest.empty() && (IsWord(rest[0], first) || IsWord(rest[0], last));
  PopOptions options;
  options.first = has_end && IsWord(rest[0], first);
  size_t expected = 1;
  if (has_end && rest.size() >= 3 && IsWord(rest[1], "count")) {
    const auto count = ReadCount(call, rest[2], 1, "ERR count should be greater than 0");
    if (!count) return std::nullopt;
    options.count = static_cast<uint64_t>(*count);
    expected = 3;
  }
  if (has_end && rest.size() == expected) return options;
  call.reply.Error(kSyntaxError);
  return std::nullopt;
}

}  // namespace gossamer
