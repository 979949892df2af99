// redis.register_function, by which a library declares its functions. SOURCE: Valkey 9.1,
// lua/function_lua.c.
#ifndef GOSSAMER_CORE_SCRIPTING_REGISTER_FUNCTION_H_
#define GOSSAMER_CORE_SCRIPTING_REGISTER_FUNCTION_H_

#include <lua5.1/lua.hpp>

namespace gossamer {

// Adds a function to LuaState::functions.
int RegisterFunction(lua_State* lua);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_REGISTER_FUNCTION_H_
