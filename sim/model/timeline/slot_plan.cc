#include "sim/model/timeline/slot_plan.h"

#include <utility>

#include "core/reconcile/slot_plan.h"

namespace gossamer::sim {

// NOLINTNEXTLINE(performance-unnecessary-value-param): the signature is released.
std::vector<SlotMove> PlanMoves(std::vector<SlotHolder> holders, bool evens_out) {
  std::vector<reconcile::Holder> numbered;
  numbered.reserve(holders.size());
  for (const SlotHolder& one : holders)
    numbered.push_back({numbered.size(), one.slots, one.leaves});
  std::vector<SlotMove> moves;
  for (const auto& [from, to, slots] : reconcile::PlanTransfers(std::move(numbered), evens_out))
    moves.push_back({holders[from].node, holders[to].node, {slots.begin(), slots.end()}});
  return moves;
}

}  // namespace gossamer::sim
