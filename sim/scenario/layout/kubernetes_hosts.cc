#include "sim/scenario/layout/kubernetes_hosts.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "core/base/strings.h"
#include "core/bus/types.h"
#include "core/cluster/text/ip_literal.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/layout/node_labels.h"

namespace gossamer::sim {
namespace {

class KubernetesIndex {
 public:
  // `list` must outlive the index.
  explicit KubernetesIndex(const KubernetesList& list) {
    for (const KubernetesNode& node : list.nodes) {
      for (const std::string& ip : node.ips) by_node_ip_[ip].insert(node.name);
      if (!node.zone.empty()) zones_.emplace(node.name, node.zone);
    }
    for (const KubernetesPod& pod : list.pods) {
      auto& by_ip = pod.terminating ? by_terminating_ip_ : by_pod_ip_;
      for (const std::string& ip : pod.ips) by_ip[ip].insert(pod.node);
      if (!pod.zone.empty()) zones_.emplace(pod.node, pod.zone);
      if (!pod.terminating) by_name_[pod.name].push_back(&pod);
    }
  }

  // Returns the hosts on which the node may run.
  std::set<std::string> HostsOf(const NodesConfNode& node) const {
    // A pod keeps its name across restarts, while its old address can go to any other pod.
    std::set<std::string> named = HostsOfName(node.address.hostname);
    if (named.size() == 1) return named;
    const std::string ip = CanonicalIp(node.address.endpoint.ip.view()).value_or("");
    for (const auto* by_ip : {&by_pod_ip_, &by_terminating_ip_, &by_node_ip_}) {
      if (const auto found = by_ip->find(ip); found != by_ip->end()) return found->second;
    }
    return named;
  }

  std::string ZoneOf(const std::string& host) const {
    const auto found = zones_.find(host);
    return found == zones_.end() ? "" : found->second;
  }

 private:
  // The DNS name of a StatefulSet's pod is POD.SERVICE.NAMESPACE.svc.DOMAIN, or a prefix of that.
  std::set<std::string> HostsOfName(std::string_view hostname) const {
    const std::vector<std::string_view> labels = SplitWords(hostname, ".");
    const auto found = labels.empty() ? by_name_.end() : by_name_.find(std::string(labels[0]));
    std::set<std::string> hosts;
    if (found == by_name_.end()) return hosts;
    for (const KubernetesPod* pod : found->second) {
      if (labels.size() < 3 || pod->name_space.empty() || pod->name_space == labels[2]) {
        hosts.insert(pod->node);
      }
    }
    return hosts;
  }

  std::map<std::string, std::set<std::string>> by_pod_ip_;
  std::map<std::string, std::set<std::string>> by_terminating_ip_;
  std::map<std::string, std::set<std::string>> by_node_ip_;
  std::map<std::string, std::vector<const KubernetesPod*>> by_name_;
  std::map<std::string, std::string> zones_;
};

UnitError NoPodError(const KubernetesList& list, const NodesConf& layout,
                     const std::vector<size_t>& lines) {
  const std::string message = "no running pod has the address of " + NodeLabels(layout, lines);
  if (list.pods.empty()) return {message, "the list has only nodes; add kubectl get pods -o wide"};
  if (lines.size() == 1 && lines.front() == layout.myself()) {
    return {message,
            "a restarted node can report its old address for itself, so read the cluster from "
            "another node, or save the pod list again"};
  }
  return {message,
          "expected a current pod list of the cluster's namespace (kubectl get pods,nodes -n "
          "NAMESPACE -o json); if the nodes announce service addresses, use --hosts and --zones"};
}

}  // namespace

Parsed<KubernetesHosts> FindKubernetesHosts(const KubernetesList& list, const NodesConf& layout) {
  const KubernetesIndex index(list);
  KubernetesHosts found;
  found.host_of.resize(layout.nodes.size());
  found.zone_of.resize(layout.nodes.size());
  std::vector<size_t> unmatched;
  for (size_t line = 0; line < layout.nodes.size(); ++line) {
    const NodesConfNode& node = layout.nodes[line];
    if (!Runs(node)) continue;
    const std::set<std::string> hosts = index.HostsOf(node);
    if (hosts.size() == 1) {
      found.host_of[line] = *hosts.begin();
      found.zone_of[line] = index.ZoneOf(*hosts.begin());
    } else if (!IsUp(node)) {
      continue;
    } else if (hosts.empty()) {
      unmatched.push_back(line);
    } else {
      return UnitError{NodeLabel(node) + " matches pods on " + Quoted(*hosts.begin()) + " and on " +
                           Quoted(*hosts.rbegin()),
                       "expected the pods of one Kubernetes cluster at one time"};
    }
  }
  if (!unmatched.empty()) return NoPodError(list, layout, unmatched);
  return found;
}

}  // namespace gossamer::sim
