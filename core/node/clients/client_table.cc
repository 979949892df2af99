#include "core/node/clients/client_table.h"

#include <algorithm>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/node/clients/connection.h"

namespace gossamer::server {
namespace {

constexpr std::string_view kTooMany = "-ERR max number of clients reached\r\n";
constexpr std::string_view kProtected =
    "-DENIED This server is in protected mode and has no password, so it accepts only local "
    "connections. Set requirepass, or disable protected-mode if the port is not reachable from "
    "untrusted hosts.\r\n";

}  // namespace

ClientTable::ClientTable(const ServerConfig& config, DataState* data, CommandHost* host,
                         AppendOnlyFile* append_only, const Environment& env)
    : config_(config),
      data_(*data),
      host_(host),
      append_only_(*append_only),
      env_(env),
      log_(env.log),
      clock_(&env.clock) {}

std::string_view ClientTable::Protection(bool local) const {
  return config_.protected_mode && data_.users.open() && !local ? kProtected : "";
}

std::optional<std::string_view> ClientTable::Refusal(const PeerInfo& peer, size_t room) {
  // With TLS the client gets this error after the handshake.
  if (!peer.tls && !Protection(peer.loopback).empty()) {
    ++stats_.rejected;
    return kProtected;
  }
  const size_t most = std::min(room, static_cast<size_t>(config_.max_clients));
  const bool priority = config_.priority_subnets.Contain(peer.address);
  const size_t reserved =
      priority || config_.priority_subnets.empty() ? 0 : config_.reserved_clients;
  // The clients from priority-subnets use up the reserve first.
  if (connections_.size() + reserved - std::min(reserved, priority_clients_) < most)
    return std::nullopt;
  ++stats_.rejected;
  if (priority) ++stats_.rejected_priority;
  return peer.tls ? "" : kTooMany;
}

void ClientTable::Flush(std::span<Connection* const> connections) {
  std::optional<Instant> now;
  if (data_.Has(Bug::kLeaseCheckedBeforeFsync)) now = data_.now.mono;
  // This comes first, as an fsync can outlast the lease.
  if (append_only_.behind() && !data_.Has(Bug::kReplyBeforeAof)) append_only_.Write();
  GOSSAMER_CHECK(append_only_.needed() >= data_.log.whole_end() || !data_.aof.error.empty() ||
                 data_.Has(Bug::kReplyBeforeAof));
  for (Connection* connection : connections) {
    replies_ ? connection->Release(&now) : connection->Close();
  }
}

void ClientTable::TakeRenewal() {
  if (env_.member != nullptr) data_.lease_end = std::max(data_.lease_end, env_.member->lease_end());
}

void ClientTable::CheckLimits() {
  clock_.Adjust();
  stats_.SampleRates(data_.stats.commands, data_.now.mono);
  stats_.replication_in_bytes_per_s.Sample(data_.stats.replication_in_bytes, data_.now.mono);
  stats_.replication_out_bytes_per_s.Sample(data_.stats.replication_out_bytes, data_.now.mono);
  std::vector<Connection*> all;
  for (const auto& [id, connection] : connections_) all.push_back(connection);
  for (Connection* connection : all) connection->CheckLimits();
}

void ClientTable::EvictClients() {
  const auto fit = [this] { return memory_bytes() <= MostClientBytes(); };
  if (fit()) return;
  std::vector<std::pair<size_t, Session*>> clients;
  for (const auto& [id, connection] : connections_) {
    if (!connection->evictable()) continue;
    const size_t share = SharedBlocks::ShareOf(connection->references_);
    clients.emplace_back(connection->OwnBytes() + share, &connection->session_);
  }
  std::stable_sort(clients.begin(), clients.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  // No other client is evicted for the memory of one that client-output-buffer-limit ends anyway.
  std::erase_if(clients, [this](const auto& client) {
    Connection* const connection = connections_.at(client.second->id);
    if (!connection->TooMuchOutput()) return false;
    connection->out_.Truncate(0);
    connection->EndForOutput("hard");
    return true;
  });
  for (const auto& [bytes, client] : clients) {
    if (fit()) return;
    Evict(client, bytes);
  }
}

size_t ClientTable::CountBytes() const {
  size_t bytes = shared_.bytes();
  for (const auto& [id, connection] : connections_) {
    if (connection->session_.replica) continue;
    // Output is counted only when a limit needs it, or when a socket is full.
    const size_t counted = connection->own_output_bytes_;
    bytes += connection->OwnBytes() + std::max(connection->OwnWaiting(), counted) - counted;
  }
  return bytes;
}

void ClientTable::Evict(Session* client, size_t bytes) {
  log_.Notice({DataEventType::kClientEvicted},
              "Client id=" + std::to_string(client->id) + " addr=" + client->address +
                  " evicted for maxmemory-clients, with " + std::to_string(bytes) + " bytes");
  ++stats_.evicted_clients;
  Connection* const connection = connections_.at(client->id);
  // The host destroys the connection only after this turn, in which others need the memory.
  connection->out_.Truncate(0);
  connection->held_.Truncate(0);
  if (!client->runs) {
    connection->Unpark();
    client->transaction = {};
  }
  connection->Close();
}

void ClientTable::ResumePublishers() {
  for (const uint64_t id : std::exchange(paused_publishers_, {})) {
    if (Connection* connection = Find(id)) connection->ResumePublishing();
  }
}

void ClientTable::Push(Session* session, std::string_view bytes,
                       const std::shared_ptr<const std::string>& shared) {
  connections_.at(session->id)->Append(bytes, shared);
}

Connection* ClientTable::Find(uint64_t id) {
  const auto found = connections_.find(id);
  return found == connections_.end() ? nullptr : found->second;
}

std::vector<Session*> ClientTable::sessions() {
  std::vector<Session*> all;
  for (const auto& [id, connection] : connections_) {
    connection->CountSent();
    all.push_back(&connection->session());
  }
  return all;
}

void ClientTable::End(Session* session) { connections_.at(session->id)->Close(); }

void ClientTable::ShowMonitors(std::string_view line) {
  std::erase_if(monitors_, [this](uint64_t id) {
    Connection* const connection = Find(id);
    return connection == nullptr || !connection->session().monitor;
  });
  const bool large = monitors_.size() > 1 && line.size() >= 4 * SharedBlocks::kReferenceBytes;
  const auto shared = large ? std::make_shared<const std::string>(line) : nullptr;
  for (const uint64_t id : monitors_) {
    Connection* const monitor = Find(id);
    large && !monitor->session().runs ? monitor->Append("", shared) : monitor->Append(line);
  }
  data_.monitored = !monitors_.empty();
}

void ClientTable::WakeCommitted(Duration timeout) {
  const Instant now = data_.now.mono;
  std::vector<Connection*> late;
  std::erase_if(at_gate_, [&](Connection* connection) {
    const bool passes = data_.commit.Passes(connection->held_for_, now);
    if (!passes && now - connection->held_since_ < timeout) return false;
    connection->at_gate_ = false;
    passes ? connection->socket_.Wake() : late.push_back(connection);
    return true;
  });
  if (late.empty()) return;
  log_.Warning({DataEventType::kCommitTimedOut},
               "Closing clients whose replies were not committed within cluster-node-timeout: " +
                   std::to_string(late.size()));
  for (Connection* connection : late) connection->Close();
}

void ClientTable::CloseUncommitted() {
  // The gate still has the commit offset of the term that ends.
  GOSSAMER_CHECK(data_.commit.serving());
  const Instant now = env_.clock.Read().mono;
  const auto settle = [&](ReplyCondition* condition, bool has_replies) {
    return data_.commit.Passes(std::exchange(*condition, {}), now) || !has_replies;
  };
  std::vector<Connection*> unsure;
  for (const auto& [id, connection] : connections_) {
    const bool held_settled = settle(&connection->held_for_, !connection->held_.empty());
    // A blocked client has read that its keys are empty, which its timeout would report.
    Session& session = connection->session_;
    const bool blocked = session.wait > Session::Wait::kWrites;
    const bool rest_settled =
        settle(&session.reply_condition, blocked || !connection->out_.empty());
    if (!held_settled || !rest_settled) unsure.push_back(connection);
  }
  if (unsure.empty()) return;
  log_.Warning({DataEventType::kTermEndedBeforeCommit},
               "Closing clients whose replies were not committed when the term ended: " +
                   std::to_string(unsure.size()));
  for (Connection* connection : unsure) connection->Close();
}

void ClientTable::DropConditions() {
  GOSSAMER_CHECK(data_.commit.serving());
  for (const auto& [id, connection] : connections_) {
    connection->held_for_ = connection->session_.reply_condition = {};
  }
}

void ClientTable::CloseAll() {
  while (!connections_.empty()) connections_.begin()->second->Close();
}

}  // namespace gossamer::server
