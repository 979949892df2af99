// NodeClients are the accepted sockets of a simulated process. They do for a DataNode what the
// client port and its workers do in gossamer-server. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_NODE_CLIENTS_H_
#define GOSSAMER_SIM_NODE_NODE_CLIENTS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/node/clients/client_table.h"
#include "core/node/clients/connection.h"
#include "sim/node/byte_streams.h"
#include "sim/node/data_thread.h"

namespace gossamer::sim {

class NodeClients {
 public:
  // The pointers outlive it. What replicas are sent stays in the process for `replica_lag`.
  NodeClients(server::ClientTable* table, ByteStreams* streams, DataThread* thread, Rng* rng,
              Duration replica_lag);
  ~NodeClients();
  NodeClients(const NodeClients&) = delete;
  NodeClients& operator=(const NodeClients&) = delete;

  // Keeps a socket for the next turn.
  void Enqueue(SocketPtr socket);

  // The parts of a turn, in their order. DataNode::Poll comes after the first.

  // Accepts, and serves the sockets that have events. Their order is random, as it is with
  // io-threads.
  void ServeReady();
  // Serves the clients whose wait is over.
  void ServeWoken();
  // Returns the connections that had output.
  std::span<server::Connection* const> Flush();
  // Writes what was flushed. Returns whether another turn has to follow at once.
  bool Write();

  // Has the next turn write to sockets that had no room, without waiting for their events.
  void RetryWrites();
  // The process dies: see ByteStreams::DropUnsent.
  void DropUnsent();

 private:
  class Client;

  void Accept(SocketPtr socket);

  server::ClientTable& table_;
  ByteStreams& streams_;
  DataThread& thread_;
  Rng& rng_;
  const Duration replica_lag_;
  std::vector<SocketPtr> backlog_;
  std::map<uint64_t, std::unique_ptr<Client>> clients_;  // by the id of the session
  std::vector<Client*> ready_;
  std::vector<Client*> woken_;
  std::vector<Client*> unsent_;
  std::vector<uint64_t> closed_;
  // Scratch.
  std::vector<Client*> batch_;
  std::vector<server::Connection*> flushed_;
  server::Connection::Scratch scratch_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_NODE_CLIENTS_H_
