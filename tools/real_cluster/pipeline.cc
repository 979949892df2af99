#include "tools/real_cluster/pipeline.h"

#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>

#include "tools/real_cluster/resp_client.h"

namespace gossamer::real {

std::unique_ptr<Pipeline> Pipeline::Open(uint16_t port) {
  const absl::StatusOr<int> fd = BeginConnect(port);
  if (!fd.ok()) return nullptr;
  std::unique_ptr<Pipeline> pipeline(new Pipeline(*fd));
  // On the loopback interface a refusal has arrived by now.
  return ConnectStatus(*fd).ok() ? std::move(pipeline) : nullptr;
}

Pipeline::~Pipeline() {
  if (!closed()) close(socket_);
}

void Pipeline::Send(const std::vector<std::string>& arguments, OnReply on_reply) {
  out_ += EncodeCommand(arguments);
  waiting_.push_back(std::move(on_reply));
  Write();
}

pollfd Pipeline::wanted() const {
  const int events = out_.empty() ? POLLIN : POLLIN | POLLOUT;
  return {.fd = socket_, .events = static_cast<int16_t>(events), .revents = 0};
}

// The next Read finds an error of the connection.
void Pipeline::Write() {
  if (out_.empty()) return;
  const ssize_t sent = send(socket_, out_.data(), out_.size(), MSG_NOSIGNAL);
  if (sent > 0) out_.erase(0, static_cast<size_t>(sent));
}

bool Pipeline::TakeReplies() {
  resp::Reply reply;
  for (;;) {
    const resp::ReplyParser::Result result = parser_.Next(&reply);
    if (result == resp::ReplyParser::Result::kNeedMore) return true;
    if (result == resp::ReplyParser::Result::kError || waiting_.empty()) return false;
    const OnReply on_reply = std::move(waiting_.front());
    waiting_.pop_front();
    if (on_reply) on_reply(&reply);
  }
}

void Pipeline::Read() {
  if (closed()) return;
  Write();
  std::array<char, 16384> bytes;
  for (;;) {
    const ssize_t got = recv(socket_, bytes.data(), bytes.size(), 0);
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) return;
    if (got <= 0) break;
    parser_.Feed({bytes.data(), static_cast<size_t>(got)});
    if (!TakeReplies()) break;
  }
  close(std::exchange(socket_, -1));
  for (const OnReply& on_reply : std::exchange(waiting_, {})) {
    if (on_reply) on_reply(nullptr);
  }
}

}  // namespace gossamer::real
