// OutageRules decide whether faults can have left a synchronous shard unable to serve for good.
// SOURCE: tools/manual/simulator/data_loss.md, "When a synchronous shard may stay down".
// Thread safety: immutable.
#ifndef GOSSAMER_SIM_JUDGE_OUTAGE_RULES_H_
#define GOSSAMER_SIM_JUDGE_OUTAGE_RULES_H_

#include <cstdint>
#include <set>

#include "sim/clients/write_history.h"
#include "sim/judge/guarantees.h"
#include "sim/judge/run_log.h"

namespace gossamer::sim::judge {

inline constexpr char kCopiesDestroyed[] = "faults left no usable copy";

class OutageRules {
 public:
  // `log` and `guarantees` outlive it.
  OutageRules(const RunLog& log, const Guarantees& guarantees, const WriteHistory& history);

  // Returns the reason, or null if the shard has to serve once all faults have ended.
  const char* WhyMayStayDown(uint32_t shard) const;

 private:
  // Returns how long a calm cluster may take to notice a change and to replace a seat.
  Duration RepairTime() const;
  bool DestroysCopy(const LogEntry& entry) const;
  // Says whether there was no fault in the period, apart from the absence of removed nodes.
  bool IsCalm(Instant from, Instant to) const;
  // Says whether two nodes had such an event without time for a repair in between.
  bool Overlap(LogEntry::Kinds kinds) const;
  bool MayLackMajority() const;
  // Says whether a replica must have been in the in-sync set at that time, and has kept its copy.
  bool HasInSyncSurvivor(uint32_t primary, Instant at) const;
  void FindShardsWithoutCopy(const WriteHistory& history);

  const RunLog& log_;
  const Guarantees& guarantees_;
  const char* cluster_reason_ = nullptr;  // applies to all shards
  std::set<uint32_t> without_copy_;
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_JUDGE_OUTAGE_RULES_H_
