#include "sim/inventory/describe/kubernetes_list.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "core/base/strings.h"
#include "core/cluster/text/ip_literal.h"
#include "nlohmann/json.hpp"
#include "sim/inventory/describe/pod_state.h"
#include "sim/scenario/layout/terminal_text.h"
#include "sim/scenario/types/file_text.h"

namespace gossamer::sim {
namespace {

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
  pod.name = JsonString(metadata, "name");
  pod.name_space = JsonString(metadata, "namespace");
  pod.zone = ZoneOfMetadata(metadata);
  pod.terminating = !JsonString(metadata, "deletionTimestamp").empty();
  AddIpAddress(JsonString(status, "podIP"), &pod.ips);
  for (const KubeJson& ip : JsonField(status, "podIPs")) {
    AddIpAddress(JsonString(ip, "ip"), &pod.ips);
  }
  ReadPodState(item, &pod);
  if (pod.node.empty() || HasFinished(JsonString(status, "phase"))) {
    list->inactive_pods.push_back(std::move(pod));
    return;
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
    if ((kind == "Pod" || kind == "PodList") && !item.contains("items")) AddJsonPod(item, list);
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

  // Assigns the words of a line without a heading to `columns`. Labels come last.
  KubectlRow(const std::vector<std::string_view>& columns,
             const std::vector<std::string_view>& words) {
    for (size_t i = 0; i < std::min(columns.size(), words.size()); ++i) {
      if (words[i] != "<none>") values_.emplace_back(columns[i], words[i]);
    }
    if (words.size() > columns.size()) values_.emplace_back("LABELS", words.back());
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

// Reads a cell such as "1/2".
std::optional<bool> AllReady(std::string_view cell) {
  const size_t slash = cell.find('/');
  uint64_t ready = 0;
  uint64_t total = 0;
  if (slash == cell.npos || !ParseU64(cell.substr(0, slash), &ready) ||
      !ParseU64(cell.substr(slash + 1), &total)) {
    return std::nullopt;
  }
  return ready == total;
}

void AddTablePod(const KubectlRow& row, KubernetesList* list) {
  KubernetesPod pod;
  pod.node = row.Get("NODE");
  pod.status = row.Get("STATUS");
  pod.ready = AllReady(row.Get("READY"));
  if (pod.node.empty() && !pod.ready.has_value()) return;
  pod.name = row.Name();
  pod.runs_server = IsServerName(pod.name);
  pod.name_space = row.Get("NAMESPACE");
  pod.zone = row.Zone();
  // A table does not say whether a pod with an error will run again.
  pod.terminating = row.Get("STATUS") == "Terminating" || row.Get("STATUS") == "Error" ||
                    row.Get("STATUS") == "OOMKilled";
  for (const std::string_view ip : SplitWords(row.Get("IP"), ",")) AddIpAddress(ip, &pod.ips);
  const bool inactive = pod.node.empty() || HasFinished(pod.status);
  (inactive ? list->inactive_pods : list->pods).push_back(std::move(pod));
}

void AddTableNode(const KubectlRow& row, KubernetesList* list) {
  KubernetesNode node{row.Name(), {}, row.Zone()};
  AddIpAddress(row.Get("INTERNAL-IP"), &node.ips);
  AddIpAddress(row.Get("EXTERNAL-IP"), &node.ips);
  // A name with a blank is a shell prompt or a message between the tables.
  if (node.name.empty() || node.name.find(' ') != std::string::npos) return;
  list->nodes.push_back(std::move(node));
}

// Reads a line that grep or --no-headers left without a heading, by kubectl's usual columns.
// Returns false for a pod without the columns of -o wide.
bool AddBareRow(std::string_view line, KubernetesList* list) {
  std::vector<std::string_view> words = SplitWords(line, " \t");
  // RESTARTS can be "3 (2m ago)", and ">" is a Markdown quote.
  std::erase_if(words, [](std::string_view word) {
    return word.starts_with('(') || word == "ago)" || word == ">";
  });
  std::vector<std::string_view> columns = {"NAME", "READY", "STATUS", "RESTARTS",
                                           "AGE",  "IP",    "NODE"};
  if (words.size() > 2 && AllReady(words[2]).has_value()) {
    columns.insert(columns.begin(), "NAMESPACE");
  }
  const KubectlRow pod(columns, words);
  const std::string_view status = pod.Get("STATUS");
  if (AllReady(pod.Get("READY")).has_value() && !status.empty() && status[0] >= 'A') {
    if (words.size() < columns.size()) return false;
    AddTablePod(pod, list);
    return true;
  }
  columns = {"NAME", "STATUS", "ROLES", "AGE", "VERSION"};
  if (words.size() > columns.size() + 1) {
    columns.insert(columns.end(), {"INTERNAL-IP", "EXTERNAL-IP"});
  }
  const KubectlRow node(columns, words);
  if (node.Get("STATUS").find("Ready") != line.npos && node.Get("VERSION").starts_with('v')) {
    AddTableNode(node, list);
  }
  return true;
}

std::string ReadKubernetesTables(std::string_view text, KubernetesList* list) {
  std::vector<TableCell> heading;
  const auto has = [&](std::string_view column) {
    return std::ranges::find(heading, column, &TableCell::text) != heading.end();
  };
  const size_t pods_before = list->pods.size();
  bool narrow = false;
  for (const std::string_view line : SplitWords(text, "\r\n")) {
    const std::vector<TableCell> cells = SplitTableLine(line);
    if (cells.empty()) continue;
    const std::string_view first = cells.front().text;
    if (first == "NAME" || first == "NAMESPACE") {
      heading = cells;
      narrow |= has("RESTARTS") && !has("NODE");
    } else if (first.find("kubectl ") != first.npos) {
      heading.clear();
    } else if (has("IP") && has("NODE")) {
      AddTablePod(KubectlRow(heading, cells), list);
    } else if (has("ROLES")) {
      AddTableNode(KubectlRow(heading, cells), list);
    } else if (heading.empty()) {
      narrow |= !AddBareRow(line, list);
    }
  }
  if (!narrow || list->pods.size() > pods_before) return "";
  return "its pods have no columns IP and NODE; add -o wide or -o json to kubectl get";
}

size_t ItemCount(const KubernetesList& list) {
  return list.pods.size() + list.inactive_pods.size() + list.nodes.size();
}

}  // namespace

std::string ReadKubernetesList(std::string_view bytes, KubernetesList* list) {
  const std::string text = WithoutColours(TextOfFile(bytes));
  const size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string::npos) return "it is empty; " + std::string(kKubectlHelp);
  if (text.starts_with("apiVersion:")) return "it is YAML; " + std::string(kKubectlHelp);
  const size_t before = ItemCount(*list);
  std::string error =
      text[first] == '{' ? ReadKubernetesJson(text, list) : ReadKubernetesTables(text, list);
  if (!error.empty() || ItemCount(*list) > before) return error;
  return "it lists no running pod and no node; " + std::string(kKubectlHelp);
}

}  // namespace gossamer::sim
