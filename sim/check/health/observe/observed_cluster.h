// An ObservedCluster is the present state of a cluster, merged from all that its nodes report.
//
// A node's own view decides its role and slots. A node that others suspect counts as down unless it
// has answered. Texts are untrusted. SOURCE: tools/manual/simulator/audit.md, "Present health".
// Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_OBSERVED_CLUSTER_H_
#define GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_OBSERVED_CLUSTER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/text/nodes_conf.h"
#include "sim/check/health/common/node_traits.h"
#include "sim/check/health/common/options.h"
#include "sim/check/health/observe/managed_service.h"
#include "sim/inventory/describe/cluster_description.h"

namespace gossamer::sim::audit {

// Indexes into ObservedCluster::nodes, which are also the lines of the simulated layout.
using Nodes = std::vector<size_t>;

struct ObservedNode {
  NodesConfNode line;
  NodeReport report;  // empty if it was not read
  std::optional<KubernetesPod> pod;
  std::string host;   // empty if the input has no address for it
  std::string label;  // its address, or else the start of its ID
  // Nodes with the same value may share a file system. It is empty if that is ruled out.
  std::string machine;
  bool up = true;
  bool lost_address = false;  // it has none, or another node has taken it
  std::optional<Duration> down_for;
  uint32_t slots = 0;
  std::optional<size_t> primary;
  Nodes replicas;
  NodeTraits traits;

  bool is_replica() const;
  uint16_t port() const;
  std::string_view Info(std::string_view field) const { return FieldText(report.info, field); }
  uint64_t InfoNumber(std::string_view field) const {
    return FieldNumber(report.info, field).value_or(0);
  }
};

struct ObservedCluster {
  ClusterSources sources;  // `nodes` is a list that can be simulated, or empty
  GivenFacts given;
  NodesConf view;                   // the node list as it was read
  std::vector<ObservedNode> nodes;  // without those in a handshake
  std::map<NodeName, size_t> index_of;
  std::vector<KubernetesPod> other_pods;  // pods that match no known node
  const ManagedService* service = nullptr;
  ServerFields usual_config;  // the most frequent value of each directive
  // The node list is an excerpt that lacks owners of slots or primaries of replicas. It then shows
  // neither an outage by itself nor a placement.
  bool partial = false;
  // The node list is a nodes.conf, which does not show whether any node runs.
  bool from_nodes_conf = false;

  // Returns the value from the command line, else the node's own, else the usual one, else "".
  std::string_view Config(const ObservedNode& node, std::string_view directive) const;
  uint64_t ConfigNumber(const ObservedNode& node, std::string_view directive,
                        uint64_t otherwise) const;
  Duration NodeTimeout(const ObservedNode& node) const;
  bool HasUnknownHost(const ObservedNode& node) const {
    return node.host.empty() && !node.pod && sources.hosts.empty();
  }
  // Returns "a, b, c and 5 more", with the names of pods.
  std::string Names(const Nodes& indexes) const;

  template <class Predicate>
  Nodes Where(Predicate predicate) const {
    Nodes found;
    for (size_t i = 0; i < nodes.size(); ++i) {
      if (predicate(nodes[i])) found.push_back(i);
    }
    return found;
  }
  template <class Predicate>
  Nodes UpWhere(Predicate predicate) const {
    return Where([&](const ObservedNode& node) { return node.up && predicate(node); });
  }
  Nodes UpNodes() const {
    return Where([](const ObservedNode& node) { return node.up; });
  }
};

// True if more than half of the primaries with slots are up.
bool HasMajority(const ObservedCluster& cluster);
// True for a line with the flag `fail` or `fail?`.
bool IsSuspected(const NodesConfNode& line);
// True if `seen`, another node's line for `node`, has a link that is down, and the node's own view
// shows that it still ran afterwards.
bool OutlivesLink(const ObservedNode& node, const NodesConfNode& seen);

// Fails if the node list cannot be parsed.
Parsed<ObservedCluster> Observe(ClusterSources sources, GivenFacts given);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_OBSERVED_CLUSTER_H_
