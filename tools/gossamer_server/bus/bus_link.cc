#include "tools/gossamer_server/bus/bus_link.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <utility>

#include "asio/error.hpp"
#include "asio/ip/address.hpp"
#include "asio/post.hpp"
#include "tools/gossamer_server/net/sockets.h"
#include "tools/os/server_clock.h"

namespace gossamer::server {
namespace {

using asio::ip::tcp;

// A turn reads from one link at most kReadsPerTurn times kReadBytes, so that a peer that sends
// without end does not keep others waiting.
constexpr int kReadsPerTurn = 4;
constexpr size_t kReadBytes = size_t{64} << 10;
// Keepalive lets the kernel end the connections of a machine that is gone. The node does not depend
// on it: it notices by its own timeout that a peer is silent.
constexpr int64_t kKeepAliveSeconds = 30;

LinkError ErrorOf(const std::error_code& error) {
  if (error == asio::error::connection_refused) return LinkError::kRefused;
  if (error == asio::error::timed_out) return LinkError::kTimedOut;
  if (error == asio::error::eof) return LinkError::kClosed;
  if (error == asio::error::host_unreachable || error == asio::error::network_unreachable ||
      error == asio::error::network_down) {
    return LinkError::kUnreachable;
  }
  return LinkError::kReset;
}

std::error_code LastSocketError() { return {errno, asio::error::get_system_category()}; }

IpText IpTextOf(const asio::ip::address& address) {
  // An IPv4 peer may appear as ::ffff:10.0.0.7, while the cluster knows it as 10.0.0.7.
  if (address.is_v6() && address.to_v6().is_v4_mapped()) {
    const auto v4 = asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
    return IpText::From(v4.to_string());
  }
  return IpText::From(address.to_string());
}

}  // namespace

bool EndpointFrom(const IpText& ip, uint16_t port, tcp::endpoint* endpoint) {
  std::error_code error;
  const asio::ip::address address = asio::ip::make_address(std::string(ip.view()), error);
  if (error) return false;
  *endpoint = tcp::endpoint(address, port);
  return true;
}

BusLink::BusLink(asio::io_context* io, LinkId id, const Events* events, const HostConfig& config,
                 Log* log)
    : socket_(*io),
      id_(id),
      events_(events),
      config_(config),
      log_(*log),
      created_(SampleClocks().wall) {}

void BusLink::Connect(const tcp::endpoint& to) {
  // A socket that cannot be opened fails again when it connects.
  std::error_code unopened;
  socket_.open(to.protocol(), unopened);
  if (!unopened) BindSource(socket_.native_handle(), to, config_);
  socket_.async_connect(to, [self = shared_from_this()](const std::error_code& error) {
    if (self->closed_) return;
    if (error) return self->OnConnectFailed(error);
    if (self->names_ != nullptr) self->names_->NoteConnected(self->host_, self->addresses_.front());
    self->Begin();
  });
}

void BusLink::Connect(const std::string& host, uint16_t port, HostNames* names) {
  host_ = host;
  port_ = port;
  names_ = names;
  names->Resolve(host, [self = shared_from_this()](absl::StatusOr<IpAddresses> found) {
    if (self->closed_) return;
    if (!found.ok()) return self->Fail(asio::error::host_unreachable);
    self->addresses_ = *std::move(found);
    self->Connect({self->addresses_.front(), self->port_});
  });
}

void BusLink::OnConnectFailed(const std::error_code& error) {
  // The node takes a refusal as proof that the peer's process is gone.
  if (!connect_error_ || connect_error_ == asio::error::connection_refused) connect_error_ = error;
  if (addresses_.size() <= 1) return Fail(connect_error_);
  addresses_.pop_front();
  std::error_code ignored;
  socket_.close(ignored);
  Connect({addresses_.front(), port_});
}

void BusLink::Adopt(tcp::socket socket) {
  socket_ = std::move(socket);
  asio::post(socket_.get_executor(), [self = shared_from_this()] {
    if (!self->closed_) self->Begin();
  });
}

void BusLink::Begin() {
  std::error_code error;
  if (!PrepareSocket(&socket_, kKeepAliveSeconds)) return Fail(asio::error::connection_reset);
  // A short queue in the kernel delays heartbeats less, and shows sooner whether the peer reads.
  const int unsent_bytes = 128 << 10;
  ::setsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &unsent_bytes,
               sizeof(unsent_bytes));
  const tcp::endpoint remote = socket_.remote_endpoint(error);
  if (error) return Fail(error);
  const tcp::endpoint local = socket_.local_endpoint(error);
  if (error) return Fail(error);
  peer_ = {IpTextOf(remote.address()), IpTextOf(local.address())};
  transport_.Begin(socket_.native_handle(), config_.cluster_tls(),
                   id_.inbound() ? TlsRole::kAcceptNode : TlsRole::kConnect);
  Handshake();
}

void BusLink::Handshake() {
  const Transport::Step step = transport_.Handshake();
  if (step == Transport::Step::kFailed) {
    log_.Write(LogLevel::kVerbose, "Cannot open a cluster bus link with " +
                                       std::string(peer_.remote_ip.view()) + ": " +
                                       transport_.Failure());
    return Fail(asio::error::connection_reset);
  }
  if (step != Transport::Step::kDone) {
    const auto what =
        step == Transport::Step::kWantsRead ? tcp::socket::wait_read : tcp::socket::wait_write;
    return socket_.async_wait(what, [self = shared_from_this()](const std::error_code& error) {
      if (self->closed_) return;
      error ? self->Fail(error) : self->Handshake();
    });
  }
  up_ = true;
  WaitReadable();
  events_->up(*this);
  if (!closed_) Flush();
}

void BusLink::WaitReadable() {
  socket_.async_wait(tcp::socket::wait_read,
                     [self = shared_from_this()](const std::error_code& error) {
                       if (self->closed_) return;
                       error ? self->Fail(error) : self->Read();
                     });
}

void BusLink::Read() {
  // All links share one buffer, as they are read one after the other.
  static thread_local std::array<char, kReadBytes> buffer;
  for (int i = 0; i < kReadsPerTurn; ++i) {
    const ssize_t got = transport_.Read(buffer.data(), buffer.size());
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) break;
    if (got <= 0) return Fail(got == 0 ? asio::error::eof : LastSocketError());
    events_->bytes(*this, BytesOf(std::string_view(buffer.data(), static_cast<size_t>(got))));
    if (closed_) return;
    if (transport_.drained()) break;
  }
  WaitReadable();
}

void BusLink::Flush() {
  if (!up_ || closed_ || waiting_writable_) return;
  while (queued() > 0) {
    const ssize_t put = transport_.Write(std::string_view(out_).substr(out_at_));
    if (put < 0 && (errno == EAGAIN || errno == EINTR)) break;
    if (put < 0) {
      const std::error_code error = LastSocketError();
      // The owner is told later, as it may be in the middle of a turn when it calls Flush().
      asio::post(socket_.get_executor(), [self = shared_from_this(), error] {
        if (!self->closed_) self->Fail(error);
      });
      return;
    }
    out_at_ += static_cast<size_t>(put);
  }
  if (queued() == 0) {
    // A large cluster has thousands of links, so an idle one keeps no buffer.
    std::string().swap(out_);
    out_at_ = 0;
  } else {
    progress_at_ = MonotonicNow();
    if (out_at_ > out_.size() / 2) {
      out_.erase(0, out_at_);
      out_at_ = 0;
    }
    WaitWritable();
  }
}

void BusLink::WaitWritable() {
  waiting_writable_ = true;
  socket_.async_wait(tcp::socket::wait_write,
                     [self = shared_from_this()](const std::error_code& error) {
                       self->waiting_writable_ = false;
                       if (self->closed_) return;
                       if (error) return self->Fail(error);
                       self->Flush();
                       self->events_->drained(*self);
                     });
}

void BusLink::Fail(const std::error_code& error) {
  Close();
  events_->down(*this, ErrorOf(error));
}

void BusLink::Close() {
  if (closed_) return;
  closed_ = true;
  transport_.End();
  std::error_code ignored;
  socket_.close(ignored);
}

CommandReply BusLink::Describe(const std::string& peer) const {
  const auto bulk = [](std::string text) { return CommandReply::Bulk(std::move(text)); };
  const auto bytes = [](size_t size) { return CommandReply::Integer(static_cast<int64_t>(size)); };
  return CommandReply::Map({bulk("direction"), bulk(id_.inbound() ? "from" : "to"), bulk("node"),
                            bulk(peer), bulk("create-time"), CommandReply::Integer(created_.ms()),
                            bulk("events"), bulk(queued() > 0 ? "rw" : "r"),
                            bulk("send-buffer-allocated"), bytes(allocated()),
                            bulk("send-buffer-used"), bytes(queued())});
}

}  // namespace gossamer::server
