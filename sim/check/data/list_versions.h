// LinkListVersions() derives which write followed which from keys that are lists of their versions.
// Thread safety: a pure function.
#ifndef GOSSAMER_SIM_CHECK_DATA_LIST_VERSIONS_H_
#define GOSSAMER_SIM_CHECK_DATA_LIST_VERSIONS_H_

#include <cstdint>
#include <vector>

#include "sim/clients/client_result.h"
#include "sim/clients/readings.h"
#include "sim/clients/write_history.h"

namespace gossamer::sim::judge {

// Also marks the versions in `keys` as survivors. Returns the elements that no client has appended
// there, or that occur twice. REQUIRES: a write's depth is the length that RPUSH returned.
std::vector<BrokenPromise> LinkListVersions(const KeyReadings& keys, WriteHistory* history);

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_LIST_VERSIONS_H_
