// Tries every flipped bit and every cut of a small file.
#ifndef GOSSAMER_TESTS_CORE_BASE_DAMAGED_TEXT_H_
#define GOSSAMER_TESTS_CORE_BASE_DAMAGED_TEXT_H_

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"

namespace gossamer {

// `read` returns nothing if it refuses the text, and otherwise whether that means the same as
// `file`.
inline void ExpectThatDamageIsFound(const std::string& file,
                                    absl::FunctionRef<std::optional<bool>(std::string_view)> read) {
  ASSERT_EQ(read(file), true);
  for (size_t at = 0; at < file.size(); ++at) {
    EXPECT_NE(read(file.substr(0, at)), false) << "cut at " << at;
    for (int bit = 0; bit < 8; ++bit) {
      std::string flipped = file;
      flipped[at] = static_cast<char>(flipped[at] ^ (1 << bit));
      EXPECT_NE(read(flipped), false) << flipped;
    }
  }
}

}  // namespace gossamer

#endif  // GOSSAMER_TESTS_CORE_BASE_DAMAGED_TEXT_H_
