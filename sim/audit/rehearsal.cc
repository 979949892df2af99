#include "sim/audit/rehearsal.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

namespace gossamer::sim::audit {
namespace {

// Returns the replicas that have migrated by themselves, or nothing if a node has not reached its
// planned role or has lost its sync.
std::optional<std::vector<Step>> Deviations(std::span<const Step> steps, const Placement& planned,
                                            const std::vector<FinalNodeState>& reached) {
  std::set<size_t> commanded;
  for (const Step& step : steps) {
    for (const Move& move : step) commanded.insert(move.node);
  }
  std::vector<Step> migrations;
  for (size_t index = 0; index < planned.nodes.size(); ++index) {
    const PlacedNode& node = planned.nodes[index];
    const uint32_t slots = planned.shards[node.shard].slots;
    if (!node.has_copy() || slots == 0) continue;
    if (node.primary ? reached[index].slots != slots : !reached[index].link_up) return std::nullopt;
    if (node.primary) continue;
    const size_t primary = reached[index].primary.value;
    if (planned.PrimaryOf(node.shard) == primary) continue;
    if (commanded.contains(index) || primary >= planned.nodes.size() || !planned.Votes(primary))
      return std::nullopt;
    migrations.push_back({{index, node.shard, planned.nodes[primary].shard, primary}});
  }
  return migrations;
}

size_t BusiestTarget(std::span<const Step> steps, const Placement& placement) {
  std::vector<size_t> shards;
  for (const Step& step : steps) {
    for (const Move& move : step) shards.push_back(move.to_shard);
  }
  return std::ranges::max(shards, {},
                          [&](size_t shard) { return SyncBufferBytes(placement.shards[shard]); });
}

}  // namespace

absl::StatusOr<Rehearsal> RehearseSteps(std::span<const Step> steps, Variant* cluster,
                                        Budget* budget, Trials* trials) {
  Scenario scenario = cluster->Rehearsal(steps);
  if (!budget->Take(EstimateCostMs(scenario, scenario.duration))) {
    cluster->Apply(steps);
    return Rehearsal::kNotRun;
  }
  Variant planned = *cluster;
  planned.Apply(steps);
  // The operator waits for each sync, so its length matters only to its own shard.
  const TrialId commands = trials->Add(std::move(scenario), 1, Trials::End::kAtDuration);
  const TrialId sync = trials->Add(planned.FullSync(BusiestTarget(steps, planned.placement())), 1,
                                   Trials::End::kAtDuration);
  if (absl::Status status = trials->Run("commands"); !status.ok()) return status;
  const Harm& harm = trials->harm(commands);
  const auto migrations = Deviations(steps, planned.placement(), harm.final_nodes);
  if (!migrations || harm.refused_commands > 0 || harm.lasting() ||
      trials->harm(sync).aborted_syncs > 0) {
    return Rehearsal::kFailed;
  }
  planned.Apply(*migrations);
  *cluster = std::move(planned);
  return Rehearsal::kFinished;
}

bool PromotesReplicas(const Problem& problem) {
  // The simulation needs a failed primary that the cluster still lists.
  return problem.last_resort && (problem.kind == "primary_down" || problem.kind == "no_majority") &&
         !problem.last_resort->runbook.withheld();
}

absl::StatusOr<std::optional<uint32_t>> RehearsePromotions(const ClusterFacts& facts,
                                                           const Variant& today, Budget* budget,
                                                           Trials* trials) {
  std::set<size_t> lines;
  for (const Problem& problem : facts.problems) {
    if (!PromotesReplicas(problem)) continue;
    lines.insert_range(NodesOfTargets(problem.last_resort->remedy));
  }
  std::vector<size_t> replicas;
  for (size_t node = 0; node < today.placement().nodes.size(); ++node) {
    if (lines.contains(today.placement().nodes[node].line)) replicas.push_back(node);
  }
  Scenario scenario = today.Promotions(replicas, !HasMajority(facts.observed));
  if (replicas.empty() || !budget->Take(EstimateCostMs(scenario, scenario.duration)))
    return std::nullopt;
  const TrialId id = trials->Add(std::move(scenario), 1, Trials::End::kAtDuration);
  if (absl::Status status = trials->Run("commands"); !status.ok()) return status;
  return trials->harm(id).slots_unserved;
}

}  // namespace gossamer::sim::audit
