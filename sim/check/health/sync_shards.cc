// Checks what the nodes report about synchronous replication.
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "sim/check/health/diagnosis.h"

namespace gossamer::sim::audit {
namespace {

// Adds a problem whose cause and repair its nodes report in sync_missing.
void AddSyncProblem(Diagnosis& d, Problem problem) {
  if (problem.nodes.empty()) return;
  const ObservedNode& first = d.node(problem.nodes.front());
  problem.cause =
      Verbatim(first.label + " reports: " + std::string(first.Info("sync_missing")) + ".");
  problem.repair = "Do what sync_missing in INFO says on $";
  d.AddForNodes(std::move(problem));
}

bool Reports(const ObservedNode& node, std::string_view text) {
  return node.Info("sync_missing").find(text) != std::string_view::npos;
}

bool IsDown(const ObservedNode& node) {
  return node.slots > 0 && (node.Info("sync_state") == "waiting" || node.Info("sync_down") == "1");
}

bool Serves(const ObservedNode& node) {
  return node.up && node.slots > 0 && node.Info("sync_state") == "serving" && !IsDown(node);
}

// A shard without replicas has findings of its own.
bool CommitteeNeedsPrimary(const ObservedNode& node) {
  const uint64_t seats = node.InfoNumber("sync_committee_seats");
  const uint64_t up = node.InfoNumber("sync_committee_seats_up");
  return Serves(node) && !node.replicas.empty() && up > 0 && up - 1 <= seats / 2;
}

}  // namespace

bool IsOutsideInSyncSet(const ObservedNode& node) { return node.Info("sync_is_in_sync") == "0"; }

void CheckSyncShards(Diagnosis& d) {
  const ObservedCluster& cluster = d.cluster();
  AddSyncProblem(
      d,
      {.kind = "sync_shard_down",
       .impact = Impact::kOutage,
       .nodes = cluster.UpWhere(IsDown),
       .summary =
           "The {shard|shards} of $ {is|are} down: sync-replication does not let {it|them} serve.",
       .instructions =
           "CLUSTER FAILOVER ACCEPT-LOSS is the last resort, and can lose acknowledged writes."});
  const Nodes off = cluster.UpWhere([&](const ObservedNode& n) {
    const bool configured =
        cluster.Config(n, "sync-replication") == "yes" || Reports(n, "sync-replication is set");
    return (n.primary || n.slots > 0) && configured && n.Info("sync_enabled") == "0" &&
           !n.Info("sync_missing").empty();
  });
  AddSyncProblem(d, {.kind = "sync_mode_off",
                     .risk = Risk::kCritical,
                     .nodes = off,
                     .summary = "Synchronous replication is configured on $, but is off."});
  AddSyncProblem(
      d, {.kind = "sync_no_failover",
          .risk = Risk::kCritical,
          .impact = Impact::kPinsNodes,
          .nodes = cluster.UpWhere(CommitteeNeedsPrimary),
          .summary =
              "The {shard|shards} of $ cannot fail over: too few nodes of the committee are left.",
          .instructions = "Only nodes that run gossamer-server can be witnesses."});
  const Nodes outside = cluster.UpWhere([&](const ObservedNode& n) {
    return n.primary && Serves(d.node(*n.primary)) && IsOutsideInSyncSet(n) &&
           !n.traits.link_broken() &&
           (!Reports(n, "sync-eligible no") ||
            d.node(*n.primary).Info("sync_in_sync_copies") == "1");
  });
  AddSyncProblem(
      d,
      {.kind = "replica_not_synced",
       .impact = Impact::kPinsNodes,
       .nodes = outside,
       .summary = "{Replica|Replicas} $ {is|are} outside the in-sync set, and cannot be elected."});
  const Nodes duplicates =
      cluster.UpWhere([](const ObservedNode& n) { return Reports(n, "under the same shard ID"); });
  AddSyncProblem(d, {.kind = "duplicate_shard_id",
                     .impact = Impact::kBlocksAdvice,
                     .nodes = duplicates,
                     .summary = "The shard ID of $ is also that of another shard."});
}

}  // namespace gossamer::sim::audit
