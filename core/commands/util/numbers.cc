#include "core/commands/util/numbers.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <system_error>

#include "absl/strings/str_format.h"
#include "core/resp/double_text.h"

namespace gossamer {
namespace {

constexpr int kDecimals = 17;
// Decimals that a sum is computed with beyond those shown, to round by.
constexpr int kGuardDecimals = 3;
// The range of a long double, by the position of the point and the digits of the largest one.
constexpr int kMaxPoint = 4933;
constexpr int kMinPoint = -4950;
constexpr std::string_view kMaxDigits = "118973149535723176505";
constexpr size_t kMaxTextBytes = 5119;

// A decimal number by its digits: 0.d1d2d3... * 10^point.
struct Decimal {
  bool negative = false;
  std::string digits;
  int point = 0;
};

// Returns false for text that is not a decimal number.
bool ReadDigits(std::string_view text, Decimal* out) {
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
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  int exponent = 0;
  for (const char c : text) {
    if (c < '0' || c > '9') return false;
    // Beyond this, no digits can bring the number back into range.
    exponent = std::min(10 * exponent + (c - '0'), 10 * kMaxPoint);
  }
  out->point += negative ? -exponent : exponent;
  return !text.empty();
}

// Drops leading zeros, and says whether a long double can hold the number.
bool Normalize(Decimal* number) {
  const size_t zeros = std::min(number->digits.find_first_not_of('0'), number->digits.size());
  number->digits.erase(0, zeros);
  number->point = number->digits.empty() ? 0 : number->point - static_cast<int>(zeros);
  if (number->point == kMaxPoint) return number->digits <= kMaxDigits;
  return number->point >= kMinPoint && number->point < kMaxPoint;
}

// Returns false for text that is not a finite long double.
bool ReadDecimal(std::string_view text, Decimal* out) {
  if (text.size() > kMaxTextBytes) return false;
  const std::optional<double> hexadecimal =
      text.find_first_of("xX") == std::string_view::npos ? std::nullopt : ParseDouble(text);
  if (!hexadecimal) return ReadDigits(text, out) && Normalize(out);
  return ReadDigits(absl::StrFormat("%.*f", kDecimals + kGuardDecimals, *hexadecimal), out) &&
         Normalize(out);
}

bool IsInfinity(std::string_view text) {
  const std::optional<double> value = ParseDouble(text);
  return value && std::isinf(*value);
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

std::optional<uint64_t> ParseLenientUnsigned(std::string_view text) {
  if (ParseInteger(text).value_or(0) < 0) return std::nullopt;
  text = text.substr(0, text.find('\0'));
  text.remove_prefix(std::min(text.find_first_not_of(" \t\n\v\f\r"), text.size()));
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return negative ? 0 - value : value;
}

std::optional<double> ParseWideDouble(std::string_view text) {
  if (const std::optional<double> value = ParseDouble(text)) return value;
  Decimal number;
  if (!ReadDecimal(text, &number)) return std::nullopt;
  using Limits = std::numeric_limits<double>;
  const double size = number.point > 0 ? Limits::max() : Limits::min();
  return number.negative ? -size : size;
}

std::optional<ScoreEnd> ParseScoreEnd(std::string_view word) {
  const bool open = word.starts_with("(");
  word = word.substr(0, word.find('\0')).substr(open ? 1 : 0);
  if (word.empty()) return ScoreEnd{0, open};
  word.remove_prefix(std::min(word.find_first_not_of(" \t\n\v\f\r"), word.size()));
  const std::optional<double> score = ParseRoundedDouble(word);
  return score ? std::optional(ScoreEnd{*score, open}) : std::nullopt;
}

DecimalSum AddDecimals(std::string_view a, std::string_view b) {
  Decimal x;
  Decimal y;
  bool finite = true;
  for (const auto& [text, number] : {std::pair{a, &x}, std::pair{b, &y}}) {
    if (ReadDecimal(text, number)) continue;
    if (!IsInfinity(text)) return {DecimalSum::Error::kNoNumber, {}};
    finite = false;
  }
  if (!finite) return {DecimalSum::Error::kNotFinite, {}};
  const int whole = std::max({x.point, y.point, 0}) + 2;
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
  Decimal result = {negative, sum, whole};
  if (!Normalize(&result)) return {DecimalSum::Error::kNotFinite, {}};
  return {DecimalSum::Error::kNone, Shown(negative, sum, whole)};
}

}  // namespace gossamer
