#include "core/scripting/lua_state.h"

#include <cstdlib>

#include "core/base/check.h"

namespace gossamer {

LuaState::LuaState(size_t most_bytes)
    : most_bytes_(most_bytes), lua_(lua_newstate(&LuaState::Allocate, this)) {
  GOSSAMER_CHECK(lua_ != nullptr);
  const std::string error = Protect([this](lua_State* lua) {
    lua_pushcfunction(lua, [](lua_State* inner) { return lua_gc(inner, LUA_GCCOLLECT, 0); });
    collector_ = luaL_ref(lua, LUA_REGISTRYINDEX);
    lua_pushliteral(lua, "__gc");
    finalizer_name_ = luaL_ref(lua, LUA_REGISTRYINDEX);
    lua_newtable(lua);
    lua_createtable(lua, 0, 1);
    lua_pushliteral(lua, "k");
    lua_setfield(lua, -2, "__mode");
    lua_setmetatable(lua, -2);
    proxy_metatables_ = luaL_ref(lua, LUA_REGISTRYINDEX);
  });
  GOSSAMER_CHECK(error.empty());
}

// Protect has left no finalizer that this could run.
LuaState::~LuaState() { lua_close(lua_); }

LuaState& LuaState::Of(lua_State* lua) {
  void* self = nullptr;
  lua_getallocf(lua, &self);
  return *static_cast<LuaState*>(self);
}

void* LuaState::Allocate(void* self, void* old, size_t old_size, size_t size) {
  auto& state = *static_cast<LuaState*>(self);
  if (size == 0) {
    std::free(old);
    state.bytes_ -= old_size;
    return nullptr;
  }
  if (size > old_size && size - old_size > state.most_bytes_ - state.bytes_) return nullptr;
  void* const made = std::realloc(old, size);
  if (made != nullptr) state.bytes_ += size - old_size;
  return made;
}

std::string LuaState::Protect(absl::FunctionRef<void(lua_State*)> body) {
  const auto call = [](lua_State* lua) {
    (*static_cast<absl::FunctionRef<void(lua_State*)>*>(lua_touserdata(lua, 1)))(lua);
    return 0;
  };
  const int top = lua_gettop(lua_);
  // Lua does not collect garbage when memory runs out. A collection allocates too, and may fail.
  if (bytes_ > most_bytes_ / 2) {
    lua_rawgeti(lua_, LUA_REGISTRYINDEX, collector_);
    lua_pcall(lua_, 0, 0, 0);
    lua_settop(lua_, top);
  }
  const int status = lua_cpcall(lua_, call, &body);
  if (proxy_metatables_ != LUA_NOREF) RemoveFinalizers();
  if (status == 0) return "";
  std::string error = lua_type(lua_, -1) == LUA_TSTRING ? std::string(TextAt(lua_, -1))
                                                        : std::string("unknown error");
  lua_settop(lua_, top);
  return error;
}

void LuaState::PushProxyMetatables(lua_State* lua) const {
  lua_rawgeti(lua, LUA_REGISTRYINDEX, proxy_metatables_);
}

void LuaState::RemoveFinalizers() {
  PushProxyMetatables(lua_);
  lua_pushnil(lua_);
  while (lua_next(lua_, -2) != 0) {
    lua_pop(lua_, 1);
    lua_rawgeti(lua_, LUA_REGISTRYINDEX, finalizer_name_);
    lua_rawget(lua_, -2);
    const bool has_finalizer = !lua_isnil(lua_, -1);
    lua_pop(lua_, 1);
    // Setting a key that is absent would allocate, even for nil.
    if (!has_finalizer) continue;
    lua_rawgeti(lua_, LUA_REGISTRYINDEX, finalizer_name_);
    lua_pushnil(lua_);
    lua_rawset(lua_, -3);
  }
  lua_pop(lua_, 1);
}

bool MakeRoom(lua_State* lua, size_t bytes) {
  const LuaState& state = LuaState::Of(lua);
  if (bytes > state.free_bytes()) lua_gc(lua, LUA_GCCOLLECT, 0);
  return bytes <= state.free_bytes();
}

int RaiseOutOfMemory(lua_State* lua) {
  lua_pushliteral(lua, "not enough memory");
  return lua_error(lua);
}

}  // namespace gossamer
