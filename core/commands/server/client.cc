// CLIENT names connections, tells who is connected, and ends connections. SOURCE: Valkey 9.1,
// networking.c clientListCommand(), clientKillCommand() and their neighbours.
#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/client_filter.h"
#include "core/commands/dispatch/help.h"
#include "core/commands/table/families.h"
#include "core/commands/util/names.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

// ---- Connected clients ----

void List(Call& call) {
  ClientFilter filter;
  const std::string error = filter.Read(call.words.subspan(2), call.data);
  if (!error.empty()) return call.reply.Error(error);
  std::string text;
  std::vector<Session*> sessions = call.host.sessions();
  for (Session* session : call.host.exports()) sessions.push_back(session);
  for (const Session* session : sessions) {
    if (filter.Takes(*session, call.session, call.data.now.mono)) {
      text += ClientLine(*session, call.data) + "\n";
    }
  }
  call.reply.Verbatim(text);
}

void Kill(Call& call) {
  ClientFilter filter;
  const bool old_form = call.words.size() == 3;
  if (old_form) {
    filter.TakeAddress(call.words[2]);
  } else {
    filter.SkipMe();
    const std::string error = filter.Read(call.words.subspan(2), call.data);
    if (!error.empty()) return call.reply.Error(error);
  }
  int64_t killed = 0;
  // The connection to the primary is no client's, but is ended like one.
  const FollowedPrimary& primary = call.data.primary;
  const bool is_primary =
      filter.TakesPrimary(primary.ip + ":" + std::to_string(primary.port)) ||
      std::ranges::any_of(call.host.exports(), [&](const Session* link) {
        return link->replays() && filter.Takes(*link, call.session, call.data.now.mono);
      });
  if (call.data.replica && is_primary && call.host.EndPrimaryLink()) ++killed;
  for (Session* session : call.host.sessions()) {
    if (!filter.Takes(*session, call.session, call.data.now.mono)) continue;
    ++killed;
    // A client that kills itself still gets its reply.
    if (session == &call.session) {
      session->closing = true;
    } else {
      call.host.End(session);
    }
  }
  if (!old_form) return call.reply.Integer(killed);
  killed > 0 ? call.reply.Simple("OK") : call.reply.Error("ERR No such client");
}

void ClientInfo(Call& call) { call.reply.Verbatim(ClientLine(call.session, call.data) + "\n"); }

void Id(Call& call) { call.reply.Integer(static_cast<int64_t>(call.session.id)); }

// ---- What it says of itself ----

void SetName(Call& call) {
  if (!IsClientName(call.words[2])) return call.reply.Error(kBadClientName);
  call.session.name = std::string(call.words[2]);
  call.reply.Simple("OK");
}

void GetName(Call& call) {
  call.session.name.empty() ? call.reply.Null() : call.reply.Bulk(call.session.name);
}

void SetInfo(Call& call) {
  const std::string option = Lower(call.words[2]);
  if (option != "lib-name" && option != "lib-ver") {
    return call.reply.Error("ERR Unrecognized option '" + std::string(call.words[2]) + "'");
  }
  if (!IsClientName(call.words[3])) {
    return call.reply.Error("ERR " + std::string(call.words[2]) +
                            " cannot contain spaces, newlines or special characters.");
  }
  (option == "lib-name" ? call.session.lib_name : call.session.lib_version) =
      std::string(call.words[3]);
  call.reply.Simple("OK");
}

void Capa(Call& call) {
  for (const std::string_view word : call.words.subspan(2)) {
    if (IsWord(word, "redirect")) call.session.follows_redirects = true;
  }
  call.reply.Simple("OK");
}

// ---- How it is served ----

void Reply(Call& call) {
  Session& s = call.session;
  if (IsWord(call.words[2], "on")) {
    s.reply = ReplyMode::kOn;
    call.reply.Simple("OK");
  } else if (IsWord(call.words[2], "off")) {
    s.reply = ReplyMode::kOff;
  } else if (IsWord(call.words[2], "skip")) {
    if (s.reply == ReplyMode::kOn) s.reply = ReplyMode::kSkipNext;
  } else {
    call.reply.Error(kSyntaxError);
  }
}

void SetFlag(Call& call, bool* flag) {
  const bool on = IsWord(call.words[2], "on");
  if (!on && !IsWord(call.words[2], "off")) return call.reply.Error(kSyntaxError);
  *flag = on;
  call.reply.Simple("OK");
}
void NoEvict(Call& call) { SetFlag(call, &call.session.no_evict); }
void NoTouch(Call& call) { SetFlag(call, &call.session.no_touch); }

void ImportSource(Call& call) {
  if (!call.data.options.import_mode && !IsWord(call.words[2], "off")) {
    return call.reply.Error("ERR Server is not in import mode");
  }
  SetFlag(call, &call.session.import_source);
}

// CLIENT PAUSE milliseconds [WRITE | ALL].
void Pause(Call& call) {
  const std::optional<int64_t> ms = ReadTimeoutMs(call, call.words[2]);
  if (!ms) return;
  constexpr int64_t kMaxMs = int64_t{1} << 40;
  const bool known =
      call.words.size() == 3 ||
      (call.words.size() == 4 && (IsWord(call.words[3], "write") || IsWord(call.words[3], "all")));
  if (!known) return call.reply.Error("ERR CLIENT PAUSE mode must be WRITE or ALL");
  const Instant until = call.data.now.mono + Millis(std::min(*ms, kMaxMs));
  call.data.pauses.Extend(call.data.now.mono, until,
                          call.words.size() == 3 || IsWord(call.words[3], "all"));
  call.reply.Simple("OK");
}

void Unpause(Call& call) {
  call.data.pauses.End(PauseReason::kClient);
  call.reply.Simple("OK");
}

void Unblock(Call& call) {
  // Valkey ignores the reason if more words follow it.
  const bool error = call.words.size() == 4 && IsWord(call.words[3], "error");
  if (call.words.size() == 4 && !error && !IsWord(call.words[3], "timeout")) {
    return call.reply.Error("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
  }
  const std::optional<int64_t> id = ParseInteger(call.words[2]);
  if (!id) return call.reply.Error(kNotInteger);
  // Blocked clients get what is available, or an error.
  for (Session* session : call.host.sessions()) {
    if (static_cast<int64_t>(session->id) != *id) continue;
    if (session->wait != Session::Wait::kReplicas && session->wait != Session::Wait::kElements) {
      continue;
    }
    session->wait_until = call.data.now.mono;
    session->wait_fails = error;
    call.data.waits_changed = true;
    return call.reply.Integer(1);
  }
  call.reply.Integer(0);
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kClientCommands[] = {
    {"client", -2, kNoFlags, kNone, "2.4.0", WriteHelp, "Inspects and manages client connections."},
    {"client|capa", -3, kNoScript | kLoading | kStale | kAllowBusy, kConnection, "8.0.0", Capa,
     "Declare a capability of this client.", {}, "CAPA <option> ..."},
    {"client|getname", 2, kNoScript | kLoading | kStale | kAllowBusy, kConnection, "2.6.9",
     GetName, "Return the name of this connection.", {}, "GETNAME"},
    {"client|help", 2, kLoading | kStale, kConnection, "5.0.0", WriteHelp, "Print this help.", {},
     "HELP"},
    {"client|id", 2, kNoScript | kLoading | kStale | kAllowBusy, kConnection, "5.0.0", Id,
     "Return the ID of this connection.", {}, "ID"},
    {"client|import-source", 3, kNoScript | kLoading | kStale, kConnection, "8.1.0", ImportSource,
     "Mark this connection as the data source of a server in import-mode.", {}, "IMPORT-SOURCE (ON|OFF)"},
    {"client|info", 2, kNoScript | kLoading | kStale, kConnection, "6.2.0", ClientInfo,
     "Describe this connection in one line.", {}, "INFO", "nondeterministic_output"},
    {"client|kill", -3, kAdmin | kNoScript | kLoading | kStale, kConnection, "2.4.0", Kill,
     "Close connections. Filters: ID, TYPE, USER, ADDR, LADDR, MAXAGE, SKIPME.", {},
     "KILL <ip:port>|(<filter> <value> ...)"},
    {"client|list", -2, kAdmin | kNoScript | kLoading | kStale, kConnection, "2.4.0", List,
     "List all connections, or those that match the filters, one per line.", {},
     "LIST [<filter> <value> ...]", "nondeterministic_output"},
    {"client|no-evict", 3, kAdmin | kNoScript | kLoading | kStale | kAllowBusy, kConnection,
     "7.0.0", NoEvict, "Protect this connection from eviction.", {}, "NO-EVICT (ON|OFF)"},
    {"client|no-touch", 3, kNoScript | kLoading | kStale | kAllowBusy, kConnection, "7.2.0",
     NoTouch, "Do not update the LRU or LFU data of keys that this connection accesses.", {}, "NO-TOUCH (ON|OFF)"},
    {"client|pause", -3, kAdmin | kNoScript | kLoading | kStale, kConnection, "3.0.0", Pause,
     "Pause writes, or all commands, for the given time.", {}, "PAUSE <milliseconds> [WRITE|ALL]"},
    {"client|reply", 3, kNoScript | kLoading | kStale | kAllowBusy | kNoMulti, kConnection,
     "3.2.0", Reply, "Turn replies on or off for this connection, or skip the next one.", {}, "REPLY (ON|OFF|SKIP)"},
    {"client|setinfo", 4, kNoScript | kLoading | kStale | kAllowBusy, kConnection, "7.2.0",
     SetInfo, "Set the name or version of the client library.", {}, "SETINFO (LIB-NAME|LIB-VER) <text>",
     "request_policy:all_nodes response_policy:all_succeeded"},
    {"client|setname", 3, kNoScript | kLoading | kStale | kAllowBusy, kConnection, "2.6.9",
     SetName, "Set the name of this connection.", {}, "SETNAME <name>",
     "request_policy:all_nodes response_policy:all_succeeded"},
    {"client|unblock", -3, kAdmin | kNoScript | kLoading | kStale, kConnection, "5.0.0", Unblock,
     "Unblock a client that is waiting in a blocking command.", {}, "UNBLOCK <id> [TIMEOUT|ERROR]"},
    {"client|unpause", 2, kAdmin | kNoScript | kLoading | kStale, kConnection, "6.2.0", Unpause,
     "Resume clients after CLIENT PAUSE.", {}, "UNPAUSE"},
};
// clang-format on

}  // namespace

std::span<const Command> ClientCommands() { return kClientCommands; }

}  // namespace gossamer
