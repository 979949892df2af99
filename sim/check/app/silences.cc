#include <algorithm>
#include <cstddef>
#include <string>

#include "sim/check/app/symptoms.h"

namespace gossamer::sim::app {
namespace {

class FlowJudge {
 public:
  FlowJudge(const Circumstances& run, const FlowKey& key, const Flow& flow, const Flow& total)
      : run_(run), key_(key), flow_(flow), total_(total), pace_(UsualPace()) {}

  // Returns since when the flow is silent although nothing happened then, or kNever.
  Instant IdleSince() const {
    return pace_.IsSteady(run_.service.grace) && IsSilent() && !StopsAtIncident(last()) ? last()
                                                                                        : kNever;
  }

  // The whole process has stopped by itself at `idle_since`.
  void Judge(Instant idle_since, Symptoms* found) const {
    if (flow_.successes.empty() || run_.IsDown(key_.shard)) return;
    const bool is_steady = pace_.IsSteady(run_.service.grace);
    if (is_steady) AddGaps(found);
    if (is_steady && key_.name.empty() && !IsSilent() && (last() >= run_.calm_since || Waits()))
      found->working_shards.insert(key_.shard);
    if (DueBy(last()) >= idle_since || found->judged_sources.contains(key_.source)) return;
    if (!key_.name.empty()) return JudgeCommand(found);
    if (is_steady && IsSilent() && StopsAtIncident(last())) JudgeShard(found);
  }

 private:
  Instant last() const { return flow_.successes.back(); }
  // Returns by when the next command would have followed.
  Instant DueBy(Instant success) const { return success + pace_.longest_gap * 2; }
  bool Waits() const { return flow_.WaitsBetween(run_.end, run_.end); }
  Duration Silence() const {
    return Waits() ? Duration{} : run_.end - std::max(last(), run_.calm_since);
  }
  // A short silence may also be the last gap of a load that has dropped.
  bool IsSilent() const {
    const std::vector<Instant>& times = flow_.successes;
    const auto recent = std::ranges::lower_bound(times, last() - Silence() * 2);
    const auto is_as_long = [this](Instant a, Instant b) {
      return (b - a) * 2 > Silence() && !run_.IsDisturbed(a, b);
    };
    const bool has_precedent = std::adjacent_find(recent - (recent == times.begin() ? 0 : 1),
                                                  times.end(), is_as_long) != times.end();
    return pace_.RulesOut(Silence()) && !(has_precedent && Silence() < run_.service.grace);
  }
  bool WasHit() const { return run_.service.hit_shards.contains(key_.shard); }
  std::string SilenceText() const {
    if (key_.name == SentCommand::kMessage) {
      return "no message of " + SourceText(run_.log.sources[key_.source].key) +
             " has arrived since " + TimeText(last());
    }
    return "no " + key_.Text(run_.log) + " has succeeded since " + TimeText(last());
  }

  // The pace before the first fault is the best witness, since faults also leave other gaps behind.
  // But single commands come in phases, which that short time does not show.
  Pace UsualPace() const {
    if (!key_.name.empty()) return PaceOf(flow_, kNever, run_);
    const Pace before = PaceOf(flow_, run_.first_fault, run_);
    constexpr int64_t kEnoughGaps = 10;
    const bool suffices = before.IsSteady(run_.service.grace) && before.gaps >= kEnoughGaps;
    return suffices ? before : PaceOf(flow_, kNever, run_);
  }

  // Says whether a fault or an error can explain why no success follows this one.
  bool StopsAtIncident(Instant success) const {
    const Instant from = success - pace_.longest_gap;
    return HasBetween(run_.incidents, from, DueBy(success)) ||
           run_.IsDisturbed(from, DueBy(success));
  }

  // Says whether other commands make up for a silence, as they do when keys change with the time,
  // or another copy takes over. Only the time after the last fault counts.
  bool IsReplaced(Instant from, Instant to) const {
    from = std::max(from, run_.QuietBefore(to));
    const Instant until = pace_.until;
    const Instant since = std::max(flow_.successes.front(), until - run_.service.grace);
    const int64_t least = total_.CountBetween(since, until) - flow_.CountBetween(since, until) / 2;
    return total_.CountBetween(from, to) * (until - since).ms() > least * (to - from).ms();
  }

  void JudgeShard(Symptoms* found) const {
    // A loop whose connects fail at once sends its other commands faster.
    if ((WasHit() && run_.dials_since) || !IsReplaced(last(), run_.end)) {
      const bool still_fails = HasBetween(flow_.failures, run_.end - pace_.longest_gap, run_.end);
      found->troubles.push_back(
          {last(), still_fails ? "its commands keep failing" : "its commands stop", SilenceText()});
    } else if (WasHit()) {
      found->doubt =
          "its traffic changes; " + SilenceText() + ", but other commands have taken its place";
    }
  }

  // An application stops using a command for many reasons, so a fault must have interrupted it. One
  // that exits with code 0 vouches for having finished.
  void JudgeCommand(Symptoms* found) const {
    constexpr int64_t kSuspiciousGaps = 5;
    if (run_.log.end || pace_.gaps < 2 || Silence() < pace_.longest_gap * kSuspiciousGaps) return;
    if (DueBy(last()) < run_.first_fault) return;
    const Connection& connection = run_.log.connections[flow_.last_connection];
    const bool has_failed = HasBetween(flow_.failures, last(), DueBy(last()));
    // A node that is no longer the primary keeps a subscription, but may have no messages for it.
    const bool is_interrupted = key_.name == SentCommand::kMessage
                                    ? StopsAtIncident(last())
                                    : run_.IsDisturbed(last(), DueBy(last())) &&
                                          (connection.ended_by_peer ||
                                           HasLostNode(connection, last(), run_.log, run_.service));
    if (!has_failed && (!is_interrupted || pace_.fades)) return;
    // Without a failure, a job may just have ended at the time of the fault.
    const bool is_proven = has_failed || run_.dials_since || key_.name == SentCommand::kMessage;
    if (is_proven && !pace_.fades && pace_.IsSteady(run_.service.grace) && IsSilent() &&
        !IsReplaced(last(), run_.end)) {
      found->troubles.push_back({last(), "its commands stop", SilenceText()});
    } else if (Silence() >= run_.service.grace) {
      found->doubt = "its traffic changes; " + SilenceText() + ", and a fault may be the cause";
    }
  }

  // Says whether the flow goes on at its usual pace after this success. If not, the gap before it
  // belongs to a lower load.
  bool Resumes(size_t index) const {
    const std::vector<Instant>& times = flow_.successes;
    const Instant until = times[index] + std::max(Millis(500), pace_.longest_gap * 4);
    for (; times[index] < until; ++index) {
      if (index + 1 == times.size() || pace_.RulesOut(times[index + 1] - times[index]))
        return false;
    }
    return true;
  }

  // Says whether a long gap before this success is the work of a fault.
  bool IsStall(size_t index) const {
    const Instant from = flow_.successes[index - 1];
    const Instant to = flow_.successes[index];
    if (key_.name.empty()) return run_.IsDisturbed(from, to) || Resumes(index);
    const bool is_interrupted = HasBetween(flow_.failures, from, DueBy(from)) ||
                                (WasHit() && run_.IsDisturbed(from, DueBy(from)));
    return is_interrupted && !pace_.fades && !IsReplaced(from, to);
  }

  void AddGaps(Symptoms* found) const {
    const std::vector<Instant>& faults = run_.service.disturbances;
    const bool counts_all = key_.name.empty() && (key_.shard == kAllShards || WasHit());
    for (size_t i = 1; i < flow_.successes.size(); ++i) {
      const Instant from = flow_.successes[i - 1];
      const Instant to = flow_.successes[i];
      if (flow_.WaitsBetween(from, to)) continue;
      const bool is_stall = pace_.RulesOut(to - from) && IsStall(i);
      if (!is_stall && !(counts_all && run_.IsDisturbed(from, to))) continue;
      if (!StopsAtIncident(from)) continue;
      const auto fault = std::ranges::lower_bound(faults, from);
      found->AddDelay(run_.ServedTime(fault != faults.end() && *fault <= to ? *fault : from, to));
      if (is_stall) found->AddGap(from, to, run_);
    }
  }

  const Circumstances& run_;
  const FlowKey& key_;
  const Flow& flow_;
  const Flow& total_;
  const Pace pace_;
};

}  // namespace

void FindSilences(const Circumstances& run, const Flows& flows, const Flow& total,
                  Symptoms* found) {
  const auto& [all_key, all] = *flows.begin();
  const Instant idle_since = FlowJudge(run, all_key, all, total).IdleSince();
  for (const auto& [key, flow] : flows) FlowJudge(run, key, flow, total).Judge(idle_since, found);
  if (idle_since == kNever) return;
  found->doubt = "too little traffic; it has sent nothing since " + TimeText(idle_since) +
                 ", without a fault or an error at that time";
}

}  // namespace gossamer::sim::app
