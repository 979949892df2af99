// The library `struct`: numbers and texts as bytes, in a form that a text describes. SOURCE:
// tests/core/commands/valkey_9_1_scripts.txt.
#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string>

#include "core/scripting/libraries.h"
#include "core/scripting/lua_state.h"
#include "core/scripting/script_buffer.h"

namespace gossamer {
namespace {

constexpr size_t kMaxIntegerBytes = 32;
// No value of a format takes more, nor all of them.
constexpr size_t kMaxBytes = size_t{1} << 30;

// One value of a format.
struct Field {
  char option = 0;
  size_t size = 0;
  size_t padding = 0;  // before it
};

// A Format gives the fields of a format text, one after the other.
class Format {
 public:
  Format(lua_State* lua, std::string_view text) : lua_(lua), text_(text) {}

  bool big() const { return big_; }

  // Reads up to the next field, which begins behind `position` bytes. `strict`: letters that mean
  // nothing are an error. Returns false at the end.
  bool Next(size_t position, bool strict, Field* field) {
    while (!text_.empty()) {
      const char option = Take();
      if (std::string_view("bBhHlLTfdxcsiI").find(option) != std::string_view::npos) {
        *field = {option, SizeOf(option), 0};
        const size_t align = option == 'c' ? 1 : std::min(field->size, align_);
        if (align > 1) field->padding = (align - (position & (align - 1))) & (align - 1);
        return true;
      }
      const bool letter = (option >= 'a' && option <= 'z') || (option >= 'A' && option <= 'Z') ||
                          (option >= '0' && option <= '9');
      if (strict || !letter) Control(option);
    }
    return false;
  }

 private:
  char Take() {
    const char first = text_[0];
    text_.remove_prefix(1);
    return first;
  }

  size_t Number(size_t otherwise) {
    const auto digit = [this] { return !text_.empty() && text_[0] >= '0' && text_[0] <= '9'; };
    if (!digit()) return otherwise;
    size_t number = 0;
    while (digit()) {
      number = 10 * number + static_cast<size_t>(Take() - '0');
      if (number > INT32_MAX) luaL_error(lua_, "integral size overflow");
    }
    return number;
  }

  size_t SizeOf(char option) {
    switch (option) {
      case 'b':
      case 'B':
      case 'x':
        return 1;
      case 'h':
      case 'H':
        return 2;
      case 'f':
        return 4;
      case 'c':
        return Number(1);
      case 's':
        return 0;
      case 'i':
      case 'I': {
        const size_t size = Number(4);
        if (size > kMaxIntegerBytes) {
          luaL_error(lua_, "integral size %d is larger than limit of %d", static_cast<int>(size),
                     static_cast<int>(kMaxIntegerBytes));
        }
        return size;
      }
      default:
        return 8;
    }
  }

  void Control(char option) {
    switch (option) {
      case ' ':
        return;
      case '>':
        big_ = true;
        return;
      case '<':
        big_ = false;
        return;
      case '!':
        align_ = Number(8);
        if (!std::has_single_bit(align_)) {
          luaL_error(lua_, "alignment %d is not a power of 2", static_cast<int>(align_));
        }
        return;
      default:
        luaL_argerror(lua_, 1, lua_pushfstring(lua_, "invalid format option '%c'", option));
    }
  }

  lua_State* lua_;
  std::string_view text_;
  bool big_ = false;
  size_t align_ = 1;
};

// Returns the number's lowest 64 bits, or 0 for those that have none.
uint64_t BitsOf(lua_Number number) {
  constexpr lua_Number kEnd = 9223372036854775808.0;
  if (number >= kEnd && number < 2 * kEnd) return static_cast<uint64_t>(number);
  return number >= -kEnd && number < kEnd ? static_cast<uint64_t>(static_cast<int64_t>(number)) : 0;
}

void AppendInteger(uint64_t bits, size_t size, bool big, ScriptBuffer* out) {
  for (size_t i = 0; i < size; ++i) {
    const size_t byte = big ? size - 1 - i : i;
    *out += static_cast<char>(byte < sizeof(bits) ? bits >> (8 * byte) : 0);
  }
}

lua_Number ReadInteger(std::string_view bytes, bool big, bool is_signed) {
  uint64_t bits = 0;
  for (size_t i = 0; i < bytes.size(); ++i) {
    const char next = bytes[big ? i : bytes.size() - 1 - i];
    bits = bits << 8 | static_cast<uint8_t>(next);
  }
  if (!is_signed) return static_cast<lua_Number>(bits);
  const size_t unused = bytes.size() < 8 && !bytes.empty() ? 64 - 8 * bytes.size() : 0;
  return static_cast<lua_Number>(static_cast<int64_t>(bits << unused) >> unused);
}

// Appends or reads a floating-point number of T's size.
template <class T>
void AppendFraction(lua_Number number, bool big, ScriptBuffer* out) {
  const auto value = static_cast<T>(number);
  std::string bytes(reinterpret_cast<const char*>(&value), sizeof(T));
  if (big) std::reverse(bytes.begin(), bytes.end());
  *out += bytes;
}
template <class T>
lua_Number ReadFraction(std::string_view text, bool big) {
  std::string bytes(text);
  if (big) std::reverse(bytes.begin(), bytes.end());
  T value;
  std::memcpy(&value, bytes.data(), sizeof(T));
  return static_cast<lua_Number>(value);
}

// struct.pack(format, value ...)
int PackStruct(lua_State* lua) {
  Format format(lua, TextArgument(lua, 1));
  // What stands behind the last value.
  lua_pushnil(lua);
  int at = 2;
  ScriptBuffer out(lua);
  for (Field field; format.Next(out.size(), true, &field);) {
    for (size_t i = 0; i < field.padding; ++i) out += '\0';
    if (out.size() + field.size > kMaxBytes) return luaL_error(lua, "the result is too long");
    if (field.option == 'x') {
      out += '\0';
    } else if (field.option == 'c' || field.option == 's') {
      const std::string_view text = TextArgument(lua, at++);
      const size_t size = field.size == 0 ? text.size() : field.size;
      luaL_argcheck(lua, text.size() >= size, at, "string too short");
      out += text.substr(0, size);
      if (field.option == 's') out += '\0';
    } else if (field.option == 'f') {
      AppendFraction<float>(luaL_checknumber(lua, at++), format.big(), &out);
    } else if (field.option == 'd') {
      AppendFraction<double>(luaL_checknumber(lua, at++), format.big(), &out);
    } else {
      AppendInteger(BitsOf(luaL_checknumber(lua, at++)), field.size, format.big(), &out);
    }
  }
  out.Push();
  return 1;
}

// Pushes a value that takes field.size bytes at the front of `data`.
void PushField(lua_State* lua, const Field& field, bool big, std::string_view data) {
  const std::string_view bytes = data.substr(0, field.size);
  if (field.option == 'c') return PushText(lua, bytes);
  if (field.option == 'f') return lua_pushnumber(lua, ReadFraction<float>(bytes, big));
  if (field.option == 'd') return lua_pushnumber(lua, ReadFraction<double>(bytes, big));
  const bool is_signed = field.option >= 'a';
  lua_pushnumber(lua, ReadInteger(bytes, big, is_signed));
}

// Takes the value before, which says how long the text of c0 is.
size_t TakeSize(lua_State* lua, int values) {
  if (values == 0 || lua_isnumber(lua, -1) == 0) {
    luaL_error(lua, "format 'c0' needs a previous size");
  }
  const lua_Number size = lua_tonumber(lua, -1);
  lua_pop(lua, 1);
  return size >= 0 && size < static_cast<lua_Number>(kMaxBytes) ? static_cast<size_t>(size)
                                                                : kMaxBytes;
}

// struct.unpack(format, bytes [, position]): the values, and the position behind them.
int UnpackStruct(lua_State* lua) {
  Format format(lua, TextArgument(lua, 1));
  const std::string_view data = TextArgument(lua, 2);
  const lua_Integer first = luaL_optinteger(lua, 3, 1);
  luaL_argcheck(lua, first != 0, 3, "offset must be 1 or greater");
  auto position = static_cast<size_t>(first - 1);
  int values = 0;
  for (Field field; format.Next(position, true, &field);) {
    luaL_checkstack(lua, 2, "too many results");
    const auto check = [&](size_t padding, size_t size) {
      const bool there = position <= data.size() && padding <= data.size() - position &&
                         size <= data.size() - position - padding;
      luaL_argcheck(lua, there, 2, "data string too short");
    };
    check(field.padding, field.size);
    position += field.padding;
    if (field.option == 'c' && field.size == 0) {
      field.size = TakeSize(lua, values--);
      check(0, field.size);
    }
    if (field.option == 's') {
      const size_t end = data.find('\0', position);
      if (end == std::string_view::npos) return luaL_error(lua, "unfinished string in data");
      PushText(lua, data.substr(position, end - position));
      position = end + 1;
    } else {
      if (field.option != 'x') PushField(lua, field, format.big(), data.substr(position));
      position += field.size;
    }
    values += field.option == 'x' ? 0 : 1;
  }
  lua_pushinteger(lua, static_cast<lua_Integer>(position + 1));
  return values + 1;
}

int StructSize(lua_State* lua) {
  Format format(lua, TextArgument(lua, 1));
  size_t size = 0;
  for (Field field; format.Next(size, false, &field);) {
    luaL_argcheck(lua, field.option != 's', 1, "option 's' has no fixed size");
    luaL_argcheck(lua, field.option != 'c' || field.size != 0, 1, "option 'c0' has no fixed size");
    size += field.padding + field.size;
    if (size > kMaxBytes) return luaL_error(lua, "the result is too long");
  }
  lua_pushinteger(lua, static_cast<lua_Integer>(size));
  return 1;
}

constexpr LibraryFunction kStructFunctions[] = {
    {"pack", PackStruct}, {"size", StructSize}, {"unpack", UnpackStruct}};

}  // namespace

void PushStruct(lua_State* lua) { PushLibrary(lua, kStructFunctions); }

}  // namespace gossamer
