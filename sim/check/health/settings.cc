// Checks that versions and settings fit together.
#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/quoted_words.h"
#include "sim/check/health/common/enumeration.h"
#include "sim/check/health/diagnosis.h"
#include "sim/check/health/observe/node_files.h"
#include "sim/check/health/observe/read_traits.h"

namespace gossamer::sim::audit {
namespace {

// Any node can become a primary, so these should be the same on all.
constexpr std::string_view kUniformDirectives[] = {"cluster-node-timeout",
                                                   "cluster-require-full-coverage",
                                                   "cluster-replica-validity-factor",
                                                   "cluster-allow-reads-when-down",
                                                   "min-replicas-to-write",
                                                   "maxmemory-policy",
                                                   "appendonly",
                                                   "appendfsync",
                                                   "repl-timeout",
                                                   "dual-channel-replication-enabled"};

// A wrong value of these can lose data, so the most frequent one is no safe advice.
constexpr std::string_view kDataDirectives[] = {"cluster-replica-validity-factor",
                                                "min-replicas-to-write", "maxmemory-policy",
                                                "appendonly", "appendfsync"};

void AdviseUsualValue(const Diagnosis& d, const std::string& value, Problem* problem) {
  const std::string directive(problem->directive);
  if (std::ranges::contains(kDataDirectives, problem->directive) || d.Found(Impact::kOutage)) {
    problem->instructions += absl::StrCat(" Choose the value, and send CONFIG SET ", directive,
                                          " to the nodes that have another.");
    return;
  }
  const std::string command = absl::StrCat("config set ", directive, " ", ShellWord(value));
  problem->remedy = d.CommandsFor(
      problem->nodes, [&](const ObservedNode&) { return std::string(command); },
      "Only if " + value + " is the intended value");
}

// Reports the nodes whose value is known and is not the most frequent one.
template <class ValueOf>
void CheckUniform(Diagnosis& d, ValueOf value_of, Problem problem) {
  std::map<std::string, Nodes> by_value;
  for (size_t i = 0; i < d.cluster().nodes.size(); ++i) {
    if (d.node(i).up) by_value[std::string(value_of(d.node(i)))].push_back(i);
  }
  by_value.erase("");
  if (by_value.size() < 2) return;
  const auto usual =
      std::ranges::max_element(by_value, {}, [](const auto& v) { return v.second.size(); });
  std::vector<std::string> parts;
  for (const auto& [value, nodes] : by_value) {
    if (value == usual->first) continue;
    parts.push_back(value + " on " + d.Names(nodes));
    problem.nodes.insert(problem.nodes.end(), nodes.begin(), nodes.end());
  }
  problem.cause =
      absl::StrCat("It is ", Enumeration(parts, 3), ", but ", usual->first, " elsewhere.");
  if (!problem.directive.empty()) AdviseUsualValue(d, usual->first, &problem);
  d.Add(std::move(problem));
}

std::string VersionText(const ObservedNode& node) {
  constexpr const char* kProducts[] = {"", "Redis", "Valkey", "gossamer-server"};
  const ServerVersion& version = node.traits.version;
  const char* const product = kProducts[static_cast<size_t>(version.product)];
  if (version.number == 0 || version.product == ServerVersion::Product::kGossamer) return product;
  return absl::StrCat(product, " ", version.number / 100, ".", version.number % 100);
}

void CheckVersions(Diagnosis& d) {
  std::map<std::string, ServerVersion> versions;
  for (const ObservedNode& node : d.cluster().nodes)
    versions[VersionText(node)] = node.traits.version;
  Problem problem{.kind = "versions_differ",
                  .summary = "The server version differs between nodes.",
                  .repair = "Finish the upgrade",
                  .instructions =
                      "Upgrade the replicas of each shard before its primary. Then audit "
                      "again: no step puts a node under a newer primary."};
  const bool has_valkey = std::ranges::any_of(versions, [](const auto& one) {
    return one.second.product == ServerVersion::Product::kValkey;
  });
  for (const auto& one : versions) {
    for (const auto& other : versions) {
      if (!HaveDiverged(one.second, other.second)) continue;
      problem.repair = "Run one product on all nodes";
      problem.instructions = has_valkey ? "Replication is no way to move between Valkey and Redis "
                                          "7.4 or later. To change the "
                                          "product, copy the keys to a new cluster."
                                        : "To finish a move to gossamer-server, replace the "
                                          "replicas of each shard before its primary.";
    }
  }
  CheckUniform(d, VersionText, std::move(problem));
}

// The audit reads no files, but the counts of commands show that a file cannot have a change.
// A rewrite would make a temporary nofailover permanent, so CheckReplicas() reports that first.
void CheckUnsavedSettings(Diagnosis& d, bool has_file) {
  d.AddForNodes(
      {.kind = "unsaved_settings",
       .nodes = d.cluster().UpWhere([&](const ObservedNode& n) {
         return d.cluster().service == nullptr && HasUnsavedSettings(n) &&
                KeepsRewrite(n) == has_file && !MayHaveTemporaryNoFailover(n);
       }),
       .summary = "A restart of $ undoes what was changed with CONFIG SET.",
       .cause = has_file ? "No CONFIG REWRITE has succeeded since the start."
                         : "There is no configuration file that could keep it.",
       .repair = "Keep the changed settings of $",
       .instructions =
           absl::StrCat(has_file ? "If you edit the configuration file instead"
                                 : "Add them to the command line or the ConfigMap. After that",
                        ", CONFIG RESETSTAT ends this warning."),
       .remedy = {.kind = has_file ? Remedy::Kind::kRewriteConfig : Remedy::Kind::kManual,
                  .condition = has_file ? "Only if no temporary change is in force" : ""}});
}

}  // namespace

bool IsUniformDirective(std::string_view name) {
  return std::ranges::count(kUniformDirectives, name) > 0 || name == "cluster-databases";
}

void CheckSettings(Diagnosis& d) {
  const ObservedCluster& cluster = d.cluster();
  CheckVersions(d);
  for (const bool has_file : {false, true}) CheckUnsavedSettings(d, has_file);
  for (const std::string_view directive : kUniformDirectives) {
    CheckUniform(d, [&](const ObservedNode& node) { return cluster.Config(node, directive); },
                 {.kind = "settings_differ",
                  .summary = std::string(directive) + " differs between nodes.",
                  .repair = "Use one value of " + std::string(directive),
                  .instructions = "Otherwise a failover changes how the shard behaves.",
                  .directive = directive});
  }
  CheckUniform(
      d, [&](const auto& node) { return cluster.Config(node, "cluster-databases"); },
      {.kind = "settings_differ",
       .impact = Impact::kPinsNodes,
       .summary = "cluster-databases differs between nodes.",
       .repair = "Use the highest value of cluster-databases",
       .instructions =
           "This takes a restart. A replica exits if a full sync has a database that it lacks."});
  const auto period_s = [&](const ObservedNode& n) {
    return cluster.ConfigNumber(n, "repl-ping-replica-period", 10);
  };
  const Nodes hasty = cluster.UpWhere([&](const ObservedNode& n) {
    return cluster.ConfigNumber(n, "repl-timeout", 60) <= period_s(n);
  });
  // The defaults have this ratio.
  const auto raise = [&](const ObservedNode& n) {
    return absl::StrCat("config set repl-timeout ", period_s(n) * 6);
  };
  d.AddForNodes({.kind = "repl_timeout",
                 .nodes = hasty,
                 .summary = "On $, repl-timeout is not above repl-ping-replica-period.",
                 .cause = "An idle replication link then times out again and again.",
                 .repair = "Raise repl-timeout",
                 .remedy = d.CommandsFor(hasty, raise)});
}

}  // namespace gossamer::sim::audit
