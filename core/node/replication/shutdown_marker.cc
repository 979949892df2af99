#include "core/node/replication/shutdown_marker.h"

#include <span>
#include <vector>

#include "absl/strings/str_split.h"
#include "core/base/checksum_line.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"

namespace gossamer::server {
namespace {

constexpr std::string_view kChecksumKey = "checksum=";
constexpr std::string_view kAofChecksumKey = "aof=";
constexpr std::string_view kStaleDumpKey = "stale-dump=";

std::string MarkerPath(const ServerConfig& config) {
  return StoredPath(config, config.nodes_conf + ".shutdown");
}

}  // namespace

std::string MarkerText(const ShutdownMarker& marker) {
  std::string text = PositionText(marker.position.end) + "\n" +
                     std::to_string(marker.position.last_write_end) + "\n";
  if (!marker.owner) text += "no-owner\n";
  if (marker.asynchronous) text += "asynchronous\n";
  if (marker.aof_checksum)
    text.append(kAofChecksumKey).append(std::to_string(*marker.aof_checksum) + "\n");
  if (!marker.stale_dump.empty()) text.append(kStaleDumpKey).append(marker.stale_dump + "\n");
  return ChecksumLine(kChecksumKey, text) + text;
}

std::optional<ShutdownMarker> ParseMarker(std::string_view text) {
  constexpr size_t kMaxBytes = 1024;
  text = VerifiedText(kChecksumKey, text).value_or("");
  if (text.size() > kMaxBytes || !text.ends_with('\n')) return std::nullopt;
  const std::vector<std::string> lines = absl::StrSplit(ToAbsl(text), '\n', absl::SkipEmpty());
  if (lines.size() < 2) return std::nullopt;
  const std::optional<StoredPosition> end = ParsePosition(lines[0]);
  const std::optional<int64_t> last_write_end = ParseInteger(lines[1]);
  if (!end || !last_write_end) return std::nullopt;
  ShutdownMarker marker{{*end, *last_write_end}};
  for (const std::string& line : std::span(lines).subspan(2)) {
    if (line == "no-owner") {
      marker.owner = false;
    } else if (line == "asynchronous") {
      marker.asynchronous = true;
    } else if (line.starts_with(kStaleDumpKey)) {
      marker.stale_dump = line.substr(kStaleDumpKey.size());
    } else if (!line.starts_with(kAofChecksumKey) ||
               !ParseU64(line.substr(kAofChecksumKey.size()), &marker.aof_checksum.emplace())) {
      return std::nullopt;
    }
  }
  return marker;
}

void WriteMarker(const ShutdownMarker& marker, const ServerConfig& config, const Environment& env) {
  const absl::Status written = env.disk.WriteAtomically(MarkerPath(config), MarkerText(marker));
  if (!written.ok())
    env.log.Notice({DataEventType::kShutdownNotRecorded},
                   "Could not record the clean shutdown: " + std::string(written.message()));
}

absl::StatusOr<std::optional<ShutdownMarker>> TakeMarker(const DataState& data,
                                                         const ServerConfig& config,
                                                         const Environment& env) {
  if (env.member == nullptr) return std::nullopt;
  const std::string path = MarkerPath(config);
  const absl::StatusOr<std::string> text = env.disk.reader().Read(path);
  if (absl::IsNotFound(text.status())) return std::nullopt;
  if (!text.ok()) return Explained(text.status(), "cannot read " + path);
  if (!data.Has(Bug::kShutdownMarkerStays)) {
    const absl::Status removed = env.disk.RemoveDurably(path);
    if (!removed.ok()) return Explained(removed, "cannot remove " + path);
  }
  return ParseMarker(*text);
}

}  // namespace gossamer::server
