#include "core/commands/util/glob.h"

#include <cstddef>
#include <utility>

namespace gossamer {
namespace {

// Matches one character with the set at pattern[*at], the '[', and moves *at behind it. A set that
// is not closed goes to the end.
bool InSet(std::string_view pattern, size_t* at, char c) {
  size_t i = *at + 1;
  const bool inverted = i < pattern.size() && pattern[i] == '^';
  if (inverted) ++i;
  bool found = false;
  for (; i < pattern.size() && pattern[i] != ']'; ++i) {
    if (pattern[i] == '\\' && i + 1 < pattern.size()) {
      ++i;
      found = found || pattern[i] == c;
    } else if (i + 2 < pattern.size() && pattern[i + 1] == '-') {
      auto low = static_cast<unsigned char>(pattern[i]);
      auto high = static_cast<unsigned char>(pattern[i + 2]);
      if (low > high) std::swap(low, high);
      const auto value = static_cast<unsigned char>(c);
      found = found || (value >= low && value <= high);
      i += 2;
    } else {
      found = found || pattern[i] == c;
    }
  }
  *at = i < pattern.size() ? i + 1 : i;
  return found != inverted;
}

// Matches one character with what stands at pattern[*at], and moves *at behind that.
bool MatchesOne(std::string_view pattern, size_t* at, char c) {
  if (pattern[*at] == '[') return InSet(pattern, at, c);
  if (pattern[*at] == '?') {
    ++*at;
    return true;
  }
  if (pattern[*at] == '\\' && *at + 1 < pattern.size()) ++*at;
  return pattern[(*at)++] == c;
}

}  // namespace

bool GlobMatches(std::string_view pattern, std::string_view text) {
  if (text.empty()) return pattern.empty() || pattern == "*";
  size_t at = 0;
  size_t star = std::string_view::npos;  // behind the last one met
  size_t retry = 0;                      // where the text goes on if that star takes one more
  for (size_t i = 0; i < text.size();) {
    if (at < pattern.size() && pattern[at] == '*') {
      star = ++at;
      retry = i;
      continue;
    }
    size_t next = at;
    if (at < pattern.size() && MatchesOne(pattern, &next, text[i])) {
      at = next;
      ++i;
    } else if (star != std::string_view::npos) {
      at = star;
      i = ++retry;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', at) == std::string_view::npos;
}

std::optional<Slot> SlotOfPattern(std::string_view pattern) {
  const size_t wild = pattern.find_first_of("*?[\\");
  if (wild == std::string_view::npos) return KeySlot(pattern);
  const std::string_view plain = pattern.substr(0, wild);
  if (HashTag(plain) == plain) return {};
  return KeySlot(plain);
}

}  // namespace gossamer
