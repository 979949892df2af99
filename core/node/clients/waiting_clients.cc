#include "core/node/clients/waiting_clients.h"

#include <algorithm>

#include "core/commands/dispatch/call.h"
#include "core/commands/types/stream_reads.h"
#include "core/node/clients/connection.h"

namespace gossamer::server {

uint64_t WaitingClients::Add(Connection* client) {
  const Session& session = client->session();
  Waiter& waiter = waiters_[++last_ticket_] = {client, session.database};
  if (session.wait == Session::Wait::kElements) {
    waiter.in_group = session.wait_type == ValueType::kStream && session.wait_group;
    for (const std::string& key : session.wait_keys) {
      const Queues::iterator queue = queues_[waiter.database.value].try_emplace(key).first;
      if (!queue->second.clients.emplace(last_ticket_, client).second) continue;
      waiter.keys.push_back(queue);
      if (waiter.in_group) ++queue->second.in_groups;
    }
  }
  List(last_ticket_, &waiter);
  data_.keys.Observe(this, !queues_.empty());
  return last_ticket_;
}

size_t WaitingClients::BytesOf(const std::vector<std::string>& keys) {
  size_t bytes = 0;
  for (const std::string& key : keys) bytes += NameBytes(key) + sizeof(Queue);
  return bytes;
}

void WaitingClients::Remove(uint64_t ticket) {
  const auto found = waiters_.find(ticket);
  if (found == waiters_.end()) return;
  const Waiter& waiter = found->second;
  Queues& queues = queues_[waiter.database.value];
  for (const auto& key : waiter.keys) {
    Queue& queue = key->second;
    queue.clients.erase(ticket);
    if (waiter.in_group) --queue.in_groups;
    if (queue.clients.empty()) queues.erase(key);
  }
  if (queues.empty()) queues_.erase(waiter.database.value);
  Unlist(ticket, waiter);
  waiters_.erase(found);
  data_.keys.Observe(this, !queues_.empty());
}

void WaitingClients::List(uint64_t ticket, Waiter* waiter) {
  const Session& s = waiter->client->session();
  const bool paused = s.wait == Session::Wait::kWrites;
  // A client that waited for elements keeps its timeout when it is woken into a pause.
  waiter->until = paused && waiter->keys.empty() ? kNever : s.wait_until;
  if (waiter->until != kNever) timeouts_.emplace(waiter->until, ticket);
  if (paused) {
    paused_.insert(ticket);
  } else if (s.wait != Session::Wait::kElements) {
    awaiting_copies_.insert(ticket);
    seen_copies_.clear();
  }
}

void WaitingClients::Unlist(uint64_t ticket, const Waiter& waiter) {
  timeouts_.erase({waiter.until, ticket});
  paused_.erase(ticket);
  awaiting_copies_.erase(ticket);
}

void WaitingClients::Wake(uint64_t ticket) {
  waiters_.at(ticket).client->EndWait();
  const auto still = waiters_.find(ticket);
  if (still == waiters_.end()) return;
  Unlist(ticket, still->second);
  List(ticket, &still->second);
}

const WaitingClients::Queue* WaitingClients::QueueOf(DatabaseId database,
                                                     std::string_view key) const {
  const auto queues = queues_.find(database.value);
  if (queues == queues_.end()) return nullptr;
  const auto queue = queues->second.find(key);
  return queue == queues->second.end() ? nullptr : &queue->second;
}

size_t WaitingClients::CountKeys(bool by_groups) const {
  size_t keys = 0;
  for (const auto& [database, queues] : queues_) {
    for (const auto& [key, queue] : queues) keys += !by_groups || queue.in_groups != 0 ? 1 : 0;
  }
  return keys;
}

void WaitingClients::OnChange(DatabaseId database, std::string_view key) {
  const bool known =
      !ready_.empty() && ready_.back().first == database && ready_.back().second == key;
  if (!known && QueueOf(database, key) != nullptr) ready_.emplace_back(database, key);
}

void WaitingClients::ServeReadyKeys() {
  // Nobody may see half of what a slow script does.
  if (data_.scripting.running != nullptr) return;
  if (std::exchange(all_changed_, false)) {
    for (const auto& [database, queues] : queues_) {
      for (const auto& [key, queue] : queues) {
        const Entry* entry = data_.keys.Find({database}, data_.keys.KeyOf(key));
        const bool exists = entry != nullptr && !IsExpired(data_, *entry);
        if (exists || queue.in_groups != 0) OnChange({database}, key);
      }
    }
  }
  while (!ready_.empty()) {
    const auto [database, key] = std::move(ready_.front());
    ready_.pop_front();
    ServeKey(database, key);
  }
}

void WaitingClients::ServeKey(DatabaseId database, const std::string& key) {
  uint64_t ticket = 0;
  // Each client that is served changes the queue.
  while (const Queue* queue = QueueOf(database, key)) {
    const auto next = queue->clients.upper_bound(ticket);
    if (next == queue->clients.end()) return;
    ticket = next->first;
    const Entry* entry = data_.keys.Find(database, data_.keys.KeyOf(key));
    // Consumers get an error when their stream is gone.
    if (entry == nullptr && queue->in_groups == 0) return;
    const Session& s = next->second->session();
    const bool ready = s.wait_type == ValueType::kStream
                           ? HasStreamNews(data_, s)
                           : entry != nullptr && entry->type() == s.wait_type;
    if (ready) Wake(ticket);
  }
}

bool WaitingClients::IsOver(const Waiter& waiter, bool rerouted) const {
  const Session& s = waiter.client->session();
  if (!waiter.keys.empty() && s.wait_until <= data_.now.mono) return true;
  if (s.awaits_claim) return rerouted || !data_.routing->unsaved;
  if (s.paused_read && data_.commit.failover_stalled) return true;
  if (s.wait == Session::Wait::kWrites) return !data_.writes_paused();
  if (s.wait_until <= data_.now.mono) return true;
  if (s.wait != Session::Wait::kElements) return HasCopies(data_, s);
  if (s.wait_type == ValueType::kStream && HasStreamNews(data_, s)) return true;
  if (!rerouted) return false;
  // It has to be sent after a slot that has gone, but not ahead of one that is still on its way.
  const Routing& routing = *data_.routing;
  if (!routing.in_cluster || !routing.ok || s.wait_keys.empty()) return true;
  return routing.owner[data_.keys.KeyOf(s.wait_keys[0]).slot] != routing.myself;
}

bool WaitingClients::HaveCopiesChanged() {
  copies_.assign({data_.aof.on, data_.aof.synced, data_.replica});
  for (const ConnectedReplica& replica : data_.followers) {
    copies_.insert(copies_.end(), {replica.online, replica.acknowledged, replica.synced});
  }
  copies_.swap(seen_copies_);
  return copies_ != seen_copies_;
}

Instant WaitingClients::EndWaits() {
  const bool replica = data_.replica && !data_.hands_over;
  const bool rerouted = seen_reroutes_ != data_.reroutes || seen_replica_ != replica;
  seen_reroutes_ = data_.reroutes;
  seen_replica_ = replica;
  std::set<uint64_t> tickets;
  if (std::exchange(data_.waits_changed, false) || rerouted) {
    for (const auto& [ticket, waiter] : waiters_) tickets.insert(tickets.end(), ticket);
  }
  if (!data_.writes_paused()) tickets.insert(paused_.begin(), paused_.end());
  if (!awaiting_copies_.empty() && HaveCopiesChanged()) {
    tickets.insert(awaiting_copies_.begin(), awaiting_copies_.end());
  }
  for (auto at = timeouts_.begin(); at != timeouts_.end() && at->first <= data_.now.mono; ++at) {
    tickets.insert(at->second);
  }
  for (const uint64_t ticket : tickets) {
    const auto waiter = waiters_.find(ticket);
    if (waiter != waiters_.end() && IsOver(waiter->second, rerouted)) Wake(ticket);
  }
  ServeReady();
  const auto next = timeouts_.upper_bound({data_.now.mono, UINT64_MAX});
  return next == timeouts_.end() ? kNever : next->first;
}

}  // namespace gossamer::server
