// These functions ask the checks that admit a client's request which of a primary's slots they
// refuse, without running a command.
//
// Three cases are left to the caller, since they concern the whole node: a cluster state of fail,
// the errors for writes alone (WhyNoWrites), and pauses. Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_NODE_CLIENTS_SLOT_GATE_H_
#define GOSSAMER_CORE_NODE_CLIENTS_SLOT_GATE_H_

#include "core/commands/state/data_state.h"
#include "core/commands/state/routing.h"
#include "core/slots/slot_refusal.h"

namespace gossamer::server {

// Returns the refusals among the slots `own`.
SlotRefusals RefusalsOf(const DataState& data, const SlotSet& own);
// Returns those that follow from the routing alone.
SlotRefusals RefusalsOf(const Routing& routing, const SlotSet& own);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_CLIENTS_SLOT_GATE_H_
