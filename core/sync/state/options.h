// The directives of synchronous replication. Thread safety: values.
#ifndef GOSSAMER_CORE_SYNC_STATE_OPTIONS_H_
#define GOSSAMER_CORE_SYNC_STATE_OPTIONS_H_

#include <cstdint>

namespace gossamer::sync_replication {

// How a primary proves to a read that it has no successor.
enum class ReadMode : uint8_t { kLease, kConfirmed };

struct Options {
  bool enabled = false;               // sync-replication; a shard's record overrides it
  int64_t min_replicas = 0;           // min-sync-replicas
  bool eligible = true;               // sync-eligible
  int64_t replica_timeout_ms = 1000;  // sync-replica-timeout
  int64_t witnesses = 5;              // sync-witnesses
  ReadMode reads = ReadMode::kLease;  // sync-reads
  bool restarts_alone = false;        // sync-restart-alone
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_OPTIONS_H_
