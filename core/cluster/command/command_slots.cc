#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/cluster/command/command_table.h"
#include "core/cluster/protocol/epoch_request.h"
#include "core/cluster/protocol/epochs.h"
#include "core/cluster/protocol/recent_imports.h"
#include "core/cluster/protocol/roles.h"
#include "core/cluster/protocol/saves.h"
#include "core/cluster/protocol/slot_ownership.h"

namespace gossamer {
namespace {

bool ParseSlot(std::string_view text, Slot* slot) {
  int64_t value = 0;
  if (!ParseInteger(text, &value) || value < 0 || value >= int64_t{kSlots}) return false;
  *slot = static_cast<Slot>(value);
  return true;
}

CommandReply BadSlot() { return CommandReply::Error("Invalid or out of range slot"); }

CommandReply SlotError(const char* before, Slot slot, const char* after) {
  return CommandReply::Error(before + std::to_string(slot) + after);
}

CommandReply OnlyWithPrimaries(const std::string& commands) {
  return CommandReply::Error("Please use " + commands + " only with primaries.");
}

uint64_t KeysIn(const CommandCall& call, Slot slot) {
  uint64_t count = 0;
  for (const SlotKeys& entry : call.keys) {
    if (entry.slot == slot) count += entry.keys;
  }
  return count;
}

enum class SlotChange : uint8_t { kAdd, kDelete };

// Collects the slots of `ranges` in *slots, or says why they cannot all be changed.
CommandReply CheckSlots(const State& s, SlotChange change, const std::vector<SlotRange>& ranges,
                        SlotSet* slots) {
  for (const SlotRange& range : ranges) {
    for (uint32_t n = range.first; n <= range.last; ++n) {
      const auto slot = static_cast<Slot>(n);
      const bool owned = s.slots.owner(slot).valid();
      if (change == SlotChange::kDelete && !owned) {
        return SlotError("Slot ", slot, " is already unassigned");
      }
      if (change == SlotChange::kAdd && owned) return SlotError("Slot ", slot, " is already busy");
      if (slots->test(slot)) return SlotError("Slot ", slot, " specified multiple times");
      slots->set(slot);
    }
  }
  return CommandReply::Ok();
}

// Saves what an operator said of the owners of slots. DEVIATION: the releases save it without
// fsync, so that a power cut can leave slots to nobody.
void SaveOwners(Turn& t) {
  // Messages do not wait for it, unlike those that tell a new epoch: thousands of slots may follow
  // each other, and the node must go on talking.
  t.Todo(todo::kUpdateState | (t.s.rules.slot_commands_sync ? todo::kSaveFsync : todo::kSave));
}

CommandReply ChangeSlots(CommandCall& call, SlotChange change,
                         const std::vector<SlotRange>& ranges) {
  State& s = call.t.s;
  // DEVIATION: a replica may still unassign slots, so that an operator can do so on every node.
  const bool allowed = s.rules.leases && change != SlotChange::kAdd;
  if (s.rules.slot_commands_need_primary && s.i_am_replica() && !allowed) {
    return OnlyWithPrimaries(call.Is(0, "addslots") || call.Is(0, "delslots")
                                 ? "ADDSLOTS/DELSLOTS"
                                 : "ADDSLOTSRANGE/DELSLOTSRANGE");
  }
  SlotSet slots;
  CommandReply verdict = CheckSlots(s, change, ranges, &slots);
  if (!verdict.ok()) return verdict;
  if (change == SlotChange::kAdd) {
    std::erase_if(s.slots.importing(),
                  [&slots](const auto& entry) { return slots.test(entry.first); });
    GiveSlots(call.t, slots, s.myself);
  } else {
    UnassignSlots(call.t, slots);
  }
  SaveOwners(call.t);
  return verdict;
}

CommandReply ChangeListed(CommandCall& call, SlotChange change) {
  std::vector<SlotRange> ranges;
  for (size_t i = 1; i < call.size(); ++i) {
    Slot slot = 0;
    if (!ParseSlot(call.word(i), &slot)) return BadSlot();
    ranges.push_back({slot, slot});
  }
  return ChangeSlots(call, change, ranges);
}

CommandReply ChangeRanges(CommandCall& call, SlotChange change) {
  if (call.size() % 2 == 0) return WrongArity(FindCommand(call.word(0))->name);
  std::vector<SlotRange> ranges;
  for (size_t i = 1; i < call.size(); i += 2) {
    SlotRange range;
    if (!ParseSlot(call.word(i), &range.first)) return BadSlot();
    if (!ParseSlot(call.word(i + 1), &range.last)) return BadSlot();
    if (range.first > range.last) {
      return CommandReply::Error("start slot number " + std::to_string(range.first) +
                                 " is greater than end slot number " + std::to_string(range.last));
    }
    ranges.push_back(range);
  }
  return ChangeSlots(call, change, ranges);
}

// ---- SETSLOT ----

enum class SlotAction : uint8_t { kMigrating, kImporting, kStable, kNode };

struct SetSlot {
  Slot slot = 0;
  SlotAction action = SlotAction::kStable;
  NodeKey node;
  size_t options_at = 0;  // index of the first word after the form
};

// Reads the form of the command, or answers as Valkey does. SOURCE: Valkey 9.1, cluster_legacy.c
// clusterCommandSpecial().
CommandReply ParseAction(const CommandCall& call, SetSlot* set) {
  struct Form {
    std::string_view name;
    SlotAction action;
    size_t words;
  };
  static constexpr Form kForms[] = {{"migrating", SlotAction::kMigrating, 4},
                                    {"importing", SlotAction::kImporting, 4},
                                    {"stable", SlotAction::kStable, 3},
                                    {"node", SlotAction::kNode, 4}};
  for (const Form& form : kForms) {
    if (!call.Is(2, form.name) || call.size() < form.words) continue;
    set->action = form.action;
    set->options_at = form.words;
    return CommandReply::Ok();
  }
  return CommandReply::Error(
      "Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP");
}

CommandReply CheckTarget(const CommandCall& call, SetSlot* set) {
  const State& s = call.t.s;
  const NodeKey owner = s.slots.owner(set->slot);
  const bool opens = set->action != SlotAction::kNode;
  if (set->action == SlotAction::kMigrating && s.i_am_primary() && !(owner == s.myself)) {
    return SlotError("I'm not the owner of hash slot ", set->slot, "");
  }
  if (set->action == SlotAction::kImporting && owner == s.myself) {
    return SlotError("I'm already the owner of hash slot ", set->slot, "");
  }
  set->node = FindLastingNode(s, call.word(3));
  if (!set->node.valid()) {
    return opens ? CommandReply::Error("I don't know about node " + call.word(3))
                 : UnknownNode(call.word(3));
  }
  if (opens && set->node == s.myself) return CommandReply::Error("Target node is myself");
  if (!s.peers.IsPrimary(set->node)) return CommandReply::Error("Target node is not a master");
  if (opens && s.rules.claims_need_disk && s.i_am_primary() && CannotSave(s)) {
    return SlotError("Can't open hash slot ", set->slot, " while nodes.conf cannot be saved");
  }
  if (!opens && owner == s.myself && !(set->node == s.myself) && KeysIn(call, set->slot) > 0) {
    return SlotError("Can't assign hashslot ", set->slot,
                     " to a different node while I still hold keys for this hash slot.");
  }
  return CommandReply::Ok();
}

// Checks [TIMEOUT ms], which says how long to wait for the replicas. The data plane does that.
CommandReply CheckOptions(const CommandCall& call, size_t at) {
  for (size_t i = at; i < call.size(); ++i) {
    if (!call.Is(i, "timeout")) continue;  // the releases pass over words that they do not know
    if (i + 1 >= call.size()) return CommandReply::Error("Missing timeout value");
    int64_t ms = 0;
    if (!ParseInteger(call.word(i + 1), &ms)) {
      return CommandReply::Error("timeout is not an integer or out of range");
    }
    if (ms < 0) return CommandReply::Error("timeout is negative");
  }
  return CommandReply::Ok();
}

void OpenSlot(Turn& t, const SetSlot& set, std::map<Slot, NodeKey>* open) {
  SlotSet one;
  one.set(set.slot);
  ForgetImports(t.s, one);
  if (open->insert_or_assign(set.slot, set.node).second) NoteOpenedSlot(t, set.slot);
}

void AssignToNode(CommandCall& call, const SetSlot& set) {
  Turn& t = call.t;
  State& s = t.s;
  if (KeysIn(call, set.slot) == 0) s.slots.migrating().erase(set.slot);
  const NodeKey primary = s.i_am_primary() ? s.myself : s.my_primary();
  const NodeKey owner = s.slots.owner(set.slot);
  const bool was_ours = owner.valid() && owner == primary;
  SlotSet one;
  one.set(set.slot);
  GiveSlots(t, one, set.node);
  // The last slot of this node's shard is gone, so it joins the shard that has the slot now.
  const bool stays = s.rules.bugs.Has(Bug::kReplicaLeftBehind) && s.i_am_replica();
  if (was_ours && s.peers.slot_count(primary) == 0 && MayChangeShard(s) && !stays &&
      !(set.node == s.myself)) {
    BecomeReplicaOf(t, set.node, /*close_slots=*/true, /*full_sync=*/true);
    if (s.rules.migration_broadcasts) t.Todo(todo::kSaveFsync | todo::kBroadcastPong);
  }
  const bool ours_now = set.node == s.myself || set.node == s.my_primary();
  if (!ours_now) {
    // A reopened import without keys is over. If the slot stayed marked as importing, this node
    // would take it whenever its owner stopped claiming it.
    if (IsRecentImport(s, set.slot) && KeysIn(call, set.slot) == 0) {
      s.slots.importing().erase(set.slot);
    }
    return;
  }
  if (s.slots.importing().erase(set.slot) == 0) return;
  if (set.node != s.myself) return NoteImport(t, one, owner);
  // Only a claim with a new epoch makes the others take the slot from its old owner.
  if (!s.rules.bugs.Has(Bug::kImportWithoutEpoch)) ClaimImportedSlots(t, one, owner);
  t.Todo(todo::kBroadcastPong);
}

// The source of an atomic migration is about to pause. The target will choose an epoch above those
// that it knows, so this node must not be about to announce another one.
CommandReply PrepareGrant(Turn& t, NodeKey target) {
  const State& s = t.s;
  const bool awaits_epoch = s.leases.epoch_request && s.leases.epoch_request->bump;
  if (awaits_epoch || s.claim_ticket.value != 0) {
    return CommandReply::Error(std::string(kEpochRequested));
  }
  ForgetImportsFrom(t, target);
  return CommandReply::Ok();
}

}  // namespace

CommandReply AddSlotsCommand(CommandCall& call) { return ChangeListed(call, SlotChange::kAdd); }

CommandReply DelSlotsCommand(CommandCall& call) { return ChangeListed(call, SlotChange::kDelete); }

CommandReply AddSlotsRangeCommand(CommandCall& call) {
  return ChangeRanges(call, SlotChange::kAdd);
}

CommandReply DelSlotsRangeCommand(CommandCall& call) {
  return ChangeRanges(call, SlotChange::kDelete);
}

CommandReply FlushSlotsCommand(CommandCall& call) {
  State& s = call.t.s;
  if (s.rules.slot_commands_need_primary && s.i_am_replica())
    return OnlyWithPrimaries("FLUSHSLOTS");
  if (s.data.has_keys) {
    return CommandReply::Error("DB must be empty to perform CLUSTER FLUSHSLOTS.");
  }
  FreeSlotsOf(call.t, s.myself);
  SaveOwners(call.t);
  return CommandReply::Ok();
}

CommandReply SetSlotCommand(CommandCall& call) {
  State& s = call.t.s;
  const bool obeys = call.command.from_primary && s.rules.setslot_on_replicas;
  if (s.i_am_replica() && !obeys) {
    return CommandReply::Error("Please use SETSLOT only with masters.");
  }
  SetSlot set;
  if (!ParseSlot(call.word(1), &set.slot)) return BadSlot();
  CommandReply reply = ParseAction(call, &set);
  if (reply.ok() && set.action != SlotAction::kStable) reply = CheckTarget(call, &set);
  if (reply.ok()) reply = CheckOptions(call, set.options_at);
  if (!reply.ok() || call.command.only_checks) return reply;
  switch (set.action) {
    case SlotAction::kMigrating:
      OpenSlot(call.t, set, &s.slots.migrating());
      break;
    case SlotAction::kImporting:
      OpenSlot(call.t, set, &s.slots.importing());
      break;
    case SlotAction::kStable:
      s.slots.migrating().erase(set.slot);
      s.slots.importing().erase(set.slot);
      NoteClosedSlot(call.t, set.slot);
      break;
    case SlotAction::kNode:
      AssignToNode(call, set);
      SaveOwners(call.t);
      break;
  }
  call.t.Todo(todo::kSave | todo::kUpdateState);
  return reply;
}

namespace {

// A claim with this node's own epoch wins these slots of it, and no others.
CommandReply YieldOwnSlots(CommandCall& call, SlotSet slots) {
  State& s = call.t.s;
  const SlotSet& mine = s.peers.facts(s.myself).slots->set();
  slots &= mine;
  s.slots.RenewClaims(mine);
  s.slots.StopClaims(slots);
  return CommandReply::Ok();
}

// DEVIATION: Valkey keeps its epoch if that is the highest. With a new one the claim is on disk
// before the source hears of it and deletes its keys.
CommandReply ClaimImportedSlots(CommandCall& call, const SlotSet& slots) {
  State& s = call.t.s;
  const NodeKey source = FindLastingNode(s, call.word(2));
  if (!source.valid()) return UnknownNode(call.word(2));
  SlotSet foreign = slots;
  foreign -= s.peers.facts(source).slots->set();
  if (!foreign.empty()) return CommandReply::Error("Slots are no longer owned by source node");
  if (!s.i_am_primary()) return CommandReply::Error("A replica takes no slots");
  if (!MayTakeEpoch(call.t)) {
    RequestEpoch(call.t);
    return CommandReply::Error(std::string(kEpochRequested));
  }
  if (!TakeNextEpoch(call.t)) return CommandReply::Error("No epoch is left");
  ImportSlots(call.t, slots, source);
  call.t.Todo(todo::kBroadcastPong);
  return CommandReply::Ok();
}

}  // namespace

CommandReply TakeSlotsCommand(CommandCall& call) {
  const bool takes = call.Is(1, "take");
  if (!(takes || call.Is(1, "yield")) || call.size() % 2 == 0) return NoDataPlane(call);
  SlotSet slots;
  for (size_t i = 3; i < call.size(); i += 2) {
    SlotRange range;
    const bool read =
        ParseSlot(call.word(i), &range.first) && ParseSlot(call.word(i + 1), &range.last);
    if (!read || range.first > range.last) return BadSlot();
    slots.SetRange(range);
  }
  return takes ? ClaimImportedSlots(call, slots) : YieldOwnSlots(call, slots);
}

CommandReply SyncSlotsCommand(CommandCall& call) {
  const bool grants = call.Is(1, "grant");
  if (!grants && !call.Is(1, "inquire") && !call.Is(1, "outbid")) return TakeSlotsCommand(call);
  const NodeKey target = FindLastingNode(call.t.s, call.word(2));
  if (!target.valid()) return UnknownNode(call.word(2));
  if (grants) return PrepareGrant(call.t, target);
  if (!ShouldOutbid(call.t, target)) return CommandReply::Error("The claim cannot be outbid");
  if (call.Is(1, "inquire")) {
    InquireAboutClaim(call.t, target);
  } else if (!OutbidClaim(call.t, target)) {
    return CommandReply::Error(std::string(kEpochRequested));
  }
  return CommandReply::Ok();
}

CommandReply CountKeysInSlotCommand(CommandCall& call) {
  int64_t slot = 0;
  if (!ParseInteger(call.word(1), &slot)) {
    return CommandReply::Error("value is not an integer or out of range");
  }
  if (slot < 0 || slot >= int64_t{kSlots}) return CommandReply::Error("Invalid slot");
  return CommandReply::Integer(static_cast<int64_t>(KeysIn(call, static_cast<Slot>(slot))));
}

// Only the host knows the names of keys, and puts them into a reply that is in order.
CommandReply GetKeysInSlotCommand(CommandCall& call) {
  int64_t slot = 0;
  int64_t count = 0;
  if (!ParseInteger(call.word(1), &slot) || !ParseInteger(call.word(2), &count)) {
    return CommandReply::Error("value is not an integer or out of range");
  }
  if (slot < 0 || slot >= int64_t{kSlots} || count < 0) {
    return CommandReply::Error("Invalid slot or number of keys");
  }
  return CommandReply::Array({});
}

}  // namespace gossamer
