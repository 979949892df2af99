#include "sim/check/common/evaluate.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/base/words.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/expect/run_length.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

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
    if (e.name == "all" ? !InfoOf(violation.invariant).in_all() : violation.name() != e.name)
      continue;
    if (std::ranges::count(e.except, violation.name()) > 0) continue;
    if (first == nullptr || violation.at < first->at) first = &violation;
    ++count;
  }
  if (first != nullptr) {
    const char* const noun = count == 1 ? " violation of " : " violations, first of ";
    return {Verdict::kFail, std::to_string(count) + noun + first->name() + " at " +
                                FormatDuration(first->at - Instant{}) + ": " + first->text};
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

}  // namespace gossamer::sim
