#include "core/scripting/register_function.h"

#include <string>
#include <utility>

#include "core/base/strings.h"
#include "core/scripting/lua_state.h"
#include "core/scripting/replies.h"

namespace gossamer {
namespace {

// Reads a list of flags at the top.
ScriptFlag ReadFlags(lua_State* lua) {
  ScriptFlag flags = ScriptFlag::kNone;
  for (int i = 1;; ++i) {
    lua_rawgeti(lua, -1, i);
    const bool text = lua_type(lua, -1) == LUA_TSTRING;
    const ScriptFlag flag = text ? ScriptFlagOf(Lower(TextAt(lua, -1))) : ScriptFlag::kNone;
    const bool end = lua_isnil(lua, -1);
    lua_pop(lua, 1);
    if (end) return flags;
    if (flag == ScriptFlag::kNone) RaiseError(lua, "ERR unknown flag given");
    flags = flags | flag;
  }
}

// Returns the value on the top, of the argument `name`, as a text.
std::string ReadText(lua_State* lua, std::string_view name) {
  if (lua_isstring(lua, -1) == 0) {
    RaiseError(lua, "ERR " + std::string(name) +
                        " argument given to server.register_function must be a string");
  }
  // The name of a pair may not change while pairs are visited, so that a copy is read.
  lua_pushvalue(lua, -1);
  std::string text(TextAt(lua, -1));
  lua_pop(lua, 1);
  return text;
}

// Takes the value on the top for what its name says. A function stays on the stack.
void ReadNamed(lua_State* lua, std::string_view name, FunctionFacts* facts, int callback) {
  if (name == "function_name") {
    facts->name = ReadText(lua, name);
  } else if (name == "description") {
    facts->description = ReadText(lua, name);
  } else if (name == "callback") {
    if (!lua_isfunction(lua, -1)) {
      RaiseError(lua, "ERR callback argument given to server.register_function must be a function");
    }
    lua_pushvalue(lua, -1);
    lua_replace(lua, callback);
  } else if (name == "flags") {
    if (!lua_istable(lua, -1)) {
      RaiseError(lua,
                 "ERR flags argument to server.register_function must be a table representing "
                 "function flags");
    }
    facts->flags = ReadFlags(lua);
  } else {
    RaiseError(lua, "ERR unknown argument given to server.register_function");
  }
}

// Reads the table that is the only argument, and leaves the function on the top.
FunctionFacts ReadTable(lua_State* lua) {
  FunctionFacts facts;
  lua_pushnil(lua);
  const int callback = lua_gettop(lua);
  lua_pushnil(lua);
  while (lua_next(lua, 1) != 0) {
    const bool text = lua_type(lua, -2) == LUA_TSTRING;
    ReadNamed(lua, text ? Lower(TextAt(lua, -2)) : "", &facts, callback);
    lua_pop(lua, 1);
  }
  if (facts.name.empty()) {
    RaiseError(lua, "ERR server.register_function must get a function name argument");
  }
  if (lua_isnil(lua, callback)) {
    RaiseError(lua, "ERR server.register_function must get a callback argument");
  }
  return facts;
}

}  // namespace

int RegisterFunction(lua_State* lua) {
  if (LuaState::Of(lua).run.host != nullptr) {
    return RaiseError(lua,
                      "ERR server.register_function can only be called on FUNCTION LOAD command");
  }
  const int arguments = lua_gettop(lua);
  if (arguments < 1 || arguments > 2) {
    return RaiseError(lua, "ERR wrong number of arguments to server.register_function");
  }
  FunctionFacts facts;
  if (arguments == 1) {
    if (!lua_istable(lua, 1)) {
      return RaiseError(lua,
                        "ERR calling server.register_function with a single argument is only "
                        "applicable to Lua table (representing named arguments).");
    }
    facts = ReadTable(lua);
  } else {
    if (lua_isstring(lua, 1) == 0) {
      return RaiseError(lua, "ERR first argument to server.register_function must be a string");
    }
    if (!lua_isfunction(lua, 2)) {
      return RaiseError(lua, "ERR second argument to server.register_function must be a function");
    }
    facts.name = std::string(TextAt(lua, 1));
  }
  // These are copies, which many functions may have of one string.
  size_t& registered = LuaState::Of(lua).run.registered_bytes;
  registered +=
      sizeof(facts) + facts.name.size() + (facts.description ? facts.description->size() : 0);
  if (!MakeRoom(lua, registered)) return RaiseOutOfMemory(lua);
  facts.reference = luaL_ref(lua, LUA_REGISTRYINDEX);
  LuaState::Of(lua).functions.push_back(std::move(facts));
  return 0;
}

}  // namespace gossamer
