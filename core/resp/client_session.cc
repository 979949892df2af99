#include "core/resp/client_session.h"

#include <utility>
#include <vector>

#include "core/base/utf8.h"
#include "core/resp/reply_writer.h"

namespace gossamer::resp {

void ClientSession::Send(std::span<const std::string_view> arguments, OnReply on_reply) {
  ReplyWriter writer(2, &output_);
  writer.Array(arguments.size());
  for (const std::string_view argument : arguments) writer.Bulk(argument);
  waiting_.push_back(std::move(on_reply));
}

void ClientSession::Send(std::span<const std::string> arguments, OnReply on_reply) {
  Send(std::vector<std::string_view>(arguments.begin(), arguments.end()), std::move(on_reply));
}

bool ClientSession::DispatchReply() {
  constexpr size_t kShownBytes = 100;
  if (!error_.empty()) return false;
  Reply reply;
  const ReplyParser::Result result = parser_.Next(&reply);
  if (result == ReplyParser::Result::kNeedMore) return false;
  if (result == ReplyParser::Result::kReply && waiting_.empty() && on_message_) {
    on_message_(&reply);
    return true;
  }
  if (result == ReplyParser::Result::kError || waiting_.empty()) {
    error_ = result == ReplyParser::Result::kError ? parser_.error() : "a reply without a command";
    if (result == ReplyParser::Result::kReply && reply.kind == Reply::Kind::kError)
      error_ += ": -" + EscapeBytes(reply.text.substr(0, kShownBytes));
    return false;
  }
  const OnReply on_reply = std::move(waiting_.front());
  waiting_.pop_front();
  if (on_reply) on_reply(&reply);
  return true;
}

void ClientSession::FailUnanswered() {
  for (const OnReply& on_reply : std::exchange(waiting_, {})) {
    if (on_reply) on_reply(nullptr);
  }
}

}  // namespace gossamer::resp
