#include "sim/report/common/rounded_text.h"

#include <cstdlib>

#include "absl/strings/str_cat.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

// Formats numerator / denominator with two significant digits and at most one decimal.
std::string TwoDigits(uint64_t numerator, uint64_t denominator) {
  const uint64_t tenths = (numerator * 10 + denominator / 2) / denominator;
  if (tenths < 100 && tenths % 10 != 0) return absl::StrCat(tenths / 10, ".", tenths % 10);
  uint64_t unit = 1;
  while (numerator / denominator / unit >= 100) unit *= 10;
  return CountText((numerator + denominator * unit / 2) / (denominator * unit) * unit);
}

}  // namespace

std::string RoundedCount(uint64_t count) { return TwoDigits(count, 1); }

std::string RoundedPlural(uint64_t count, const std::string& noun) {
  return RoundedCount(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string RoundedLength(Duration length) {
  constexpr uint64_t kSecond = 1'000'000;
  const auto us = static_cast<uint64_t>(length.us);
  if (us == 0) return "0 s";
  if (us < 1000) return "<1 ms";
  if (us < 995'000) return TwoDigits(us, 1000) + " ms";
  if (us < 600 * kSecond) return TwoDigits(us, kSecond) + " s";
  if (us < 7200 * kSecond) return TwoDigits(us, 60 * kSecond) + " min";
  return TwoDigits(us, 3600 * kSecond) + " h";
}

std::string RoundedShare(uint64_t part, uint64_t whole) {
  if (part == 0) return "0 %";
  if (part * 1000 < whole) return "<0.1 %";
  if (part < whole && part * 100 > whole * 99) return ">99 %";
  return TwoDigits(part * 100, whole) + " %";
}

std::string ClockText(Duration offset) {
  const int64_t tenths = (std::abs(offset.us) + 50'000) / 100'000;
  return absl::StrCat(offset.us < 0 ? "\u2212" : "+", tenths / 10, ".", tenths % 10, " s");
}

}  // namespace gossamer::sim
