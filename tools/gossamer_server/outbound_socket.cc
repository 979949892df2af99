#include "tools/gossamer_server/outbound_socket.h"

#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "tools/gossamer_server/sockets.h"

namespace gossamer::server {

absl::Status OutboundSocket::Open(const std::string& host, uint16_t port) {
  if (host.empty()) return absl::UnavailableError("its address is not known");
  host_ = host;
  port_ = port;
  std::error_code is_name;
  addresses_ = {asio::ip::make_address(host, is_name)};
  if (!is_name) return Connect();
  lookup_ = std::make_shared<OutboundSocket*>(this);
  names_.Resolve(host, [&loop = loop_, lookup = std::weak_ptr(lookup_)](auto found) {
    loop.Post([lookup, found = std::move(found)] {
      if (const auto socket = lookup.lock()) (*socket)->OnResolved(found);
    });
  });
  return absl::OkStatus();
}

void OutboundSocket::OnResolved(const absl::StatusOr<IpAddresses>& found) {
  addresses_ = found.value_or(IpAddresses{});
  lookup_status_ = found.ok() ? Connect() : found.status();
  // The owner gets the error from Establish.
  if (!lookup_status_.ok()) owner_->OnReady({});
}

absl::Status OutboundSocket::Connect() {
  int failure = 0;
  for (; !addresses_.empty(); addresses_.pop_front()) {
    CloseDescriptor();
    const asio::ip::tcp::endpoint to(addresses_.front(), port_);
    descriptor_ = OpenSocket(to.protocol().family(), config_.multipath_to_primary);
    if (descriptor_ >= 0) {
      BindSource(descriptor_, to, config_);
      transport_.Begin(descriptor_, config_.replication_tls(), TlsRole::kConnect);
      const auto size = static_cast<socklen_t>(to.size());
      if (::connect(descriptor_, to.data(), size) == 0 || errno == EINPROGRESS) {
        loop_.Watch(descriptor_, owner_, true, true);
        return absl::OkStatus();
      }
    }
    failure = errno;
  }
  return absl::UnavailableError(std::strerror(failure));
}

absl::Status OutboundSocket::Establish(Readiness ready) {
  if (!lookup_status_.ok() || descriptor_ < 0) return lookup_status_;
  if (!connected_) {
    int failure = 0;
    socklen_t size = sizeof(failure);
    ::getsockopt(descriptor_, SOL_SOCKET, SO_ERROR, &failure, &size);
    if (failure != 0) {
      addresses_.pop_front();
      return addresses_.empty() ? absl::UnavailableError(std::strerror(failure)) : Connect();
    }
    if (!ready.writable) return absl::OkStatus();
    connected_ = true;
    if (lookup_ != nullptr) names_.NoteConnected(host_, addresses_.front());
  }
  const Transport::Step step = transport_.Handshake();
  if (step == Transport::Step::kFailed) return absl::UnavailableError(transport_.Failure());
  const bool writes = step == Transport::Step::kWantsWrite;
  loop_.Change(descriptor_, owner_, !writes, writes);
  return absl::OkStatus();
}

void OutboundSocket::CloseDescriptor() {
  if (descriptor_ < 0) return;
  loop_.Forget(descriptor_);
  transport_.End();
  ::close(std::exchange(descriptor_, -1));
  connected_ = false;
}

void OutboundSocket::Close() {
  CloseDescriptor();
  host_.clear();
  lookup_ = nullptr;
  lookup_status_ = absl::OkStatus();
}

}  // namespace gossamer::server
