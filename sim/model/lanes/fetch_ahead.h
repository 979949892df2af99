// FetchAhead() prefetches the memory that the next events will need while the current one runs.
//
// Each message of a large cluster touches the memory of another pair of nodes, and one address
// leads to the next. So it goes in stages, each of which reads only what the one before has
// fetched. It changes nothing but speed. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_LANES_FETCH_AHEAD_H_
#define GOSSAMER_SIM_MODEL_LANES_FETCH_AHEAD_H_

#include <cstddef>

#include "sim/engine/event_queue.h"
#include "sim/model/host/hosts.h"
#include "sim/model/network/network.h"

namespace gossamer::sim {

// Smaller clusters fit in the CPU cache.
inline constexpr size_t kNodesBeyondCache = 200;

// `popped` is the event that the queue has just given.
void FetchAhead(const TimedEvent& popped, EventQueue* queue, const Network& network,
                const Hosts& hosts);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_LANES_FETCH_AHEAD_H_
