#include "core/replication/stored_position.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/base/check.h"
#include "core/base/ids.h"
#include "core/base/integer_text.h"

namespace gossamer {
namespace {

constexpr size_t kReplacedDigits = 8;
constexpr size_t kCounterEnd = kReplacedDigits + 8;
constexpr size_t kHistoryBegin = kNameLength - 8;

bool IsIdOrEmpty(std::string_view text) {
  return text.empty() || (text.size() == kNameLength &&
                          text.find_first_not_of("0123456789abcdef") == std::string_view::npos);
}

// REQUIRES: `id` has 40 characters.
uint32_t RestartCounter(std::string_view id) {
  uint32_t counter = 0;
  std::from_chars(&id[kReplacedDigits], &id[kCounterEnd], counter, 16);
  return counter;
}

}  // namespace

StoredPosition PositionOf(const ReplicationLog& log) {
  if (!log.active()) return {log.end()};
  // Until something is appended under the new ID, the data have not diverged from the former one.
  const bool diverged = log.id_to_follow() == log.id();
  return {log.end(), log.id_to_follow(), diverged ? log.former_id() : ""};
}

std::string PositionText(const StoredPosition& position) {
  return std::to_string(position.offset) + ":" + position.id + ":" + position.former_id;
}

std::optional<StoredPosition> ParsePosition(std::string_view text,
                                            const std::optional<StoredPosition>& last) {
  const size_t first = text.find(':');
  const int64_t offset = ParseInteger(text.substr(0, first)).value_or(-1);
  if (offset < 0 || offset > kLargestOffset) return std::nullopt;
  if (first == std::string_view::npos && last)
    return StoredPosition{offset, last->id, last->former_id};
  const size_t second = text.rfind(':');
  if (first == second) return std::nullopt;
  const std::string_view id = text.substr(first + 1, second - first - 1);
  const std::string_view former_id = text.substr(second + 1);
  if (!IsIdOrEmpty(id) || !IsIdOrEmpty(former_id)) return std::nullopt;
  return StoredPosition{offset, std::string(id), std::string(former_id)};
}

std::string IdAfterReplay(std::string_view id, std::string_view random_id) {
  GOSSAMER_CHECK(id.size() == kNameLength && random_id.size() == kNameLength);
  return std::string(random_id.substr(0, kReplacedDigits)).append(id.substr(kReplacedDigits));
}

std::string IdInHistoryOf(std::string_view id, std::string random_id) {
  if (id.size() == kNameLength)
    random_id.replace(kHistoryBegin, kNameLength, id.substr(kHistoryBegin));
  return random_id;
}

bool IsSameHistory(std::string_view id, std::string_view other_id) {
  return id.size() == kNameLength && other_id.ends_with(id.substr(kHistoryBegin));
}

std::string IdAfterRestart(std::string_view id, std::string random_id) {
  if (id.size() != kNameLength) return random_id;
  uint32_t counter = RestartCounter(id) + 1;
  for (size_t digit = kCounterEnd; digit > kReplacedDigits; counter >>= 4)
    random_id[--digit] = "0123456789abcdef"[counter & 15];
  return IdInHistoryOf(id, std::move(random_id));
}

bool IsOfLaterRestart(const StoredPosition& stored, std::string_view id) {
  // The counter of another primary is in this range once in four million times.
  constexpr uint32_t kMostRestarts = 1024;
  if (id.size() != kNameLength || !IsSameHistory(stored.id, id)) return false;
  const uint32_t restarts = RestartCounter(id) - RestartCounter(stored.id);
  return restarts > 0 && restarts <= kMostRestarts;
}

bool IsOnOlderStream(const StoredPosition& stored, std::string_view id) {
  return id.size() == kNameLength && stored.former_id.ends_with(id.substr(kReplacedDigits));
}

bool IsAhead(const StoredPosition& stored, std::string_view id, int64_t offset) {
  return offset > stored.offset && !IsOnOlderStream(stored, id);
}

bool HasAllWrites(const StoredPosition& stored, const ShutdownPosition& shutdown) {
  const StoredPosition& end = shutdown.end;
  // The IDs themselves differ after a replay of the append-only file.
  if (stored.offset == end.offset) return stored.id.empty() == end.id.empty();
  return stored.id == end.id && stored.offset >= shutdown.last_write_end &&
         stored.offset < end.offset;
}

std::string LineageText(const Lineage& lineage) {
  std::string text;
  for (const auto& [id, end] : lineage)
    text += (text.empty() ? "" : ",") + id + ":" + std::to_string(end);
  return text;
}

Lineage ParseLineage(std::string_view text) {
  Lineage lineage;
  while (!text.empty()) {
    const std::string_view one = text.substr(0, text.find(','));
    text.remove_prefix(std::min(one.size() + 1, text.size()));
    // A primary adds its present stream.
    if (one.find(':') != kNameLength || lineage.size() > ReplicationLog::kLongestLineage) return {};
    const std::string_view id = one.substr(0, kNameLength);
    const int64_t end = ParseInteger(one.substr(kNameLength + 1)).value_or(-1);
    if (end < 0 || !IsIdOrEmpty(id)) return {};
    lineage.push_back({std::string(id), end});
  }
  return lineage;
}

std::optional<int64_t> ForkOffset(const ReplicationLog& log, const Lineage& lineage) {
  // The log's own lineage would not do, as the data may have changed since without being counted.
  Lineage own = log.ancestors();
  own.push_back({log.id(), log.end()});
  std::optional<int64_t> fork;
  for (const auto& [id, end] : own) {
    for (const ReplicationLog::Ancestor& other : lineage) {
      // See IdAfterReplay.
      if (id.size() == kNameLength && other.id.ends_with(id.substr(kReplacedDigits)))
        fork = std::max(fork.value_or(0), std::min({end, other.end, log.end()}));
    }
  }
  return fork;
}

}  // namespace gossamer
