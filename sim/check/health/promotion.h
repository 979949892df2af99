// AddPromotion() chooses the replica for a forced failover.
//
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_PROMOTION_H_
#define GOSSAMER_SIM_CHECK_HEALTH_PROMOTION_H_

#include <string>

#include "sim/check/health/diagnosis.h"

namespace gossamer::sim::audit {

bool MayHaveData(const ObservedNode& replica);

// Makes the one of `replicas` with the most data a target of the remedy, and sets its kind, unless
// none has any data. Returns a sentence after a space if that overwrites other running replicas.
std::string AddPromotion(const Diagnosis& d, Nodes replicas, Remedy::Kind kind, Remedy* remedy);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_PROMOTION_H_
