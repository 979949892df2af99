#include "tools/gossamer_server/net/outbound_socket.h"

#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "tools/gossamer_server/net/sockets.h"

namespace gossamer::server {
namespace {

constexpr size_t kLinkReadBytes = size_t{256} << 10;
// So many reads a turn, so that clients are served while a snapshot arrives.
constexpr int kLinkReadsPerTurn = 4;

}  // namespace

// The loop may still have events for a socket that is gone.
class OutboundSocket::Watcher final : public Watched {
 public:
  explicit Watcher(OutboundSocket* socket) : socket_(socket) {}

  void Detach() { socket_ = nullptr; }
  void OnReady(Readiness ready) override {
    if (socket_ != nullptr) socket_->OnReady(ready);
  }

 private:
  OutboundSocket* socket_;
};

OutboundSocket::OutboundSocket(const HostConfig& config, HostNames* names, EventLoop* loop,
                               Owner* owner)
    : config_(config),
      names_(*names),
      loop_(*loop),
      owner_(*owner),
      watcher_(std::make_unique<Watcher>(this)),
      buffer_(new char[kLinkReadBytes]) {}

OutboundSocket::~OutboundSocket() {
  CloseDescriptor();
  watcher_->Detach();
  loop_.Retire(std::move(watcher_));
}

void OutboundSocket::OnReady(Readiness ready) {
  if (descriptor_ < 0) return;
  if (!established()) {
    const absl::Status step = Establish(ready);
    if (!step.ok()) return owner_.OnLost(std::string(step.message()));
    if (established()) owner_.OnConnected();
    return;
  }
  if (ready.writable && blocked_) owner_.OnWritable();
  if (ready.readable) Read();
}

void OutboundSocket::Read() {
  for (int i = 0; i < kLinkReadsPerTurn; ++i) {
    if (!established() || !owner_.WantsInput()) return;
    const ssize_t got = transport_.Read(buffer_.get(), kLinkReadBytes);
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) return;
    if (got < 0) return owner_.OnLost(transport_.Failure());
    if (got == 0) return owner_.OnLost("the other server closed the connection");
    owner_.OnBytes({buffer_.get(), static_cast<size_t>(got)});
  }
  // Edge-triggered epoll would not report the remaining bytes.
  ResumeReading();
}

void OutboundSocket::ResumeReading() {
  if (established()) loop_.Change(descriptor_, watcher_.get(), true, blocked_);
}

absl::StatusOr<size_t> OutboundSocket::Write(std::string_view bytes) {
  const ssize_t put = transport_.Write(bytes);
  if (put < 0 && errno != EAGAIN && errno != EINTR) {
    return absl::UnavailableError(transport_.Failure());
  }
  const size_t taken = put > 0 ? static_cast<size_t>(put) : 0;
  const bool blocked = taken < bytes.size();
  if (std::exchange(blocked_, blocked) != blocked) ResumeReading();
  return taken;
}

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
  const absl::Status begun = found.ok() ? Connect() : found.status();
  if (!begun.ok()) owner_.OnLost(std::string(begun.message()));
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
        return loop_.Watch(descriptor_, watcher_.get(), true, true);
      }
    }
    failure = errno;
  }
  return absl::UnavailableError(std::strerror(failure));
}

absl::Status OutboundSocket::Establish(Readiness ready) {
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
  loop_.Change(descriptor_, watcher_.get(), !writes, writes);
  return absl::OkStatus();
}

void OutboundSocket::CloseDescriptor() {
  if (descriptor_ < 0) return;
  loop_.Forget(descriptor_);
  transport_.End();
  ::close(std::exchange(descriptor_, -1));
  connected_ = blocked_ = false;
}

void OutboundSocket::Close() {
  CloseDescriptor();
  host_.clear();
  lookup_ = nullptr;
}

}  // namespace gossamer::server
