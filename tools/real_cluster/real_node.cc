#include "tools/real_cluster/real_node.h"

#include <utility>

namespace gossamer::real {

std::map<std::string, std::string> DirectivesOf(const sim::WorkloadSpec& workload) {
  using enum sim::WorkloadSpec::Persistence;
  const sim::WorkloadSpec::Persistence kept = workload.persistence;
  const char* const fsync = kept == kAofNo ? "no" : kept == kAofEverySecond ? "everysec" : "always";
  // Of two entries with one name, the first counts.
  std::map<std::string, std::string> directives = workload.server;
  directives.insert({{"save", kept == kDumps ? "3600 1 300 100 60 10000" : ""},
                     {"rdb-del-sync-files", kept == kNone ? "yes" : "no"},
                     {"appendonly", kept == kDumps || kept == kNone ? "no" : "yes"},
                     {"appendfsync", fsync},
                     {"min-replicas-to-write", std::to_string(workload.min_replicas_to_write)},
                     {"min-replicas-max-lag", std::to_string(workload.min_replicas_max_lag_s())}});
  return directives;
}

std::vector<std::string> ArgumentsOf(const RealNode& node) {
  std::vector<std::string> words;
  const auto add = [&](std::string_view name, std::string value) {
    words.push_back("--" + std::string(name));
    words.push_back(std::move(value));
  };
  add("port", std::to_string(node.info.port));
  add("bind", "127.0.0.1");
  add("dir", node.directory);
  add("logfile", node.LogPath());
  add("loglevel", std::string(node.program->LogLevel()));
  add("cluster-enabled", "yes");
  add("cluster-config-file", "nodes.conf");
  add("repl-diskless-sync", "yes");
  add("repl-diskless-sync-delay", "0");
  if (node.program->ours()) {
    // It keeps its save points: after SIGTERM it then restarts with its data, as simulated nodes
    // do.
    add("gossamer-rules", node.rules);
  } else {
    add("save", "");
    add("appendonly", "no");
  }
  for (const auto& [name, value] : node.options) add(name, value);
  return words;
}

}  // namespace gossamer::real
