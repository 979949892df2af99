// A Connection is a blocking RESP2 connection to one server, with or without TLS.
//
// It never connects a second time, so all its commands reach the same process. Every call has a
// time limit. With TLS, the caller must ignore SIGPIPE. Errors: an Error closes the connection,
// and the commands under way may have taken effect. An error reply is no Error. Thread safety:
// none.
#ifndef GOSSAMER_TOOLS_OS_NET_CONNECTION_H_
#define GOSSAMER_TOOLS_OS_NET_CONNECTION_H_

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/resp/client_session.h"
#include "tools/os/net/error.h"
#include "tools/os/net/tls_context.h"

struct addrinfo;
struct ssl_st;

namespace gossamer::net {

struct Endpoint {
  std::string host;  // an IP address, or a name for getaddrinfo
  uint16_t port = 0;
  std::string tls_name = {};  // for SNI and for the certificate; `host` if empty
};

using Command = std::vector<std::string>;

class Connection {
 public:
  // Tries each address of the host. `tls` is null for a connection without TLS. `timeout` limits
  // the lookup and connecting together, and then the handshake. All waits of the connection end
  // soon after `interrupted` returns true.
  static Result<std::unique_ptr<Connection>> Open(const Endpoint& endpoint, const TlsContext* tls,
                                                  Duration timeout,
                                                  std::function<bool()> interrupted = nullptr);
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection();

  // Sends all commands at once, and returns a reply to each. `timeout` limits the whole call.
  Result<std::vector<resp::Reply>> Call(const std::vector<Command>& commands, Duration timeout);

  // Says whether a call has failed or the peer has hung up. It does not block.
  bool IsClosed() const;

 private:
  using Clock = std::chrono::steady_clock;

  explicit Connection(std::function<bool()> interrupted) : interrupted_(std::move(interrupted)) {}

  Result<std::shared_ptr<addrinfo>> Resolve(const Endpoint& endpoint) const;
  Result<void> Connect(const Endpoint& endpoint);
  Result<void> ConnectTo(const addrinfo& address);
  Result<void> Handshake(const std::string& name, const TlsContext& tls);
  Result<void> Flush();
  Result<void> Receive();
  // Waits until the socket is ready to repeat a read, write or handshake that returned `result`.
  // `events` are those that a socket without TLS waits for.
  Result<void> AwaitRetry(int result, int16_t events) const;
  Result<void> Await(int16_t events) const;
  // Returns how long to wait before the next look at the deadline and at interruptions.
  Result<std::chrono::milliseconds> NextWait() const;
  void SetDeadline(Duration timeout);
  std::unexpected<Error> Failure(Error::Kind kind, std::string text) const;
  void Close();

  const std::function<bool()> interrupted_;
  Clock::time_point deadline_;
  Error::Stage stage_ = Error::Stage::kConnect;
  int socket_ = -1;
  ssl_st* ssl_ = nullptr;
  resp::ClientSession session_;
  std::string first_bytes_;
};

}  // namespace gossamer::net

#endif  // GOSSAMER_TOOLS_OS_NET_CONNECTION_H_
