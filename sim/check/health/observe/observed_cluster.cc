#include "sim/check/health/observe/observed_cluster.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/bus/types.h"
#include "core/cluster/text/ip_literal.h"
#include "sim/check/health/common/enumeration.h"
#include "sim/check/health/observe/read_traits.h"
#include "sim/inventory/describe/cluster_address.h"
#include "sim/inventory/describe/kubernetes_hosts.h"
#include "sim/scenario/layout/layout.h"

namespace gossamer::sim::audit {
namespace {

constexpr uint16_t kRoleFlags = flag::kPrimary | flag::kReplica | flag::kNoFailover;

void ReplaceFlags(uint16_t mask, uint16_t flags, NodesConfNode* line) {
  line->flags = static_cast<uint16_t>((line->flags & ~mask) | (flags & mask));
}

const NodesConfNode* LineIn(const NodesConf* view, const NodeName& name) {
  if (view == nullptr) return nullptr;
  const auto found = std::ranges::find(view->nodes, name, &NodesConfNode::name);
  return found == view->nodes.end() ? nullptr : &*found;
}

// A node that is loading at its start still has the view of its nodes.conf.
void DropViewsOfLoadingNodes(ClusterSources* sources, NodesConf* view) {
  const size_t myself = view->myself();
  bool outdated = false;
  const NodesConf* current = nullptr;
  for (auto& [id, report] : sources->reports) {
    if (FieldText(report.info, "loading") != "1") {
      if (report.contact == Contact::kAnswered && report.view != nullptr)
        current = report.view.get();
      continue;
    }
    report.view = nullptr;
    report.cluster_info.clear();
    outdated |= myself < view->nodes.size() && view->nodes[myself].name.view() == id;
  }
  if (!outdated || current == nullptr) return;
  *view = *current;
  sources->own_ip.clear();
}

// Only without cluster-require-full-coverage is the state ok while slots have no server.
bool ShowsPartialCoverage(const ObservedNode& node) {
  const ServerFields& info = node.report.cluster_info;
  return FieldText(info, "cluster_state") == "ok" &&
         (FieldNumber(info, "cluster_slots_fail") > 0u ||
          FieldNumber(info, "cluster_slots_assigned").value_or(kSlots) < kSlots);
}

class ClusterObserver {
 public:
  explicit ClusterObserver(ObservedCluster* cluster)
      : cluster_(*cluster), myself_(cluster->view.myself()) {
    cluster_.from_nodes_conf =
        cluster_.sources.nodes.find("vars currentEpoch") != std::string::npos;
    for (const NodesConfNode& line : cluster_.view.nodes) {
      read_at_ms_ = std::max({read_at_ms_, line.ping_sent_ms, line.pong_received_ms});
    }
  }

  void Run() {
    for (const NodesConfNode& line : cluster_.view.nodes) {
      if ((line.flags & flag::kHandshake) == 0) AddNode(line);
    }
    AssignSlots();
    LinkReplicas();
    FindLostAddresses();
    LabelNodes();
    ApplyConnectionErrors();
    FindUsualConfig();
    cluster_.partial = cluster_.sources.excerpt && HasGaps();
    cluster_.sources.nodes = SimulatedNodeList();
    cluster_.sources.own_ip.clear();
    FindPods();
  }

 private:
  bool IsRunning(const ObservedNode& node) const {
    const NodesConfNode& line = node.line;
    if (node.report.contact == Contact::kAnswered || (line.flags & flag::kMyself) != 0) return true;
    // A nodes.conf has the link states of the moment at which it was written.
    if (!IsSuspected(line) && Runs(line) && (line.connected || cluster_.from_nodes_conf))
      return true;
    if (cluster_.sources.saved && !IsSuspected(line) && OutlivesLink(node, line)) return true;
    // Its saved view may be from before it failed, unless the two nodes suspect each other.
    if (!cluster_.sources.saved || myself_ == cluster_.view.nodes.size()) return false;
    const NodesConfNode* seed = LineIn(node.report.view.get(), cluster_.view.nodes[myself_].name);
    return seed != nullptr && IsSuspected(*seed);
  }

  void AddNode(const NodesConfNode& line) {
    const ClusterSources& sources = cluster_.sources;
    cluster_.index_of.emplace(line.name, cluster_.nodes.size());
    ObservedNode& node = cluster_.nodes.emplace_back();
    node.line = line;
    const auto report = sources.reports.find(line.name.str());
    if (report != sources.reports.end()) node.report = report->second;
    node.up = IsRunning(node);
    if (!node.up || node.report.contact == Contact::kOtherServer) node.report.view = nullptr;
    if (!node.up && line.ping_sent_ms > 0) {
      node.down_for = Seconds(std::min(read_at_ms_ - line.ping_sent_ms, kEndless.ms()) / 1000);
    }
    TakeOwnLine(&node);
    if ((line.flags & flag::kMyself) != 0 && CanonicalIp(sources.own_ip)) {
      node.line.address.endpoint.ip = IpText::From(sources.own_ip);
    }
  }

  void TakeOwnLine(ObservedNode* node) const {
    NodesConfNode& line = node->line;
    const NodesConfNode* own = LineIn(node->report.view.get(), line.name);
    if (own == nullptr) return;
    line.migrating = own->migrating;
    line.importing = own->importing;
    const bool moved =
        cluster_.sources.saved && IsSuspected(line) && !own->address.endpoint.ip.view().empty();
    if (!Runs(line) || moved) line.address = own->address;
    // Saved views can be of different times.
    if (cluster_.sources.saved) return;
    ReplaceFlags(kRoleFlags, own->flags, &line);
    line.replicaof = own->replicaof;
    line.config_epoch = own->config_epoch;
    // During a resharding, only the slots of one view fit together.
    if (!node->report.migrates_slots) line.slots = own->slots;
  }

  // Of two claims to a slot, the one with the higher config epoch wins.
  void AssignSlots() {
    std::vector<ObservedNode*> owners(kSlots);
    for (ObservedNode& node : cluster_.nodes) {
      for (const SlotRange range : std::exchange(node.line.slots, {})) {
        for (uint32_t slot = range.first; slot <= range.last && !node.is_replica(); ++slot) {
          ObservedNode*& owner = owners[slot];
          if (owner == nullptr || owner->line.config_epoch < node.line.config_epoch) owner = &node;
        }
      }
    }
    for (Slot slot = 0; slot < kSlots; ++slot) {
      if (owners[slot] == nullptr) continue;
      ++owners[slot]->slots;
      std::vector<SlotRange>& ranges = owners[slot]->line.slots;
      if (ranges.empty() || ranges.back().last + 1 != slot) ranges.push_back({slot, slot});
      ranges.back().last = slot;
    }
  }

  void LinkReplicas() {
    for (size_t i = 0; i < cluster_.nodes.size(); ++i) {
      ObservedNode& node = cluster_.nodes[i];
      if (!node.line.replicaof) continue;
      const auto primary = cluster_.index_of.find(*node.line.replicaof);
      if (primary == cluster_.index_of.end() || primary->second == i) continue;
      node.primary = primary->second;
      cluster_.nodes[primary->second].replicas.push_back(i);
    }
  }

  // Returns an empty text for a name or a masked address, which several nodes can share.
  static std::string BusAddress(const NodesConfNode& line) {
    const Endpoint& at = line.address.endpoint;
    return CanonicalIp(at.ip.view()) ? HostAndPort(std::string(at.ip.view()), at.cport) : "";
  }

  void FindLostAddresses() {
    std::set<std::string> in_use;
    for (const ObservedNode& node : cluster_.nodes) {
      if (node.up) in_use.insert(BusAddress(node.line));
    }
    in_use.erase("");
    for (ObservedNode& node : cluster_.nodes) {
      if (node.up) continue;
      node.lost_address = !Runs(node.line) || node.report.contact == Contact::kOtherServer ||
                          in_use.contains(BusAddress(node.line));
    }
  }

  void LabelNodes() {
    std::map<std::string, size_t> uses;
    for (ObservedNode& node : cluster_.nodes) {
      node.host = node.line.address.endpoint.ip.view();
      if (node.host.empty()) node.host = node.line.address.hostname;
      if (node.host.empty() && node.report.contact == Contact::kAnswered) {
        const Parsed<ClusterAddress> seed = ParseClusterAddress(cluster_.sources.name);
        if (seed.ok()) node.host = seed.value().host;
      }
      if (node.host.empty() || node.port() == 0 || node.lost_address) continue;
      node.label = HostAndPort(node.host, node.port());
      ++uses[node.label];
    }
    size_t number = 0;
    for (ObservedNode& node : cluster_.nodes) {
      const std::string id = node.line.name.str();
      ++number;
      const std::string name = cluster_.sources.placeholder_ids.contains(id)
                                   ? absl::StrCat("#", number)
                                   : id.substr(0, 8);
      if (node.label.empty()) {
        node.label = name;
      } else if (uses[node.label] > 1) {
        node.label += " (" + name + ")";
      }
    }
  }

  // valkey-cli prints "Could not connect to Valkey at HOST:PORT: REASON".
  void ApplyConnectionErrors() {
    for (const std::string& error : cluster_.sources.reported_errors) {
      if (!error.starts_with("Could not connect")) continue;
      for (ObservedNode& node : cluster_.nodes) {
        const auto names = [&](const std::string& host) {
          return !host.empty() &&
                 error.find(absl::StrCat(" at ", host, ":", node.port(), ":")) != std::string::npos;
        };
        if (!node.up || !(names(node.host) || names(node.line.address.hostname))) continue;
        node.report.contact = error.ends_with("refused") ? Contact::kRefused : Contact::kSilent;
        node.report.error = error;
      }
    }
  }

  void FindUsualConfig() {
    std::map<std::string_view, std::map<std::string_view, size_t>> counts;
    for (const ObservedNode& node : cluster_.nodes) {
      for (const auto& [name, value] : node.report.config) ++counts[name][value];
    }
    // A tie goes to the greater number.
    const auto rank = [](const auto& v) { return std::tuple(v.second, v.first.size(), v.first); };
    for (const auto& [name, values] : counts) {
      cluster_.usual_config.emplace(name, std::ranges::max_element(values, {}, rank)->first);
    }
  }

  bool HasGaps() const {
    uint32_t slots = 0;
    for (const ObservedNode& node : cluster_.nodes) {
      if (node.line.replicaof && !node.primary) return true;
      slots += node.slots;
    }
    return slots < kSlots;
  }

  std::string SimulatedNodeList() const {
    if (cluster_.partial || cluster_.UpNodes().empty()) return "";
    NodesConf list;
    std::set<std::string> addresses;
    for (const ObservedNode& node : cluster_.nodes) {
      NodesConfNode& line = list.nodes.emplace_back(node.line);
      ReplaceFlags(flag::kFail | flag::kPfail, node.up ? 0 : flag::kFail, &line);
      ReplaceFlags(flag::kNoAddr, node.lost_address ? flag::kNoAddr : 0, &line);
      if (!node.primary) line.replicaof.reset();
      // A layout can have those of one node only, and they do not affect a failover.
      line.migrating.clear();
      line.importing.clear();
      ReplaceFlags(flag::kPrimary | flag::kReplica, node.primary ? flag::kReplica : flag::kPrimary,
                   &line);
      const std::string address = BusAddress(line);
      if (node.lost_address || (!address.empty() && !addresses.insert(address).second)) {
        line.address.endpoint.ip = {};
      }
    }
    const std::string text = WriteNodesConf(list, {});
    return text.substr(0, text.rfind("\nvars ") + 1);
  }

  // DescribeCluster() reports the errors.
  void FindPods() {
    const ClusterSources& sources = cluster_.sources;
    if (!sources.kubernetes) return;
    const absl::StatusOr<NodesConf> layout = ParseLayout(sources.nodes, sources.name);
    if (!layout.ok()) return;
    const Parsed<KubernetesHosts> found = FindKubernetesHosts(*sources.kubernetes, *layout);
    if (!found.ok()) return;
    cluster_.other_pods = found.value().other_pods;
    for (size_t i = 0; i < found.value().pod_of.size(); ++i) {
      cluster_.nodes[i].pod = found.value().pod_of[i];
    }
  }

  ObservedCluster& cluster_;
  const size_t myself_;     // in the view
  int64_t read_at_ms_ = 0;  // the latest time in the view
};

}  // namespace

bool IsSuspected(const NodesConfNode& line) {
  return (line.flags & (flag::kFail | flag::kPfail)) != 0;
}

bool OutlivesLink(const ObservedNode& node, const NodesConfNode& seen) {
  constexpr int64_t kClockSkewMs = 2000;
  if (seen.connected || !Runs(seen) || seen.ping_sent_ms <= 0 || node.report.view == nullptr)
    return false;
  return std::ranges::any_of(node.report.view->nodes, [&](const NodesConfNode& peer) {
    return peer.pong_received_ms > seen.ping_sent_ms &&
           peer.pong_received_ms - seen.ping_sent_ms > kClockSkewMs;
  });
}

bool ObservedNode::is_replica() const {
  return line.replicaof.has_value() || (line.flags & flag::kReplica) != 0;
}

uint16_t ObservedNode::port() const {
  const Endpoint& at = line.address.endpoint;
  return at.port != 0 ? at.port : at.pport;
}

std::string_view ObservedCluster::Config(const ObservedNode& node,
                                         std::string_view directive) const {
  const auto stated = sources.config.find(std::string(directive));
  if (stated != sources.config.end()) return stated->second;
  return FieldText(node.report.config.empty() ? usual_config : node.report.config, directive);
}

uint64_t ObservedCluster::ConfigNumber(const ObservedNode& node, std::string_view directive,
                                       uint64_t otherwise) const {
  uint64_t number = 0;
  // The bound keeps products of two values in range.
  return ParseU64(Config(node, directive), &number) ? std::min<uint64_t>(number, INT32_MAX)
                                                    : otherwise;
}

Duration ObservedCluster::NodeTimeout(const ObservedNode& node) const {
  constexpr uint64_t kDefaultMs = 15'000;
  return Millis(static_cast<int64_t>(ConfigNumber(node, "cluster-node-timeout", kDefaultMs)));
}

std::string ObservedCluster::Names(const Nodes& indexes) const {
  std::vector<std::string> names;
  for (const size_t index : indexes) {
    const ObservedNode& one = nodes[index];
    names.push_back(one.label + (one.pod ? " (pod " + one.pod->name + ")" : ""));
  }
  std::ranges::sort(names);
  return Enumeration(names, 3);
}

bool HasMajority(const ObservedCluster& cluster) {
  const auto votes = [](const ObservedNode& node) { return node.slots > 0; };
  return cluster.UpWhere(votes).size() * 2 > cluster.Where(votes).size();
}

Parsed<ObservedCluster> Observe(ClusterSources sources, GivenFacts given) {
  ObservedCluster cluster;
  if (!sources.saved || !sources.nodes.empty()) {
    absl::StatusOr<NodesConf> view = ParseNodeView(sources.nodes, sources.name);
    if (!view.ok()) return UnitError{std::string(ToStd(view.status().message())), ""};
    cluster.view = *std::move(view);
  }
  cluster.service =
      given.service.empty() ? RecognizeService(sources, cluster.view) : FindService(given.service);
  DropViewsOfLoadingNodes(&sources, &cluster.view);
  cluster.sources = std::move(sources);
  cluster.given = std::move(given);
  ClusterObserver(&cluster).Run();
  const bool partial_coverage = (cluster.service != nullptr && cluster.service->partial_coverage) ||
                                std::ranges::any_of(cluster.nodes, ShowsPartialCoverage);
  if (partial_coverage && !cluster.usual_config.contains("cluster-require-full-coverage")) {
    cluster.sources.config.emplace("cluster-require-full-coverage", "no");
  }
  ReadTraits(&cluster);
  return cluster;
}

}  // namespace gossamer::sim::audit
