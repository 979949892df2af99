#include "sim/inventory/describe/node_values.h"

#include <algorithm>
#include <vector>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/scenario/schema/schema_table.h"

namespace gossamer::sim {

void ReadBufferLimits(std::string_view text, DataSpec* data) {
  constexpr auto kLargestSizeBytes = static_cast<uint64_t>(kMaxDataBytes);
  constexpr uint64_t kLongestSoftTimeS = 86'400;
  const std::vector<std::string_view> words = SplitWords(text);
  for (size_t i = 0; i + 3 < words.size(); i += 4) {
    uint64_t hard = 0;
    uint64_t soft = 0;
    uint64_t seconds = 0;
    if ((words[i] != "slave" && words[i] != "replica") || !ParseU64(words[i + 1], &hard) ||
        !ParseU64(words[i + 2], &soft) || !ParseU64(words[i + 3], &seconds)) {
      continue;
    }
    data->hard_limit_bytes = std::min(hard, kLargestSizeBytes);
    data->soft_limit_bytes = std::min(soft, kLargestSizeBytes);
    data->soft_limit_time = Seconds(static_cast<int64_t>(std::min(seconds, kLongestSoftTimeS)));
  }
}

std::optional<uint64_t> DataBytesOf(const NodeReport& report) {
  std::optional<uint64_t> bytes = FieldNumber(report.info, "used_memory_dataset");
  if (!bytes) bytes = FieldNumber(report.info, "used_memory");
  // INFO has a line such as "db0:keys=5,..." for each database with keys.
  const bool has_keys = std::ranges::any_of(report.info, [](const auto& field) {
    return field.first.starts_with("db") && field.second.starts_with("keys=") &&
           !field.second.starts_with("keys=0");
  });
  return bytes && !has_keys ? 0 : bytes;
}

bool HasAppendOnlyFile(const NodeReport& report) {
  return FieldText(report.info, "aof_enabled") == "1" ||
         FieldText(report.config, "appendonly") == "yes";
}

std::optional<bool> HasPersistence(const NodeReport& report) {
  if (HasAppendOnlyFile(report)) return true;
  if (!report.config.contains("save")) return std::nullopt;
  return !FieldText(report.config, "save").empty();
}

}  // namespace gossamer::sim
