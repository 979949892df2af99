#include "sim/model/network/stream_transfer.h"

#include <algorithm>
#include <utility>

#include "core/base/hash.h"
#include "sim/engine/draw.h"
#include "sim/model/common/kinds.h"

namespace gossamer::sim {
namespace {

// A message tells in `extra` for how many microseconds it is under way; with this bit, for how many
// steps.
constexpr uint8_t kLongWayBit = 2;
constexpr int64_t kLongWayStepUs = 256;
constexpr Duration kLongestTimeout = Seconds(120);
// The kernel gives up after so many retransmissions without an answer: a quarter of an hour with a
// process that holds the socket, 100 s without. SOURCE: Linux 6.5, tcp_retries2 and
// tcp_orphan_retries.
constexpr int kTries = 15;
constexpr int kOrphanTries = 8;
// An acknowledgement without data to ride on waits for 40 ms and up to the kernel's next ticks.
constexpr Duration kDelayedAck = Millis(40);
constexpr uint32_t kDelayedAckSpreadUs = 6000;

Instant DepartureOf(const TimedEvent& message) {
  return message.at -
         Micros(message.extra * ((message.flags & kLongWayBit) != 0 ? kLongWayStepUs : 1));
}

}  // namespace

StreamTransfer::StreamTransfer(const NetworkContext& context, PacketScheduler* packets,
                               SocketStates* sockets, const TapReporter* tap)
    : queue_(context.queue),
      transport_(context.transport),
      sink_(context.sink),
      table_(context.state->table),
      topology_(context.state->topology),
      packets_(*packets),
      sockets_(*sockets),
      backlogs_(sockets->backlogs()),
      tap_(*tap) {}

// ---- Sending ----

void StreamTransfer::Send(uint32_t node, LinkId link, const MessageRef& message, Instant leave) {
  const uint32_t index = table_.Find(node, link);
  if (index == ConnectionTable::kNone) return;
  const int end = link.inbound() ? 1 : 0;
  const auto special = static_cast<uint16_t>(conn::HasBacklog(end) |
                                             (end == 0 ? conn::kConnecting | conn::kNagle : 0));
  if (table_[index].Has(special)) {
    SendHeldBack(index, end, message, leave);
  } else {
    Transmit(index, end, message, leave);
  }
}

// Sends in the rare ways: while still connecting, behind what is queued, or by Nagle's algorithm.
void StreamTransfer::SendHeldBack(uint32_t index, int end, const MessageRef& message,
                                  Instant leave) {
  Connection& row = table_[index];
  if (row.Has(conn::HasBacklog(end))) {
    Backlog& backlog = backlogs_.Get(index, end);
    if (backlog.why == Backlog::Why::kStalled && backlog.window_open &&
        leave < backlog.since + kFirstTimeout &&
        topology_.Passes(row.node[end], row.node[1 - end])) {
      Deliver(index, end, message, leave);
    } else {
      Append(index, end, &backlog, message);
    }
    return;
  }
  if (row.Has(conn::kConnecting)) {
    row.Set(conn::HasBacklog(end));
    Append(index, end, &backlogs_.Add(index, end, Backlog::Why::kConnecting), message);
    return;
  }
  if (row.Has(conn::kUnacked)) {
    const Instant acked = AckTime(index);
    if (acked > leave) {
      row.Set(conn::HasBacklog(end));
      Backlog& backlog = backlogs_.Add(index, end, Backlog::Why::kNagle);
      backlog.timer = backlogs_.NewTimer();
      // The opener makes this event, so it draws none of the acceptor's numbers.
      queue_->Push({.at = acked,
                    .rank = MakeRank(row.node[0], row.node[1], UINT32_MAX),
                    .data = backlog.timer,
                    .index = index,
                    .kind = kind::kAck});
      Append(index, end, &backlog, message);
      return;
    }
  }
  row.Set(conn::kUnacked);
  Transmit(index, end, message, leave);
}

// The other end may still get its socket while the handshake's last packet is under way.
bool StreamTransfer::PeerIsGone(const Connection& row, int end) const {
  return !row.Has(conn::Holds(1 - end) | conn::kConnecting) &&
         (end == 1 || packets_.MarkOf(row, 0) < queue_->now());
}

void StreamTransfer::Append(uint32_t index, int end, Backlog* backlog, const MessageRef& message) {
  const Connection& row = table_[index];
  // Retransmit discards such a backlog unread, so only its size matters. After the loss of a zone
  // there are a million of them.
  const bool unread = backlog->why == Backlog::Why::kStalled && PeerIsGone(row, end);
  if (!unread) backlog->messages.push_back(message);
  backlog->bytes += message->encoded_length;
  if (backlog->bytes > kKernelBytes && row.Has(conn::Holds(end))) {
    sink_->OnQueue(row.node[end], LinkId{row.link[end]}, backlog->bytes - kKernelBytes);
  }
}

void StreamTransfer::Transmit(uint32_t index, int end, const MessageRef& message, Instant leave) {
  const Connection& row = table_[index];
  const uint32_t from = row.node[end];
  const uint32_t to = row.node[1 - end];
  if (!topology_.Passes(from, to) || row.Has(conn::kBlocked0 | conn::kBlocked1) ||
      (topology_.faults().any() && topology_.faults().Blocked(to, from))) {
    Stall(index, end, message, leave);
  } else {
    Deliver(index, end, message, leave);
  }
}

void StreamTransfer::Deliver(uint32_t index, int end, const MessageRef& message, Instant leave) {
  const uint64_t bits = packets_.NextDraw(index, end, leave);
  const Connection& row = table_[index];
  PathEffect effect;
  if (topology_.faults().any()) {
    effect = topology_.faults().On(
        {row.node[end], row.node[1 - end], message->encoded_length, leave, bits});
  }
  const auto push = [&](TransportModel::Packet packet) {
    const Instant at = packets_.Arrival(index, end, message->encoded_length, leave, bits, effect);
    const int64_t way_us = std::max<int64_t>((at - leave).us, 0);
    const bool far = way_us > UINT16_MAX;
    const int64_t way = far ? std::min<int64_t>(way_us / kLongWayStepUs, UINT16_MAX) : way_us;
    packets_.Push(kind::kMessage, index, end, at, packet, far ? kLongWayBit : 0,
                  static_cast<uint16_t>(way));
  };
  const uint64_t more = Mix64(bits ^ 0x5851f42d4c957f2du);
  const bool corrupt = Scale(static_cast<uint32_t>(more), 1'000'000) < effect.corrupt_ppm;
  push(corrupt ? transport_->WrapCorrupted(message, bits) : transport_->Wrap(message, bits));
  if (Scale(static_cast<uint32_t>(more >> 32), 1'000'000) < effect.duplicate_ppm) {
    push(transport_->Wrap(message, bits));
  }
}

void StreamTransfer::SendFin(uint32_t index, int end, bool reset, Instant leave) {
  const Connection& row = table_[index];
  if (row.Has(conn::HasBacklog(end))) {
    Backlog& backlog = backlogs_.Get(index, end);
    backlog.fin = true;
    backlog.fin_is_reset = reset;
    return;
  }
  const uint32_t to = row.node[1 - end];
  if (!topology_.Reachable(row.node[end], to) || row.Has(conn::kBlocked0 | conn::kBlocked1)) {
    Stall(index, end, nullptr, leave);
    Backlog& backlog = backlogs_.Get(index, end);
    backlog.fin = true;
    backlog.fin_is_reset = reset;
    return;
  }
  const uint64_t bits = packets_.NextDraw(index, end, leave);
  PathEffect effect;
  if (topology_.faults().any()) effect = topology_.faults().On({row.node[end], to, 0, leave, bits});
  const Instant at = packets_.Arrival(index, end, 0, leave, bits, effect);
  packets_.Push(kind::kFin, index, end, at, 0, reset ? kind::kResetBit : 0);
}

void StreamTransfer::Flush(uint32_t index, int end, Instant leave) {
  Connection& row = table_[index];
  row.Clear(conn::HasBacklog(end));
  Backlog backlog = backlogs_.Take(index, end);
  if (!backlog.messages.empty() && end == 0 && row.Has(conn::kNagle)) row.Set(conn::kUnacked);
  for (const MessageRef& message : backlog.messages) {
    if (table_[index].Has(conn::HasBacklog(end))) {
      Append(index, end, &backlogs_.Get(index, end), message);
    } else {
      Transmit(index, end, message, leave);
    }
  }
  if (backlog.fin) SendFin(index, end, backlog.fin_is_reset, leave);
  sockets_.ReapIfDone(index);
}

// ---- Arrivals and acknowledgements ----

void StreamTransfer::MessageArrives(const TimedEvent& event) {
  const int end = event.flags & kind::kEndBit;
  const int to = 1 - end;
  Connection& row = table_[event.index];
  if (!topology_.host_up(row.node[to])) {
    // The message is lost with the host: the sender's kernel will send it again.
    const MessageRef message = transport_->Original(event.data);
    transport_->Drop(event.data);
    if (!row.Has(conn::Holds(end))) return;
    if (!row.Has(conn::HasBacklog(end))) {
      Stall(event.index, end, message, queue_->now());
    } else {
      Append(event.index, end, &backlogs_.Get(event.index, end), message);
    }
    return;
  }
  const bool taken = row.Has(conn::Holds(to));
  tap_.ShowMessage(event, taken);
  if (!taken) {
    transport_->Drop(event.data);
    // The kernel of a process that has died still holds the socket, and resets it in its turn.
    if (queue_->now() < topology_.listens_until(row.node[to])) return;
    sockets_.AnswerReset(event.index, to, queue_->now());
    return;
  }
  const uint32_t node = row.node[to];
  const uint32_t from = row.node[end];
  const LinkId link{row.link[to]};
  // What the acceptor sends acknowledges all that had arrived there when it left.
  if (to == 0 && row.Has(conn::kUnacked) && packets_.MarkOf(row, 0) <= DepartureOf(event)) {
    OnAck(event.index);
  }
  TransportModel::Arrival arrival = transport_->Receive(event.data);
  if (arrival.message) {
    if (arrival.corrupted) sink_->OnCorrupted(node, from, *arrival.message);
    sink_->OnMessage(node, link, from, std::move(arrival.message));
  } else {
    sink_->OnBadFrame(node, link, arrival.error);
  }
}

// Returns when the opener learns that its last write arrived, if no data brings the news before.
Instant StreamTransfer::AckTime(uint32_t index) const {
  const Connection& row = table_[index];
  const Instant arrived = packets_.MarkOf(row, 0);
  const uint64_t who = (uint64_t{row.node[0]} << 16) | row.node[1] | (uint64_t{3} << 32);
  const uint64_t bits = DrawAt(packets_.options().seed, who, static_cast<uint64_t>(arrived.us));
  const Duration spread = Micros(Scale(static_cast<uint32_t>(bits >> 32), kDelayedAckSpreadUs));
  return arrived + kDelayedAck + spread + packets_.Latency(row.node[1], row.node[0], bits);
}

void StreamTransfer::OnAck(uint32_t index) {
  Connection& row = table_[index];
  row.Clear(conn::kUnacked);
  if (row.Has(conn::kBacklog0) && backlogs_.Get(index, 0).why == Backlog::Why::kNagle) {
    Flush(index, 0, queue_->now());
  }
}

// ---- Retransmission ----

// Holds back the first message that cannot get through, or whose acknowledgement cannot.
void StreamTransfer::Stall(uint32_t index, int end, const MessageRef& message, Instant leave) {
  Connection& row = table_[index];
  row.Set(conn::HasBacklog(end));
  Backlog& backlog = backlogs_.Add(index, end, Backlog::Why::kStalled);
  backlog.since = leave;
  backlog.timer = backlogs_.NewTimer();
  backlog.window_open =
      topology_.Passes(row.node[end], row.node[1 - end]) && !row.Has(conn::Blocked(end));
  queue_->Add(leave + kFirstTimeout, row.node[end], row.node[end],
              {.data = backlog.timer,
               .index = index,
               .kind = kind::kRetransmit,
               .flags = static_cast<uint8_t>(end)});
  if (!message) return;
  if (backlog.window_open) {
    Deliver(index, end, message, leave);
  } else {
    Append(index, end, &backlog, message);
  }
}

void StreamTransfer::Retransmit(const TimedEvent& event) {
  const int end = event.kind == kind::kAck ? 0 : event.flags & kind::kEndBit;
  Connection& row = table_[event.index];
  if (!row.Has(conn::kUsed) || !row.Has(conn::HasBacklog(end))) return;
  Backlog& backlog = backlogs_.Get(event.index, end);
  if (backlog.timer != event.data) return;
  if (event.kind == kind::kAck) {
    OnAck(event.index);
    return;
  }
  const uint32_t from = row.node[end];
  if (topology_.Reachable(from, row.node[1 - end]) && !row.Has(conn::kBlocked0 | conn::kBlocked1)) {
    const bool known = row.Has(conn::Holds(1 - end)) || row.Has(conn::kConnecting);
    if (known) {
      Flush(event.index, end, queue_->now());
    } else {
      // One round trip after the retransmission the kernel over there has said that it knows no
      // such connection. This is the sender's event, so it uses nothing of the other node.
      sockets_.DropBacklog(event.index, end);
      if (row.Has(conn::Holds(end))) {
        const Instant now = queue_->now();
        const Duration there =
            packets_.Latency(from, row.node[1 - end], packets_.NextDraw(event.index, end, now));
        const Instant at = packets_.Travel(event.index, 1 - end, 0, now + there,
                                           packets_.NextDraw(event.index, 1 - end, now), {});
        queue_->Add(
            at, from, from,
            {.index = event.index, .kind = kind::kReset, .flags = static_cast<uint8_t>(1 - end)});
      }
      sockets_.ReapIfDone(event.index);
    }
    return;
  }
  ++backlog.tries;
  const bool held = row.Has(conn::Holds(end));
  if (backlog.tries > (held ? kTries : kOrphanTries)) {
    GiveUp(event.index, end);
    return;
  }
  const Duration wait =
      std::min(kFirstTimeout * (int64_t{1} << std::min<int>(backlog.tries, 10)), kLongestTimeout);
  TimedEvent again = event;
  queue_->Add(queue_->now() + wait, from, from, again);
}

void StreamTransfer::GiveUp(uint32_t index, int end) {
  if (table_[index].Has(conn::Holds(end))) {
    sockets_.LinkDown(index, end, LinkError::kTimedOut);
  } else {
    sockets_.DropBacklog(index, end);
    sockets_.ReapIfDone(index);
  }
}

// ---- Lanes ----

bool StreamTransfer::ArrivalIsLocal(const TimedEvent& message) const {
  const int to = 1 - (message.flags & kind::kEndBit);
  const Connection& row = table_[message.index];
  // The acknowledgement that comes with it may set the opener's backlog free.
  return row.Has(conn::Holds(to)) && !(to == 0 && row.Has(conn::kBacklog0));
}

bool StreamTransfer::TrySend(uint32_t node, LinkId link, const MessageRef& message, Instant leave) {
  const uint32_t index = table_.Find(node, link);
  if (index == ConnectionTable::kNone) return true;
  const int end = link.inbound() ? 1 : 0;
  const Connection& row = table_[index];
  if (row.Has(conn::HasBacklog(end) | conn::kBlocked0 | conn::kBlocked1)) return false;
  if (end == 0 && row.Has(conn::kConnecting)) return false;
  if (!topology_.Reachable(node, row.node[1 - end])) return false;
  if (end == 0 && row.Has(conn::kUnacked) && AckTime(index) > leave) return false;
  Send(node, link, message, leave);
  return true;
}

}  // namespace gossamer::sim
