#include "sim/node/byte_streams.h"

#include <algorithm>
#include <utility>

namespace gossamer::sim {
namespace {

constexpr Duration kFirstRetransmission = Millis(200);
constexpr Duration kLongestRetransmission = Seconds(120);
constexpr Duration kFirstSynRetry = Seconds(1);
// One write in so many is cut short, and one in so many arrives in two pieces.
constexpr uint64_t kPartialEvery = 16;
constexpr Duration kBetweenPieces = Micros(20);

}  // namespace

template <void (ByteStreams::*run)(Socket*)>
void ByteStreams::SetTimer(Instant at, Socket* socket) {
  ++socket->stream_->timers;
  scheduler_.At(at, [this, socket] {
    (this->*run)(socket);
    --socket->stream_->timers;
    FreeIfDone(socket->stream_);
  });
}

// ---- Sockets ----

bool Socket::has_accepted() const { return this == &stream_->ends[1]; }

void Socket::Append(std::string_view bytes) {
  if (stream_->tap != nullptr && has_accepted()) stream_->tap->OnReplyWritten(bytes);
  peer_->bytes_.append(bytes);
}

void Socket::Consume(size_t bytes) {
  if (NodeEndTap* const tap = stream_->tap.get())
    has_accepted() ? tap->OnRequestRead(bytes) : tap->OnReplyRead(bytes);
  read_ += bytes;
  if (read_ * 2 >= bytes_.size()) {
    bytes_.erase(0, read_);
    arrived_ -= std::exchange(read_, 0);
  }
  if (bytes == 0 || !std::exchange(peer_->wants_room_, false)) return;
  const Instant update = streams_->ArrivalOf(*peer_, 0, streams_->scheduler_.now());
  streams_->SetTimer<&ByteStreams::Notify>(update, peer_);
}

size_t Socket::Write(std::string_view bytes, Instant leave) {
  ByteStreams& streams = *streams_;
  const size_t held = peer_->bytes_.size() - peer_->read_;
  const size_t limit = on_bus() ? ByteStreams::kDefaultBufferBytes : streams.buffer_bytes_;
  size_t taken = std::min(bytes.size(), limit - std::min(held, limit));
  wants_room_ = taken < bytes.size();
  if (taken == 0) return 0;
  const bool may_split = taken > 1 && !stream_->internal;
  const uint64_t draw = may_split ? streams.rng_.Below(kPartialEvery) : kPartialEvery;
  const size_t part = draw < 2 ? 1 + streams.rng_.Below(taken - 1) : taken;
  if (draw == 0) {
    taken = part;
    streams.SetTimer<&ByteStreams::Notify>(streams.scheduler_.now(), this);
  }
  Append(bytes.substr(0, taken));
  streams.Send(peer_, part, /*fin=*/false, leave);
  if (part < taken) {
    const Duration gap = streams.scheduler_.instant() ? Duration{} : kBetweenPieces;
    peer_->last_arrival_ = peer_->last_arrival_ + gap;
    streams.Send(peer_, taken - part, /*fin=*/false, leave);
  }
  return taken;
}

void Socket::WriteAll(std::string_view bytes) {
  if (bytes.empty()) return;
  Append(bytes);
  streams_->Send(peer_, bytes.size(), /*fin=*/false, streams_->scheduler_.now());
}

void Socket::EndOutput() { streams_->Send(peer_, 0, /*fin=*/true, streams_->scheduler_.now()); }

std::shared_ptr<const Instant> Socket::WatchEnd() {
  if (stream_->closed_at == nullptr) stream_->closed_at = std::make_shared<Instant>(kNever);
  return stream_->closed_at;
}

void Socket::Abort() { state_ = State::kFailed; }

bool Socket::on_bus() const { return stream_->on_bus; }

bool Socket::reaches_peer() const { return streams_->Carries(*stream_); }

std::optional<Instant> Socket::ReceiveEarly(Instant deadline) {
  return streams_->Carries(*stream_) ? streams_->Receive(this, deadline) : std::nullopt;
}

std::optional<Instant> Socket::DeliverEarly(Instant deadline) {
  const std::optional<Instant> arrival = peer_->ReceiveEarly(deadline);
  if (arrival) peer_->Notify();
  return arrival;
}

void SocketCloser::operator()(Socket* socket) const { socket->streams_->Close(socket); }

// ---- Connections ----

ByteStreams::ByteStreams(uint64_t seed, const Servers* servers, Scheduler* scheduler)
    : servers_(*servers),
      scheduler_(*scheduler),
      rng_(seed, "streams"),
      acceptors_(servers->size()),
      ports_(servers->size()) {}

Stream* ByteStreams::NewStream(uint32_t machine, uint32_t node) {
  if (free_.empty()) free_.push_back(&streams_.emplace_back());
  Stream* const stream = free_.back();
  free_.pop_back();
  stream->in_use = true;
  for (const size_t side : {0u, 1u}) {
    Socket& end = stream->ends[side];
    end.streams_ = this;
    end.stream_ = stream;
    end.peer_ = &stream->ends[1 - side];
    end.machine_ = side == 0 ? machine : node;
  }
  return stream;
}

void ByteStreams::FreeIfDone(Stream* stream) {
  if (!stream->ends[0].closed_ || !stream->ends[1].closed_) return;
  if (const auto closed_at = std::exchange(stream->closed_at, nullptr))
    *closed_at = scheduler_.now();
  if (stream->timers != 0) return;
  *stream = {};
  free_.push_back(stream);
}

SocketPtr ByteStreams::ConnectAtOnce(uint32_t machine, uint32_t node) {
  if (!AcceptorOf(node, 0)) return nullptr;
  Stream* const stream = NewStream(machine, node);
  SocketPtr socket(&stream->ends[0]);
  AcceptorOf(node, 0)(SocketPtr(&stream->ends[1]));
  return socket;
}

std::pair<SocketPtr, SocketPtr> ByteStreams::ConnectInternally() {
  Stream* const stream = NewStream(kNoServer, kNoServer);
  stream->internal = true;
  return {SocketPtr(&stream->ends[0]), SocketPtr(&stream->ends[1])};
}

SocketPtr ByteStreams::Connect(uint32_t machine, uint32_t address, Ports ports) {
  Stream* const stream = NewStream(machine, kNoServer);
  stream->of_application = ports.of_application;
  stream->ends[0].port_ = ports.own;
  stream->ends[1].port_ = ports.peer;
  stream->ends[0].state_ = Socket::State::kConnecting;
  stream->ends[1].closed_ = true;
  SendSyn(stream, address, scheduler_.now(), 0);
  return SocketPtr(&stream->ends[0]);
}

void ByteStreams::SendSyn(Stream* stream, uint32_t address, Instant began, int tries) {
  const auto holder = [this, address] {
    return address == kNoServer ? kNoServer : servers_.HolderOf(address);
  };
  const Instant leave = began + kFirstSynRetry * ((int64_t{1} << tries) - 1);
  stream->ends[1].machine_ = holder();
  ++stream->timers;
  scheduler_.At(holder() == kNoServer ? leave : ArrivalOf(stream->ends[1], 0, leave), [=, this] {
    auto& [opener, acceptor] = stream->ends;
    const uint32_t node = acceptor.machine_ = holder();
    stream->on_bus = node != kNoServer && acceptor.port_ != 0 && acceptor.port_ == ports_[node].bus;
    if (opener.closed_ || opener.state_ != Socket::State::kConnecting) {
      // The attempt was given up or reset.
    } else if (node != kNoServer && Carries(*stream)) {
      const Instant reply = ArrivalOf(opener, 0, scheduler_.now());
      const Acceptor& accept = AcceptorOf(node, acceptor.port_);
      acceptor.closed_ = !accept;
      acceptor.closed_ ? SetTimer<&ByteStreams::Fail>(reply, &opener)
                       : SetTimer<&ByteStreams::Establish>(reply, &opener);
      if (!acceptor.closed_ && stream->of_application && !stream->on_bus && node_end_taps_)
        stream->tap = node_end_taps_(node);
      if (!acceptor.closed_) accept(SocketPtr(&acceptor));
    } else if (node == kNoServer && servers_.refuses_vacant()) {
      const Duration round_trip = servers_.Latency(kNoServer, 0, 0) * 2;
      SetTimer<&ByteStreams::Fail>(scheduler_.now() + round_trip, &opener);
    } else if (kFirstSynRetry * (int64_t{2} << tries) < kTcpConnectLimit) {
      SendSyn(stream, address, began, tries + 1);
    } else {
      SetTimer<&ByteStreams::Fail>(began + kTcpConnectLimit, &opener);
    }
    --stream->timers;
    FreeIfDone(stream);
  });
}

void ByteStreams::Establish(Socket* socket) {
  if (socket->state_ != Socket::State::kConnecting) return;
  socket->state_ = Socket::State::kOpen;
  const bool of_node = socket->machine_ != kNoServer && !socket->stream_->of_application;
  if (connection_observer_ && of_node && !socket->on_bus())
    connection_observer_(socket->machine_, socket->peer_->machine_);
  socket->Notify();
}

void ByteStreams::Fail(Socket* socket) {
  if (std::exchange(socket->state_, Socket::State::kFailed) == Socket::State::kFailed) return;
  socket->Notify();
}

void ByteStreams::Close(Socket* socket) {
  socket->closed_ = true;
  socket->owner_ = nullptr;
  Socket& peer = *socket->peer_;
  if (socket->resets_on_close_ && (socket->state_ == Socket::State::kFailed || !CarriesTo(peer))) {
    // The peer gets a reset when it next sends something.
    peer.segments_.clear();
    peer.bytes_.resize(peer.arrived_);
  } else if (socket->resets_on_close_ && !peer.closed_) {
    const Instant arrival = std::max(ArrivalOf(peer, 0, scheduler_.now()), peer.last_arrival_);
    SetTimer<&ByteStreams::Fail>(arrival, &peer);
  } else if (!peer.closed_) {
    Send(&peer, 0, /*fin=*/true, scheduler_.now());
  }
  // A peer that waits for room learns from a reset that there will be none.
  if (socket->arrived_ != socket->read_ && socket->peer_->wants_room_) {
    Send(socket, 0, /*fin=*/false, scheduler_.now());
  }
  FreeIfDone(socket->stream_);
}

// ---- Segments ----

bool ByteStreams::Passes(uint32_t a, uint32_t b) const {
  if (a == kNoServer || a == b) return b == kNoServer || servers_.host_up(b);
  return b == kNoServer ? servers_.host_up(a) : servers_.Reachable(a, b);
}

bool ByteStreams::Carries(const Stream& stream) const {
  return CarriesTo(stream.ends[1]) && (!stream.on_bus || CarriesTo(stream.ends[0]));
}

bool ByteStreams::CarriesTo(const Socket& to) const {
  const uint32_t from = to.peer_->machine_;
  if (!to.stream_->blackholes.empty()) return false;
  return to.on_bus() ? servers_.BusPasses(from, to.machine_) : Passes(from, to.machine_);
}

Instant ByteStreams::ArrivalOf(const Socket& to, size_t bytes, Instant leave) {
  const uint32_t from = to.peer_->machine_;
  if (scheduler_.instant()) return scheduler_.now();
  if (from == to.machine_) return leave;
  return servers_.ArrivalOf(from, to.machine_, bytes, leave, to.last_arrival_, rng_.Next64());
}

void ByteStreams::Send(Socket* to, size_t bytes, bool fin, Instant leave) {
  to->last_arrival_ = std::max(to->last_arrival_, ArrivalOf(*to, bytes, leave));
  to->segments_.push_back({leave, to->last_arrival_, bytes, fin});
  Arm(to);
}

void ByteStreams::Arm(Socket* to) {
  if (to->segments_.empty() || std::exchange(to->timer_set_, true)) return;
  SetTimer<&ByteStreams::OnSegmentDue>(to->segments_.front().arrival, to);
}

void ByteStreams::OnSegmentDue(Socket* to) {
  const Instant now = scheduler_.now();
  to->timer_set_ = false;
  if (to->segments_.empty() || to->segments_.front().arrival > now) return Arm(to);
  // Linux counts from the first retransmission. SOURCE: Linux 6.5, retransmits_timed_out.
  const Duration user_timeout = to->peer_->user_timeout_;
  const Duration user_limit = user_timeout + kFirstRetransmission;
  if (user_timeout.us != 0 && to->stalled_since_ <= now - user_limit) return TimeOut(to->peer_);
  if (CarriesTo(*to)) {
    to->stalled_since_ = kNever;
    Receive(to, now);
    Arm(to);
    return to->Notify();
  }
  to->stalled_since_ = std::min(to->stalled_since_, now);
  const Duration stalled = now - to->stalled_since_;
  if (user_timeout.us == 0 && stalled >= kTcpRetransmissionLimit) {
    // The other end finds out by its keepalive.
    to->segments_.clear();
    SetTimer<&ByteStreams::Fail>(now, to);
    to->peer_->timed_out_ = true;
    return Fail(to->peer_);
  }
  // Each timeout is twice the one before, so it is as long as all earlier ones and the first.
  Duration wait = std::min(stalled + kFirstRetransmission, kLongestRetransmission);
  if (user_timeout.us != 0) wait = std::min(wait, user_limit - stalled);
  to->segments_.front().arrival = now + wait;
  Arm(to);
}

// The peer is not notified.
void ByteStreams::TimeOut(Socket* sender) {
  Socket& to = *sender->peer_;
  to.segments_.clear();
  to.bytes_.resize(to.arrived_);
  to.stalled_since_ = kNever;
  sender->timed_out_ = sender->resets_on_close_ = true;
  Fail(sender);
}

std::optional<Instant> ByteStreams::Receive(Socket* to, Instant deadline) {
  std::optional<Instant> last;
  const size_t earlier_bytes = to->arrived_;
  for (; !to->segments_.empty(); to->segments_.pop_front()) {
    const Socket::Segment& segment = to->segments_.front();
    if (segment.arrival > deadline) break;
    last = std::max(last.value_or(segment.arrival), segment.arrival);
    to->arrived_ += segment.bytes;
    to->ended_ = to->ended_ || segment.fin;
  }
  if (last && (to->closed_ || to->state_ == Socket::State::kFailed)) {
    to->read_ = to->arrived_;
    // The reset must not overtake what this end has sent before it was closed.
    Socket* const sender = to->peer_;
    SetTimer<&ByteStreams::Fail>(std::max(ArrivalOf(*sender, 0, *last), sender->last_arrival_),
                                 sender);
  } else if (to->stream_->tap != nullptr && to->has_accepted()) {
    to->stream_->tap->OnRequestArrived(
        std::string_view(to->bytes_).substr(earlier_bytes, to->arrived_ - earlier_bytes));
  }
  return last;
}

// ---- Faults ----

void ByteStreams::DropUnsent(Socket* socket) {
  Socket& to = *socket->peer_;
  while (!to.segments_.empty() && to.segments_.back().leave > scheduler_.now()) {
    to.bytes_.resize(to.bytes_.size() - to.segments_.back().bytes);
    to.segments_.pop_back();
  }
  to.last_arrival_ = to.segments_.empty() ? Instant{} : to.segments_.back().arrival;
  // The timer may be that of a segment which is gone, and must not delay the end of the stream.
  to.timer_set_ = false;
}

void ByteStreams::LoseMachine(uint32_t machine) {
  for (Stream& stream : streams_) {
    for (Socket& end : stream.ends) {
      if (!stream.in_use || end.machine_ != machine || !end.closed_) continue;
      Socket& peer = *end.peer_;
      peer.segments_.clear();
      peer.bytes_.resize(peer.arrived_);
      // The peer's next probe gets a reset once the machine is back.
      if (!peer.closed_) Send(&end, 0, /*fin=*/false, scheduler_.now());
    }
  }
}

std::set<std::pair<uint32_t, uint32_t>> ByteStreams::OpenConnections() const {
  std::set<std::pair<uint32_t, uint32_t>> open;
  for (const Stream& stream : streams_) {
    const Socket& opener = stream.ends[0];
    if (!stream.in_use || stream.on_bus || stream.of_application || opener.machine_ == kNoServer)
      continue;
    if (!opener.closed_ && opener.state_ == Socket::State::kOpen)
      open.emplace(opener.machine_, opener.peer_machine());
  }
  return open;
}

void ByteStreams::Reset(const Between& between) {
  for (Stream& stream : streams_) {
    if (!stream.in_use || stream.internal) continue;
    if (!between(stream.ends[0].machine_, stream.ends[1].machine_)) continue;
    for (Socket& end : stream.ends) {
      end.segments_.clear();
      end.bytes_.resize(end.arrived_);
      SetTimer<&ByteStreams::Fail>(scheduler_.now(), &end);
    }
  }
}

void ByteStreams::Blackhole(uint32_t number, const Between& between) {
  for (Stream& stream : streams_) {
    const bool connected = stream.in_use && stream.ends[0].state_ != Socket::State::kConnecting;
    if (connected && !stream.internal &&
        between(stream.ends[0].machine_, stream.ends[1].machine_)) {
      stream.blackholes.push_back(number);
    }
  }
}

void ByteStreams::EndBlackhole(uint32_t number) {
  for (Stream& stream : streams_) std::erase(stream.blackholes, number);
}

}  // namespace gossamer::sim
