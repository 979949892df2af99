#include "core/commands/dispatch/refusal_texts.h"

namespace gossamer {

std::string UnknownCommand(std::span<const std::string_view> words) {
  std::string arguments;
  for (size_t i = 1; i < words.size() && arguments.size() < kQuotedRequestBytes; ++i) {
    arguments +=
        "'" + std::string(words[i].substr(0, kQuotedRequestBytes - arguments.size())) + "' ";
  }
  return "ERR unknown command '" + std::string(words[0].substr(0, kQuotedRequestBytes)) +
         "', with args beginning with: " + arguments;
}

std::string SubscriberError(const Command& command) {
  return "ERR Can't execute '" + std::string(command.name) +
         "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this "
         "context";
}

std::string DiskError(const DataState& data) {
  if (!data.aof.error.empty()) return "MISCONF Errors writing to the AOF file: " + data.aof.error;
  return "MISCONF The last RDB snapshot failed; see the log. Writes are refused until one "
         "succeeds, or until stop-writes-on-bgsave-error is set to no.";
}

}  // namespace gossamer
