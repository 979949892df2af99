#include "core/commands/state/watched_keys.h"

#include <algorithm>

namespace gossamer {

void WatchedKeys::Watch(std::string_view key, Session* session) {
  if (!session->watched.insert({session->database, std::string(key), changes_}).second) return;
  session->name_bytes += NameBytes(key);
  ++watched_[{session->database.value, std::string(key)}].watchers;
  if (watched_.size() == 1) keys_.Observe(this, true);
}

void WatchedKeys::Unwatch(Session* session) {
  for (const WatchedKey& one : std::exchange(session->watched, {})) {
    session->name_bytes -= NameBytes(one.key);
    const auto found = watched_.find({one.database.value, one.key});
    if (--found->second.watchers == 0) watched_.erase(found);
  }
  if (watched_.empty()) keys_.Observe(this, false);
}

bool WatchedKeys::HasChanged(const Session& session) const {
  return std::any_of(session.watched.begin(), session.watched.end(), [this](const WatchedKey& one) {
    return watched_.at({one.database.value, one.key}).changed_at > one.since;
  });
}

void WatchedKeys::OnChange(DatabaseId database, std::string_view key) {
  const auto found = watched_.find({database.value, std::string(key)});
  if (found == watched_.end() || std::exchange(found->second.came_expired, false)) return;
  found->second.changed_at = ++changes_;
}

void WatchedKeys::OnChangeOfMany(const Keyspace::Scope& scope) {
  ++changes_;
  for (auto& [place, watched] : watched_) {
    const auto& [database, name] = place;
    const Key key = keys_.KeyOf(name);
    if (!scope.Has({database}, key)) continue;
    const Entry* entry = keys_.Find({database}, key);
    watched.came_expired =
        entry != nullptr && entry->expires() && entry->expiry().unix_ms <= now_.wall.ms();
    if (entry != nullptr && !watched.came_expired) watched.changed_at = changes_;
  }
}

}  // namespace gossamer
