#include "sim/scenario/types/file_text.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace gossamer::sim {
namespace {

constexpr std::string_view kFence = "```";

uint32_t JoinedPair(uint32_t high, uint32_t low) {
  return 0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00);
}

// Returns the length of the character at the beginning of `text` if it is a blank (*blank) or
// nothing at all to whoever reads it; else 0. Both begin with one of the bytes of kLeads.
constexpr std::string_view kLeads = "\xc2\xe2\xe3\xef";
size_t Invisible(std::string_view text, bool* blank) {
  const auto third = [&] { return static_cast<unsigned char>(text[2]); };
  *blank = true;
  if (text.starts_with("\xc2\xa0")) return 2;      // U+00A0
  if (text.starts_with("\xe3\x80\x80")) return 3;  // U+3000
  if (text.size() < 3) return 0;
  if (text.starts_with("\xe2\x80") && (third() <= 0x8a || third() == 0xaf)) return 3;
  *blank = false;
  // Joiners are kept: they make one character of several.
  return text.starts_with("\xe2\x80\x8b") || text.starts_with("\xef\xbb\xbf") ? 3 : 0;
}

std::string WithPlainBlanks(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const size_t next = std::min(text.find_first_of(kLeads), text.size());
    out += text.substr(0, next);
    text.remove_prefix(next);
    if (text.empty()) break;
    bool blank = false;
    const size_t length = Invisible(text, &blank);
    if (length == 0) out += text.front();
    if (length > 0 && blank) out += ' ';
    text.remove_prefix(std::max<size_t>(length, 1));
  }
  return out;
}

// Empties the fence that begins the text, and all from the one that ends it.
void DropFence(std::string* text) {
  const size_t begin = text->find_first_not_of(" \t\r\n");
  if (begin == std::string::npos || text->compare(begin, kFence.size(), kFence) != 0) return;
  const size_t end = std::min(text->find('\n', begin), text->size());
  const size_t closing = text->find("\n" + std::string(kFence), end);
  if (closing != std::string::npos) text->resize(closing + 1);
  text->erase(begin, end - begin);
}

// Returns the code that "\\uXXXX" at the beginning of `text` stands for, or 0.
uint32_t EscapedUnit(std::string_view text) {
  constexpr size_t kLength = 6;
  if (text.size() < kLength || !text.starts_with("\\u")) return 0;
  uint32_t code = 0;
  for (const char c : text.substr(2, kLength - 2)) {
    const size_t digit =
        std::string_view("0123456789abcdef").find(c >= 'A' && c <= 'F' ? c + 32 : c);
    if (digit == std::string_view::npos) return 0;
    code = code << 4 | static_cast<uint32_t>(digit);
  }
  return code;
}

std::string LongEscape(uint32_t code) {
  std::string out = "\\U";
  for (int shift = 28; shift >= 0; shift -= 4) out += "0123456789abcdef"[code >> shift & 15];
  return out;
}

}  // namespace

std::string WithYamlEscapes(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  bool quoted = false;
  size_t shorter = 0;  // blanks that the text owes behind its closing quote
  for (size_t i = 0; i < text.size(); ++i) {
    const uint32_t high = quoted ? EscapedUnit(text.substr(i)) : 0;
    const uint32_t low = high >= 0xd800 && high < 0xdc00 ? EscapedUnit(text.substr(i + 6)) : 0;
    if (low >= 0xdc00 && low < 0xe000) {
      out += LongEscape(JoinedPair(high, low));
      shorter += 2;
      i += 11;
      continue;
    }
    out += text[i];
    if (text[i] == '\\' && quoted && i + 1 < text.size()) {
      out += text[++i];
    } else if (text[i] == '"') {
      quoted = !quoted;
      if (!quoted) out.append(std::exchange(shorter, 0), ' ');
    } else if (text[i] == '\n') {
      quoted = false;
    }
  }
  return out;
}

std::string WholeTextOfFile(std::string_view bytes) {
  std::string text(bytes);
  if (text.find('\n') == std::string::npos) std::replace(text.begin(), text.end(), '\r', '\n');
  if (text.find_first_of(kLeads) != std::string::npos) text = WithPlainBlanks(text);
  return text;
}

std::string TextOfFile(std::string_view bytes) {
  std::string text = WholeTextOfFile(bytes);
  DropFence(&text);
  return text;
}

}  // namespace gossamer::sim
