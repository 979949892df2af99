// sync_progress: a shard in which a complete copy reaches a majority of the committee acknowledges
// writes, whatever partitions, full disks and lost nodes persist.
//
// A shard that stays down loses nothing and is linearizable, so the safety checkers pass it.
// SOURCE: sim/README.md, "Checkers of synchronous replication".
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_SYNC_PROGRESS_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_SYNC_PROGRESS_H_

#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

// Returns how long after the last fault, action or restart a shard may refuse writes: 2 T to detect
// a failure, two lost elections of 4 T, and a full sync.
inline Duration SyncProgressBound(Duration node_timeout) { return node_timeout * 10 + Seconds(10); }

class SyncProgress : public Checker {
 public:
  SyncProgress() : Checker(Invariant::kSyncProgress) {}

  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnProcess(Instant at, NodeIndex /*node*/, ProcessChange /*change*/) override {
    disturbed_ = at;
  }
  void OnClients(Instant at, const ClientResult& clients) override;

 private:
  // Returns why the shard need not accept writes, or an empty string.
  std::string ExemptionOf(const WriteStall& stall) const;

  Instant disturbed_;
  std::vector<const Incident*> slowing_;  // the faults in force that may delay any reply
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_SYNC_PROGRESS_H_
