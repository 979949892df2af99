#include "sim/check/app/connection_recorder.h"

#include <algorithm>
#include <span>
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
std::optional<uint32_t> BlockLimitMs(const WireCommand& command) {
  if (!command.Has(CommandFlag::kBlocking)) return std::nullopt;
  const std::span<const std::string_view> arguments = command.arguments;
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

// Returns nothing for a command that libraries also send for themselves, such as PING.
std::optional<Slot> SlotOf(const WireCommand& command) {
  if (command.name.ends_with("subscribe")) return std::nullopt;
  if (!command.keys.empty()) return KeySlot(command.arguments[command.keys.front().at]);
  if (command.name == "publish") return SentCommand::kNoSlot;
  if (command.may_write() || command.Has(CommandFlag::kReadOnly)) return SentCommand::kNodeSlot;
  return std::nullopt;
}

}  // namespace

ConnectionRecorder::ConnectionRecorder(RecorderContext* context, std::string address, Instant now)
    : context_(*context), connection_(static_cast<uint32_t>(context->log->connections.size())) {
  context_.log->connections.push_back({std::move(address), now});
}

void ConnectionRecorder::OnEstablished(uint32_t node) { connection().node = node; }

void ConnectionRecorder::OnWritten(std::string_view bytes, Instant now) {
  now_ = now;
  if (conversation_.is_paired()) conversation_.OnRequestBytes(bytes);
}

void ConnectionRecorder::OnRead(std::string_view bytes, Instant now) {
  now_ = now;
  conversation_.OnReplyBytes(bytes);
}

void ConnectionRecorder::OnCommand(const WireCommand& command) {
  if (!conversation_.is_paired()) return;
  ReportWrites(command);
  Pending& pending = pending_.emplace_back();
  const std::string_view name = command.name;
  if (name == "exec" || name == "discard" || name == "reset") {
    if (name == "exec" && transaction_) pending = *std::move(transaction_);
    transaction_.reset();
  } else if (name == "multi" && !transaction_) {
    transaction_ = Pending{};
  }
  Pending& whole = transaction_ ? *transaction_ : pending;
  sources_.OnCommand(command, now_, &whole.effects);
  pending.is_queued = transaction_.has_value();
  // A retry may have the script in place of its hash.
  const std::string_view operation = OperationOf(name);
  whole.hash = HashText(operation, whole.hash);
  for (const std::string_view argument : command.arguments.subspan(operation == "eval" ? 2 : 1))
    whole.hash = HashText(argument, whole.hash);
  // A key says best where a transaction belongs.
  if (const std::optional<Slot> slot = SlotOf(command))
    whole.slot = std::min(*slot, whole.slot.value_or(*slot));
  if (pending.slot) Enter(command, &pending);
}

void ConnectionRecorder::ReportWrites(const WireCommand& command) const {
  if (!context_.on_write) return;
  if (command.Has(CommandFlag::kWrite) && command.keys.empty())
    context_.on_write(command.name, std::nullopt);
  for (const FoundKey& key : command.keys) {
    if (!HasUse(key.use, KeyUse::kRead | KeyUse::kNotKey))
      context_.on_write(command.name, command.arguments[key.at]);
  }
}

void ConnectionRecorder::Enter(const WireCommand& command, Pending* pending) {
  pending->entry = context_.log->commands.size();
  const std::optional<uint32_t> block_limit_ms = BlockLimitMs(command);
  context_.log->commands.push_back({.sent = now_,
                                    .name = command.name,
                                    .connection = connection_,
                                    .block_limit_ms = block_limit_ms.value_or(0),
                                    .slot = *pending->slot,
                                    .blocks = block_limit_ms.has_value()});
  sources_.OnLogged(pending->effects, *pending->entry);
}

void ConnectionRecorder::OnPush(const ScannedReply& push) {
  const std::optional<uint32_t> source = sources_.OnPush(push, now_);
  if (!source) return;
  context_.log->commands.push_back({.sent = now_,
                                    .ended = now_,
                                    .name = SentCommand::kMessage,
                                    .connection = connection_,
                                    .slot = SentCommand::kNoSlot,
                                    .result = Result::kOk,
                                    .source = *source});
}

void ConnectionRecorder::OnReply(const ScannedReply& reply) {
  uint16_t error = reply.is_error() ? CountError(reply.text()) : 0;
  if (pending_.empty()) return;
  const Pending pending = std::move(pending_.front());
  pending_.pop_front();
  if (pending.is_queued && reply.is_error() && !queued_error_) queued_error_ = error;
  if (pending.is_queued) return;
  // EXECABORT does not say why.
  error = std::exchange(queued_error_, std::nullopt).value_or(error);
  if (!pending.entry) return;
  SentCommand& command = context_.log->commands[*pending.entry];
  if (!reply.is_error()) {
    sources_.OnSuccess(pending.effects, reply, command.sent, now_);
    return Conclude(pending, Result::kOk, now_);
  }
  command.error = error;
  const std::string& code = context_.log->errors[error].code;
  const bool redirects = code == "MOVED" || code == "ASK";
  Conclude(pending, redirects ? Result::kRedirected : Result::kError, now_);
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
  sources_.OnClosed(Subscription::End::kDropped, now);
}

void ConnectionRecorder::OnClosed(Instant now) {
  connection().ended = std::min(connection().ended, now);
  sources_.OnClosed(Subscription::End::kClosed, now);
  for (const Pending& pending : std::exchange(pending_, {})) {
    if (pending.entry) Conclude(pending, Result::kDropped, connection().ended);
  }
}

// Nothing is known about the commands that wait, so they must count neither as hanging nor as
// failed.
void ConnectionRecorder::OnUnpaired() {
  sources_.OnClosed(Subscription::End::kUnsubscribed, now_);
  for (const Pending& pending : std::exchange(pending_, {})) {
    if (!pending.entry) continue;
    SentCommand& command = context_.log->commands[*pending.entry];
    Conclude(pending, Result::kRedirected, command.sent);
    command.retried = true;
  }
}

}  // namespace gossamer::sim::app
