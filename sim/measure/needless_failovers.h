// NeedlessFailovers finds the automatic failovers that replaced a primary which was only paused or
// slow.
//
// Such a primary kept its process and was not cut off, from a node timeout before it was marked
// FAIL until its replica won. A primary that is paused counts only if it resumes before the run
// ends. Thread safety: none.
#ifndef GOSSAMER_SIM_MEASURE_NEEDLESS_FAILOVERS_H_
#define GOSSAMER_SIM_MEASURE_NEEDLESS_FAILOVERS_H_

#include <memory>
#include <vector>

#include "core/base/time.h"
#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/check/protocol/common/reach.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

struct NeedlessFailover {
  Instant at;  // the election was won
  NodeIndex primary;
  NodeIndex successor;
  bool paused = false;  // otherwise the node or its links were slow
};

class NeedlessFailovers : public Observer {
 public:
  void OnStart(const World& world) override;
  bool WatchesLinks() const override { return false; }
  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;

  const std::vector<NeedlessFailover>& failovers() const { return failovers_; }

 private:
  // Each time is kNever while its condition lasts.
  struct Node {
    Instant down_until = {kLongAgo};
    Instant cut_off_until = {kLongAgo};
    Instant paused_until = {kLongAgo};
    Instant failed_at = {kLongAgo};  // a quorum last decided on FAIL
    bool manual_election = false;
    std::vector<NeedlessFailover> once_resumed;
  };

  void OnWon(Instant at, NodeIndex successor, NodeIndex primary);
  void NoteCuts(Instant at);

  std::unique_ptr<ClusterProbe> probe_;
  Reach reach_;
  Duration node_timeout_;
  std::vector<Node> nodes_;
  std::vector<NeedlessFailover> failovers_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_NEEDLESS_FAILOVERS_H_
