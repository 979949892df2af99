// RollingRestart says how far a rolling restart came, how long it took, and how long writes paused.
//
// Writes to a shard pause while its primary holds them back for a manual failover, and while slots
// of it have no server (slot_service.h). What clients need to find the new primary is not in it.
// Thread safety: none.
#ifndef GOSSAMER_SIM_MEASURE_ROLLING_RESTART_H_
#define GOSSAMER_SIM_MEASURE_ROLLING_RESTART_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "core/base/time.h"
#include "core/cluster/state/event.h"
#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/measure/slot_service.h"

namespace gossamer::sim {

struct RollingRestart {
  uint32_t number = 0;  // position in the scenario's timeline
  size_t nodes = 0;
  size_t restarted = 0;          // that are back
  std::optional<Duration> took;  // until the last node was ready; nothing: cut off
  // This is the pause of the shard for which it was greatest.
  Duration longest_pause;
  Duration total_pause;
  Instant began = {};
};

class RollingRestarts : public Observer {
 public:
  void OnStart(const World& world) override { Attach(ProbeOf(world)); }
  bool WatchesLinks() const override { return false; }
  void Attach(std::shared_ptr<const ClusterProbe> probe) { probe_ = std::move(probe); }

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnSecond(Instant at) override;

  bool running() const;
  // Returns them by number. REQUIRES: the run is over; `outages` are its own.
  std::vector<RollingRestart> Finish(const std::vector<SlotOutage>& outages, Instant end) const;

 private:
  struct Restart {
    uint32_t number = 0;
    Instant at;
    std::vector<NodeIndex> waiting;  // not yet restarted
    size_t nodes = 0;
    NodeIndex last;  // the one that was restarted last
    std::optional<Instant> finished;
    bool waits_for_sync = false;
  };
  // During a Pause a primary holds writes back.
  struct Pause {
    NodeIndex primary;
    int64_t shard = 0;
    Instant from;
    std::optional<Instant> until;
  };

  void OnOk(Instant at, NodeIndex node);

  std::shared_ptr<const ClusterProbe> probe_;
  std::vector<Restart> restarts_;
  std::vector<Pause> pauses_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_ROLLING_RESTART_H_
