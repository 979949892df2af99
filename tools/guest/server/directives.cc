#include "tools/guest/server/directives.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>

#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/cluster/settings/config_options.h"
#include "core/config/server_config.h"

namespace gossamer::real {
namespace {

// In these lists, a name that ends in a hyphen is a prefix.
constexpr std::string_view kSetBySimulator[] = {"bind",
                                                "bind-source-addr",
                                                "cluster-announce-bus-port",
                                                "cluster-announce-client-",
                                                "cluster-announce-ip",
                                                "cluster-announce-port",
                                                "cluster-announce-tls-port",
                                                kBusProtection,
                                                "cluster-config-file",
                                                "cluster-enabled",
                                                "cluster-port",
                                                "crash-memcheck-enabled",
                                                "daemonize",
                                                "dir",
                                                "enable-debug-command",
                                                "include",
                                                "logfile",
                                                "mptcp",
                                                "oom-score-adj",
                                                "pidfile",
                                                "port",
                                                "protected-mode",
                                                "rdma-",
                                                "rename-command",
                                                "repl-mptcp",
                                                "replica-announce-",
                                                "replicaof",
                                                "supervised",
                                                "syslog-",
                                                "tls-",
                                                "unixsocket",
                                                "unixsocketgroup",
                                                "unixsocketperm"};
// The generator draws these by itself, with values and in combinations that the checkers know.
constexpr std::string_view kDrawnByGenerator[] = {"appendfsync",
                                                  "appendonly",
                                                  "data-plane-stall-timeout",
                                                  "maxmemory",
                                                  "maxmemory-policy",
                                                  "min-replicas-",
                                                  "min-sync-replicas",
                                                  "no-appendfsync-on-rewrite",
                                                  "rdb-del-sync-files",
                                                  "repl-diskless-sync-delay",
                                                  "repl-ping-replica-period",
                                                  "repl-timeout",
                                                  "shutdown-",
                                                  "sync-"};
// With other values, a server exits or breaks a guarantee by design.
constexpr std::string_view kPartOfGuarantees[] = {"aof-load-truncated",
                                                  "client-query-buffer-limit",
                                                  "cluster-config-save-behavior",
                                                  "cluster-preferred-endpoint-type",
                                                  "gossamer-",
                                                  "hz",
                                                  "import-mode",
                                                  "maxclients",
                                                  "propagation-error-behavior",
                                                  "proto-max-bulk-len",
                                                  "replica-ignore-",
                                                  "replica-read-only"};
// These would only make a finding harder to read.
constexpr std::string_view kOfLog[] = {"always-show-logo", "crash-log-enabled",    kHidesUserData,
                                       "log-format",       "log-timestamp-format", "loglevel"};

bool IsListed(std::string_view name, std::span<const std::string_view> list) {
  return std::ranges::any_of(list, [name](std::string_view entry) {
    return entry.ends_with('-') ? name.starts_with(entry) : name == entry;
  });
}

}  // namespace

bool IsSetBySimulator(std::string_view name) {
  return IsListed(server::CanonicalName(name), kSetBySimulator);
}

bool MayBeDrawn(std::string_view name) {
  const bool is_alias =
      server::CanonicalName(name) != name || name.find("slave") != std::string_view::npos;
  const OptionInfo* const option = FindOption(name);
  return !is_alias && (option == nullptr || !option->used()) && !IsSetBySimulator(name) &&
         !IsListed(name, kDrawnByGenerator) && !IsListed(name, kPartOfGuarantees) &&
         !IsListed(name, kOfLog);
}

std::vector<std::string> OtherValues(std::string_view current, std::string_view refusal) {
  constexpr std::string_view kList = "one of the following: ";
  std::vector<std::string> values;
  if (const size_t list = refusal.find(kList); list != std::string_view::npos) {
    for (const std::string_view value : SplitWords(refusal.substr(list + kList.size()), ", "))
      values.emplace_back(value);
  } else if (current == "yes" || current == "no") {
    values = {"yes", "no"};
  } else if (const int64_t number = ParseInteger(current).value_or(0);
             number > 0 && number <= INT32_MAX) {
    // Zero often has a meaning of its own, and says nothing about the unit.
    values = {std::to_string((number + 3) / 4), std::to_string(number * 4)};
  }
  std::erase(values, current);
  return values;
}

}  // namespace gossamer::real
