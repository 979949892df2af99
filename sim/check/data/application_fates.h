// FatesOfApplication() decides what has become of each write of an application, from its trace in
// the keys and from what the faults permit.
//
// A replay can be wrong, so a write is lost only if something explains that. One that the replay
// could not follow is kept if no fault can have lost it. Thread safety: that of the rules.
#ifndef GOSSAMER_SIM_CHECK_DATA_APPLICATION_FATES_H_
#define GOSSAMER_SIM_CHECK_DATA_APPLICATION_FATES_H_

#include <cstdint>
#include <vector>

#include "sim/check/data/data_judge.h"
#include "sim/check/data/loss_rules.h"

namespace gossamer::sim::judge {

enum class WriteFate : uint8_t {
  kKept,
  kLost,
  kEvicted,
  kLostOrEvicted,
  kUnknown,
  kSuperseded,  // it may have been lost, which makes no difference
};

// Returns one for each of evidence.application.
std::vector<WriteFate> FatesOfApplication(const Evidence& evidence, LossRules* rules);

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_APPLICATION_FATES_H_
