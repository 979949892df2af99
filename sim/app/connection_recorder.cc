#include "sim/app/connection_recorder.h"

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "core/base/hash.h"
#include "core/base/strings.h"
#include "core/slots/key_slot.h"

namespace gossamer::sim::app {
namespace {

using Result = SentCommand::Result;

// Scripts can make up error codes without end. Further ones count as the last of these.
constexpr size_t kMaxErrorKinds = 100;

// Returns the timeout of a blocking command, where 0 stands for none.
std::optional<uint32_t> BlockLimitMs(const Command& command,
                                     std::span<const std::string_view> arguments) {
  if (!command.Has(CommandFlag::kBlocking)) return std::nullopt;
  std::string_view limit = command.name.ends_with("mpop") ? arguments[1] : arguments.back();
  double unit_ms = 1000;
  if (command.name.starts_with("xread")) {
    const auto option =
        std::ranges::find_if(arguments, [](std::string_view one) { return Lower(one) == "block"; });
    if (arguments.end() - option < 2) return std::nullopt;
    limit = option[1];
    unit_ms = 1;
  }
  double value = 0;
  const bool fits = absl::SimpleAtod(std::string(limit), &value) && value > 0 && value < 1e6;
  return fits ? std::max(static_cast<uint32_t>(value * unit_ms), 1U) : 0;
}

void MarkRetried(uint64_t hash, std::map<uint64_t, std::vector<size_t>>* entries, CopyLog* log) {
  const auto earlier = entries->extract(hash);
  if (earlier.empty()) return;
  for (const size_t entry : earlier.mapped()) log->commands[entry].retried = true;
}

// After these, replies no longer correspond to commands.
bool EndsPairing(std::string_view name) {
  return name == "monitor" || name == "client|reply" || name == "sync" || name == "psync";
}

}  // namespace

ConnectionRecorder::ConnectionRecorder(RecorderContext* context, std::string address, Instant now)
    : context_(*context), connection_(static_cast<uint32_t>(context->log->connections.size())) {
  context_.log->connections.push_back({std::move(address), now});
}

void ConnectionRecorder::OnEstablished(uint32_t node) { connection().node = node; }

void ConnectionRecorder::OnWritten(std::string_view bytes, Instant now) {
  if (follows_) requests_.Feed(bytes);
  while (follows_) {
    const RequestParser::Result result = requests_.Next(/*authenticated=*/true);
    if (result == RequestParser::Result::kError) return StopFollowing();
    if (result != RequestParser::Result::kRequest) return;
    const std::vector<std::string_view> arguments(requests_.words().begin(),
                                                  requests_.words().end());
    OnCommand(arguments, now);
  }
}

void ConnectionRecorder::OnCommand(std::span<const std::string_view> arguments, Instant now) {
  Pending& pending = pending_.emplace_back();
  const Command* const command = context_.table.FindCalled(arguments);
  // The commands of modules, such as JSON.SET, nearly all have their key first.
  const bool of_module = command == nullptr && arguments.size() > 1 &&
                         arguments[0].find('.') != std::string_view::npos;
  if (!of_module && (command == nullptr || !command->Fits(arguments.size()))) return;
  const std::string_view name = of_module ? "module command" : command->name;
  if (EndsPairing(name)) return StopFollowing();
  pending.subscribes = name.ends_with("subscribe");
  has_subscribed_ = has_subscribed_ || pending.subscribes;
  std::optional<Slot> slot = of_module ? KeySlot(arguments[1]) : InspectKeys(*command, arguments);
  if (name == "publish" && !in_transaction_) slot = SentCommand::kNoSlot;
  if (name == "exec" || name == "discard" || name == "reset") {
    slot = name == "exec" ? transaction_slot_ : std::nullopt;
    transaction_slot_.reset();
    in_transaction_ = false;
  } else if (in_transaction_ || name == "multi") {
    if (slot) transaction_slot_ = slot;
    in_transaction_ = true;
    return;
  }
  if (!slot || pending.subscribes) return;
  pending.hash = HashText(OperationOf(name), *slot);
  // A retry may have the script in place of its hash.
  for (const std::string_view argument : arguments.subspan(OperationOf(name) == "eval" ? 2 : 1))
    pending.hash = HashText(argument, pending.hash);
  pending.entry = context_.log->commands.size();
  const auto block_limit_ms = of_module ? std::nullopt : BlockLimitMs(*command, arguments);
  context_.log->commands.push_back({.sent = now,
                                    .name = name,
                                    .connection = connection_,
                                    .block_limit_ms = block_limit_ms.value_or(0),
                                    .slot = *slot,
                                    .blocks = block_limit_ms.has_value()});
}

std::optional<Slot> ConnectionRecorder::InspectKeys(const Command& command,
                                                    std::span<const std::string_view> arguments) {
  std::vector<FoundKey> keys;
  if (command.has_keys() && !FindKeys(command, arguments, &keys)) keys.clear();
  if (context_.on_write && command.Has(CommandFlag::kWrite) && keys.empty())
    context_.on_write(command.name, std::nullopt);
  for (const FoundKey& key : keys) {
    if (context_.on_write && !HasUse(key.use, KeyUse::kRead | KeyUse::kNotKey))
      context_.on_write(command.name, arguments[key.at]);
  }
  return keys.empty() ? std::nullopt : std::optional(KeySlot(arguments[keys.front().at]));
}

void ConnectionRecorder::OnRead(std::string_view bytes, Instant now) {
  while (follows_) {
    const ReplyScanner::Result result = replies_.Scan(&bytes);
    if (result == ReplyScanner::Result::kError) return StopFollowing();
    if (result == ReplyScanner::Result::kNeedMore) return;
    OnReply(replies_.reply(), now);
  }
}

void ConnectionRecorder::OnReply(const ScannedReply& reply, Instant now) {
  const bool confirms = reply.text.ends_with("subscribe");
  const bool is_push = reply.type == '>' || (reply.type == '*' && has_subscribed_ &&
                                             (confirms || reply.text.ends_with("message")));
  const uint16_t error = reply.is_error() ? CountError(reply.text) : 0;
  if (is_push && reply.text.ends_with("message")) {
    context_.log->commands.push_back({.sent = now,
                                      .ended = now,
                                      .name = SentCommand::kMessage,
                                      .connection = connection_,
                                      .slot = SentCommand::kNoSlot,
                                      .result = Result::kOk});
  }
  if (pending_.empty() || (is_push && !(confirms && pending_.front().subscribes))) return;
  const Pending pending = pending_.front();
  pending_.pop_front();
  if (!pending.entry) return;
  if (!reply.is_error()) return Conclude(pending, Result::kOk, now);
  context_.log->commands[*pending.entry].error = error;
  const std::string& code = context_.log->errors[error].code;
  // A redirection of a queued command aborts its transaction.
  const bool redirects = code == "MOVED" || code == "ASK" || code == "EXECABORT";
  Conclude(pending, redirects ? Result::kRedirected : Result::kError, now);
}

uint16_t ConnectionRecorder::CountError(const std::string& text) {
  std::vector<ErrorKind>& kinds = context_.log->errors;
  const std::string code = text.substr(0, text.find(' '));
  auto kind = std::ranges::find(kinds, code, &ErrorKind::code);
  if (kind == kinds.end()) {
    if (kinds.size() < kMaxErrorKinds) kinds.push_back({code, {}});
    kind = kinds.end() - 1;
  }
  kind->last_text = text;
  ++kind->count;
  return static_cast<uint16_t>(kind - kinds.begin());
}

void ConnectionRecorder::Conclude(const Pending& pending, Result result, Instant now) {
  SentCommand& command = context_.log->commands[*pending.entry];
  command.result = result;
  command.ended = now;
  if (result == Result::kRedirected)
    return context_.redirected[pending.hash].push_back(*pending.entry);
  MarkRetried(pending.hash, &context_.redirected, context_.log);
  if (result != Result::kOk) return context_.failed[pending.hash].push_back(*pending.entry);
  MarkRetried(pending.hash, &context_.failed, context_.log);
}

void ConnectionRecorder::OnEndedByPeer(Instant now) {
  if (connection().ended != kNever) return;
  connection().ended = now;
  connection().ended_by_peer = true;
}

void ConnectionRecorder::OnClosed(Instant now) {
  connection().ended = std::min(connection().ended, now);
  for (const Pending& pending : std::exchange(pending_, {})) {
    if (pending.entry) Conclude(pending, Result::kDropped, connection().ended);
  }
}

// Nothing is known about the commands that wait, so they must count neither as hanging nor as
// failed.
void ConnectionRecorder::StopFollowing() {
  follows_ = false;
  for (const Pending& pending : std::exchange(pending_, {})) {
    if (!pending.entry) continue;
    SentCommand& command = context_.log->commands[*pending.entry];
    Conclude(pending, Result::kRedirected, command.sent);
    command.retried = true;
  }
}

}  // namespace gossamer::sim::app
