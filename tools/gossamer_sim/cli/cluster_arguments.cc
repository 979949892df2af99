#include "tools/gossamer_sim/cli/cluster_arguments.h"

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/settings/config_options.h"
#include "sim/inventory/describe/cluster_address.h"
#include "sim/inventory/describe/node_report.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/releases.h"
#include "sim/scenario/types/units.h"
#include "tools/gossamer_sim/cli/shared_options.h"

namespace gossamer::tool {
namespace {

// A scenario runs for ten node timeouts, which must stay a valid duration.
constexpr Duration kLongestNodeTimeout = Seconds(2 * 86'400);

void AddConnectionOptions(Command* command, ClusterArguments* out) {
  ConnectionArguments& c = out->connection;
  command->Group("Connection");
  command->Add("-u,--uri URI", "The URI of a node, instead of CLUSTER", &out->typed.uri)
      .Excludes({"CLUSTER"});
  command->Add("-a,--pass PASSWORD", "The password; default: VALKEYCLI_AUTH or REDISCLI_AUTH",
               &c.password);
  command->Add("--askpass", "Read the password from standard input", &c.ask_password)
      .Excludes({"--pass"});
  command->Add("--user USER", "The ACL user", &c.user);
  command->Add("--tls", "Connect with TLS", &c.tls);
  command
      ->Add("--cacert FILE", "A file of trusted CA certificates; default: the system's", &c.ca_file)
      .Input();
  command->Add("--cacertdir DIRECTORY", "A directory of trusted CA certificates", &c.ca_directory);
  command->Add("--cert FILE", "The client certificate", &c.certificate_file).Input().Needs("--key");
  command->Add("--key FILE", "The private key of the client certificate", &c.key_file)
      .Input()
      .Needs("--cert");
  command->Add("--sni NAME", "The server name for TLS", &c.server_name);
  command->Add("--insecure", "Do not verify the certificates of the nodes", &c.insecure);
}

// Reads "a=10.1.0.0/16,b=10.2.0.7,10.2.0.8" or "a,b,c". A word with '=' begins a zone or host that
// has members, or adds to one.
std::vector<sim::ZoneMembers> ReadGroups(const std::string& option,
                                         const std::vector<std::string>& texts) {
  std::vector<sim::ZoneMembers> groups;
  for (const std::string& text : texts) {
    std::optional<size_t> current;  // the group that takes the next address
    for (const std::string_view word : SplitWords(text, ",")) {
      const size_t equals = word.find('=');
      if (equals != std::string_view::npos) {
        const std::string name(word.substr(0, equals));
        current = static_cast<size_t>(std::ranges::find(groups, name, &sim::ZoneMembers::zone) -
                                      groups.begin());
        if (*current == groups.size()) groups.push_back({name, {}});
        groups[*current].members.emplace_back(word.substr(equals + 1));
      } else if (current) {
        groups[*current].members.emplace_back(word);
      } else {
        groups.push_back({std::string(word), {}});
      }
    }
  }
  for (const sim::ZoneMembers& group : groups) {
    if (group.members.empty() == groups.front().members.empty()) continue;
    throw UsageError(option + ": only one of " + Quoted(group.zone) + " and " +
                     Quoted(groups.front().zone) + " lists its nodes; expected all or none");
  }
  return groups;
}

void ReadClusterSource(ClusterArguments* out) {
  const bool by_option = !out->typed.uri.empty();
  const std::string& text = by_option ? out->typed.uri : out->typed.cluster;
  std::error_code ignored;
  if (!by_option && (!sim::LooksLikeAddress(text) || std::filesystem::exists(text, ignored))) {
    out->file = text;
    return;
  }
  const sim::ClusterAddress address =
      ValueOrUsageError(by_option ? "-u" : Quoted(sim::WithoutCredentials(text)) + " is no file",
                        sim::ParseClusterAddress(text));
  ConnectionArguments& connection = out->connection;
  out->host = address.host;
  out->port = address.port;
  connection.tls |= address.tls;
  if (address.password && (connection.password || connection.ask_password)) {
    throw UsageError("the URI has a password, and -a or --askpass gives another; expected one");
  }
  if (!address.user.empty() && !connection.user.empty()) {
    throw UsageError("the URI has a user, and --user gives another; expected one");
  }
  if (address.password) connection.password = address.password;
  if (!address.user.empty()) connection.user = address.user;
}

void CheckConnection(const ClusterArguments& arguments) {
  const ConnectionArguments& c = arguments.connection;
  const struct {
    const char* name;
    bool given;
    bool of_tls;
  } options[] = {{"-a", c.password.has_value(), false},
                 {"--askpass", c.ask_password, false},
                 {"--user", !c.user.empty(), false},
                 {"--tls", c.tls, false},
                 {"--cacert", !c.ca_file.empty(), true},
                 {"--cacertdir", !c.ca_directory.empty(), true},
                 {"--cert", !c.certificate_file.empty(), true},
                 {"--sni", !c.server_name.empty(), true},
                 {"--insecure", c.insecure, true}};
  for (const auto& option : options) {
    const std::string name = option.name;
    if (option.given && arguments.host.empty()) {
      throw UsageError(name + " applies only to a live cluster; expected HOST:PORT or a URI");
    }
    if (option.given && option.of_tls && !c.tls) throw UsageError(name + " needs --tls");
  }
}

// Returns the value of --config NAME=VALUE in Valkey's notation. A duration may have a unit.
std::string ReadOptionValue(const std::string& name, std::string value) {
  const std::vector<std::string_view> names = sim::SimulatedOptionNames();
  if (std::ranges::find(names, name) == names.end()) {
    throw UsageError("--config: " + Quoted(name) + " is not a simulated option" +
                     Suggestion(name, names));
  }
  const OptionType type = FindOption(name)->type;
  const sim::Parsed<Duration> duration = sim::ParseDuration(value);
  const int64_t unit_us = type == OptionType::kSeconds ? 1'000'000 : 1'000;
  const bool timed = type == OptionType::kSeconds || type == OptionType::kMillis;
  if (timed && duration.ok() && duration.value().us % unit_us == 0) {
    value = std::to_string(duration.value().us / unit_us);
  }
  ClusterOptions options;
  const absl::Status applied = ApplyOption(name, value, &options);
  if (!applied.ok()) throw UsageError("--config: " + std::string(applied.message()));
  return OptionText(name, options);
}

std::string ReadNodeTimeoutMs(const std::string& option, const std::string& text) {
  // CONFIG GET answers in milliseconds without a unit, and such an answer is taken as it is.
  const sim::Parsed<Duration> parsed = sim::ParseDuration(sim::IsNumber(text) ? text + "ms" : text);
  if (!parsed.ok() || parsed.value() < Millis(100) || parsed.value() > kLongestNodeTimeout ||
      parsed.value().us % 1'000 != 0) {
    throw UsageError(option + ": " + Quoted(text) +
                     " is no timeout, expected whole milliseconds from 100ms to 2d, such as 15s");
  }
  return std::to_string(parsed.value().ms());
}

void ReadClusterConfig(ClusterArguments* out) {
  const std::string timeout_name = "cluster-node-timeout";
  if (out->typed.node_timeout) {
    out->config[timeout_name] = ReadNodeTimeoutMs("--node-timeout", *out->typed.node_timeout);
  }
  for (const std::string& text : out->typed.config) {
    const size_t equals = text.find('=');
    if (equals == std::string::npos) {
      throw UsageError("--config: " + Quoted(text) +
                       " has no value; expected NAME=VALUE, such as "
                       "cluster-require-full-coverage=no");
    }
    const std::string name = Lower(text.substr(0, equals));
    const std::string value = text.substr(equals + 1);
    if (out->config.contains(name)) throw UsageError("--config: " + name + " is given twice");
    out->config[name] =
        name == timeout_name ? ReadNodeTimeoutMs("--config", value) : ReadOptionValue(name, value);
  }
}

void ReadClusterData(ClusterArguments* out) {
  const ClusterArguments::Typed& typed = out->typed;
  if (typed.data_size) {
    out->shard_bytes = *typed.data_size == "0"
                           ? 0
                           : ValueOrUsageError("--data-size", sim::ParseSize(*typed.data_size));
    if (*out->shard_bytes > static_cast<uint64_t>(sim::kMaxDataBytes)) {
      throw UsageError("--data-size: " + Quoted(*typed.data_size) +
                       " is too large; expected at most " + sim::FormatSize(sim::kMaxDataBytes));
    }
  }
  if (typed.write_rate) {
    out->write_bytes_per_s =
        *typed.write_rate == "0"
            ? 0
            : ValueOrUsageError("--write-rate", sim::ParseRate(*typed.write_rate));
  }
}

void CheckKubernetesFiles(const ClusterArguments& arguments) {
  const std::vector<std::string>& files = arguments.kubernetes_files;
  if (!files.empty() && !arguments.given()) {
    throw UsageError("--kubernetes needs an existing cluster: HOST:PORT, a URI or a file");
  }
  const bool zones_listed = !arguments.zones.empty() && !arguments.zones.front().members.empty();
  if (!files.empty() && zones_listed && !arguments.hosts.empty()) {
    throw UsageError("--kubernetes has no effect beside both --zones and --hosts");
  }
  const auto readers = std::ranges::count(files, "-") + (arguments.file == "-" ? 1 : 0) +
                       (arguments.connection.ask_password ? 1 : 0);
  if (readers > 1) {
    throw UsageError("only one of CLUSTER, --kubernetes and --askpass can read standard input");
  }
}

}  // namespace

void AddClusterOptions(Command* command, ClusterArguments* out) {
  ClusterArguments::Typed& typed = out->typed;
  // The reader of a file that is missing adds that an address would do as well.
  command
      ->Add("CLUSTER",
            "HOST:PORT or URI of a node, or a file with CLUSTER NODES or nodes.conf (- is "
            "standard input)",
            &typed.cluster)
      .LateInput();
  command->Group("The cluster");
  command->Add("--zones ZONE=WHO,...",
               "The nodes of each zone: a=10.1.0.0/16,b=10.2.0.7,10.2.0.8; default: what the nodes "
               "announce",
               &typed.zones);
  command->Add("--hosts HOST=WHO,...",
               "The nodes of each host, as for --zones; default: by IP address", &typed.hosts);
  command
      ->Add("--kubernetes FILE",
            "Take hosts and zones from a file with kubectl get pods,nodes -o json or -o wide",
            &out->kubernetes_files)
      .Input();
  command->Add("--node-timeout TIME", "cluster-node-timeout; default: as read, or 15s",
               &typed.node_timeout);
  command->Add("--config NAME=VALUE",
               "Set a cluster option: cluster-require-full-coverage=no; repeatable", &typed.config);
  command->Add("--rules RULES", "The rule set of your server (list rules)", &typed.rules)
      .Words(sim::ReleaseNames());
  command
      ->Add("--server-version VERSION",
            "What your cluster runs, such as valkey-8.1 or redis-7.0.15; default: as read",
            &typed.server_version)
      .Words(sim::ReleaseNames())
      .Excludes({"--rules"});
  command->Add("--data-size SIZE", "Data per shard, such as 4GB; default: as read, or none",
               &typed.data_size);
  command->Add("--write-rate RATE", "Writes per primary, such as 2MB/s; default: as read, or 0",
               &typed.write_rate);
  AddConnectionOptions(command, out);
}

void CheckCluster(ClusterArguments* arguments) {
  const ClusterArguments::Typed& typed = arguments->typed;
  ReadClusterSource(arguments);
  CheckConnection(*arguments);
  arguments->zones = ReadGroups("--zones", typed.zones);
  arguments->hosts = ReadGroups("--hosts", typed.hosts);
  CheckKubernetesFiles(*arguments);
  ReadClusterConfig(arguments);
  ReadClusterData(arguments);
  if (typed.rules) arguments->rules = ReadRuleSet("--rules", *typed.rules);
  if (typed.server_version) {
    arguments->rules = ReadRuleSet("--server-version", *typed.server_version);
  }
}

std::vector<std::string> WithoutPasswords(std::vector<std::string> words) {
  bool is_password = false;
  for (std::string& word : words) {
    if (std::exchange(is_password, false)) {
      word = "***";
    } else if (word == "-a" || word == "--pass") {
      is_password = true;
    } else if (word.starts_with("--pass=")) {
      word = "--pass=***";
    } else if (word.starts_with("-a")) {
      word = "-a***";
    } else {
      word = sim::WithoutCredentials(word);
    }
  }
  return words;
}

}  // namespace gossamer::tool
