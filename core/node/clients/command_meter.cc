#include "core/node/clients/command_meter.h"

#include <algorithm>
#include <utility>

#include "core/resp/reply_buffer.h"

namespace gossamer::server {

// A transaction and a script count as a whole, and a command that waits when it is done.
void CommandMeter::CountForSlot(uint64_t ticks, const Command* command, size_t in_bytes,
                                size_t out_bytes, Session* session) {
  session->uncounted_in_bytes += in_bytes;
  if (session->runs || session->transaction.open() || session->runs_anew()) return;
  const size_t all_in_bytes = std::exchange(session->uncounted_in_bytes, 0);
  const uint32_t slot = std::exchange(session->used_slot, {}).value_or(kSlots);
  if (slot == kSlots) return;
  SlotStats& stats = data_.slot_stats[slot];
  // The slot gets the microseconds by which the command's sum grows. So slots add up to what INFO
  // says of commands, and those that take less than one are not lost.
  const uint64_t sum =
      command == nullptr ? 0 : data_.stats_by_command[data_.commands.NumberOf(*command)].ticks;
  stats.cpu_ns += static_cast<uint64_t>(clock_.MicrosOf(sum + ticks) - clock_.MicrosOf(sum)) * 1000;
  stats.bytes_in += all_in_bytes;
  if (!session->from_primary) stats.bytes_out += out_bytes;
}

[[gnu::noinline]] const Command* CommandMeter::RunObserved(
    const Request& request, const Session& session, const std::string& out,
    absl::FunctionRef<const Command*()> run) {
  if (session.runs) return run();
  observer_->BeforeCommand(session);
  const size_t reply_at = out.size();
  const Command* const command = run();
  observer_->AfterCommand(session, request, command,
                          std::string_view(out).substr(std::min(reply_at, out.size())));
  return command;
}

uint64_t CommandMeter::Run(const Request& request, size_t bytes, Session* session,
                           const std::string& out, absl::FunctionRef<const Command*()> run) {
  const auto out_bytes = [&] {
    return out.size() + (session->buffer == nullptr ? 0 : session->buffer->shared_bytes());
  };
  const size_t reply_at = out_bytes();
  const uint64_t began = clock_.Ticks();
  const Command* const command =
      observer_ == nullptr ? run() : RunObserved(request, *session, out, run);
  const uint64_t ticks = clock_.Ticks() - began;
  if (!data_.slot_stats.empty())
    CountForSlot(ticks, command, bytes, out_bytes() - reply_at, session);
  if (!session->runs) data_.stats.command_ticks += ticks;
  if (command != nullptr) {
    CountForCommand(ticks, *command, request, bytes, out_bytes() - reply_at, *session);
  }
  return ticks;
}

inline void CommandMeter::CountForCommand(uint64_t ticks, const Command& command,
                                          const Request& request, size_t in_bytes, size_t out_bytes,
                                          const Session& session) {
  CommandStats& stats = data_.stats_by_command[data_.commands.NumberOf(command)];
  stats.ticks += ticks;
  if (config_.latency_tracking) stats.latency.Add(clock_.NanosOf(ticks));
  const int64_t event_ms = config_.latency_event_ms;
  if (event_ms > 0 && ticks >= clock_.TicksOf(Millis(event_ms))) {
    data_.latency.Add(command.Has(CommandFlag::kFast) ? "fast-command" : "command",
                      data_.now.wall.ms() / 1000, clock_.MicrosOf(ticks) / 1000);
  }
  if (command.Has(CommandFlag::kSkipCommandLog)) return;
  const int64_t slow_us = config_.slow_commands.least;
  if (slow_us >= 0 && ticks >= clock_.TicksOf(Micros(slow_us))) {
    Note(clock_.MicrosOf(ticks), request, session, config_.slow_commands, &data_.slow_commands);
  }
  const auto received = static_cast<int64_t>(in_bytes);
  if (config_.large_requests.least >= 0 && received >= config_.large_requests.least) {
    Note(received, request, session, config_.large_requests, &data_.large_requests);
  }
  const auto replied = static_cast<int64_t>(out_bytes);
  if (config_.large_replies.least >= 0 && replied >= config_.large_replies.least) {
    Note(replied, request, session, config_.large_replies, &data_.large_replies);
  }
}

void CommandMeter::Note(int64_t size, const Request& request, const Session& session,
                        const CommandLogLimit& limit, CommandLog* log) {
  log->Add({0, data_.now.wall.ms() / 1000, size, {}, session.address, session.name}, request.words,
           static_cast<size_t>(limit.kept), data_.commands.OriginalName(request.words[0]),
           config_.logged_words);
}

}  // namespace gossamer::server
