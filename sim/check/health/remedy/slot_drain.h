// These functions finish the migrations of open slots: they move the remaining keys to the target,
// and only then give it the slot.
//
// --cluster fix is no substitute. If the target has more keys of a slot than the source, that
// command gives it the slot first, and the source then deletes the rest. Thread safety: pure
// functions.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_REMEDY_SLOT_DRAIN_H_
#define GOSSAMER_SIM_CHECK_HEALTH_REMEDY_SLOT_DRAIN_H_

#include <vector>

#include "sim/check/health/observe/observed_cluster.h"
#include "sim/check/health/remedy/remedy.h"

namespace gossamer::sim::audit {

// Returns each running target of an open slot, with the slot's owner as its `primary`.
std::vector<Remedy::Target> DrainTargets(const ObservedCluster& cluster);
void AddSlotDrains(const ObservedCluster& cluster, Runbook* out);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_REMEDY_SLOT_DRAIN_H_
