#include "sim/audit/audit.h"

#include <algorithm>
#include <functional>
#include <string_view>
#include <utility>

#include "sim/audit/assessment.h"
#include "sim/audit/plan_remedies.h"
#include "sim/audit/settings_advice.h"
#include "sim/check/health/observe/node_files.h"

namespace gossamer::sim::audit {
namespace {

// Of the budget for losses, for today and again for after the advice.
constexpr double kClientBudgetShare = 0.25;

bool ShowsSetting(Event event) {
  return event == Event::kShardLoss || event == Event::kLossDuringOutage ||
         event == Event::kFullSync;
}

// Returns true if a primary has the state ok because it still knows owners of unassigned slots.
bool ServesByOutdatedView(const ObservedCluster& cluster) {
  uint64_t assigned = 0;
  for (const ObservedNode& node : cluster.nodes) assigned += node.slots;
  return std::ranges::any_of(cluster.nodes, [&](const ObservedNode& node) {
    const ServerFields& info = node.report.cluster_info;
    return node.slots > 0 && FieldText(info, "cluster_state") == "ok" &&
           FieldNumber(info, "cluster_slots_assigned") > assigned;
  });
}

// Returns the steps that become possible while min-replicas-to-write is 0.
std::vector<Step> StepsBlockedByMinimum(Placement placement) {
  bool has_minimum = false;
  for (PlacedNode& node : placement.nodes)
    has_minimum |= std::exchange(node.traits.min_replicas, 0) > 0;
  return has_minimum ? Rearrange(placement) : std::vector<Step>();
}

class Auditor {
 public:
  Auditor(Audit* audit, Runner runner)
      : audit_(*audit),
        facts_(audit->facts),
        options_(audit->options),
        today_(facts_),
        after_(today_),
        trials_(std::move(runner)) {
    audit_.today = audit_.after = today_.placement();
    audit_.node_timeout = today_.node_timeout();
    if (options_.simulate) budget_ = Budget(audit_.today.nodes.size());
    client_budget_ = budget_.Share(kClientBudgetShare);
    // A service restarts and configures its nodes in its own way.
    if (service() != nullptr)
      options_.skipped.insert({Topic::kRestarts, Topic::kSettings, Topic::kDurability});
  }

  absl::Status Run() {
    absl::Status status = audit_.is_down() ? ExamineOutage() : ExamineRisks();
    audit_.runs = trials_.runs();
    return status;
  }

 private:
  const ManagedService* service() const { return facts_.observed.service; }
  bool MayAdvise() const {
    return options_.advise && service() == nullptr && !facts_.Has(Impact::kBlocksAdvice);
  }

  // The repair of a refusal of writes is worked out like other steps, unless something else blocks.
  bool MaySupplyReplicas() const {
    const auto blocks = [](const Problem& p) { return p.impact >= Impact::kBlocksAdvice; };
    return options_.advise && service() == nullptr &&
           std::ranges::count_if(facts_.problems, blocks) == 1 &&
           std::ranges::count(facts_.problems, "too_few_replicas", &Problem::kind) == 1;
  }

  void Adopt(const Setting& setting) {
    const bool safe = EvaluatePreconditions(facts_.observed, RemedyOf(setting)).violated.empty();
    std::vector<Setting>& list = safe ? audit_.settings : audit_.withheld_settings;
    if (std::ranges::count(list, setting.kind, &Setting::kind) > 0) return;
    list.push_back(setting);
    if (safe) after_.Apply(setting);
  }

  void Advise(const Setting& setting) {
    if (MayAdvise()) Adopt(setting);
  }

  // Levels that the user does not care about ask for no moves.
  Placement Relevant(Placement placement) const {
    if (!options_.Wants(Topic::kHosts)) placement.hosts.clear();
    if (!options_.Wants(Topic::kZones)) placement.zones.clear();
    return placement;
  }

  absl::Status ExamineOutage() {
    if (audit_.today.voters == 0 || service() != nullptr) return absl::OkStatus();
    // Simulated nodes start with one view, in which that primary would refuse requests too.
    if (ServesByOutdatedView(facts_.observed)) return absl::OkStatus();
    const auto unserved = RehearsePromotions(facts_, today_, &budget_, &trials_);
    if (!unserved.ok()) return unserved.status();
    audit_.unserved_after_promotions = *unserved;
    Finding finding;
    finding.event = Event::kNone;
    finding.risk = finding.risk_after = Risk::kCritical;
    finding.scenario = today_.Idle();
    if (!budget_.Take(EstimateCostMs(finding.scenario, finding.scenario.duration)))
      return absl::OkStatus();
    const TrialId id = trials_.Add(finding.scenario, 1, Trials::End::kAtDuration);
    if (absl::Status status = trials_.Run("today"); !status.ok()) return status;
    finding.today = trials_.harm(id);
    if (finding.today.lasting()) audit_.findings.push_back(std::move(finding));
    return absl::OkStatus();
  }

  absl::Status ExamineRisks() {
    for (const auto stage :
         {&Auditor::PlanSteps, &Auditor::ChooseNodeTimeout, &Auditor::AssessToday,
          &Auditor::AssessAfter, &Auditor::CompareModes}) {
      if (absl::Status status = (this->*stage)(); !status.ok()) return status;
    }
    if (options_.advise) ListShortfalls();
    std::erase_if(audit_.findings, [](const Finding& finding) {
      return ShowsSetting(finding.event) &&
             std::max(finding.risk, finding.risk_after) == Risk::kNone;
    });
    std::ranges::stable_sort(audit_.findings, [](const Finding& a, const Finding& b) {
      return a.risk != b.risk ? a.risk > b.risk : IsWorse(a.today, b.today);
    });
    return absl::OkStatus();
  }

  absl::Status PlanSteps() {
    if (!MayAdvise() && !MaySupplyReplicas()) return absl::OkStatus();
    SafeSteps plan = PlanSafely(facts_.observed, Relevant(audit_.today),
                                MayAdvise() ? Rearrange : SupplyReplicas);
    audit_.steps = std::move(plan.steps);
    avoids_nodes_ = plan.avoids_nodes;
    if (audit_.steps.empty()) return absl::OkStatus();
    for (const Setting& setting : PrerequisitesOf(today_, audit_.steps)) Adopt(setting);
    const absl::StatusOr<Rehearsal> rehearsal =
        RehearseSteps(audit_.steps, &after_, &budget_, &trials_);
    if (!rehearsal.ok()) return rehearsal.status();
    audit_.rehearsal = *rehearsal;
    if (*rehearsal == Rehearsal::kFailed) {
      audit_.steps.clear();
      audit_.settings.clear();
      after_ = today_;
    }
    audit_.after = after_.placement();
    return absl::OkStatus();
  }

  absl::Status ChooseNodeTimeout() {
    constexpr std::string_view kDirective = "cluster-node-timeout";
    const bool differs = std::ranges::count(facts_.problems, kDirective, &Problem::directive) > 0;
    Duration advised = differs ? facts_.observed.NodeTimeout({}) : audit_.node_timeout;
    if (options_.tolerate_pause && options_.simulate) {
      absl::StatusOr<TimeoutSearch> search =
          SearchNodeTimeout(today_, *options_.tolerate_pause, &trials_);
      if (!search.ok()) return search.status();
      if (search->lowest) advised = search->advised;
      audit_.timeout_search = *std::move(search);
    }
    if (differs || advised != audit_.node_timeout) {
      Advise({Setting::Kind::kNodeTimeout, static_cast<uint64_t>(advised.ms())});
    }
    return absl::OkStatus();
  }

  absl::Status AssessToday() {
    plan_ = PlanEvents(today_, audit_.after, options_, budget_);
    audit_.seeds = plan_.seeds;
    audit_.omitted = plan_.omitted;
    audit_.findings = plan_.events;
    auto results = Assess({When::kToday, &today_, service()}, plan_, audit_.today, options_,
                          client_budget_, &trials_);
    if (!results.ok()) return results.status();
    for (size_t i = 0; i < results->size(); ++i) {
      AssessedEvent& result = (*results)[i];
      Finding& finding = audit_.findings[i];
      finding.today = result.harm;
      finding.risk = finding.risk_after = result.risk;
      finding.scenario = std::move(result.scenario);
      if (ShowsSetting(finding.event))
        finding.group.cases.front() = {*audit_.today.PrimaryOf(result.shard)};
      if (result.clients_omitted) ++audit_.omitted.findings_without_clients;
      if (result.harm.clients_stuck()) audit_.client_option = &ClientOptionOf(options_.library);
    }
    for (const Setting& setting : SettingsFor(today_, after_, audit_.findings)) Advise(setting);
    return absl::OkStatus();
  }

  absl::Status AssessAfter() {
    if (!audit_.has_advice()) return absl::OkStatus();
    const auto results = Assess({When::kAfter, &after_, service(), audit_.client_option}, plan_,
                                audit_.today, options_, client_budget_, &trials_);
    if (!results.ok()) return results.status();
    for (size_t i = 0; i < results->size(); ++i) {
      const AssessedEvent& result = (*results)[i];
      Finding& finding = audit_.findings[i];
      finding.after = result.harm;
      finding.risk_after = result.risk;
      finding.change = ChangeOf(finding.today, result.harm);
      if (finding.risk_after == Risk::kNone && finding.risk != Risk::kNone)
        finding.change = result.harm.lasting() ? Change::kBetter : Change::kFixed;
      if (result.clients_omitted && finding.today.clients)
        ++audit_.omitted.findings_without_clients;
    }
    return absl::OkStatus();
  }

  absl::Status CompareModes() {
    if (!options_.Wants(Topic::kDurability) || !options_.simulate || facts_.Has(Impact::kPinsNodes))
      return absl::OkStatus();
    const auto comparison = CompareReplication(today_, &trials_);
    if (comparison.ok()) audit_.replication = *comparison;
    return comparison.status();
  }

  // Where moves are only postponed, it asks for no node that they would make unnecessary.
  void ListShortfalls() {
    Placement best = Relevant(audit_.after);
    const bool pinned = facts_.Has(Impact::kPinsNodes) || audit_.rehearsal == Rehearsal::kFailed;
    const bool mixed = std::ranges::count(facts_.problems, "versions_differ", &Problem::kind) > 0;
    if (service() == nullptr && (pinned || mixed || avoids_nodes_)) {
      for (PlacedNode& node : best.nodes) {
        node.traits.version = {};
        if (!pinned) continue;
        node.traits.may_change_role = node.traits.can_log_in = node.traits.permits_sync = true;
        node.traits.link = LinkState::kUp;
      }
      const std::vector<Step> postponed = Rearrange(best);
      if (MayAdvise()) audit_.step_obstacles = FirstViolations(facts_.observed, best, postponed);
      for (const Step& step : postponed) Apply(step, &best);
    }
    if (MayAdvise() && facts_.sync_directives.empty()) {
      const std::vector<Step> blocked = StepsBlockedByMinimum(best);
      audit_.minimum_blocks_steps = !blocked.empty();
      for (const Step& step : blocked) Apply(step, &best);
    }
    audit_.shortfalls = ShortfallsOf(best);
    if (service() == nullptr) return;
    std::erase_if(audit_.shortfalls, [this](const Shortfall& shortfall) {
      return shortfall.shards.empty() || service()->hidden_copies;
    });
  }

  Audit& audit_;
  const ClusterFacts& facts_;
  Options options_;
  const Variant today_;
  Variant after_;
  Trials trials_;
  Budget budget_;
  Budget client_budget_;
  EventPlan plan_;
  bool avoids_nodes_ = false;
};

}  // namespace

bool Audit::AdviceEnds(const Problem& problem) const {
  if (problem.kind == "no_candidate" && !steps.empty()) {
    return std::ranges::none_of(after.nodes, [this](const PlacedNode& node) {
      return !node.primary && node.has_copy() && after.Exposed(node.shard, Level::kNode);
    });
  }
  if (problem.kind == "too_few_replicas" && !steps.empty()) {
    // The primary's own count can show a lack that the placement does not.
    return std::ranges::all_of(today.nodes, [&](const PlacedNode& node) {
      return !std::ranges::binary_search(problem.nodes, node.line) ||
             (today.RefusesWrites(node.shard) && !after.RefusesWrites(node.shard));
    });
  }
  return std::ranges::any_of(settings,
                             [&](const Setting& s) { return s.directive() == problem.directive; });
}

Risk Audit::risk() const {
  return std::max(findings.empty() ? Risk::kNone : findings.front().risk,
                  facts.problems.empty() ? Risk::kNone : facts.problems.front().risk);
}

Risk Audit::risk_after() const {
  Risk worst = Risk::kNone;
  for (const Finding& finding : findings) worst = std::max(worst, finding.risk_after);
  // The next audit warns of settings that a restart would undo.
  if (!settings.empty() && !facts.observed.UpWhere(std::not_fn(KeepsRewrite)).empty())
    worst = std::max(worst, Risk::kWarning);
  for (const Problem& problem : facts.problems) {
    // Saving a copy leaves the decision to the operator.
    const bool repaired = !problem.runbook.commands.empty() &&
                          problem.runbook.open.conditions.empty() &&
                          problem.remedy.kind != Remedy::Kind::kSaveCopy;
    if (!repaired && !AdviceEnds(problem)) worst = std::max(worst, problem.risk);
  }
  return worst;
}

absl::StatusOr<Audit> RunAudit(ClusterFacts facts, const Options& options, Runner runner) {
  Audit audit;
  audit.facts = std::move(facts);
  audit.options = options;
  if (audit.facts.scenario.layout == nullptr) return audit;
  if (absl::Status status = Auditor(&audit, std::move(runner)).Run(); !status.ok()) return status;
  return audit;
}

}  // namespace gossamer::sim::audit
