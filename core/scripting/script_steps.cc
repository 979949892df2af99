#include "core/scripting/script_steps.h"

#include "core/scripting/lua_state.h"
#include "core/scripting/replies.h"

namespace gossamer {
namespace {

void OnInstructions(lua_State* lua, lua_Debug* /*where*/) {
  const int count = lua_gethookcount(lua);
  SpendSteps(lua, static_cast<uint64_t>(count));
  // A library can keep a coroutine that has caught the end of an earlier run.
  if (count != kStepsBetweenChecks) CountInstructions(lua);
}

// Lua calls the handler of an error from the hook with hooks disabled, so nothing could end it.
int CallHandlerUnlessEnded(lua_State* lua) {
  if (!LuaState::Of(lua).run.why_end.empty()) return 1;
  lua_pushvalue(lua, lua_upvalueindex(1));
  lua_insert(lua, 1);
  lua_call(lua, 1, 1);
  return 1;
}

}  // namespace

void CountInstructions(lua_State* lua) {
  lua_sethook(lua, OnInstructions, LUA_MASKCOUNT, kStepsBetweenChecks);
}

void SpendSteps(lua_State* lua, uint64_t steps) {
  ScriptRun& run = LuaState::Of(lua).run;
  run.steps += steps;
  if (run.why_end.empty() && run.host != nullptr) {
    run.why_end = CallHost([&] { return run.host->WhyEnd(run.steps); });
  } else if (run.host == nullptr && run.steps > run.most_loading_steps) {
    run.why_end = "ERR FUNCTION LOAD timeout";
  }
  if (run.why_end.empty()) return;
  lua_sethook(lua, OnInstructions, LUA_MASKCOUNT, 1);
  RaiseError(lua, run.why_end);
}

// Each coroutine has its own counter, and one that ends early never reaches the hook. It pays for
// those instructions in advance.
int CreateCountedCoroutine(lua_State* lua) {
  SpendSteps(lua, kStepsBetweenChecks);
  return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

int CallWithCountedHandler(lua_State* lua) {
  if (lua_isfunction(lua, 2)) {
    lua_settop(lua, 2);
    lua_pushcclosure(lua, CallHandlerUnlessEnded, 1);
  }
  return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

}  // namespace gossamer
