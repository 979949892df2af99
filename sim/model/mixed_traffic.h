// MixedTraffic is the section `workload.mixed` of a scenario at work: clients that use all data
// types on keys of their own, and the checks of what they see. SOURCE: sim/README.md, "Checkers of
// client histories". Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_MIXED_TRAFFIC_H_
#define GOSSAMER_SIM_MODEL_MIXED_TRAFFIC_H_

#include <cstdint>
#include <memory>

#include "sim/clients/client_result.h"
#include "sim/clients/data_nodes.h"
#include "sim/engine/trace.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class MixedTraffic {
 public:
  // To be made before the first node starts. It observes `nodes`, so it is destroyed after them.
  // The other arguments outlive it. REQUIRES: the scenario's workload has mixed clients.
  MixedTraffic(const Scenario& scenario, uint64_t seed, DataNodes* nodes, Trace* trace);
  ~MixedTraffic();
  MixedTraffic(const MixedTraffic&) = delete;
  MixedTraffic& operator=(const MixedTraffic&) = delete;

  // To be called once, at the end of the run. Adds its findings to those of the plain clients.
  void Finish(ClientResult* result);
  // Closes the clients' connections. To be called before `nodes` are destroyed.
  void Disconnect();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_MIXED_TRAFFIC_H_
