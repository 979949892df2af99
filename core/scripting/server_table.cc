#include "core/scripting/server_table.h"

#include <charconv>
#include <cmath>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/base/sha.h"
#include "core/resp/double_text.h"
#include "core/scripting/lua_state.h"
#include "core/scripting/replies.h"
#include "core/scripting/script_buffer.h"

namespace gossamer {
namespace {

constexpr std::string_view kNoArguments = "ERR Please specify at least one argument for this call";
constexpr std::string_view kBadArgument = "ERR Command arguments must be strings or integers";

std::string NumberText(lua_Number number) {
  if (std::isnan(number)) return std::signbit(number) ? "-nan" : "nan";
  return number == 0 ? "0" : DoubleText(number);
}

// There is none while a library is loaded, whose globals lack the functions that need one.
ScriptHost& HostOf(lua_State* lua) {
  ScriptHost* const host = LuaState::Of(lua).run.host;
  if (host == nullptr) RaiseError(lua, "ERR this function can only be called while a script runs");
  GOSSAMER_CHECK(host != nullptr);  // RaiseError does not return
  return *host;
}

// Gathers the arguments in LuaState::words. Returns what is wrong with them, or nothing. Numbers
// become texts on the stack.
std::string_view GatherWords(lua_State* lua) {
  const int count = lua_gettop(lua);
  if (count == 0) return kNoArguments;
  for (int i = 1; i <= count; ++i) {
    const int type = lua_type(lua, i);
    if (type == LUA_TNUMBER) {
      PushText(lua, NumberText(lua_tonumber(lua, i)));
      lua_replace(lua, i);
    } else if (type != LUA_TSTRING) {
      return kBadArgument;
    }
  }
  // Only now, since PushText may run a finalizer that calls a command itself.
  std::vector<std::string_view>& words = LuaState::Of(lua).words;
  words.clear();
  for (int i = 1; i <= count; ++i) words.push_back(TextAt(lua, i));
  return "";
}

// Runs a command and pushes its reply. Returns whether that is an error.
bool RunCommand(lua_State* lua) {
  LuaState& state = LuaState::Of(lua);
  ScriptHost& host = HostOf(lua);
  // A finalizer may call another command while this reply is being read.
  std::string reply = std::move(state.reply);
  reply.clear();
  if (const std::string_view wrong = GatherWords(lua); !wrong.empty()) {
    ReplyWriter(state.run.protocol, &reply).Error(wrong);
  } else {
    CallHost([&] { host.RunCommand(state.words, state.run.protocol, &reply); });
  }
  // The reply may need the room of many arguments.
  lua_settop(lua, 0);
  PushReply(lua, reply);
  const bool failed = reply.starts_with('-');
  constexpr size_t kKeptBytes = size_t{64} << 10;
  if (reply.capacity() <= kKeptBytes) state.reply = std::move(reply);
  return failed;
}

int Call(lua_State* lua) { return RunCommand(lua) ? lua_error(lua) : 1; }

int ProtectedCommand(lua_State* lua) {
  RunCommand(lua);
  return 1;
}

int MayRun(lua_State* lua) {
  LuaState& state = LuaState::Of(lua);
  if (const std::string_view wrong = GatherWords(lua); !wrong.empty()) {
    return RaiseError(lua, wrong);
  }
  ScriptHost& host = HostOf(lua);
  const std::optional<bool> may = CallHost([&] { return host.MayRun(state.words); });
  if (!may) return RaiseError(lua, "ERR Invalid command passed to server.acl_check_cmd()");
  lua_pushboolean(lua, *may ? 1 : 0);
  return 1;
}

// Pushes a table with one text. Texts of errors get a code if they have none.
int PushStatus(lua_State* lua, const char* field) {
  if (lua_gettop(lua) != 1 || lua_type(lua, 1) != LUA_TSTRING) {
    lua_createtable(lua, 0, 1);
    lua_pushliteral(lua, "ERR wrong number or type of arguments");
    lua_setfield(lua, -2, "err");
    return 1;
  }
  std::string text(TextAt(lua, 1));
  if (std::string_view(field) == "err") {
    if (text.starts_with('-')) text.erase(0, 1);
    if (text.find(' ') == std::string::npos) text = "ERR " + text;
  }
  lua_createtable(lua, 0, 1);
  PushText(lua, text);
  lua_setfield(lua, -2, field);
  return 1;
}

int ErrorReply(lua_State* lua) { return PushStatus(lua, "err"); }
int StatusReply(lua_State* lua) { return PushStatus(lua, "ok"); }

int Sha1Hex(lua_State* lua) {
  if (lua_gettop(lua) != 1) return RaiseError(lua, "ERR wrong number of arguments");
  PushText(lua, TextOf(Sha1(lua_isstring(lua, 1) != 0 ? TextAt(lua, 1) : std::string_view())));
  return 1;
}

// redis.log(level, word ...)
int Log(lua_State* lua) {
  const int count = lua_gettop(lua);
  if (count < 2) return RaiseError(lua, "ERR server.log() requires two arguments or more.");
  if (lua_isnumber(lua, 1) == 0) {
    return RaiseError(lua, "ERR First argument must be a number (log level).");
  }
  const lua_Number level = lua_tonumber(lua, 1);
  if (!(level >= 0 && level <= 3)) return RaiseError(lua, "ERR Invalid log level.");
  ScriptBuffer text(lua);
  for (int i = 2; i <= count; ++i) {
    if (lua_isstring(lua, i) == 0) continue;
    if (i > 2) text += ' ';
    text += TextAt(lua, i);
  }
  ScriptHost* const host = LuaState::Of(lua).run.host;
  if (host != nullptr)
    CallHost([&] { host->Log(static_cast<ScriptLogLevel>(level), text.text()); });
  return 0;
}

int SetProtocol(lua_State* lua) {
  if (lua_gettop(lua) != 1) {
    return RaiseError(lua, "ERR server.setresp() requires one argument.");
  }
  const lua_Integer protocol = lua_tointeger(lua, 1);
  if (protocol != 2 && protocol != 3) return RaiseError(lua, "ERR RESP version must be 2 or 3.");
  LuaState::Of(lua).run.protocol = static_cast<int>(protocol);
  return 0;
}

constexpr lua_Integer kToFile = 1;
constexpr lua_Integer kToReplicas = 2;

int SetReplication(lua_State* lua) {
  if (lua_gettop(lua) != 1) {
    return RaiseError(lua, "ERR server.set_repl() requires one argument.");
  }
  const lua_Integer targets = lua_tointeger(lua, 1);
  if ((targets & ~(kToFile | kToReplicas)) != 0) {
    return RaiseError(lua,
                      "ERR Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or "
                      "REPL_NONE.");
  }
  ScriptHost& host = HostOf(lua);
  CallHost([&] { host.TellOfChanges((targets & kToFile) != 0, (targets & kToReplicas) != 0); });
  return 0;
}

// Only what a script changed is replicated, always.
int ReplicateCommands(lua_State* lua) {
  lua_pushboolean(lua, 1);
  return 1;
}

// There is no debugger to stop for.
int Breakpoint(lua_State* lua) {
  lua_pushboolean(lua, 0);
  return 1;
}
int Debug(lua_State* /*lua*/) { return 0; }

// "7.2.4" is 0x070204.
lua_Integer VersionNumber(std::string_view version) {
  lua_Integer number = 0;
  while (!version.empty()) {
    int part = 0;
    const char* const end = version.data() + version.size();
    const char* const stopped = std::from_chars(version.data(), end, part).ptr;
    number = number << 8 | part;
    version = stopped == end ? std::string_view() : std::string_view(stopped + 1, end);
  }
  return number;
}

void SetFunction(lua_State* lua, const char* name, lua_CFunction function) {
  lua_pushcfunction(lua, function);
  lua_setfield(lua, -2, name);
}
void SetNumber(lua_State* lua, const char* name, lua_Integer number) {
  lua_pushinteger(lua, number);
  lua_setfield(lua, -2, name);
}
void SetText(lua_State* lua, const char* name, std::string_view text) {
  PushText(lua, text);
  lua_setfield(lua, -2, name);
}

void PushCommon(lua_State* lua, const ServerNames& names) {
  lua_newtable(lua);
  SetFunction(lua, "log", Log);
  SetNumber(lua, "LOG_DEBUG", 0);
  SetNumber(lua, "LOG_VERBOSE", 1);
  SetNumber(lua, "LOG_NOTICE", 2);
  SetNumber(lua, "LOG_WARNING", 3);
  SetText(lua, "SERVER_NAME", names.name);
  SetText(lua, "REDIS_VERSION", names.redis_version);
  SetNumber(lua, "REDIS_VERSION_NUM", VersionNumber(names.redis_version));
  SetText(lua, "VALKEY_VERSION", names.version);
  SetNumber(lua, "VALKEY_VERSION_NUM", VersionNumber(names.version));
}

}  // namespace

void PushLoadingTable(lua_State* lua, const ServerNames& names, lua_CFunction register_function) {
  PushCommon(lua, names);
  SetFunction(lua, "register_function", register_function);
}

void PushServerTable(lua_State* lua, const ServerNames& names, bool script) {
  PushCommon(lua, names);
  SetFunction(lua, "call", Call);
  SetFunction(lua, "pcall", ProtectedCommand);
  SetFunction(lua, "acl_check_cmd", MayRun);
  SetFunction(lua, "error_reply", ErrorReply);
  SetFunction(lua, "status_reply", StatusReply);
  SetFunction(lua, "sha1hex", Sha1Hex);
  SetFunction(lua, "setresp", SetProtocol);
  SetFunction(lua, "set_repl", SetReplication);
  SetNumber(lua, "REPL_NONE", 0);
  SetNumber(lua, "REPL_AOF", kToFile);
  SetNumber(lua, "REPL_SLAVE", kToReplicas);
  SetNumber(lua, "REPL_REPLICA", kToReplicas);
  SetNumber(lua, "REPL_ALL", kToFile | kToReplicas);
  if (!script) return;
  SetFunction(lua, "replicate_commands", ReplicateCommands);
  SetFunction(lua, "breakpoint", Breakpoint);
  SetFunction(lua, "debug", Debug);
}

}  // namespace gossamer
