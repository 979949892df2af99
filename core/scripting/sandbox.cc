#include "core/scripting/sandbox.h"

#include <array>
#include <cstdint>
#include <string_view>

#include "core/scripting/lua_state.h"
#include "core/scripting/pattern_functions.h"
#include "core/scripting/random_numbers.h"
#include "core/scripting/read_only_table.h"
#include "core/scripting/script_buffer.h"
#include "core/scripting/script_steps.h"

namespace gossamer {
namespace {

// They wait in the registry, under these names.
constexpr std::array<const char*, 3> kInsecureBuiltins = {"getfenv", "setfenv", "newproxy"};

// ---- Compiling ----

// The lexer of Lua 5.1.5 counts the = of long brackets in an int, and doubles that count
// (CVE-2025-46819). No code of this size can overflow it, whatever the memory limit is.
constexpr size_t kMaxCodeBytes = size_t{1} << 30;

// What luaL_Reader gives piece by piece: a blank, so that no code begins as compiled code does, and
// the text.
struct Source {
  std::string_view text;
  bool blank = false;
};

const char* ReadSource(lua_State* /*lua*/, void* source, size_t* size) {
  auto& from = *static_cast<Source*>(source);
  const std::string_view piece = from.blank ? " " : from.text;
  if (!from.blank) from.text = {};
  from.blank = false;
  *size = piece.size();
  return piece.empty() ? nullptr : piece.data();
}

// loadstring(text [, name])
int LoadString(lua_State* lua) {
  const std::string_view code = TextArgument(lua, 1);
  const char* const name = luaL_optstring(lua, 2, code.data());
  if (Compile(lua, code, name)) return 1;
  lua_pushnil(lua);
  lua_insert(lua, -2);
  return 2;
}

// load(function that returns pieces [, name])
int Load(lua_State* lua) {
  constexpr size_t kMaxBytes = size_t{64} << 20;
  luaL_checktype(lua, 1, LUA_TFUNCTION);
  const char* const name = luaL_optstring(lua, 2, "=(load)");
  ScriptBuffer code(lua);
  for (bool more = true; more;) {
    lua_pushvalue(lua, 1);
    lua_call(lua, 0, 1);
    if (!lua_isnil(lua, -1) && lua_isstring(lua, -1) == 0) {
      return luaL_error(lua, "reader function must return a string");
    }
    more = !lua_isnil(lua, -1) && !TextAt(lua, -1).empty();
    if (more) code += TextAt(lua, -1);
    if (code.size() > kMaxBytes) return luaL_error(lua, "the code is too long");
    lua_pop(lua, 1);
  }
  if (Compile(lua, code.text(), name)) return 1;
  lua_pushnil(lua);
  lua_insert(lua, -2);
  return 2;
}

// ---- Functions that go around metatables ----

// Calls the first upvalue unless the first argument is a read-only table.
int CallIfWritable(lua_State* lua) {
  if (IsReadOnly(lua, 1)) {
    PushText(lua, kReadOnlyError);
    return lua_error(lua);
  }
  return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

// Calls the first upvalue, with the contents of a read-only table in place of the first argument.
// That function must not return the table.
int CallOnContents(lua_State* lua) {
  if (IsReadOnly(lua, 1)) {
    PushShown(lua, 1);
    lua_replace(lua, 1);
  }
  return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

// pairs(table); the upvalues are `next` for ordinary tables, which is faster, and for all.
int Pairs(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  lua_pushvalue(lua, lua_upvalueindex(IsReadOnly(lua, 1) ? 2 : 1));
  lua_pushvalue(lua, 1);
  lua_pushnil(lua);
  return 3;
}

// ---- Functions that trusted their arguments ----

// unpack(list [, first [, last]])
int UnpackList(lua_State* lua) {
  constexpr int64_t kMax = 8000;
  luaL_checktype(lua, 1, LUA_TTABLE);
  const int64_t first = luaL_optint(lua, 2, 1);
  const int64_t last =
      lua_isnoneornil(lua, 3) ? static_cast<int64_t>(lua_objlen(lua, 1)) : luaL_checkint(lua, 3);
  if (first > last) return 0;
  const int64_t count = last - first + 1;
  if (count > kMax || lua_checkstack(lua, static_cast<int>(count)) == 0) {
    return luaL_error(lua, "too many results to unpack");
  }
  for (int64_t i = first; i <= last; ++i) lua_rawgeti(lua, 1, static_cast<int>(i));
  return static_cast<int>(count);
}

// newproxy([true | proxy]): a userdata with no metatable, a new one, or that of another proxy.
// Unlike Lua's own it tells the state of each metatable.
int NewProxy(lua_State* lua) {
  constexpr int kProxy = 2;
  constexpr int kKnown = 3;
  lua_settop(lua, 1);
  lua_newuserdata(lua, 0);
  if (lua_toboolean(lua, 1) == 0) return 1;
  LuaState::Of(lua).PushProxyMetatables(lua);
  if (lua_isboolean(lua, 1)) {
    lua_newtable(lua);
    lua_pushvalue(lua, -1);
    lua_pushboolean(lua, 1);
    lua_rawset(lua, kKnown);
  } else {
    if (lua_getmetatable(lua, 1) == 0) lua_pushnil(lua);
    lua_pushvalue(lua, -1);
    lua_rawget(lua, kKnown);
    luaL_argcheck(lua, !lua_isnil(lua, -1), 1, "boolean or proxy expected");
    lua_pop(lua, 1);
  }
  lua_setmetatable(lua, kProxy);
  lua_settop(lua, kProxy);
  return 1;
}

int ProtectedCall(lua_State* lua) {
  luaL_checkany(lua, 1);
  const int status = CallProtected(lua, lua_gettop(lua) - 1);
  lua_pushboolean(lua, status == 0 ? 1 : 0);
  lua_insert(lua, 1);
  return lua_gettop(lua);
}

// Calls the first upvalue unless that would change how the next script's memory is collected.
int CollectGarbage(lua_State* lua) {
  const std::string_view what = luaL_optstring(lua, 1, "collect");
  if (what != "stop" && what != "restart" && !what.starts_with("set")) {
    return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
  }
  lua_pushinteger(lua, 0);
  return 1;
}

int Clock(lua_State* lua) {
  ScriptHost* const host = LuaState::Of(lua).run.host;
  const int64_t us = host == nullptr ? 0 : CallHost([&] { return host->Elapsed().us; });
  lua_pushnumber(lua, static_cast<lua_Number>(us) / 1e6);
  return 1;
}

// ---- Tables ----

// Replaces the field of the table on the top by `wrapper` with the old value as upvalue.
void Wrap(lua_State* lua, const char* name, lua_CFunction wrapper) {
  lua_getfield(lua, -1, name);
  lua_pushcclosure(lua, wrapper, 1);
  lua_setfield(lua, -2, name);
}

void Set(lua_State* lua, const char* name, lua_CFunction function) {
  lua_pushcfunction(lua, function);
  lua_setfield(lua, -2, name);
}

// Runs an opener of Lua's library, which makes globals.
void Open(lua_State* lua, const char* name, lua_CFunction opener) {
  lua_pushcfunction(lua, opener);
  lua_pushstring(lua, name);
  lua_call(lua, 1, 0);
}

// Changes what a library has before scripts see it.
void Adapt(lua_State* lua, std::string_view library) {
  if (library == "table") Wrap(lua, "insert", CallIfWritable);
  if (library == "string") {
    Set(lua, "find", FindPattern);
    Set(lua, "match", MatchPattern);
    Set(lua, "gmatch", IteratePattern);
    Set(lua, "gfind", IteratePattern);
    Set(lua, "gsub", ReplacePattern);
  }
  if (library == "coroutine") {
    for (const char* name : {"create", "wrap"}) Wrap(lua, name, CreateCountedCoroutine);
  }
  if (library == "math") {
    Set(lua, "random", RandomNumber);
    Set(lua, "randomseed", SeedRandomNumbers);
  }
}

}  // namespace

bool Compile(lua_State* lua, std::string_view code, const char* name) {
  if (code.size() > kMaxCodeBytes) {
    lua_pushliteral(lua, "the code is too long");
    return false;
  }
  // The compiler keeps the name without holding it, so the stack does.
  lua_pushstring(lua, name);
  Source source{code, code.starts_with(LUA_SIGNATURE[0])};
  const int status = lua_load(lua, ReadSource, &source, name);
  lua_remove(lua, -2);
  return status == 0;
}

int CallProtected(lua_State* lua, int arguments) {
  const int status = lua_pcall(lua, arguments, LUA_MULTRET, 0);
  if (status == 0 || !lua_istable(lua, -1)) return status;
  lua_pushliteral(lua, "err");
  lua_rawget(lua, -2);
  lua_type(lua, -1) == LUA_TSTRING ? lua_replace(lua, -2) : lua_pop(lua, 1);
  return status;
}

void ShowInsecureBuiltins(lua_State* lua, bool shown) {
  for (const char* name : kInsecureBuiltins) {
    lua_pushstring(lua, name);
    shown ? lua_getfield(lua, LUA_REGISTRYINDEX, name) : lua_pushnil(lua);
    lua_rawset(lua, -3);
  }
}

void AddBuiltins(lua_State* lua) {
  constexpr std::array<const char*, 20> kFunctions = {
      "assert", "collectgarbage", "error",        "gcinfo",   "getmetatable",
      "ipairs", "next",           "pairs",        "rawequal", "rawget",
      "rawset", "select",         "setmetatable", "tonumber", "tostring",
      "type",   "xpcall",         "_VERSION",     "pcall",    "unpack"};
  constexpr std::array<const char*, 4> kLibraries = {"coroutine", "math", "string", "table"};
  Open(lua, "", luaopen_base);
  Open(lua, LUA_MATHLIBNAME, luaopen_math);
  Open(lua, LUA_STRLIBNAME, luaopen_string);
  Open(lua, LUA_TABLIBNAME, luaopen_table);
  for (const char* name : kFunctions) {
    lua_getglobal(lua, name);
    lua_setfield(lua, -2, name);
  }
  lua_register(lua, "newproxy", NewProxy);
  for (const char* name : kInsecureBuiltins) {
    lua_getglobal(lua, name);
    lua_setfield(lua, LUA_REGISTRYINDEX, name);
  }
  Wrap(lua, "next", CallOnContents);
  Wrap(lua, "rawget", CallOnContents);
  lua_getglobal(lua, "next");
  lua_getfield(lua, -2, "next");
  lua_pushcclosure(lua, Pairs, 2);
  lua_setfield(lua, -2, "pairs");
  Wrap(lua, "rawset", CallIfWritable);
  Wrap(lua, "setmetatable", CallIfWritable);
  Wrap(lua, "collectgarbage", CollectGarbage);
  Wrap(lua, "xpcall", CallWithCountedHandler);
  Set(lua, "load", Load);
  Set(lua, "loadstring", LoadString);
  Set(lua, "pcall", ProtectedCall);
  Set(lua, "unpack", UnpackList);
  for (const char* name : kLibraries) {
    lua_getglobal(lua, name);
    Adapt(lua, name);
    MakeReadOnly(lua);
    lua_setfield(lua, -2, name);
  }
  lua_newtable(lua);
  Set(lua, "clock", Clock);
  MakeReadOnly(lua);
  lua_setfield(lua, -2, "os");
  // Texts have a metatable of their own.
  lua_pushliteral(lua, "");
  lua_getmetatable(lua, -1);
  HideMetatable(lua);
  lua_pop(lua, 2);
}

}  // namespace gossamer
