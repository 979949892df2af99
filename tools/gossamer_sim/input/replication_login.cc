#include "tools/gossamer_sim/input/replication_login.h"

#include <algorithm>

#include "core/base/sha.h"
#include "sim/inventory/describe/node_report.h"

namespace gossamer::tool {

std::string PasswordDigest(std::string_view password) {
  return password.empty() ? "" : Sha256Text(password);
}

void LoginRules::ReadAclUser(const resp::Reply& reply) {
  const auto has_flag = [&reply](std::string_view flag) {
    return std::ranges::count(sim::ReplyField(reply, "flags").items, flag, &resp::Reply::text) > 0;
  };
  if (!has_flag("on") && !has_flag("off")) return;
  complete = true;
  digests.clear();
  if (has_flag("off")) return;
  any_password = has_flag("nopass");
  for (const resp::Reply& digest : sim::ReplyField(reply, "passwords").items) {
    digests.insert(digest.text);
  }
}

std::optional<bool> LoginRules::Accepts(const ReplicaLogin& login) const {
  if (login.digest.empty()) return !needs_password;
  // AUTH without a user name is an error where the default user has no password.
  const bool open_default_user = complete && user == "default" ? any_password : !needs_password;
  if (login.user.empty() && open_default_user) return false;
  if (login.acl_user() != user) return std::nullopt;
  if (any_password || digests.contains(login.digest)) return true;
  // requirepass proves nothing: ACL SETUSER and an ACL file change passwords without updating it.
  if (complete) return false;
  return std::nullopt;
}

std::optional<bool> AllAccept(const std::set<LoginRules>& nodes, const ReplicaLogin& login) {
  std::optional<bool> all = true;
  for (const LoginRules& node : nodes) {
    const std::optional<bool> accepts = node.Accepts(login);
    if (accepts == false) return false;
    if (!accepts) all.reset();
  }
  return all;
}

}  // namespace gossamer::tool
