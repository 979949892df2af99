// CompareReplication() simulates the same failures of one shard with asynchronous and with
// synchronous replication, to show what the latter saves and costs.
//
// SOURCE: tools/manual/simulator/audit.md, "Synchronous replication". Thread safety: as Trials.
#ifndef GOSSAMER_SIM_AUDIT_DURABILITY_H_
#define GOSSAMER_SIM_AUDIT_DURABILITY_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "absl/status/statusor.h"
#include "core/base/enum_names.h"
#include "sim/audit/harm.h"
#include "sim/audit/trials.h"
#include "sim/audit/variant.h"

namespace gossamer::sim::audit {

enum class ShardEvent : uint8_t { kNoFailure, kPrimaryLost, kPrimaryCutOff, kReplicaLost };

struct ReplicationComparison {
  static constexpr int64_t kWritesPerS = 100;  // to the shard

  size_t primary = 0;          // of the shard, in the Placement
  int64_t reduced_shards = 0;  // shards in the excerpt simulated for a large cluster, or 0
  // By ShardEvent.
  std::array<WriteCosts, kCount<ShardEvent>> asynchronous;
  std::array<WriteCosts, kCount<ShardEvent>> synchronous;
};

// Returns nothing if it finds no shard whose primary runs and has a replica that may be elected.
absl::StatusOr<std::optional<ReplicationComparison>> CompareReplication(const Variant& cluster,
                                                                        Trials* trials);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_DURABILITY_H_
