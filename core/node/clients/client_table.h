// The ClientTable knows all connections of clients, admits new ones, and releases their replies.
//
// It is bounded, whatever clients do: connections by maxclients; pipelined input by
// client-query-buffer-limit; replies by running nothing further while too many of them wait, and by
// client-output-buffer-limit; all of it by maxmemory-clients. It is fair: a client runs for
// kTurnTime, then others are served. Thread safety: the data lock is held.
#ifndef GOSSAMER_CORE_NODE_CLIENTS_CLIENT_TABLE_H_
#define GOSSAMER_CORE_NODE_CLIENTS_CLIENT_TABLE_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/commands/state/command_host.h"
#include "core/commands/state/data_state.h"
#include "core/config/server_config.h"
#include "core/node/clients/command_meter.h"
#include "core/node/clients/server_stats.h"
#include "core/node/clients/shared_blocks.h"
#include "core/node/clients/waiting_clients.h"
#include "core/node/environment/cycle_clock.h"
#include "core/node/environment/environment.h"
#include "core/storage/append_only_file.h"

namespace gossamer::server {

class Connection;

// The two ends of a connection that the host has accepted.
struct PeerInfo {
  std::string address;  // ip:port, as the next one
  std::string local_address;
  bool ipv6 = false;
  bool loopback = false;
  bool tls = false;
};

class ClientTable {
 public:
  // A client that does not read its replies gets no further command run while it has kPauseBytes
  // pending and all clients together use kPauseAllBytes. Its input is still read, because many
  // clients send a whole pipeline before they read.
  static constexpr size_t kPauseBytes = size_t{256} << 10;
  static constexpr size_t kPauseAllBytes = size_t{32} << 20;
  static constexpr Duration kTurnTime = Millis(1);

  // All of them outlive the table.
  ClientTable(const ServerConfig& config, DataState* data, CommandHost* host,
              AppendOnlyFile* append_only, const Environment& env);
  ClientTable(const ClientTable&) = delete;
  ClientTable& operator=(const ClientTable&) = delete;

  // ---- For the host ----

  // Returns nothing if the client may have a Connection. Otherwise the host sends it the returned
  // error, which can be empty, and closes the socket. `room` is how many clients the host has
  // descriptors for.
  std::optional<std::string_view> Refusal(const PeerInfo& peer, size_t room = SIZE_MAX);
  // The only way out for bytes to clients and replicas: writes the append-only file, then checks
  // that the lease still covers each connection's replies, and moves them to
  // Connection::outgoing(). A connection whose replies are not covered is closed. The host writes
  // without delay.
  void Flush(std::span<Connection* const> connections);
  ServerStats& stats() { return stats_; }
  const ServerStats& stats() const { return stats_; }

  // ---- For the rest of the node ----

  // Returns an id that no other connection has had.
  uint64_t NewId() { return ++last_id_; }
  // To be called every second.
  void CheckLimits();
  // Resumes clients that wait for writes to be allowed, for replicas or for elements, if their time
  // has come. To be called in each turn. Returns when the next timeout is due.
  Instant EndWaits() { return waiting_.EndWaits(); }
  // Stops the client whose request is running from sending more, until ResumePublishers.
  void PausePublisher() { pauses_publisher_ = true; }
  void ResumePublishers();
  // Has the client whose request is running wait for the member's next routing before its next one.
  void NoteRoutingChange() { routing_changes_ = true; }
  void CloseAll();
  // From now on Flush closes connections instead. Unlike CloseAll, this is safe within a command.
  void StopReplying() { replies_ = false; }
  // Has the host flush the connections whose replies pass the CommitGate now, and closes those that
  // have waited for `timeout`: an error would say that the command has not run.
  void WakeCommitted(Duration timeout);
  // Closes the connections whose replies depend on a term that has ended.
  void CloseUncommitted();
  // Releases all held replies, because synchronous replication is off.
  void DropConditions();
  size_t held_clients() const { return at_gate_.size(); }
  size_t priority_clients() const { return priority_clients_; }
  // Returns the memory of all clients but replicas. What they share counts once.
  size_t CountBytes() const;

  // Returns the connection of a session, or null if it is closed.
  Connection* Find(uint64_t id);
  std::vector<Session*> sessions();
  void End(Session* session);
  void ShowMonitors(std::string_view line);
  void Push(Session* session, std::string_view bytes,
            const std::shared_ptr<const std::string>& shared = nullptr);
  CommandMeter& meter() { return meter_; }
  const WaitingClients& waiting() const { return waiting_; }
  const CycleClock& cycle_clock() const { return clock_; }

 private:
  friend class Connection;

  // Picks up a lease renewal before the ClusterUpdate that carries it arrives.
  void TakeRenewal();
  // Ends the largest clients until the others fit into maxmemory-clients.
  void EvictClients();
  void Evict(Session* client, size_t bytes);
  // The same as CountBytes, as of when each client was last counted.
  size_t memory_bytes() const { return own_bytes_ + shared_.bytes(); }
  // Returns maxmemory-clients in bytes; SIZE_MAX without a limit.
  size_t MostClientBytes() const {
    // With less no client could connect to raise the limit.
    constexpr uint64_t kLeastBytes = uint64_t{128} << 10;
    if (config_.clients_memory.amount == 0) return SIZE_MAX;
    const uint64_t bytes = config_.clients_memory.BytesOf(data_.options.max_memory);
    return bytes == 0 ? SIZE_MAX : std::max(bytes, kLeastBytes);
  }
  // Returns the error with which protected-mode refuses a client, or an empty text.
  std::string_view Protection(bool local) const;

  const ServerConfig& config_;
  DataState& data_;
  CommandHost* host_;
  AppendOnlyFile& append_only_;
  const Environment& env_;
  Log& log_;
  CycleClock clock_;
  CommandMeter meter_{config_, clock_, &data_};
  ServerStats stats_;
  std::map<uint64_t, Connection*> connections_;  // by id
  std::set<uint64_t> monitors_;                  // by id; some may have left or been reset
  WaitingClients waiting_{&data_};
  std::vector<Connection*> at_gate_;
  bool replies_ = true;
  bool pauses_publisher_ = false;
  bool routing_changes_ = false;
  std::vector<uint64_t> paused_publishers_;  // by id
  size_t own_bytes_ = 0;                     // of all clients but replicas, without shared_
  SharedBlocks shared_;
  uint64_t last_id_ = 0;
  size_t priority_clients_ = 0;  // the connections from priority-subnets
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_CLIENTS_CLIENT_TABLE_H_
