// An OutboundSocket is a connection to another server's port of clients, in TLS if tls-replication
// says so. It never blocks.
//
// Thread safety: the DataLock is held.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OUTBOUND_SOCKET_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OUTBOUND_SOCKET_H_

#include "absl/status/status.h"
#include "asio/ip/tcp.hpp"
#include "tools/gossamer_server/event_loop.h"
#include "tools/gossamer_server/server_config.h"
#include "tools/gossamer_server/transport.h"

namespace gossamer::server {

class OutboundSocket {
 public:
  // Both outlive the socket. `owner` is told when it is ready.
  OutboundSocket(EventLoop* loop, Watched* owner) : loop_(*loop), owner_(owner) {}
  ~OutboundSocket() { Close(); }
  OutboundSocket(const OutboundSocket&) = delete;
  OutboundSocket& operator=(const OutboundSocket&) = delete;

  // REQUIRES: it is not open. After an error of this or of the next one it is to be closed.
  absl::Status Open(const asio::ip::tcp::endpoint& to, const ServerConfig& config);
  // Goes on with the handshakes. REQUIRES: it is open, and not established.
  absl::Status Establish(Readiness ready);
  void Close();

  bool open() const { return descriptor_ >= 0; }
  bool established() const { return connected_ && !transport_.handshaking(); }
  Transport& transport() { return transport_; }
  // Has the owner told again of bytes to read, and with `writes` of room.
  void Want(bool writes) { loop_.Change(descriptor_, owner_, true, writes); }

 private:
  EventLoop& loop_;
  Watched* owner_;
  int descriptor_ = -1;
  bool connected_ = false;
  Transport transport_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OUTBOUND_SOCKET_H_
