#include "sim/audit/durability.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/slots/key_slot.h"
#include "sim/audit/layout_edits.h"
#include "sim/clients/key_values.h"
#include "sim/scenario/generate/scenario_text.h"

namespace gossamer::sim::audit {
namespace {

// Clients use the keys from key:0 on, equally often. The last of them has to be in the shard.
constexpr uint32_t kMostWorkloadKeys = 16;

struct ChosenShard {
  size_t primary = 0;
  size_t replica = 0;
  int64_t keys = 1;
};

std::optional<ChosenShard> ChooseShard(const Variant& cluster) {
  const Placement& placement = cluster.placement();
  for (uint32_t key = 0; key < kMostWorkloadKeys; ++key) {
    const Slot slot = KeySlot(KeyText(key));
    for (size_t node = 0; node < placement.nodes.size(); ++node) {
      const PlacedNode& replica = placement.nodes[node];
      const std::optional<size_t> primary = placement.PrimaryOf(replica.shard);
      if (replica.primary || !replica.has_copy() || !replica.electable || !primary) continue;
      const PlacedNode& owner = placement.nodes[*primary];
      const auto has_slot = [slot](SlotRange one) { return one.first <= slot && slot <= one.last; };
      const NodesConfNode& line = cluster.cluster().layout->nodes[owner.line];
      if (owner.up && std::ranges::any_of(line.slots, has_slot)) {
        return ChosenShard{*primary, node, key + 1};
      }
    }
  }
  return std::nullopt;
}

Scenario ShardEventScenario(const Variant& cluster, const ChosenShard& shard, ShardEvent event) {
  const size_t victim = event == ShardEvent::kReplicaLost ? shard.replica : shard.primary;
  const bool cut_off = event == ShardEvent::kPrimaryCutOff;
  const PlacedNode& primary = cluster.placement().nodes[shard.primary];
  const Duration timeout = cluster.node_timeout();
  // A failover takes 1.5 T and an election; a replica is dropped sooner.
  const Duration length = event == ShardEvent::kReplicaLost ? timeout : timeout * 2;
  Scenario s = WithClients(
      cluster.Loss({&victim, 1}, cut_off ? FaultKind::kPartition : FaultKind::kHostLoss, true),
      "none", primary.traits.persistence, length + Seconds(10));
  s.workload->server.clear();
  s.workload->keys = shard.keys;
  s.workload->rate = ReplicationComparison::kWritesPerS * shard.keys;
  s.workload->reads = {};
  if (event == ShardEvent::kNoFailure) {
    s.timeline.clear();
    s.duration = Seconds(10);
  }
  // It has the clients' writes measured.
  Expectation& durable = s.expect.emplace_back();
  durable.kind = ExpectKind::kInvariant;
  durable.name = "no_lost_write";
  return cluster.Excerpt(std::move(s), primary.shard, cluster.ExcerptShards());
}

// Only gossamer-server has the mode.
void UseSyncReplication(const Variant& cluster, Scenario* s) {
  s->rules = "gossamer";
  for (NodeOverride& over : s->overrides) over.rules.reset();
  DropEmptyOverrides(s);
  s->workload->server = cluster.sync_directives();
  s->workload->server["sync-replication"] = "yes";
}

}  // namespace

absl::StatusOr<std::optional<ReplicationComparison>> CompareReplication(const Variant& cluster,
                                                                        Trials* trials) {
  std::optional<ChosenShard> shard = ChooseShard(cluster);
  if (!shard) return std::nullopt;
  ReplicationComparison result;
  result.primary = shard->primary;
  if (cluster.ExcerptShards() < cluster.placement().voters) {
    result.reduced_shards = static_cast<int64_t>(cluster.ExcerptShards());
    shard->keys = 1;
  }
  std::vector<std::pair<TrialId, WriteCosts*>> started;
  for (size_t i = 0; i < kCount<ShardEvent>; ++i) {
    const auto event = static_cast<ShardEvent>(i);
    Scenario s = ShardEventScenario(cluster, *shard, event);
    started.emplace_back(trials->Add(s, 1, Trials::End::kAtDuration), &result.asynchronous[i]);
    UseSyncReplication(cluster, &s);
    started.emplace_back(trials->Add(s, 1, Trials::End::kAtDuration), &result.synchronous[i]);
  }
  if (absl::Status status = trials->Run("synchronous replication"); !status.ok()) return status;
  for (const auto& [id, costs] : started) *costs = trials->harm(id).writes;
  return result;
}

}  // namespace gossamer::sim::audit
