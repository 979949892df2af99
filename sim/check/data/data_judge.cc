#include "sim/check/data/data_judge.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/utf8.h"
#include "core/base/words.h"
#include "sim/check/data/application_fates.h"
#include "sim/check/data/emptied_shards.h"
#include "sim/check/data/fault_model.h"
#include "sim/check/data/list_versions.h"
#include "sim/check/data/loss_rules.h"
#include "sim/check/data/loss_windows.h"
#include "sim/check/data/strict_order.h"
#include "sim/check/data/wait_counts.h"
#include "sim/clients/key_values.h"

namespace gossamer::sim::judge {
namespace {

// Returns, by version, the first acknowledged write that ran later and cannot have followed it.
std::vector<uint32_t> FirstWritesWithout(const WriteHistory& history) {
  std::vector<uint32_t> first(history.size());
  std::vector<std::vector<uint32_t>> open(history.keys());  // by key, mostly rising in depth
  for (uint32_t version = 1; version < history.size(); ++version) {
    const WriteHistory::Write& write = history.at(version);
    if (write.acknowledged_at == kNever || write.depth == 0) continue;
    std::vector<uint32_t>& earlier = open[write.key];
    for (; !earlier.empty() && !history.IsOlder(earlier.back(), version); earlier.pop_back()) {
      if (history.at(earlier.back()).acknowledged_at < write.run_at)
        first[earlier.back()] = version;
    }
    earlier.push_back(version);
  }
  return first;
}

class WriteJudge {
 public:
  WriteJudge(const Evidence& evidence, WriteHistory* history, ClientResult* result,
             Verdicts* verdicts)
      : evidence_(evidence),
        readings_(evidence.readings),
        history_(*history),
        result_(*result),
        verdicts_(*verdicts),
        rules_(evidence.log, evidence.hazards, evidence.guarantees, *history),
        first_without_(FirstWritesWithout(*history)),
        read_earlier_(history->size()) {}

  void JudgeAll() {
    MarkReadVersions();
    for (uint32_t version = 1; version < history_.size(); ++version) {
      if (history_.at(version).acknowledged_at != kNever) {
        Judge(version);
      } else if (read_earlier_[version]) {
        history_.Survive(version);
      }
    }
    if (readings_.conclusive && knows_faults() &&
        evidence_.log.status().size() <= kMostNodesForCoverage)
      result_.coverage = Coverage();
    JudgeApplication();
    GOSSAMER_CHECK(result_.lost + result_.evicted + result_.unknown + result_.out_of_reach <=
                   result_.acknowledged);
    result_.loss_window = windows_.Longest();
    result_.widest_loss_window = widest_windows_.Longest();
  }

  // Returns why a write to an unreadable key is exempt from `no_lost_write`, or an empty string.
  std::string_view StrictExemption(const WriteHistory::Write& write) const {
    if (WhyUndecided(write)) return kUndecided;
    return evidence_.guarantees.synchronous && rules_.OnUnreadable(write) ? kCopiesDestroyed : "";
  }

  DataFindings Findings() const {
    return {emptied_.Find(evidence_.end),
            emptied_.FindUnverified(evidence_.guarantees, evidence_.end), lost_initial_keys_};
  }

 private:
  using Fate = WriteFate;
  using Protection = LossRules::Protection;

  // Replication and `appendfsync everysec` have secured a write after this time.
  static constexpr Duration kSettlingTime = Seconds(3);
  static constexpr size_t kMostNodesForCoverage = 100;

  bool knows_faults() const { return !evidence_.log.status().empty(); }
  Exemption WhyUndecided(const WriteHistory::Write& write) const {
    if (!readings_.conclusive)
      return {kUndecided, {.from = evidence_.end, .event = "the cluster was not healed"}};
    const std::optional<ExemptionCause> lock = rules_.FindLock(write, readings_.calm_needed_at);
    return lock ? Exemption{kUndecided, *lock} : Exemption();
  }

  WriteCoverage Coverage() {
    WriteCoverage coverage{.run_is_inside =
                               IsInsideFaultModel(evidence_.hazards, evidence_.guarantees)};
    std::vector<std::pair<const WriteHistory::Write*, Observation>> readable;
    for (uint32_t version = 1; version < history_.size(); ++version) {
      const WriteHistory::Write& write = history_.at(version);
      if (write.acknowledged_at == kNever || write.initial) continue;
      const auto reading = readings_.healed.find(write.key);
      if (write.deleted_at != kNever || write.evicted) {
        ++coverage.may_lose;
      } else if (reading != readings_.healed.end()) {
        readable.emplace_back(&write, Observation{reading->second.node, reading->second.at});
      } else {
        ++(WhyUndecided(write)          ? coverage.outside
           : rules_.OnUnreadable(write) ? coverage.may_lose
                                        : coverage.judged);
      }
    }
    for (const Protection one : rules_.ProtectionOf(readable)) {
      ++(one == Protection::kRequired  ? coverage.judged
         : one == Protection::kMayLose ? coverage.may_lose
                                       : coverage.outside);
    }
    GOSSAMER_CHECK(coverage.judged + coverage.may_lose + coverage.outside == result_.acknowledged);
    return coverage;
  }

  void MarkReadVersions() {
    const auto mark_earlier = [this](uint32_t version) {
      for (; version < history_.size() && !read_earlier_[version];
           version = history_.at(version).before)
        read_earlier_[version] = true;
    };
    std::ranges::for_each(readings_.elsewhere, mark_earlier);
    for (const auto& [key, reading] : readings_.at_end)
      std::ranges::for_each(reading.versions, mark_earlier);
    if (evidence_.lists) {
      const std::vector<BrokenPromise> wrong = LinkListVersions(readings_.healed, &history_);
      // An operator may have written anything.
      if (evidence_.log.Count({LogEntry::Kind::kKeysDeleted}, kNoNode, {}, kNever) == 0)
        result_.broken_promises.insert(result_.broken_promises.end(), wrong.begin(), wrong.end());
      return;
    }
    for (const auto& [key, reading] : readings_.healed) {
      for (const uint32_t version : reading.versions) {
        if (version < history_.size() && history_.at(version).key == key) history_.Survive(version);
      }
    }
  }

  Ruling RuleOn(uint32_t version) {
    const WriteHistory::Write& write = history_.at(version);
    if (write.excused) {
      const Instant at = std::min(write.deleted_at, evidence_.end);
      return {
          {write.exemption,
           {write.node, at, at,
            write.evicted ? "evicted the key" : "deleted or replaced the key for an operator"}}};
    }
    const auto reading = readings_.healed.find(write.key);
    if (reading == readings_.healed.end()) {
      Exemption undecided = WhyUndecided(write);
      return {undecided ? std::move(undecided) : rules_.OnUnreadable(write)};
    }
    if (!knows_faults())
      return {{"faults not known", {.from = {}, .event = "no faults were recorded"}}};
    const Observation last = {reading->second.node, reading->second.at};
    const WriteHistory::Write& later = history_.at(first_without_[version]);
    const Observation first =
        first_without_[version] == 0 ? last : Observation{later.node, later.acknowledged_at};
    Ruling ruling;
    if (result_.broken_promises.size() < ClientResult::kNamed)
      ruling = rules_.OnMissing(write, first, last);
    // Eviction removes a whole list.
    const std::vector<uint32_t>& kept = reading->second.versions;
    if (!kept.empty() && kept.front() < history_.size() &&
        history_.at(kept.front()).acknowledged_at < write.run_at)
      return ruling;
    const bool unexplained = !ruling.permitted;
    Exemption eviction = rules_.OnKeyGone(write, first.at, unexplained);
    const bool evicted = eviction.reason == WriteHistory::kDeleted;
    if (unexplained && evicted) history_.NoteEvicted(version);
    if (evidence_.lists && !unexplained && evicted) lost_or_evicted_.insert(version);
    if (unexplained || evicted) ruling.permitted = std::move(eviction);
    return ruling;
  }

  void Report(const WriteHistory::Write& write, const Ruling& ruling) {
    if (result_.broken_promises.size() >= ClientResult::kNamed) return;
    const std::string which =
        absl::StrCat("; node ", write.node, " acknowledged it for ", KeyText(write.key), " at ",
                     traffic::InstantText(write.acknowledged_at));
    const Observation seen = ruling.seen;
    const std::string when =
        seen.at < evidence_.end ? "at " + traffic::InstantText(seen.at) : "in the final read";
    const std::string text =
        seen.node == kNoNode
            ? "a write is lost, as no node serves its key after all faults have ended" + which
            : absl::StrCat("a write is lost ", ruling.circumstance, which, ", and node ", seen.node,
                           " lacked it ", when);
    if (ruling.known_bug != nullptr && evidence_.lists)
      return verdicts_[Invariant::kKeptWrites].Report(evidence_.end, write.node, text,
                                                      ruling.known_bug);
    result_.broken_promises.push_back({write.node, text});
  }

  void Judge(uint32_t version) {
    const WriteHistory::Write& write = history_.at(version);
    Ruling ruling;
    if (!history_.survived(version)) {
      ruling = RuleOn(version);
      if (!ruling.permitted) Report(write, ruling);
      // What only the healing has lost, and was allowed to, is not a loss of the measured run.
      if (ruling.permitted && read_earlier_[version]) history_.Survive(version);
    }
    const char* const permitted = ruling.permitted.reason;
    const bool kept = history_.survived(version);
    verdicts_[Invariant::kKeptWrites].CountCase(kept ? Exemption() : ruling.permitted);
    if (write.initial && !kept && WasHitAtOnce(write)) {
      if (permitted != nullptr) history_.Excuse(version, permitted);
      return;
    }
    if (knows_faults() && (kept || readings_.healed.contains(write.key))) {
      using enum EmptiedShards::Fate;
      const bool deleted = permitted == WriteHistory::kDeleted || permitted == kMaybeEvicted;
      emptied_.Add(write, deleted ? kDeleted : kept ? kKept : kLost);
    }
    const bool undecided = permitted == kUndecided && !readings_.searched_all_nodes;
    if (!kept && !undecided && permitted != nullptr) history_.Excuse(version, permitted);
    const Fate fate = kept                                      ? Fate::kKept
                      : undecided || permitted == kMaybeEvicted ? Fate::kUnknown
                      : write.evicted                           ? Fate::kEvicted
                      : lost_or_evicted_.contains(version)      ? Fate::kLostOrEvicted
                                                                : Fate::kLost;
    Count(write, fate, fate == Fate::kLost ? KeyText(write.key) : "",
          readings_.at_end.contains(write.key));
  }

  void JudgeApplication() {
    const std::vector<Fate> fates = FatesOfApplication(evidence_, &rules_);
    for (size_t i = 0; i < fates.size(); ++i) {
      const ApplicationWrite& one = evidence_.application[i];
      const Fate fate = fates[i];
      Count(one.write, fate, one.key, one.served_at_end);
      ++result_.application.acknowledged;
      result_.application.lost += fate == Fate::kLost ? 1 : 0;
      result_.application.unknown += fate == Fate::kUnknown ? 1 : 0;
      if (fate == Fate::kUnknown) widest_windows_.Add(one.write, /*lost=*/true);
      if (one.trace != ApplicationWrite::Trace::kUnread &&
          (fate == Fate::kKept || fate == Fate::kLost))
        emptied_.Add(one.write,
                     fate == Fate::kKept ? EmptiedShards::Fate::kKept : EmptiedShards::Fate::kLost);
      if (evidence_.guarantees.strict) JudgeStrictly(one, fate);
    }
  }

  void JudgeStrictly(const ApplicationWrite& one, Fate fate) {
    InvariantVerdict& verdict = verdicts_[Invariant::kNoLostWrite];
    const Instant at = one.trace == ApplicationWrite::Trace::kMissing
                           ? std::min(one.seen.at, evidence_.end)
                           : evidence_.end;
    std::string_view exemption;
    if (fate == Fate::kLost) {
      exemption = LossPolicy(&evidence_.hazards, /*strict=*/true)
                      .MayLose(one.write.slot, one.write.acknowledged_at, at);
      if (exemption.empty() && one.trace == ApplicationWrite::Trace::kUnread)
        exemption = StrictExemption(one.write);
      if (evidence_.log.FindOperatorWrite(one.write.node, one.write.run_at, at) != nullptr)
        exemption = WriteHistory::kDeleted;
    }
    verdict.Count(at, one.write.node, fate == Fate::kUnknown ? kUndecided : exemption);
    if (fate != Fate::kLost || !exemption.empty()) return;
    verdict.Report(at, one.write.node,
                   absl::StrCat("an acknowledged write is lost; node ", one.write.node,
                                " acknowledged it to the application for ", Quoted(one.key), " at ",
                                traffic::InstantText(one.write.acknowledged_at)));
  }

  // Says whether a missing initial key may have been lost before it was copied and saved. It then
  // does not stand for old data.
  bool WasHitAtOnce(const WriteHistory::Write& write) const {
    using enum LogEntry::Kind;
    using enum Fault::Kind;
    const RunLog& log = evidence_.log;
    const auto happens = [&](LogEntry::Kinds kinds, Instant until) {
      return log.Count(kinds, write.node, write.run_at, until) > 0;
    };
    if (!knows_faults() || write.deleted_at != kNever || happens({kKeysDeleted}, evidence_.end))
      return false;
    const Instant settled = write.acknowledged_at + kSettlingTime;
    return happens({kKill, kShutdown, kExit}, settled) ||
           (happens({kPromotion, kPromotionAfterFail}, evidence_.end) &&
            log.Disturbed(write.node, write.node, write.run_at, settled,
                          {kStopped, kPartition, kBlackhole}));
  }

  void Count(const WriteHistory::Write& write, Fate fate, const std::string& key, bool served) {
    if (fate != Fate::kEvicted && fate != Fate::kUnknown && fate != Fate::kSuperseded)
      widest_windows_.Add(write, /*lost=*/fate != Fate::kKept);
    if (fate == Fate::kLostOrEvicted) ++result_.possibly_lost;
    if (write.initial) {
      if (fate == Fate::kLost) ++lost_initial_keys_;
      return;
    }
    ++result_.acknowledged;
    switch (fate) {
      case Fate::kKept:
        if (!served) ++result_.out_of_reach;
        return windows_.Add(write, /*lost=*/false);
      case Fate::kLost:
        return CountLoss(write, key);
      case Fate::kSuperseded:
        return;
      case Fate::kEvicted:
      case Fate::kLostOrEvicted:
        ++result_.evicted;
        return;
      case Fate::kUnknown:
        ++result_.unknown;
        return;
    }
  }

  void CountLoss(const WriteHistory::Write& write, const std::string& key) {
    windows_.Add(write, /*lost=*/true);
    ++result_.series.At(write.acknowledged_at).lost;
    if (result_.lost++ == 0) result_.first_lost = result_.last_lost = write.acknowledged_at;
    result_.first_lost = std::min(result_.first_lost, write.acknowledged_at);
    result_.last_lost = std::max(result_.last_lost, write.acknowledged_at);
    if (result_.lost_writes.size() < ClientResult::kNamed)
      result_.lost_writes.push_back({EscapeBytes(key), write.node, write.acknowledged_at});
  }

  const Evidence& evidence_;
  const Readings& readings_;
  WriteHistory& history_;
  ClientResult& result_;
  Verdicts& verdicts_;
  LossRules rules_;
  const std::vector<uint32_t> first_without_;
  std::vector<bool> read_earlier_;  // by version: before the healing, or from another node
  EmptiedShards emptied_{evidence_.log, history_};
  LossWindows windows_{evidence_.log};
  LossWindows widest_windows_{evidence_.log};
  std::set<uint32_t> lost_or_evicted_;  // versions that are missing for either reason
  uint64_t lost_initial_keys_ = 0;
};

}  // namespace

DataFindings JudgeData(const Evidence& evidence, WriteHistory* history, ClientResult* result,
                       Verdicts* verdicts) {
  WriteJudge judge(evidence, history, result, verdicts);
  judge.JudgeAll();
  if (!evidence.log.status().empty()) {
    InvariantVerdict waits = JudgeWaitCounts(evidence.log, *history,
                                             evidence.guarantees.wait_replicas, evidence.commands);
    waits.ClampTo(evidence.end);
    verdicts->Add(waits);
  }
  if (evidence.guarantees.strict) {
    // The order of the versions of an unreadable list is not known.
    std::erase_if(history->requests(), [&](const WriteHistory::Request& request) {
      return evidence.lists && !evidence.readings.healed.contains(request.key);
    });
    if (!result->durability) result->durability.emplace();
    JudgeStrictOrder(
        *history, evidence.readings, LossPolicy(&evidence.hazards, /*strict=*/true),
        [&judge](const auto& write) { return judge.StrictExemption(write); }, evidence.end,
        verdicts, &*result->durability);
    for (const Invariant invariant : {Invariant::kNoLostWrite, Invariant::kLinearizable}) {
      InvariantVerdict* const verdict = &(*verdicts)[invariant];
      AddCauses(evidence.hazards, &verdict->causes);
      // A reason that both invariants have has the same cause in both.
      for (const auto& [reason, cause] : (*verdicts)[Invariant::kKeptWrites].causes) {
        if (verdict->exemptions.contains(reason)) verdict->causes[reason] = cause;
      }
    }
  }
  return judge.Findings();
}

}  // namespace gossamer::sim::judge
