#include "sim/check/history/permitted_losses.h"

#include <algorithm>
#include <utility>

namespace gossamer::sim {

PermittedLosses::PermittedLosses(size_t nodes, WriteHistory* history, VersionOf version_of)
    : history_(*history),
      version_of_(std::move(version_of)),
      claims_(nodes),
      replaced_(nodes),
      holders_(kSlots, kNoServer),
      moved_at_(kSlots, Instant{kLongAgo}) {}

void PermittedLosses::ExcuseMissing(const SlotSet& slots, const std::vector<uint32_t>& copies,
                                    Instant from, const char* reason) {
  std::vector<bool> present(history_.size());
  present[0] = true;
  for (uint32_t version = 1; version < history_.size(); ++version) {
    const WriteHistory::Write& write = history_.at(version);
    if (write.depth == 0 || write.excused || !slots.test(write.slot)) continue;
    if (std::max(write.run_at, moved_at_[write.slot]) < from) continue;
    for (const uint32_t copy : copies) {
      // A copy has all writes that its value was written over.
      for (uint32_t v = version_of_(copy, write.key); !present[v]; v = history_.at(v).before) {
        present[v] = true;
      }
    }
    if (!present[version]) history_.Excuse(version, reason);
  }
}

void PermittedLosses::NoteWrite(uint32_t version, Slot slot) {
  const uint32_t node = history_.at(version).node;
  history_.SetSlot(version, slot);
  if (replaced_[node].test(slot)) return history_.Excuse(version, "run by a replaced primary");
  holders_[slot] = node;
}

void PermittedLosses::NoteMove(Slot slot, uint32_t from, uint32_t to, Instant at) {
  moved_at_[slot] = at;
  if (replaced_[from].test(slot)) return replaced_[to].set(slot);
  replaced_[to].reset(slot);
  holders_[slot] = to;
}

void PermittedLosses::NotePromotion(uint32_t node, const SlotSet& slots, Epoch epoch, Instant at) {
  replaced_[node] = {};
  for (uint32_t other = 0; other < claims_.size(); ++other) {
    if (other == node) continue;
    replaced_[other] |= slots;
    // A sibling may have won a later epoch a moment earlier.
    if (claims_[other].epoch > epoch) replaced_[node] |= claims_[other].slots;
  }
  claims_[node] = {slots, epoch, at};
  slots.ForEach([&](Slot slot) { holders_[slot] = node; });
}

void PermittedLosses::NoteDemotion(uint32_t node, uint32_t primary, bool forgot) {
  const Claim claim = std::exchange(claims_[node], {});
  if (claim.slots.empty()) return;
  const bool known = primary < replaced_.size();
  const bool outbid = known && StillOwned(primary, claim.slots).empty();
  if (forgot || (outbid && claim.forced))
    ExcuseMissing(claim.slots, {}, claim.since, "promotion undone");
  if (known) replaced_[primary] -= claim.slots;
}

SlotSet PermittedLosses::HeldBy(uint32_t node) const {
  SlotSet slots;
  for (size_t slot = 0; slot < kSlots; ++slot) {
    if (holders_[slot] == node) slots.set(static_cast<Slot>(slot));
  }
  return slots;
}

SlotSet PermittedLosses::StillOwned(uint32_t node, SlotSet slots) const {
  slots -= replaced_[node];
  return slots;
}

}  // namespace gossamer::sim
