// ReadPodState() reads the status and the data volume of a Kubernetes pod from its JSON.
//
// The input is untrusted. Thread safety: pure functions. Errors: none; what is missing or has
// another type stays unknown.
#ifndef GOSSAMER_SIM_INVENTORY_DESCRIBE_POD_STATE_H_
#define GOSSAMER_SIM_INVENTORY_DESCRIBE_POD_STATE_H_

#include <string>
#include <string_view>

#include "nlohmann/json.hpp"
#include "sim/inventory/describe/kubernetes_list.h"

namespace gossamer::sim {

using KubeJson = nlohmann::json;

// These return null, or an empty text, if `object` is no object or lacks the key.
const KubeJson& JsonField(const KubeJson& object, const char* key);
std::string JsonString(const KubeJson& object, const char* key);

// Returns true if the name of a pod, container or image suggests a server, and not one of its
// tools.
bool IsServerName(std::string_view name);

// Sets ready, status, host_network, volume and runs_server. REQUIRES: name and terminating are set.
void ReadPodState(const KubeJson& item, KubernetesPod* pod);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_DESCRIBE_POD_STATE_H_
