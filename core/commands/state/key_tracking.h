// KeyTracking sends invalidation messages for client-side caching.
//
// A tracking client is notified once when a key that it has read changes, expires or is evicted;
// with BCAST, whenever a key with one of its prefixes does. Messages follow the reply of the
// command that made the change. The tracking table is limited in keys and bytes; above the limit,
// unchanged keys are invalidated. SOURCE: Valkey 9.1, tracking.c. Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_KEY_TRACKING_H_
#define GOSSAMER_CORE_COMMANDS_STATE_KEY_TRACKING_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/commands/state/command_host.h"
#include "core/commands/state/session.h"
#include "core/keyspace/keyspace.h"

namespace gossamer {

class KeyTracking final : public Keyspace::Observer {
 public:
  static constexpr size_t kKeysPerStep = 2000;

  // Observes `keys` while anybody tracks them.
  explicit KeyTracking(Keyspace* keys) : keys_(*keys) {}

  // Enables tracking or updates its options. The session keeps the keys that it has read, and the
  // prefixes of `mode` are added to its own, which stay sorted. `target` is the REDIRECT client, or
  // null.
  void Enable(const TrackingMode& mode, Session* session, Session* target);
  void Disable(Session* session);
  // Forgets a session that ends, as a client and as a target.
  void End(Session* session);

  // Records the keys of a read-only command. REQUIRES: the session tracks keys.
  void Remember(const Session& session, std::span<const Key> keys, size_t most_keys);
  // Records that a key has expired. This also notifies the client whose command is running.
  void NoteExpired(std::string_view key);
  // Evicts tracked keys above the limit (0: no limit). The choice is arbitrary, and starts after
  // the key `behind`. One call evicts at most `budget` keys.
  void Limit(size_t most_keys, std::string_view behind = {}, size_t budget = kKeysPerStep);
  // Does a bounded part of the background work: it applies a lowered limit, and removes the entries
  // of clients that no longer track.
  void Step(size_t most_keys);
  // Has Limit bound memory_bytes(), too.
  void set_most_bytes(size_t bytes) { most_bytes_ = bytes; }
  // Returns whether invalidations are pending.
  bool HasNews() const {
    return flushed_ || !changed_.empty() || !evicted_.empty() || !changed_by_prefix_.empty();
  }
  // Sends the pending invalidations. `running` is the session that caused them, or null.
  void Tell(CommandHost* host, const Session* running);

  size_t clients() const { return clients_.size(); }
  size_t known_keys() const { return readers_.size(); }
  size_t known_items() const { return items_; }
  size_t prefixes() const { return prefixes_.size(); }
  // The approximate size of the table of keys that were read. Prefixes count for their clients.
  size_t memory_bytes() const { return bytes_; }

  void OnChange(DatabaseId database, std::string_view key) override;
  void OnChangeOfAll() override;

 private:
  using Ids = std::set<uint64_t>;
  using ByName = std::map<std::string, Ids, std::less<>>;

  // Sends a message about these keys, or about all of them, to the client or its target.
  void Send(CommandHost* host, Session* client, const std::vector<std::string_view>* keys);
  // Sends an invalidation to the key's readers and stops tracking it.
  void TellReaders(CommandHost* host, const std::string& key, const Session* except);
  void ForgetReaders();
  void Sweep();

  Keyspace& keys_;
  std::map<uint64_t, Session*> clients_;  // sessions with tracking enabled
  std::map<uint64_t, Session*> targets_;  // REDIRECT targets
  ByName readers_;                        // client IDs by tracked key
  size_t items_ = 0;                      // total number of IDs in readers_
  ByName prefixes_;                       // client IDs by BCAST prefix

  // Since the last Tell.
  std::set<std::string, std::less<>> changed_;
  std::set<std::string, std::less<>> evicted_;  // from readers_
  std::map<std::string, std::set<std::string>, std::less<>> changed_by_prefix_;
  std::set<std::string, std::less<>> expired_;  // among those that changed
  bool flushed_ = false;

  size_t bytes_ = 0;          // of readers_
  size_t evicted_bytes_ = 0;  // of those, what the next Tell frees for evicted_
  size_t most_bytes_ = SIZE_MAX;

  bool departed_ = false;                     // a client has left since the current sweep began
  std::optional<std::string> next_to_sweep_;  // the key at which the current sweep continues
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_KEY_TRACKING_H_
