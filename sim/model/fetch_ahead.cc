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

}  // namespace

void FetchAhead(const EventQueue& queue, const Network& network, const Hosts& hosts) {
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
