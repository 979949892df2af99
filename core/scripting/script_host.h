// A ScriptHost does what scripts ask of the server around them: redis.call and its neighbours.
//
// Functions are called while a script runs, on its thread.
#ifndef GOSSAMER_CORE_SCRIPTING_SCRIPT_HOST_H_
#define GOSSAMER_CORE_SCRIPTING_SCRIPT_HOST_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/base/time.h"

namespace gossamer {

// The levels redis.LOG_DEBUG to redis.LOG_WARNING.
enum class ScriptLogLevel : uint8_t { kDebug, kVerbose, kNotice, kWarning };

class ScriptHost {
 public:
  virtual ~ScriptHost() = default;

  // Runs a command and appends its reply, in RESP `protocol`.
  virtual void RunCommand(std::span<const std::string_view> words, int protocol,
                          std::string* reply) = 0;
  // Says whether the script's user may run the command; nothing if there is no such command.
  virtual std::optional<bool> MayRun(std::span<const std::string_view> words) = 0;
  virtual void Log(ScriptLogLevel level, std::string_view text) = 0;
  // Implements redis.set_repl: sets whether later writes are propagated to the append-only file and
  // to replicas.
  virtual void TellOfChanges(bool file, bool replicas) = 0;
  // Is asked now and then, and returns why the script has to end, or nothing. `steps`: how many
  // instructions it has run. The text stays valid until the script has ended.
  virtual std::string_view WhyEnd(uint64_t steps) = 0;
  // A clock with an arbitrary origin that advances while the script runs.
  virtual Duration Elapsed() = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_SCRIPT_HOST_H_
