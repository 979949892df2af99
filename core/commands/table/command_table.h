// The CommandTable finds commands by name, and their keys among the words of a request.
//
// SOURCE: Valkey 9.1, server.c lookupCommand() and db.c getKeysFromCommand(). Thread safety: once
// made it does not change.
#ifndef GOSSAMER_CORE_COMMANDS_TABLE_COMMAND_TABLE_H_
#define GOSSAMER_CORE_COMMANDS_TABLE_COMMAND_TABLE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/commands/table/command.h"

namespace gossamer {

// Maps a lowercase command name to its rename-command name. An empty new name disables the command.
using Renames = std::map<std::string, std::string, std::less<>>;

// Headers write `class CommandTable`: the function of the same name in
// core/cluster/command/command_table.h hides the class in a program that includes both.
class CommandTable {
 public:
  explicit CommandTable(const Renames& renamed);

  // Looks up a command by its client-visible name, ignoring case. Returns null if there is none.
  const Command* Find(std::string_view name) const;
  // Returns the subcommand, or null.
  const Command* FindSubcommand(const Command& container, std::string_view name) const;
  // Returns the command or the subcommand that the words of a request call, or null.
  const Command* FindCalled(std::span<const std::string_view> words) const;
  // Looks up a command by its original name, ignoring rename-command. Returns null if there is
  // none.
  const Command* FindRow(std::string_view name) const;
  // Looks up one of RedisWrites(), ignoring case. Returns null if there is none.
  static const Command* FindRedisWrite(std::string_view name);
  // Returns the original name of the command that clients call `name`, or else `name` itself. A
  // decision that has no Command at hand must use this, and never the first argument of a request.
  std::string_view OriginalName(std::string_view name) const {
    const Command* const command = Find(name);
    return command == nullptr ? name : command->name;
  }
  // Returns the subcommands of a command; there are none if it is no container.
  std::vector<const Command*> SubcommandsOf(const Command& container) const;

  // All rows by name, subcommands among them.
  const std::vector<Command>& rows() const { return *rows_; }
  // Returns the position in rows() of a command that this table has found.
  size_t NumberOf(const Command& command) const { return command.number; }

 private:
  class Names;

  // All tables share one constant set of rows, and those without renamed commands share the names.
  const std::vector<Command>* rows_;
  std::shared_ptr<const Names> names_;
};

inline bool IsSubcommand(const Command& command) {
  return command.name.find('|') != std::string_view::npos;
}

struct FoundKey {
  size_t at = 0;               // argument index
  KeyUse use = KeyUse::kRead;  // how this invocation uses the key
};

// Finds the positions of the keys in `words`. Returns false when the arguments do not fit the key
// specification. EVAL and its like say how many keys follow; they may have none. ACL checks depend
// on this function: it finds the keys that the command will use, also where they look like options.
// REQUIRES: the command fits the number of words.
bool FindKeys(const Command& command, std::span<const std::string_view> words,
              std::vector<FoundKey>* positions);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TABLE_COMMAND_TABLE_H_
