#include "tools/gossamer_server/outbound_socket.h"

#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "tools/gossamer_server/sockets.h"

namespace gossamer::server {

absl::Status OutboundSocket::Open(const asio::ip::tcp::endpoint& to, const ServerConfig& config) {
  descriptor_ = OpenSocket(to.protocol().family(), config.multipath_to_primary);
  if (descriptor_ < 0) return absl::UnavailableError(std::strerror(errno));
  BindSource(descriptor_, to, config);
  transport_.Begin(descriptor_, config.replication_tls(), TlsRole::kConnect);
  const auto size = static_cast<socklen_t>(to.size());
  if (::connect(descriptor_, to.data(), size) != 0 && errno != EINPROGRESS) {
    return absl::UnavailableError(std::strerror(errno));
  }
  loop_.Watch(descriptor_, owner_, true, true);
  return absl::OkStatus();
}

absl::Status OutboundSocket::Establish(Readiness ready) {
  if (!connected_) {
    int failure = 0;
    socklen_t size = sizeof(failure);
    ::getsockopt(descriptor_, SOL_SOCKET, SO_ERROR, &failure, &size);
    if (failure != 0) return absl::UnavailableError(std::strerror(failure));
    if (!ready.writable) return absl::OkStatus();
    connected_ = true;
  }
  const Transport::Step step = transport_.Handshake();
  if (step == Transport::Step::kFailed) return absl::UnavailableError(transport_.Failure());
  const bool writes = step == Transport::Step::kWantsWrite;
  loop_.Change(descriptor_, owner_, !writes, writes);
  return absl::OkStatus();
}

void OutboundSocket::Close() {
  if (!open()) return;
  loop_.Forget(descriptor_);
  transport_.End();
  ::close(std::exchange(descriptor_, -1));
  connected_ = false;
}

}  // namespace gossamer::server
