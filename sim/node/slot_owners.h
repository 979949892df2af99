// Which node a client that knew everything would ask for a slot. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_SLOT_OWNERS_H_
#define GOSSAMER_SIM_NODE_SLOT_OWNERS_H_

#include <cstdint>
#include <vector>

#include "core/slots/slot_set.h"
#include "sim/node/machines.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

// Returns, by slot, the running node that claims it with the highest epoch, or kNoServer.
// A node that the cluster has forgotten counts only for slots that no member claims.
std::vector<uint32_t> SlotClaimants(const Servers& servers);

// Says whether the slot's owner, which may be kNoServer, would answer a client now.
bool WouldServe(uint32_t owner, Slot slot, Machines* machines);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_SLOT_OWNERS_H_
