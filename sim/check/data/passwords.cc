#include "sim/check/data/passwords.h"

#include <algorithm>
#include <string_view>

#include "core/base/strings.h"
#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/types/default_user.h"

namespace gossamer::sim::judge {
namespace {

bool HasUser(std::string_view users, std::string_view name, const std::string& password) {
  return std::ranges::any_of(SplitWords(users, "\n"), [&](std::string_view line) {
    const std::vector<std::string_view> rules = SplitWords(line);
    return !rules.empty() && rules[0] == name && std::ranges::count(rules, "on") > 0 &&
           std::ranges::count(rules, ">" + password) > 0;
  });
}

}  // namespace

void Passwords::OnStart(uint32_t node, std::map<std::string, std::string> directives) {
  std::vector<std::string> accepted = DefaultUserPasswords(directives);
  if (accepted.empty()) accepted = {""};
  nodes_[node] = {{accepted.begin(), accepted.end()},
                  directives["primaryauth"],
                  directives["primaryuser"],
                  directives["user"]};
}

void Passwords::OnCommand(uint32_t node, std::span<const std::string> arguments) {
  if (!nodes_.contains(node)) return;
  Node& n = nodes_.at(node);
  for (size_t i = 2; IsCommand(arguments, "config set") && i + 1 < arguments.size(); i += 2) {
    const std::string name = Lower(arguments[i]);
    if (name == "requirepass") n.accepted = {arguments[i + 1]};
    if (name == "primaryauth" || name == "masterauth") n.primaryauth = arguments[i + 1];
  }
  if (!IsCommand(arguments, "acl setuser default")) return;
  for (const std::string& rule : arguments.subspan(3)) {
    // Any other rule may keep everyone out.
    if (!rule.starts_with('>')) return n.accepted.clear();
    n.accepted.erase("");
    n.accepted.insert(rule.substr(1));
  }
}

bool Passwords::IsLocked(uint32_t node) const {
  if (!nodes_.contains(node)) return false;
  const Node& n = nodes_.at(node);
  const auto accepts = [&n](const std::string& password) { return n.accepted.contains(password); };
  if (!accepts("") && std::ranges::none_of(known_, accepts)) return true;
  // Then any node that requires a password is locked itself.
  if (known_.empty() && n.primaryauth.empty()) return false;
  return std::ranges::any_of(nodes_, [&](const auto& other) {
    return other.first != node && !other.second.accepted.contains(n.primaryauth) &&
           !HasUser(other.second.users, n.primaryuser, n.primaryauth);
  });
}

}  // namespace gossamer::sim::judge
