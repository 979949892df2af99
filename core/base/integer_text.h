// Converts integers to and from the canonical decimal form used in replies and RDB files.
//
// SOURCE: Valkey 9.1, util.c string2ll(). Thread safety: pure functions.
#ifndef GOSSAMER_CORE_BASE_INTEGER_TEXT_H_
#define GOSSAMER_CORE_BASE_INTEGER_TEXT_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace gossamer {

// Parses an integer in canonical form: no '+', no whitespace, no leading zeros.
std::optional<int64_t> ParseInteger(std::string_view text);

// The decimal text of an integer, without heap allocation.
class IntegerText {
 public:
  explicit IntegerText(int64_t value);
  std::string_view view() const { return {text_.data(), size_}; }

 private:
  std::array<char, 24> text_;
  size_t size_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_INTEGER_TEXT_H_
