#include "sim/inventory/describe/cluster_placement.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/inventory/describe/kubernetes_hosts.h"
#include "sim/inventory/describe/node_labels.h"
#include "sim/scenario/layout/address_mask.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/load/reader.h"

namespace gossamer::sim {
namespace {

// The zone or the host of each line of the layout; an empty text where it is unknown.
using DomainOfLine = std::vector<std::string>;

// Turns texts from the cluster into names that a scenario takes. Different texts stay different.
DomainOfLine WithValidNames(DomainOfLine domains) {
  constexpr size_t kStemLength = 58;  // leaves room for a number within the 64 of a name
  std::set<std::string> taken(domains.begin(), domains.end());
  std::map<std::string, std::string> renamed;
  for (std::string& domain : domains) {
    if (domain.empty() || IsName(domain)) continue;
    std::string& name = renamed[domain];
    if (name.empty()) {
      std::string stem = domain.substr(0, kStemLength);
      for (char& c : stem) c = IsName({&c, 1}) ? c : '_';
      name = stem;
      for (int i = 2; !taken.insert(name).second; ++i) name = stem + "-" + std::to_string(i);
    }
    domain = name;
  }
  return domains;
}

// Returns the machine that the node's address stands for.
std::string MachineOf(const NodesConfNode& node) {
  std::string ip(node.address.endpoint.ip.view());
  if (HasSpareIp(node)) {
    const std::string& name = node.address.hostname;
    return name.empty() || IsAmbiguousMask(name) ? "unknown-" + node.name.str().substr(0, 8) : name;
  }
  if (ip.find(':') == std::string::npos) return ip;
  std::ranges::replace(ip, ':', '-');
  return "ipv6-" + ip;
}

class Placer {
 public:
  Placer(const ClusterSources& sources, const NodesConf& layout)
      : sources_(sources), layout_(layout), selectors_(NodeSelectors(layout)) {}

  Parsed<ClusterPlacement> Place() {
    if (sources_.kubernetes) {
      const Parsed<KubernetesHosts> found = FindKubernetesHosts(*sources_.kubernetes, layout_);
      if (!found.ok())
        return UnitError{"--kubernetes: " + found.error().message, found.error().help};
      host_of_ = WithValidNames(found.value().host_of);
      kubernetes_zone_of_ = WithValidNames(found.value().zone_of);
    }
    if (std::optional<UnitError> error = TakeGivenHosts()) return *error;
    if (std::optional<UnitError> error = ChooseZones()) return *error;
    if (host_of_.empty()) {
      TakeAddressesAsHosts();
    } else if (const std::string conflict = HostInTwoZones(host_of_); !conflict.empty()) {
      return UnitError{(sources_.hosts.empty() ? "--kubernetes: " : "--hosts: ") + conflict,
                       "expected all nodes of a host in one zone; --zones sets the zones"};
    }
    FindUnplaced();
    if (out_.hosts.empty()) out_.hosts = Groups(host_of_);
    if (out_.zones.empty() && zone_of_ != ZonesInLayout()) out_.zones = Groups(zone_of_);
    return out_;
  }

 private:
  // Returns the lines of nodes that are up and have no entry.
  std::vector<size_t> Missing(const DomainOfLine& domains) const {
    std::vector<size_t> lines;
    for (size_t line = 0; line < layout_.nodes.size(); ++line) {
      const bool known = line < domains.size() && !domains[line].empty();
      if (!known && IsUp(layout_.nodes[line])) lines.push_back(line);
    }
    return lines;
  }

  static bool AnyKnown(const DomainOfLine& domains) {
    return std::ranges::any_of(domains, [](const std::string& name) { return !name.empty(); });
  }

  // Fills *domains from the value of --zones or --hosts.
  std::optional<UnitError> Assign(const std::vector<ZoneMembers>& groups, const std::string& noun,
                                  DomainOfLine* domains) const {
    const std::string option = "--" + noun + "s: ";
    for (const ZoneMembers& group : groups) {
      if (IsName(group.zone)) continue;
      return UnitError{option + Quoted(group.zone) + " is not a " + noun + " name",
                       "expected up to 64 letters, digits, '-', '_' and '.'"};
    }
    const std::string wrong = GroupNodes(groups, noun, layout_, domains);
    if (wrong.empty()) return std::nullopt;
    return UnitError{option + wrong, "every node must be in exactly one " + noun};
  }

  std::optional<UnitError> TakeGivenHosts() {
    if (sources_.hosts.empty()) return std::nullopt;
    if (sources_.hosts.front().members.empty()) {
      return UnitError{"--hosts: names alone do not say which node is on which host",
                       "list the nodes of each host, for example --hosts "
                       "h1=10.0.1.5,10.0.1.6,h2=10.0.2.0/24"};
    }
    out_.hosts = sources_.hosts;
    return Assign(sources_.hosts, "host", &host_of_);
  }

  // Returns --zones with each member that is the name of a host replaced by the host's nodes.
  std::vector<ZoneMembers> GivenZones() const {
    std::vector<ZoneMembers> zones;
    for (const ZoneMembers& given : sources_.zones) {
      std::vector<std::string> members;
      for (const std::string& member : given.members) {
        const size_t before = members.size();
        for (size_t line = 0; line < host_of_.size() && !member.empty(); ++line) {
          if (host_of_[line] == member) members.push_back(selectors_[line]);
        }
        if (members.size() == before) members.push_back(member);
      }
      zones.push_back({given.zone, std::move(members)});
    }
    return zones;
  }

  DomainOfLine ZonesInLayout() const {
    DomainOfLine zones;
    for (const NodesConfNode& node : layout_.nodes) zones.push_back(node.address.availability_zone);
    return zones;
  }

  DomainOfLine ReportedZones() const {
    DomainOfLine zones = ZonesInLayout();
    for (size_t line = 0; line < zones.size(); ++line) {
      const std::string id = layout_.nodes[line].name.str();
      std::string& zone = zones[line];
      if (const auto report = sources_.reports.find(id); report != sources_.reports.end()) {
        if (zone.empty()) zone = FieldText(report->second.info, "availability_zone");
        if (zone.empty()) zone = FieldText(report->second.config, "availability-zone");
      }
      if (zone.empty()) zone = FieldText(sources_.shard_zones, id);
    }
    return WithValidNames(std::move(zones));
  }

  std::optional<UnitError> ChooseZones() {
    if (!sources_.zones.empty() && !sources_.zones.front().members.empty()) {
      out_.zones = GivenZones();
      return Assign(out_.zones, "zone", &zone_of_);
    }
    const DomainOfLine reported = ReportedZones();
    if (AnyKnown(kubernetes_zone_of_) && Missing(kubernetes_zone_of_).empty()) {
      zone_of_ = kubernetes_zone_of_;
    } else if (AnyKnown(reported) && Missing(reported).empty()) {
      zone_of_ = reported;
    } else {
      SayZonesAreUnknown(AnyKnown(kubernetes_zone_of_) ? kubernetes_zone_of_ : reported);
    }
    for (const ZoneMembers& named : sources_.zones) {
      if (zone_of_.empty()) {
        return UnitError{"--zones: names alone do not say which node is in which zone",
                         "list the nodes of each zone, for example --zones "
                         "a=10.1.0.0/16,b=10.2.0.7,10.2.0.8"};
      }
      if (std::ranges::find(zone_of_, named.zone) != zone_of_.end()) continue;
      return UnitError{"--zones: no node is in zone " + Quoted(named.zone),
                       "leave --zones out to use the zones that the cluster has"};
    }
    return std::nullopt;
  }

  void SayZonesAreUnknown(const DomainOfLine& partial) {
    if (AnyKnown(partial)) {
      out_.assumptions.push_back("Zones are not used, because that of " +
                                 NodeLabels(layout_, Missing(partial)) + " is unknown (--zones).");
    } else if (sources_.kubernetes) {
      out_.assumptions.emplace_back(
          "Zones are unknown: the Kubernetes list has no zone labels (kubectl get pods,nodes -o "
          "json, or --zones).");
    } else {
      out_.assumptions.emplace_back("Zones are unknown (--zones, --kubernetes).");
    }
  }

  // Returns the first contradiction between hosts and zones, or an empty string.
  std::string HostInTwoZones(const DomainOfLine& hosts) const {
    // The loader also compares the zones of a nodes.conf in which only some nodes have one.
    const DomainOfLine zones = zone_of_.empty() ? ZonesInLayout() : zone_of_;
    std::map<std::string, std::string> zone_of_host;
    for (size_t line = 0; line < hosts.size(); ++line) {
      if (hosts[line].empty() || zones[line].empty()) continue;
      const std::string& first = zone_of_host.emplace(hosts[line], zones[line]).first->second;
      if (first == zones[line]) continue;
      return "host " + hosts[line] + " has nodes in zone " + first + " and in zone " + zones[line];
    }
    return "";
  }

  void TakeAddressesAsHosts() {
    DomainOfLine machines;
    std::set<std::string> seen;
    std::set<std::string> endpoints;
    bool shared = false;
    bool masked = false;  // two nodes of one machine cannot have the same port
    for (const NodesConfNode& node : layout_.nodes) {
      machines.push_back(Runs(node) ? MachineOf(node) : "");
      if (IsUp(node) && !seen.insert(machines.back()).second) shared = true;
      if (IsUp(node) && !endpoints.insert(NodeLabel(node)).second) masked = true;
    }
    machines = WithValidNames(std::move(machines));
    if (!shared || masked || !sources_.addresses_are_hosts) {
      out_.assumptions.emplace_back(
          "No two nodes are assumed to share a host (--hosts, --kubernetes).");
    } else if (!HostInTwoZones(machines).empty()) {
      out_.assumptions.emplace_back(
          "Hosts are unknown: nodes with the same IP address are in different zones (--hosts).");
    } else {
      out_.assumptions.emplace_back(
          "Nodes with the same IP address are assumed to share a host (--hosts).");
      host_of_ = std::move(machines);
    }
  }

  void FindUnplaced() {
    for (size_t line = 0; line < layout_.nodes.size(); ++line) {
      const auto lacks = [&](const DomainOfLine& of) { return !of.empty() && of[line].empty(); };
      if (Runs(layout_.nodes[line]) && (lacks(host_of_) || lacks(zone_of_))) {
        out_.unplaced.push_back(line);
      }
    }
    if (out_.unplaced.empty()) return;
    out_.assumptions.push_back("Failed nodes whose host or zone is unknown stay down: " +
                               NodeLabels(layout_, out_.unplaced) + ".");
    // The lists of --zones and --hosts must not name a node that no longer has an address.
    out_.zones.clear();
    out_.hosts.clear();
  }

  std::vector<ZoneMembers> Groups(const DomainOfLine& domains) const {
    std::map<std::string, std::vector<std::string>> members;
    for (size_t line = 0; line < domains.size(); ++line) {
      if (!Runs(layout_.nodes[line]) || std::ranges::binary_search(out_.unplaced, line)) continue;
      members[domains[line]].push_back(selectors_[line]);
    }
    std::vector<ZoneMembers> groups;
    for (auto& [name, nodes] : members) groups.push_back({name, std::move(nodes)});
    return groups;
  }

  const ClusterSources& sources_;
  const NodesConf& layout_;
  const std::vector<std::string> selectors_;
  // These are empty unless every node that is up has an entry.
  DomainOfLine host_of_;
  DomainOfLine zone_of_;
  DomainOfLine kubernetes_zone_of_;  // may have gaps
  ClusterPlacement out_;
};

}  // namespace

Parsed<ClusterPlacement> PlaceCluster(const ClusterSources& sources, const NodesConf& layout) {
  return Placer(sources, layout).Place();
}

}  // namespace gossamer::sim
