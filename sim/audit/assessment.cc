#include "sim/audit/assessment.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "sim/audit/loss_harm.h"

namespace gossamer::sim::audit {
namespace {

// Some client libraries refresh their slot map only once a minute.
constexpr Duration kClientRecoveryTime = Seconds(70);

// One event and its runs.
struct EventRuns {
  const Finding* event = nullptr;
  std::optional<size_t> shard;  // none: the event does not apply
  std::optional<TrialId> outage = {};
  std::optional<TrialId> keys = {};  // with real keys and clients
  bool clients_omitted = false;
};

class Assessor {
 public:
  Assessor(const AssessedState& state, const EventPlan& plan, const Placement& today,
           const Options& options, Trials* trials)
      : state_(state),
        cluster_(*state.cluster),
        placement_(cluster_.placement()),
        plan_(plan),
        today_(today),
        options_(options),
        trials_(*trials) {}

  absl::StatusOr<std::vector<AssessedEvent>> Run(Budget client_budget) {
    std::vector<EventRuns> all;
    all.reserve(plan_.events.size());
    for (const Finding& event : plan_.events) all.push_back(Start(event));
    absl::Status status = trials_.Run(state_.when == When::kToday ? "today" : "after the advice");
    if (!status.ok()) return status;
    for (EventRuns& runs : all) StartClients(&runs, &client_budget);
    if (status = trials_.Run("clients"); !status.ok()) return status;
    std::vector<AssessedEvent> results;
    results.reserve(all.size());
    for (const EventRuns& runs : all)
      results.push_back(runs.shard ? ResultOf(runs)
                                   : AssessedEvent{.harm = {}, .scenario = cluster_.Idle()});
    return results;
  }

 private:
  const Prediction& PredictionOf(const Finding& event) const {
    return PredictionAt(event.group, state_.when);
  }

  // ---- The shard that shows an event ----

  size_t LargestShard(const std::vector<size_t>& nodes) const {
    const size_t node = std::ranges::max(nodes, {}, [this](size_t n) {
      return std::pair(placement_.Votes(n),
                       placement_.shards[placement_.nodes[n].shard].data_bytes);
    });
    return placement_.Votes(node) ? placement_.nodes[node].shard : 0;
  }

  // Returns the shard whose replicas become too stale first.
  std::optional<size_t> StrictestShard() const {
    std::map<size_t, double> tolerance_ms;
    for (size_t node = 0; node < placement_.nodes.size(); ++node) {
      const PlacedNode& replica = placement_.nodes[node];
      if (replica.primary || !replica.has_copy() || !replica.electable) continue;
      if (placement_.shards[replica.shard].slots == 0 || placement_.Pinned(replica.shard)) continue;
      const ClusterOptions own = cluster_.OptionsOfNode(node);
      const double factor =
          own.replica_validity_factor == 0 ? 1e9 : static_cast<double>(own.replica_validity_factor);
      double& longest = tolerance_ms[replica.shard];
      longest = std::max(longest, factor * static_cast<double>(own.node_timeout.ms()));
    }
    if (tolerance_ms.empty()) return std::nullopt;
    return std::ranges::min_element(tolerance_ms, {}, [](const auto& one) { return one.second; })
        ->first;
  }

  std::optional<size_t> ShardOf(const Finding& event) const {
    if (event.event == Event::kLossDuringOutage) return StrictestShard();
    if (event.event == Event::kLoss || event.event == Event::kFullRestart)
      return LargestShard(event.group.nodes);
    // A primary that requires full coverage has to survive, to show what it does.
    if (event.event == Event::kShardLoss)
      return cluster_.OptionsOfNode(*placement_.PrimaryOf(0)).require_full_coverage ? 1 : 0;
    return today_.nodes[event.group.nodes.front()].shard;
  }

  // ---- Scenarios ----

  FaultKind FaultOf(Level level) const {
    const bool process = level == Level::kNode && !placement_.hosts.empty();
    return options_.fault.value_or(process ? FaultKind::kKill : FaultKind::kHostLoss);
  }

  Scenario OutageScenario(const Finding& event, size_t shard) const {
    const CaseGroup& group = event.group;
    const size_t primary = *placement_.PrimaryOf(shard);
    const auto excerpt = [&](Scenario s) {
      return cluster_.Excerpt(std::move(s), shard, cluster_.ExcerptShards());
    };
    switch (event.event) {
      case Event::kRestart:
        return excerpt(cluster_.Restart({&primary, 1}, kRestartTime));
      case Event::kFullRestart:
        return excerpt(cluster_.Restart(group.nodes, kFullRestartTime));
      case Event::kShardLoss:
        return excerpt(cluster_.Loss(placement_.shards[shard].nodes, FaultKind::kKill, false));
      case Event::kLossDuringOutage:
        return excerpt(cluster_.LossDuringOutage(primary));
      case Event::kFullSync:
        return cluster_.FullSync(shard);
      case Event::kNone:
      case Event::kLoss:
        break;
    }
    return cluster_.Excerpt(
        cluster_.Loss(group.nodes, FaultOf(group.level), !PredictionOf(event).fatal()), shard,
        placement_.voters);
  }

  // The weakest persistence decides, and a replica's does not help its primary. A single process
  // restarts within its pod, which keeps even an ephemeral volume.
  Persistence PersistenceIn(const Finding& restart, size_t shard) const {
    Persistence weakest = placement_.nodes[*placement_.PrimaryOf(shard)].traits.persistence;
    if (restart.event == Event::kRestart) return weakest;
    for (const size_t node : restart.group.nodes) {
      const NodeTraits& traits = placement_.nodes[node].traits;
      if (placement_.Votes(node))
        weakest =
            std::min(weakest, traits.ephemeral_volume ? Persistence::kNone : traits.persistence);
    }
    return weakest;
  }

  Scenario KeysScenario(const EventRuns& runs) const {
    const Finding& event = *runs.event;
    const bool library = !options_.library.empty();
    Scenario s = OutageScenario(event, *runs.shard);
    Persistence persistence = Persistence::kAppendOnly;
    Duration length = kFullRestartTime * 2 + cluster_.node_timeout();
    if (IsRestart(event.event)) {
      persistence = PersistenceIn(event, *runs.shard);
      // Lost keys show only in a cluster that serves again.
      for (TimelineItem& item : s.timeline) item.pod.address = PodSpec::Address::kSame;
    } else if (runs.outage && library) {
      length = trials_.harm(*runs.outage).outage;
      s.seed = trials_.harm(*runs.outage).seed;
    }
    s = WithClients(std::move(s), library ? options_.library : "none", persistence,
                    length + (library ? kClientRecoveryTime : Duration{}));
    if (!IsRestart(event.event)) s.workload->persistence = WorkloadSpec::Persistence::kAll;
    if (state_.client_option != nullptr) state_.client_option->apply(&s.workload->policy);
    return s;
  }

  Scenario ShownScenario(const EventRuns& runs, const Harm& harm) const {
    const Finding& event = *runs.event;
    if (event.event == Event::kLoss && harm.slots_read_only > 0 && harm.slots_unserved == 0) {
      Scenario s = KeysScenario(runs);
      for (const size_t node :
           placement_.shards[PredictionOf(event).read_only_shards.front()].nodes) {
        int64_t& least = s.workload->min_replicas_to_write;
        least = std::max(least, static_cast<int64_t>(placement_.nodes[node].traits.min_replicas));
      }
      return s;
    }
    if (runs.keys && (harm.data_loss != DataLoss::kNone || harm.clients_stuck()))
      return KeysScenario(runs);
    Scenario s = OutageScenario(event, *runs.shard);
    s.seed = harm.seed;
    return s;
  }

  // ---- Runs ----

  EventRuns Start(const Finding& event) {
    using enum Trials::End;
    EventRuns runs{&event, ShardOf(event)};
    if (!runs.shard) return runs;
    if (event.event == Event::kLoss) {
      const std::string key = LossKey(event.group, state_.when);
      if (!plan_.simulated_losses.contains(key)) return runs;
      const auto [at, added] = loss_trials_.emplace(key, 0);
      const uint64_t seeds = NeedsSeeds(PredictionOf(event)) ? plan_.seeds : 1;
      if (added) at->second = trials_.Add(OutageScenario(event, *runs.shard), seeds, kWhenSettled);
      runs.outage = at->second;
      return runs;
    }
    const bool may_settle = IsRestart(event.event) || event.event == Event::kLossDuringOutage;
    runs.outage =
        trials_.Add(OutageScenario(event, *runs.shard), 1, may_settle ? kWhenSettled : kAtDuration);
    if (IsRestart(event.event)) runs.keys = trials_.Add(KeysScenario(runs), 1, kAtDuration);
    return runs;
  }

  // Clients are simulated where service is interrupted and returns, with the worst seed.
  void StartClients(EventRuns* runs, Budget* budget) {
    if (options_.library.empty() || runs->event->event != Event::kLoss || !runs->outage) return;
    if (trials_.harm(*runs->outage).outage == Duration{}) return;
    if (!client_trials_.contains(*runs->outage)) {
      Scenario s = KeysScenario(*runs);
      if (runs->event->is_single_loss() && runs->event->group.level == Level::kNode) {
        s = cluster_.Excerpt(std::move(s), *runs->shard, cluster_.ExcerptShards());
      }
      runs->clients_omitted = !budget->Take(EstimateCostMs(s, s.duration));
      if (runs->clients_omitted) return;
      client_trials_[*runs->outage] = trials_.Add(std::move(s), 1, Trials::End::kAtDuration);
    }
    runs->keys = client_trials_[*runs->outage];
  }

  // ---- What the runs mean ----

  Harm HarmOfRuns(const EventRuns& runs) const {
    const Finding& event = *runs.event;
    Harm harm =
        runs.outage ? trials_.harm(*runs.outage) : PredictedHarm(cluster_, PredictionOf(event));
    // Simulated nodes can repair before the fault what the real ones have not.
    if (event.event == Event::kLoss && harm.slots_unserved == 0 &&
        !PredictionOf(event).lost_shards.empty())
      harm = PredictedHarm(cluster_, PredictionOf(event));
    // Its clients, if any, are only there because synchronous replication needs a workload.
    if (std::exchange(harm.clients, std::nullopt)) harm.data_loss = DataLoss::kNone;
    harm.final_nodes = {};
    // The other shards have this one's load in the scenario, so their syncs say nothing.
    if (event.event != Event::kFullSync) harm.aborted_syncs = 0;
    if (runs.keys) {
      const Harm& keys = trials_.harm(*runs.keys);
      harm.data_loss = std::max(harm.data_loss, keys.data_loss);
      if (!options_.library.empty()) harm.clients = keys.clients;
    }
    if (event.event == Event::kLoss) {
      AddTraitHarm(placement_, event.group, PredictionOf(event), &harm);
      harm.service_recovers =
          state_.service != nullptr && harm.slots_unserved > 0 &&
          (state_.service->hidden_copies || (PredictionOf(event).lost_shards.empty() &&
                                             PredictionOf(event).unsynced_shards.empty()));
    } else if (cluster_.ExcerptShards() < placement_.voters) {
      ScaleSlots(*runs.shard, &harm);
    }
    for (size_t shard = 0; IsRestart(event.event) && shard < placement_.shards.size(); ++shard) {
      const bool restarts = event.event == Event::kFullRestart || shard == *runs.shard;
      if (restarts && placement_.RestartStopsWrites(shard))
        harm.slots_read_only += placement_.shards[shard].slots;
    }
    return harm;
  }

  // A shard has more slots in an excerpt than in the cluster.
  void ScaleSlots(size_t shard, Harm* harm) const {
    for (uint32_t* slots :
         {&harm->slots_down, &harm->slots_stay_down, &harm->slots_lost, &harm->slots_unserved}) {
      if (*slots > 0 && *slots <= kSlots / cluster_.ExcerptShards() + 1)
        *slots = placement_.shards[shard].slots;
    }
  }

  Risk RiskOfFullRestart(const Harm& harm) const {
    // Charts and operators often introduce replaced pods to each other, which cannot be seen here.
    const bool pods = std::ranges::any_of(placement_.nodes,
                                          [](const PlacedNode& n) { return n.traits.pod_address; });
    if (harm.data_loss == DataLoss::kAll || harm.slots_read_only > 0 ||
        (harm.slots_unserved > 0 && !pods))
      return Risk::kCritical;
    return harm.lasting() ? Risk::kWarning : Risk::kNone;
  }

  Risk RiskOf(const Finding& event, const Harm& harm) const {
    const auto warning_if = [](bool risky) { return risky ? Risk::kWarning : Risk::kNone; };
    // Losing a whole shard, or two things at once, is more than a cluster is built to survive.
    if (event.event == Event::kShardLoss)
      return warning_if(harm.slots_unserved > harm.slots_stay_down);
    if (event.event == Event::kLossDuringOutage) return warning_if(harm.replicas_too_stale);
    if (event.event == Event::kFullRestart) return RiskOfFullRestart(harm);
    if ((event.event == Event::kLoss && !event.is_single_loss()) || harm.service_recovers)
      return warning_if(harm.lasting());
    if (options_.max_outage && harm.outage > *options_.max_outage) return Risk::kCritical;
    const bool only_recent_writes = event.event == Event::kRestart && harm.slots_unserved == 0 &&
                                    harm.slots_read_only == 0 && !harm.clients_stuck() &&
                                    harm.data_loss != DataLoss::kAll;
    return harm.lasting() && !only_recent_writes ? Risk::kCritical : warning_if(harm.lasting());
  }

  AssessedEvent ResultOf(const EventRuns& runs) const {
    AssessedEvent result;
    result.harm = HarmOfRuns(runs);
    result.risk = RiskOf(*runs.event, result.harm);
    if (state_.when == When::kToday) result.scenario = ShownScenario(runs, result.harm);
    result.shard = *runs.shard;
    result.clients_omitted = runs.clients_omitted;
    return result;
  }

  const AssessedState& state_;
  const Variant& cluster_;
  const Placement& placement_;
  const EventPlan& plan_;
  const Placement& today_;
  const Options& options_;
  Trials& trials_;
  std::map<std::string, TrialId> loss_trials_;
  std::map<TrialId, TrialId> client_trials_;  // by the trial without clients
};

}  // namespace

absl::StatusOr<std::vector<AssessedEvent>> Assess(const AssessedState& state, const EventPlan& plan,
                                                  const Placement& today, const Options& options,
                                                  Budget budget, Trials* trials) {
  return Assessor(state, plan, today, options, trials).Run(budget);
}

}  // namespace gossamer::sim::audit
