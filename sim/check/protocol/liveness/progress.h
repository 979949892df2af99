// progress: a connected majority of sound primaries serves, and replaces every lost primary that
// has a usable replica, whatever other faults persist. A replaced primary that it reaches steps
// down.
//
// It is judged whenever nothing has changed for ProgressBound; viability.h has the premises. Shards
// with synchronous replication are left to sync_progress. It runs only where it is expected by
// name. SOURCE: core/cluster/LEASES.md.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_PROGRESS_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_PROGRESS_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/liveness/viability.h"

namespace gossamer::sim {

// Returns how long a viable cluster may take to serve: 2 T to detect a failure, two lost elections
// of 4 T, and the data check of a restarted primary. Replicas that run Valkey or Redis may win one
// at a time, 4 T apart, so with such nodes `queued_shards` is the number of shards.
inline Duration ProgressBound(Duration node_timeout, int64_t queued_shards) {
  return node_timeout * (10 + 4 * (queued_shards / 2)) + Seconds(20);
}

class ServiceProgress : public Checker {
 public:
  ServiceProgress() : Checker(Invariant::kProgress) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnProgress(Instant at, const Incident& /*incident*/) override { world_.OnProgress(at); }
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnSecond(Instant at) override;

  // Says whether a run of real programs has been quiet for a while, and serves all that it can.
  bool AwaitsNothing(Instant at) const;

 private:
  void Begin() override;
  // Says whether slots have no owner although nothing explains that.
  bool HasLostSlots(Instant at, const Assessment& world);
  // Returns a node that should serve and does not, if there is one.
  NodeIndex RefusingNode(const Assessment& world) const;
  void Judge(Instant at);
  void ReportOutage(Instant at, NodeIndex node, std::string_view kind, const std::string& detail,
                    const Assessment& world);

  bool active_ = false;
  Viability world_;
  Instant judged_change_ = kNever;
  Instant due_at_;
  Instant move_ends_at_;
  // An operator has removed an owner, a message was damaged, or a new owner could forget its slots.
  bool slots_may_be_unowned_ = false;
  Instant together_at_;  // when all nodes last ran and reached each other
  SlotSet given_up_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_LIVENESS_PROGRESS_H_
