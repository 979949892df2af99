#include "sim/check/app/data/repeated_writes.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/hash.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::app {
namespace {

using Trace = judge::ApplicationWrite::Trace;

// No client gives up a command sooner.
constexpr Duration kShortestTimeout = Millis(50);

bool AddsEachTime(const Execution::Arguments& command) {
  constexpr std::string_view kNames[] = {
      "append",  "decr",  "decrby", "hincrby", "hincrbyfloat", "incr", "incrby", "incrbyfloat",
      "linsert", "lpush", "lpushx", "rpush",   "rpushx",       "xadd", "zincrby"};
  return std::ranges::count(kNames, Lower(command.front())) > 0;
}

bool RunsScript(const Execution::Arguments& command) {
  const std::string name = Lower(command.front());
  return name.starts_with("eval") || name == "fcall";
}

bool HasRemovedMessage(const Execution& execution) {
  const std::string_view name = execution.name;
  return (name.find("pop") != std::string_view::npos && !name.ends_with("lpush")) &&
         execution.state == Execution::State::kAnswered;
}

// The executions of one command with the same arguments.
struct Group {
  // Says whether the application has sent it again after a reply.
  bool IsRoutine() const {
    const auto arrival = [](const AppliedWrite* one) { return one->execution->arrived_at; };
    const Instant last = arrival(std::ranges::max(members, {}, arrival));
    return std::ranges::any_of(members, [last](const AppliedWrite* one) {
      return one->execution->acknowledged_at <= last;
    });
  }
  bool HasLateReply() const {
    return std::ranges::any_of(members, [this](const AppliedWrite* one) {
      return one->execution->acknowledged_at == kNever ||
             one->execution->acknowledged_at - members.front()->execution->arrived_at >=
                 kShortestTimeout;
    });
  }

  std::vector<const AppliedWrite*> members;
};
using Groups = std::map<uint64_t, Group>;  // by the hash of the arguments

uint64_t HashOf(const Execution& execution) {
  uint64_t hash = execution.database;
  for (const Execution::Arguments& command : execution.commands) {
    // A retry may have the script in place of its hash.
    for (size_t i = RunsScript(command) ? 2 : 1; i < command.size(); ++i)
      hash = HashText(i == execution.chosen_argument ? "*" : command[i], hash);
  }
  return hash;
}

void CountGroup(const WriteLog& log, const Group& group, bool is_unique, RepeatedWrites* found) {
  uint64_t kept = 0;
  uint64_t possible = 0;
  uint64_t unanswered = 0;
  for (const AppliedWrite* one : group.members) {
    if (one->trace == Trace::kMissing) continue;
    const bool has_run = one->execution->state == Execution::State::kAnswered;
    ++(one->trace == Trace::kPresent || (one->trace == Trace::kSuperseded && has_run) ? kept
                                                                                      : possible);
    // The last one may have been on its way at the end.
    if (one->execution->acknowledged_at == kNever && one != group.members.back()) ++unanswered;
  }
  if (kept + possible < 2 || (is_unique && !group.HasLateReply())) return;
  const Execution& first = *group.members.front()->execution;
  const bool is_certain = is_unique && std::ranges::any_of(first.commands, AddsEachTime);
  const uint64_t certain = is_certain && kept > 0 ? kept - 1 : 0;
  const uint64_t all = is_unique ? kept + possible - 1 : unanswered;
  if (all == 0) return;
  if (found->example.empty() || (certain > 0 && found->duplicates == 0)) {
    const auto late = std::ranges::find(group.members, kNever, [](const AppliedWrite* one) {
      return one->execution->acknowledged_at;
    });
    found->example = absl::StrCat(
        absl::AsciiStrToUpper(std::string(first.name)),
        first.slot == kSlots ? "" : " of " + Quoted(log.keys[first.keys.front()].name), " at ",
        SecondsText((late == group.members.end() ? first : *(*late)->execution).run_at - Instant{}),
        " s");
  }
  found->duplicates += certain;
  found->possible_duplicates += all - certain;
}

}  // namespace

RepeatedWrites FindRepeatedWrites(const WriteLog& log, std::span<const AppliedWrite> applied,
                                  Instant end) {
  RepeatedWrites found;
  std::map<std::string_view, Groups> by_name;
  for (const AppliedWrite& one : applied) {
    const Execution& execution = *one.execution;
    if (HasRemovedMessage(execution) && execution.acknowledged_at == kNever &&
        one.trace != Trace::kMissing && execution.run_at + Seconds(1) < end)
      ++found.undelivered;
    if (std::ranges::any_of(execution.commands, AddsEachTime) ||
        std::ranges::any_of(execution.commands, RunsScript)) {
      const std::string_view name = execution.name == "evalsha" ? "eval" : execution.name;
      by_name[name][HashOf(execution)].members.push_back(&one);
    }
  }
  for (const auto& [name, groups] : by_name) {
    const auto is_single = [](const auto& one) { return one.second.members.size() == 1; };
    // Two copies of a program may send the same commands at the same time.
    const bool is_unique =
        std::ranges::count_if(groups, is_single) * 2 > std::ssize(groups) &&
        std::ranges::none_of(groups, [](const auto& one) { return one.second.IsRoutine(); });
    for (const auto& [hash, group] : groups) CountGroup(log, group, is_unique, &found);
  }
  return found;
}

}  // namespace gossamer::sim::app
