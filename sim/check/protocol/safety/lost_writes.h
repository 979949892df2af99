// lost_writes: a failover loses no more acknowledged writes than replication was behind.
//
// Replication does not wait for replicas, so what the successor had not yet received is lost: what
// came in the last `lag`, and since the two were last in sync. SOURCE: sim/model/common/observer.h.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_LOST_WRITES_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_LOST_WRITES_H_

#include <vector>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/common/disturbance.h"

namespace gossamer::sim {

class LostWritesBound : public Checker {
 public:
  LostWritesBound() : Checker(Invariant::kLostWrites) {}

  void OnIncident(Instant /*at*/, const Incident& incident) override {
    apart_.OnIncident(incident);
  }
  void OnIncidentEnd(Instant /*at*/, const Incident& incident) override {
    apart_.OnIncidentEnd(incident);
  }
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnWritesLost(Instant at, const LostWrites& lost) override;
  void OnSecond(Instant at) override;

 private:
  // Whom a replica followed in sync, and when that was last seen.
  struct Followed {
    NodeIndex primary;
    Instant at;
  };
  void Begin() override;

  FaultsApart apart_;
  std::vector<Followed> followed_;  // by node
  std::vector<Instant> down_;       // by node: kNever, or since when its process does not run
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_LOST_WRITES_H_
