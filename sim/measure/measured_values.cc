#include "sim/measure/measured_values.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <span>
#include <string>
#include <vector>

#include "sim/measure/phase_facts.h"

namespace gossamer::sim {
namespace {

uint64_t SumOf(std::span<const uint64_t> counts) {
  return std::accumulate(counts.begin(), counts.end(), uint64_t{0});
}

// Returns the value in millionths, rounded to thousandths: these are enough for rates, and keep the
// lines short.
int64_t Thousandths(double value) { return std::llround(value * 1000) * 1000; }

struct LoadTotals {
  double messages = 0;
  double bytes = 0;
  double cpu_us = 0;
  double seconds = 0;
};

void AddRates(const std::string& prefix, const LoadTotals& load, const RunReport& report,
              RunFacts* facts) {
  if (load.seconds <= 0) return;
  const double node_seconds = static_cast<double>(report.scenario.node_count()) * load.seconds;
  facts->metrics[prefix + "messages-per-s-node"] = Thousandths(load.messages / node_seconds);
  facts->metrics[prefix + "bytes-per-s-node"] = Thousandths(load.bytes / node_seconds);
  if (report.load.cpu.empty()) return;
  facts->metrics[prefix + "cpu-percent-node"] = Thousandths(load.cpu_us / 1e4 / node_seconds);
}

LoadTotals WholeLoad(const RunReport& report) {
  LoadTotals load;
  load.seconds = static_cast<double>(report.virtual_us()) / 1e6;
  load.messages = static_cast<double>(SumOf(report.result.traffic.messages));
  load.bytes = static_cast<double>(SumOf(report.result.traffic.bytes));
  for (const NodeCpu& node : report.load.cpu) load.cpu_us += static_cast<double>(node.busy_us);
  return load;
}

// Returns the load before the first line of the timeline, or of the whole run when it has none.
// Only whole steps of the samples count.
LoadTotals IdleLoad(const RunReport& report) {
  LoadTotals load;
  int64_t until_us = static_cast<int64_t>(report.virtual_us());
  for (const TimelineStep& step : report.steps) until_us = std::min(until_us, step.at.us);
  const auto& traffic = report.load.traffic;
  const auto& cpu = report.load.cpu_over_time;
  const auto step_s = static_cast<int64_t>(traffic.step_seconds());
  const size_t steps =
      std::min(traffic.steps().size(), static_cast<size_t>(until_us / 1'000'000 / step_s));
  for (size_t i = 0; i < steps; ++i) {
    for (const uint32_t messages : traffic.steps()[i].messages) load.messages += messages;
    load.bytes += static_cast<double>(traffic.steps()[i].bytes);
    if (i < cpu.steps().size()) load.cpu_us += static_cast<double>(cpu.steps()[i].sum_us);
  }
  load.seconds = static_cast<double>(static_cast<int64_t>(steps) * step_s);
  return load;
}

void AddSyncMetrics(const SyncTotals& syncs, RunFacts* facts) {
  facts->metrics["partial-syncs"] = static_cast<int64_t>(syncs.partial);
  facts->metrics["full-syncs"] = static_cast<int64_t>(syncs.full);
  facts->metrics["aborted-syncs"] = static_cast<int64_t>(syncs.aborted);
  facts->metrics["unsynced-replicas"] = static_cast<int64_t>(syncs.unsynced);
}

void AddScalingMetrics(const std::vector<TimelineStep>& steps, RunFacts* facts) {
  int64_t moved = 0;
  int64_t failed = 0;
  for (const TimelineStep& step : steps) {
    if (!step.progress) continue;
    moved += step.progress->moved_slots;
    if (step.progress->gave_up || !step.progress->took) ++failed;
  }
  facts->metrics["moved-slots"] = moved;
  facts->metrics["failed-operations"] = failed;
}

void AddIncidentValues(const std::vector<IncidentTimes>& incidents, RunFacts* facts) {
  AddSampledMetrics(incidents, facts);
  int64_t victims = 0;
  int64_t primaries = 0;
  for (const IncidentTimes& incident : incidents) {
    victims += static_cast<int64_t>(incident.victims.size());
    primaries += static_cast<int64_t>(incident.primaries());
  }
  facts->metrics["victims"] = victims;
  facts->metrics["primary-victims"] = primaries;
  if (incidents.empty()) return;
  const auto [first, last] = std::ranges::minmax_element(incidents, {}, &IncidentTimes::at);
  facts->metrics["injected"] = first->at.us;
  facts->metrics["live-voters"] = last->voters_left;
  facts->metrics["quorum"] = last->quorum();
}

void AddLostWrites(const std::vector<LostWrites>& losses, RunFacts* facts) {
  int64_t bytes = 0;
  Duration longest;
  for (const LostWrites& lost : losses) {
    bytes += lost.bytes;
    longest = std::max(longest, lost.writes);
  }
  facts->metrics["lost-bytes"] = bytes;
  facts->metrics["lost-writes"] = longest.us;
}

}  // namespace

void AddRunValues(const RunReport& run, const Outcome& outcome, RunFacts* facts) {
  const auto set = [&](const char* name, auto value) {
    facts->metrics[name] = static_cast<int64_t>(value);
  };
  set("elections", run.elections.started);
  set("elections-won", run.elections.won);
  set("elections-expired", run.elections.expired);
  set("elections-restarted", run.elections.restarted);
  if (const auto us = run.elections.VotesUs(500)) set("votes-median", *us);
  set("needless-failovers", outcome.needless_failovers());
  set("failovers-judged", run.failovers_judged);
  set("failovers-excused", run.failovers_excused);
  set("false-pfails", run.false_pfails);
  set("false-fails", run.false_fails);
  set("live-nodes", run.live_nodes);
  set("violations", run.violation_count);
  set("messages", SumOf(run.result.traffic.messages));
  set("bytes", SumOf(run.result.traffic.bytes));
  set("entries", SumOf(run.result.traffic.entries));
  set("unavailable-slot-us", run.unavailability.survivors);
  set("lost-slot-us", run.unavailability.lost);
  set("unserved-slots", outcome.slots_unserved);
  set("never-recovers", outcome.service() >= Recovery::kUnstable);
  if (IsRecovered(outcome.service())) {
    set("slots-out", outcome.out_median.us);
    set("refused", outcome.refused.us);
  }
  if (outcome.clients) {
    AddClientMetrics(*run.result.clients, facts);
    set("client-latency-p99", run.result.clients->latency.QuantileUs(99));
    set("clients-never-recover", outcome.clients->recovery() == Recovery::kNever);
  }
  if (!run.rolling_restarts.empty()) {
    const RollingRestart& first = run.rolling_restarts.front();
    if (first.took && first.nodes > 0) {
      set("restart-per-node", first.took->us / static_cast<int64_t>(first.nodes));
    }
  }
  if (run.syncs) AddSyncMetrics(*run.syncs, facts);
  AddIncidentValues(run.incidents, facts);
  AddLostWrites(run.lost_writes, facts);
  AddScalingMetrics(run.steps, facts);
  AddLoadMetrics(run.load, run.result.ended_at, facts);
  AddRates("", WholeLoad(run), run, facts);
  AddRates("rest-", IdleLoad(run), run, facts);
  AddOutcomeFacts(outcome, facts);
}

MeasuredValues::MeasuredValues(const RunReport& run) : outcome_(OutcomeOf(run)) {
  facts_.ended_at = run.result.ended_at - Instant{};
  AddRunValues(run, outcome_, &facts_);
}

std::optional<int64_t> MeasuredValues::Get(std::string_view name) const {
  const auto found = facts_.metrics.find(std::string(name));
  return found == facts_.metrics.end() ? std::nullopt : found->second;
}

}  // namespace gossamer::sim
