// A NodeConnection is a blocking RESP connection to one node, with or without TLS.
//
// Every call has a time limit and ends early when the program is interrupted. The caller must
// ignore SIGPIPE. Errors are printable clauses such as "connection refused"; after one the
// connection is of no use. Thread safety: none, but connections may share a TlsContext.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_NODE_CONNECTION_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_NODE_CONNECTION_H_

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/resp/client_session.h"
#include "sim/scenario/generate/node_report.h"
#include "tools/gossamer_sim/cli/cluster_arguments.h"

struct ssl_ctx_st;
struct ssl_st;

namespace gossamer::tool {

class TlsContext {
 public:
  // Loads the certificates. Returns what is wrong, or an empty string.
  std::string Load(const ConnectionArguments& arguments);

  // Returns null before Load().
  ssl_ctx_st* get() const { return context_.get(); }
  // A private CA vouches for its nodes under any name. The system's CAs vouch for everybody, so
  // with them the name in the certificate has to match.
  bool checks_name() const { return checks_name_; }

 private:
  std::shared_ptr<ssl_ctx_st> context_;
  bool checks_name_ = false;
};

struct NodeEndpoint {
  std::string host;
  uint16_t port = 0;
  std::string tls_name;  // for SNI and for the certificate
};

using RespCommand = std::vector<std::string>;

class NodeConnection {
 public:
  // `timeout` limits each of connecting, the TLS handshake and a call.
  explicit NodeConnection(std::chrono::milliseconds timeout) : timeout_(timeout) {}
  NodeConnection(const NodeConnection&) = delete;
  NodeConnection& operator=(const NodeConnection&) = delete;
  ~NodeConnection();

  // These return false and set error() if they fail. An error reply is no failure.
  bool Open(const NodeEndpoint& endpoint, const TlsContext& tls);
  bool Call(const std::vector<RespCommand>& commands, std::vector<resp::Reply>* replies);

  const std::string& error() const { return error_; }
  // Returns what the error shows about the node. REQUIRES: a call has failed.
  sim::Contact failure() const { return failure_; }

 private:
  using Clock = std::chrono::steady_clock;

  bool Connect(const NodeEndpoint& endpoint);
  bool Handshake(const std::string& name, const TlsContext& tls);
  bool Flush();
  bool Receive();
  // Waits until the socket is ready to repeat a read, write or handshake that returned `result`.
  // `events` are those that a socket without TLS waits for.
  bool AwaitRetry(int result, int16_t events);
  bool Await(int16_t events);
  bool SetError(std::string error);
  // Returns the likely cause of a failure before the first reply.
  std::string FirstReplyHint() const;

  const std::chrono::milliseconds timeout_;
  Clock::time_point deadline_;
  int socket_ = -1;
  ssl_st* ssl_ = nullptr;
  resp::ClientSession session_;
  std::string first_bytes_;
  bool has_replied_ = false;
  std::string error_;
  sim::Contact failure_ = sim::Contact::kSilent;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_NODE_CONNECTION_H_
