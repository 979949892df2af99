// UnservedCause() says why a slot is not served at this moment, and why no failover ends that.
//
// It reads the nodes' own states, uses no history and changes nothing. A slot counts as served if
// its owner, in the view of most nodes that are live and not cut off, claims it, is live and not
// cut off, would answer a request for it, and at least half of those nodes direct clients to it.
// A busy event loop counts as blocked only if it will stay so for longer than the node timeout. The
// probe must provide ClusterProbe::state. Thread safety: none, as for the probe.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_UNSERVED_CAUSE_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_UNSERVED_CAUSE_H_

#include <string>
#include <vector>

#include "core/slots/slot_set.h"
#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/check/protocol/common/reach.h"

namespace gossamer::sim {

// Returns one lower-case clause without a final period, such as "node 2 is down, and it has no
// replica". It is empty if and only if the slot is served. The time is linear in the number of
// nodes, except that it takes quadratic time to confirm that all nodes have lost each other's
// addresses.
std::string UnservedCause(const ClusterProbe& probe, const Reach& reach, Slot slot);

// UnservedSlots are slots that are not served for the same reason.
struct UnservedSlots {
  SlotSet slots;
  std::string cause;
  // Their owner refuses requests only because another slot is not covered.
  bool follows_from_coverage = false;
};

// Returns all slots that are not served, by cause, in the order of their first slots.
std::vector<UnservedSlots> UnservedCauses(const ClusterProbe& probe, const Reach& reach);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_UNSERVED_CAUSE_H_
