// An OutboundSocket is a connection to another server's port of clients, in TLS if tls-replication
// says so. It resolves host names, tries each of their addresses, and never blocks.
//
// Thread safety: the DataLock is held.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OUTBOUND_SOCKET_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OUTBOUND_SOCKET_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "tools/gossamer_server/event_loop.h"
#include "tools/gossamer_server/host_names.h"
#include "tools/gossamer_server/server_config.h"
#include "tools/gossamer_server/transport.h"

namespace gossamer::server {

class OutboundSocket {
 public:
  // All of them outlive the socket. `owner` is notified when it is ready.
  OutboundSocket(const ServerConfig& config, HostNames* names, EventLoop* loop, Watched* owner)
      : config_(config), names_(*names), loop_(*loop), owner_(owner) {}
  ~OutboundSocket() { Close(); }
  OutboundSocket(const OutboundSocket&) = delete;
  OutboundSocket& operator=(const OutboundSocket&) = delete;

  // REQUIRES: it is not open. After an error of this or of the next one it is to be closed.
  absl::Status Open(const std::string& host, uint16_t port);
  // Goes on with the handshakes. REQUIRES: it is open, and not established.
  absl::Status Establish(Readiness ready);
  void Close();

  bool open() const { return !host_.empty(); }
  bool established() const { return connected_ && !transport_.handshaking(); }
  Transport& transport() { return transport_; }
  // Has the owner notified again of bytes to read, and with `writes` of room.
  void Want(bool writes) { loop_.Change(descriptor_, owner_, true, writes); }

 private:
  void OnResolved(const absl::StatusOr<IpAddresses>& found);
  // Begins to connect to the first of addresses_, dropping those that fail at once.
  absl::Status Connect();
  void CloseDescriptor();

  const ServerConfig& config_;
  HostNames& names_;
  EventLoop& loop_;
  Watched* owner_;
  std::string host_;
  uint16_t port_ = 0;
  // A lookup that ends after Close finds this gone.
  std::shared_ptr<OutboundSocket*> lookup_;
  absl::Status lookup_status_;
  IpAddresses addresses_;  // that have not failed yet
  int descriptor_ = -1;
  bool connected_ = false;
  Transport transport_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OUTBOUND_SOCKET_H_
