// The commands that look at all keys. SOURCE: Valkey 9.1, db.c scanGenericCommand() and
// keysCommand().
#include <algorithm>
#include <array>
#include <bit>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/table/families.h"
#include "core/commands/types/field_scan.h"
#include "core/commands/util/glob.h"
#include "core/commands/util/numbers.h"
#include "core/resp/double_text.h"
#include "core/slots/key_slot.h"

namespace gossamer {
namespace {

// ---- SCAN ----

// Clients keep cursors in doubles and signed integers, so cursors stay below 2^53. Only the first
// bits of a position in an index are set, more of them as the index grows; in reverse order they
// make a small number.
uint64_t ReverseBits(uint64_t bits) {
  bits = (bits & 0x5555555555555555u) << 1 | (bits >> 1 & 0x5555555555555555u);
  bits = (bits & 0x3333333333333333u) << 2 | (bits >> 2 & 0x3333333333333333u);
  bits = (bits & 0x0f0f0f0f0f0f0f0fu) << 4 | (bits >> 4 & 0x0f0f0f0f0f0f0f0fu);
  return std::byteswap(bits);
}

uint64_t CursorOf(const Keyspace& keys, KeyPosition position) {
  return ReverseBits(position.hash) * keys.slots() + position.slot;
}

// Every number is a position, also one that no reply has contained.
KeyPosition PositionOf(const Keyspace& keys, uint64_t cursor) {
  return {static_cast<Slot>(cursor % keys.slots()), ReverseBits(cursor / keys.slots())};
}

struct ScanOptions {
  int64_t count = 10;
  std::optional<std::string_view> pattern;
  std::string type;
  std::optional<Slot> slot;  // of CLUSTERSCAN alone
  bool no_values = false;    // of HSCAN and ZSCAN
};

bool IsTypeName(std::string_view name) {
  for (const ValueType type :
       {ValueType::kString, ValueType::kList, ValueType::kSet, ValueType::kSortedSet,
        ValueType::kHash, ValueType::kStream, ValueType::kPathHash}) {
    if (TypeNameOf(type) == name) return true;
  }
  return false;
}

// Reads the options from that word on. Returns an error, or nothing.
std::string ReadScanOptions(const Call& call, size_t first, ScanOptions* options) {
  for (size_t at = first; at < call.words.size(); at += 2) {
    const bool no_values = IsWord(call.words[at], "novalues");
    if (no_values || IsWord(call.words[at], "noscores")) {
      if (call.command.name != (no_values ? "hscan" : "zscan")) {
        return no_values ? "ERR NOVALUES option can only be used in HSCAN"
                         : "ERR NOSCORES option can only be used in ZSCAN";
      }
      options->no_values = true;
      --at;
      continue;
    }
    if (at + 1 == call.words.size()) return std::string(kSyntaxError);
    const std::string_view word = call.words[at];
    const std::string_view value = call.words[at + 1];
    if (IsWord(word, "count")) {
      const std::optional<int64_t> count = ParseInteger(value);
      if (!count) return std::string(kNotInteger);
      if (*count < 1) return std::string(kSyntaxError);
      options->count = *count;
    } else if (IsWord(word, "match")) {
      options->pattern = value;
    } else if (IsWord(word, "type") && first == 2) {
      options->type = Lower(value);
      if (!IsTypeName(options->type)) return "ERR unknown type name '" + std::string(value) + "'";
    } else if (IsWord(word, "slot") && call.command.name == "clusterscan") {
      if (options->slot) return "ERR SLOT option can only be specified once";
      const std::optional<int64_t> slot = ParseInteger(value);
      if (!slot || *slot < 0 || *slot >= kSlots) return "ERR Invalid or out of range slot";
      options->slot = static_cast<Slot>(*slot);
    } else {
      return std::string(kSyntaxError);
    }
  }
  return "";
}

// Found collects the keys that a scan is to tell of.
class Found {
 public:
  // Both outlive it.
  Found(Call& call, const ScanOptions& options) : call_(call), options_(options) {}

  void Add(const Entry* entry) {
    if (options_.pattern && !GlobMatches(*options_.pattern, entry->key())) return;
    if (!options_.type.empty() && options_.type != TypeNameOf(entry->type())) return;
    (IsOver(call_, *entry) ? over_ : keys_).emplace_back(entry->key());
  }

  void Reply(std::string_view cursor) {
    // Looking up an expired key removes it.
    for (const std::string& key : over_) {
      Peek(call_, call_.session.database, call_.data.keys.KeyOf(key));
    }
    call_.reply.Array(2);
    call_.reply.Bulk(cursor);
    call_.reply.Array(keys_.size());
    for (const std::string& key : keys_) call_.reply.Bulk(key);
  }

 private:
  Call& call_;
  const ScanOptions& options_;
  std::vector<std::string> keys_;
  std::vector<std::string> over_;
};

// As Keyspace::Scan, but only in the slot of the pattern's hash tag, if it has one.
template <class Visit>
KeyPosition ScanMatching(const Call& call, std::string_view pattern, KeyPosition from, size_t least,
                         Visit visit) {
  const Keyspace& keys = call.data.keys;
  const std::optional<Slot> slot = keys.slots() == 1 ? std::nullopt : SlotOfPattern(pattern);
  if (!slot) return keys.Scan(call.session.database, from, least, visit, Keyspace::Reach::kShown);
  if (from.slot > *slot || keys.hidden(*slot)) return {};
  const uint64_t next =
      keys.ScanSlot(call.session.database, *slot, from.slot == *slot ? from.hash : 0, least, visit);
  return next == 0 ? KeyPosition{} : KeyPosition{*slot, next};
}

void Scan(Call& call) {
  const std::optional<uint64_t> given = ParseLenientUnsigned(call.words[1]);
  if (!given) return call.reply.Error("ERR invalid cursor");
  uint64_t cursor = *given;
  ScanOptions options;
  const std::string error = ReadScanOptions(call, 2, &options);
  if (!error.empty()) return call.reply.Error(error);
  Found found(call, options);
  const uint64_t high_bit = call.data.Has(Bug::kCursorAbove53Bits) ? uint64_t{1} << 63 : 0;
  KeyPosition next = ScanMatching(
      call, options.pattern.value_or("*"), PositionOf(call.data.keys, cursor & ~high_bit),
      static_cast<size_t>(options.count), [&found](const Entry* entry) { found.Add(entry); });
  if (call.data.Has(Bug::kScanSkipsSlot) && next.hash != 0) {
    next = {static_cast<Slot>((next.slot + 1U) % call.data.keys.slots()), 0};
  }
  cursor = CursorOf(call.data.keys, next);
  found.Reply(std::to_string(cursor == 0 ? 0 : cursor | high_bit));
}

// Valkey shows the scores of a large sorted set with 17 digits here, unlike anywhere else.
std::string ScannedScore(const Call& call, const FieldTable& set, double score) {
  const bool packed = IsListpackSize(call.data.options, set.most(), set.longest());
  return packed ? DoubleText(score) : absl::StrFormat("%.17g", score);
}

// HSCAN, SSCAN and ZSCAN.
void ScanFields(Call& call) {
  const std::string_view name = call.command.name;
  const ValueType type = name == "hscan"   ? ValueType::kHash
                         : name == "sscan" ? ValueType::kSet
                                           : ValueType::kSortedSet;
  const std::optional<uint64_t> cursor = ParseLenientUnsigned(call.words[2]);
  if (!cursor) return call.reply.Error("ERR invalid cursor");
  const TypedKey<FieldTable> key(call, call.keys[0], type);
  if (!key.ok()) return;
  ScanOptions options;
  // Without a key, the options are not checked.
  const std::string error = key.value() == nullptr ? "" : ReadScanOptions(call, 3, &options);
  if (!error.empty()) return call.reply.Error(error);
  const bool values = type != ValueType::kSet && !options.no_values;
  ReplyScannedFields(call, key.value(), {type, *cursor, options.count, options.pattern, values});
}

// ---- CLUSTERSCAN ----

// A cursor goes from node to node: `order-{tag}-position`. The tag sends the client to the node
// that has the slot. A position counts where keys stand in the same order, which each process draws
// for itself; elsewhere the slot is scanned from its beginning. SOURCE: Valkey 9.1, cluster.c
// clusterscanCommand().

struct ClusterCursor {
  std::string_view order;
  Slot slot = 0;
  uint64_t position = 0;
};

std::optional<ClusterCursor> ReadClusterCursor(std::string_view text) {
  const size_t end = text.rfind("}-");
  const size_t begin = end == std::string_view::npos ? end : text.rfind("-{", end);
  if (begin == std::string_view::npos || begin + 2 == end) return {};
  ClusterCursor cursor;
  cursor.order = text.substr(0, begin);
  cursor.slot = KeySlot(text.substr(begin + 2, end - begin - 2));
  if (!ParseU64(text.substr(end + 2), &cursor.position)) return {};
  return cursor;
}

// Returns a word of three letters that belongs to the slot. There is one for each.
std::string TagOf(Slot slot) {
  constexpr std::string_view kLetters =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  for (const char a : kLetters) {
    for (const char b : kLetters) {
      for (const char c : kLetters) {
        const std::array<char, 3> tag = {a, b, c};
        if (KeySlot({tag.data(), tag.size()}) == slot) return {tag.data(), tag.size()};
      }
    }
  }
  return "";
}

std::string ClusterCursorText(std::string_view order, Slot slot, uint64_t position) {
  return std::string(order) + "-{" + TagOf(slot) + "}-" + std::to_string(position);
}

// Returns a name for the order in which this process has its keys.
std::string OrderOf(const Keyspace& keys) {
  constexpr std::string_view kHex = "0123456789abcdef";
  // Few bits, as the seed is not for clients.
  uint64_t bits = keys.KeyOf("order").hash;
  std::string name = "g";
  for (int i = 0; i < 4; ++i, bits >>= 4) name += kHex[bits & 15];
  return name;
}

void ClusterScan(Call& call) {
  const DataState& data = call.data;
  if (!data.routing->in_cluster) {
    return call.reply.Error("ERR This instance has cluster support disabled");
  }
  ScanOptions options;
  if (const std::string error = ReadScanOptions(call, 2, &options); !error.empty()) {
    return call.reply.Error(error);
  }
  const std::optional<Slot> matched = SlotOfPattern(options.pattern.value_or("*"));
  if (!options.slot) options.slot = matched;
  Found found(call, options);
  if (matched && matched != options.slot) return found.Reply("0");
  // The first reply only says where to begin.
  if (call.words[1] == "0") return found.Reply(ClusterCursorText("0", options.slot.value_or(0), 0));
  const std::optional<ClusterCursor> cursor = ReadClusterCursor(call.words[1]);
  if (!cursor) return call.reply.Error("ERR Invalid cursor");
  if (options.slot && cursor->slot != *options.slot) {
    return call.reply.Error("ERR Cursor slot mismatch with SLOT argument");
  }
  const std::string order = OrderOf(data.keys);
  Slot slot = cursor->slot;
  uint64_t position = cursor->order == order ? cursor->position : 0;
  const auto most = static_cast<size_t>(options.count);
  size_t visited = 0;
  while (true) {
    position = data.keys.ScanSlot(call.session.database, slot, position, most - visited,
                                  [&](const Entry* entry) {
                                    ++visited;
                                    found.Add(entry);
                                  });
    if (position == 0) {
      if (options.slot || ++slot == kSlots) return found.Reply("0");
      if (!IsOfMyShard(*data.routing, slot)) return found.Reply(ClusterCursorText("0", slot, 0));
    }
    if (visited >= most) return found.Reply(ClusterCursorText(order, slot, position));
  }
}

// ---- KEYS, RANDOMKEY, DBSIZE ----

void Keys(Call& call) {
  const std::string_view pattern = call.words[1];
  constexpr size_t kAtOnce = 1000;
  std::vector<std::string_view> found;
  const auto add = [&](const Entry* entry) {
    if (GlobMatches(pattern, entry->key()) && !IsOver(call, *entry)) found.push_back(entry->key());
  };
  KeyPosition position;
  do {
    position = ScanMatching(call, pattern, position, kAtOnce, add);
  } while (!(position == KeyPosition{}));
  call.reply.Array(found.size());
  for (const std::string_view key : found) call.reply.Bulk(key);
}

void RandomKey(Call& call) {
  // Where all keys are over and may not be removed, one of them has to do.
  constexpr int kTries = 100;
  const Entry* entry = nullptr;
  for (int i = 0; i < kTries; ++i) {
    Entry* drawn = call.data.keys.Random(call.session.database, &call.data.rng);
    if (drawn == nullptr) break;
    entry = drawn;
    if (!IsOver(call, *drawn)) break;
    if (call.data.replica || call.data.options.import_mode || call.data.writes_paused()) continue;
    const std::string name(drawn->key());
    RemoveExpired(&call.data, call.session.database, call.data.keys.KeyOf(name), drawn);
    entry = nullptr;
  }
  entry == nullptr ? call.reply.Null() : call.reply.Bulk(entry->key());
}

void DbSize(Call& call) {
  call.reply.Integer(static_cast<int64_t>(call.data.keys.shown_size(call.session.database)));
}

// ---- FLUSHALL, FLUSHDB, SWAPDB ----

// Says whether the words ask for a flush that exists, with an error in the reply if not.
bool ReadFlushMode(Call& call) {
  const bool known =
      call.words.size() == 1 ||
      (call.words.size() == 2 && (IsWord(call.words[1], "sync") || IsWord(call.words[1], "async")));
  if (!known) call.reply.Error(kSyntaxError);
  return known;
}

// Puts an empty keyspace in the place of the keys, so that no client waits until they are freed.
void DropAllKeys(Call& call) {
  auto keys = std::make_unique<Keyspace>(call.data.keys.shape());
  call.data.keys.Exchange(keys.get());
  call.host.Discard(std::move(keys));
}

void FlushDb(Call& call) {
  if (call.data.Has(Bug::kFlushCutsSnapshot)) call.data.keys.EndCut();
  if (!ReadFlushMode(call)) return;
  const uint64_t removed = call.data.keys.size(call.session.database);
  call.data.migrations.OnFlush(SlotSet::All());
  call.data.hot_keys.Forget(call.session.database.value);
  if (removed == call.data.keys.size() && !call.data.keys.has_barrier()) {
    DropAllKeys(call);
  } else {
    const bool sync = IsWord(call.words.back(), "sync");
    call.data.keys.Clear(call.session.database,
                         sync ? Keyspace::Freeing::kNow : Keyspace::Freeing::kLazy);
  }
  Changed(call, std::max<uint64_t>(removed, 1));
  call.reply.Simple("OK");
}

void FlushAll(Call& call) {
  if (!ReadFlushMode(call)) return;
  const uint64_t removed = call.data.keys.size();
  call.host.BeforeFlush();
  call.data.migrations.OnFlush(SlotSet::All());
  DropAllKeys(call);
  call.data.hot_keys.Reset(call.data.now.mono);
  call.host.AfterFlushAll();
  Changed(call, std::max<uint64_t>(removed, 1));
  call.reply.Simple("OK");
}

void SwapDb(Call& call) {
  if (call.data.routing->in_cluster) {
    return call.reply.Error("ERR SWAPDB is not allowed in cluster mode");
  }
  std::vector<DatabaseId> databases;
  const std::optional<int64_t> numbers[] = {ParseInteger(call.words[1]),
                                            ParseInteger(call.words[2])};
  const auto is_int = [](std::optional<int64_t> n) { return n && std::in_range<int32_t>(*n); };
  if (!is_int(numbers[0])) return call.reply.Error("ERR invalid first DB index");
  if (!is_int(numbers[1])) return call.reply.Error("ERR invalid second DB index");
  for (const std::optional<int64_t>& number : numbers) {
    if (*number < 0 || *number >= call.data.keys.databases()) {
      return call.reply.Error("ERR DB index is out of range");
    }
    databases.push_back({static_cast<uint32_t>(*number)});
  }
  call.data.keys.Swap(databases[0], databases[1]);
  Changed(call);
  call.reply.Simple("OK");
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kScanCommands[] = {
    {"clusterscan", -2, kReadOnly, kKeyspace, "9.1.0", ClusterScan,
     "Iterates over the keys of the whole cluster with a cursor.", {KeyAt(1, kNotKey)}, "",
     "nondeterministic_output request_policy:special response_policy:special"},
    {"dbsize", 1, kReadOnly | kFast, kKeyspace, "1.0.0", DbSize, "Returns the number of keys.", {},
     "", "request_policy:all_shards response_policy:agg_sum"},
    {"flushall", -1, kWrite, kKeyspaceDangerous, "1.0.0", FlushAll,
     "Deletes all keys of all databases.", {}, "",
     "request_policy:all_shards response_policy:all_succeeded"},
    {"flushdb", -1, kWrite, kKeyspaceDangerous, "1.0.0", FlushDb,
     "Deletes all keys of the database.", {}, "",
     "request_policy:all_shards response_policy:all_succeeded"},
    {"hscan", -3, kReadOnly, kHash, "2.8.0", ScanFields,
     "Iterates over the fields of a hash with a cursor.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output"},
    {"keys", 2, kReadOnly, kKeyspaceDangerous, "1.0.0", Keys,
     "Returns all keys that match a pattern.", {}, "",
     "request_policy:all_shards nondeterministic_output_order"},
    {"randomkey", 1, kReadOnly, kKeyspace, "1.0.0", RandomKey, "Returns a random key.", {}, "",
     "request_policy:all_shards response_policy:special nondeterministic_output"},
    {"scan", -2, kReadOnly, kKeyspace, "2.8.0", Scan, "Iterates over the keys with a cursor.", {},
     "", "nondeterministic_output request_policy:special response_policy:special"},
    {"sscan", -3, kReadOnly, kSet, "2.8.0", ScanFields,
     "Iterates over the members of a set with a cursor.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output"},
    {"swapdb", 3, kWrite | kFast, kKeyspaceDangerous, "4.0.0", SwapDb, "Swaps two databases."},
    {"zscan", -3, kReadOnly, kSortedSet, "2.8.0", ScanFields,
     "Iterates over the members of a sorted set with a cursor.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output"},
};
// clang-format on

}  // namespace

void ReplyScannedFields(Call& call, const FieldTable* table, const FieldScan& scan) {
  std::vector<FieldTable::Place> found;
  const auto add = [&](FieldTable::Place place) {
    const Field field = table->at(place);
    if (field.expiry.IsOverAt(ExpiryClock(call))) return;
    if (!scan.pattern || GlobMatches(*scan.pattern, field.name.view())) found.push_back(place);
  };
  const auto count = static_cast<size_t>(scan.count);
  const uint64_t next = table == nullptr ? 0 : table->Scan(ReverseBits(scan.cursor), count, add);
  call.reply.Array(2);
  call.reply.Bulk(std::to_string(ReverseBits(next)));
  call.reply.Array(found.size() * (scan.values ? 2 : 1));
  for (const FieldTable::Place place : found) {
    const Field field = table->at(place);
    call.reply.Bulk(field.name.view());
    if (!scan.values) continue;
    call.reply.Bulk(scan.type == ValueType::kHash ? std::string(field.value.view())
                                                  : ScannedScore(call, *table, field.score));
  }
}

std::span<const Command> ScanCommands() { return kScanCommands; }

}  // namespace gossamer
