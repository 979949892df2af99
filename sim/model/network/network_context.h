// What the parts of a Network (network.h) share: its options, its sink and its state.
//
// Thread safety: see Network. Errors: none.
#ifndef GOSSAMER_SIM_MODEL_NETWORK_NETWORK_CONTEXT_H_
#define GOSSAMER_SIM_MODEL_NETWORK_NETWORK_CONTEXT_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "core/bus/codec.h"
#include "core/bus/message.h"
#include "core/cluster/cluster_node.h"
#include "sim/engine/event_queue.h"
#include "sim/engine/quantiles.h"
#include "sim/model/network/connection_table.h"
#include "sim/model/network/network_tap.h"
#include "sim/model/network/refusals.h"
#include "sim/model/network/topology.h"
#include "sim/model/network/transport.h"

namespace gossamer::sim {

// A NetworkSink is told what arrives, at the instant of arrival. No call may call back into the
// network's Handle.
class NetworkSink {
 public:
  virtual ~NetworkSink() = default;
  virtual void OnMessage(uint32_t node, LinkId link, uint32_t from, MessageRef message) = 0;
  virtual void OnBadFrame(uint32_t node, LinkId link, FrameError error) = 0;
  virtual void OnLinkUp(uint32_t node, LinkId link, uint32_t peer) = 0;
  virtual void OnLinkDown(uint32_t node, LinkId link, LinkError error) = 0;
  // Equivalent to OnLinkDown with kRefused for each of `links`.
  virtual void OnRefused(uint32_t node, std::span<const LinkId> links) = 0;
  // Tells that the process has `bytes` queued on `link` beyond what its kernel takes.
  virtual void OnQueue(uint32_t node, LinkId link, uint64_t bytes) = 0;
  // Says whether there is room in the queue of connections to accept.
  virtual bool CanAccept(uint32_t node) = 0;
  // Precedes OnMessage if a fault has changed the message.
  virtual void OnCorrupted(uint32_t /*node*/, uint32_t /*from*/, const Message& /*message*/) {}
};

struct NetworkOptions {
  uint64_t seed = 1;
  size_t nodes = 0;
  std::vector<uint16_t> zone;  // by node; empty: one zone
  Quantiles latency;           // one way, within a zone
  Quantiles between_zones;
  uint32_t loss_ppm = 0;
  uint64_t bytes_per_s = 0;       // what one node can send, 0: no limit
  Duration keepalive;             // idle time after which an acceptor detects a dead connection
  bool refuses_vanished = false;  // refuse connects to an address that a node has given up
  NetworkTap* tap = nullptr;      // observes arriving packets
};

// The state that the views of lanes share with the whole network.
struct NetworkState {
  explicit NetworkState(size_t nodes)
      : table(nodes), refusals(nodes), topology(nodes), sending_until_ns(nodes) {}
  ConnectionTable table;
  Refusals refusals;
  Topology topology;
  // By node, if bandwidth is limited. Microseconds are too coarse: 15 Gbit/s send a FAIL in 1.2.
  std::vector<int64_t> sending_until_ns;
};

// All of these outlive the parts that are given the context.
struct NetworkContext {
  NetworkState* state = nullptr;
  EventQueue* queue = nullptr;
  TransportModel* transport = nullptr;
  NetworkSink* sink = nullptr;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_NETWORK_NETWORK_CONTEXT_H_
