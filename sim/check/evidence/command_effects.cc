#include "sim/check/evidence/command_effects.h"

#include <algorithm>
#include <initializer_list>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/table/command_table.h"
#include "sim/clients/key_values.h"
#include "sim/clients/traffic/values.h"
#include "sim/scenario/expect/durable_promise.h"

namespace gossamer::sim {
namespace {

// The flag `readonly` covers only the commands that read keys.
constexpr std::string_view kReadingCommands[] = {"acl getuser",
                                                 "acl list",
                                                 "acl log",
                                                 "acl users",
                                                 "acl whoami",
                                                 "client getname",
                                                 "client id",
                                                 "client info",
                                                 "client list",
                                                 "cluster canremove",
                                                 "cluster count-failure-reports",
                                                 "cluster countkeysinslot",
                                                 "cluster explain",
                                                 "cluster getkeysinslot",
                                                 "cluster getslotmigrations",
                                                 "cluster info",
                                                 "cluster keyslot",
                                                 "cluster links",
                                                 "cluster myid",
                                                 "cluster myshardid",
                                                 "cluster nodes",
                                                 "cluster replicas",
                                                 "cluster shards",
                                                 "cluster slot-stats",
                                                 "cluster slots",
                                                 "command",
                                                 "commandlog",
                                                 "config get",
                                                 "debug digest",
                                                 "debug digest-value",
                                                 "debug help",
                                                 "debug jmap",
                                                 "debug object",
                                                 "echo",
                                                 "function list",
                                                 "function stats",
                                                 "info",
                                                 "lastsave",
                                                 "latency",
                                                 "memory doctor",
                                                 "memory stats",
                                                 "ping",
                                                 "pubsub",
                                                 "role",
                                                 "script exists",
                                                 "slowlog",
                                                 "time"};
// ReachedLimits watches these.
constexpr std::string_view kLimits[] = {
    "client-output-buffer-limit", "client-query-buffer-limit", "maxclients",  "maxmemory",
    "maxmemory-clients",          "proto-max-bulk-len",        "repl-timeout"};
// These keep no client or node out, unlike the other subcommands of DEBUG.
constexpr std::string_view kBenignDebugCommands[] = {"debug dict-resizing",
                                                     "debug error",
                                                     "debug htstats",
                                                     "debug htstats-key",
                                                     "debug listpack",
                                                     "debug log",
                                                     "debug quicklist-packed-threshold",
                                                     "debug sdslen",
                                                     "debug set-active-expire",
                                                     "debug stringmatch-len"};
constexpr std::string_view kDeletingCommands[] = {"flushall", "flushdb", "cluster flushslot",
                                                  "debug reload nosave"};

bool IsAnyCommand(CommandArguments arguments, std::span<const std::string_view> beginnings) {
  return std::ranges::any_of(beginnings, [&](auto one) { return IsCommand(arguments, one); });
}

bool Calls(const std::string& script, std::initializer_list<const char*> commands) {
  std::string text = Lower(script);
  std::ranges::replace(text, '\'', '"');
  return std::ranges::any_of(commands, [&text](const char* command) {
    return text.find(std::string("\"") + command + "\"") != std::string::npos;
  });
}

// No argument names a key of the workload, so a script has to find those by itself.
bool FindsKeys(const std::string& script) {
  return Calls(script, {"keys", "scan", "randomkey", "getkeysinslot"}) ||
         script.find(kKeyPrefix) != std::string::npos;
}

bool OnlyReads(CommandArguments arguments) {
  const std::vector<std::string_view> words(arguments.begin(), arguments.end());
  const class CommandTable table({});
  const Command* const command = words.empty() ? nullptr : table.FindCalled(words);
  return IsAnyCommand(arguments, kReadingCommands) ||
         (command != nullptr && HasFlag(command->flags, CommandFlag::kReadOnly));
}

}  // namespace

Directives DirectivesSetBy(CommandArguments arguments) {
  Directives set;
  for (size_t i = 2; IsCommand(arguments, "config set") && i + 1 < arguments.size(); i += 2)
    set[DirectiveKey(arguments[i])] = arguments[i + 1];
  return set;
}

bool IsHarmless(CommandArguments arguments) {
  const auto is_limit = [](const auto& one) { return std::ranges::count(kLimits, one.first) > 0; };
  return OnlyReads(arguments) || (IsCommand(arguments, "config set") &&
                                  std::ranges::all_of(DirectivesSetBy(arguments), is_limit));
}

bool MayLock(CommandArguments arguments) {
  const auto locks = [](const auto& one) {
    const auto& [name, value] = one;
    if (name == "protected-mode" || name == "tls-replication") return IsWord(value, "yes");
    if (name == "masteruser" || name == "primaryuser") return !value.empty() && value != "default";
    return name == "port" || name == "bind";
  };
  return std::ranges::any_of(DirectivesSetBy(arguments), locks) ||
         (IsCommand(arguments, "debug") && !IsHarmless(arguments) &&
          !IsAnyCommand(arguments, kBenignDebugCommands));
}

bool MayDiverge(CommandArguments arguments) {
  const auto lets_replica_write = [](const auto& one) {
    return (one.first == "replica-read-only" || one.first == "replica-ignore-maxmemory") &&
           IsWord(one.second, "no");
  };
  const auto skips_replicas = [](const std::string& script) {
    return Lower(script).find(".set_repl") != std::string::npos;
  };
  const bool has_script = IsCommand(arguments, "eval") || IsCommand(arguments, "script load") ||
                          IsCommand(arguments, "function load");
  return IsCommand(arguments, "debug populate") || IsCommand(arguments, "debug reload nosave") ||
         std::ranges::any_of(DirectivesSetBy(arguments), lets_replica_write) ||
         (has_script && std::ranges::any_of(arguments, skips_replicas));
}

bool MayChangeMixedKeys(CommandArguments arguments) {
  const auto names_one = [](const std::string& one) { return traffic::KeyNumber(one).has_value(); };
  return !OnlyReads(arguments) &&
         (DeletesAllKeys(arguments) || IsCommand(arguments, "swapdb") ||
          IsCommand(arguments, "debug loadaof") || IsCommand(arguments, "fcall") ||
          IsCommand(arguments, "evalsha") || std::ranges::any_of(arguments, names_one) ||
          (IsCommand(arguments, "eval") && std::ranges::any_of(arguments, IsDeletingScript)));
}

bool MayLeaveStrayKeys(CommandArguments arguments) {
  constexpr std::string_view kCommands[] = {"cluster setslot",       "cluster delslots",
                                            "cluster delslotsrange", "cluster flushslots",
                                            "cluster forget",        "debug populate"};
  return IsAnyCommand(arguments, kCommands);
}

bool DeletesAllKeys(CommandArguments arguments) {
  return IsAnyCommand(arguments, kDeletingCommands);
}

bool IsExpiringScript(const std::string& script) {
  return FindsKeys(script) && Calls(script, {"expire", "pexpire", "expireat", "pexpireat"});
}

bool IsDeletingScript(const std::string& script) {
  return Calls(script, {"flushall", "flushdb", "flushslot"}) || IsExpiringScript(script) ||
         (FindsKeys(script) && Calls(script, {"del", "unlink", "set", "rename", "move", "ltrim",
                                              "lpop", "rpop", "lrem", "lset", "lpush", "rpush"}));
}

bool HasOption(CommandArguments arguments, std::string_view option) {
  return std::ranges::any_of(arguments.subspan(1),
                             [option](const std::string& one) { return IsWord(one, option); });
}

}  // namespace gossamer::sim
