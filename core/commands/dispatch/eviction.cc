#include "core/commands/dispatch/eviction.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "core/commands/dispatch/call.h"
#include "core/commands/state/access_clock.h"

namespace gossamer {
namespace {

using Order = EvictionPolicy::Order;

// So many keys go before one command at most: the next commands go on with the rest.
constexpr int kMaxAtOnce = 100;
constexpr size_t kFreeStep = 1000;
// An expiry is rare where few keys have one, so that samples may meet none.
constexpr int kTries = 64;

struct Victim {
  DatabaseId database;
  Entry* entry = nullptr;
  int64_t worth = 0;  // the least goes
};

int64_t WorthOf(const DataState& data, const Entry& entry) {
  switch (data.options.eviction.order) {
    case Order::kLeastRecent:
      return -IdleSeconds(data, entry);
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

// Returns the next key with an expiry behind a place that is drawn, or null if none is shown.
Entry* NextExpiring(DataState* data, DatabaseId database) {
  const Keyspace& keys = data->keys;
  auto slot = static_cast<Slot>(data->rng.Below(keys.slots()));
  for (uint32_t passed = 0; keys.expiring_in_slot(database, slot) == 0 || keys.hidden(slot);) {
    if (++passed == keys.slots()) return nullptr;
    slot = static_cast<Slot>((slot + 1U) % keys.slots());
  }
  Entry* found = nullptr;
  for (uint64_t position = data->rng.Below(UINT64_MAX); found == nullptr;) {
    position = keys.ScanSlot(database, slot, position, kTries, [&found](Entry* entry) {
      if (entry->expires()) found = entry;
    });
  }
  return found;
}

// Returns the worst of a few samples from every database.
Victim FindVictim(DataState* data) {
  const EvictionPolicy& policy = data->options.eviction;
  Victim victim;
  for (uint32_t i = 0; i < data->keys.databases(); ++i) {
    const DatabaseId database{i};
    const uint64_t candidates =
        policy.only_expiring ? data->keys.expiring(database) : data->keys.size(database);
    if (candidates == 0) continue;
    int64_t left = policy.order == Order::kRandom ? 1 : data->options.eviction_samples;
    for (int tries = 0; tries < kTries && left > 0; ++tries) {
      Entry* entry = data->keys.Sample(database, &data->rng);
      if (entry == nullptr) break;
      if (policy.only_expiring && !entry->expires()) continue;
      --left;
      const int64_t worth = WorthOf(*data, *entry);
      if (victim.entry == nullptr || worth < victim.worth) victim = {database, entry, worth};
    }
    if (victim.entry != nullptr) continue;
    Entry* const rare = NextExpiring(data, database);
    if (rare != nullptr) victim = {database, rare, WorthOf(*data, *rare)};
  }
  return victim;
}

void Evict(DataState* data, const Victim& victim) {
  const std::string name(victim.entry->key());
  const std::array<std::string_view, 2> words = {"UNLINK", name};
  if (!data->Has(Bug::kEvictionNotReplicated)) data->log.Append(victim.database.value, words);
  data->keys.Erase(victim.database, data->keys.KeyOf(name), victim.entry);
  NoteKeyEvent(data, KeyEventKind::kEvicted, "evicted", victim.database, name);
  ++data->stats.evicted;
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

// Removes up to `most` fields whose time is over from a hash, and returns how many.
size_t ExpireFieldsOf(DataState* data, DatabaseId database, const std::string& name, size_t most) {
  const Key key = data->keys.KeyOf(name);
  Entry* const entry = data->keys.Find(database, key);
  if (IsExpired(*data, *entry)) {
    RemoveExpired(data, database, key, entry);
    return 1;
  }
  data->keys.Touch(database, entry);
  auto& fields = static_cast<FieldTable&>(*CollectionOf(*entry));
  const size_t removed = std::min(most, fields.CountOverAt({data->now.wall.ms()}));
  std::vector<std::string> words = {"HDEL", name};
  for (size_t i = 0; i < removed; ++i)
    fields.Erase(words.emplace_back(fields.soonest().name.view()));
  data->log.Append(database.value, std::vector<std::string_view>(words.begin(), words.end()));
  data->stats.expired_fields += removed;
  NoteKeyEvent(data, KeyEventKind::kExpired, "hexpired", database, name);
  if (fields.size() != 0) {
    data->keys.Reschedule(database, *entry);
  } else {
    data->keys.Erase(database, key, entry);
    NoteKeyEvent(data, KeyEventKind::kGeneric, "del", database, name);
  }
  return removed;
}

// The same for all hashes. The databases take turns in being the first.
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
      if (data->keys.hidden(data->keys.KeyOf(name).slot)) continue;
      removed += ExpireFieldsOf(data, database, name, most - removed);
    }
  }
  return removed;
}

}  // namespace

bool MakeRoom(DataState* data) {
  const auto fits = [data] {
    return data->keys.memory_bytes() + kEmptyServerBytes <= data->options.max_memory;
  };
  if (fits()) return true;
  // What is deleted already is on its way.
  for (int i = 0; i < kMaxAtOnce && !fits(); ++i) {
    if (!data->keys.FreeSome(kFreeStep)) break;
  }
  if (fits() || data->keys.unfreed() != 0) return true;
  const bool may_evict = !data->replica && !data->options.import_mode;
  if (!may_evict || data->options.eviction.order == Order::kNone) return false;
  // While writes are paused the log must stay what it is, and nothing grows.
  if (data->writes_paused()) return true;
  for (int i = 0; i < kMaxAtOnce; ++i) {
    const Victim victim = FindVictim(data);
    if (victim.entry == nullptr) return false;
    Evict(data, victim);
    if (fits()) return true;
  }
  return true;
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
    }
    std::vector<std::string> due;
    if (data->keys.expiring_in_slot(walk->database, walk->slot) != 0 &&
        !data->keys.hidden(walk->slot)) {
      walk->position = data->keys.ScanSlot(walk->database, walk->slot, walk->position,
                                           most - visited, [&](const Entry* entry) {
                                             ++visited;
                                             if (IsExpired(*data, *entry))
                                               due.emplace_back(entry->key());
                                           });
    } else {
      walk->position = 0;
    }
    for (const std::string& name : due) {
      const Key key = data->keys.KeyOf(name);
      RemoveExpired(data, walk->database, key, data->keys.Find(walk->database, key));
    }
    removed += due.size();
    if (walk->position != 0) continue;
    ++passed;
    if (++walk->slot != data->keys.slots()) continue;
    walk->slot = 0;
    if (++walk->database.value == data->keys.databases()) walk->database.value = 0;
  }
  return removed;
}

}  // namespace gossamer
