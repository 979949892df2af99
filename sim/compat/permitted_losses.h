// PermittedLosses decides which writes asynchronous replication is allowed to lose.
//
// A write is excused at the moment at which the cluster goes on with a copy of its slot that lacks
// it, or when a primary runs it after its replacement. Every other acknowledged write has to be
// there at the end. It is for programs of earlier releases; the simulator uses sim/judge.
// Thread safety: none.
#ifndef GOSSAMER_SIM_COMPAT_PERMITTED_LOSSES_H_
#define GOSSAMER_SIM_COMPAT_PERMITTED_LOSSES_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/clients/write_history.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

class PermittedLosses {
 public:
  // Returns the version that a running node has of a key, or 0.
  using VersionOf = std::function<uint32_t(uint32_t node, uint32_t key)>;

  // `history` outlives it.
  PermittedLosses(size_t nodes, WriteHistory* history, VersionOf version_of);

  // Excuses the writes to `slots` that none of the nodes `copies` has. Those that their shard got
  // before `from` are not excused, as the copies claim to have them.
  void ExcuseMissing(const SlotSet& slots, const std::vector<uint32_t>& copies, Instant from,
                     const char* reason = WriteHistory::kMissingFromCopy);

  // REQUIRES: the history has the write as run.
  void NoteWrite(uint32_t version, Slot slot);
  void NoteMove(Slot slot, uint32_t from, uint32_t to, Instant at);
  // `node` claims `slots` with `epoch` from now on, in place of all others.
  void NotePromotion(uint32_t node, const SlotSet& slots, Epoch epoch, Instant at);
  // That promotion was by FORCE or TAKEOVER, which do not stop the old primary: its claim may
  // prevail.
  void NoteForced(uint32_t node) { claims_[node].forced = true; }
  // `node` follows `primary`, which may be no node, and claims nothing any more. `forgot`: it has
  // restarted from a nodes.conf without its promotion, so that its writes have no owner.
  void NoteDemotion(uint32_t node, uint32_t primary, bool forgot);

  // Returns the slots whose last write, or whose keys, went to `node`.
  SlotSet HeldBy(uint32_t node) const;
  // Returns `slots` without those that a successor of `node` has taken.
  SlotSet StillOwned(uint32_t node, SlotSet slots) const;

 private:
  struct Claim {
    SlotSet slots;
    Epoch epoch;
    Instant since;
    bool forced = false;
  };

  WriteHistory& history_;
  VersionOf version_of_;
  std::vector<Claim> claims_;      // by node: of its promotion, until it follows
  std::vector<SlotSet> replaced_;  // by node: slots for which another one was promoted since
  std::vector<uint32_t> holders_;  // by slot
  std::vector<Instant> moved_at_;  // by slot
};

inline PermittedLosses::PermittedLosses(size_t nodes, WriteHistory* history, VersionOf version_of)
    : history_(*history),
      version_of_(std::move(version_of)),
      claims_(nodes),
      replaced_(nodes),
      holders_(kSlots, kNoServer),
      moved_at_(kSlots, Instant{kLongAgo}) {}

inline void PermittedLosses::ExcuseMissing(const SlotSet& slots,
                                           const std::vector<uint32_t>& copies, Instant from,
                                           const char* reason) {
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

inline void PermittedLosses::NoteWrite(uint32_t version, Slot slot) {
  const uint32_t node = history_.at(version).node;
  history_.SetSlot(version, slot);
  if (replaced_[node].test(slot)) return history_.Excuse(version, "run by a replaced primary");
  holders_[slot] = node;
}

inline void PermittedLosses::NoteMove(Slot slot, uint32_t from, uint32_t to, Instant at) {
  moved_at_[slot] = at;
  if (replaced_[from].test(slot)) return replaced_[to].set(slot);
  replaced_[to].reset(slot);
  holders_[slot] = to;
}

inline void PermittedLosses::NotePromotion(uint32_t node, const SlotSet& slots, Epoch epoch,
                                           Instant at) {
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

inline void PermittedLosses::NoteDemotion(uint32_t node, uint32_t primary, bool forgot) {
  const Claim claim = std::exchange(claims_[node], {});
  if (claim.slots.empty()) return;
  const bool known = primary < replaced_.size();
  const bool outbid = known && StillOwned(primary, claim.slots).empty();
  if (forgot || (outbid && claim.forced))
    ExcuseMissing(claim.slots, {}, claim.since, "promotion undone");
  if (known) replaced_[primary] -= claim.slots;
}

inline SlotSet PermittedLosses::HeldBy(uint32_t node) const {
  SlotSet slots;
  for (size_t slot = 0; slot < kSlots; ++slot) {
    if (holders_[slot] == node) slots.set(static_cast<Slot>(slot));
  }
  return slots;
}

inline SlotSet PermittedLosses::StillOwned(uint32_t node, SlotSet slots) const {
  slots -= replaced_[node];
  return slots;
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_PERMITTED_LOSSES_H_
