#include "core/base/integer_text.h"

#include <charconv>
#include <limits>
#include <system_error>

namespace gossamer {

std::optional<int64_t> ParseInteger(std::string_view text) {
  if (text.empty()) return std::nullopt;
  const bool negative = text[0] == '-';
  const std::string_view digits = {text.begin() + (negative ? 1 : 0), text.end()};
  if (digits.empty() || (digits[0] == '0' && text.size() > 1)) return std::nullopt;
  int64_t value = 0;
  // So few digits cannot overflow, and std::from_chars would check for that at each.
  if (digits.size() <= std::numeric_limits<int64_t>::digits10) {
    for (const char digit : digits) {
      if (digit < '0' || digit > '9') return std::nullopt;
      value = 10 * value + (digit - '0');
    }
    return negative ? -value : value;
  }
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

IntegerText::IntegerText(int64_t value)
    : size_(static_cast<size_t>(
          std::to_chars(text_.data(), text_.data() + text_.size(), value).ptr - text_.data())) {}

}  // namespace gossamer
