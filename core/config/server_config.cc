#include "core/config/server_config.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/settings/config_options.h"
#include "core/cluster/text/ip_literal.h"
#include "core/commands/table/command_table.h"
#include "core/config/directive_rows.h"
#include "core/config/directives.h"
#include "core/resp/request_parser.h"

namespace gossamer::server {
namespace {

using Words = std::vector<std::string>;

constexpr int kMaxIncludes = 16;  // one within the other

absl::Status UnknownDirective(const std::string& name) {
  std::vector<std::string_view> names;
  for (const Directive& directive : Directives()) names.push_back(directive.name);
  for (const OptionInfo& option : OptionInfos()) names.push_back(option.name);
  for (const DirectiveAlias& alias : DirectiveAliases()) names.push_back(alias.alias);
  names.emplace_back("include");
  const std::string_view nearest = NearestWord(name, names);
  std::string error = "unknown directive " + Quoted(name);
  if (!nearest.empty()) error += ", nearest is '" + std::string(nearest) + "'";
  return absl::InvalidArgumentError(error);
}

absl::Status CheckPorts(const ServerConfig& config) {
  const bool has_port = config.port != 0 || config.tls.port != 0;
  if ((!has_port || config.bind.empty()) && config.unix_socket.empty()) {
    return absl::InvalidArgumentError(
        std::string(has_port ? "bind is empty" : "port and tls-port are both 0") +
        "; expected a port or a unixsocket to listen on");
  }
  if (!config.cluster_enabled || config.cluster_client_port() != 0) return absl::OkStatus();
  return absl::InvalidArgumentError(config.cluster.tls_cluster
                                        ? "tls-cluster yes needs a tls-port"
                                        : "port 0 needs tls-cluster yes, or cluster-enabled no");
}

// Where a file stands among those that include one another.
struct Nesting {
  const FileReader& files;
  int depth = 0;
};

absl::Status ApplyFileAt(const std::string& path, Nesting nesting, ServerConfig* config);

// Applies the files that match a pattern. There may be none, but a file with a plain name must
// exist.
absl::Status Include(const std::string& pattern, Nesting nesting, ServerConfig* config) {
  if (nesting.depth >= kMaxIncludes) {
    return absl::InvalidArgumentError("more than " + std::to_string(kMaxIncludes) +
                                      " files include one another");
  }
  // Valkey looks in `dir`, release 0.2.0 in the working directory.
  std::vector<std::string> paths;
  if (!config->origin.valkey_defaults) paths = nesting.files.Glob(pattern);
  if (paths.empty() && pattern.find_first_of("*?[") == std::string::npos) {
    paths = {StoredPath(*config, pattern)};
  } else if (paths.empty()) {
    paths = nesting.files.Glob(StoredPath(*config, pattern));
  }
  for (const std::string& path : paths) {
    absl::Status applied = ApplyFileAt(path, {nesting.files, nesting.depth + 1}, config);
    if (!applied.ok()) return applied;
  }
  return absl::OkStatus();
}

absl::Status ApplyLine(std::string_view line, Nesting nesting, ServerConfig* config) {
  Words words;
  if (!SplitQuotedWords(line, &words)) return absl::InvalidArgumentError("unbalanced quotes");
  if (words.empty()) return absl::OkStatus();
  if (words.size() == 2 && Lower(words[0]) == "include") return Include(words[1], nesting, config);
  absl::Status applied = ApplyDirective(words, config);
  // What is wrong with a value does not say whose it is.
  const bool names_it = applied.message().find(ToAbsl(words[0])) != absl::string_view::npos;
  if (applied.ok() || names_it) return applied;
  return absl::InvalidArgumentError(words[0] + ": " + std::string(applied.message()));
}

absl::Status ApplyText(std::string_view text, std::string_view file, Nesting nesting,
                       ServerConfig* config) {
  size_t number = 0;
  while (!text.empty()) {
    ++number;
    const size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    // Even in a comment, this may be a directive that PowerShell has appended.
    if (line.contains('\0')) {
      return absl::InvalidArgumentError(
          absl::StrCat(std::string(file), ":", number,
                       ": the line has zero bytes, like UTF-16; save the file as UTF-8"));
    }
    if (line.find_first_not_of(" \t\r") == std::string_view::npos ||
        line[line.find_first_not_of(" \t\r")] == '#') {
      continue;
    }
    const absl::Status applied = ApplyLine(line, nesting, config);
    if (!applied.ok()) {
      return absl::InvalidArgumentError(std::string(file) + ":" + std::to_string(number) + ": " +
                                        std::string(applied.message()));
    }
  }
  return absl::OkStatus();
}

absl::Status ApplyFileAt(const std::string& path, Nesting nesting, ServerConfig* config) {
  const absl::StatusOr<std::string> text = nesting.files.Read(path);
  if (!text.ok())
    return absl::InvalidArgumentError("cannot read " + path + ": " +
                                      std::string(text.status().message()));
  return ApplyText(*text, path, nesting, config);
}

// Says whether an address has a colon although it is not one of IPv6, which may have a zone.
bool HasStrayColon(std::string_view address) {
  return address.contains(':') && !IpBytes(address.substr(0, address.find('%')));
}

// The cluster core knows neither how addresses are written nor on which ports the server listens.
absl::Status ApplyClusterOption(const std::string& name, const std::string& value,
                                ServerConfig* config) {
  const bool ipv6 = name == "cluster-announce-client-ipv6";
  if ((ipv6 || name == "cluster-announce-client-ipv4") && !value.empty() &&
      IpBytes(value).value_or("").size() != (ipv6 ? 16 : 4)) {
    return absl::InvalidArgumentError(ipv6 ? "Invalid IPv6 address" : "Invalid IPv4 address");
  }
  // DEVIATION: Valkey also refuses an underscore, which the names of containers often have.
  if (name == "cluster-announce-ip" && HasStrayColon(value)) {
    return absl::InvalidArgumentError(
        Quoted(value) + " is not a valid IP address or host name; expected one without a port");
  }
  if (name == "cluster-announce-port" && value == "0") config->cluster.port = 0;
  if (name == "cluster-announce-tls-port" && value == "0") config->cluster.tls_port = 0;
  if (name == "cluster-announce-bus-port" && value == "0") config->cluster.cport = 0;
  absl::Status applied = ApplyOption(name, value, &config->cluster);
  if (applied.ok()) config->announcing_own_port.erase(name);
  if (applied.ok() || name != "cluster-announce-hostname") return applied;
  // Clients know these errors by Valkey's words.
  return absl::InvalidArgumentError(
      value.size() > static_cast<size_t>(FindOption(name)->max)
          ? "Hostnames must be less than 256 characters"
          : "Hostnames may only contain alphanumeric characters, hyphens or dots");
}

absl::Status ApplyStrictly(const std::vector<std::string>& words, ServerConfig* config) {
  const std::string given = Lower(words[0]);
  const std::string name(CanonicalName(given));
  Words values(words.begin() + 1, words.end());
  // In Redis this directive takes a level of Zstandard.
  if (name == "repl-compression" && values.size() == 1) {
    const auto level = ReadInteger(values[0], 0, 22);
    if (level.ok()) values[0] = *level == 0 ? "no" : "zstd";
  }
  if (const Directive* directive = FindDirective(name)) {
    return directive->Apply(std::move(values), config);
  }
  if (FindOption(name) == nullptr) return UnknownDirective(given);
  if (values.size() == 1) return ApplyClusterOption(name, values[0], config);
  return absl::InvalidArgumentError("'" + given + "' takes one argument");
}

}  // namespace

ServerConfig::ServerConfig(Origin started) : origin(std::move(started)) {
  aof_always_has_base = true;
  if (!origin.start_directory.empty()) directory = origin.start_directory;
  if (!origin.valkey_defaults) return;
  cluster_enabled = false;
  protected_mode = true;
  bind.push_back({"::", /*optional=*/true});
  title_template = kValkeyTitle;
  sync_delay_s = 5;
  data.tries_any_dump = false;
}

std::string_view CanonicalName(std::string_view name) {
  for (const DirectiveAlias& alias : DirectiveAliases()) {
    if (alias.alias == name) return alias.name;
  }
  return name;
}

absl::Status ApplyDirective(const std::vector<std::string>& words, ServerConfig* config) {
  absl::Status applied = ApplyStrictly(words, config);
  const Directive* const directive = FindDirective(CanonicalName(Lower(words[0])));
  const bool lenient = directive != nullptr && directive->lenient && words.size() > 1 &&
                       !config->origin.valkey_defaults;
  if (applied.ok() || !lenient) return applied;
  config->skipped.push_back("Ignoring the invalid directive " + Quoted(Joined(words, " ")) + ": " +
                            std::string(applied.message()));
  return absl::OkStatus();
}

absl::Status ApplyConfigText(std::string_view text, std::string_view file, const FileReader& files,
                             ServerConfig* config) {
  return ApplyText(text, file, {files}, config);
}

absl::Status ApplyConfigFile(const std::string& path, const FileReader& files,
                             ServerConfig* config) {
  return ApplyFileAt(path, {files}, config);
}

absl::Status SetDirective(const std::string& name, const std::string& value, ServerConfig* config) {
  // What CONFIG SET says takes the place of what was there.
  config->save_points_set = config->save_points_set && name != "save";
  return ApplyStrictly({name, value}, config);
}

void AnnounceOwnPorts(ServerConfig* config) {
  const auto fill = [config](const char* name, uint16_t own, auto* announced) {
    if (*announced != 0) return;
    *announced = own;
    config->announcing_own_port.emplace(name);
  };
  fill("cluster-announce-port", config->port, &config->cluster.port);
  fill("cluster-announce-bus-port", config->actual_bus_port(), &config->cluster.cport);
  fill("cluster-announce-tls-port", config->tls.port, &config->cluster.tls_port);
}

absl::Status FinishConfig(ServerConfig* config) {
  if (!config->acl_file.empty() && !(config->users.empty() && config->roles.empty())) {
    return absl::InvalidArgumentError(
        "both aclfile and user or role directives are given; expected only one of the two");
  }
  if (config->bus_needs_tls && config->cluster_enabled && !config->cluster.tls_cluster) {
    return absl::InvalidArgumentError("cluster-bus-port-protected-mode yes needs tls-cluster yes");
  }
  if (config->cluster_enabled && !config->replica_of.empty()) {
    return absl::InvalidArgumentError(
        "replicaof is not allowed in cluster mode; CLUSTER REPLICATE makes a replica");
  }
  if (!config->cluster_enabled && config->sync.enabled) {
    return absl::InvalidArgumentError("sync-replication yes needs cluster-enabled yes");
  }
  if (config->cluster_enabled && config->bus_port == 0 && config->cluster_client_port() > 55535) {
    return absl::InvalidArgumentError(
        "port " + std::to_string(config->cluster_client_port()) +
        " leaves no room for the bus at port + 10000: set cluster-port");
  }
  AnnounceOwnPorts(config);
  return CheckPorts(*config);
}

absl::Status CheckForStart(const ServerConfig& config, const FileReader& files) {
  if (!files.IsDirectory(config.directory)) {
    return absl::InvalidArgumentError("dir " + Quoted(config.directory) +
                                      " is not a directory, so no data could be loaded or saved");
  }
  const CommandTable commands({});
  std::vector<std::string_view> names;
  for (const Command& command : commands.rows()) names.push_back(command.name);
  for (const auto& [name, given] : config.renamed_commands) {
    if (commands.Find(name) != nullptr) continue;
    const std::string_view nearest = NearestWord(name, names);
    return absl::InvalidArgumentError("rename-command: no such command " + Quoted(name) +
                                      (nearest.empty() ? "" : ", nearest is " + Quoted(nearest)));
  }
  return absl::OkStatus();
}

std::vector<std::string> IgnoredDirectives(const ServerConfig& config, const ServerConfig& before) {
  std::vector<std::string> lines;
  for (const auto& [name, value] : config.inactive) {
    const Directive& directive = *FindDirective(name);
    if (directive.Text(before) == value) continue;
    const bool missing = directive.support == Support::kNotImplemented;
    lines.push_back("The directive " + Quoted(name + " " + value) +
                    (missing ? " is not implemented. " : " has no effect. ") +
                    std::string(directive.reason));
  }
  return lines;
}

bool IsAnnounceableHost(std::string_view host) {
  constexpr size_t kMaxBytes = 255;
  const auto plain = [](char c) { return c > ' ' && c <= '~' && c != ',' && c != '='; };
  return !host.empty() && host.size() <= kMaxBytes && std::ranges::all_of(host, plain);
}

bool DirectiveText(std::string_view name, const ServerConfig& config, std::string* text) {
  name = CanonicalName(name);
  if (const Directive* directive = FindDirective(name)) {
    *text = directive->Text(config);
    return true;
  }
  if (FindOption(name) == nullptr) return false;
  *text = config.announcing_own_port.contains(name) ? "0" : OptionText(name, config.cluster);
  return true;
}

bool IsSettable(std::string_view name) {
  name = CanonicalName(name);
  if (const Directive* directive = FindDirective(name)) return directive->settable;
  const OptionInfo* const option = FindOption(name);
  return option != nullptr && !option->fixed;
}

bool IsProtected(std::string_view name) {
  return name == "dir" || name == "dbfilename" || CanonicalName(name) == "lua-enable-insecure-api";
}

std::vector<std::string> DirectiveNames() {
  std::vector<std::string> names;
  for (const Directive& directive : Directives()) names.emplace_back(directive.name);
  for (const OptionInfo& option : OptionInfos()) names.emplace_back(option.name);
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

}  // namespace gossamer::server
