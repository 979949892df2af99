#include "sim/check/history/key_order.h"

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"

namespace gossamer::sim::traffic {
namespace {

class Judgement {
 public:
  Judgement(uint32_t tags, const Values& values, Instant leases_until, bool leases_only,
            Verdicts* verdicts)
      : values_(values),
        leases_until_(leases_until),
        leases_only_(leases_only),
        verdicts_(*verdicts),
        tags_(tags),
        keys_(size_t{tags} * kKeysPerTag) {}

  void operator()(const Overwrite& overwrite) { Allow(&keys_[overwrite.key], overwrite.value); }
  void operator()(const BrokenMigration& broken) { tags_[broken.tag].broken = true; }

  void operator()(const NewTerm& fresh) {
    for (KeyState& key : KeysOf(fresh.tag)) {
      key.disturbed = true;
      if (fresh.has_slot) key.successor = fresh.term;
    }
  }

  void operator()(const Handover& handover) {
    for (KeyState& key : KeysOf(handover.tag)) key.handed_over = true;
    tags_[handover.tag].servers.clear();
  }

  void operator()(const Access& access) {
    KeyState& key = keys_[access.key];
    // A read that removes an expired key is no write.
    const bool needs_lease =
        !access.stale_reads || !values_.Matches(access.before, access.after, access.now);
    if (access.operation->released_at && needs_lease && !access.open) JudgeServer(access);
    if (leases_only_) return;
    if (!access.operation->reply) return Allow(&key, access.after);
    JudgeValue(access, key);
    // A primary may answer for a while after its successor was elected.
    const bool pending =
        key.last != nullptr && key.last->term == access.term && key.successor > access.term;
    key = {&access, {access.after}, pending ? key.successor : 0, pending, false};
  }

 private:
  struct KeyState {
    const Access* last = nullptr;  // that was answered
    // What that one left, and what unanswered commands, evictions and operators have since.
    std::vector<ValueId> possible = {kAbsent};
    uint32_t successor = 0;  // a term that began with the slot, and has not answered for the key
    // These two say what has happened since the last answer.
    bool disturbed = false;  // a term has begun
    bool handed_over = false;
  };
  struct TagState {
    // The latest answer of each term since the last handover; the newest comes last.
    std::vector<const Access*> servers;
    bool broken = false;
  };

  std::span<KeyState> KeysOf(uint32_t tag) {
    return std::span(keys_).subspan(size_t{tag} * kKeysPerTag, kKeysPerTag);
  }

  static void Allow(KeyState* key, ValueId value) {
    if (key->possible.back() != value) key->possible.push_back(value);
  }

  void JudgeValue(const Access& access, const KeyState& key) {
    const bool same_term = key.last == nullptr || key.last->term == access.term;
    // Without a migration only a failover or a restart brings a key to another term.
    const bool excused =
        key.handed_over ? key.disturbed || tags_[TagOf(access.key)].broken : !same_term;
    const bool continues = std::ranges::any_of(key.possible, [&](ValueId value) {
      // MIGRATE sends the time that is left, so an expiry moves by the time in transit.
      return values_.Matches(value, access.before, access.now) ||
             ((!same_term || key.handed_over) && values_.DifferOnlyInExpiry(value, access.before));
    });
    const bool split = !same_term && tags_[TagOf(access.key)].broken;
    if (!continues && (excused || split)) return verdicts_.Excuse(HistoryRule::kLinearizable);
    if (verdicts_.Judge(HistoryRule::kLinearizable, continues)) return;
    const Operation& operation = *access.operation;
    verdicts_.Report(
        HistoryRule::kLinearizable, operation.run_at, operation.node,
        absl::StrCat("a key has changed between two commands; ", operation.Text(), " found ",
                     values_.Shown(access.before), " in ", KeyName(access.key),
                     key.last == nullptr ? ", which no client wrote"
                                         : absl::StrCat(", but ", key.last->operation->Text(),
                                                        " left ", values_.Shown(key.last->after))));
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
    if (operation.run_at >= leases_until_) return verdicts_.Excuse(HistoryRule::kExclusiveWrites);
    if (verdicts_.Judge(HistoryRule::kExclusiveWrites, overlap.empty())) return;
    verdicts_.Report(HistoryRule::kExclusiveWrites, operation.run_at, operation.node,
                     absl::StrCat("two primaries have answered for slot ",
                                  SlotOfTag(TagOf(access.key)), "; ", overlap));
  }

  const Values& values_;
  const Instant leases_until_;
  const bool leases_only_;
  Verdicts& verdicts_;
  std::vector<TagState> tags_;
  std::vector<KeyState> keys_;
};

}  // namespace

void KeyOrder::Judge(uint32_t tags, const Values& values, Instant leases_until, Verdicts* verdicts,
                     bool leases_only) const {
  Judgement judgement(tags, values, leases_until, leases_only, verdicts);
  for (const Fact& fact : facts_) std::visit(judgement, fact);
}

}  // namespace gossamer::sim::traffic
