// A LoopbackClient asks a server on 127.0.0.1 one command at a time, and connects when it has to.
//
// A command that has failed is not sent again; the next one gets a new connection. Thread safety:
// none. Errors: DeadlineExceeded for a timeout, InvalidArgument for a reply that is not RESP,
// ResourceExhausted without descriptors, and otherwise Unavailable.
#ifndef GOSSAMER_TOOLS_OS_NET_LOOPBACK_CLIENT_H_
#define GOSSAMER_TOOLS_OS_NET_LOOPBACK_CLIENT_H_

#include <cstdint>
#include <memory>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "tools/os/net/connection.h"

namespace gossamer::net {

class LoopbackClient {
 public:
  explicit LoopbackClient(uint16_t port) : port_(port) {}

  // Returns the reply, which may be an error reply. `timeout` limits each of connecting and the
  // call.
  absl::StatusOr<resp::Reply> Ask(const Command& command, Duration timeout);

 private:
  uint16_t port_;
  std::unique_ptr<Connection> connection_;
};

}  // namespace gossamer::net

#endif  // GOSSAMER_TOOLS_OS_NET_LOOPBACK_CLIENT_H_
