// An AofChecksum follows the bytes of one file of commands. In a synchronous shard, the file has a
// line `#SHARD:<ID>`, and after each batch a line `#SUM:<hex>` with the CRC-64 of all bytes since
// that first line. An empty ID ends the checksums. Other servers skip both lines as comments.
// Thread safety: values.
#ifndef GOSSAMER_CORE_PERSISTENCE_AOF_CHECKSUM_H_
#define GOSSAMER_CORE_PERSISTENCE_AOF_CHECKSUM_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/persistence/crc64.h"

namespace gossamer {

inline constexpr std::string_view kShardAnnotation = "#SHARD:";
inline constexpr std::string_view kSumAnnotation = "#SUM:";

struct AofChecksum {
  // Adds bytes that the file has next. A line with a shard is not added, but begins a new checksum.
  void Add(std::string_view bytes) {
    if (shard.empty() || bytes.empty()) return;
    crc = Crc64(crc, bytes);
    unstated = true;
  }
  // Returns the line that states the present checksum, without its end.
  std::string SumText() const {
    std::string text(kSumAnnotation);
    for (int shift = 60; shift >= 0; shift -= 4) text += "0123456789abcdef"[(crc >> shift) & 15];
    return text;
  }

  std::string shard = {};  // empty: the bytes have no checksum
  uint64_t crc = 0;
  bool unstated = false;  // bytes follow the last line with a checksum
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_AOF_CHECKSUM_H_
