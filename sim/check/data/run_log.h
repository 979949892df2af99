// A RunLog is what an operator knows about a run: the faults and commands that were really applied,
// and the roles and offsets that the nodes reported, as in CLUSTER NODES and INFO.
//
// What a node reports says who has to have a write. Only a fault or a command permits its loss.
// Everything is added in the order of time. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_DATA_RUN_LOG_H_
#define GOSSAMER_SIM_CHECK_DATA_RUN_LOG_H_

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/check/common/verdict.h"
#include "sim/check/data/evictions.h"
#include "sim/check/data/observation.h"
#include "sim/check/data/reached_limits.h"
#include "sim/check/data/settings_log.h"
#include "sim/clients/sample.h"
#include "sim/scenario/types/file_damage.h"

namespace gossamer::sim::judge {

inline constexpr uint32_t kAllKeys = UINT32_MAX;
// The bits of LogEntry::other for a start.
inline constexpr uint32_t kStartsGossamer = 1;
inline constexpr uint32_t kStartedByAgent = 2;

struct Fault {
  enum class Kind : uint8_t {
    kStopped,    // the process is down or paused
    kSlowed,     // by its processor, a stalled thread, its clock, a command or a wrong password
    kDisk,       // full, stalled or failing, as is a kernel that returns errors
    kLocked,     // a command may keep clients or replicas out
    kDiverging,  // a command lets its data differ from those of its primary or replicas
    kDelay,      // of links, as are the following ones
    kLossy,
    kPartition,  // no round trip is possible between the sides
    kBlackhole,  // nor on the connections that existed when it began
  };
  using Kinds = std::initializer_list<Kind>;

  ExemptionCause CauseAt(uint32_t node) const { return {node, from, EffectEnd(), event}; }
  bool of_links() const { return kind >= Kind::kDelay; }
  // Says whether it affects either node or the link between them. For one node, pass it twice.
  bool Affects(uint32_t a, uint32_t b) const;
  // Returns when it has no effect any more, which includes the backoff of TCP.
  Instant EffectEnd() const;
  // Says whether the replica can have acknowledged nothing to the primary in the whole period.
  bool Silences(uint32_t replica, uint32_t primary, Instant begin, Instant end) const;

  Kind kind = Kind::kStopped;
  std::vector<uint16_t> sides;  // by node; 0: not affected
  Instant from;
  Instant until = kNever;
  // Of a black hole: when one node first opened a new connection to the client port of another.
  std::map<std::pair<uint32_t, uint32_t>, Instant> reconnected = {};
  bool damages_files = false;  // it can fail an fsync, or the removal of a partial write
  std::string event = {};      // the item or the command
};

struct NodeStatus {
  bool running = false;
  bool is_primary = true;
  bool link_up = false;
  bool synchronous = false;
  bool is_gossamer = false;
  // False from the loss of its replication link until its files reflect the next sync.
  bool files_current = true;
  uint32_t primary = kNoNode;  // for a primary: the last one that it had
  uint32_t shard = 0;          // equal for a primary, its replicas and its successors
  Instant changed_at = Instant{} - Seconds(3600);  // its process or its role
  bool removed = false;                            // by an operator, when it had no slots
  bool has_agent = false;  // of the Helm chart, which has decided on its start
};

struct LogEntry {
  enum class Kind : uint8_t {
    kSample,
    kTransfer,  // the node begins or finishes importing `slots` from the node `other`
    kKill,
    kShutdown,
    kExit,  // for no reason in the timeline
    kPowerLoss,
    kDataDeleted,   // its data files
    kStateDeleted,  // its nodes.conf, or its membership of the shard
    kNewAddress,
    kReusedAddress,  // it starts with one that another node may have had
    kStart,
    kPromotion,
    kPromotionAfterFail,  // it has flagged its primary as failed
    kFollow,
    kFailoverCommand,
    kForcedFailoverCommand,
    kShutdownCommand,  // or signal; `other` is 1 if it does not wait for replicas
    kSave,
    kKeysDeleted,       // the key `other`, or kAllKeys
    kFilesDamaged,      // see `damage`
    kReplicateCommand,  // that has taken the node out of the shard `other`
    kRemoval,           // kStateDeleted follows
    kSeatsMoved,        // an operator has seen that no committee names a removed node
  };
  using Kinds = std::initializer_list<Kind>;

  bool IsOneOf(Kinds kinds) const;
  // Returns it as the cause of an exemption that lasts until then.
  ExemptionCause AsCause(Instant until) const;
  // Says whether the node loses its seats in the committees of synchronous shards.
  bool LosesSeats() const { return kind == Kind::kStateDeleted || (damage && damage->sync_conf); }

  Kind kind = Kind::kSample;
  Instant at;
  uint32_t node = 0;
  uint32_t other = 0;
  SlotRange slots = {};
  uint64_t stream = 0;  // of a sample: a hash of the replication ID
  int64_t offset = 0;
  NodeStatus status = {};  // of the node afterwards
  // Of a sample: the node's keys, and those that it has evicted since its last one; or negative.
  int64_t keys = -1;
  int64_t evicted_keys = -1;
  std::shared_ptr<const DamagedFiles> damage = nullptr;
};

struct Migration {
  uint32_t from = 0;
  uint32_t to = 0;
  bool atomic = false;
  Instant began;
  SlotSet slots;
  SlotSet pending = slots;     // those that the target's shard has not claimed yet
  Instant claimed_at = began;  // of the latest claim
};

// A step of a procedure that has taken time.
struct ProcedureStep {
  uint32_t node = 0;  // the first one of its target
  Instant began;
  Instant ended;
  std::string failure;  // empty if it has finished
  // An earlier item that is not one of the procedure's steps, and may still have an effect.
  std::optional<ExemptionCause> disturbance = std::nullopt;
  bool outlasts_faults = false;  // it has to finish once they have ended
};

class RunLog {
 public:
  RunLog() = default;
  // `files` has the directives of each node.
  RunLog(std::vector<NodeStatus> first, const std::vector<Directives>& files);

  // Returns its index.
  size_t AddFault(Fault fault);
  void EndFault(size_t index, Instant at);
  void AddConnection(Instant at, uint32_t from, uint32_t to);
  // For kFollow, `other` is the primary or kNoNode; for kStart, it has the bits above.
  void Add(LogEntry::Kind kind, Instant at, uint32_t node, uint32_t other = 0);
  void AddDamage(Instant at, uint32_t node, const DamagedFiles& files);
  void AddSample(Instant at, const Sample& sample);
  // The node of the last entry, a kStart, has these versions of the first keys.
  void AddLoaded(std::vector<uint32_t> versions) {
    loaded_[entries_.size() - 1] = std::move(versions);
  }
  void AddMigration(const Migration& migration);
  // The node now owns `slots`, and those that its shard has gained complete migrations.
  void AddClaim(Instant at, uint32_t node, const SlotSet& slots);
  void AddStep(ProcedureStep step) { steps_.push_back(std::move(step)); }
  // An operator sends the node a command that may change any key, or gets the reply to one.
  void BeginOperatorWrite(Instant at, uint32_t node, std::string command);
  void EndOperatorWrite(Instant at, uint32_t node);
  SettingsLog& settings() { return settings_; }

  const std::vector<NodeStatus>& first_status() const { return first_; }
  const std::vector<NodeStatus>& status() const { return nodes_; }
  const std::vector<LogEntry>& entries() const { return entries_; }
  // Returns the entries without samples and transfers.
  const std::vector<LogEntry>& changes() const { return changes_; }
  const std::vector<Fault>& faults() const { return faults_; }
  const std::vector<Migration>& migrations() const { return migrations_; }
  const SettingsLog& settings() const { return settings_; }
  const ReachedLimits& limits() const { return limits_; }
  const std::vector<ProcedureStep>& steps() const { return steps_; }
  const Evictions& evictions() const { return evictions_; }

  // Returns a fault of one of `kinds`, or of any kind if that is empty, that affects the two nodes
  // at some time in the period, or null.
  const Fault* FindFault(uint32_t a, uint32_t b, Instant from, Instant to,
                         Fault::Kinds kinds = {}) const;
  bool Disturbed(uint32_t a, uint32_t b, Instant from, Instant to, Fault::Kinds kinds = {}) const {
    return FindFault(a, b, from, to, kinds) != nullptr;
  }
  // Says whether the node, or any for kNoNode, may have waited in MIGRATE in the period.
  bool MayBlockInMigrate(uint32_t node, Instant from, Instant to) const;
  // Returns a command of BeginOperatorWrite that can have run on the node in the period, or null.
  const ExemptionCause* FindOperatorWrite(uint32_t node, Instant from, Instant to) const;
  // These look at the changes in the period, in the node's shard at that time, or anywhere for
  // kNoNode. The first returns the last of them, or null.
  const LogEntry* FindChange(LogEntry::Kinds kinds, uint32_t node, Instant from, Instant to) const;
  size_t Count(LogEntry::Kinds kinds, uint32_t node, Instant from, Instant to) const;
  // Returns a damage by that time that has altered the data files of a member of the node's shard,
  // or null. An asynchronous shard has no checksum that would show it.
  const LogEntry* FindAlteredData(uint32_t node, Instant at) const;
  // Returns a kStateDeleted of a member of the shard, other than a removed one, or null.
  const LogEntry* LostMember(uint32_t shard) const;
  // Says whether the node served with synchronous replication just before that time.
  bool WasSynchronous(uint32_t node, Instant at) const;
  // Returns the slots that the shard has had at any time.
  SlotSet SlotsOf(uint32_t shard) const;
  // Returns the version of the key after the kStart with that index, or 0 if it is not known.
  uint32_t LoadedVersion(size_t entry, uint32_t key) const;
  // Says whether a command has named the key, or it is known what a node has loaded of it.
  bool Mentions(uint32_t key) const;
  uint32_t ShardAt(uint32_t node, Instant at) const;
  // Returns the node's shard at that time, and those to which the slot was ever sent.
  std::vector<uint32_t> ShardsOf(Slot slot, uint32_t node, Instant at) const;

 private:
  auto ChangeFilter(LogEntry::Kinds kinds, uint32_t node, Instant from, Instant to) const;
  void Append(const LogEntry& entry);
  void AddTransfers(Instant at, uint32_t from, uint32_t to, const SlotSet& slots);

  std::vector<NodeStatus> first_;
  std::vector<NodeStatus> nodes_;
  std::vector<LogEntry> entries_;
  std::vector<LogEntry> changes_;
  std::vector<Fault> faults_;
  std::vector<Migration> migrations_;
  SettingsLog settings_;
  ReachedLimits limits_;
  std::map<uint32_t, SlotSet> slots_;               // by shard
  std::map<uint32_t, SlotSet> last_claims_;         // by shard
  std::vector<std::vector<Instant>> mode_changes_;  // by node; the first one turns the mode on
  std::map<std::pair<uint32_t, Instant>, uint32_t> joined_shards_;  // by node and time
  std::map<size_t, std::vector<uint32_t>> loaded_;                  // by entry
  std::vector<ProcedureStep> steps_;
  Evictions evictions_;
  std::vector<ExemptionCause> operator_writes_;
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_RUN_LOG_H_
