// An Observation says where and when a key was seen. Thread safety: values.
#ifndef GOSSAMER_SIM_CHECK_DATA_OBSERVATION_H_
#define GOSSAMER_SIM_CHECK_DATA_OBSERVATION_H_

#include <cstdint>

#include "core/base/time.h"

namespace gossamer::sim::judge {

inline constexpr uint32_t kNoNode = 0xffff;

// A node has served a key at that time.
struct Observation {
  uint32_t node = kNoNode;
  Instant at;
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_OBSERVATION_H_
