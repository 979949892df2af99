// A CopyTracker follows one acknowledged write through a RunLog, and says which nodes may lack it
// under asynchronous replication.
//
// The node that acknowledged the write must keep it, and so must a replica once it has caught up.
// Permission to lack it arises in three ways: an unplanned failover to a replica that had not
// caught up, a restart from files that did not have to contain it, or a deletion by an operator.
// From there it spreads along replication and migration. SOURCE:
// tools/manual/simulator/data_loss.md. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_DATA_COPY_TRACKER_H_
#define GOSSAMER_SIM_CHECK_DATA_COPY_TRACKER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "sim/check/data/guarantees.h"
#include "sim/check/data/run_log.h"
#include "sim/clients/write_history.h"

namespace gossamer::sim::judge {

class CopyTracker {
 public:
  // The arguments outlive it.
  CopyTracker(const RunLog& log, const Guarantees& guarantees, const WriteHistory& history,
              const WriteHistory::Write& write);

  // Returns why the node may lack the write at that time. REQUIRES: `at` never falls.
  Exemption WhyMayLack(uint32_t node, Instant at);
  // Returns the last event that the node's copy had to survive, such as "a restart".
  const char* LastEventOf(uint32_t node) const { return copies_[node].event; }
  // Returns the bug of Valkey and Redis that can have lost the write so far, or null.
  const char* known_bug() const { return known_bug_; }

 private:
  // In the order in which a primary's duty overrides that of its replica.
  enum class Duty : uint8_t { kOtherShard, kMustHave, kCatchingUp, kMayLack };
  enum class Stored : uint8_t { kNo, kWritten, kSynced };

  struct Copy {
    Duty duty = Duty::kOtherShard;
    // For kMayLack the reason; otherwise see LastEventOf.
    const char* event = "a change of the slot's owner";
    Instant since = {};  // of kMustHave
    Instant in_aof_since = kNever;
    Stored stored = Stored::kNo;
    Instant checks_until = kNever;  // see DataCheckEnd
    // For kMayLack, what has permitted that. Null: the node `rival` was a primary too.
    const LogEntry* cause = nullptr;
    uint32_t rival = kNoNode;
  };

  static Copy MayLack(const char* reason, const LogEntry& cause) {
    return {.duty = Duty::kMayLack, .event = reason, .cause = &cause};
  }
  // Returns a copy with the same duty, for the same reason.
  static Copy Like(const Copy& copy) {
    return {.duty = copy.duty, .event = copy.event, .cause = copy.cause, .rival = copy.rival};
  }
  bool FlushesBeforeLoad(uint32_t node) const;

  // The node gets the write, and the rest of its shard does not have it yet.
  void BeginShard(uint32_t node, const Copy& copy);
  void Require(uint32_t node, Instant since, const char* event);
  void ApplyWait();
  void Apply(const LogEntry& entry);
  void InheritFromPrimary(uint32_t node);

  void OnSample(const LogEntry& entry);
  void OnTransfer(const LogEntry& entry);
  void DeleteInTransit(const LogEntry& deletion);
  void OnStop(const LogEntry& entry);
  void OnStart(const LogEntry& entry);
  void OnPromotion(const LogEntry& entry);

  Stored StoredAtStop(const LogEntry& stop) const;
  // Says whether nothing has kept the replica from following its primary for long before `at`.
  bool FollowsCalmly(uint32_t replica, Instant at) const;
  // Says whether the kStart with that index is known to have loaded the write.
  bool HasLoaded(size_t entry) const;
  // Says whether a data check from the current entry to the entry `end` finds the write there.
  bool CanRecoverFrom(uint32_t replica, size_t end) const;
  // Returns when a restarted primary must have recovered the write from a replica, or kNever.
  Instant DataCheckEnd(const LogEntry& start) const;
  // Says whether it is a planned failover that nothing has disturbed until then.
  bool IsPlanned(const LogEntry& promotion, Instant until) const;
  // Sets known_bug_ if the write was acknowledged at the timeout of that planned failover.
  void RecognizeEndedPause(const LogEntry& promotion);
  // Returns the replication offset in its last sample before the current entry: 0 if it has started
  // since, and -1 without any.
  int64_t LastOffsetOf(uint32_t node) const;
  bool HasCause(const LogEntry& promotion) const;

  const RunLog& log_;
  const Guarantees& guarantees_;
  const WriteHistory& history_;
  const WriteHistory::Write& write_;
  size_t next_ = 0;  // in the log's entries
  std::vector<NodeStatus> nodes_;
  std::vector<Copy> copies_;
  std::map<uint64_t, int64_t> offsets_;  // by stream: one from which on it includes the write
  const char* known_bug_ = nullptr;
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_COPY_TRACKER_H_
