#include "core/commands/dispatch/command_outcome.h"

#include <cstdint>
#include <utility>

#include "core/base/quoted_words.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/script_runs.h"
#include "core/commands/util/redis_commands.h"
#include "core/commands/util/secrets.h"
#include "core/resp/reply_buffer.h"

namespace gossamer {

void CountFailure(const Command* ran, std::string_view reply, DataState* data, Session* session) {
  const std::string_view error = reply.substr(1);
  if (!std::exchange(session->error_counted, false)) {
    data->stats.CountError(error, ran != nullptr && RunsScript(*ran));
  }
  if (ran == nullptr) return;
  CommandStats& stats = data->stats_by_command[data->commands.NumberOf(*ran)];
  // A command that CLIENT UNBLOCK ends has not failed by itself.
  ++(error.starts_with(kUnblocked) ? stats.refused : stats.failed);
}

// SOURCE: Valkey 9.1, replication.c replicationFeedMonitors().
// The commands of a script count instead of the script. OBJECT is how one looks into a hot key.
[[gnu::noinline]] void CountHotKeys(const Call& call) {
  const Command& command = call.command;
  if (call.session.from_primary || RunsScript(command) || command.name.starts_with("object|") ||
      HasUse(command.keys[0].use, KeyUse::kNotKey)) {
    return;
  }
  for (const Key& key : call.keys) {
    call.data.hot_keys.Count(call.session.database.value, key.text, call.data.now.mono);
  }
}

std::string MonitorLine(const DataState& data, const Session& session,
                        std::span<const std::string_view> words) {
  const int64_t us = data.now.wall.us;
  const std::string micros = std::to_string(us % 1'000'000);
  const std::string address = session.replays()
                                  ? data.primary.ip + ":" + std::to_string(data.primary.port)
                                  : session.address;
  std::string line = "+" + std::to_string(us / 1'000'000) + "." +
                     std::string(6 - micros.size(), '0') + micros + " [" +
                     std::to_string(session.database.value) + " " +
                     (session.in_script() ? "lua" : address) + "]";
  for (const std::string_view word : WithoutSecrets(words, data.commands.OriginalName(words[0])))
    line += " " + QuoteWord(word);
  return line + "\r\n";
}

void ReplaceLongReply(const DataState& data, const Session& session, size_t before,
                      std::string* out) {
  ReplyWriter reply(session.reply_protocol(), out);
  reply.WritesTo(session.buffer) ? session.buffer->Truncate(before) : out->resize(before);
  reply.Error("ERR the command was executed, but its reply exceeds the limit of " +
              std::to_string(MostReplyBytes(data)) + " bytes");
}

void NoteReplayFailure(const DataState& data, const Request& request, std::string_view reply,
                       Session* session) {
  const Command* command = request.command;
  if (!reply.starts_with('-') || command == nullptr || !session->replay_failure.empty()) return;
  if (command->container && request.words.size() > 1) {
    const Command* const subcommand = data.commands.FindSubcommand(*command, request.words[1]);
    if (subcommand != nullptr) command = subcommand;
  }
  // A script that fails has failed in the same way where it ran first, unless it is missing here.
  const bool changes_data = command->Has(CommandFlag::kWrite) || command->name == "select" ||
                            reply.starts_with("-NOSCRIPT") || reply.starts_with("-EXECABORT");
  if (!changes_data) return;
  session->replay_failure =
      std::string(command->name) + ": " + std::string(reply.substr(1, reply.find('\r') - 1));
  // Only writes that have succeeded are propagated, but a script may have caught the same error.
  const bool malformed =
      reply.starts_with("-ERR syntax error") || reply.starts_with("-ERR Bad data format");
  if (!malformed || session->in_script()) return;
  if (!request.key.text.empty()) session->replay_failure += KeyNote(request.key.text);
  session->replay_failure += kUnsupportedWrite;
}

}  // namespace gossamer
