#include "sim/scenario/layout/terminal_text.h"

#include <algorithm>
#include <vector>

namespace gossamer::sim {
namespace {

// Returns the length of the escape sequence of a terminal that begins at `at`, or 0.
size_t EscapeLength(std::string_view text, size_t at) {
  if (text[at] != '\x1b') return 0;
  size_t end = at + 1;
  if (end < text.size() && text[end] == '[') {
    ++end;
    while (end < text.size() && (text[end] < '@' || text[end] > '~')) ++end;
  }
  return std::min(end + 1, text.size()) - at;
}

// Returns the pieces between line ends that are written as \n or \r\n, in a text in quotes.
std::vector<std::string_view> SplitWrittenEnds(std::string_view line) {
  std::vector<std::string_view> pieces;
  for (;;) {
    const size_t end = std::min(line.find("\\n"), line.size());
    std::string_view piece = line.substr(0, end);
    while (piece.ends_with("\\r") || piece.ends_with("\\")) {
      piece.remove_suffix(piece.ends_with("\\") ? 1 : 2);
    }
    pieces.push_back(piece);
    if (end == line.size()) return pieces;
    line.remove_prefix(end + 2);
  }
}

}  // namespace

std::string WithoutColours(std::string_view line) {
  std::string out;
  for (size_t i = 0; i < line.size();) {
    const size_t escape = EscapeLength(line, i);
    if (escape == 0) out += line[i];
    i += std::max<size_t>(escape, 1);
  }
  return out;
}

void ForEachPlainLine(std::string_view text,
                      const std::function<bool(size_t, std::string_view)>& visit) {
  std::string_view rest = text;
  for (size_t number = 1; !rest.empty(); ++number) {
    const size_t end = std::min(rest.find('\n'), rest.size());
    std::string line = WithoutColours(rest.substr(0, end));
    std::ranges::replace_if(line, [](char c) { return c == '\t' || c == '\r'; }, ' ');
    rest.remove_prefix(std::min(end + 1, rest.size()));
    for (const std::string_view piece : SplitWrittenEnds(line)) {
      if (!visit(number, piece)) return;
    }
  }
}

}  // namespace gossamer::sim
