#include <algorithm>
#include <utility>

#include "core/base/words.h"
#include "core/reconcile/slot_plan.h"
#include "core/reconcile/survey.h"

namespace gossamer::reconcile {
namespace {

// These bound what a failure wastes, and for how long one observation is trusted.
constexpr size_t kAtomicSlotsPerStep = 1024;
constexpr size_t kSlotsPerStep = 128;
// Each database takes two round trips per slot.
constexpr int64_t kMostDatabases = 256;
constexpr uint32_t kTolerancePercent = 2;

void AddKeyByKey(const Node& from, const Node& to, Slot slot, Step* step) {
  const std::string number = std::to_string(slot);
  const auto set = [&](const Node& node, const char* state, const Node& peer) {
    step->commands.push_back(
        {node.address, {"CLUSTER", "SETSLOT", number, state, peer.self.id}, true});
  };
  const bool source_owns = from.self.SlotsAsSet().test(slot);
  // A terminating pod finishes its open slots and then fails over, so it must not get another.
  if (!from.migrating.contains(slot) && !to.importing.contains(slot)) {
    for (const Node* node : {&from, &to}) {
      step->commands.push_back({node->address,
                                {"CONFIG", "GET", "replica-priority"},
                                true,
                                Command::Kind::kCheckStaying});
    }
  }
  if (source_owns) {
    set(to, "IMPORTING", from);
    set(from, "MIGRATING", to);
  }
  const Address& target = to.self.address;
  // A database that was empty when it was observed may have keys by now.
  const int64_t databases = std::max<int64_t>(from.Number("cluster-databases"), 1);
  for (int64_t database = 0; database < databases; ++database) {
    Arguments move = {number, target.host, std::to_string(target.port), std::to_string(database)};
    if (databases > 1) step->commands.push_back({from.address, {"SELECT", move.back()}, true});
    // While the source owns the slot and has a key, clients use that one and not the target's.
    if (source_owns) move.emplace_back("REPLACE");
    step->commands.push_back({from.address, std::move(move), true, Command::Kind::kMoveKeys});
  }
  set(to, "NODE", to);
  set(from, "NODE", to);
}

Step Migrate(const Node& from, const Node& to, std::vector<Slot> slots, bool atomic) {
  if (!atomic && from.Number("cluster-databases") > kMostDatabases)
    return {Step::Kind::kFail,
            "more than " + std::to_string(kMostDatabases) + " databases need atomicMigration"};
  slots.resize(std::min(slots.size(), atomic ? kAtomicSlotsPerStep : kSlotsPerStep));
  SlotSet set;
  for (const Slot slot : slots) set.set(slot);
  Step step{Step::Kind::kSend, Joined(WithRanges({"slots"}, set), " ") + " move from " +
                                   from.address.Text() + " to " + to.address.Text()};
  if (atomic) {
    Arguments arguments = WithRanges({"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE"}, set);
    arguments.insert(arguments.end(), {"NODE", to.self.id});
    step.commands.push_back({from.address, std::move(arguments)});
    if (!from.migration_failure.empty())
      step.text += "; the last attempt failed: " + from.migration_failure;
  } else {
    for (const Slot slot : slots) AddKeyByKey(from, to, slot, &step);
  }
  step.migration = {from.address, to.address, std::move(slots), atomic};
  return step;
}

// Finishes a key-by-key migration that has broken off. Either side may have failed over since.
Step CloseSlot(const Survey& survey, const Node& node, Slot slot, const std::string& peer_id) {
  const std::vector<const Node*> members = survey.Members();
  const auto owner = std::ranges::find_if(
      members, [slot](const Node* one) { return one->self.SlotsAsSet().test(slot); });
  if (owner == members.end()) return Wait("slot " + std::to_string(slot) + " has no owner");
  if (*owner != &node) {
    return node.importing.contains(slot) ? Migrate(**owner, node, {slot}, false)
                                         : Migrate(node, **owner, {slot}, false);
  }
  if (node.importing.contains(slot))
    return Send(node, "closes a slot", {"CLUSTER", "SETSLOT", std::to_string(slot), "STABLE"});
  const Node* target = survey.WithId(peer_id);
  if (target == nullptr && node.Find(peer_id) != nullptr)
    target = survey.ReplacementOf(*node.Find(peer_id));
  if (target != nullptr && target->self.is_replica) target = survey.WithId(target->self.primary);
  if (target == nullptr || target == &node)
    return Wait("the target of the open slot " + std::to_string(slot) + " does not answer");
  return Migrate(node, *target, {slot}, false);
}

// No migration from or to such a shard ends, so the job must not wait for that without a limit.
MaybeStep AwaitStoppedShard(const Survey& survey, const Node& primary) {
  if (!primary.owns_slots() || primary.Number("sync_down") != 1) return std::nullopt;
  const auto may_be_complete = [&](const auto& line) {
    const Node* const member = survey.WithId(line.first);
    const bool belongs = line.first == primary.self.id || line.second.primary == primary.self.id;
    return belongs && (member == nullptr || member->Number("sync_is_in_sync") == 1);
  };
  const std::string shard = "the shard of " + primary.address.Text();
  return std::ranges::any_of(primary.table, may_be_complete)
             ? Wait(shard + " is down: " + primary.Field("sync_missing"))
             : AwaitOperator(shard + " has lost every complete copy");
}

bool IsBalanced(const std::vector<Holder>& holders) {
  const auto share = static_cast<uint32_t>(kSlots / holders.size());
  const uint32_t tolerance = share * kTolerancePercent / 100;
  return std::ranges::all_of(holders, [=](const Holder& holder) {
    const uint32_t count = holder.slots.count();
    return count + tolerance >= share && count <= share + 1 + tolerance;
  });
}

}  // namespace

MaybeStep CloseSlotOf(const Survey& survey, const Node& node) {
  if (!node.has_open_slots()) return std::nullopt;
  const auto& [slot, peer] = *(node.importing.empty() ? node.migrating : node.importing).begin();
  return CloseSlot(survey, node, slot, peer);
}

MaybeStep SettleSlots(const Survey& survey) {
  const std::vector<const Node*> members = survey.Members();
  for (const Node* node : members) {
    if (MaybeStep step = AwaitStoppedShard(survey, *node)) return step;
  }
  for (const Node* node : members) {
    if (!node->in_atomic_migration || node->self.is_replica) continue;
    Step step = Wait("a slot migration is under way");
    step.unbounded = true;
    return step;
  }
  for (const Node* node : members) {
    bool agrees = node->AssignedSlots().count() == kSlots;
    for (const auto& [id, entry] : node->table) {
      const Node* const owner = survey.WithId(id);
      if (owner == nullptr && !entry.slots.empty())
        return Wait("the primary " + id + " does not answer");
      agrees = agrees && (owner == nullptr || owner->self.slots == entry.slots);
    }
    if (!agrees) return Wait("the nodes disagree about the slots");
  }
  for (const auto open : {&Node::importing, &Node::migrating}) {
    for (const Node* node : members) {
      if (!node->self.is_replica && !(node->*open).empty()) return CloseSlotOf(survey, *node);
    }
  }
  return std::nullopt;
}

MaybeStep MoveSlots(const Survey& survey, const std::vector<const Node*>& leaving) {
  const std::vector<const Node*> members = survey.Members();
  std::vector<Holder> holders;
  for (size_t i = 0; i < members.size(); ++i) {
    const Node& node = *members[i];
    const Shard* const shard = survey.ShardOf(node.address.host);
    if (node.owns_slots() || (shard != nullptr && LeaderOf(survey, *shard) == &node))
      holders.push_back({i, node.self.SlotsAsSet(), std::ranges::count(leaving, &node) > 0});
  }
  if (std::ranges::all_of(holders, &Holder::leaves))
    return Step{Step::Kind::kFail, "no primary would be left"};
  if (leaving.empty() && !survey.memory().has_moved_slots && IsBalanced(holders))
    return std::nullopt;
  const std::vector<Transfer> plan = PlanTransfers(std::move(holders), leaving.empty());
  if (plan.empty()) return std::nullopt;
  const Node& to = *members[plan[0].to];
  // Keys left on a reused volume would become readable again once the node gets their slots.
  if (!to.owns_slots() && to.has_keys)
    return Wait(to.address.Text() + " has old keys but no slots; delete its volume claim");
  if (const std::string why = survey.WhyNoSuccessor(to); !why.empty())
    return Wait(to.address.Text() + " cannot take slots: " + why);
  const bool atomic =
      survey.wanted().atomic_migration || std::ranges::any_of(members, &Node::has_record);
  const Node& from = *members[plan[0].from];
  if (from.is_terminating()) return Wait("the pod of " + from.address.Text() + " is terminating");
  if (to.owns_slots()) return Migrate(from, to, plan[0].slots, atomic);
  // A shard without slots has no failover, so it should never hold a part of a slot's keys.
  Step step = !atomic && from.supports_atomic_migration && to.supports_atomic_migration
                  ? Migrate(from, to, {plan[0].slots[0]}, true)
                  : Migrate(from, to, plan[0].slots, atomic);
  if (step.migration) CopyFunctions(from, to, &step);
  return step;
}

}  // namespace gossamer::reconcile
