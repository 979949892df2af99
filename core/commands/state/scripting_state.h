// What a node remembers of scripts: those that it keeps, and the one that runs.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_SCRIPTING_STATE_H_
#define GOSSAMER_CORE_COMMANDS_STATE_SCRIPTING_STATE_H_

#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/commands/state/function_libraries.h"
#include "core/commands/state/script_cache.h"

namespace gossamer {

struct RunningScript {
  std::string name;  // of the function; that of a script is its digest
  bool function = false;
  bool wrote = false;
  bool from_primary = false;
  bool killed = false;
  // It has run for so long that other clients are served meanwhile, as far as they can be.
  bool slow = false;
  // The process is shutting down in mid-script after a write, so the changes must not be persisted.
  bool abandoned = false;
  Duration began;                  // by CommandHost::ScriptClock
  Duration runs_for;               // elapsed time at the last check
  std::vector<std::string> words;  // of the command, once the script is slow
};

struct ScriptingState {
  ScriptCache scripts;
  FunctionLibraries libraries;
  RunningScript* running = nullptr;  // null while none runs
  // For tests: scripts may run all commands.
  bool allows_all_commands = false;
};

// Returns what clients are told while a slow script runs.
inline std::string_view BusyError(const RunningScript& running) {
  return running.function ? "BUSY Valkey is busy running a script. You can only call FUNCTION "
                            "KILL or SHUTDOWN NOSAVE."
                          : "BUSY Valkey is busy running a script. You can only call SCRIPT "
                            "KILL or SHUTDOWN NOSAVE.";
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_SCRIPTING_STATE_H_
