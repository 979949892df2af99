#include "sim/audit/loss_harm.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "sim/scenario/types/node_options.h"

namespace gossamer::sim::audit {
namespace {

uint32_t SlotsOfShards(const Placement& placement, const std::vector<size_t>& shards) {
  uint32_t slots = 0;
  for (const size_t shard : shards) slots += placement.shards[shard].slots;
  return slots;
}

uint64_t HighestLostRate(const Placement& placement, const CaseGroup& group) {
  uint64_t highest = 0;
  for (const Case& lost : group.cases) {
    uint64_t rate = 0;
    for (const size_t node : NodesOf(placement, group.level, lost)) {
      if (placement.Votes(node))
        rate += placement.shards[placement.nodes[node].shard].write_bytes_per_s.value_or(0);
    }
    highest = std::max(highest, rate);
  }
  return highest;
}

// The simulation chooses its own committees, and has one min-sync-replicas for all shards.
void AddStoppedSyncShards(const Placement& placement, const Prediction& prediction, Harm* harm) {
  uint32_t slots = SlotsOfShards(placement, prediction.stalled_shards);
  for (const size_t shard : prediction.read_only_shards) {
    const bool stops_reads = std::ranges::all_of(placement.shards[shard].nodes, [&](size_t index) {
      const PlacedNode& node = placement.nodes[index];
      return !node.up || (node.traits.has_sync_minimum && !node.traits.refuses_writes());
    });
    if (stops_reads) slots += placement.shards[shard].slots;
  }
  if (slots == 0) return;
  slots += SlotsOfShards(placement, prediction.lost_shards) +
           SlotsOfShards(placement, prediction.unelectable_shards);
  for (uint32_t* figure : {&harm->slots_down, &harm->slots_stay_down, &harm->slots_unserved})
    *figure = std::max(*figure, slots);
}

}  // namespace

Harm PredictedHarm(const Variant& cluster, const Prediction& prediction) {
  const Placement& placement = cluster.placement();
  Harm harm;
  harm.simulated = false;
  harm.seed = cluster.cluster().seed;
  harm.slots_down = prediction.slots;
  harm.quorum_lost = prediction.quorum_lost;
  harm.slots_lost = SlotsOfShards(placement, prediction.lost_shards);
  harm.slots_stay_down = prediction.quorum_lost
                             ? prediction.slots
                             : harm.slots_lost +
                                   SlotsOfShards(placement, prediction.unelectable_shards) +
                                   SlotsOfShards(placement, prediction.unsynced_shards);
  const bool stops_all =
      prediction.quorum_lost || OptionsOf(cluster.cluster().config).require_full_coverage;
  harm.slots_unserved = harm.slots_stay_down > 0 && stops_all ? kSlots : harm.slots_stay_down;
  return harm;
}

void AddTraitHarm(const Placement& placement, const CaseGroup& group, const Prediction& prediction,
                  Harm* harm) {
  harm->slots_read_only = SlotsOfShards(placement, prediction.read_only_shards);
  if (!prediction.unsynced_shards.empty() && harm->slots_unserved == 0) {
    harm->data_loss = std::max(harm->data_loss, DataLoss::kSinceSnapshot);
  }
  AddStoppedSyncShards(placement, prediction, harm);
  harm->lost_bytes = static_cast<uint64_t>(static_cast<double>(HighestLostRate(placement, group)) *
                                           static_cast<double>(harm->lost_writes.us) / 1e6);
}

}  // namespace gossamer::sim::audit
