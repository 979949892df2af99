#include "sim/scenario/load/load_directives.h"

#include <algorithm>
#include <string_view>

#include "core/base/strings.h"
#include "core/cluster/settings/config_options.h"
#include "core/config/directives.h"
#include "core/config/server_config.h"
#include "sim/scenario/types/default_user.h"
#include "sim/scenario/types/directive_values.h"

namespace gossamer::sim {
namespace {

// They concern sockets, threads, files, logs or the process, which are the simulator's own.
constexpr std::string_view kHostPrefixes[] = {"aclfile",
                                              "bind",
                                              "cluster-config-file",
                                              "cluster-enabled",
                                              "cluster-port",
                                              "dir",
                                              "gossamer-",
                                              "io-threads",
                                              "log",
                                              "mptcp",
                                              "oom-score",
                                              "pidfile",
                                              "port",
                                              "proc-title",
                                              "repl-mptcp",
                                              "replicaof",
                                              "tcp-",
                                              "set-proc-title",
                                              "tls-",
                                              "unixsocket"};
// The simulated clients would not get past these.
constexpr std::string_view kAccessControl[] = {"user", "rename-command", "protected-mode"};

// Returns why a directive that the server knows cannot be set here, or an empty text.
std::string_view WhyNotSimulated(std::string_view name, std::string_view value = {}) {
  if (FindOption(name) != nullptr) return "is a cluster option: expected under cluster.config";
  if (server::FindDirective(name) == nullptr) return "has no effect in gossamer-server";
  if (name == "user" && !PasswordsInUserDirective(value).empty()) return "";
  if (std::ranges::count(kAccessControl, name) != 0) {
    return "would lock out the simulated clients, which log in only with requirepass, or with "
           "a user of the form 'default on ~* &* +@all >PASSWORD...'";
  }
  const auto of_host = [name](std::string_view prefix) { return name.starts_with(prefix); };
  return std::ranges::any_of(kHostPrefixes, of_host) ? "has no effect in a simulation" : "";
}

}  // namespace

void LoadDirective(const TreeNode& key, const TreeNode& value, SettingsOf settings,
                   DiagnosticSink* sink, std::map<std::string, std::string>* directives) {
  const std::string name(server::CanonicalName(Lower(key.text)));
  if (value.kind != TreeNode::Kind::kScalar)
    return ErrorAt(sink, value, name + " takes one value, not " + std::string(KindText(value)));
  // YAML has these words for what valkey.conf calls yes and no.
  const std::string text = value.text == "true" ? "yes" : value.text == "false" ? "no" : value.text;
  if (settings == SettingsOf::kModel || FindOption(name) != nullptr) {
    server::ServerConfig trial;
    std::string current;
    const bool known = server::DirectiveText(name, trial, &current);
    const std::string_view why = WhyNotSimulated(name, text);
    if (known && !why.empty()) return ErrorAt(sink, key, name + " " + std::string(why));
    const absl::Status set = SetScenarioDirective(name, text, &trial);
    if (!known) return ErrorAt(sink, key, std::string(set.message()));
    if (!set.ok()) return ErrorAt(sink, value, name + ": " + std::string(set.message()));
  }
  if (!directives->emplace(name, text).second)
    ErrorAt(sink, key, name + " is given twice, under two of its names");
}

void LoadDirectives(const TreeNode& node, DiagnosticSink* sink,
                    std::map<std::string, std::string>* directives, SettingsOf settings) {
  if (node.kind != TreeNode::Kind::kMap) {
    return ErrorAt(sink, node,
                   "server takes a map of directives, not " + std::string(KindText(node)));
  }
  for (size_t i = 0; i < node.keys.size(); ++i)
    LoadDirective(node.keys[i], node.items[i], settings, sink, directives);
}

bool IsSimulatedDirective(std::string_view name) {
  return Lower(name) != "requirepass" &&
         WhyNotSimulated(server::CanonicalName(Lower(name))).empty();
}

}  // namespace gossamer::sim
