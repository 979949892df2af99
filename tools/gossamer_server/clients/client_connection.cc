#include "tools/gossamer_server/clients/client_connection.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "tools/gossamer_server/clients/client_port.h"
#include "tools/gossamer_server/net/sockets.h"
#include "tools/os/server_clock.h"

namespace gossamer::server {

ClientConnection::ClientConnection(ClientPort* port, ClientWorker* worker, int descriptor,
                                   const PeerInfo& peer)
    : port_(*port),
      worker_(worker),
      descriptor_(descriptor),
      connection_(&port->node_.clients(), this, peer) {
  transport_.Begin(descriptor, peer.tls ? port_.config_.tls_context.get() : nullptr,
                   TlsRole::kAcceptClient);
}

ClientConnection::~ClientConnection() {
  transport_.End();
  ::close(descriptor_);
}

void ClientConnection::Close() {
  closed_ = true;
  worker_->Retire(std::move(port_.connections_.extract(this).mapped()));
}

bool ClientConnection::PeerClosed() const { return HasHungUp(descriptor_); }

void ClientConnection::OnReady(Readiness ready) {
  if (closed_ || suspended_) return;
  if (transport_.handshaking()) {
    if (!std::exchange(handshake_due_, true)) worker_->handshakes_.push_back(this);
    return;
  }
  if (ready.writable && blocked_ && Write()) {
    const ClientTurn turn(worker_);
    AfterWrite();
  }
  if (closed_ || !ready.readable) return;
  if (wants_read_) return Read(ready.ended);
  const ClientTurn turn(worker_);
  connection_.OnUnwantedInput();
}

void ClientConnection::Resume() {
  suspended_ = false;
  if (std::exchange(notified_, false)) Wake();
  // Has the events reported again that came meanwhile.
  worker_->loop_.Change(descriptor_, this, wants_read_, wants_write_);
}

void ClientConnection::OnNotified() {
  if (suspended_) return;
  notified_ = false;
  QueueOutput();
  Update();
}

void ClientConnection::QueueOutput() {
  if (connection_.has_output() && !std::exchange(queued_, true)) worker_->unsent_.push_back(this);
}

void ClientConnection::Update() {
  if (closed_) return;
  if (connection_.TakeRunnable() && !std::exchange(runnable_, true)) {
    worker_->runnable_.push_back(this);
  }
  awaited_bytes_ = connection_.awaited_bytes();
  const bool read = connection_.wants_input();
  if (watched_ && read == wants_read_ && blocked_ == wants_write_) return;
  wants_read_ = read;
  wants_write_ = blocked_;
  if (std::exchange(watched_, true))
    return worker_->loop_.Change(descriptor_, this, read, blocked_);
  const absl::Status watched = worker_->loop_.Watch(descriptor_, this, read, blocked_);
  if (watched.ok()) return;
  port_.log_.Warning("Closing client " + connection_.session().address + ": " +
                     std::string(watched.message()));
  connection_.Close();
}

// Gives the connection away, with all that waits. Nothing of it may be touched afterwards.
void ClientConnection::MoveTo(ClientWorker* worker) {
  worker_->loop_.Forget(descriptor_);
  worker_->Drop(this);
  queued_ = runnable_ = notified_ = watched_ = false;
  worker_ = worker;
  Wake();
}

void ClientConnection::Handshake() {
  handshake_due_ = false;
  if (closed_) return;
  const Transport::Step step = transport_.Handshake();
  const bool writes = step == Transport::Step::kWantsWrite;
  // This also reports a request that came with the end of the handshake.
  worker_->loop_.Change(descriptor_, this, !writes, writes);
  if (writes || step == Transport::Step::kWantsRead) return;
  const ClientTurn turn(worker_);
  if (closed_) return;
  if (step == Transport::Step::kFailed) {
    port_.log_.Write(LogLevel::kVerbose, "Client " + connection_.session().address +
                                             " is refused: " + transport_.Failure());
    return connection_.Close();
  }
  connection_.OnHandshake(transport_.PeerNames(port_.config_.tls.auth_clients_user));
}

void ClientConnection::Read(bool ended) {
  // What continues earlier bytes is read behind them.
  const bool continues = !input_.bytes().empty();
  const size_t room =
      continues ? std::max(awaited_bytes_, InputBuffer::kKeptBytes) : ClientWorker::kBufferBytes;
  char* const to = continues ? input_.Extend(room) : worker_->buffer_.get();
  const ssize_t got = transport_.Read(to, room);
  const size_t bytes = got > 0 ? static_cast<size_t>(got) : 0;
  if (continues) input_.Shorten(room - bytes);
  if (got < 0) {
    // A part of a record of TLS may be the last that comes.
    if ((errno == EAGAIN || errno == EINTR) && !ended) return;
    const ClientTurn turn(worker_);
    return connection_.Close();
  }
  if (got == 0) {
    ended_ = true;
    return Serve();
  }
  // The turn may have begun long before these bytes arrived.
  worker_->now_ = SampleClocks();
  if (!ServeBytes(continues ? input_.bytes() : std::string_view(to, bytes), bytes)) return;
  // Edge-triggered epoll would not report the remaining bytes.
  const bool more = !transport_.drained() || ended;
  if (more && !closed_ && wants_read_) {
    worker_->loop_.Change(descriptor_, this, true, wants_write_);
  }
}

bool ClientConnection::ServeBytes(std::string_view bytes, size_t received) {
  const ClientTurn turn(worker_);
  const size_t consumed = connection_.Serve({bytes, received, ended_}, &worker_->scratch_);
  if (closed_) return true;
  input_.Keep(bytes.substr(consumed));
  // The node feeds replicas on the data thread, and looks at their output there.
  if (connection_.session().replica && worker_ != &port_.own()) {
    MoveTo(&port_.own());
    return false;
  }
  QueueOutput();
  Update();
  return true;
}

bool ClientConnection::Write() {
  if (closed_) return false;
  while (!outgoing().empty()) {
    const ssize_t put = transport_.Write(outgoing());
    if (put < 0 && errno == EINTR) continue;
    if (put < 0) {
      broken_ = errno != EAGAIN;
      return true;
    }
    const auto bytes = static_cast<size_t>(put);
    outgoing().Consume(bytes);
    sent_bytes_.store(sent_bytes() + bytes, std::memory_order_relaxed);
    worker_->sent_bytes_ += bytes;
    ++worker_->sends_;
  }
  return reports_writes();
}

void ClientConnection::AfterWrite() {
  if (broken_) return connection_.Close();
  blocked_ = !outgoing().empty();
  connection_.OnWritten();
  Update();
}

}  // namespace gossamer::server
