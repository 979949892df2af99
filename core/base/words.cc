#include "core/base/words.h"

#include <algorithm>

#include "core/base/strings.h"
#include "core/base/utf8.h"

namespace gossamer {

std::string Quoted(std::string_view text) {
  constexpr size_t kShownBytes = 60;
  size_t shown = 0;
  while (shown < text.size() && shown < kShownBytes) {
    uint32_t point = 0;
    shown += std::max<size_t>(1, DecodeUtf8(text.substr(shown), &point));
  }
  return "'" + EscapeBytes(text.substr(0, shown)) + (shown < text.size() ? "...'" : "'");
}

std::string Suggestion(std::string_view word, const std::vector<std::string_view>& known) {
  const std::string_view nearest = NearestWord(word, known);
  if (!nearest.empty()) return "; did you mean '" + std::string(nearest) + "'?";
  return known.empty() ? "" : "; expected one of " + Joined(known);
}

}  // namespace gossamer
