// AclUsers are the users of a node: their passwords, and the selectors of which one has to allow a
// command.
//
// There is always a user `default`. A role is a named list of selectors, which its users have in
// addition to their own. A change of either is atomic and applies immediately to the sessions.
// DEVIATION: what could not be read back from a file is refused: an empty name, and in parentheses
// a rule that holds a quote or ends with `)`. SOURCE: Valkey 9.2, acl.c ACLSetUser().
// Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_ACL_ACL_USERS_H_
#define GOSSAMER_CORE_COMMANDS_ACL_ACL_USERS_H_

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/commands/acl/acl_selector.h"

namespace gossamer {

inline constexpr std::string_view kDefaultUser = "default";

struct AclRole {
  std::string name;
  std::vector<AclSelector> selectors;  // the first is the root selector

  // Formats the role for ACL LIST and ACL files: `role NAME RULE...`.
  std::string Line() const;
};

struct AclUser {
  std::string name;
  bool enabled = false;
  bool any_password = false;           // nopass
  bool unrestricted = false;           // a selector allows everything, so nothing need be checked
  bool removed = false;                // it allows nothing, and its sessions have to end
  std::vector<std::string> passwords;  // SHA-256, in hexadecimal digits
  std::vector<AclSelector> selectors;  // the first is the root selector
  std::vector<std::shared_ptr<const AclRole>> roles = {};  // in the order of its `role=` rule

  // Says whether `test` holds for one of its own selectors, or else for one of its roles'.
  template <class Test>
  bool AnySelector(Test test) const {
    const auto in_role = [&test](const auto& role) {
      return std::ranges::any_of(role->selectors, test);
    };
    return std::ranges::any_of(selectors, test) || std::ranges::any_of(roles, in_role);
  }
  bool Accepts(std::string_view password) const;
  // Formats the user for ACL LIST and ACL files: `user NAME RULE...`.
  std::string Line() const;
};

struct AclRuleError {
  std::string rule;  // empty if the reason says all
  std::string reason;

  // Returns a text for logs. It names the rule only where that cannot be a password.
  std::string SafeText() const;
};

class AclUsers {
 public:
  using ByName = std::map<std::string, std::shared_ptr<AclUser>, std::less<>>;
  using Roles = std::map<std::string, std::shared_ptr<const AclRole>, std::less<>>;

  // The default user may do everything and needs no password. `table` outlives this.
  explicit AclUsers(const class CommandTable* table);
  AclUsers(const AclUsers&) = delete;
  AclUsers& operator=(const AclUsers&) = delete;

  const ByName& all() const { return users_; }
  // Returns the user, or null.
  std::shared_ptr<const AclUser> Find(std::string_view name) const;
  const AclUser& default_user() const { return *default_; }
  // Returns whether clients are authenticated as the default user without AUTH.
  bool open() const { return default_->enabled && default_->any_password; }

  // Whether selectors begin with all channels from now on: acl-pubsub-default.
  void set_all_channels(bool all) { all_channels_ = all; }
  // Replaces the default user's passwords, as requirepass does. An empty password means nopass.
  void SetDefaultPassword(std::string_view password);
  // Applies rules to a user, who is made if need be.
  std::optional<AclRuleError> Set(std::string_view name, std::span<const std::string_view> rules);
  // Like Set, for a line of a file: the user starts without permissions and may be defined only
  // once.
  std::optional<AclRuleError> Define(std::string_view name,
                                     std::span<const std::string_view> rules);
  // Returns whether there was such a user. REQUIRES: it is not the default user.
  bool Remove(std::string_view name);
  // Replaces all users and roles with `others`. REQUIRES: both use the same command table.
  void Replace(const AclUsers& others);

  const Roles& roles() const { return roles_; }
  // Like Set and Define, for a role. It takes only the rules of selectors.
  std::optional<AclRuleError> SetRole(std::string_view name,
                                      std::span<const std::string_view> rules);
  std::optional<AclRuleError> DefineRole(std::string_view name,
                                         std::span<const std::string_view> rules);
  // Returns the names of the users who have the role, in alphabetical order.
  std::vector<std::string_view> UsersOf(std::string_view role) const;
  // Returns whether there was such a role. REQUIRES: no user has it.
  bool RemoveRole(std::string_view name);

  // Returns the lines of all roles, and then those of all users.
  std::vector<std::string> Lines() const;
  // Returns the XOR of the SHA-256 digests of the lines, in hexadecimal digits.
  std::string Digest() const;
  // Defines the roles of an ACL file and then its users, up to the first error. Returns that, with
  // file:line, or nothing.
  std::string ReadFile(std::string_view text, std::string_view file);
  std::string FileText() const;

 private:
  AclUser Blank(std::string_view name) const;
  std::optional<AclRuleError> Change(AclUser user, std::span<const std::string_view> rules);
  std::string_view Apply(std::string_view rule, AclUser* user) const;
  std::string_view ApplyToSelectors(std::string_view text,
                                    std::vector<AclSelector>* selectors) const;
  std::string_view GiveRoles(std::string_view names, AclUser* user) const;
  // Reads the lines of a file that define roles, or else all the others.
  std::string ReadLines(std::string_view text, std::string_view file, bool of_roles);
  void Store(AclUser user);

  const class CommandTable* table_;
  bool all_channels_ = false;
  bool default_defined_ = false;
  ByName users_;
  Roles roles_;
  AclUser* default_ = nullptr;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_ACL_ACL_USERS_H_
