#include "core/commands/dispatch/data_orders.h"

#include <algorithm>
#include <array>
#include <span>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "core/commands/dispatch/unclaimed_imports.h"
#include "core/slots/key_slot.h"

namespace gossamer {
namespace {

bool IsOfAnotherShard(const Routing& routing, Slot slot) {
  return routing.owner[slot] != Routing::kNobody && !IsOfMyShard(routing, slot);
}

SlotSet ForeignSlotsIf(absl::FunctionRef<bool(Slot)> chosen, const DataState& data) {
  const Routing& routing = *data.routing;
  if (!routing.in_cluster || data.replica) return {};
  SlotSet slots;
  for (uint32_t number = 0; number < kSlots; ++number) {
    const auto slot = static_cast<Slot>(number);
    if (IsOfAnotherShard(routing, slot) && !routing.importing.contains(slot) && chosen(slot)) {
      slots.set(slot);
    }
  }
  return slots;
}

uint64_t DropAndCount(const SlotSet& slots, DataState* data) {
  const uint64_t dropped = DropKeysOfSlots(slots, data);
  data->stats.changes += dropped;
  return dropped;
}

// Continues the stream that `tail` ends, in the database that it has selected last.
void RestoreBacklog(const std::string& id, int64_t end, std::string_view tail, DatabaseId database,
                    DataState* data) {
  data->stream_database = database;
  data->log.Adopt(id, end - std::ssize(tail));
  data->log.Activate();
  data->log.Append(tail);
}

// Says whether the node has the same role, its shard the same slots, and the same slots have no
// owner. That holds for all but a few nodes after a failover.
bool KeepsRoleAndSlots(const Routing& old, const Routing& now) {
  if (old.primary != now.primary || old.owner.size() != now.owner.size()) return false;
  if (now.owner.size() != kSlots) return old.owner == now.owner;
  const bool same_nodes = old.myself == now.myself && old.my_primary == now.my_primary;
  constexpr size_t kBlock = 256;
  for (size_t first = 0; first < kSlots; first += kBlock) {
    const auto before = std::span(old.owner).subspan(first, kBlock);
    const auto after = std::span(now.owner).subspan(first, kBlock);
    if (same_nodes && std::equal(before.begin(), before.end(), after.begin())) continue;
    for (size_t number = first; number < first + kBlock; ++number) {
      const auto slot = static_cast<Slot>(number);
      if (IsOfMyShard(old, slot) != IsOfMyShard(now, slot) ||
          IsOfAnotherShard(old, slot) != IsOfAnotherShard(now, slot)) {
        return false;
      }
    }
  }
  return true;
}

void NoteDepartedSlots(const Routing& old, DataState* data) {
  const Routing& now = *data->routing;
  if (!old.in_cluster || (old.primary && now.primary)) return;
  for (uint32_t number = 0; number < kSlots; ++number) {
    const auto slot = static_cast<Slot>(number);
    if (IsOfMyShard(now, slot)) {
      data->departed_slots.reset(slot);
      data->foreign_slots.filled.reset(slot);
      data->foreign_slots.imported.reset(slot);
    }
    if (!IsOfAnotherShard(now, slot) || IsOfAnotherShard(old, slot)) continue;
    if (now.importing.contains(slot) || data->keys.hidden(slot)) continue;
    // The keys may still be on their way, in the snapshot of a full sync.
    if (IsOfMyShard(old, slot) || KeysOfSlot(*data, slot) != 0) data->departed_slots.set(slot);
  }
}

}  // namespace

bool IsSaveDue(std::span<const SavePoint> points, uint64_t changes, Duration age) {
  return std::any_of(points.begin(), points.end(), [&](const SavePoint& point) {
    return changes >= static_cast<uint64_t>(point.changes) && age > Seconds(point.seconds);
  });
}

std::vector<std::pair<std::string, std::string>> HistoryFacts(const DataState& data) {
  std::vector<std::pair<std::string, std::string>> facts;
  if (data.log.active()) {
    // Until its first write a primary can go back to another stream, which need not repeat SELECT.
    const bool may_follow = data.replica || !data.log.OtherIds().empty();
    const uint32_t database = may_follow ? data.stream_database.value : data.log.database();
    facts = {{"repl-stream-db", std::to_string(database)},
             {"repl-id", data.log.id()},
             {"repl-offset", std::to_string(data.log.end())}};
    facts.emplace_back(kHistoryField, HistoryText(data.log.HistoryAt(data.log.end())));
  }
  if (!data.keys.shape().by_slot) return facts;
  const ReplicationLog& log = data.log;
  // The position from the start does not hold for data that were copied from a replica since.
  const bool as_loaded = data.unchecked_position && data.data_sets == 0;
  facts.emplace_back(kPositionField,
                     PositionText(as_loaded ? *data.unchecked_position : PositionOf(log)));
  if (log.id_to_follow() != log.id()) facts.emplace_back(kFormerIdField, log.id_to_follow());
  if (!data.log_term.shard.empty()) facts.emplace_back(kShardField, LogTermText(data.log_term));
  if (!log.lineage().empty()) facts.emplace_back(kLineageField, LineageText(log.lineage()));
  // Only the last snapshot of a process can restart an in-sync copy.
  const int64_t from = std::max(data.commit.kept_from, log.begin());
  if (data.commit.leaving && from < log.end())
    facts.emplace_back(kBacklogField, log.Copy(from, SIZE_MAX));
  return facts;
}

void GoOnFromDump(const DumpLoader& dump, std::string history, DataState* data) {
  data->save.loaded_keys = dump.keys();
  data->save.expired_keys = dump.expired_keys();
  if (dump.position().id.size() != history.size()) return;
  std::string_view backlog = dump.backlog();
  if (std::ssize(backlog) > dump.position().offset) backlog = {};
  RestoreBacklog(dump.position().id, dump.position().offset, backlog, dump.stream_database(), data);
  if (dump.former_id().size() == history.size()) data->log.Fork(dump.former_id());
  data->log.Fork(std::move(history));
}

void ContinueOffset(const StoredPosition& position, std::string id, DataState* data) {
  if (!data->keys.shape().by_slot || data->log.active()) return;
  if (position.id.size() != id.size()) return data->log.Adopt(std::move(id), position.offset);
  data->log.Adopt(IdAfterReplay(position.id, id), position.offset);
  data->log.Activate();
  data->log.Fork(std::move(id));
}

void ContinueStream(const StoredPosition& position, std::string_view tail, DatabaseId database,
                    std::string id, DataState* data) {
  if (data->log.active() || position.id.size() != id.size()) {
    return ContinueOffset(position, std::move(id), data);
  }
  if (data->Has(Bug::kRestartWithoutBacklog)) tail = {};
  RestoreBacklog(position.id, position.offset, tail, database, data);
  data->log.Fork(std::move(id));
}

bool HasOnlyForeignKeys(const DataState& data) {
  if (!data.routing->in_cluster || !data.replica || data.keys.size() == 0) return false;
  for (uint32_t number = 0; number < kSlots; ++number) {
    const auto slot = static_cast<Slot>(number);
    if (IsOfMyShard(*data.routing, slot) && KeysOfSlot(data, slot) != 0) return false;
  }
  return true;
}

void TakeOver(std::string history, DataState* data) {
  data->expiring_on_replica.clear();
  data->primary.error.clear();
  data->primary.last_full_sync_ms = -1;
  if (data->complete && data->Has(Bug::kPromotionKeepsId)) return data->log.ForgetDatabase();
  // An inactive log does not count writes, so its offset cannot say where the former ID ends.
  if (data->complete && !data->log.active())
    return data->log.Adopt(std::move(history), data->log.end());
  if (std::exchange(data->complete, true)) return data->log.Fork(std::move(history));
  data->Mark(RarePath::kPromotedWithIncompleteData);
  // These data match no offset of the old stream, so neither siblings nor files can continue it.
  ++data->data_sets;
  data->log_term = {};
  // Nor does the RDB file have them: a full sync may have flushed the keys.
  ++data->stats.changes;
  data->log.Adopt(std::move(history), data->log.end());
}

uint64_t KeysOfSlot(const DataState& data, Slot slot) {
  uint64_t keys = 0;
  for (uint32_t i = 0; i < data.keys.databases(); ++i) keys += data.keys.size_of_slot({i}, slot);
  return keys;
}

void DropSlot(Slot slot, DataState* data) {
  SlotSet slots;
  slots.set(slot);
  DropKeysOfSlots(slots, data);
}

uint64_t DropKeysOfSlots(const SlotSet& slots, DataState* data) {
  // Propagating so many deletions takes a few milliseconds.
  constexpr uint64_t kMaxSingleKeys = 10'000;
  constexpr uint32_t kFlushSlotVersion = 0x90000;
  uint64_t keys = 0;
  slots.ForEach([&](Slot slot) { keys += KeysOfSlot(*data, slot); });
  if (keys == 0) return 0;
  const bool many = keys > kMaxSingleKeys;
  const bool whole_slots = many && std::ranges::all_of(data->followers, [](const auto& replica) {
                             return replica.version >= kFlushSlotVersion;
                           });
  slots.ForEach([&](Slot slot) {
    if (data->replica || !data->log.active() || KeysOfSlot(*data, slot) == 0) return;
    if (whole_slots) {
      // AppendPlain would say that the data are the same before and after it.
      return data->log.Append(WireCommand({"CLUSTER", "FLUSHSLOT", std::to_string(slot), "ASYNC"}));
    }
    for (uint32_t i = 0; i < data->keys.databases(); ++i) {
      data->keys.ScanSlot({i}, slot, 0, SIZE_MAX, [&](const Entry* entry) {
        data->log.Append(i, std::array<std::string_view, 2>{"UNLINK", entry->key()});
      });
    }
  });
  // A replica gets the slots one by one, so it cannot know that there are many keys.
  const bool lazy = many || data->replica;
  data->keys.ClearSlots(slots, lazy ? Keyspace::Freeing::kLazy : Keyspace::Freeing::kNow);
  return keys;
}

void DiscardSlots(const SlotSet& slots, DiscardReason reason, DataState* data, CommandHost* host) {
  if (!slots.empty() && !host->DropSlots(slots, reason)) DropAndCount(slots, data);
}

bool MayMoveSlots(const DataState& data) {
  return !data.unchecked_position || data.Has(Bug::kUncheckedSlotsMove);
}

SlotSet ForeignSlots(const DataState& data) {
  if (data.Has(Bug::kForeignKeysLoaded)) return {};
  return ForeignSlotsIf([](Slot /*slot*/) { return true; }, data);
}

SlotSet TakeDepartedSlots(DataState* data) {
  if (data->Has(Bug::kDepartedKeysStay) || data->replica || data->departed_slots.empty()) return {};
  if (!MayMoveSlots(*data) || data->commit.enabled()) return {};
  const SlotSet departed = std::exchange(data->departed_slots, {});
  // Without slots this node has succeeded nobody, and its keys may still be needed.
  if (!OwnsSlots(*data->routing)) return {};
  return ForeignSlotsIf([&](Slot slot) { return departed.test(slot); }, *data);
}

uint64_t DropForeignSlots(DataState* data) {
  return data->commit.enabled() ? 0 : DropAndCount(ForeignSlots(*data), data);
}

uint64_t DropDepartedSlots(DataState* data) { return DropAndCount(TakeDepartedSlots(data), data); }

SlotSet ClaimableSlots(const DataState& data) {
  const Routing& routing = *data.routing;
  SlotSet slots;
  for (uint32_t number = 0; number < kSlots; ++number) {
    const auto slot = static_cast<Slot>(number);
    if (routing.owner[slot] != Routing::kNobody || IsOpen(routing, slot)) continue;
    if (!data.keys.hidden(slot)) slots.set(slot);
  }
  slots -= data.departed_slots;
  for (const auto& import : data.unclaimed_imports) slots -= import.slots;
  return slots;
}

void DropAll(std::string history, DataState* data) {
  for (uint32_t i = 0; i < data->keys.databases(); ++i) {
    data->keys.Clear({i}, Keyspace::Freeing::kLazy);
  }
  ++data->data_sets;
  data->log_term = {};
  data->log.Adopt(std::move(history), data->log.end());
}

void OrderReplicas(std::initializer_list<std::string_view> words, DataState* data) {
  const int64_t begin = data->log.end();
  data->log.AppendPlain(words);
  data->aof.LeaveOut(data->log.end(), static_cast<size_t>(data->log.end() - begin));
}

void ChangeReplicationId(std::string id, DataState* data) {
  data->log.Adopt(std::move(id), data->log.end());
  // The append-only file states an ID only when the stream advances, and a restart before that
  // would bring the old one back.
  if (data->aof.on && data->routing->in_cluster && !data->replica) OrderReplicas({"PING"}, data);
}

void Reroute(std::shared_ptr<const Routing> routing, DataState* data, CommandHost* host) {
  const std::shared_ptr<const Routing> old = std::exchange(data->routing, std::move(routing));
  const Routing& now = *data->routing;
  ++data->reroutes;
  data->cluster_views.clear();
  data->replica = !now.primary;
  data->primary.ip = now.primary_ip;
  data->primary.port = now.primary_port;
  RerouteUnclaimedImports(data, host);
  if (&now == old.get() || KeepsRoleAndSlots(*old, now)) return;
  NoteDepartedSlots(*old, data);
  for (size_t slot = 0; slot < data->slot_stats.size(); ++slot) {
    if (!IsOfMyShard(now, static_cast<Slot>(slot))) data->slot_stats[slot] = {};
  }
  std::vector<std::string> gone;
  for (const auto& [channel, clients] : data->subscriptions.names(SubscriptionKind::kShard)) {
    if (!IsOfMyShard(now, KeySlot(channel))) gone.push_back(channel);
  }
  for (const std::string& channel : gone) data->subscriptions.EndShardChannel(host, channel);
}

}  // namespace gossamer
