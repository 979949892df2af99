// Numbers as clients write them and as replies show them.
//
// SOURCE: Valkey 9.1, util.c ld2string(). Thread safety: pure functions.
#ifndef GOSSAMER_CORE_COMMANDS_UTIL_NUMBERS_H_
#define GOSSAMER_CORE_COMMANDS_UTIL_NUMBERS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/integer_text.h"

namespace gossamer {

// Reads a cursor or a part of a stream ID. Valkey uses strtoull for these, so leading white space,
// a plus sign and leading zeros are accepted.
std::optional<uint64_t> ParseLenientUnsigned(std::string_view text);

// Reads a number that Valkey reads as a long double: it may lie beyond the
// range of a double, in which case the nearest finite double other than zero is returned.
std::optional<double> ParseWideDouble(std::string_view text);

// An end of a range of scores, which `(` excludes.
struct ScoreEnd {
  double score = 0;
  bool open = false;
};
// Unlike a score, an end may be empty, which is 0, or lie beyond the range of a double.
std::optional<ScoreEnd> ParseScoreEnd(std::string_view word);

// Adds two decimal numbers exactly, as INCRBYFLOAT does, and shows at most 17 decimals.
//
// DEVIATION: Valkey adds in binary, with 64 bits, and shows the error of that when a number has
// many digits before the point.
struct DecimalSum {
  enum class Error : uint8_t { kNone, kNoNumber, kNotFinite };
  Error error = Error::kNone;
  std::string text;
};
DecimalSum AddDecimals(std::string_view a, std::string_view b);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_UTIL_NUMBERS_H_
