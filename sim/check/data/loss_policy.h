// The LossPolicy decides which hazards exempt a case from the invariants on client histories, for
// plain and mixed clients alike. Each function returns the reason, or an empty string if the
// guarantee holds. SOURCE: sim/README.md, "Exemptions". Thread safety: that of the HazardLog.
#ifndef GOSSAMER_SIM_CHECK_DATA_LOSS_POLICY_H_
#define GOSSAMER_SIM_CHECK_DATA_LOSS_POLICY_H_

#include <string_view>

#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/check/data/fault_model.h"
#include "sim/check/data/hazard_log.h"

namespace gossamer::sim {

class LossPolicy {
 public:
  // `hazards` outlives it.
  LossPolicy(const HazardLog* hazards, bool strict) : hazards_(*hazards), strict_(strict) {}

  // Says whether `no_lost_write` and the strict form of `linearizable` are in force.
  bool strict() const { return strict_; }

  // For `no_lost_write` and the strict form, which can also be expected of asynchronous shards: a
  // value that a client had seen by `seen_at` is missing at `missed_at`.
  std::string_view MayLose(Slot slot, Instant seen_at, Instant missed_at) const {
    const Exemption outside =
        hazards_.FindForSlot(judge::kOutsideSynchronousModel, slot, seen_at, missed_at);
    return outside ? outside.reason : hazards_.ForSlot({Hazard::kReset}, slot, seen_at, missed_at);
  }

  // For the weak form: the slot may have changed its shard without its keys.
  std::string_view MayBeReassigned(Slot slot, Instant seen_at, Instant missed_at) const {
    return hazards_.ForSlot({Hazard::kManualSlots}, slot, seen_at, missed_at);
  }

  // For `exclusive_writes`. SOURCE: core/cluster/LEASES.md, "What leases do not guarantee".
  std::string_view MayHaveTwoWriters(Slot slot, Instant at) const {
    using enum Hazard;
    return hazards_.ForSlot({kVoterWithoutLeases, kForcedFailover, kTakeover, kOldVoter,
                             kVotersChanged, kCorruptMessage, kBlankDisk, kRestoredState, kReset,
                             kMembership, kManualSlots, kManualEpoch},
                            slot, at, at);
  }

 private:
  const HazardLog& hazards_;
  const bool strict_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_DATA_LOSS_POLICY_H_
