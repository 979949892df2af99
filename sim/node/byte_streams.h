// ByteStreams is TCP on the client ports of simulated nodes: for clients, replication and
// migration.
//
// Bytes arrive in order and in pieces of random size, after the delays that link faults add. A
// connection buffers a bounded number of bytes in each direction, so writes can be partial. On a
// blocked path segments are retransmitted with TCP's backoff until the path is free or the kernel
// gives up. A process that dies closes its sockets; a machine that is lost notifies no peer.
//
// Machines are the numbers of nodes. kNoServer is a machine outside the cluster, which no fault
// hits. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_BYTE_STREAMS_H_
#define GOSSAMER_SIM_NODE_BYTE_STREAMS_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "core/base/time.h"
#include "sim/node/scheduler.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

// SOURCE: Linux 6.5, tcp_retries2 and tcp_syn_retries.
inline constexpr Duration kTcpRetransmissionLimit = Seconds(924);
inline constexpr Duration kTcpConnectLimit = Seconds(131);

class ByteStreams;
class ReplyTap;
struct Stream;

// Only guests (tools/guest/linux) have more than one port; a simulated node takes any for its
// client port.
struct Ports {
  uint16_t own = 0;
  uint16_t peer = 0;
  bool of_application = false;  // it is not the node on that machine that connects
};

// A Socket is one end of a connection.
class Socket {
 public:
  // Is notified of any change, but never from within a call of that socket.
  class Owner {
   public:
    virtual void OnSocketEvent() = 0;

   protected:
    ~Owner() = default;
  };
  enum class State : uint8_t { kConnecting, kOpen, kFailed };

  void set_owner(Owner* owner) { owner_ = owner; }
  State state() const { return state_; }
  uint32_t peer_machine() const { return peer_->machine_; }
  uint16_t peer_port() const { return peer_->port_; }
  bool on_bus() const;
  // Returns the bytes that have arrived. They stay valid until the next call on either end.
  std::string_view input() const {
    return std::string_view(bytes_).substr(read_, arrived_ - read_);
  }
  void Consume(size_t bytes);
  // Says that nothing follows input(): the peer has closed the connection, or it has failed.
  bool ended() const { return ended_ || state_ == State::kFailed; }

  // Returns how many bytes were taken. After fewer than all the owner is notified when there is
  // room. They leave at `leave`, unless the process dies before. REQUIRES: it is open.
  size_t Write(std::string_view bytes, Instant leave);
  // Takes all bytes, also beyond the buffer. REQUIRES for these two: it is open.
  void WriteAll(std::string_view bytes);
  // The peer sees the end of the stream, and can still write.
  void EndOutput();
  // Fails the connection. The peer gets a reset when it next sends something.
  void Abort();
  // Closing then sends a reset instead of the end of the stream, and nothing is retransmitted.
  void ResetOnClose() { resets_on_close_ = true; }
  // TCP_USER_TIMEOUT: for how long this end retransmits. Zero stands for the default.
  void set_user_timeout(Duration timeout) { user_timeout_ = timeout; }
  // Says whether it has failed because its retransmissions were not acknowledged.
  bool timed_out() const { return timed_out_; }
  // Returns when the last byte that was written arrives, unless the path is blocked.
  Instant output_arrives_at() const { return peer_->last_arrival_; }
  bool has_unacknowledged_output() const { return !peer_->segments_.empty(); }
  // Says whether a packet would get to the peer's machine and back.
  bool reaches_peer() const;
  // For a thread that blocks on this socket: receives now what would arrive by `deadline`, and
  // returns when the last of it does. Returns nothing if nothing would.
  std::optional<Instant> ReceiveEarly(Instant deadline);
  // The same for what this end has written; the peer's owner is notified.
  std::optional<Instant> DeliverEarly(Instant deadline);
  // Returns when both ends have closed the connection. It is kNever until they have.
  std::shared_ptr<const Instant> WatchEnd();

 private:
  friend class ByteStreams;
  friend struct SocketCloser;

  // Bytes, or the end of the stream, on their way to this socket.
  struct Segment {
    Instant leave;
    Instant arrival;
    size_t bytes = 0;
    bool fin = false;
  };

  bool has_accepted() const;
  // Adds bytes to those that are on their way to the peer.
  void Append(std::string_view bytes);
  void Notify() {
    if (owner_ != nullptr) owner_->OnSocketEvent();
  }

  ByteStreams* streams_ = nullptr;
  Stream* stream_ = nullptr;
  Socket* peer_ = nullptr;
  Owner* owner_ = nullptr;
  uint32_t machine_ = kNoServer;
  uint16_t port_ = 0;
  State state_ = State::kOpen;
  bool closed_ = false;
  bool ended_ = false;
  bool wants_room_ = false;
  bool resets_on_close_ = false;
  bool timed_out_ = false;
  Duration user_timeout_;
  // What the peer has written: consumed up to read_, arrived up to arrived_.
  std::string bytes_;
  size_t read_ = 0;
  size_t arrived_ = 0;
  std::deque<Segment> segments_;
  Instant last_arrival_{kLongAgo};
  Instant stalled_since_ = kNever;  // of the first segment
  bool timer_set_ = false;          // for the first segment
};

struct SocketCloser {
  void operator()(Socket* socket) const;
};
// Closes the socket when it is reset. What was written is still delivered.
using SocketPtr = std::unique_ptr<Socket, SocketCloser>;

// Sees a connection from an application at the node's end, where it is known what the node has run.
class NodeEndTap {
 public:
  virtual ~NodeEndTap() = default;

  // The node has not seen these bytes yet. The call comes from no process.
  virtual void OnRequestArrived(std::string_view bytes) = 0;
  virtual void OnRequestRead(size_t bytes) = 0;
  virtual void OnReplyWritten(std::string_view bytes) = 0;
  virtual void OnReplyRead(size_t bytes) = 0;
};

// The two ends of a connection; the one that connected comes first.
struct Stream {
  Socket ends[2];
  uint32_t timers = 0;
  bool in_use = false;
  bool on_bus = false;  // it leads to the bus port of a guest
  bool of_application = false;
  bool internal = false;  // see ConnectInternally
  std::vector<uint32_t> blackholes;
  std::shared_ptr<Instant> closed_at;  // null unless it is watched
  std::unique_ptr<NodeEndTap> tap;     // may be null
};

class ByteStreams {
 public:
  using Acceptor = std::function<void(SocketPtr)>;
  // Selects connections by the machines at their ends.
  using Between = std::function<bool(uint32_t, uint32_t)>;

  // The default maximum of Linux's send buffer.
  static constexpr size_t kDefaultBufferBytes = size_t{4} << 20;

  // The pointers outlive it, and it outlives its sockets.
  ByteStreams(uint64_t seed, const Servers* servers, Scheduler* scheduler);
  ByteStreams(const ByteStreams&) = delete;
  ByteStreams& operator=(const ByteStreams&) = delete;

  const Servers& servers() const { return servers_; }
  Scheduler& scheduler() const { return scheduler_; }

  // For a guest: connections to port 0 go to its client port, and faults of the cluster bus apply
  // to those to its bus port.
  void SetPorts(uint32_t node, uint16_t client, uint16_t bus) { ports_[node] = {client, bus}; }
  // How many bytes a connection holds in each direction.
  void set_buffer_bytes(size_t bytes) { buffer_bytes_ = bytes; }
  // The ACL user without a password as which clients log in. Empty: the default user.
  const std::string& user() const { return user_; }
  void set_user(std::string user) { user_ = std::move(user); }
  // Without an acceptor, connections to the node are refused.
  void Listen(uint32_t node, Acceptor acceptor, uint16_t port = 0) {
    acceptors_[node][port] = std::move(acceptor);
  }

  // Connects to whichever node has the address (Servers::AddressOf) when a SYN arrives.
  SocketPtr Connect(uint32_t machine, uint32_t address, Ports ports = {});
  // Returns a connection whose handshake has taken no time, or null if the node does not listen.
  SocketPtr ConnectAtOnce(uint32_t machine, uint32_t node);
  // Returns both ends of a connection within one process. It takes no time and has no faults.
  std::pair<SocketPtr, SocketPtr> ConnectInternally();
  bool Passes(uint32_t a, uint32_t b) const;

  // Drops what the sockets of a process have written and not sent yet. To be called before they
  // are closed.
  void DropUnsent(Socket* socket);
  // The machine's kernel is gone, after its sockets were closed: it retransmits nothing.
  void LoseMachine(uint32_t machine);
  void Reset(const Between& between);
  // Those connections that exist now carry nothing until EndBlackhole.
  void Blackhole(uint32_t number, const Between& between);
  void EndBlackhole(uint32_t number);
  // It is called whenever one node has connected to the client port of another.
  void set_connection_observer(std::function<void(uint32_t from, uint32_t to)> observer) {
    connection_observer_ = std::move(observer);
  }
  // If it is set, each RespClient of the cluster gets a tap from it.
  using TapSource = std::function<std::unique_ptr<ReplyTap>()>;
  const TapSource& tap_source() const { return tap_source_; }
  void set_tap_source(TapSource source) { tap_source_ = std::move(source); }
  // Gives a tap to each connection of an application that a node accepts.
  using NodeEndTapSource = std::function<std::unique_ptr<NodeEndTap>(uint32_t node)>;
  void set_node_end_taps(NodeEndTapSource source) { node_end_taps_ = std::move(source); }
  // Returns the nodes of those connections that are still open at the connecting end.
  std::set<std::pair<uint32_t, uint32_t>> OpenConnections() const;

 private:
  friend class Socket;
  friend struct SocketCloser;

  struct NodePorts {
    uint16_t client = 0;
    uint16_t bus = 0;
  };

  const Acceptor& AcceptorOf(uint32_t node, uint16_t port) {
    if (const Acceptor& simulated = acceptors_[node][0]) return simulated;
    return acceptors_[node][port != 0 ? port : ports_[node].client];
  }
  Stream* NewStream(uint32_t machine, uint32_t node);
  // Calls (this->*run)(socket) at that instant, and keeps the stream until then.
  template <void (ByteStreams::*run)(Socket*)>
  void SetTimer(Instant at, Socket* socket);
  void FreeIfDone(Stream* stream);
  void SendSyn(Stream* stream, uint32_t address, Instant began, int tries);
  Instant ArrivalOf(const Socket& to, size_t bytes, Instant leave);
  void Send(Socket* to, size_t bytes, bool fin, Instant leave);
  bool Carries(const Stream& stream) const;
  bool CarriesTo(const Socket& to) const;
  void Arm(Socket* to);
  void OnSegmentDue(Socket* to);
  void TimeOut(Socket* sender);
  // Takes the segments that arrive by then. Returns the arrival of the last one.
  std::optional<Instant> Receive(Socket* to, Instant deadline);
  void Notify(Socket* socket) { socket->Notify(); }
  void Establish(Socket* socket);
  void Fail(Socket* socket);
  void Close(Socket* socket);

  const Servers& servers_;
  Scheduler& scheduler_;
  Rng rng_;
  size_t buffer_bytes_ = kDefaultBufferBytes;
  std::vector<std::map<uint16_t, Acceptor>> acceptors_;  // by node and port
  std::string user_;
  std::vector<NodePorts> ports_;
  std::deque<Stream> streams_;
  std::vector<Stream*> free_;
  std::function<void(uint32_t, uint32_t)> connection_observer_;
  TapSource tap_source_;
  NodeEndTapSource node_end_taps_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_BYTE_STREAMS_H_
