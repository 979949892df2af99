// WatchedKeys notes when keys change that a client watches before its transaction.
//
// Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_WATCHED_KEYS_H_
#define GOSSAMER_CORE_COMMANDS_STATE_WATCHED_KEYS_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/time.h"
#include "core/commands/state/session.h"
#include "core/keyspace/keyspace.h"

namespace gossamer {

class WatchedKeys final : public Keyspace::Observer {
 public:
  // Observes `keys` while any key is watched. `now` is used to detect expired keys.
  WatchedKeys(Keyspace* keys, const Now* now) : keys_(*keys), now_(*now) {}

  void Watch(std::string_view key, Session* session);
  // Ends all that the session watches.
  void Unwatch(Session* session);
  // Says whether a key has changed since the session began to watch it.
  bool HasChanged(const Session& session) const;

  size_t size() const { return watched_.size(); }

  void OnChange(DatabaseId database, std::string_view key) override;
  void OnChangeOfAll() override { OnChangeOfMany({}); }
  void OnChangeOfMany(const Keyspace::Scope& scope) override;

 private:
  using Place = std::pair<uint32_t, std::string>;
  struct Watched {
    uint64_t watchers = 0;
    uint64_t changed_at = 0;
    // The key was already expired when its database was swapped in, so its deletion is not a
    // change.
    bool came_expired = false;
  };

  Keyspace& keys_;
  const Now& now_;
  std::map<Place, Watched> watched_;
  uint64_t changes_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_WATCHED_KEYS_H_
