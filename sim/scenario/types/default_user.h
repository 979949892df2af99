// The directives with which a scenario sets the passwords of the default user.
// Thread safety: no state.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_DEFAULT_USER_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_DEFAULT_USER_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/strings.h"

namespace gossamer::sim {

// The one value of `user` that keeps simulated clients working, if passwords follow it.
inline constexpr char kDefaultUserRules[] = "default on ~* &* +@all";

// Returns nothing if the value of the `user` directive has another form.
inline std::vector<std::string> PasswordsInUserDirective(std::string_view value) {
  const std::string prefix = std::string(kDefaultUserRules) + " ";
  if (!value.starts_with(prefix)) return {};
  std::vector<std::string> passwords;
  for (const std::string_view rule : SplitWords(value.substr(prefix.size()))) {
    if (!rule.starts_with('>')) return {};
    passwords.emplace_back(rule.substr(1));
  }
  return passwords;
}

// As in the server, `user` overrides `requirepass`. Returns nothing if neither sets a password.
inline std::vector<std::string> DefaultUserPasswords(
    const std::map<std::string, std::string>& directives) {
  if (const auto user = directives.find("user"); user != directives.end()) {
    std::vector<std::string> passwords = PasswordsInUserDirective(user->second);
    if (!passwords.empty()) return passwords;
  }
  const auto password = directives.find("requirepass");
  if (password == directives.end() || password->second.empty()) return {};
  return {password->second};
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_DEFAULT_USER_H_
