#include "tools/real_cluster/real_run.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "sim/measure/phase_facts.h"
#include "sim/model/timeline/moments.h"
#include "sim/scenario/expect/default_limits.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/schema/schema_table.h"
#include "tools/guest/server/clocks.h"
#include "tools/guest/server/log_file.h"
#include "tools/real_cluster/cluster.h"
#include "tools/real_cluster/observation.h"
#include "tools/real_cluster/real_clients.h"
#include "tools/real_cluster/timeline.h"

namespace gossamer::real {
namespace {

using sim::Expectation;
using sim::ExpectKind;
using sim::RunReport;

bool KnowsEvent(const std::string& name) {
  const auto& events = JudgedEvents();
  return std::find(events.begin(), events.end(), name) != events.end();
}

// Says whether a real run can tell if an expectation is met. Logs do not tell everything, and
// convergence is looked at only once, at the end.
bool CanJudge(const Expectation& e, const sim::RunFacts& facts) {
  switch (e.kind) {
    case ExpectKind::kState:
      return e.name != "converged" ||
             (!e.within && e.by.value_or(facts.ended_at) >= facts.ended_at);
    case ExpectKind::kEvent:
      return KnowsEvent(e.name);
    case ExpectKind::kMetric:
      return facts.metrics.contains(e.name);
    case ExpectKind::kInvariant:
    case ExpectKind::kOutput:
      break;
  }
  return false;
}

void AddMetrics(const Observation& seen, sim::RunFacts* facts) {
  sim::AddSampledMetrics(seen.incidents, facts);
  // Logs do not tell in whose view slots are covered.
  std::erase_if(facts->metrics,
                [](const auto& metric) { return metric.first.starts_with("owner-known."); });
  const auto live = [&](const char* event) {
    const auto found = seen.events.find(event);
    return found == seen.events.end() ? 0 : static_cast<int64_t>(found->second.live);
  };
  auto& metrics = facts->metrics;
  metrics["elections"] = static_cast<int64_t>(seen.elections.started);
  metrics["elections-won"] = static_cast<int64_t>(seen.elections.won);
  metrics["elections-expired"] = static_cast<int64_t>(seen.elections.expired);
  metrics["false-pfails"] = live("pfail-set");
  metrics["false-fails"] = live("fail-set");
  int64_t victims = 0;
  int64_t primaries = 0;
  for (const sim::IncidentTimes& incident : seen.incidents) {
    victims += static_cast<int64_t>(incident.victims.size());
    primaries += static_cast<int64_t>(incident.primaries());
  }
  metrics["victims"] = victims;
  metrics["primary-victims"] = primaries;
}

// Stale reads are not counted, and latencies would be those of the clients' own thread.
void AddRealClientMetrics(const sim::ClientResult& clients, sim::RunFacts* facts) {
  sim::AddClientMetrics(clients, facts);
  std::erase_if(facts->metrics, [](const auto& metric) {
    return metric.first == "client-stale-reads" || metric.first.starts_with("client-latency");
  });
}

sim::RunFacts FactsOf(const Journal& journal, const Observation& seen, Duration duration) {
  sim::RunFacts facts;
  facts.complete = !journal.interrupted && journal.ended_at - Instant{} >= duration;
  // A complete run ends a few milliseconds late, and counts as one that ended in time.
  facts.ended_at = facts.complete ? duration : journal.ended_at - Instant{};
  if (!journal.incidents.empty()) facts.first_incident = journal.incidents.front().at - Instant{};
  for (const RealIncident& incident : journal.incidents) {
    facts.steps.push_back(incident.at - Instant{});
    if (incident.ended) facts.steps.push_back(*incident.ended - Instant{});
  }
  std::sort(facts.steps.begin(), facts.steps.end());
  AddServiceStates(seen.outages, Instant{}, seen.not_ok, &facts);
  facts.states["converged"].changes = {
      {Duration{}, false, "not looked at before the end"},
      {facts.ended_at, journal.difference.empty(), journal.difference}};
  AddMetrics(seen, &facts);
  facts.events = seen.events;
  return facts;
}

void AddSteps(const Journal& journal, RunReport* report) {
  for (const RealIncident& incident : journal.incidents) {
    const sim::TimelineItem& item = *incident.item;
    sim::TimelineStep& step = report->steps.emplace_back();
    step.at = incident.at;
    step.word =
        std::string(item.is_fault ? sim::FaultName(item.fault) : sim::ActionName(item.action));
    step.text = item.text;
    step.refusals = incident.refusals;
    for (const RealVictim& victim : incident.victims) {
      step.nodes.push_back(sim::NodeIndex{static_cast<uint32_t>(victim.node)});
    }
  }
}

// Returns when half of the nodes that are live at the end, or more, reported that the cluster is
// down.
std::vector<sim::RefusedTime> RefusalsOf(const Observation& seen) {
  std::vector<sim::RefusedTime> refusals;
  for (const sim::FailoverTimeline::CountChange& change : seen.not_ok) {
    const bool refuses = change.count > 0 && size_t{2} * change.count >= seen.live_nodes;
    const bool refused = !refusals.empty() && !refusals.back().until;
    if (refuses && !refused) refusals.push_back({change.at, {}});
    if (!refuses && refused) refusals.back().until = change.at;
  }
  return refusals;
}

// Real runs write no initial keys, and know only when the first and the last lost write were made.
void AddDoubtsAboutLosses(const RunReport& report, sim::RunFacts* facts) {
  for (const char* name : {"lost-initial-keys", "client-evicted-writes"})
    facts->metrics.erase(name);
  if (report.result.clients == nullptr || report.result.clients->lost == 0) return;
  const Duration span = report.result.clients->last_lost - report.result.clients->first_lost;
  facts->uncertainty["loss-window"] = span.us;
  if (span > sim::ExplainedLoss(report.scenario))
    facts->unjudged["emptied-shards"] = "more writes are lost than one failover explains";
}

void Judge(const sim::RunFacts& facts, RealResult* result) {
  for (const sim::ExpectationResult& judged : Evaluate(result->report.scenario, facts)) {
    if (CanJudge(result->report.scenario.expect[judged.index], facts)) {
      result->report.expectations.push_back(judged);
    } else {
      result->not_judged.push_back(judged.index);
    }
  }
  DecideVerdict(facts.complete, &result->report);
}

RealResult ResultOf(const RealSpec& spec, const Journal& journal, const RealCluster& cluster,
                    std::shared_ptr<const sim::ClientResult> clients) {
  std::vector<ObservedNode> nodes;
  for (size_t i = 0; i < cluster.size(); ++i) {
    nodes.push_back({cluster.node(i).info.shard, ReadLogFile(cluster.node(i).LogPath())});
  }
  const Duration timeout = NodeTimeoutOf(*spec.scenario);
  const Observation seen = Observe(journal, nodes, timeout);
  sim::RunFacts facts = FactsOf(journal, seen, spec.scenario->duration);
  RealResult result;
  RunReport& report = result.report;
  report.scenario = *spec.scenario;
  report.seed = spec.seed;
  report.node_timeout = timeout;
  if (clients != nullptr) AddRealClientMetrics(*clients, &facts);
  report.result.clients = std::move(clients);
  report.result.ended_at = Instant{} + facts.ended_at;
  report.result.end = journal.interrupted ? sim::RunEnd::kInterrupted
                      : facts.complete    ? sim::RunEnd::kDuration
                                          : sim::RunEnd::kStopAt;
  AddSteps(journal, &report);
  report.incidents = seen.incidents;
  for (sim::IncidentTimes& incident : report.incidents)
    incident.ok_at_end = seen.not_ok.back().count == 0;
  sim::SortByNumber(&report.incidents);
  report.outages = seen.outages;
  report.refusals = RefusalsOf(seen);
  for (const Duration step : facts.steps) report.disturbances.push_back(Instant{} + step);
  AddOutcomeFacts(OutcomeOf(report), &facts);
  AddDoubtsAboutLosses(report, &facts);
  report.elections = seen.elections;
  report.false_pfails = static_cast<uint64_t>(facts.metrics.at("false-pfails").value_or(0));
  report.false_fails = static_cast<uint64_t>(facts.metrics.at("false-fails").value_or(0));
  report.live_nodes = seen.live_nodes;
  result.notes = journal.notes;
  Judge(facts, &result);
  return result;
}

// Returns the wall time of the scenario's time zero. Without `settle` that is now; with it the
// first line of the timeline comes `settle` after now.
WallTime OriginOf(const RealSpec& spec) {
  const std::vector<Instant> moments = sim::DrawMoments(spec.scenario->timeline, spec.seed);
  const WallTime now = InMillis(WallNow());
  if (!spec.settle || moments.empty()) return now;
  return now + (*spec.settle - (*std::min_element(moments.begin(), moments.end()) - Instant{}));
}

}  // namespace

Duration NodeTimeoutOf(const sim::Scenario& scenario) {
  return sim::OptionsOf(scenario.config).node_timeout;
}

absl::StatusOr<RealResult> RunReal(const RealSpec& spec) {
  RealCluster cluster({.scenario = spec.scenario,
                       .programs = spec.programs,
                       .rules = spec.rules,
                       .seed = spec.seed,
                       .directory = spec.directory,
                       .interrupted = spec.interrupted});
  spec.say("starting " + std::to_string(cluster.size()) + " processes");
  const Instant begin = MonotonicNow();
  if (const absl::Status started = cluster.Start(); !started.ok()) return started;
  spec.say("ready after " + std::to_string((MonotonicNow() - begin).ms()) + " ms");
  const WallTime origin = OriginOf(spec);
  std::optional<RealClients> clients;
  if (spec.scenario->workload) {
    std::vector<uint16_t> ports(cluster.size());
    for (size_t i = 0; i < ports.size(); ++i) ports[i] = cluster.node(i).info.port;
    clients.emplace(*spec.scenario->workload, spec.seed, ports, origin);
  }
  RealTimeline timeline(*spec.scenario, spec.seed, origin, &cluster, spec.interrupted, spec.say);
  const Duration end = std::min(spec.stop_at.value_or(kNever - Instant{}), spec.scenario->duration);
  const Journal journal = timeline.Run(end);
  return ResultOf(spec, journal, cluster,
                  clients ? std::make_shared<const sim::ClientResult>(clients->Finish()) : nullptr);
}

}  // namespace gossamer::real
