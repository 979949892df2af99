#include "tools/guest_cluster/start_files.h"

#include <cstddef>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/quoted_words.h"
#include "sim/model/host/hosts.h"
#include "sim/model/start/start.h"
#include "tools/real_server/directives.h"
#include "tools/real_server/node_files.h"

namespace gossamer::guest {

namespace {

constexpr char kWrongPassword[] = "never-synced";

}  // namespace

bool NeverSyncs(const Directives& directives) {
  return directives.contains("masterauth") && directives.at("masterauth") == kWrongPassword;
}

std::vector<Directives> DirectivesOfNodes(const sim::GuestWorld& world) {
  const sim::Scenario& scenario = *world.scenario;
  Directives common = scenario.config;
  if (scenario.workload) common.merge(real::DirectivesOf(*scenario.workload));
  std::vector<Directives> all(world.nodes->size(), common);
  for (size_t k = 0; k < scenario.overrides.size(); ++k) {
    const sim::NodeOverride& entry = scenario.overrides[k];
    for (const sim::NodeIndex node : OverriddenNodes(scenario, k, world.run.seed, *world.nodes)) {
      for (const auto& [name, value] : entry.config) all[node.value][name] = value;
      if (entry.link_down_for) all[node.value]["masterauth"] = kWrongPassword;
    }
  }
  return all;
}

std::string ConfigText(const Binary& binary, const sim::NodeInfo& node, Directives directives) {
  // The memory test of a crash report needs /proc.
  directives.insert({{"bind", "0.0.0.0"},
                     {"port", std::to_string(node.port)},
                     {"protected-mode", "no"},
                     {"cluster-enabled", "yes"},
                     {"crash-memcheck-enabled", "no"},
                     {"enable-debug-command", "yes"}});
  if (node.cport != node.port + 10000)
    directives.emplace("cluster-port", std::to_string(node.cport));
  if (!node.zone.empty() && binary.Knows("availability-zone"))
    directives.emplace("availability-zone", node.zone);
  std::string text;
  for (const auto& [name, value] : directives)
    absl::StrAppend(&text, name, " ", QuoteWord(value), "\n");
  return text;
}

std::optional<NodesConf> FirstNodesConf(const sim::GuestWorld& world, const sim::NodeInfo& node) {
  const sim::Scenario& scenario = *world.scenario;
  if (scenario.start == sim::StartKind::kMeet) return std::nullopt;
  std::vector<sim::NodeInfo> first(world.nodes->begin(),
                                   world.nodes->begin() + scenario.node_count());
  for (sim::NodeInfo& one : first) one.cport = world.hosts->host(one.index.value).options.cport;
  NodesConf conf = real::FileOf(
      scenario.layout != nullptr ? *scenario.layout : real::FormedConf(first, scenario.shards),
      node.name);
  for (NodesConfNode& line : conf.nodes) {
    if (!line.shard_id) line.shard_id = ShardId{line.replicaof.value_or(line.name).bytes};
    if (line.name == node.name) continue;
    // Only a node's own line has open slots. The target of a migration has opened its side first.
    for (const auto& [slot, target] : std::exchange(line.migrating, {})) {
      if (target == node.name) conf.nodes[conf.myself()].importing.emplace_back(slot, line.name);
    }
    line.importing.clear();
  }
  return conf;
}

}  // namespace gossamer::guest
