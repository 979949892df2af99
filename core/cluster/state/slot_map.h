// SlotMap: which node owns each slot, as one node sees it, and which of its own slots are open.
//
// PeerFacts::slots holds the same ownership by node; slot_ownership.h changes both together. Open
// slots are being migrated or imported. SOURCE: core/cluster/PROTOCOL.md 3.1. Thread safety: none.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_SLOT_MAP_H_
#define GOSSAMER_CORE_CLUSTER_STATE_SLOT_MAP_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "core/base/ids.h"
#include "core/slots/slot_set.h"

namespace gossamer {

class SlotMap {
 public:
  SlotMap() : owner_(kSlots) {}

  NodeKey owner(Slot slot) const { return owner_[slot]; }
  // An unclaimed slot has no owner, or one that stopped claiming it: anybody may take it.
  bool unclaimed(Slot slot) const { return !owner_[slot].valid() || not_claiming_.test(slot); }
  uint32_t assigned() const { return assigned_; }
  // Returns the owners of all slots.
  const std::vector<NodeKey>& owners() const { return owner_; }
  // This number rises whenever an owner changes.
  uint32_t version() const { return version_; }
  // Calls visit(SlotRange, NodeKey), rising, for each run of `slots` that has one owner, or none.
  template <class Visit>
  void ForEachOwner(const SlotSet& slots, Visit visit) const {
    ForEachRun(slots, owner_, visit);
  }

  void Assign(Slot slot, NodeKey owner) {
    if (!owner_[slot].valid()) ++assigned_;
    owner_[slot] = owner;
    ++version_;
    not_claiming_.reset(slot);
  }
  // Gives all of `slots` to `owner`, or to nobody if that is kNoKey.
  void Assign(const SlotSet& slots, NodeKey owner) {
    ForEachOwner(slots, [&](SlotRange range, NodeKey before) {
      if (before.valid()) assigned_ -= range.size();
      if (owner.valid()) assigned_ += range.size();
      FillRange(range, owner, &owner_);
      ++version_;
    });
    not_claiming_ -= slots;
  }
  void Unassign(Slot slot) {
    if (owner_[slot].valid()) --assigned_;
    owner_[slot] = kNoKey;
    ++version_;
    not_claiming_.reset(slot);
  }
  const SlotSet& not_claiming() const { return not_claiming_; }
  // These say that the owners of these slots stopped claiming them, or claim them again.
  void StopClaims(const SlotSet& slots) {
    not_claiming_ |= slots;
    some_stopped_ = some_stopped_ || !slots.empty();
  }
  void RenewClaims(const SlotSet& slots) {
    if (!some_stopped_) return;  // heartbeats say so all the time
    not_claiming_ -= slots;
    some_stopped_ = !not_claiming_.empty();
  }

  // The open slots, by rising slot, each with the node to which it migrates or from which it is
  // imported.
  const std::map<Slot, NodeKey>& migrating() const { return migrating_; }
  const std::map<Slot, NodeKey>& importing() const { return importing_; }
  std::map<Slot, NodeKey>& migrating() { return migrating_; }
  std::map<Slot, NodeKey>& importing() { return importing_; }

  // Describes everything but the owners, which PeerFacts has too, for snapshots. A reader refuses
  // slots that do not exist.
  template <class Archive, class Self>
  static void Describe(Archive& a, Self& map) {
    a(map.not_claiming_, map.migrating_, map.importing_);
    if constexpr (Archive::kReads) {
      map.some_stopped_ = !map.not_claiming_.empty();
      for (const auto* open : {&map.migrating_, &map.importing_}) {
        a.Require(open->empty() || open->rbegin()->first < kSlots);
      }
    }
  }

  size_t memory_bytes() const { return sizeof(*this) + owner_.capacity() * sizeof(NodeKey); }

 private:
  std::vector<NodeKey> owner_;
  bool some_stopped_ = false;  // false: not_claiming_ is empty
  uint32_t assigned_ = 0;
  std::map<Slot, NodeKey> migrating_;
  std::map<Slot, NodeKey> importing_;
  uint32_t version_ = 0;
  SlotSet not_claiming_;  // last, as it is large and heartbeats need only what is above
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_SLOT_MAP_H_
