// DealNodes of 0.2.0.
#ifndef GOSSAMER_SIM_COMPAT_WINDOWS_H_
#define GOSSAMER_SIM_COMPAT_WINDOWS_H_

#include <vector>

#include "sim/model/lanes/windows.h"

namespace gossamer::sim {

inline Deal DealNodes(const Scenario& scenario, const RunOptions& options,
                      const std::vector<NodeInfo>& nodes) {
  return AssignLanes(scenario, options, nodes);
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_WINDOWS_H_
