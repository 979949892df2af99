#include "tools/guest/linux/kernel/tcp_socket.h"

#include <sys/socket.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/base/hash.h"
#include "tools/guest/linux/kernel/file_copies.h"

namespace gossamer::guest {
namespace {

// Linux's ip_local_port_range and TCP_DELACK_MIN, and a segment on Ethernet with timestamps.
constexpr uint16_t kFirstEphemeralPort = 32768;
constexpr uint16_t kEphemeralPorts = 28232;
constexpr Duration kAckDelay = Millis(40);
constexpr size_t kSegmentBytes = 1448;
// SOURCE: https://man7.org/linux/man-pages/man7/arp.7.html (retrans_time_ms, mcast_solicit)
constexpr Duration kArpInterval = Seconds(1);
constexpr Duration kArpLimit = Seconds(3);

}  // namespace

uint16_t TcpStack::NextEphemeralPort() {
  ephemeral_ports = static_cast<uint16_t>((ephemeral_ports + 1) % kEphemeralPorts);
  return static_cast<uint16_t>(kFirstEphemeralPort + ephemeral_ports);
}

// A listener at the address itself takes precedence over one at all addresses.
std::vector<TcpSocket*> TcpStack::ListenersAt(std::optional<uint32_t> ip, uint16_t port) const {
  std::vector<TcpSocket*> exact;
  std::vector<TcpSocket*> others;
  for (auto [at, end] = bound.equal_range(port); at != end; ++at) {
    TcpSocket* const socket = at->second;
    if (!socket->listening()) continue;
    if (socket->bound_ip() == ip) exact.push_back(socket);
    if (socket->bound_ip() == INADDR_ANY || !ip) others.push_back(socket);
  }
  return exact.empty() ? others : exact;
}

// Linux spreads the connections by a hash of their addresses.
TcpSocket* TcpStack::ChooseListener(std::optional<uint32_t> ip, uint16_t port) {
  const std::vector<TcpSocket*> listeners = ListenersAt(ip, port);
  return listeners.empty() ? nullptr : listeners[CombineHash(port, ++choices) % listeners.size()];
}

// A peer learns from a reset that its data, or its connection, were never taken.
// SOURCE: https://www.rfc-editor.org/rfc/rfc2525#section-2.17
TcpSocket::~TcpSocket() {
  if (connected()) {
    if (options_.linger_s != 0) socket_->WriteAll(unsent_);
    const bool resets = options_.linger_s == 0 || !input().empty();
    if (resets && !stack_.is_losing_power) socket_->ResetOnClose();
  }
  for (const std::shared_ptr<TcpSocket>& waiting : backlog_) waiting->options_.linger_s = 0;
  for (auto [at, end] = stack_.bound.equal_range(port_); at != end;)
    at = at->second == this ? stack_.bound.erase(at) : std::next(at);
  if (listening() && !stack_.of_application && stack_.ListenersAt(std::nullopt, port_).empty())
    stack_.environment->streams().Listen(stack_.node, nullptr, port_);
}

void TcpSocket::At(Instant at, void (TcpSocket::*run)()) {
  stack_.environment->scheduler().At(at, [weak = weak_from_this(), run] {
    if (const auto self = weak.lock(); self != nullptr && self->state_ != State::kFailed)
      (self.get()->*run)();
  });
}

// ---- Connecting ----

int64_t TcpSocket::Bind(const SocketAddress& address) {
  const std::optional<InetAddress> own = InetAddress::From(address);
  if (!own) return -EAFNOSUPPORT;
  if (port_ != 0) return -EINVAL;
  if (own->ip != INADDR_ANY && !own->is_loopback() &&
      own->ip != stack_.environment->IpOf(stack_.node))
    return -EADDRNOTAVAIL;
  if (IsTaken(*own)) return -EADDRINUSE;
  port_ = own->port != 0 ? own->port : stack_.NextEphemeralPort();
  bound_ip_ = own->ip;
  stack_.bound.emplace(port_, this);
  return 0;
}

// A port is free as soon as its sockets are closed.
// SOURCE: https://man7.org/linux/man-pages/man7/socket.7.html (SO_REUSEADDR, SO_REUSEPORT)
bool TcpSocket::IsTaken(InetAddress own) const {
  const auto [first, end] = stack_.bound.equal_range(own.port);
  return std::any_of(first, end, [&](const auto& entry) {
    const TcpSocket& other = *entry.second;
    const bool overlaps =
        own.ip == other.bound_ip_ || own.ip == INADDR_ANY || other.bound_ip_ == INADDR_ANY;
    const bool shares =
        (options_.reuses_port && other.options_.reuses_port) ||
        (options_.reuses_address && other.options_.reuses_address && !other.listening());
    return &other != this && overlaps && !shares;
  });
}

int64_t TcpSocket::Listen() {
  if (state_ != State::kNew) return listening() ? 0 : -EINVAL;
  if (port_ == 0) stack_.bound.emplace(port_ = stack_.NextEphemeralPort(), this);
  if (IsTaken({bound_ip_, port_})) return -EADDRINUSE;
  state_ = State::kListening;
  if (stack_.of_application) return 0;
  const auto accept = [stack = &stack_, port = port_](sim::SocketPtr socket) {
    // ByteStreams does not say which of the machine's addresses its own processes have used.
    std::optional<uint32_t> ip;
    if (socket->peer_machine() != stack->node) ip = stack->environment->IpOf(stack->node);
    const InetAddress peer = {stack->environment->IpOf(socket->peer_machine()),
                              socket->peer_port()};
    if (TcpSocket* const listener = stack->ChooseListener(ip, port))
      listener->Enqueue(std::move(socket), peer);
  };
  stack_.environment->streams().Listen(stack_.node, accept, port_);
  return 0;
}

void TcpSocket::Enqueue(sim::SocketPtr socket, InetAddress peer) {
  const auto accepted = backlog_.emplace_back(std::make_shared<TcpSocket>(&stack_));
  accepted->port_ = port_;
  accepted->peer_ = peer;
  accepted->options_ = options_;
  accepted->Adopt(std::move(socket));
  accepted->Open();
  if (options_.accept_deferral_s == 0) return Changed();
  accepted->deferring_listener_ = weak_from_this();
  accepted->deferred_until_ = now() + Seconds(options_.accept_deferral_s);
  At(accepted->deferred_until_, &TcpSocket::Changed);
}

int64_t TcpSocket::Accept(std::shared_ptr<SocketFile>* accepted) {
  if (!listening()) return -EINVAL;
  const auto first = std::ranges::find_if(backlog_, &TcpSocket::is_acceptable);
  if (first == backlog_.end()) return -EAGAIN;
  (*first)->deferring_listener_.reset();
  *accepted = std::move(*first);
  backlog_.erase(first);
  return 0;
}

int64_t TcpSocket::Connect(const SocketAddress& address) {
  const std::optional<InetAddress> peer = InetAddress::From(address);
  if (!peer) return -EAFNOSUPPORT;
  if (state_ == State::kConnecting) return -EALREADY;
  if (state_ == State::kFailed) return error_ != 0 ? -TakeError() : -ECONNABORTED;
  if (state_ != State::kNew) return -EISCONN;
  Environment& environment = *stack_.environment;
  const uint32_t own_ip = environment.IpOf(stack_.node);
  if (port_ == 0) port_ = stack_.NextEphemeralPort();
  peer_ = *peer;
  if (stack_.of_application && peer_.ip == INADDR_ANY) peer_.ip = INADDR_LOOPBACK;
  state_ = State::kConnecting;
  connect_began_ = now();
  const bool is_local = stack_.of_application && (peer_.is_loopback() || peer_.ip == own_ip);
  if (TcpSocket* const listener =
          is_local ? stack_.ChooseListener(peer_.ip, peer_.port) : nullptr) {
    ConnectInternally(listener);
    return -EINPROGRESS;
  }
  tap_ = environment.OnConnect(stack_.node, peer_.ip, peer_.port);
  FindPeer();
  SetOptions(options_);
  return -EINPROGRESS;
}

void TcpSocket::FindPeer() {
  if (now() >= connect_began_ + kArpLimit) return Fail(EHOSTUNREACH);
  Environment& environment = *stack_.environment;
  const Route route = environment.RouteTo(peer_.ip, peer_.port);
  const uint32_t own_ip = environment.IpOf(stack_.node);
  sim::ByteStreams& streams = environment.streams();
  const auto has_server = [&](uint32_t ip) {
    const uint32_t address = environment.Resolve(ip, peer_.port);
    return address != sim::kNoServer && streams.servers().HolderOf(address) != sim::kNoServer;
  };
  // The nodes of a cluster on a developer's machine have loopback addresses.
  const bool is_node = stack_.of_application && has_server(peer_.ip);
  const uint32_t ip = peer_.is_loopback() && !is_node ? own_ip : peer_.ip;
  const uint32_t to = environment.Resolve(ip, peer_.port);
  const bool is_closed = stack_.of_application && ip == own_ip && !has_server(ip);
  if (is_closed || route == Route::kRefused) return Fail(ECONNREFUSED);
  if (route == Route::kUnreachable) return At(now() + kArpInterval, &TcpSocket::FindPeer);
  Adopt(streams.Connect(stack_.node, to, {port_, peer_.port, stack_.of_application}));
}

sim::SocketPtr TcpSocket::ConnectFromHost() {
  auto [own, other] = stack_.environment->streams().ConnectInternally();
  const uint32_t from = bound_ip_ == INADDR_ANY ? INADDR_LOOPBACK : bound_ip_;
  Enqueue(std::move(other), {from, stack_.NextEphemeralPort()});
  return std::move(own);
}

void TcpSocket::ConnectInternally(TcpSocket* listener) {
  auto [own, other] = stack_.environment->streams().ConnectInternally();
  Adopt(std::move(own));
  listener->Enqueue(std::move(other), {peer_.ip, port_});
  Open();
  Changed();
}

// The user timeout applies to SYN too. SOURCE: Linux 6.5, tcp_timer.c tcp_write_timeout().
void TcpSocket::OnConnectTimeout() {
  const Duration timeout = Millis(options_.user_timeout_ms);
  if (!connecting() || timeout.us == 0 || now() < connect_began_ + timeout) return;
  if (socket_ != nullptr) socket_->Abort();
  Fail(ETIMEDOUT);
}

void TcpSocket::Adopt(sim::SocketPtr socket) {
  socket_ = std::move(socket);
  socket_->set_owner(this);
}

void TcpSocket::Open() {
  state_ = State::kOpen;
  received_at_ = heard_at_ = partial_arrives_at_ = partial_acknowledged_at_ = now();
  if (tap_ == nullptr && !stack_.of_application)
    tap_ = stack_.environment->NewTap(stack_.node, *socket_);
  if (tap_ != nullptr) tap_->OnEstablished(*socket_);
  SetOptions(options_);
}

FilePtr TcpSocket::Copy(FileCopies* copies) const {
  if (state_ != State::kListening) return nullptr;
  auto copy = std::make_shared<TcpSocket>(copies->tcp);
  // A probe reaches it whatever its address was.
  copy->options_.reuses_port = true;
  copy->Bind(InetAddress{INADDR_ANY, port_}.ToBytes());
  copy->Listen();
  return copy;
}

SocketAddress TcpSocket::own_address() const {
  const bool is_unconnected = socket_ == nullptr && !connecting();
  InetAddress own = {is_unconnected ? bound_ip_ : stack_.environment->IpOf(stack_.node), port_};
  if (stack_.of_application && peer_.is_loopback()) own.ip = peer_.ip;
  return own.ToBytes();
}

void TcpSocket::ReportEnd() {
  if (tap_ == nullptr || unread_bytes() != 0) return;
  const bool has_ended = state_ == State::kFailed || socket_->ended();
  if (has_ended && !std::exchange(end_reported_, true)) tap_->OnEnded();
}

void TcpSocket::OnSocketEvent() {
  if (state_ == State::kFailed) return;
  if (const auto listener = deferring_listener_.lock()) listener->At(now(), &TcpSocket::Changed);
  if (socket_->state() == sim::Socket::State::kFailed) {
    if (!connecting()) return Fail(socket_->timed_out() ? ETIMEDOUT : ECONNRESET);
    return Fail(now() - connect_began_ < sim::kTcpConnectLimit ? ECONNREFUSED : ETIMEDOUT);
  }
  if (connecting()) Open();
  if (std::exchange(unread_bytes_, socket_->input().size()) < socket_->input().size()) {
    received_at_ = heard_at_ = now();
    // Data carry an acknowledgement.
    if (now() > partial_arrives_at_) partial_acknowledged_at_ = now();
  }
  Flush();
  ReportEnd();
  Changed();
}

void TcpSocket::Fail(int error) {
  state_ = State::kFailed;
  error_ = error;
  ReportEnd();
  Changed();
}

int TcpSocket::TakeError() { return std::exchange(error_, 0); }

// SOURCE: https://www.rfc-editor.org/rfc/rfc9293#section-3.3.2
uint8_t TcpSocket::LinuxState() const {
  if (state_ == State::kListening) return TCP_LISTEN;
  if (!connected()) return connecting() ? TCP_SYN_SENT : TCP_CLOSE;
  if (!output_ended_) return socket_->ended() ? TCP_CLOSE_WAIT : TCP_ESTABLISHED;
  if (has_unacknowledged_output()) return socket_->ended() ? TCP_LAST_ACK : TCP_FIN_WAIT1;
  return socket_->ended() ? TCP_CLOSE : TCP_FIN_WAIT2;
}

tcp_info TcpSocket::Info() const {
  constexpr uint32_t kMedian = uint32_t{1} << 31;
  tcp_info info = {};
  info.tcpi_state = LinuxState();
  if (!connected()) return info;
  info.tcpi_snd_mss = info.tcpi_rcv_mss = info.tcpi_advmss = kSegmentBytes;
  info.tcpi_probes = static_cast<uint8_t>(unanswered_probes_);
  info.tcpi_last_data_recv = static_cast<uint32_t>((now() - received_at_).ms());
  // Latency takes a machine outside the cluster first, and that has the highest number.
  const uint32_t peer = socket_->peer_machine();
  const auto [to, from] = std::minmax(stack_.node, peer);
  if (from != to && !peer_.is_loopback()) {
    const Duration one_way = stack_.environment->streams().servers().Latency(from, to, kMedian);
    info.tcpi_rtt = static_cast<uint32_t>(2 * one_way.us);
  }
  return info;
}

// ---- Data ----

uint32_t TcpSocket::Ready() const {
  switch (state_) {
    case State::kNew:
      return EPOLLOUT | EPOLLHUP;
    case State::kListening:
      return std::ranges::any_of(backlog_, &TcpSocket::is_acceptable) ? uint32_t{EPOLLIN} : 0;
    case State::kConnecting:
      return 0;
    case State::kFailed:
      return EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLHUP | (error_ != 0 ? uint32_t{EPOLLERR} : 0);
    case State::kOpen:
      break;
  }
  const bool ended = input_ended_ || socket_->ended();
  uint32_t ready = ended ? EPOLLIN | EPOLLRDHUP : 0;
  if (ended && output_ended_) ready |= EPOLLHUP;
  if (!socket_->input().empty()) ready |= EPOLLIN;
  if (unsent_.size() < options_.most_unsent_bytes) ready |= EPOLLOUT;
  return ready;
}

int64_t TcpSocket::Peek(size_t bytes, std::string* to) {
  if (connecting()) return -EAGAIN;
  if (socket_ == nullptr) return error_ != 0 ? -TakeError() : -ENOTCONN;
  if (!socket_->input().empty()) return std::ssize(*to = socket_->input().substr(0, bytes));
  if (state_ == State::kFailed) return -TakeError();
  return input_ended_ || socket_->ended() ? 0 : -EAGAIN;
}

int64_t TcpSocket::Read(size_t bytes, std::string* to) {
  const int64_t result = Peek(bytes, to);
  if (result <= 0) return result;
  if (tap_ != nullptr) tap_->OnRead(*to);
  socket_->Consume(to->size());
  unread_bytes_ = socket_->input().size();
  ReportEnd();
  return result;
}

int64_t TcpSocket::Write(std::string_view bytes) {
  if (error_ != 0) return -TakeError();
  if (connecting()) return -EAGAIN;
  if (!connected() || output_ended_) return -EPIPE;
  size_t taken = 0;
  while (taken < bytes.size() && unsent_.size() < options_.most_unsent_bytes) {
    const std::string_view part = bytes.substr(taken, options_.most_unsent_bytes);
    if (tap_ != nullptr) tap_->OnWritten(part);
    unsent_ += part;
    taken += part.size();
    Flush();
  }
  return taken == 0 && !bytes.empty() ? -EAGAIN : static_cast<int64_t>(taken);
}

// Nagle's algorithm holds a partial segment while an earlier one is unacknowledged.
void TcpSocket::Flush() {
  const bool holds = !options_.no_delay && now() < partial_acknowledged_at_;
  const size_t wanted = unsent_.size() - (holds ? unsent_.size() % kSegmentBytes : 0);
  const size_t sent = socket_->Write(std::string_view(unsent_).substr(0, wanted), now());
  unsent_.erase(0, sent);
  if (!holds && sent == wanted && sent % kSegmentBytes != 0) {
    partial_arrives_at_ = socket_->output_arrives_at();
    partial_acknowledged_at_ = partial_arrives_at_ + kAckDelay + (partial_arrives_at_ - now());
  }
  if (holds && !unsent_.empty() && !std::exchange(ack_timer_set_, true)) {
    At(partial_acknowledged_at_, &TcpSocket::OnAckDue);
  }
}

void TcpSocket::OnAckDue() {
  ack_timer_set_ = false;
  const bool was_full = writable_bytes() == 0;
  Flush();
  if (was_full) Changed();
}

int64_t TcpSocket::Shutdown(int how) {
  if (!connected()) return -ENOTCONN;
  if (how != SHUT_WR) input_ended_ = true;
  if (how != SHUT_RD && !std::exchange(output_ended_, true)) {
    socket_->WriteAll(std::exchange(unsent_, {}));
    socket_->EndOutput();
  }
  Changed();
  return 0;
}

// ---- Keepalive ----

void TcpSocket::SetOptions(const Options& options) {
  options_ = options;
  const Duration user_timeout = Millis(options_.user_timeout_ms);
  if (connecting() && user_timeout.us != 0)
    At(std::max(now(), connect_began_ + user_timeout), &TcpSocket::OnConnectTimeout);
  if (!connected()) return;
  socket_->set_user_timeout(user_timeout);
  Flush();
  if (options_.keepalive) ArmKeepalive(heard_at_ + Seconds(options_.keepalive_idle_s));
}

void TcpSocket::ArmKeepalive(Instant at) {
  if (at >= keepalive_due_at_) return;
  keepalive_due_at_ = std::max(at, now());
  At(keepalive_due_at_, &TcpSocket::OnKeepaliveDue);
}

void TcpSocket::OnKeepaliveDue() {
  if (now() != keepalive_due_at_) return;
  keepalive_due_at_ = kNever;
  if (!options_.keepalive) return;
  const Duration idle = Seconds(options_.keepalive_idle_s);
  const bool due = now() >= heard_at_ + idle;
  // The user timeout replaces the number of probes. SOURCE: Linux 6.5, tcp_keepalive_timer.
  const bool gives_up =
      options_.user_timeout_ms == 0
          ? unanswered_probes_ >= options_.keepalive_probes
          : unanswered_probes_ > 0 && now() >= heard_at_ + Millis(options_.user_timeout_ms);
  if (due && gives_up) {
    socket_->Abort();
    return Fail(ETIMEDOUT);
  }
  // While data are unacknowledged, their retransmissions decide.
  if (due && (socket_->has_unacknowledged_output() || socket_->reaches_peer())) heard_at_ = now();
  if (now() < heard_at_ + idle) {
    unanswered_probes_ = 0;
    return ArmKeepalive(heard_at_ + idle);
  }
  ++unanswered_probes_;
  ArmKeepalive(now() + Seconds(options_.keepalive_interval_s));
}

}  // namespace gossamer::guest
