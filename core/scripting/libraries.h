// The libraries that Valkey gives scripts beside Lua's own: cjson, cmsgpack, struct and bit.
//
// They do what those of Valkey do, down to the errors; each has a file of its own. What they read
// is untrusted: bounds are checked first, and what is wrong raises an error of Lua. Thread safety:
// that of the state.
#ifndef GOSSAMER_CORE_SCRIPTING_LIBRARIES_H_
#define GOSSAMER_CORE_SCRIPTING_LIBRARIES_H_

#include <lua5.1/lua.hpp>
#include <span>

namespace gossamer {

// Each pushes a table of functions.
void PushJson(lua_State* lua);
void PushMessagePack(lua_State* lua);
void PushStruct(lua_State* lua);
void PushBit(lua_State* lua);

// Helpers for the libraries: a named function, and creation of a table of functions.
struct LibraryFunction {
  const char* name;
  lua_CFunction function;
};
void PushLibrary(lua_State* lua, std::span<const LibraryFunction> functions);

// cjson.decode, which has a file of its own.
int DecodeJson(lua_State* lua);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_LIBRARIES_H_
