#include "core/replication/history_checksum.h"

#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/crc64.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/replication/replication_log.h"

namespace gossamer {

void HistoryChecksum::Append(std::string_view bytes) {
  end += std::ssize(bytes);
  crc = Crc64(crc, bytes);
}

std::string HistoryText(const HistoryChecksum& history) {
  return absl::StrCat(history.begin, ":", history.end, ":", history.crc);
}

std::optional<HistoryChecksum> ParseHistory(std::string_view text) {
  const std::vector<std::string_view> parts = SplitWords(text, ":");
  uint64_t crc = 0;
  if (parts.size() != 3 || !ParseU64(parts[2], &crc)) return std::nullopt;
  const int64_t begin = ParseInteger(parts[0]).value_or(-1);
  const int64_t end = ParseInteger(parts[1]).value_or(-1);
  if (begin < 0 || end < begin || end > kLargestOffset) return std::nullopt;
  return HistoryChecksum{begin, end, crc};
}

}  // namespace gossamer
