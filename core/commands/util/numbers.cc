#include "core/commands/util/numbers.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <system_error>

namespace gossamer {
namespace {

constexpr int kDecimals = 17;
// Decimals that a sum is computed with beyond those shown, to round by.
constexpr int kGuardDecimals = 3;
// More digits than a 64-bit mantissa has, in front of the point and behind it.
constexpr int kMaxDigits = 400;

// A decimal number by its digits: 0.d1d2d3... * 10^point.
struct Decimal {
  bool negative = false;
  std::string digits;
  int point = 0;
};

// Returns false for text that is no number, or none that has a place here.
bool ReadDecimal(std::string_view text, Decimal* out) {
  if (!text.empty() && (text[0] == '-' || text[0] == '+')) {
    out->negative = text[0] == '-';
    text.remove_prefix(1);
  }
  bool any = false;
  bool behind = false;
  size_t at = 0;
  for (; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '.' && !behind) {
      behind = true;
    } else if (c >= '0' && c <= '9') {
      any = true;
      if (!behind) ++out->point;
      out->digits.push_back(c);
    } else {
      break;
    }
  }
  if (!any) return false;
  if (at == text.size()) return true;
  if (text[at] != 'e' && text[at] != 'E') return false;
  text.remove_prefix(at + 1);
  if (text.starts_with('+')) text.remove_prefix(1);
  int exponent = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), exponent);
  if (error != std::errc() || end != text.data() + text.size()) return false;
  out->point += std::clamp(exponent, -10 * kMaxDigits, 10 * kMaxDigits);
  return true;
}

// Writes the number with `whole` digits before the point and `decimals` behind it.
std::string Aligned(const Decimal& number, int whole, int decimals) {
  std::string out(static_cast<size_t>(whole + decimals), '0');
  const int shift = whole - number.point;
  for (size_t i = 0; i < number.digits.size(); ++i) {
    const int at = shift + static_cast<int>(i);
    if (at >= 0 && at < whole + decimals) out[static_cast<size_t>(at)] = number.digits[i];
  }
  return out;
}

// REQUIRES: both have one length; when they are subtracted, a >= b.
std::string Combine(const std::string& a, const std::string& b, bool subtract) {
  std::string out(a.size(), '0');
  int carry = 0;
  for (size_t i = a.size(); i-- > 0;) {
    const int other = b[i] - '0';
    int digit = a[i] - '0' + (subtract ? -other : other) + carry;
    carry = digit < 0 ? -1 : digit / 10;
    digit = (digit + 10) % 10;
    out[i] = static_cast<char>('0' + digit);
  }
  return out;
}

std::string Shown(bool negative, const std::string& digits, int whole) {
  std::string text = digits.substr(0, static_cast<size_t>(whole));
  text.erase(0, std::min(text.find_first_not_of('0'), text.size() - 1));
  std::string decimals = digits.substr(static_cast<size_t>(whole));
  decimals.erase(decimals.find_last_not_of('0') + 1);
  if (!decimals.empty()) text += "." + decimals;
  return negative && text != "0" ? "-" + text : text;
}

}  // namespace

DecimalSum AddDecimals(std::string_view a, std::string_view b) {
  Decimal x;
  Decimal y;
  for (const auto& [text, number] : {std::pair{a, &x}, std::pair{b, &y}}) {
    std::string word(text);
    std::transform(word.begin(), word.end(), word.begin(),
                   [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
    const bool has_sign = word.starts_with('-') || word.starts_with('+');
    const std::string_view plain = std::string_view(word).substr(has_sign ? 1 : 0);
    if (plain == "inf" || plain == "infinity") return {DecimalSum::Error::kNotFinite, {}};
    if (!ReadDecimal(text, number)) return {DecimalSum::Error::kNoNumber, {}};
  }
  const int whole = std::max({x.point, y.point, 0}) + 2;
  if (whole > 5000) return {DecimalSum::Error::kNotFinite, {}};
  const int decimals = kDecimals + kGuardDecimals;
  std::string first = Aligned(x, whole, decimals);
  std::string second = Aligned(y, whole, decimals);
  bool negative = x.negative;
  const bool subtract = x.negative != y.negative;
  if (subtract && first < second) {
    std::swap(first, second);
    negative = y.negative;
  }
  std::string sum = Combine(first, second, subtract);
  const std::string guard = sum.substr(sum.size() - kGuardDecimals);
  sum.resize(sum.size() - kGuardDecimals);
  // A half goes to the even digit, as in binary arithmetic: 1/41 - 1/41 stays 0.
  if (guard > "500" || (guard == "500" && (sum.back() - '0') % 2 == 1)) {
    std::string one(sum.size(), '0');
    one.back() = '1';
    sum = Combine(sum, one, false);
  }
  return {DecimalSum::Error::kNone, Shown(negative, sum, whole)};
}

}  // namespace gossamer
