#include "sim/text/escape.h"

#include <cstddef>
#include <cstdint>

#include "core/base/utf8.h"

namespace gossamer::sim {
namespace {

constexpr std::string_view kReplacement = "\xEF\xBF\xBD";  // U+FFFD

// Calls piece(bytes, point) for each character; broken bytes come one by one as U+FFFD.
template <class Piece>
void ForEachCharacter(std::string_view text, Piece piece) {
  while (!text.empty()) {
    uint32_t point = 0;
    const size_t length = DecodeUtf8(text, &point);
    if (length == 0) {
      piece(kReplacement, uint32_t{0xFFFD});
      text.remove_prefix(1);
      continue;
    }
    piece(text.substr(0, length), point);
    text.remove_prefix(length);
  }
}

// Returns what XML writes for a character, or nothing when it writes the character itself.
std::string_view XmlReference(uint32_t point) {
  switch (point) {
    case '&':
      return "&amp;";
    case '<':
      return "&lt;";
    case '>':
      return "&gt;";
    case '"':
      return "&quot;";
    case '\'':
      return "&#39;";
    case '\t':
      return "&#9;";
    case '\n':
      return "&#10;";
    case '\r':
      return "&#13;";
    default:
      break;
  }
  const bool allowed = point >= 0x20 && point != 0x7F && (point < 0x80 || point >= 0xA0) &&
                       point != 0xFFFE && point != 0xFFFF;
  return allowed ? std::string_view() : kReplacement;
}

std::string Percent(std::string_view text, std::string_view characters) {
  constexpr char kHex[] = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    if (characters.find(c) == std::string_view::npos) {
      out += c;
      continue;
    }
    const auto byte = static_cast<unsigned char>(c);
    out += {'%', kHex[byte >> 4], kHex[byte & 15]};
  }
  return out;
}

}  // namespace

std::string XmlEscape(std::string_view text) {
  std::string out;
  ForEachCharacter(text, [&](std::string_view bytes, uint32_t point) {
    const std::string_view reference = XmlReference(point);
    out += reference.empty() ? bytes : reference;
  });
  return out;
}

std::string ScriptEscape(std::string_view json) {
  std::string out;
  out.reserve(json.size());
  for (const char c : json) {
    if (c == '<') {
      out += "\\u003c";
    } else if (c == '>') {
      out += "\\u003e";
    } else if (c == '&') {
      out += "\\u0026";
    } else {
      out += c;
    }
  }
  return out;
}

std::string MarkdownEscape(std::string_view text) {
  constexpr std::string_view kSpecial = "\\`*_[]<>|&~#$";
  std::string out;
  ForEachCharacter(text, [&](std::string_view bytes, uint32_t point) {
    if (point < 0x20 || point == 0x7F) {
      out += ' ';
      return;
    }
    if (point < 0x80 && kSpecial.find(static_cast<char>(point)) != std::string_view::npos) {
      out += '\\';
    }
    out += bytes;
  });
  return out;
}

std::string CsvField(std::string_view field) {
  // Spreadsheets would compute these.
  const bool digit = field.size() > 1 && field[1] >= '0' && field[1] <= '9';
  const bool sign = !field.empty() && (field[0] == '-' || field[0] == '+');
  const bool formula = !field.empty() && (field[0] == '=' || field[0] == '@' || (sign && !digit));
  std::string text = (formula ? "'" : "") + std::string(field);
  const bool blank = !text.empty() && (text.front() == ' ' || text.back() == ' ');
  if (!blank && text.find_first_of("\",\r\n") == std::string_view::npos) return text;
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"') out += '"';
    out += c;
  }
  return out + "\"";
}

std::string PrometheusLabel(std::string_view text) {
  std::string out;
  ForEachCharacter(text, [&](std::string_view bytes, uint32_t point) {
    if (point == '\\' || point == '"') out += '\\';
    if (point == '\n') {
      out += "\\n";
    } else {
      out += bytes;
    }
  });
  return out;
}

std::string GithubMessage(std::string_view text) { return Percent(text, "%\r\n"); }
std::string GithubProperty(std::string_view text) { return Percent(text, "%\r\n:,"); }

}  // namespace gossamer::sim
