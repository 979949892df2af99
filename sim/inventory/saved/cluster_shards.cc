#include "sim/inventory/saved/cluster_shards.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "core/cluster/text/ip_literal.h"
#include "sim/inventory/saved/node_ids.h"
#include "sim/inventory/saved/reply_values.h"

namespace gossamer::sim::saved {
namespace {

using ShardEntry = std::map<std::string_view, std::string>;

bool IsShardKey(std::string_view word) {
  return IsOneOf(word, {"id", "port", "tls-port", "ip", "endpoint", "hostname", "role",
                        "replication-offset", "health", "availability-zone"});
}

// REQUIRES: the next value is "id".
ShardEntry TakeShardEntry(ReplyValues* values) {
  ShardEntry entry;
  do {
    const std::string_view key = values->Take();
    // The raw form has an empty line for an empty value.
    const bool empty = IsShardKey(values->Peek()) && !IsShardKey(values->Peek(1));
    if (values->Peek() == ReplyValues::kNoValue) break;
    entry.emplace(key, empty ? "" : values->Take());
  } while (!IsOneOf(values->Peek(), {"id", "slots"}) &&
           (IsShardKey(values->Peek()) || IsShardKey(values->Peek(2))));
  return entry;
}

ListedNode NodeOfShardEntry(ShardEntry entry, size_t line) {
  ListedNode node;
  node.line = line;
  node.id = entry["id"];
  const std::string& endpoint = entry["endpoint"] == "?" ? entry["ip"] : entry["endpoint"];
  const std::string& host = entry["ip"].empty() ? endpoint : entry["ip"];
  const std::string& port = entry["port"].empty() ? entry["tls-port"] : entry["port"];
  node.address = host + ":" + (port.empty() ? "0" : port);
  const std::string& name = entry["hostname"].empty() ? endpoint : entry["hostname"];
  if (!name.empty() && name != host && !CanonicalIp(name)) node.address += "," + name;
  node.flags = IsOneOf(entry["role"], {"master", "primary"}) ? "master" : "slave";
  node.health = entry["health"] == "failed" ? "fail" : entry["health"];
  node.zone = entry["availability-zone"];
  if (node.health == "fail") node.flags += ",fail";
  if (port.empty()) node.flags += ",noaddr";
  if (node.health == "fail" || port.empty()) node.link = "disconnected";
  if (IsBlankId(node.id)) node.id = "@" + node.address + "/" + std::to_string(line);
  return node;
}

// After a failover a shard also lists its failed former primary.
void LinkShard(std::vector<std::string> slots, std::vector<ListedNode>* nodes) {
  ListedNode* primary = nullptr;
  for (ListedNode& node : *nodes) {
    if (!IsReplica(node) && (primary == nullptr || primary->health == "fail")) primary = &node;
  }
  if (primary == nullptr) return;
  primary->slots = std::move(slots);
  for (ListedNode& node : *nodes) {
    if (IsReplica(node)) node.primary = primary->id;
  }
}

// Reads what follows "slots". Leaves *nodes empty if that is no shard. Stops at an incomplete node.
std::optional<Refusal> TakeShard(ReplyValues* values, std::vector<ListedNode>* nodes) {
  std::vector<std::string> slots;
  while (IsNumber(values->Peek()) && IsNumber(values->Peek(1))) {
    const std::string first(values->Take());
    slots.push_back(first + "-" + std::string(values->Take()));
  }
  if (values->Peek() != "nodes") return std::nullopt;
  values->Take();
  std::optional<Refusal> damage;
  while (!damage && values->Peek() == "id") {
    const size_t line = values->Line();
    ShardEntry entry = TakeShardEntry(values);
    if (entry.size() == 1 && !nodes->empty()) break;  // the ID of the shard
    if (!entry.contains("role") || !entry.contains("health")) {
      damage = {line,
                "this node lacks its role or health; expected the whole reply of CLUSTER SHARDS"};
    } else {
      nodes->push_back(NodeOfShardEntry(std::move(entry), line));
    }
  }
  LinkShard(std::move(slots), nodes);
  return damage;
}

}  // namespace

std::optional<Refusal> FindClusterShards(const Lines& lines, std::vector<Listing>* listings) {
  std::set<std::string> ids;  // of the current reply
  for (ReplyValues values(lines); !values.AtEnd();) {
    if (values.Take() != "slots") continue;
    std::vector<ListedNode> nodes;
    std::optional<Refusal> damage = TakeShard(&values, &nodes);
    if (std::ranges::any_of(nodes, [&](const ListedNode& node) { return ids.contains(node.id); })) {
      ids.clear();
    }
    for (ListedNode& node : nodes) {
      if (ids.empty()) listings->emplace_back().format = Format::kShards;
      ids.insert(node.id);
      listings->back().nodes.push_back(std::move(node));
    }
    if (!damage) continue;
    if (ids.empty()) return damage;
    listings->back().nodes.back().damage = damage;
  }
  return std::nullopt;
}

}  // namespace gossamer::sim::saved
