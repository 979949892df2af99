// Reads arguments that several command families share, with Valkey's errors. Each function returns
// nothing after an error reply. Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_ARGUMENTS_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_ARGUMENTS_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/commands/dispatch/call.h"

namespace gossamer {

// Reads an integer from `least` to `most`. The error for one outside names the range.
std::optional<int64_t> ReadInRange(Call& call, std::string_view word, int64_t least,
                                   int64_t most = INT64_MAX);

// Reads the index of an existing database.
std::optional<DatabaseId> ReadDatabase(Call& call, std::string_view word);

// Replies with the error for a subcommand whose arity is right but whose options are not.
void WrongSubcommandOptions(Call& call);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_ARGUMENTS_H_
