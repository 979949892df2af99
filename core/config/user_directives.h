// Users and roles as the server stores them: in the file that `aclfile` names, or in `user` and
// `role` directives.
//
// DEVIATION: where neither defines the default user, `requirepass` is its password. With an ACL
// file Valkey lets everybody in then. Thread safety: that of the users.
#ifndef GOSSAMER_CORE_CONFIG_USER_DIRECTIVES_H_
#define GOSSAMER_CORE_CONFIG_USER_DIRECTIVES_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "core/commands/acl/acl_users.h"
#include "core/config/server_config.h"

namespace gossamer::server {

// Replaces *users, whose command table is `table`, with the configured users. Changes nothing on
// error.
absl::Status LoadUsers(const ServerConfig& config, const FileReader& files,
                       const CommandTable& table, AclUsers* users);

// Records the arguments of a `user` directive if they define a user that is not yet configured.
absl::Status AddUserDirective(const std::vector<std::string>& words, ServerConfig* config);
// The same for a `role` directive.
absl::Status AddRoleDirective(const std::vector<std::string>& words, ServerConfig* config);
// Gives *config the `user` and `role` directives by which it would make these users.
void StoreUsers(const AclUsers& users, ServerConfig* config);
// Says whether the directives of both make the same users and roles.
bool HaveSameUsers(const ServerConfig& a, const ServerConfig& b);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_CONFIG_USER_DIRECTIVES_H_
