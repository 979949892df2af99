// DoubleText shows a floating-point number as Valkey's replies do: the shortest digits that read
// back as the same number, whole numbers without a point, and an exponent only where it is short.
//
// SOURCE: Valkey 9.1, util.c d2string(). Thread safety: a pure function.
#ifndef GOSSAMER_CORE_RESP_DOUBLE_TEXT_H_
#define GOSSAMER_CORE_RESP_DOUBLE_TEXT_H_

#include <optional>
#include <string>
#include <string_view>

namespace gossamer {

std::string DoubleText(double value);
// Reads a number as clients write it, infinities and hexadecimal ones among them. Returns nothing
// for anything else, and for NaN.
std::optional<double> ParseDouble(std::string_view text);
// The same, but a number beyond the range of a double becomes an infinity or a zero.
std::optional<double> ParseRoundedDouble(std::string_view text);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_RESP_DOUBLE_TEXT_H_
