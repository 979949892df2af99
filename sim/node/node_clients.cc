#include "sim/node/node_clients.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/node/clients/input_buffer.h"

namespace gossamer::sim {

class NodeClients::Client final : public server::ClientSocket, private Socket::Owner {
 public:
  Client(NodeClients* all, SocketPtr socket, const server::PeerInfo& peer)
      : all_(*all), socket_(std::move(socket)), connection_(&all->table_, this, peer) {
    socket_->set_owner(this);
    Enter(&ready_, &all_.ready_);
  }

  server::Connection* connection() { return &connection_; }
  Socket* socket() { return socket_.get(); }

  void Wake() override { Enter(&woken_, &all_.woken_); }
  void Close() override { all_.closed_.push_back(connection_.session().id); }
  bool PeerClosed() const override { return socket_->ended(); }
  uint64_t sent_bytes() const override { return sent_bytes_; }

  void OnReady() {
    ready_ = false;
    if (connection_.closed()) return;
    if (!connection_.outgoing().empty()) Enter(&unsent_, &all_.unsent_);
    if (!connection_.wants_input()) return connection_.OnUnwantedInput();
    if (!socket_->input().empty()) Serve(socket_->input());
    if (!socket_->ended() || !socket_->input().empty() || !connection_.wants_input()) return;
    if (socket_->state() == Socket::State::kFailed) return connection_.Close();
    ended_ = true;
    Serve({});
  }

  void RetryWrite() {
    if (!connection_.outgoing().empty()) Enter(&ready_, &all_.ready_);
  }

  void OnWoken() {
    woken_ = false;
    if (connection_.closed()) return;
    connection_.TakeRunnable() || std::exchange(runnable_, false) ? Serve({}) : Update();
  }

  void Write() {
    unsent_ = false;
    if (connection_.closed()) return;
    ReplyBuffer& outgoing = connection_.outgoing();
    if (!outgoing.empty() && socket_->state() == Socket::State::kFailed) return connection_.Close();
    const bool had_output = !outgoing.empty();
    const Duration lag = connection_.session().replica ? all_.replica_lag_ : Duration{};
    for (bool room = true; room && !outgoing.empty();) {
      std::array<std::string_view, 1> pieces;
      const std::string_view piece = outgoing.Front(pieces).front();
      const size_t taken = socket_->Write(piece, all_.thread_.thread_clock().time() + lag);
      room = taken == piece.size();
      outgoing.Consume(taken);
      sent_bytes_ += taken;
      all_.table_.stats().net_out += taken;
    }
    if (outgoing.empty() && !connection_.reports_writes()) return;
    connection_.OnWritten();
    // The node may have more for a replica that has taken all.
    if (had_output && outgoing.empty()) Wake();
  }

 private:
  void OnSocketEvent() override {
    Enter(&ready_, &all_.ready_);
    all_.thread_.Wake();
  }

  void Enter(bool* listed, std::vector<Client*>* list) {
    if (!std::exchange(*listed, true)) list->push_back(this);
  }

  void Serve(std::string_view arrived) {
    // A copy, as MIGRATE lets the peer's process run.
    arrived.copy(input_.Extend(arrived.size()), arrived.size());
    socket_->Consume(arrived.size());
    const std::string_view bytes = input_.bytes();
    input_.Keep(bytes.substr(connection_.Serve({bytes, arrived.size(), ended_}, &all_.scratch_)));
    if (connection_.closed()) return;
    runnable_ = connection_.TakeRunnable();
    if (runnable_) Wake();
    Update();
  }

  void Update() {
    if (connection_.has_output()) Enter(&unsent_, &all_.unsent_);
    const bool unread = !socket_->input().empty() || socket_->ended();
    if (unread && connection_.wants_input()) Enter(&ready_, &all_.ready_);
  }

  NodeClients& all_;
  const SocketPtr socket_;
  server::Connection connection_;
  server::InputBuffer input_;
  uint64_t sent_bytes_ = 0;
  bool ended_ = false;
  bool runnable_ = false;
  // Whether it is in the list of that name.
  bool ready_ = false;
  bool woken_ = false;
  bool unsent_ = false;
};

NodeClients::NodeClients(server::ClientTable* table, ByteStreams* streams, DataThread* thread,
                         Rng* rng, Duration replica_lag)
    : table_(*table), streams_(*streams), thread_(*thread), rng_(*rng), replica_lag_(replica_lag) {}

NodeClients::~NodeClients() = default;

void NodeClients::Enqueue(SocketPtr socket) { backlog_.push_back(std::move(socket)); }

void NodeClients::Accept(SocketPtr socket) {
  const uint32_t machine = socket->peer_machine();
  server::PeerInfo peer;
  peer.address = (machine == kNoServer ? "client" : "node-" + std::to_string(machine)) + ":0";
  if (const std::optional<std::string_view> error = table_.Refusal(peer)) {
    socket->Write(*error, thread_.thread_clock().time());
    return;
  }
  auto client = std::make_unique<Client>(this, std::move(socket), peer);
  const uint64_t id = client->connection()->session().id;
  clients_[id] = std::move(client);
}

void NodeClients::ServeReady() {
  for (SocketPtr& socket : std::exchange(backlog_, {})) Accept(std::move(socket));
  batch_.clear();
  batch_.swap(ready_);
  rng_.Shuffle(&batch_);
  for (Client* client : batch_) client->OnReady();
}

void NodeClients::ServeWoken() {
  batch_.clear();
  batch_.swap(woken_);
  for (Client* client : batch_) client->OnWoken();
}

std::span<server::Connection* const> NodeClients::Flush() {
  flushed_.clear();
  for (Client* client : unsent_) flushed_.push_back(client->connection());
  if (!flushed_.empty()) table_.Flush(flushed_);
  return flushed_;
}

bool NodeClients::Write() {
  for (Client* client : unsent_) client->Write();
  unsent_.clear();
  for (const uint64_t id : std::exchange(closed_, {})) {
    const auto closed = clients_.extract(id);
    std::erase(ready_, closed.mapped().get());
    std::erase(woken_, closed.mapped().get());
  }
  return !ready_.empty() || !woken_.empty() || !backlog_.empty();
}

void NodeClients::RetryWrites() {
  for (const auto& [id, client] : clients_) client->RetryWrite();
}

void NodeClients::DropUnsent() {
  for (const auto& [id, client] : clients_) streams_.DropUnsent(client->socket());
}

}  // namespace gossamer::sim
