#include "sim/judge/hazard_log.h"

#include <algorithm>
#include <cstddef>
#include <iterator>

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
    "files restored without an intact replica",
};
static_assert(std::size(kHazardReasons) == static_cast<size_t>(Hazard::kRestoredAlone) + 1);

bool Overlaps(const HazardLog::Entry& entry, HazardLog::Kinds kinds, Instant from, Instant to) {
  return entry.from <= to && from <= entry.until && std::ranges::count(kinds, entry.kind) > 0;
}

}  // namespace

std::string_view ReasonOf(Hazard hazard) { return kHazardReasons[static_cast<size_t>(hazard)]; }

void HazardLog::Add(const Entry& entry) {
  if (entry.kind == Hazard::kCorruptMessage) ++corrupt_messages_;
  for (Entry& open : entries_) {
    if (open.kind != entry.kind || open.node != entry.node || open.until < entry.from) continue;
    open.until = std::max(open.until, entry.until);
    open.slots |= entry.slots;
    return;
  }
  entries_.push_back(entry);
}

std::string_view HazardLog::ForSlot(Kinds kinds, Slot slot, Instant from, Instant to) const {
  for (const Entry& entry : entries_) {
    if (entry.slots.test(slot) && Overlaps(entry, kinds, from, to)) return ReasonOf(entry.kind);
  }
  return {};
}

std::string_view HazardLog::ForNode(Kinds kinds, uint32_t node, Instant from, Instant to) const {
  for (const Entry& entry : entries_) {
    const bool affects = node == kAnyNode || entry.node == kAnyNode || entry.node == node;
    if (affects && Overlaps(entry, kinds, from, to)) return ReasonOf(entry.kind);
  }
  return {};
}

}  // namespace gossamer::sim
