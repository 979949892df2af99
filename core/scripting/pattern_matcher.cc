#include "core/scripting/pattern_matcher.h"

#include <algorithm>
#include <ranges>
#include <span>
#include <utility>

#include "absl/strings/ascii.h"
#include "core/scripting/lua_state.h"
#include "core/scripting/script_steps.h"

namespace gossamer {
namespace {

// The matcher recurses for each quantifier and each parenthesis. Escaped ones count here too, which
// errs on the safe side.
bool IsTooDeep(std::string_view pattern) {
  constexpr ptrdiff_t kMaxLevels = 8000;
  const auto recurses = [](char c) { return std::string_view("?*+-()").contains(c); };
  return std::ssize(pattern) > kMaxLevels && std::ranges::count_if(pattern, recurses) > kMaxLevels;
}

// Says whether `%` and `name` stand for the byte. An upper-case class is the complement.
bool IsInClass(unsigned char byte, unsigned char name) {
  const bool wanted = !absl::ascii_isupper(name);
  switch (absl::ascii_tolower(name)) {
    case 'a':
      return absl::ascii_isalpha(byte) == wanted;
    case 'c':
      return absl::ascii_iscntrl(byte) == wanted;
    case 'd':
      return absl::ascii_isdigit(byte) == wanted;
    case 'l':
      return absl::ascii_islower(byte) == wanted;
    case 'p':
      return absl::ascii_ispunct(byte) == wanted;
    case 's':
      return absl::ascii_isspace(byte) == wanted;
    case 'u':
      return absl::ascii_isupper(byte) == wanted;
    case 'w':
      return absl::ascii_isalnum(byte) == wanted;
    case 'x':
      return absl::ascii_isxdigit(byte) == wanted;
    case 'z':
      return (byte == 0) == wanted;
    default:
      return byte == name;
  }
}

// `set` includes its brackets.
bool IsInBrackets(unsigned char byte, std::string_view set) {
  const auto at = [set](size_t i) { return static_cast<unsigned char>(set[i]); };
  const bool complement = set[1] == '^';
  const size_t close = set.size() - 1;
  bool found = false;
  for (size_t i = complement ? 2 : 1; i < close && !found; ++i) {
    if (set[i] == '%') {
      found = IsInClass(byte, at(++i));
    } else if (i + 2 < close && set[i + 1] == '-') {
      found = at(i) <= byte && byte <= at(i + 2);
      i += 2;
    } else {
      found = byte == at(i);
    }
  }
  return found != complement;
}

bool IsInSet(char c, std::string_view set) {
  const auto byte = static_cast<unsigned char>(c);
  if (set.size() == 1) return set[0] == c || set[0] == '.';
  if (set[0] == '%') return IsInClass(byte, static_cast<unsigned char>(set[1]));
  return IsInBrackets(byte, set);
}

}  // namespace

PatternMatcher::PatternMatcher(lua_State* lua, std::string_view text, std::string_view pattern)
    : lua_(lua), text_(text), pattern_(pattern.substr(0, pattern.find('\0'))) {
  if (IsTooDeep(pattern_)) Fail("pattern too complex");
}

void PatternMatcher::Fail(const char* why) const {
  luaL_error(lua_, "%s", why);
  std::unreachable();
}

inline void PatternMatcher::Spend(size_t steps) {
  unreported_steps_ += steps;
  if (unreported_steps_ >= kStepsBetweenChecks) {
    SpendSteps(lua_, std::exchange(unreported_steps_, 0));
  }
}

// ---- Items ----

inline std::string_view PatternMatcher::TakeSet(std::string_view* rest) const {
  const std::string_view from = *rest;
  size_t size = 1;
  if (from[0] == '%') {
    if (from.size() == 1) Fail("malformed pattern (ends with '%')");
    size = 2;
  } else if (from[0] == '[') {
    // The first member may be a closing bracket.
    const size_t first = from.starts_with("[^") ? 2 : 1;
    size = first;
    while (size < from.size() && (size == first || from[size] != ']')) {
      size += from[size] == '%' ? 2 : 1;
    }
    if (size++ >= from.size()) Fail("malformed pattern (missing ']')");
  }
  rest->remove_prefix(size);
  return from.substr(0, size);
}

inline bool PatternMatcher::HasAt(size_t at, std::string_view set) {
  Spend(set.size());
  return at < text_.size() && IsInSet(text_[at], set);
}

std::optional<size_t> PatternMatcher::TakeBalanced(size_t at, std::string_view* rest) {
  if (rest->size() < 4) Fail("unbalanced pattern");
  const char open = (*rest)[2];
  const char close = (*rest)[3];
  rest->remove_prefix(4);
  if (at == text_.size() || text_[at] != open) return std::nullopt;
  for (size_t depth = 1; ++at < text_.size();) {
    Spend(1);
    if (text_[at] != close) {
      depth += text_[at] == open ? 1 : 0;
    } else if (--depth == 0) {
      return at + 1;
    }
  }
  return std::nullopt;
}

// Both ends of the text count as NUL.
std::optional<size_t> PatternMatcher::TakeFrontier(size_t at, std::string_view* rest) {
  rest->remove_prefix(2);
  if (!rest->starts_with('[')) Fail("missing '[' after '%f' in pattern");
  const std::string_view set = TakeSet(rest);
  Spend(set.size());
  const char before = at == 0 ? '\0' : text_[at - 1];
  const char after = at == text_.size() ? '\0' : text_[at];
  return !IsInSet(before, set) && IsInSet(after, set) ? std::optional(at) : std::nullopt;
}

std::optional<size_t> PatternMatcher::TakeBackReference(size_t at, std::string_view* rest) {
  const auto number = static_cast<size_t>((*rest)[1] - '0');
  rest->remove_prefix(2);
  if (number == 0 || number > capture_count_ ||
      captures_[number - 1].kind == Capture::Kind::kOpen) {
    Fail("invalid capture index");
  }
  const Capture& capture = captures_[number - 1];
  if (capture.kind == Capture::Kind::kPosition) return std::nullopt;
  const std::string_view wanted = text_.substr(capture.begin, capture.end - capture.begin);
  constexpr size_t kComparedPerStep = 64;
  Spend(wanted.size() / kComparedPerStep);
  return text_.substr(at).starts_with(wanted) ? std::optional(at + wanted.size()) : std::nullopt;
}

// ---- Backtracking ----

bool PatternMatcher::Search(size_t first, size_t last) {
  capture_count_ = 0;
  for (begin_ = first; begin_ <= last; ++begin_) {
    if (Match(begin_, pattern_)) return true;
  }
  return false;
}

bool PatternMatcher::Match(size_t at, std::string_view rest) {
  while (!rest.empty()) {
    Spend(1);
    if (rest[0] == '(') return OpenCapture(at, rest.substr(1));
    if (rest[0] == ')') return CloseCapture(at, rest.substr(1));
    if (rest == "$") {
      end_ = at;
      return at == text_.size();
    }
    const char escaped = rest[0] == '%' && rest.size() > 1 ? rest[1] : '\0';
    std::optional<size_t> next;
    if (escaped == 'b') {
      next = TakeBalanced(at, &rest);
    } else if (escaped == 'f') {
      next = TakeFrontier(at, &rest);
    } else if (escaped >= '0' && escaped <= '9') {
      next = TakeBackReference(at, &rest);
    } else {
      const std::string_view set = TakeSet(&rest);
      const char after = rest.empty() ? '\0' : rest[0];
      if (after == '*' || after == '+' || after == '-' || after == '?') {
        return MatchRepeated(at, set, after, rest.substr(1));
      }
      if (HasAt(at, set)) next = at + 1;
    }
    if (!next) return false;
    at = *next;
  }
  end_ = at;
  return true;
}

bool PatternMatcher::MatchRepeated(size_t at, std::string_view set, char quantifier,
                                   std::string_view rest) {
  if (quantifier == '-') {
    while (!Match(at, rest)) {
      if (!HasAt(at++, set)) return false;
    }
    return true;
  }
  const size_t least = quantifier == '+' ? 1 : 0;
  const size_t most = quantifier == '?' ? 1 : text_.size();
  size_t count = 0;
  while (count < most && HasAt(at + count, set)) ++count;
  for (++count; count > least; --count) {
    if (Match(at + count - 1, rest)) return true;
  }
  return false;
}

bool PatternMatcher::OpenCapture(size_t at, std::string_view rest) {
  if (capture_count_ == captures_.size()) Fail("too many captures");
  const bool position = rest.starts_with(')');
  captures_[capture_count_++] = {position ? Capture::Kind::kPosition : Capture::Kind::kOpen, at,
                                 at};
  if (Match(at, rest.substr(position ? 1 : 0))) return true;
  --capture_count_;
  return false;
}

bool PatternMatcher::CloseCapture(size_t at, std::string_view rest) {
  const auto newest_first = std::span(captures_).first(capture_count_) | std::views::reverse;
  const auto open = std::ranges::find(newest_first, Capture::Kind::kOpen, &Capture::kind);
  if (open == newest_first.end()) Fail("invalid pattern capture");
  *open = {Capture::Kind::kText, open->begin, at};
  if (Match(at, rest)) return true;
  open->kind = Capture::Kind::kOpen;
  return false;
}

// ---- Results ----

void PatternMatcher::PushCapture(size_t index) const {
  if (index == 0 && capture_count_ == 0) return PushText(lua_, matched());
  if (index >= capture_count_) Fail("invalid capture index");
  const Capture& capture = captures_[index];
  if (capture.kind == Capture::Kind::kOpen) Fail("unfinished capture");
  if (capture.kind == Capture::Kind::kPosition) {
    return lua_pushinteger(lua_, static_cast<lua_Integer>(capture.begin) + 1);
  }
  PushText(lua_, text_.substr(capture.begin, capture.end - capture.begin));
}

int PatternMatcher::PushCaptures() const {
  const size_t count = std::max<size_t>(capture_count_, 1);
  luaL_checkstack(lua_, static_cast<int>(count), "too many captures");
  for (size_t index = 0; index < count; ++index) PushCapture(index);
  return static_cast<int>(count);
}

}  // namespace gossamer
