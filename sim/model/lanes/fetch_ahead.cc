#include "sim/model/lanes/fetch_ahead.h"

#include <cstddef>
#include <optional>
#include <span>
#include <variant>

#include "core/base/cache_line.h"
#include "sim/model/common/kinds.h"

namespace gossamer::sim {
namespace {

// ---- What every turn needs, stage by stage ----

// Fetches the fields of one object from `first` up to the beginning of `last`.
void FetchFields(const void* first, const void* last) {
  const auto bytes = static_cast<const char*>(last) - static_cast<const char*>(first);
  PrefetchBytes(first, static_cast<size_t>(bytes) + kCacheLineBytes);
}

void FetchHost(const Hosts& hosts, uint32_t node) {
  const Host& host = hosts.host(node);
  FetchFields(&host, &host.disk);
  PrefetchLine(&host.rules.cron_drifts);
  PrefetchLine(&host.loaded);
  hosts.replication().Prefetch(node);
}

const State* StateOf(const Hosts& hosts, uint32_t node) {
  return hosts.running(node) ? &hosts.host(node).node->state() : nullptr;
}

void FetchState(const Hosts& hosts, uint32_t node) {
  if (const State* state = StateOf(hosts, node)) {
    FetchFields(state, &state->slots);
    FetchFields(&state->absent_replicas, &state->clock_step);
    if (hosts.data_plane().has_threads()) hosts.data_plane().Prefetch(node);
  }
  const uint32_t source = hosts.replication().source(node);
  if (source < hosts.size()) hosts.replication().Prefetch(source);
}

// A replica's header tells of its primary, too.
void FetchOwnFacts(const State& state) {
  const PeerFacts& mine = state.peers.facts(state.myself);
  PrefetchBytes(&mine, 2 * kCacheLineBytes);
  if (mine.replicaof.value < state.peers.row_count()) state.peers.Prefetch(mine.replicaof);
}

// ---- Crons ----

void FetchTicks(const EventQueue& queue, const Hosts& hosts) {
  if (const std::optional<uint32_t> node = queue.PeekTick(3)) FetchHost(hosts, *node);
  if (const std::optional<uint32_t> node = queue.PeekTick(2)) FetchState(hosts, *node);
  const auto after = [&](size_t ticks) {
    const std::optional<uint32_t> node = queue.PeekTick(ticks);
    return node ? StateOf(hosts, *node) : nullptr;
  };
  if (const State* state = after(1)) {
    state->peers.Prefetch(state->myself);
    state->peers.PrefetchCron();
  }
  if (const State* state = after(0)) FetchOwnFacts(*state);
}

// ---- Messages and refusals ----

const Message* MessageOf(const TimedEvent& event) {
  return event.kind == kind::kMessage ? TransportModel::Peek(event.data) : nullptr;
}

void FetchHeads(const TimedEvent& event, const Network& network, const Hosts& hosts) {
  if (event.kind == kind::kRefusals) {
    PrefetchLine(&network.refusals().batch(event.index, event.data));
  } else if (const Message* message = MessageOf(event)) {
    PrefetchBytes(message, sizeof(Message));
    PrefetchLine(&network.connections()[event.index]);
    FetchHost(hosts, event.destination());
  }
}

void FetchBodies(const TimedEvent& event, const Hosts& hosts) {
  const Message* message = MessageOf(event);
  if (message == nullptr) return;
  FetchState(hosts, event.destination());
  if (const auto* heartbeat = std::get_if<Heartbeat>(&message->body)) {
    PrefetchBytes(heartbeat->gossip.data(), heartbeat->gossip.size() * sizeof(GossipEntry));
    if (heartbeat->extensions) PrefetchBytes(heartbeat->extensions.get(), sizeof(SharedExtensions));
  }
}

void FetchRefusedRows(const State& state, const Refusals::Batch& batch) {
  for (const Refusal& refusal : batch) {
    state.links.Prefetch(refusal.link);
    // Where nobody has come or gone, nodes and their names are numbered alike.
    if (refusal.peer < state.peers.row_count()) PrefetchLine(&state.peers.hot()[refusal.peer]);
  }
}

void FetchRowsOfPair(const TimedEvent& event, const Network& network, const Hosts& hosts) {
  const Message* message = MessageOf(event);
  if (message == nullptr && event.kind != kind::kRefusals) return;
  const State* state = StateOf(hosts, event.destination());
  if (state == nullptr) return;
  if (message == nullptr) {
    return FetchRefusedRows(*state, network.refusals().batch(event.index, event.data));
  }
  const ConnectionTable& connections = network.connections();
  const LinkId link{connections[event.index].link[1 - (event.flags & kind::kEndBit)]};
  state->links.Prefetch(link);
  state->peers.Prefetch(state->myself);
  const NodeKey sender = message->header.sender;
  if (sender.value < state->peers.row_count()) state->peers.Prefetch(sender);
  if (message->type != MessageType::kPing) return;
  connections.Prefetch(event.destination(), link);
  PrefetchLine(state->extensions.get());
  const size_t run = state->ring.place().at;
  if (run < state->ring.runs().size()) PrefetchBytes(&state->ring.runs()[run], 2 * kCacheLineBytes);
}

void FetchGossipRows(const TimedEvent& event, const Hosts& hosts) {
  const Message* message = MessageOf(event);
  const State* state = message == nullptr ? nullptr : StateOf(hosts, event.destination());
  if (state == nullptr) return;
  const auto* heartbeat = std::get_if<Heartbeat>(&message->body);
  if (heartbeat == nullptr) return;
  const PeerTable& peers = state->peers;
  FetchOwnFacts(*state);
  if (peers.Contains(message->header.sender)) {
    PrefetchBytes(&peers.facts(message->header.sender), sizeof(PeerFacts));
  }
  // Entries in no order lie in most lines of the table, which is fetched faster from end to end.
  const bool many = heartbeat->gossip.size() * 2 * PeerTable::kRowsPerLine > peers.row_count();
  if (many && state->rules.sampling != GossipSampling::kShuffledRing) {
    state->tables->ahead = std::as_bytes(std::span(peers.hot(), peers.row_count()));
    return;
  }
  for (size_t i = 0; i < heartbeat->gossip.size(); i += PeerTable::kRowsPerLine) {
    const size_t row = heartbeat->gossip[i].node.value;
    if (row < peers.row_count()) PrefetchLine(peers.hot() + row);
  }
}

}  // namespace

void FetchAhead(const TimedEvent& popped, EventQueue* queue, const Network& network,
                const Hosts& hosts) {
  if (popped.kind == kind::kTick) return FetchTicks(*queue, hosts);
  if (const TimedEvent* event = queue->Peek(3)) FetchHeads(*event, network, hosts);
  if (const TimedEvent* event = queue->Peek(2)) FetchBodies(*event, hosts);
  if (const TimedEvent* event = queue->Peek(1)) FetchRowsOfPair(*event, network, hosts);
  if (const TimedEvent* event = queue->Peek(0)) FetchGossipRows(*event, hosts);
}

}  // namespace gossamer::sim
