// The library `bit`: operations on the 32 bits of whole numbers. SOURCE:
// tests/core/commands/valkey_9_1_scripts.txt.
#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>

#include "core/scripting/libraries.h"
#include "core/scripting/lua_state.h"

namespace gossamer {
namespace {

// Returns the lowest 32 bits of the nearest whole number.
uint32_t BitsArgument(lua_State* lua, int at) {
  // The sum has the number's whole part in its lowest bits, rounded as sums are.
  constexpr double kAligned = 6755399441055744.0;
  return static_cast<uint32_t>(std::bit_cast<uint64_t>(luaL_checknumber(lua, at) + kAligned));
}

int PushBits(lua_State* lua, uint32_t bits) {
  lua_pushnumber(lua, static_cast<int32_t>(bits));
  return 1;
}

// Joins all arguments by `join`.
template <class Join>
int JoinAll(lua_State* lua, Join join) {
  uint32_t bits = BitsArgument(lua, 1);
  for (int i = 2; i <= lua_gettop(lua); ++i) bits = join(bits, BitsArgument(lua, i));
  return PushBits(lua, bits);
}

// Moves the first argument by the second one, of which the lowest 5 bits count.
template <class Shift>
int ShiftBy(lua_State* lua, Shift shift) {
  const uint32_t bits = BitsArgument(lua, 1);
  return PushBits(lua, shift(bits, static_cast<int>(BitsArgument(lua, 2) & 31)));
}

// bit.tohex(number [, digits]); a negative number of digits asks for capital ones.
int ToHex(lua_State* lua) {
  const uint32_t bits = BitsArgument(lua, 1);
  const auto wanted = lua_isnone(lua, 2) ? 8 : static_cast<int32_t>(BitsArgument(lua, 2));
  const std::string_view kDigits = wanted < 0 ? "0123456789ABCDEF" : "0123456789abcdef";
  const int64_t count = std::min<int64_t>(wanted < 0 ? -int64_t{wanted} : wanted, 8);
  std::array<char, 8> text;
  for (int64_t i = 0; i < count; ++i) {
    text[static_cast<size_t>(count - 1 - i)] = kDigits[bits >> (4 * i) & 15];
  }
  PushText(lua, {text.data(), static_cast<size_t>(count)});
  return 1;
}

constexpr LibraryFunction kBitFunctions[] = {
    {"arshift",
     [](lua_State* lua) {
       return ShiftBy(lua, [](uint32_t bits, int by) {
         return static_cast<uint32_t>(static_cast<int32_t>(bits) >> by);
       });
     }},
    {"band",
     [](lua_State* lua) { return JoinAll(lua, [](uint32_t a, uint32_t b) { return a & b; }); }},
    {"bnot", [](lua_State* lua) { return PushBits(lua, ~BitsArgument(lua, 1)); }},
    {"bor",
     [](lua_State* lua) { return JoinAll(lua, [](uint32_t a, uint32_t b) { return a | b; }); }},
    {"bswap", [](lua_State* lua) { return PushBits(lua, std::byteswap(BitsArgument(lua, 1))); }},
    {"bxor",
     [](lua_State* lua) { return JoinAll(lua, [](uint32_t a, uint32_t b) { return a ^ b; }); }},
    {"lshift",
     [](lua_State* lua) { return ShiftBy(lua, [](uint32_t a, int by) { return a << by; }); }},
    {"rol",
     [](lua_State* lua) {
       return ShiftBy(lua, [](uint32_t a, int by) { return std::rotl(a, by); });
     }},
    {"ror",
     [](lua_State* lua) {
       return ShiftBy(lua, [](uint32_t a, int by) { return std::rotr(a, by); });
     }},
    {"rshift",
     [](lua_State* lua) { return ShiftBy(lua, [](uint32_t a, int by) { return a >> by; }); }},
    {"tobit", [](lua_State* lua) { return PushBits(lua, BitsArgument(lua, 1)); }},
    {"tohex", ToHex},
};

}  // namespace

void PushLibrary(lua_State* lua, std::span<const LibraryFunction> functions) {
  lua_createtable(lua, 0, static_cast<int>(functions.size()) + 2);
  for (const LibraryFunction& one : functions) {
    lua_pushcfunction(lua, one.function);
    lua_setfield(lua, -2, one.name);
  }
}

void PushBit(lua_State* lua) { PushLibrary(lua, kBitFunctions); }

}  // namespace gossamer
