// ReachedLimits lists when a setting has really held a node back, as far as its samples show. A
// limit that is only configured is not listed. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_DATA_REACHED_LIMITS_H_
#define GOSSAMER_SIM_CHECK_DATA_REACHED_LIMITS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/check/common/verdict.h"
#include "sim/clients/sample.h"
#include "sim/scenario/types/node_settings.h"

namespace gossamer::sim::judge {

// The event of the one limit that also keeps clients out.
inline constexpr char kReachedMaxClients[] = "reached maxclients";

class ReachedLimits {
 public:
  // The running replicas of a node's shard. Counting them is slow, and rarely needed.
  struct Replicas {
    int64_t running = 0;
    int64_t without_link = 0;
  };
  using CountReplicas = absl::FunctionRef<Replicas()>;

  void OnStart(Instant at, uint32_t node) { nodes_[node].last = {at, {}}; }
  void OnSample(Instant at, const Sample& sample, const NodeSettings& settings,
                CountReplicas replicas);

  // Returns a limit that the node, or any for ExemptionCause::kAllNodes, has reached in the period,
  // or null. The pointer is valid until the next sample.
  const ExemptionCause* Find(uint32_t node, Instant from, Instant to) const;

 private:
  struct Last {
    Instant at;
    LimitCounts counts;
  };
  struct Node {
    Last last;
    std::map<std::string_view, size_t> open;  // the limits of the last sample, in reached_
  };

  std::map<uint32_t, Node> nodes_;
  std::vector<ExemptionCause> reached_;
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_REACHED_LIMITS_H_
