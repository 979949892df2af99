// A CommandLog keeps commands that took long, or were large, the latest first. SOURCE: Valkey 9.1,
// commandlog.c. Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_COMMAND_LOG_H_
#define GOSSAMER_CORE_COMMANDS_STATE_COMMAND_LOG_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace gossamer {

struct LoggedCommand {
  int64_t id = 0;
  int64_t at_s = 0;                // Unix time
  int64_t size = 0;                // microseconds, or bytes of the request or of its reply
  std::vector<std::string> words;  // long ones are cut
  std::string client_address;
  std::string client_name;
};

// How much of a command is logged.
struct LoggedWords {
  size_t most_words = 32;   // at least 2
  size_t most_bytes = 128;  // of a word
};

class CommandLog {
 public:
  const std::deque<LoggedCommand>& entries() const { return entries_; }
  // Adds an entry with the words of the command, and drops those above `most`. `name` is as for
  // WithoutSecrets.
  void Add(LoggedCommand entry, std::span<const std::string_view> words, size_t most,
           std::string_view name = {}, LoggedWords limits = {});
  void Clear() { entries_.clear(); }

 private:
  int64_t last_id_ = -1;
  std::deque<LoggedCommand> entries_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_COMMAND_LOG_H_
