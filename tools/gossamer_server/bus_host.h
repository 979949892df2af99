// A BusHost hosts one ClusterNode on real sockets, a real clock and a real file.
//
// It is the counterpart of the simulator's host: it feeds the core with inputs and carries out its
// effects, and decides nothing about the cluster. Each wake-up of a socket or timer is one turn.
// What peers may make the host hold is bounded: a frame by the codec's limit and all unfinished
// ones by kMostInputBytes, a link's output by kMostOutputBytes, inbound links by kMostInboundLinks,
// of which those that have not shown whose they are give way to new ones. Saves happen on another
// thread; a vote waits for its save, heartbeats never do. The keys are on a thread of their own,
// too (DataSide): a member whose keys make no progress for data-plane-stall-timeout falls silent,
// so that others take over. Thread safety: all calls on the thread that runs the io_context.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_HOST_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_HOST_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "asio/io_context.hpp"
#include "core/cluster/cluster_node.h"
#include "tools/gossamer_server/data_side.h"
#include "tools/gossamer_server/log.h"
#include "tools/gossamer_server/message_queue.h"
#include "tools/gossamer_server/server_config.h"

namespace gossamer::server {

// BusFacts are what the INFO command tells of the bus.
struct BusFacts {
  size_t links = 0;
  uint64_t link_bytes = 0;  // held by links: output that waits, frames that are incomplete
  uint64_t saves_failed = 0;
};

// A PacketFilter says which messages that arrive a test wants lost: -1 none, -2 all, else those of
// this type.
struct PacketFilter {
  static constexpr int kNone = -1;
  static constexpr int kAll = -2;
  int type = kNone;
  bool close_link = false;    // and the link with it
  bool no_new_links = false;  // those that this node opens fail
};

class BusHost {
 public:
  static constexpr size_t kMostOutputBytes = size_t{256} << 20;
  static constexpr size_t kMostInboundLinks = 20000;
  // All links together hold so many bytes of unfinished frames at most. Whoever exceeds it with
  // more than kSmallInput of its own is ended.
  static constexpr size_t kMostInputBytes = size_t{512} << 20;
  static constexpr size_t kSmallInput = size_t{64} << 10;

  // `config`, `log` and `io` outlive the host.
  BusHost(const ServerConfig& config, Log* log, asio::io_context* io);
  ~BusHost();
  BusHost(const BusHost&) = delete;
  BusHost& operator=(const BusHost&) = delete;

  // Reads nodes.conf, listens, and starts the node. `data` outlives the host.
  absl::Status Start(DataSide* data);
  // Saves and closes everything.
  void Stop();

  CommandReply Command(const ClusterCommand& command, const std::vector<SlotKeys>& keys);
  void Configure(const ClusterOptions& options);
  const ClusterNode& node() const;
  // Returns the client address of this node's primary, or of the replica whose data it is to copy;
  // an empty ip while that is unknown.
  Endpoint primary() const;
  // Returns ClusterNode::accepts_replicas(), and reports a refused request to the node.
  bool AcceptsReplica(const SyncRequest& request);
  // Runs CLUSTER FAILOVER FORCE, which a primary asks of its replica before it shuts down.
  void TakeOver();
  // Sends messages of clients to the subscribers of other nodes, or of this shard's.
  void Publish(const std::vector<ChannelMessage>& messages);
  // Says that further messages should wait for a link; see BusLink::IsCongested.
  bool congested() const;
  BusFacts facts() const;
  // Has the counters of CLUSTER INFO begin at 0.
  void ResetCounters();
  // Ends the links that this member opened to `node`, and those that `node` opened.
  void KillLinks(NodeKey node, bool outbound, bool inbound);
  PacketFilter& packet_filter();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_HOST_H_
