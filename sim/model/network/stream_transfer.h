// StreamTransfer carries the messages and the FIN of each direction of a connection, in order.
//
// It holds them back during the handshake, for Nagle's algorithm and while the path is blocked, and
// retransmits until the path heals or the kernel gives up. Thread safety: one thread at a time;
// each lane has its own and does only what is local. Errors: reported to the sink as links going
// down.
#ifndef GOSSAMER_SIM_MODEL_NETWORK_STREAM_TRANSFER_H_
#define GOSSAMER_SIM_MODEL_NETWORK_STREAM_TRANSFER_H_

#include <cstdint>

#include "core/base/time.h"
#include "core/bus/message.h"
#include "sim/engine/event_queue.h"
#include "sim/model/network/backlog.h"
#include "sim/model/network/connection_table.h"
#include "sim/model/network/network_context.h"
#include "sim/model/network/packet_scheduler.h"
#include "sim/model/network/socket_states.h"
#include "sim/model/network/tap_reporter.h"
#include "sim/model/network/topology.h"
#include "sim/model/network/transport.h"

namespace gossamer::sim {

class StreamTransfer {
 public:
  // The kernels of both ends take so many bytes before the process has to queue.
  static constexpr uint64_t kKernelBytes = 1u << 20;

  StreamTransfer(const NetworkContext& context, PacketScheduler* packets, SocketStates* sockets,
                 const TapReporter* tap);

  // Does nothing if the process no longer has `link`.
  void Send(uint32_t node, LinkId link, const MessageRef& message, Instant leave);
  // Ends the stream of `end`, behind its backlog.
  void SendFin(uint32_t index, int end, bool reset, Instant leave);
  // Sends the whole backlog at once. REQUIRES: the socket has one.
  void Flush(uint32_t index, int end, Instant leave);

  // Handles kind::kMessage.
  void MessageArrives(const TimedEvent& event);
  // Handles kind::kRetransmit and kind::kAck.
  void Retransmit(const TimedEvent& event);

  // Local means that only the acting node's end of the connection is touched.
  bool ArrivalIsLocal(const TimedEvent& message) const;
  // Does nothing, and returns false, unless sending is local.
  bool TrySend(uint32_t node, LinkId link, const MessageRef& message, Instant leave);

 private:
  void SendHeldBack(uint32_t index, int end, const MessageRef& message, Instant leave);
  // Says whether no process has the other end of the connection, nor ever will.
  bool PeerIsGone(const Connection& row, int end) const;
  void Append(uint32_t index, int end, Backlog* backlog, const MessageRef& message);
  void Transmit(uint32_t index, int end, const MessageRef& message, Instant leave);
  void Deliver(uint32_t index, int end, const MessageRef& message, Instant leave);
  void Stall(uint32_t index, int end, const MessageRef& message, Instant leave);
  void GiveUp(uint32_t index, int end);
  Instant AckTime(uint32_t index) const;
  void OnAck(uint32_t index);

  EventQueue* queue_;
  TransportModel* transport_;
  NetworkSink* sink_;
  ConnectionTable& table_;
  const Topology& topology_;
  PacketScheduler& packets_;
  SocketStates& sockets_;
  BacklogTable& backlogs_;
  const TapReporter& tap_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_NETWORK_STREAM_TRANSFER_H_
