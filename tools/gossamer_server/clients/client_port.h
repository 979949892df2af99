// The ClientPort listens for clients and assigns their connections to the threads that the
// directive io-threads asks for, the data thread among them. Thread safety: as annotated.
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

  // Starts the other threads and opens the port. To be called before the data thread's loop runs.
  absl::Status Start() GOSSAMER_WITH_DATA_LOCK;
  // Starts threads until `count` serve clients. New clients are distributed over the configured
  // number; existing clients stay on their threads.
  absl::Status AddThreads(int64_t count) GOSSAMER_WITH_DATA_LOCK;
  // Rebinds the listeners to the addresses in `next`, keeping existing connections. On error it
  // keeps listening on the old ones.
  absl::Status Move(const ServerConfig& next) GOSSAMER_WITH_DATA_LOCK;
  // Ends the other threads.
  void StopThreads() GOSSAMER_WITHOUT_DATA_LOCK;
  // The worker of the data's thread, which that thread gives its turns.
  ClientWorker& own() { return *own_; }

  // Leaves new connections in the kernel's backlog.
  void PauseAccepting() GOSSAMER_WITH_DATA_LOCK;
  // Undoes that. To be called every second, since running out of descriptors also causes a pause.
  void ResumeAccepting() GOSSAMER_WITH_DATA_LOCK;
  // Says whether other machines can connect and run commands without any credentials.
  bool IsOpenToOtherMachines() const GOSSAMER_WITH_DATA_LOCK;
  // Serves all clients but one for a moment, whose slow script runs on this thread.
  void ServeOthers(ClientConnection* busy) GOSSAMER_WITH_DATA_LOCK;
  // Closes the listeners and the sockets. REQUIRES: the node is disconnected, and all loops have
  // stopped.
  void CloseAll() GOSSAMER_WITH_DATA_LOCK;

 private:
  friend class ClientConnection;
  friend class ClientTurn;
  friend class ClientWorker;
  class Listener;
  struct Thread;

  absl::Status Listen(const ServerConfig& config, bool tls) GOSSAMER_WITH_DATA_LOCK;
  void StopListening(bool tls) GOSSAMER_WITH_DATA_LOCK;
  void Accept(Listener* listener) GOSSAMER_WITH_DATA_LOCK;
  absl::Status ListenLocally() GOSSAMER_WITH_DATA_LOCK;
  void Take(int descriptor, bool tls) GOSSAMER_WITH_DATA_LOCK;

  const HostConfig& config_ ABSL_GUARDED_BY(kDataLock);
  DataNode& node_ ABSL_GUARDED_BY(kDataLock);
  DataLock& lock_;
  EventLoop* loop_;
  Log& log_;
  std::vector<std::unique_ptr<Thread>> threads_;  // excluding the data thread
  std::vector<std::unique_ptr<ClientWorker>> workers_ ABSL_GUARDED_BY(kDataLock);
  ClientWorker* own_;  // the first worker; readable without the lock
  bool threads_end_ ABSL_GUARDED_BY(kDataLock) = false;
  ClientWorker* running_ ABSL_GUARDED_BY(kDataLock);  // the worker that holds the lock
  std::vector<std::unique_ptr<Listener>> listeners_ ABSL_GUARDED_BY(kDataLock);
  // The listener of the Unix socket, if any.
  Listener* local_ ABSL_GUARDED_BY(kDataLock) = nullptr;
  // Kept until the loop retires them.
  std::vector<std::unique_ptr<Listener>> closed_listeners_ ABSL_GUARDED_BY(kDataLock);
  bool accepting_ ABSL_GUARDED_BY(kDataLock) = true;
  std::unordered_map<ClientConnection*, std::unique_ptr<ClientConnection>> connections_
      ABSL_GUARDED_BY(kDataLock);
  size_t accepted_ ABSL_GUARDED_BY(kDataLock) = 0;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_CLIENTS_CLIENT_PORT_H_
