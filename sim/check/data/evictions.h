// Evictions says when each binary has evicted keys, and how many. Which keys it chose cannot be
// seen from outside. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_DATA_EVICTIONS_H_
#define GOSSAMER_SIM_CHECK_DATA_EVICTIONS_H_

#include <cstdint>
#include <map>
#include <vector>

#include "core/base/time.h"
#include "sim/clients/sample.h"

namespace gossamer::sim::judge {

class Evictions {
 public:
  struct Period {
    uint32_t node = 0;
    Instant from;
    Instant until = kNever;
    int64_t keys = 0;  // 0: the node was near its limit, and could not be asked afterwards
  };

  // Returns how many keys the node has evicted since its last sample; negative if that is unknown.
  int64_t OnSample(Instant at, uint32_t node, EvictionState state);
  void OnStop(Instant at, uint32_t node);
  std::vector<Period> Periods() const;

 private:
  struct LastSample {
    Instant at;
    EvictionState state;
  };

  std::map<uint32_t, LastSample> last_;  // by node
  std::vector<Period> periods_;
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_EVICTIONS_H_
