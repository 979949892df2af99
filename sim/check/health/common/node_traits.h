// NodeTraits are the properties of one node, beside its role and its cluster-* options, that decide
// what a failure or a command does to it.
//
// Thread safety: values.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_COMMON_NODE_TRAITS_H_
#define GOSSAMER_SIM_CHECK_HEALTH_COMMON_NODE_TRAITS_H_

#include <cstddef>
#include <cstdint>
#include <optional>

#include "core/base/time.h"
#include "sim/check/health/common/options.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim::audit {

// The replication link of a replica. kNeverUp counts from the start of its process.
enum class LinkState : uint8_t { kUnknown, kUp, kSyncing, kDown, kNeverUp };

struct ServerVersion {
  enum class Product : uint8_t { kUnknown, kRedis, kValkey, kGossamer };
  // Last RDB-compatible Redis and Valkey version.
  static constexpr uint64_t kLastSharedFormat = 702;
  // Last Redis version whose RDB files gossamer-server loads.
  static constexpr uint64_t kLastRedisLoaded = 808;

  Product product = Product::kUnknown;
  uint64_t number = 0;  // 702 for 7.2

  bool IsRedisBefore(uint64_t other) const { return product == Product::kRedis && number < other; }
  // False if this server may be unable to load an RDB file of `primary`.
  bool CanReplicate(const ServerVersion& primary) const {
    if (product == Product::kUnknown || primary.product == Product::kUnknown) return true;
    if (product == Product::kGossamer && primary.product == Product::kValkey) return true;
    if (product == Product::kGossamer && primary.product == Product::kRedis)
      return primary.number <= kLastRedisLoaded;
    if (product != primary.product && primary.number > kLastSharedFormat) return false;
    return number >= primary.number;
  }
};

struct NodeTraits {
  ServerVersion version;
  Persistence persistence = Persistence::kSnapshots;
  bool persistence_assumed = true;
  bool ephemeral_volume = false;  // its files are deleted with its pod
  bool pod_address = false;       // it announces an address that changes with its pod
  LinkState link = LinkState::kUnknown;
  Duration link_down_for;         // with kDown
  size_t min_replicas = 0;        // replicas that it needs, as a primary, to accept writes
  bool has_sync_minimum = false;  // that is min-sync-replicas, which stops reads too
  // As a primary, it refuses writes for either reason.
  bool stopped_by_failed_save = false;
  bool out_of_memory = false;
  bool may_change_role = true;  // advice may move or promote it, or give it a replica
  // These matter only to a new replication link: one that is up stays up.
  bool can_log_in = true;
  bool permits_sync = true;
  std::optional<uint64_t> data_bytes;
  std::optional<uint64_t> write_bytes_per_s;
  uint64_t max_memory_bytes = 0;  // 0: no limit
  DataSpec sync_limits;           // its backlog and output buffer limits, without a size

  bool link_broken() const { return link > LinkState::kUp; }
  bool CanConnectTo(const NodeTraits& primary) const { return can_log_in && primary.permits_sync; }
  bool refuses_writes() const { return stopped_by_failed_save || out_of_memory; }
};

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_COMMON_NODE_TRAITS_H_
