#include "sim/inventory/describe/node_labels.h"

#include <algorithm>
#include <map>

#include "core/bus/types.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/types/diagnostics.h"

namespace gossamer::sim {

bool IsUp(const NodesConfNode& node) { return Runs(node) && (node.flags & flag::kFail) == 0; }

std::string NodeLabel(const NodesConfNode& node) {
  const PeerAddress& address = node.address;
  if (HasSpareIp(node) && address.hostname.empty()) return node.name.str().substr(0, 8);
  return Printable(HasSpareIp(node) ? address.hostname : address.endpoint.ip.view()) + ":" +
         std::to_string(address.endpoint.port);
}

std::string NodeLabels(const NodesConf& layout, const std::vector<size_t>& lines) {
  constexpr size_t kMaxLabels = 3;
  std::string out;
  for (size_t i = 0; i < std::min(lines.size(), kMaxLabels); ++i) {
    out += (i == 0 ? "" : ", ") + NodeLabel(layout.nodes[lines[i]]);
  }
  if (lines.size() <= kMaxLabels) return out;
  return out + " and " + std::to_string(lines.size() - kMaxLabels) + " more";
}

std::vector<std::string> NodeSelectors(const NodesConf& layout) {
  std::map<std::string, int> uses;
  for (const NodesConfNode& node : layout.nodes) ++uses[NodeLabel(node)];
  std::vector<std::string> selectors;
  for (const NodesConfNode& node : layout.nodes) {
    const std::string label = NodeLabel(node);
    selectors.push_back(uses[label] == 1 && !HasSpareIp(node) ? label : node.name.str());
  }
  return selectors;
}

}  // namespace gossamer::sim
