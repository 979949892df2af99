// SyncCounter counts how replicas synchronized, in a scenario with `data`. Thread safety: none.
#ifndef GOSSAMER_SIM_MEASURE_SYNC_COUNTER_H_
#define GOSSAMER_SIM_MEASURE_SYNC_COUNTER_H_

#include <cstdint>
#include <memory>
#include <string>

#include "core/base/time.h"
#include "sim/check/common/cluster_probe.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

struct SyncTotals {
  uint64_t partial = 0;
  uint64_t full = 0;
  uint64_t aborted = 0;  // full syncs that exceeded the output buffer limit
  Duration longest_full;
  uint64_t unsynced = 0;  // live replicas whose link is down at the end
};

// Returns "1 partial sync, 2 full syncs (the longest took 48.200 s)", and what went wrong.
std::string SyncText(const SyncTotals& totals);

class SyncCounter : public Observer {
 public:
  void OnStart(const World& world) override { probe_ = ProbeOf(world); }
  bool WatchesLinks() const override { return false; }
  void OnSyncEnd(Instant at, const SyncEnd& end) override;
  void OnEnd(Instant at) override;

  // Counts the live replicas that are not in sync now.
  uint64_t CountUnsynced() const;
  const SyncTotals& totals() const { return totals_; }

 private:
  std::unique_ptr<ClusterProbe> probe_;
  SyncTotals totals_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_SYNC_COUNTER_H_
