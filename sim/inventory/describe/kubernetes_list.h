// ReadKubernetesList() reads the saved output of `kubectl get pods,nodes`, as JSON or as tables.
//
// The input is untrusted, and so are the texts in the result. SOURCE:
// tools/manual/simulator/input.md. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_INVENTORY_DESCRIBE_KUBERNETES_LIST_H_
#define GOSSAMER_SIM_INVENTORY_DESCRIBE_KUBERNETES_LIST_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace gossamer::sim {

// Whether the server's data directory survives the replacement of its pod. Tables do not show it.
enum class PodVolume : uint8_t { kUnknown, kEphemeral, kPersistent };

// Addresses are in the form of CanonicalIp. Texts that the list does not have are empty.
struct KubernetesPod {
  std::string name;
  std::string name_space;
  std::vector<std::string> ips;
  std::string node;
  std::string zone;
  bool terminating = false;
  std::optional<bool> ready = std::nullopt;
  std::string status = {};  // as kubectl shows it: "Running", "Pending", "CrashLoopBackOff"
  bool host_network = false;
  PodVolume volume = PodVolume::kUnknown;
  bool runs_server = false;  // an image, or in a table its name, suggests Valkey or Redis
};

struct KubernetesNode {
  std::string name;
  std::vector<std::string> ips;
  std::string zone;
};

struct KubernetesList {
  // Only pods that are on a node and have not finished: the address of a finished pod may already
  // belong to another one.
  std::vector<KubernetesPod> pods;
  std::vector<KubernetesNode> nodes;              // a name can appear more than once
  std::vector<KubernetesPod> inactive_pods = {};  // not scheduled yet, or finished
};

// Appends the pods and nodes in `bytes` to *list and skips other resources. Returns what is wrong,
// or an empty string. It is an error if there is neither a pod nor a node.
std::string ReadKubernetesList(std::string_view bytes, KubernetesList* list);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_DESCRIBE_KUBERNETES_LIST_H_
