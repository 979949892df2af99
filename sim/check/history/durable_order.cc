#include "sim/check/history/durable_order.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/utf8.h"

namespace gossamer::sim::traffic {
namespace {

// An error that the state of the node has caused says nothing about the keys.
bool ProvesValues(const Operation& operation) {
  return operation.reply && (operation.reply->kind != resp::Reply::Kind::kError ||
                             (operation.expected && !operation.refused));
}

class DurableJudgement {
 public:
  DurableJudgement(uint32_t tags, const Values& values, const DurablePromise& promise,
                   Verdicts* verdicts)
      : values_(values),
        promise_(promise),
        verdicts_(*verdicts),
        serving_(tags),
        keys_(size_t{tags} * kKeysPerTag) {}

  void operator()(const NewTerm& /*fresh*/) {}
  void operator()(const BrokenMigration& /*broken*/) {}
  void operator()(const Overwrite& overwrite) { keys_[overwrite.key].Allow({overwrite.value}); }
  void operator()(const Handover& handover) {
    for (uint32_t i = 0; i < kKeysPerTag; ++i) keys_[handover.tag * kKeysPerTag + i].moved = true;
  }

  void operator()(const Access& access) {
    KeyState& key = keys_[access.key];
    const Operation& operation = *access.operation;
    const Sight sight = {access.key,    operation.node, access.term,
                         access.before, access.now,     operation.run_at};
    const bool writes = access.before != access.after;
    if (!ProvesValues(operation)) {
      if (writes && IsPossible(sight)) key.Allow({access.after, &access});
      return;
    }
    const bool possible = IsPossible(sight);
    if (!possible && !writes && FitsEarlier(access)) {
      verdicts_.Judge(HistoryRule::kLinearizable, true);
      return;
    }
    // A replaced primary that answers a read is behind; nothing is lost by that.
    const bool behind = !key.answered.empty() && !key.moved && access.term < key.last().term;
    if (!behind) JudgeLoss(sight, operation.Text());
    JudgeValue(sight, operation.Text());
    if (behind && !possible && !writes) return;
    serving_[TagOf(access.key)] = access.term;
    key.answered.push_back(&access);
    key.possible = {{access.after}};
    key.moved = false;
    // A read that removes an expired key is no write of the client.
    if (writes &&
        (access.after != kAbsent || !values_.Matches(access.before, kAbsent, access.now))) {
      key.written = &access;
      key.since_written.clear();
      fates_.try_emplace(operation.number, Fate::kUnseen);
    }
    key.since_written.push_back(access.after);
  }

  void JudgeEnd(const FinalValue& final_value) {
    // Any other primary has been replaced, or has not begun to serve.
    if (serving_[TagOf(final_value.key)] != final_value.term) return;
    const std::string who = absl::StrCat("node ", final_value.node, ", at the end,");
    JudgeLoss(final_value, who);
    JudgeValue(final_value, who);
  }

  HistoryVerdict TakeLosses() {
    for (const auto& [number, fate] : fates_)
      ++(fate == Fate::kJudged ? lost_.judged : lost_.excused);
    return std::move(lost_);
  }

 private:
  // A node had this value of a key.
  using Sight = FinalValue;
  // Of an acknowledged write. It stays unseen if its shard answers nothing more.
  enum class Fate : uint8_t { kUnseen, kJudged, kExcused };
  struct Candidate {
    ValueId value = kAbsent;
    const Access* unanswered = nullptr;  // that left it
  };
  struct KeyState {
    const Access& last() const { return *answered.back(); }
    void Allow(const Candidate& candidate) {
      possible.push_back(candidate);
      since_written.push_back(candidate.value);
    }

    std::vector<const Access*> answered;
    // What the last of them left, and what unanswered commands, evictions and operators have since.
    std::vector<Candidate> possible = {{}};
    const Access* written = nullptr;     // the last acknowledged write
    std::vector<ValueId> since_written;  // the values that include it
    bool moved = false;                  // to another shard, since the last answer
  };
  // Whether a key has shown the effect of an unanswered command.
  struct Effect {
    uint32_t key = 0;
    bool taken = false;
  };

  bool Fits(ValueId value, const Sight& sight) const {
    // MIGRATE sends the time that is left, so an expiry moves by the time in transit.
    return values_.Matches(value, sight.value, sight.now) ||
           (keys_[sight.key].moved && values_.DifferOnlyInExpiry(value, sight.value));
  }

  bool IsPossible(const Sight& sight) const {
    return std::ranges::any_of(keys_[sight.key].possible,
                               [&](const Candidate& one) { return Fits(one.value, sight); });
  }

  // Says whether the read can be placed before commands that a successor has run, because their
  // replies were still held when it was sent.
  bool FitsEarlier(const Access& read) const {
    const std::vector<const Access*>& answered = keys_[read.key].answered;
    for (auto other = answered.rbegin(); other != answered.rend(); ++other) {
      const Access& held = **other;
      if (held.term == read.term || held.operation->answered_at < read.operation->sent_at) break;
      if (values_.Matches(held.before, read.before, read.now)) return true;
    }
    return false;
  }

  void JudgeLoss(const Sight& sight, const std::string& who) {
    KeyState& key = keys_[sight.key];
    if (key.written == nullptr) return;
    const Operation& write = *key.written->operation;
    const bool kept =
        std::ranges::any_of(key.since_written, [&](ValueId value) { return Fits(value, sight); });
    const bool excused = !kept && promise_.Excuses(write.answered_at, sight.at);
    Fate& fate = fates_[write.number];
    if (excused || fate == Fate::kUnseen) fate = excused ? Fate::kExcused : Fate::kJudged;
    if (kept) return;
    const ValueId left = std::exchange(key.written, nullptr)->after;
    if (excused) return;
    lost_.Report(sight.at, write.node,
                 EscapeBytes(absl::StrCat("an acknowledged write is lost; ", write.Text(), " left ",
                                          values_.Shown(left), " in ", KeyName(sight.key), ", but ",
                                          who, " found ", values_.Shown(sight.value))));
  }

  void JudgeValue(const Sight& sight, const std::string& who) {
    const KeyState& key = keys_[sight.key];
    const bool possible = IsPossible(sight);
    const Instant seen_at = key.answered.empty() ? Instant{} : key.last().operation->answered_at;
    if (!possible && promise_.Excuses(seen_at, sight.at)) {
      return verdicts_.Excuse(HistoryRule::kLinearizable);
    }
    if (verdicts_.Judge(HistoryRule::kLinearizable, possible)) return JudgeAtomicity(sight);
    verdicts_.Report(HistoryRule::kLinearizable, sight.at, sight.node,
                     absl::StrCat("a command has missed what a client had seen; ", who, " found ",
                                  values_.Shown(sight.value), " in ", KeyName(sight.key),
                                  key.answered.empty()
                                      ? ", which no client wrote"
                                      : absl::StrCat(", but ", key.last().operation->Text(),
                                                     " left ", values_.Shown(key.last().after))));
  }

  // Values can repeat, so an effect counts only if every candidate that fits agrees on it.
  void JudgeAtomicity(const Sight& sight) {
    const std::vector<Candidate>& possible = keys_[sight.key].possible;
    std::vector<size_t> fitting;
    for (size_t i = 0; i < possible.size(); ++i) {
      if (Fits(possible[i].value, sight)) fitting.push_back(i);
    }
    for (size_t i = 0; i < possible.size(); ++i) {
      const Access* const access = possible[i].unanswered;
      if (access == nullptr) continue;
      const bool taken = std::ranges::all_of(fitting, [&](size_t later) {
        const Access* const other = possible[later].unanswered;
        return later >= i && other != nullptr && other->term == access->term;
      });
      if (taken || fitting.back() < i) NoteEffect(*access->operation, {sight.key, taken}, sight);
    }
  }

  void NoteEffect(const Operation& operation, Effect effect, const Sight& sight) {
    const auto [first, added] = effects_.emplace(operation.number, effect);
    if (added) return;
    const bool whole = first->second.taken == effect.taken;
    if (!whole && promise_.Excuses(operation.run_at, sight.at)) {
      return verdicts_.Excuse(HistoryRule::kLinearizable);
    }
    if (verdicts_.Judge(HistoryRule::kLinearizable, whole)) return;
    const uint32_t other = first->second.key;
    verdicts_.Report(
        HistoryRule::kLinearizable, sight.at, sight.node,
        absl::StrCat("a command without a reply has taken effect in part; ", operation.Text(),
                     " changed ", KeyName(effect.taken ? effect.key : other), ", but not ",
                     KeyName(effect.taken ? other : effect.key)));
  }

  const Values& values_;
  const DurablePromise& promise_;
  Verdicts& verdicts_;
  std::vector<uint32_t> serving_;  // by tag: the term that has answered last
  std::vector<KeyState> keys_;
  std::map<size_t, Fate> fates_;      // by operation
  std::map<size_t, Effect> effects_;  // by operation: the first that was seen
  HistoryVerdict lost_;
};

}  // namespace

HistoryVerdict JudgeDurableOrder(uint32_t tags, const KeyOrder& order,
                                 std::span<const FinalValue> at_end, const Values& values,
                                 const DurablePromise& promise, Verdicts* verdicts) {
  DurableJudgement judgement(tags, values, promise, verdicts);
  for (const KeyOrder::Fact& fact : order.facts()) std::visit(judgement, fact);
  for (const FinalValue& final_value : at_end) judgement.JudgeEnd(final_value);
  return judgement.TakeLosses();
}

}  // namespace gossamer::sim::traffic
