// FindKubernetesHosts() finds the Kubernetes node on which each node of a cluster runs.
//
// SOURCE: tools/manual/simulator/input.md. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_INVENTORY_DESCRIBE_KUBERNETES_HOSTS_H_
#define GOSSAMER_SIM_INVENTORY_DESCRIBE_KUBERNETES_HOSTS_H_

#include <optional>
#include <string>
#include <vector>

#include "core/cluster/text/nodes_conf.h"
#include "sim/inventory/describe/kubernetes_list.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {

// The first three have one entry per node of the layout, which is empty if the list does not tell.
struct KubernetesHosts {
  std::vector<std::string> host_of;
  std::vector<std::string> zone_of;
  std::vector<std::optional<KubernetesPod>> pod_of = {};
  // The pods that match no node, although they belong to the same workloads as those that do.
  // If no node matches anything, they are the pods that look like servers.
  std::vector<KubernetesPod> other_pods = {};
};

// A node is matched by its announced host name, else by a pod's address, else by the address of a
// Kubernetes node. It is an error if a node matches pods on several hosts, or nothing, unless its
// address may be outdated: it is failed, suspected or disconnected, or it is `myself` and all
// others are.
Parsed<KubernetesHosts> FindKubernetesHosts(const KubernetesList& list, const NodesConf& layout);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_DESCRIBE_KUBERNETES_HOSTS_H_
