#include "sim/model/network/connection_setup.h"

#include <algorithm>
#include <utility>

#include "core/base/hash.h"
#include "sim/engine/draw.h"
#include "sim/model/common/kinds.h"

namespace gossamer::sim {
namespace {

constexpr uint8_t kRefusedBit = 2;
// A SYN is sent again after 1, 2, 3, 4, 5, 7, 11, 19, 35 and 67 s, and given up after 131 s.
// SOURCE: Linux 6.5, tcp_syn_retries and tcp_syn_linear_timeouts.
constexpr uint32_t kSynTries = 10;
constexpr uint32_t kLinearSynTries = 4;
constexpr Duration kFirstSynTimeout = Seconds(1);

// A tap tells connects apart by their links, so those in bulk get slots that no node uses.
Refusal BulkRefusalBy(uint32_t peer) { return {LinkId::Make(false, (1u << 16) | peer, 0), peer}; }

// Identifies a connection, as rows are reused and the link IDs of two nodes can be equal.
uint64_t OpenerOf(const Connection& row) { return uint64_t{row.node[0]} << 32 | row.link[0]; }

}  // namespace

ConnectionSetup::ConnectionSetup(const NetworkContext& context, PacketScheduler* packets,
                                 SocketStates* sockets, StreamTransfer* streams,
                                 const TapReporter* tap)
    : queue_(context.queue),
      sink_(context.sink),
      table_(context.state->table),
      refusals_(context.state->refusals),
      topology_(context.state->topology),
      packets_(*packets),
      sockets_(*sockets),
      streams_(*streams),
      tap_(*tap) {}

void ConnectionSetup::Open(uint32_t node, LinkId link, const Endpoint& address, Instant leave) {
  ++connects_;
  if (Refuses(node, link, address, leave)) return;
  const uint32_t index = table_.Allocate(node, topology_.NodeAt(address));
  table_.BindOut(index, link);
  Connection& row = table_[index];
  row.Set(conn::kConnecting);
  if (!topology_.nodelay(node)) row.Set(conn::kNagle);
  row.mark[0] = static_cast<uint32_t>(queue_->now().us);
  row.mark[1] = row.mark[0];
  SendSyn(index, 0, leave);
}

bool ConnectionSetup::TryOpen(uint32_t node, LinkId link, const Endpoint& address, Instant leave) {
  if (!Refuses(node, link, address, leave)) return false;
  ++connects_;
  return true;
}

void ConnectionSetup::AddEstablished(uint32_t opener, LinkId out, uint32_t acceptor, LinkId in) {
  const uint32_t index = table_.Allocate(opener, acceptor);
  table_.BindOut(index, out);
  table_.BindInAs(index, in);
  Connection& row = table_[index];
  if (!topology_.nodelay(opener)) row.Set(conn::kNagle);
  packets_.MarkIdle(&row);
}

void ConnectionSetup::Absorb(ConnectionSetup* view) {
  connects_ += std::exchange(view->connects_, 0);
}

// ---- Refusals ----

// Says whether nobody listens at `address` and nothing hides that from `node`. Nobody will listen
// in the next moment either, so that the answer is known at once; storms refuse millions of
// connects, which therefore have no row. What the process sends on `link` meanwhile would be lost
// with it.
bool ConnectionSetup::Refuses(uint32_t node, LinkId link, const Endpoint& address, Instant leave) {
  uint32_t peer = topology_.NodeAt(address);
  if (peer == kNobody) {
    // The network refuses for the former holder, and takes as long as that would.
    if (packets_.options().refuses_vanished) peer = topology_.FormerAt(address);
    if (peer == kNobody || peer == node) return false;
  } else if (topology_.Listens(peer, leave) || !topology_.Reachable(node, peer)) {
    return false;
  }
  const uint64_t bits = packets_.FirstDraw(node, peer, leave);
  PathEffect effect;
  if (topology_.faults().any()) effect = topology_.faults().On({node, peer, 0, leave, bits});
  if (SynIsLost(effect, bits)) return false;
  const Refusal refusal{link, peer};
  const Instant noticed = SendRefusedSyn(node, refusal, leave + effect.delay, bits);
  if (const auto batch = refusals_.Add(node, queue_->now(), noticed, refusal)) {
    queue_->Add(noticed, node, node, {.data = *batch, .index = node, .kind = kind::kRefusals});
  }
  return true;
}

Instant ConnectionSetup::SendRefusedSyn(uint32_t node, const Refusal& refusal, Instant leave,
                                        uint64_t bits) const {
  const Instant arrives = leave + packets_.Latency(node, refusal.peer, bits);
  tap_.ShowRefused(PacketKind::kSyn, node, refusal, arrives);
  const Duration back = packets_.Latency(refusal.peer, node, Mix64(bits + 1));
  return Refusals::NoticedAt(arrives + back + Micros(1));
}

bool ConnectionSetup::KeepsRefusing(uint32_t node, uint32_t peer, const Endpoint& address) const {
  return packets_.options().loss_ppm == 0 && !topology_.faults().any() &&
         topology_.NodeAt(address) == peer && !topology_.Listens(peer, queue_->now()) &&
         topology_.Reachable(node, peer);
}

Instant ConnectionSetup::RefuseInBulk(uint32_t node, uint32_t peer) {
  Instant noticed;
  RefuseInBulk(node, {&peer, 1}, {&noticed, 1});
  return noticed;
}

// With everything inlined, the draws of several peers overlap in the processor.
[[gnu::flatten]] void ConnectionSetup::RefuseInBulk(uint32_t node, std::span<const uint32_t> peers,
                                                    std::span<Instant> noticed) {
  connects_ += peers.size();
  const Instant now = queue_->now();
  for (size_t i = 0; i < peers.size(); ++i) {
    const uint64_t bits = packets_.FirstDraw(node, peers[i], now);
    noticed[i] = SendRefusedSyn(node, BulkRefusalBy(peers[i]), now, bits);
  }
}

void ConnectionSetup::ShowBulkRefusal(uint32_t node, uint32_t peer) const {
  tap_.ShowRefused(PacketKind::kRefusal, node, BulkRefusalBy(peer), queue_->now());
}

void ConnectionSetup::RefusalsArrive(uint32_t node, uint64_t batch) {
  refused_links_.clear();
  for (const Refusal& refusal : refusals_.batch(node, batch)) {
    tap_.ShowRefused(PacketKind::kRefusal, node, refusal, queue_->now());
    refused_links_.push_back(refusal.link);
  }
  if (!refused_links_.empty()) sink_->OnRefused(node, refused_links_);
}

// ---- Handshakes ----

bool ConnectionSetup::SynIsLost(const PathEffect& effect, uint64_t bits) const {
  const uint32_t loss =
      std::min<uint32_t>(1'000'000, packets_.options().loss_ppm + effect.loss_ppm);
  const bool drawn = loss != 0 && Scale(static_cast<uint32_t>(Mix64(bits) >> 32), 1'000'000) < loss;
  return drawn || effect.burst_delay > Duration{};
}

void ConnectionSetup::SendSyn(uint32_t index, uint32_t tries, Instant leave) {
  const Connection& row = table_[index];
  const uint32_t from = row.node[0];
  const uint32_t to = row.node[1];
  const uint64_t bits = packets_.NextDraw(index, 0, leave);
  PathEffect effect;
  if (topology_.faults().any() && to != kNobody) {
    effect = topology_.faults().On({from, to, 0, leave, bits});
  }
  if (to == kNobody || SynIsLost(effect, bits) || !topology_.Passes(from, to)) {
    RetrySyn(index, 0, tries, leave);
    return;
  }
  const Instant last = packets_.MarkOf(row, 0);
  const Instant at =
      std::max(leave + packets_.Latency(from, to, bits) + effect.delay, last + Micros(1));
  table_[index].mark[0] = static_cast<uint32_t>(at.us);
  tap_.Show(PacketKind::kSyn, index, 0, at);
  packets_.Push(kind::kSyn, index, 0, at, 0, 0, static_cast<uint16_t>(tries));
}

void ConnectionSetup::RetrySyn(uint32_t index, int end, uint32_t tries, Instant from) {
  const Connection& row = table_[index];
  const uint32_t doublings = std::max(tries, kLinearSynTries) - kLinearSynTries;
  queue_->Add(from + kFirstSynTimeout * (int64_t{1} << doublings), row.node[0], row.node[end],
              {.data = OpenerOf(row),
               .index = index,
               .kind = kind::kSynRetry,
               .extra = static_cast<uint16_t>(tries + 1)});
}

void ConnectionSetup::SynRetryDue(const TimedEvent& event) {
  const Connection& row = table_[event.index];
  if (!row.Has(conn::kConnecting) || !row.Has(conn::kOpenerHolds)) return;
  if (OpenerOf(row) != event.data) return;
  if (event.extra > kSynTries) {
    sockets_.LinkDown(event.index, 0, LinkError::kTimedOut);
  } else {
    SendSyn(event.index, event.extra, queue_->now());
  }
}

void ConnectionSetup::SynArrives(const TimedEvent& event) {
  const Connection& row = table_[event.index];
  if (!row.Has(conn::kOpenerHolds)) return;
  const uint32_t from = row.node[1];
  if (!topology_.Passes(from, row.node[0]) ||
      (topology_.process_up(from) && !sink_->CanAccept(from))) {
    RetrySyn(event.index, 1, event.extra, queue_->now());
    return;
  }
  const Instant now = queue_->now();
  const uint64_t bits = packets_.NextDraw(event.index, 1, now);
  PathEffect effect;
  if (topology_.faults().any()) effect = topology_.faults().On({from, row.node[0], 0, now, bits});
  effect.loss_ppm = 0;
  effect.burst_delay = {};
  const Instant at = packets_.Arrival(event.index, 1, 0, now, bits, effect);
  packets_.Push(kind::kSynReply, event.index, 1, at, 0,
                topology_.Listens(from, now) ? 0 : kRefusedBit);
}

void ConnectionSetup::SynReplyArrives(const TimedEvent& event) {
  Connection& row = table_[event.index];
  if (!row.Has(conn::kOpenerHolds) || !row.Has(conn::kConnecting)) return;
  if (!topology_.host_up(row.node[0])) return;
  const bool refused = (event.flags & kRefusedBit) != 0;
  tap_.Show(refused ? PacketKind::kRefusal : PacketKind::kSynAck, event.index, 1, queue_->now());
  if (refused) {
    // Nothing else of this connection is under way: the row is free at once.
    const uint32_t node = row.node[0];
    const LinkId link{row.link[0]};
    sockets_.DropBacklog(event.index, 0);
    table_.Unbind(event.index, 0);
    table_.Free(event.index);
    sink_->OnLinkDown(node, link, LinkError::kRefused);
    return;
  }
  row.Clear(conn::kConnecting);
  const Instant now = queue_->now();
  const Instant at =
      packets_.Arrival(event.index, 0, 0, now, packets_.NextDraw(event.index, 0, now), {});
  packets_.Push(kind::kAccept, event.index, 0, at);
  const uint32_t node = row.node[0];
  const uint32_t peer = row.node[1];
  const LinkId link{row.link[0]};
  if (row.Has(conn::kBacklog0)) streams_.Flush(event.index, 0, now);
  sink_->OnLinkUp(node, link, peer);
}

void ConnectionSetup::AcceptArrives(const TimedEvent& event) {
  const Connection& row = table_[event.index];
  const uint32_t node = row.node[1];
  if (!topology_.host_up(node)) return;
  tap_.Show(PacketKind::kAck, event.index, 0, queue_->now());
  if (!topology_.process_up(node)) {
    sockets_.AnswerReset(event.index, 1, std::max(queue_->now(), topology_.listens_until(node)));
    return;
  }
  const uint32_t peer = row.node[0];
  const LinkId link = table_.BindIn(event.index);
  sink_->OnLinkUp(node, link, peer);
}

}  // namespace gossamer::sim
