// A ScriptEngine compiles and runs the scripts of clients, or the functions of libraries.
//
// Scripts see one set of globals that none of them can change; only what a library keeps in local
// variables lasts. A script has bounded memory, and is asked now and then whether it may go on. Its
// errors are replies. SOURCE: Valkey 9.1, lua/engine_lua.c. Thread safety: none.
#ifndef GOSSAMER_CORE_SCRIPTING_SCRIPT_ENGINE_H_
#define GOSSAMER_CORE_SCRIPTING_SCRIPT_ENGINE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "core/scripting/script_facts.h"
#include "core/scripting/script_host.h"

namespace gossamer {

class LuaState;

// The server identity that scripts see in redis.REDIS_VERSION and related fields.
struct ServerNames {
  std::string_view name;
  std::string_view version;        // the Valkey version whose commands are implemented
  std::string_view redis_version;  // the same, for programs that know Redis only
};

class ScriptEngine {
 public:
  enum class Kind : uint8_t { kScripts, kLibraries };
  // Where a library comes from. One from a file or a primary was accepted before, so it may take
  // much longer to load.
  enum class Origin : uint8_t { kClient, kStored };

  struct Arguments {
    std::string_view name;  // the script or function name, for error messages
    std::span<const std::string_view> keys;
    std::span<const std::string_view> arguments;
    int client_protocol = 2;
    uint32_t seed = 0;      // of math.random
    bool insecure = false;  // see ShowInsecureBuiltins
  };

  ScriptEngine(Kind kind, const ServerNames& names, size_t most_bytes);
  ~ScriptEngine();

  // Returns the script's handle for Run, or the compile error.
  absl::StatusOr<int> CompileScript(std::string_view body);
  // Runs a library, which registers its functions.
  absl::StatusOr<std::vector<FunctionFacts>> LoadLibrary(std::string_view code,
                                                         Origin origin = Origin::kClient);
  void Forget(int reference);

  // Runs a script or a function, and appends the reply.
  void Run(int reference, const Arguments& arguments, ScriptHost* host, std::string* reply);

  size_t memory_bytes() const;

 private:
  std::unique_ptr<LuaState> state_;
  Kind kind_;
  bool insecure_ = false;  // whether the globals now include the insecure builtins
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_SCRIPT_ENGINE_H_
