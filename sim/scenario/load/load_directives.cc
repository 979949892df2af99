#include "sim/scenario/load/load_directives.h"

#include <algorithm>
#include <string_view>

#include "core/base/strings.h"
#include "core/cluster/settings/config_options.h"
#include "core/config/directives.h"
#include "core/config/server_config.h"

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
std::string_view WhyNotSimulated(std::string_view name) {
  if (FindOption(name) != nullptr) return "is a cluster option: expected under cluster.config";
  if (server::FindDirective(name) == nullptr) return "has no effect in gossamer-server";
  if (std::ranges::count(kAccessControl, name) != 0) {
    return "would lock out the simulated clients, which log in only with requirepass";
  }
  const auto of_host = [name](std::string_view prefix) { return name.starts_with(prefix); };
  return std::ranges::any_of(kHostPrefixes, of_host) ? "has no effect in a simulation" : "";
}

}  // namespace

void LoadDirectives(const TreeNode& node, DiagnosticSink* sink,
                    std::map<std::string, std::string>* directives) {
  if (node.kind != TreeNode::Kind::kMap) {
    return ErrorAt(sink, node,
                   "server takes a map of directives, not " + std::string(KindText(node)));
  }
  server::ServerConfig trial;
  for (size_t i = 0; i < node.keys.size(); ++i) {
    const TreeNode& value = node.items[i];
    const std::string name(server::CanonicalName(Lower(node.keys[i].text)));
    if (value.kind != TreeNode::Kind::kScalar) {
      ErrorAt(sink, value, name + " takes one value, not " + std::string(KindText(value)));
      continue;
    }
    // YAML has these words for what valkey.conf calls yes and no.
    const std::string text = value.text == "true"    ? "yes"
                             : value.text == "false" ? "no"
                                                     : value.text;
    std::string known;
    const std::string_view why = WhyNotSimulated(name);
    if (!server::DirectiveText(name, trial, &known)) {
      ErrorAt(sink, node.keys[i], std::string(server::SetDirective(name, text, &trial).message()));
    } else if (!why.empty()) {
      ErrorAt(sink, node.keys[i], name + " " + std::string(why));
    } else if (const absl::Status set = server::SetDirective(name, text, &trial); !set.ok()) {
      ErrorAt(sink, value, name + ": " + std::string(set.message()));
    } else if (!directives->emplace(name, text).second) {
      ErrorAt(sink, node.keys[i], name + " is given twice, under two of its names");
    }
  }
}

bool IsSimulatedDirective(std::string_view name) {
  return Lower(name) != "requirepass" &&
         WhyNotSimulated(server::CanonicalName(Lower(name))).empty();
}

}  // namespace gossamer::sim
