// Replies of commands as values of Lua, and values that scripts return as replies.
//
// SOURCE: Valkey 9.1, lua/script_lua.c. Thread safety: that of the state.
#ifndef GOSSAMER_CORE_SCRIPTING_REPLIES_H_
#define GOSSAMER_CORE_SCRIPTING_REPLIES_H_

#include <lua5.1/lua.hpp>
#include <string>
#include <string_view>

#include "core/resp/reply_writer.h"

namespace gossamer {

// Converts a RESP2 or RESP3 reply to a Lua value and pushes it. An error becomes a table with the
// message in `err`.
void PushReply(lua_State* lua, std::string_view reply);

// Pops the top value and appends it to `reply` in RESP `client_protocol`. `script_protocol` is set
// by redis.setresp; booleans stay booleans only with 3. Metatables are ignored. Returns false, and
// appends nothing, if that would take more than the state's memory limit leaves free.
bool WriteValueWithinLimit(lua_State* lua, int script_protocol, int client_protocol,
                           std::string* reply);

// Raises an error with this text, which begins with its code.
int RaiseError(lua_State* lua, std::string_view text);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_REPLIES_H_
