#include "core/scripting/pattern_functions.h"

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <string_view>

#include "core/scripting/lua_state.h"
#include "core/scripting/pattern_matcher.h"
#include "core/scripting/script_buffer.h"

namespace gossamer {
namespace {

// The arguments that all four functions begin with.
struct PatternArguments {
  explicit PatternArguments(lua_State* lua)
      : text(TextArgument(lua, 1)), pattern(TextArgument(lua, 2)) {}

  bool anchored() const { return pattern.starts_with('^'); }
  PatternMatcher Matcher(lua_State* lua) const {
    return {lua, text, pattern.substr(anchored() ? 1 : 0)};
  }
  // Returns the last offset at which a match may begin.
  size_t LastStart(size_t first) const { return anchored() ? first : text.size(); }

  std::string_view text;
  std::string_view pattern;
};

// Reads the optional third argument, which counts from 1 or from the end, as an offset.
size_t ReadSearchStart(lua_State* lua, std::string_view text) {
  const lua_Integer position = luaL_optinteger(lua, 3, 1);
  const lua_Integer size = std::ssize(text);
  const lua_Integer offset = position < 0 ? size + position : position - 1;
  return static_cast<size_t>(std::clamp<lua_Integer>(offset, 0, size));
}

int PushNoMatch(lua_State* lua) {
  lua_pushnil(lua);
  return 1;
}

int PushMatchBounds(lua_State* lua, size_t begin, size_t end) {
  lua_pushinteger(lua, static_cast<lua_Integer>(begin) + 1);
  lua_pushinteger(lua, static_cast<lua_Integer>(end));
  return 2;
}

// The upvalues are the text, the pattern, and the offset at which the search continues.
int NextMatch(lua_State* lua) {
  const std::string_view text = TextAt(lua, lua_upvalueindex(1));
  PatternMatcher matcher(lua, text, TextAt(lua, lua_upvalueindex(2)));
  const auto first = static_cast<size_t>(lua_tointeger(lua, lua_upvalueindex(3)));
  if (!matcher.Search(first, text.size())) return 0;
  lua_pushinteger(lua, static_cast<lua_Integer>(std::max(matcher.end(), matcher.begin() + 1)));
  lua_replace(lua, lua_upvalueindex(3));
  return matcher.PushCaptures();
}

constexpr int kReplacementArgument = 3;

// Appends a replacement string, in which %0 to %9 stand for the match and its captures.
void AppendExpanded(lua_State* lua, const PatternMatcher& matcher, ScriptBuffer* out) {
  std::string_view rest = TextAt(lua, kReplacementArgument);
  for (size_t escape = rest.find('%'); escape != std::string_view::npos; escape = rest.find('%')) {
    *out += rest.substr(0, escape);
    // Lua takes the terminator of the string for the character after a final %.
    const char name = escape + 1 < rest.size() ? rest[escape + 1] : '\0';
    rest.remove_prefix(std::min(escape + 2, rest.size()));
    if (name == '0') {
      *out += matcher.matched();
    } else if (name >= '1' && name <= '9') {
      matcher.PushCapture(static_cast<size_t>(name - '1'));
      *out += TextAt(lua, -1);
      lua_pop(lua, 1);
    } else {
      *out += name;
    }
  }
  *out += rest;
}

void AppendReplacement(lua_State* lua, const PatternMatcher& matcher, ScriptBuffer* out) {
  if (lua_isstring(lua, kReplacementArgument) != 0) return AppendExpanded(lua, matcher, out);
  if (lua_istable(lua, kReplacementArgument)) {
    matcher.PushCapture(0);
    lua_gettable(lua, kReplacementArgument);
  } else {
    lua_pushvalue(lua, kReplacementArgument);
    lua_call(lua, matcher.PushCaptures(), 1);
  }
  const bool keeps = lua_toboolean(lua, -1) == 0;
  if (!keeps && lua_isstring(lua, -1) == 0) {
    luaL_error(lua, "invalid replacement value (a %s)", luaL_typename(lua, -1));
  }
  *out += keeps ? matcher.matched() : TextAt(lua, -1);
  lua_pop(lua, 1);
}

}  // namespace

int FindPattern(lua_State* lua) {
  const PatternArguments in(lua);
  const size_t first = ReadSearchStart(lua, in.text);
  // As in Lua 5.1, special characters count only before the first NUL.
  const std::string_view before_nul = in.pattern.substr(0, in.pattern.find('\0'));
  if (lua_toboolean(lua, 4) != 0 ||
      before_nul.find_first_of("^$*+?.([%-") == std::string_view::npos) {
    // Unlike string_view::find, memmem takes linear time.
    const void* const found = memmem(in.text.data() + first, in.text.size() - first,
                                     in.pattern.data(), in.pattern.size());
    if (found == nullptr) return PushNoMatch(lua);
    const auto begin = static_cast<size_t>(static_cast<const char*>(found) - in.text.data());
    return PushMatchBounds(lua, begin, begin + in.pattern.size());
  }
  PatternMatcher matcher = in.Matcher(lua);
  if (!matcher.Search(first, in.LastStart(first))) return PushNoMatch(lua);
  const int bounds = PushMatchBounds(lua, matcher.begin(), matcher.end());
  return bounds + (matcher.capture_count() == 0 ? 0 : matcher.PushCaptures());
}

int MatchPattern(lua_State* lua) {
  const PatternArguments in(lua);
  const size_t first = ReadSearchStart(lua, in.text);
  PatternMatcher matcher = in.Matcher(lua);
  return matcher.Search(first, in.LastStart(first)) ? matcher.PushCaptures() : PushNoMatch(lua);
}

int IteratePattern(lua_State* lua) {
  const PatternArguments in(lua);
  // A pattern that is too complex is refused now, and not at the first iteration.
  const PatternMatcher checked(lua, in.text, in.pattern);
  lua_settop(lua, 2);
  lua_pushinteger(lua, 0);
  lua_pushcclosure(lua, NextMatch, 3);
  return 1;
}

int ReplacePattern(lua_State* lua) {
  const PatternArguments in(lua);
  const int most = luaL_optint(lua, 4, std::ssize(in.text) + 1);
  const bool usable = lua_isstring(lua, kReplacementArgument) != 0 ||
                      lua_istable(lua, kReplacementArgument) ||
                      lua_isfunction(lua, kReplacementArgument);
  luaL_argcheck(lua, usable, kReplacementArgument, "string/function/table expected");
  PatternMatcher matcher = in.Matcher(lua);
  ScriptBuffer out(lua);
  size_t copied = 0;
  int count = 0;
  for (size_t first = 0; count < most && matcher.Search(first, in.LastStart(0)); ++count) {
    out += in.text.substr(copied, matcher.begin() - copied);
    AppendReplacement(lua, matcher, &out);
    copied = matcher.end();
    first = std::max(matcher.end(), matcher.begin() + 1);
  }
  if (count == 0) {
    lua_pushvalue(lua, 1);
  } else {
    out += in.text.substr(copied);
    out.Push();
  }
  lua_pushinteger(lua, count);
  return 2;
}

}  // namespace gossamer
