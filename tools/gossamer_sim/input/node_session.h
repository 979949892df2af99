// A NodeSession is a connection to one node that logs in, and connects again after Close().
//
// The caller must ignore SIGPIPE. No error contains the password. Thread safety: none, but sessions
// may share a TlsContext.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_NODE_SESSION_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_NODE_SESSION_H_

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "sim/inventory/describe/node_report.h"
#include "tools/gossamer_sim/run/exit_code.h"
#include "tools/os/net/connection.h"

namespace gossamer::tool {

struct Credentials {
  std::string user;
  std::optional<std::string> password;
  bool withheld = false;  // the node is not trusted with the password
};

struct NodeFailure {
  ExitCode code = ExitCode::kEnvironment;
  std::string text;  // a printable clause, and after "; " a hint
  sim::Contact contact = sim::Contact::kDenied;
};

inline bool IsErrorReply(const resp::Reply& reply) {
  return reply.kind == resp::Reply::Kind::kError;
}

class NodeSession {
 public:
  // `tls` is null, or outlives the session. `timeout` limits each of connecting, the TLS handshake
  // and a call.
  NodeSession(net::Endpoint endpoint, Credentials credentials, const net::TlsContext* tls,
              Duration timeout)
      : endpoint_(std::move(endpoint)),
        credentials_(std::move(credentials)),
        tls_(tls),
        timeout_(timeout) {}

  // Sends the commands at once. An error reply is no failure. A failure closes the connection.
  std::optional<NodeFailure> Call(const std::vector<net::Command>& commands,
                                  std::vector<resp::Reply>* replies);
  bool needs_password() const { return needs_password_; }
  // Returns the password with which this session has logged in as `user`, or an empty text.
  std::string_view PasswordOf(std::string_view user) const;
  void Close() { connection_.reset(); }

  // Returns an error reply for a message. Servers quote the arguments of a command they reject.
  std::string ReplyText(const resp::Reply& reply) const;

 private:
  std::optional<NodeFailure> LogIn();
  std::optional<NodeFailure> Authenticate(bool required);
  std::optional<NodeFailure> Exchange(const std::vector<net::Command>& commands,
                                      std::vector<resp::Reply>* replies);
  NodeFailure FailureOf(const net::Error& error) const;

  const net::Endpoint endpoint_;
  const Credentials credentials_;
  const net::TlsContext* const tls_;
  const Duration timeout_;
  std::unique_ptr<net::Connection> connection_;
  bool needs_password_ = false;
  bool authenticated_ = false;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_NODE_SESSION_H_
