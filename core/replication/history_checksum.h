// A HistoryChecksum covers the replication stream up to a position, across replication IDs, files
// and snapshots. A replication ID and an offset only name data; this shows that two copies have
// them. It begins anew where a node gets data without one, as from Valkey. SOURCE:
// core/sync/README.md, "Checksums of the history". Thread safety: values.
#ifndef GOSSAMER_CORE_REPLICATION_HISTORY_CHECKSUM_H_
#define GOSSAMER_CORE_REPLICATION_HISTORY_CHECKSUM_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace gossamer {

// Its labels: an RDB AUX field name, and an annotation in append-only files. Without a value, the
// annotation says that the commands up to the next one are not those of the stream.
inline constexpr std::string_view kHistoryField = "gossamer-history";
inline constexpr std::string_view kHistoryAnnotation = "#HISTORY:";

struct HistoryChecksum {
  // Returns the checksum of no bytes.
  static HistoryChecksum From(int64_t offset) { return {offset, offset, 0}; }
  void Append(std::string_view bytes);

  // Offsets. Two checksums can be compared only if they have the same.
  int64_t begin = 0;
  int64_t end = 0;
  uint64_t crc = 0;

  friend bool operator==(const HistoryChecksum&, const HistoryChecksum&) = default;
};

// `<begin>:<end>:<CRC-64>`.
std::string HistoryText(const HistoryChecksum& history);
// Returns nothing for a text of another form.
std::optional<HistoryChecksum> ParseHistory(std::string_view text);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_REPLICATION_HISTORY_CHECKSUM_H_
