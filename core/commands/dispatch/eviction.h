// Eviction and active expiry remove keys without a command.
//
// Both work in small steps, so that no client waits for them, and propagate their deletions.
// SOURCE: Valkey 9.1, evict.c performEvictions() and expire.c activeExpireCycle().
// Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_EVICTION_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_EVICTION_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "core/commands/state/data_state.h"

namespace gossamer {

// Fixed overhead counted towards maxmemory. An empty server uses more than this, so nothing fits
// under a lower limit.
inline constexpr uint64_t kEmptyServerBytes = 1024;

enum class MemoryState : uint8_t {
  kFits,      // or the limit does not apply at the moment
  kEvicting,  // the next call goes on
  kFull,      // nothing may be evicted
};

bool FitsMaxMemory(const DataState& data);
// Evicts keys by the policy until the data fits into maxmemory, but only as many as
// maxmemory-eviction-tenacity allows at once. With `before_write` it also evicts whatever earlier
// writes have added beyond 1/32 of the limit, so that no write rate can outrun it.
MemoryState EvictSome(DataState* data, bool before_write);
// Calls EvictSome for a write. Returns false if the write has to be refused.
inline bool MakeRoom(DataState* data) { return EvictSome(data, true) != MemoryState::kFull; }

// The cursor of active expiry.
struct ExpiryWalk {
  DatabaseId database;
  DatabaseId of_fields;  // where fields of hashes were removed last
  Slot slot = 0;
  uint64_t position = 0;
  std::pair<uint32_t, std::string> on_replica = {};  // in DataState::expiring_on_replica
};

// Examines up to `most` keys and deletes the expired ones, and up to as many expired hash fields.
// Keys without an expiry cost nothing. Returns how many it removed. A replica looks only at the
// keys that its own clients wrote.
size_t ExpireSome(DataState* data, ExpiryWalk* walk, size_t most);

// Says whether the key, or a field of it, has expired and is not removed yet.
bool HidesExpired(DataState* data, DatabaseId database, const Key& key);
// Removes the expired fields of the key, if it is a hash or set. REQUIRES: the node may write.
void RemoveExpiredFields(DataState* data, DatabaseId database, const Key& key);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_EVICTION_H_
