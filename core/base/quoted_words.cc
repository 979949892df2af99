#include "core/base/quoted_words.h"

#include <cstddef>
#include <utility>

namespace gossamer {
namespace {

bool IsBlank(char c) { return c == ' ' || (c >= '\t' && c <= '\r') || c == '\0'; }
// Vertical tabs and form feeds are passed over between words, but belong to a word that has begun.
bool EndsWord(char c) { return IsBlank(c) && c != '\v' && c != '\f'; }

int HexDigit(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

char Escaped(char c) {
  switch (c) {
    case 'n':
      return '\n';
    case 'r':
      return '\r';
    case 't':
      return '\t';
    case 'b':
      return '\b';
    case 'a':
      return '\a';
    default:
      return c;
  }
}

class WordReader {
 public:
  explicit WordReader(std::string_view line) : line_(line) {}

  bool Read(std::vector<std::string>* words) {
    for (;;) {
      while (at_ < line_.size() && IsBlank(line_[at_])) ++at_;
      if (at_ == line_.size()) return true;
      std::string word;
      while (at_ < line_.size() && !EndsWord(line_[at_])) {
        const char c = line_[at_++];
        if (c != '"' && c != '\'') {
          word.push_back(c);
          continue;
        }
        if (!(c == '"' ? ReadDouble(&word) : ReadSingle(&word))) return false;
      }
      words->push_back(std::move(word));
    }
  }

 private:
  bool ReadDouble(std::string* word) {
    while (at_ < line_.size()) {
      const char c = line_[at_++];
      if (c == '"') return true;
      if (c == '\\' && at_ < line_.size()) {
        word->push_back(ReadEscape());
      } else {
        word->push_back(c);
      }
    }
    return false;
  }

  char ReadEscape() {
    const char c = line_[at_++];
    if (c == 'x' && at_ + 1 < line_.size()) {
      const int high = HexDigit(line_[at_]);
      const int low = HexDigit(line_[at_ + 1]);
      if (high >= 0 && low >= 0) {
        at_ += 2;
        return static_cast<char>(high * 16 + low);
      }
    }
    return Escaped(c);
  }

  bool ReadSingle(std::string* word) {
    while (at_ < line_.size()) {
      char c = line_[at_++];
      if (c == '\'') return true;
      if (c == '\\' && at_ < line_.size() && line_[at_] == '\'') c = line_[at_++];
      word->push_back(c);
    }
    return false;
  }

  std::string_view line_;
  size_t at_ = 0;
};

}  // namespace

bool SplitQuotedWords(std::string_view line, std::vector<std::string>* words) {
  return WordReader(line).Read(words);
}

std::string QuoteWord(std::string_view text) {
  constexpr char kHex[] = "0123456789abcdef";
  constexpr std::string_view kNamed = "\n\r\t\a\b";
  constexpr std::string_view kNames = "nrtab";
  std::string out = "\"";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\') {
      out += {'\\', c};
    } else if (const size_t at = kNamed.find(c); at != std::string_view::npos) {
      out += {'\\', kNames[at]};
    } else if (byte < ' ' || byte > '~') {
      out += {'\\', 'x', kHex[byte >> 4], kHex[byte & 15]};
    } else {
      out += c;
    }
  }
  return out + "\"";
}

std::string ShellWord(std::string_view text) {
  constexpr std::string_view kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./=:,+@%-";
  if (!text.empty() && text.find_first_not_of(kPlain) == std::string_view::npos) {
    return std::string(text);
  }
  std::string out = "'";
  for (const char c : text) {
    if (c == '\'') {
      out += "'\\''";
    } else {
      out += c;
    }
  }
  return out + "'";
}

}  // namespace gossamer
