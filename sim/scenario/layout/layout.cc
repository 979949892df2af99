#include "sim/scenario/layout/layout.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "core/base/strings.h"
#include "core/bus/types.h"
#include "core/cluster/text/ip_literal.h"
#include "sim/scenario/layout/address_mask.h"
#include "sim/scenario/layout/node_lines.h"
#include "sim/scenario/schema/schema_table.h"

namespace gossamer::sim {
namespace {

constexpr size_t kMinIdPrefix = 4;
bool HasVars(const std::vector<NumberedLine>& lines) {
  return std::any_of(lines.begin(), lines.end(),
                     [](const NumberedLine& line) { return line.text.starts_with("vars "); });
}

// This network is of the benchmarking range (RFC 2544), which no cluster uses.
constexpr std::string_view kSpareNetwork = "198.18.";

IpText SpareIp(size_t index) {
  return IpText::From(std::string(kSpareNetwork) + std::to_string(index / 256 % 256) + "." +
                      std::to_string(index % 256));
}

// Simulated nodes have addresses: who has a host name in place of one, or does not know its own,
// gets a spare one.
void SettleAddress(size_t index, NodesConfNode* node) {
  PeerAddress& address = node->address;
  const std::string_view ip = address.endpoint.ip.view();
  if (!ip.empty() && CanonicalIp(ip)) return;
  if (address.hostname.empty()) address.hostname = AsHostName(ip);
  address.endpoint.ip = SpareIp(index);
  // No client or replica could reach port 0.
  if (address.endpoint.port == 0 && address.endpoint.pport == 0) {
    address.endpoint.port = 6379;
    address.endpoint.cport = 16379;
  }
}

absl::Status Check(const NodesConf& layout, std::string_view file) {
  std::map<std::pair<std::string, uint16_t>, NodeName> buses;
  size_t running = 0;
  for (const NodesConfNode& node : layout.nodes) {
    if (!Runs(node)) continue;
    ++running;
    const auto bus =
        std::pair(std::string(node.address.endpoint.ip.view()), node.address.endpoint.cport);
    const auto [other, added] = buses.emplace(bus, node.name);
    if (added) continue;
    return absl::InvalidArgumentError(
        ToAbsl(std::string(file) + ": nodes " + other->second.str() + " and " + node.name.str() +
               " have the same address, " + bus.first + "@" + std::to_string(bus.second)));
  }
  if (running == 0) return absl::InvalidArgumentError(ToAbsl(std::string(file) + ": no node"));
  if (running > static_cast<size_t>(kMaxScenarioNodes)) {
    return absl::InvalidArgumentError(ToAbsl(std::string(file) + ": " + std::to_string(running) +
                                             " nodes, at most " +
                                             std::to_string(kMaxScenarioNodes)));
  }
  return absl::OkStatus();
}

// Returns the lines of primaries by their first slot.
std::vector<size_t> Primaries(const NodesConf& layout) {
  std::vector<size_t> lines;
  for (size_t i = 0; i < layout.nodes.size(); ++i) {
    if (!layout.nodes[i].replicaof.has_value()) lines.push_back(i);
  }
  const auto rank = [&](size_t line) {
    const NodesConfNode& node = layout.nodes[line];
    uint32_t first = kSlots;
    for (const SlotRange& range : node.slots) first = std::min<uint32_t>(first, range.first);
    return std::pair(first, node.name);
  };
  std::sort(lines.begin(), lines.end(), [&](size_t a, size_t b) { return rank(a) < rank(b); });
  return lines;
}

}  // namespace

bool Runs(const NodesConfNode& node) { return (node.flags & flag::kNoAddr) == 0; }

bool HasSpareIp(const NodesConfNode& node) {
  return node.address.endpoint.ip.view().starts_with(kSpareNetwork);
}

bool IsCalled(const NodesConfNode& node, std::string_view text) {
  const PeerAddress& address = node.address;
  if (text.empty()) return false;
  if (text.size() >= kMinIdPrefix && node.name.view().starts_with(text)) return true;
  const auto with_port = [&](std::string_view host) {
    return text.starts_with(host) &&
           text.substr(host.size()) == ":" + std::to_string(address.endpoint.port);
  };
  if (with_port(address.endpoint.ip.view())) return true;
  return text == address.human_nodename || text == address.hostname ||
         (!address.hostname.empty() && with_port(address.hostname));
}

absl::StatusOr<NodesConf> ParseNodeView(std::string_view text, std::string_view file) {
  const absl::StatusOr<std::vector<NumberedLine>> lines = FindNodeLines(text, file);
  if (!lines.ok()) return lines.status();
  return ParseNodesLines(*lines, NodesGrammar::kView, file);
}

absl::StatusOr<NodesConf> ParseLayout(std::string_view text, std::string_view file) {
  const absl::StatusOr<std::vector<NumberedLine>> lines = FindNodeLines(text, file);
  if (!lines.ok()) return lines.status();
  auto layout =
      ParseNodesLines(*lines, HasVars(*lines) ? NodesGrammar::kFile : NodesGrammar::kReply, file);
  if (!layout.ok()) return layout;
  std::erase_if(layout->nodes,
                [](const NodesConfNode& node) { return (node.flags & flag::kHandshake) != 0; });
  for (size_t i = 0; i < layout->nodes.size(); ++i) {
    NodesConfNode& node = layout->nodes[i];
    node.flags &= static_cast<uint16_t>(~flag::kPfail);
    if (Runs(node)) SettleAddress(i, &node);
  }
  if (absl::Status status = Check(*layout, file); !status.ok()) return status;
  return layout;
}

std::vector<LayoutNode> RunningNodes(const NodesConf& layout) {
  std::map<NodeName, int64_t> shards;
  std::vector<LayoutNode> nodes;
  for (const size_t line : Primaries(layout)) {
    const auto shard = static_cast<int64_t>(shards.size());
    shards.emplace(layout.nodes[line].name, shard);
    if (Runs(layout.nodes[line])) nodes.push_back({line, shard, true});
  }
  const size_t primaries = nodes.size();
  for (size_t i = 0; i < layout.nodes.size(); ++i) {
    const NodesConfNode& node = layout.nodes[i];
    if (!node.replicaof.has_value() || !Runs(node)) continue;
    // A replica of a replica, as while roles change, counts to that one's shard.
    NodeName primary = *node.replicaof;
    for (const NodesConfNode& other : layout.nodes) {
      if (other.name == primary && other.replicaof.has_value()) primary = *other.replicaof;
    }
    const auto shard = shards.emplace(primary, static_cast<int64_t>(shards.size())).first;
    nodes.push_back({i, shard->second, false});
  }
  std::stable_sort(nodes.begin() + static_cast<std::ptrdiff_t>(primaries), nodes.end(),
                   [](const LayoutNode& a, const LayoutNode& b) { return a.shard < b.shard; });
  return nodes;
}

int64_t ShardCount(const NodesConf& layout) {
  int64_t shards = static_cast<int64_t>(Primaries(layout).size());
  for (const LayoutNode& node : RunningNodes(layout)) shards = std::max(shards, node.shard + 1);
  return shards;
}

SlotSet OwnedSlots(const NodesConf& layout) {
  SlotSet owned;
  for (const NodesConfNode& node : layout.nodes) {
    for (const SlotRange& range : node.slots) owned.SetRange(range);
  }
  return owned;
}

std::optional<size_t> FindLayoutNode(const NodesConf& layout, const std::vector<LayoutNode>& nodes,
                                     std::string_view text) {
  std::optional<size_t> found;
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (!IsCalled(layout.nodes[nodes[i].line], text)) continue;
    if (found) return std::nullopt;
    found = i;
  }
  return found;
}

}  // namespace gossamer::sim
