#include "sim/scenario/expect/expectations.h"

#include <algorithm>
#include <utility>

#include "core/base/words.h"
#include "sim/scenario/expect/run_length.h"
#include "sim/scenario/expect/run_values.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

// These are counted, and judged by expectations of their own.
constexpr std::string_view kNotInAll[] = {"fresh_views", "needed_changes", "progress",
                                          "promptness",  "false_fail",     "operations_finish"};

struct Judgement {
  Verdict verdict = Verdict::kInconclusive;
  std::string reason;
};

std::string EndedEarly(const RunFacts& facts) {
  return "the run ended early, at " + FormatDuration(facts.ended_at);
}

// Returns "22.3s after 60s", or "at 82.3s" when there is nothing to count from.
std::string When(Duration at, std::optional<Duration> base) {
  if (!base) return "at " + FormatDuration(at);
  return FormatDuration(at - *base) + " after " + FormatDuration(*base);
}

// Returns the index of the entry that says how things are at `at`.
size_t EntryAt(const StateHistory& history, Duration at) {
  const auto later = std::upper_bound(history.changes.begin(), history.changes.end(), at,
                                      [](Duration t, const StateChange& c) { return t < c.at; });
  const size_t index = static_cast<size_t>(later - history.changes.begin());
  return index == 0 ? 0 : index - 1;
}

// Returns the entry that says that the state, which is true at `deadline`, falls later without
// another step of the timeline, so that it did not last. Returns nothing if there is none.
const StateChange* FallAfter(const StateHistory& history, size_t index, Duration deadline,
                             const RunFacts& facts) {
  if (index + 1 >= history.changes.size()) return nullptr;
  const StateChange& fall = history.changes[index + 1];
  const bool step_between = std::any_of(facts.steps.begin(), facts.steps.end(), [&](Duration step) {
    return step > deadline && step <= fall.at;
  });
  return step_between ? nullptr : &fall;
}

// Returns when the state fell that is not true in entry `index`: what it lacks may have changed
// since.
Duration FellAt(const StateHistory& history, size_t index) {
  while (index > 0 && !history.changes[index - 1].holds) --index;
  return history.changes[index].at;
}

Judgement JudgeHistory(const Expectation& e, const StateHistory& history, Duration deadline,
                       std::optional<Duration> base, const Scenario& scenario,
                       const RunFacts& facts) {
  const std::string limit = base ? "; the limit is " + FormatDuration(deadline - *base) : "";
  const size_t index = EntryAt(history, deadline);
  const StateChange& then = history.changes[index];
  if (then.holds) {
    if (const StateChange* fall = FallAfter(history, index, deadline, facts)) {
      std::string reason = e.name + " at " + FormatDuration(deadline) + ", but not from " +
                           FormatDuration(fall->at) + " on";
      if (!fall->detail.empty()) reason += ": " + fall->detail;
      return {Verdict::kFail, std::move(reason)};
    }
    if (index == 0) return {Verdict::kPass, e.name + " all the time"};
    if (base && then.at <= *base) {
      return {Verdict::kPass, e.name + " from before " + FormatDuration(*base) + " on" + limit};
    }
    return {Verdict::kPass, e.name + " " + When(then.at, base) + limit};
  }
  std::string reason = "not " + e.name + " at " + FormatDuration(deadline);
  if (!then.detail.empty()) reason += ": " + then.detail;
  const Duration fell_at = then.open_since.value_or(FellAt(history, index));
  const bool open =
      deadline >= facts.ended_at && !then.for_good && (then.open_since || fell_at > Duration{});
  const std::string too_short = open ? TooShortText(scenario, fell_at) : "";
  if (!too_short.empty()) return {Verdict::kInconclusive, reason + "; " + too_short};
  if (index + 1 < history.changes.size()) {
    reason += "; reached " + When(history.changes[index + 1].at, base) + limit;
  }
  return {Verdict::kFail, std::move(reason)};
}

Judgement JudgeState(const Expectation& e, const Scenario& scenario, const RunFacts& facts) {
  const auto history = facts.states.find(e.about == "any" ? e.name : e.name + " " + e.about);
  if (history == facts.states.end() || history->second.changes.empty()) {
    return {Verdict::kInconclusive, "state " + e.name + " was not observed"};
  }
  std::optional<Duration> base;
  Duration deadline;
  if (e.within) {
    base = e.after ? e.after : facts.first_incident;
    if (!base) return {Verdict::kInconclusive, "there is no incident to measure from"};
    deadline = *base + *e.within;
  } else {
    deadline = e.by.value_or(facts.ended_at);
  }
  if (!facts.complete && deadline > facts.ended_at) {
    return {Verdict::kInconclusive, EndedEarly(facts) + ", before " + FormatDuration(deadline)};
  }
  return JudgeHistory(e, history->second, deadline, base, scenario, facts);
}

struct Count {
  uint64_t value = 0;
  std::string first;
};

Count CountOf(const Expectation& e, const RunFacts& facts) {
  const auto& all = e.kind == ExpectKind::kOutput ? facts.output : facts.events;
  const auto counts = all.find(e.name);
  if (counts == all.end()) return {};
  const EventCounts& c = counts->second;
  if (e.about == "live") return {c.live, c.first_live};
  if (e.about == "victims") return {c.victims, c.first_victims};
  return {c.any, c.first_any};
}

// Returns "200", "at most 23s" or "between 1 and 3", in the unit of `metric`.
std::string RangeText(std::string_view metric, std::optional<int64_t> min,
                      std::optional<int64_t> max) {
  const std::string least = FormatMetric(metric, min.value_or(0));
  if (!max) return "at least " + least;
  std::string most = FormatMetric(metric, *max);
  if (min.value_or(0) == *max) return most;
  return min ? "between " + least + " and " + most : "at most " + most;
}

// Names the limits, unless they allow only the value that was found.
std::string AsExpected(const Expectation& e) {
  const bool obvious = e.min == e.max || e.max == 0;
  return obvious ? ", as expected" : ", as expected (" + RangeText(e.name, e.min, e.max) + ")";
}

// Returns "fail-set happened to live nodes 2 times (first at 12.5 s: node 7 about node 3)".
std::string EventText(const Expectation& e, const Count& count) {
  std::string text = e.name + (count.value == 0 ? " never happened" : " happened");
  if (e.kind == ExpectKind::kOutput)
    text = (count.value == 0 ? "the application never printed " : "the application printed ") +
           Quoted(e.name);
  if (e.about != "any") text += e.about == "live" ? " to live nodes" : " to victims";
  if (count.value == 0) return text;
  text += count.value == 1 ? " once" : " " + std::to_string(count.value) + " times";
  if (count.first.empty()) return text;
  return text + (count.value == 1 ? " (at " : " (first at ") + count.first + ")";
}

// A count only grows: too many is final, enough is final, everything else needs the whole run.
Judgement JudgeEvent(const Expectation& e, const RunFacts& facts) {
  const Count count = CountOf(e, facts);
  const int64_t value = static_cast<int64_t>(std::min<uint64_t>(count.value, INT64_MAX));
  const std::optional<int64_t> max = e.never ? 0 : e.max;
  const int64_t min = e.never ? 0 : e.min.value_or(e.max ? 0 : 1);
  const std::string reason = EventText(e, count);
  const std::string demand =
      max == 0 ? ", but must never happen"
               : ", but the count must be " + RangeText("", max ? e.min : min, max);
  if (max && value > *max) return {Verdict::kFail, reason + demand};
  const bool decided = facts.complete || (value >= min && !max);
  if (!decided) return {Verdict::kInconclusive, reason + "; " + EndedEarly(facts)};
  if (value < min) return {Verdict::kFail, reason + demand};
  return {Verdict::kPass, reason + AsExpected(e)};
}

Judgement JudgeMetric(const Expectation& e, const RunFacts& facts) {
  const auto metric = facts.metrics.find(e.name);
  if (metric == facts.metrics.end()) {
    return {Verdict::kInconclusive, "metric " + e.name + " was not measured"};
  }
  const std::string demand = ", but must be " + RangeText(e.name, e.min, e.max);
  const auto note = facts.metric_notes.find(e.name);
  const bool is_final = note != facts.metric_notes.end() && note->second.only_grows && e.max &&
                        metric->second > e.max;
  if (!facts.complete && !is_final) {
    return {Verdict::kInconclusive, "metric " + e.name + ": " + EndedEarly(facts)};
  }
  if (!metric->second) return {Verdict::kFail, e.name + " has no sample" + demand};
  const int64_t value = *metric->second;
  const bool holds = (!e.min || value >= *e.min) && (!e.max || value <= *e.max);
  Judgement judgement = {
      holds ? Verdict::kPass : Verdict::kFail,
      e.name + " is " + FormatMetric(e.name, value) + (holds ? AsExpected(e) : demand)};
  if (const auto unjudged = facts.unjudged.find(e.name);
      holds && e.max && unjudged != facts.unjudged.end())
    return {Verdict::kInconclusive, unjudged->second};
  if (const auto open = facts.uncertainty.find(e.name); open != facts.uncertainty.end()) {
    const int64_t most = value + open->second;
    const bool always = holds && most <= e.max.value_or(most);
    const bool never = value > e.max.value_or(value) || most < e.min.value_or(most);
    if (!always && !never) judgement.verdict = Verdict::kInconclusive;
    judgement.reason = e.name + " is unknown, " + RangeText(e.name, value, most) +
                       (always ? AsExpected(e) : demand);
  }
  if (judgement.verdict == Verdict::kPass || note == facts.metric_notes.end()) return judgement;
  if (note->second.undecided) judgement.verdict = Verdict::kInconclusive;
  judgement.reason += ": " + note->second.text;
  return judgement;
}

Judgement JudgeInvariant(const Expectation& e, const RunFacts& facts) {
  const Violation* first = nullptr;
  size_t count = 0;
  for (const Violation& violation : facts.violations) {
    if (e.name == "all" ? !IsInAll(violation.invariant) : violation.invariant != e.name) continue;
    if (std::ranges::count(e.except, violation.invariant) > 0) continue;
    if (first == nullptr || violation.at < first->at) first = &violation;
    ++count;
  }
  if (first != nullptr) {
    const char* const noun = count == 1 ? " violation of " : " violations, first of ";
    return {Verdict::kFail, std::to_string(count) + noun + first->invariant + " at " +
                                FormatDuration(first->at) + ": " + first->text};
  }
  if (!facts.complete) return {Verdict::kInconclusive, "no violation; " + EndedEarly(facts)};
  const auto unjudged = facts.unjudged.find(e.name);
  if (unjudged != facts.unjudged.end()) return {Verdict::kInconclusive, unjudged->second};
  return {Verdict::kPass, "no violation"};
}

Judgement Judge(const Expectation& e, const Scenario& scenario, const RunFacts& facts) {
  switch (e.kind) {
    case ExpectKind::kState:
      return JudgeState(e, scenario, facts);
    case ExpectKind::kEvent:
      return JudgeEvent(e, facts);
    case ExpectKind::kMetric:
      return JudgeMetric(e, facts);
    case ExpectKind::kOutput:
      if (facts.output.contains(e.name)) return JudgeEvent(e, facts);
      if (facts.unjudged.contains("output")) {
        return {Verdict::kInconclusive,
                "output " + Quoted(e.name) + " cannot be judged: " + facts.unjudged.at("output")};
      }
      return {Verdict::kInconclusive, "output " + Quoted(e.name) + " needs an application"};
    case ExpectKind::kInvariant:
      break;
  }
  return JudgeInvariant(e, facts);
}

}  // namespace

std::string_view VerdictName(Verdict verdict) {
  switch (verdict) {
    case Verdict::kPass:
      return "pass";
    case Verdict::kFail:
      return "fail";
    case Verdict::kInconclusive:
      break;
  }
  return "inconclusive";
}

std::vector<ExpectationResult> Evaluate(const Scenario& scenario, const RunFacts& facts) {
  std::vector<ExpectationResult> results;
  for (size_t i = 0; i < scenario.expect.size(); ++i) {
    const Expectation& e = scenario.expect[i];
    Judgement judgement = Judge(e, scenario, facts);
    results.push_back({i, judgement.verdict, std::move(judgement.reason)});
    if (e.is_default_limit && e.kind == ExpectKind::kMetric && judgement.verdict == Verdict::kFail)
      results.back().over_default = facts.metrics.at(e.name);
  }
  return results;
}

Verdict Combined(const std::vector<ExpectationResult>& results) {
  const auto has = [&](Verdict verdict) {
    return std::any_of(results.begin(), results.end(),
                       [&](const ExpectationResult& r) { return r.verdict == verdict; });
  };
  if (has(Verdict::kFail)) return Verdict::kFail;
  return has(Verdict::kInconclusive) ? Verdict::kInconclusive : Verdict::kPass;
}

bool ConcernsApplication(const Expectation& expectation) {
  return expectation.kind == ExpectKind::kOutput ||
         (expectation.kind == ExpectKind::kMetric && expectation.name.starts_with("app-"));
}

void ExpectApplicationToRecover(Scenario* scenario) {
  for (const std::string name : {"app-failures", "app-unrecovered"}) {
    const auto bounds = [&](const Expectation& e) {
      return e.kind == ExpectKind::kMetric && e.name == name;
    };
    if (std::ranges::any_of(scenario->expect, bounds)) continue;
    Expectation& e = scenario->expect.emplace_back();
    e.kind = ExpectKind::kMetric;
    e.name = name;
    e.max = 0;
    e.text = name + " at most 0";
  }
}

const std::vector<NameInfo>& StateNames() {
  static const std::vector<NameInfo> kNames = {
      {"covered",
       "every slot that ever had an owner has a live primary that is not marked FAIL, in its own "
       "view and in that of half of the live nodes, and no slot remains unserved"},
      {"converged", "all live nodes have the same view of slots, epochs and roles"},
      {"ok", "every live node reports cluster_state:ok, and no slot remains unserved"},
      {"served",
       "the owner of every slot would answer a client, and service does not keep going down"},
  };
  return kNames;
}

const std::vector<MetricInfo>& Metrics() {
  static const std::vector<MetricInfo> kMetrics = [] {
    std::vector<MetricInfo> metrics;
    for (const RunValue& value : RunValues()) {
      if (!value.uses.metric) continue;
      metrics.push_back({value.name, value.unit == ValueUnit::kSampledMicros, value.about});
    }
    return metrics;
  }();
  return kMetrics;
}

const std::vector<std::string_view>& MetricStatistics() {
  static const std::vector<std::string_view> kStatistics = {"min", "p50", "p90",
                                                            "p99", "max", "count"};
  return kStatistics;
}

std::vector<std::string> MetricNames() {
  std::vector<std::string> names;
  for (const MetricInfo& metric : Metrics()) {
    if (!metric.sampled) {
      names.emplace_back(metric.name);
      continue;
    }
    for (const std::string_view statistic : MetricStatistics()) {
      names.push_back(std::string(metric.name) + "." + std::string(statistic));
    }
  }
  return names;
}

std::optional<MetricUnit> MetricUnitOf(std::string_view name) {
  const std::vector<std::string> names = MetricNames();
  if (std::find(names.begin(), names.end(), name) == names.end()) return std::nullopt;
  const ValueUnit unit = RunValueNamed(name.substr(0, name.find('.'))).unit;
  if (unit == ValueUnit::kPpm) return MetricUnit::kShare;
  const bool time = unit != ValueUnit::kCount && !name.ends_with(".count");
  return time ? MetricUnit::kMicroseconds : MetricUnit::kCount;
}

std::string FormatMetric(std::string_view name, int64_t value) {
  switch (MetricUnitOf(name).value_or(MetricUnit::kCount)) {
    case MetricUnit::kMicroseconds:
      return FormatDuration(Micros(value));
    case MetricUnit::kShare:
      return FormatShare(Ppm{static_cast<uint32_t>(value)});
    case MetricUnit::kCount:
      break;
  }
  return std::to_string(value);
}

bool NeedsPrograms(std::string_view invariant) {
  constexpr std::string_view kOfPrograms[] = {"no_crash", "no_hang", "valid_replies", "no_alarm",
                                              "consistent_info"};
  return NeedsGroup(invariant) || std::ranges::count(kOfPrograms, invariant) > 0;
}

bool NeedsGroup(std::string_view invariant) {
  return invariant == "one_leader" || invariant == "group_settles";
}

bool JudgesGroups(std::string_view invariant) {
  constexpr std::string_view kOfData[] = {
      "all", "no_lost_write", "kept_writes", "confirmed_writes", "replica_data", "restored_data"};
  return std::ranges::count(kOfData, invariant) > 0 ||
         (NeedsPrograms(invariant) && invariant != "consistent_info");
}

bool MeasuresGroups(std::string_view metric) {
  constexpr std::string_view kPrefixes[] = {"app-", "client", "slots-out", "refused",
                                            "never-recovers"};
  constexpr std::string_view kNames[] = {
      "down-at-end",        "emptied-shards",    "failed-operations", "failovers",
      "loss-window",        "lost-initial-keys", "lost-shards",       "read-downtime",
      "single-copy-shards", "two-primaries",     "unserved-slots",    "unstable",
      "excess-loss",        "unverified-shards", "unassigned-slots",  "violations",
      "live-nodes",         "unsynced-shards",   "write-downtime"};
  return std::ranges::contains(kNames, metric) ||
         std::ranges::any_of(kPrefixes,
                             [&](std::string_view one) { return metric.starts_with(one); });
}

bool JudgesPrograms(std::string_view invariant) {
  constexpr std::string_view kFromOutside[] = {"all",
                                               "vote_once",
                                               "quorum_win",
                                               "epoch_owner",
                                               "durable_vote",
                                               "epochs_monotonic",
                                               "replication_tree",
                                               "one_owner",
                                               "minority_stops",
                                               "bounded_tables",
                                               "quorum_fail",
                                               "linearizable",
                                               "no_lost_write",
                                               "kept_writes",
                                               "confirmed_writes",
                                               "replica_data",
                                               "restored_data",
                                               "slot_maps",
                                               "replica_progress",
                                               "operation_progress",
                                               "operations_finish",
                                               "complete_scan",
                                               "shard_settles",
                                               "one_primary",
                                               "convergence",
                                               "progress",
                                               "false_fail"};
  return NeedsPrograms(invariant) || std::ranges::count(kFromOutside, invariant) > 0;
}

bool IsInAll(std::string_view invariant) { return std::ranges::count(kNotInAll, invariant) == 0; }

namespace {

constexpr NameInfo kInvariants[] = {
    {"all",
     "every invariant below except fresh_views, needed_changes, progress, promptness, false_fail "
     "and operations_finish"},
    {"vote_once", "a voter grants one vote per epoch, across restarts"},
    {"quorum_win", "an election is won with votes of a quorum in its own epoch"},
    {"epoch_owner", "an epoch won by election belongs to one node"},
    {"durable_vote", "votes and vote requests are sent only after they are on disk"},
    {"epochs_monotonic", "epochs never decrease, except by RESET HARD"},
    {"replication_tree", "in every view, replicas follow primaries, without cycles or long chains"},
    {"one_owner",
     "two primaries that can reach each other do not both serve a slot for more than T"},
    {"one_writer",
     "with leases, no successor serves while the old primary may still accept writes"},
    {"minority_stops",
     "a primary that cannot reach a majority reports the cluster as down within 2 T"},
    {"saved_state", "a node's nodes.conf reads back as the same state"},
    {"bounded_tables", "no node table grows far beyond the real number of nodes"},
    {"quorum_fail", "FAIL is decided by a quorum of primaries that suspected the node"},
    {"failover_ends", "a manual failover succeeds or ends within its timeout"},
    {"fit_replica", "no replica starts an election if it is ineligible or its data is too old"},
    {"lost_writes", "no acknowledged write is lost that the successor had received"},
    {"kept_writes",
     "an acknowledged write is lost only if the configuration and the faults permit it"},
    {"linearizable",
     "between failovers and restarts, mixed clients see each key as one copy; strict form: all "
     "clients, always"},
    {"exclusive_writes", "with leases, a replaced primary answers no command after its successor"},
    {"confirmed_writes", "the copies that WAIT and WAITAOF count exist, and survive a promotion"},
    {"replica_data", "a replica has the data that its primary had at the same offset"},
    {"restored_data",
     "a node's files hold data that it once had, at least as recent as it has promised"},
    {"sync_status", "the replication link status and acknowledged offsets are accurate"},
    {"complete_scan", "SCAN returns every key that existed throughout"},
    {"bounded_memory", "the replication backlog and the keys stay within their limits"},
    {"no_lost_write",
     "no acknowledged write is lost; in `all` only with sync-replication; either way it makes "
     "linearizable strict"},
    {"sync_progress",
     "with sync-replication, a shard whose complete copy reaches a majority of its committee "
     "accepts writes"},
    {"forgotten_stay", "gossip does not re-add a node that was removed with CLUSTER FORGET"},
    {"shard_settles", "no shard has more than ten elections won within T"},
    {"internal_state", "the data structures of each node satisfy their own invariants"},
    {"needed_eviction", "no key is evicted while the data are well below maxmemory"},
    {"owned_keys", "a serving primary keeps no keys of other nodes' slots, unless it imports them"},
    {"sync_rules",
     "the terms, records and read leases of synchronous replication follow its safety rules"},
    {"durable_claim", "a primary accepts writes only for slots that its nodes.conf assigns to it"},
    {"fresh_views", "late messages do not undo what a node has learned about a failover"},
    {"needed_changes",
     "slots, shards and members change only after an operator's command or as configured"},
    {"one_primary",
     "after faults have ended and the cluster has settled, no shard has two primaries"},
    {"convergence",
     "after faults have ended and the cluster has settled, live nodes agree on slots, roles and "
     "epochs"},
    {"progress", "a connected majority of sound primaries serves, whatever other faults persist"},
    {"promptness", "a calm cluster handles a single failure or planned failover in time"},
    {"false_fail", "no live, reachable node is marked FAIL"},
    {"no_crash", "with --binary, no program crashes, fails an assertion or exits with an error"},
    {"no_hang", "with --binary, no program loops forever"},
    {"slot_maps", "with a workload, CLUSTER SLOTS, SHARDS and NODES agree on each slot's owner"},
    {"replica_progress", "with a workload, every replica gets in sync once all faults have ended"},
    {"operation_progress",
     "with a workload, planned failovers and slot migrations finish in a calm cluster"},
    {"disk_waits",
     "clients wait for an fsync only if the configuration or a command such as SAVE asks for it"},
    {"valid_replies",
     "with --binary, every command gets exactly one reply, of its documented type"},
    {"no_alarm", "with --binary, no server logs a critical error or a protocol error"},
    {"consistent_info",
     "with --binary, a node's answers about itself agree with each other and with its keys"},
    {"one_leader", "at most one Sentinel is elected in an epoch"},
    {"group_settles",
     "a group that is left alone agrees on one working primary, unless its settings or its lost "
     "members rule that out"},
    {"operations_finish",
     "with a workload, every planned failover, slot migration and sync that has begun is finished "
     "at the end, whatever else has happened"},
};

}  // namespace

const std::vector<NameInfo>& InvariantNames() {
  static const std::vector<NameInfo> kNames(std::begin(kInvariants), std::end(kInvariants));
  return kNames;
}

}  // namespace gossamer::sim
