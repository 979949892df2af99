#include "core/replication/log_term.h"

#include <vector>

#include "absl/strings/str_split.h"
#include "core/base/ids.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"

namespace gossamer {

std::string LogTermText(const LogTerm& term) {
  if (term.shard.empty()) return "";
  return term.shard + ":" + std::to_string(term.term) + ":" + term.primary + ":" +
         PositionText(term.joined);
}

std::optional<LogTerm> ParseLogTerm(std::string_view text) {
  if (text.empty()) return LogTerm{};
  const std::vector<std::string> parts = absl::StrSplit(ToAbsl(text), absl::MaxSplits(':', 3));
  uint64_t term = 0;
  if (parts.size() != 4 || !NodeName::Parse(parts[0]) || !ParseU64(parts[1], &term) ||
      !(parts[2].empty() || NodeName::Parse(parts[2])))
    return std::nullopt;
  const std::optional<StoredPosition> joined = ParsePosition(parts[3]);
  if (!joined) return std::nullopt;
  return LogTerm{parts[0], term, parts[2], *joined};
}

}  // namespace gossamer
