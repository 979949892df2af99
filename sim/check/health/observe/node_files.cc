#include "sim/check/health/observe/node_files.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

namespace gossamer::sim::audit {
namespace {

std::string PathInDirectory(const ObservedNode& node, std::string_view name) {
  if (name.starts_with('/')) return std::string(name);
  return std::string(FieldText(node.report.config, "dir")).append("/").append(name);
}

bool IsDiskless(const ObservedNode& node) {
  const std::string_view load = FieldText(node.report.config, "repl-diskless-load");
  return node.traits.persistence == Persistence::kNone &&
         FieldText(node.report.config, "repl-diskless-sync") == "yes" && !load.empty() &&
         load != "disabled";
}

// Two processes of one container cannot have the same ID, or lock the same nodes.conf.
bool AreInContainers(const ObservedCluster& cluster, const Nodes& nodes) {
  std::set<std::string> processes;
  std::set<std::string> locks;
  for (const size_t index : nodes) {
    const ObservedNode& node = cluster.nodes[index];
    const std::string_view lock = FieldText(node.report.config, "cluster-config-file");
    processes.emplace(node.Info("process_id").empty() ? node.label
                                                      : std::string(node.Info("process_id")));
    locks.insert(lock.empty() ? node.label : PathInDirectory(node, lock));
  }
  return processes.size() < nodes.size() || locks.size() < nodes.size();
}

template <class KeyOf>
std::vector<Nodes> GroupsOfSeveral(const ObservedCluster& cluster, KeyOf key_of) {
  std::map<std::pair<std::string, std::string>, Nodes> by_key;
  for (const size_t index : cluster.UpNodes()) {
    const ObservedNode& node = cluster.nodes[index];
    const std::string key = key_of(node);
    if (!node.machine.empty() && !key.empty()) by_key[{node.machine, key}].push_back(index);
  }
  std::vector<Nodes> groups;
  for (auto& [key, nodes] : by_key) {
    if (nodes.size() > 1) groups.push_back(std::move(nodes));
  }
  return groups;
}

}  // namespace

std::optional<std::string> PathOf(NodeFile file, const ObservedNode& node) {
  const ServerFields& config = node.report.config;
  if (file == NodeFile::kConfiguration) {
    if (!node.report.info.contains("config_file")) return std::nullopt;
    return std::string(node.Info("config_file"));
  }
  const auto name = config.find(file == NodeFile::kSnapshot ? "dbfilename" : "appendfilename");
  if (name == config.end() || !config.contains("dir")) return std::nullopt;
  if (HasLostDirectory(node) || (file == NodeFile::kSnapshot && IsDiskless(node))) return "";
  const auto directory = config.find("appenddirname");
  const bool nested = file == NodeFile::kAppendOnly && directory != config.end();
  return PathInDirectory(node, nested ? directory->second + "/" + name->second : name->second);
}

// CONFIG GET dir returns an empty value if getcwd() fails.
bool HasLostDirectory(const ObservedNode& node) {
  return node.report.config.contains("dir") && FieldText(node.report.config, "dir").empty();
}

std::vector<Nodes> NodesByMachine(const ObservedCluster& cluster) {
  return GroupsOfSeveral(cluster, [](const ObservedNode& node) { return node.machine; });
}

std::vector<Nodes> NodesSharing(NodeFile file, const ObservedCluster& cluster) {
  std::vector<Nodes> groups = GroupsOfSeveral(
      cluster, [file](const ObservedNode& node) { return PathOf(file, node).value_or(""); });
  std::erase_if(groups, [&](const Nodes& nodes) { return AreInContainers(cluster, nodes); });
  return groups;
}

std::string SeparationText(NodeFile file) {
  constexpr const char* kTexts[] = {"its own dbfilename", "its own appenddirname or appendfilename",
                                    "its own configuration file"};
  return kTexts[static_cast<size_t>(file)];
}

bool KeepsRewrite(const ObservedNode& node) {
  return !node.pod && PathOf(NodeFile::kConfiguration, node) != "";
}

}  // namespace gossamer::sim::audit
