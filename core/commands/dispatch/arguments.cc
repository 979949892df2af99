#include "core/commands/dispatch/arguments.h"

#include <string>

#include "absl/strings/ascii.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"

namespace gossamer {

std::optional<int64_t> ReadInRange(Call& call, std::string_view word, int64_t least, int64_t most) {
  const std::optional<int64_t> number = ParseInteger(word);
  if (!number) {
    call.reply.Error(kNotInteger);
  } else if (*number < least || *number > most) {
    call.reply.Error("ERR value is out of range, value must between " + std::to_string(least) +
                     " and " + std::to_string(most));
  } else {
    return number;
  }
  return std::nullopt;
}

std::optional<DatabaseId> ReadDatabase(Call& call, std::string_view word) {
  const std::optional<int64_t> number = ReadInRange(call, word, INT32_MIN, INT32_MAX);
  if (!number) return std::nullopt;
  if (*number >= 0 && *number < call.data.keys.databases()) {
    return DatabaseId{static_cast<uint32_t>(*number)};
  }
  const bool never = call.command.name == "select" && call.data.routing->in_cluster &&
                     call.data.keys.databases() == 1;
  call.reply.Error(never ? "ERR SELECT is not allowed in cluster mode"
                         : "ERR DB index is out of range");
  return std::nullopt;
}

void WrongSubcommandOptions(Call& call) {
  call.reply.Error("ERR unknown subcommand or wrong number of arguments for '" +
                   std::string(call.words[1]) + "'. Try " +
                   absl::AsciiStrToUpper(ToAbsl(call.words[0])) + " HELP.");
}

}  // namespace gossamer
