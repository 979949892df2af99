// Writes a command's HELP reply from the table entries of its subcommands. SOURCE: Valkey 9.1,
// networking.c addExtendedReplyHelp().
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_HELP_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_HELP_H_

#include "core/commands/dispatch/call.h"

namespace gossamer {

void WriteHelp(Call& call);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_HELP_H_
