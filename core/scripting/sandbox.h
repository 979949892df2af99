// The sandbox: what of Lua's own library a script may use.
//
// It has no files, no processes, no clock but os.clock, no compiled code, and nothing by which a
// script could leave something behind for the next one. Functions that do not validate their
// arguments enough are reimplemented. SOURCE: Valkey 9.1, lua/engine_lua.c and script_lua.c.
// Thread safety: none.
#ifndef GOSSAMER_CORE_SCRIPTING_SANDBOX_H_
#define GOSSAMER_CORE_SCRIPTING_SANDBOX_H_

#include <cstddef>
#include <lua5.1/lua.hpp>
#include <string_view>

namespace gossamer {

// Adds the functions and libraries to the table on the top, and pops nothing. PrepareReadOnlyTables
// was called.
void AddBuiltins(lua_State* lua);

// Adds getfenv, setfenv and newproxy to the table on the top, or removes them. Old scripts use
// them, but by them a script can change what later ones see. AddBuiltins was called.
void ShowInsecureBuiltins(lua_State* lua, bool shown);

// Compiles a text and pushes the function, or the error. Compiled code is refused.
bool Compile(lua_State* lua, std::string_view code, const char* name);

// Calls the function below `arguments` values on the stack, replacing them with all results.
// Returns Lua's status. An error that holds a server reply is converted to its text.
int CallProtected(lua_State* lua, int arguments);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_SANDBOX_H_
