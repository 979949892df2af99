// The library `cjson`: cjson.encode, and the options of both directions. SOURCE:
// tests/core/commands/valkey_9_1_scripts.txt.
#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <cstdio>
#include <string_view>

#include "core/scripting/libraries.h"
#include "core/scripting/lua_state.h"
#include "core/scripting/script_buffer.h"

namespace gossamer {
namespace {

class JsonEncoder {
 public:
  explicit JsonEncoder(lua_State* lua)
      : lua_(lua), options_(LuaState::Of(lua).run.json), out_(lua) {}

  void PushResult() { out_.Push(); }

  // Appends the value on the top, and pops it.
  void Append(int depth) {
    switch (lua_type(lua_, -1)) {
      case LUA_TSTRING:
        AppendString(TextAt(lua_, -1));
        break;
      case LUA_TNUMBER:
        AppendNumber(lua_tonumber(lua_, -1));
        break;
      case LUA_TBOOLEAN:
        out_ += lua_toboolean(lua_, -1) != 0 ? "true" : "false";
        break;
      case LUA_TTABLE:
        AppendTable(depth + 1);
        break;
      case LUA_TNIL:
        out_ += "null";
        break;
      case LUA_TLIGHTUSERDATA:
        if (lua_touserdata(lua_, -1) != nullptr) Refuse("type not supported");
        out_ += "null";
        break;
      default:
        Refuse("type not supported");
    }
    lua_pop(lua_, 1);
  }

 private:
  void Refuse(const char* why) {
    luaL_error(lua_, "Cannot serialise %s: %s", luaL_typename(lua_, -1), why);
  }

  void AppendString(std::string_view text) {
    constexpr std::string_view kEscaped = "\"\\/\b\f\n\r\t";
    constexpr std::string_view kLetters = "\"\\/bfnrt";
    out_ += '"';
    for (const char c : text) {
      const size_t at = kEscaped.find(c);
      if (at != std::string_view::npos) {
        out_ += '\\';
        out_ += kLetters[at];
      } else if (static_cast<uint8_t>(c) < 0x20 || c == 0x7f) {
        std::array<char, 8> escape;
        std::snprintf(escape.data(), escape.size(), "\\u%04x", static_cast<unsigned>(c));
        out_ += escape.data();
      } else {
        out_ += c;
      }
    }
    out_ += '"';
  }

  void AppendNumber(lua_Number number) {
    if (!std::isfinite(number)) {
      if (options_.encode_invalid_as_null) {
        out_ += "null";
        return;
      }
      if (!options_.encode_invalid_numbers) Refuse("must not be NaN or Inf");
      out_ += std::isnan(number) ? "nan" : number > 0 ? "inf" : "-inf";
      return;
    }
    std::array<char, 32> text;
    std::snprintf(text.data(), text.size(), "%.*g", options_.digits, number);
    out_ += text.data();
  }

  // Returns how long the table on the top is as an array, or -1 if it is none.
  int ArraySize() {
    lua_Number most = 0;
    lua_Number items = 0;
    lua_pushnil(lua_);
    for (; lua_next(lua_, -2) != 0; ++items) {
      lua_pop(lua_, 1);
      const lua_Number key = lua_type(lua_, -1) == LUA_TNUMBER ? lua_tonumber(lua_, -1) : 0;
      if (key < 1 || key > INT32_MAX || key != std::floor(key)) {
        lua_pop(lua_, 1);
        return -1;
      }
      most = std::max(most, key);
    }
    const bool sparse = options_.sparse_ratio > 0 && most > items * options_.sparse_ratio &&
                        most > options_.sparse_safe;
    if (!sparse) return static_cast<int>(most);
    if (!options_.sparse_convert) Refuse("excessively sparse array");
    return -1;
  }

  void AppendTable(int depth) {
    if (depth > options_.encode_depth || lua_checkstack(lua_, 4) == 0) {
      luaL_error(lua_, "Cannot serialise, excessive nesting (%d)", depth);
    }
    // An empty table is an object.
    const int size = ArraySize();
    if (size <= 0) return AppendObject(depth);
    for (int i = 1; i <= size; ++i) {
      out_ += i == 1 ? '[' : ',';
      lua_rawgeti(lua_, -1, i);
      Append(depth);
    }
    out_ += ']';
  }

  void AppendObject(int depth) {
    out_ += '{';
    bool first = true;
    lua_pushnil(lua_);
    while (lua_next(lua_, -2) != 0) {
      if (!first) out_ += ',';
      first = false;
      AppendKey();
      out_ += ':';
      Append(depth);
    }
    out_ += '}';
  }

  void AppendKey() {
    const int type = lua_type(lua_, -2);
    if (type == LUA_TSTRING) return AppendString(TextAt(lua_, -2));
    if (type != LUA_TNUMBER) {
      lua_pushvalue(lua_, -2);
      Refuse("table key must be a number or string");
    }
    out_ += '"';
    AppendNumber(lua_tonumber(lua_, -2));
    out_ += '"';
  }

  lua_State* lua_;
  const JsonOptions& options_;
  ScriptBuffer out_;
};

int EncodeJson(lua_State* lua) {
  luaL_argcheck(lua, lua_gettop(lua) == 1, 1, "expected 1 argument");
  JsonEncoder encoder(lua);
  encoder.Append(0);
  encoder.PushResult();
  return 1;
}

// ---- Options ----

// Each of these functions sets an option if it has an argument, and returns what it is now.

int IntegerOption(lua_State* lua, int at, int least, int most, int* option) {
  if (!lua_isnoneornil(lua, at)) {
    const lua_Integer value = luaL_checkinteger(lua, at);
    if (value < least || value > most) {
      luaL_argerror(lua, at,
                    lua_pushfstring(lua, "expected integer between %d and %d", least, most));
    }
    *option = static_cast<int>(value);
  }
  lua_pushinteger(lua, *option);
  return 1;
}

// Returns what the argument says: 0 for off, 1 for on, 2 for `third`; `now` without one.
int Choice(lua_State* lua, int now, const char* third) {
  if (lua_isnoneornil(lua, 1)) return now;
  if (lua_isboolean(lua, 1)) return lua_toboolean(lua, 1);
  const std::array<const char*, 4> names = {"off", "on", third, nullptr};
  return luaL_checkoption(lua, 1, nullptr, names.data());
}

JsonOptions& OptionsOf(lua_State* lua) { return LuaState::Of(lua).run.json; }

int EncodeInvalidNumbers(lua_State* lua) {
  JsonOptions& options = OptionsOf(lua);
  const int now = options.encode_invalid_as_null ? 2 : options.encode_invalid_numbers ? 1 : 0;
  const int choice = Choice(lua, now, "null");
  options.encode_invalid_as_null = choice == 2;
  options.encode_invalid_numbers = choice == 1;
  choice == 2 ? lua_pushliteral(lua, "null") : lua_pushboolean(lua, choice);
  return 1;
}

int DecodeInvalidNumbers(lua_State* lua) {
  bool& option = OptionsOf(lua).decode_invalid_numbers;
  option = Choice(lua, option ? 1 : 0, nullptr) != 0;
  lua_pushboolean(lua, option ? 1 : 0);
  return 1;
}

// Memory is freed with each text, whatever is asked for.
int EncodeKeepBuffer(lua_State* lua) {
  lua_pushboolean(lua, Choice(lua, 1, nullptr));
  return 1;
}

// cjson.encode_sparse_array([convert [, ratio [, safe]]])
int EncodeSparseArray(lua_State* lua) {
  JsonOptions& options = OptionsOf(lua);
  lua_settop(lua, 3);
  options.sparse_convert = Choice(lua, options.sparse_convert ? 1 : 0, nullptr) != 0;
  lua_pushboolean(lua, options.sparse_convert ? 1 : 0);
  IntegerOption(lua, 2, 0, INT32_MAX, &options.sparse_ratio);
  IntegerOption(lua, 3, 0, INT32_MAX, &options.sparse_safe);
  return 3;
}

int NewJson(lua_State* lua) {
  PushJson(lua);
  return 1;
}

constexpr LibraryFunction kJsonFunctions[] = {
    {"decode", DecodeJson},
    {"decode_invalid_numbers", DecodeInvalidNumbers},
    {"decode_max_depth",
     [](lua_State* lua) {
       return IntegerOption(lua, 1, 1, INT32_MAX, &OptionsOf(lua).decode_depth);
     }},
    {"encode", EncodeJson},
    {"encode_invalid_numbers", EncodeInvalidNumbers},
    {"encode_keep_buffer", EncodeKeepBuffer},
    {"encode_max_depth",
     [](lua_State* lua) {
       return IntegerOption(lua, 1, 1, INT32_MAX, &OptionsOf(lua).encode_depth);
     }},
    {"encode_number_precision",
     [](lua_State* lua) { return IntegerOption(lua, 1, 1, 14, &OptionsOf(lua).digits); }},
    {"encode_sparse_array", EncodeSparseArray},
    {"new", NewJson},
};

}  // namespace

void PushJson(lua_State* lua) {
  PushLibrary(lua, kJsonFunctions);
  lua_pushlightuserdata(lua, nullptr);
  lua_setfield(lua, -2, "null");
  lua_pushliteral(lua, "cjson");
  lua_setfield(lua, -2, "_NAME");
  lua_pushliteral(lua, "2.1.0");
  lua_setfield(lua, -2, "_VERSION");
}

}  // namespace gossamer
