// A LuaState is an interpreter of Lua 5.1 whose memory is bounded, plus the context of the running
// script for C functions.
//
// The library is the one that Debian compiles as C++: an error of Lua unwinds the stack, so that
// objects on it are destroyed. No error leaves Protect.
//
// A finalizer (the __gc of a newproxy) runs only within the Protect in which it was set. Later it
// would run with the rights of another client, without a host, or inside lua_close, where Lua 5.1.5
// can use freed memory (CVE-2024-46981). Thread safety: none.
#ifndef GOSSAMER_CORE_SCRIPTING_LUA_STATE_H_
#define GOSSAMER_CORE_SCRIPTING_LUA_STATE_H_

#include <cstddef>
#include <cstdint>
#include <lua5.1/lua.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/scripting/script_facts.h"
#include "core/scripting/script_host.h"

namespace gossamer {

// How cjson reads and writes, as far as a script can choose.
struct JsonOptions {
  int encode_depth = 1000;
  int decode_depth = 1000;
  int digits = 14;
  bool encode_invalid_numbers = false;
  bool encode_invalid_as_null = false;
  bool decode_invalid_numbers = true;
  // An array longer than `sparse_safe` with less than 1/`sparse_ratio` of its elements set is an
  // error or, with `sparse_convert`, is encoded as an object.
  bool sparse_convert = false;
  int sparse_ratio = 2;
  int sparse_safe = 10;
};

// What belongs to one run of a script.
struct ScriptRun {
  ScriptHost* host = nullptr;  // null while a library is loaded
  int protocol = 2;            // as redis.setresp has it
  uint64_t steps = 0;
  uint64_t random = 0;          // the state of math.random
  size_t registered_bytes = 0;  // of LuaState::functions
  JsonOptions json;
  std::string_view why_end = {};  // the error that ends it, once the host has given one
  uint64_t most_loading_steps = UINT64_MAX;
};

class LuaState {
 public:
  explicit LuaState(size_t most_bytes);
  ~LuaState();
  LuaState(const LuaState&) = delete;
  LuaState& operator=(const LuaState&) = delete;

  // For functions that Lua calls.
  static LuaState& Of(lua_State* lua);

  // Runs `body` so that errors of Lua end it, not the process. Returns the error, or nothing.
  std::string Protect(absl::FunctionRef<void(lua_State*)> body);
  size_t bytes() const { return bytes_; }
  size_t free_bytes() const { return most_bytes_ - bytes_; }

  // Pushes the table whose weak keys are the metatables of all proxies. Scripts have no other way
  // to a finalizer.
  void PushProxyMetatables(lua_State* lua) const;
  // Removes all finalizers. Neither allocates nor runs any code of a script.
  void RemoveFinalizers();

  ScriptRun run;
  // What the library that is loaded has registered.
  std::vector<FunctionFacts> functions;
  // Scratch of redis.call.
  std::vector<std::string_view> words;
  std::string reply;

 private:
  static void* Allocate(void* self, void* old, size_t old_size, size_t size);

  const size_t most_bytes_;
  size_t bytes_ = 0;
  lua_State* lua_;
  // References into the registry, to what must be at hand when no memory is left.
  int collector_ = LUA_NOREF;
  int proxy_metatables_ = LUA_NOREF;
  int finalizer_name_ = LUA_NOREF;
};

// Returns whether so many bytes are free, after collecting garbage if they were not.
bool MakeRoom(lua_State* lua, size_t bytes);
// Raises the error that Lua itself has for a failed allocation.
int RaiseOutOfMemory(lua_State* lua);

// Returns what `call` returns, which calls the ScriptHost. Lua catches every exception, so a script
// would go on after a std::bad_alloc had left a command half done. This way the exception ends the
// process, as it does outside of scripts.
template <class Call>
auto CallHost(const Call& call) noexcept {
  return call();
}

// Pushes a text.
inline void PushText(lua_State* lua, std::string_view text) {
  lua_pushlstring(lua, text.data(), text.size());
}
// Returns the string at a stack index, valid while it stays on the stack. REQUIRES: it is a string.
inline std::string_view TextAt(lua_State* lua, int at) {
  size_t size = 0;
  const char* text = lua_tolstring(lua, at, &size);
  return {text, size};
}
// Returns the argument, or raises an error if it is neither a text nor a number.
inline std::string_view TextArgument(lua_State* lua, int at) {
  size_t size = 0;
  const char* text = luaL_checklstring(lua, at, &size);
  return {text, size};
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_LUA_STATE_H_
