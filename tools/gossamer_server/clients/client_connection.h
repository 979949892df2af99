// A ClientConnection is the socket of one client, with the Connection that the node has for it.
//
// Its worker's thread reads and writes the socket without the data lock, and calls the node with
// it. Thread safety: each function says which thread may call it.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_CLIENTS_CLIENT_CONNECTION_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_CLIENTS_CLIENT_CONNECTION_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/node/clients/connection.h"
#include "core/node/clients/input_buffer.h"
#include "core/node/environment/links.h"
#include "tools/gossamer_server/clients/client_worker.h"
#include "tools/gossamer_server/net/transport.h"
#include "tools/gossamer_server/os/data_lock.h"
#include "tools/gossamer_server/os/event_loop.h"

namespace gossamer::server {

class ClientConnection final : public Watched, public ClientSocket {
 public:
  // Takes the descriptor. To be called with the lock.
  ClientConnection(ClientPort* port, ClientWorker* worker, int descriptor, const PeerInfo& peer);
  ~ClientConnection() override;

  // ---- On the worker's thread, without the lock ----

  bool locks_itself() const override { return true; }
  void OnReady(Readiness ready) override GOSSAMER_WITHOUT_DATA_LOCK;
  // Runs requests that are there already.
  void Serve() GOSSAMER_WITHOUT_DATA_LOCK { ServeBytes(input_.bytes(), 0); }
  // Writes what Flush has released. Returns whether AfterWrite has to follow.
  bool Write();

  // ---- On any thread, with the lock ----

  void Wake() override GOSSAMER_WITH_DATA_LOCK { worker_->Notify(this); }
  void Close() override GOSSAMER_WITH_DATA_LOCK;
  bool PeerClosed() const override;
  uint64_t sent_bytes() const override { return sent_bytes_.load(std::memory_order_relaxed); }

  // ---- On the worker's thread, with the lock ----

  void AfterWrite() GOSSAMER_WITH_DATA_LOCK;
  // Suspends the connection while its own slow script runs and other clients are served.
  void Suspend() GOSSAMER_WITH_DATA_LOCK { suspended_ = true; }
  void Resume() GOSSAMER_WITH_DATA_LOCK;
  // Acts on Wake.
  void OnNotified() GOSSAMER_WITH_DATA_LOCK;

 private:
  friend class ClientWorker;

  void Handshake() GOSSAMER_WITHOUT_DATA_LOCK;
  void Read(bool ended) GOSSAMER_WITHOUT_DATA_LOCK;
  // Returns false if the connection has another worker from now on.
  bool ServeBytes(std::string_view bytes, size_t received) GOSSAMER_WITHOUT_DATA_LOCK;
  void QueueOutput() GOSSAMER_WITH_DATA_LOCK;
  // Asks the worker for a turn and the loop for events, as the Connection wants them now.
  void Update() GOSSAMER_WITH_DATA_LOCK;
  void MoveTo(ClientWorker* worker) GOSSAMER_WITH_DATA_LOCK;
  // The parts of the Connection that the worker's thread may use without the lock.
  ReplyBuffer& outgoing() ABSL_NO_THREAD_SAFETY_ANALYSIS { return connection_.outgoing(); }
  bool reports_writes() const ABSL_NO_THREAD_SAFETY_ANALYSIS {
    return connection_.reports_writes();
  }

  ClientPort& port_;
  ClientWorker* worker_;
  const int descriptor_;
  std::atomic<bool> closed_{false};      // is set with the lock
  std::atomic<uint64_t> sent_bytes_{0};  // total, updated by the worker
  Connection connection_ ABSL_GUARDED_BY(kDataLock);
  bool notified_ ABSL_GUARDED_BY(kDataLock) = false;  // among the worker's notified_

  // For the worker's thread alone.
  Transport transport_;
  InputBuffer input_;
  size_t awaited_bytes_ = 0;
  bool ended_ = false;          // the client sends nothing more
  bool queued_ = false;         // among the worker's unsent_
  bool runnable_ = false;       // among its runnable_
  bool handshake_due_ = false;  // among its handshakes_
  bool watched_ = false;
  bool blocked_ = false;  // the socket's send buffer is full
  bool broken_ = false;   // a write has failed
  bool suspended_ = false;
  bool wants_read_ = true;
  bool wants_write_ = false;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_CLIENTS_CLIENT_CONNECTION_H_
