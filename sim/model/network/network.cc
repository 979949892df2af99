#include "sim/model/network/network.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "sim/model/common/kinds.h"

namespace gossamer::sim {

Network::Network(const NetworkOptions& options, EventQueue* queue, TransportModel* transport,
                 NetworkSink* sink)
    : state_(std::make_shared<NetworkState>(options.nodes)),
      context_{state_.get(), queue, transport, sink},
      packets_(options, context_) {
  packets_.ScheduleSweep();
}

Network::Network(const Network& whole, EventQueue* queue, NetworkSink* sink)
    : state_(whole.state_),
      context_{state_.get(), queue, whole.context_.transport, sink},
      packets_(whole.packets_.options(), context_) {}

Network::~Network() = default;

void Network::LoseHost(uint32_t node) {
  lost_messages_until_ = packets_.last_arrival();
  teardown_.LoseHost(node);
}

uint32_t Network::PeerOf(uint32_t node, LinkId link) const {
  const uint32_t index = table_.Find(node, link);
  return index == ConnectionTable::kNone ? kNobody : table_[index].node[link.inbound() ? 0 : 1];
}

Instant Network::ArrivalOf(const Packet& packet, Instant previous) const {
  const LinkFaults& faults = state_->topology.faults();
  return packets_.Unshared(packet, previous, faults.any() ? faults.On(packet) : PathEffect{});
}

uint32_t Network::AddFault(LinkFault fault) {
  const bool blocks = fault.kind == LinkFault::Kind::kBlock;
  const uint32_t number = topology_.faults().Add(std::move(fault));
  const Duration keepalive = packets_.options().keepalive;
  if (blocks && keepalive > Duration{}) {
    context_.queue->Add(context_.queue->now() + keepalive, kWorldActor, kWorldActor,
                        {.data = uint64_t{number} + 1, .kind = kind::kSweep});
  }
  return number;
}

void Network::Sweep(uint64_t fault) {
  if (fault == 0) return packets_.SweepMarks();
  // The fault has blocked paths for a whole keepalive period, unless it has ended.
  if (topology_.faults().Active(static_cast<uint32_t>(fault - 1))) teardown_.TimeOutBlocked();
}

void Network::Handle(const TimedEvent& event) {
  switch (event.kind) {
    case kind::kMessage:
      return streams_.MessageArrives(event);
    case kind::kFin:
    case kind::kReset:
      return teardown_.FinArrives(event);
    case kind::kSyn:
      return setup_.SynArrives(event);
    case kind::kSynReply:
      return setup_.SynReplyArrives(event);
    case kind::kRefusals:
      return setup_.RefusalsArrive(event.index, event.data);
    case kind::kAccept:
      return setup_.AcceptArrives(event);
    case kind::kSynRetry:
      return setup_.SynRetryDue(event);
    case kind::kReap:
      return sockets_.Reap(event.index);
    case kind::kRetransmit:
    case kind::kAck:
      return streams_.Retransmit(event);
    case kind::kKeepalive:
      return teardown_.KeepaliveDue(event);
    case kind::kSweep:
      return Sweep(event.data);
    default:
      GOSSAMER_CHECK(false);
  }
}

void Network::Discard(const TimedEvent& event) {
  if (event.kind == kind::kMessage) context_.transport->Drop(event.data);
}

void Network::Absorb(Network* view) {
  setup_.Absorb(&view->setup_);
  packets_.Absorb(view->packets_);
}

Duration Network::max_latency() const {
  return std::max(packets_.options().latency.max(), packets_.options().between_zones.max());
}

Duration Network::least_latency() const {
  return std::min(packets_.options().latency.min(), packets_.options().between_zones.min());
}

}  // namespace gossamer::sim
