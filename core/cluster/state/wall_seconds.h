// The times in gossip entries. Thread safety: a value.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_WALL_SECONDS_H_
#define GOSSAMER_CORE_CLUSTER_STATE_WALL_SECONDS_H_

#include <cstdint>

#include "core/cluster/state/state.h"

namespace gossamer {

// Turns ticks of the peer table into the whole seconds of the wall clock that entries carry.
class WallSeconds {
 public:
  explicit WallSeconds(const Turn& t) {
    const int64_t at_tick_0_ms = t.now.wall.ms() - t.ms + t.s.peers.base_ms();
    offset_s_ = static_cast<uint32_t>(at_tick_0_ms / 1000);
    offset_rest_ms_ = static_cast<uint32_t>(at_tick_0_ms % 1000);
  }
  uint32_t Of(uint32_t tick) const {
    return (offset_s_ + (offset_rest_ms_ + tick) / 1000) & -static_cast<uint32_t>(tick != 0);
  }

 private:
  uint32_t offset_s_;
  uint32_t offset_rest_ms_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_WALL_SECONDS_H_
