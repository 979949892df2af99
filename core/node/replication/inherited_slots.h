// InheritedSlots makes a promoted replica claim the unassigned slots whose keys it has. Otherwise
// its old primary could return without those keys, and serve the slots empty.
//
// SOURCE: Valkey 9.1, cluster_legacy.c verifyClusterConfigWithData(). Thread safety: none.
#ifndef GOSSAMER_CORE_NODE_REPLICATION_INHERITED_SLOTS_H_
#define GOSSAMER_CORE_NODE_REPLICATION_INHERITED_SLOTS_H_

#include <optional>

#include "core/commands/state/data_state.h"
#include "core/node/environment/environment.h"

namespace gossamer::server {

class InheritedSlots {
 public:
  // Both arguments must outlive this object.
  InheritedSlots(const DataState& data, const Environment& env) : data_(data), env_(env) {}

  // Call this after a replica's routing has changed, also by its promotion, and before
  // DropDepartedSlots.
  void OnReroute();
  void OnNewPrimary();
  // Call this at the end of each turn. `link_up` is the state of the link to the primary.
  void Step(bool link_up);

 private:
  void NoteEmptySlots();
  void Claim(const SlotSet& claimable);

  const DataState& data_;
  const Environment& env_;
  bool link_up_ = false;
  // Slots that were empty, and have been unassigned and not migrating ever since. A key in one of
  // them shows that the primary has taken the slot.
  SlotSet seen_empty_;
  std::optional<SlotSet> claimable_;  // from a promotion until the end of its turn
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_REPLICATION_INHERITED_SLOTS_H_
