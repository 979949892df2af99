// The cluster member and the data node exchange these values: a ClusterUpdate one way, a DataStatus
// the other. Either can arrive late. Thread safety: values.
#ifndef GOSSAMER_CORE_NODE_ENVIRONMENT_CLUSTER_UPDATE_H_
#define GOSSAMER_CORE_NODE_ENVIRONMENT_CLUSTER_UPDATE_H_

#include <memory>
#include <variant>
#include <vector>

#include "core/base/time.h"
#include "core/cluster/state/state.h"
#include "core/commands/state/routing.h"
#include "core/slots/slot_set.h"

namespace gossamer::server {

namespace order {

struct Route {
  std::shared_ptr<const Routing> routing;
};
struct ServeUntil {
  Instant lease_end;
};
// How far a restarted primary is with comparing its data with those of its replicas.
struct DataCheck {
  bool running = false;
  NodeKey copy_source;  // ClusterNode::copy_source()

  friend bool operator==(const DataCheck&, const DataCheck&) = default;
};
struct Follow {
  bool full_sync = false;  // the present data are of no use
  Endpoint address = {};   // of the primary at that time
};
struct StopFollowing {};
// Continue as a primary, with a new replication ID.
struct Promote {};
// A time in the past ends the pause.
struct PauseWrites {
  Instant until;
};
// Publish the status, then call MemberPort::ConfirmPause.
struct ConfirmPause {};
struct DropSlots {
  std::shared_ptr<const SlotSet> slots;
};
struct FlushData {};

}  // namespace order

using ClusterOrder = std::variant<order::Route, order::ServeUntil, order::DataCheck, order::Follow,
                                  order::StopFollowing, order::Promote, order::PauseWrites,
                                  order::ConfirmPause, order::DropSlots, order::FlushData>;

// What one turn of the member asks of the data node. No command runs between its orders.
using ClusterUpdate = std::vector<ClusterOrder>;

struct DataStatus {
  DataFacts facts;
  // The data are those of some offset in this shard's replication stream. Otherwise the node must
  // not be elected.
  bool complete = true;
  // The shard replicates synchronously, so no member may leave it without an operator.
  bool stays_in_shard = false;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_ENVIRONMENT_CLUSTER_UPDATE_H_
