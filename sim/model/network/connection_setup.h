// ConnectionSetup performs TCP handshakes, including SYN retries and refusals.
//
// Thread safety: one thread at a time; each lane has its own and handles only refusals.
// Errors: reported to the sink as refused or timed-out links.
#ifndef GOSSAMER_SIM_MODEL_NETWORK_CONNECTION_SETUP_H_
#define GOSSAMER_SIM_MODEL_NETWORK_CONNECTION_SETUP_H_

#include <cstdint>
#include <span>
#include <vector>

#include "core/base/time.h"
#include "sim/engine/event_queue.h"
#include "sim/model/network/connection_table.h"
#include "sim/model/network/network_context.h"
#include "sim/model/network/packet_scheduler.h"
#include "sim/model/network/refusals.h"
#include "sim/model/network/socket_states.h"
#include "sim/model/network/stream_transfer.h"
#include "sim/model/network/tap_reporter.h"
#include "sim/model/network/topology.h"

namespace gossamer::sim {

class ConnectionSetup {
 public:
  ConnectionSetup(const NetworkContext& context, PacketScheduler* packets, SocketStates* sockets,
                  StreamTransfer* streams, const TapReporter* tap);

  void Open(uint32_t node, LinkId link, const Endpoint& address, Instant leave);
  // Does nothing, and returns false, unless the connect is certain to be refused.
  bool TryOpen(uint32_t node, LinkId link, const Endpoint& address, Instant leave);
  // Adds a connection without a handshake, as if it had been idle for long.
  void AddEstablished(uint32_t opener, LinkId out, uint32_t acceptor, LinkId in);

  // See the functions of Network with these names.
  bool KeepsRefusing(uint32_t node, uint32_t peer, const Endpoint& address) const;
  Instant RefuseInBulk(uint32_t node, uint32_t peer);
  void RefuseInBulk(uint32_t node, std::span<const uint32_t> peers, std::span<Instant> noticed);
  void ShowBulkRefusal(uint32_t node, uint32_t peer) const;

  // These handle kind::kSyn, kSynReply, kAccept, kSynRetry and kRefusals.
  void SynArrives(const TimedEvent& event);
  void SynReplyArrives(const TimedEvent& event);
  void AcceptArrives(const TimedEvent& event);
  void SynRetryDue(const TimedEvent& event);
  void RefusalsArrive(uint32_t node, uint64_t batch);

  // Counts the connects attempted so far.
  uint64_t connects() const { return connects_; }
  // Moves a lane's count here.
  void Absorb(ConnectionSetup* view);

 private:
  bool Refuses(uint32_t node, LinkId link, const Endpoint& address, Instant leave);
  // Returns when the opener notices the refusal of a SYN that leaves at `leave`.
  Instant SendRefusedSyn(uint32_t node, const Refusal& refusal, Instant leave, uint64_t bits) const;
  bool SynIsLost(const PathEffect& effect, uint64_t bits) const;
  void SendSyn(uint32_t index, uint32_t tries, Instant leave);
  // Schedules the next try, on behalf of the `end` at which the SYN was lost.
  void RetrySyn(uint32_t index, int end, uint32_t tries, Instant from);

  EventQueue* queue_;
  NetworkSink* sink_;
  ConnectionTable& table_;
  Refusals& refusals_;
  const Topology& topology_;
  PacketScheduler& packets_;
  SocketStates& sockets_;
  StreamTransfer& streams_;
  const TapReporter& tap_;
  std::vector<LinkId> refused_links_;  // scratch of RefusalsArrive
  uint64_t connects_ = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_NETWORK_CONNECTION_SETUP_H_
