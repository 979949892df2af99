#include "core/resp/double_text.h"

#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <system_error>

#include "absl/strings/charconv.h"

namespace gossamer {

std::string DoubleText(double value) {
  constexpr double kMaxWhole = 0x1p62;
  if (std::isnan(value)) return "nan";
  if (std::isinf(value)) return value < 0 ? "-inf" : "inf";
  if (std::abs(value) <= kMaxWhole && value == std::trunc(value)) {
    return value == 0 && std::signbit(value) ? "-0" : std::to_string(static_cast<int64_t>(value));
  }
  std::array<char, 32> buffer;
  const char* end = std::to_chars(buffer.data(), buffer.data() + buffer.size(), std::abs(value),
                                  std::chars_format::scientific)
                        .ptr;
  const std::string_view shown(buffer.data(), static_cast<size_t>(end - buffer.data()));
  const size_t e = shown.find('e');
  std::string digits(shown.substr(0, e));
  if (digits.size() > 1) digits.erase(1, 1);
  const int exponent = std::stoi(std::string(shown.substr(e + 1)));
  const int count = static_cast<int>(digits.size());
  // The number is `digits` times ten to the power of `shift`.
  const int shift = exponent - count + 1;
  const std::string sign = value < 0 ? "-" : "";
  if (shift >= 0 && std::abs(exponent) < count + 7) {
    return sign + digits + std::string(static_cast<size_t>(shift), '0');
  }
  if (shift < 0 && (shift > -7 || std::abs(exponent) < 4)) {
    const int whole = count + shift;
    if (whole <= 0) return sign + "0." + std::string(static_cast<size_t>(-whole), '0') + digits;
    return sign + digits.substr(0, static_cast<size_t>(whole)) + "." +
           digits.substr(static_cast<size_t>(whole));
  }
  return sign + digits.substr(0, 1) + (count > 1 ? "." + digits.substr(1) : "") + "e" +
         (exponent < 0 ? "-" : "+") + std::to_string(std::abs(exponent));
}

// from_chars takes no '+'.
static std::string_view WithoutPlus(std::string_view text) {
  if (text.size() > 1 && text[0] == '+' && text[1] != '-' && text[1] != '+') text.remove_prefix(1);
  return text;
}

// Reads a number such as -0x1.8p1.
static std::optional<double> ParseHexadecimal(std::string_view text) {
  const bool negative = text.starts_with('-');
  if (negative) text.remove_prefix(1);
  if (!text.starts_with("0x") && !text.starts_with("0X")) return std::nullopt;
  // from_chars would take a sign, `inf` and `nan` behind the prefix.
  if (text.find_first_of("-iInN") == 2) return std::nullopt;
  const char* const end = text.data() + text.size();
  double value = 0;
  const auto read = std::from_chars(text.data() + 2, end, value, std::chars_format::hex);
  if (read.ec != std::errc() || read.ptr != end) return std::nullopt;
  return negative ? -value : value;
}

std::optional<double> ParseRoundedDouble(std::string_view text) {
  if (const std::optional<double> value = ParseDouble(text)) return value;
  text = WithoutPlus(text);
  const char* const begin = std::to_address(text.begin());
  const char* const end = std::to_address(text.end());
  double value = 0;
  const auto read = std::from_chars(begin, end, value);
  if (read.ec != std::errc::result_out_of_range || read.ptr != end) return std::nullopt;
  // Unlike the standard one, Abseil's tells an overflow from an underflow.
  absl::from_chars(begin, end, value);
  return std::copysign(std::abs(value) > 1 ? HUGE_VAL : 0.0, value);
}

std::optional<double> ParseDouble(std::string_view text) {
  text = WithoutPlus(text);
  double value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (end != text.data() + text.size()) return ParseHexadecimal(text);
  if (error != std::errc() || std::isnan(value)) return std::nullopt;
  return value;
}

}  // namespace gossamer
