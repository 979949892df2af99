// ACL makes users and roles, shows them, and tells what users were denied. SOURCE: Valkey 9.2,
// acl.c aclCommand().
#include <algorithm>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/help.h"
#include "core/commands/dispatch/permissions.h"
#include "core/commands/table/categories.h"
#include "core/commands/table/families.h"

namespace gossamer {
namespace {

// ---- Users ----

void EndAclChange(Call& call, std::string_view subcommand,
                  const std::optional<AclRuleError>& error) {
  if (!error) {
    EndRevokedSessions(call);
    return call.reply.Simple("OK");
  }
  const std::string where =
      "Error in ACL " + std::string(subcommand) + " modifier '" + error->rule + "': ";
  call.reply.Error("ERR " + (error->rule.empty() ? "" : where) + error->reason);
}

void AclSetUser(Call& call) {
  EndAclChange(call, "SETUSER", call.data.users.Set(call.words[2], call.words.subspan(3)));
}

void AclDelUser(Call& call) {
  const auto names = call.words.subspan(2);
  if (std::find(names.begin(), names.end(), kDefaultUser) != names.end()) {
    return call.reply.Error("ERR The 'default' user cannot be removed");
  }
  int64_t removed = 0;
  for (const std::string_view name : names) removed += call.data.users.Remove(name) ? 1 : 0;
  EndRevokedSessions(call);
  call.reply.Integer(removed);
}

void WriteAclField(std::string_view name, std::string_view text, ReplyWriter* w) {
  w->Bulk(name);
  w->Bulk(text);
}
void WriteAclField(std::string_view name, int64_t number, ReplyWriter* w) {
  w->Bulk(name);
  w->Integer(number);
}

template <class Texts>
void WriteAclTexts(const Texts& texts, ReplyWriter* w) {
  w->Array(texts.size());
  for (const auto& text : texts) w->Bulk(text);
}

constexpr size_t kSelectorFields = 4;

void WriteSelectorFields(const AclSelector& selector, ReplyWriter* w) {
  WriteAclField("commands", selector.CommandsText(), w);
  WriteAclField("keys", selector.KeysText(), w);
  WriteAclField("channels", selector.ChannelsText(), w);
  WriteAclField("databases", selector.DatabasesText(), w);
}

// Writes the fields of the root selector, and one more with the other selectors.
void WriteSelectors(const std::vector<AclSelector>& selectors, ReplyWriter* w) {
  WriteSelectorFields(selectors[0], w);
  w->Bulk("selectors");
  w->Array(selectors.size() - 1);
  for (size_t i = 1; i < selectors.size(); ++i) {
    w->Map(kSelectorFields);
    WriteSelectorFields(selectors[i], w);
  }
}

void AclGetUser(Call& call) {
  const auto user = call.data.users.Find(call.words[2]);
  ReplyWriter& w = call.reply;
  if (user == nullptr) return w.Null();
  w.Map(4 + kSelectorFields);
  w.Bulk("flags");
  w.Set(user->any_password ? 2 : 1);
  w.Bulk(user->enabled ? "on" : "off");
  if (user->any_password) w.Bulk("nopass");
  w.Bulk("passwords");
  WriteAclTexts(user->passwords, &w);
  WriteSelectors(user->selectors, &w);
  w.Bulk("roles");
  WriteAclTexts(user->roles | std::views::transform(&AclRole::name), &w);
}

void AclList(Call& call) { WriteAclTexts(call.data.users.Lines(), &call.reply); }

void AclUserNames(Call& call) {
  WriteAclTexts(std::views::keys(call.data.users.all()), &call.reply);
}

void AclDigest(Call& call) { call.reply.Bulk(call.data.users.Digest()); }

void AclWhoAmI(Call& call) { call.reply.Bulk(UserOf(call.data, call.session).name); }

// ---- Roles ----

void AclSetRole(Call& call) {
  EndAclChange(call, "SETROLE", call.data.users.SetRole(call.words[2], call.words.subspan(3)));
}

void AclDelRole(Call& call) {
  const auto names = call.words.subspan(2);
  for (const std::string_view name : names) {
    if (call.data.users.UsersOf(name).empty()) continue;
    return call.reply.Error("ERR Role '" + std::string(name) +
                            "' is assigned to one or more users. Remove it from them first.");
  }
  int64_t removed = 0;
  for (const std::string_view name : names) removed += call.data.users.RemoveRole(name) ? 1 : 0;
  call.reply.Integer(removed);
}

void AclGetRole(Call& call) {
  const AclUsers& users = call.data.users;
  const auto role = users.roles().find(call.words[2]);
  if (role == users.roles().end()) return call.reply.Null();
  call.reply.Map(2 + kSelectorFields);
  WriteSelectors(role->second->selectors, &call.reply);
  call.reply.Bulk("users");
  WriteAclTexts(users.UsersOf(role->first), &call.reply);
}

void AclRoleNames(Call& call) {
  WriteAclTexts(std::views::keys(call.data.users.roles()), &call.reply);
}

// ---- What is allowed, and what was not ----

// Says whether the subcommand has one argument at most; if not, after an error reply.
bool HasOneArgumentAtMost(Call& call) {
  if (call.words.size() <= 3) return true;
  call.reply.Error("ERR unknown subcommand or wrong number of arguments for '" +
                   std::string(call.words[1]) + "'. Try ACL HELP.");
  return false;
}

void AclCat(Call& call) {
  if (!HasOneArgumentAtMost(call)) return;
  if (call.words.size() == 2) return WriteAclTexts(kCategoryNames, &call.reply);
  const std::string given(call.words[2].substr(0, 128));
  const std::string category = Lower(given);
  if (!IsCategory(category)) return call.reply.Error("ERR Unknown category '" + given + "'");
  std::vector<std::string_view> names;
  for (const Command& row : call.data.commands.rows()) {
    if (IsInCategory(row, category)) names.push_back(row.name);
  }
  WriteAclTexts(names, &call.reply);
}

void AclDryRun(Call& call) {
  const auto user = call.data.users.Find(call.words[2]);
  if (user == nullptr) {
    return call.reply.Error("ERR User '" + std::string(call.words[2]) + "' not found");
  }
  const auto words = call.words.subspan(3);
  const Command* const command = call.data.commands.FindCalled(words);
  if (command == nullptr) {
    return call.reply.Error("ERR Command '" + std::string(words[0]) + "' not found");
  }
  if (!command->Fits(words.size())) return WrongArity(*command, &call.reply);
  const auto denial = FindDenial(call.data, *user, call.session.database, *command, words);
  if (!denial) return call.reply.Simple("OK");
  call.reply.Bulk(DenialText(denial->reason, *user, *command, words[denial->at]));
}

void WriteDenial(const AclLog::Item& item, int64_t now_ms, ReplyWriter* w) {
  w->Map(10);
  WriteAclField("count", item.count, w);
  WriteAclField("reason", kDenialNames[static_cast<size_t>(item.reason)].in_log, w);
  WriteAclField("context", item.context, w);
  WriteAclField("object", item.object, w);
  WriteAclField("username", item.user, w);
  w->Bulk("age-seconds");
  w->Double(static_cast<double>(now_ms - item.updated_ms) / 1000);
  WriteAclField("client-info", item.client, w);
  WriteAclField("entry-id", item.id, w);
  WriteAclField("timestamp-created", item.created_ms, w);
  WriteAclField("timestamp-last-updated", item.updated_ms, w);
}

void AclShowLog(Call& call) {
  if (!HasOneArgumentAtMost(call)) return;
  const std::string_view argument = call.words.size() == 3 ? call.words[2] : "10";
  if (IsWord(argument, "reset")) {
    call.data.acl_log.Clear();
    return call.reply.Simple("OK");
  }
  const std::optional<int64_t> most = ParseInteger(argument);
  if (!most) return call.reply.Error(kNotInteger);
  const auto& items = call.data.acl_log.items();
  const auto count = static_cast<size_t>(std::clamp<int64_t>(*most, 0, std::ssize(items)));
  call.reply.Array(count);
  for (size_t i = 0; i < count; ++i) WriteDenial(items[i], call.now_ms(), &call.reply);
}

void AclOnHost(Call& call) {
  if (HasOneArgumentAtMost(call)) call.host.RunAcl(call);
}

using enum CommandFlag;
using enum Category;

constexpr CommandFlag kAclFlags = kNoScript | kLoading | kStale;
constexpr std::string_view kAclOnAllNodes =
    "request_policy:all_nodes response_policy:all_succeeded";

// clang-format off
constexpr Command kAclCommands[] = {
    {"acl", -2, kNoFlags, kNone, "6.0.0", WriteHelp, "Manages ACL users and their permissions."},
    {"acl|cat", -2, kAclFlags, kNone, "6.0.0", AclCat,
     "List the ACL categories, or the commands in one category.", {}, "CAT [<category>]"},
    {"acl|delrole", -3, kAdmin | kAclFlags, kNone, "9.2.0", AclDelRole,
     "Delete roles that no user has.", {}, "DELROLE <role> ...", kAclOnAllNodes},
    {"acl|deluser", -3, kAdmin | kAclFlags, kNone, "6.0.0", AclDelUser,
     "Delete users and close their connections.", {}, "DELUSER <user> ...", kAclOnAllNodes},
    {"acl|digest", 2, kAdmin | kAclFlags, kNone, "9.2.0", AclDigest,
     "Return a hash of all users and roles.", {}, "DIGEST"},
    {"acl|dryrun", -4, kAdmin | kAclFlags, kNone, "7.0.0", AclDryRun,
     "Check whether a user may run a command, without running it.", {}, "DRYRUN <user> <command> [<arg> ...]"},
    {"acl|genpass", -2, kAclFlags, kNone, "6.0.0", AclOnHost,
     "Generate a random password, 256 bits long by default.", {}, "GENPASS [<bits>]"},
    {"acl|getrole", 3, kAdmin | kAclFlags, kNone, "9.2.0", AclGetRole,
     "Return a role's permissions and users.", {}, "GETROLE <role>"},
    {"acl|getuser", 3, kAdmin | kAclFlags, kNone, "6.0.0", AclGetUser,
     "Return a user's flags, password hashes and permissions.", {}, "GETUSER <user>"},
    {"acl|help", 2, kLoading | kStale, kNone, "6.0.0", WriteHelp, "Print this help.", {}, "HELP"},
    {"acl|list", 2, kAdmin | kAclFlags, kNone, "6.0.0", AclList,
     "List all roles and users with their rules, one per line.", {}, "LIST"},
    {"acl|load", 2, kAdmin | kAclFlags, kNone, "6.0.0", AclOnHost,
     "Replace all users and roles with those in the ACL file.", {}, "LOAD"},
    {"acl|log", -2, kAdmin | kAclFlags, kNone, "6.0.0", AclShowLog,
     "List recently denied commands and logins; RESET clears the log.", {}, "LOG [<count>|RESET]"},
    {"acl|roles", 2, kAdmin | kAclFlags, kNone, "9.2.0", AclRoleNames, "List all role names.", {},
     "ROLES"},
    {"acl|save", 2, kAdmin | kAclFlags, kNone, "6.0.0", AclOnHost,
     "Write all users and roles to the ACL file.", {}, "SAVE", kAclOnAllNodes},
    {"acl|setrole", -3, kAdmin | kAclFlags, kNone, "9.2.0", AclSetRole,
     "Create a role or change its rules.", {}, "SETROLE <role> [<rule> ...]", kAclOnAllNodes},
    {"acl|setuser", -3, kAdmin | kAclFlags, kNone, "6.0.0", AclSetUser,
     "Create a user or change its rules.", {}, "SETUSER <user> [<rule> ...]", kAclOnAllNodes},
    {"acl|users", 2, kAdmin | kAclFlags, kNone, "6.0.0", AclUserNames, "List all user names.", {},
     "USERS"},
    {"acl|whoami", 2, kAclFlags, kNone, "6.0.0", AclWhoAmI, "Return the user of this connection.", {},
     "WHOAMI"},
};
// clang-format on

}  // namespace

std::span<const Command> AclCommands() { return kAclCommands; }

}  // namespace gossamer
