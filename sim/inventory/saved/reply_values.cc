#include "sim/inventory/saved/reply_values.h"

#include <algorithm>

namespace gossamer::sim::saved {
namespace {

// Returns true for "1)", "1#", "(integer)", the lengths of RESP and the like.
bool IsMarkup(std::string_view word) {
  if (IsOneOf(word,
              {"(integer)", "=>", ":", "#", "(empty", "array)", "hash)", "list", "or", "set)"})) {
    return true;
  }
  if (word.ends_with(')') || word.ends_with('#')) return IsNumber(word.substr(0, word.size() - 1));
  return IsOneOf(word.substr(0, 1), {"*", "$", "%"}) && IsNumber(word.substr(1));
}

Words ValuesOfLine(std::string_view line) {
  constexpr std::string_view kSeparators = " ,[]{}";
  Words values;
  for (size_t at = line.find_first_not_of(kSeparators); at < line.size();) {
    const bool quoted = line[at] == '"' || line[at] == '\'';
    const size_t end = std::min(
        quoted ? line.find(line[at], at + 1) : line.find_first_of(" ,[]{}\"'", at), line.size());
    std::string_view word = line.substr(at, end - at);
    if (word == "#" && !values.empty()) break;
    if (quoted || (word.starts_with(':') && IsNumber(word.substr(1)))) word.remove_prefix(1);
    if (quoted || !IsMarkup(word)) {
      values.push_back(
          IsOneOf(word, {"(nil)", "null", ":null", "NULL"}) ? "" : word.substr(0, kLongestField));
    }
    at = line.find_first_not_of(kSeparators, quoted ? end + 1 : end);
  }
  return values;
}

}  // namespace

bool ReplyValues::Fill(size_t ahead) {
  while (values_.size() <= ahead && next_line_ < lines_.size()) {
    const NumberedLine& line = lines_[next_line_++];
    // The slots at the end of a node line could pass for the beginning of CLUSTER SLOTS.
    const bool other = line.text.contains("connected") || line.text.contains("-cli ");
    for (const std::string_view text : other ? Words{kNoValue} : ValuesOfLine(line.text)) {
      values_.push_back({line.number, text});
    }
  }
  return ahead < values_.size();
}

std::string_view ReplyValues::Take() {
  const std::string_view text = Peek();
  if (!values_.empty()) values_.pop_front();
  return text;
}

}  // namespace gossamer::sim::saved
