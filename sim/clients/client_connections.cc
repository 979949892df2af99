// This part of Clients handles connections that are lost: silent addresses, the queues of requests
// that wait for a reconnect, and connections that a new map closes.
#include <algorithm>
#include <utility>

#include "sim/clients/clients.h"
#include "sim/clients/retry_policy.h"
#include "sim/node/byte_streams.h"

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
          .disconnected_at.emplace(one.address, now + kTcpRetransmissionLimit)
          .first->second;
  if (vacant && disconnected_at > now) {
    // The process closed its connections when it left the address.
    disconnected_at = one.dials_until = now;
  }
  if (disconnected_at > now) return counts ? SendAgain(event) : FreeTry(event.index);
  if (one.dials_until == kNever) one.dials_until = now + ConnectLimit(spec_.policy);
  if (now < one.dials_until) return SendAgain(event, one.dials_until);
  FreeTry(event.index);
  if (counts) return OnConnectionError(one.request);
  // The library notices the failure even if the application no longer waits.
  if (RefreshesAfter(spec_.policy, 1)) WantMap(one.client, {.failed = one.address});
}

void Clients::Enqueue(uint32_t row) {
  Request& request = requests_[row];
  const auto [entry, added] = clients_[request.client].offline.try_emplace(request.address);
  OfflineQueue& offline = entry->second;
  if (added) {
    offline.number = ++numbers_;
    ScheduleReconnect(request.client, request.address, RetryDelay(spec_.policy, 0));
    if (RefreshesAfter(spec_.policy, 1)) WantMap(request.client, {.failed = request.address});
  }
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
  const auto removed = [&c](uint32_t address) { return !c.routes.Lists(address); };
  // Nothing needs a reconnect to an address that is neither listed nor awaited.
  std::erase_if(c.offline, [&](const auto& entry) {
    return removed(entry.first) && (entry.second.tickets.empty() || c.used.contains(entry.first));
  });
  if (std::erase_if(c.used, removed) == 0) return;
  for (uint32_t row = 0; row < requests_.size(); ++row) {
    const Request& request = requests_[row];
    if (request.number == 0 || request.client != client || !request.pending ||
        c.used.contains(request.address)) {
      continue;
    }
    if (spec_.policy.on_removed_node == ClientPolicy::OnRemovedNode::kFail) {
      Fail(row, ClientError::kConnection);
    } else {
      TryAgain(row, ClientError::kConnection, spec_.policy.retry_delay, /*refresh=*/false);
    }
  }
}

}  // namespace gossamer::sim
