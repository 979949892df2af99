#include "sim/report/common/story.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/measure/outcome_text.h"
#include "sim/measure/terms.h"
#include "sim/report/common/group_text.h"
#include "sim/report/common/rounded_text.h"
#include "sim/report/common/step_text.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

using Story = std::vector<StoryEntry>;
using NodeChange = ClusterHistory::Change;

constexpr size_t kMaxStorySteps = 100;
constexpr size_t kMaxEntriesOfAKind = 30;
// Up to so many events of a kind each get a sentence of their own.
constexpr size_t kFewEvents = 4;
constexpr size_t kMaxStoryNodes = 8;

// ---- Nodes ----

enum class Transition : uint8_t {
  kDown,
  kCutOff,
  kBack,
  kSuspected,
  kFailed,
  kCandidate,
  kPromoted,
  kDemoted,
};
struct TransitionWords {
  const char* one;
  const char* many;
};
using ChangesByTransition = std::array<std::vector<NodeChange>, kCount<Transition>>;

TransitionWords WordsOf(const RunReport& run, Transition kind) {
  const Terms& terms = TermsOf(run.group != nullptr);
  const std::array<TransitionWords, kCount<Transition>> words = {{
      {"goes down", "go down"},
      {"is cut off from the majority", "are cut off from the majority"},
      {"is back", "are back"},
      {terms.suspected[0], terms.suspected[1]},
      {terms.failed[0], terms.failed[1]},
      {"asks for votes", "ask for votes"},
      {"takes over", "take over"},
      {"becomes a replica", "become replicas"},
  }};
  return words[static_cast<size_t>(kind)];
}

// Says whether the sentence of a fault or an action already covers the change.
bool IsPartOfStep(const ClusterHistory& history, const NodeChange& change) {
  auto step = std::ranges::lower_bound(history.steps, change.at, {}, &ClusterHistory::Step::at);
  for (; step != history.steps.end() && step->at == change.at; ++step) {
    if (std::ranges::find(step->nodes, change.node) != step->nodes.end()) return true;
  }
  return false;
}

// Each change has the role that the node had before it.
ChangesByTransition Classify(const ClusterHistory& history) {
  using Presence = NodeState::Presence;
  ChangesByTransition out;
  std::vector<NodeState> states;
  for (const ClusterHistory::Node& node : history.nodes) states.push_back(node.first);
  for (NodeChange change : history.changes) {
    const NodeState now = change.state;
    const NodeState old = std::exchange(states[change.node.value], now);
    change.state.primary = old.primary;
    const auto add = [&](Transition kind) { out[static_cast<size_t>(kind)].push_back(change); };
    if (now.presence != old.presence) {
      if (now.presence == Presence::kCutOff) {
        add(Transition::kCutOff);
      } else if (!IsPartOfStep(history, change)) {
        add(now.presence == Presence::kUp ? Transition::kBack : Transition::kDown);
      }
    }
    if (now.flag > old.flag) {
      add(now.flag == NodeState::Flag::kFail ? Transition::kFailed : Transition::kSuspected);
    }
    if (now.election != old.election && now.election != NodeState::Election::kNone) {
      add(now.primary ? Transition::kPromoted : Transition::kCandidate);
    }
    if (old.primary && !now.primary) add(Transition::kDemoted);
  }
  return out;
}

// Returns "replica of shard 2".
std::string RoleText(const RunReport& run, NodeIndex node, bool is_primary) {
  const std::string role = is_primary ? "primary" : "replica";
  if (run.group == nullptr)
    return absl::StrCat(role, " of shard ", run.history.nodes[node.value].shard);
  return node.value > run.scenario.replicas_per_shard ? "Sentinel" : role;
}

std::string OneNodeText(const RunReport& run, Transition kind, const NodeChange& change) {
  const ClusterHistory::Node& node = run.history.nodes[change.node.value];
  const std::string label = NodeLabel(run, change.node);
  std::string text =
      absl::StrCat(run.names.empty() ? Capitalized(label) : label, " (",
                   RoleText(run, change.node, change.state.primary),
                   node.zone.empty() ? "" : ", zone ", node.zone, ") ", WordsOf(run, kind).one);
  if (change.replaces != NodeIndex{} && kind == Transition::kCandidate) {
    text += " to replace " + NodeLabel(run, change.replaces);
  } else if (change.replaces != NodeIndex{} && kind == Transition::kPromoted) {
    text += " from " + NodeLabel(run, change.replaces);
  }
  return text;
}

// Returns "3 primaries and 5 replicas".
std::string RolesText(size_t primaries, size_t all) {
  std::vector<std::string> parts;
  if (primaries > 0) parts.push_back(Plural(primaries, "primary"));
  if (all > primaries) parts.push_back(Plural(all - primaries, "replica"));
  return ListText(parts);
}

StoryEntry GroupEntry(const RunReport& run, Transition kind, std::span<const NodeChange> group) {
  std::map<NodeIndex, bool> distinct;  // whether it was a primary
  for (const NodeChange& change : group) distinct.emplace(change.node, change.state.primary);
  StoryEntry entry = {group.back().at, OneNodeText(run, kind, group.back())};
  size_t primaries = 0;
  for (const auto& [node, primary] : distinct) {
    primaries += primary ? 1 : 0;
    if (distinct.size() <= kMaxStoryNodes) entry.nodes.push_back(node);
  }
  if (distinct.size() > 1) {
    entry.text = absl::StrCat(RolesText(primaries, distinct.size()), " ", WordsOf(run, kind).many);
  }
  return entry;
}

// Splits `changes` into groups that each span at most `window`. A sentence comes at the end of its
// group, so the first instant is a group of its own: causes must come before their effects.
std::vector<std::span<const NodeChange>> GroupsOf(std::span<const NodeChange> changes,
                                                  Duration window) {
  std::vector<std::span<const NodeChange>> groups;
  while (!changes.empty()) {
    size_t size = 1;
    const Instant last = changes.front().at + (groups.empty() ? Duration{} : window);
    while (size < changes.size() && changes[size].at <= last) ++size;
    groups.push_back(changes.first(size));
    changes = changes.subspan(size);
  }
  return groups;
}

void AddTransitions(const RunReport& run, Transition kind, std::span<const NodeChange> changes,
                    Story* story) {
  Duration window = changes.size() <= kFewEvents ? Duration{} : Seconds(1);
  while (GroupsOf(changes, window).size() > kMaxEntriesOfAKind) window = window * 2;
  size_t so_far = 0;
  for (const std::span<const NodeChange> group : GroupsOf(changes, window)) {
    StoryEntry entry = GroupEntry(run, kind, group);
    so_far += group.size();
    if (kind == Transition::kPromoted && changes.size() > 1) {
      absl::StrAppend(&entry.text, ": ", CountText(so_far), " of ",
                      Plural(changes.size(), "failover"), " done");
    }
    entry.text += ".";
    story->push_back(std::move(entry));
  }
}

// ---- Faults, slots and clients ----

void AddSteps(const RunReport& run, Story* story) {
  const std::span<const ClusterHistory::Step> steps = run.history.steps;
  for (const ClusterHistory::Step& step : steps.first(std::min(steps.size(), kMaxStorySteps))) {
    if (step.nodes.empty() && step.sides.empty()) continue;  // it has hit no node
    const std::string label = StepLabel(run, step);
    StoryEntry entry = {step.at, label};
    const size_t count = step.nodes.size();
    const bool mixed = step.primaries > 0 && step.primaries < count;
    if (step.sides.empty() && mixed && run.group == nullptr)
      entry.text += ": " + RolesText(step.primaries, count);
    const TimelineItem& item = run.scenario.timeline[step.number];
    const bool primary = item.Is(ActionKind::kAddNode) ? !item.to_shard : step.primaries == 1;
    if (count == 1) {
      absl::StrAppend(&entry.text, " (", RoleText(run, step.nodes.front(), primary), ")");
    }
    entry.text += ".";
    if (count <= kMaxStoryNodes) entry.nodes = step.nodes;
    story->push_back(std::move(entry));
    if (!step.undone_at) continue;
    story->push_back(
        {*step.undone_at, steps.size() == 1 ? "The fault ends." : "A fault ends: " + label + "."});
  }
}

struct PeriodWords {
  const char* begin;  // null: another sentence says it
  const char* end;
};

// Adds the longest periods if there are too many.
void AddPeriods(std::vector<Interruption> periods, const PeriodWords& words, Story* story) {
  std::ranges::stable_sort(periods, std::greater(), [](const Interruption& period) {
    return period.until.value_or(kNever) - period.from;
  });
  periods.resize(std::min(periods.size(), kMaxEntriesOfAKind / 2));
  for (const Interruption& period : periods) {
    if (words.begin != nullptr) story->push_back({period.from, words.begin});
    if (period.until) story->push_back({*period.until, words.end});
  }
}

void AddServicePeriods(const RunReport& run, const Outcome& outcome, Story* story) {
  std::vector<Interruption> refusals;
  for (const RefusedTime& time : run.refusals) refusals.push_back({time.from, time.until});
  AddPeriods(
      refusals,
      {"The cluster refuses all requests (CLUSTERDOWN).", "The cluster accepts requests again."},
      story);
  const std::string served = Capitalized(TermsOf(outcome.is_group).all_served) + " again.";
  AddPeriods(outcome.details.interruptions, {nullptr, served.c_str()}, story);
}

void AddClientPeriods(const ClientResult& seen, const ClientOutcome& outcome, Story* story) {
  std::vector<Interruption> hangs;
  Instant lasting = kNever;
  for (const ClientAtEnd& client : seen.at_end) lasting = std::min(lasting, client.hanging_since);
  for (const HangTime& time : seen.hang_times) {
    if (time.to < lasting) {
      hangs.push_back({time.from + ClientResult::kHangsAfter, time.to});
    } else {
      lasting = std::min(lasting, time.from);
    }
  }
  if (lasting != kNever) hangs.push_back({lasting + ClientResult::kHangsAfter, {}});
  AddPeriods(hangs, {"Requests hang: they have had no answer for a second.", "No request hangs."},
             story);

  // An ErrorTime begins when its first request was sent, which may be long before that failed.
  std::vector<Interruption> errors;
  const std::vector<RequestStep>& steps = seen.series.steps();
  const Duration step = seen.series.step();
  for (const ErrorTime& time : seen.error_times) {
    int64_t i = time.from.us / step.us;
    while (i < std::ssize(steps) && steps[static_cast<size_t>(i)].errors == 0) ++i;
    errors.push_back({std::min(Instant{} + step * (i + 1), time.to), time.to});
  }
  if (outcome.errors_at_end && !errors.empty()) errors.back().until.reset();
  AddPeriods(errors, {"Clients get errors.", "Client errors end."}, story);
}

void AddApplicationPeriods(const ApplicationReport& app, Story* story) {
  std::vector<Interruption> gaps;
  gaps.reserve(app.gaps.size());
  for (const ApplicationReport::Gap& gap : app.gaps) gaps.push_back({gap.from, gap.until});
  AddPeriods(gaps, {nullptr, "The application's commands succeed again."}, story);
  if (app.ended_at) story->push_back({*app.ended_at, "The application ends."});
}

// The whole text of a violation can be very long; the details have it.
void AddViolations(const RunReport& run, Story* story) {
  std::set<std::pair<Instant, std::string>> told;
  for (const Violation& violation : run.violations) {
    if (told.size() == kMaxEntriesOfAKind) break;
    if (!told.emplace(violation.at, violation.name()).second) continue;
    story->push_back(
        {violation.at, absl::StrCat("The invariant ", violation.name(), " is broken, ",
                                    SecondsText(violation.at - Instant{}), " s into the run: ",
                                    violation.text.substr(0, violation.text.find(';')), ".")});
  }
}

std::string EndText(const Outcome& outcome) {
  std::string problem = ServiceProblem(outcome);
  if (problem.empty()) problem = ApplicationProblem(outcome);
  if (problem.empty()) problem = ClientProblem(outcome);
  if (problem.empty()) problem = TermsOf(outcome.is_group).all_served;
  return "The run ends. " + Capitalized(problem) + ".";
}

Story JoinedByMillisecond(Story story, Instant zero) {
  std::ranges::stable_sort(story, {}, &StoryEntry::at);
  const auto millisecond = [&](Instant at) { return (at.us - zero.us % 1000 + 1000) / 1000; };
  Story joined;
  for (StoryEntry& entry : story) {
    if (joined.empty() || millisecond(joined.back().at) != millisecond(entry.at)) {
      joined.push_back(std::move(entry));
      continue;
    }
    StoryEntry& last = joined.back();
    last.at = entry.at;
    last.text += " " + entry.text;
    last.nodes.insert(last.nodes.end(), entry.nodes.begin(), entry.nodes.end());
  }
  return joined;
}

}  // namespace

std::vector<StoryEntry> StoryOf(const RunReport& run, const Outcome& outcome) {
  Story story = {{Instant{}, "The run starts."}};
  AddSteps(run, &story);
  const ChangesByTransition changes = Classify(run.history);
  for (size_t kind = 0; kind < changes.size(); ++kind) {
    // Only the failure of a primary leads to an election, so it gets its own sentences.
    std::vector<NodeChange> by_role[2];
    const bool apart = static_cast<Transition>(kind) == Transition::kFailed;
    for (const NodeChange& change : changes[kind]) {
      by_role[apart && !change.state.primary ? 1 : 0].push_back(change);
    }
    for (const std::vector<NodeChange>& some : by_role) {
      AddTransitions(run, static_cast<Transition>(kind), some, &story);
    }
  }
  AddGroupEvents(run, &story);
  AddServicePeriods(run, outcome, &story);
  if (outcome.clients) AddClientPeriods(*run.result.clients, *outcome.clients, &story);
  if (run.app) AddApplicationPeriods(*run.app, &story);
  AddViolations(run, &story);
  story.push_back({run.result.ended_at, EndText(outcome)});
  return JoinedByMillisecond(std::move(story), ClockZero(run));
}

}  // namespace gossamer::sim
