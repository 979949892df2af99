// The commands of keys whatever their values are. SOURCE: Valkey 9.1, db.c and object.c
// objectCommand().
#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>

#include "core/base/strings.h"
#include "core/commands/dispatch/arguments.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/help.h"
#include "core/commands/state/access_clock.h"
#include "core/commands/table/families.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

// ---- Presence ----

void Del(Call& call) {
  int64_t removed = 0;
  for (const Key& key : call.keys) {
    Entry* entry = Peek(call, call.session.database, key);
    if (entry == nullptr) continue;
    Remove(call, key, entry);
    ++removed;
  }
  Changed(call, static_cast<uint64_t>(removed));
  call.reply.Integer(removed);
}

void Exists(Call& call) {
  const auto present = std::count_if(call.keys.begin(), call.keys.end(), [&](const Key& key) {
    return PeekToRead(call, key) != nullptr;
  });
  call.reply.Integer(present);
}

void Touch(Call& call) {
  const bool no_touch = std::exchange(call.session.no_touch, false);
  const auto present = std::count_if(call.keys.begin(), call.keys.end(), [&](const Key& key) {
    return FindToRead(call, key) != nullptr;
  });
  call.session.no_touch = no_touch;
  call.reply.Integer(present);
}

void Type(Call& call) {
  const Entry* entry = PeekToRead(call, call.keys[0]);
  call.reply.Simple(entry == nullptr ? "none" : TypeNameOf(entry->type()));
}

// ---- Copies ----

enum class SourceKey : uint8_t { kStays, kGoes };

// Gives `to` in `database` what the first key has. REQUIRES: that is there, and is another key.
void Transfer(Call& call, DatabaseId database, const Key& to, SourceKey source) {
  Keyspace& keys = call.data.keys;
  const DatabaseId own = call.session.database;
  Entry* const from = keys.Find(own, call.keys[0]);
  const uint32_t clock = from->last_use();
  const Expiry expiry = from->expiry();
  const ValueType type = from->type();
  Entry* const old = keys.Find(database, to);
  Entry* entry = nullptr;
  if (type == ValueType::kString && source == SourceKey::kGoes) {
    entry = keys.MoveString(own, call.keys[0], from, database, to);
  } else if (type == ValueType::kString) {
    entry = keys.Put(database, to, old, from->value(), expiry);
    entry->set_form(from->form());
  } else {
    auto value = source == SourceKey::kGoes ? keys.TakeCollection(own, call.keys[0], from)
                                            : CollectionOf(*from)->Copy();
    entry = keys.PutCollection(database, to, old, type, std::move(value), expiry);
  }
  entry->set_last_use(clock);
  // RENAME and COPY also announce a key that they replace.
  if (old != nullptr && call.command.name == "move") return;
  NoteKeyEvent(&call.data, KeyEventKind::kNew, "new", database, to.text);
}

void MoveName(Call& call, bool replace) {
  const Key& from = call.keys[0];
  const Key& to = call.keys[1];
  const DatabaseId database = call.session.database;
  Entry* entry = Peek(call, database, from);
  if (entry == nullptr) return call.reply.Error(kNoSuchKey);
  if (from.text == to.text) return replace ? call.reply.Simple("OK") : call.reply.Integer(0);
  if (!replace && Peek(call, database, to) != nullptr) return call.reply.Integer(0);
  Transfer(call, database, to, SourceKey::kGoes);
  NoteKeyEvent(call, KeyEventKind::kGeneric, "rename_from", from.text);
  NoteKeyEvent(call, KeyEventKind::kGeneric, "rename_to", to.text);
  Changed(call);
  replace ? call.reply.Simple("OK") : call.reply.Integer(1);
}

void Rename(Call& call) { MoveName(call, true); }
void RenameNx(Call& call) { MoveName(call, false); }

void Copy(Call& call) {
  DatabaseId database = call.session.database;
  bool replace = false;
  for (size_t at = 3; at < call.words.size(); ++at) {
    if (IsWord(call.words[at], "replace")) {
      replace = true;
    } else if (IsWord(call.words[at], "db") && at + 1 < call.words.size()) {
      const auto read = ReadDatabase(call, call.words[++at]);
      if (!read) return;
      database = *read;
    } else {
      return call.reply.Error(kSyntaxError);
    }
  }
  if (database == call.session.database && call.keys[0].text == call.keys[1].text) {
    return call.reply.Error("ERR source and destination objects are the same");
  }
  const Entry* entry = FindToRead(call, call.keys[0]);
  if (entry == nullptr) return call.reply.Integer(0);
  if (Peek(call, database, call.keys[1]) != nullptr && !replace) return call.reply.Integer(0);
  Transfer(call, database, call.keys[1], SourceKey::kStays);
  NoteKeyEvent(&call.data, KeyEventKind::kGeneric, "copy_to", database, call.keys[1].text);
  Changed(call);
  call.reply.Integer(1);
}

// Not every replica knows REPLACE, so they delete the other key first.
void LogReplacingMove(Call& call, DatabaseId target, bool replaces) {
  call.data.log.BeginTransaction();
  if (replaces) {
    const DatabaseId own = std::exchange(call.session.database, target);
    LogDeletion(call, call.words[1]);
    call.session.database = own;
  }
  LogAs(call, call.words.first(3));
  call.data.log.EndTransaction();
}

// MOVE key db [REPLACE]
void Move(Call& call) {
  const bool replace = call.words.size() == 4 && IsWord(call.words[3], "replace");
  if (call.words.size() > 3 && !replace) return call.reply.Error(kSyntaxError);
  const auto database = ReadDatabase(call, call.words[2]);
  if (!database) return;
  if (*database == call.session.database) {
    return call.reply.Error("ERR source and destination objects are the same");
  }
  const Key& key = call.keys[0];
  Entry* entry = Peek(call, call.session.database, key);
  if (entry == nullptr) return call.reply.Integer(0);
  const bool taken = Peek(call, *database, key) != nullptr;
  if (taken && !replace) return call.reply.Integer(0);
  Transfer(call, *database, key, SourceKey::kGoes);
  if (replace) LogReplacingMove(call, *database, taken);
  NoteKeyEvent(call, KeyEventKind::kGeneric, "move_from", key.text);
  NoteKeyEvent(&call.data, KeyEventKind::kGeneric, "move_to", *database, key.text);
  Changed(call);
  call.reply.Integer(1);
}

void Migrate(Call& call) { call.host.RunMigrate(call); }

// ---- OBJECT ----

// Returns the entry, or null with a null in the reply.
const Entry* ObjectOf(Call& call) {
  const Entry* entry = call.command.name.starts_with("object")
                           ? PeekToRead(call, call.keys[0])
                           : Peek(call, call.session.database, call.keys[0]);
  if (entry == nullptr) call.reply.Null();
  return entry;
}

void ObjectEncoding(Call& call) {
  if (const Entry* entry = ObjectOf(call)) call.reply.Bulk(EncodingOf(call.data.options, *entry));
}

void ObjectRefCount(Call& call) {
  if (ObjectOf(call) != nullptr) call.reply.Integer(1);
}

void ObjectIdleTime(Call& call) {
  const Entry* entry = ObjectOf(call);
  if (entry == nullptr) return;
  if (CountsUses(call.data)) {
    return call.reply.Error(
        "ERR An LFU maxmemory policy is selected, idle time not tracked. Please note that when "
        "switching between policies at runtime LRU and LFU data will take some time to adjust.");
  }
  call.reply.Integer(IdleSeconds(call.data, *entry));
}

void ObjectFreq(Call& call) {
  const Entry* entry = ObjectOf(call);
  if (entry == nullptr) return;
  if (!CountsUses(call.data)) {
    return call.reply.Error(
        "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note "
        "that "
        "when switching between policies at runtime LRU and LFU data will take some time to "
        "adjust.");
  }
  call.reply.Integer(Frequency(call.data, *entry));
}

// ---- Memory ----

// MEMORY USAGE key [SAMPLES count].
void MemoryUsage(Call& call) {
  for (size_t at = 3; at < call.words.size(); at += 2) {
    if (at + 1 == call.words.size() || !IsWord(call.words[at], "samples")) {
      return call.reply.Error(kSyntaxError);
    }
    const std::optional<int64_t> samples = ParseInteger(call.words[at + 1]);
    if (!samples || *samples < 0) return call.reply.Error(samples ? kSyntaxError : kNotInteger);
  }
  if (const Entry* entry = ObjectOf(call)) {
    const size_t inside =
        entry->type() == ValueType::kString ? 0 : CollectionOf(*entry)->memory_bytes();
    call.reply.Integer(static_cast<int64_t>(Slab::RoomFor(entry->bytes()) + inside));
  }
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kKeyCommands[] = {
    {"copy", -3, kWrite | kDenyOom, kKeyspace, "6.2.0", Copy, "Copies a key.",
     {{KeyAt(1, kRead | kAccess), KeyAt(2, kOverwrite | kUpdate)}}},
    {"del", -2, kWrite, kKeyspace, "1.0.0", Del, "Deletes keys.", {KeysFrom(1, kRemove | kDelete)},
     "", "request_policy:multi_shard response_policy:agg_sum"},
    {"exists", -2, kReadOnly | kFast, kKeyspace, "1.0.0", Exists,
     "Counts how many of the given keys exist.", {KeysFrom(1, kRead)}, "",
     "request_policy:multi_shard response_policy:agg_sum"},
    {"memory|usage", -3, kReadOnly, kNone, "4.0.0", MemoryUsage, "Return the memory that a key uses, in bytes.",
     {KeyAt(2, kRead)}, "USAGE <key> [SAMPLES <count>]"},
    {"migrate", -6, kWrite | kMovableKeys, kKeyspaceDangerous, "2.6.0", Migrate,
     "Moves keys to another server.",
     {{KeyAt(3, kReadWrite | kAccess | kDelete), KeysAfter("KEYS", -2, kReadWrite | kAccess | kDelete | kIncomplete, -1)}},
     "", "nondeterministic_output"},
    {"move", -3, kWrite | kFast, kKeyspace, "1.0.0", Move, "Moves a key to another database.",
     {KeyAt(1, kReadWrite | kAccess | kUpdate)}},
    {"object", -2, kNoFlags, kNone, "2.2.3", WriteHelp, "Inspects the internals of a key."},
    {"object|encoding", 3, kReadOnly, kKeyspace, "2.2.3", ObjectEncoding, "Return the internal encoding of the value.",
     {KeyAt(2, kRead)}, "ENCODING <key>", "nondeterministic_output"},
    {"object|freq", 3, kReadOnly, kKeyspace, "4.0.0", ObjectFreq,
     "Return the key's logarithmic access frequency counter.", {KeyAt(2, kRead)}, "FREQ <key>",
     "nondeterministic_output"},
    {"object|help", 2, kLoading | kStale, kKeyspace, "6.2.0", WriteHelp, "Print this help.", {}, "HELP"},
    {"object|idletime", 3, kReadOnly, kKeyspace, "2.2.3", ObjectIdleTime,
     "Return the seconds since the key was last accessed.", {KeyAt(2, kRead)}, "IDLETIME <key>", "nondeterministic_output"},
    {"object|refcount", 3, kReadOnly, kKeyspace, "2.2.3", ObjectRefCount,
     "Return the reference count of the value, which is always 1.", {KeyAt(2, kRead)}, "REFCOUNT <key>",
     "nondeterministic_output"},
    {"rename", 3, kWrite, kKeyspace, "1.0.0", Rename, "Renames a key.",
     {{KeyAt(1, kReadWrite | kAccess | kDelete), KeyAt(2, kOverwrite | kUpdate)}}},
    {"renamenx", 3, kWrite | kFast, kKeyspace, "1.0.0", RenameNx,
     "Renames a key if the new name does not exist.",
     {{KeyAt(1, kReadWrite | kAccess | kDelete), KeyAt(2, kOverwrite | kInsert)}}},
    {"touch", -2, kReadOnly | kFast, kKeyspace, "3.2.1", Touch, "Updates the last access time of keys.",
     {KeysFrom(1, kRead)}, "", "request_policy:multi_shard response_policy:agg_sum"},
    {"type", 2, kReadOnly | kFast, kKeyspace, "1.0.0", Type, "Returns the type of a value.",
     {KeyAt(1, kRead)}},
    {"unlink", -2, kWrite | kFast, kKeyspace, "4.0.0", Del, "Deletes keys.",
     {KeysFrom(1, kRemove | kDelete)}, "", "request_policy:multi_shard response_policy:agg_sum"},
};
// clang-format on

bool IsPackedList(const ElementList& list, int64_t limit) {
  // Valkey packs no more than this whatever the number of elements.
  constexpr size_t kMaxCountedBytes = 8192;
  if (limit >= 0) {
    return list.size() <= static_cast<size_t>(std::max<int64_t>(limit, 1)) &&
           list.packed_bytes() <= kMaxCountedBytes;
  }
  return list.packed_bytes() <= size_t{2048} << std::min<int64_t>(-limit, 5);
}

std::string_view EncodingOfCollection(const DataOptions& options, const Entry& entry) {
  const Collection& value = *CollectionOf(entry);
  const auto is_packed = [&value](int64_t elements, int64_t bytes) {
    const auto& table = static_cast<const FieldTable&>(value);
    return table.most() <= static_cast<size_t>(elements) &&
           table.longest() <= static_cast<size_t>(bytes);
  };
  switch (entry.type()) {
    case ValueType::kList:
      return IsPackedList(static_cast<const ElementList&>(value), options.packed_list)
                 ? "listpack"
                 : "quicklist";
    case ValueType::kStream:
    case ValueType::kPathHash:
      return TypeNameOf(entry.type());
    case ValueType::kHash:
      return is_packed(options.packed_hash_fields, options.packed_hash_bytes) ? "listpack"
                                                                              : "hashtable";
    case ValueType::kSortedSet:
      return is_packed(options.packed_sorted_members, options.packed_sorted_bytes) ? "listpack"
                                                                                   : "btree";
    default:
      break;
  }
  if (!HasExpiringFields(entry) && value.size() <= static_cast<size_t>(options.packed_integers)) {
    bool whole = true;
    static_cast<const FieldTable&>(value).ForEach([&whole](const Field& member) {
      whole = whole && ParseInteger(member.name.view()).has_value();
    });
    if (whole) return "intset";
  }
  return is_packed(options.packed_set_members, options.packed_set_bytes) ? "listpack" : "hashtable";
}

}  // namespace

std::string_view TypeNameOf(ValueType type) {
  constexpr std::array<std::string_view, 7> kNames = {"string", "list",   "set",     "zset",
                                                      "hash",   "stream", "pathhash"};
  return kNames[static_cast<size_t>(type)];
}

std::string_view EncodingOf(const DataOptions& options, const Entry& entry) {
  if (entry.type() != ValueType::kString) return EncodingOfCollection(options, entry);
  if (entry.form() == StringForm::kEdited) return "raw";
  if (entry.form() == StringForm::kPlain && ParseInteger(entry.value())) return "int";
  // Valkey embeds a string if its object, with the key and the expiry, fits into this size.
  constexpr size_t kMaxEmbedded = 128;
  const size_t headers = (entry.key().size() < 32 ? 15 : 17) + (entry.expires() ? 8 : 0);
  return headers + entry.key().size() + entry.value().size() <= kMaxEmbedded ? "embstr" : "raw";
}

std::span<const Command> KeyCommands() { return kKeyCommands; }

}  // namespace gossamer
