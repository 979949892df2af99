// Steps measure the work of a script, so that its host can serve others meanwhile and end it. One
// step is an instruction of Lua, or about as much work of a library function.
//
// Once a run has to end, every further step raises the same error, so neither pcall nor a coroutine
// keeps it alive. Thread safety: that of the state.
#ifndef GOSSAMER_CORE_SCRIPTING_SCRIPT_STEPS_H_
#define GOSSAMER_CORE_SCRIPTING_SCRIPT_STEPS_H_

#include <cstdint>
#include <lua5.1/lua.hpp>

namespace gossamer {

// The host is asked this often. A few instructions can call a slow function, so the number is low.
inline constexpr int kStepsBetweenChecks = 1000;

// Starts to count the instructions of this thread, and of the coroutines that it creates.
void CountInstructions(lua_State* lua);
// Adds steps to the current run, and raises an error if the run has to end.
void SpendSteps(lua_State* lua, uint64_t steps);

// These two replace functions of Lua's library, which they take as their first upvalue.
int CreateCountedCoroutine(lua_State* lua);  // coroutine.create and coroutine.wrap
int CallWithCountedHandler(lua_State* lua);  // xpcall

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_SCRIPT_STEPS_H_
