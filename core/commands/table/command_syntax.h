// The arguments of each command as COMMAND DOCS describes them, from which valkey-cli makes its
// help and hints. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_COMMANDS_TABLE_COMMAND_SYNTAX_H_
#define GOSSAMER_CORE_COMMANDS_TABLE_COMMAND_SYNTAX_H_

#include <string_view>
#include <vector>

#include "core/commands/table/command.h"

namespace gossamer {

struct ArgumentSyntax {
  std::string_view name;
  std::string_view type;        // key, string, integer, double, pattern, pure-token, oneof or block
  std::string_view token = {};  // the keyword in front of it
  bool optional = false;
  bool multiple = false;
  bool multiple_token = false;             // the keyword is repeated too
  std::vector<ArgumentSyntax> parts = {};  // of a oneof or a block
};

std::vector<ArgumentSyntax> ArgumentsOf(const Command& command);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TABLE_COMMAND_SYNTAX_H_
