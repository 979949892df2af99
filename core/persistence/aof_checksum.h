// A base file of commands ends with a comment `#SUM:<hex>`, with the CRC-64 of all bytes before it.
// In a synchronous shard, release 0.6.0 also wrote one after each batch of an incremental file; its
// CRC begins at the last line `#SHARD:`. Thread safety: a pure function.
#ifndef GOSSAMER_CORE_PERSISTENCE_AOF_CHECKSUM_H_
#define GOSSAMER_CORE_PERSISTENCE_AOF_CHECKSUM_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"

namespace gossamer {

inline constexpr std::string_view kSumAnnotation = "#SUM:";

// Returns that line, without its end.
inline std::string SumText(uint64_t crc) {
  return absl::StrCat(std::string(kSumAnnotation), absl::Hex(crc, absl::kZeroPad16));
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_AOF_CHECKSUM_H_
