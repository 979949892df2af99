#include "sim/report/html/replay_data.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "nlohmann/json.hpp"
#include "sim/measure/terms.h"
#include "sim/model/common/group_report.h"
#include "sim/report/common/brief.h"
#include "sim/report/common/rounded_text.h"
#include "sim/report/common/step_text.h"
#include "sim/report/html/slot_curve.h"
#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim::html {
namespace {

using Json = nlohmann::ordered_json;

// Together these keep the data of 2000 nodes below 300 kB.
constexpr size_t kMaxReplayChanges = 8000;
constexpr size_t kMaxReplayOutages = 1000;
constexpr size_t kMaxReplayRefusals = 200;
constexpr size_t kMaxReplayFaults = 100;
constexpr size_t kMaxSidesBytes = 16'000;

class ReplayClock {
 public:
  explicit ReplayClock(Instant zero) : zero_(zero) {}
  int64_t operator()(Instant at) const {
    const int64_t us = (at - zero_).us;
    return us / 1000 - (us % 1000 < 0 ? 1 : 0);
  }
  Json OrNull(std::optional<Instant> at) const { return at ? Json((*this)(*at)) : Json(); }

 private:
  Instant zero_;
};

// ---- Nodes ----

int StateCode(const NodeState& state) {
  return (state.primary ? 1 : 0) + 2 * static_cast<int>(state.presence) +
         8 * static_cast<int>(state.flag) + 32 * static_cast<int>(state.election);
}

// The names of a cluster mostly differ in a short part. It is cut out at separators.
Json NamesData(const RunReport& run) {
  constexpr std::string_view kSeparators = ".:-_";
  std::vector<std::string> names;
  for (uint32_t i = 0; i < run.history.nodes.size(); ++i) {
    names.push_back(NodeLabel(run, NodeIndex{i}));
  }
  std::string suffix = names.front();
  for (const std::string& name : names) {
    while (!name.ends_with(suffix)) suffix.erase(0, 1);
  }
  suffix.erase(0, suffix.find_first_of(kSeparators));
  for (std::string& name : names) name.resize(name.size() - suffix.size());
  std::string prefix = names.front();
  for (const std::string& name : names) {
    while (!name.starts_with(prefix)) prefix.pop_back();
  }
  prefix.resize(prefix.find_last_of(kSeparators) + 1);
  for (std::string& name : names) name.erase(0, prefix.size());
  return {{"prefix", prefix}, {"suffix", suffix}, {"middles", names}};
}

void AddNodeData(const RunReport& run, const ReplayClock& clock, Json* data) {
  ClusterHistory history = run.history;
  LimitChanges(std::max(kMaxReplayChanges, 4 * history.nodes.size()), &history);
  std::map<std::string, int64_t> zones;
  for (const ClusterHistory::Node& node : history.nodes) zones[node.zone] = 0;
  std::vector<std::string> zone_names;
  for (auto& [name, index] : zones) {
    index = std::ssize(zone_names);
    zone_names.push_back(name);
  }
  (*data)["zones"] = zone_names;
  for (const ClusterHistory::Node& node : history.nodes) {
    (*data)["zone"].push_back(zones[node.zone]);
    (*data)["shard"].push_back(node.shard);
    (*data)["state"].push_back(StateCode(node.first));
  }
  if (!run.names.empty()) (*data)["names"] = NamesData(run);
  std::vector<int64_t> changes;
  int64_t last = clock(Instant{});
  for (const ClusterHistory::Change& change : history.changes) {
    const int64_t at = clock(change.at);
    changes.insert(changes.end(), {at - last, change.node.value, StateCode(change.state)});
    last = at;
  }
  (*data)["changes"] = changes;
  (*data)["resolution"] = history.resolution.us / 1000;
}

// ---- Slots ----

std::vector<int64_t> CurveData(const SlotCurve& curve, const ReplayClock& clock) {
  std::vector<int64_t> pairs;
  for (const SlotPoint& point : curve) pairs.insert(pairs.end(), {clock(point.at), point.slots});
  return pairs;
}

// Joins outages of the same shard that overlap; then ever more distant ones, until at most `limit`
// or one per shard are left. REQUIRES: they are sorted by their begin.
std::vector<SlotOutage> JoinedOutages(std::vector<SlotOutage> outages, size_t limit) {
  for (Duration gap;; gap = std::max(gap * 2, Millis(1))) {
    std::vector<SlotOutage> joined;
    std::map<int64_t, size_t> last_of_shard;
    for (SlotOutage& outage : outages) {
      const auto [last, first] = last_of_shard.try_emplace(outage.shard, joined.size());
      SlotOutage* const before = first ? nullptr : &joined[last->second];
      if (before == nullptr || (before->until && *before->until + gap <= outage.from)) {
        last->second = joined.size();
        joined.push_back(std::move(outage));
        continue;
      }
      if (outage.until.value_or(kNever) > before->until.value_or(kNever)) {
        before->until = outage.until;
      }
      before->lost = before->lost || outage.lost;
    }
    if (joined.size() <= std::max(limit, last_of_shard.size())) return joined;
    outages = std::move(joined);
  }
}

// Returns the last primary of the shard that a fault took away up to the begin of the outage.
const VictimTimes* VictimBehind(const RunReport& run, const SlotOutage& outage) {
  const VictimTimes* found = nullptr;
  Instant latest;
  for (const IncidentTimes& incident : run.incidents) {
    if (incident.at > outage.from || incident.at < latest) continue;
    for (const VictimTimes& victim : incident.victims) {
      if (!victim.was_primary || victim.shard != outage.shard) continue;
      found = &victim;
      latest = incident.at;
    }
  }
  return found;
}

// Returns the first occasion for a group's failover that lasts into the outage, or null.
const GroupFailover* FailoverBehind(const RunReport& run, const SlotOutage& outage) {
  if (run.group == nullptr) return nullptr;
  const auto found = std::ranges::find_if(
      run.group->failovers, [&](const GroupFailover& one) { return one.ended_at > outage.from; });
  return found == run.group->failovers.end() ? nullptr : &*found;
}

Json OutagesData(const RunReport& run, const ReplayClock& clock) {
  Json rows = Json::array();
  // Unassigned slots belong to no shard, so only the curve shows them.
  const std::vector<SlotOutage> of_shards = run.formed ? run.outages : OutagesOf(run);
  for (const SlotOutage& outage : JoinedOutages(of_shards, kMaxReplayOutages)) {
    Json row = {outage.shard, clock(outage.from), clock.OrNull(outage.until), outage.lost ? 1 : 0};
    const auto within = [&](std::optional<Instant> at) {
      return at && *at >= outage.from && *at <= outage.until.value_or(kNever);
    };
    if (const VictimTimes* victim = VictimBehind(run, outage)) {
      for (const auto& at : {victim->first_pfail, victim->first_fail, victim->election}) {
        row.push_back(within(at) ? clock.OrNull(at) : Json());
      }
      if (within(victim->promoted) && victim->winner != NodeIndex{}) {
        row.push_back(victim->node.value);
        row.push_back(victim->winner.value);
      }
    } else if (const GroupFailover* one = FailoverBehind(run, outage)) {
      for (const auto& at : {one->suspected_at, one->agreed_at, one->elected_at})
        row.push_back(within(at) ? clock.OrNull(at) : Json());
      if (within(one->promoted_at)) row.insert(row.end(), {one->primary, one->successor});
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

Json RefusalsData(const RunReport& run, const ReplayClock& clock) {
  std::vector<SlotOutage> periods(run.refusals.size());
  for (size_t i = 0; i < periods.size(); ++i) {
    periods[i].from = run.refusals[i].from;
    periods[i].until = run.refusals[i].until;
  }
  Json rows = Json::array();
  for (const SlotOutage& period : JoinedOutages(std::move(periods), kMaxReplayRefusals)) {
    rows.push_back({clock(period.from), clock.OrNull(period.until)});
  }
  return rows;
}

Json LabelsData(const Outcome& outcome) {
  const Terms& terms = TermsOf(outcome.is_group);
  const std::string refused =
      outcome.refused_at_end ? "to the end" : "for " + RoundedLength(outcome.refused);
  return {
      {"down", RoundedShare(outcome.slots_out_peak + outcome.slots_unassigned, kSlots) + " down"},
      {"refused", "All requests refused " + refused},
      {"served", terms.served},
      {"map", terms.map},
      {"strip", terms.strip}};
}

// ---- Faults and clients ----

// Faults that take nodes down show in the nodes' states; the others need an outline.
bool NeedsOutline(const TimelineItem& item) {
  return item.is_fault &&
         (IsFaultOf(item, FaultCategory::kPartition) || !TakesNodesAway(item.fault));
}

std::string SidesData(const ClusterHistory::Step& step, size_t nodes) {
  constexpr std::string_view kSideNames = "123456789abcdefghijklmnopqrstuvwxyz";
  std::string out(nodes, '0');
  if (step.sides.empty()) {
    for (const NodeIndex node : step.nodes) out[node.value] = '1';
    return out;
  }
  std::map<uint16_t, size_t> sizes;
  for (const uint16_t side : step.sides) ++sizes[side];
  // The largest side is the background, unless it has an equal or some nodes are on no side.
  uint16_t background = 0;
  size_t largest = 0;
  for (const auto& [side, size] : sizes) {
    if (sizes.contains(0) || size < largest) continue;
    background = size > largest ? side : 0;
    largest = size;
  }
  for (size_t i = 0; i < nodes; ++i) {
    const size_t side = step.sides[i];
    if (side != background) out[i] = kSideNames[(side - 1) % kSideNames.size()];
  }
  return out;
}

// Returns when the fault ended; for an action or a momentary fault, when it happened.
std::optional<Instant> EndOfStep(const RunReport& run, const ClusterHistory::Step& step) {
  const TimelineItem& item = run.scenario.timeline[step.number];
  if (!item.is_fault || HasTrait(item, fault_trait::kMomentary)) return step.at;
  if (step.undone_at || NeedsOutline(item)) return step.undone_at;
  std::vector<bool> away(run.history.nodes.size());
  for (const NodeIndex node : step.nodes) away[node.value] = true;
  size_t left = step.nodes.size();
  if (left == 0) return step.at;
  for (const ClusterHistory::Change& change : run.history.changes) {
    const bool back = change.state.presence == NodeState::Presence::kUp && change.at > step.at;
    if (!back || !away[change.node.value]) continue;
    away[change.node.value] = false;
    if (--left == 0) return change.at;
  }
  return std::nullopt;
}

Json FaultsData(const RunReport& run, const ReplayClock& clock) {
  Json faults = Json::array();
  const size_t nodes = run.history.nodes.size();
  size_t sides_bytes = 0;
  for (const ClusterHistory::Step& step : run.history.steps) {
    if (faults.size() == kMaxReplayFaults) break;
    Json fault = {{"from", clock(step.at)},
                  {"until", clock.OrNull(EndOfStep(run, step))},
                  {"label", StepLabel(run, step)}};
    if (NeedsOutline(run.scenario.timeline[step.number]) && sides_bytes < kMaxSidesBytes) {
      fault["links"] = !step.sides.empty();
      fault["sides"] = SidesData(step, nodes);
      sides_bytes += nodes;
    }
    faults.push_back(std::move(fault));
  }
  return faults;
}

Json RequestsData(RequestSeries series, Instant end) {
  series.At(end);  // the steps must reach the end
  Json data = {{"step", series.step().us / 1000}, {"hanging", series.Hanging()}};
  for (const RequestStep& step : series.steps()) {
    data["sent"].push_back(step.sent);
    data["ok"].push_back(step.ok);
    data["errors"].push_back(step.errors);
  }
  return data;
}

// ---- What is shown first ----

Instant PosterTime(const RunReport& run, const Outcome& outcome, const SlotCurve& down) {
  if (!run.violations.empty()) {
    return std::ranges::min_element(run.violations, {}, &Violation::at)->at;
  }
  if (!outcome.recovery_time) return run.result.ended_at;
  if (down.empty()) return ClockZero(run);
  // The last moment of the peak shows the most: flags are set, and elections run. A brief
  // refusal at that moment would make the outage look worse than it is.
  const auto peak = std::ranges::max_element(down, {}, &SlotPoint::slots);
  Instant end = peak + 1 == down.end() ? run.result.ended_at : (peak + 1)->at;
  const auto skip_if_brief = [&](Instant from, std::optional<Instant> until) {
    const bool covers_end = from < end && until && *until + Millis(1) >= end;
    if (covers_end && *until - from < kNotableRefusal) end = from;
  };
  for (const RefusedTime& time : run.refusals) skip_if_brief(time.from, time.until);
  for (const SlotOutage& time : run.refused_slots) skip_if_brief(time.from, time.until);
  return std::max(peak->at, end - Millis(1));
}

// Returns the range of the events around `poster`, up to the first long silence on each side.
Json FirstView(const RunReport& run, std::span<const StoryEntry> story, Instant poster,
               const ReplayClock& clock) {
  const Instant end = run.result.ended_at;
  if (story.size() <= 3) return {clock(Instant{}), clock(end)};
  const std::span<const StoryEntry> events = story.subspan(1, story.size() - 2);
  Instant first = std::min(poster, events.back().at);
  Instant last = poster;
  const auto is_near = [&](Duration gap) {
    return gap <= std::max(run.node_timeout * 4, (last - first) * 3);
  };
  for (size_t i = events.size(); i-- > 0;) {
    if (events[i].at < first && is_near(first - events[i].at)) first = events[i].at;
  }
  for (const StoryEntry& event : events) {
    if (event.at > last && is_near(event.at - last)) last = event.at;
  }
  const Duration margin = std::max((last - first) / 8, Seconds(1));
  return {clock(std::max(first - margin, Instant{})), clock(std::min(last + margin, end))};
}

}  // namespace

std::string ReplayData(const RunReport& run, const Outcome& outcome,
                       std::span<const StoryEntry> story) {
  const ReplayClock clock(ClockZero(run));
  const SlotCurve down = CurveOf(OutagesOf(run));
  const Instant poster = PosterTime(run, outcome, down);
  Json data = {{"from", clock(Instant{})},
               {"until", clock(run.result.ended_at)},
               {"view", FirstView(run, story, poster, clock)},
               {"poster", clock(poster)}};
  AddNodeData(run, clock, &data);
  data["down"] = CurveData(down, clock);
  data["refused"] = CurveData(CurveOf(run.refused_slots), clock);
  data["refusals"] = RefusalsData(run, clock);
  data["outages"] = OutagesData(run, clock);
  data["faults"] = FaultsData(run, clock);
  if (run.app) {
    data["requests"] = RequestsData(run.app->series, run.result.ended_at);
  } else if (outcome.clients) {
    data["requests"] = RequestsData(run.result.clients->series, run.result.ended_at);
  }
  data["violations"] = Json::array();
  for (const Violation& violation : run.violations) {
    data["violations"].push_back({clock(violation.at), violation.name()});
  }
  for (const StoryEntry& entry : story) {
    std::vector<int64_t> nodes;
    for (const NodeIndex node : entry.nodes) nodes.push_back(node.value);
    data["story"].push_back({clock(entry.at), entry.text, nodes});
  }
  data["labels"] = LabelsData(outcome);
  if (run.group != nullptr) {
    data["first_sentinel"] = 1 + run.scenario.replicas_per_shard;
    data["shard"] = std::vector<int>(run.history.nodes.size());
  }
  return data.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace gossamer::sim::html
