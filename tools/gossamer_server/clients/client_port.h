// The ClientPort listens for clients and assigns their connections to the threads that the
// directive io-threads asks for, the data thread among them. Thread safety: the data lock is held,
// except where a function says otherwise.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_CLIENTS_CLIENT_PORT_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_CLIENTS_CLIENT_PORT_H_

#include <cstdint>
#include <memory>
#include <unordered_map>
#include <vector>

#include "absl/status/status.h"
#include "core/node/data_node.h"
#include "core/node/environment/log.h"
#include "tools/gossamer_server/clients/client_worker.h"
#include "tools/gossamer_server/net/host_config.h"
#include "tools/gossamer_server/os/data_lock.h"
#include "tools/gossamer_server/os/event_loop.h"

namespace gossamer::server {

class ClientConnection;

class ClientPort {
 public:
  // All of them outlive the port. `loop` is that of the data thread, which accepts connections.
  ClientPort(const HostConfig& config, DataNode* node, DataLock* lock, EventLoop* loop, Log* log);
  ~ClientPort();
  ClientPort(const ClientPort&) = delete;
  ClientPort& operator=(const ClientPort&) = delete;

  // Starts the other threads and opens the port. To be called without the lock, before any loop
  // runs.
  absl::Status Start();
  // Starts threads until so many serve clients. New clients are dealt out to as many as the
  // configuration says; the others stay where they are.
  absl::Status AddThreads(int64_t count);
  // Listens where `next` says instead of where the configuration does; connections stay. After an
  // error it listens where it did.
  absl::Status Move(const ServerConfig& next);
  // Ends the other threads. To be called without the lock.
  void StopThreads();
  // The worker of the data's thread, which that thread gives its turns.
  ClientWorker& own() { return *own_; }

  // Accepts connections again after the process had run out of descriptors. To be called every
  // second.
  void ResumeAccepting();
  // Says whether other machines can connect and run commands without any credentials.
  bool IsOpenToOtherMachines() const;
  // Serves all clients but one for a moment, whose slow script runs on this thread.
  void ServeOthers(ClientConnection* busy);
  // Closes the listeners and the sockets. REQUIRES: the node is disconnected, and all loops have
  // stopped.
  void CloseAll();

 private:
  friend class ClientConnection;
  friend class ClientTurn;
  friend class ClientWorker;
  class Listener;
  struct Thread;

  absl::Status Listen(const ServerConfig& config, bool tls);
  void StopListening(bool tls);
  void Accept(Listener* listener);
  absl::Status ListenLocally();
  void Take(int descriptor, bool tls);

  const HostConfig& config_;
  DataNode& node_;
  DataLock& lock_;
  EventLoop* loop_;
  Log& log_;
  std::vector<std::unique_ptr<Thread>> threads_;  // but the data's own
  std::vector<std::unique_ptr<ClientWorker>> workers_;
  ClientWorker* own_;  // the first of them, for those who do not hold the lock
  bool threads_end_ = false;
  ClientWorker* running_;  // who holds the lock
  std::vector<std::unique_ptr<Listener>> listeners_;
  Listener* local_ = nullptr;                                // among them, that of the Unix socket
  std::vector<std::unique_ptr<Listener>> closed_listeners_;  // until the loop retires them
  bool accepting_ = true;
  std::unordered_map<ClientConnection*, std::unique_ptr<ClientConnection>> connections_;
  size_t accepted_ = 0;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_CLIENTS_CLIENT_PORT_H_
