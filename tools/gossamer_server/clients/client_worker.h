// A ClientWorker reads, runs and answers the requests of its share of the clients, on one thread.
//
// Sockets are read and written without the DataLock; requests run with it. Other threads change a
// connection under the lock and notify its worker, which handles that at the end of its turn.
// Thread safety: each function says which thread may call it.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_CLIENTS_CLIENT_WORKER_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_CLIENTS_CLIENT_WORKER_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include "core/base/time.h"
#include "core/node/clients/connection.h"
#include "tools/gossamer_server/os/data_lock.h"
#include "tools/gossamer_server/os/event_loop.h"

namespace gossamer::server {

class ClientConnection;
class ClientPort;

class ClientWorker {
 public:
  // Complete requests that fit into this many bytes run directly from the read buffer.
  static constexpr size_t kBufferBytes = size_t{256} << 10;

  // Whoever runs the loop calls BeginTurn and EndTurn. Port and loop outlive the worker.
  ClientWorker(ClientPort* port, EventLoop* loop);
  ~ClientWorker();
  ClientWorker(const ClientWorker&) = delete;
  ClientWorker& operator=(const ClientWorker&) = delete;

  // ---- On its thread, without the lock ----

  void BeginTurn(const Now& now);
  // Serves the clients that can run again, and sends the replies. Returns whether there is more to
  // do at once.
  bool EndTurn() GOSSAMER_WITHOUT_DATA_LOCK;

  // Runs a nested turn while a command is running. REQUIRES: the lock is lent.
  void TurnWithin() GOSSAMER_WITHOUT_DATA_LOCK;

  // ---- On any thread, with the lock ----

  // Asks the worker to handle the connection's pending output or changed state.
  void Notify(ClientConnection* connection) GOSSAMER_WITH_DATA_LOCK;
  // Ends a connection that the port has forgotten, at the end of a turn.
  void Retire(std::unique_ptr<ClientConnection> connection) GOSSAMER_WITH_DATA_LOCK;
  // Destroys the retired connections now. REQUIRES: the loop has stopped.
  void EndRetired() GOSSAMER_WITH_DATA_LOCK;

  // ---- On any thread ----

  // Has the worker begin a turn soon.
  void Nudge();

 private:
  friend class ClientConnection;
  friend class ClientTurn;

  void TakeNotifications() GOSSAMER_WITHOUT_DATA_LOCK;
  void StepHandshakes() GOSSAMER_WITHOUT_DATA_LOCK;
  void SendReplies() GOSSAMER_WITHOUT_DATA_LOCK;
  // Takes the connection from all lists.
  void Drop(ClientConnection* connection) GOSSAMER_WITH_DATA_LOCK;

  ClientPort& port_;
  EventLoop& loop_;
  std::atomic<bool> nudged_{false};
  std::atomic<bool> has_news_{false};

  // For its thread alone.
  Now now_;
  std::vector<ClientConnection*> unsent_;     // connections with new replies
  std::deque<ClientConnection*> runnable_;    // connections with requests left to run
  std::deque<ClientConnection*> handshakes_;  // connections whose TLS handshake can continue
  uint64_t sent_bytes_ = 0;                   // not yet added to the statistics
  uint64_t sends_ = 0;
  // All clients are read into one buffer, one after the other, and parsed there.
  std::unique_ptr<char[]> buffer_;
  Connection::Scratch scratch_;
  std::vector<Connection*> flushed_;

  std::vector<ClientConnection*> notified_ ABSL_GUARDED_BY(kDataLock);
  std::vector<std::unique_ptr<ClientConnection>> retired_ ABSL_GUARDED_BY(kDataLock);
};

// A ClientTurn holds the DataLock for a worker, and advances the node's clock to the time of its
// turn.
class ABSL_SCOPED_LOCKABLE ClientTurn {
 public:
  explicit ClientTurn(ClientWorker* worker) ABSL_EXCLUSIVE_LOCK_FUNCTION(kDataLock);
  ~ClientTurn() ABSL_UNLOCK_FUNCTION();
  ClientTurn(const ClientTurn&) = delete;
  ClientTurn& operator=(const ClientTurn&) = delete;

 private:
  ClientWorker& worker_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_CLIENTS_CLIENT_WORKER_H_
