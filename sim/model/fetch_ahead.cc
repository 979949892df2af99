#include "sim/model/fetch_ahead.h"

#include <variant>

#include "core/base/cache_line.h"
#include "sim/model/kinds.h"

namespace gossamer::sim {
namespace {

// A message that will arrive soon, if `message` is not null.
struct Coming {
  const Message* message = nullptr;
  const Host* host = nullptr;
  const TimedEvent* event = nullptr;
};

Coming ComingAfter(size_t events, const EventQueue& queue, const Hosts& hosts) {
  const TimedEvent* event = queue.Peek(events);
  if (event == nullptr || event->kind != kind::kMessage) return {};
  return {TransportModel::Peek(event->data), &hosts.host(event->destination()), event};
}

void FetchRefusals(const EventQueue& queue, const Refusals& refusals, const Hosts& hosts) {
  const auto after = [&queue](size_t events) {
    const TimedEvent* event = queue.Peek(events);
    return event != nullptr && event->kind == kind::kRefusals ? event : nullptr;
  };
  if (const TimedEvent* event = after(3))
    __builtin_prefetch(&refusals.batch(event->index, event->data));
  const TimedEvent* event = after(1);
  if (event == nullptr || !hosts.running(event->index)) return;
  const State& state = hosts.host(event->index).node->state();
  for (const Refusal& refusal : refusals.batch(event->index, event->data)) {
    state.links.Prefetch(refusal.link);
    // Where nobody has come or gone, nodes and their names are numbered alike.
    if (refusal.peer < state.peers.row_count())
      __builtin_prefetch(&state.peers.hot()[refusal.peer], 1);
  }
}

}  // namespace

void FetchAhead(const EventQueue& queue, const Network& network, const Hosts& hosts) {
  FetchRefusals(queue, network.refusals(), hosts);
  const ConnectionTable& connections = network.connections();
  if (const Coming c = ComingAfter(2, queue, hosts); c.message != nullptr) {
    PrefetchBytes(c.message, sizeof(Message));
    PrefetchBytes(c.host, 3 * kCacheLineBytes);
    __builtin_prefetch(&connections[c.event->index]);
  }
  if (const Coming c = ComingAfter(1, queue, hosts); c.message != nullptr && c.host->node) {
    PrefetchBytes(&c.host->node->state(), sizeof(State) - sizeof(SlotSet));
  }
  if (const Coming c = ComingAfter(0, queue, hosts); c.message != nullptr && c.host->node) {
    const State& state = c.host->node->state();
    const LinkId link{connections[c.event->index].link[1 - (c.event->flags & kind::kEndBit)]};
    state.links.Prefetch(link);
    connections.Prefetch(c.event->destination(), link);
    const NodeKey sender = c.message->header.sender;
    if (sender.value < state.peers.row_count()) state.peers.Prefetch(sender);
    if (const auto* heartbeat = std::get_if<Heartbeat>(&c.message->body)) {
      PrefetchBytes(heartbeat->gossip.data(), heartbeat->gossip.size() * sizeof(GossipEntry));
      if (heartbeat->extensions)
        PrefetchBytes(heartbeat->extensions.get(), sizeof(SharedExtensions));
    }
  }
}

}  // namespace gossamer::sim
