#include "sim/inventory/describe/shard_spread.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>

#include "sim/inventory/describe/node_labels.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/types/diagnostics.h"

namespace gossamer::sim {
namespace {

constexpr size_t kMaxShardsNamed = 5;

// `domain_of` has the zone or host of each line, and `where` is "in zone" or "on host".
void AddConcentrated(const NodesConf& layout, const std::vector<std::string>& domain_of,
                     const std::string& where, std::vector<std::string>* messages) {
  std::map<int64_t, std::vector<size_t>> shards;
  std::set<int64_t> with_slots;
  std::set<std::string> domains;
  for (const LayoutNode& node : RunningNodes(layout)) {
    if (!layout.nodes[node.line].slots.empty()) with_slots.insert(node.shard);
    if (!IsUp(layout.nodes[node.line])) continue;
    shards[node.shard].push_back(node.line);
    domains.insert(domain_of[node.line]);
  }
  if (domains.size() < 2 || domains.contains("")) return;
  std::string named;
  size_t count = 0;
  for (const auto& [shard, lines] : shards) {
    const std::string& domain = domain_of[lines.front()];
    const bool together =
        std::ranges::all_of(lines, [&](size_t line) { return domain_of[line] == domain; });
    if (!together || !with_slots.contains(shard) || ++count > kMaxShardsNamed) continue;
    named += (count == 1 ? "" : "; ") + NodeLabels(layout, lines) + " " + where + " " +
             Printable(domain);
  }
  if (count == 0) return;
  if (count > kMaxShardsNamed)
    named += "; and " + std::to_string(count - kMaxShardsNamed) + " more";
  const std::string in_one = where.substr(0, 2) + " one" + where.substr(2);
  messages->push_back((count == 1 ? "1 shard has all its nodes "
                                  : std::to_string(count) + " shards have all their nodes ") +
                      in_one + ": " + named);
}

}  // namespace

std::vector<std::string> ConcentratedShards(const Scenario& scenario) {
  std::vector<std::string> messages;
  if (scenario.layout == nullptr) return messages;
  const NodesConf& layout = *scenario.layout;
  std::vector<std::string> zone_of;
  for (const NodesConfNode& node : layout.nodes) zone_of.push_back(node.address.availability_zone);
  AddConcentrated(layout, zone_of, "in zone", &messages);
  const std::vector<LayoutNode> nodes = RunningNodes(layout);
  std::vector<std::string> host_of(layout.nodes.size());
  for (const HostSpec& host : scenario.hosts) {
    for (const int64_t node : host.nodes) {
      if (node >= scenario.layout_nodes) continue;
      host_of[nodes[static_cast<size_t>(node)].line] = host.name;
    }
  }
  AddConcentrated(layout, host_of, "on host", &messages);
  return messages;
}

}  // namespace gossamer::sim
