// EventCounter counts how often each event happened, and how often about a live node or a victim,
// for the EventCounts of RunFacts.
//
// Thread safety: none.
#ifndef GOSSAMER_SIM_MEASURE_EVENT_COUNTER_H_
#define GOSSAMER_SIM_MEASURE_EVENT_COUNTER_H_

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/base/enum_names.h"
#include "core/cluster/state/event.h"
#include "sim/check/common/evaluate.h"
#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/check/protocol/common/reach.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

class EventCounter : public Observer {
 public:
  void OnStart(const World& world) override;
  void Attach(std::shared_ptr<const ClusterProbe> probe);

  // Links that go down are counted only where the scenario expects something of them.
  bool WatchesLinks() const override { return watches_links_; }
  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;

  // Returns the counts by EventType.
  const std::array<EventCounts, kCount<EventType>>& counts() const { return counts_; }
  const EventCounts& counts(EventType type) const { return counts_[static_cast<size_t>(type)]; }

 private:
  std::shared_ptr<const ClusterProbe> probe_;
  bool watches_links_ = true;
  Reach reach_;
  Duration timeout_;
  std::vector<uint32_t> victim_of_;  // by node: incidents that hold it
  std::array<EventCounts, kCount<EventType>> counts_;
};

// Says whether the victims of the fault stay victims until it ends or the node restarts. Actions
// pass at once.
bool HoldsVictims(const Incident& incident);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_EVENT_COUNTER_H_
