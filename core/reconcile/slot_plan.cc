#include "core/reconcile/slot_plan.h"

#include <algorithm>
#include <cstddef>

namespace gossamer::reconcile {
namespace {

// Returns how many slots each holder ends with. Ties go to the first.
std::vector<uint32_t> SharesOf(const std::vector<Holder>& holders, bool evens_out) {
  std::vector<uint32_t> shares;
  uint32_t loose = 0;
  for (const Holder& holder : holders) {
    shares.push_back(holder.leaves || evens_out ? 0 : holder.slots.count());
    loose += holder.slots.count() - shares.back();
  }
  for (; loose > 0; --loose) {
    size_t poorest = holders.size();
    for (size_t i = 0; i < holders.size(); ++i) {
      if (holders[i].leaves) continue;
      if (poorest == holders.size() || shares[i] < shares[poorest]) poorest = i;
    }
    ++shares[poorest];
  }
  return shares;
}

}  // namespace

std::vector<Transfer> PlanTransfers(std::vector<Holder> holders, bool evens_out) {
  std::stable_sort(holders.begin(), holders.end(), [](const Holder& a, const Holder& b) {
    return a.slots.count() > b.slots.count();
  });
  const std::vector<uint32_t> shares = SharesOf(holders, evens_out);
  std::vector<uint32_t> counts;
  for (const Holder& holder : holders) counts.push_back(holder.slots.count());
  std::vector<Transfer> moves;
  size_t to = 0;
  for (size_t from = 0; from < holders.size(); ++from) {
    holders[from].slots.ForEach([&](Slot slot) {
      if (counts[from] <= shares[from]) return;
      while (counts[to] >= shares[to]) ++to;
      const bool goes_on = !moves.empty() && moves.back().from == holders[from].number &&
                           moves.back().to == holders[to].number;
      if (!goes_on) moves.push_back({holders[from].number, holders[to].number, {}});
      moves.back().slots.push_back(slot);
      --counts[from];
      ++counts[to];
    });
  }
  return moves;
}

}  // namespace gossamer::reconcile
