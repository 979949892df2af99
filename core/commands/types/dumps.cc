// DUMP and RESTORE move single values. SOURCE: Valkey 9.1, cluster.c dumpCommand() and
// restoreCommand().
#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/state/access_clock.h"
#include "core/commands/table/families.h"
#include "core/commands/util/numbers.h"
#include "core/keyspace/stream.h"
#include "core/persistence/rdb_cursor.h"
#include "core/persistence/rdb_reader.h"
#include "core/persistence/rdb_writer.h"

namespace gossamer {
namespace {

void Dump(Call& call) {
  const Entry* entry = FindToRead(call, call.keys[0]);
  if (entry == nullptr) return call.reply.Null();
  std::string payload;
  AppendDumpPayload(*entry, &payload);
  call.reply.Bulk(payload);
}

struct RestoreOptions {
  bool replace = false;
  bool absolute = false;
  std::optional<int64_t> idle_s;
  std::optional<int64_t> frequency;
};

// Reads the options from the fifth word on, with an error in the reply for others.
bool ReadOptions(Call& call, RestoreOptions* options) {
  for (size_t at = 4; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    const bool more = at + 1 < call.words.size();
    if (IsWord(word, "replace")) {
      options->replace = true;
    } else if (IsWord(word, "absttl")) {
      options->absolute = true;
    } else if (more && IsWord(word, "idletime") && !options->frequency) {
      options->idle_s = ParseInteger(call.words[++at]);
      if (!options->idle_s) return Reject(call, kNotInteger);
      if (*options->idle_s < 0) {
        call.reply.Error("ERR Invalid IDLETIME value, must be >= 0");
        return false;
      }
    } else if (more && IsWord(word, "freq") && !options->idle_s) {
      options->frequency = ParseInteger(call.words[++at]);
      if (!options->frequency) return Reject(call, kNotInteger);
      if (*options->frequency < 0 || *options->frequency > 255) {
        call.reply.Error("ERR Invalid FREQ value, must be >= 0 and <= 255");
        return false;
      }
    } else {
      call.reply.Error(kSyntaxError);
      return false;
    }
  }
  return true;
}

// What a payload holds.
struct Payload final : RdbSink {
  void OnAux(std::string_view /*name*/, std::string_view /*value*/) override {}
  absl::Status OnString(DatabaseId /*database*/, std::string_view /*key*/, std::string_view value,
                        const RdbKeyFacts& /*facts*/) override {
    ++values;
    text = std::string(value);
    return absl::OkStatus();
  }
  // A table is built faster in one piece, and a list from parts that stay in the processor's cache.
  bool takes_parts_of(ValueType of) const override { return of == ValueType::kList; }
  absl::Status OnPart(DatabaseId /*database*/, std::string_view /*key*/, ValueType value_type,
                      std::span<const std::string_view> elements,
                      const RdbKeyFacts& facts) override {
    if (values != 0) return absl::DataLossError("a second value");
    type = value_type;
    if (collection == nullptr) collection = MakeCollection(keys, type, {});
    AddElements(type, elements, facts.field_expiries, collection.get());
    return absl::OkStatus();
  }
  absl::Status OnElements(DatabaseId database, std::string_view key, ValueType value_type,
                          std::span<const std::string_view> elements,
                          const RdbKeyFacts& facts) override {
    absl::Status added = OnPart(database, key, value_type, elements, facts);
    ++values;
    if (!added.ok() || type == ValueType::kList) return added;
    // The log of an older release may have duplicates.
    const bool distinct =
        call.session.replays() || CountElements(type, *collection) == elements.size();
    return distinct ? absl::OkStatus() : absl::DataLossError("a duplicate element");
  }
  absl::Status OnStream(DatabaseId /*database*/, std::string_view /*key*/, Stream&& stream,
                        const RdbKeyFacts& /*facts*/) override {
    ++values;
    type = ValueType::kStream;
    collection = keys.NewStream(std::move(stream));
    return absl::OkStatus();
  }

  bool tries_any_version() const override {
    return call.data.options.tries_any_dump || call.session.from_primary;
  }

  explicit Payload(const Call& restore) : call(restore), keys(restore.data.keys) {}

  const Call& call;
  const Keyspace& keys;
  size_t values = 0;
  ValueType type = ValueType::kString;
  std::string text;
  std::unique_ptr<Collection> collection;
};

// Reads the payload, with an error in the reply if it is none, or one of a type that is not held.
bool ReadPayload(Call& call, Payload* payload) {
  std::string_view bytes = call.words[3];
  std::string unchecked;
  if (call.data.skips_checksums && bytes.size() >= sizeof(uint64_t)) {
    // A checksum of 0 stands for none.
    unchecked = bytes.substr(0, bytes.size() - sizeof(uint64_t));
    unchecked.resize(bytes.size());
    bytes = unchecked;
  }
  std::string why;
  PayloadError error = ReadDumpPayload(bytes, payload, &why);
  // The reader passes over a collection without elements, and goes on behind the first value.
  if (error == PayloadError::kNone && payload->values != 1) error = PayloadError::kFormat;
  switch (error) {
    case PayloadError::kNone:
      return true;
    case PayloadError::kChecksum:
      call.reply.Error("ERR DUMP payload version or checksum are wrong");
      return false;
    case PayloadError::kFormat:
      call.host.WriteLog(
          ScriptLogLevel::kVerbose,
          "RESTORE rejected a corrupt value: " + (why.empty() ? "it is empty or truncated" : why));
      call.reply.Error("ERR Bad data format");
      return false;
    case PayloadError::kType:
      call.reply.Error("ERR Bad data format: " + why);
      return false;
  }
  return false;
}

// Puts the value in the place of `old`.
Entry* PutPayload(Call& call, const Key& key, Entry* old, Payload* payload, Expiry expiry) {
  // A key that is replaced is new, too.
  if (old != nullptr) NoteKeyEvent(call, KeyEventKind::kNew, "new", key.text);
  if (payload->type == ValueType::kString) return PutString(call, key, old, payload->text, expiry);
  Entry* entry = call.data.keys.PutCollection(call.session.database, key, old, payload->type,
                                              std::move(payload->collection), expiry);
  if (old == nullptr) {
    NoteNew(call.data, entry);
    NoteKeyEvent(call, KeyEventKind::kNew, "new", key.text);
  }
  return entry;
}

// Tells replicas of the key, with the client's options and a time that is the same everywhere.
void LogRestore(Call& call, const RestoreOptions& options, const Entry& entry) {
  // Replicas and files get a payload of another server in a version that as many as possible read.
  // Valkey would skip the key otherwise.
  std::string own;
  if (call.data.log.active() && !call.data.replica) {
    constexpr size_t kFooterBytes = sizeof(uint16_t) + sizeof(uint64_t);
    const std::string_view given = call.words[3];
    const int version = RdbCursor(given.substr(given.size() - kFooterBytes)).Little<uint16_t>();
    const bool foreign = version > rdb::kWrittenVersion && version != OldestVersionFor(entry);
    if (foreign || entry.type() == ValueType::kString) AppendDumpPayload(entry, &own);
  }
  const IntegerText ms(entry.expires() ? entry.expiry().unix_ms : 0);
  std::vector<std::string_view> words = {"RESTORE", entry.key(), ms.view(),
                                         own.empty() ? call.words[3] : own};
  if (!options.replace) words.emplace_back("REPLACE");
  words.insert(words.end(), call.words.begin() + 4, call.words.end());
  if (!options.absolute) words.emplace_back("ABSTTL");
  LogAs(call, words);
}

// Valkey skips a RESTORE of its primary that it cannot apply, so a failover would lose the key.
bool ReplicasCanLoad(const Call& call, const Payload& payload) {
  if (payload.collection == nullptr || call.session.from_primary) return true;
  const int needed = OldestVersionFor(payload.type, *payload.collection);
  return std::ranges::all_of(call.data.followers, [needed](const ConnectedReplica& replica) {
    return replica.rdb_version == 0 || needed <= replica.rdb_version;
  });
}

void Restore(Call& call) {
  RestoreOptions options;
  if (!ReadOptions(call, &options)) return;
  const Key& key = call.keys[0];
  Entry* old = Peek(call, call.session.database, key);
  if (old != nullptr && !options.replace) {
    return call.reply.Error("BUSYKEY Target key name already exists.");
  }
  const std::optional<int64_t> ttl = ParseInteger(call.words[2]);
  if (!ttl) return call.reply.Error(kNotInteger);
  if (*ttl < 0) return call.reply.Error("ERR Invalid TTL value, must be >= 0");
  Payload payload(call);
  if (!ReadPayload(call, &payload)) return;
  if (!ReplicasCanLoad(call, payload)) {
    return call.reply.Error("ERR A replica of this node is too old to load this value");
  }
  Expiry expiry;
  const int64_t from = options.absolute ? 0 : call.now_ms();
  if (*ttl != 0 && __builtin_add_overflow(*ttl, from, &expiry.unix_ms)) {
    return call.reply.Error("ERR invalid expire time in 'restore' command");
  }
  Changed(call);
  call.reply.Simple("OK");
  if (EndsNow(call, expiry)) {
    if (old != nullptr) Remove(call, key, old);
    return LogDeletion(call, key.text);
  }
  Entry* entry = PutPayload(call, key, old, &payload, expiry);
  LogRestore(call, options, *entry);
  if (options.idle_s) SetIdleSeconds(call.data, *options.idle_s, entry);
  if (options.frequency) {
    SetFrequency(call.data, static_cast<uint32_t>(*options.frequency), entry);
  }
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kDumpCommands[] = {
    {"dump", 2, kReadOnly, kKeyspace, "2.6.0", Dump,
     "Serializes a value for RESTORE.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output"},
    {"restore", -4, kWrite | kDenyOom, kKeyspaceDangerous, "2.6.0", Restore,
     "Creates a key from a DUMP payload.", {KeyAt(1, kOverwrite | kUpdate)}},
    {"restore-asking", -4, kWrite | kDenyOom | kAsking, kKeyspaceDangerous, "3.0.0", Restore,
     "RESTORE into a slot that is being imported.", {KeyAt(1, kOverwrite | kUpdate)}},
};
// clang-format on
}  // namespace

std::span<const Command> DumpCommands() { return kDumpCommands; }

}  // namespace gossamer
