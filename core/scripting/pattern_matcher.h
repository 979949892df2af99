// A PatternMatcher matches one Lua pattern against one text.
//
// Backtracking can take exponential time, and nothing can interrupt the matcher of Lua's library.
// This one gives the same results and errors, but counts its work as steps of the script, so it
// must run under LuaState::Protect. As in Lua, a malformed part is an error only when a match
// reaches it. SOURCE: https://www.lua.org/manual/5.1/manual.html#5.4.1. Thread safety: that of the
// state.
#ifndef GOSSAMER_CORE_SCRIPTING_PATTERN_MATCHER_H_
#define GOSSAMER_CORE_SCRIPTING_PATTERN_MATCHER_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <lua5.1/lua.hpp>
#include <optional>
#include <string_view>

namespace gossamer {

class PatternMatcher {
 public:
  // Both strings outlive the matcher. The pattern ends at its first NUL, and a leading `^` is an
  // ordinary character. Raises an error if the pattern could exhaust the stack.
  PatternMatcher(lua_State* lua, std::string_view text, std::string_view pattern);

  // Looks for the first match that begins between `first` and `last`, both included.
  bool Search(size_t first, size_t last);

  // The rest describes the match that Search has just found.
  size_t begin() const { return begin_; }
  size_t end() const { return end_; }
  std::string_view matched() const { return text_.substr(begin_, end_ - begin_); }
  size_t capture_count() const { return capture_count_; }
  // Pushes a capture, counted from 0. A pattern without captures has the whole match as its first.
  void PushCapture(size_t index) const;
  // Pushes all captures, at least one, and returns their number.
  int PushCaptures() const;

 private:
  struct Capture {
    enum class Kind : uint8_t { kOpen, kText, kPosition };
    // These are set when the capture opens, so that a short match does not pay for all 32.
    Kind kind;
    size_t begin;
    size_t end;
  };

  // The functions that take `at` and `rest` match the rest of the pattern from that offset of the
  // text on. They set end_ if it matches, and otherwise leave the captures as they were.
  bool Match(size_t at, std::string_view rest);
  bool MatchRepeated(size_t at, std::string_view set, char quantifier, std::string_view rest);
  bool OpenCapture(size_t at, std::string_view rest);
  bool CloseCapture(size_t at, std::string_view rest);

  // These remove an item without alternatives from *rest, and return where its match ends.
  std::optional<size_t> TakeBalanced(size_t at, std::string_view* rest);
  std::optional<size_t> TakeFrontier(size_t at, std::string_view* rest);
  std::optional<size_t> TakeBackReference(size_t at, std::string_view* rest);

  // Removes and returns the item that stands for one character, such as `a`, `%d` or `[a-z]`.
  std::string_view TakeSet(std::string_view* rest) const;
  bool HasAt(size_t at, std::string_view set);
  void Spend(size_t steps);
  [[noreturn]] void Fail(const char* why) const;

  lua_State* const lua_;
  const std::string_view text_;
  const std::string_view pattern_;
  size_t begin_ = 0;
  size_t end_ = 0;
  size_t unreported_steps_ = 0;
  size_t capture_count_ = 0;
  std::array<Capture, LUA_MAXCAPTURES> captures_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_PATTERN_MATCHER_H_
