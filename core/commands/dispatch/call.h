// A Call is the context of a running command: its arguments, keys, session and reply writer.
//
// Command handlers use the helpers here to access keys and record changes. They use no clock or
// socket, so tests call them as the server does. Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_CALL_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_CALL_H_

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/commands/state/command_host.h"
#include "core/commands/state/data_state.h"
#include "core/commands/state/key_events.h"
#include "core/commands/state/session.h"
#include "core/commands/table/command.h"
#include "core/resp/reply_writer.h"

namespace gossamer {

struct Call {
  DataState& data;
  CommandHost& host;
  Session& session;
  const Command& command;
  std::span<const std::string_view> words;  // with the command's name
  std::span<const Key> keys;                // in argument order
  ReplyWriter& reply;

  uint64_t changes = 0;
  // The command has already been propagated in a rewritten form.
  bool logged = false;

  int64_t now_ms() const { return data.now.wall.ms(); }
};

// ---- Keys ----

// Returns whether the entry has expired.
bool IsExpired(const DataState& data, const Entry& entry);
// Like IsExpired, but false for a client that can see expired keys.
bool IsOver(const Call& call, const Entry& entry);
// Returns the time against which this client's keys and fields expire; none if it can see expired
// ones.
Expiry ExpiryClock(const Call& call);
// Returns whether a key with this expiry must be deleted immediately. Expiries from a primary or an
// import are applied unchanged.
bool EndsNow(const Call& call, Expiry expiry);
// Returns the key's entry for reading, or null if there is none. Counts hits and misses.
const Entry* FindToRead(Call& call, const Key& key);
// The same for a command that writes: nothing is counted.
Entry* FindToWrite(Call& call, const Key& key);
// Finds the entry without updating its LRU/LFU clock.
Entry* Peek(Call& call, DatabaseId database, const Key& key);
// The same in the client's database for a command that reads, so it counts a hit or a miss.
const Entry* PeekToRead(Call& call, const Key& key);
// Counts a hit or a miss for a key that was found in another way.
void CountRead(Call& call, const Key& key, bool found);

// Returns what TYPE says: string, list, set, zset, hash, stream, pathhash.
std::string_view TypeNameOf(ValueType type);
// Returns what OBJECT ENCODING says of the entry.
std::string_view EncodingOf(const DataOptions& options, const Entry& entry);

// Makes the key a string. `old`: its entry, if there is one.
Entry* PutString(Call& call, const Key& key, Entry* old, std::string_view value, Expiry expiry);
void Remove(Call& call, const Key& key, Entry* entry);
// Removes a key because the command gave it an expiry that is over already.
void RemoveAsExpired(Call& call, const Key& key, Entry* entry);

// Deletes an expired key and, on a primary, propagates the deletion.
void RemoveExpired(DataState* data, DatabaseId database, const Key& key, Entry* entry);

// Returns how long the command may make a string.
uint64_t MostStringBytes(const Call& call);

// ---- Waiting ----

// Parses a blocking or pause timeout in milliseconds. Returns nothing after an error reply.
std::optional<int64_t> ReadTimeoutMs(Call& call, std::string_view word);

// Blocks the client on the keys. Returns false if it may not block or has timed out.
bool Waits(Call& call, std::span<const Key> keys, ValueType type, Duration timeout);
// Blocks the client for WAIT or WAITAOF, using Session::wait_offset and the related fields. A
// timeout of 0 means forever.
void BeginWait(Call& call, Session::Wait wait, int64_t timeout_ms);
// Returns whether the session's WAIT or WAITAOF condition is met.
bool HasCopies(const DataState& data, const Session& session);
void ReplyWithCopies(const DataState& data, const Session& session, ReplyWriter* reply);

// ---- What changed ----

// Records a change. The command is propagated verbatim unless LogAs is called.
inline void Changed(Call& call, uint64_t changes = 1) { call.changes += changes; }
// Propagates a rewritten command, which has the same effect at any time and on any replica.
void LogAs(Call& call, std::span<const std::string_view> words);
inline void LogAs(Call& call, std::initializer_list<std::string_view> words) {
  LogAs(call, std::span(words.begin(), words.size()));
}

// Propagates the command as DEL or UNLINK of `key`.
inline void LogDeletion(Call& call, std::string_view key) {
  LogAs(call, {call.data.options.replicas_delete_lazily ? "UNLINK" : "DEL", key});
}

// Queues a keyspace notification for a key of the client's database.
void NoteKeyEvent(const Call& call, KeyEventKind kind, std::string_view event,
                  std::string_view key);

// Returns the RESP-encoded size of a command or message.
size_t WireBytes(std::span<const std::string_view> words);

// ---- Errors that many commands share ----

inline constexpr std::string_view kSyntaxError = "ERR syntax error";
inline constexpr char kLoadingError[] = "LOADING Valkey is loading the dataset in memory";
inline constexpr std::string_view kNotInteger = "ERR value is not an integer or out of range";
inline constexpr std::string_view kWrongType =
    "WRONGTYPE Operation against a key holding the wrong kind of value";
inline constexpr std::string_view kUnblocked = "UNBLOCKED client unblocked via CLIENT UNBLOCK";
inline constexpr std::string_view kNoSuchKey = "ERR no such key";
inline constexpr std::string_view kNoGoodReplicas = "NOREPLICAS Not enough good replicas to write.";
inline constexpr std::string_view kOutOfMemory =
    "OOM command not allowed when used memory > 'maxmemory'.";

// Replies with an error and returns false, for use in argument validation.
inline bool Reject(Call& call, std::string_view error) {
  call.reply.Error(error);
  return false;
}
// Says whether this node is in a cluster, with an error in the reply if not.
inline bool InCluster(Call& call) {
  return call.data.routing->in_cluster ||
         Reject(call, "ERR This instance has cluster support disabled");
}
void WrongArity(const Command& command, ReplyWriter* reply);
// Replies that this build does not support a Valkey command or one of its options.
void NotServed(const Command& command, ReplyWriter* reply);
std::string NotServedText(const Command& command);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_CALL_H_
