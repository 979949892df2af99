#include "sim/check/app/wire/conversation.h"

#include <algorithm>
#include <utility>

namespace gossamer::sim::app {
namespace {

// After these, replies no longer correspond to commands.
bool EndsPairing(std::string_view name) {
  return name == "monitor" || name == "client|reply" || name == "sync" || name == "psync";
}

}  // namespace

WireCommand Conversation::Inspect(std::span<const std::string_view> arguments) const {
  const Command* const command = table_.FindCalled(arguments);
  // The commands of modules, such as JSON.SET, nearly all have their key first.
  if (command == nullptr && arguments.size() > 1 &&
      arguments[0].find('.') != std::string_view::npos)
    return {WireCommand::kOfModule, arguments, nullptr, {{1, KeyUse::kRead}}};
  if (command == nullptr || !command->Fits(arguments.size())) return {{}, arguments};
  WireCommand found{command->name, arguments, command};
  if (command->has_keys() && !FindKeys(*command, arguments, &found.keys)) found.keys.clear();
  return found;
}

void Conversation::OnRequestBytes(std::string_view bytes) {
  if (has_invalid_request_) return;
  requests_.Feed(bytes);
  request_bytes_ += bytes.size();
  for (;;) {
    const RequestParser::Result result = requests_.Next(/*authenticated=*/true);
    has_invalid_request_ = result == RequestParser::Result::kError;
    if (has_invalid_request_) return Unpair();
    if (result != RequestParser::Result::kRequest) return;
    const std::vector<std::string_view> arguments(requests_.words().begin(),
                                                  requests_.words().end());
    const WireCommand command = Inspect(arguments);
    if (EndsPairing(command.name)) Unpair();
    const bool subscribes = command.name.ends_with("subscribe");
    if (is_paired_)
      confirmations_.push_back(subscribes ? std::max<size_t>(arguments.size() - 1, 1) : 0);
    listener_.OnCommand(command);
  }
}

void Conversation::OnReplyBytes(std::string_view bytes) {
  while (is_paired_) {
    const size_t before = bytes.size();
    const ReplyScanner::Result result = replies_.Scan(&bytes);
    reply_bytes_ += before - bytes.size();
    if (result == ReplyScanner::Result::kError) return Unpair();
    if (result == ReplyScanner::Result::kNeedMore) return;
    Dispatch(replies_.reply());
  }
}

void Conversation::Dispatch(const ScannedReply& reply) {
  constexpr std::string_view kKinds[] = {"message",     "pmessage",     "smessage",
                                         "subscribe",   "psubscribe",   "ssubscribe",
                                         "unsubscribe", "punsubscribe", "sunsubscribe"};
  const bool is_of_pubsub = std::ranges::count(kKinds, reply.text()) > 0;
  const bool confirms = is_of_pubsub && reply.text().ends_with("subscribe");
  const bool awaits_confirmation = !confirmations_.empty() && confirmations_.front() > 0;
  // In RESP2, a connection with a subscription refuses the commands that return such an array.
  const bool is_array_push = reply.type == '*' && is_of_pubsub &&
                             (awaits_confirmation || has_channels_ || has_shard_channels_);
  if (is_array_push && confirms) {
    const bool is_sharded = reply.text() == "ssubscribe" || reply.text() == "sunsubscribe";
    (is_sharded ? has_shard_channels_ : has_channels_) =
        reply.texts[2] != "0" && !reply.texts[2].empty();
  }
  if (reply.type == '+' && reply.text() == "RESET") has_channels_ = has_shard_channels_ = false;
  const bool is_push = reply.type == '>' || is_array_push;
  if (is_push) listener_.OnPush(reply);
  if (is_push && (!confirms || !awaits_confirmation || --confirmations_.front() > 0)) return;
  // A server refuses a connection with an error that answers no command.
  if (!confirmations_.empty()) confirmations_.pop_front();
  listener_.OnReply(reply);
}

void Conversation::Unpair() {
  if (std::exchange(is_paired_, false)) listener_.OnUnpaired();
}

}  // namespace gossamer::sim::app
