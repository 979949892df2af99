#include "sim/inventory/describe/cluster_description.h"

#include <set>
#include <string_view>
#include <utility>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/text/ip_literal.h"
#include "sim/inventory/describe/cluster_placement.h"
#include "sim/inventory/describe/cluster_settings.h"
#include "sim/inventory/describe/node_labels.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/layout/node_lines.h"
#include "sim/scenario/types/diagnostics.h"

namespace gossamer::sim {
namespace {

// A Topology is a node list as text and as data, which stay in step when a node is changed.
class Topology {
 public:
  Topology(std::string text, std::string name) : text_(std::move(text)), name_(std::move(name)) {}

  // Returns what is wrong with the text, or an empty string.
  std::string Parse() {
    auto parsed = ParseLayout(text_, name_);
    if (!parsed.ok()) return std::string(ToStd(parsed.status().message()));
    layout_ = *std::move(parsed);
    return "";
  }

  // Replaces the address of each node up to its last colon before '@', and adds flags. The layout
  // follows at the next Parse(). REQUIRES: the text could be parsed.
  void Change(const std::vector<size_t>& nodes, const std::string& ip,
              std::string_view more_flags) {
    std::set<std::string> ids;
    for (const size_t line : nodes) ids.insert(layout_.nodes[line].name.str());
    const auto lines = FindNodeLines(text_, name_);
    if (!lines.ok()) return;
    text_.clear();
    for (const NumberedLine& numbered : *lines) {
      const std::vector<std::string_view> words = SplitWords(numbered.text);
      std::vector<std::string> fields(words.begin(), words.end());
      if (fields.size() > 2 && ids.contains(fields[0])) {
        fields[1].replace(0, fields[1].rfind(':', fields[1].find_first_of("@,")), ip);
        fields[2] += more_flags;
      }
      text_ += Joined(fields, " ") + "\n";
    }
  }

  const std::string& text() const { return text_; }
  const NodesConf& layout() const { return layout_; }

 private:
  std::string text_;
  std::string name_;
  NodesConf layout_;
};

// A node that restarts with a new address can keep reporting the old one for itself.
std::string CorrectOwnAddress(const std::string& own_ip, Topology* topology,
                              std::vector<std::string>* assumptions) {
  const size_t myself = topology->layout().myself();
  if (myself == topology->layout().nodes.size() || !CanonicalIp(own_ip)) return "";
  const NodesConfNode& node = topology->layout().nodes[myself];
  if (node.address.endpoint.ip.view() == own_ip) return "";
  assumptions->push_back("The node that calls itself " + NodeLabel(node) +
                         " is known to others as " + own_ip + "; that address is used.");
  topology->Change({myself}, own_ip, "");
  return topology->Parse();
}

}  // namespace

Parsed<ClusterDescription> DescribeCluster(const ClusterSources& sources) {
  ClusterDescription description;
  Topology topology(sources.nodes, sources.name);
  std::string error = topology.Parse();
  if (error.empty()) error = CorrectOwnAddress(sources.own_ip, &topology, &description.assumptions);
  if (!error.empty()) return UnitError{error, ""};

  const Parsed<ClusterPlacement> placement = PlaceCluster(sources, topology.layout());
  if (!placement.ok()) return placement.error();
  // A node without an address needs neither a host nor a zone, so none has to be made up.
  if (!placement.value().unplaced.empty()) {
    topology.Change(placement.value().unplaced, "", ",noaddr");
    error = topology.Parse();
  }
  if (!error.empty()) return UnitError{error, ""};

  description.scenario.nodes = topology.text();
  description.scenario.nodes_file = sources.name;
  description.scenario.zones = placement.value().zones;
  description.scenario.hosts = placement.value().hosts;
  DescribeSettings(sources, topology.layout(), &description);
  for (const std::string& assumption : placement.value().assumptions) {
    description.assumptions.push_back(assumption);
  }
  for (std::string& assumption : description.assumptions) assumption = Printable(assumption);
  return description;
}

}  // namespace gossamer::sim
