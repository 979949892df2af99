#include "sim/audit/layout_edits.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "core/bus/types.h"
#include "core/slots/key_slot.h"
#include "sim/clients/key_values.h"
#include "sim/model/start/start.h"
#include "sim/scenario/layout/layout.h"

namespace gossamer::sim::audit {

void Follow(const NodesConfNode& primary, NodesConfNode* replica) {
  replica->flags = static_cast<uint16_t>((replica->flags & ~flag::kPrimary) | flag::kReplica);
  replica->replicaof = primary.name;
  replica->config_epoch = primary.config_epoch;
  replica->shard_id = primary.shard_id;
}

void Promote(NodesConfNode* replica, NodesConfNode* primary, NodesConf* layout) {
  replica->flags = static_cast<uint16_t>((replica->flags & ~flag::kReplica) | flag::kPrimary);
  replica->replicaof.reset();
  replica->slots = std::exchange(primary->slots, {});
  primary->migrating.clear();
  primary->importing.clear();
  ++layout->current_epoch.value;
  replica->config_epoch = layout->current_epoch;
  for (NodesConfNode& node : layout->nodes) {
    if (&node == primary || node.replicaof == primary->name) Follow(*replica, &node);
  }
}

std::vector<int64_t> ReplaceLayout(NodesConf layout, Scenario* scenario) {
  std::map<NodeName, int64_t> index_of;
  for (const LayoutNode& node : RunningNodes(layout)) {
    index_of.emplace(layout.nodes[node.line].name, std::ssize(index_of));
  }
  std::vector<int64_t> renumbered;
  for (const LayoutNode& node : RunningNodes(*scenario->layout)) {
    const auto found = index_of.find(scenario->layout->nodes[node.line].name);
    renumbered.push_back(found == index_of.end() ? -1 : found->second);
  }
  // An item whose nodes are all gone is dropped, since an empty list selects every node.
  const auto renumber = [&renumbered](auto* items, auto nodes_of) {
    for (auto& item : std::exchange(*items, {})) {
      std::vector<int64_t>& nodes = *nodes_of(item);
      for (int64_t& node : nodes) node = renumbered[static_cast<size_t>(node)];
      std::ranges::sort(nodes);
      if (std::erase(nodes, -1) == 0 || !nodes.empty()) items->push_back(std::move(item));
    }
  };
  renumber(&scenario->hosts, [](HostSpec& host) { return &host.nodes; });
  renumber(&scenario->overrides, [](NodeOverride& over) { return &over.target.nodes; });
  renumber(&scenario->timeline, [](TimelineItem& item) { return &item.target.nodes; });
  scenario->shards = ShardCount(layout);
  scenario->layout_nodes = std::ssize(index_of);
  scenario->layout = std::make_shared<const NodesConf>(std::move(layout));
  return renumbered;
}

void KeepShards(std::span<const size_t> primary_lines, Scenario* scenario) {
  const NodesConf& whole = *scenario->layout;
  const int64_t shards = std::ssize(primary_lines);
  int64_t share = 0;
  while (SlotsOfShard(share, shards).last < KeySlot(KeyText(0))) ++share;
  NodesConf excerpt;
  for (const size_t line : primary_lines) {
    excerpt.nodes.emplace_back(whole.nodes[line]).slots = {SlotsOfShard(share++ % shards, shards)};
    for (const NodesConfNode& node : whole.nodes) {
      if (node.replicaof == whole.nodes[line].name) excerpt.nodes.push_back(node);
    }
  }
  for (NodesConfNode& node : excerpt.nodes) {
    node.migrating.clear();
    node.importing.clear();
  }
  scenario->zones.clear();
  ReplaceLayout(std::move(excerpt), scenario);
}

}  // namespace gossamer::sim::audit
