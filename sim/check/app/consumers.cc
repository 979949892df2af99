#include "sim/check/app/consumers.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/commands/util/glob.h"
#include "sim/check/app/flow.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::app {
namespace {

using Kind = SourceKey::Kind;
using End = Subscription::End;

size_t CountBetween(const std::vector<Instant>& sorted, Instant from, Instant to) {
  if (to <= from) return 0;
  return static_cast<size_t>(std::ranges::upper_bound(sorted, to) -
                             std::ranges::upper_bound(sorted, from));
}

// Returns since when messages that came after `last` have been waiting in a calm cluster. One or
// two count only for a consumer that has had several, since others wait for a single reply.
std::optional<Instant> WorkSince(const std::vector<Instant>& added, Instant last, const Source& own,
                                 const Circumstances& run) {
  const Instant from = std::max(last, run.quiet_since);
  const size_t count = CountBetween(added, from, run.end - kRetryTime);
  if (count < (own.received.size() > 1 ? 1 : kFewestRecurring)) return std::nullopt;
  return *std::ranges::upper_bound(added, from);
}

class QueueJudge {
 public:
  QueueJudge(const Source& own, const Source& all, const Circumstances& run)
      : own_(own), all_(all), run_(run) {
    for (size_t i = 1; i < own.polls.size(); ++i) {
      const Instant from = poll(i - 1).ended;
      if (from < poll(i).sent && !run.IsDisturbed(from, poll(i).sent))
        longest_pause_ = std::max(longest_pause_, poll(i).sent - from);
    }
  }

  void Judge(Symptoms* found) const {
    const Instant last = all_.received.empty() ? poll(0).sent : all_.received.back();
    const std::optional<Instant> since = WorkSince(all_.added, last, own_, run_);
    // A script may be the consumer now.
    if (!since || !HasConsumed(last) || all_.scripted_at > last ||
        run_.end - *since < longest_pause_ * 3 || !HasStoppedAfterFault(last)) {
      if (const size_t skipped = CountSkipped(); skipped > 0)
        found->consumers.push_back({SourceText(own_.key), skipped});
      return;
    }
    const size_t waiting = CountBetween(all_.added, last, run_.end);
    found->consumers.push_back({SourceText(own_.key), waiting, /*stopped=*/true});
    const std::string detail =
        absl::StrCat(SourceText(own_.key), " has not been consumed since ", TimeText(last),
                     ", and has got ", Plural(waiting, "message"), " since");
    if (IsInterrupted()) {
      found->troubles.push_back({*since, "a consumer stops", detail});
    } else {
      found->doubt = "a consumer stops, perhaps on purpose; " + detail;
    }
  }

 private:
  const SentCommand& poll(size_t i) const { return run_.log.commands[own_.polls[i]]; }
  const SentCommand& last_poll() const { return poll(own_.polls.size() - 1); }
  // Returns when the next poll would have been sent at the latest.
  Instant NextPollBy() const {
    const Instant ended = last_poll().ended;
    return ended == kNever ? kNever : ended + longest_pause_ * 2 + Millis(100);
  }

  // Elements are also removed from keys that are no queues, but not as often as they are added.
  bool HasConsumed(Instant last_received) const {
    constexpr size_t kFewestRemovals = 10;
    if (own_.is_polled) return !own_.received.empty() || poll(0).blocks;
    return own_.received.size() >= kFewestRemovals &&
           all_.received.size() * 5 >= CountBetween(all_.added, {}, last_received) * 4;
  }

  bool HasStoppedAfterFault(Instant last_received) const {
    if (run_.first_fault == kNever || NextPollBy() < run_.first_fault) return false;
    // If it keeps asking, another command may have removed the messages.
    return run_.WentWrong(last_poll()) || NextPollBy() < run_.end ||
           all_.changed_at <= last_received;
  }

  // The error may also be that of a command with which it handles a message.
  bool IsInterrupted() const {
    const SentCommand& last = last_poll();
    return run_.WentWrong(last) || NextPollBy() >= run_.end ||
           run_.IsDisturbed(last.ended, NextPollBy()) ||
           HasBetween(run_.incidents, last.ended, NextPollBy());
  }

  // Counts the entries that were added during a fault, and before a read that began at `$`.
  size_t CountSkipped() const {
    size_t skipped = 0;
    Instant seen = poll(0).sent;
    for (const Instant skip : own_.skips) {
      const auto later = std::ranges::lower_bound(own_.received, skip);
      if (later != own_.received.begin()) seen = std::max(seen, *(later - 1));
      if (HasBetween(run_.incidents, seen, skip) || run_.IsDisturbed(seen, skip))
        skipped += CountBetween(all_.added, seen, skip);
      seen = skip;
    }
    return skipped;
  }

  const Source& own_;
  const Source& all_;
  const Circumstances& run_;
  Duration longest_pause_;  // between two polls
};

class SubscriptionJudge {
 public:
  SubscriptionJudge(const Source& own, const Source& all, const Circumstances& run)
      : own_(own), published_(all.added), run_(run) {}

  // Says whether messages are known to be due or not, whatever their former pace.
  bool is_decisive() const { return knows_publisher() || IsDeliberate(newest()); }

  // `unsubscribes`: the process is known to leave channels by itself.
  void Judge(bool unsubscribes, Symptoms* found) const {
    const bool has_left = IsDeliberate(newest()) && CountLive() == 0;
    const Instant last =
        own_.received.empty() ? own_.subscriptions.front().from : own_.received.back();
    const std::optional<Instant> since =
        has_left ? std::nullopt : WorkSince(published_, last, own_, run_);
    const size_t missed = CountMissed(last);
    const auto has_broken = [this](const Subscription& one) {
      return !IsLive(one) && !IsDeliberate(one);
    };
    if (!knows_publisher() && std::ranges::any_of(own_.subscriptions, has_broken))
      found->may_miss_more = true;
    if (since || missed > 0)
      found->consumers.push_back({SourceText(own_.key), missed, since.has_value()});
    if (!since) return JudgeSubscribers(found);
    const std::string detail = absl::StrCat(SourceText(own_.key), " has had no message since ",
                                            TimeText(last), ", and has missed ", CountText(missed));
    // It may have left the channel while it had no connection, or by closing one.
    if (CountLive() == 0 && (unsubscribes || !IsLost(newest()))) {
      found->doubt = "a subscription ends, perhaps on purpose; " + detail;
    } else {
      found->troubles.push_back({*since, "a subscription ends", detail});
    }
  }

 private:
  // Scripts and keyspace notifications publish too.
  bool knows_publisher() const { return !published_.empty() || own_.received.empty(); }
  const Subscription& newest() const { return own_.subscriptions.back(); }
  bool IsLost(const Subscription& one) const {
    if (one.end == End::kUnsubscribed) return false;
    const Connection& connection = run_.log.connections[one.connection];
    const bool is_closed = one.end == End::kClosed;
    return one.end == End::kDropped || (HasLostNode(connection, one.from, run_.log, run_.service) &&
                                        (!is_closed || one.until >= run_.first_fault));
  }
  bool IsLive(const Subscription& one) const { return one.end == End::kNone && !IsLost(one); }
  // A library may also close working connections when another one fails.
  bool IsDeliberate(const Subscription& one) const {
    if (one.end != End::kClosed) return one.end == End::kUnsubscribed;
    return one.until == run_.end ||
           (!IsLost(one) && !run_.IsDisturbed(one.until - kRetryTime, one.until) &&
            !HasBetween(run_.incidents, one.until - kRetryTime, one.until));
  }
  size_t CountLive() const {
    return static_cast<size_t>(std::ranges::count_if(
        own_.subscriptions, [this](const Subscription& one) { return IsLive(one); }));
  }

  // Counts what was published while the process wanted it, less what has arrived or may still.
  size_t CountMissed(Instant last_received) const {
    size_t due = 0;
    Instant counted;
    for (size_t i = 0; i < own_.subscriptions.size(); ++i) {
      const Subscription& one = own_.subscriptions[i];
      Instant until = run_.end;
      if (IsDeliberate(one)) {
        until = one.until - kRetryTime;
      } else if (i + 1 < own_.subscriptions.size()) {
        until = own_.subscriptions[i + 1].from;
      } else if (IsLive(one)) {
        until = std::max(last_received, run_.end - kRetryTime);
      }
      due += CountBetween(published_, std::max(counted, one.from), until);
      counted = std::max(counted, until);
    }
    return due - std::min(due, own_.received.size());
  }

  // The other subscribers of a channel in the same process hide the silence of one.
  void JudgeSubscribers(Symptoms* found) const {
    const auto was_kept = [this](const Subscription& one) {
      return one.from < run_.first_fault && one.until >= run_.first_fault && !IsDeliberate(one);
    };
    const auto before = static_cast<size_t>(std::ranges::count_if(own_.subscriptions, was_kept));
    const size_t live = CountLive();
    const std::optional<Instant> since = WorkSince(published_, {}, own_, run_);
    if (live == 0 || live >= before || !since) return;
    found->troubles.push_back(
        {*since, "a subscription ends",
         absl::StrCat(SourceText(own_.key), " has ", live, " of its ", before, " subscribers")});
  }

  const Source& own_;
  const std::vector<Instant>& published_;
  const Circumstances& run_;
};

}  // namespace

Messages::Messages(std::span<const CopyLog> copies) {
  for (const CopyLog& copy : copies) {
    for (const Source& one : copy.sources) {
      Source& all = sources_[one.key];
      all.added.append_range(one.added);
      if (!one.key.is_subscription()) all.received.append_range(one.received);
      all.scripted_at = std::max(all.scripted_at, one.scripted_at);
      all.changed_at = std::max(all.changed_at, one.changed_at);
    }
  }
}

Source Messages::For(const SourceKey& key) const {
  Source found = sources_.at(key);
  if (const auto stream = sources_.find({Kind::kQueue, key.name});
      key.kind == Kind::kStream && stream != sources_.end()) {
    found.added = stream->second.added;
    found.scripted_at = stream->second.scripted_at;
  }
  for (auto one = sources_.lower_bound({Kind::kChannel, ""});
       key.kind == Kind::kPattern && one != sources_.end() && one->first.kind == Kind::kChannel;
       ++one) {
    if (GlobMatches(key.name, one->first.name)) found.added.append_range(one->second.added);
  }
  std::ranges::sort(found.added);
  std::ranges::sort(found.received);
  return found;
}

void FindStoppedConsumers(const Circumstances& run, const Messages& messages, Symptoms* found) {
  if (run.is_down) return;
  const bool unsubscribes = std::ranges::any_of(run.log.sources, [&run](const Source& source) {
    return std::ranges::any_of(source.subscriptions, [&run](const Subscription& one) {
      return one.end == End::kUnsubscribed && !run.IsDisturbed(one.until - kRetryTime, one.until);
    });
  });
  for (uint32_t i = 0; i < run.log.sources.size(); ++i) {
    const Source& own = run.log.sources[i];
    if (own.polls.empty() && own.subscriptions.empty()) continue;
    const Source all = messages.For(own.key);
    if (own.key.is_subscription()) {
      const SubscriptionJudge judge(own, all, run);
      judge.Judge(unsubscribes, found);
      if (judge.is_decisive()) found->judged_sources.insert(i);
    } else {
      QueueJudge(own, all, run).Judge(found);
    }
  }
}

}  // namespace gossamer::sim::app
