#include "sim/app/recovery.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/clients/client_result.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::app {
namespace {

using Result = SentCommand::Result;
using State = ApplicationState;

constexpr int64_t kAllShards = -2;
// Libraries keep dialing dead nodes in the background, but give up each attempt sooner than this.
constexpr Duration kLongestConnect = Seconds(15);

std::string TimeText(Instant at) { return SecondsText(at - Instant{}) + " s"; }

std::string ShardText(int64_t shard) {
  return shard == kAllShards ? "any shard" : absl::StrCat("shard ", shard);
}

bool HasBetween(const std::vector<Instant>& sorted, Instant from, Instant to) {
  const auto next = std::ranges::lower_bound(sorted, from);
  return next != sorted.end() && *next <= to;
}

// No client can avoid these errors of a primary.
bool IsRefusal(std::string_view code) {
  return code == "OOM" || code == "NOREPLICAS" || code == "MISCONF" || code == "BUSY";
}

// How often commands succeed while nothing disturbs them.
struct Pace {
  // Says whether there is enough traffic to see an outage in it.
  bool IsSteady(Duration grace) const {
    constexpr int64_t kFewestGaps = 4;
    return gaps >= kFewestGaps && span >= Millis(500) && longest_gap <= grace;
  }
  // If commands come at random times, a gap is m times as long as the longest of k others with a
  // probability of 1 / C(m + k, k). With a regular pace it is less likely still.
  bool RulesOut(Duration silence) const {
    constexpr int64_t kOdds = 100'000;
    const int64_t m = std::min(silence.us / std::max<int64_t>(longest_gap.us, 1), kOdds);
    int64_t odds = 1;
    for (int64_t k = 1; k <= gaps && odds < kOdds; ++k) odds = odds * (m + k) / k;
    return m >= 3 && odds >= kOdds;
  }

  Duration span;
  Duration longest_gap;
  int64_t gaps = 0;  // a burst of commands has none
};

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
  if (times.size() < 3) return std::nullopt;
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
    if (log.end) end_ = log.end->at;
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
    if (successes_.empty()) return Undecided("too little traffic; no command with a key succeeded");
    // The first trouble that has lasted is reported, and hanging commands explain a silence.
    AddHangs();
    for (const auto& [shard, times] : successes_) JudgeShard(shard, times);
    AddFailingCommands();
    AddFailingConnects();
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
  int64_t ShardOf(const SentCommand& command) const { return service_.shard_of_slot[command.slot]; }
  bool IsDown(int64_t shard) const { return is_down_ && service_.down_shards.contains(shard); }

  void CollectTimes() {
    incidents_ = service_.disturbances;
    for (const SentCommand& command : log_.commands) {
      const bool unanswered = command.result == Result::kUnanswered;
      const bool waits = unanswered && command.blocks && !Hangs(command, log_, service_);
      if (waits) waiting_.insert({kAllShards, ShardOf(command)});
      if (command.result == Result::kOk || waits) {
        for (const int64_t shard : {kAllShards, ShardOf(command)})
          successes_[shard].push_back(waits ? command.sent : command.ended);
      } else {
        incidents_.push_back(command.sent);
      }
      if (command.result == Result::kError && IsRefusal(log_.errors[command.error].code))
        calm_since_ = std::max(calm_since_, command.ended);
    }
    for (const Connection& connection : log_.connections) {
      if (!connection.node) incidents_.push_back(connection.began);
      if (connection.ended_by_peer) incidents_.push_back(connection.ended);
    }
    std::ranges::sort(incidents_);
    for (auto& [shard, times] : successes_) std::ranges::sort(times);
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
    const Instant to = last + pace.longest_gap * 3;
    return HasBetween(incidents_, from, to) || IsDisturbed(from, to);
  }

  // The pace before the first fault is the best witness, since faults also leave other gaps behind.
  Pace PaceOf(const std::vector<Instant>& times) const {
    const Pace before = PaceUntil(times, first_fault_);
    constexpr int64_t kEnoughGaps = 10;
    const bool suffices = before.IsSteady(service_.grace) && before.gaps >= kEnoughGaps;
    return suffices ? before : PaceUntil(times, kNever);
  }
  Pace PaceUntil(const std::vector<Instant>& times, Instant until) const {
    std::vector<Duration> gaps;
    Pace pace;
    for (size_t i = 1; i < times.size() && times[i] < until; ++i) {
      if (IsDisturbed(times[i - 1], times[i])) continue;
      gaps.push_back(times[i] - times[i - 1]);
      pace.span += gaps.back();
      pace.longest_gap = std::max(pace.longest_gap, gaps.back());
    }
    pace.gaps = std::ranges::count_if(gaps, [&](Duration d) { return d * 16 > pace.longest_gap; });
    return pace;
  }

  void JudgeShard(int64_t shard, const std::vector<Instant>& times) {
    const Pace pace = PaceOf(times);
    const bool waits = waiting_.contains(shard);
    if (!pace.IsSteady(service_.grace) || IsDown(shard)) return;
    AddGaps(shard, times, pace);
    const Instant last = times.back();
    if (waits || !pace.RulesOut(end_ - std::max(last, calm_since_))) {
      if (last >= calm_since_ || waits) working_.insert(shard);
    } else if (StopsAtIncident(last, pace)) {
      troubles_.push_back(
          {last, "its commands stop",
           absl::StrCat("none", shard == kAllShards ? "" : " to " + ShardText(shard),
                        " has succeeded since ", TimeText(last))});
    } else if (shard == kAllShards) {
      doubt_ = "it has sent nothing since " + TimeText(last) +
               ", without a fault or an error at that time";
    }
  }

  void AddGaps(int64_t shard, const std::vector<Instant>& times, const Pace& pace) {
    const bool was_hit = shard == kAllShards || service_.hit_shards.contains(shard);
    for (size_t i = 1; i < times.size(); ++i) {
      const Instant from = times[i - 1];
      const Instant to = times[i];
      const bool is_unusual = pace.RulesOut(to - from);
      if (!is_unusual && !(was_hit && IsDisturbed(from, to))) continue;
      if (!StopsAtIncident(from, pace)) continue;
      const auto fault = std::ranges::lower_bound(service_.disturbances, from);
      const bool has_fault = fault != service_.disturbances.end() && *fault <= to;
      recovery_ = std::max(recovery_, ServedTime(has_fault ? *fault : from, to));
      if (is_unusual) verdict_.gaps.push_back({from, to});
    }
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
        verdict_.gaps.push_back({command.sent, command.ended});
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

  // Errors may recur for as long as faults do.
  Instant QuietSince() const {
    const auto later = std::ranges::upper_bound(service_.disturbances, end_);
    if (later == service_.disturbances.begin()) return calm_since_;
    return std::max(calm_since_, *(later - 1));
  }

  void AddFailingCommands() {
    std::set<std::pair<Result, uint16_t>> usual;
    std::vector<Instant> failures;
    for (const SentCommand& command : log_.commands) {
      const bool is_cancelled = command.blocks && command.result == Result::kDropped;
      if (!command.failed() || is_cancelled || IsDown(ShardOf(command))) continue;
      if (command.ended < first_fault_) usual.emplace(command.result, command.error);
      if (!command.retried && !usual.contains({command.result, command.error}))
        failures.push_back(command.ended);
    }
    if (const auto since = RecurringSince(failures, QuietSince(), end_))
      troubles_.push_back({*since, "commands keep failing", "since " + TimeText(*since)});
  }

  // Returns the successes in the slowest full second before the first fault, or 0 if that came too
  // soon to tell.
  int64_t LeastRate() const {
    constexpr int64_t kFewestSeconds = 4;
    const std::vector<Instant>& times = successes_.at(kAllShards);
    const int64_t seconds = (std::min(first_fault_, end_) - times.front()).us / Seconds(1).us;
    int64_t least = seconds < kFewestSeconds ? 0 : INT64_MAX;
    for (int64_t i = 0; i < seconds; ++i) {
      const Instant from = times.front() + Seconds(i);
      least = std::min(least, std::ranges::lower_bound(times, from + Seconds(1)) -
                                  std::ranges::lower_bound(times, from));
    }
    return least;
  }

  // A request whose connect fails never appears on the wire, but the successes fall short.
  void AddFailingConnects() {
    // A pool may fail many requests with the error of one connect.
    constexpr int64_t kRequestsPerConnect = 50;
    std::vector<Instant> failures;
    for (const Connection& connection : log_.connections) {
      if (connection.failed()) failures.push_back(connection.ended);
    }
    const auto since = RecurringSince(failures, QuietSince(), end_);
    if (!since || is_down_) return;
    const std::vector<Instant>& times = successes_.at(kAllShards);
    const int64_t rate = LeastRate();
    const auto expected_since = [&](Instant at) { return rate * (end_ - at).us / Seconds(1).us; };
    const auto shortfall_since = [&](Instant from) {
      const int64_t expected = expected_since(from);
      const int64_t seen = times.end() - std::ranges::lower_bound(times, from);
      return seen * 5 < expected * 4 ? expected - seen : 0;
    };
    const Instant from = std::max(*since, end_ - service_.grace);
    const int64_t shortfall = shortfall_since(from);
    const int64_t connects = std::ranges::count_if(failures, [&](Instant t) { return t >= from; });
    // A process that has just recovered falls short only in the earlier part.
    if (shortfall == 0 || shortfall > connects * kRequestsPerConnect ||
        shortfall_since(end_ - (end_ - from) / 4) == 0) {
      return;
    }
    // Requests at random times fall short by three standard deviations only rarely.
    const auto is_significant = [&](Instant at) {
      return shortfall_since(at) * shortfall_since(at) >= 9 * expected_since(at);
    };
    if (!is_significant(from) && !is_significant(*since)) {
      doubt_ = "connects keep failing, and it is not clear whether requests fail with them";
      return;
    }
    troubles_.push_back({*since, "connects keep failing",
                         "since " + TimeText(*since) + ", and fewer commands succeed than before"});
  }

  // An event loop that has lost its last callback also exits with 0.
  State JudgeExit() {
    const std::string exit = "it exits with code 0; at " + TimeText(end_);
    if (first_fault_ != kNever && end_ <= first_fault_)
      return SetUndecided(exit + ", before the first fault");
    const Instant since = first_fault_ == kNever ? Instant{} : std::max(calm_since_, first_fault_);
    if (!is_down_ && successes_.at(kAllShards).back() >= since) return State::kFinished;
    return SetUndecided(exit + (is_down_ ? ", while slots are down" : ", before it has recovered"));
  }

  State JudgeEnd() {
    if (is_down_) {
      const bool works = troubles_.empty() && working_.size() > working_.count(kAllShards);
      return works ? State::kWorksInPart : SetUndecided("slots are down at the end");
    }
    const bool is_long = end_ - calm_since_ >= service_.grace;
    for (const Trouble& trouble : troubles_) {
      if (!is_long || end_ - trouble.since < service_.grace) continue;
      verdict_.problem = absl::StrCat("never recovers: ", trouble.kind, "; ", trouble.detail);
      return State::kStuck;
    }
    const std::string too_soon = absl::StrCat("the run ends too soon; it has ",
                                              SecondsText(service_.grace), " s to recover");
    if (!troubles_.empty()) return SetUndecided(too_soon + ", and " + troubles_.front().kind);
    if (doubt_) return SetUndecided("too little traffic; " + *doubt_);
    const std::set<int64_t>& hit = service_.hit_shards;
    const auto works = [this](int64_t shard) { return working_.contains(shard); };
    if (hit.empty() ? !works(kAllShards) : std::ranges::none_of(hit, works)) {
      if (!is_long && calm_since_ > Instant{} && !HasSuccessSinceCalm())
        return SetUndecided(too_soon);
      return SetUndecided("too little traffic; it needs steady commands to " +
                          ShardText(hit.empty() ? kAllShards : *hit.begin()) +
                          (hit.empty() ? "" : ", which was down"));
    }
    const bool has_failed = std::ranges::any_of(log_.commands, [this](const SentCommand& command) {
      return command.failed() && command.ended >= first_fault_;
    });
    const bool affected = calm_since_ > log_.started || has_failed || !verdict_.gaps.empty();
    if (!affected) recovery_ = {};
    return affected ? State::kRecovered : State::kUnaffected;
  }
  bool HasSuccessSinceCalm() const { return successes_.at(kAllShards).back() >= calm_since_; }

  const CopyLog& log_;
  const ServiceTimes& service_;
  Instant end_ = service_.end;  // or that of the process
  Instant first_fault_ = kNever;
  // Every slot has been served and in reach since then. If is_down_, the last outage began then.
  Instant calm_since_;
  bool is_down_ = false;
  std::vector<Instant> incidents_;  // disturbances, and whatever went wrong on the wire; sorted
  std::map<int64_t, std::vector<Instant>> successes_;  // by shard; sorted
  std::set<int64_t> waiting_;  // shards on which a blocking command waits at the end
  std::set<int64_t> working_;
  std::optional<std::string> doubt_;  // something that more traffic would decide
  std::vector<Trouble> troubles_;
  Duration recovery_;
  CopyVerdict verdict_;
};

}  // namespace

bool Hangs(const SentCommand& command, const CopyLog& log, const ServiceTimes& service) {
  if (command.result != Result::kUnanswered) return false;
  const Connection& connection = log.connections[command.connection];
  const bool node_is_gone = connection.node && service.gone_at[*connection.node] >= command.sent;
  return (!command.blocks || node_is_gone) &&
         (log.end ? log.end->at : service.end) - command.sent > ClientResult::kHangsAfter;
}

CopyVerdict JudgeRecovery(const CopyLog& log, const ServiceTimes& service) {
  return Judge(log, service).Decide();
}

}  // namespace gossamer::sim::app
