#include "sim/inventory/describe/kubernetes_hosts.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "core/base/strings.h"
#include "core/bus/types.h"
#include "core/cluster/text/ip_literal.h"
#include "sim/inventory/describe/node_labels.h"
#include "sim/scenario/layout/layout.h"

namespace gossamer::sim {
namespace {

// The pods of a StatefulSet are NAME-0, NAME-1 and so on. Other pods end in five random characters.
bool EndsInOrdinal(std::string_view name) {
  constexpr size_t kMaxDigits = 4;
  const size_t dash = name.rfind('-');
  uint64_t ordinal = 0;
  return dash != name.npos && name.size() - dash - 1 <= kMaxDigits &&
         ParseU64(name.substr(dash + 1), &ordinal);
}

// Tables do not show owners, so names decide. One StatefulSet per shard counts as one workload.
std::string WorkloadOf(const KubernetesPod& pod) {
  std::string_view name = pod.name;
  const bool stateful = EndsInOrdinal(name);
  do {
    name = name.substr(0, name.rfind('-'));
  } while (EndsInOrdinal(name));
  return pod.name_space + "/" + std::string(name) + (stateful ? "" : "-*");
}

// The best matches for one address or name.
struct PodCandidates {
  // A stopped pod is still listed with an address that another one may have by now. On the host's
  // network, unrelated pods have the same address.
  void Add(const KubernetesPod& pod) {
    const bool running = pod.status.empty() || pod.status == "Running";
    const std::pair<int, bool> own(pod.terminating ? 0
                                   : running       ? 2
                                                   : 1,
                                   pod.runs_server || EndsInOrdinal(pod.name));
    const bool same_host = hosts.size() == 1 && hosts.contains(pod.node);
    const bool by_kind = same_host && own.second != rank.second;
    if (by_kind ? !own.second : own < rank) return;
    if (own != rank) *this = {own, {}, {}};
    hosts.insert(pod.node);
    pods.insert_or_assign(pod.name_space + "/" + pod.name, &pod);
  }

  std::pair<int, bool> rank = {0,
                               false};  // how alive the pods are, and whether they may be servers
  std::set<std::string> hosts;
  std::map<std::string, const KubernetesPod*> pods;  // a pod can be in several files
};

class KubernetesIndex {
 public:
  // `list` must outlive the index.
  explicit KubernetesIndex(const KubernetesList& list) {
    for (const KubernetesNode& node : list.nodes) {
      for (const std::string& ip : node.ips) by_node_ip_[ip].hosts.insert(node.name);
      if (!node.zone.empty()) zones_.emplace(node.name, node.zone);
    }
    for (const KubernetesPod& pod : list.pods) {
      for (const std::string& ip : pod.ips) by_pod_ip_[ip].Add(pod);
      if (!pod.zone.empty()) zones_.emplace(pod.node, pod.zone);
      by_name_[pod.name].Add(pod);
      by_name_[pod.name + "/" + pod.name_space].Add(pod);
    }
  }

  const PodCandidates& CandidatesOf(const NodesConfNode& node) const {
    // A pod keeps its name across restarts, while its old address can go to any other pod.
    const PodCandidates& named = CandidatesOfName(node.address.hostname);
    if (named.pods.size() == 1 && named.hosts.size() == 1) return named;
    const std::string ip = CanonicalIp(node.address.endpoint.ip.view()).value_or("");
    for (const auto* by_ip : {&by_pod_ip_, &by_node_ip_}) {
      if (const auto found = by_ip->find(ip); found != by_ip->end()) return found->second;
    }
    return named;
  }

  std::string ZoneOf(const std::string& host) const {
    const auto found = zones_.find(host);
    return found == zones_.end() ? "" : found->second;
  }

  // A table shows the host's network only by the pod's address.
  KubernetesPod WithNetwork(KubernetesPod pod) const {
    for (const std::string& ip : pod.ips) pod.host_network |= by_node_ip_.contains(ip);
    return pod;
  }

 private:
  // The DNS name of a StatefulSet's pod is POD.SERVICE.NAMESPACE.svc.DOMAIN, or a prefix of that.
  const PodCandidates& CandidatesOfName(std::string_view hostname) const {
    const std::vector<std::string_view> labels = SplitWords(hostname, ".");
    if (labels.empty()) return none_;
    const std::string name(labels[0]);
    auto found = by_name_.find(labels.size() < 3 ? name : name + "/" + std::string(labels[2]));
    if (found == by_name_.end()) found = by_name_.find(name + "/");
    return found == by_name_.end() ? none_ : found->second;
  }

  std::map<std::string, PodCandidates> by_pod_ip_;
  std::map<std::string, PodCandidates> by_node_ip_;
  std::map<std::string, PodCandidates> by_name_;  // NAME and NAME/NAMESPACE
  std::map<std::string, std::string> zones_;
  PodCandidates none_;
};

bool IsReachedAtItsAddress(const NodesConfNode& node) {
  return IsUp(node) && node.connected && (node.flags & flag::kPfail) == 0;
}

UnitError NoPodError(const KubernetesList& list, const NodesConf& layout,
                     const std::vector<size_t>& lines) {
  const std::string message = "no running pod has the address of " + NodeLabels(layout, lines);
  if (list.pods.empty() && list.inactive_pods.empty()) {
    return {message, "the list has only nodes; add kubectl get pods -o wide"};
  }
  if (lines.size() == 1 && lines.front() == layout.myself()) {
    return {message,
            "a restarted node can report its old address for itself, so read the cluster from "
            "another node, or save the pod list again"};
  }
  return {message,
          "expected a current pod list of the cluster's namespace (kubectl get pods,nodes -n "
          "NAMESPACE -o json); if the nodes announce service addresses, use --hosts and --zones"};
}

class PodMatcher {
 public:
  PodMatcher(const KubernetesList& list, const NodesConf& layout)
      : list_(list), layout_(layout), index_(list) {
    found_.host_of.resize(layout.nodes.size());
    found_.zone_of.resize(layout.nodes.size());
    found_.pod_of.resize(layout.nodes.size());
  }

  Parsed<KubernetesHosts> Run() {
    const bool isolated = layout_.nodes.size() > 1 &&
                          std::ranges::count_if(layout_.nodes, IsReachedAtItsAddress) == 1;
    const size_t myself = layout_.myself();
    std::vector<size_t> doubtful;
    for (size_t line = 0; line < layout_.nodes.size(); ++line) {
      const NodesConfNode& node = layout_.nodes[line];
      if (!Runs(node)) continue;
      if (!IsReachedAtItsAddress(node) || (isolated && line == myself)) {
        doubtful.push_back(line);
      } else if (const std::optional<UnitError> error = MatchCurrent(line)) {
        return *error;
      }
    }
    for (const size_t line : doubtful) MatchDoubtful(line);
    FindOtherPods();
    if (unmatched_ == std::vector{myself}) MatchByElimination(myself);
    if (!unmatched_.empty()) return NoPodError(list_, layout_, unmatched_);
    return std::move(found_);
  }

 private:
  void Assign(size_t line, const PodCandidates& match) {
    found_.host_of[line] = *match.hosts.begin();
    found_.zone_of[line] = index_.ZoneOf(found_.host_of[line]);
    used_.insert(&match);
    if (match.pods.size() != 1) return;
    const KubernetesPod& pod = *match.pods.begin()->second;
    found_.pod_of[line] = index_.WithNetwork(pod);
    workloads_.insert(WorkloadOf(pod));
  }

  std::optional<UnitError> MatchCurrent(size_t line) {
    const PodCandidates& match = index_.CandidatesOf(layout_.nodes[line]);
    if (match.hosts.size() > 1) {
      return UnitError{NodeLabel(layout_.nodes[line]) + " matches pods on " +
                           Quoted(*match.hosts.begin()) + " and on " +
                           Quoted(*match.hosts.rbegin()),
                       "expected the pods of one Kubernetes cluster at one time"};
    }
    if (match.hosts.empty()) {
      unmatched_.push_back(line);
    } else {
      Assign(line, match);
    }
    return std::nullopt;
  }

  // An outdated address can belong to an unrelated pod by now.
  void MatchDoubtful(size_t line) {
    const PodCandidates& match = index_.CandidatesOf(layout_.nodes[line]);
    if (match.hosts.size() != 1) return;
    if (match.pods.empty() || match.rank.second ||
        workloads_.contains(WorkloadOf(*match.pods.begin()->second))) {
      Assign(line, match);
    }
  }

  // A node that does not show its own address runs in the only pod that is left.
  void MatchByElimination(size_t line) {
    if (!HasSpareIp(layout_.nodes[line]) || found_.other_pods.size() != 1) return;
    const KubernetesPod& pod = found_.other_pods[0];
    if (pod.node.empty()) return;
    found_.host_of[line] = pod.node;
    found_.zone_of[line] = index_.ZoneOf(pod.node);
    found_.pod_of[line] = pod;
    found_.other_pods.clear();
    unmatched_.clear();
  }

  // Takes the workloads that look like servers, or else the only StatefulSet.
  void GuessWorkloads() {
    std::set<std::string> stateful;
    for (const auto* pods : {&list_.pods, &list_.inactive_pods}) {
      for (const KubernetesPod& pod : *pods) {
        if (pod.runs_server) workloads_.insert(WorkloadOf(pod));
        if (EndsInOrdinal(pod.name)) stateful.insert(WorkloadOf(pod));
      }
    }
    if (workloads_.empty() && stateful.size() == 1) workloads_ = stateful;
  }

  void FindOtherPods() {
    if (used_.empty()) GuessWorkloads();
    std::set<std::string> seen;
    for (const PodCandidates* match : used_) {
      for (const auto& [name, pod] : match->pods) seen.insert(name);
    }
    const auto add = [&](const KubernetesPod& pod) {
      if (workloads_.contains(WorkloadOf(pod)) &&
          seen.insert(pod.name_space + "/" + pod.name).second) {
        found_.other_pods.push_back(index_.WithNetwork(pod));
      }
    };
    for (const KubernetesPod& pod : list_.pods) add(pod);
    for (const KubernetesPod& pod : list_.inactive_pods) {
      // Other finished pods have been replaced under a new name.
      if (pod.node.empty() || EndsInOrdinal(pod.name)) add(pod);
    }
  }

  const KubernetesList& list_;
  const NodesConf& layout_;
  const KubernetesIndex index_;
  KubernetesHosts found_;
  std::vector<size_t> unmatched_;
  // lint: allow(pointer-key) it only fills a set of names, so its order has no effect
  std::set<const PodCandidates*> used_;
  std::set<std::string> workloads_;
};

}  // namespace

Parsed<KubernetesHosts> FindKubernetesHosts(const KubernetesList& list, const NodesConf& layout) {
  return PodMatcher(list, layout).Run();
}

}  // namespace gossamer::sim
