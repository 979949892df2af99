// The wording for a write of Redis that a replica or an append-only file cannot apply. Those that
// they can apply are in types/redis_writes.cc. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_COMMANDS_UTIL_REDIS_COMMANDS_H_
#define GOSSAMER_CORE_COMMANDS_UTIL_REDIS_COMMANDS_H_

#include <span>
#include <string>
#include <string_view>

#include "core/base/quoted_words.h"

namespace gossamer {

// Ends a Session::replay_failure if the write has failed because this build lacks one of its
// options or value types, and not because of the data.
inline constexpr std::string_view kUnsupportedWrite = "; this build does not support that write";

// Returns the end of a message about a write that cannot be replayed.
inline std::string KeyNote(std::string_view key) {
  constexpr size_t kMaxBytes = 128;
  return " (key " + QuoteWord(key.substr(0, kMaxBytes)) + ")";
}
// The same for an unknown command. Those of Redis and its modules begin with their key.
inline std::string FirstKeyNote(std::span<const std::string_view> words) {
  return words.size() > 1 ? KeyNote(words[1]) : "";
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_UTIL_REDIS_COMMANDS_H_
