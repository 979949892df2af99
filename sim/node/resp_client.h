// A RespClient sends commands over a simulated connection, and hands each reply to the function
// that came with its command. Commands may be pipelined. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_RESP_CLIENT_H_
#define GOSSAMER_SIM_NODE_RESP_CLIENT_H_

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/resp/client_session.h"
#include "sim/node/byte_streams.h"
#include "sim/node/scheduler.h"

namespace gossamer::sim {

// Sees the commands and replies of one connection, in their order.
class ReplyTap {
 public:
  virtual ~ReplyTap() = default;
  virtual void OnCommand(std::span<const std::string_view> arguments) = 0;
  virtual void OnReply(uint32_t node, const resp::Reply& reply) = 0;
  // The node has sent bytes that are no reply to a command. Nothing follows.
  virtual void OnProtocolError(uint32_t node, const std::string& error) = 0;
};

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
  // See resp::ClientSession.
  void set_on_message(OnReply on_message) { session_.set_on_message(std::move(on_message)); }
  // REQUIRES: nothing has been sent.
  void set_tap(std::unique_ptr<ReplyTap> tap) { tap_ = std::move(tap); }
  // Closes the connection. The functions of unanswered commands are not called.
  void Close();

  bool closed() const { return socket_ == nullptr; }
  // Returns the node that has last sent something, or kNoServer.
  uint32_t node() const { return node_; }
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
  std::unique_ptr<ReplyTap> tap_;  // may be null
  uint32_t node_ = kNoServer;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_RESP_CLIENT_H_
