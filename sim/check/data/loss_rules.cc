#include "sim/check/data/loss_rules.h"

#include <algorithm>
#include <iterator>

#include "core/base/check.h"
#include "sim/check/data/copy_tracker.h"
#include "sim/check/data/fault_model.h"

namespace gossamer::sim::judge {

LossRules::LossRules(const RunLog& log, const HazardLog& hazards, const Guarantees& guarantees,
                     const WriteHistory& history)
    : log_(log), hazards_(hazards), guarantees_(guarantees), history_(history) {
  for (const Migration& migration : log.migrations()) AddExposure(migration);
}

// A migration has finished when every node has had time to learn of the target's claim.
void LossRules::AddExposure(const Migration& m) {
  using enum LogEntry::Kind;
  const Duration spread = Seconds(1) + guarantees_.step * 4;
  const bool stays_open = !m.atomic && !m.pending.empty();
  Instant finished = stays_open ? kNever : m.claimed_at + spread;
  std::vector<uint32_t> members;
  const uint32_t shards[] = {log_.ShardAt(m.from, m.began), log_.ShardAt(m.to, m.began)};
  for (uint32_t node = 0; node < log_.status().size(); ++node) {
    if (std::ranges::count(shards, log_.ShardAt(node, m.began)) > 0) members.push_back(node);
  }
  ExemptionCause cause{.from = kNever, .event = {}};
  for (const Fault& fault : log_.faults()) {
    const auto affected = [&fault](uint32_t node) { return fault.Affects(node, node); };
    const Instant end =
        fault.until == kNever ? kNever : fault.EffectEnd() + guarantees_.node_timeout + spread;
    if (fault.from > finished || end < m.began || std::ranges::none_of(members, affected)) continue;
    finished = std::max(finished, end);
    // A replica that has missed the migration matters only if it is promoted.
    if ((affected(m.from) || affected(m.to)) && fault.from < cause.from)
      cause = fault.CauseAt(affected(m.from) ? m.from : m.to);
  }
  const Instant from = m.began - spread;
  const auto interruption = std::ranges::find_if(log_.changes(), [&](const LogEntry& entry) {
    return from <= entry.at && entry.at <= finished && entry.status.is_primary &&
           (entry.IsOneOf({kPromotion, kPromotionAfterFail}) ||
            (entry.at >= m.began && entry.IsOneOf({kKill, kShutdown, kStart}))) &&
           std::ranges::count(shards, entry.status.shard) > 0;
  });
  SlotSet slots = m.slots;
  if (m.atomic) slots -= m.pending;
  if (cause.from != kNever)
    exposures_.push_back({slots, stays_open ? Instant{} : from, finished, cause});
  if (interruption == log_.changes().end()) return;
  // Keys that move one by one can stay at the wrong end for good.
  const bool strands =
      !m.atomic && std::min(cause.from, interruption->at) <= m.claimed_at + guarantees_.step * 4;
  exposures_.push_back({slots, {}, strands ? kNever : finished, interruption->AsCause(finished)});
}

bool LossRules::IsSynchronous(const WriteHistory::Write& write, uint32_t server) const {
  return guarantees_.synchronous ||
         (log_.WasSynchronous(write.node, write.run_at) && log_.status()[server].is_gossamer);
}

Exemption LossRules::WhyOutsideModel(const WriteHistory::Write& write, bool synchronous,
                                     Instant missed_at) const {
  if (synchronous)
    return hazards_.FindForSlot(kOutsideSynchronousModel, write.slot, write.run_at, missed_at);
  // A command takes effect before its reply.
  const Instant until = missed_at == kNever ? kNever : missed_at + guarantees_.step;
  return hazards_.FindForSlot(kOutsideAsynchronousModel, write.slot, write.run_at, until);
}

Exemption LossRules::WhyUnprotected(const WriteHistory::Write& write, Instant missed_at) const {
  for (const Exposure& one : exposures_) {
    if (one.slots.test(write.slot) && one.from <= write.acknowledged_at &&
        write.run_at <= one.until && one.cause.from <= missed_at)
      return {"slot migration interrupted", one.cause};
  }
  return WhyOutsideModel(write, /*synchronous=*/false, missed_at);
}

std::vector<size_t> LossRules::Situation(const WriteHistory::Write& write, Observation first,
                                         Observation last) const {
  const auto changes_before = [&changes = log_.changes()](Instant at) {
    return static_cast<size_t>(std::ranges::lower_bound(changes, at, {}, &LogEntry::at) -
                               changes.begin());
  };
  std::vector<size_t> situation = {write.node, changes_before(write.run_at),
                                   first.node, changes_before(first.at),
                                   last.node,  log_.Mentions(write.key) ? write.key : kAllKeys};
  for (size_t i = 0; i < log_.migrations().size(); ++i) {
    if (log_.migrations()[i].slots.test(write.slot)) situation.push_back(i);
  }
  return situation;
}

Ruling LossRules::OnMissingSynchronous(const WriteHistory::Write& write, Observation first) const {
  return {WhyOutsideModel(write, /*synchronous=*/true, first.at), first,
          "with synchronous replication"};
}

Ruling LossRules::OnMissing(const WriteHistory::Write& write, Observation first, Observation last) {
  GOSSAMER_CHECK(write.acknowledged_at != kNever && first.node != kNoNode && last.node != kNoNode);
  if (guarantees_.synchronous) return OnMissingSynchronous(write, first);
  Ruling ruling = OnMissingAsynchronous(write, first, last);
  const bool is_committed = ruling.permitted && ruling.permitted.reason != WriteHistory::kDeleted &&
                            IsSynchronous(write, first.node);
  return is_committed ? OnMissingSynchronous(write, first) : ruling;
}

Ruling LossRules::OnMissingAsynchronous(const WriteHistory::Write& write, Observation first,
                                        Observation last) {
  if (Exemption unprotected = WhyUnprotected(write, first.at)) return {std::move(unprotected)};
  // A later write has had less time to be replicated and saved.
  Precedent& precedent = precedents_[Situation(write, first, last)];
  if (precedent.permitted && precedent.run_at <= write.run_at) return {precedent.permitted};
  CopyTracker copies(log_, guarantees_, history_, write);
  Exemption permitted;
  for (const Observation seen : {first, last}) {
    permitted = copies.WhyMayLack(seen.node, seen.at);
    if (permitted) continue;
    // The slot may have been given away after the write was lost.
    return {WhyUnprotected(write, seen.at), seen,
            std::string("after ") + copies.LastEventOf(seen.node), copies.known_bug()};
  }
  precedent = {write.run_at, permitted};
  return {std::move(permitted)};
}

std::vector<LossRules::Protection> LossRules::ProtectionOf(
    const std::vector<std::pair<const WriteHistory::Write*, Observation>>& writes) {
  std::vector<Protection> all(writes.size(), Protection::kMayLose);
  std::map<std::vector<size_t>, std::vector<size_t>> situations;  // with indexes in `writes`
  for (size_t i = 0; i < writes.size(); ++i) {
    const auto& [write, seen] = writes[i];
    const bool synchronous = IsSynchronous(*write, seen.node);
    if (WhyOutsideModel(*write, synchronous, seen.at)) {
      all[i] = Protection::kOutsideModel;
    } else if (synchronous) {
      all[i] = Protection::kRequired;
    } else if (!WhyUnprotected(*write, seen.at)) {
      situations[Situation(*write, seen, seen)].push_back(i);
    }
  }
  for (auto& [situation, indexes] : situations) {
    std::ranges::sort(indexes, {}, [&writes](size_t i) { return writes[i].first->run_at; });
    const auto exposed = std::ranges::partition_point(indexes, [&](size_t i) {
      return !OnMissingAsynchronous(*writes[i].first, writes[i].second, writes[i].second).permitted;
    });
    std::for_each(indexes.begin(), exposed, [&all](size_t i) { all[i] = Protection::kRequired; });
  }
  return all;
}

Exemption LossRules::OnKeyGone(const WriteHistory::Write& write, Instant missed_at, bool charge) {
  const std::vector<uint32_t> shards = log_.ShardsOf(write.slot, write.node, write.run_at);
  int64_t evicted = 0;
  Exemption counted;
  Exemption uncounted;
  std::vector<uint32_t> periods;
  for (uint32_t i = 0; i < evictions_.size(); ++i) {
    const Evictions::Period& period = evictions_[i];
    const auto in_shard = [&](Instant at) {
      return std::ranges::count(shards, log_.ShardAt(period.node, at)) > 0;
    };
    const auto keeps_keys = [](const NodeSettings& s) { return !s.evicts_any_key; };
    if (period.from >= missed_at || period.until < write.run_at ||
        !(in_shard(period.from) || in_shard(period.until)) ||
        log_.settings().Always(period.node, period.from, period.until, keeps_keys))
      continue;
    periods.push_back(i);
    evicted += period.keys;
    if (period.keys > 0) {
      counted = {WriteHistory::kDeleted, {period.node, period.from, period.until, "evicted keys"}};
    } else {
      uncounted = {
          kMaybeEvicted,
          {period.node, period.from, period.until, "was near maxmemory, and could not be asked"}};
    }
  }
  if (evicted > 0 && !charge) return counted;
  std::set<uint32_t>& keys = evicted_keys_[periods];
  if (std::ssize(keys) < evicted) keys.insert(write.key);
  return keys.contains(write.key) ? counted : uncounted;
}

std::optional<ExemptionCause> LossRules::FindLock(const WriteHistory::Write& write,
                                                  Instant at) const {
  using enum Fault::Kind;
  const std::vector<uint32_t> shards = log_.ShardsOf(write.slot, write.node, write.run_at);
  for (uint32_t node = 0; node < log_.status().size(); ++node) {
    if (!guarantees_.may_be_synchronous &&
        std::ranges::count(shards, log_.status()[node].shard) == 0)
      continue;
    if (const Fault* fault = log_.FindFault(node, node, at, kNever, {kLocked, kDisk}))
      return fault->CauseAt(node);
    const ExemptionCause* const limit = log_.limits().Find(node, at, kNever);
    if (limit != nullptr && limit->event == kReachedMaxClients) return *limit;
  }
  return std::nullopt;
}

Exemption LossRules::OnUnreadable(const WriteHistory::Write& write) const {
  using enum Hazard;
  constexpr Hazard kLasting[] = {kPrimaryForgotten, kCorruptMessage};
  constexpr Hazard kReassigned[] = {kManualSlots};
  Exemption found = guarantees_.synchronous ? Exemption() : WhyUnprotected(write, kNever);
  if (!found) found = hazards_.FindForSlot(kLasting, write.slot, {}, kNever);
  if (!found) found = hazards_.FindForSlot(kReassigned, write.slot, write.run_at, kNever);
  // Any node may be a witness of a synchronous shard.
  if (!found && guarantees_.may_be_synchronous)
    found = hazards_.FindForNode({kCorruptMessage}, HazardLog::kAnyNode, {}, kNever);
  const bool asynchronous = !guarantees_.synchronous ||
                            !hazards_.ForSlot({kSyncDisabled}, write.slot, {}, kNever).empty();
  for (const uint32_t shard : log_.ShardsOf(write.slot, write.node, write.run_at)) {
    if (!found) found = outages_.WhyMayStayDown(shard);
    const LogEntry* const lost = asynchronous ? log_.LostMember(shard) : nullptr;
    if (!found && lost != nullptr) found = {kCopiesDestroyed, lost->AsCause(kNever)};
  }
  return found;
}

}  // namespace gossamer::sim::judge
