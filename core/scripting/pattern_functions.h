// The functions of Lua's string library that take a pattern. They behave like the originals, but a
// script can be ended while they search. SOURCE: https://www.lua.org/manual/5.1/manual.html#5.4.
// Thread safety: that of the state.
#ifndef GOSSAMER_CORE_SCRIPTING_PATTERN_FUNCTIONS_H_
#define GOSSAMER_CORE_SCRIPTING_PATTERN_FUNCTIONS_H_

#include <lua5.1/lua.hpp>

namespace gossamer {

int FindPattern(lua_State* lua);     // string.find
int MatchPattern(lua_State* lua);    // string.match
int IteratePattern(lua_State* lua);  // string.gmatch
int ReplacePattern(lua_State* lua);  // string.gsub

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_PATTERN_FUNCTIONS_H_
