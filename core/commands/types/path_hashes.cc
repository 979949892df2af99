// The commands of path hashes. SOURCE: Valkey 9.2, t_path_hash.c phsetCommand() and its neighbours.
#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/arguments.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/table/families.h"
#include "core/commands/types/field_scan.h"
#include "core/commands/util/numbers.h"
#include "core/keyspace/path_hash.h"

namespace gossamer {
namespace {

using PathWords = std::span<const std::string_view>;

// The first key of the command.
struct PathKey : TypedKey<PathHash> {
  explicit PathKey(Call& call) : TypedKey(call, call.keys[0], ValueType::kPathHash) {}

  const FieldTable* Find(std::string_view path) const {
    return value() == nullptr ? nullptr : value()->Find(path);
  }
  size_t Count(std::string_view prefix) const {
    return value() == nullptr ? 0 : value()->Count(prefix);
  }
};

// A path with names of fields, or with names and values in turn.
struct PathFields {
  std::string_view path;
  PathWords words;
};

// Reads `FIELDS count ...` from word `at` on, and returns the words of so many fields. Returns none
// after an error reply.
PathWords ReadPathFields(Call& call, size_t at, size_t words_each) {
  if (at + 2 > call.words.size() || !IsWord(call.words[at], "fields")) {
    call.reply.Error(kSyntaxError);
    return {};
  }
  const std::optional<int64_t> count = ReadInRange(call, call.words[at + 1], 1);
  if (!count) return {};
  const PathWords rest = call.words.subspan(at + 2);
  const auto fields = static_cast<size_t>(*count);
  if (fields <= rest.size() / words_each) return rest.first(fields * words_each);
  call.reply.Error(kSyntaxError);
  return {};
}

// Reads `path FIELDS count ...` until the words end. Returns none after an error reply.
std::vector<PathFields> ReadPathGroups(Call& call, size_t words_each) {
  std::vector<PathFields> groups;
  for (size_t at = 2; at < call.words.size(); at += 3 + groups.back().words.size()) {
    groups.push_back({call.words[at], ReadPathFields(call, at + 1, words_each)});
    if (groups.back().words.empty()) return {};
  }
  return groups;
}

// ---- Setting ----

void PutPathFields(Call& call, PathKey* key, std::span<const PathFields> groups) {
  PathHash& hash = key->Change();
  for (const PathFields& group : groups) {
    hash.Change(group.path, [pairs = group.words](FieldTable& fields) {
      for (size_t i = 0; i < pairs.size(); i += 2) fields.Put(pairs[i], pairs[i + 1]);
    });
    Changed(call, group.words.size() / 2);
  }
  call.reply.Simple("OK");
}

// PHSET key path [FNX|FXX] FIELDS count field value ...
void PhSet(Call& call) {
  const bool only_present = IsWord(call.words[3], "fxx");
  const bool conditional = only_present || IsWord(call.words[3], "fnx");
  const size_t at = conditional ? 4 : 3;
  const PathFields group = {call.words[2], ReadPathFields(call, at, 2)};
  if (group.words.empty()) return;
  if (at + 2 + group.words.size() != call.words.size()) return call.reply.Error(kSyntaxError);
  PathKey key(call);
  if (!key.ok()) return;
  const FieldTable* const fields = conditional ? key.Find(group.path) : nullptr;
  for (size_t i = 0; conditional && i < group.words.size(); i += 2) {
    const bool present = fields != nullptr && fields->Contains(group.words[i]);
    if (present != only_present) return call.reply.Null();
  }
  PutPathFields(call, &key, {&group, 1});
}

void PhMSet(Call& call) {
  const std::vector<PathFields> groups = ReadPathGroups(call, 2);
  if (groups.empty()) return;
  PathKey key(call);
  if (key.ok()) PutPathFields(call, &key, groups);
}

// ---- Removing ----

void RemovePath(Call& call, PathKey* key, std::string_view path) {
  if (key->Find(path) == nullptr) return;
  call.data.keys.Discard(key->Change().Take(path));
  Changed(call);
}

void RemovePathFields(Call& call, PathKey* key, std::string_view path, PathWords names) {
  const FieldTable* const found = key->Find(path);
  const auto is_there = [found](std::string_view name) { return found->Contains(name); };
  if (found == nullptr || std::ranges::none_of(names, is_there)) return;
  PathHash& hash = key->Change();
  hash.Change(path, [&](FieldTable& fields) {
    for (const std::string_view name : names) Changed(call, fields.Erase(name) ? 1 : 0);
  });
  if (found->size() == 0) call.data.keys.Discard(hash.Take(path));
}

// PHDEL key path [field ...]
void PhDel(Call& call) {
  PathKey key(call);
  if (!key.ok()) return;
  const PathWords names = call.words.subspan(3);
  names.empty() ? RemovePath(call, &key, call.words[2])
                : RemovePathFields(call, &key, call.words[2], names);
  call.reply.Integer(static_cast<int64_t>(call.changes));
  key.DropIfEmpty();
}

// PHPATHDEL key path [WITHSUBPATHS]
void PhPathDel(Call& call) {
  const bool subpaths = call.words.size() == 4 && IsWord(call.words[3], "withsubpaths");
  if (call.words.size() != 3 && !subpaths) return call.reply.Error(kSyntaxError);
  PathKey key(call);
  if (!key.ok()) return;
  const std::string_view path = call.words[2];
  if (!subpaths) {
    RemovePath(call, &key, path);
  } else if (const size_t paths = key.Count(path); paths != 0) {
    call.data.keys.Discard(key.Change().TakeAll(path));
    Changed(call, paths);
  }
  call.reply.Integer(static_cast<int64_t>(call.changes));
  key.DropIfEmpty();
}

// ---- Reading one path ----

// For both, `fields` is null if the path is not stored.
void ReplyPathValues(Call& call, const FieldTable* fields, PathWords names) {
  for (const std::string_view name : names) {
    const std::optional<Field> field = fields == nullptr ? std::nullopt : fields->Find(name);
    field ? call.reply.Bulk(field->value.view()) : call.reply.Null();
  }
}

void ReplyPathMap(Call& call, const FieldTable* fields) {
  if (fields == nullptr) return call.reply.Map(0);
  call.reply.Map(fields->size());
  fields->ForEach([&call](const Field& field) {
    call.reply.Bulk(field.name.view());
    call.reply.Bulk(field.value.view());
  });
}

void PhGet(Call& call) {
  const PathKey key(call);
  if (!key.ok()) return;
  call.reply.Array(call.words.size() - 3);
  ReplyPathValues(call, key.Find(call.words[2]), call.words.subspan(3));
}

void PhMGet(Call& call) {
  const std::vector<PathFields> groups = ReadPathGroups(call, 1);
  if (groups.empty()) return;
  const PathKey key(call);
  if (!key.ok()) return;
  size_t names = 0;
  for (const PathFields& group : groups) names += group.words.size();
  call.reply.Array(names);
  for (const PathFields& group : groups) ReplyPathValues(call, key.Find(group.path), group.words);
}

void PhGetAll(Call& call) {
  const PathKey key(call);
  if (key.ok()) ReplyPathMap(call, key.Find(call.words[2]));
}

void PhPathExists(Call& call) {
  const PathKey key(call);
  if (key.ok()) call.reply.Integer(key.Find(call.words[2]) == nullptr ? 0 : 1);
}

// ---- Prefixes ----

// PHPATHCOUNT key [PREFIX prefix]
void PhPathCount(Call& call) {
  const bool has_prefix = call.words.size() == 4 && IsWord(call.words[2], "prefix");
  if (call.words.size() != 2 && !has_prefix) return call.reply.Error(kSyntaxError);
  const PathKey key(call);
  if (!key.ok()) return;
  call.reply.Integer(static_cast<int64_t>(key.Count(has_prefix ? call.words[3] : "")));
}

struct PrefixOptions {
  bool has_values() const { return all_fields || !names.empty(); }

  bool lengths = false;
  bool all_fields = false;
  bool excludes_self = false;
  PathWords names;
  std::optional<int64_t> count;
  std::optional<int64_t> max_bytes;
};

// Returns false after an error reply. No option may be repeated.
bool ReadPrefixOptions(Call& call, PrefixOptions* options) {
  for (size_t at = 3; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    const bool last = at + 1 == call.words.size();
    if (IsWord(word, "lengths") && !options->lengths) {
      options->lengths = true;
    } else if (IsWord(word, "excludeself") && !options->excludes_self) {
      options->excludes_self = true;
    } else if (IsWord(word, "withvalues") && !options->has_values()) {
      options->all_fields = true;
    } else if (IsWord(word, "fields") && !options->has_values()) {
      options->names = ReadPathFields(call, at, 1);
      if (options->names.empty()) return false;
      at += 1 + options->names.size();
    } else if (IsWord(word, "count") && !options->count && !last) {
      options->count = ReadInRange(call, call.words[++at], 1);
      if (!options->count) return false;
    } else if (IsWord(word, "maxpathlen") && !options->max_bytes && !last) {
      options->max_bytes = ReadInRange(call, call.words[++at], 0);
      if (!options->max_bytes) return false;
    } else {
      return Reject(call, kSyntaxError);
    }
  }
  return true;
}

void PhPrefixes(Call& call) {
  PrefixOptions options;
  if (!ReadPrefixOptions(call, &options)) return;
  const PathKey key(call);
  if (!key.ok()) return;
  if (key.value() == nullptr) return call.reply.Array(0);
  const std::string_view query = call.words[2];
  const auto count = static_cast<size_t>(options.count.value_or(INT64_MAX));
  const auto max_bytes = static_cast<size_t>(options.max_bytes.value_or(INT64_MAX));
  std::vector<StoredPath> found;
  key.value()->VisitPrefixes(query.substr(0, max_bytes), [&](const StoredPath& stored) {
    if (!options.excludes_self || stored.path.size() != query.size()) found.push_back(stored);
    return found.size() < count;
  });
  call.reply.Array(found.size());
  for (const StoredPath& stored : found) {
    if (options.has_values()) call.reply.Array(2);
    options.lengths ? call.reply.Integer(static_cast<int64_t>(stored.path.size()))
                    : call.reply.Bulk(stored.path);
    if (options.all_fields) ReplyPathMap(call, &stored.fields);
    if (options.names.empty()) continue;
    call.reply.Array(options.names.size());
    ReplyPathValues(call, &stored.fields, options.names);
  }
}

// ---- Scans ----

struct PathScanOptions {
  int64_t count = 10;
  std::optional<std::string_view> filter;
};

// Reads COUNT and the option `filter` from word `at` on. Returns false after an error reply.
bool ReadPathScanOptions(Call& call, size_t at, std::string_view filter, PathScanOptions* options) {
  std::optional<int64_t> count;
  for (; at < call.words.size(); at += 2) {
    if (at + 1 == call.words.size()) return Reject(call, kSyntaxError);
    if (IsWord(call.words[at], "count") && !count) {
      count = ReadInRange(call, call.words[at + 1], 1);
      if (!count) return false;
      options->count = *count;
    } else if (IsWord(call.words[at], filter) && !options->filter) {
      options->filter = call.words[at + 1];
    } else {
      return Reject(call, kSyntaxError);
    }
  }
  return true;
}

// PHSCAN key path cursor [MATCH pattern] [COUNT count]
void PhScan(Call& call) {
  const std::optional<uint64_t> cursor = ParseLenientUnsigned(call.words[3]);
  if (!cursor) return call.reply.Error("ERR invalid cursor");
  PathScanOptions options;
  if (!ReadPathScanOptions(call, 4, "match", &options)) return;
  const PathKey key(call);
  if (!key.ok()) return;
  ReplyScannedFields(call, key.Find(call.words[2]),
                     {.cursor = *cursor, .count = options.count, .pattern = options.filter});
}

// A cursor of PHPATHSCAN is this mark and the last path returned, in hexadecimal. It is the same in
// Valkey, so a scan can go on after a failover between the two.
constexpr std::string_view kPathCursorMark = "1:";

// Returns the least path that the scan may return next, or nothing after an error reply.
std::optional<std::string> ReadPathCursor(Call& call, std::string_view cursor,
                                          std::string_view prefix) {
  if (cursor == "0") return std::string(prefix);
  const std::string digits(cursor.substr(std::min(kPathCursorMark.size(), cursor.size())));
  if (!cursor.starts_with(kPathCursorMark) || digits.size() % 2 != 0 ||
      !std::ranges::all_of(digits, absl::ascii_isxdigit)) {
    call.reply.Error("ERR invalid cursor");
    return std::nullopt;
  }
  const std::string last = absl::HexStringToBytes(digits);
  if (last.starts_with(prefix)) return last + '\0';
  call.reply.Error("ERR cursor does not belong to the requested prefix");
  return std::nullopt;
}

// PHPATHSCAN key cursor [PREFIX prefix] [COUNT count]
void PhPathScan(Call& call) {
  PathScanOptions options;
  if (!ReadPathScanOptions(call, 3, "prefix", &options)) return;
  const std::string_view prefix = options.filter.value_or("");
  const std::optional<std::string> first = ReadPathCursor(call, call.words[2], prefix);
  if (!first) return;
  const PathKey key(call);
  if (!key.ok()) return;
  std::vector<std::string> paths;
  bool more = false;
  const auto add = [&](const StoredPath& stored) {
    if (!stored.path.starts_with(prefix)) return false;
    more = paths.size() == static_cast<size_t>(options.count);
    if (!more) paths.emplace_back(stored.path);
    return !more;
  };
  if (key.value() != nullptr) key.value()->VisitFrom(*first, add);
  call.reply.Array(2);
  call.reply.Bulk(more ? std::string(kPathCursorMark) + absl::BytesToHexString(paths.back()) : "0");
  call.reply.Array(paths.size());
  for (const std::string& path : paths) call.reply.Bulk(path);
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kPathHashCommands[] = {
    {"phdel", -3, kWrite, kPathHash, "9.2.0", PhDel,
     "Removes a path of a path hash, or some of its fields.",
     {KeyAt(1, kReadWrite | kAccess | kDelete)}},
    {"phget", -4, kReadOnly | kFast, kPathHash, "9.2.0", PhGet,
     "Returns field values of one path in a path hash.", {KeyAt(1, kRead | kAccess)}},
    {"phgetall", 3, kReadOnly, kPathHash, "9.2.0", PhGetAll,
     "Returns all that a path hash holds for one path.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output_order"},
    {"phmget", -6, kReadOnly | kFast, kPathHash, "9.2.0", PhMGet,
     "Returns field values of several paths in a path hash.", {KeyAt(1, kRead | kAccess)}},
    {"phmset", -7, kWrite | kDenyOom | kFast, kPathHash, "9.2.0", PhMSet,
     "Sets fields of several paths in a path hash.", {KeyAt(1, kReadWrite | kUpdate)}},
    {"phpathcount", -2, kReadOnly, kPathHash, "9.2.0", PhPathCount,
     "Counts the paths of a path hash, or those with a prefix.", {KeyAt(1, kRead | kAccess)}},
    {"phpathdel", -3, kWrite, kPathHash, "9.2.0", PhPathDel,
     "Removes a path from a path hash, or all that begin with it.",
     {KeyAt(1, kReadWrite | kDelete)}},
    {"phpathexists", 3, kReadOnly | kFast, kPathHash, "9.2.0", PhPathExists,
     "Checks whether a path hash has a path.", {KeyAt(1, kRead | kAccess)}},
    {"phpathscan", -3, kReadOnly, kPathHash, "9.2.0", PhPathScan,
     "Iterates over the paths of a path hash in byte order.", {KeyAt(1, kRead | kAccess)}},
    {"phprefixes", -3, kReadOnly, kPathHash, "9.2.0", PhPrefixes,
     "Returns the paths of a path hash with which a string begins, the longest first.",
     {KeyAt(1, kRead | kAccess)}},
    {"phscan", -4, kReadOnly, kPathHash, "9.2.0", PhScan,
     "Iterates over the fields of one path in a path hash.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output"},
    {"phset", -7, kWrite | kDenyOom | kFast, kPathHash, "9.2.0", PhSet,
     "Sets fields of one path in a path hash.", {KeyAt(1, kReadWrite | kUpdate)}},
};
// clang-format on

}  // namespace

std::span<const Command> PathHashCommands() { return kPathHashCommands; }

}  // namespace gossamer
