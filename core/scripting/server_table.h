// The table `redis`, which is also called `server`: how a script runs commands and what else it can
// ask of the server.
//
// SOURCE: Valkey 9.1, lua/script_lua.c. Thread safety: that of the state.
#ifndef GOSSAMER_CORE_SCRIPTING_SERVER_TABLE_H_
#define GOSSAMER_CORE_SCRIPTING_SERVER_TABLE_H_

#include <lua5.1/lua.hpp>

#include "core/scripting/script_engine.h"

namespace gossamer {

// Pushes the table that a library finds while it is loaded: log, versions, register_function.
void PushLoadingTable(lua_State* lua, const ServerNames& names, lua_CFunction register_function);
// Pushes the table that running code sees. `script` adds the members that only EVAL scripts have.
void PushServerTable(lua_State* lua, const ServerNames& names, bool script);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_SERVER_TABLE_H_
