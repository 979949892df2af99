#include "sim/judge/run_log.h"

#include <algorithm>

#include "core/base/hash.h"

namespace gossamer::sim::judge {

bool Fault::Affects(uint32_t a, uint32_t b) const {
  if (!of_links() || a == b) return sides[a] != 0 || sides[b] != 0;
  return sides[a] != 0 && sides[b] != 0 && sides[a] != sides[b];
}

Instant Fault::EffectEnd() const {
  constexpr Duration kMaxBackoff = Seconds(120);  // TCP_RTO_MAX of Linux
  if (until == kNever || !of_links()) return until;
  return until + std::min(until - from + Millis(200), kMaxBackoff);
}

bool Fault::Silences(uint32_t replica, uint32_t primary, Instant begin, Instant end) const {
  if (from >= begin || end >= until) return false;
  if (kind == Kind::kStopped) return Affects(replica, replica);
  const auto connection = reconnected.find({replica, primary});
  return kind >= Kind::kPartition && Affects(replica, primary) &&
         (connection == reconnected.end() || end < connection->second);
}

bool LogEntry::IsOneOf(Kinds kinds) const { return std::ranges::count(kinds, kind) > 0; }

size_t RunLog::AddFault(Fault fault) {
  faults_.push_back(std::move(fault));
  return faults_.size() - 1;
}

void RunLog::EndFault(size_t index, Instant at) {
  faults_[index].until = std::min(faults_[index].until, at);
}

void RunLog::AddConnection(Instant at, uint32_t from, uint32_t to) {
  for (Fault& fault : faults_) {
    if (fault.kind == Fault::Kind::kBlackhole) fault.reconnected.try_emplace({from, to}, at);
  }
}

void RunLog::Add(LogEntry::Kind kind, Instant at, uint32_t node, uint32_t other) {
  using enum LogEntry::Kind;
  LogEntry entry{kind, at, node, other};
  NodeStatus& status = nodes_[node];
  if (entry.IsOneOf({kKill, kShutdown, kExit, kStart, kPromotion, kPromotionAfterFail, kFollow})) {
    status.running = !entry.IsOneOf({kKill, kShutdown, kExit});
    status.link_up = status.synchronous = false;
    status.changed_at = at;
    if (!status.running) evictions_.OnStop(at, node);
  }
  if (kind == kStart) {
    status.is_gossamer = other != 0;
    status.files_current = status.is_primary;
  } else if (kind == kPromotion || kind == kPromotionAfterFail) {
    status.is_primary = true;
  } else if (kind == kFollow) {
    status.is_primary = status.files_current = false;
    status.primary = other;
    if (other != kNoNode) joined_shards_[{node, at}] = status.shard = nodes_[other].shard;
  }
  if (kind == kRemoval) status.removed = true;
  entry.status = status;
  entries_.push_back(entry);
  changes_.push_back(entry);
}

void RunLog::AddSample(Instant at, const Sample& sample) {
  NodeStatus& status = nodes_[sample.node];
  const int64_t evicted_keys = evictions_.OnSample(at, sample.node, sample.eviction);
  // A server may announce a role before its data plane has taken it.
  if (sample.is_primary != status.is_primary) return;
  status.link_up = sample.link_up;
  status.synchronous = sample.synchronous;
  status.files_current = sample.is_primary ? status.files_current || !sample.rewrites_aof
                                           : sample.link_up && !sample.rewrites_aof;
  entries_.push_back({.at = at,
                      .node = sample.node,
                      .stream = HashText(sample.replication_id),
                      .offset = sample.offset,
                      .status = status,
                      .keys = sample.eviction.keys,
                      .evicted_keys = evicted_keys});
}

void RunLog::AddTransfers(Instant at, uint32_t from, uint32_t to, const SlotSet& slots) {
  for (const SlotRange range : slots.Ranges()) {
    entries_.push_back({LogEntry::Kind::kTransfer, at, to, from, range, 0, 0, nodes_[to]});
  }
}

void RunLog::AddMigration(const Migration& migration) {
  migrations_.push_back(migration);
  if (migration.atomic) return;
  AddTransfers(migration.began, migration.from, migration.to, migration.slots);
}

void RunLog::AddClaim(Instant at, uint32_t node, const SlotSet& slots) {
  for (Migration& migration : migrations_) {
    if (nodes_[migration.to].shard != nodes_[node].shard) continue;
    SlotSet claimed = migration.pending;
    claimed &= slots;
    if (claimed.empty()) continue;
    migration.pending -= claimed;
    migration.claimed_at = at;
    AddTransfers(at, migration.from, node, claimed);
  }
}

bool RunLog::Disturbed(uint32_t a, uint32_t b, Instant from, Instant to, Fault::Kinds kinds) const {
  return std::ranges::any_of(faults_, [&](const Fault& fault) {
    return fault.from <= to && from <= fault.EffectEnd() && fault.Affects(a, b) &&
           (kinds.size() == 0 || std::ranges::count(kinds, fault.kind) > 0);
  });
}

bool RunLog::LostMember(uint32_t shard, Instant by) const {
  return std::ranges::any_of(changes_, [&](const LogEntry& entry) {
    return entry.kind == LogEntry::Kind::kStateDeleted && entry.status.shard == shard &&
           !entry.status.removed && entry.at <= by;
  });
}

uint32_t RunLog::LoadedVersion(size_t entry, uint32_t key) const {
  const auto found = loaded_.find(entry);
  return found != loaded_.end() && key < found->second.size() ? found->second[key] : 0;
}

bool RunLog::Mentions(uint32_t key) const {
  return (!loaded_.empty() && key < loaded_.begin()->second.size()) ||
         std::ranges::any_of(changes_, [key](const LogEntry& entry) {
           return entry.kind == LogEntry::Kind::kKeysDeleted && entry.other == key;
         });
}

std::vector<uint32_t> RunLog::ShardsOf(Slot slot, uint32_t node, Instant at) const {
  std::vector<uint32_t> shards = {ShardAt(node, at)};
  for (const Migration& migration : migrations_) {
    if (migration.slots.test(slot)) shards.push_back(ShardAt(migration.to, migration.began));
  }
  return shards;
}

uint32_t RunLog::ShardAt(uint32_t node, Instant at) const {
  auto joined = joined_shards_.upper_bound({node, at});
  if (joined == joined_shards_.begin()) return first_[node].shard;
  --joined;
  return joined->first.first == node ? joined->second : first_[node].shard;
}

size_t RunLog::Count(LogEntry::Kinds kinds, uint32_t node, Instant from, Instant to) const {
  const uint32_t shard = node == kNoNode ? 0 : ShardAt(node, from);
  return static_cast<size_t>(std::ranges::count_if(changes_, [&](const LogEntry& entry) {
    return from <= entry.at && entry.at <= to && entry.IsOneOf(kinds) &&
           (node == kNoNode || entry.node == node || entry.status.shard == shard);
  }));
}

}  // namespace gossamer::sim::judge
