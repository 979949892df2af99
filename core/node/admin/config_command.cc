// CONFIG reads, sets and rewrites the configuration. SOURCE: Valkey 9.1, config.c.
#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "core/base/strings.h"
#include "core/config/config_rewrite.h"
#include "core/config/data_options.h"
#include "core/config/directives.h"
#include "core/config/user_directives.h"
#include "core/node/admin/config_info.h"
#include "core/node/admin/host_commands.h"
#include "core/storage/aof_files.h"

namespace gossamer::server {

void HostCommands::RunConfig(Call& call) {
  if (IsWord(call.words[1], "get")) return ConfigGet(call, config_);
  if (IsWord(call.words[1], "info")) return ConfigInfo(call);
  if (IsWord(call.words[1], "set")) return ConfigSet(call);
  if (IsWord(call.words[1], "rewrite")) {
    if (ConfigRewrite(call, /*all=*/false)) call.reply.Simple("OK");
    return;
  }
  // RESETSTAT is the only subcommand left.
  parts_.defrag->ResetCounters(call.data.now.mono);
  parts_.clients->stats() = {};
  parts_.clients->stats().SampleRates(0, call.data.now.mono);
  if (env_.member != nullptr && !call.data.loading) env_.member->ResetCounters();
  // Save points count changes since the last snapshot.
  const uint64_t changes = call.data.stats.changes;
  call.data.stats = {};
  call.data.scripting.scripts.ResetEvicted();
  call.data.stats.changes = changes;
  std::fill(call.data.stats_by_command.begin(), call.data.stats_by_command.end(), CommandStats());
  std::fill(call.data.slot_stats.begin(), call.data.slot_stats.end(), SlotStats());
  call.reply.Simple("OK");
}

bool HostCommands::ConfigRewrite(Call& call, bool all) {
  if (config_.file.empty()) {
    return Reject(call, "ERR The server is running without a config file");
  }
  StoreUsers(call.data.users, &config_);
  const absl::StatusOr<std::string> text = RewrittenConfigFile(env_.disk.reader(), config_, all);
  const absl::Status rewritten =
      text.ok() ? env_.disk.WriteAtomically(config_.file, *text) : text.status();
  if (rewritten.ok()) {
    log_.Notice({DataEventType::kConfigRewritten}, "CONFIG REWRITE executed with success.");
    return true;
  }
  const std::string error(rewritten.message());
  log_.Warning({DataEventType::kConfigRewriteFailed}, "CONFIG REWRITE failed: " + error);
  return Reject(call, "ERR Rewriting config file: " + error);
}

namespace {

void RefuseSet(Call& call, const std::string& name, const std::string& why) {
  call.reply.Error("ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + why);
}

// Anybody may turn the insecure functions of scripts off.
bool IsProtectedChange(std::string_view name, std::string_view value) {
  return IsProtected(name) && !(name.starts_with("lua-") && IsWord(value, "no"));
}

// Tools that write back what CONFIG GET * showed leave out what Valkey cannot set. They do not know
// that these are fixed, so each may be given the value that it has.
bool IsFixedHereAlone(std::string_view name) {
  return name.starts_with("gossamer-") || name == "tls-cluster" || name == "rename-command" ||
         name == "user" || name == "io-threads-do-reads";
}

// Only snapshots can continue in another directory.
absl::Status CheckNewDirectory(const ServerConfig& next, bool has_aof, const FileReader& files) {
  const auto relative = [](const std::string& path) { return !path.empty() && path[0] != '/'; };
  if (next.cluster_enabled || has_aof || relative(next.acl_file) || relative(next.unix_socket)) {
    return absl::FailedPreconditionError(
        "not possible while nodes.conf, an append-only file, aclfile or unixsocket is in the "
        "current directory");
  }
  if (files.IsDirectory(next.directory)) return absl::OkStatus();
  return absl::NotFoundError("No such directory");
}

// Lets an announced port that was the server's own follow it, unless it is `given` too. The bus
// stays where the other nodes know it, also after CONFIG REWRITE and a restart.
// DEVIATION: Valkey announces the new port + 10000, where it does not listen.
void FollowPorts(const ServerConfig& before, const std::set<std::string>& given,
                 ServerConfig* next) {
  if (before.cluster.port == before.port && !given.contains("cluster-announce-port")) {
    next->cluster.port = next->port;
  }
  if (before.cluster.tls_port == before.tls.port && !given.contains("cluster-announce-tls-port")) {
    next->cluster.tls_port = next->tls.port;
  }
  if (next->actual_bus_port() == before.actual_bus_port()) return;
  if (before.cluster_enabled) {
    next->bus_port = before.actual_bus_port();
  } else if (next->cluster.cport == before.actual_bus_port()) {
    next->cluster.cport = next->actual_bus_port();
  }
}

}  // namespace

bool HostCommands::ReadSettings(Call& call, ServerConfig* next, std::set<std::string>* seen) {
  for (size_t i = 2; i + 1 < call.words.size(); i += 2) {
    const std::string given(call.words[i]);
    const std::string name = Lower(given);
    const std::string value(call.words[i + 1]);
    std::string text;
    if (!DirectiveText(name, *next, &text)) {
      return Reject(call,
                    "ERR Unknown option or number of arguments for CONFIG SET - '" + given + "'");
    }
    if (IsFixedHereAlone(name) && value == text) continue;
    absl::Status applied;
    if (!IsSettable(name)) {
      applied = absl::InvalidArgumentError("can't set immutable config");
    } else if (IsProtectedChange(name, value) &&
               !Admits(config_.protected_access, call.session.local)) {
      applied = absl::PermissionDeniedError("can't set protected config");
    } else if (IsProtectedChange(name, value) && call.data.loading) {
      return Reject(call, kLoadingError);
    } else if (!seen->insert(std::string(CanonicalName(name))).second) {
      applied = absl::InvalidArgumentError("duplicate parameter");
    } else {
      applied = SetDirective(name, value, next);
    }
    if (applied.ok() && name == "dir" && next->directory != text) {
      applied = CheckNewDirectory(*next, parts_.append_only->has_files(), env_.disk.reader());
    }
    if (applied.ok()) continue;
    RefuseSet(call, given, std::string(applied.message()));
    return false;
  }
  return true;
}

// Sets all the given directives, or none of them if one is refused, as Valkey does.
void HostCommands::ConfigSet(Call& call) {
  if (call.words.size() % 2 != 0) return call.reply.Error(kSyntaxError);
  ServerConfig next = config_;
  std::set<std::string> seen;
  if (!ReadSettings(call, &next, &seen)) return;
  FollowPorts(config_, seen, &next);
  if (const absl::Status whole = FinishConfig(&next); !whole.ok()) {
    const std::string why(whole.message());
    // The error names the directives that contradict each other.
    const auto named =
        std::ranges::find_if(seen, [&](const auto& name) { return why.contains(name); });
    return RefuseSet(call, named == seen.end() ? std::string(call.words[2]) : *named, why);
  }
  // The first rewrite would be retried until the owner of the files stops, and then replace them.
  if (next.append_only && !config_.append_only) {
    AofFiles files(next, &env_.disk);
    absl::Status usable = files.Read();
    if (usable.ok()) usable = files.Preparation()();
    if (!usable.ok()) return RefuseSet(call, "appendonly", std::string(usable.message()));
  }
  if (const std::optional<ConfigRefusal> refused = env_.process.PrepareConfig(next, seen)) {
    return RefuseSet(call, refused->directive, refused->why);
  }
  for (const std::string& line : IgnoredDirectives(next, config_))
    log_.Warning({DataEventType::kDirectiveIgnored}, line);
  Reconfigure(std::move(next), &call.data);
  if (seen.contains("requirepass")) call.data.users.SetDefaultPassword(config_.requirepass);
  call.reply.Simple("OK");
}

void HostCommands::Reconfigure(ServerConfig next, DataState* data) {
  // Both threads read the configuration.
  env_.process.RunExclusively([&] {
    config_ = std::move(next);
    env_.process.CommitConfig();
    if (env_.member != nullptr && !data->loading) env_.member->Configure();
  });
  ApplyDataOptions(config_, data);
  parts_.append_only->Configure();
}

}  // namespace gossamer::server
