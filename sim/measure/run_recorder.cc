#include "sim/measure/run_recorder.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/cluster/cluster_node.h"
#include "sim/check/app/judge_application.h"
#include "sim/check/data/loss_rules.h"
#include "sim/check/evidence/program_report.h"
#include "sim/check/protocol/liveness/progress.h"
#include "sim/measure/outcome_text.h"
#include "sim/measure/phase_facts.h"
#include "sim/measure/settled.h"
#include "sim/model/common/guest_programs.h"
#include "sim/model/start/broken_links.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

Duration SinceStart(Instant at) { return at - Instant{}; }

// Puts names into the texts: checkers, the timeline and the model know nodes by their indexes.
void NameNodes(RunReport* report) {
  const NodeNames& names = report->names = NodeNames(report->scenario);
  if (names.empty()) return;
  for (TimelineStep& step : report->steps) {
    step.text = names.Named(step.text);
    for (std::string& refusal : step.refusals) refusal = names.Named(refusal);
  }
  for (IncidentTimes& incident : report->incidents) incident.text = names.Named(incident.text);
  report->unserved_cause = names.Named(report->unserved_cause);
  for (ExpectationResult& result : report->expectations) result.reason = names.Named(result.reason);
  for (Violation& violation : report->violations) violation.text = names.Named(violation.text);
}

// Views keep differing while slots move or nodes join. If they began to differ during such an
// operation, the time to converge counts from its end.
void AllowForScaling(const std::vector<TimelineStep>& steps, RunFacts* facts) {
  std::vector<StateChange>& changes = facts->states["converged"].changes;
  if (changes.empty() || changes.back().holds) return;
  StateChange& last = changes.back();
  for (const TimelineStep& step : steps) {
    if (!step.progress) continue;
    const Duration from = SinceStart(step.at);
    const Duration until = step.progress->took ? from + *step.progress->took : facts->ended_at;
    const Duration since = last.open_since.value_or(last.at);
    if (from <= since && since <= until) last.open_since = until;
  }
}

std::vector<InvariantVerdict> ListedVerdicts(const Verdicts& verdicts, const Scenario& scenario) {
  std::vector<InvariantVerdict> listed;
  for (const InvariantVerdict& verdict : verdicts) {
    const InvariantInfo& info = InfoOf(verdict.invariant);
    // Most runs are too short for the liveness checkers, and nobody misses them there.
    const bool idle =
        verdict.judged == 0 && verdict.exemptions.empty() && !ExpectsByName(scenario, info.id);
    if (info.kind == InvariantKind::kQuality) continue;
    if (idle && (info.kind == InvariantKind::kLiveness || !info.on_model())) continue;
    listed.push_back(verdict);
  }
  return listed;
}

// The phases and costs of a cluster's failure detection mean nothing for a group.
void AddGroup(RunReport* report) {
  const std::shared_ptr<const ProgramReport>& programs = report->result.programs;
  report->group = {programs, &*programs->group};
  report->unserved_cause = report->group->cause;
  report->incidents.clear();
  report->refusals.clear();
  report->elections = {};
  report->views = {};
  std::erase_if(report->invariants,
                [](const auto& one) { return !InfoOf(one.invariant).on_groups(); });
}

// An expectation fails at an early end only if the rest of the run could not have changed that.
void ReopenEarlyFailures(const Scenario& whole, RunFacts facts,
                         std::vector<ExpectationResult>* results) {
  facts.complete = false;
  const std::vector<ExpectationResult> so_far = Evaluate(whole, facts);
  for (size_t i = 0; i < so_far.size(); ++i) {
    ExpectationResult& result = (*results)[i];
    if (result.verdict != Verdict::kFail || so_far[i].verdict == Verdict::kFail) continue;
    result.verdict = Verdict::kInconclusive;
    result.reason += "; the run ended early, at " + FormatDuration(facts.ended_at);
  }
}

}  // namespace

class RunRecorder::Frame : public Observer {
 public:
  void OnStart(const World& world) override {
    world_ = &world;
    probe_ = ProbeOf(world);
    node_timeout = probe_->node_timeout();
    gone_at.assign(world.node_count(), Instant{kLongAgo});
    std::vector<NodeInfo> nodes;
    nodes.reserve(world.node_count());
    for (uint32_t i = 0; i < world.node_count(); ++i) nodes.push_back(world.info(NodeIndex{i}));
    links_down_for_ = LinksDownFor(world.scenario(), world.options().seed, nodes);
  }
  bool WatchesLinks() const override { return false; }
  void OnIncident(Instant at, const Incident& incident) override {
    if (!first_incident) first_incident = at;
    disturbances.push_back(at);
    const TimelineItem& item = *incident.item;
    steps.push_back({at, std::string(WordOf(item)), item.text, incident.victims, {}});
    incidents_.push_back(&incident);
  }
  void OnIncidentEnd(Instant at, const Incident&) override { disturbances.push_back(at); }
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override {
    process_changes.push_back(at);
    if (change == ProcessChange::kKilled || change == ProcessChange::kHostLost)
      gone_at[node.value] = at;
  }
  // A manual failover counts as failed until its replica is promoted. The primary reports its start
  // too, and names the replica as `other`.
  void OnEvent(Instant at, NodeIndex node, const Event& event) override {
    const auto pending = [&](const FailedFailover& f) { return f.replica == node && !f.timed_out; };
    if (event.type == EventType::kPromoted) {
      std::erase_if(failed_failovers, pending);
    } else if (event.type == EventType::kManualFailoverTimedOut) {
      for (FailedFailover& failover : failed_failovers) failover.timed_out |= pending(failover);
    } else if (event.type == EventType::kManualFailoverStarted && !event.other.valid() &&
               probe_->peers(node) != nullptr && !probe_->epochs(node).is_primary &&
               std::ranges::none_of(failed_failovers, pending)) {
      failed_failovers.push_back({at, node});
    }
  }
  void OnWritesLost(Instant at, const LostWrites& lost) override {
    // For clients, what a successor has discarded and what it never received are one loss.
    if (std::exchange(last_loss_at, at) == at) {
      LostWrites& last = lost_writes.back();
      if (last.from == lost.successor && last.successor == lost.successor) {
        last = {lost.from, lost.successor, last.bytes + lost.bytes, last.writes + lost.writes, at};
        return;
      }
    }
    lost_writes.emplace_back(lost).at = at;
  }
  void OnEnd(Instant) override {
    // Restarts at a fault's end and rolling restarts are refused long after the incident.
    for (size_t i = 0; i < steps.size(); ++i) {
      steps[i].refusals = incidents_[i]->refusals;
      steps[i].progress = incidents_[i]->progress;
    }
    for (uint32_t i = 0; i < world_->node_count(); ++i) {
      if (world_->live(NodeIndex{i})) {
        ++live_nodes;
      } else {
        gone_at[i] = kNever;
      }
    }
  }

  // Counts the live replicas that will never sync, so that there is no point in waiting for them.
  uint64_t CountBrokenReplicas() const {
    uint64_t count = 0;
    for (uint32_t i = 0; i < links_down_for_.size(); ++i) {
      const NodeIndex node{i};
      if (!links_down_for_[i] || !world_->live(node)) continue;
      if (!world_->node(node)->state().i_am_primary()) ++count;
    }
    return count;
  }

  bool ActionInProgress() const {
    return std::ranges::any_of(incidents_, [](const Incident* incident) {
      return incident->progress && !incident->progress->took && !incident->progress->gave_up;
    });
  }

  std::optional<Instant> first_incident;
  std::vector<TimelineStep> steps;
  std::vector<Instant> disturbances;  // steps, and ends of faults
  std::vector<Instant> process_changes;
  std::vector<Instant> gone_at;  // see app::ServiceTimes
  std::vector<LostWrites> lost_writes;
  std::vector<FailedFailover> failed_failovers;
  Instant last_loss_at = kNever;
  Duration node_timeout;
  size_t live_nodes = 0;

 private:
  std::unique_ptr<ClusterProbe> probe_;
  const World* world_ = nullptr;
  std::vector<const Incident*> incidents_;               // by step
  std::vector<std::optional<Duration>> links_down_for_;  // by node
};

RunRecorder::RunRecorder() : frame_(std::make_unique<Frame>()) {}
RunRecorder::~RunRecorder() = default;

std::vector<Observer*> RunRecorder::observers() {
  std::vector<Observer*> all = checkers_.observers();
  all.push_back(&timeline_);
  all.push_back(&counter_);
  all.push_back(&load_);
  all.push_back(&rolling_);
  all.push_back(&syncs_);
  all.push_back(&needless_);
  all.push_back(&views_);
  all.push_back(&history_);
  all.push_back(frame_.get());
  return all;
}

bool RunRecorder::Settled(const Scenario& scenario, Instant now) const {
  if (scenario.app || scenario.group || frame_->ActionInProgress() || rolling_.running())
    return false;
  const bool agree = checkers_.convergence().history().back().agree;
  if (FaultsAreOver(scenario, timeline_, now) && checkers_.progress().AwaitsNothing(now))
    return agree || std::ranges::count(scenario.expect, "convergence", &Expectation::name) == 0;
  return HasSettled(scenario, timeline_, now) && agree &&
         (!scenario.data || syncs_.CountUnsynced() == frame_->CountBrokenReplicas());
}

void RunRecorder::AddStates(RunFacts* facts) const {
  const SlotService& service = timeline_.service();
  AddServiceStates(service.Uncovered(), service.formed_at(), timeline_.not_ok_history(), facts);
  StateHistory& converged = facts->states["converged"];
  for (const Convergence::Change& change : checkers_.convergence().history()) {
    converged.changes.push_back({SinceStart(change.at), change.agree, change.difference});
  }
}

void RunRecorder::AddService(RunReport* report) const {
  const SlotService& service = timeline_.service();
  report->outages = service.outages();
  report->refused_slots = service.refused();
  report->read_only_slots = service.read_only();
  report->read_only_cause = service.ReadOnlyCause();
  report->refusals = timeline_.refusals();
  report->formed = service.formed_at().has_value();
  report->unassigned_slots = service.unassigned();
  report->unserved_cause = timeline_.unserved_cause();
  report->primary_exits = timeline_.primary_exits();
  report->has_resumed_primary = timeline_.has_resumed_primary();
  report->needless_failovers = needless_.failovers();
  std::merge(frame_->disturbances.begin(), frame_->disturbances.end(),
             frame_->process_changes.begin(), frame_->process_changes.end(),
             std::back_inserter(report->disturbances));
}

void RunRecorder::AddApplication(RunReport* report) const {
  const auto log = std::exchange(report->result.application, nullptr);
  if (log == nullptr) return;
  app::ServiceTimes service;
  service.end = report->result.ended_at;
  service.disturbances = report->disturbances;
  service.shard_of_slot = timeline_.service().shard_of_slot();
  service.gone_at = frame_->gone_at;
  for (const auto& node : report->history.nodes) service.shard_of_node.push_back(node.shard);
  service.grace = report->scenario.app->grace;
  const Outcome outcome = OutcomeOf(*report);
  for (const Interruption& one : outcome.details.interruptions)
    service.down.push_back({one.from, one.until.value_or(kNever)});
  // Slots without an owner are in no outage.
  if (outcome.slots_unassigned > 0) service.down = {{Instant{}, kNever}};
  service.down_shards.insert(-1);
  for (const SlotOutage& outage : report->outages) service.hit_shards.insert(outage.shard);
  for (const auto* outages : {&report->outages, &report->refused_slots}) {
    for (const SlotOutage& outage : *outages) {
      if (!outage.until) service.down_shards.insert(outage.shard);
    }
  }
  report->app = app::JudgeApplication(*log, service);
  if (const ClientResult* all = report->result.writes())
    report->app->outcome.writes = all->application;
}

RunFacts RunRecorder::Facts(const RunReport& report) const {
  const RunResult& result = report.result;
  RunFacts facts;
  facts.ended_at = SinceStart(result.ended_at);
  facts.complete = IsComplete(report);
  if (frame_->first_incident) facts.first_incident = SinceStart(*frame_->first_incident);
  for (const Instant at : frame_->disturbances) facts.steps.push_back(SinceStart(at));
  AddStates(&facts);
  AllowForScaling(report.steps, &facts);
  AddRunValues(report, OutcomeOf(report), &facts);
  // An expectation on this metric must agree with one on the event fail-set.
  facts.metrics["false-fails"] = static_cast<int64_t>(counter_.counts(EventType::kFailSet).live);
  for (size_t i = 0; i < kCount<EventType>; ++i) {
    const EventCounts& counts = counter_.counts()[i];
    if (counts.any == 0) continue;
    facts.events[std::string(NameOf(static_cast<EventType>(i)))] = counts;
  }
  for (const InvariantVerdict& verdict : checkers_.verdicts())
    facts.violations.append_range(verdict.violations);
  for (const InvariantVerdict& invariant : report.invariants) {
    if (invariant.invariant == Invariant::kNoLostWrite &&
        invariant.exemptions.contains(judge::kCopiesDestroyed)) {
      facts.unjudged[invariant.name()] = "a shard that is down at the end has lost writes";
    }
    if (invariant.result() != Verdict::kInconclusive) continue;
    const std::string exempt = ExemptionsText(invariant.exemptions);
    facts.unjudged[invariant.name()] =
        "no case was judged" + (exempt.empty() ? "" : "; exempt: " + exempt);
    if (report.programs != nullptr && !InfoOf(invariant.invariant).on_binaries()) {
      facts.unjudged[invariant.name()] = "it cannot be judged on a binary";
    }
  }
  if (result.clients && result.clients->mixed && result.clients->acknowledged == 0 &&
      !report.scenario.workload->initial_keys && !frame_->process_changes.empty())
    facts.unjudged["emptied-shards"] =
        "only mixed clients have written, and they also delete their keys";
  if (const ClientResult* writes = result.writes(); writes != nullptr && writes->unknown > 0) {
    const std::string text = UnknownWritesText(writes->unknown);
    facts.unjudged["no_lost_write"] = text;
    // An application's writes are no cases of the other invariants.
    if (writes->unknown > writes->application.unknown)
      facts.unjudged["all"] = facts.unjudged["kept_writes"] = text;
  }
  return facts;
}

RunReport ReportHead(const Scenario& scenario, const RunOptions& options) {
  RunReport report;
  report.scenario = scenario;
  report.seed = options.seed;
  report.rules = options.rules.value_or(scenario.rules);
  report.bugs = scenario.bugs;
  for (const Bug bug : options.bugs) {
    const bool there = std::find(report.bugs.begin(), report.bugs.end(), bug) != report.bugs.end();
    if (!there) report.bugs.push_back(bug);
  }
  report.cpu = options.cpu.value_or(scenario.cpu);
  report.transport = options.transport;
  report.programs = options.programs;
  report.application = options.application;
  if (options.programs != nullptr) report.rules = options.programs->NearestRules();
  return report;
}

RunReport RunRecorder::Finish(const Scenario& scenario, const RunOptions& options,
                              const RunResult& result, const RunEnvironment& environment) const {
  RunReport report = ReportHead(scenario, options);
  const bool settled = result.end == RunEnd::kSettled;
  if (settled) report.scenario.duration = SinceStart(result.ended_at);
  report.environment = environment;
  report.node_timeout = frame_->node_timeout;
  report.result = result;
  report.steps = frame_->steps;
  report.incidents = timeline_.incidents();
  SortByNumber(&report.incidents);
  AddService(&report);
  report.rolling_restarts = rolling_.Finish(report.outages, result.ended_at);
  report.lost_writes = frame_->lost_writes;
  if (scenario.data) report.syncs = syncs_.totals();
  report.copies = syncs_.copies();
  report.failed_failovers = frame_->failed_failovers;
  report.elections = timeline_.elections();
  report.unavailability = timeline_.unavailability();
  const Verdicts& verdicts = checkers_.verdicts();
  report.false_pfails = counter_.counts(EventType::kPfailSet).live;
  report.false_fails = verdicts[Invariant::kFalseFail].violation_count();
  report.failovers_judged = verdicts[Invariant::kOneWriter].judged;
  report.failovers_excused = verdicts[Invariant::kOneWriter].exempt();
  report.live_nodes = frame_->live_nodes;
  report.load = load_.history();
  report.views = views_.history();
  report.history = history_.history();
  report.invariants = ListedVerdicts(verdicts, scenario);
  report.mixed_checks = checkers_.examination().mixed_checks();
  report.strict_checks = checkers_.examination().strict_checks();
  if (result.programs && result.programs->group) AddGroup(&report);
  AddApplication(&report);
  const RunFacts facts = Facts(report);
  report.expectations = Evaluate(report.scenario, facts);
  if (settled) ReopenEarlyFailures(scenario, facts, &report.expectations);
  for (const InvariantVerdict& verdict : report.invariants) {
    report.violation_count += verdict.violation_count();
    report.violations.append_range(verdict.violations);
  }
  NameNodes(&report);
  DecideVerdict(facts.complete, &report);
  return report;
}

}  // namespace gossamer::sim
