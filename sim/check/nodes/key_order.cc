#include "sim/check/nodes/key_order.h"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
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

class Judgement {
 public:
  Judgement(uint32_t tags, const Values& values, const LossPolicy& policy, Verdicts* verdicts)
      : values_(values),
        policy_(policy),
        verdicts_(*verdicts),
        tags_(tags),
        keys_(size_t{tags} * kKeysPerTag) {}

  void operator()(const Overwrite& overwrite) { keys_[overwrite.key].Allow({overwrite.value}); }
  void operator()(const BrokenMigration& broken) { tags_[broken.tag].broken = true; }

  void operator()(const NewTerm& fresh) {
    for (uint32_t i = 0; i < kKeysPerTag; ++i) keys_[fresh.tag * kKeysPerTag + i].disturbed = true;
    if (fresh.has_slot) tags_[fresh.tag].replaced = tags_[fresh.tag].serving;
  }

  void operator()(const Handover& handover) {
    for (uint32_t i = 0; i < kKeysPerTag; ++i) keys_[handover.tag * kKeysPerTag + i].moved = true;
    tags_[handover.tag].servers.clear();
  }

  void operator()(const Access& access) {
    clock_skew_ms_ = access.clock_skew_ms;
    KeyState& key = keys_[access.key];
    const Operation& operation = *access.operation;
    const Sight sight = {
        {access.key, operation.node, access.term, access.before, access.now, operation.run_at},
        &operation};
    // A read that removes an expired key is no write.
    const bool needs_lease =
        !access.stale_reads || !values_.Matches(access.before, access.after, access.now);
    if (operation.released_at && needs_lease && !access.open) JudgeServer(access);
    if (policy_.strict()) return JudgeStrictly(access, sight);
    if (!operation.reply) return key.Allow({access.after});
    if (!needs_lease && !key.answered.empty() && access.term < key.last().term) {
      return verdicts_.Exempt(Invariant::kLinearizable, operation.run_at, operation.node,
                              "cluster-allow-reads-when-down");
    }
    JudgeValue(sight);
    NoteAnswer(access);
  }

  void JudgeEnd(const FinalValue& final_value) {
    // Any other primary has been replaced, or has not begun to serve.
    if (tags_[TagOf(final_value.key)].serving != final_value.term) return;
    JudgeLoss({final_value});
    JudgeValue({final_value});
  }

  InvariantVerdict TakeLosses() {
    for (const auto& [number, fate] : fates_) lost_.Count(fate.at, fate.node, fate.exemption);
    return std::move(lost_);
  }

 private:
  // The exemption of an acknowledged write until a later command or the end shows its fate.
  static constexpr std::string_view kUnseen = "shard answered nothing afterwards";

  // A node had this value of a key.
  struct Sight : FinalValue {
    std::string Finder() const {
      return operation != nullptr ? operation->Text()
                                  : absl::StrCat("node ", node, ", at the end,");
    }

    const Operation* operation = nullptr;  // that found it; null at the end
  };
  struct Fate {
    std::string_view exemption;  // empty: none
    Instant at;
    uint32_t node = 0;
  };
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
    // These two say what has happened since the last answer.
    bool moved = false;      // to another shard
    bool disturbed = false;  // a term has begun
  };
  struct TagState {
    // The latest answer of each term since the last handover; the newest comes last.
    std::vector<const Access*> servers;
    uint32_t serving = 0;   // the term that has answered last
    uint32_t replaced = 0;  // the one that had when the latest term with the slot began
    bool broken = false;
  };
  // Whether a key has shown the effect of an unanswered command.
  struct Effect {
    uint32_t key = 0;
    bool taken = false;
  };

  void JudgeStrictly(const Access& access, const Sight& sight) {
    KeyState& key = keys_[access.key];
    const bool writes = access.before != access.after;
    const bool possible = IsPossible(sight);
    if (!ProvesValues(*access.operation)) {
      if (writes && possible) key.Allow({access.after, &access});
      return;
    }
    if (!possible && !writes && FitsEarlier(access)) {
      verdicts_.Judge(Invariant::kLinearizable, true);
      return;
    }
    // A replaced primary that answers a read is behind; nothing is lost by that.
    const bool behind = !key.answered.empty() && !key.moved && access.term < key.last().term;
    if (!behind) JudgeLoss(sight);
    JudgeValue(sight);
    if (behind && !possible && !writes) return;
    NoteAnswer(access);
    // A read that removes an expired key is no write of the client.
    if (writes &&
        (access.after != kAbsent || !values_.Matches(access.before, kAbsent, access.now))) {
      key.written = &access;
      key.since_written.clear();
      fates_.try_emplace(access.operation->number,
                         Fate{kUnseen, access.operation->run_at, access.operation->node});
    }
    key.since_written.push_back(access.after);
  }

  void NoteAnswer(const Access& access) {
    KeyState& key = keys_[access.key];
    // A primary may answer for a while after its successor was elected.
    key.disturbed = access.term == tags_[TagOf(access.key)].replaced;
    key.moved = false;
    key.answered.push_back(&access);
    key.possible = {{access.after}};
    tags_[TagOf(access.key)].serving = access.term;
  }

  bool HasChangedTerm(const Sight& sight) const {
    const KeyState& key = keys_[sight.key];
    return !key.answered.empty() && key.last().term != sight.term;
  }

  bool Fits(ValueId value, const Sight& sight) const {
    const bool moved = keys_[sight.key].moved || (!policy_.strict() && HasChangedTerm(sight));
    // MIGRATE sends the time that is left, so an expiry moves by the time in transit, and by
    // the difference of the two clocks.
    const Expiry now{sight.now.unix_ms + (keys_[sight.key].moved ? clock_skew_ms_ : 0)};
    return values_.Matches(value, sight.value, now) ||
           (moved && values_.DifferOnlyInExpiry(value, sight.value));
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

  std::string_view MayLose(const Sight& sight, Instant seen_at) const {
    return policy_.MayLose(SlotOfTag(TagOf(sight.key)), seen_at, sight.at);
  }

  // Returns why the key need not have the value that the last answered command left, or nothing.
  std::string_view MayHaveChanged(const Sight& sight) const {
    const KeyState& key = keys_[sight.key];
    const Instant seen_at = key.answered.empty() ? Instant{} : key.last().operation->answered_at;
    if (policy_.strict()) return MayLose(sight, seen_at);
    const std::string_view by_hand =
        policy_.MayBeReassigned(SlotOfTag(TagOf(sight.key)), seen_at, sight.at);
    if (!by_hand.empty()) return by_hand;
    // Without a migration only a failover or a restart brings a key to another term.
    if (key.moved ? key.disturbed : HasChangedTerm(sight)) return "failover or restart";
    return key.moved && tags_[TagOf(sight.key)].broken ? "slot migration interrupted" : "";
  }

  void JudgeLoss(const Sight& sight) {
    KeyState& key = keys_[sight.key];
    if (key.written == nullptr) return;
    const Operation& write = *key.written->operation;
    const bool kept =
        std::ranges::any_of(key.since_written, [&](ValueId value) { return Fits(value, sight); });
    const std::string_view exemption = kept ? "" : MayLose(sight, write.answered_at);
    Fate& fate = fates_[write.number];
    if (!exemption.empty() || fate.exemption == kUnseen) fate = {exemption, sight.at, sight.node};
    if (kept) return;
    const ValueId left = std::exchange(key.written, nullptr)->after;
    if (!exemption.empty()) return;
    lost_.Report(sight.at, write.node,
                 EscapeBytes(absl::StrCat("an acknowledged write is lost; ", write.Text(), " left ",
                                          values_.Shown(left), " in ", KeyName(sight.key), ", but ",
                                          sight.Finder(), " found ", values_.Shown(sight.value))));
  }

  void JudgeValue(const Sight& sight) {
    const KeyState& key = keys_[sight.key];
    const bool possible = IsPossible(sight);
    const std::string_view exemption = possible ? "" : MayHaveChanged(sight);
    if (!exemption.empty())
      return verdicts_.Exempt(Invariant::kLinearizable, sight.at, sight.node, exemption);
    if (verdicts_.Judge(Invariant::kLinearizable, possible)) return JudgeAtomicity(sight);
    const char* const what = policy_.strict() ? "a command has missed what a client had seen; "
                                              : "a key has changed between two commands; ";
    verdicts_.Report(Invariant::kLinearizable, sight.at, sight.node,
                     absl::StrCat(what, sight.Finder(), " found ", values_.Shown(sight.value),
                                  " in ", KeyName(sight.key),
                                  key.answered.empty()
                                      ? ", which no client wrote"
                                      : absl::StrCat(", but ", key.last().operation->Text(),
                                                     " left ", values_.Shown(key.last().after))));
  }

  // Values can repeat, so an effect counts only if every candidate that fits agrees on it.
  void JudgeAtomicity(const Sight& sight) {
    const std::vector<Candidate>& possible = keys_[sight.key].possible;
    if (!policy_.strict()) return;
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
    const std::string_view exemption = whole ? "" : MayLose(sight, operation.run_at);
    if (!exemption.empty())
      return verdicts_.Exempt(Invariant::kLinearizable, sight.at, sight.node, exemption);
    if (verdicts_.Judge(Invariant::kLinearizable, whole)) return;
    const uint32_t other = first->second.key;
    verdicts_.Report(
        Invariant::kLinearizable, sight.at, sight.node,
        absl::StrCat("a command without a reply has taken effect in part; ", operation.Text(),
                     " changed ", KeyName(effect.taken ? effect.key : other), ", but not ",
                     KeyName(effect.taken ? other : effect.key)));
  }

  void JudgeServer(const Access& access) {
    std::vector<const Access*>& servers = tags_[TagOf(access.key)].servers;
    const Operation& operation = *access.operation;
    const auto earlier = std::ranges::find(servers, access.term, &Access::term);
    std::string overlap;
    if (!servers.empty() && servers.back()->term != access.term) {
      const Operation& other = *servers.back()->operation;
      if (earlier != servers.end()) {
        overlap = absl::StrCat((*earlier)->operation->Text(), ", then ", other.Text(), ", then ",
                               operation.Text());
      } else if (*other.released_at > operation.run_at) {
        overlap = absl::StrCat("the reply to ", other.Text(), " left at ",
                               InstantText(*other.released_at), ", after ", operation.Text());
      }
    }
    if (earlier != servers.end()) servers.erase(earlier);
    servers.push_back(&access);
    const Slot slot = SlotOfTag(TagOf(access.key));
    const std::string_view exemption = policy_.MayHaveTwoWriters(slot, operation.run_at);
    if (!exemption.empty())
      return verdicts_.Exempt(Invariant::kExclusiveWrites, operation.run_at, operation.node,
                              exemption);
    if (verdicts_.Judge(Invariant::kExclusiveWrites, overlap.empty())) return;
    verdicts_.Report(Invariant::kExclusiveWrites, operation.run_at, operation.node,
                     absl::StrCat("two primaries have answered for slot ", slot, "; ", overlap));
  }

  const Values& values_;
  const LossPolicy& policy_;
  Verdicts& verdicts_;
  std::vector<TagState> tags_;
  std::vector<KeyState> keys_;
  int64_t clock_skew_ms_ = 0;
  std::map<size_t, Fate> fates_;      // by acknowledged write
  std::map<size_t, Effect> effects_;  // by operation: the first that was seen
  InvariantVerdict lost_{Invariant::kNoLostWrite};
};

}  // namespace

void KeyOrder::Judge(uint32_t tags, const Values& values, std::span<const FinalValue> at_end,
                     const LossPolicy& policy, Verdicts* verdicts) const {
  Judgement judgement(tags, values, policy, verdicts);
  for (const Fact& fact : facts_) std::visit(judgement, fact);
  if (!policy.strict()) return;
  for (const FinalValue& final_value : at_end) judgement.JudgeEnd(final_value);
  verdicts->Add(judgement.TakeLosses());
}

}  // namespace gossamer::sim::traffic
