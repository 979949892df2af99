#include "core/scripting/random_numbers.h"

#include <cmath>

#include "core/scripting/lua_state.h"

namespace gossamer {
namespace {

// Returns the next 31 bits.
uint64_t NextBits(uint64_t* state) {
  *state = (*state * 0x5deece66du + 0xb) & 0xffffffffffffu;
  return *state >> 17;
}

}  // namespace

// math.random([[least,] most])
int RandomNumber(lua_State* lua) {
  constexpr uint64_t kMax = INT32_MAX;
  const lua_Number share =
      static_cast<lua_Number>(NextBits(&LuaState::Of(lua).run.random) % kMax) / kMax;
  const int arguments = lua_gettop(lua);
  if (arguments == 0) {
    lua_pushnumber(lua, share);
    return 1;
  }
  if (arguments > 2) return luaL_error(lua, "wrong number of arguments");
  const int least = arguments == 1 ? 1 : luaL_checkint(lua, 1);
  const int most = luaL_checkint(lua, arguments);
  luaL_argcheck(lua, least <= most, arguments, "interval is empty");
  const lua_Number width = static_cast<lua_Number>(most) - least + 1;
  lua_pushnumber(lua, std::floor(share * width) + least);
  return 1;
}

int SeedRandomNumbers(lua_State* lua) {
  LuaState::Of(lua).run.random = RandomState(static_cast<uint32_t>(luaL_checkint(lua, 1)));
  return 0;
}

}  // namespace gossamer
