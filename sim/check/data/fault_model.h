// The fault model says which faults and commands a shard has to survive. Inside the model nothing
// is exempt: a synchronous shard loses no acknowledged write, and an asynchronous one only those
// that CopyTracker permits. The model does not look at what a server has made of a fault, except
// that one which refuses to start from damaged files counts as lost.
//
// SOURCE: tools/manual/simulator/data_loss.md, "The fault model". Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_DATA_FAULT_MODEL_H_
#define GOSSAMER_SIM_CHECK_DATA_FAULT_MODEL_H_

#include <cstdint>

#include "sim/check/data/guarantees.h"
#include "sim/check/data/hazard_log.h"
#include "sim/check/data/run_log.h"
#include "sim/clients/client_result.h"

namespace gossamer::sim::judge {

// The events that take the slots they affect out of the model, by replication mode.
inline constexpr Hazard kOutsideSynchronousModel[] = {
    Hazard::kAcceptedLoss,      Hazard::kSyncDisabled,    Hazard::kManualSlots,
    Hazard::kCorruptMessage,    Hazard::kOnlyCopyDamaged, Hazard::kTwoCopiesDamaged,
    Hazard::kWitnessRolledBack, Hazard::kModeForgotten,   Hazard::kIntactCopyLate};
inline constexpr Hazard kOutsideAsynchronousModel[] = {
    Hazard::kAcceptedLoss, Hazard::kPrimaryForgotten, Hazard::kManualSlots,
    Hazard::kManualEpoch,  Hazard::kCorruptMessage,   Hazard::kAlteredData};

// Returns the observed hazards, and one more for each file damage that the model does not cover.
HazardLog ApplyFaultModel(const RunLog& log, const Guarantees& guarantees, HazardLog observed);
// Says whether no shard has left the model at any time. `hazards` are those of ApplyFaultModel.
bool IsInsideFaultModel(const HazardLog& hazards, const Guarantees& guarantees);

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_FAULT_MODEL_H_
