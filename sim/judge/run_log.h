// A RunLog is what an operator knows about a run: the faults and commands that were really applied,
// and the roles and offsets that the nodes reported, as in CLUSTER NODES and INFO.
//
// What a node reports says who has to have a write. Only a fault or a command permits its loss.
// Everything is added in the order of time. Thread safety: none.
#ifndef GOSSAMER_SIM_JUDGE_RUN_LOG_H_
#define GOSSAMER_SIM_JUDGE_RUN_LOG_H_

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/judge/evictions.h"

namespace gossamer::sim::judge {

inline constexpr uint32_t kNoNode = 0xffff;
inline constexpr uint32_t kAllKeys = UINT32_MAX;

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
};

// A node's replication state, as INFO shows it.
struct Sample {
  uint32_t node = 0;
  bool is_primary = false;
  bool link_up = false;
  bool rewrites_aof = false;
  bool synchronous = false;  // it serves with synchronous replication
  bool awaits_term = false;  // that mode keeps it from serving
  EvictionState eviction = {};
  std::string replication_id = {};
  int64_t offset = 0;
  // The stream that this one continues, if that is known, and where the node has left it.
  std::string previous_id = {};
  int64_t fork_offset = 0;
  std::vector<std::string> digests = {};  // of the values of the same keys on every node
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
    kStateDeleted,  // its nodes.conf or sync.conf, or its membership of the shard
    kNewAddress,
    kReusedAddress,  // it starts with one that another node may have had
    kStart,
    kPromotion,
    kPromotionAfterFail,  // it has flagged its primary as failed
    kFollow,
    kFailoverCommand,
    kForcedFailoverCommand,
    kShutdownCommand,  // or signal
    kSave,
    kKeysDeleted,       // the key `other`, or kAllKeys
    kDataRestored,      // its data files are replaced by a copy
    kReplicateCommand,  // that has taken the node out of the shard `other`
    kRemoval,           // kStateDeleted follows
    kSeatsMoved,        // an operator has seen that no committee names a removed node
  };
  using Kinds = std::initializer_list<Kind>;

  bool IsOneOf(Kinds kinds) const;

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

// A CONFIG SET that has succeeded, or an edit of the file. The name and the value are in lower
// case.
struct ConfigChange {
  Instant at;
  uint32_t node = 0;
  std::string name;
  std::string value;
  bool in_file = false;
};

// A step of a procedure that has taken time.
struct ProcedureStep {
  uint32_t node = 0;  // the first one of its target
  Instant began;
  Instant ended;
  std::string failure;           // empty if it has finished
  bool disturbed = false;        // by an earlier item that is not one of the procedure's steps
  bool outlasts_faults = false;  // it has to finish once they have ended
};

class RunLog {
 public:
  explicit RunLog(std::vector<NodeStatus> first = {}) : first_(first), nodes_(std::move(first)) {}

  // Returns its index.
  size_t AddFault(Fault fault);
  void EndFault(size_t index, Instant at);
  void AddConnection(Instant at, uint32_t from, uint32_t to);
  // For kFollow, `other` is the primary or kNoNode; for kStart, 1 for a Gossamer server.
  void Add(LogEntry::Kind kind, Instant at, uint32_t node, uint32_t other = 0);
  void AddSample(Instant at, const Sample& sample);
  // The node of the last entry, a kStart, has these versions of the first keys.
  void AddLoaded(std::vector<uint32_t> versions) {
    loaded_[entries_.size() - 1] = std::move(versions);
  }
  void AddMigration(const Migration& migration);
  // The node now owns `slots`, which may complete migrations.
  void AddClaim(Instant at, uint32_t node, const SlotSet& slots);
  void AddStep(ProcedureStep step) { steps_.push_back(std::move(step)); }
  void AddConfigChange(ConfigChange change) { config_changes_.push_back(std::move(change)); }

  const std::vector<NodeStatus>& first_status() const { return first_; }
  const std::vector<NodeStatus>& status() const { return nodes_; }
  const std::vector<LogEntry>& entries() const { return entries_; }
  // Returns the entries without samples and transfers.
  const std::vector<LogEntry>& changes() const { return changes_; }
  const std::vector<Fault>& faults() const { return faults_; }
  const std::vector<Migration>& migrations() const { return migrations_; }
  const std::vector<ConfigChange>& config_changes() const { return config_changes_; }
  const std::vector<ProcedureStep>& steps() const { return steps_; }
  const Evictions& evictions() const { return evictions_; }

  // Says whether a fault of one of `kinds`, or of any kind if that is empty, affects the two nodes
  // at some time in the period.
  bool Disturbed(uint32_t a, uint32_t b, Instant from, Instant to, Fault::Kinds kinds = {}) const;
  // Counts the changes in the period, in the node's shard at that time, or anywhere for kNoNode.
  size_t Count(LogEntry::Kinds kinds, uint32_t node, Instant from, Instant to) const;
  // Says whether a member of the shard, other than a removed one, had a kStateDeleted by then.
  bool LostMember(uint32_t shard, Instant by = kNever) const;
  // Returns the version of the key after the kStart with that index, or 0 if it is not known.
  uint32_t LoadedVersion(size_t entry, uint32_t key) const;
  // Says whether a command has named the key, or it is known what a node has loaded of it.
  bool Mentions(uint32_t key) const;
  uint32_t ShardAt(uint32_t node, Instant at) const;
  // Returns the node's shard at that time, and those to which the slot was ever sent.
  std::vector<uint32_t> ShardsOf(Slot slot, uint32_t node, Instant at) const;

 private:
  void AddTransfers(Instant at, uint32_t from, uint32_t to, const SlotSet& slots);

  std::vector<NodeStatus> first_;
  std::vector<NodeStatus> nodes_;
  std::vector<LogEntry> entries_;
  std::vector<LogEntry> changes_;
  std::vector<Fault> faults_;
  std::vector<Migration> migrations_;
  std::vector<ConfigChange> config_changes_;
  std::map<std::pair<uint32_t, Instant>, uint32_t> joined_shards_;  // by node and time
  std::map<size_t, std::vector<uint32_t>> loaded_;                  // by entry
  std::vector<ProcedureStep> steps_;
  Evictions evictions_;
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_JUDGE_RUN_LOG_H_
