// The results of the checks that look into the data planes of simulated nodes. SOURCE:
// sim/README.md, "Checkers of node state". Thread safety: values.
#ifndef GOSSAMER_SIM_NODE_DATA_VERDICT_H_
#define GOSSAMER_SIM_NODE_DATA_VERDICT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "core/base/time.h"

namespace gossamer::sim {

enum class DataRule : uint8_t {
  kInternalState,
  kNeededEviction,
  kOwnedKeys,
  kSyncRules,
  kDiskWaits
};
inline constexpr size_t kDataRules = static_cast<size_t>(DataRule::kDiskWaits) + 1;

struct DataVerdict {
  struct Violation {
    Instant at;
    uint32_t node = 0;
    std::string text;
  };

  uint64_t judged = 0;                // how often the rule was checked
  std::vector<Violation> violations;  // by time; at most one for each process
  uint64_t overruled = 0;  // among `judged`: the rule was broken because of an operator's command
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_DATA_VERDICT_H_
