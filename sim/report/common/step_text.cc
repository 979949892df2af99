#include "sim/report/common/step_text.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/report/common/rounded_text.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

constexpr size_t kMaxCommandName = 20;

// In the order of ActionKind.
constexpr StepWords kActionWords[] = {
    {"restarting @", "@ restarted"},
    {"a manual failover", "manual failover on @"},
    {"CLUSTER MEET", "CLUSTER MEET on @"},
    {"CLUSTER FORGET", "CLUSTER FORGET on @"},
    {"resetting @", "CLUSTER RESET on @"},
    {"CLUSTER REPLICATE", "CLUSTER REPLICATE on @"},
    {"a rolling restart of @", "rolling restart of @"},
    {"changing the address of @", "new address for @"},
    {"a configuration change", "CONFIG SET on @"},
    {"a slot migration", "slot migration from @"},
    {"a command", "command on @"},
    {"adding nodes", "@ added"},
    {"removing @", "removal of @"},
    {"a rebalance", "rebalance"},
    {"waiting for @", "wait for @"},
    {"a configuration change", "configuration file of @ edited"},
    {"copying a disk", "disk of @ copied"},
    {"reconciling the cluster", "reconciliation of @"},
};
static_assert(std::size(kActionWords) == kCount<ActionKind>);

StepWords StepWordsOf(const TimelineItem& item) {
  if (!item.is_fault) return kActionWords[static_cast<size_t>(item.action)];
  if (IsFaultOf(item, FaultCategory::kPartition)) {
    if (item.mode == "bus") return {"a partition of the cluster bus", "cluster bus partition"};
    if (item.direction != Direction::kBoth) {
      return {"a one-way network partition", "one-way network partition"};
    }
    if (!item.between.empty() || item.shape != PartitionShape::kSides) {
      return {"a network partition", "network partition"};
    }
  }
  return FaultInfoOf(item.fault).words;
}

// Returns "a primary and a Sentinel".
std::string MembersText(const RunReport& run, const ClusterHistory::Step& step) {
  const auto sentinels = static_cast<size_t>(std::ranges::count_if(
      step.nodes, [&run](NodeIndex node) { return node.value > run.scenario.replicas_per_shard; }));
  // The mirror of a Sentinel is a primary.
  const size_t primaries = step.primaries - std::min(sentinels, step.primaries);
  std::vector<std::string> parts;
  for (const auto& [count, noun] : {std::pair(primaries, "primary"),
                                    {step.nodes.size() - primaries - sentinels, "replica"},
                                    {sentinels, "Sentinel"}}) {
    if (count > 0) parts.push_back(count == 1 ? absl::StrCat("a ", noun) : Plural(count, noun));
  }
  return ListText(parts);
}

// Returns "zone a", "host w1", "shard 3", "a primary" or "60 of 200 nodes".
std::string TargetText(const RunReport& run, const ClusterHistory::Step& step) {
  const ClusterHistory& history = run.history;
  const size_t count = step.nodes.size();
  if (count == 0) return "no node";
  if (run.scenario.timeline[step.number].Is(ActionKind::kAddNode)) return Plural(count, "node");
  if (run.group != nullptr) return MembersText(run, step);
  if (count == 1) return step.primaries == 1 ? "a primary" : "a replica";
  const Target& target = run.scenario.timeline[step.number].target;
  Target whole_host;
  whole_host.hosts = target.hosts;
  if (target.hosts.size() == 1 && target == whole_host) return "host " + target.hosts.front();
  if (count == history.nodes.size()) return "all " + Plural(count, "node");
  const ClusterHistory::Node& first = history.nodes[step.nodes.front().value];
  const auto is_exactly = [&](const auto& belongs) {
    return static_cast<size_t>(std::ranges::count_if(history.nodes, belongs)) == count &&
           std::ranges::all_of(step.nodes,
                               [&](NodeIndex node) { return belongs(history.nodes[node.value]); });
  };
  if (is_exactly([&](const auto& node) { return node.zone == first.zone; })) {
    return "zone " + first.zone;
  }
  if (is_exactly([&](const auto& node) { return node.shard == first.shard; })) {
    return absl::StrCat("all of shard ", first.shard);
  }
  if (step.primaries == count) return Plural(count, "primary");
  if (step.primaries == 0) return Plural(count, "replica");
  return absl::StrCat(CountText(count), " of ", Plural(history.nodes.size(), "node"));
}

std::string WithTarget(std::string_view pattern, const std::string& target) {
  std::string text(pattern);
  if (const size_t at = text.find('@'); at != std::string::npos) text.replace(at, 1, target);
  return text;
}

// The name of these commands includes their subcommand.
constexpr std::string_view kContainerCommands[] = {"ACL",   "CLIENT",   "CLUSTER", "CONFIG",
                                                   "DEBUG", "FUNCTION", "SCRIPT"};

bool OnlySaves(const TimelineItem& item) {
  const std::string command = Lower(item.command);
  return item.Is(ActionKind::kCommand) &&
         (command == "bgsave" || command == "save" || command == "bgrewriteaof");
}

// Returns "FLUSHALL" for a command, and otherwise "killing a primary".
std::string CauseText(const RunReport& run, const ClusterHistory::Step& step) {
  const TimelineItem& item = run.scenario.timeline[step.number];
  std::string name;
  for (const std::string_view word : SplitWords(item.command, " ")) {
    if (word.size() > kMaxCommandName || !std::ranges::all_of(word, absl::ascii_isalpha)) break;
    absl::StrAppend(&name, name.empty() ? "" : " ", absl::AsciiStrToUpper(ToAbsl(word)));
    if (std::ranges::count(kContainerCommands, name) == 0) break;
  }
  if (!name.empty()) return name;
  return WithTarget(StepWordsOf(item).cause, TargetText(run, step));
}

bool IsFaultThatHit(const RunReport& run, const ClusterHistory::Step& step) {
  return !step.nodes.empty() && run.scenario.timeline[step.number].is_fault;
}

std::vector<const ClusterHistory::Step*> CausingSteps(const RunReport& run) {
  std::vector<const ClusterHistory::Step*> steps;
  bool after_fault = false;
  for (const ClusterHistory::Step& step : run.history.steps) {
    const TimelineItem& item = run.scenario.timeline[step.number];
    const bool repairs = after_fault && item.Is(ActionKind::kRestart);
    after_fault = after_fault || IsFaultThatHit(run, step);
    const bool only_looks = item.Is(ActionKind::kWait) || item.Is(ActionKind::kCopyDisk) ||
                            (OnlySaves(item) && run.history.steps.size() > 1);
    if (!step.nodes.empty() && !repairs && !only_looks) steps.push_back(&step);
  }
  return steps;
}

}  // namespace

std::string NodeLabel(const RunReport& run, NodeIndex node) {
  const std::string_view name = run.names.Of(node.value);
  if (name.empty()) return absl::StrCat("node ", node.value);
  return std::string(name.substr(name.find(' ') + 1));  // without the ID
}

std::string StepLabel(const RunReport& run, const ClusterHistory::Step& step) {
  const TimelineItem& item = run.scenario.timeline[step.number];
  const std::string_view pattern = StepWordsOf(item).label;
  const bool one = step.nodes.size() == 1;
  std::string label =
      WithTarget(pattern, one ? NodeLabel(run, step.nodes.front()) : TargetText(run, step));
  const bool begins_with_name = one && !run.names.empty() && pattern.front() == '@';
  if (!begins_with_name) label = Capitalized(label);
  return item.is_fault && item.length ? label + " for " + RoundedLength(*item.length) : label;
}

std::vector<std::string> CausesOf(const RunReport& run) {
  std::vector<std::string> causes;
  const auto precedes_steps = [&](const SlotOutage& outage) {
    return run.history.steps.empty() || outage.from < run.history.steps.front().at;
  };
  if (run.scenario.start != StartKind::kFormed &&
      (std::ranges::any_of(run.outages, precedes_steps) ||
       std::ranges::any_of(run.refused_slots, precedes_steps))) {
    causes.emplace_back("the startup");
  }
  for (const ClusterHistory::Step* step : CausingSteps(run))
    causes.push_back(CauseText(run, *step));
  return causes;
}

std::vector<std::string> CausesOf(const RunReport& run, const HarmOrigin& origin) {
  std::vector<const ClusterHistory::Step*> steps = CausingSteps(run);
  std::erase_if(steps, [&](const ClusterHistory::Step* step) { return step->at > origin.until; });
  const auto is_elsewhere = [&](const ClusterHistory::Step* step) {
    return std::ranges::none_of(step->nodes, [&](NodeIndex node) {
      return std::ranges::count(origin.shards, run.history.nodes[node.value].shard) > 0;
    });
  };
  if (!std::ranges::all_of(steps, is_elsewhere)) std::erase_if(steps, is_elsewhere);
  std::vector<std::string> causes;
  for (const ClusterHistory::Step* step : steps) {
    const bool in_force =
        IsFaultThatHit(run, *step) && step->undone_at.value_or(kNever) >= origin.from;
    if (in_force || step->at == steps.back()->at) causes.push_back(CauseText(run, *step));
  }
  return causes;
}

Instant ClockZero(const RunReport& run) {
  const std::vector<ClusterHistory::Step>& steps = run.history.steps;
  for (const ClusterHistory::Step& step : steps) {
    if (IsFaultThatHit(run, step)) return step.at;
  }
  return steps.empty() ? Instant{} : steps.front().at;
}

std::string ListText(std::span<const std::string> items) {
  std::string text;
  for (size_t i = 0; i < items.size(); ++i) {
    absl::StrAppend(&text, i == 0 ? "" : i + 1 == items.size() ? " and " : ", ", items[i]);
  }
  return text;
}

std::string Capitalized(std::string text) {
  if (!text.empty()) text.front() = absl::ascii_toupper(static_cast<unsigned char>(text.front()));
  return text;
}

}  // namespace gossamer::sim
