// A ClientSession is the client side of a RESP2 connection, without I/O. It encodes commands, which
// may be pipelined, and passes each reply to the callback of its command.
//
// The owner writes output() to its socket and feeds what it reads. Errors: invalid RESP and a reply
// without a command set error(), which is final. Thread safety: none.
#ifndef GOSSAMER_CORE_RESP_CLIENT_SESSION_H_
#define GOSSAMER_CORE_RESP_CLIENT_SESSION_H_

#include <cstddef>
#include <deque>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "core/resp/reply_parser.h"

namespace gossamer::resp {

class ClientSession {
 public:
  // Gets null if the connection ends first; the command may have taken effect then. It may call
  // the session, but must not destroy it.
  using OnReply = std::function<void(const Reply*)>;

  // `on_reply` may be null.
  void Send(std::span<const std::string_view> arguments, OnReply on_reply);
  void Send(std::span<const std::string> arguments, OnReply on_reply);
  // For a subscriber: a reply without a command goes there, and is no error.
  void set_on_message(OnReply on_message) { on_message_ = std::move(on_message); }

  // Returns the bytes that have not been written yet.
  std::string_view output() const { return output_; }
  void ConsumeOutput(size_t bytes) { output_.erase(0, bytes); }

  void Feed(std::string_view bytes) { parser_.Feed(bytes); }
  // Passes the next reply to its callback. Returns false if none is complete, or after an error.
  bool DispatchReply();

  // Calls the callbacks of all unanswered commands with null.
  void FailUnanswered();
  // Discards these callbacks without calling them.
  void DropUnanswered() { waiting_.clear(); }

  size_t unanswered() const { return waiting_.size(); }
  const std::string& error() const { return error_; }

 private:
  std::string output_;
  ReplyParser parser_;
  std::deque<OnReply> waiting_;
  std::string error_;
  OnReply on_message_;
};

}  // namespace gossamer::resp

#endif  // GOSSAMER_CORE_RESP_CLIENT_SESSION_H_
