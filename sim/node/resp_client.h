// A RespClient sends commands over a simulated connection, and hands each reply to the function
// that came with its command. Commands may be pipelined. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_RESP_CLIENT_H_
#define GOSSAMER_SIM_NODE_RESP_CLIENT_H_

#include <cstddef>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/resp/client_session.h"
#include "sim/node/byte_streams.h"
#include "sim/node/scheduler.h"

namespace gossamer::sim {

class RespClient final : private Socket::Owner {
 public:
  // It may send further commands and close the client, but must not destroy it.
  using OnReply = resp::ClientSession::OnReply;

  // The scheduler outlives the client. `socket` may still be connecting. REQUIRES: it is not null.
  RespClient(SocketPtr socket, const Scheduler* scheduler);
  // The same for a client of the cluster, which first logs in as ByteStreams::user, or tries each
  // of Servers::passwords.
  RespClient(SocketPtr socket, const ByteStreams* streams);
  RespClient(const RespClient&) = delete;
  RespClient& operator=(const RespClient&) = delete;

  // `on_reply` may be null. REQUIRES: !closed().
  void Send(std::span<const std::string_view> arguments, OnReply on_reply);
  void Send(std::initializer_list<std::string_view> arguments, OnReply on_reply) {
    Send(std::span(arguments.begin(), arguments.size()), std::move(on_reply));
  }
  // Closes the connection. The functions of unanswered commands are not called.
  void Close();

  bool closed() const { return socket_ == nullptr; }
  size_t unanswered() const { return session_.unanswered(); }
  // Returns the arguments of the AUTH that the server has accepted, if any.
  const std::vector<std::string>& login() const { return login_; }
  // Says what the server has sent that is no reply to a command; empty: nothing.
  const std::string& protocol_error() const { return session_.error(); }

 private:
  void OnSocketEvent() override;
  void Write();
  void Read();

  SocketPtr socket_;
  const Scheduler& scheduler_;
  resp::ClientSession session_;
  std::vector<std::string> login_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_RESP_CLIENT_H_
