// ServiceTimes say what the cluster offered to an application during a run. Thread safety: values.
#ifndef GOSSAMER_SIM_CHECK_APP_SERVICE_TIMES_H_
#define GOSSAMER_SIM_CHECK_APP_SERVICE_TIMES_H_

#include <cstdint>
#include <set>
#include <vector>

#include "core/base/time.h"

namespace gossamer::sim::app {

struct ServiceTimes {
  struct Period {
    Instant from;
    Instant until = kNever;
  };

  Instant end;
  std::vector<Period> down;           // some slot is not served; sorted and disjoint
  std::vector<Instant> disturbances;  // faults, their ends, actions and restarts; sorted
  std::vector<int32_t> shard_of_slot;
  std::set<int64_t> hit_shards;   // have been without a server
  std::set<int64_t> down_shards;  // are not served at the end
  // By node: when its last process ended, or kNever if it is not live at the end.
  std::vector<Instant> gone_at;
  // How long every slot has to be served before an application that is not back has failed.
  Duration grace;
  std::vector<int64_t> shard_of_node = {};
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_SERVICE_TIMES_H_
