// A Status is what INFO, CLUSTER EXPLAIN and the simulator's checkers see of synchronous
// replication on one node. Thread safety: values.
#ifndef GOSSAMER_CORE_SYNC_STATE_STATUS_H_
#define GOSSAMER_CORE_SYNC_STATE_STATUS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/sync/state/record.h"

namespace gossamer::sync_replication {

enum class Role : uint8_t {
  kOff,  // the shard replicates asynchronously
  kReplica,
  kWaiting,  // a primary that may not serve
  kServing,
};

struct Status {
  Role role = Role::kOff;
  std::optional<Record> record = {};  // of this node's shard
  uint64_t term = 0;                  // the highest that this node knows
  uint64_t seat = 0;                  // this node's IDs; 0: it has none yet
  uint64_t copy = 0;
  bool in_sync = false;    // its copy is in the record's set
  bool confirmed = false;  // known on the primary only, as are the next two
  int64_t commit_offset = 0;
  size_t seats_up = 0;       // of its committee
  int64_t data_offset = 0;   // filled in by the host; 0 without complete data of the shard
  size_t seats_held = 0;     // in the committees of other shards, by their last records here
  std::string missing = {};  // why the shard does not serve, or has no redundancy; may be empty
  std::string warning = {};  // a weakness of the layout; may be empty
  bool superseded = false;   // a member has data of a later term
  bool down = false;         // filled in by the host: it owns slots, and refuses all requests
  std::string_view durability = {};            // the durability in its CopyProof
  std::map<std::string, uint64_t> seats = {};  // this node's IDs, by shard
  std::string_view mode = "off";               // the state of the life cycle
  bool restarted = false;                      // it has neither led nor followed since its restart
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_STATUS_H_
