// InSyncCopies derives from the faults and commands of a run which members of a synchronous shard
// must have been in its in-sync set, with a complete copy. Thread safety: immutable.
#ifndef GOSSAMER_SIM_CHECK_DATA_IN_SYNC_COPIES_H_
#define GOSSAMER_SIM_CHECK_DATA_IN_SYNC_COPIES_H_

#include <cstdint>
#include <optional>

#include "sim/check/common/verdict.h"
#include "sim/check/data/guarantees.h"
#include "sim/check/data/run_log.h"

namespace gossamer::sim::judge {

class InSyncCopies {
 public:
  // The arguments outlive it.
  InSyncCopies(const RunLog& log, const Guarantees& guarantees)
      : log_(log), guarantees_(guarantees) {}

  // Says whether the entry may leave its node without all that it has acknowledged, or without the
  // proof of that.
  bool DestroysCopy(const LogEntry& entry) const;
  // Returns when the entry's node last began to stop.
  Instant StopBefore(const LogEntry& entry) const;
  // Returns a fault or a limit of any node in the period. The absence of a lost node is none.
  std::optional<ExemptionCause> FindUnrest(Instant from, Instant to) const;
  // Returns when the cluster has first been calm for long enough to repair what happened at `at`.
  Instant RepairedAt(Instant at) const;
  // Returns the last event before `at` that may have kept the member out of the in-sync set.
  std::optional<ExemptionCause> LastDisturbance(uint32_t member, Instant at) const;
  // Says whether the member must have been in the set at that time.
  bool IsInSet(uint32_t member, Instant at) const { return !WhyMayBeOutOfSet(member, at); }
  // Returns why the node may have had the only complete copy at that time.
  std::optional<ExemptionCause> WhyMayBeAlone(uint32_t node, Instant at) const;
  // Returns why a node that starts then may hear of no other member until its wait has ended.
  std::optional<ExemptionCause> WhyMayServeAlone(uint32_t node, Instant at) const;

 private:
  // Returns faults that keep the two nodes apart for that long, beginning in the period.
  std::optional<ExemptionCause> FindSilence(uint32_t node, uint32_t other, Instant from, Instant to,
                                            Duration length) const;
  // Returns the node's status just before that time.
  NodeStatus StatusBefore(uint32_t node, Instant at) const;
  // Says whether the node can be a copy of its shard then.
  bool IsMember(uint32_t node, Instant at) const;
  // Says whether the entry makes its node a replica that has to catch up first.
  bool Joins(const LogEntry& entry) const;
  std::optional<ExemptionCause> WhyMayBeOutOfSet(uint32_t member, Instant at) const;

  const RunLog& log_;
  const Guarantees& guarantees_;
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_IN_SYNC_COPIES_H_
