// A Reconciliation is the action `reconcile`: the Helm chart's agents, or one of its jobs, run
// core/reconcile against the client ports of the simulated nodes.
//
// Thread safety: none. Errors: it gives up after the item's timeout, and records the last steps
// among the incident's refusals.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_RECONCILIATION_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_RECONCILIATION_H_

#include <memory>
#include <optional>
#include <vector>

#include "sim/model/timeline/host_access.h"

namespace gossamer::sim {

class PodAgent;
class Pods;

class Reconciliation {
 public:
  // Gives every node a host name that has none, since pods are known by their names.
  static void NameNodes(HostAccess* cluster);

  // The pointers, and this object, outlive the run. REQUIRES: the scenario has a workload.
  Reconciliation(const RunContext& run, HostAccess* cluster, Pods* pods, Incident* incident);
  ~Reconciliation();
  Reconciliation(const Reconciliation&) = delete;
  Reconciliation& operator=(const Reconciliation&) = delete;

  // Does what is due. Returns when to come back, or nothing at the end.
  std::optional<Duration> Continue();

 private:
  class JobProcess;

  HostAccess& cluster_;
  Incident& incident_;
  std::unique_ptr<JobProcess> job_;
  std::vector<std::unique_ptr<PodAgent>> own_agents_;  // they end with the action
  std::vector<const PodAgent*> awaited_agents_;
  Duration idle_time_;  // after which the agents count as finished
  Instant busy_at_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_RECONCILIATION_H_
