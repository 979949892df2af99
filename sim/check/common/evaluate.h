// Evaluate() decides whether a finished run did what its scenario's `expect` list demands.
//
// The report fills RunFacts from what it observed; nothing here looks at a world. What a run that
// ended early could still have decided either way is inconclusive, never a pass. SOURCE:
// tools/manual/simulator/scenarios.md. Thread safety: values and pure functions. Errors: none, as
// the loader has checked every name.
#ifndef GOSSAMER_SIM_CHECK_COMMON_EVALUATE_H_
#define GOSSAMER_SIM_CHECK_COMMON_EVALUATE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/check/common/verdict.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// All times below are virtual times since the start of the run.

// A StateChange is one change of a state, with a few words for reports: "3 of 666 shards without an
// owner: 4, 17, 201".
struct StateChange {
  Duration at;
  bool holds = false;
  std::string detail;
  // It is set when nothing that goes on by itself can make the state hold again, as data are lost.
  bool for_good = false;
  // Of the last change: since when that which is still missing at the end has been missing, if that
  // is not `at`.
  std::optional<Duration> open_since = std::nullopt;
};

// INVARIANT: `changes` rises in time and alternates; its first entry is the value at time zero.
struct StateHistory {
  std::vector<StateChange> changes;
};

// EventCounts say how often an event of one type happened, by whom it was about. One event may
// count in several columns.
struct EventCounts {
  // `live` counts events about a node that, at that instant, was live (running, neither paused nor
  // on a lost host, and reachable for most live voting primaries under the faults in force), and
  // had been so for the last node-timeout.
  uint64_t live = 0;
  // `victims` counts events about a node that the target of some incident selected, from that
  // incident until its end or the node's restart.
  uint64_t victims = 0;
  // `any` counts all of them, also those without a subject.
  uint64_t any = 0;
  // This is the first event that `live` counts, in words: "12.503 s: node 7 about node 3". It may
  // be empty.
  std::string first_live;
  std::string first_victims;
  std::string first_any;
};

// A MetricNote explains the value of a metric.
struct MetricNote {
  std::string text;
  bool undecided = false;   // the run ends too soon for this value to count as a failure
  bool only_grows = false;  // so a value above the limit also fails a run that ended early
};

struct RunFacts {
  Duration ended_at;      // how far the run came
  bool complete = false;  // it reached the scenario's duration
  std::optional<Duration> first_incident;

  // These are the moments at which the timeline did something or its faults ended. They rise.
  std::vector<Duration> steps;

  // States and metrics stand by name; "covered survivors" is the state with `about: survivors`. A
  // state of StateNames() or a metric of MetricNames() that is absent was not measured, so what is
  // expected of it is inconclusive. A metric that is present but empty had no sample (no FAIL at
  // all: no fail.p99), and a bound on nothing fails.
  std::map<std::string, StateHistory> states;
  std::map<std::string, std::optional<int64_t>> metrics;
  // Events stand by the name of their type. A type that is absent never happened.
  std::map<std::string, EventCounts> events;
  // These come from all checkers that ran.
  std::vector<Violation> violations;
  std::map<std::string, MetricNote> metric_notes;
  // The invariants that judged no case, each with a text that says so.
  std::map<std::string, std::string> unjudged = {};
  // The metrics that may be higher than measured, and by how much.
  std::map<std::string, int64_t> uncertainty = {};
  // The application's lines, by the text of an `output` expectation. Only `any` counts. A text that
  // is absent was not looked for.
  std::map<std::string, EventCounts> output = {};
};

struct ExpectationResult {
  size_t index = 0;  // in Scenario::expect
  Verdict verdict = Verdict::kInconclusive;
  std::string reason;  // one line, with the measured value: "covered 22.8 s after the first
                       // incident, at most 25 s"
  // The value of a metric that exceeds its default limit.
  std::optional<int64_t> over_default = std::nullopt;
};

// Returns one result per entry of scenario.expect, in its order.
std::vector<ExpectationResult> Evaluate(const Scenario& scenario, const RunFacts& facts);

// Returns fail if any failed, else inconclusive if any is, else pass.
Verdict Combined(const std::vector<ExpectationResult>& results);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_COMMON_EVALUATE_H_
