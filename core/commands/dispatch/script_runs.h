// Runs scripts and functions for the commands that ask for it.
//
// What a script changes is one transaction in the log, made of the commands that ran. SOURCE:
// Valkey 9.1, script.c. Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_SCRIPT_RUNS_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_SCRIPT_RUNS_H_

#include <optional>
#include <span>
#include <string_view>

#include "core/commands/dispatch/call.h"

namespace gossamer {

// EVAL, EVALSHA, FCALL and their forms that only read.
inline bool RunsScript(const Command& command) {
  return command.category == Category::kScripting && command.has_keys();
}
// Returns the effective flags: the script's for a command that runs one, otherwise the command's
// own.
CommandFlag FlagsOf(const DataState& data, const Command& command,
                    std::span<const std::string_view> words);
// Says whether the command may write although its flags do not tell.
bool MayWrite(const DataState& data, const Command& command,
              std::span<const std::string_view> words);

struct ScriptToRun {
  ScriptEngine* engine = nullptr;
  int reference = 0;
  std::string_view name;
  ScriptFlag flags = ScriptFlag::kNone;
  bool function = false;
};

// Parses the numkeys argument. Returns nothing after an error reply.
std::optional<size_t> ReadKeyCount(Call& call, std::string_view no_number);
// Runs the script with the call's keys and arguments, and replies.
void RunScript(Call& call, const ScriptToRun& script, size_t keys);

// SCRIPT KILL and FUNCTION KILL.
void KillScript(Call& call);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_SCRIPT_RUNS_H_
