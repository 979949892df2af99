// DataCheck: what a restarted primary has learned about the data of its replicas.
//
// core/cluster/protocol/data_check.h has the rules. Thread safety: values.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_DATA_CHECK_H_
#define GOSSAMER_CORE_CLUSTER_STATE_DATA_CHECK_H_

#include <cstdint>
#include <vector>

#include "core/base/ids.h"
#include "core/cluster/state/peer_table.h"

namespace gossamer {

// How the data that a process has loaded can be compared with those of its replicas.
enum class LoadedData : uint8_t {
  kLatest,        // they count as the latest
  kAtOffset,      // they are the replication stream up to DataFacts::repl_offset
  kUnreplicated,  // there are none, or they are older than the first replica
  kShutDown,      // as kAtOffset, after a clean shutdown; the files may have been restored since
  kDamaged,       // as kAtOffset, but the files went on from there; they are not to be served
};

// A PSYNC that was refused during the check.
struct SyncRequest {
  int64_t offset = 0;
  bool older_stream = false;  // its replication ID is one that the primary's data have left behind

  friend bool operator==(const SyncRequest&, const SyncRequest&) = default;
};

struct DataCheck {
  enum class Stage : uint8_t { kNotStarted, kAsking, kElecting, kCopying };

  struct Replica {
    NodeKey node;
    bool heard = false;  // since the restart
    // From its last header. Only a replica that sends a status obeys kTakeOver and can be copied.
    bool sends_status = false;
    uint8_t status = 0;
  };

  Stage stage = Stage::kNotStarted;
  MonoMs deadline = kLongAgo;  // of the stage
  std::vector<Replica> replicas;
  std::vector<SyncRequest> requests;
  NodeKey chosen;        // the newest replica, from kElecting on
  bool skipped = false;  // a newer replica could be neither elected nor copied
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_DATA_CHECK_H_
