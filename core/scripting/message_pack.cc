// The library `cmsgpack`: values as MessagePack. SOURCE:
// tests/core/commands/valkey_9_1_scripts.txt.
#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <string_view>

#include "core/base/bytes.h"
#include "core/scripting/libraries.h"
#include "core/scripting/lua_state.h"
#include "core/scripting/script_buffer.h"

namespace gossamer {
namespace {

// Tables in tables; what is deeper becomes nil, so that a table may hold itself.
constexpr int kMaxDepth = 16;
// Reading goes deeper, as far as the stack of any thread allows.
constexpr int kMaxReadDepth = 1000;

// ---- Writing ----

class MessageWriter {
 public:
  explicit MessageWriter(lua_State* lua) : lua_(lua), out_(lua) {}

  void PushResult() { out_.Push(); }

  // Appends the value on the top, and pops it.
  void Append(int depth) {
    luaL_checkstack(lua_, 4, "the table is too deep");
    const int type = lua_type(lua_, -1);
    if (type == LUA_TSTRING) {
      AppendString(TextAt(lua_, -1));
    } else if (type == LUA_TBOOLEAN) {
      Byte(lua_toboolean(lua_, -1) != 0 ? 0xc3 : 0xc2);
    } else if (type == LUA_TNUMBER) {
      AppendNumber(lua_tonumber(lua_, -1));
    } else if (type == LUA_TTABLE && depth < kMaxDepth) {
      AppendTable(depth);
    } else {
      Byte(0xc0);
    }
    lua_pop(lua_, 1);
  }

 private:
  void Byte(uint32_t byte) { out_ += static_cast<char>(byte); }
  // A type and the lowest bytes of a number.
  void Typed(uint32_t type, uint64_t value, int bytes) {
    Byte(type);
    for (int i = bytes - 1; i >= 0; --i) Byte(static_cast<uint8_t>(value >> (8 * i)));
  }

  void AppendString(std::string_view text) {
    const size_t size = text.size();
    if (size < 32) {
      Byte(0xa0 | static_cast<uint32_t>(size));
    } else if (size <= UINT8_MAX) {
      Typed(0xd9, size, 1);
    } else if (size <= UINT16_MAX) {
      Typed(0xda, size, 2);
    } else {
      Typed(0xdb, size, 4);
    }
    out_ += text;
  }

  void AppendNumber(lua_Number number) {
    constexpr lua_Number kEnd = 9223372036854775808.0;
    if (number >= -kEnd && number < kEnd && number == std::floor(number)) {
      return AppendInteger(static_cast<int64_t>(number));
    }
    const auto shorter = static_cast<float>(number);
    if (static_cast<lua_Number>(shorter) == number) {
      return Typed(0xca, std::bit_cast<uint32_t>(shorter), 4);
    }
    Typed(0xcb, std::bit_cast<uint64_t>(number), 8);
  }

  void AppendInteger(int64_t number) {
    const auto bits = static_cast<uint64_t>(number);
    if (number >= -32 && number <= INT8_MAX) return Byte(static_cast<uint8_t>(bits));
    if (number >= 0) {
      if (number <= UINT8_MAX) return Typed(0xcc, bits, 1);
      if (number <= UINT16_MAX) return Typed(0xcd, bits, 2);
      if (number <= UINT32_MAX) return Typed(0xce, bits, 4);
      return Typed(0xcf, bits, 8);
    }
    if (number >= INT8_MIN) return Typed(0xd0, bits, 1);
    if (number >= INT16_MIN) return Typed(0xd1, bits, 2);
    if (number >= INT32_MIN) return Typed(0xd2, bits, 4);
    Typed(0xd3, bits, 8);
  }

  // Counts the pairs of the table on the top, and says whether their keys are 1, 2, ... .
  size_t Count(bool* is_list) {
    size_t count = 0;
    lua_Number most = 0;
    *is_list = true;
    lua_pushnil(lua_);
    for (; lua_next(lua_, -2) != 0; ++count) {
      lua_pop(lua_, 1);
      const bool number = lua_type(lua_, -1) == LUA_TNUMBER;
      const lua_Number key = number ? lua_tonumber(lua_, -1) : 0;
      if (key < 1 || key != std::floor(key)) *is_list = false;
      most = std::max(most, key);
    }
    *is_list = *is_list && most == static_cast<lua_Number>(count);
    return count;
  }

  void AppendTable(int depth) {
    bool is_list = false;
    const size_t count = Count(&is_list);
    if (count < 16) {
      Byte((is_list ? 0x90 : 0x80) | static_cast<uint32_t>(count));
    } else if (count <= UINT16_MAX) {
      Typed(is_list ? 0xdc : 0xde, count, 2);
    } else {
      Typed(is_list ? 0xdd : 0xdf, count, 4);
    }
    if (is_list) {
      for (size_t i = 1; i <= count; ++i) {
        lua_rawgeti(lua_, -1, static_cast<int>(i));
        Append(depth + 1);
      }
      return;
    }
    lua_pushnil(lua_);
    while (lua_next(lua_, -2) != 0) {
      lua_pushvalue(lua_, -2);  // key, value, key
      Append(depth + 1);
      Append(depth + 1);
    }
  }

  lua_State* lua_;
  ScriptBuffer out_;
};

// cmsgpack.pack(value ...): the values one behind the other.
int PackMessage(lua_State* lua) {
  const int count = lua_gettop(lua);
  if (count == 0) return luaL_argerror(lua, 0, "MessagePack pack needs input.");
  MessageWriter writer(lua);
  for (int i = 1; i <= count; ++i) {
    lua_pushvalue(lua, i);
    writer.Append(0);
  }
  writer.PushResult();
  return 1;
}

// ---- Reading ----

class MessageReader {
 public:
  MessageReader(lua_State* lua, std::string_view bytes) : lua_(lua), bytes_(bytes) {}

  size_t left() const { return bytes_.size(); }

  // Pushes the next value.
  void Push() {
    luaL_checkstack(lua_, 4, "too many values, or too deep ones");
    const auto type = static_cast<uint8_t>(Take(1)[0]);
    if (type < 0x80) return lua_pushnumber(lua_, type);
    if (type < 0x90) return PushMap(type & 0x0f);
    if (type < 0xa0) return PushArray(type & 0x0f);
    if (type < 0xc0) return PushText(lua_, Take(type & 0x1f));
    if (type >= 0xe0) return lua_pushnumber(lua_, static_cast<int8_t>(type));
    PushLong(type);
  }

 private:
  std::string_view Take(size_t size) {
    if (size > bytes_.size()) luaL_error(lua_, "Missing bytes in input.");
    const std::string_view taken = bytes_.substr(0, size);
    bytes_.remove_prefix(size);
    return taken;
  }
  uint64_t Number(size_t size) {
    uint64_t number = 0;
    for (const char byte : Take(size)) number = number << 8 | static_cast<uint8_t>(byte);
    return number;
  }

  // Pushes a value whose type says nothing of its size or value.
  void PushLong(uint8_t type) {
    switch (type) {
      case 0xc0:
        return lua_pushnil(lua_);
      case 0xc2:
      case 0xc3:
        return lua_pushboolean(lua_, type & 1);
      case 0xca:
        return lua_pushnumber(
            lua_, static_cast<double>(std::bit_cast<float>(static_cast<uint32_t>(Number(4)))));
      case 0xcb:
        return lua_pushnumber(lua_, std::bit_cast<double>(Number(8)));
      case 0xcc:
      case 0xcd:
      case 0xce:
        return lua_pushnumber(lua_, static_cast<lua_Number>(Number(size_t{1} << (type - 0xcc))));
      case 0xd0:
        return lua_pushnumber(lua_, static_cast<int8_t>(Number(1)));
      case 0xd1:
        return lua_pushnumber(lua_, static_cast<int16_t>(Number(2)));
      case 0xd2:
        return lua_pushnumber(lua_, static_cast<int32_t>(Number(4)));
      case 0xcf:
      case 0xd3:
        // Valkey reads those without a sign so, too.
        return lua_pushnumber(lua_, static_cast<lua_Number>(static_cast<int64_t>(Number(8))));
      case 0xd9:
      case 0xda:
      case 0xdb:
        return PushText(lua_, Take(Number(size_t{1} << (type - 0xd9))));
      case 0xdc:
      case 0xdd:
        return PushArray(Number(type == 0xdc ? 2 : 4));
      case 0xde:
      case 0xdf:
        return PushMap(Number(type == 0xde ? 2 : 4));
      default:
        luaL_error(lua_, "Bad data format in input.");
    }
  }

  // Tables grow with what is there, not with what was promised.
  void PushArray(uint64_t size) {
    BeginTable();
    for (uint64_t i = 1; i <= size; ++i) {
      Push();
      lua_rawseti(lua_, -2, static_cast<int>(i));
    }
    --depth_;
  }
  void PushMap(uint64_t size) {
    BeginTable();
    for (uint64_t i = 0; i < size; ++i) {
      Push();
      Push();
      lua_rawset(lua_, -3);
    }
    --depth_;
  }
  void BeginTable() {
    if (++depth_ > kMaxReadDepth) luaL_error(lua_, "too many values, or too deep ones");
    lua_newtable(lua_);
  }

  lua_State* lua_;
  std::string_view bytes_;
  int depth_ = 0;  // of tables around the value that is read
};

// Pushes up to `limit` values from `offset` on. Returns how many, and where the next one begins: -1
// at the end.
int PushSome(lua_State* lua, lua_Integer limit, lua_Integer offset, lua_Integer* next) {
  const std::string_view bytes = TextArgument(lua, 1);
  const int size = static_cast<int>(bytes.size());
  if (offset < 0 || limit < 0) {
    return luaL_error(lua, "Invalid request to unpack with offset of %d and limit of %d.",
                      static_cast<int>(offset), size);
  }
  if (static_cast<size_t>(offset) > bytes.size()) {
    return luaL_error(lua, "Start offset %d greater than input length %d.",
                      static_cast<int>(offset), size);
  }
  MessageReader reader(lua, bytes.substr(static_cast<size_t>(offset)));
  int count = 0;
  for (; reader.left() > 0 && count < limit; ++count) reader.Push();
  *next = reader.left() == 0 ? -1 : static_cast<lua_Integer>(bytes.size() - reader.left());
  return count;
}

int UnpackMessage(lua_State* lua) {
  lua_Integer next = 0;
  return PushSome(lua, INT32_MAX, 0, &next);
}

// The position of the next value stands before the values.
int UnpackFrom(lua_State* lua, lua_Integer limit, lua_Integer offset) {
  // Without both there is no limit.
  if (limit == 0 && offset == 0) return UnpackMessage(lua);
  lua_Integer next = 0;
  const int count = PushSome(lua, limit, offset, &next);
  lua_pushinteger(lua, next);
  lua_insert(lua, -count - 1);
  return count + 1;
}

int UnpackOne(lua_State* lua) {
  const lua_Integer offset = luaL_optinteger(lua, 2, 0);
  lua_settop(lua, 1);
  return UnpackFrom(lua, 1, offset);
}

int UnpackLimit(lua_State* lua) {
  const lua_Integer limit = luaL_checkinteger(lua, 2);
  const lua_Integer offset = luaL_optinteger(lua, 3, 0);
  lua_settop(lua, 1);
  return UnpackFrom(lua, limit, offset);
}

constexpr LibraryFunction kMessagePackFunctions[] = {{"pack", PackMessage},
                                                     {"unpack", UnpackMessage},
                                                     {"unpack_limit", UnpackLimit},
                                                     {"unpack_one", UnpackOne}};

}  // namespace

void PushMessagePack(lua_State* lua) {
  PushLibrary(lua, kMessagePackFunctions);
  lua_pushliteral(lua, "cmsgpack");
  lua_setfield(lua, -2, "_NAME");
  lua_pushliteral(lua, "lua-cmsgpack 0.4.0");
  lua_setfield(lua, -2, "_VERSION");
}

}  // namespace gossamer
