// These functions account for a command that has run: its statistics, its line for MONITOR, a reply
// that is too long, and a failure that makes replayed data differ from the original.
//
// They are for dispatch.cc. Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_COMMAND_OUTCOME_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_COMMAND_OUTCOME_H_

#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/dispatch.h"

namespace gossamer {

// Counts an error reply, which begins with `-`. `ran` is null if the command was refused.
void CountFailure(const Command* ran, std::string_view reply, DataState* data, Session* session);
// Counts a command whose reply starts at offset `before` in `out`.
inline void CountCommand(const Command* ran, const std::string& out, size_t before, DataState* data,
                         Session* session) {
  ++data->stats.commands;
  ++session->commands;
  session->last_command = data->now.mono;
  if (out.size() == before || out[before] != '-') return;
  CountFailure(ran, std::string_view(out).substr(before), data, session);
}

// Counts the accesses of a call to its keys. REQUIRES: DataState::hot_keys is on.
void CountHotKeys(const Call& call);

// Returns the line of a command as MONITOR shows it.
std::string MonitorLine(const DataState& data, const Session& session,
                        std::span<const std::string_view> words);

// Returns the limit for any one reply. The longest string fits, and so does the whole data set in
// its protocol form; what exceeds it repeats the same values many times.
inline size_t MostReplyBytes(const DataState& data) {
  constexpr size_t kLeastBytes = size_t{512} << 20;
  constexpr size_t kFramingBytes = size_t{1} << 20;
  const auto bulk_bytes = static_cast<size_t>(data.options.max_bulk_bytes);
  return std::max({kLeastBytes, bulk_bytes, 4 * data.keys.entry_bytes()}) + kFramingBytes;
}
// Replaces the incomplete reply that starts at offset `before` in *out with an error.
void ReplaceLongReply(const DataState& data, const Session& session, size_t before,
                      std::string* out);

// Sets Session::replay_failure if `reply` shows that a replayed change did not take effect.
void NoteReplayFailure(const DataState& data, const Request& request, std::string_view reply,
                       Session* session);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_COMMAND_OUTCOME_H_
