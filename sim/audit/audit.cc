#include "sim/audit/audit.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <map>
#include <numeric>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/types/node_options.h"

namespace gossamer::sim::audit {
namespace {

using End = Trials::End;
using Persistence = WorkloadSpec::Persistence;

constexpr uint64_t kMostSeeds = 10;
// A run that ends once the cluster has settled goes on for about so many node timeouts.
constexpr int64_t kSettledAfterTimeouts = 3;
// Some client libraries refresh their slot map only once a minute.
constexpr Duration kClientRecoveryTime = Seconds(70);
constexpr Duration kLongestFullSync = Seconds(1800);

// The processor time for the losses, today and after the advice: 6 s at 30 nodes, 120 s from 300.
double BudgetMs(size_t nodes) {
  return 6'000 * std::pow(std::clamp(static_cast<double>(nodes), 30.0, 300.0) / 30, 1.3);
}

// A finding whose runs are under way. Index 0 is today, 1 after the advice.
struct Pending {
  Finding finding;
  std::optional<TrialId> outage[2];
  std::optional<TrialId> keys[2];  // with real keys and clients
};

class Auditor {
 public:
  Auditor(ClusterFacts facts, const Options& options, Runner runner)
      : variants_{Variant(facts), Variant(facts)}, trials_(std::move(runner)) {
    audit_.facts = std::move(facts);
    audit_.options = options;
    audit_.today = today().placement();
    audit_.node_timeout = today().node_timeout();
  }

  absl::StatusOr<Audit> Run() && {
    if (audit_.today.live_voters == 0) {
      return absl::InvalidArgumentError(audit_.facts.source +
                                        ": no running primary has slots, so nothing can be lost");
    }
    for (const auto stage : {&Auditor::PlanSteps, &Auditor::ChooseNodeTimeout, &Auditor::RunToday,
                             &Auditor::RunAfter, &Auditor::RunClients, &Auditor::RunDurability}) {
      if (absl::Status status = (this->*stage)(); !status.ok()) return status;
    }
    Conclude();
    return std::move(audit_);
  }

 private:
  const Variant& today() const { return variants_[0]; }
  Variant& after() { return variants_[1]; }
  const Options& options() const { return audit_.options; }
  bool Wants(Topic topic) const { return !options().skipped.contains(topic); }
  static Topic TopicOf(Level level) { return static_cast<Topic>(level); }

  void Advise(const Setting& setting) {
    if (std::ranges::count(audit_.settings, setting.kind, &Setting::kind) > 0) return;
    audit_.settings.push_back(setting);
    after().Apply(setting);
  }

  // ---- Stages ----

  absl::Status PlanSteps() {
    // Levels that the user does not care about ask for no moves.
    Placement relevant = audit_.today;
    if (!Wants(Topic::kHosts)) relevant.hosts.clear();
    if (!Wants(Topic::kZones)) relevant.zones.clear();
    audit_.steps = Rearrange(relevant);
    if (!audit_.steps.empty()) {
      const TrialId id = trials_.Add(today().Rehearsal(audit_.steps), 1, End::kAtDuration);
      if (absl::Status status = trials_.Run("commands"); !status.ok()) return status;
      const Harm& harm = trials_.harm(id);
      const auto failovers = std::ranges::count_if(
          audit_.steps, [](const Step& step) { return step.front().is_failover(); });
      audit_.rehearsal_failed =
          harm.refused_commands > 0 || harm.promotions != static_cast<uint64_t>(failovers);
      if (audit_.rehearsal_failed) audit_.steps.clear();
    }
    for (const Step& step : audit_.steps) {
      after().Apply(step);
      Apply(step, &relevant);
    }
    audit_.after = after().placement();
    if (!audit_.rehearsal_failed) audit_.shortfalls = ShortfallsOf(relevant);
    // A committee of three nodes takes the place of the voters.
    if (!audit_.facts.sync_directives.empty() && relevant.nodes.size() >= 3) {
      std::erase_if(audit_.shortfalls,
                    [](const Shortfall& one) { return one.kind == Shortfall::Kind::kShards; });
    }
    return absl::OkStatus();
  }

  absl::Status ChooseNodeTimeout() {
    if (!options().tolerate_pause) return absl::OkStatus();
    absl::StatusOr<TimeoutSearch> search =
        SearchNodeTimeout(today(), *options().tolerate_pause, &trials_);
    if (!search.ok()) return search.status();
    if (search->lowest && search->advised != audit_.node_timeout) {
      Advise({Setting::Kind::kNodeTimeout, static_cast<uint64_t>(search->advised.us / 1000)});
    }
    audit_.timeout_search = *std::move(search);
    return absl::OkStatus();
  }

  absl::Status RunToday() {
    ListLosses();
    if (IsDamaged()) List(Event::kNone, {});
    if (Wants(Topic::kRestarts)) ListRestarts();
    if (Wants(Topic::kSettings)) ListSettings();
    for (Pending& pending : pending_) Start(0, &pending);
    // A lower node timeout makes replicas stale sooner.
    std::optional<TrialId> stale_after;
    for (const Pending& pending : pending_) {
      if (pending.finding.event != Event::kLossDuringOutage || audit_.settings.empty()) continue;
      stale_after = trials_.Add(ScenarioOf(pending.finding, 1), 1, End::kAtDuration);
    }
    if (absl::Status status = trials_.Run("today"); !status.ok()) return status;
    for (Pending& pending : pending_) pending.finding.today = HarmAt(0, pending);
    std::erase_if(pending_, [](const Pending& pending) { return !IsFinding(pending.finding); });
    for (const Pending& pending : pending_) AdviseOn(pending.finding);
    if (stale_after && trials_.harm(*stale_after).replicas_too_stale) {
      Advise({Setting::Kind::kValidityFactor});
    }
    return absl::OkStatus();
  }

  absl::Status RunAfter() {
    if (!audit_.has_advice()) return absl::OkStatus();
    for (Pending& pending : pending_) Start(1, &pending);
    return trials_.Run("after the advice");
  }

  // Clients are simulated where service is interrupted and returns, with the worst seed.
  absl::Status RunClients() {
    if (options().library.empty()) return absl::OkStatus();
    std::ranges::stable_sort(pending_, [](const Pending& a, const Pending& b) {
      return IsWorse(a.finding.today, b.finding.today);
    });
    std::map<TrialId, TrialId> started;
    double left_ms = BudgetMs(audit_.today.nodes.size()) / 2;
    for (Pending& pending : pending_) {
      if (pending.finding.event != Event::kLoss) continue;
      const bool affordable = left_ms > 0;
      for (size_t when = 0; when < 2 && pending.outage[when]; ++when) {
        const Harm& harm = trials_.harm(*pending.outage[when]);
        if (harm.outage == Duration{}) continue;
        if (!started.contains(*pending.outage[when]) && !affordable) {
          ++audit_.findings_without_clients;
          break;
        }
        const auto [at, added] = started.emplace(*pending.outage[when], 0);
        if (added) {
          Scenario scenario = WithClients(ScenarioOf(pending.finding, when), options().library,
                                          Persistence::kAll, harm.outage + kClientRecoveryTime);
          scenario.seed = harm.seed;
          left_ms -= EstimateCostMs(scenario, scenario.duration);
          at->second = trials_.Add(std::move(scenario), 1, End::kAtDuration);
        }
        pending.keys[when] = at->second;
      }
    }
    return trials_.Run("clients");
  }

  absl::Status RunDurability() {
    if (!Wants(Topic::kDurability) || IsDamaged()) return absl::OkStatus();
    const auto comparison = CompareReplication(today(), &trials_);
    if (comparison.ok()) audit_.replication = *comparison;
    return comparison.status();
  }

  void Conclude() {
    for (Pending& pending : pending_) {
      Finding& finding = pending.finding;
      finding.today = HarmAt(0, pending);
      finding.risk = finding.risk_after = RiskOf(finding, finding.today);
      if (pending.outage[1]) {
        finding.risk_after = RiskOf(finding, finding.after.emplace(HarmAt(1, pending)));
        const bool fixed = finding.risk_after == Risk::kNone && finding.risk != Risk::kNone;
        finding.change = fixed ? Change::kFixed : ChangeOf(finding.today, *finding.after);
      }
      const bool needs_keys = finding.today.data_loss != DataLoss::kNone;
      finding.scenario = needs_keys ? KeysScenarioOf(finding, 0) : ScenarioOf(finding, 0);
      if (!needs_keys) finding.scenario.seed = finding.today.seed;
      audit_.findings.push_back(std::move(finding));
    }
    std::ranges::stable_sort(audit_.findings, [](const Finding& a, const Finding& b) {
      if ((a.event == Event::kNone) != (b.event == Event::kNone)) return a.event == Event::kNone;
      return a.risk != b.risk ? a.risk > b.risk : IsWorse(a.today, b.today);
    });
    audit_.runs = trials_.runs();
  }

  // ---- What is simulated ----

  void List(Event event, CaseGroup group) {
    Finding& finding = pending_.emplace_back().finding;
    finding.event = event;
    finding.group = std::move(group);
  }

  bool IsDamaged() const {
    return audit_.today.live_voters < audit_.today.voters ||
           OwnedSlots(*today().cluster().layout).count() < kSlots;
  }

  // Chooses the number of seeds. If one seed of each loss is too much, it keeps the worst losses.
  void ListLosses() {
    std::vector<CaseGroup> groups;
    std::set<std::pair<size_t, Level>> kinds;
    for (size_t depth = 1; depth <= options().depth; ++depth) {
      for (const Level level : {Level::kZone, Level::kHost, Level::kNode}) {
        if (!Wants(TopicOf(level))) continue;
        std::ranges::move(GroupLosses(audit_.today, audit_.after, level, depth),
                          std::back_inserter(groups));
        audit_.pairs_sampled |= depth == 2 && SamplesPairs(audit_.today, level);
      }
    }
    std::ranges::stable_sort(groups, std::greater{}, [](const CaseGroup& group) {
      return std::tuple(group.cases.front().size() == 1, !group.today.recovers(),
                        group.today.slots);
    });
    const double budget_ms = BudgetMs(audit_.today.nodes.size());
    const double run_ms = EstimateCostMs(
        today().cluster(), today().SettleTime() + audit_.node_timeout * kSettledAfterTimeouts);
    double once_ms = 0;      // what does not recover is run once, to its end
    double per_seed_ms = 0;  // the rest
    std::set<std::string> keys;
    for (CaseGroup& group : groups) {
      const bool first = kinds.emplace(group.cases.front().size(), group.level).second;
      const bool known = keys.contains(KeyOf(group, 0)) && keys.contains(KeyOf(group, 1));
      if (!first && !known && once_ms + per_seed_ms > budget_ms) {
        audit_.cases_not_simulated += group.cases.size();
        continue;
      }
      for (size_t when = 0; when < 2; ++when) {
        if (!keys.insert(KeyOf(group, when)).second) continue;
        NeedsSeeds(PredictionAt(group, when)) ? per_seed_ms += run_ms : once_ms += 2 * run_ms;
      }
      List(Event::kLoss, std::move(group));
    }
    const double affordable = (budget_ms - once_ms) / std::max(per_seed_ms, run_ms);
    audit_.seeds = options().seeds != 0
                       ? options().seeds
                       : static_cast<uint64_t>(std::clamp<double>(affordable, 1, kMostSeeds));
  }

  void ListRestarts() {
    // Shards of many different sizes would make as many groups, which differ in nothing else.
    constexpr size_t kMostGroupsPerPersistence = 3;
    std::map<Persistence, size_t> listed;
    for (CaseGroup& group : GroupPrimaries(today(), audit_.after)) {
      if (++listed[today().PersistenceOf(group.nodes.front())] <= kMostGroupsPerPersistence) {
        List(Event::kRestart, std::move(group));
      } else {
        audit_.cases_not_simulated += group.cases.size();
      }
    }
    CaseGroup all;
    all.nodes.resize(audit_.today.nodes.size());
    std::iota(all.nodes.begin(), all.nodes.end(), 0);
    List(Event::kFullRestart, std::move(all));
  }

  // Each setting is shown on the first shard that has it.
  void ListSettings() {
    const Placement& placement = audit_.today;
    std::set<Event> listed;
    const auto list = [&](Event event, size_t node) {
      if (listed.insert(event).second) List(event, {Level::kNode, {{node}}, {node}, {}, {}});
    };
    const bool written = audit_.facts.scenario.replication.write_bytes_per_s > 0;
    const bool syncs = written && today().cluster().data;
    audit_.full_sync_too_long = syncs && today().FullSyncTime() > kLongestFullSync;
    audit_.outage_settings_skipped = placement.SpareVoters() == 0 || IsDamaged();
    for (size_t node = 0; node < placement.nodes.size(); ++node) {
      const PlacedNode& placed = placement.nodes[node];
      const std::optional<size_t> primary = placement.PrimaryOf(placed.shard);
      if (!placed.up || !primary || !placement.Votes(*primary)) continue;
      if (!placed.primary && syncs && !audit_.full_sync_too_long) list(Event::kFullSync, *primary);
      if (audit_.outage_settings_skipped) continue;
      const ClusterOptions config = OptionsOf(ConfigOf(today().cluster(), node));
      if (config.require_full_coverage) list(Event::kShardLoss, *primary);
      if (!placed.primary && placed.electable && config.replica_validity_factor != 0) {
        list(Event::kLossDuringOutage, *primary);
      }
    }
  }

  static const Prediction& PredictionAt(const CaseGroup& group, size_t when) {
    return when == 0 ? group.today : group.after;
  }
  static bool NeedsSeeds(const Prediction& prediction) {
    return prediction.recovers() && prediction.slots > 0;
  }
  // Losses with one key are simulated once.
  static std::string KeyOf(const CaseGroup& group, size_t when) {
    return absl::StrCat(when, " ", static_cast<int>(group.level), " ", group.cases.front().size(),
                        " ", PredictionAt(group, when).signature);
  }

  FaultKind FaultOf(Level level) const {
    const bool process = level == Level::kNode && !audit_.today.hosts.empty();
    return options().fault.value_or(process ? FaultKind::kKill : FaultKind::kHostLoss);
  }

  Scenario ScenarioOf(const Finding& finding, size_t when) const {
    const Variant& variant = variants_[when];
    const CaseGroup& group = finding.group;
    if (finding.event == Event::kNone) return variant.Idle();
    if (finding.event == Event::kFullRestart) return variant.Restart(group.nodes, kFullRestartTime);
    if (finding.event == Event::kLoss) {
      const bool settles = PredictionAt(group, when).recovers() && !IsDamaged();
      return variant.Loss(group.nodes, FaultOf(group.level), settles);
    }
    // The other events are about a shard, whichever nodes it has then.
    const Placement& placement = variant.placement();
    const size_t shard = audit_.today.nodes[group.nodes.front()].shard;
    const size_t primary = *placement.PrimaryOf(shard);
    const std::vector<size_t>& members = placement.shards[shard].nodes;
    if (finding.event == Event::kRestart) return variant.Restart({&primary, 1}, kRestartTime);
    if (finding.event == Event::kLossDuringOutage) return variant.LossDuringOutage(primary);
    if (finding.event == Event::kShardLoss) return variant.Loss(members, FaultKind::kKill, false);
    return variant.FullSync(*std::ranges::find_if(
        members, [&](size_t node) { return node != primary && placement.nodes[node].up; }));
  }

  // A restart with real keys shows what the nodes' persistence keeps.
  Scenario KeysScenarioOf(const Finding& finding, size_t when) const {
    const Variant& variant = variants_[when];
    Persistence persistence = Persistence::kAofEverySecond;
    // The weakest persistence decides, and a replica's does not help its primary.
    for (const size_t node : finding.group.nodes) {
      const Persistence own = variant.PersistenceOf(node);
      if (!audit_.today.Votes(node) || own == Persistence::kAofEverySecond) continue;
      if (persistence != Persistence::kNone) persistence = own;
    }
    const bool library = !options().library.empty();
    return WithClients(ScenarioOf(finding, when), library ? options().library : "none", persistence,
                       kFullRestartTime * 2 + variant.node_timeout() +
                           (library ? kClientRecoveryTime : Duration{}));
  }

  void Start(size_t when, Pending* pending) {
    const Finding& finding = pending->finding;
    if (finding.event == Event::kLoss) {
      const auto [at, added] = loss_trials_.emplace(KeyOf(finding.group, when), 0);
      if (added) {
        const uint64_t seeds = NeedsSeeds(PredictionAt(finding.group, when)) ? audit_.seeds : 1;
        at->second = trials_.Add(ScenarioOf(finding, when), seeds, End::kWhenSettled);
      }
      pending->outage[when] = at->second;
      return;
    }
    const bool restart = finding.event == Event::kRestart || finding.event == Event::kFullRestart;
    const bool may_settle = restart || finding.event == Event::kLossDuringOutage;
    pending->outage[when] = trials_.Add(ScenarioOf(finding, when), 1,
                                        may_settle ? End::kWhenSettled : End::kAtDuration);
    if (restart) {
      pending->keys[when] = trials_.Add(KeysScenarioOf(finding, when), 1, End::kAtDuration);
    }
  }

  // ---- What the runs mean ----

  Harm HarmAt(size_t when, const Pending& pending) const {
    Harm harm = trials_.harm(*pending.outage[when]);
    // Its clients, if any, are only there because synchronous replication needs a workload.
    harm.clients.reset();
    harm.data_loss = DataLoss::kNone;
    if (!pending.keys[when]) return harm;
    const Harm& keys = trials_.harm(*pending.keys[when]);
    harm.data_loss = keys.data_loss;
    if (!options().library.empty()) harm.clients = keys.clients;
    return harm;
  }

  static bool IsFinding(const Finding& finding) {
    const Harm& harm = finding.today;
    if (finding.event == Event::kShardLoss) return harm.slots_unserved > harm.slots_stay_down;
    if (finding.event == Event::kLossDuringOutage) return harm.replicas_too_stale;
    return harm.lasting() || (finding.event != Event::kNone && finding.event != Event::kFullSync);
  }

  void AdviseOn(const Finding& finding) {
    if (finding.today.data_loss != DataLoss::kNone) Advise({Setting::Kind::kAppendOnly});
    if (finding.event == Event::kShardLoss) Advise({Setting::Kind::kFullCoverage});
    if (finding.event == Event::kLossDuringOutage) Advise({Setting::Kind::kValidityFactor});
    if (finding.event == Event::kFullSync) {
      const auto seconds = static_cast<uint64_t>(today().FullSyncTime().us / 1'000'000);
      const uint64_t bytes = today().cluster().replication.write_bytes_per_s * seconds;
      Advise({Setting::Kind::kReplicaBuffer,
              std::max({std::bit_ceil(bytes), today().cluster().data->hard_limit_bytes,
                        uint64_t{1} << 20})});
    }
  }

  Risk RiskOf(const Finding& finding, const Harm& harm) const {
    // Losing a whole shard, or two things at once, is more than a cluster is built to survive.
    if (finding.event == Event::kShardLoss) {
      return harm.slots_unserved > harm.slots_stay_down ? Risk::kWarning : Risk::kNone;
    }
    const bool pair = finding.event == Event::kLoss && finding.group.cases.front().size() > 1;
    if (pair || finding.event == Event::kLossDuringOutage) {
      return harm.lasting() ? Risk::kWarning : Risk::kNone;
    }
    const bool too_long = options().max_outage && harm.outage > *options().max_outage &&
                          finding.event != Event::kFullRestart;
    if (too_long || harm.slots_unserved > 0 || harm.aborted_syncs > 0) return Risk::kCritical;
    if (harm.data_loss == DataLoss::kAll) return Risk::kCritical;
    return harm.lasting() ? Risk::kWarning : Risk::kNone;
  }

  Audit audit_;
  Variant variants_[2];
  Trials trials_;
  std::vector<Pending> pending_;
  std::map<std::string, TrialId> loss_trials_;
};

}  // namespace

absl::StatusOr<Audit> RunAudit(ClusterFacts facts, const Options& options, Runner runner) {
  return Auditor(std::move(facts), options, std::move(runner)).Run();
}

}  // namespace gossamer::sim::audit
