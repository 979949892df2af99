// Compares the functions that take a pattern with those of Lua's own library.
#include "core/scripting/pattern_functions.h"

#include <gtest/gtest.h>

#include <string>

#include "core/scripting/lua_state.h"

namespace gossamer {
namespace {

// Raises an error that shows the first difference.
constexpr char kComparison[] = R"lua(
local seed = 1
local function pick(list)
  seed = seed * 16807 % 2147483647
  return list[seed % #list + 1]
end
local function join(pieces)
  local text = ''
  for _ = 1, pick{0, 1, 2, 2, 3, 3, 4, 5, 7} do text = text .. pick(pieces) end
  return text
end
local function show(...)
  local text = ''
  for i = 1, select('#', ...) do
    local value = select(i, ...)
    text = text .. type(value) .. ':' .. tostring(value) .. ' '
  end
  return text
end
local letters = {'a', 'a', 'a', 'b', 'ab', 'Z', '1', ' ', '(', ')', ']', '-', '^', '%', '\0', '\200'}
local items = {'a', 'a', 'b', '.', '.', '*', '*', '+', '-', '?', '(', ')', '()', '(a*)', '(.)', '(.-)',
  '^', '$', '%', '[', ']', '[^', '[ab]', '[^a]', '[]]', '[%]-]', '[a-\201]', '[%d-b]', '%a', '%A', '%c',
  '%d', '%l', '%p', '%S', '%u', '%w', '%x', '%z', '%Z', '%(', '%b', '%b()', '%baa', '%f', '%f[%w]',
  '%f[%z]', '%0', '%1', '%2', '\0', '\200', ('()'):rep(16)}
local replacements = {'', 'x', 7, '%0%%', '<%1>', '%2%', {a = 'A', b = false, [1] = 2, Z = {}}, show,
  function() end, true}
local function iterate(library, text, pattern)
  local all = ''
  for first, second in library.gmatch(text, pattern) do all = all .. show(first, second) end
  return all
end
local function try(library, text, pattern, number, plain, replacement)
  return show(pcall(library.find, text, pattern, number, plain)) ..
      show(pcall(library.match, text, pattern, number)) ..
      show(pcall(library.gsub, text, pattern, replacement, number)) ..
      show(pcall(iterate, library, text, pattern))
end
local ours = {find = find, match = match, gmatch = gmatch, gsub = gsub}
local matches = 0
for _ = 1, 10000 do
  local text, pattern = join(letters), join(items)
  local number = pick{false, false, false, -20, -2, -1, 0, 1, 2, 20} or nil
  local plain, replacement = pick{false, false, false, true}, pick(replacements)
  local wanted = try(string, text, pattern, number, plain, replacement)
  local got = try(ours, text, pattern, number, plain, replacement)
  if got ~= wanted then error(('%q in %q: %q, not %q'):format(pattern, text, got, wanted)) end
  if wanted:find('^boolean:true number') then matches = matches + 1 end
end
assert(matches > 1000)
)lua";

TEST(PatternFunctions, GiveTheResultsAndErrorsOfLuasOwn) {
  LuaState state(size_t{16} << 20);
  const std::string error = state.Protect([](lua_State* lua) {
    luaL_openlibs(lua);
    lua_register(lua, "find", FindPattern);
    lua_register(lua, "match", MatchPattern);
    lua_register(lua, "gmatch", IteratePattern);
    lua_register(lua, "gsub", ReplacePattern);
    if (luaL_dostring(lua, kComparison)) lua_error(lua);
  });
  EXPECT_EQ(error, "");
}

}  // namespace
}  // namespace gossamer
