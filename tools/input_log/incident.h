// ReadIncident() concludes from one node's input log what happened to its cluster.
//
// It finds causes, such as a process that ended. What the protocol makes of them is left to a
// simulation. One node does not see everything: a silence of less than the node timeout goes
// unnoticed, and the beginning of a longer one is known to half of that. The bytes of the log are
// not trusted. SOURCE: tools/manual/server/monitoring.md. Thread safety: a pure function.
#ifndef GOSSAMER_TOOLS_INPUT_LOG_INCIDENT_H_
#define GOSSAMER_TOOLS_INPUT_LOG_INCIDENT_H_

#include <cstdint>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/cluster/settings/options.h"
#include "core/cluster/text/nodes_conf.h"
#include "tools/input_log/input_replay.h"

namespace gossamer {

struct Sighting {
  enum class Kind : uint8_t {
    kEnded,           // both links were closed from its side
    kStopped,         // silent, but its host accepts connections; or the recorded node was paused
    kUnreachable,     // silent, and so is its machine
    kLinkCut,         // silent, while others hear it
    kReturned,        // it had failed before the log begins
    kFailover,        // by CLUSTER FAILOVER
    kForcedFailover,  // the same with FORCE
    kTakeover,        // the same with TAKEOVER
    kPromoted,        // the only kind that is a result and no cause
  };

  Kind kind = Kind::kEnded;
  NodeName node;
  Instant at;
  Instant until = kNever;  // when an absent node was heard again
};

struct Incident {
  ReplayedNode replay;
  // The node's view just before the first cause; without any, at the end of the log.
  Now begin;
  NodesConf layout;
  ClusterOptions options;
  // From `begin` on, by rising time, of the nodes in `layout`.
  std::vector<Sighting> sightings;
  // After `begin` nodes came or went, or slots moved between shards. No sighting tells of that.
  bool reshaped = false;
};

// Takes what ReplayNode takes and has its errors. It is an error, too, if the log has no input.
absl::StatusOr<Incident> ReadIncident(std::string_view previous, std::string_view segment);

}  // namespace gossamer

#endif  // GOSSAMER_TOOLS_INPUT_LOG_INCIDENT_H_
