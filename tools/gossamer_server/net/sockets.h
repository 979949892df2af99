// These functions do what both ports do with their sockets.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_SOCKETS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_SOCKETS_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "core/node/environment/links.h"
#include "tools/gossamer_server/net/host_config.h"

namespace gossamer::server {

// Returns ip:port, with an IPv6 address in brackets.
std::string AddressText(const asio::ip::tcp::endpoint& endpoint);

// Returns a TCP socket that does not block and has no Nagle's delay, or -1 with errno set. With
// `multipath` it is one of Multipath TCP where the kernel has that.
int OpenSocket(int family, bool multipath);

// Has a socket that is about to connect to `to` come from the address of bind-source-addr. Where
// that is none of this machine, or of another family, the kernel chooses.
void BindSource(int descriptor, const asio::ip::tcp::endpoint& to, const HostConfig& config);

// Makes the socket not block, without Nagle's delay, and with probes every `keepalive_s` seconds or
// so of silence (0: none). Returns false when the other side is gone.
bool PrepareSocket(asio::ip::tcp::socket* socket, int64_t keepalive_s);

// Listens on every address of `bind` that there is. It is an error, which begins with "cannot
// listen for `what`", if one is missing that is not optional, or if there is none.
absl::Status ListenOn(const ServerConfig& config, uint16_t port, const std::string& what,
                      asio::io_context* io, std::deque<asio::ip::tcp::acceptor>* acceptors);

// The same with plain descriptors, which do not block.
absl::Status OpenListeners(const ServerConfig& config, uint16_t port, const std::string& what,
                           std::vector<int>* descriptors);

// Listens on the Unix socket, in place of a socket that an earlier process has left.
// REQUIRES: no other thread uses the working directory, which may change for a moment.
absl::StatusOr<int> OpenUnixListener(const ServerConfig& config);

// Applies socket-mark-id to a listener, whose connections inherit it. 0 is no mark.
absl::Status MarkSocket(int descriptor, uint32_t mark);

// Says whether a TCP socket listens on more than a loopback address.
bool IsReachableFromOutside(int listener);

// Says whether the peer has closed its side, even if bytes before that are still unread.
bool HasHungUp(int descriptor);

struct ClientAddress {
  std::string remote;  // ip:port, as the next one
  std::string local;
  bool ipv6 = false;
  bool loopback = false;
};

// Does for a plain descriptor what PrepareSocket does, and finds out who is at its other end.
bool PrepareClient(int descriptor, int64_t keepalive_s, ClientAddress* address);

// Accepts for as long as running() holds, one connection a turn of the loop, so that a flood of
// them keeps nobody waiting. `taken` is given each.
void AcceptAll(asio::ip::tcp::acceptor* acceptor, std::function<bool()> running,
               std::function<void(asio::ip::tcp::socket)> taken);

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_SOCKETS_H_
