#include "core/commands/dispatch/eviction.h"

#include <algorithm>
#include <array>
#include <functional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/state/access_clock.h"

namespace gossamer {
namespace {

using Order = EvictionPolicy::Order;

using Candidate = EvictionState::Candidate;

struct Victim {
  DatabaseId database;
  Entry* entry = nullptr;
};

uint64_t UsedBytes(const DataState& data) {
  const uint64_t bytes = data.keys.memory_bytes() + kEmptyServerBytes;
  return data.Has(Bug::kSnapshotCausesEviction) ? bytes + data.keys.snapshot_bytes() : bytes;
}

// The key with the least worth goes first. Time does not raise it; only use does.
int64_t WorthOf(const DataState& data, const Entry& entry) {
  switch (data.options.eviction.order) {
    case Order::kLeastRecent:
      return data.now.mono.us / 1'000'000 - IdleSeconds(data, entry);
    case Order::kLeastFrequent:
      return Frequency(data, entry);
    case Order::kSoonestExpiry:
      return entry.expiry().unix_ms;
    case Order::kRandom:
    case Order::kNone:
      break;
  }
  return 0;
}

Entry* SampleKey(DataState* data, DatabaseId database) {
  return data->options.eviction.only_expiring ? data->keys.RandomExpiring(database, &data->rng)
                                              : data->keys.Random(database, &data->rng);
}

// The databases take turns.
Victim RandomVictim(DataState* data) {
  DatabaseId& database = data->eviction.last_database;
  for (uint32_t i = 0; i < data->keys.databases(); ++i) {
    database.value = (database.value + 1) % data->keys.databases();
    if (Entry* entry = SampleKey(data, database)) return {database, entry};
  }
  return {};
}

// Adds the good ones among a few keys of each database to the pool. Returns false if there is no
// key that may be evicted.
bool FillPool(DataState* data) {
  constexpr size_t kPoolSize = 16;
  std::vector<Candidate>& pool = data->eviction.pool;
  bool found = false;
  for (uint32_t i = 0; i < data->keys.databases(); ++i) {
    for (int64_t left = data->options.eviction_samples; left > 0; --left) {
      const Entry* const entry = SampleKey(data, {i});
      if (entry == nullptr) break;
      found = true;
      const int64_t worth = WorthOf(*data, *entry);
      if (pool.size() == kPoolSize) {
        if (worth >= pool.front().worth) continue;
        pool.erase(pool.begin());
      }
      const auto place = std::ranges::lower_bound(pool, worth, std::greater(), &Candidate::worth);
      pool.insert(place, {worth, {i}, std::string(entry->key())});
    }
  }
  return found;
}

Victim FindVictim(DataState* data) {
  const EvictionPolicy& policy = data->options.eviction;
  if (policy.order == Order::kRandom) return RandomVictim(data);
  std::vector<Candidate>& pool = data->eviction.pool;
  if (std::exchange(data->eviction.policy, policy) != policy) pool.clear();
  while (FillPool(data)) {
    while (!pool.empty()) {
      const Candidate best = std::move(pool.back());
      pool.pop_back();
      // The key may have been used, changed or deleted since it was sampled.
      const Key key = data->keys.KeyOf(best.key);
      Entry* const entry = data->keys.Find(best.database, key);
      const bool eligible = entry != nullptr && !data->keys.hidden(key.slot) &&
                            (entry->expires() || !policy.only_expiring);
      if (eligible && WorthOf(*data, *entry) <= best.worth) return {best.database, entry};
    }
  }
  return {};
}

void Evict(DataState* data, const Victim& victim) {
  const std::string name(victim.entry->key());
  const std::array<std::string_view, 2> words = {"UNLINK", name};
  // The log of a replica is a copy of its primary's.
  if (!data->replica && !data->Has(Bug::kEvictionNotReplicated)) {
    data->log.AppendAutomatic(victim.database.value, words);
  }
  data->unreplicated |= data->replica;
  data->keys.Erase(victim.database, data->keys.KeyOf(name), victim.entry);
  NoteKeyEvent(data, KeyEventKind::kEvicted, "evicted", victim.database, name);
  if (data->snapshot_under_way) data->Mark(RarePath::kEvictionDuringSnapshot);
  ++data->stats.evicted;
}

// Returns how many keys go at once. A key takes a few microseconds, and the time grows with the
// tenacity as Valkey's limit does: linearly up to 10, then by 15 % a step.
uint64_t StepsAtOnce(int64_t tenacity) {
  if (tenacity >= 100) return UINT64_MAX;
  auto steps = static_cast<uint64_t>(16 * std::clamp<int64_t>(tenacity, 1, 10));
  for (int64_t i = 10; i < tenacity; ++i) steps += steps * 15 / 100;
  return steps;
}

// Says whether this node leaves its keys alone at the moment, however much memory they take.
bool IsLimitSuspended(const DataState& data) {
  return data.loading || data.scripting.running != nullptr ||
         (data.replica && (data.options.replica_ignores_max_memory || data.commit.enabled()));
}

// Frees memory of keys that are gone, or else evicts one. Returns false if neither is possible.
bool FreeOrEvict(DataState* data) {
  constexpr size_t kFreeStep = 32;
  if (data->keys.unfreed() != 0) {
    data->keys.FreeSome(kFreeStep);
    return true;
  }
  if (data->options.import_mode || data->options.eviction.order == Order::kNone) return false;
  const Victim victim = FindVictim(data);
  if (victim.entry != nullptr) Evict(data, victim);
  return victim.entry != nullptr;
}

size_t ExpireOnReplica(DataState* data, ExpiryWalk* walk, size_t most) {
  auto& names = data->expiring_on_replica;
  auto at = names.lower_bound(std::exchange(walk->on_replica, {}));
  size_t removed = 0;
  for (; at != names.end() && most > 0; --most) {
    const DatabaseId database{at->first};
    const Key key = data->keys.KeyOf(at->second);
    Entry* const entry = data->keys.Find(database, key);
    const bool expires = entry != nullptr && entry->expires();
    const bool over = expires && IsExpired(*data, *entry);
    if (over) RemoveExpired(data, database, key, entry);
    removed += over ? 1 : 0;
    at = expires && !over ? std::next(at) : names.erase(at);
  }
  if (at != names.end()) walk->on_replica = *at;
  return removed;
}

// Removes up to `most` fields whose time is over from a hash or set, and returns how many.
size_t ExpireFieldsOf(DataState* data, DatabaseId database, const std::string& name, size_t most) {
  const Key key = data->keys.KeyOf(name);
  Entry* const entry = data->keys.Find(database, key);
  if (IsExpired(*data, *entry)) {
    RemoveExpired(data, database, key, entry);
    return 1;
  }
  const bool is_set = entry->type() == ValueType::kSet;
  data->keys.Touch(database, entry);
  auto& fields = static_cast<FieldTable&>(*CollectionOf(*entry));
  const size_t removed = std::min(most, fields.CountOverAt({data->now.wall.ms()}));
  std::vector<std::string> words = {is_set ? "SREM" : "HDEL", name};
  for (size_t i = 0; i < removed; ++i)
    fields.Erase(words.emplace_back(fields.soonest().name.view()));
  data->log.AppendAutomatic(database.value,
                            std::vector<std::string_view>(words.begin(), words.end()));
  data->stats.expired_fields += removed;
  NoteKeyEvent(data, KeyEventKind::kExpired, is_set ? "sexpired" : "hexpired", database, name);
  if (fields.size() != 0) {
    data->keys.Reschedule(database, *entry);
  } else {
    data->keys.Erase(database, key, entry);
    NoteKeyEvent(data, KeyEventKind::kGeneric, "del", database, name);
  }
  return removed;
}

bool HasExpiredFields(DataState* data, DatabaseId database, const Key& key) {
  const Expiry now{data->now.wall.ms()};
  const Keyspace::FieldSchedule& schedule = data->keys.field_schedule(database);
  if (schedule.empty() || !schedule.begin()->first.IsOverAt(now)) return false;
  const Entry* const entry = data->keys.Find(database, key);
  return entry != nullptr && MayHaveExpiringFields(entry->type()) &&
         static_cast<const FieldTable&>(*CollectionOf(*entry)).CountOverAt(now) != 0;
}

// Has expire() delete data of one slot, so that reads of the other slots do not wait for the
// commit.
void ExpireInSlot(DataState* data, Slot slot, absl::FunctionRef<void()> expire) {
  CommitGate& gate = data->commit;
  if (!gate.serving()) return expire();
  gate.BeginRequest(data->log);
  expire();
  gate.NoteExpiration(slot, data->log);
}

// ExpireFieldsOf for all hashes. The databases take turns in being the first.
size_t ExpireFields(DataState* data, ExpiryWalk* walk, size_t most) {
  size_t removed = 0;
  for (uint32_t i = 0; i < data->keys.databases() && removed < most; ++i) {
    DatabaseId& database = walk->of_fields;
    database.value = (database.value + 1) % data->keys.databases();
    const Keyspace::FieldSchedule& schedule = data->keys.field_schedule(database);
    auto at = schedule.begin();
    while (removed < most && at != schedule.end() && at->first.IsOverAt({data->now.wall.ms()})) {
      // The name must outlive its place in the schedule.
      const std::string name = (at++)->second;
      const Slot slot = data->keys.KeyOf(name).slot;
      if (data->keys.hidden(slot)) continue;
      ExpireInSlot(data, slot,
                   [&] { removed += ExpireFieldsOf(data, database, name, most - removed); });
    }
  }
  return removed;
}

}  // namespace

bool HidesExpired(DataState* data, DatabaseId database, const Key& key) {
  const Entry* const entry = data->keys.Find(database, key);
  return entry != nullptr && (IsExpired(*data, *entry) || HasExpiredFields(data, database, key));
}

void RemoveExpiredFields(DataState* data, DatabaseId database, const Key& key) {
  // Replicas limit the size of a command.
  constexpr size_t kMaxAtOnce = 1024;
  while (HasExpiredFields(data, database, key)) {
    ExpireFieldsOf(data, database, std::string(key.text), kMaxAtOnce);
  }
}

bool FitsMaxMemory(const DataState& data) {
  return data.options.max_memory == 0 || UsedBytes(data) <= data.options.max_memory;
}

MemoryState EvictSome(DataState* data, bool before_write) {
  EvictionState& state = data->eviction;
  const uint64_t limit = data->options.max_memory;
  const bool new_limit = std::exchange(state.limit_bytes, limit) != limit;
  // While writes are paused or cannot commit, the log must stay what it is, and nothing grows.
  const bool paused = (data->writes_paused() || !data->commit.refusal.empty()) &&
                      data->options.eviction.order != Order::kNone;
  const bool suspended = paused || IsLimitSuspended(*data);
  if (new_limit || suspended) state.level_bytes = UsedBytes(*data);
  state.level_bytes = std::min(state.level_bytes, UsedBytes(*data));
  if (suspended || FitsMaxMemory(*data)) return MemoryState::kFits;
  const uint64_t allowed = std::max(state.level_bytes, limit) + limit / 32;
  const uint64_t steps = StepsAtOnce(data->options.eviction_tenacity);
  for (uint64_t step = 0; step < steps || (before_write && UsedBytes(*data) > allowed); ++step) {
    if (!FreeOrEvict(data)) {
      state.level_bytes = UsedBytes(*data);
      return MemoryState::kFull;
    }
    if (FitsMaxMemory(*data)) return MemoryState::kFits;
  }
  return MemoryState::kEvicting;
}

size_t ExpireSome(DataState* data, ExpiryWalk* walk, size_t most) {
  if (data->replica) return ExpireOnReplica(data, walk, most);
  size_t removed = ExpireFields(data, walk, most);
  size_t visited = 0;
  // Every slot is passed once at most, so that a keyspace without expiries ends the call.
  const uint32_t slots = data->keys.slots() * data->keys.databases();
  for (uint32_t passed = 0; passed <= slots && visited < most;) {
    // A database without expiries is passed at once: in a cluster each has 16384 slots.
    if (data->keys.expiring(walk->database) == 0) {
      passed += data->keys.slots() - 1 - walk->slot;
      walk->slot = static_cast<Slot>(data->keys.slots() - 1);
    } else if (const uint32_t next = data->keys.NextExpiringSlot(walk->database, walk->slot);
               next > walk->slot) {
      // So is a run of slots without expiries, but for the last one, which the loop passes.
      const uint32_t skipped = std::min(next - 1 - walk->slot, slots - passed);
      passed += skipped;
      walk->slot = static_cast<Slot>(walk->slot + skipped);
    }
    std::vector<std::string> due;
    if (data->keys.expiring_in_slot(walk->database, walk->slot) != 0 &&
        !data->keys.hidden(walk->slot)) {
      const auto check = [&](const Entry* entry) {
        ++visited;
        if (IsExpired(*data, *entry)) due.emplace_back(entry->key());
      };
      walk->position = data->keys.ScanExpiring(walk->database, walk->slot, walk->position,
                                               most - visited, check);
    } else {
      walk->position = 0;
    }
    for (const std::string& name : due) {
      const Key key = data->keys.KeyOf(name);
      ExpireInSlot(data, key.slot, [&] {
        RemoveExpired(data, walk->database, key, data->keys.Find(walk->database, key));
      });
    }
    removed += due.size();
    if (walk->position != 0) continue;
    ++passed;
    if (++walk->slot != data->keys.slots()) continue;
    walk->slot = 0;
    if (++walk->database.value == data->keys.databases()) walk->database.value = 0;
  }
  // Save points count these, so that expired data also leave the RDB file.
  data->stats.changes += removed;
  return removed;
}

}  // namespace gossamer
