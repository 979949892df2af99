// SyncCounter counts how replicas synchronized, in a scenario with `data`, and in every scenario
// which shards lack copies. Thread safety: none.
#ifndef GOSSAMER_SIM_MEASURE_SYNC_COUNTER_H_
#define GOSSAMER_SIM_MEASURE_SYNC_COUNTER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/check/protocol/common/cluster_probe.h"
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

// The copies of the shards that have a live primary, sampled once a second. The lists are sorted.
struct ShardCopies {
  // These have no replica in sync at the end, for whatever reason.
  std::vector<int64_t> single;
  // These have a live node that fails to replicate them at the end.
  std::vector<int64_t> unsynced;
  // The longest total time without a replica in sync, over the shards that ever had a replica.
  Duration single_time;
};

class SyncCounter : public Observer {
 public:
  void OnStart(const World& world) override { probe_ = ProbeOf(world); }
  bool WatchesLinks() const override { return false; }
  void OnSyncEnd(Instant at, const SyncEnd& end) override;
  void OnSecond(Instant at) override;
  void OnEnd(Instant at) override;

  // Counts the live replicas that are not in sync now.
  uint64_t CountUnsynced() const;
  const SyncTotals& totals() const { return totals_; }
  const ShardCopies& copies() const { return copies_; }

 private:
  struct ShardHistory {
    bool had_replica = false;
    Duration single_time;
    Duration unsynced_for;
  };

  std::unique_ptr<ClusterProbe> probe_;
  SyncTotals totals_;
  ShardCopies copies_;
  std::map<int64_t, ShardHistory> shards_;
  Instant sampled_at_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_SYNC_COUNTER_H_
