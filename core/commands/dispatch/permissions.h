// Authentication of sessions, and ACL checks of their commands.
//
// Required permissions are derived from the command table, so a new command needs no code here
// unless it names channels or databases. SOURCE: Valkey 9.1, acl.c ACLCheckAllUserCommandPerm().
// Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_PERMISSIONS_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_PERMISSIONS_H_

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/commands/dispatch/call.h"

namespace gossamer {

// ---- Authentication ----

inline const AclUser& UserOf(const DataState& data, const Session& session) {
  return session.user == nullptr ? data.users.default_user() : *session.user;
}
inline bool IsAuthenticated(const DataState& data, const Session& session) {
  return session.authenticated || data.users.open();
}
// Authenticates the session as that user if the password matches. A failure is logged and changes
// nothing.
bool LogIn(Call& call, std::string_view name, std::string_view password);
// Authenticates the session as the first enabled user whom its certificate names. If it names only
// others, that is logged.
void LogInByCertificate(std::span<const std::string> names, DataState* data, Session* session);
// Ends the sessions whose user is gone, or may no longer listen to one of their channels.
void EndRevokedSessions(Call& call);

// ---- Authorization ----

struct Denial {
  DenialReason reason = DenialReason::kDatabase;
  size_t at = 0;  // index of the denied argument; 0: the command itself
};

// Returns whether ACL checks apply. Commands from a primary or a file are not checked.
inline bool IsRestricted(const DataState& data, const Session& session) {
  return !UserOf(data, session).unrestricted && !session.replays();
}
// Returns what keeps the user from running the command in that database, or nothing. REQUIRES: a
// command with keys, channels or databases fits the number of words.
std::optional<Denial> FindDenial(const DataState& data, const AclUser& user, DatabaseId database,
                                 const Command& command, std::span<const std::string_view> words);
// Returns the denial message. It names the denied item only if `object` is given.
std::string DenialText(DenialReason reason, const AclUser& user, const Command& command,
                       std::optional<std::string_view> object);
// Checks a command that the session is about to run or to queue, be it from a transaction or a
// script. Returns the error, which is logged, or nothing.
std::string CheckPermissions(DataState* data, const Session& session, const Command& command,
                             std::span<const std::string_view> words);
// Says whether the command that runs may read keys which its words do not name, as SORT does.
bool MayReadAnyKey(const Call& call);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_PERMISSIONS_H_
