#include "sim/scenario/layout/host_map.h"

#include <cstddef>
#include <cstdint>
#include <map>

#include "sim/scenario/layout/layout.h"

namespace gossamer::sim {

std::string AssignHosts(const std::vector<ZoneMembers>& members, const NodesConf& layout,
                        std::vector<HostSpec>* hosts) {
  std::vector<std::string> host_of;
  if (std::string wrong = GroupNodes(members, "host", layout, &host_of); !wrong.empty()) {
    return wrong;
  }
  std::map<std::string, std::vector<int64_t>> nodes_of;
  std::map<std::string, std::string> zone_of;
  const std::vector<LayoutNode> nodes = RunningNodes(layout);
  for (size_t i = 0; i < nodes.size(); ++i) {
    const std::string& host = host_of[nodes[i].line];
    nodes_of[host].push_back(static_cast<int64_t>(i));
    const std::string& zone = layout.nodes[nodes[i].line].address.availability_zone;
    if (zone.empty()) continue;
    const std::string& first = zone_of.emplace(host, zone).first->second;
    if (first != zone) return "host " + host + " is in zone " + first + " and in zone " + zone;
  }
  hosts->clear();
  for (const auto& [name, listed] : members) {
    if (listed.empty()) return "host " + name + " has no node";
    hosts->push_back({name, nodes_of[name]});
  }
  return "";
}

std::vector<ZoneMembers> MembersOfHosts(const std::vector<HostSpec>& hosts,
                                        const NodesConf& layout) {
  const std::vector<LayoutNode> nodes = RunningNodes(layout);
  std::vector<ZoneMembers> all;
  for (const HostSpec& host : hosts) {
    all.push_back({host.name, {}});
    for (const int64_t node : host.nodes) {
      all.back().members.push_back(layout.nodes[nodes[static_cast<size_t>(node)].line].name.str());
    }
  }
  return all;
}

}  // namespace gossamer::sim
