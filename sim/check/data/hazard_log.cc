#include "sim/check/data/hazard_log.h"

#include <algorithm>
#include <cstddef>
#include <iterator>

#include "core/base/enum_names.h"

namespace gossamer::sim {
namespace {

// In the order of Hazard.
constexpr std::string_view kHazardReasons[] = {
    "corrupted message",
    "restart with a blank disk",
    "CLUSTER RESET",
    "CLUSTER MEET, FORGET or REPLICATE",
    "running primary forgotten",
    "CLUSTER FAILOVER FORCE",
    "CLUSTER FAILOVER TAKEOVER",
    "slots assigned manually",
    "epoch or slot state set manually",
    "number of voters changed",
    "voter without leases",
    "synchronous replication turned off",
    "CLUSTER FAILOVER ACCEPT-LOSS",
    "node with other rules",
    "primary replaced by FORCE still votes",
    "restart from a restored disk",
    "the only in-sync copy was damaged",
    "two copies were damaged",
    "a witness's sync.conf was rolled back",
    "no file or directive had the synchronous mode",
    "data files were altered",
    "the intact copy was silent for longer than a restarted one waits",
};
static_assert(std::size(kHazardReasons) == kCount<Hazard>);

bool Overlaps(const HazardLog::Entry& entry, std::span<const Hazard> kinds, Instant from,
              Instant to) {
  return entry.from <= to && from <= entry.until && std::ranges::count(kinds, entry.kind) > 0;
}

// The reasons are literals.
Exemption ExemptionOf(const HazardLog::Entry& entry) {
  static_assert(HazardLog::kAnyNode == ExemptionCause::kAllNodes);
  const std::string_view reason = ReasonOf(entry.kind);
  // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): the reasons are literals
  return {reason.data(),
          {entry.node, entry.from, entry.until,
           entry.event.empty() ? std::string(reason) : entry.event}};
}

}  // namespace

std::string_view ReasonOf(Hazard hazard) { return kHazardReasons[static_cast<size_t>(hazard)]; }

void HazardLog::Add(const Entry& entry) {
  if (entry.kind == Hazard::kCorruptMessage) ++corrupt_messages_;
  for (Entry& open : entries_) {
    if (open.kind != entry.kind || open.node != entry.node || open.until < entry.from ||
        entry.from < open.from)
      continue;
    open.until = std::max(open.until, entry.until);
    open.slots |= entry.slots;
    return;
  }
  entries_.push_back(entry);
}

Exemption HazardLog::FindForSlot(std::span<const Hazard> kinds, Slot slot, Instant from,
                                 Instant to) const {
  for (const Entry& entry : entries_) {
    if (entry.slots.test(slot) && Overlaps(entry, kinds, from, to)) return ExemptionOf(entry);
  }
  return {};
}

Exemption HazardLog::FindForNode(Kinds kinds, uint32_t node, Instant from, Instant to) const {
  for (const Entry& entry : entries_) {
    const bool affects = node == kAnyNode || entry.node == kAnyNode || entry.node == node;
    if (affects && Overlaps(entry, kinds, from, to)) return ExemptionOf(entry);
  }
  return {};
}

std::string_view HazardLog::ForSlot(Kinds kinds, Slot slot, Instant from, Instant to) const {
  const Exemption found = FindForSlot(kinds, slot, from, to);
  return found ? found.reason : std::string_view();
}

std::string_view HazardLog::ForNode(Kinds kinds, uint32_t node, Instant from, Instant to) const {
  const Exemption found = FindForNode(kinds, node, from, to);
  return found ? found.reason : std::string_view();
}

ExemptionCause HazardLog::CauseOf(std::string_view reason, Instant at, uint32_t node) const {
  const Entry* found = nullptr;
  for (const Entry& one : entries_) {
    if (ReasonOf(one.kind) != reason || one.from > at) continue;
    if (found == nullptr || one.node == node || found->node != node) found = &one;
  }
  return found != nullptr ? ExemptionOf(*found).cause
                          : ExemptionCause{node, at, at, std::string(reason)};
}

void AddCauses(const HazardLog& hazards, ExemptionCauses* causes) {
  for (auto& [reason, cause] : *causes) {
    if (cause.event == reason && cause.from == cause.until)
      cause = hazards.CauseOf(reason, cause.from, cause.node);
  }
}

}  // namespace gossamer::sim
