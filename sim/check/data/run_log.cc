#include "sim/check/data/run_log.h"

#include <algorithm>
#include <iterator>

#include "core/base/check.h"
#include "core/base/hash.h"

namespace gossamer::sim::judge {

namespace {

// In the order of LogEntry::Kind.
constexpr const char* kEntryTexts[] = {"reported its state",
                                       "imported slots",
                                       "was killed",
                                       "shut down",
                                       "exited by itself",
                                       "lost power",
                                       "lost its data files",
                                       "lost its ID or its membership",
                                       "got a new address",
                                       "got the address of another node",
                                       "started",
                                       "was promoted",
                                       "was promoted after a failure",
                                       "became a replica",
                                       "accepted CLUSTER FAILOVER",
                                       "accepted a forced failover",
                                       "was told to shut down",
                                       "ran SAVE",
                                       "ran a command that deletes keys",
                                       "had damaged files",
                                       "was moved to another shard",
                                       "was removed",
                                       "had no seats left"};
static_assert(std::size(kEntryTexts) == kCount<LogEntry::Kind>);

}  // namespace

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

ExemptionCause LogEntry::AsCause(Instant until) const {
  return {node, at, std::max(at, until),
          damage ? damage->text : kEntryTexts[static_cast<size_t>(kind)]};
}

RunLog::RunLog(std::vector<NodeStatus> first, const std::vector<Directives>& files)
    : first_(first), nodes_(std::move(first)), settings_(files), mode_changes_(nodes_.size()) {
  GOSSAMER_CHECK(files.size() == nodes_.size());
}

size_t RunLog::AddFault(Fault fault) {
  GOSSAMER_CHECK(fault.sides.size() == nodes_.size() && !fault.event.empty());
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
    status.is_gossamer = (other & kStartsGossamer) != 0;
    status.has_agent = (other & kStartedByAgent) != 0;
    status.files_current = status.is_primary;
    settings_.Start(at, node);
    limits_.OnStart(at, node);
  } else if (kind == kPromotion || kind == kPromotionAfterFail) {
    status.is_primary = true;
  } else if (kind == kFollow) {
    status.is_primary = status.files_current = false;
    status.primary = other;
    if (other != kNoNode) joined_shards_[{node, at}] = status.shard = nodes_[other].shard;
  }
  if (kind == kRemoval) status.removed = true;
  entry.status = status;
  Append(entry);
}

void RunLog::AddDamage(Instant at, uint32_t node, const DamagedFiles& files) {
  GOSSAMER_CHECK(!nodes_[node].running);
  Append({.kind = LogEntry::Kind::kFilesDamaged,
          .at = at,
          .node = node,
          .status = nodes_[node],
          .damage = std::make_shared<const DamagedFiles>(files)});
}

void RunLog::Append(const LogEntry& entry) {
  GOSSAMER_CHECK(entries_.empty() || entries_.back().at <= entry.at);
  entries_.push_back(entry);
  if (entry.kind != LogEntry::Kind::kSample) changes_.push_back(entry);
  std::vector<Instant>& flips = mode_changes_[entry.node];
  if (entry.status.synchronous != (flips.size() % 2 == 1)) flips.push_back(entry.at);
}

void RunLog::AddSample(Instant at, const Sample& sample) {
  NodeStatus& status = nodes_[sample.node];
  const int64_t evicted_keys = evictions_.OnSample(at, sample.node, sample.eviction);
  const NodeSettings& settings = settings_.At(sample.node, at);
  limits_.OnSample(at, sample, settings, [&] {
    ReachedLimits::Replicas replicas;
    for (const NodeStatus& other : nodes_) {
      if (!other.running || other.is_primary || other.shard != status.shard) continue;
      ++replicas.running;
      replicas.without_link += other.link_up ? 0 : 1;
    }
    return replicas;
  });
  // A server may announce a role before its data plane has taken it.
  if (sample.is_primary != status.is_primary) return;
  status.link_up = sample.link_up;
  status.synchronous = sample.synchronous;
  status.files_current = sample.is_primary ? status.files_current || !sample.rewrites_aof
                                           : sample.link_up && !sample.rewrites_aof;
  Append({.at = at,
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
  const uint32_t shard = nodes_[node].shard;
  slots_[shard] |= slots;
  // A migration can be requested while its target still owns the slots.
  SlotSet gained = slots;
  gained -= std::exchange(last_claims_[shard], slots);
  for (Migration& migration : migrations_) {
    if (nodes_[migration.to].shard != shard) continue;
    SlotSet claimed = migration.pending;
    claimed &= gained;
    if (claimed.empty()) continue;
    migration.pending -= claimed;
    migration.claimed_at = at;
    AddTransfers(at, migration.from, node, claimed);
  }
}

const Fault* RunLog::FindFault(uint32_t a, uint32_t b, Instant from, Instant to,
                               Fault::Kinds kinds) const {
  const auto found = std::ranges::find_if(faults_, [&](const Fault& fault) {
    return fault.from <= to && from <= fault.EffectEnd() && fault.Affects(a, b) &&
           (kinds.size() == 0 || std::ranges::count(kinds, fault.kind) > 0);
  });
  return found == faults_.end() ? nullptr : &*found;
}

const LogEntry* RunLog::FindAlteredData(uint32_t node, Instant at) const {
  const auto found = std::ranges::find_if(changes_, [&](const LogEntry& one) {
    return one.at <= at && one.damage && one.damage->data && one.damage->is_altered() &&
           one.status.shard == ShardAt(node, at) && !settings_.At(one.node, {}).sync_replication;
  });
  return found == changes_.end() ? nullptr : &*found;
}

const LogEntry* RunLog::LostMember(uint32_t shard) const {
  const auto found = std::ranges::find_if(changes_, [shard](const LogEntry& entry) {
    return entry.kind == LogEntry::Kind::kStateDeleted && entry.status.shard == shard &&
           !entry.status.removed;
  });
  return found == changes_.end() ? nullptr : &*found;
}

bool RunLog::WasSynchronous(uint32_t node, Instant at) const {
  const std::vector<Instant>& flips = mode_changes_[node];
  return (std::ranges::lower_bound(flips, at) - flips.begin()) % 2 == 1;
}

SlotSet RunLog::SlotsOf(uint32_t shard) const {
  const auto found = slots_.find(shard);
  return found == slots_.end() ? SlotSet() : found->second;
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

void RunLog::BeginOperatorWrite(Instant at, uint32_t node, std::string command) {
  operator_writes_.push_back({node, at, kNever, std::move(command)});
}

void RunLog::EndOperatorWrite(Instant at, uint32_t node) {
  const auto open = std::ranges::find_if(operator_writes_, [node](const ExemptionCause& one) {
    return one.node == node && one.until == kNever;
  });
  if (open != operator_writes_.end()) open->until = at;
}

const ExemptionCause* RunLog::FindOperatorWrite(uint32_t node, Instant from, Instant to) const {
  const auto found = std::ranges::find_if(operator_writes_, [&](const ExemptionCause& one) {
    return one.node == node && one.from <= to && from <= one.until;
  });
  return found == operator_writes_.end() ? nullptr : &*found;
}

// MIGRATE blocks its node until its timeout if the target stops answering.
bool RunLog::MayBlockInMigrate(uint32_t node, Instant from, Instant to) const {
  constexpr Duration kMigrateTimeout = Seconds(60);
  return std::ranges::any_of(migrations_, [&](const Migration& one) {
    return !one.atomic && !one.pending.empty() && (node == kNoNode || node == one.from) &&
           one.began <= to && from <= one.began + kMigrateTimeout;
  });
}

auto RunLog::ChangeFilter(LogEntry::Kinds kinds, uint32_t node, Instant from, Instant to) const {
  const uint32_t shard = node == kNoNode ? 0 : ShardAt(node, from);
  return [=](const LogEntry& entry) {
    return from <= entry.at && entry.at <= to && entry.IsOneOf(kinds) &&
           (node == kNoNode || entry.node == node || entry.status.shard == shard);
  };
}

const LogEntry* RunLog::FindChange(LogEntry::Kinds kinds, uint32_t node, Instant from,
                                   Instant to) const {
  const auto found =
      std::find_if(changes_.rbegin(), changes_.rend(), ChangeFilter(kinds, node, from, to));
  return found == changes_.rend() ? nullptr : &*found;
}

size_t RunLog::Count(LogEntry::Kinds kinds, uint32_t node, Instant from, Instant to) const {
  return static_cast<size_t>(std::ranges::count_if(changes_, ChangeFilter(kinds, node, from, to)));
}

}  // namespace gossamer::sim::judge
