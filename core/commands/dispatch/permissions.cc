#include "core/commands/dispatch/permissions.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/enum_names.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/client_filter.h"

namespace gossamer {
namespace {

KeyRights RightsFor(const Command& command, KeyUse use) {
  // HGETEX changes its key, although its row does not say how.
  const bool changes = command.Has(CommandFlag::kWrite) && HasUse(use, KeyUse::kReadWrite);
  return {HasUse(use, KeyUse::kAccess),
          changes || HasUse(use, KeyUse::kInsert | KeyUse::kUpdate | KeyUse::kDelete)};
}

// A PermissionCheck holds one command against selectors.
class PermissionCheck {
 public:
  PermissionCheck(const DataState& data, DatabaseId database, const Command& command,
                  std::span<const std::string_view> words)
      : databases_(data.keys.databases()), database_(database), command_(command), words_(words) {
    // Where the words cannot hold their keys the command refuses them itself.
    if (UsesKeys()) FindKeys(command, words, &keys_);
  }

  std::optional<Denial> Against(const AclSelector& selector) const {
    if (const auto at = DeniedDatabase(selector)) return Denial{DenialReason::kDatabase, *at};
    if (!selector.AllowsCommand(command_, words_)) return Denial{DenialReason::kCommand, 0};
    for (const auto& [at, use] : keys_) {
      if (!selector.AllowsKey(words_[at], RightsFor(command_, use))) {
        return Denial{DenialReason::kKey, at};
      }
    }
    for (size_t at = 1, last = LastChannel(); at <= last; ++at) {
      if (!selector.AllowsChannel(words_[at], Is({"psubscribe"}))) {
        return Denial{DenialReason::kChannel, at};
      }
    }
    return std::nullopt;
  }

 private:
  bool Is(std::initializer_list<std::string_view> names) const {
    return std::find(names.begin(), names.end(), command_.name) != names.end();
  }
  bool UsesKeys() const {
    return command_.MayNameKeys(words_.size()) && !HasUse(command_.keys[0].use, KeyUse::kNotKey);
  }

  // Any user may unsubscribe.
  size_t LastChannel() const {
    if (Is({"publish", "spublish"})) return 1;
    return Is({"subscribe", "psubscribe", "ssubscribe"}) ? words_.size() - 1 : 0;
  }

  // Returns the positions of the words that name databases.
  std::vector<size_t> NamedDatabases() const {
    if (Is({"select"})) return {1};
    if (Is({"move"})) return {2};
    if (Is({"swapdb"})) return {1, 2};
    std::vector<size_t> named;
    for (size_t at = 4; Is({"copy"}) && at < words_.size(); ++at) {
      if (IsWord(words_[at - 1], "db")) named.push_back(at);
    }
    return named;
  }

  bool UsesOwnDatabase() const {
    if (Is({"swapdb"})) return false;
    return UsesKeys() || command_.Has(CommandFlag::kWrite | CommandFlag::kReadOnly) ||
           command_.category == Category::kKeyspace ||
           command_.category == Category::kKeyspaceDangerous;
  }

  std::optional<size_t> DeniedDatabase(const AclSelector& selector) const {
    for (const size_t at : NamedDatabases()) {
      const std::optional<int64_t> number = ParseInteger(words_[at]);
      const bool exists = number && *number >= 0 && *number < databases_;
      if (exists && !selector.AllowsDatabase(static_cast<uint32_t>(*number))) return at;
    }
    if (Is({"flushall", "cluster|flushslot", "cluster|migrateslots",
            "cluster|cancelslotmigrations"})) {
      for (uint32_t number = 0; number < databases_; ++number) {
        if (!selector.AllowsDatabase(number)) return 0;
      }
    }
    if (UsesOwnDatabase() && !selector.AllowsDatabase(database_.value)) return 0;
    return std::nullopt;
  }

  uint32_t databases_;
  DatabaseId database_;
  const Command& command_;
  std::span<const std::string_view> words_;
  std::vector<FoundKey> keys_;
};

void LogDenial(DataState* data, const Session& session, DenialReason reason, std::string_view user,
               std::string_view object) {
  // DEVIATION: longer words are cut, so that who may do nothing cannot fill the memory.
  constexpr size_t kMaxLoggedBytes = 4096;
  const bool multi = session.in_exec || session.transaction.open();
  AclLog::Item item;
  item.reason = reason;
  item.context = session.in_script() ? "lua" : multi ? "multi" : "toplevel";
  item.object = object.substr(0, kMaxLoggedBytes);
  item.user = user.substr(0, kMaxLoggedBytes);
  item.client = ClientLine(session, *data);
  item.updated_ms = data->now.wall.ms();
  data->acl_log.Add(std::move(item), static_cast<size_t>(data->options.most_logged_denials));
  ++data->stats.denied[static_cast<size_t>(reason)];
}

bool MayKeepSubscriptions(const AclUser& user, const Session& session) {
  for (size_t kind = 0; kind < kCount<SubscriptionKind>; ++kind) {
    const bool patterns = kind == static_cast<size_t>(SubscriptionKind::kPattern);
    for (const std::string& name : session.subscriptions[kind]) {
      const auto allows = [&](const AclSelector& one) { return one.AllowsChannel(name, patterns); };
      if (!user.AnySelector(allows)) return false;
    }
  }
  return true;
}

std::string RevokedInTransaction(DenialReason reason) {
  std::string text =
      "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC "
      "call. This command is no longer allowed for the following reason: no permission";
  if (reason == DenialReason::kCommand) text += " to execute the command or subcommand";
  if (reason == DenialReason::kKey) text += " to touch the specified keys";
  if (reason == DenialReason::kChannel) text += " to access one of the channels used as arguments";
  return text;
}

}  // namespace

bool LogIn(Call& call, std::string_view name, std::string_view password) {
  std::shared_ptr<const AclUser> user = call.data.users.Find(name);
  if (user == nullptr || !user->Accepts(password)) {
    LogDenial(&call.data, call.session, DenialReason::kAuth, name, call.words[0]);
    return false;
  }
  call.session.user = std::move(user);
  call.session.authenticated = true;
  return true;
}

void LogInByCertificate(std::span<const std::string> names, DataState* data, Session* session) {
  for (const std::string& name : names) {
    std::shared_ptr<const AclUser> user = data->users.Find(name);
    if (user == nullptr || !user->enabled) continue;
    session->user = std::move(user);
    session->authenticated = true;
    return;
  }
  if (!names.empty()) LogDenial(data, *session, DenialReason::kCertificate, names[0], "");
}

void EndRevokedSessions(Call& call) {
  for (Session* session : call.host.sessions()) {
    const AclUser& user = UserOf(call.data, *session);
    if (!user.removed && MayKeepSubscriptions(user, *session)) continue;
    // The client that made the change still gets its reply.
    session->closing = true;
    if (session != &call.session) call.host.End(session);
  }
}

std::optional<Denial> FindDenial(const DataState& data, const AclUser& user, DatabaseId database,
                                 const Command& command, std::span<const std::string_view> words) {
  const PermissionCheck check(data, database, command, words);
  // The selector that came furthest tells best what is missing.
  Denial furthest;
  const bool allowed = user.AnySelector([&](const AclSelector& selector) {
    const std::optional<Denial> denial = check.Against(selector);
    if (denial && std::tie(denial->reason, denial->at) > std::tie(furthest.reason, furthest.at)) {
      furthest = *denial;
    }
    return !denial;
  });
  return allowed ? std::nullopt : std::optional(furthest);
}

std::string DenialText(DenialReason reason, const AclUser& user, const Command& command,
                       std::optional<std::string_view> object) {
  const std::string who = "User " + user.name + " has no permissions to ";
  if (reason == DenialReason::kCommand) {
    return who + "run the '" + std::string(command.name) + "' command";
  }
  const bool database = reason == DenialReason::kDatabase;
  const std::string kind(kDenialNames[static_cast<size_t>(reason)].in_log);
  if (!object) return "No permissions to access " + (database ? kind : "a " + kind);
  const std::string name(*object);
  return who + "access " + (database ? kind + " " + name : "the '" + name + "' " + kind);
}

std::string CheckPermissions(DataState* data, const Session& session, const Command& command,
                             std::span<const std::string_view> words) {
  if (!IsRestricted(*data, session)) return "";
  const AclUser& user = UserOf(*data, session);
  // The conditions of EXEC are read before a queued SELECT runs.
  const auto selected = command.name == "exec" ? std::nullopt : session.transaction.selected();
  const DatabaseId database = selected.value_or(session.database);
  const std::optional<Denial> denial = FindDenial(*data, user, database, command, words);
  if (!denial) return "";
  LogDenial(data, session, denial->reason, user.name,
            denial->at == 0 ? command.name : words[denial->at]);
  const std::string text = DenialText(denial->reason, user, command, std::nullopt);
  if (session.in_script()) return "ERR ACL failure in script: " + text;
  return session.in_exec ? RevokedInTransaction(denial->reason) : "NOPERM " + text;
}

bool MayReadAnyKey(const Call& call) {
  if (!IsRestricted(call.data, call.session)) return true;
  const PermissionCheck check(call.data, call.session.database, call.command, call.words);
  return UserOf(call.data, call.session).AnySelector([&check](const AclSelector& selector) {
    return selector.AllowsAllKeys({.read = true}) && !check.Against(selector);
  });
}

}  // namespace gossamer
