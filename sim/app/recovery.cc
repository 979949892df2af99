#include "sim/app/recovery.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/app/flow.h"
#include "sim/clients/client_result.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::app {
namespace {

using Result = SentCommand::Result;
using State = ApplicationState;

// Libraries keep dialing dead nodes in the background, but give up each attempt sooner than this.
constexpr Duration kLongestConnect = Seconds(15);
// A command that has failed so shortly before the end may still be repeated.
constexpr Duration kRetryTime = Seconds(1);
constexpr size_t kFewestRecurring = 3;

std::string TimeText(Instant at) { return SecondsText(at - Instant{}) + " s"; }

Instant EndOf(const CopyLog& log, const ServiceTimes& service) {
  return log.end ? log.end->at : service.end;
}

// Says whether the connection's node has stopped since `since`, or is out of reach at the end.
bool HasLostNode(const Connection& connection, Instant since, const CopyLog& log,
                 const ServiceTimes& service) {
  return connection.node && (service.gone_at[*connection.node] >= since ||
                             log.out_of_reach.contains(*connection.node));
}

bool HasBetween(const std::vector<Instant>& sorted, Instant from, Instant to) {
  const auto next = std::ranges::lower_bound(sorted, from);
  return next != sorted.end() && *next <= to;
}

// No client can avoid these errors of a primary.
bool IsRefusal(std::string_view code) {
  return code == "OOM" || code == "NOREPLICAS" || code == "MISCONF" || code == "BUSY";
}

// Something that is wrong from `since` until the end.
struct Trouble {
  Instant since;
  std::string kind;
  std::string detail;
};

// Returns since when the events have recurred, if they still do at `end`.
std::optional<Instant> RecurringSince(std::vector<Instant> times, Instant from, Instant end) {
  std::erase_if(times, [from](Instant at) { return at < from; });
  std::ranges::sort(times);
  if (times.size() < kFewestRecurring) return std::nullopt;
  Duration longest_gap;
  for (size_t i = 1; i < times.size(); ++i)
    longest_gap = std::max(longest_gap, times[i] - times[i - 1]);
  const Duration mean_gap = (times.back() - times.front()) / (std::ssize(times) - 1);
  if (end - times.back() > std::min(longest_gap * 2, mean_gap * 10)) return std::nullopt;
  return times.front();
}

class Judge {
 public:
  Judge(const CopyLog& log, const ServiceTimes& service) : log_(log), service_(service) {
    if (!service.disturbances.empty()) first_fault_ = service.disturbances.front();
    calm_since_ = log.cut_off_at;
    for (const ServiceTimes::Period& period : service.down) {
      if (period.from >= end_) break;
      if (period.until > log.started) first_fault_ = std::min(first_fault_, period.from);
      calm_since_ = std::max(calm_since_, period.until <= end_ ? period.until : period.from);
      is_down_ = period.until > end_;
    }
    CollectTimes();
  }

  CopyVerdict Decide() {
    if (log_.end && !log_.end->failure.empty())
      return {State::kFailed, log_.end->failure + "; at " + TimeText(end_)};
    if (all().successes.empty())
      return Undecided("too little traffic; no command with a key succeeded");
    // The first trouble that has lasted is reported, and hanging commands explain a silence.
    AddHangs();
    for (const auto& [key, flow] : flows_) JudgeFlow(key, flow);
    AddFailingCommands();
    AddShortfall();
    AddStalls();
    verdict_.state = log_.end ? JudgeExit() : JudgeEnd();
    if (verdict_.state <= State::kFinished) verdict_.recovery = recovery_;
    return std::move(verdict_);
  }

 private:
  static CopyVerdict Undecided(const std::string& why) {
    return {State::kUndecided, "cannot be judged: " + why};
  }
  State SetUndecided(const std::string& why) {
    verdict_.problem = Undecided(why).problem;
    return State::kUndecided;
  }
  const Flow& all() const { return flows_.at({}); }
  int64_t ShardOf(const SentCommand& command) const {
    return command.slot == SentCommand::kNoSlot ? kAllShards : service_.shard_of_slot[command.slot];
  }
  bool IsDown(int64_t shard) const { return is_down_ && service_.down_shards.contains(shard); }

  void CollectTimes() {
    incidents_ = service_.disturbances;
    for (const SentCommand& command : log_.commands) {
      const int64_t shard = ShardOf(command);
      AddTo(&flows_[{}], command);
      AddTo(&flows_[{command.name, shard}], command);
      if (shard != kAllShards) AddTo(&flows_[{{}, shard}], command);
      if (command.result != Result::kOk && !Waits(command)) incidents_.push_back(command.sent);
      if (command.result == Result::kError && IsRefusal(log_.errors[command.error].code))
        calm_since_ = std::max(calm_since_, command.ended);
    }
    for (const Connection& connection : log_.connections) {
      if (!connection.node) incidents_.push_back(connection.began);
      if (connection.ended_by_peer) incidents_.push_back(connection.ended);
      if (connection.failed()) failed_connects_.push_back(connection.ended);
    }
    std::ranges::sort(incidents_);
    for (auto& [key, flow] : flows_) std::ranges::sort(flow.successes);
    dials_since_ = RecurringSince(failed_connects_, QuietSince(), end_);
  }
  bool Waits(const SentCommand& command) const {
    return command.result == Result::kUnanswered && command.blocks &&
           !Hangs(command, log_, service_);
  }
  // A blocking command is being served from the moment at which it is sent.
  void AddTo(Flow* flow, const SentCommand& command) const {
    const bool waits = Waits(command);
    if (command.result != Result::kOk && !waits) {
      const Instant at = command.ended == kNever ? end_ : command.ended;
      flow->last_failure = std::max(flow->last_failure, at);
      return;
    }
    if (command.blocks) flow->successes.push_back(command.sent);
    if (!waits) flow->successes.push_back(command.ended);
    flow->waits = flow->waits || waits;
    flow->last_connection = command.connection;
  }

  // Returns for how long every slot was served between the two instants.
  Duration ServedTime(Instant from, Instant to) const {
    Duration served = to - from;
    auto period = std::ranges::upper_bound(service_.down, from, {}, &ServiceTimes::Period::until);
    for (; period != service_.down.end() && period->from < to; ++period)
      served = served - (std::min(period->until, to) - std::max(period->from, from));
    return served;
  }
  bool IsDisturbed(Instant from, Instant to) const {
    return HasBetween(service_.disturbances, from, to) || ServedTime(from, to) < to - from;
  }
  // Says whether a fault or an error can explain why the successes stop after `last`.
  bool StopsAtIncident(Instant last, const Pace& pace) const {
    const Instant from = last - pace.longest_gap;
    const Instant to = last + pace.longest_gap * 2;
    return HasBetween(incidents_, from, to) || IsDisturbed(from, to);
  }

  // The pace before the first fault is the best witness, since faults also leave other gaps behind.
  Pace UsualPace(const Flow& flow) const {
    const auto is_disturbed = [this](Instant from, Instant to) { return IsDisturbed(from, to); };
    const Pace before = PaceOf(flow, first_fault_, is_disturbed);
    constexpr int64_t kEnoughGaps = 10;
    const bool suffices = before.IsSteady(service_.grace) && before.gaps >= kEnoughGaps;
    return suffices ? before : PaceOf(flow, kNever, is_disturbed);
  }

  // Says whether other commands make up for a flow that is silent from `from` to `to`, as they do
  // when keys change with the time. Only the time after the last fault counts.
  bool IsReplaced(const Flow& flow, const Pace& pace, Instant from, Instant to) const {
    from = std::max(from, QuietBefore(to));
    const Instant since = std::max(flow.successes.front(), pace.until - service_.grace);
    const int64_t least =
        all().CountBetween(since, pace.until) - flow.CountBetween(since, pace.until) / 2;
    return all().CountBetween(from, to) * (pace.until - since).ms() > least * (to - from).ms();
  }

  // An application stops using a command for many reasons, so it must have been interrupted.
  bool WasInterrupted(const Flow& flow, const Pace& pace) const {
    const Instant last = flow.successes.back();
    const Connection& connection = log_.connections[flow.last_connection];
    return last + pace.longest_gap * 2 >= first_fault_ &&
           (flow.last_failure >= last || connection.ended_by_peer ||
            HasLostNode(connection, last, log_, service_));
  }

  void JudgeFlow(const FlowKey& key, const Flow& flow) {
    const Pace pace = UsualPace(flow);
    if (!pace.IsSteady(service_.grace) || IsDown(key.shard)) return;
    AddGaps(key, flow, pace);
    const Instant last = flow.successes.back();
    if (flow.waits || !pace.RulesOut(end_ - std::max(last, calm_since_))) {
      if (key.name.empty() && (last >= calm_since_ || flow.waits)) working_.insert(key.shard);
    } else if (!StopsAtIncident(last, pace)) {
      if (&flow != &all()) return;
      idle_since_ = last;
      doubt_ = "too little traffic; it has sent nothing since " + TimeText(last) +
               ", without a fault or an error at that time";
    } else if (last + pace.longest_gap * 2 < idle_since_ &&
               (key.name.empty() || WasInterrupted(flow, pace))) {
      AddSilence(key, flow, pace);
    }
  }

  void AddSilence(const FlowKey& key, const Flow& flow, const Pace& pace) {
    const Instant last = flow.successes.back();
    const std::string detail = "no " + key.Text() + " has succeeded since " + TimeText(last);
    // A loop whose connects fail at once sends its other commands faster.
    if ((key.name.empty() && dials_since_) || !IsReplaced(flow, pace, last, end_)) {
      troubles_.push_back({last, "its commands stop", detail});
    } else if (!key.name.empty() || service_.hit_shards.contains(key.shard)) {
      doubt_ = "its traffic changes; " + detail + ", but other commands have taken its place";
    }
  }

  void AddGaps(const FlowKey& key, const Flow& flow, const Pace& pace) {
    const bool was_hit =
        key.name.empty() && (key.shard == kAllShards || service_.hit_shards.contains(key.shard));
    for (size_t i = 1; i < flow.successes.size(); ++i) {
      const Instant from = flow.successes[i - 1];
      const Instant to = flow.successes[i];
      const bool is_unusual =
          pace.RulesOut(to - from) && (key.name.empty() || !IsReplaced(flow, pace, from, to));
      if (!is_unusual && !(was_hit && IsDisturbed(from, to))) continue;
      if (!StopsAtIncident(from, pace)) continue;
      const auto fault = std::ranges::lower_bound(service_.disturbances, from);
      const bool has_fault = fault != service_.disturbances.end() && *fault <= to;
      recovery_ = std::max(recovery_, ServedTime(has_fault ? *fault : from, to));
      if (is_unusual) AddGap(from, to);
    }
  }
  // An application that stalls again and again is back only after the last time.
  void AddGap(Instant from, Instant to) {
    verdict_.gaps.push_back({from, to});
    if (to > first_fault_) recovery_ = std::max(recovery_, ServedTime(QuietBefore(to), to));
  }

  void AddHangs() {
    uint64_t hanging = 0;
    Instant since = kNever;
    for (const SentCommand& command : log_.commands) {
      if (Hangs(command, log_, service_) && !IsDown(ShardOf(command))) {
        ++hanging;
        since = std::min(since, command.sent);
      } else if (command.ended != kNever && !command.blocks && command.ended > first_fault_ &&
                 command.ended - command.sent > ClientResult::kHangsAfter) {
        recovery_ = std::max(recovery_, ServedTime(command.sent, command.ended));
        AddGap(command.sent, command.ended);
      }
    }
    if (hanging > 0) {
      troubles_.push_back({since, "commands hang",
                           absl::StrCat(CountText(hanging), hanging == 1 ? " has" : " have",
                                        " no reply, the first since ", TimeText(since))});
    }
    for (const Connection& connection : log_.connections) {
      if (connection.node || connection.ended != kNever || is_down_) continue;
      if (end_ - connection.began <= std::max(kLongestConnect, service_.grace)) continue;
      return troubles_.push_back(
          {connection.began, "connects hang", "the first since " + TimeText(connection.began)});
    }
  }

  // Returns the last disturbance or the last change of an outage until `at`.
  Instant QuietBefore(Instant at) const {
    Instant since = calm_since_ <= at ? calm_since_ : Instant{};
    const auto later = std::ranges::upper_bound(service_.disturbances, at);
    if (later != service_.disturbances.begin()) since = std::max(since, *(later - 1));
    const auto next = std::ranges::upper_bound(service_.down, at, {}, &ServiceTimes::Period::from);
    if (next == service_.down.begin()) return since;
    return std::max(since, (next - 1)->until <= at ? (next - 1)->until : (next - 1)->from);
  }
  // Errors may recur for as long as faults do.
  Instant QuietSince() const { return std::max(calm_since_, QuietBefore(end_)); }

  void AddFailingCommands() {
    struct Failures {
      int64_t usual = 0;           // before the first fault
      std::vector<Instant> later;  // since the last one, and not repeated with success
    };
    const Instant quiet = QuietSince();
    const Instant until = end_ - kRetryTime;
    if (first_fault_ >= until) return;
    std::map<std::tuple<std::string_view, Result, uint16_t>, Failures> kinds;
    for (const SentCommand& command : log_.commands) {
      const bool is_cancelled = command.blocks && command.result == Result::kDropped;
      if (!Fails(command, log_, service_) || is_cancelled || IsDown(ShardOf(command))) continue;
      Failures& kind = kinds[{command.name, command.result, command.error}];
      kind.usual += command.ended < first_fault_ ? 1 : 0;
      if (!command.retried && command.ended >= quiet && command.ended <= until)
        kind.later.push_back(command.ended);
    }
    constexpr int64_t kUnusualFactor = 10;
    std::vector<Instant> failures;
    for (const auto& [key, kind] : kinds) {
      if (std::ssize(kind.later) * (first_fault_ - log_.started).ms() >=
          kind.usual * kUnusualFactor * (until - quiet).ms()) {
        failures.insert(failures.end(), kind.later.begin(), kind.later.end());
      }
    }
    if (const auto since = RecurringSince(failures, quiet, until))
      troubles_.push_back({*since, "commands keep failing", "since " + TimeText(*since)});
    if (failures.size() >= kFewestRecurring)
      recovery_ = std::max(recovery_, std::ranges::max(failures) - quiet);
  }

  // Long pauses that recur until the end leave it open whether they will ever stop.
  void AddStalls() {
    std::vector<Instant> ends;
    for (const ApplicationReport::Gap& gap : verdict_.gaps) ends.push_back(gap.until);
    std::ranges::sort(ends);
    std::vector<Instant> stalls;  // several gaps end with each
    for (const Instant at : ends) {
      if (stalls.empty() || at - stalls.back() > ClientResult::kHangsAfter) stalls.push_back(at);
    }
    if (const auto since = RecurringSince(stalls, QuietSince(), end_))
      doubt_ = "it keeps stalling; since " + TimeText(*since);
  }

  // Returns the successes in the slowest full second before the first fault, or 0 if that came too
  // soon to tell.
  int64_t LeastRate() const {
    constexpr int64_t kFewestSeconds = 4;
    const Instant first = all().successes.front();
    const int64_t seconds = (std::min(first_fault_, end_) - first).us / Seconds(1).us;
    int64_t least = seconds < kFewestSeconds ? 0 : INT64_MAX;
    for (int64_t i = 0; i < seconds; ++i)
      least = std::min(least, all().CountBetween(first + Seconds(i), first + Seconds(i + 1)));
    return least;
  }

  Duration MeanLatency(Instant from, Instant to) const {
    Duration sum;
    int64_t count = 0;
    for (const SentCommand& command : log_.commands) {
      if (command.result != Result::kOk || command.blocks) continue;
      if (command.sent < from || command.ended >= to) continue;
      sum += command.ended - command.sent;
      ++count;
    }
    return sum / std::max<int64_t>(count, 1);
  }

  // A request whose connect fails, or whose thread has died, never appears on the wire, but the
  // successes fall short.
  void AddShortfall() {
    // A pool may fail many requests with the error of one connect.
    constexpr int64_t kRequestsPerConnect = 50;
    const int64_t rate = LeastRate();
    const auto expected_since = [&](Instant at) { return rate * (end_ - at).us / Seconds(1).us; };
    const auto shortfall_since = [&](Instant at) {
      const int64_t seen = all().CountBetween(at, kNever);
      return seen * 5 < expected_since(at) * 4 ? expected_since(at) - seen : 0;
    };
    const Instant since = dials_since_.value_or(QuietSince());
    const Instant from = std::max(since, end_ - service_.grace);
    const int64_t shortfall = shortfall_since(from);
    // A process that has just recovered falls short only in the earlier part.
    if (is_down_ || shortfall == 0 || shortfall_since(end_ - (end_ - from) / 4) == 0) return;
    // Requests at random times fall short by three standard deviations only rarely.
    const auto is_beyond_chance = [&](Instant at) {
      return shortfall_since(at) * shortfall_since(at) >= 9 * expected_since(at);
    };
    const bool is_certain = is_beyond_chance(from) || is_beyond_chance(since);
    const int64_t connects =
        std::ranges::count_if(failed_connects_, [&](Instant at) { return at >= from; });
    const bool by_connects = dials_since_ && shortfall <= connects * kRequestsPerConnect;
    // A loop that waits for each reply sends less to a primary that is farther away.
    const bool is_slower = MeanLatency(from, end_) * 4 > MeanLatency({}, first_fault_) * 5;
    if (by_connects && is_certain && !is_slower) {
      troubles_.push_back(
          {since, "connects keep failing",
           "since " + TimeText(since) + ", and fewer commands succeed than before"});
    } else if ((by_connects || is_certain) && !doubt_) {
      doubt_ = "its traffic changes; fewer commands succeed at the end than before the first fault";
    }
  }

  // An event loop that has lost its last callback also exits with 0.
  State JudgeExit() {
    const std::string exit = "it exits with code 0; at " + TimeText(end_);
    if (first_fault_ == kNever) return State::kFinished;
    if (end_ <= first_fault_) return SetUndecided(exit + ", before the first fault");
    if (is_down_) return SetUndecided(exit + ", while slots are down");
    if (!troubles_.empty()) {
      return SetUndecided(absl::StrCat(exit, ", before it has recovered: ", troubles_.front().kind,
                                       "; ", troubles_.front().detail));
    }
    if (all().successes.back() >= std::max(calm_since_, first_fault_)) return State::kFinished;
    return SetUndecided(exit + ", before it has recovered");
  }

  State JudgeEnd() {
    if (is_down_) {
      const bool works = troubles_.empty() && working_.size() > working_.count(kAllShards);
      return works ? State::kWorksInPart : SetUndecided("slots are down at the end");
    }
    if (!log_.out_of_reach.empty() && end_ - log_.cut_off_at < Seconds(1))
      return SetUndecided("its machine is cut off from a primary at the end");
    const bool is_long = end_ - calm_since_ >= service_.grace;
    for (const Trouble& trouble : troubles_) {
      if (!is_long || end_ - trouble.since < service_.grace) continue;
      verdict_.problem = absl::StrCat("never recovers: ", trouble.kind, "; ", trouble.detail);
      return State::kStuck;
    }
    const std::string too_soon = absl::StrCat("the run ends too soon; it has ",
                                              SecondsText(service_.grace), " s to recover");
    if (!troubles_.empty()) return SetUndecided(too_soon + ", and " + troubles_.front().kind);
    if (doubt_) return SetUndecided(*doubt_);
    if (!UsesWhatWasHit()) {
      if (!is_long && calm_since_ > Instant{} && all().successes.back() < calm_since_)
        return SetUndecided(too_soon);
      const std::set<int64_t>& hit = service_.hit_shards;
      return SetUndecided(absl::StrCat(
          "too little traffic; it needs steady commands to ",
          hit.empty() ? "any shard" : absl::StrCat("shard ", *hit.begin(), ", which was down")));
    }
    const bool has_failed = std::ranges::any_of(log_.commands, [this](const SentCommand& command) {
      return Fails(command, log_, service_) && command.ended >= first_fault_;
    });
    const bool affected = calm_since_ > log_.started || has_failed || !verdict_.gaps.empty();
    if (!affected) recovery_ = {};
    return affected ? State::kRecovered : State::kUnaffected;
  }
  bool UsesWhatWasHit() const {
    const auto works = [this](int64_t shard) { return working_.contains(shard); };
    const bool has_keys =
        std::ranges::any_of(flows_, [](const auto& one) { return one.first.shard != kAllShards; });
    if (service_.hit_shards.empty() || !has_keys) return works(kAllShards);
    return std::ranges::any_of(service_.hit_shards, works);
  }

  const CopyLog& log_;
  const ServiceTimes& service_;
  const Instant end_ = EndOf(log_, service_);
  Instant first_fault_ = kNever;
  // Every slot has been served and in reach since then. If is_down_, the last outage began then.
  Instant calm_since_;
  bool is_down_ = false;
  std::vector<Instant> incidents_;  // disturbances, and whatever went wrong on the wire; sorted
  std::vector<Instant> failed_connects_;
  std::optional<Instant> dials_since_;  // connects have kept failing since then
  std::map<FlowKey, Flow> flows_ = {{FlowKey{}, Flow{}}};
  std::set<int64_t> working_;  // shards
  // It has stopped by itself then. The flow of all commands, which is judged first, decides this.
  Instant idle_since_ = kNever;
  std::optional<std::string> doubt_;  // neither a failure nor a recovery
  std::vector<Trouble> troubles_;
  Duration recovery_;
  CopyVerdict verdict_;
};

}  // namespace

bool Hangs(const SentCommand& command, const CopyLog& log, const ServiceTimes& service) {
  if (command.result != Result::kUnanswered) return false;
  const Duration waited = EndOf(log, service) - command.sent;
  if (!command.blocks ||
      HasLostNode(log.connections[command.connection], command.sent, log, service))
    return waited > ClientResult::kHangsAfter;
  return command.block_limit_ms != 0 &&
         waited > Millis(command.block_limit_ms) + ClientResult::kHangsAfter;
}

bool Fails(const SentCommand& command, const CopyLog& log, const ServiceTimes& service) {
  if (command.result == Result::kRedirected)
    return !command.retried && command.ended <= EndOf(log, service) - kRetryTime;
  return command.result == Result::kError || command.result == Result::kDropped;
}

CopyVerdict JudgeRecovery(const CopyLog& log, const ServiceTimes& service) {
  return Judge(log, service).Decide();
}

}  // namespace gossamer::sim::app
