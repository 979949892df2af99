#include "sim/measure/phase_facts.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/strings.h"
#include "core/base/utf8.h"
#include "sim/measure/outcome_text.h"
#include "sim/measure/phases.h"
#include "sim/measure/processor_load.h"
#include "sim/model/common/group_report.h"
#include "sim/scenario/types/moment_names.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

constexpr std::array<std::pair<std::string_view, uint32_t>, 5> kStatistics = {
    {{"min", 0}, {"p50", 50}, {"p90", 90}, {"p99", 99}, {"max", 100}}};

std::vector<Duration> PrimarySamples(const Phase& phase,
                                     const std::vector<IncidentTimes>& incidents) {
  std::vector<Duration> values;
  for (const IncidentTimes& incident : incidents) {
    for (const VictimTimes& victim : incident.victims) {
      if (!victim.was_primary) continue;
      if (const auto value = phase.of_victim(incident, victim)) values.push_back(*value);
    }
  }
  std::sort(values.begin(), values.end());
  return values;
}

void AddSampled(const MomentName& moment, const std::vector<IncidentTimes>& incidents,
                RunFacts* facts) {
  const auto phases = Phases();
  const auto phase = std::find_if(phases.begin(), phases.end(),
                                  [&](const Phase& p) { return p.key == moment.figure; });
  const std::vector<Duration> values = PrimarySamples(*phase, incidents);
  for (const auto& [statistic, percent] : kStatistics) {
    std::optional<int64_t>& fact =
        facts->metrics[std::string(moment.metric) + "." + std::string(statistic)];
    if (!values.empty()) fact = Quantile(values, percent).us;
  }
  facts->metrics[std::string(moment.metric) + ".count"] = static_cast<int64_t>(values.size());
}

// Adds "name.p50" and its like.
void AddDelays(const std::string& name, const DelayHistogram& delays, RunFacts* facts) {
  for (const auto& [statistic, percent] : kStatistics) {
    std::optional<int64_t>& fact = facts->metrics[name + "." + std::string(statistic)];
    if (delays.count() > 0) fact = static_cast<int64_t>(delays.QuantileUs(percent));
  }
  facts->metrics[name + ".count"] = static_cast<int64_t>(delays.count());
}

}  // namespace

void AddSampledMetrics(const std::vector<IncidentTimes>& incidents, RunFacts* facts) {
  for (const MomentName& moment : MomentNames()) AddSampled(moment, incidents, facts);
}

void AddLoadMetrics(const LoadHistory& history, Instant ended_at, RunFacts* facts) {
  const std::optional<ProcessorLoad> load = LoadOf(history, ended_at);
  if (!load) return;
  auto& metrics = facts->metrics;
  metrics["utilisation"] = static_cast<int64_t>(load->whole.mean_ppm);
  metrics["utilisation-max"] = static_cast<int64_t>(load->whole.max_ppm);
  metrics["utilisation-peak"] = static_cast<int64_t>(load->busiest_us);
  metrics["queue-delay-mean"] = static_cast<int64_t>(load->delay.mean_us());
  metrics["queue-delay-p99"] = static_cast<int64_t>(load->delay.QuantileUs(99));
  metrics["queue-delay-max"] = static_cast<int64_t>(load->delay.max_us());
  AddDelays("queue-delay", load->delay, facts);
}

namespace {

void AddWriteMetrics(const ClientResult& writes, RunFacts* facts) {
  auto& metrics = facts->metrics;
  metrics["client-lost-writes"] = static_cast<int64_t>(writes.lost);
  metrics["client-unknown-writes"] = static_cast<int64_t>(writes.unknown);
  metrics["client-evicted-writes"] = static_cast<int64_t>(writes.evicted);
  if (const uint64_t doubtful = writes.unknown + writes.possibly_lost; doubtful > 0)
    facts->uncertainty["client-lost-writes"] = static_cast<int64_t>(doubtful);
  if (writes.acknowledged == 0) facts->unjudged["client-lost-writes"] = "no write was acknowledged";
}

}  // namespace

void AddClientMetrics(const ClientResult& clients, RunFacts* facts) {
  auto& metrics = facts->metrics;
  metrics["client-errors"] = static_cast<int64_t>(clients.failed());
  metrics["client-error-time"] = clients.error_time().us;
  metrics["client-waiting"] = static_cast<int64_t>(clients.hanging);
  if (clients.mixed && clients.writes == 0)
    facts->unjudged["write-downtime"] = "only mixed clients write, and they are not measured";
  if (clients.requests == clients.writes)
    facts->unjudged["client-stale-reads"] = "nothing was read";
  metrics["client-stale-reads"] = static_cast<int64_t>(clients.stale_reads);
  AddDelays("client-latency", clients.latency, facts);
  AddWriteMetrics(clients, facts);
}

namespace {

// Returns "shard 7 is lost", "slots of shard 3 have no server".
std::string OutageText(const SlotOutage& outage) {
  const std::string shard = outage.shard < 0 ? std::string("a shard that does not run")
                                             : absl::StrCat("shard ", outage.shard);
  if (outage.lost) return absl::StrCat(shard, " is lost, ", outage.slots, " slots");
  return absl::StrCat(outage.slots, " slots of ", shard, " have no server");
}

// Tells of a stretch of outages: of those that never end, else of all, the largest first.
std::string OutagesText(std::vector<const SlotOutage*> outages) {
  constexpr size_t kNamed = 3;
  const auto ends = [](const SlotOutage* outage) { return outage->until.has_value(); };
  if (!std::all_of(outages.begin(), outages.end(), ends)) std::erase_if(outages, ends);
  std::stable_sort(outages.begin(), outages.end(), [](const SlotOutage* a, const SlotOutage* b) {
    return a->lost != b->lost ? a->lost : a->slots > b->slots;
  });
  std::string text;
  for (size_t i = 0; i < std::min(kNamed, outages.size()); ++i) {
    absl::StrAppend(&text, i == 0 ? "" : "; ", OutageText(*outages[i]));
  }
  if (outages.size() > kNamed) absl::StrAppend(&text, "; ", outages.size() - kNamed, " more");
  return text;
}

// Returns the state that is true while every slot has a server. REQUIRES: `outages` rise in `from`.
StateHistory CoveredHistory(const std::vector<SlotOutage>& outages,
                            std::optional<Instant> formed_at) {
  StateHistory history;
  auto& changes = history.changes;
  if (formed_at != Instant{}) changes.push_back({Duration{}, false, "slots are not assigned yet"});
  if (!formed_at) return history;
  changes.push_back({*formed_at - Instant{}, true, {}});
  std::vector<const SlotOutage*> stretch;
  Instant end;
  for (size_t i = 0; i < outages.size(); ++i) {
    const SlotOutage& outage = outages[i];
    if (stretch.empty()) end = outage.from;
    end = std::max(end, outage.until.value_or(kNever));
    stretch.push_back(&outage);
    if (i + 1 < outages.size() && outages[i + 1].from <= end) continue;
    const Duration from = stretch.front()->from - Instant{};
    // Slots that are out from the start on were never covered.
    if (from == changes.back().at) changes.pop_back();
    const bool lost =
        std::any_of(stretch.begin(), stretch.end(), [](const SlotOutage* o) { return o->lost; });
    const auto open =
        std::find_if(stretch.begin(), stretch.end(), [](const SlotOutage* o) { return !o->until; });
    changes.push_back({from, false, OutagesText(stretch), lost});
    if (open != stretch.begin() && open != stretch.end()) {
      changes.back().open_since = (*open)->from - Instant{};
    }
    if (end != kNever) changes.push_back({end - Instant{}, true, {}});
    stretch.clear();
  }
  return history;
}

// Ends `ok` once slots stay without a server, whatever the nodes say.
void EndWith(std::vector<SlotOutage> outages, StateHistory* ok) {
  std::erase_if(outages, [](const SlotOutage& outage) { return outage.until.has_value(); });
  if (outages.empty()) return;
  const StateChange end = CoveredHistory(outages, Instant{}).changes.back();
  std::erase_if(ok->changes, [&](const StateChange& change) { return change.at >= end.at; });
  if (!ok->changes.empty() && !ok->changes.back().holds) {
    ok->changes.back().detail = end.detail;
    ok->changes.back().for_good = end.for_good;
    return;
  }
  ok->changes.push_back(end);
}

StateHistory ServedHistory(const Outcome& outcome, Duration end) {
  StateHistory history;
  auto& changes = history.changes;
  changes.push_back({Duration{}, true, {}});
  for (const Interruption& one : outcome.details.interruptions) {
    if (one.from == Instant{}) changes.clear();
    changes.push_back({one.from - Instant{}, false, {}});
    if (one.until) changes.push_back({*one.until - Instant{}, true, {}});
  }
  if (IsRecovered(outcome.service())) return history;
  if (changes.back().holds) changes.push_back({end, false, {}});
  changes.back().detail = ServiceProblem(outcome);
  // The outcome has decided whether the run was long enough.
  changes.back().for_good = outcome.service() != Recovery::kUndecided;
  changes.back().open_since = outcome.unserved_since - Instant{};
  return history;
}

void AddServiceValues(const Outcome& outcome, RunFacts* facts) {
  facts->metrics["unserved-slots"] = outcome.slots_unserved;
  facts->metrics["down-at-end"] = outcome.down_at_end() ? 1 : 0;
  facts->metrics["unassigned-slots"] = outcome.slots_unassigned;
  facts->metrics["unstable"] = outcome.unstable ? 1 : 0;
  facts->metrics["write-downtime"] = outcome.write_downtime.us;
  facts->metrics["read-downtime"] = outcome.read_downtime.us;
  const Recovery service = outcome.service();
  if (!IsRecovered(service)) {
    facts->metric_notes["down-at-end"] = facts->metric_notes["unserved-slots"] = {
        ServiceProblem(outcome), service == Recovery::kUndecided};
    facts->metric_notes["unstable"] = {ServiceProblem(outcome)};
  }
  if (!outcome.downtime_cause.empty())
    facts->metric_notes["write-downtime"] =
        facts->metric_notes["read-downtime"] = {outcome.downtime_cause};
  const bool clients_fail = outcome.clients && !IsRecovered(outcome.clients->recovery());
  if (clients_fail || !IsRecovered(service))
    facts->unjudged["write-downtime"] = "requests still fail at the end";
  if (clients_fail || outcome.slots_unserved > outcome.slots_read_only_at_end)
    facts->unjudged["read-downtime"] = "requests still fail at the end";
}

void AddLossValues(const Outcome& outcome, RunFacts* facts) {
  facts->metrics["emptied-shards"] = std::ssize(outcome.emptied_shards);
  facts->metrics["unverified-shards"] = std::ssize(outcome.unverified_shards);
  facts->metrics["lost-initial-keys"] = static_cast<int64_t>(outcome.lost_initial_keys);
  if (!outcome.emptied_shards.empty()) {
    facts->metric_notes["emptied-shards"] = {"all data of " + ShardsText(outcome.emptied_shards) +
                                             " is lost"};
  }
  if (!outcome.unverified_shards.empty()) {
    facts->uncertainty["emptied-shards"] = std::ssize(outcome.unverified_shards);
    facts->metric_notes.try_emplace(
        "emptied-shards",
        MetricNote{UnverifiedText(outcome.unverified_shards) +
                   "; workload.initial_keys shows it, if the first 3 s have no fault"});
  }
  facts->metric_notes["lost-initial-keys"] = {"data from before the run is lost"};
  if (outcome.writes() == nullptr && !outcome.lost_bytes) return;
  facts->metrics["loss-window"] = outcome.loss_window.us;
  if (outcome.loss_window > outcome.explained_loss)
    facts->metric_notes["loss-window"] = {WordsOf(DamageKind::kLostWrites).clause};
  // The possible window includes the unknown writes of an application.
  const uint64_t not_followed = outcome.application ? outcome.application->writes.unknown : 0;
  if (outcome.possible_loss_window > outcome.loss_window) {
    facts->uncertainty["loss-window"] = (outcome.possible_loss_window - outcome.loss_window).us;
    facts->metric_notes.try_emplace(
        "loss-window", MetricNote{not_followed > 0 ? UnknownWritesText(not_followed)
                                                   : "missing keys may have been lost or evicted"});
  }
  if (outcome.clients && outcome.clients->unknown > not_followed)
    facts->unjudged["loss-window"] = UnknownWritesText(outcome.clients->unknown);
}

}  // namespace

void AddOutcomeFacts(const Outcome& outcome, RunFacts* facts) {
  facts->states["served"] = ServedHistory(outcome, facts->ended_at);
  facts->metrics["lost-shards"] = static_cast<int64_t>(outcome.lost_shards.size());
  AddServiceValues(outcome, facts);
  AddLossValues(outcome, facts);
  if (!outcome.clients) return;
  facts->metrics["client-unrecovered"] = outcome.clients->unrecovered;
  if (IsRecovered(outcome.clients->recovery())) return;
  facts->metric_notes["client-unrecovered"] = {ClientProblem(outcome), outcome.clients->too_soon};
}

void AddServiceStates(std::vector<SlotOutage> outages, std::optional<Instant> formed_at,
                      const std::vector<FailoverTimeline::CountChange>& not_ok, RunFacts* facts) {
  auto& states = facts->states;
  states["covered"] = CoveredHistory(outages, formed_at);
  states["ok"] = states["ok survivors"] = HistoryOf(not_ok, "live nodes say cluster_state:fail");
  EndWith(outages, &states["ok"]);
  std::erase_if(outages, [](const SlotOutage& outage) { return outage.lost; });
  states["covered survivors"] = CoveredHistory(outages, formed_at);
  EndWith(outages, &states["ok survivors"]);
}

StateHistory HistoryOf(const std::vector<FailoverTimeline::CountChange>& changes,
                       std::string_view what) {
  StateHistory history;
  for (const FailoverTimeline::CountChange& change : changes) {
    StateChange& state = history.changes.emplace_back();
    state.at = change.at - Instant{};
    state.holds = change.count == 0;
    if (!state.holds) state.detail = absl::StrCat(change.count, " ", ToAbsl(what));
  }
  return history;
}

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
  for (const TimelineStep& step : steps) moved += step.progress ? step.progress->moved_slots : 0;
  facts->metrics["moved-slots"] = moved;
}

void AddDamageValues(const Outcome& outcome, RunFacts* facts) {
  const Damage damage = DamageOf(outcome);
  facts->metrics["excess-loss"] = damage[DamageKind::kLostWrites];
  facts->metrics["single-copy-shards"] = damage[DamageKind::kSingleCopies];
  facts->metrics["unsynced-shards"] = damage[DamageKind::kUnsyncedShards];
  facts->metrics["failed-operations"] = damage[DamageKind::kFailedOperations];
  if (damage.Has(DamageKind::kFailedOperations)) {
    facts->metric_notes["failed-operations"] = {absl::StrJoin(outcome.failed_operations, "; ")};
  }
  if (outcome.lost_bytes && outcome.lost_shards.empty()) return;
  facts->unjudged["lost-writes"] = facts->unjudged["lost-bytes"] =
      outcome.lost_bytes ? "it does not count the writes of a shard without a live node"
      : outcome.clients  ? "it needs a write_rate; client-lost-writes counts those of a workload"
                         : "it needs a write_rate";
}

void AddGroupValues(const GroupReport& group, RunFacts* facts) {
  facts->metrics["two-primaries"] = group.two_primaries.us;
  facts->metrics["failovers"] = std::ranges::count_if(
      group.failovers, [](const GroupFailover& one) { return one.promoted_at.has_value(); });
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

void AddApplicationFacts(const ApplicationReport& report, RunFacts* facts) {
  const ApplicationOutcome& app = report.outcome;
  auto& metrics = facts->metrics;
  metrics["app-failures"] = app.failed_copies;
  metrics["app-unrecovered"] = app.stuck_copies;
  metrics["app-errors"] = static_cast<int64_t>(app.failed);
  metrics["app-waiting"] = static_cast<int64_t>(app.hanging);
  metrics["app-missed-messages"] = static_cast<int64_t>(app.missed_messages);
  if (app.may_miss_more)
    facts->unjudged["app-missed-messages"] =
        "messages of scripts and keyspace events cannot be counted";
  const RepeatedWrites& repeated = app.writes.repeated;
  metrics["app-duplicates"] = static_cast<int64_t>(repeated.duplicates);
  if (repeated.possible_duplicates > 0) {
    facts->uncertainty["app-duplicates"] = static_cast<int64_t>(repeated.possible_duplicates);
    facts->metric_notes["app-duplicates"] = {"a retry cannot be told from a new command"};
  }
  if (app.recovery) metrics["app-recovery"] = app.recovery->us;
  if (app.state == ApplicationState::kUndecided) facts->unjudged["app-unrecovered"] = app.problem;
  if (app.state == ApplicationState::kStuck) facts->metric_notes["app-unrecovered"] = {app.problem};
  if (app.state == ApplicationState::kFailed)
    facts->metric_notes["app-failures"] = {.text = app.problem, .only_grows = true};
}

void AddProcessFacts(const ApplicationReport& report, RunFacts* facts) {
  const ProcessReport& process = report.process;
  const ApplicationOutcome& app = report.outcome;
  if (app.http_requests > 0)
    facts->metrics["app-http-errors"] = static_cast<int64_t>(app.http_errors);
  if (process.is_supervised) facts->metrics["app-restarts"] = static_cast<int64_t>(app.restarts);
  if (!process.has_output) {
    facts->unjudged["output"] = "the application has printed nothing, and written no text file";
    return;
  }
  for (const auto& [text, matches] : report.matches) {
    EventCounts& counts = facts->output[text];
    counts.any = matches.count;
    if (matches.count == 0) continue;
    const std::string file = matches.file.empty() ? "" : " in " + EscapeBytes(matches.file);
    counts.first_any = absl::StrCat(SecondsText(matches.first.at - Instant{}), " s", file, ": ",
                                    EscapeBytes(matches.first.text));
  }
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
  set("never-recovers", outcome.service() >= Recovery::kUnstable);
  if (IsRecovered(outcome.service())) {
    set("slots-out", outcome.out_median.us);
    set("slots-out-worst", outcome.out_worst.us);
    set("slots-out-mean", (run.unavailability.survivors + run.unavailability.lost) / kSlots);
    set("refused", outcome.refused.us);
  }
  if (!run.result.clients && run.result.writes()) AddWriteMetrics(*run.result.writes(), facts);
  if (outcome.clients) {
    AddClientMetrics(*run.result.clients, facts);
    set("client-latency-p99", run.result.clients->latency.QuantileUs(99));
  }
  if (outcome.clients || run.app)
    set("clients-never-recover", outcome.all_clients() == Recovery::kNever);
  if (!run.scenario.workload || !run.scenario.workload->initial_keys)
    facts->unjudged["lost-initial-keys"] = "it needs a workload with initial_keys";
  if (run.app) AddApplicationFacts(*run.app, facts);
  if (run.app) AddProcessFacts(*run.app, facts);
  if (!run.rolling_restarts.empty()) {
    const RollingRestart& first = run.rolling_restarts.front();
    if (first.took && first.nodes > 0) {
      set("restart-per-node", first.took->us / static_cast<int64_t>(first.nodes));
    }
  }
  if (run.syncs) AddSyncMetrics(*run.syncs, facts);
  AddIncidentValues(run.incidents, facts);
  if (run.group) AddGroupValues(*run.group, facts);
  AddLostWrites(run.lost_writes, facts);
  AddScalingMetrics(run.steps, facts);
  AddDamageValues(outcome, facts);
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
  if (IsUnknown(name)) return std::nullopt;
  const auto found = facts_.metrics.find(std::string(name));
  return found == facts_.metrics.end() ? std::nullopt : found->second;
}

}  // namespace gossamer::sim
