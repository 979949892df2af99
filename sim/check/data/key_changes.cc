#include "sim/check/data/key_changes.h"

#include <algorithm>
#include <vector>

#include "sim/check/data/fault_model.h"

namespace gossamer::sim::judge {
namespace {

using enum LogEntry::Kind;

constexpr char kFailover[] = "failover or restart";
// The log can learn of a binary's new role this much later than its clients.
constexpr Duration kLogDelay = Seconds(2);

// Returns the migrations that can have moved the slot in the period. If no migration explains a
// change of the node, an earlier one may have been undone.
std::vector<const Migration*> MovesOf(const Service& service, const RunLog& log) {
  std::vector<const Migration*> earlier;
  std::vector<const Migration*> current;
  for (const Migration& one : log.migrations()) {
    if (!one.slots.test(service.slot) || one.began > service.to) continue;
    const bool ended = !one.pending.test(service.slot) && one.claimed_at + kLogDelay < service.from;
    (ended ? earlier : current).push_back(&one);
  }
  return current.empty() && service.nodes.size() > 1 ? earlier : current;
}

Exemption FindDeletion(const Service& service, const RunLog& log) {
  // A server without keys uses about as much, so it can reach such a limit between two samples.
  constexpr uint64_t kSmallLimitBytes = uint64_t{4} << 20;
  for (const uint32_t node : service.nodes) {
    if (const ExemptionCause* write = log.FindOperatorWrite(node, service.from, service.to))
      return {"changed by an operator", *write};
    const bool at_limit = log.limits().Find(node, {}, kNever) != nullptr;
    const auto never_evicts = [at_limit](const NodeSettings& s) {
      return s.max_memory_bytes == 0 || (s.max_memory_bytes > kSmallLimitBytes && !at_limit);
    };
    if (!log.settings().Always(node, service.from, service.to + kLogDelay, never_evicts))
      return {"keys may have been evicted", {node, service.from, service.to, "had maxmemory"}};
  }
  return {};
}

Exemption FindFailover(const Service& service, const RunLog& log) {
  const Instant to = service.to + kLogDelay;
  for (const uint32_t node : service.nodes) {
    for (const LogEntry& entry : log.changes()) {
      if (entry.node == node && service.from <= entry.at && entry.at <= to &&
          entry.IsOneOf({kStart, kFollow, kDataDeleted, kPromotion, kPromotionAfterFail}))
        return {kFailover, entry.AsCause(to)};
    }
    // A replaced primary can go on answering for long.
    const LogEntry* const last = log.FindChange({kPromotion, kPromotionAfterFail}, node, {}, to);
    if (last != nullptr && (last->node != node || last->at >= service.from))
      return {kFailover, last->AsCause(to)};
  }
  return {};
}

}  // namespace

Exemption WhyKeysMayChange(const Service& service, const RunLog& log, const HazardLog& hazards,
                           const Guarantees& guarantees) {
  const std::vector<const Migration*> moves = MovesOf(service, log);
  Service whole = service;
  for (const Migration* move : moves) {
    whole.from = std::min(whole.from, move->began);
    whole.nodes.insert({move->from, move->to});
  }
  constexpr Hazard kResets[] = {Hazard::kReset};
  if (Exemption reset = hazards.FindForSlot(kResets, whole.slot, whole.from, whole.to))
    return reset;
  if (Exemption deletion = FindDeletion(whole, log)) return deletion;
  if (guarantees.strict)
    return hazards.FindForSlot(kOutsideSynchronousModel, whole.slot, whole.from, whole.to);
  if (Exemption outside =
          hazards.FindForSlot(kOutsideAsynchronousModel, whole.slot, whole.from, whole.to))
    return outside;
  if (Exemption failover = FindFailover(whole, log)) return failover;
  for (const Migration* move : moves) {
    const Instant end = move->pending.test(whole.slot) ? whole.to : move->claimed_at;
    if (const Fault* fault = log.FindFault(move->from, move->to, move->began, end))
      return {"slot migration interrupted", fault->CauseAt(move->from)};
    for (const Migration* other : moves) {
      if (other != move && move->began <= other->began && other->began <= end) {
        return {"slot migration interrupted",
                {other->from, other->began, kNever, "began to move the slot once more"}};
      }
    }
  }
  return {};
}

}  // namespace gossamer::sim::judge
