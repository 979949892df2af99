// The longest common subsequence of two strings, as the command LCS shows it.
//
// SOURCE: Valkey 9.1, t_string.c lcsCommand(). Thread safety: pure functions.
#ifndef GOSSAMER_CORE_COMMANDS_UTIL_LCS_H_
#define GOSSAMER_CORE_COMMANDS_UTIL_LCS_H_

#include <cstdint>
#include <string_view>

#include "core/resp/reply_writer.h"

namespace gossamer {

struct LcsOptions {
  bool length = false;
  bool indexes = false;
  bool match_lengths = false;
  int64_t least_match = 0;
  uint64_t most_table_bytes = uint64_t{1} << 30;
};

// It takes a table of 4 bytes for each pair of characters. Strings for which that is too much are
// refused with an error.
void WriteLcs(std::string_view a, std::string_view b, const LcsOptions& options,
              ReplyWriter* reply);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_UTIL_LCS_H_
