// FindObstacle explains why a group has no primary. Thread safety: that of the Members.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_OBSTACLE_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_OBSTACLE_H_

#include <cstdint>
#include <string>

#include "tools/guest/cluster/group/members.h"

namespace gossamer::guest {

struct Obstacle {
  enum class Kind : uint8_t {
    kRoutine,  // every failover goes through it
    kDelay,
    kLasting,  // waiting does not help
  };

  std::string text;
  Kind kind = Kind::kRoutine;
};

// REQUIRES: the named server is down, no primary, or out of the Sentinels' reach.
Obstacle FindObstacle(const Members& members);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_OBSTACLE_H_
