// These functions match what a user has typed with the keywords of the scenario language. Case,
// surrounding blanks, and '_' in place of '-' do not matter. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_LOAD_KEYWORDS_H_
#define GOSSAMER_SIM_SCENARIO_LOAD_KEYWORDS_H_

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "core/base/strings.h"

namespace gossamer::sim {

// Returns "host-loss" for " HOST_LOSS ".
inline std::string NormalWord(std::string_view text) {
  std::string word = Lower(ToStd(absl::StripAsciiWhitespace(ToAbsl(text))));
  std::ranges::replace(word, '_', '-');
  return word;
}

// Returns the keyword that `text` spells, or nothing if it could be several or none.
inline std::optional<std::string_view> FindWord(std::string_view text,
                                                const std::vector<std::string_view>& words) {
  if (const auto exact = std::ranges::find(words, text); exact != words.end()) return *exact;
  const auto matches = [typed = NormalWord(text)](std::string_view word) {
    return NormalWord(word) == typed;
  };
  if (std::ranges::count_if(words, matches) != 1) return std::nullopt;
  return *std::ranges::find_if(words, matches);
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LOAD_KEYWORDS_H_
