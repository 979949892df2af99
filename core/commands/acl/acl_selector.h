// An AclSelector is one set of permissions: commands, and the keys, channels and databases that
// they may use.
//
// Rules are applied one at a time; Text() returns rules that recreate the selector. SOURCE: Valkey
// 9.1, acl.c ACLSetSelector(). Thread safety: values.
#ifndef GOSSAMER_CORE_COMMANDS_ACL_ACL_SELECTOR_H_
#define GOSSAMER_CORE_COMMANDS_ACL_ACL_SELECTOR_H_

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/commands/table/command_table.h"

namespace gossamer {

struct KeyRights {
  bool read = false;
  bool write = false;
};

class AclSelector {
 public:
  // It allows no command and no key, and all databases. `table` outlives it.
  AclSelector(const class CommandTable* table, bool all_channels);

  // Returns why the rule is refused, or nothing.
  std::string_view Apply(std::string_view rule);

  bool AllowsEverything() const;
  // REQUIRES: `command` is a row of the table.
  bool AllowsCommand(const Command& command, std::span<const std::string_view> words) const;
  bool AllowsKey(std::string_view key, KeyRights needed) const;
  bool AllowsAllKeys(KeyRights needed) const;
  // A pattern that a client subscribes to has to be one of the selector's, letter for letter.
  bool AllowsChannel(std::string_view name, bool is_pattern) const;
  bool AllowsDatabase(uint32_t number) const { return !databases_ || databases_->contains(number); }

  // The parts as ACL GETUSER shows them, and the whole as ACL LIST does.
  std::string CommandsText() const;
  std::string KeysText() const;
  std::string ChannelsText() const;
  std::string DatabasesText() const;
  std::string Text() const;

 private:
  struct KeyPattern {
    std::string glob;
    KeyRights rights;

    bool Grants(KeyRights needed) const {
      return (rights.read || !needed.read) && (rights.write || !needed.write);
    }
  };

  std::string_view AddKeys(std::string_view rule);
  std::string_view AddChannels(std::string_view glob);
  std::string_view SetDatabases(std::string_view list);
  std::string_view ApplyCommandRule(const std::string& rule);
  std::string_view AllowFirstArgument(std::string_view name);
  void SetCommand(const Command& command, bool allowed);

  const class CommandTable* table_;
  // Command rules start from +@all or -@all. Rules overridden by a later one are dropped.
  bool from_all_commands_ = false;
  std::vector<std::string> command_rules_;
  std::vector<bool> commands_;  // the allowed commands, indexed by CommandTable::NumberOf
  std::set<std::pair<std::string_view, std::string>> first_arguments_;  // as in +select|0
  bool all_keys_ = false;
  std::vector<KeyPattern> keys_;
  bool all_channels_;
  std::vector<std::string> channels_;
  std::optional<std::set<uint32_t>> databases_;  // nullopt allows all
};

inline constexpr std::string_view kBadAclRule = "Syntax error";
inline constexpr std::string_view kUnknownAclName = "Unknown command or category name in ACL";

// Returns whether the text can be written as a single token in an ACL file.
inline bool IsAclWord(std::string_view text) {
  return text.find_first_of(std::string_view(" \t\n\v\f\r\0", 7)) == std::string_view::npos;
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_ACL_ACL_SELECTOR_H_
