// The server name and version reported to clients and scripts, and validation of client names.
#ifndef GOSSAMER_CORE_COMMANDS_UTIL_NAMES_H_
#define GOSSAMER_CORE_COMMANDS_UTIL_NAMES_H_

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "core/scripting/script_engine.h"

namespace gossamer {

// Clients decide by this version which features of the server they use.
inline constexpr std::string_view kRedisVersion = "7.2.4";

// The names and versions that scripts see.
inline constexpr ServerNames kServerNames = {"gossamer", "9.2.0", kRedisVersion};
// All scripts together, and all functions together, may use so much memory.
inline constexpr size_t kMaxScriptBytes = size_t{1} << 30;

inline constexpr std::string_view kBadClientName =
    "ERR Client names cannot contain spaces, newlines or special characters.";

// Says whether a connection or a library may be called so: without blanks or anything unprintable.
inline bool IsClientName(std::string_view name) {
  return std::all_of(name.begin(), name.end(), [](char c) { return c >= '!' && c <= '~'; });
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_UTIL_NAMES_H_
