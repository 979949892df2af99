// WhyKeysMayChange() says whether a run permits the keys of a slot to change between two commands
// of their clients. It gives `linearizable` and `complete_scan` their exemptions from outside.
// Thread safety: a pure function.
#ifndef GOSSAMER_SIM_CHECK_DATA_KEY_CHANGES_H_
#define GOSSAMER_SIM_CHECK_DATA_KEY_CHANGES_H_

#include <cstdint>
#include <set>

#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/check/common/verdict.h"
#include "sim/check/data/guarantees.h"
#include "sim/check/data/hazard_log.h"
#include "sim/check/data/run_log.h"

namespace gossamer::sim::judge {

// A period in which these nodes have answered for a slot.
struct Service {
  Slot slot = 0;
  Instant from;
  Instant to;
  std::set<uint32_t> nodes;
};

// `hazards` are those of ApplyFaultModel.
Exemption WhyKeysMayChange(const Service& service, const RunLog& log, const HazardLog& hazards,
                           const Guarantees& guarantees);

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_KEY_CHANGES_H_
