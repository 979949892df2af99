// This part of Clients handles connections: silent addresses, the queues of requests that wait for
// a reconnect, connections that a new map closes, pools, and the loss of all nodes.
#include <algorithm>
#include <utility>

#include "sim/clients/address_set.h"
#include "sim/clients/clients.h"
#include "sim/clients/retry_policy.h"

namespace gossamer::sim {
namespace {

// The interval of a SYN's first retransmissions.
constexpr Duration kSynInterval = Seconds(1);
// Keeps a client without a retry delay from reconnecting endlessly within one instant.
constexpr Duration kLeastReconnectDelay = Millis(1);

}  // namespace

// An established connection to a silent machine lasts until the kernel gives it up. After that,
// each try waits for a new connection and fails with it.
void Clients::OnSilence(const TimedEvent& event, bool vacant) {
  Try& one = tries_[event.index];
  const Instant now = queue_.now();
  const bool counts = Counts(one.request, one.number);
  Instant& disconnected_at =
      clients_[one.client]
          .disconnected_at.emplace(one.address, now + SilenceLimit(spec_.policy))
          .first->second;
  if (vacant && disconnected_at > now) {
    // The process closed its connections when it left the address.
    disconnected_at = one.dials_until = now;
  }
  if (disconnected_at > now) {
    return counts ? SendAgain(event, disconnected_at) : FreeTry(event.index);
  }
  // The library reconnects in the background, so no request waits for a connect.
  if (spec_.policy.retry_target == ClientPolicy::RetryTarget::kAnyConnected) one.dials_until = now;
  if (one.dials_until == kNever) one.dials_until = now + ConnectLimit(spec_.policy);
  if (now < one.dials_until) return SendAgain(event, one.dials_until);
  FreeTry(event.index);
  if (counts) return OnConnectionError(one.request);
  // The library notices the failure even if the application no longer waits.
  if (RefreshesAfter(spec_.policy, 1)) WantMap(one.client, {.failed = one.address});
}

void Clients::OnDisconnected(uint32_t client, uint32_t address) {
  const auto [entry, added] = clients_[client].offline.try_emplace(address);
  if (!added) return;
  entry->second.number = ++numbers_;
  ScheduleReconnect(client, address, RetryDelay(spec_.policy, 0));
  if (RefreshesAfter(spec_.policy, 1)) WantMap(client, {.failed = address});
}

bool Clients::Avoids(const Client& client, uint32_t address) const {
  return spec_.policy.retry_target == ClientPolicy::RetryTarget::kAnyConnected &&
         client.offline.contains(address);
}

uint32_t Clients::AnyConnected(uint32_t client, uint32_t otherwise) {
  Client& c = clients_[client];
  std::vector<uint16_t> nodes = c.routes.nodes();
  std::erase_if(nodes, [&c](uint16_t address) { return c.offline.contains(address); });
  if (!nodes.empty()) return nodes[rng_.Below(nodes.size())];
  c.offline.clear();
  return otherwise;
}

void Clients::Enqueue(uint32_t row) {
  ReleaseConnection(row);
  Request& request = requests_[row];
  OnDisconnected(request.client, request.address);
  OfflineQueue& offline = clients_[request.client].offline.at(request.address);
  request.error = ClientError::kConnection;
  if (!MayRetry(spec_.policy, ++request.errors, request.redirections)) {
    return Fail(row, ClientError::kConnection);
  }
  request.current = ++numbers_;
  offline.tickets.push_back({row, request.current, offline.failures});
}

void Clients::ScheduleReconnect(uint32_t client, uint32_t address, Duration after) {
  const uint64_t number = clients_[client].offline.at(address).number;
  Add(queue_.now() + std::max(after, kLeastReconnectDelay), workload_kind::kReconnect, client,
      (number << 32) | address);
}

void Clients::Reconnect(const TimedEvent& event) {
  Client& client = clients_[event.index];
  const auto address = static_cast<uint32_t>(event.data);
  const auto entry = client.offline.find(address);
  if (entry == client.offline.end() || entry->second.number != event.data >> 32) return;
  OfflineQueue& offline = entry->second;
  const ClientNetwork::Contact contact = network_.Probe(event.index, address);
  if (contact == ClientNetwork::Contact::kListening) {
    const std::deque<Ticket> tickets = std::move(offline.tickets);
    client.offline.erase(entry);
    for (const Ticket& ticket : tickets) {
      if (Counts(ticket.row, ticket.current)) Send(ticket.row, address);
    }
    return;
  }
  const Instant now = queue_.now();
  if (offline.dials_until == kNever) offline.dials_until = now + ConnectLimit(spec_.policy);
  if (contact == ClientNetwork::Contact::kRefused || now >= offline.dials_until) {
    return OnReconnectFailed(event.index, address);
  }
  ScheduleReconnect(event.index, address, std::min(offline.dials_until - now, kSynInterval));
}

// A failed reconnect counts as a retry of every request in the queue.
void Clients::OnReconnectFailed(uint32_t client, uint32_t address) {
  OfflineQueue& offline = clients_[client].offline.at(address);
  offline.dials_until = kNever;
  ++offline.failures;
  for (; !offline.tickets.empty(); offline.tickets.pop_front()) {
    const Ticket& ticket = offline.tickets.front();
    if (!Counts(ticket.row, ticket.current)) continue;
    const Request& request = requests_[ticket.row];
    const uint32_t errors = request.errors + offline.failures - ticket.failures;
    if (MayRetry(spec_.policy, errors, request.redirections)) break;
    Fail(ticket.row, ClientError::kConnection);
  }
  if (RefreshesAfter(spec_.policy, offline.failures + 1)) WantMap(client, {.failed = address});
  ScheduleReconnect(client, address, RetryDelay(spec_.policy, offline.failures));
}

void Clients::CloseRemoved(uint32_t client) {
  Client& c = clients_[client];
  const AddressSet listed(c.routes.nodes());
  const auto removed = [&](uint32_t address) {
    return !listed.Has(c.routes.Dialed(static_cast<uint16_t>(address)));
  };
  // Nothing needs a reconnect to an address that is neither listed nor awaited.
  std::erase_if(c.offline, [&](const auto& entry) {
    return removed(entry.first) && (entry.second.tickets.empty() || c.used.contains(entry.first));
  });
  if (absl::erase_if(c.used, removed) == 0) return;
  // No request that waits for such a pool may get the connection of one that ends below.
  for (auto& [address, pool] : c.pools) {
    if (!c.used.contains(address)) pool.tickets.clear();
  }
  for (uint32_t row = 0; row < requests_.size(); ++row) {
    const Request& request = requests_[row];
    if (request.number == 0 || request.client != client || !request.pending ||
        c.used.contains(request.address)) {
      continue;
    }
    const ClientPolicy::OnRemovedNode action = spec_.policy.on_removed_node;
    if (action == ClientPolicy::OnRemovedNode::kRetry) {
      TryAgain(row, ClientError::kConnection, spec_.policy.retry_delay, /*refresh=*/false);
    } else if (action == ClientPolicy::OnRemovedNode::kFail || !request.connected) {
      Fail(row, ClientError::kConnection);
    }
  }
}

// ---- Pools ----

void Clients::AcquireConnection(uint32_t row) {
  const ClientPolicy& policy = spec_.policy;
  const Request& request = requests_[row];
  Pool& pool = clients_[request.client].pools[request.address];
  if (pool.in_use < policy.pool_size) {
    ++pool.in_use;
    return Transmit(row);
  }
  if (!policy.wait_for_pool) return Fail(row, ClientError::kConnection);
  pool.tickets.push_back({row, request.current});
  if (policy.pool_timeout.us != 0) {
    Add(queue_.now() + policy.pool_timeout, workload_kind::kTimeout, row, request.current);
  }
}

void Clients::ReleaseConnection(uint32_t row) {
  Request& request = requests_[row];
  if (!std::exchange(request.connected, false) || spec_.policy.pool_size == 0) return;
  Pool& pool = clients_[request.client].pools[request.address];
  --pool.in_use;
  while (!pool.tickets.empty()) {
    const Ticket next = pool.tickets.front();
    pool.tickets.pop_front();
    if (!Counts(next.row, next.current)) continue;
    // The new number cancels its pool_timeout.
    requests_[next.row].current = ++numbers_;
    return AcquireConnection(next.row);
  }
}

// ---- The loss of all nodes ----

// A refresh has ended. Connections to a silent machine or a paused process are not lost.
void Clients::UpdateStatus(uint32_t client, bool got_map) {
  const Client& c = clients_[client];
  if (c.status == Status::kAwaitsMap) {
    return got_map ? SendReadyCheck(client) : ScheduleRejoin(client);
  }
  const auto closed = [&](uint16_t address) {
    const ClientNetwork::Contact contact = network_.Probe(client, address);
    return contact == ClientNetwork::Contact::kRefused ||
           contact == ClientNetwork::Contact::kVacant;
  };
  if (c.status == Status::kReady && !got_map && std::ranges::all_of(c.routes.nodes(), closed)) {
    ScheduleRejoin(client);
  }
}

void Clients::ScheduleRejoin(uint32_t client) {
  clients_[client].status = Status::kDelay;
  Add(queue_.now() + std::max(spec_.policy.retry_delay, kLeastReconnectDelay),
      workload_kind::kRejoin, client);
}

void Clients::Rejoin(uint32_t client) {
  clients_[client].status = Status::kAwaitsMap;
  // Without known addresses, a refresh asks the seeds.
  if (!refresher_.Request(client, {}, {})) ScheduleRejoin(client);
}

// A library asks for CLUSTER INFO. A read shows the same, because a node answers it with
// CLUSTERDOWN for as long as its cluster_state is fail.
void Clients::SendReadyCheck(uint32_t client) {
  const std::vector<uint16_t> primaries = clients_[client].routes.Primaries();
  if (primaries.empty()) return ScheduleRejoin(client);
  const uint32_t address = primaries[rng_.Below(primaries.size())];
  if (network_.Probe(client, address) != ClientNetwork::Contact::kListening) {
    return ScheduleRejoin(client);
  }
  clients_[client].status = Status::kReadyCheck;
  Try& one = tries_[NewTry(client, address)];
  one.request = Try::kReadyCheck;
  one.node = backend_->HolderOf(address);
  one.sent.key = static_cast<uint32_t>(rng_.Below(history_.keys()));
  backend_->Send(client, network_.MachineOf(client), one.node, one.sent);
}

void Clients::OnReadyCheck(uint32_t client, Answer answer) {
  if (answer == Answer::kClusterDown || answer == Answer::kLoading || answer == Answer::kRefused ||
      answer == Answer::kClosed) {
    return ScheduleRejoin(client);
  }
  Client& c = clients_[client];
  c.status = Status::kReady;
  for (const Ticket& ticket : std::exchange(c.awaiting_ready, {})) {
    if (Counts(ticket.row, ticket.current)) Send(ticket.row, Choose(requests_[ticket.row]));
  }
}

}  // namespace gossamer::sim
