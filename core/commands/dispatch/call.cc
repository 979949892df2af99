#include "core/commands/dispatch/call.h"

#include <algorithm>
#include <array>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/state/access_clock.h"
#include "core/commands/util/numbers.h"
#include "core/persistence/command_writer.h"

namespace gossamer {
namespace {

// Tells either the file or the replicas of a command of a script. Both read one log, so the command
// has a SELECT of its own, and so has the next one.
void LogForOne(Call& call, std::span<const std::string_view> words) {
  DataState& data = call.data;
  if (!call.session.tells_replicas && !data.aof.on) return;
  data.log.OpenTransaction();
  data.log.ForgetDatabase();
  const int64_t begin = data.log.end();
  if (call.session.tells_replicas) {
    data.log.Append(call.session.database.value, words);
    data.aof.LeaveOut(data.log.end(), static_cast<size_t>(data.log.end() - begin));
    return data.log.ForgetDatabase();
  }
  CommandWriter writer;
  writer.Plain({"SELECT", std::to_string(call.session.database.value)});
  writer.Plain({words.begin(), words.end()});
  data.aof.added.emplace_back(begin, writer.Take());
}

}  // namespace

bool IsExpired(const DataState& data, const Entry& entry) {
  return entry.expires() && entry.expiry().unix_ms <= data.now.wall.ms();
}

Expiry ExpiryClock(const Call& call) {
  const bool imports = call.data.options.import_mode && !call.data.replica;
  const bool sees_all = call.session.from_primary || (imports && call.session.import_source);
  return sees_all ? Expiry{} : Expiry{call.now_ms()};
}

bool IsOver(const Call& call, const Entry& entry) {
  return entry.expiry().IsOverAt(ExpiryClock(call));
}

bool EndsNow(const Call& call, Expiry expiry) {
  return expiry.exists() && expiry.unix_ms <= call.now_ms() && !call.session.from_primary &&
         !call.data.options.import_mode;
}

void RemoveExpired(DataState* data, DatabaseId database, const Key& key, Entry* entry) {
  const std::array<std::string_view, 2> words = {"UNLINK", key.text};
  if (!data->replica && !data->Has(Bug::kExpiryNotReplicated)) {
    data->log.AppendAutomatic(database.value, words);
  }
  data->keys.Erase(database, key, entry);
  NoteKeyEvent(data, KeyEventKind::kExpired, "expired", database, key.text);
  data->tracking.NoteExpired(key.text);
  ++data->stats.expired;
}

Entry* Peek(Call& call, DatabaseId database, const Key& key) {
  Entry* entry = call.data.keys.Find(database, key);
  if (entry == nullptr || !entry->expires() || !IsOver(call, *entry)) return entry;
  // While writes are paused the log must stay what it is.
  const bool paused = call.data.writes_paused();
  // A primary removes the keys of its replicas, and so does an importing client; but a write needs
  // the place.
  const bool kept = (call.data.replica || call.data.options.import_mode) &&
                    !call.command.Has(CommandFlag::kWrite);
  if (!paused && !kept) RemoveExpired(&call.data, database, key, entry);
  return nullptr;
}

Entry* FindToWrite(Call& call, const Key& key) {
  Entry* entry = Peek(call, call.session.database, key);
  if (entry != nullptr && !call.session.no_touch) NoteUse(&call.data, entry);
  return entry;
}

void CountRead(Call& call, const Key& key, bool found) {
  ++(found ? call.data.stats.hits : call.data.stats.misses);
  if (!found) NoteKeyEvent(call, KeyEventKind::kMiss, "keymiss", key.text);
}

const Entry* FindToRead(Call& call, const Key& key) {
  if (call.data.options.eviction.ignores_reads) return PeekToRead(call, key);
  const Entry* entry = FindToWrite(call, key);
  CountRead(call, key, entry != nullptr);
  return entry;
}

const Entry* PeekToRead(Call& call, const Key& key) {
  const Entry* entry = Peek(call, call.session.database, key);
  CountRead(call, key, entry != nullptr);
  return entry;
}

Entry* PutString(Call& call, const Key& key, Entry* old, std::string_view value, Expiry expiry) {
  Entry* entry = call.data.keys.Put(call.session.database, key, old, value, expiry);
  if (old == nullptr) {
    NoteNew(call.data, entry);
    NoteKeyEvent(call, KeyEventKind::kNew, "new", key.text);
  }
  return entry;
}

void Remove(Call& call, const Key& key, Entry* entry) {
  call.data.keys.Erase(call.session.database, key, entry);
  NoteKeyEvent(call, KeyEventKind::kGeneric, "del", key.text);
}

void RemoveAsExpired(Call& call, const Key& key, Entry* entry) {
  call.data.keys.Erase(call.session.database, key, entry);
  NoteKeyEvent(call, KeyEventKind::kExpired, "expired", key.text);
  ++call.data.stats.expired;
  Changed(call);
  LogAs(call, {"UNLINK", key.text});
}

uint64_t MostStringBytes(const Call& call) {
  const DataOptions& options = call.data.options;
  const int64_t replayed = call.session.from_primary ? options.max_replayed_bulk_bytes : 0;
  return static_cast<uint64_t>(std::max(options.max_bulk_bytes, replayed));
}

// True if the client's name for this command is the original name of another one.
static bool HasAnothersName(const Call& call) {
  const std::string_view typed = call.words[0];
  if (IsWord(typed, call.command.name)) return false;
  const Command* const row = call.data.commands.FindRow(Lower(typed));
  return row != nullptr && row != call.data.commands.Find(typed);
}

void LogAs(Call& call, std::span<const std::string_view> words) {
  call.logged = true;
  if (call.session.replays()) return;
  // A replica passes on what it gets from its primary, byte for byte. A read-only one still writes
  // in the rest of the transaction that made it a replica.
  if (call.data.replica) {
    call.data.unreplicated |=
        call.data.options.replica_read_only && call.command.Has(CommandFlag::kWrite);
    return;
  }
  // A replay prefers original names, since rewritten commands have those.
  std::vector<std::string_view> renamed;
  if (words[0].data() == call.words[0].data() && HasAnothersName(call)) {
    renamed.assign(words.begin(), words.end());
    renamed[0] = call.data.commands.OriginalName(words[0]);
    words = renamed;
  }
  if (!call.session.tells_replicas) {
    call.data.unreplicated = true;
    if (!call.session.tells_file) return;
  }
  if (call.session.tells_file != call.session.tells_replicas) return LogForOne(call, words);
  call.data.log.Append(call.session.database.value, words);
  if (call.data.slot_stats.empty() || call.keys.empty()) return;
  call.data.slot_stats[call.keys[0].slot].bytes_out +=
      WireBytes(words) * call.data.followers.size();
}

void NoteKeyEvent(const Call& call, KeyEventKind kind, std::string_view event,
                  std::string_view key) {
  NoteKeyEvent(&call.data, kind, event, call.session.database, key);
}

size_t WireBytes(std::span<const std::string_view> words) {
  constexpr size_t kLineEnd = 2;
  const auto head = [](size_t number) {
    return 1 + IntegerText(static_cast<int64_t>(number)).view().size() + kLineEnd;
  };
  size_t bytes = head(words.size());
  for (const std::string_view word : words) bytes += head(word.size()) + word.size() + kLineEnd;
  return bytes;
}

void WrongArity(const Command& command, ReplyWriter* reply) {
  reply->Error("ERR wrong number of arguments for '" + std::string(command.name) + "' command");
}

std::string NotServedText(const Command& command) {
  return "ERR '" + std::string(command.name) + "' is not supported by this build";
}

void NotServed(const Command& command, ReplyWriter* reply) { reply->Error(NotServedText(command)); }

std::optional<int64_t> ReadTimeoutMs(Call& call, std::string_view word) {
  const std::optional<int64_t> ms = ParseInteger(word);
  const bool in_time = ms && *ms <= INT64_MAX - call.data.now.wall.ms();
  if (in_time && *ms >= 0) return ms;
  call.reply.Error(!ms       ? "ERR timeout is not an integer or out of range"
                   : in_time ? "ERR timeout is negative"
                             : "ERR timeout is out of range");
  return std::nullopt;
}

}  // namespace gossamer
