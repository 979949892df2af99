#include "sim/check/app/data/replay_keys.h"

#include <cstdlib>
#include <utility>
#include <vector>

#include "core/base/hash.h"
#include "sim/clients/traffic/values.h"

namespace gossamer::sim::app {
namespace {

// A node may run a command a little after it has read it, and clocks differ.
constexpr int64_t kExpiryToleranceMs = 100;

size_t SizeOf(const Entry& entry) {
  return entry.type() == ValueType::kString ? entry.value().size() : CollectionOf(entry)->size();
}

bool MayHaveExpired(Expiry expiry, WallTime now) {
  return expiry.IsOverAt({now.ms() + kExpiryToleranceMs});
}

}  // namespace

bool AreSame(const Fingerprint& a, const Fingerprint& b, WallTime now) {
  if (!a.exists() || !b.exists()) {
    const Fingerprint& other = a.exists() ? a : b;
    return !other.exists() || MayHaveExpired(other.expiry, now);
  }
  if (a.hash != b.hash || a.expiry.exists() != b.expiry.exists()) return false;
  return !a.expiry.exists() || std::abs(a.expiry.unix_ms - b.expiry.unix_ms) <= kExpiryToleranceMs;
}

const Entry* ReplayKeys::Find(const DatabaseKey& key) const {
  if (key.database >= kDatabases) return nullptr;
  return server_.keys().Find({key.database}, server_.keys().KeyOf(key.name));
}

bool ReplayKeys::Select(uint32_t database) {
  return server_.RunOne({"SELECT", std::to_string(database)}).starts_with('+');
}

ReplayKeys::Result ReplayKeys::Run(const Execution& execution, std::span<const DatabaseKey> keys) {
  if (execution.commands.empty() || !Select(execution.database)) return {};
  changed_.clear();
  const uint64_t changes = server_.changes();
  server_.SetTime({{}, execution.wall});
  if (execution.is_atomic) server_.RunOne({"MULTI"});
  std::string reply;
  for (const Execution::Arguments& command : execution.commands)
    reply = server_.RunOne(std::vector<std::string_view>(command.begin(), command.end()));
  if (execution.is_atomic) reply = server_.RunOne({"EXEC"});
  // No observer is notified of a change to a consumer group.
  for (const uint32_t key : execution.keys) {
    const Entry* const entry = server_.changes() == changes ? nullptr : Find(keys[key]);
    if (entry != nullptr && entry->type() == ValueType::kStream) changed_.insert(keys[key]);
  }
  ReplyScanner scanner;
  std::string_view bytes = reply;
  const bool is_whole = scanner.Scan(&bytes) == ReplyScanner::Result::kReply;
  const ReplySummary found = ReplySummary::Of(scanner.reply());
  return {std::move(changed_),
          is_whole && (execution.reply ? *execution.reply == found : !found.has_error),
          found.is_empty};
}

std::optional<Fingerprint> ReplayKeys::Put(const DatabaseKey& key, const StoredValue& value,
                                           WallTime now) {
  if (!Select(key.database)) return std::nullopt;
  server_.SetTime({{}, now});
  server_.RunOne({"DEL", key.name});
  const std::string expiry = std::to_string(value.expiry.exists() ? value.expiry.unix_ms : 0);
  if (!value.payload.empty() &&
      !server_.RunOne({"RESTORE", key.name, expiry, value.payload, "ABSTTL"}).starts_with('+'))
    return std::nullopt;
  return FingerprintOf(key, now);
}

Fingerprint ReplayKeys::FingerprintOf(const DatabaseKey& key, WallTime now) const {
  const Entry* const entry = Find(key);
  if (entry == nullptr) return {};
  return {SizeOf(*entry), HashText(traffic::DescribeContents(*entry, {now.ms()})) | 1,
          entry->expiry()};
}

bool ReplayKeys::Matches(const DatabaseKey& key, const Fingerprint& found, WallTime then) const {
  const Entry* const entry = Find(key);
  if (entry != nullptr && !found.exists()) return MayHaveExpired(entry->expiry(), then);
  return (entry == nullptr || SizeOf(*entry) == found.size) &&
         AreSame(FingerprintOf(key, then), found, then);
}

}  // namespace gossamer::sim::app
