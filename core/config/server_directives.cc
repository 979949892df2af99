#include "core/config/server_directives.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>

#include "absl/status/statusor.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/settings/rules.h"
#include "core/config/cpu_list.h"
#include "core/config/directive_rows.h"
#include "core/config/title_template.h"
#include "core/config/user_directives.h"
#include "core/storage/storage.h"

namespace gossamer::server {
namespace {

using Words = std::vector<std::string>;

constexpr int64_t kMaxSeconds = INT32_MAX;
constexpr size_t kMaxAddresses = 16;
constexpr int64_t kMaxThreads = 256;
constexpr size_t kWordsPerClass = 4;

// As CONFIG GET has always shown them.
constexpr std::array<std::string_view, kClientClasses> kClasses = {"normal", "slave", "pubsub"};

// The process never changes its working directory. Valkey does, so that one relative `dir` counts
// from the previous one.
absl::Status SetDirectory(const Words& words, ServerConfig* config) {
  const Origin& origin = config->origin;
  const std::string& base = origin.valkey_defaults ? config->directory : origin.start_directory;
  if (origin.start_directory.empty()) {
    config->directory = words[0];
    return absl::OkStatus();
  }
  const std::string path = words[0].starts_with('/') ? words[0] : base + "/" + words[0];
  std::string clean;
  for (size_t at = 0; at < path.size();) {
    const size_t end = std::min(path.find('/', at), path.size());
    const std::string name = path.substr(at, end - at);
    if (!name.empty() && name != ".") clean += "/" + name;
    at = end + 1;
  }
  config->directory = clean.empty() ? "/" : clean;
  return absl::OkStatus();
}

absl::Status SetHz(const Words& words, ServerConfig* config) {
  const auto hz = ReadInteger(words[0], 0, INT32_MAX);
  if (hz.ok()) config->hz = std::clamp<int64_t>(*hz, 1, 500);
  return hz.status();
}

absl::Status SetAnnouncedHost(const Words& words, ServerConfig* config) {
  if (!words[0].empty() && !IsAnnounceableHost(words[0])) {
    return absl::InvalidArgumentError("expected an IP address or a host name");
  }
  config->announced_host = words[0];
  return absl::OkStatus();
}

absl::Status SetCpuList(const Words& words, ServerConfig* config) {
  if (!ReadCpuList(words[0])) return absl::InvalidArgumentError("expected CPUs such as 0-7:2,9");
  config->cpu_list = words[0];
  return absl::OkStatus();
}

absl::Status SetBind(const Words& words, ServerConfig* config) {
  config->bind.clear();
  if (words == Words{""}) return absl::OkStatus();
  // A leading '-' lets an address be missing; `*` stands for all of IPv4, `::*` for all of IPv6.
  for (const std::string& word : words) {
    const bool optional = word.starts_with("-");
    std::string address = optional ? word.substr(1) : word;
    if (address == "*") address = "0.0.0.0";
    if (address == "::*") address = "::";
    config->bind.push_back({address, optional});
  }
  return absl::OkStatus();
}

std::string GetBind(const ServerConfig& config) {
  const auto text = [](const BindAddress& one) { return (one.optional ? "-" : "") + one.ip; };
  return JoinedOf(config.bind, text, " ");
}

absl::Status SetRules(const Words& words, ServerConfig* config) {
  if (FindRules(words[0]).has_value()) {
    config->rules = words[0];
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError("argument(s) must be one of the following: " +
                                    Joined(RuleNames(), " "));
}

// `class hard soft seconds`, any number of times.
absl::Status SetOutputLimits(const Words& words, ServerConfig* config) {
  if (words.size() % kWordsPerClass != 0) {
    return absl::InvalidArgumentError(
        "Wrong number of arguments: expected class, hard limit, soft limit, seconds");
  }
  auto limits = config->output_limits;
  for (size_t i = 0; i < words.size(); i += kWordsPerClass) {
    std::string name = Lower(words[i]);
    if (name == "replica") name = "slave";
    const auto which = ReadChoice(name, kClasses);
    if (!which.ok()) {
      return absl::InvalidArgumentError("Invalid client class: expected normal, replica or pubsub");
    }
    OutputLimit& limit = limits[static_cast<size_t>(*which)];
    if (!ReadMemory(words[i + 1], &limit.hard_bytes)) {
      return absl::InvalidArgumentError("Error in the hard limit: expected a memory value");
    }
    if (!ReadMemory(words[i + 2], &limit.soft_bytes)) {
      return absl::InvalidArgumentError("Error in the soft limit: expected a memory value");
    }
    const auto seconds = ReadInteger(words[i + 3], 0, kMaxSeconds);
    if (!seconds.ok()) return Explained(seconds.status(), "Error in soft_seconds");
    limit.soft_s = *seconds;
  }
  config->output_limits = limits;
  return absl::OkStatus();
}

std::string GetOutputLimits(const ServerConfig& config) {
  std::string all;
  for (size_t i = 0; i < kClientClasses; ++i) {
    const OutputLimit& limit = config.output_limits[i];
    all += (i == 0 ? "" : " ") + std::string(kClasses[i]) + " " + std::to_string(limit.hard_bytes) +
           " " + std::to_string(limit.soft_bytes) + " " + std::to_string(limit.soft_s);
  }
  return all;
}

absl::Status SetMegabytes(const Words& words, ServerConfig* config) {
  const auto megabytes = ReadInteger(words[0], 1, 1'000'000);
  if (megabytes.ok()) config->record_bytes = static_cast<uint64_t>(*megabytes) << 20;
  return megabytes.status();
}

constexpr std::array<std::string_view, 2> kChannelDefaults = {"resetchannels", "allchannels"};

// Pairs of an old and a new name. Files that earlier releases rewrote have several in one line.
absl::Status SetRenamedCommands(const Words& words, ServerConfig* config) {
  if (words.size() % 2 != 0) {
    return absl::InvalidArgumentError("'rename-command' has a wrong number of arguments");
  }
  for (size_t i = 0; i < words.size(); i += 2) {
    // The command may have its name from an earlier directive.
    std::string own_name = Lower(words[i]);
    for (const auto& [own, given] : config->renamed_commands) {
      if (given == Lower(words[i])) own_name = own;
    }
    config->renamed_commands[own_name] = Lower(words[i + 1]);
  }
  return absl::OkStatus();
}

// A new name works like a password.
std::string GetRenamedCommands(const ServerConfig& config) {
  const auto text = [](const auto& command) {
    return command.first + " " + (command.second.empty() ? "\"\"" : "(redacted)");
  };
  return JoinedOf(config.renamed_commands, text, " ");
}

// `replicaof host port` or `replicaof no one`. Earlier releases wrote `replicaof ""` for the
// latter.
absl::Status SetReplicaOf(const Words& words, ServerConfig* config) {
  if (words == Words{""} || Lower(Joined(words, " ")) == "no one") {
    config->replica_of.clear();
    config->replica_of_port = 0;
    return absl::OkStatus();
  }
  if (words.size() != 2) {
    return absl::InvalidArgumentError("'replicaof' has a wrong number of arguments");
  }
  const auto port = ReadInteger(words[1], 0, 65535);
  if (!port.ok()) return absl::InvalidArgumentError("Invalid primary port");
  config->replica_of = words[0];
  config->replica_of_port = static_cast<uint16_t>(*port);
  return absl::OkStatus();
}

std::string GetReplicaOf(const ServerConfig& config) {
  return config.replica_of.empty()
             ? ""
             : config.replica_of + " " + std::to_string(config.replica_of_port);
}

constexpr std::array<std::string_view, 3> kOomAdjustments = {"no", "yes", "absolute"};
constexpr std::array<std::string_view, 4> kOomWords = {"no", "yes", "relative", "absolute"};
constexpr std::array<std::string_view, 9> kSyslogFacilities = {
    "local0", "local1", "local2", "local3", "local4", "local5", "local6", "local7", "user"};

absl::Status SetOomAdjustment(const Words& words, ServerConfig* config) {
  const auto choice = ReadChoice(Lower(words[0]) == "relative" ? "yes" : words[0], kOomAdjustments);
  if (choice.ok()) config->oom_adjustment = static_cast<OomAdjustment>(*choice);
  return choice.status();
}

std::string GetOomAdjustment(const ServerConfig& config) {
  return std::string(kOomAdjustments[static_cast<size_t>(config.oom_adjustment)]);
}

absl::Status SetOomScores(const Words& words, ServerConfig* config) {
  const std::string all = Joined(words, " ");
  const std::vector<std::string_view> parts = SplitWords(all);
  if (parts.size() != config->oom_scores.size())
    return absl::InvalidArgumentError("three numbers expected");
  for (size_t i = 0; i < parts.size(); ++i) {
    const auto score = ReadInteger(std::string(parts[i]), -2000, 2000);
    if (!score.ok()) return score.status();
    config->oom_scores[i] = *score;
  }
  return absl::OkStatus();
}

std::string GetOomScores(const ServerConfig& config) {
  return JoinedOf(config.oom_scores, [](int64_t score) { return std::to_string(score); }, " ");
}

absl::Status SetSocketMode(const Words& words, ServerConfig* config) {
  const char* const end = words[0].data() + words[0].size();
  const auto got = std::from_chars(words[0].data(), end, config->unix_socket_mode, 8);
  if (got.ec == std::errc() && got.ptr == end && config->unix_socket_mode <= 0777)
    return absl::OkStatus();
  return absl::InvalidArgumentError("an octal number up to 777 expected");
}

std::string GetSocketMode(const ServerConfig& config) {
  std::array<char, 12> text{};
  return {text.data(), std::to_chars(text.begin(), text.end(), config.unix_socket_mode, 8).ptr};
}

absl::Status SetTitleTemplate(const Words& words, ServerConfig* config) {
  if (!TitleOf(words[0], "gossamer-server", *config)) {
    return absl::InvalidArgumentError("template format is invalid: an unknown {name}, or no text");
  }
  config->title_template = words[0];
  return absl::OkStatus();
}

std::string GetTitleTemplate(const ServerConfig& config) {
  return config.title_template.value_or(kValkeyTitle);
}

using C = ServerConfig;

// Valkey accepts longer intervals than the cluster core, whose limit is 24 days.
absl::Status SetPingInterval(const Words& words, ServerConfig* config) {
  const auto ms = ReadInteger(words[0], 0, INT64_MAX);
  if (ms.ok()) config->cluster.ping_interval = Millis(std::min<int64_t>(*ms, INT32_MAX));
  return ms.status();
}

absl::Status SetPrioritySubnets(const Words& words, ServerConfig* config) {
  absl::StatusOr<Subnets> subnets = Subnets::Read(words[0]);
  if (subnets.ok()) config->priority_subnets = *subnets;
  return subnets.status();
}

// A row takes precedence over the cluster option of the same name, so it must set that option.
constexpr Directive kServerDirectives[] = {
    Choice<&C::acl_all_channels>("acl-pubsub-default", kChannelDefaults),
    AnyText<&C::acl_file>("aclfile").Fixed(),
    Integer<&C::defrag, &DefragOptions::max_cpu_percent>("active-defrag-cycle-max", 1, 99)
        .Lenient(),
    Integer<&C::defrag, &DefragOptions::min_cpu_percent>("active-defrag-cycle-min", 1, 99)
        .Lenient(),
    Integer<&C::defrag, &DefragOptions::cycle_us>("active-defrag-cycle-us", 0, 100000).Lenient(),
    Memory<&C::defrag, &DefragOptions::ignored_bytes>("active-defrag-ignore-bytes", 1).Lenient(),
    Integer<&C::defrag, &DefragOptions::max_scan_fields>("active-defrag-max-scan-fields", 1,
                                                         INT64_MAX)
        .Lenient(),
    Integer<&C::defrag, &DefragOptions::lower_percent>("active-defrag-threshold-lower", 0, 1000)
        .Lenient(),
    Integer<&C::defrag, &DefragOptions::upper_percent>("active-defrag-threshold-upper", 0, 1000)
        .Lenient(),
    Flag<&C::defrag, &DefragOptions::enabled>("activedefrag").Lenient(),
    Custom("bind", "addresses", SetBind, GetBind).Arguments(1, kMaxAddresses),
    AnyText<&C::source_address>("bind-source-addr"),
    Integer<&C::default_protocol>("client-default-resp", 2, 3).Fixed().Hidden().Lenient(),
    Custom("client-output-buffer-limit", "class, hard limit, soft limit, seconds", SetOutputLimits,
           GetOutputLimits)
        .Arguments(1, kWordsPerClass* kClientClasses),
    Memory<&C::query_limit_bytes>("client-query-buffer-limit", 1 << 20),
    Flag<&C::bus_needs_tls>("cluster-bus-port-protected-mode").Hidden(),
    AnyText<&C::nodes_conf>("cluster-config-file").Fixed(),
    Flag<&C::cluster_enabled>("cluster-enabled").Fixed(),
    Integer<&C::cluster, &ClusterOptions::gossip_percent>("cluster-message-gossip-perc", 1, 100)
        .Hidden()
        .Lenient(),
    Custom("cluster-ping-interval", "0 or more", SetPingInterval,
           [](const C& c) { return std::to_string(c.cluster.ping_interval.ms()); })
        .Between(0, INT64_MAX)
        .Hidden()
        .Lenient(),
    Integer<&C::bus_port>("cluster-port", 0, UINT16_MAX).Fixed(),
    Flag<&C::logs_crashes>("crash-log-enabled").Lenient(),
    Flag<&C::daemonize>("daemonize").Fixed().Lenient().Partly("It requires Valkey's defaults."),
    Custom("dir", "path", SetDirectory, GetText<&C::directory>),
    Flag<&C::disables_huge_pages>("disable-thp").Fixed().Lenient(),
    Choice<&C::debug_access>("enable-debug-command").Fixed(),
    Choice<&C::protected_access>("enable-protected-configs").Fixed(),
    Flag<&C::failover_without_data>("gossamer-failover-without-data").Fixed(),
    AnyText<&C::record_inputs>("gossamer-record-inputs").Fixed(),
    Custom("gossamer-record-megabytes", "1 to 1000000", SetMegabytes,
           [](const C& c) { return std::to_string(c.record_bytes >> 20); })
        .Between(1, 1'000'000)
        .Fixed(),
    Custom("gossamer-rules", "a rule set", SetRules, GetText<&C::rules>).Fixed(),
    AnyText<&C::hash_seed>("hash-seed").Fixed(),
    Flag<&C::hides_user_data>("hide-user-data-from-log")
        .Partly("An error in loading or replicating data can still name a key."),
    Custom("hz", "0 or more; kept within 1 to 500", SetHz,
           [](const C& c) { return std::to_string(c.hz); })
        .Between(0, INT32_MAX)
        .Partly("A value below 10 slows only active expiry.")
        .Lenient(),
    Integer<&C::io_threads>("io-threads", 1, kMaxThreads),
    Flag<&C::purges_in_background>("jemalloc-bg-thread").Lenient(),
    Choice<&C::log_format>("log-format"),
    Choice<&C::log_stamp>("log-timestamp-format"),
    AnyText<&C::log_file>("logfile").Fixed(),
    Choice<&C::log_level>("loglevel"),
    Integer<&C::accepts_per_turn>("max-new-connections-per-cycle", 1, 1000).Lenient(),
    Integer<&C::tls_accepts_per_turn>("max-new-tls-connections-per-cycle", 1, 1000).Lenient(),
    Integer<&C::max_clients>("maxclients", 1, UINT32_MAX),
    Integer<&C::reserved_clients>("maxclients-reserved", 0, UINT32_MAX),
    Flag<&C::multipath>("mptcp").Fixed(),
    Custom("oom-score-adj", "no, yes, relative, absolute", SetOomAdjustment, GetOomAdjustment)
        .Among(kOomWords),
    Custom("oom-score-adj-values", "three integers, -2000 to 2000", SetOomScores, GetOomScores)
        .Partly("The third value is unused, as there are no child processes.")
        .Arguments(1, 3),
    AnyText<&C::pid_file>("pidfile").Fixed(),
    Integer<&C::port>("port", 0, UINT16_MAX),
    AnyText<&C::primary_auth>("primaryauth"),
    AnyText<&C::primary_user>("primaryuser"),
    Custom("priority-subnets", "addresses and CIDR ranges", SetPrioritySubnets,
           [](const C& c) { return c.priority_subnets.text(); })
        .Partly("Their clients may use maxclients-reserved, but are not served sooner."),
    Custom("proc-title-template", "template", SetTitleTemplate, GetTitleTemplate),
    Flag<&C::protected_mode>("protected-mode"),
    Custom("rename-command", "old name, new name", SetRenamedCommands, GetRenamedCommands)
        .Arguments(2, SIZE_MAX)
        .Fixed(),
    Choice<&C::sync_load>("repl-diskless-load"),
    Flag<&C::multipath_to_primary>("repl-mptcp").Fixed(),
    Custom("replica-announce-ip", "address or host name", SetAnnouncedHost,
           GetText<&C::announced_host>)
        .Lenient(),
    Integer<&C::announced_port>("replica-announce-port", 0, UINT16_MAX).Lenient(),
    Flag<&C::replica_announced>("replica-announced").Lenient(),
    Integer<&C::replica_priority>("replica-priority", 0, INT32_MAX).Lenient(),
    Custom("replicaof", "host, port", SetReplicaOf, GetReplicaOf).Arguments(1, 2).Fixed(),
    AnyText<&C::requirepass>("requirepass"),
    Custom("role", "name, ACL rules", AddRoleDirective, [](const C&) { return std::string(); })
        .Arguments(1, SIZE_MAX)
        .Fixed()
        .Hidden(),
    Custom("server-cpulist", "CPU numbers and ranges", SetCpuList, GetText<&C::cpu_list>)
        .Fixed()
        .Lenient(),
    Flag<&C::sets_title>("set-proc-title")
        .Fixed()
        .Partly("It requires Valkey's defaults or a proc-title-template."),
    Integer<&C::socket_mark>("socket-mark-id", 0, UINT32_MAX).Fixed().Lenient(),
    Choice<&C::supervisor>("supervised").Fixed().Lenient(),
    Flag<&C::syslog, &SyslogSettings::enabled>("syslog-enabled").Fixed().Lenient(),
    Choice<&C::syslog, &SyslogSettings::facility>("syslog-facility", kSyslogFacilities)
        .Fixed()
        .Lenient(),
    AnyText<&C::syslog, &SyslogSettings::ident>("syslog-ident").Fixed().Lenient(),
    Integer<&C::tcp_backlog>("tcp-backlog", 0, INT32_MAX).Fixed().Lenient(),
    Integer<&C::tcp_keepalive_s>("tcp-keepalive", 0, kMaxSeconds)
        .Partly("It applies only to connections that the client ports accept."),
    Integer<&C::idle_timeout_s>("timeout", 0, kMaxSeconds),
    AnyText<&C::unix_socket>("unixsocket").Fixed(),
    AnyText<&C::unix_socket_group>("unixsocketgroup").Fixed(),
    Custom("unixsocketperm", "octal mode", SetSocketMode, GetSocketMode).Between(0, 0777).Fixed(),
    Custom("user", "name, ACL rules", AddUserDirective, [](const C&) { return std::string(); })
        .Arguments(1, SIZE_MAX)
        .Fixed(),
};

}  // namespace

std::span<const Directive> ServerDirectives() { return kServerDirectives; }

}  // namespace gossamer::server
