// These functions interpret a node's INFO, its configuration and its pod.
//
// What is unknown never gets the safest value. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_READ_TRAITS_H_
#define GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_READ_TRAITS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/health/observe/observed_cluster.h"

namespace gossamer::sim::audit {

// Fills the traits of every node.
void ReadTraits(ObservedCluster* cluster);

// Returns its `health` in CLUSTER SHARDS, or nothing.
std::string_view ShardHealthOf(const ObservedCluster& cluster, const ObservedNode& node);
// True if its last snapshot, AOF write or AOF rewrite failed.
bool HasFailedSave(const ObservedNode& node);
// Returns how much of its maxmemory it uses, or 0 if it has no limit.
uint64_t MemoryPercent(const ObservedNode& node);
bool EvictsAnyKey(const ObservedNode& node);
// True for a node that has been down for longer than a failover takes.
bool IsFailoverOverdue(const ObservedCluster& cluster, const ObservedNode& node);
// Returns how long after the failure of a primary its failover counts as overdue.
Duration ElectionDeadline(const ObservedCluster& cluster, const ObservedNode& node);
// Returns its keys in all databases, if its INFO shows them.
std::optional<uint64_t> KeyCountOf(const ObservedNode& node);
// True if one is Redis 7.4 or later, and the other is a different product.
bool HaveDiverged(const ServerVersion& a, const ServerVersion& b);
// Returns the nodes that count as up, but that a client has failed to reach where it should have.
Nodes UnansweringNodes(const ObservedCluster& cluster);
// Returns the addresses of the replicas in the primary's INFO that are no known node.
std::vector<std::string> UnlistedReplicas(const ObservedCluster& cluster,
                                          const ObservedNode& primary);
// True for a replica that counts as down, although its primary's INFO lists it as connected.
bool StillReplicates(const ObservedCluster& cluster, const ObservedNode& node);
// These go by the counts of commands since the start or the last CONFIG RESETSTAT, which have no
// order. So a change after a CONFIG REWRITE goes unnoticed.
bool HasRewrittenConfig(const ObservedNode& node);
bool HasUnsavedSettings(const ObservedNode& node);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_READ_TRAITS_H_
