#include "core/config/directives.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <type_traits>

#include "absl/status/statusor.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/settings/rules.h"
#include "core/config/data_directives.h"
#include "core/config/directive_values.h"
#include "core/config/title_template.h"
#include "core/config/tls_directives.h"
#include "core/config/user_directives.h"
#include "core/storage/storage.h"

namespace gossamer::server {
namespace {

using Words = std::vector<std::string>;

constexpr int64_t kMaxSeconds = INT32_MAX;
constexpr size_t kMaxAddresses = 16;
constexpr int64_t kMaxThreads = 256;
constexpr size_t kWordsPerClass = 4;

constexpr std::array<std::string_view, 3> kAccessWords = {"no", "local", "yes"};
// As CONFIG GET has always shown them.
constexpr std::array<std::string_view, kClientClasses> kClasses = {"normal", "slave", "pubsub"};

template <uint16_t ServerConfig::*field>
absl::Status SetPort(const Words& words, ServerConfig* config) {
  const auto port = ReadInteger(words[0], 0, 65535);
  if (port.ok()) config->*field = static_cast<uint16_t>(*port);
  return port.status();
}

template <uint16_t ServerConfig::*field>
std::string GetPort(const ServerConfig& config) {
  return std::to_string(config.*field);
}

template <auto field>
absl::Status SetText(const Words& words, ServerConfig* config) {
  config->*field = words[0];
  return absl::OkStatus();
}

absl::Status SetBind(const Words& words, ServerConfig* config) {
  config->bind.clear();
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
    OutputLimit& limit = limits[*which];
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

absl::Status SetQueryLimit(const Words& words, ServerConfig* config) {
  constexpr uint64_t kLeast = uint64_t{1} << 20;
  uint64_t bytes = 0;
  if (!ReadMemory(words[0], &bytes) || bytes < kLeast) {
    return absl::InvalidArgumentError("argument must be a memory value of at least " +
                                      std::to_string(kLeast) + " bytes");
  }
  config->query_limit_bytes = bytes;
  return absl::OkStatus();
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

std::string GetRenamedCommands(const ServerConfig& config) {
  const auto text = [](const auto& command) {
    return command.first + " " + (command.second.empty() ? "\"\"" : command.second);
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

constexpr std::array<std::string_view, 3> kLogFormats = {"legacy", "logfmt", "json"};
constexpr std::array<std::string_view, 3> kLogStamps = {"legacy", "iso8601", "milliseconds"};
constexpr std::array<std::string_view, 4> kSyncLoads = {"disabled", "on-empty-db", "swapdb",
                                                        "flush-before-load"};
constexpr std::array<std::string_view, 3> kOomAdjustments = {"no", "yes", "absolute"};

template <auto field, const auto& names>
absl::Status SetNamed(const Words& words, ServerConfig* config) {
  const auto choice = ReadChoice(words[0], names);
  if (choice.ok()) config->*field = static_cast<std::decay_t<decltype(config->*field)>>(*choice);
  return choice.status();
}

template <auto field, const auto& names>
std::string GetNamed(const ServerConfig& config) {
  return std::string(names[static_cast<size_t>(config.*field)]);
}

absl::Status SetOomAdjustment(const Words& words, ServerConfig* config) {
  return SetNamed<&ServerConfig::oom_adjustment, kOomAdjustments>(
      Lower(words[0]) == "relative" ? Words{"yes"} : words, config);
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
  return JoinedOf(
      config.oom_scores, [](int64_t score) { return std::to_string(score); }, " ");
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
  return config.title_template.value_or("{title} {listen-addr} {server-mode}");
}

using C = ServerConfig;

constexpr Directive kServerDirectives[] = {
    {"acl-pubsub-default", 1, 1, true, SetNamed<&C::acl_all_channels, kChannelDefaults>,
     GetNamed<&C::acl_all_channels, kChannelDefaults>},
    {"aclfile", 1, 1, false, SetText<&C::acl_file>, GetText<&C::acl_file>},
    {"bind", 1, kMaxAddresses, true, SetBind, GetBind},
    {"bind-source-addr", 1, 1, true, SetText<&C::source_address>, GetText<&C::source_address>},
    {"client-output-buffer-limit", 1, kWordsPerClass* kClientClasses, true, SetOutputLimits,
     GetOutputLimits},
    {"client-query-buffer-limit", 1, 1, true, SetQueryLimit,
     [](const C& c) { return std::to_string(c.query_limit_bytes); }},
    {"cluster-config-file", 1, 1, false, SetText<&C::nodes_conf>, GetText<&C::nodes_conf>},
    {"cluster-enabled", 1, 1, false, SetYesNo<&C::cluster_enabled>, GetYesNo<&C::cluster_enabled>},
    {"cluster-port", 1, 1, false, SetPort<&C::bus_port>, GetPort<&C::bus_port>},
    {"dir", 1, 1, true, SetText<&C::directory>, GetText<&C::directory>},
    {"enable-debug-command", 1, 1, false, SetNamed<&C::debug_access, kAccessWords>,
     GetNamed<&C::debug_access, kAccessWords>},
    {"enable-protected-configs", 1, 1, false, SetNamed<&C::protected_access, kAccessWords>,
     GetNamed<&C::protected_access, kAccessWords>},
    {"gossamer-failover-without-data", 1, 1, false, SetYesNo<&C::failover_without_data>,
     GetYesNo<&C::failover_without_data>},
    {"gossamer-record-inputs", 1, 1, false, SetText<&C::record_inputs>, GetText<&C::record_inputs>},
    {"gossamer-record-megabytes", 1, 1, false, SetMegabytes,
     [](const C& c) { return std::to_string(c.record_bytes >> 20); }},
    {"gossamer-rules", 1, 1, false, SetRules, GetText<&C::rules>},
    {"hash-seed", 1, 1, false, SetText<&C::hash_seed>, GetText<&C::hash_seed>},
    {"hide-user-data-from-log", 1, 1, true, SetYesNo<&C::hides_user_data>,
     GetYesNo<&C::hides_user_data>},
    {"io-threads", 1, 1, true, SetInteger<&C::io_threads, 1, kMaxThreads>,
     GetInteger<&C::io_threads>},
    {"log-format", 1, 1, true, SetNamed<&C::log_format, kLogFormats>,
     GetNamed<&C::log_format, kLogFormats>},
    {"log-timestamp-format", 1, 1, true, SetNamed<&C::log_stamp, kLogStamps>,
     GetNamed<&C::log_stamp, kLogStamps>},
    {"logfile", 1, 1, false, SetText<&C::log_file>, GetText<&C::log_file>},
    {"loglevel", 1, 1, true, SetNamed<&C::log_level, kLogLevelNames>,
     GetNamed<&C::log_level, kLogLevelNames>},
    {"maxclients", 1, 1, true, SetInteger<&C::max_clients, 1, UINT32_MAX>,
     GetInteger<&C::max_clients>},
    {"mptcp", 1, 1, false, SetYesNo<&C::multipath>, GetYesNo<&C::multipath>},
    {"oom-score-adj", 1, 1, true, SetOomAdjustment, GetNamed<&C::oom_adjustment, kOomAdjustments>},
    {"oom-score-adj-values", 1, 3, true, SetOomScores, GetOomScores},
    {"pidfile", 1, 1, false, SetText<&C::pid_file>, GetText<&C::pid_file>},
    {"port", 1, 1, true, SetPort<&C::port>, GetPort<&C::port>},
    {"primaryauth", 1, 1, true, SetText<&C::primary_auth>, GetText<&C::primary_auth>},
    {"primaryuser", 1, 1, true, SetText<&C::primary_user>, GetText<&C::primary_user>},
    {"proc-title-template", 1, 1, true, SetTitleTemplate, GetTitleTemplate},
    {"protected-mode", 1, 1, true, SetYesNo<&C::protected_mode>, GetYesNo<&C::protected_mode>},
    {"rename-command", 2, SIZE_MAX, false, SetRenamedCommands, GetRenamedCommands},
    {"repl-diskless-load", 1, 1, true, SetNamed<&C::sync_load, kSyncLoads>,
     GetNamed<&C::sync_load, kSyncLoads>},
    {"repl-mptcp", 1, 1, false, SetYesNo<&C::multipath_to_primary>,
     GetYesNo<&C::multipath_to_primary>},
    {"replicaof", 1, 2, false, SetReplicaOf, GetReplicaOf},
    {"requirepass", 1, 1, true, SetText<&C::requirepass>, GetText<&C::requirepass>},
    {"set-proc-title", 1, 1, false, SetYesNo<&C::sets_title>, GetYesNo<&C::sets_title>},
    {"tcp-keepalive", 1, 1, true, SetInteger<&C::tcp_keepalive_s, 0, kMaxSeconds>,
     GetInteger<&C::tcp_keepalive_s>},
    {"timeout", 1, 1, true, SetInteger<&C::idle_timeout_s, 0, kMaxSeconds>,
     GetInteger<&C::idle_timeout_s>},
    {"unixsocket", 1, 1, false, SetText<&C::unix_socket>, GetText<&C::unix_socket>},
    {"unixsocketgroup", 1, 1, false, SetText<&C::unix_socket_group>,
     GetText<&C::unix_socket_group>},
    {"unixsocketperm", 1, 1, false, SetSocketMode, GetSocketMode},
    {"user", 1, SIZE_MAX, false, AddUserDirective, [](const C&) { return std::string(); }},
};

}  // namespace

const std::vector<Directive>& Directives() {
  static const std::vector<Directive> kAll = [] {
    std::vector<Directive> all(std::begin(kServerDirectives), std::end(kServerDirectives));
    all.insert(all.end(), DataDirectives().begin(), DataDirectives().end());
    all.insert(all.end(), TlsDirectives().begin(), TlsDirectives().end());
    return all;
  }();
  return kAll;
}

const Directive* FindDirective(std::string_view name) {
  const std::vector<Directive>& all = Directives();
  const auto found = std::find_if(all.begin(), all.end(),
                                  [name](const Directive& entry) { return entry.name == name; });
  return found == all.end() ? nullptr : &*found;
}

bool ReadMemory(const std::string& text, uint64_t* bytes) {
  struct Unit {
    std::string_view name;
    uint64_t bytes;
  };
  constexpr Unit kUnits[] = {{"", 1},
                             {"b", 1},
                             {"k", 1000},
                             {"kb", uint64_t{1} << 10},
                             {"m", 1000 * 1000},
                             {"mb", uint64_t{1} << 20},
                             {"g", 1000 * 1000 * 1000},
                             {"gb", uint64_t{1} << 30}};
  const char* end = text.data() + text.size();
  uint64_t number = 0;
  const auto got = std::from_chars(text.data(), end, number);
  if (got.ec != std::errc()) return false;
  const std::string unit = Lower(std::string_view(got.ptr, static_cast<size_t>(end - got.ptr)));
  for (const Unit& known : kUnits) {
    if (known.name != unit) continue;
    if (number > UINT64_MAX / known.bytes) return false;
    *bytes = number * known.bytes;
    return true;
  }
  return false;
}

}  // namespace gossamer::server
