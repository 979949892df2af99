// Network is TCP between simulated nodes, as far as a cluster bus can tell it from the real thing.
//
// Every connection is two in-order streams. A message arrives when its last byte does: after the
// node's serialisation delay, one latency draw, and 200 ms x 2^k per loss; never before what was
// sent earlier. Connects take one round trip, are refused where no process listens, and go
// unanswered where the host or the path is gone. A blocked path loses packets: streams stall and go
// on at the next retransmission. A lost host tells nobody; a dead process's kernel does, socket by
// socket. Nagle's algorithm and delayed acknowledgements act on the opener's stream where its
// socket lacks TCP_NODELAY.
//
// The model is simpler than life: there is one latency draw per message, no congestion control,
// segments are as large as messages, and losses are repaired by timeout only. Draws depend on
// (seed, link, packet), never on other links.
//
// This class dispatches to its parts, each of which calls only those below it:
//
//   ConnectionSetup, ConnectionTeardown  handshakes; closes, deaths, resets and keepalives
//   StreamTransfer                       sending, acknowledgements and retransmission
//   SocketStates                         backlogs, and the release of sockets and rows
//   PacketScheduler, TapReporter         arrival times; what a capture sees
//   Topology, Blackholes                 addresses, and which paths and connections work
//
// Thread safety: none, but see "Lanes". Errors: reported to the sink as links going down.
#ifndef GOSSAMER_SIM_MODEL_NETWORK_NETWORK_H_
#define GOSSAMER_SIM_MODEL_NETWORK_NETWORK_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>

#include "core/bus/message.h"
#include "core/cluster/cluster_node.h"
#include "sim/engine/event_queue.h"
#include "sim/model/network/blackholes.h"
#include "sim/model/network/connection_setup.h"
#include "sim/model/network/connection_table.h"
#include "sim/model/network/connection_teardown.h"
#include "sim/model/network/link_faults.h"
#include "sim/model/network/network_context.h"
#include "sim/model/network/packet_scheduler.h"
#include "sim/model/network/refusals.h"
#include "sim/model/network/socket_states.h"
#include "sim/model/network/stream_transfer.h"
#include "sim/model/network/tap_reporter.h"
#include "sim/model/network/topology.h"
#include "sim/model/network/transport.h"

namespace gossamer::sim {

class Network {
 public:
  // The kernels of both ends take so many bytes before the process has to queue.
  static constexpr uint64_t kKernelBytes = StreamTransfer::kKernelBytes;

  Network(const NetworkOptions& options, EventQueue* queue, TransportModel* transport,
          NetworkSink* sink);
  ~Network();
  Network(const Network&) = delete;
  Network& operator=(const Network&) = delete;

  // ---- Hosts and processes ----

  // Lets the bus listen at (ip, cport). An older address of the node is gone.
  void SetAddress(uint32_t node, const IpText& ip, uint16_t cport) {
    topology_.SetAddress(node, ip, cport);
  }
  const IpText& ip(uint32_t node) const { return topology_.ip(node); }
  // Leaves the node without an address until the next SetAddress.
  void ReleaseAddress(uint32_t node) { topology_.ReleaseAddress(node); }
  const Topology& topology() const { return topology_; }
  // Says whether a process runs and listens. Without one, connects are refused.
  void SetProcess(uint32_t node, bool up) { topology_.SetProcess(node, up); }
  void SetNodelay(uint32_t node, bool nodelay) { topology_.SetNodelay(node, nodelay); }
  // Says that the process died. Its kernel closes its connections, `nanos_each` for one, and the
  // listener after them; who connects before that reaches nobody. Linux closes the files of a
  // process from the last to the first, and a server opens its listener first. DEVIATION: the
  // connections' order is drawn at random, as nothing here knows which of a node's is the oldest.
  void CloseAll(uint32_t node, int64_t nanos_each = 0) { teardown_.CloseAll(node, nanos_each); }
  // Says that the host is gone, with its kernel; nobody is told. SetHostUp brings up a new kernel
  // that knows no connection.
  void LoseHost(uint32_t node);
  void SetHostUp(uint32_t node) { topology_.SetHost(node, true); }
  bool host_up(uint32_t node) const { return topology_.host_up(node); }
  // Says whether packets get from one to the other's client port and back.
  bool Reachable(uint32_t a, uint32_t b) const {
    return host_up(a) && host_up(b) && !topology_.faults().ClientPortBlocked(a, b);
  }

  // ---- Sockets, as a node's process uses them. What is sent leaves at `leave`, which is not
  // before now. ----

  void Open(uint32_t node, LinkId link, const Endpoint& address, Instant leave) {
    setup_.Open(node, link, address, leave);
  }
  void Send(uint32_t node, LinkId link, const MessageRef& message, Instant leave) {
    streams_.Send(node, link, message, leave);
  }
  void Close(uint32_t node, LinkId link, Instant leave) { teardown_.Close(node, link, leave); }
  // Returns the node at the other end, or kNobody.
  uint32_t PeerOf(uint32_t node, LinkId link) const;

  // Says whether `peer` has `address` and refuses every connect of `node`, until the version of the
  // topology changes or a link fault begins.
  bool KeepsRefusing(uint32_t node, uint32_t peer, const Endpoint& address) const {
    return setup_.KeepsRefusing(node, peer, address);
  }
  // Makes such a connect now, and returns when its refusal is noticed: at the time that Open would
  // give, but the sink is not notified. The caller then shows the refusal to the tap, if any.
  Instant RefuseInBulk(uint32_t node, uint32_t peer) { return setup_.RefuseInBulk(node, peer); }
  // Does the same for many peers, which is faster. REQUIRES: the spans have the same size.
  void RefuseInBulk(uint32_t node, std::span<const uint32_t> peers, std::span<Instant> noticed) {
    setup_.RefuseInBulk(node, peers, noticed);
  }
  void ShowBulkRefusal(uint32_t node, uint32_t peer) const { setup_.ShowBulkRefusal(node, peer); }
  bool has_tap() const { return packets_.options().tap != nullptr; }
  void DetachTap() { tap_ = TapReporter(nullptr, context_); }
  // No packet takes longer, without losses and faults.
  Duration max_latency() const;

  // Returns when a packet of a connection that is not the bus's arrives, behind one that arrives at
  // `previous`. It does not share a node's bandwidth with other connections.
  Instant ArrivalOf(const Packet& packet, Instant previous) const;

  // ---- Faults ----

  uint32_t AddFault(LinkFault fault);
  void RemoveFault(uint32_t number) { topology_.faults().Remove(number); }
  // Lets what is open now between the fault's sides carry nothing any more; new connections do.
  // Returns a number by which to end it; what another one holds stays silent then.
  uint32_t Blackhole(const LinkFault& fault) { return blackholes_.Begin(fault); }
  void EndBlackhole(uint32_t number) { blackholes_.End(number); }
  // Resets every connection between `node` and nodes for which `other` says yes.
  void ResetConnections(uint32_t node, const std::function<bool(uint32_t)>& other) {
    teardown_.ResetConnections(node, other);
  }

  // ---- Starts ----

  void Reserve(size_t connections, size_t links) { table_.Reserve(connections, links); }
  // Adds a connection that has been there for long.
  void AddEstablished(uint32_t opener, LinkId out, uint32_t acceptor, LinkId in) {
    setup_.AddEstablished(opener, out, acceptor, in);
  }

  // Carries out an event of one of the network's kinds.
  void Handle(const TimedEvent& event);
  // Gives back what an event that never happens owns.
  void Discard(const TimedEvent& event);

  // ---- Lanes ----

  // Makes a view of `whole` for a lane's thread (windows.h). It may deliver refusals, and do what
  // is local: what touches only the acting node's end of a connection, as the next three tell.
  Network(const Network& whole, EventQueue* queue, NetworkSink* sink);
  bool ArrivalIsLocal(const TimedEvent& message) const { return streams_.ArrivalIsLocal(message); }
  // These do nothing, and return false, unless they are local.
  bool TrySend(uint32_t node, LinkId link, const MessageRef& message, Instant leave) {
    return streams_.TrySend(node, link, message, leave);
  }
  bool TryOpen(uint32_t node, LinkId link, const Endpoint& address, Instant leave) {
    return setup_.TryOpen(node, link, address, leave);
  }
  // Moves a view's counts here.
  void Absorb(Network* view);
  // No packet arrives sooner after it was sent.
  Duration least_latency() const;
  // Until then a message may arrive at a lost host, which acts on its sender at once.
  Instant lost_messages_until() const { return lost_messages_until_; }

  const ConnectionTable& connections() const { return table_; }
  const Refusals& refusals() const { return state_->refusals; }
  uint64_t connects() const { return setup_.connects(); }
  size_t memory_bytes() const {
    return table_.memory_bytes() + sockets_.backlogs().memory_bytes() +
           state_->refusals.memory_bytes();
  }

 private:
  void Sweep(uint64_t fault);

  std::shared_ptr<NetworkState> state_;
  NetworkContext context_;
  PacketScheduler packets_;
  ConnectionTable& table_ = state_->table;
  Topology& topology_ = state_->topology;
  TapReporter tap_{packets_.options().tap, context_};
  SocketStates sockets_{context_, &packets_};
  StreamTransfer streams_{context_, &packets_, &sockets_, &tap_};
  ConnectionSetup setup_{context_, &packets_, &sockets_, &streams_, &tap_};
  ConnectionTeardown teardown_{context_, &packets_, &sockets_, &streams_, &tap_};
  Blackholes blackholes_{&table_};
  Instant lost_messages_until_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_NETWORK_NETWORK_H_
