#include "sim/measure/outcome.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/measure/downtime.h"
#include "sim/measure/interruptions.h"
#include "sim/measure/phases.h"
#include "sim/model/common/group_report.h"
#include "sim/scenario/expect/default_limits.h"
#include "sim/scenario/expect/run_length.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

// Interruptions that are closer than this are one and the same to a user.
constexpr Duration kSameInterruption = Seconds(1);
// Errors have stopped when none came for so many of their mean intervals.
constexpr int64_t kQuietIntervals = 10;

// ---- Primaries ----

// Says whether an action of this kind ended the primary's process.
bool EndedBy(const RunReport& run, const PrimaryExit& exit, ActionKind action) {
  return std::any_of(run.steps.begin(), run.steps.end(), [&](const TimelineStep& step) {
    const bool in_time =
        action == ActionKind::kRollingRestart ? step.at <= exit.at : step.at == exit.at;
    return in_time && step.word == ActionName(action) &&
           std::find(step.nodes.begin(), step.nodes.end(), exit.node) != step.nodes.end();
  });
}

void AddPrimaries(const RunReport& run, Outcome* out) {
  std::set<NodeIndex> down;
  std::set<int64_t> shards;
  for (const IncidentTimes& incident : run.incidents) {
    for (const VictimTimes& victim : incident.victims) {
      if (!victim.was_primary) continue;
      down.insert(victim.node);
      shards.insert(victim.shard);
    }
  }
  out->successors_down = shards.size() < down.size();
  out->is_group = run.group != nullptr;
  for (size_t i = 0; out->is_group && i < run.group->failovers.size(); ++i) {
    const GroupFailover& one = run.group->failovers[i];
    if (one.suspected_at || one.down_at) down.insert(NodeIndex{one.primary});
    out->successors_down = down.size() > 1;
  }
  std::set<NodeIndex> restarted;
  for (const PrimaryExit& exit : run.primary_exits) {
    if (EndedBy(run, exit, ActionKind::kRestart) ||
        EndedBy(run, exit, ActionKind::kAddressChange)) {
      restarted.insert(exit.node);
    } else if (!EndedBy(run, exit, ActionKind::kRollingRestart)) {
      down.insert(exit.node);  // a server can also end by itself, after a disk error
    }
  }
  out->primaries_down = static_cast<uint32_t>(down.size());
  out->primaries_restarted = static_cast<uint32_t>(restarted.size());
  const std::optional<WorkloadSpec>& workload = run.scenario.workload;
  out->restarted_without_saving =
      !restarted.empty() && workload && workload->persistence < WorkloadSpec::Persistence::kAll;
  const auto first =
      std::min_element(run.incidents.begin(), run.incidents.end(),
                       [](const IncidentTimes& a, const IncidentTimes& b) { return a.at < b.at; });
  out->primaries =
      first == run.incidents.end() ? static_cast<uint32_t>(run.scenario.shards) : first->voters;
}

// ---- Slots ----

// The totals of a list of outages.
struct OutageTotals {
  uint32_t slots = 0;            // that had any
  SlotSet open;                  // at the end
  std::vector<Duration> back;    // the sorted totals of the other slots
  std::vector<Duration> to_end;  // those of the open slots, up to the end
  std::set<int64_t> open_shards;
};

OutageTotals TotalsOf(const std::vector<SlotOutage>& outages, Instant end) {
  OutageTotals totals;
  if (outages.empty()) return totals;
  std::vector<Duration> by_slot(kSlots);
  for (const SlotOutage& outage : outages) {
    const Duration length = outage.until.value_or(end) - outage.from;
    for (const SlotRange& range : outage.ranges) {
      for (uint32_t slot = range.first; slot <= range.last; ++slot) by_slot[slot] += length;
      if (!outage.until) totals.open.SetRange(range);
    }
    if (!outage.until && outage.shard >= 0) totals.open_shards.insert(outage.shard);
  }
  for (Slot slot = 0; slot < kSlots; ++slot) {
    if (totals.open.test(slot)) {
      totals.to_end.push_back(by_slot[slot]);
    } else if (by_slot[slot] > Duration{}) {
      totals.back.push_back(by_slot[slot]);
    }
  }
  std::sort(totals.back.begin(), totals.back.end());
  std::sort(totals.to_end.begin(), totals.to_end.end());
  totals.slots = static_cast<uint32_t>(totals.back.size() + totals.to_end.size());
  return totals;
}

uint32_t PeakOf(const std::vector<SlotOutage>& outages) {
  std::map<Instant, int64_t> changes;
  for (const SlotOutage& outage : outages) {
    changes[outage.from] += outage.slots;
    if (outage.until) changes[*outage.until] -= outage.slots;
  }
  int64_t slots = 0;
  int64_t peak = 0;
  for (const auto& [at, change] : changes) peak = std::max(peak, slots += change);
  return static_cast<uint32_t>(peak);
}

void AddSlots(const RunReport& run, Outcome* out) {
  const Instant end = run.result.ended_at;
  const OutageTotals no_server = TotalsOf(run.outages, end);
  out->slots_out = no_server.slots;
  out->slots_out_peak = PeakOf(run.outages);
  out->slots_out_at_end = no_server.open.count();
  const std::vector<Duration>& lengths = no_server.back.empty() ? no_server.to_end : no_server.back;
  if (!lengths.empty()) {
    out->out_shortest = lengths.front();
    out->out_median = Quantile(lengths, 50);
    out->out_worst = lengths.back();
  }
  std::set<int64_t> lost;
  for (const SlotOutage& outage : run.outages) {
    if (outage.lost && outage.shard >= 0) lost.insert(outage.shard);
  }
  out->lost_shards.assign(lost.begin(), lost.end());

  const OutageTotals refused = TotalsOf(run.refused_slots, end);
  out->slots_refused = refused.slots;
  if (!refused.back.empty()) out->refused_worst = refused.back.back();
  out->slots_read_only_at_end = TotalsOf(run.read_only_slots, end).open.count();
  for (const RefusedTime& refusal : run.refusals) {
    out->refused += refusal.until.value_or(end) - refusal.from;
    out->refused_at_end = !refusal.until;
  }

  SlotSet unserved = no_server.open;
  unserved |= refused.open;
  if (!run.formed) {
    unserved = SlotSet::All();
    out->slots_out = out->slots_out_at_end = out->slots_out_peak = kSlots;
    out->out_median = out->out_worst = end - Instant{};
  }
  out->slots_unassigned = run.formed ? run.unassigned_slots : 0;
  out->slots_unserved = unserved.count();
  out->details.unserved = unserved.Ranges();
  const std::set<int64_t>& shards = (no_server.open.empty() ? refused : no_server).open_shards;
  out->unserved_shards.assign(shards.begin(), shards.end());
  out->cause = run.formed ? run.unserved_cause : "the cluster has never formed";
}

// ---- Whether service came back and stayed ----

// Returns every time in which something was not served. They overlap, and are sorted by begin.
std::vector<Interruption> AllInterruptions(const RunReport& run) {
  std::vector<Interruption> all;
  if (!run.formed) all.push_back({Instant{}, {}});
  AddPeriods(run.outages, &all);
  AddPeriods(run.refused_slots, &all);
  for (const RefusedTime& refusal : run.refusals) all.push_back({refusal.from, refusal.until});
  std::stable_sort(all.begin(), all.end(),
                   [](const Interruption& a, const Interruption& b) { return a.from < b.from; });
  return all;
}

// Returns the last fault, action or change of a process up to `at`, or the start of the run.
Instant LastDisturbance(const RunReport& run, Instant at) {
  const auto later = std::upper_bound(run.disturbances.begin(), run.disturbances.end(), at);
  return later == run.disturbances.begin() ? Instant{} : *(later - 1);
}

// Says whether the cluster has not had the time to repair what went wrong at `since`.
bool EndsTooSoon(const RunReport& run, Instant since) {
  if (!IsComplete(run)) return true;
  // Nodes refuse requests only a node timeout after the fault, and that time counts too.
  const Instant fault = LastDisturbance(run, since);
  if (!run.disturbances.empty() && since - fault <= AnswerTime(run.scenario)) since = fault;
  return !TooShortText(run.scenario, since - Instant{}).empty();
}

void AddRelapses(const RunReport& run, Outcome* out) {
  const std::vector<Interruption> all = Merged(out->details.interruptions, kSameInterruption);
  const Instant last = LastDisturbance(run, kNever);
  const Duration settling = AnswerTime(run.scenario);
  Duration longest_gap;
  for (size_t i = 1; i < all.size(); ++i) {
    const Instant back = all[i - 1].until.value_or(kNever);
    if (back < last || all[i].from <= last + settling) continue;
    ++out->relapses;
    longest_gap = std::max(longest_gap, all[i].from - back);
  }
  if (out->relapses < 2) return;
  const Duration quiet = run.result.ended_at - all.back().until.value_or(run.result.ended_at);
  out->unstable = quiet < std::max(longest_gap * 2, settling);
}

void AddService(const RunReport& run, Outcome* out) {
  const std::vector<Interruption> all = AllInterruptions(run);
  out->details.interruptions = Merged(all, Duration{});
  AddRelapses(run, out);
  const auto open =
      std::find_if(all.begin(), all.end(), [](const Interruption& one) { return !one.until; });
  if (open == all.end()) return;
  out->unserved_since = open->from;
  // More time does not bring a lost shard back.
  out->too_soon = EndsTooSoon(run, open->from) && (out->lost_shards.empty() || !IsComplete(run));
}

// REQUIRES: `outages` are sorted by begin.
uint32_t CountPeriods(const std::vector<SlotOutage>& outages) {
  std::vector<Interruption> all;
  AddPeriods(outages, &all);
  return static_cast<uint32_t>(Merged(all, Duration{}).size());
}

// ---- Rolling restarts ----

void AddRollingRestarts(const RunReport& run, Outcome* out) {
  std::vector<Interruption> periods;
  for (const RollingRestart& restart : run.rolling_restarts) {
    if (restart.nodes == 0) continue;
    out->to_restart += static_cast<uint32_t>(restart.nodes);
    out->restarted += static_cast<uint32_t>(restart.restarted);
    out->write_pause = std::max(out->write_pause, restart.longest_pause);
    out->restart_unfinished = out->restart_unfinished || !restart.took;
    periods.push_back({restart.began, {}});
    if (restart.took) periods.back().until = restart.began + *restart.took;
  }
  out->restart_length = TotalTime(std::move(periods), run.result.ended_at);
}

// ---- Operations ----

// A fault or a restart is refused only if its node is already in the desired state.
bool IsCommand(const TimelineStep& step) {
  // An action that hit no node was not tried, but a migration still leaves its slots unmoved.
  if (step.nodes.empty()) return step.word == ActionName(ActionKind::kMigrateSlots);
  if (step.word == ActionName(ActionKind::kRestart) ||
      step.word == ActionName(ActionKind::kRollingRestart)) {
    return false;
  }
  return std::ranges::any_of(ActionKinds(), [&](const auto& a) { return a.word == step.word; });
}

std::vector<std::string> FailedOperationsOf(const RunReport& run) {
  std::vector<std::string> failed;
  for (const TimelineStep& step : run.steps) {
    if (step.progress) {
      if (step.progress->took && !step.progress->gave_up) continue;
      failed.push_back(step.text + ": " + ProgressText(*step.progress));
      if (step.progress->gave_up && !step.refusals.empty()) {
        failed.back() += "; " + step.refusals.front();
      }
    } else if (!step.refusals.empty() && IsCommand(step)) {
      failed.push_back(step.text + " was refused: " + step.refusals.front());
    }
  }
  for (const FailedFailover& failover : run.failed_failovers) {
    failed.push_back(absl::StrCat("the manual failover to ", run.names.Text(failover.replica.value),
                                  " at ", SecondsText(failover.began - Instant{}), " s ",
                                  failover.timed_out ? "timed out" : "did not complete"));
  }
  for (const RollingRestart& restart : run.rolling_restarts) {
    if (restart.nodes == 0 || restart.took) continue;
    failed.push_back("the run ended during a rolling restart: " + RollingText(restart));
  }
  // Some error replies are whole sentences.
  for (std::string& clause : failed) {
    if (clause.ends_with('.')) clause.pop_back();
  }
  return failed;
}

// ---- Clients ----

// Says whether errors go on at the end, at the pace that they have had since `since`. A client that
// rarely asks a shard may have failed there last, long after the cause has gone.
bool ErrorsContinue(const ClientResult& seen, Instant since, Instant end) {
  Instant first = kNever;
  int64_t errors = 0;
  for (const ErrorTime& time : seen.error_times) {
    if (time.to < since) continue;
    first = std::min(first, time.from);
    errors += static_cast<int64_t>(time.errors);
  }
  if (errors < 2) return errors == 1;
  const Instant last = seen.error_times.back().to;
  return end - last <= std::max((last - first) * kQuietIntervals / errors, Seconds(1));
}

ClientOutcome WritesOf(const ClientResult& seen) {
  ClientOutcome out;
  out.acknowledged = seen.acknowledged;
  out.lost = seen.lost;
  out.unknown = seen.unknown;
  out.out_of_reach = seen.out_of_reach;
  out.evicted = seen.evicted;
  out.possibly_lost = seen.possibly_lost;
  return out;
}

// REQUIRES: `service` has everything about slots.
ClientOutcome ClientsOf(const RunReport& run, const Outcome& service) {
  const ClientResult& seen = *run.result.clients;
  ClientOutcome out = WritesOf(seen);
  out.requests = seen.requests;
  out.errors = seen.failed();
  out.error_time = seen.error_time();
  out.slowest = Micros(static_cast<int64_t>(seen.latency.max_us()));
  out.waiting = seen.hanging;
  out.longest_wait = seen.longest_wait;
  out.stale_reads = seen.stale_reads;
  out.stalest = seen.stalest;
  for (const uint64_t hanging : seen.series.Hanging()) {
    out.peak_hanging = std::max(out.peak_hanging, hanging);
  }
  out.count = static_cast<uint32_t>(seen.at_end.size());
  // An interruption that has ended explains the errors before its end.
  Instant explained;
  if (const auto& all = service.details.interruptions; !all.empty()) {
    explained = all.back().until.value_or(all.back().from);
  }
  const bool continues =
      service.down_at_end() || ErrorsContinue(seen, explained, run.result.ended_at);
  Instant since = kNever;
  for (const ClientAtEnd& client : seen.at_end) {
    const bool fails = continues && client.failing_at != kNever && client.failing_at >= explained;
    if (fails) since = std::min({since, client.failing_at, seen.error_times.back().from});
    since = std::min(since, client.hanging_since);
    out.errors_at_end = out.errors_at_end || fails;
    if (!fails && client.hanging_since == kNever) continue;
    out.lost_addresses = out.lost_addresses || client.has_vacant_address;
    ++out.unrecovered;
  }
  out.too_soon =
      out.unrecovered > 0 && (service.down_at_end() ? service.too_soon : EndsTooSoon(run, since));
  return out;
}

// REQUIRES: `outcome` has everything about slots and clients.
std::optional<Duration> RecoveryTime(const RunReport& run, const Outcome& outcome) {
  if (!IsRecovered(std::max(outcome.service(), outcome.all_clients()))) return std::nullopt;
  std::vector<Interruption> all = outcome.details.interruptions;
  if (run.app) {
    for (const ApplicationReport::Gap& gap : run.app->gaps) all.push_back({gap.from, gap.until});
  }
  if (outcome.clients) {
    for (const ErrorTime& time : run.result.clients->error_times) {
      all.push_back({time.from, time.to});
    }
    for (const HangTime& time : run.result.clients->hang_times) all.push_back({time.from, time.to});
  }
  Duration longest;
  for (const Interruption& one : SortedAndMerged(std::move(all))) {
    const Instant until = one.until.value_or(run.result.ended_at);
    // A request that a fault hits was sent shortly before it.
    const auto next = std::lower_bound(run.disturbances.begin(), run.disturbances.end(), one.from);
    Instant cause = next == run.disturbances.begin() ? one.from : *(next - 1);
    if (next != run.disturbances.end() && *next <= std::min(until, one.from + kSameInterruption)) {
      cause = *next;
    }
    longest = std::max(longest, until - cause);
  }
  return longest;
}

// ---- Data ----

void AddLosses(const RunReport& run, Outcome* out) {
  out->emptied_shards = run.result.emptied_shards;
  out->unverified_shards = run.result.unverified_shards;
  out->lost_initial_keys = run.result.lost_initial_keys;
  out->explained_loss = ExplainedLoss(run.scenario);
  out->failed_over = std::ranges::any_of(run.history.changes, [](const auto& change) {
    return change.state.election == NodeState::Election::kPromoted;
  });
  const auto note_loss = [&](uint32_t node, Instant last_write, Instant at) {
    out->lost_at = at;
    out->last_lost_write = last_write;
    if (node < run.history.nodes.size()) out->losing_shard = run.history.nodes[node].shard;
  };
  if (const ClientResult* seen = run.result.writes()) {
    const LossWindow& window = seen->loss_window;
    const LossWindow& widest = seen->widest_loss_window;
    if (seen->possibly_lost + seen->application.unknown > 0)
      out->possible_loss_window = widest.length();
    if (seen->lost > 0) {
      out->loss_window = window.length();
      note_loss(window.node, window.last, window.lost_at);
    } else if (out->lost_initial_keys > 0) {
      note_loss(widest.node, widest.lost_at, widest.lost_at);
    }
  }
  if (run.scenario.replication.write_bytes_per_s == 0) return;
  out->lost_bytes = 0;
  out->may_lose_more_bytes = run.has_resumed_primary;
  for (const LostWrites& lost : run.lost_writes) {
    *out->lost_bytes += static_cast<uint64_t>(lost.bytes);
    if (lost.writes > out->lost_writes) note_loss(lost.from.value, lost.at, lost.at);
    out->lost_writes = std::max(out->lost_writes, lost.writes);
  }
  out->loss_window = out->lost_writes;
}

// Only a failover or an interruption explains a loss, and only of the writes that an isolated
// primary accepted.
bool HasExcessLoss(const Outcome& o, bool interrupted) {
  const bool explained = (interrupted || o.failed_over) && o.loss_window <= o.explained_loss;
  return o.lost_initial_keys > 0 || (o.loses_writes() && !explained);
}

}  // namespace

Recovery ClientOutcome::recovery() const {
  if (unrecovered > 0 || waiting > 0) return too_soon ? Recovery::kUndecided : Recovery::kNever;
  const bool affected = errors > 0 || slowest > ClientResult::kHangsAfter;
  return affected ? Recovery::kRecovered : Recovery::kUnaffected;
}

Recovery Outcome::service() const {
  if (down_at_end() && !too_soon) return Recovery::kNever;
  if (unstable) return Recovery::kUnstable;
  if (down_at_end()) return Recovery::kUndecided;
  const bool affected = slots_out > 0 || slots_refused > 0 || refused > Duration{};
  return affected ? Recovery::kRecovered : Recovery::kUnaffected;
}

Recovery Outcome::all_clients() const {
  const Recovery of_workload = clients ? clients->recovery() : Recovery::kUnaffected;
  if (!application || application->state == ApplicationState::kUnaffected) return of_workload;
  if (application->state > ApplicationState::kUndecided) return Recovery::kNever;
  if (!application->passes()) return std::max(of_workload, Recovery::kUndecided);
  // A program that has finished may have noticed nothing.
  const bool affected = application->failed > 0 || application->recovery > Duration{};
  return std::max(of_workload, affected ? Recovery::kRecovered : Recovery::kUnaffected);
}

Outcome OutcomeOf(const RunReport& run) {
  Outcome out;
  AddPrimaries(run, &out);
  AddSlots(run, &out);
  AddService(run, &out);
  out.outage_periods = CountPeriods(run.outages);
  AddRollingRestarts(run, &out);
  out.details.needless_failovers = run.needless_failovers;
  for (const NeedlessFailover& failover : run.needless_failovers) {
    ++(failover.paused ? out.failovers_of_paused : out.failovers_of_slow);
  }
  if (run.result.clients != nullptr) out.clients = ClientsOf(run, out);
  if (!out.clients && run.result.writes() != nullptr)
    out.application_writes = WritesOf(*run.result.writes());
  if (run.app) out.application = run.app->outcome;
  out.recovery_time = RecoveryTime(run, out);
  AddDowntime(run, &out);
  AddLosses(run, &out);
  out.copies = run.copies;
  out.failed_operations = FailedOperationsOf(run);
  return out;
}

std::vector<DamageKind> Damage::Kinds() const {
  std::vector<DamageKind> kinds;
  for (size_t i = 0; i < kCount<DamageKind>; ++i) {
    if (amounts[i] > 0) kinds.push_back(static_cast<DamageKind>(i));
  }
  return kinds;
}

std::optional<DamageKind> Damage::Headline() const {
  for (const DamageKind kind : Kinds()) {
    if (kind != DamageKind::kSingleCopies) return kind;
  }
  return std::nullopt;
}

Damage DamageOf(const Outcome& outcome) {
  using enum DamageKind;
  const ClientOutcome clients = outcome.writes() != nullptr ? *outcome.writes() : ClientOutcome();
  const Recovery service = outcome.service();
  const Recovery all_clients = outcome.all_clients();
  const bool interrupted = std::max(service, all_clients) != Recovery::kUnaffected;
  Damage damage;
  damage[kErasedShards] = std::ssize(outcome.emptied_shards);
  damage[kLostWrites] = HasExcessLoss(outcome, interrupted) ? 1 : 0;
  damage[kDown] = outcome.slots_unassigned;
  if (service == Recovery::kNever) {
    damage[kDown] += std::max({outcome.slots_unserved, outcome.slots_out_at_end, 1U});
    damage[kDeadShards] = std::ssize(outcome.lost_shards);
  }
  damage[kUnstable] = service == Recovery::kUnstable ? 1 : 0;
  damage[kClientsStuck] = all_clients == Recovery::kNever ? 1 : 0;
  damage[kUndecided] =
      service == Recovery::kUndecided || all_clients == Recovery::kUndecided ? 1 : 0;
  damage[kUnknownWrites] =
      static_cast<int64_t>(clients.unknown) + std::ssize(outcome.unverified_shards);
  damage[kSingleCopies] = std::ssize(outcome.copies.single);
  damage[kUnsyncedShards] = std::ssize(outcome.copies.unsynced);
  damage[kFailedOperations] = std::ssize(outcome.failed_operations);
  damage[kOutageExtent] = interrupted ? std::max(outcome.slots_out_peak, 1U) : 0;
  damage[kOutageLength] = interrupted ? outcome.recovery_time.value_or(Duration{}).us : 0;
  damage[kStaleReads] =
      clients.stalest >= Seconds(1) ? static_cast<int64_t>(clients.stale_reads) : 0;
  return damage;
}

}  // namespace gossamer::sim
