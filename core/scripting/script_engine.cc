#include "core/scripting/script_engine.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/resp/reply_writer.h"
#include "core/scripting/libraries.h"
#include "core/scripting/lua_state.h"
#include "core/scripting/random_numbers.h"
#include "core/scripting/read_only_table.h"
#include "core/scripting/register_function.h"
#include "core/scripting/replies.h"
#include "core/scripting/sandbox.h"
#include "core/scripting/script_steps.h"
#include "core/scripting/server_table.h"

namespace gossamer {
namespace {

// So many steps a client's library may take while it is loaded.
constexpr uint64_t kMaxLoadingSteps = 50'000'000;
// A stored one may have had Valkey's 500 ms on a fast machine.
constexpr uint64_t kMaxStoredLoadingSteps = 2'000'000'000;

// In the registry: the tables that globals are looked up in while a script runs, and while a
// library is loaded.
constexpr char kRunning[] = "gossamer.running";
constexpr char kLoading[] = "gossamer.loading";
// Also there: the read-only table that shows one of the two.
constexpr char kGlobals[] = "gossamer.globals";

// Makes an error a table with its text and the place where it was raised.
int DescribeError(lua_State* lua) {
  if (!lua_istable(lua, 1)) {
    const std::string text =
        "ERR " + std::string(lua_isstring(lua, 1) != 0 ? TextAt(lua, 1) : luaL_typename(lua, 1));
    lua_createtable(lua, 0, 3);
    PushText(lua, text);
    lua_setfield(lua, -2, "err");
    lua_replace(lua, 1);
  }
  lua_Debug where;
  // A function of Lua's library says nothing of the script, its caller does.
  for (int level = 1; level <= 2; ++level) {
    if (lua_getstack(lua, level, &where) == 0 || lua_getinfo(lua, "Sl", &where) == 0) break;
    if (where.currentline < 0) continue;
    lua_pushliteral(lua, "place");
    lua_pushfstring(lua, "%s:%d", where.source, where.currentline);
    lua_rawset(lua, 1);
    break;
  }
  lua_settop(lua, 1);
  return 1;
}

// Returns a text that the table on the top has under `name`.
std::string FieldText(lua_State* lua, const char* name) {
  lua_pushstring(lua, name);
  lua_rawget(lua, -2);
  std::string text(lua_type(lua, -1) == LUA_TSTRING ? TextAt(lua, -1) : std::string_view());
  lua_pop(lua, 1);
  return text;
}

// Returns the text of the error on the top, and pops that. `name`: of what ran; if there is one the
// text says where the error was.
std::string TakeError(lua_State* lua, std::string_view name) {
  std::string text;
  if (lua_istable(lua, -1)) {
    text = FieldText(lua, "err");
    if (text.empty()) text = "ERR unknown error";
    const std::string place = FieldText(lua, "place");
    if (!name.empty() && !place.empty()) {
      text += " script: " + std::string(name) + ", on " + place + ".";
    }
  } else {
    // What memory did not suffice to describe.
    text = "ERR " + std::string(lua_isstring(lua, -1) != 0 ? TextAt(lua, -1) : "unknown error");
  }
  lua_pop(lua, 1);
  return text;
}

void PushTexts(lua_State* lua, std::span<const std::string_view> texts) {
  lua_createtable(lua, static_cast<int>(texts.size()), 0);
  for (size_t i = 0; i < texts.size(); ++i) {
    PushText(lua, texts[i]);
    lua_rawseti(lua, -2, static_cast<int>(i + 1));
  }
}

// Code without a first line that is for the server. The line's end stays, so that others keep their
// numbers.
std::string_view WithoutHead(std::string_view code) {
  return code.starts_with("#!") ? code.substr(std::min(code.find('\n'), code.size())) : code;
}

// Adds the library on the top to the table below it.
void AddReadOnly(lua_State* lua, const char* name) {
  MakeReadOnly(lua);
  lua_setfield(lua, -2, name);
}

// Pushes the table that holds all that scripts find.
void PushGlobals(lua_State* lua, const ServerNames& names, bool scripts) {
  lua_newtable(lua);
  AddBuiltins(lua);
  PushJson(lua);
  AddReadOnly(lua, "cjson");
  PushMessagePack(lua);
  AddReadOnly(lua, "cmsgpack");
  PushStruct(lua);
  AddReadOnly(lua, "struct");
  PushBit(lua);
  AddReadOnly(lua, "bit");
  PushServerTable(lua, names, scripts);
  MakeReadOnly(lua);
  lua_pushvalue(lua, -1);
  lua_setfield(lua, -3, "server");
  lua_setfield(lua, -2, "redis");
  RefuseUnknown(lua);
}

// Pushes the table of globals while a library is loaded.
void PushLoadingGlobals(lua_State* lua, const ServerNames& names) {
  lua_newtable(lua);
  PushLoadingTable(lua, names, RegisterFunction);
  RefuseUnknown(lua);
  MakeReadOnly(lua);
  lua_pushvalue(lua, -1);
  lua_setfield(lua, -3, "server");
  lua_setfield(lua, -2, "redis");
  RefuseUnknown(lua);
}

// Has globals be looked up in a table of the registry.
void ShowGlobals(lua_State* lua, const char* table) {
  lua_getfield(lua, LUA_REGISTRYINDEX, table);
  lua_pushvalue(lua, LUA_GLOBALSINDEX);
  lua_insert(lua, -2);
  ShowInstead(lua, -2);
  lua_pop(lua, 1);
}

}  // namespace

ScriptEngine::ScriptEngine(Kind kind, const ServerNames& names, size_t most_bytes)
    : state_(std::make_unique<LuaState>(most_bytes)), kind_(kind) {
  const std::string error = state_->Protect([&](lua_State* lua) {
    PrepareReadOnlyTables(lua);
    PushGlobals(lua, names, kind == Kind::kScripts);
    lua_pushvalue(lua, -1);
    lua_setfield(lua, LUA_REGISTRYINDEX, kRunning);
    MakeReadOnly(lua);
    lua_getfield(lua, LUA_REGISTRYINDEX, kRunning);
    lua_pushvalue(lua, -2);
    lua_setfield(lua, -2, "_G");
    lua_pop(lua, 1);
    lua_pushvalue(lua, -1);
    lua_setfield(lua, LUA_REGISTRYINDEX, kGlobals);
    lua_replace(lua, LUA_GLOBALSINDEX);
    if (kind == Kind::kScripts) return;
    PushLoadingGlobals(lua, names);
    lua_setfield(lua, LUA_REGISTRYINDEX, kLoading);
  });
  GOSSAMER_CHECK(error.empty());
}

ScriptEngine::~ScriptEngine() = default;

size_t ScriptEngine::memory_bytes() const { return state_->bytes(); }

absl::StatusOr<int> ScriptEngine::CompileScript(std::string_view body) {
  int reference = 0;
  std::string error;
  const std::string failed = state_->Protect([&](lua_State* lua) {
    if (Compile(lua, WithoutHead(body), "@user_script")) {
      reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    } else {
      error = std::string(TextAt(lua, -1));
    }
  });
  if (error.empty()) error = failed;
  if (error.empty()) return reference;
  return absl::InvalidArgumentError("Error compiling script (new function): " + error);
}

absl::StatusOr<std::vector<FunctionFacts>> ScriptEngine::LoadLibrary(std::string_view code,
                                                                     Origin origin) {
  std::string error;
  state_->run = {};
  state_->run.most_loading_steps =
      origin == Origin::kClient ? kMaxLoadingSteps : kMaxStoredLoadingSteps;
  const std::string failed = state_->Protect([&](lua_State* lua) {
    CountInstructions(lua);
    // With setfenv a function may have put any table in their place, redis.call in it.
    lua_getfield(lua, LUA_REGISTRYINDEX, kGlobals);
    lua_replace(lua, LUA_GLOBALSINDEX);
    lua_pushcfunction(lua, DescribeError);
    if (!Compile(lua, WithoutHead(code), "@user_function")) {
      error = "Error compiling function: " + std::string(TextAt(lua, -1));
      return;
    }
    ShowGlobals(lua, kLoading);
    const int status = lua_pcall(lua, 0, 0, -2);
    ShowGlobals(lua, kRunning);
    if (status != 0) error = "Error registering functions: " + TakeError(lua, "");
  });
  std::vector<FunctionFacts> functions = std::exchange(state_->functions, {});
  if (error.empty()) error = failed;
  if (error.empty()) return functions;
  for (const FunctionFacts& function : functions) Forget(function.reference);
  return absl::InvalidArgumentError(error);
}

void ScriptEngine::Forget(int reference) {
  state_->Protect([&](lua_State* lua) { luaL_unref(lua, LUA_REGISTRYINDEX, reference); });
}

void ScriptEngine::Run(int reference, const Arguments& arguments, ScriptHost* host,
                       std::string* reply) {
  state_->run = {};
  state_->run.host = host;
  state_->run.random = RandomState(arguments.seed);
  const size_t before = reply->size();
  ReplyWriter writer(arguments.client_protocol, reply);
  const bool script = kind_ == Kind::kScripts;
  const std::string failed = state_->Protect([&](lua_State* lua) {
    CountInstructions(lua);
    if (insecure_ != arguments.insecure) {
      lua_getfield(lua, LUA_REGISTRYINDEX, kRunning);
      ShowInsecureBuiltins(lua, arguments.insecure);
      lua_pop(lua, 1);
      insecure_ = arguments.insecure;
    }
    lua_pushcfunction(lua, DescribeError);
    const int handler = lua_gettop(lua);
    lua_rawgeti(lua, LUA_REGISTRYINDEX, reference);
    if (script) lua_getfield(lua, LUA_REGISTRYINDEX, kRunning);
    PushTexts(lua, arguments.keys);
    if (script) lua_setfield(lua, -2, "KEYS");
    PushTexts(lua, arguments.arguments);
    if (script) lua_setfield(lua, -2, "ARGV");
    if (script) lua_pop(lua, 1);
    const int status = lua_pcall(lua, script ? 0 : 2, 1, handler);
    // One of them could change the result while it is written.
    state_->RemoveFinalizers();
    if (status != 0) {
      writer.Error(TakeError(lua, arguments.name));
    } else if (!state_->run.why_end.empty()) {
      // Only a coroutine was stopped, but the result lacks its work.
      writer.Error(state_->run.why_end);
    } else if (!WriteValueWithinLimit(lua, state_->run.protocol, arguments.client_protocol,
                                      reply)) {
      writer.Error("ERR the reply of the script exceeds the memory limit of scripts");
    }
  });
  state_->run.host = nullptr;
  if (failed.empty()) return;
  reply->resize(before);
  writer.Error("ERR " + failed);
}

}  // namespace gossamer
