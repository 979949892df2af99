// OutageRules decide whether faults can have left a synchronous shard unable to serve for good.
// SOURCE: tools/manual/simulator/data_loss.md, "When a synchronous shard may stay down".
// Thread safety: immutable.
#ifndef GOSSAMER_SIM_CHECK_DATA_OUTAGE_RULES_H_
#define GOSSAMER_SIM_CHECK_DATA_OUTAGE_RULES_H_

#include <cstdint>
#include <map>

#include "sim/check/data/guarantees.h"
#include "sim/check/data/in_sync_copies.h"
#include "sim/check/data/run_log.h"
#include "sim/clients/write_history.h"

namespace gossamer::sim::judge {

inline constexpr char kCopiesDestroyed[] = "faults left no usable copy";

class OutageRules {
 public:
  // `log` and `guarantees` outlive it.
  OutageRules(const RunLog& log, const Guarantees& guarantees, const WriteHistory& history);

  // Returns no exemption if the shard has to serve once all faults have ended.
  Exemption WhyMayStayDown(uint32_t shard) const;

 private:
  // Returns the second of two such events of different nodes without time for a repair in between,
  // or null.
  const LogEntry* FindOverlap(absl::FunctionRef<bool(const LogEntry&)> counts) const;
  // Returns the loss of seats after which a committee may have no majority, or null.
  const LogEntry* FindLostMajority() const;
  // Says whether a replica must have been able to take over then, and has kept its copy.
  bool HasInSyncSurvivor(uint32_t primary, Instant at) const;
  // Says whether another member has restarted, and may not have had the answer of the lost one.
  bool MayBeAwaited(const LogEntry& loss, uint32_t shard) const;
  void FindShardsWithoutCopy(const WriteHistory& history);

  const RunLog& log_;
  const Guarantees& guarantees_;
  const InSyncCopies copies_{log_, guarantees_};
  Exemption of_cluster_;                              // applies to all shards
  std::map<uint32_t, const LogEntry*> without_copy_;  // by shard
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_OUTAGE_RULES_H_
