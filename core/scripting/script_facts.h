// Metadata that a script declares before it runs: in its shebang line, or when a library registers
// a function.
//
// SOURCE: Valkey 9.1, script.h and eval.c evalExtractShebangFlags(). Thread safety: values.
#ifndef GOSSAMER_CORE_SCRIPTING_SCRIPT_FACTS_H_
#define GOSSAMER_CORE_SCRIPTING_SCRIPT_FACTS_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace gossamer {

enum class ScriptFlag : uint8_t {
  kNone = 0,
  kNoWrites = 1 << 0,
  kAllowOom = 1 << 1,
  kAllowStale = 1 << 2,
  kNoCluster = 1 << 3,
  kAllowCrossSlotKeys = 1 << 4,
  // The script has no shebang line, so its commands are checked one by one.
  kUndeclared = 1 << 5,
};
constexpr ScriptFlag operator|(ScriptFlag a, ScriptFlag b) {
  return static_cast<ScriptFlag>(static_cast<uint8_t>(a) | static_cast<uint8_t>(b));
}
constexpr bool HasFlag(ScriptFlag flags, ScriptFlag flag) {
  return (static_cast<uint8_t>(flags) & static_cast<uint8_t>(flag)) != 0;
}

struct ScriptFlagName {
  ScriptFlag flag;
  std::string_view name;
};
inline constexpr std::array<ScriptFlagName, 5> kScriptFlagNames = {{
    {ScriptFlag::kNoWrites, "no-writes"},
    {ScriptFlag::kAllowOom, "allow-oom"},
    {ScriptFlag::kAllowStale, "allow-stale"},
    {ScriptFlag::kNoCluster, "no-cluster"},
    {ScriptFlag::kAllowCrossSlotKeys, "allow-cross-slot-keys"},
}};
// Returns the flag, or kNone for other words.
ScriptFlag ScriptFlagOf(std::string_view name);

// A function that a library registered.
struct FunctionFacts {
  std::string name;
  std::optional<std::string> description;
  ScriptFlag flags = ScriptFlag::kNone;
  int reference = 0;  // the engine's handle for the function
};

// Reads the first line of a script: `#!lua flags=no-writes,allow-stale`. Returns what is wrong with
// it, or nothing. Without such a line the flags are kUndeclared.
std::string ReadScriptFlags(std::string_view body, ScriptFlag* flags);
// Reads the first line of a library: `#!lua name=mylib`.
std::string ReadLibraryName(std::string_view code, std::string* name);
// Names of libraries and functions have letters, digits and underscores only.
bool IsFunctionName(std::string_view name);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_SCRIPT_FACTS_H_
