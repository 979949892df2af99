// Read-only tables: what scripts see of the libraries and of their globals, so that no script
// changes what the next one finds.
//
// Lua has no read-only tables, so a script gets an empty proxy whose metatable forwards lookups to
// the real table. The functions of Lua that go around metatables are wrapped by
// core/scripting/sandbox.cc, and ask IsReadOnly. Each function leaves the stack height unchanged
// unless stated otherwise. Thread safety: none.
#ifndef GOSSAMER_CORE_SCRIPTING_READ_ONLY_TABLE_H_
#define GOSSAMER_CORE_SCRIPTING_READ_ONLY_TABLE_H_

#include <lua5.1/lua.hpp>

namespace gossamer {

inline constexpr char kReadOnlyError[] = "Attempt to modify a readonly table";

// To be called once for a state, before the others.
void PrepareReadOnlyTables(lua_State* lua);
// Replaces the table on top of the stack with a read-only proxy for it.
void MakeReadOnly(lua_State* lua);
bool IsReadOnly(lua_State* lua, int at);
// Pushes the table behind a read-only proxy. No script may get hold of it.
void PushShown(lua_State* lua, int at);
// Pops the table on top of the stack and makes it the target of a read-only proxy.
void ShowInstead(lua_State* lua, int read_only_at);
// Makes reading a missing key of the table on top of the stack an undefined-global error.
void RefuseUnknown(lua_State* lua);
// Protects the metatable on top of the stack: scripts see a read-only substitute.
void HideMetatable(lua_State* lua);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_READ_ONLY_TABLE_H_
