// An OutboundSocket is the OutboundLink of a server, in TLS if tls-replication says so. It resolves
// host names and tries each of their addresses. Thread safety: the data lock is held.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_OUTBOUND_SOCKET_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_OUTBOUND_SOCKET_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "core/node/environment/links.h"
#include "tools/gossamer_server/net/host_config.h"
#include "tools/gossamer_server/net/host_names.h"
#include "tools/gossamer_server/net/transport.h"
#include "tools/gossamer_server/os/event_loop.h"

namespace gossamer::server {

class OutboundSocket final : public OutboundLink {
 public:
  // All of them outlive the socket.
  OutboundSocket(const HostConfig& config, HostNames* names, EventLoop* loop, Owner* owner);
  ~OutboundSocket() override;
  OutboundSocket(const OutboundSocket&) = delete;
  OutboundSocket& operator=(const OutboundSocket&) = delete;

  absl::Status Open(const std::string& host, uint16_t port) override;
  void Close() override;
  bool open() const override { return !host_.empty(); }
  bool established() const override { return connected_ && !transport_.handshaking(); }
  absl::StatusOr<size_t> Write(std::string_view bytes) override;
  void ResumeReading() override;

 private:
  class Watcher;

  void OnReady(Readiness ready);
  // Continues the handshakes of TCP and TLS.
  absl::Status Establish(Readiness ready);
  void Read();
  void OnResolved(const absl::StatusOr<IpAddresses>& found);
  // Begins to connect to the first of addresses_, dropping those that fail at once.
  absl::Status Connect();
  void CloseDescriptor();

  const HostConfig& config_;
  HostNames& names_;
  EventLoop& loop_;
  Owner& owner_;
  std::unique_ptr<Watcher> watcher_;
  std::string host_;
  uint16_t port_ = 0;
  // Reset by Close, so that a lookup which finishes later is ignored.
  std::shared_ptr<OutboundSocket*> lookup_;
  IpAddresses addresses_;  // addresses that have not failed yet
  int descriptor_ = -1;
  bool connected_ = false;
  bool blocked_ = false;  // the last Write was not taken whole
  Transport transport_;
  std::unique_ptr<char[]> buffer_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_OUTBOUND_SOCKET_H_
