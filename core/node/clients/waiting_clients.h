// WaitingClients tracks blocked clients, which wait for the end of a write pause, for replicas or
// for elements.
//
// Clients blocked on a key are served in FIFO order right after the command that added the
// elements, so no other command can take them. The cost depends only on that key's clients; blocked
// clients cost nothing while they wait.
// SOURCE: Valkey 9.1, blocked.c handleClientsBlockedOnKeys(). Thread safety: the DataLock is held.
#ifndef GOSSAMER_CORE_NODE_CLIENTS_WAITING_CLIENTS_H_
#define GOSSAMER_CORE_NODE_CLIENTS_WAITING_CLIENTS_H_

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/commands/state/data_state.h"

namespace gossamer::server {

class Connection;

class WaitingClients final : private Keyspace::Observer {
 public:
  // The data outlive this.
  explicit WaitingClients(DataState* data) : data_(*data) {}
  ~WaitingClients() { data_.keys.Observe(this, false); }
  WaitingClients(const WaitingClients&) = delete;
  WaitingClients& operator=(const WaitingClients&) = delete;

  // Adds a client whose session says what it waits for. Returns its place in the order, never 0.
  uint64_t Add(Connection* client);
  // Returns the approximate memory of a wait for these keys, in the session and in the queues.
  static size_t BytesOf(const std::vector<std::string>& keys);
  // Does nothing for 0.
  void Remove(uint64_t ticket);

  // Serves those whose keys have changed. To be called between commands.
  void ServeReady() {
    if (!ready_.empty() || all_changed_) ServeReadyKeys();
  }
  // Like ServeReady, but also unblocks clients whose wait has ended for another reason. To be
  // called in each turn. Returns when the next timeout is due.
  Instant EndWaits();

  // Counts the keys with blocked clients; with `by_groups`, only those with a blocked stream
  // consumer.
  size_t CountKeys(bool by_groups) const;

 private:
  struct Queue {
    std::map<uint64_t, Connection*> clients;  // by ticket
    size_t in_groups = 0;                     // how many of them are consumers of streams
  };
  using Queues = std::map<std::string, Queue, std::less<>>;  // by key
  struct Waiter {
    Connection* client;
    DatabaseId database;
    std::vector<Queues::iterator> keys = {};  // each once
    bool in_group = false;                    // a consumer of streams
    Instant until = kNever;
  };

  void OnChange(DatabaseId database, std::string_view key) override;
  void OnChangeOfAll() override { all_changed_ = true; }
  const Queue* QueueOf(DatabaseId database, std::string_view key) const;
  void ServeReadyKeys();
  void ServeKey(DatabaseId database, const std::string& key);
  bool IsOver(const Waiter& waiter, bool rerouted) const;
  // Lists a waiter by what can end its wait besides a key, or removes it from these lists.
  void List(uint64_t ticket, Waiter* waiter);
  void Unlist(uint64_t ticket, const Waiter& waiter);
  // Lets a waiter's command go on. It may begin to wait for something else.
  void Wake(uint64_t ticket);
  // Says whether the replicas or the append-only file have progressed since the last call.
  bool HaveCopiesChanged();

  DataState& data_;
  std::map<uint64_t, Waiter> waiters_;  // by ticket
  uint64_t last_ticket_ = 0;
  std::map<uint32_t, Queues> queues_;  // by database; none is empty
  std::deque<std::pair<DatabaseId, std::string>> ready_;
  bool all_changed_ = false;
  // Tickets: of those with a timeout, of those that a pause holds, and of those in WAIT and the
  // like.
  std::set<std::pair<Instant, uint64_t>> timeouts_;
  std::set<uint64_t> paused_;
  std::set<uint64_t> awaiting_copies_;
  // The state at the last call of EndWaits.
  std::vector<int64_t> seen_copies_;
  std::vector<int64_t> copies_;  // scratch of HaveCopiesChanged
  std::optional<uint64_t> seen_reroutes_;
  bool seen_replica_ = false;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_CLIENTS_WAITING_CLIENTS_H_
