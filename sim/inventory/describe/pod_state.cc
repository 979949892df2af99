#include "sim/inventory/describe/pod_state.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/base/strings.h"

namespace gossamer::sim {
namespace {

bool HasAnyPart(std::string_view text, const std::vector<std::string_view>& parts) {
  return std::ranges::any_of(parts,
                             [&](std::string_view part) { return text.find(part) != text.npos; });
}

bool IsToolName(std::string_view name) {
  return HasAnyPart(name, {"exporter", "metrics", "operator", "sentinel", "insight", "commander",
                           "proxy", "client", "backup"});
}

// Returns why one of the containers does not run, or an empty text.
std::string ContainerProblem(const KubeJson& statuses) {
  for (const KubeJson& container : statuses) {
    for (const char* state : {"waiting", "terminated"}) {
      std::string reason = JsonString(JsonField(JsonField(container, "state"), state), "reason");
      if (!reason.empty() && reason != "Completed" && reason != "PodInitializing") return reason;
    }
  }
  return "";
}

std::string PodStatusText(const KubeJson& status) {
  if (std::string reason = JsonString(status, "reason"); !reason.empty()) return reason;
  const std::string init = ContainerProblem(JsonField(status, "initContainerStatuses"));
  if (!init.empty()) return "Init:" + init;
  std::string text = ContainerProblem(JsonField(status, "containerStatuses"));
  if (text.empty()) text = JsonString(status, "phase");
  return text == "Succeeded" ? "Completed" : text;
}

std::optional<bool> PodIsReady(const KubeJson& status) {
  for (const KubeJson& condition : JsonField(status, "conditions")) {
    if (JsonString(condition, "type") == "Ready") return JsonString(condition, "status") == "True";
  }
  if (JsonString(status, "phase") == "Pending") return false;
  std::optional<bool> ready;
  for (const KubeJson& container : JsonField(status, "containerStatuses")) {
    const KubeJson& value = JsonField(container, "ready");
    if (value.is_boolean()) ready = ready.value_or(true) && value.get<bool>();
  }
  return ready;
}

std::vector<const KubeJson*> ServerContainers(const KubeJson& spec) {
  std::vector<const KubeJson*> servers;
  for (const KubeJson& container : JsonField(spec, "containers")) {
    const std::string image = JsonString(container, "image");
    if (IsServerName(JsonString(container, "name") + " " + image.substr(image.rfind('/') + 1))) {
      servers.push_back(&container);
    }
  }
  return servers;
}

// Returns the data directory that the command line or the environment sets, or an empty text.
std::string StatedDataDirectory(const KubeJson& container) {
  std::string command;
  for (const char* key : {"command", "args"}) {
    for (const KubeJson& word : JsonField(container, key)) {
      if (word.is_string()) command += " " + word.get<std::string>();
    }
  }
  const std::vector<std::string_view> words = SplitWords(command, " \n\"'");
  for (size_t i = 1; i < words.size(); ++i) {
    if (words[i - 1] == "--dir" && words[i].starts_with('/')) return std::string(words[i]);
  }
  for (const KubeJson& variable : JsonField(container, "env")) {
    const std::string name = JsonString(variable, "name");
    if (name == "VALKEY_DATA_DIR" || name == "REDIS_DATA_DIR") return JsonString(variable, "value");
  }
  return "";
}

PodVolume KindOfVolume(const KubeJson& volume) {
  for (const char* key : {"persistentVolumeClaim", "hostPath", "nfs"}) {
    if (volume.contains(key)) return PodVolume::kPersistent;
  }
  for (const char* key :
       {"emptyDir", "ephemeral", "configMap", "secret", "projected", "downwardAPI"}) {
    if (volume.contains(key)) return PodVolume::kEphemeral;
  }
  return PodVolume::kUnknown;
}

// The kinds of a container's volumes by mount path, which ends with a slash.
using Mounts = std::map<std::string, PodVolume>;

Mounts MountsOf(const KubeJson& spec, const KubeJson& container) {
  std::map<std::string, PodVolume> by_name;
  for (const KubeJson& volume : JsonField(spec, "volumes")) {
    by_name[JsonString(volume, "name")] = KindOfVolume(volume);
  }
  Mounts mounts;
  for (const KubeJson& mount : JsonField(container, "volumeMounts")) {
    const std::string path = JsonString(mount, "mountPath");
    if (path.empty() || JsonField(mount, "readOnly") == true) continue;
    mounts[path.ends_with('/') ? path : path + "/"] = by_name[JsonString(mount, "name")];
  }
  return mounts;
}

std::optional<PodVolume> VolumeAt(const Mounts& mounts, const std::string& directory) {
  const std::string path = directory + "/";
  std::optional<PodVolume> innermost;
  for (const auto& [mount, kind] : mounts) {
    if (path.starts_with(mount)) innermost = kind;
  }
  return innermost;
}

PodVolume DataVolume(const KubeJson& spec, const KubeJson& container) {
  // The API server sets dnsPolicy in every pod, so a spec without it was trimmed.
  if (!container.contains("volumeMounts") && !spec.contains("dnsPolicy")) {
    return PodVolume::kUnknown;
  }
  const Mounts mounts = MountsOf(spec, container);
  const std::string stated = StatedDataDirectory(container);
  if (!stated.empty()) return VolumeAt(mounts, stated).value_or(PodVolume::kEphemeral);
  const std::string usual[] = {"/bitnami/valkey/data", "/bitnami/redis/data",
                               JsonString(container, "workingDir"), "/data"};
  std::set<PodVolume> kinds;
  for (const std::string& directory : usual) {
    if (const std::optional<PodVolume> kind = VolumeAt(mounts, directory)) kinds.insert(*kind);
  }
  if (kinds.empty()) {
    // A configuration file can put the directory on any volume, or on none.
    kinds.insert(PodVolume::kEphemeral);
    for (const auto& [mount, kind] : mounts) kinds.insert(kind);
  }
  return kinds.size() == 1 ? *kinds.begin() : PodVolume::kUnknown;
}

}  // namespace

const KubeJson& JsonField(const KubeJson& object, const char* key) {
  static const KubeJson kNull;
  const auto found = object.find(key);
  return found == object.end() ? kNull : *found;
}

std::string JsonString(const KubeJson& object, const char* key) {
  const KubeJson& value = JsonField(object, key);
  return value.is_string() ? value.get<std::string>() : "";
}

bool IsServerName(std::string_view name) {
  return HasAnyPart(name, {"valkey", "redis", "gossamer"}) && !IsToolName(name);
}

void ReadPodState(const KubeJson& item, KubernetesPod* pod) {
  const KubeJson& spec = JsonField(item, "spec");
  const KubeJson& status = JsonField(item, "status");
  pod->ready = PodIsReady(status);
  pod->status = pod->terminating ? "Terminating" : PodStatusText(status);
  pod->host_network = JsonField(spec, "hostNetwork") == true;
  const KubeJson& containers = JsonField(spec, "containers");
  std::vector<const KubeJson*> servers = ServerContainers(spec);
  pod->runs_server = containers.empty() ? IsServerName(pod->name) : !servers.empty();
  if (containers.size() == 1) servers = {&containers.front()};
  if (servers.size() == 1) pod->volume = DataVolume(spec, *servers[0]);
}

}  // namespace gossamer::sim
