// A Pipeline is a connection to a server on this machine that never blocks. It hands each reply to
// the function that came with its command. Thread safety: none.
#ifndef GOSSAMER_TOOLS_REAL_CLUSTER_PIPELINE_H_
#define GOSSAMER_TOOLS_REAL_CLUSTER_PIPELINE_H_

#include <poll.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/resp/client_session.h"

namespace gossamer::real {

class Pipeline {
 public:
  using OnReply = resp::ClientSession::OnReply;

  // Returns null if the connection to that port of 127.0.0.1 is refused at once.
  static std::unique_ptr<Pipeline> Open(uint16_t port);
  ~Pipeline();
  Pipeline(const Pipeline&) = delete;
  Pipeline& operator=(const Pipeline&) = delete;

  // `on_reply` may be null, and is called by Read only. REQUIRES: !closed().
  void Send(const std::vector<std::string>& arguments, OnReply on_reply);
  // Returns what to poll for before the next Read.
  pollfd wanted() const;
  // Sends what is left to send, and hands over the replies that have arrived.
  void Read();

  bool closed() const { return socket_ < 0; }
  size_t unanswered() const { return session_.unanswered(); }

 private:
  explicit Pipeline(int socket) : socket_(socket) {}
  void Write();

  int socket_;
  resp::ClientSession session_;
};

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_REAL_CLUSTER_PIPELINE_H_
