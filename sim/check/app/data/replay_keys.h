// ReplayKeys are the keys of an application as one server would have them that never fails. They
// take the application's commands, and are compared with what the nodes had. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_APP_DATA_REPLAY_KEYS_H_
#define GOSSAMER_SIM_CHECK_APP_DATA_REPLAY_KEYS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "core/base/time.h"
#include "core/keyspace/keyspace.h"
#include "sim/check/app/data/write_log.h"
#include "sim/check/nodes/specification.h"

namespace gossamer::sim::app {

// What is compared of a key. The default stands for one that does not exist.
struct Fingerprint {
  bool exists() const { return hash != 0; }

  size_t size = 0;  // in elements, or in bytes for a string
  uint64_t hash = 0;
  Expiry expiry;
};

class ReplayKeys final : private Keyspace::Observer {
 public:
  struct Result {
    std::set<DatabaseKey> changed;
    bool agrees = false;    // with the node's reply, as far as that is known
    bool is_empty = false;  // the reply
  };

  ReplayKeys() { server_.Observe(this); }

  // `keys` are those of the WriteLog.
  Result Run(const Execution& execution, std::span<const DatabaseKey> keys);
  // Gives the key that value. Returns nothing if it is of an unknown format, and deletes the key.
  std::optional<Fingerprint> Put(const DatabaseKey& key, const StoredValue& value, WallTime now);
  bool Has(const DatabaseKey& key) const { return Find(key) != nullptr; }
  Fingerprint FingerprintOf(const DatabaseKey& key, WallTime now) const;
  // Says whether a reading at that time could have found `found` in the key, if nothing changes it
  // until then. That takes time in proportion to the key's size, but only if both have the same.
  bool Matches(const DatabaseKey& key, const Fingerprint& found, WallTime then) const;

 private:
  static constexpr uint32_t kDatabases = 16;

  void OnChange(DatabaseId database, std::string_view key) override {
    changed_.insert({database.value, std::string(key)});
  }
  void OnChangeOfAll() override {}
  const Entry* Find(const DatabaseKey& key) const;
  // Returns false if there is no such database.
  bool Select(uint32_t database);

  std::set<DatabaseKey> changed_;
  traffic::Specification server_{kDatabases};
};

// Says whether two values are the same, but for the time that a command may take.
bool AreSame(const Fingerprint& a, const Fingerprint& b, WallTime now);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_DATA_REPLAY_KEYS_H_
