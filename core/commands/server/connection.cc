// The commands of a connection: who it is, which protocol and database it uses. SOURCE: Valkey 9.1,
// networking.c helloCommand() and acl.c authCommand().
#include <optional>
#include <string>

#include "core/base/hash.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/arguments.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/dispatch.h"
#include "core/commands/dispatch/permissions.h"
#include "core/commands/table/families.h"
#include "core/commands/util/names.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

constexpr std::string_view kWrongPassword =
    "WRONGPASS invalid username-password pair or user is disabled.";

void Ping(Call& call) {
  if (call.words.size() > 2) return WrongArity(call.command, &call.reply);
  if (call.session.subscription_count() != 0 && !call.reply.resp3() && !call.session.in_script()) {
    call.reply.Array(2);
    call.reply.Bulk("pong");
    return call.reply.Bulk(call.words.size() == 2 ? call.words[1] : "");
  }
  call.words.size() == 2 ? call.reply.Bulk(call.words[1]) : call.reply.Simple("PONG");
}

void Echo(Call& call) { call.reply.Bulk(call.words[1]); }

void Auth(Call& call) {
  if (call.words.size() > 3) return call.reply.Error(kSyntaxError);
  if (call.words.size() == 2 && call.data.users.default_user().any_password) {
    return call.reply.Error(
        "ERR AUTH <password> called without any password configured for the default user. Are you "
        "sure your configuration is correct?");
  }
  const std::string_view user = call.words.size() == 3 ? call.words[1] : kDefaultUser;
  LogIn(call, user, call.words.back()) ? call.reply.Simple("OK") : call.reply.Error(kWrongPassword);
}

void WriteHello(Call& call) {
  // The reply is in the protocol that was just chosen.
  std::string body;
  ReplyWriter w(call.session.protocol, &body);
  const std::string& zone = call.data.options.availability_zone;
  w.Map(zone.empty() ? 7 : 8);
  w.Bulk("server");
  w.Bulk("redis");
  w.Bulk("version");
  w.Bulk(kRedisVersion);
  w.Bulk("proto");
  w.Integer(call.session.protocol);
  w.Bulk("id");
  w.Integer(static_cast<int64_t>(call.session.id));
  w.Bulk("mode");
  w.Bulk(call.data.routing->in_cluster ? "cluster" : "standalone");
  w.Bulk("role");
  w.Bulk(call.data.replica ? "replica" : "master");
  w.Bulk("modules");
  w.Array(0);
  if (!zone.empty()) {
    w.Bulk("availability_zone");
    w.Bulk(zone);
  }
  call.reply.Raw(body);
}

void Hello(Call& call) {
  int64_t protocol = call.session.protocol;
  if (call.words.size() > 1) {
    const std::optional<int64_t> number = ParseInteger(call.words[1]);
    if (!number) {
      return call.reply.Error("ERR Protocol version is not an integer or out of range");
    }
    if (*number != 2 && *number != 3) {
      return call.reply.Error("NOPROTO unsupported protocol version");
    }
    protocol = *number;
  }
  std::string name = call.session.name;
  std::span<const std::string_view> login;
  for (size_t at = 2; at < call.words.size();) {
    const size_t left = call.words.size() - at;
    if (IsWord(call.words[at], "auth") && left > 2) {
      login = call.words.subspan(at + 1, 2);
      at += 3;
    } else if (IsWord(call.words[at], "setname") && left > 1) {
      name = std::string(call.words[at + 1]);
      if (!IsClientName(name)) return call.reply.Error(kBadClientName);
      at += 2;
    } else {
      return call.reply.Error("ERR Syntax error in HELLO option '" + std::string(call.words[at]) +
                              "'");
    }
  }
  if (!login.empty() && !LogIn(call, login[0], login[1])) return call.reply.Error(kWrongPassword);
  if (!IsAuthenticated(call.data, call.session)) {
    return call.reply.Error(
        "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO "
        "<proto> AUTH <user> <pass> option can be used to authenticate the client and select the "
        "RESP protocol version at the same time");
  }
  call.session.name = name;
  call.session.protocol = static_cast<int>(protocol);
  WriteHello(call);
}

void Quit(Call& call) {
  call.session.closing = true;
  call.reply.Simple("OK");
}

void Reset(Call& call) {
  Session& s = call.session;
  EndSession(&call.data, &s);
  s.protocol = 2;
  s.database = {};
  s.user = nullptr;
  s.authenticated = call.data.users.open();
  s.readonly = s.asking = false;
  s.transaction.Take();
  s.no_evict = s.no_touch = s.import_source = s.monitor = false;
  s.reply = ReplyMode::kOn;
  s.name.clear();
  call.reply.Simple("RESET");
}

void Select(Call& call) {
  const std::optional<DatabaseId> database = ReadDatabase(call, call.words[1]);
  if (!database) return;
  call.session.database = *database;
  call.reply.Simple("OK");
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kConnectionCommands[] = {
    {"auth", -2, kNoScript | kLoading | kStale | kFast | kNoAuth | kAllowBusy, kConnection,
     "1.0.0", Auth, "Authenticates the connection."},
    {"echo", 2, kLoading | kStale | kFast, kConnection, "1.0.0", Echo, "Returns the given string."},
    {"hello", -1, kNoScript | kLoading | kStale | kFast | kNoAuth | kAllowBusy, kConnection,
     "6.0.0", Hello, "Selects the RESP version, and optionally authenticates and names the connection."},
    {"ping", -1, kFast, kConnection, "1.0.0", Ping, "Replies with PONG.", {}, "",
     "request_policy:all_shards response_policy:all_succeeded"},
    {"quit", -1, kNoScript | kLoading | kStale | kFast | kNoAuth | kAllowBusy, kConnection,
     "1.0.0", Quit, "Closes the connection."},
    {"reset", 1, kNoScript | kLoading | kStale | kFast | kNoAuth | kAllowBusy, kConnection,
     "6.2.0", Reset, "Resets the connection to its initial state."},
    {"select", 2, kLoading | kStale | kFast | kAllowBusy, kConnection, "1.0.0", Select,
     "Chooses a database."},
};
// clang-format on

}  // namespace

std::span<const Command> ConnectionCommands() { return kConnectionCommands; }

}  // namespace gossamer
