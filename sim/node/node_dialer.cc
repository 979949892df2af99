#include "sim/node/node_dialer.h"

#include <optional>
#include <string_view>
#include <utility>

namespace gossamer::sim {

class NodeDialer::Link final : public server::OutboundLink, private Socket::Owner {
 public:
  Link(NodeDialer* dialer, server::OutboundLink::Owner* owner) : dialer_(*dialer), owner_(*owner) {
    dialer_.links_.push_back(this);
  }
  ~Link() override { std::erase(dialer_.links_, this); }
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;

  absl::Status Open(const std::string& host, uint16_t port) override {
    if (host.empty()) return absl::UnavailableError("its address is not known");
    socket_ = dialer_.streams_.Connect(dialer_.node_, dialer_.AddressOf(host, port));
    socket_->set_owner(this);
    return absl::OkStatus();
  }
  void Close() override {
    socket_ = nullptr;
    established_ = blocked_ = false;
  }
  bool open() const override { return socket_ != nullptr; }
  bool established() const override { return established_; }
  absl::StatusOr<size_t> Write(std::string_view bytes) override {
    if (socket_->state() == Socket::State::kFailed) return absl::UnavailableError("Broken pipe");
    const size_t taken = socket_->Write(bytes, dialer_.thread_.thread_clock().time());
    blocked_ = taken < bytes.size();
    return taken;
  }
  void ResumeReading() override { OnSocketEvent(); }

  void Dispatch() {
    if (!std::exchange(ready_, false) || !open()) return;
    if (!established_) {
      if (socket_->state() == Socket::State::kConnecting) return;
      if (socket_->state() == Socket::State::kFailed) return owner_.OnLost("Connection refused");
      established_ = true;
      owner_.OnConnected();
    }
    if (blocked_) owner_.OnWritable();
    if (established_ && !socket_->input().empty() && owner_.WantsInput()) {
      // A copy, as the owner may write or close while it reads.
      const std::string bytes(socket_->input());
      socket_->Consume(bytes.size());
      owner_.OnBytes(bytes);
    }
    if (established_ && socket_->ended() && socket_->input().empty() && owner_.WantsInput()) {
      owner_.OnLost("the other server closed the connection");
    }
  }
  void DropUnsent() {
    if (open()) dialer_.streams_.DropUnsent(socket_.get());
  }

 private:
  void OnSocketEvent() override {
    ready_ = true;
    dialer_.thread_.Wake();
  }

  NodeDialer& dialer_;
  server::OutboundLink::Owner& owner_;
  SocketPtr socket_;
  bool established_ = false;
  bool blocked_ = false;
  bool ready_ = false;
};

// The virtual clock cannot move while a command runs. So the whole exchange happens now, at both
// ends, and the thread's own clock moves by what it would have taken. What has not arrived in time
// stays on its way, so the target may run a command that the source takes for failed.
class NodeDialer::BlockingSocket final : public server::BlockingLink {
 public:
  BlockingSocket(NodeDialer* dialer, SocketPtr socket)
      : dialer_(*dialer), clock_(dialer->thread_.thread_clock()), socket_(std::move(socket)) {}

  bool PeerClosed() const override { return socket_->ended(); }
  bool Send(std::string_view bytes, Duration timeout) override {
    while (!bytes.empty()) {
      if (socket_->ended()) return false;
      size_t taken = socket_->Write(bytes, clock_.time());
      if (taken == 0) {
        Deliver(clock_.time() + timeout);
        taken = socket_->Write(bytes, clock_.time());
      }
      if (taken == 0) {
        clock_.Sleep(timeout);
        return false;
      }
      bytes.remove_prefix(taken);
    }
    return true;
  }
  std::optional<std::string> Receive(Duration timeout) override {
    const Instant deadline = clock_.time() + timeout;
    if (socket_->input().empty()) {
      Deliver(deadline);
      clock_.WaitUntil(socket_->ReceiveEarly(deadline).value_or(deadline));
    }
    if (socket_->input().empty()) return std::nullopt;
    std::string bytes(socket_->input());
    socket_->Consume(bytes.size());
    return bytes;
  }

 private:
  void Deliver(Instant deadline) {
    if (const std::optional<Instant> arrival = socket_->DeliverEarly(deadline)) {
      clock_.WaitUntil(*arrival);
    }
    dialer_.hurry_(socket_->peer_machine(), deadline);
  }

  NodeDialer& dialer_;
  ThreadClock& clock_;
  const SocketPtr socket_;
};

uint32_t NodeDialer::AddressOf(const std::string& host, uint16_t port) const {
  return servers_.AddressOf(host + ":" + std::to_string(port));
}

std::unique_ptr<server::OutboundLink> NodeDialer::NewLink(server::OutboundLink::Owner* owner) {
  return std::make_unique<Link>(this, owner);
}

std::unique_ptr<server::BlockingLink> NodeDialer::ConnectBlocking(const std::string& host,
                                                                  uint16_t port, Duration timeout) {
  const uint32_t address = AddressOf(host, port);
  const uint32_t target = address == kNoServer ? kNoServer : servers_.HolderOf(address);
  if (target == kNoServer && servers_.refuses_vacant()) return nullptr;
  if (target == kNoServer || !streams_.Passes(node_, target)) {
    thread_.thread_clock().Sleep(timeout);
    return nullptr;
  }
  SocketPtr socket = streams_.ConnectAtOnce(node_, target);
  if (socket == nullptr) return nullptr;
  return std::make_unique<BlockingSocket>(this, std::move(socket));
}

void NodeDialer::Dispatch() {
  // An owner may make another link, which moves the vector.
  const size_t count = links_.size();
  for (size_t i = 0; i < count; ++i) links_[i]->Dispatch();
}

void NodeDialer::DropUnsent() {
  for (Link* link : links_) link->DropUnsent();
}

}  // namespace gossamer::sim
