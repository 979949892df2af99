#include "core/node/replication/inherited_slots.h"

#include <string>
#include <utility>

#include "core/commands/dispatch/data_orders.h"
#include "core/node/member/peer_status.h"

namespace gossamer::server {

void ClaimInheritedSlots(const SlotSet& claimable, const Environment& env, DataState* data) {
  const DataState::ForeignSlots seen = std::exchange(data->foreign_slots, {});
  SlotSet slots;
  claimable.ForEach([&](Slot slot) {
    if (data->routing->owner[slot] == Routing::kNobody && KeysOfSlot(*data, slot) != 0)
      slots.set(slot);
  });
  if (slots.empty() || data->replica) return;
  // DEVIATION: Valkey does not look for another owner, so one stray key can erase a slot.
  SlotSet doubtful;
  env.member->Inspect([&](const ClusterNode& member) {
    if (MayMissSlotOwner(member.state(), data->now.mono)) doubtful = slots;
  });
  SlotSet taken_by_primary = seen.filled;
  taken_by_primary -= seen.imported;
  doubtful -= taken_by_primary;
  slots -= doubtful;
  if (!doubtful.empty()) {
    env.log.Warning({DataEventType::kUnassignedSlotsSkipped},
                    "Did not claim " + std::to_string(doubtful.count()) +
                        " unassigned slots that have keys here (the first is " +
                        std::to_string(doubtful.Ranges().front().first) +
                        "), since a silent or forgotten node may own them. If they belong to this "
                        "shard, send CLUSTER ADDSLOTS before its old primary returns"
                        " (see runbook.md#a-node-has-keys-without-slots)");
  }
  ClusterCommand command;
  command.words = {"ADDSLOTS"};
  slots.ForEach([&command](Slot slot) { command.words.push_back(std::to_string(slot)); });
  if (slots.empty() || !env.member->Command(command, {}).ok()) return;
  env.log.Notice(
      {DataEventType::kUnassignedSlotsClaimed},
      "Claimed " + std::to_string(slots.count()) + " unassigned slots that have keys here");
}

}  // namespace gossamer::server
