// A RespClient is a connection to a server on this machine that asks one command at a time and
// waits for its reply.
//
// Every call blocks, with a deadline. After an error the connection is closed; the next call
// connects again. Thread safety: none.
#ifndef GOSSAMER_TOOLS_REAL_CLUSTER_RESP_CLIENT_H_
#define GOSSAMER_TOOLS_REAL_CLUSTER_RESP_CLIENT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/resp/client_session.h"

namespace gossamer::real {

using resp::Reply;

// Returns a socket that does not block, and is connecting to that port of the loopback interface.
absl::StatusOr<int> BeginConnect(uint16_t port);
// Returns why the socket has failed to connect, as far as that is known yet.
absl::Status ConnectStatus(int socket);

class RespClient {
 public:
  // Nothing is connected yet. `port` is on 127.0.0.1.
  explicit RespClient(uint16_t port) : port_(port) {}
  ~RespClient() { Close(); }
  RespClient(const RespClient&) = delete;
  RespClient& operator=(const RespClient&) = delete;

  // Returns the reply, which may be an error reply. It is an error when there is none in time.
  absl::StatusOr<Reply> Ask(const std::vector<std::string>& words, Duration timeout);
  void Close();

 private:
  absl::Status Connect(Instant deadline);
  absl::Status Flush(Instant deadline);
  absl::Status Receive(Instant deadline);
  absl::Status WaitFor(int16_t events, Instant deadline) const;

  uint16_t port_;
  int socket_ = -1;
  resp::ClientSession session_;
};

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_REAL_CLUSTER_RESP_CLIENT_H_
