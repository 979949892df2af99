// The Timeline carries out a scenario's faults and actions, and undoes faults that have a length.
//
// Faults on one node add up: the end of one leaves the others in force, and of several slownesses
// the worst counts. Each item draws from a stream of its own, so that an item more shifts no
// other's victims; a moment out of a range is drawn before (moments.h). Nodes that are down are no
// targets of faults unless a target asks for them. What nodes refuse is put down in the incident
// (node_actions.h). Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_TIMELINE_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_TIMELINE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/model/host/hosts.h"
#include "sim/model/timeline/host_access.h"
#include "sim/model/timeline/node_actions.h"
#include "sim/model/timeline/scaling.h"

namespace gossamer::sim {

class Pods;
class TriggerWatch;

class Timeline {
 public:
  // `bugs` are planted in all rules with which nodes return.
  Timeline(const Scenario& scenario, const RunContext& run, Hosts* hosts, Network* network,
           CpuModel* cpu, std::vector<NodeInfo>* nodes, std::vector<Bug> bugs = {});

  // Puts every item into the queue that does not wait for a step of a procedure.
  void Schedule();
  // Returns what has to observe the run for the items that have a trigger, or null. REQUIRES:
  // Schedule was called.
  Observer* trigger_watch() const;
  void Handle(const TimedEvent& event);

  // These heal the cluster after the run; no item may be injected or undone afterwards. EndFaults
  // leaves stopped nodes and wall clocks as they are. Both return whether they did anything.
  bool EndFaults();
  bool StartStoppedNodes();
  // Sets a cluster option on all nodes.
  void Configure(const std::string& option, const std::string& value);

  // Returns the current state of the nodes, for selecting targets.
  const SelectView& view() const { return access_.view(); }

 private:
  struct Entry {
    Incident incident;
    std::vector<uint32_t> link_faults;
    uint32_t blackhole = 0;
    bool over = false;
    Instant moment;  // as drawn from its range
    // Continues an action that has a Progress. Returns when to come back, or nothing at the end.
    std::function<std::optional<Duration>()> advance;
    std::unique_ptr<TimelineItem> triggered;  // the item, with the node of its trigger filled in
  };

  Instant now() const { return run_.queue->now(); }
  void Enqueue(uint32_t number);
  // Enqueues what has waited for the item, if that is a step of a procedure.
  void OnFinished(uint32_t number);
  bool Trigger(uint32_t number, NodeIndex node, Instant due);
  void Dispatch(const TimedEvent& event);
  void Inject(uint32_t number);
  void Undo(uint32_t number);
  void NoteLostShards(Incident* incident) const;
  void NotePrimaries(Incident* incident);

  void ApplyAction(const TimelineItem& item, Rng* rng, Incident* incident);
  void Roll(uint32_t number);
  ActionPlan PlanOf(Rng* rng, Incident* incident);
  void Advance(uint32_t number);

  void ApplyFault(const TimelineItem& item, Rng* rng, Entry* entry);
  void ApplyNodeFault(const TimelineItem& item, NodeIndex node, Entry* entry);
  void ApplyLinkFault(const TimelineItem& item, Rng* rng, Entry* entry);
  Instant StallEnd(const TimelineItem& item) const;
  void SetWorst(NodeIndex node);
  void UndoNodeFault(const TimelineItem& item, NodeIndex node, Entry* entry);
  void Divide(const TimelineItem& item, Rng* rng, Entry* entry, LinkFault* fault);
  std::vector<uint16_t> Sides(const TimelineItem& item, Rng* rng, Entry* entry);
  void ResetBetween(const std::vector<uint16_t>& side);

  const Scenario& scenario_;
  RunContext run_;
  Hosts* hosts_;
  Network* network_;
  CpuModel* cpu_;
  std::vector<NodeInfo>* nodes_;
  HostAccess access_;
  std::vector<Entry> entries_;  // by item; those to come have no incident's item yet
  std::vector<std::pair<uint32_t, RestartSequence>> rolling_;  // with their items
  std::shared_ptr<TriggerWatch> trigger_watch_;
  Pods* pods_ = nullptr;  // from the first `reconcile` on; the operators own it
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_TIMELINE_H_
