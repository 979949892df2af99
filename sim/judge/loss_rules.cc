#include "sim/judge/loss_rules.h"

#include <algorithm>
#include <string_view>

#include "sim/judge/copy_tracker.h"
#include "sim/judge/loss_policy.h"

namespace gossamer::sim::judge {
namespace {

// The reasons of hazards are literals.
const char* ReasonOrNull(std::string_view reason) {
  return reason.empty() ? nullptr : reason.data();
}

}  // namespace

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
  Instant caused_at = kNever;
  for (const Fault& fault : log_.faults()) {
    const auto affected = [&fault](uint32_t node) { return fault.Affects(node, node); };
    const Instant end =
        fault.until == kNever ? kNever : fault.EffectEnd() + guarantees_.node_timeout + spread;
    if (fault.from > finished || end < m.began || std::ranges::none_of(members, affected)) continue;
    finished = std::max(finished, end);
    // A replica that has missed the migration matters only if it is promoted.
    if (affected(m.from) || affected(m.to)) caused_at = std::min(caused_at, fault.from);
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
  if (caused_at != kNever)
    exposures_.push_back({slots, stays_open ? Instant{} : from, finished, caused_at});
  if (interruption == log_.changes().end()) return;
  // Keys that move one by one can stay at the wrong end for good.
  const bool strands =
      !m.atomic && std::min(caused_at, interruption->at) <= m.claimed_at + guarantees_.step * 4;
  exposures_.push_back({slots, {}, strands ? kNever : finished, interruption->at});
}

const char* LossRules::WhyUnprotected(const WriteHistory::Write& write, Instant missed_at) const {
  using enum Hazard;
  for (const Exposure& one : exposures_) {
    if (one.slots.test(write.slot) && one.from <= write.acknowledged_at &&
        write.run_at <= one.until && one.caused_at <= missed_at)
      return "slot migration interrupted";
  }
  // A command takes effect before its reply.
  const Instant until = missed_at == kNever ? kNever : missed_at + guarantees_.step;
  return ReasonOrNull(hazards_.ForSlot(
      {kPrimaryForgotten, kAcceptedLoss, kManualSlots, kManualEpoch, kCorruptMessage}, write.slot,
      write.run_at, until));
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
  return {ReasonOrNull(LossPolicy(&hazards_, /*strict=*/true)
                           .MayLoseCommitted(write.slot, write.run_at, first.at)),
          first, "with synchronous replication"};
}

Ruling LossRules::OnMissing(const WriteHistory::Write& write, Observation first, Observation last) {
  if (guarantees_.synchronous) return OnMissingSynchronous(write, first);
  if (const char* reason = WhyUnprotected(write, first.at)) return {reason};
  // A later write has had less time to be replicated and saved.
  Precedent& precedent = precedents_[Situation(write, first, last)];
  if (precedent.permitted != nullptr && precedent.run_at <= write.run_at)
    return {precedent.permitted};
  CopyTracker copies(log_, guarantees_, history_, write);
  const char* reason = nullptr;
  for (const Observation seen : {first, last}) {
    reason = copies.WhyMayLack(seen.node, seen.at);
    // The slot may have been given away after the write was lost.
    if (const char* later = reason == nullptr ? WhyUnprotected(write, seen.at) : nullptr)
      return {later};
    if (reason == nullptr)
      return {nullptr, seen, std::string("after ") + copies.LastEventOf(seen.node),
              copies.known_bug()};
  }
  // Without the directive, a node that loses its record turns the mode off.
  if (copies.synchronous() && reason != WriteHistory::kDeleted &&
      !log_.LostMember(log_.ShardAt(write.node, write.run_at), first.at) &&
      log_.status()[first.node].is_gossamer) {
    return OnMissingSynchronous(write, first);
  }
  if (!guarantees_.may_be_synchronous) precedent = {write.run_at, reason};
  return {reason};
}

const char* LossRules::OnKeyGone(const WriteHistory::Write& write, Instant missed_at, bool charge) {
  if (!guarantees_.evicts) return nullptr;
  const std::vector<uint32_t> shards = log_.ShardsOf(write.slot, write.node, write.run_at);
  int64_t evicted = 0;
  bool uncounted = false;
  std::vector<uint32_t> periods;
  for (uint32_t i = 0; i < evictions_.size(); ++i) {
    const Evictions::Period& period = evictions_[i];
    const auto in_shard = [&](Instant at) {
      return std::ranges::count(shards, log_.ShardAt(period.node, at)) > 0;
    };
    if (period.from >= missed_at || period.until < write.run_at ||
        !(in_shard(period.from) || in_shard(period.until)))
      continue;
    periods.push_back(i);
    evicted += period.keys;
    uncounted = uncounted || period.keys == 0;
  }
  if (evicted > 0 && !charge) return WriteHistory::kDeleted;
  std::set<uint32_t>& keys = evicted_keys_[periods];
  if (std::ssize(keys) < evicted) keys.insert(write.key);
  if (keys.contains(write.key)) return WriteHistory::kDeleted;
  return uncounted ? kMaybeEvicted : nullptr;
}

bool LossRules::IsLockedAway(const WriteHistory::Write& write, Instant at) const {
  using enum Fault::Kind;
  const std::vector<uint32_t> shards = log_.ShardsOf(write.slot, write.node, write.run_at);
  for (uint32_t node = 0; node < log_.status().size(); ++node) {
    const bool needed =
        guarantees_.may_be_synchronous || std::ranges::count(shards, log_.status()[node].shard) > 0;
    if (needed && log_.Disturbed(node, node, at, kNever, {kLocked, kDisk})) return true;
  }
  return false;
}

const char* LossRules::OnUnreadable(const WriteHistory::Write& write) const {
  using enum LogEntry::Kind;
  using enum Hazard;
  const bool synchronous = guarantees_.may_be_synchronous;
  if (const char* reason = guarantees_.synchronous ? nullptr : WhyUnprotected(write, kNever))
    return reason;
  std::string_view hazard =
      hazards_.ForSlot({kPrimaryForgotten, kCorruptMessage}, write.slot, {}, kNever);
  if (hazard.empty()) hazard = hazards_.ForSlot({kManualSlots}, write.slot, write.run_at, kNever);
  // Any node may be a witness of a synchronous shard.
  if (hazard.empty() && synchronous)
    hazard = hazards_.ForNode({kCorruptMessage}, HazardLog::kAnyNode, {}, kNever);
  if (!hazard.empty()) return hazard.data();
  const bool asynchronous = !guarantees_.synchronous ||
                            !hazards_.ForSlot({kSyncDisabled}, write.slot, {}, kNever).empty();
  for (const uint32_t shard : log_.ShardsOf(write.slot, write.node, write.run_at)) {
    if (const char* reason = outages_.WhyMayStayDown(shard)) return reason;
    if (asynchronous && log_.LostMember(shard)) return kCopiesDestroyed;
  }
  return nullptr;
}

}  // namespace gossamer::sim::judge
