// These interfaces are a node's connections on client ports, as its host provides them. Thread
// safety: the data lock is held.
#ifndef GOSSAMER_CORE_NODE_ENVIRONMENT_LINKS_H_
#define GOSSAMER_CORE_NODE_ENVIRONMENT_LINKS_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/time.h"

namespace gossamer::server {

// A ClientSocket is the host's side of a connection that the node has accepted.
class ClientSocket {
 public:
  virtual ~ClientSocket() = default;

  // Asks the host to look at the Connection before the turn ends: it may have output, requests that
  // can run again, or a change of wants_input().
  virtual void Wake() = 0;
  // The node has forgotten the Connection. The host closes the socket, and destroys both once no
  // call into the node is under way.
  virtual void Close() = 0;
  // Says whether the client has closed its side, even if bytes before that are still unread.
  virtual bool PeerClosed() const = 0;
  virtual uint64_t sent_bytes() const = 0;
};

// An OutboundLink is a connection to another server that never blocks. It can be opened again
// after it was closed. It may be destroyed only within DataNode::Poll, or with the node.
class OutboundLink {
 public:
  // Is never called from within a call of the link. It may close the link.
  class Owner {
   public:
    virtual ~Owner() = default;
    virtual void OnConnected() = 0;
    // After false the host reads nothing until ResumeReading.
    virtual bool WantsInput() { return true; }
    virtual void OnBytes(std::string_view bytes) = 0;
    // There is room after a Write that took less than it was given.
    virtual void OnWritable() {}
    // The connection has failed, or the peer has closed it. The owner has to close the link.
    virtual void OnLost(const std::string& why) = 0;
  };

  virtual ~OutboundLink() = default;

  // `host` is a name or an address. REQUIRES: it is not open. After an error it has to be closed.
  virtual absl::Status Open(const std::string& host, uint16_t port) = 0;
  virtual void Close() = 0;
  virtual bool open() const = 0;
  virtual bool established() const = 0;
  // Returns how many bytes were taken; the next call has to begin with the others. REQUIRES: it is
  // established.
  virtual absl::StatusOr<size_t> Write(std::string_view bytes) = 0;
  virtual void ResumeReading() = 0;
};

// A BlockingLink is a connection to another server for MIGRATE. Each call blocks the thread, and
// fails when the peer has made no progress for `timeout`.
class BlockingLink {
 public:
  virtual ~BlockingLink() = default;

  virtual bool PeerClosed() const = 0;
  virtual bool Send(std::string_view bytes, Duration timeout) = 0;
  // Returns at least one byte, or nothing after a failure.
  virtual std::optional<std::string> Receive(Duration timeout) = 0;
};

class Dialer {
 public:
  virtual ~Dialer() = default;

  // The owner outlives the link.
  virtual std::unique_ptr<OutboundLink> NewLink(OutboundLink::Owner* owner) = 0;
  // Returns null after a failure.
  virtual std::unique_ptr<BlockingLink> ConnectBlocking(const std::string& host, uint16_t port,
                                                        Duration timeout) = 0;
};

// Returns host:port, with an IPv6 address in brackets.
inline std::string AddressText(std::string_view host, uint16_t port) {
  const std::string text(host);
  return (text.find(':') == std::string::npos ? text : "[" + text + "]") + ":" +
         std::to_string(port);
}

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_ENVIRONMENT_LINKS_H_
