// A MemberPort is how the data node reaches the cluster member, which runs on another thread.
//
// Calls that return something wait for the member. That cannot deadlock, as the member never waits
// for the data node. The member starts when the data are loaded; until then only PublishStatus,
// lease_end, Publish and backlogged may be called. Thread safety: the data lock is held.
#ifndef GOSSAMER_CORE_NODE_ENVIRONMENT_MEMBER_PORT_H_
#define GOSSAMER_CORE_NODE_ENVIRONMENT_MEMBER_PORT_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/cluster/cluster_node.h"
#include "core/node/environment/cluster_update.h"

namespace gossamer::server {

// A Pub/Sub message.
struct ChannelMessage {
  bool sharded = false;
  std::string channel;
  std::string text;

  size_t memory_bytes() const { return sizeof(*this) + channel.size() + text.size(); }
};

// BusFacts are what the INFO command shows of the bus.
struct BusFacts {
  size_t links = 0;
  uint64_t link_bytes = 0;  // held by links: output that waits, frames that are incomplete
  uint64_t saves_failed = 0;
};

class MemberPort {
 public:
  virtual ~MemberPort() = default;

  // ---- Blocking calls ----

  virtual CommandReply Command(const ClusterCommand& command,
                               const std::vector<SlotKeys>& keys) = 0;
  // Calls `read` between two turns of the member.
  virtual void Inspect(absl::FunctionRef<void(const ClusterNode&)> read) = 0;
  // Returns ClusterNode::accepts_replicas(), and reports a refused request to the member.
  virtual bool AcceptsReplica(const SyncRequest& request) = 0;
  // Gives the member the cluster options that the configuration has now.
  virtual void Configure() = 0;
  virtual BusFacts facts() = 0;
  // Has the counters of CLUSTER INFO begin at 0.
  virtual void ResetCounters() = 0;
  // Runs a DEBUG subcommand about bus links. Returns an empty text or an error, and nothing for a
  // subcommand that it does not know.
  virtual std::optional<std::string> Debug(const std::vector<std::string>& words) = 0;

  // ---- Non-blocking calls ----

  virtual void PublishStatus(const DataStatus& status) = 0;
  // Answers one order::ConfirmPause.
  virtual void ConfirmPause() = 0;
  // Runs CLUSTER FAILOVER FORCE, which a primary asks of its replica before it shuts down.
  virtual void TakeOver() = 0;
  // Returns the end of the latest lease, which can be ahead of the updates while a long command
  // runs. It is never kNever: the end of the need for a lease must not arrive before the routing
  // that justifies it.
  virtual Instant lease_end() const = 0;
  // Sends a message to the subscribers of other nodes. Far above the mark of backlogged() it
  // blocks, as a script or a transaction cannot be paused.
  virtual void Publish(ChannelMessage message) = 0;
  // Says that clients which publish have to be paused. The host begins a turn when that is over.
  virtual bool backlogged() const = 0;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_ENVIRONMENT_MEMBER_PORT_H_
