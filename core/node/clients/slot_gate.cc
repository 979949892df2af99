#include "core/node/clients/slot_gate.h"

#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "core/commands/dispatch/call.h"

namespace gossamer::server {
namespace {

std::string RoutingError(const Routing& routing, Slot slot, bool lease_over) {
  if (!routing.in_cluster || !routing.ok || routing.owner[slot] != routing.myself) return {};
  // Until the save is overdue, requests wait for it.
  if (routing.unsaved && routing.unsaved->test(slot) && !routing.save_overdue) return {};
  return Redirection(routing, slot, {.write = true, .present = 1, .lease_over = lease_over});
}

// The checks tell a node's own slots apart only by whether they are unsaved or released, so one
// slot stands for each combination.
SlotRefusals AskByGroup(const SlotSet& own, const Routing& routing, const SlotSet& released,
                        absl::FunctionRef<std::string(Slot)> error_of) {
  const SlotSet unsaved = routing.unsaved.value_or(SlotSet());
  SlotRefusals refusals;
  for (const bool is_unsaved : {false, true}) {
    for (const bool is_released : {false, true}) {
      SlotSet group = own;
      is_unsaved ? group &= unsaved : group -= unsaved;
      is_released ? group &= released : group -= released;
      if (group.empty()) continue;
      std::string error = error_of(group.Ranges().front().first);
      if (!error.empty()) refusals.push_back({group, std::move(error)});
    }
  }
  return refusals;
}

}  // namespace

SlotRefusals RefusalsOf(const DataState& data, const SlotSet& own) {
  return AskByGroup(own, *data.routing, data.commit.released, [&data](Slot slot) -> std::string {
    if (data.loading || data.loading_sync) return kLoadingError;
    std::string error = RoutingError(*data.routing, slot, data.lease_over());
    if (error.empty() && data.commit.holds()) error = data.commit.RefusalFor(slot);
    return error;
  });
}

SlotRefusals RefusalsOf(const Routing& routing, const SlotSet& own) {
  return AskByGroup(own, routing, /*released=*/{}, [&routing](Slot slot) {
    return RoutingError(routing, slot, /*lease_over=*/false);
  });
}

}  // namespace gossamer::server
