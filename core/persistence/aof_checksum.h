// An AofChecksum follows the bytes of one file of commands. In a synchronous shard, the file has a
// line `#SHARD:<LogTerm>`, and after each batch a line `#SUM:<hex>` with the CRC-64 of all bytes
// from the last line of the first kind on. An empty LogTerm ends the checksums. Other servers skip
// both lines as comments. Thread safety: values.
#ifndef GOSSAMER_CORE_PERSISTENCE_AOF_CHECKSUM_H_
#define GOSSAMER_CORE_PERSISTENCE_AOF_CHECKSUM_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/crc64.h"

namespace gossamer {

inline constexpr std::string_view kSumAnnotation = "#SUM:";

struct AofChecksum {
  // Adds bytes that the file has next.
  void Add(std::string_view bytes) {
    if (!on || bytes.empty()) return;
    crc = Crc64(crc, bytes);
    unstated = true;
  }
  // Returns the line that states the present checksum, without its end.
  std::string SumText() const {
    std::string text(kSumAnnotation);
    for (int shift = 60; shift >= 0; shift -= 4) text += "0123456789abcdef"[(crc >> shift) & 15];
    return text;
  }

  bool on = false;
  uint64_t crc = 0;
  bool unstated = false;  // bytes follow the last line with a checksum
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_AOF_CHECKSUM_H_
