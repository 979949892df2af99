#include "sim/scenario/layout/kubernetes_list.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "core/base/strings.h"
#include "core/cluster/text/ip_literal.h"
#include "nlohmann/json.hpp"
#include "sim/scenario/types/file_text.h"

namespace gossamer::sim {
namespace {

using KubeJson = nlohmann::json;

constexpr const char* kZoneLabels[] = {"topology.kubernetes.io/zone",
                                       "failure-domain.beta.kubernetes.io/zone"};
constexpr std::string_view kKubectlHelp =
    "expected the output of kubectl get pods,nodes -o json or -o wide";
// These are phases in JSON and words of the column STATUS.
constexpr std::string_view kFinishedStates[] = {"Succeeded", "Failed", "Completed", "Evicted",
                                                "ContainerStatusUnknown"};
// kubectl's tables have about ten columns.
constexpr size_t kMaxTableColumns = 64;

bool HasFinished(std::string_view state) {
  return std::ranges::find(kFinishedStates, state) != std::end(kFinishedStates);
}

void AddIpAddress(std::string_view text, std::vector<std::string>* ips) {
  std::optional<std::string> ip = CanonicalIp(text);
  if (ip) ips->push_back(*std::move(ip));
}

// Returns null if `object` is no object or lacks the key.
const KubeJson& JsonField(const KubeJson& object, const char* key) {
  static const KubeJson kNull;
  const auto found = object.find(key);
  return found == object.end() ? kNull : *found;
}

std::string JsonString(const KubeJson& object, const char* key) {
  const KubeJson& value = JsonField(object, key);
  return value.is_string() ? value.get<std::string>() : "";
}

std::string ZoneOfMetadata(const KubeJson& metadata) {
  for (const char* label : kZoneLabels) {
    std::string zone = JsonString(JsonField(metadata, "labels"), label);
    if (!zone.empty()) return zone;
  }
  return "";
}

void AddJsonPod(const KubeJson& item, KubernetesList* list) {
  const KubeJson& metadata = JsonField(item, "metadata");
  const KubeJson& status = JsonField(item, "status");
  KubernetesPod pod;
  pod.node = JsonString(JsonField(item, "spec"), "nodeName");
  if (pod.node.empty() || HasFinished(JsonString(status, "phase"))) return;
  pod.name = JsonString(metadata, "name");
  pod.name_space = JsonString(metadata, "namespace");
  pod.zone = ZoneOfMetadata(metadata);
  pod.terminating = !JsonString(metadata, "deletionTimestamp").empty();
  AddIpAddress(JsonString(status, "podIP"), &pod.ips);
  for (const KubeJson& ip : JsonField(status, "podIPs")) {
    AddIpAddress(JsonString(ip, "ip"), &pod.ips);
  }
  KubernetesNode node{pod.node, {}, ""};
  AddIpAddress(JsonString(status, "hostIP"), &node.ips);
  if (!node.ips.empty()) list->nodes.push_back(std::move(node));
  list->pods.push_back(std::move(pod));
}

void AddJsonNode(const KubeJson& item, KubernetesList* list) {
  const KubeJson& metadata = JsonField(item, "metadata");
  KubernetesNode node{JsonString(metadata, "name"), {}, ZoneOfMetadata(metadata)};
  for (const KubeJson& address : JsonField(JsonField(item, "status"), "addresses")) {
    AddIpAddress(JsonString(address, "address"), &node.ips);
  }
  if (!node.name.empty()) list->nodes.push_back(std::move(node));
}

std::string ReadKubernetesJson(const std::string& text, KubernetesList* list) {
  const KubeJson root = KubeJson::parse(text, nullptr, /*allow_exceptions=*/false);
  if (root.is_discarded()) {
    return "it is not one complete JSON document; save each kubectl command to a file of its own";
  }
  const auto add = [&](const KubeJson& item, const std::string& kind) {
    if (kind == "Pod" || kind == "PodList") AddJsonPod(item, list);
    if (kind == "Node" || kind == "NodeList") AddJsonNode(item, list);
  };
  const std::string root_kind = JsonString(root, "kind");
  add(root, root_kind);
  for (const KubeJson& item : JsonField(root, "items")) {
    // The API server's own lists name the kind once, at the top.
    const std::string kind = JsonString(item, "kind");
    add(item, kind.empty() ? root_kind : kind);
  }
  return "";
}

struct TableCell {
  size_t offset = 0;
  std::string_view text;
};

// Splits at tabs and at two or more blanks. One blank is part of a cell, as in "3 (5d ago)".
std::vector<TableCell> SplitTableLine(std::string_view line) {
  std::vector<TableCell> cells;
  size_t begin = line.find_first_not_of(" \t");
  while (begin != std::string_view::npos && cells.size() < kMaxTableColumns) {
    const size_t end = std::min({line.find("  ", begin), line.find('\t', begin), line.size()});
    std::string_view text = line.substr(begin, end - begin);
    if (text.ends_with(' ')) text.remove_suffix(1);
    cells.push_back({begin, text});
    begin = line.find_first_not_of(" \t", end);
  }
  return cells;
}

// A KubectlRow is a line of a table, with its cells assigned to the columns of the heading.
class KubectlRow {
 public:
  KubectlRow(const std::vector<TableCell>& heading, const std::vector<TableCell>& cells) {
    for (size_t i = 0; i < cells.size(); ++i) {
      // Columns can widen within a long list, so offsets count only where cells are empty.
      const auto column = cells.size() == heading.size()
                              ? heading.begin() + static_cast<std::ptrdiff_t>(i)
                              : std::ranges::find(heading, cells[i].offset, &TableCell::offset);
      if (column == heading.end() || cells[i].text == "<none>") continue;
      values_.emplace_back(column->text, cells[i].text);
    }
  }

  // Returns an empty text for an empty or missing cell.
  std::string_view Get(std::string_view column) const {
    for (const auto& [name, value] : values_) {
      if (name == column) return value;
    }
    return "";
  }

  // Returns the name without the "pod/" that it has when several kinds are listed.
  std::string Name() const {
    const std::string_view name = Get("NAME");
    return std::string(name.substr(name.find('/') + 1));
  }

  std::string Zone() const {
    for (const char* label : kZoneLabels) {
      const std::string prefix = std::string(label) + "=";
      for (const std::string_view pair : SplitWords(Get("LABELS"), ",")) {
        if (pair.starts_with(prefix)) return std::string(pair.substr(prefix.size()));
      }
    }
    return std::string(Get("ZONE"));
  }

 private:
  std::vector<std::pair<std::string_view, std::string_view>> values_;
};

void AddTablePod(const KubectlRow& row, KubernetesList* list) {
  KubernetesPod pod;
  pod.node = row.Get("NODE");
  if (pod.node.empty() || HasFinished(row.Get("STATUS"))) return;
  pod.name = row.Name();
  pod.name_space = row.Get("NAMESPACE");
  pod.zone = row.Zone();
  // A table does not say whether a pod with an error will run again.
  pod.terminating = row.Get("STATUS") == "Terminating" || row.Get("STATUS") == "Error" ||
                    row.Get("STATUS") == "OOMKilled";
  for (const std::string_view ip : SplitWords(row.Get("IP"), ",")) AddIpAddress(ip, &pod.ips);
  list->pods.push_back(std::move(pod));
}

void AddTableNode(const KubectlRow& row, KubernetesList* list) {
  KubernetesNode node{row.Name(), {}, row.Zone()};
  AddIpAddress(row.Get("INTERNAL-IP"), &node.ips);
  AddIpAddress(row.Get("EXTERNAL-IP"), &node.ips);
  // A name with a blank is a shell prompt or a message between the tables.
  if (node.name.empty() || node.name.find(' ') != std::string::npos) return;
  list->nodes.push_back(std::move(node));
}

std::string ReadKubernetesTables(std::string_view text, KubernetesList* list) {
  std::vector<TableCell> heading;
  const auto has = [&](std::string_view column) {
    return std::ranges::find(heading, column, &TableCell::text) != heading.end();
  };
  for (const std::string_view line : SplitWords(text, "\r\n")) {
    const std::vector<TableCell> cells = SplitTableLine(line);
    if (cells.empty()) continue;
    const std::string_view first = cells.front().text;
    if (first.starts_with("NAME ") || first.starts_with("NAMESPACE NAME")) {
      return "its columns are only one blank apart; expected kubectl's output unchanged";
    }
    if (first == "NAME" || first == "NAMESPACE") {
      heading = cells;
      if (has("RESTARTS") && !has("NODE")) {
        return "its pods have no columns IP and NODE; add -o wide or -o json to kubectl get";
      }
    } else if (has("IP") && has("NODE")) {
      AddTablePod(KubectlRow(heading, cells), list);
    } else if (has("ROLES")) {
      AddTableNode(KubectlRow(heading, cells), list);
    }
  }
  return "";
}

}  // namespace

std::string ReadKubernetesList(std::string_view bytes, KubernetesList* list) {
  const std::string text = TextOfFile(bytes);
  const size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string::npos) return "it is empty; " + std::string(kKubectlHelp);
  if (text.starts_with("apiVersion:")) return "it is YAML; " + std::string(kKubectlHelp);
  const size_t before = list->pods.size() + list->nodes.size();
  std::string error =
      text[first] == '{' ? ReadKubernetesJson(text, list) : ReadKubernetesTables(text, list);
  if (!error.empty() || list->pods.size() + list->nodes.size() > before) return error;
  return "it lists no running pod and no node; " + std::string(kKubectlHelp);
}

}  // namespace gossamer::sim
