#include "core/node/replication/inherited_slots.h"

#include <string>
#include <utility>

#include "core/commands/dispatch/data_orders.h"
#include "core/node/member/peer_status.h"

namespace gossamer::server {

void InheritedSlots::OnReroute() {
  if (!data_.routing->primary) return NoteEmptySlots();
  // In a synchronous shard, the record decides which slots it has.
  if (!data_.commit.enabled()) claimable_ = ClaimableSlots(data_);
}

void InheritedSlots::OnNewPrimary() {
  link_up_ = false;
  seen_empty_ = {};
}

void InheritedSlots::Step(bool link_up) {
  if (!std::exchange(link_up_, link_up) && link_up && data_.replica) {
    // A full sync may have brought the keys of an import that this node has not seen.
    seen_empty_ = {};
    if (data_.routing->in_cluster) NoteEmptySlots();
  }
  if (!claimable_) return;
  const SlotSet claimable = *claimable_;
  claimable_.reset();
  if (!data_.replica) Claim(claimable);
}

void InheritedSlots::NoteEmptySlots() {
  const SlotSet claimable = ClaimableSlots(data_);
  seen_empty_ &= claimable;
  if (!link_up_) return;
  claimable.ForEach([this](Slot slot) {
    if (KeysOfSlot(data_, slot) == 0) seen_empty_.set(slot);
  });
}

void InheritedSlots::Claim(const SlotSet& claimable) {
  SlotSet slots;
  claimable.ForEach([&](Slot slot) {
    if (data_.routing->owner[slot] == Routing::kNobody && KeysOfSlot(data_, slot) != 0)
      slots.set(slot);
  });
  if (slots.empty()) return;
  // DEVIATION: Valkey does not look for another owner, so one stray key can erase a slot.
  SlotSet doubtful;
  env_.member->Inspect([&](const ClusterNode& member) {
    if (MayMissSlotOwner(member.state(), data_.now.mono)) doubtful = slots;
  });
  doubtful -= seen_empty_;
  slots -= doubtful;
  if (!doubtful.empty()) {
    env_.log.Warning("Did not claim " + std::to_string(doubtful.count()) +
                     " unassigned slots that have keys here (the first is " +
                     std::to_string(doubtful.Ranges().front().first) +
                     "), since a silent or forgotten node may own them. If they belong to this "
                     "shard, send CLUSTER ADDSLOTS before its old primary returns");
  }
  ClusterCommand command;
  command.words = {"ADDSLOTS"};
  slots.ForEach([&command](Slot slot) { command.words.push_back(std::to_string(slot)); });
  if (slots.empty() || !env_.member->Command(command, {}).ok()) return;
  env_.log.Notice("Claimed " + std::to_string(slots.count()) +
                  " unassigned slots that have keys here");
}

}  // namespace gossamer::server
