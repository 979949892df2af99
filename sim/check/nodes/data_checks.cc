#include "sim/check/nodes/data_checks.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/eviction.h"
#include "core/node/sync/sync_host.h"

namespace gossamer::sim {
namespace {

// A broken invariant usually lasts, so most turns can go unchecked.
constexpr uint32_t kTurnsPerInvariantCheck = 16;
// An eviction pays for measuring so many keys.
constexpr uint64_t kKeysPerEviction = 256;
constexpr Duration kSlotCheckPeriod = Millis(500);
// The orders of the cluster member that delete foreign keys take much less.
constexpr Duration kForeignKeysGrace = Seconds(2);

// Measures a key by itself, since the totals of the keyspace are what is being checked.
uint64_t MeasureKey(const Entry& entry) {
  constexpr uint64_t kIndexBytes = 20;
  const uint64_t bytes = Slab::RoomFor(entry.bytes()) + kIndexBytes;
  return entry.type() == ValueType::kString ? bytes : bytes + CollectionOf(entry)->memory_bytes();
}

uint64_t MeasureKeys(const Keyspace& keys) {
  constexpr uint64_t kFieldScheduleBytes = 256;
  uint64_t bytes = 0;
  for (uint32_t i = 0; i < keys.databases(); ++i) {
    keys.Scan({i}, {}, SIZE_MAX, [&bytes](const Entry* entry) { bytes += MeasureKey(*entry); });
    bytes += keys.field_schedule({i}).size() * kFieldScheduleBytes;
  }
  return bytes;
}

void ForEachUsedSlot(const Keyspace& keys, absl::FunctionRef<void(Slot)> visit) {
  for (uint32_t i = 0; i < keys.databases(); ++i) {
    for (uint32_t slot = keys.NextUsedSlot({i}, 0); slot != keys.slots();
         slot = keys.NextUsedSlot({i}, slot + 1)) {
      visit(static_cast<Slot>(slot));
    }
  }
}

bool ServesAsPrimary(const DataState& data) {
  if (data.replica || data.loading || data.loading_sync || data.unchecked_position) return false;
  if (data.writes_paused() || (data.commit.enabled() && !data.commit.serving())) return false;
  return data.routing->ok && OwnsSlots(*data.routing);
}

bool IsForeign(const DataState& data, Slot slot) {
  // An atomic migration hides the keys that it imports.
  if (data.keys.hidden(slot)) return false;
  // In a synchronous shard the record decides, whatever gossip says.
  const CommitGate& gate = data.commit;
  if (gate.enabled()) return gate.released.test(slot) && !gate.reserved.test(slot);
  const uint16_t owner = data.routing->owner[slot];
  return owner != Routing::kNobody && owner != data.routing->myself;
}

// Says whether the node's configuration or state lets its data thread wait for that file.
bool MayWaitFor(const std::string& path, const server::ServerConfig& config,
                const server::DataNode& node) {
  const DataState& data = node.data();
  // It is written only when synchronous replication is turned on or off.
  if (path.ends_with(".mode")) return true;
  // An operator has accepted the loss, and the files are set aside.
  if (data.has_damaged_files) return true;
  if (path == server::SyncConfPath(config)) {
    // A node has state of its own only in a synchronous shard. After an error, a witness has to
    // learn at once whether it can save again.
    return !node.sync().witnessing() || node.sync().participant().store().failing();
  }
  // As Valkey documents, a replica blocks while it changes over to the snapshot of a full sync. A
  // small snapshot arrives together with the end of the handshake.
  if (data.primary.state == "sync" || data.primary.state == "handshake") return true;
  // FLUSHALL saves the empty dataset if there are save points.
  if (path == DumpPath(config)) return data.keys.size() == 0;
  return config.append_fsync == AppendFsync::kAlways && path.ends_with(".incr.aof");
}

bool AsksForDisk(std::span<const std::string_view> words) {
  constexpr std::array<std::string_view, 5> kNames = {"save", "config", "acl", "debug", "exec"};
  return std::ranges::any_of(kNames, [&](std::string_view name) { return IsWord(words[0], name); });
}

}  // namespace

class DataChecks::ProcessChecks final : public Keyspace::Observer {
 public:
  ProcessChecks(uint32_t node, const server::DataNode* process, DataChecks* checks)
      : node_(node), process_(*process), data_(process->data()), checks_(*checks) {}

  void AfterUpdate() {
    if (std::exchange(reroutes_, data_.reroutes) == data_.reroutes) return;
    if (std::exchange(routing_, data_.routing) != data_.routing) NoteSlots();
    turns_until_check_ = 1;
  }

  void OnDiskWait(const server::ServerConfig& config, const std::string& path) {
    if (MayWaitFor(path, config, process_)) return Judge(Invariant::kDiskWaits, "");
    awaited_path_ = path;
  }
  // `asked`: a command that has just ended explains the wait.
  void JudgeDiskWait(bool asked) {
    if (awaited_path_.empty()) return;
    Judge(Invariant::kDiskWaits, asked ? "" : "all clients wait for an fsync of " + awaited_path_);
    awaited_path_.clear();
  }

  void AfterTurn() {
    JudgeDiskWait(/*asked=*/false);
    checks_.records_.AfterTurn(node_, process_);
    JudgeEviction();
    NoteImports();
    JudgeSync();
    if (--turns_until_check_ == 0) {
      turns_until_check_ = kTurnsPerInvariantCheck;
      Judge(Invariant::kInternalState, process_.CheckInvariants());
    }
    if (now() < next_slot_check_) return;
    next_slot_check_ = now() + kSlotCheckPeriod;
    NoteSlots();
    JudgeSlots();
  }

  void JudgeSync() {
    const std::optional<std::string> verdict = checks_.sync_.Judge(node_, process_);
    if (verdict) Judge(Invariant::kSyncRules, *verdict);
    // A proposal lasts only a few turns, and its faults with it.
    const sync_replication::Leader* const leader = process_.sync().participant().leader();
    if (leader != nullptr && leader->open()) turns_until_check_ = 1;
  }

  // The keyspace does not tell why a key goes. The count of evictions shows it before the next
  // change, so each change is remembered until then.
  void BeforeChange(DatabaseId /*database*/, const Entry& entry) override {
    JudgeEviction();
    limit_bytes_ = data_.options.max_memory;
    if (limit_bytes_ != 0) changed_bytes_ = MeasureKey(entry);
  }
  void OnChange(DatabaseId /*database*/, std::string_view /*key*/) override {}
  void OnChangeOfAll() override { JudgeEviction(); }

 private:
  Instant now() const { return checks_.scheduler_.now(); }

  // `problem` is empty if the rule holds. A process breaks each rule at most once.
  void Judge(Invariant rule, const std::string& problem) {
    if (checks_.verdicts_ == nullptr) return;
    InvariantVerdict& verdict = (*checks_.verdicts_)[rule];
    if (problem.empty() || !reported_.insert(rule).second) {
      ++verdict.judged;
    } else {
      verdict.Record(now(), node_, absl::StrCat("node ", node_, ": ", problem));
    }
  }

  void JudgeEviction() {
    // CONFIG RESETSTAT lowers the count.
    if (std::exchange(evictions_, data_.stats.evicted) >= data_.stats.evicted) return;
    measuring_credit_ += kKeysPerEviction;
    if (measuring_credit_ < data_.keys.size()) return;
    measuring_credit_ = 0;
    const uint64_t bytes = MeasureKeys(data_.keys) + changed_bytes_ + kEmptyServerBytes;
    const bool needed = bytes >= limit_bytes_ / 4 * 3;
    Judge(Invariant::kNeededEviction, needed ? ""
                                             : "a key was evicted although the data took only " +
                                                   std::to_string(bytes) + " of " +
                                                   std::to_string(limit_bytes_) + " bytes");
  }

  // As in Valkey, a shard keeps the keys of an abandoned key-by-key import, and those of a slot
  // that had no owner, since they may be the only copies. That ends when the shard serves the slot.
  void NoteSlots() {
    const Routing& routing = *data_.routing;
    if (!routing.in_cluster || routing.shard_id.empty()) return;
    SlotSet& exempt = checks_.shards_[routing.shard_id].exempt;
    ForEachUsedSlot(data_.keys, [&](Slot slot) {
      if (IsOfMyShard(routing, slot)) seen_in_shard_.set(slot);
      if (routing.owner[slot] == Routing::kNobody) exempt.set(slot);
      if (routing.owner[slot] == routing.myself && routing.ok) exempt.reset(slot);
    });
    for (const auto& [slot, source] : routing.importing) exempt.set(slot);
  }

  void NoteImports() {
    const SlotMigrations& migrations = data_.migrations;
    if (std::exchange(migrations_, migrations.under_way().size()) == migrations.under_way().size())
      return;
    for (const SlotMigrations::Ref& one : migrations.under_way()) {
      if (!one->exports) seen_in_shard_ -= one->slots;
    }
    for (const SlotMigrations::Ref& one : migrations.all()) {
      if (one->exports || one->state != MigrationState::kSuccess) continue;
      checks_.shards_[data_.routing->shard_id].imported |= one->slots;
    }
  }

  void JudgeSlots() {
    std::map<Slot, Instant> earlier = std::exchange(foreign_since_, {});
    if (!ServesAsPrimary(data_) || process_.holds_lost_slots()) return;
    const ShardSlots& shard = checks_.shards_[data_.routing->shard_id];
    std::string problem;
    ForEachUsedSlot(data_.keys, [&](Slot slot) {
      if (!IsForeign(data_, slot) || shard.exempt.test(slot)) return;
      // The successor of an atomic migration's target keeps the imported keys until it hears the
      // source claim their slot, which a partition can delay without limit.
      if (shard.imported.test(slot) && !seen_in_shard_.test(slot)) return;
      const Instant since = foreign_since_[slot] = earlier.try_emplace(slot, now()).first->second;
      if (now() - since < kForeignKeysGrace || !problem.empty()) return;
      problem = "a serving primary keeps keys of slot " + std::to_string(slot) +
                ", which belongs to another node";
    });
    Judge(Invariant::kOwnedKeys, problem);
  }

  const uint32_t node_;
  const server::DataNode& process_;
  const DataState& data_;
  DataChecks& checks_;
  std::set<Invariant> reported_;
  uint32_t turns_until_check_ = 1;
  std::string awaited_path_;  // of a wait for the disk that only a command can explain

  uint64_t evictions_ = 0;
  uint64_t measuring_credit_ = 0;  // in keys
  // Of the last change: the size of the key, and maxmemory.
  uint64_t changed_bytes_ = 0;
  uint64_t limit_bytes_ = 0;

  std::optional<uint64_t> reroutes_;        // at the last update
  std::shared_ptr<const Routing> routing_;  // that NoteSlots has seen
  size_t migrations_ = 0;                   // under way, in the last turn
  SlotSet seen_in_shard_;  // slots with keys that its shard has owned, in this node's view
  Instant next_slot_check_;
  std::map<Slot, Instant> foreign_since_;
};

DataChecks::DataChecks(size_t nodes, const Scheduler* scheduler, Verdicts* verdicts)
    : scheduler_(*scheduler),
      verdicts_(verdicts),
      sync_(nodes, &records_, scheduler),
      processes_(nodes) {}

DataChecks::~DataChecks() = default;

void DataChecks::Finish(const HazardLog& hazards) {
  constexpr std::string_view kOverruled = "ACCEPT-LOSS, SYNC ENABLE or DISABLE";
  InvariantVerdict& verdict = (*std::exchange(verdicts_, nullptr))[Invariant::kSyncRules];
  if (sync_.exempt() == 0) return;
  // These cases were counted as judged.
  verdict.judged -= std::min(sync_.exempt(), verdict.judged - verdict.violation_count());
  verdict.exemptions.emplace(kOverruled, sync_.exempt());
  verdict.causes.emplace(kOverruled,
                         hazards.CauseOf(kOverruled, scheduler_.now(), ExemptionCause::kAllNodes));
}

void DataChecks::OnLoaded(uint32_t node, server::DataNode* data) {
  processes_[node] = std::make_unique<ProcessChecks>(node, data, this);
  records_.OnLoaded(node, &data->data());
  sync_.OnLoaded(node);
  data->Observe(processes_[node].get());
}

void DataChecks::AfterUpdate(uint32_t node, const server::ClusterUpdate& /*update*/) {
  processes_[node]->AfterUpdate();
}

void DataChecks::OnDiskWait(uint32_t node, const server::ServerConfig& config,
                            const std::string& path) {
  processes_[node]->OnDiskWait(config, path);
}

void DataChecks::BeforeCommand(uint32_t node, const Session& /*session*/) {
  processes_[node]->JudgeDiskWait(/*asked=*/false);
}

void DataChecks::AfterCommand(uint32_t node, const Session& /*session*/, const Request& request,
                              const Command* /*command*/, std::string_view reply) {
  if (!request.words.empty()) processes_[node]->JudgeDiskWait(AsksForDisk(request.words));
  // A seat may store a record and leave its term within one turn.
  if (request.words.size() != 4 || !IsWord(request.words[0], "replconf")) return;
  records_.OnRequest(node, std::string(request.words[2]), request.words[3], reply);
  processes_[node]->JudgeSync();
}

void DataChecks::AfterCommands(uint32_t node) { processes_[node]->AfterTurn(); }

}  // namespace gossamer::sim
