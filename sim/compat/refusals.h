// The Refusals functions of 0.1.0, in which a batch lasts until it is taken.
#ifndef GOSSAMER_SIM_COMPAT_REFUSALS_H_
#define GOSSAMER_SIM_COMPAT_REFUSALS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/model/network/refusals.h"

namespace gossamer::sim {

// With the time held at zero, no batch expires by itself.
inline bool Refusals::Add(uint32_t node, Instant noticed, Refusal refusal) {
  return Add(node, Instant{}, noticed, refusal).has_value();
}

inline void Refusals::Take(uint32_t node, Instant noticed, std::vector<Refusal>* taken) {
  taken->clear();
  Waiting& waiting = waiting_[node];
  const auto found = std::ranges::find(waiting.noticed, noticed);
  if (found == waiting.noticed.end()) return;
  const Batch& refusals = waiting.batches[static_cast<size_t>(found - waiting.noticed.begin())];
  taken->assign(refusals.begin(), refusals.end());
  *found = Instant{-1};  // in the past, so that Add reuses the batch
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_REFUSALS_H_
