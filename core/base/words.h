// Joins, quotes and suggests words for error messages. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_BASE_WORDS_H_
#define GOSSAMER_CORE_BASE_WORDS_H_

#include <string>
#include <string_view>
#include <vector>

namespace gossamer {

// Returns what `text_of` makes of the items, with the separator between them.
template <class Items, class TextOf>
std::string JoinedOf(const Items& items, TextOf text_of, std::string_view separator = ", ") {
  std::string out;
  bool first = true;
  for (const auto& item : items) {
    if (!first) out += separator;
    out += text_of(item);
    first = false;
  }
  return out;
}

// Returns the words, texts of any kind, with the separator between them.
template <class Words>
std::string Joined(const Words& words, std::string_view separator = ", ") {
  return JoinedOf(words, [](std::string_view word) { return word; }, separator);
}

// Returns a text of unknown origin in quotes, fit for a line of a message: a long one is cut, and
// bytes that are no visible character are written as \xHH.
std::string Quoted(std::string_view text);

// Returns what a message says after a word that is none of `known`: "; did you mean 'promoted'?",
// or "; expected one of a, b" when none is near.
std::string Suggestion(std::string_view word, const std::vector<std::string_view>& known);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_WORDS_H_
