#include "tools/gossamer_server/client_worker.h"

#include <mutex>
#include <utility>

#include "core/storage/append_only_file.h"
#include "tools/gossamer_server/client_connection.h"
#include "tools/gossamer_server/client_port.h"
#include "tools/gossamer_server/server_clock.h"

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

void ClientWorker::Tell(ClientConnection* connection) {
  if (!std::exchange(connection->told_, true)) told_.push_back(connection);
  has_news_.store(true);
  if (port_.running_ != this) Nudge();
}

void ClientWorker::Retire(std::unique_ptr<ClientConnection> connection) {
  retired_.push_back(std::move(connection));
  has_news_.store(true);
  if (port_.running_ != this) Nudge();
}

void ClientWorker::EndRetired() {
  told_.clear();
  retired_.clear();
}

void ClientWorker::Drop(ClientConnection* connection) {
  std::erase(unsent_, connection);
  std::erase(stopped_, connection);
  std::erase(told_, connection);
}

void ClientWorker::HearNews() {
  const ClientTurn turn(this);
  for (std::unique_ptr<ClientConnection>& connection : std::exchange(retired_, {})) {
    Drop(connection.get());
    loop_.Forget(connection->descriptor_);
    // Its events may still be on the way.
    loop_.Retire(std::move(connection));
  }
  for (ClientConnection* connection : std::exchange(told_, {})) connection->HearNews();
}

bool ClientWorker::EndTurn() {
  if (has_news_.exchange(false)) HearNews();
  // What they write is for replicas, too, who get it in the next turn.
  const bool served = !stopped_.empty();
  // Those that have to stop again are for the next turn; a turn within this one goes on with them.
  for (size_t left = stopped_.size(); left > 0 && !stopped_.empty(); --left) {
    ClientConnection* const connection = stopped_.front();
    stopped_.pop_front();
    connection->stopped_ = false;
    connection->Serve();
  }
  if (!unsent_.empty()) KeepWrites();
  for (size_t i = 0; i < unsent_.size(); ++i) unsent_[i]->Send();
  unsent_.clear();
  return served || !stopped_.empty() || has_news_.load();
}

void ClientWorker::TurnWithin() {
  // The command that runs keeps its bytes and words.
  std::unique_ptr<char[]> buffer(new char[kBufferBytes]);
  std::vector<std::string_view> words;
  buffer_.swap(buffer);
  words_.swap(words);
  loop_.RunWithin([this] { BeginTurn(SampleClocks()); }, [this] { EndTurn(); });
  buffer_.swap(buffer);
  words_.swap(words);
}

void ClientWorker::KeepWrites() {
  if (!unwritten_) return;
  const ClientTurn turn(this);
  port_.append_only_->Write();
}

ClientTurn::ClientTurn(ClientWorker* worker) : worker_(*worker) {
  ClientPort& port = worker_.port_;
  port.lock_.lock();
  port.running_ = &worker_;
  AdvanceTime(worker_.now_, &port.data_.now);
  port.stats_.net_out += std::exchange(worker_.sent_bytes_, 0);
  port.stats_.writes += std::exchange(worker_.sends_, 0);
}

ClientTurn::~ClientTurn() {
  ClientPort& port = worker_.port_;
  ClientWorker& own = port.own();
  port.running_ = &own;
  worker_.unwritten_ = port.append_only_->behind();
  // The data's thread feeds the replicas.
  const int64_t fed_until = std::exchange(port.fed_until_, port.data_.log.end());
  const bool feeds = &worker_ != &own && !port.data_.followers.empty() &&
                     (fed_until != port.fed_until_ || port.data_.acknowledgement_wanted);
  port.lock_.unlock();
  if (feeds) own.Nudge();
}

}  // namespace gossamer::server
