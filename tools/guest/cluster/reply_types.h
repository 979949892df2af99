// The documented types of the replies, in RESP2, to the commands that the simulator's own clients
// and operators send. Thread safety: pure functions.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_REPLY_TYPES_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_REPLY_TYPES_H_

#include <span>
#include <string>
#include <string_view>

#include "core/resp/reply_parser.h"

namespace gossamer::guest {

// Returns the command and its subcommand in upper case, such as "CLUSTER SETSLOT", and with SET the
// option that changes its reply. REQUIRES: there is an argument.
std::string CommandName(std::span<const std::string_view> arguments);
// Returns "an integer", or "an array".
std::string_view TypeText(const resp::Reply& reply);

bool HasDocumentedType(std::string_view command);
// Returns what was expected instead, or nothing if the reply is an error, is of the right type, or
// belongs to another command.
std::string ExpectedType(std::string_view command, const resp::Reply& reply);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_REPLY_TYPES_H_
