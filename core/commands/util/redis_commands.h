// What a replica or an append-only file can get from Redis 8 beyond the commands of Valkey. Thread
// safety: pure functions.
#ifndef GOSSAMER_CORE_COMMANDS_UTIL_REDIS_COMMANDS_H_
#define GOSSAMER_CORE_COMMANDS_UTIL_REDIS_COMMANDS_H_

#include <span>
#include <string>
#include <string_view>

#include "core/base/quoted_words.h"
#include "core/base/strings.h"

namespace gossamer {

// These are replayed as forms of XDEL; see types/stream_references.h.
inline bool IsRedisStreamDeletion(std::string_view name) {
  return IsWord(name, "xdelex") || IsWord(name, "xackdel");
}

// This is replayed as a form of CLUSTER FLUSHSLOT.
inline bool IsRedisSlotTrim(std::string_view name) { return IsWord(name, "trimslots"); }

// Ends a Session::replay_failure if the write has failed because this build lacks one of its
// options or value types, and not because of the data.
inline constexpr std::string_view kUnsupportedWrite = "; this build does not support that write";

// Returns the end of a message about a write that cannot be replayed.
inline std::string KeyNote(std::string_view key) {
  constexpr size_t kMaxBytes = 128;
  return " (key " + QuoteWord(key.substr(0, kMaxBytes)) + ")";
}
// The same for an unknown command. Those of Redis and its modules begin with their key, except
// for two that delete slots.
inline std::string FirstKeyNote(std::span<const std::string_view> words) {
  const bool has_key =
      words.size() > 1 && !IsRedisSlotTrim(words[0]) && !IsWord(words[0], "sflush");
  return has_key ? KeyNote(words[1]) : "";
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_UTIL_REDIS_COMMANDS_H_
