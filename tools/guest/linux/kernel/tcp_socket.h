// A TcpSocket is an IPv4 socket of a guest, on ByteStreams. It adds what ByteStreams leaves to the
// kernel: addresses, the queue of a listener, Nagle's algorithm and keepalive. Only the
// application itself and ConnectFromHost reach an application's listener. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_TCP_SOCKET_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_TCP_SOCKET_H_

#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "sim/node/byte_streams.h"
#include "tools/guest/linux/kernel/environment.h"
#include "tools/guest/linux/kernel/socket_file.h"

namespace gossamer::guest {

class TcpSocket;

// What the sockets of one machine share. It outlives them.
struct TcpStack {
  uint16_t NextEphemeralPort();
  // Returns those that take a connection to this address, or to any of the machine's.
  std::vector<TcpSocket*> ListenersAt(std::optional<uint32_t> ip, uint16_t port) const;
  // Returns the one that gets the next connection, or null.
  TcpSocket* ChooseListener(std::optional<uint32_t> ip, uint16_t port);

  uint32_t node = 0;
  Environment* environment = nullptr;
  File::Wake wake;
  bool of_application = false;
  bool is_losing_power = false;                    // so its sockets close without a reset
  std::multimap<uint16_t, TcpSocket*> bound = {};  // by bind or listen
  uint64_t choices = 0;                            // of a listener, so far
  uint16_t ephemeral_ports = 0;                    // used so far
};

class TcpSocket final : public SocketFile,
                        public std::enable_shared_from_this<TcpSocket>,
                        private sim::Socket::Owner {
 public:
  // SOURCE for the defaults: tcp(7).
  struct Options {
    bool no_delay = false;
    bool reuses_address = false;
    bool reuses_port = false;
    int accept_deferral_s = 0;
    bool keepalive = false;
    int keepalive_idle_s = 7200;
    int keepalive_interval_s = 75;
    int keepalive_probes = 9;
    int user_timeout_ms = 0;
    std::optional<int> linger_s;
    // Beside the buffer of ByteStreams. It also hides that ByteStreams cuts some writes short.
    size_t most_unsent_bytes = size_t{1} << 16;
  };

  explicit TcpSocket(TcpStack* stack) : SocketFile(stack->wake), stack_(*stack) {}
  ~TcpSocket() override;

  int64_t Bind(const SocketAddress& address) override;
  int64_t Listen() override;
  int64_t Connect(const SocketAddress& address) override;
  int64_t Accept(std::shared_ptr<SocketFile>* accepted) override;
  int64_t Shutdown(int how) override;
  int64_t Peek(size_t bytes, std::string* to) override;
  int64_t Read(size_t bytes, std::string* to) override;
  int64_t Write(std::string_view bytes) override;
  uint32_t Ready() const override;
  size_t unread_bytes() const override { return socket_ == nullptr ? 0 : input().size(); }
  FilePtr Copy(FileCopies* copies) const override;
  // See Machine::ConnectTo. REQUIRES: it listens.
  sim::SocketPtr ConnectFromHost();

  int TakeError() override;
  bool listening() const override { return state() == State::kListening; }
  bool connecting() const override { return state() == State::kConnecting; }
  bool connected() const override { return state() == State::kOpen; }
  bool has_unacknowledged_output() const {
    return connected() && (!unsent_.empty() || socket_->has_unacknowledged_output());
  }
  // Says whether it is connected, and open in both directions. REQUIRES for the next two: it is.
  bool duplex() const {
    return connected() && !input_ended_ && !output_ended_ && !socket_->ended();
  }
  std::string_view input() const { return socket_->input(); }
  // Returns how much Write is certain to take.
  size_t writable_bytes() const {
    return options_.most_unsent_bytes - std::min(unsent_.size(), options_.most_unsent_bytes);
  }
  SocketAddress own_address() const override;
  SocketAddress peer_address() const override { return peer_.ToBytes(); }
  uint32_t bound_ip() const { return bound_ip_; }
  InetAddress peer() const { return peer_; }
  const Options& options() const { return options_; }
  void SetOptions(const Options& options);
  // For TCP_INFO: the state, the size of a segment, the usual round trip, the unanswered keepalive
  // probes and the time since the last data. The other fields are 0.
  tcp_info Info() const;
  StreamTap* tap() const { return tap_.get(); }

 private:
  enum class State : uint8_t { kNew, kListening, kConnecting, kOpen, kFailed };

  State state() const { return state_; }
  uint8_t LinuxState() const;
  Instant now() const { return stack_.environment->scheduler().now(); }
  // Calls the function then, unless the socket is closed before.
  void At(Instant at, void (TcpSocket::*run)());
  // Says whether another socket keeps this one from that address.
  bool IsTaken(InetAddress own) const;
  void Adopt(sim::SocketPtr socket);
  // Adds a connection to the queue of this listener.
  void Enqueue(sim::SocketPtr socket, InetAddress peer);
  // Says whether accept may return this connection. See TCP_DEFER_ACCEPT.
  bool is_acceptable() const { return now() >= deferred_until_ || (Ready() & EPOLLIN) != 0; }
  void ConnectInternally(TcpSocket* listener);
  // Sends the SYN, unless Environment::RouteTo prevents it.
  void FindPeer();
  void OnConnectTimeout();
  void Open();
  void ReportEnd();
  void OnSocketEvent() override;
  void Fail(int error);
  void Flush();
  void OnAckDue();
  void ArmKeepalive(Instant at);
  void OnKeepaliveDue();

  TcpStack& stack_;
  State state_ = State::kNew;
  Options options_;
  uint16_t port_ = 0;
  uint32_t bound_ip_ = INADDR_ANY;
  InetAddress peer_;
  std::deque<std::shared_ptr<TcpSocket>> backlog_;
  Instant deferred_until_{kLongAgo};
  std::weak_ptr<TcpSocket> deferring_listener_;
  sim::SocketPtr socket_;
  std::unique_ptr<StreamTap> tap_;  // may be null
  bool end_reported_ = false;
  int error_ = 0;
  bool input_ended_ = false;  // by Shutdown
  bool output_ended_ = false;
  Instant connect_began_;

  std::string unsent_;  // held by Nagle's algorithm, or for lack of room
  // A partial segment arrives at the first, and is acknowledged by the second at the latest.
  Instant partial_arrives_at_;
  Instant partial_acknowledged_at_;
  bool ack_timer_set_ = false;
  size_t unread_bytes_ = 0;  // at the last look

  Instant received_at_;  // the last data
  Instant heard_at_;     // those, or the answer to a probe
  Instant keepalive_due_at_ = kNever;
  int unanswered_probes_ = 0;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_TCP_SOCKET_H_
