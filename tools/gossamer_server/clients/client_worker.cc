#include "tools/gossamer_server/clients/client_worker.h"

#include <mutex>
#include <utility>

#include "tools/gossamer_server/clients/client_connection.h"
#include "tools/gossamer_server/clients/client_port.h"
#include "tools/os/server_clock.h"

namespace gossamer::server {

ClientWorker::ClientWorker(ClientPort* port, EventLoop* loop)
    : port_(*port), loop_(*loop), buffer_(new char[kBufferBytes]) {}

ClientWorker::~ClientWorker() = default;

void ClientWorker::BeginTurn(const Now& now) {
  // What comes from here on begins another turn.
  nudged_.store(false);
  now_ = now;
}

void ClientWorker::Nudge() {
  if (!nudged_.exchange(true)) loop_.Wake();
}

void ClientWorker::Notify(ClientConnection* connection) {
  if (!std::exchange(connection->notified_, true)) notified_.push_back(connection);
  has_news_.store(true);
  if (port_.running_ != this) Nudge();
}

void ClientWorker::Retire(std::unique_ptr<ClientConnection> connection) {
  retired_.push_back(std::move(connection));
  has_news_.store(true);
  if (port_.running_ != this) Nudge();
}

void ClientWorker::EndRetired() {
  notified_.clear();
  retired_.clear();
}

void ClientWorker::Drop(ClientConnection* connection) {
  std::erase(unsent_, connection);
  std::erase(runnable_, connection);
  std::erase(notified_, connection);
  if (connection->handshake_due_) std::erase(handshakes_, connection);
}

void ClientWorker::TakeNotifications() {
  const ClientTurn turn(this);
  for (std::unique_ptr<ClientConnection>& connection : std::exchange(retired_, {})) {
    Drop(connection.get());
    loop_.Forget(connection->descriptor_);
    // Its events may still be on the way.
    loop_.Retire(std::move(connection));
  }
  for (ClientConnection* connection : std::exchange(notified_, {})) connection->OnNotified();
}

bool ClientWorker::EndTurn() {
  if (has_news_.exchange(false)) TakeNotifications();
  // What they write is for replicas, too, who get it in the next turn.
  const bool served = !runnable_.empty();
  // Those that have to stop again are for the next turn; a turn within this one goes on with them.
  for (size_t left = runnable_.size(); left > 0 && !runnable_.empty(); --left) {
    ClientConnection* const connection = runnable_.front();
    runnable_.pop_front();
    connection->runnable_ = false;
    connection->Serve();
  }
  if (!unsent_.empty()) SendReplies();
  if (!handshakes_.empty()) StepHandshakes();
  return served || !runnable_.empty() || !handshakes_.empty() || has_news_.load();
}

// A step can take milliseconds. Limiting accepts is not enough, as clients that were accepted one
// by one can send their messages together.
void ClientWorker::StepHandshakes() {
  constexpr int64_t kStepsPerHandshake = 2;
  int64_t left = kStepsPerHandshake;
  {
    const ClientTurn turn(this);
    left *= port_.config_.tls_accepts_per_turn;
  }
  for (; left > 0 && !handshakes_.empty(); --left) {
    ClientConnection* const connection = handshakes_.front();
    handshakes_.pop_front();
    connection->Handshake();
  }
}

void ClientWorker::TurnWithin() {
  // The command that runs keeps its bytes and arguments.
  std::unique_ptr<char[]> buffer(new char[kBufferBytes]);
  Connection::Scratch scratch;
  buffer_.swap(buffer);
  scratch_.swap(scratch);
  loop_.RunWithin([this] { BeginTurn(SampleClocks()); }, [this] { EndTurn(); });
  buffer_.swap(buffer);
  scratch_.swap(scratch);
}

// Nothing waits for the lock between Flush and the writes, so the check of the lease stays fresh.
void ClientWorker::SendReplies() {
  for (ClientConnection* connection : unsent_) connection->queued_ = false;
  std::erase_if(unsent_, [](const ClientConnection* connection) { return connection->suspended_; });
  flushed_.clear();
  for (ClientConnection* connection : unsent_) flushed_.push_back(&connection->connection_);
  {
    const ClientTurn turn(this);
    port_.node_.clients().Flush(flushed_);
  }
  std::erase_if(unsent_, [](ClientConnection* connection) { return !connection->Write(); });
  if (unsent_.empty()) return;
  const ClientTurn turn(this);
  for (ClientConnection* connection : unsent_) connection->AfterWrite();
  unsent_.clear();
}

ClientTurn::ClientTurn(ClientWorker* worker) : worker_(*worker) {
  ClientPort& port = worker_.port_;
  port.lock_.lock();
  port.running_ = &worker_;
  port.node_.AdvanceTo(worker_.now_);
  ServerStats& stats = port.node_.clients().stats();
  stats.net_out += std::exchange(worker_.sent_bytes_, 0);
  stats.writes += std::exchange(worker_.sends_, 0);
}

ClientTurn::~ClientTurn() {
  ClientPort& port = worker_.port_;
  ClientWorker& own = port.own();
  port.running_ = &own;
  const bool polls = port.node_.TakePollWanted() && &worker_ != &own;
  port.lock_.unlock();
  if (polls) own.Nudge();
}

}  // namespace gossamer::server
