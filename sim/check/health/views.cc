// Compares each node's own view with the merged one.
#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/bus/types.h"
#include "sim/check/health/common/enumeration.h"
#include "sim/check/health/diagnosis.h"
#include "sim/inventory/describe/cluster_address.h"
#include "sim/scenario/layout/layout.h"

namespace gossamer::sim::audit {
namespace {

// The nodes whose views differ in one way, and the nodes that the differences are about.
struct Disagreement {
  std::set<size_t> viewers;
  std::set<size_t> subjects;

  void Add(size_t viewer, size_t subject) {
    viewers.insert(viewer);
    subjects.insert(subject);
  }
};

Nodes Listed(const std::set<size_t>& nodes) { return {nodes.begin(), nodes.end()}; }

struct ViewComparison {
  std::set<size_t> partitioned;   // they reach no majority, although one is running
  Nodes returned;                 // the problem of the ghost node explains their claims
  int64_t overdue_before_ms = 0;  // for the pings of the view that is being compared
  Disagreement slots;
  Disagreement roles;
  Disagreement addresses;
  Disagreement unreachable;
  Disagreement unknown;
  std::set<size_t> rival_owners;  // they claim slots that belong to another node
  std::set<size_t> know_more;
  std::set<std::string> extra_nodes;
};

// Returns about when the view was read, or 0 if it has no times.
int64_t LastPongMs(const NodesConf& view) {
  int64_t last_ms = 0;
  for (const NodesConfNode& seen : view.nodes) last_ms = std::max(last_ms, seen.pong_received_ms);
  return last_ms;
}

std::string AddressOrId(const NodesConfNode& seen) {
  const Endpoint& at = seen.address.endpoint;
  return at.ip.view().empty() ? seen.name.str().substr(0, 8)
                              : HostAndPort(std::string(at.ip.view()), at.port);
}

void CompareLine(const Diagnosis& d, size_t viewer, size_t subject, const NodesConfNode& seen,
                 ViewComparison* out) {
  const ObservedNode& node = d.node(subject);
  if (!node.report.migrates_slots && seen.slots != node.line.slots &&
      SlotsOfLine(seen) != SlotsOfLine(node.line) &&
      !std::ranges::binary_search(out->returned, subject)) {
    out->slots.Add(viewer, subject);
    const bool claims_more = SlotsOfLine(seen).count() > node.slots;
    if (viewer == subject && claims_more) out->rival_owners.insert(viewer);
  } else if (node.up && !out->partitioned.contains(subject) &&
             seen.replicaof != node.line.replicaof) {
    out->roles.Add(viewer, subject);
  }
  if (!node.up) return;
  const std::string_view ip = seen.address.endpoint.ip.view();
  if (!ip.empty() && !node.host.empty() && ip != node.host) out->addresses.Add(viewer, subject);
  if (viewer == subject || out->partitioned.contains(subject) || node.Info("loading") == "1")
    return;
  // A node that only sends is never suspected, but gets no FAIL message and is not elected.
  const bool unanswered =
      seen.ping_sent_ms > seen.pong_received_ms && seen.ping_sent_ms < out->overdue_before_ms;
  if (IsSuspected(seen) || !Runs(seen) || unanswered || OutlivesLink(node, seen))
    out->unreachable.Add(viewer, subject);
}

void CompareView(const Diagnosis& d, size_t viewer, const NodesConf& view, ViewComparison* out) {
  const ObservedCluster& cluster = d.cluster();
  out->overdue_before_ms = LastPongMs(view) - cluster.NodeTimeout(d.node(viewer)).ms();
  std::vector<bool> known(cluster.nodes.size());
  for (const NodesConfNode& seen : view.nodes) {
    const auto subject = cluster.index_of.find(seen.name);
    if (subject != cluster.index_of.end()) {
      known[subject->second] = true;
      CompareLine(d, viewer, subject->second, seen, out);
    } else if ((seen.flags & flag::kHandshake) == 0) {
      out->know_more.insert(viewer);
      out->extra_nodes.insert(AddressOrId(seen));
    }
  }
  for (size_t subject = 0; subject < known.size(); ++subject) {
    if (!known[subject] && d.node(subject).up) out->unknown.Add(viewer, subject);
  }
}

bool SeesNoMajority(const ObservedNode& node) {
  if (node.report.view == nullptr) return false;
  size_t voters = 0;
  size_t suspected = 0;
  for (const NodesConfNode& seen : node.report.view->nodes) {
    voters += seen.slots.empty() ? 0 : 1;
    suspected += !seen.slots.empty() && IsSuspected(seen) ? 1 : 0;
  }
  return suspected > 0 && suspected * 2 >= voters;
}

void ReportPartition(Diagnosis& d, const Nodes& nodes) {
  const ObservedCluster& cluster = d.cluster();
  const bool has_slots = d.AnyOwnsSlots(nodes);
  Problem problem{
      .kind = "partitioned",
      .risk = Risk::kCritical,
      .impact = has_slots ? Impact::kOutage : Impact::kBlocksAdvice,
      .nodes = nodes,
      .summary = "The cluster is down for $, which {reaches|reach} no majority of the primaries.",
      .cause = "The other nodes run, so the cluster bus is blocked or their addresses are stale.",
      .repair = "Reconnect $",
      .instructions =
          "Open the cluster bus port in both directions, and check the announced addresses and "
          "tls-cluster."};
  if (cluster.from_nodes_conf) {
    problem.cause =
        "That was so when these files were written. They do not show whether the nodes run now.";
    problem.instructions.insert(0, "Start the nodes that are stopped. ");
  }
  std::vector<Remedy::Address> moved;
  const size_t myself = cluster.view.myself();
  const auto seed = myself < cluster.view.nodes.size()
                        ? cluster.index_of.find(cluster.view.nodes[myself].name)
                        : cluster.index_of.end();
  for (const NodesConfNode& seen : cluster.view.nodes) {
    const auto index = cluster.index_of.find(seen.name);
    if (seed == cluster.index_of.end() || index == cluster.index_of.end() || index == seed)
      continue;
    const ObservedNode& node = d.node(index->second);
    if (node.line.address.endpoint.ip.view() == seen.address.endpoint.ip.view()) continue;
    moved.push_back({node.host, node.port(), node.line.address.endpoint.cport});
  }
  if (!moved.empty()) {
    moved.insert(moved.begin(), {d.node(seed->second).host, d.node(seed->second).port()});
    problem.remedy = {.kind = Remedy::Kind::kMeet, .addresses = std::move(moved)};
  }
  d.AddForNodes(std::move(problem));
}

void ReportDisagreement(Diagnosis& d, const Disagreement& found, const char* claim,
                        const char* instructions, Risk risk = Risk::kWarning) {
  const bool about_itself = found.viewers.size() == 1 && found.viewers == found.subjects;
  d.AddForNodes({.kind = "views_disagree",
                 .risk = risk,
                 .impact = Impact::kBlocksAdvice,
                 .nodes = Listed(found.viewers),
                 .summary = absl::StrCat(
                     "The views disagree: $ ", claim, " ",
                     about_itself ? "itself" : Verbatim(d.Names(Listed(found.subjects))), "."),
                 .repair = "Let the views converge",
                 .instructions = absl::StrCat("Audit again after a node timeout. If this lasts, ",
                                              instructions)});
}

// A saved file can have the view of a node that the main view does not list.
void CheckOutsiders(Diagnosis& d) {
  std::vector<std::string> outsiders;
  for (const auto& [id, report] : d.cluster().sources.reports) {
    if (!d.cluster().sources.saved || report.view == nullptr) continue;
    const size_t own = report.view->myself();
    if (own == report.view->nodes.size()) continue;
    if (!d.cluster().index_of.contains(report.view->nodes[own].name)) {
      outsiders.push_back(id.substr(0, 8));
    }
  }
  if (outsiders.empty()) return;
  d.Add({.kind = "views_disagree",
         .impact = Impact::kBlocksAdvice,
         .summary = "The views disagree: the cluster does not know " + Enumeration(outsiders, 3) +
                    ", whose output is in the file.",
         .cause = "Such a node has lost its nodes.conf, was forgotten, or is in another cluster.",
         .repair = "Add the missing nodes",
         .instructions = "Use CLUSTER MEET, but only for a node without slots: where claims "
                         "overlap, the lower config epoch loses its keys."});
}

// Returns the lists in a file that are not the view of a running node.
std::vector<const NodesConf*> UncomparedLists(const ObservedCluster& cluster) {
  // lint: allow(pointer-key) it is for look-ups only
  std::set<const NodesConf*> compared = {nullptr};
  for (const ObservedNode& node : cluster.nodes) compared.insert(node.report.view.get());
  std::vector<const NodesConf*> lists;
  const auto add = [&](const NodeReport& report) {
    if (!compared.contains(report.view.get())) lists.push_back(report.view.get());
  };
  for (const auto& [id, report] : cluster.sources.reports) add(report);
  for (const NodeReport& report : cluster.sources.anonymous_reports) add(report);
  return lists;
}

bool HaveOneAuthor(const NodesConf& a, const NodesConf& b) {
  return a.myself() < a.nodes.size() && b.myself() < b.nodes.size() &&
         a.nodes[a.myself()].name == b.nodes[b.myself()].name;
}

// The failures that only other lists than the audited one show.
struct OtherFailures {
  std::set<size_t> nodes;
  std::set<std::string> names;  // also of nodes that the audited list lacks
  bool of_primary = false;
  bool outage = false;  // a later list shows a failed primary with slots
};

void AddFailuresIn(const ObservedCluster& cluster, const NodesConf& list, bool later,
                   OtherFailures* out) {
  for (const NodesConfNode& seen : list.nodes) {
    if (!IsSuspected(seen)) continue;
    const auto index = cluster.index_of.find(seen.name);
    if (index == cluster.index_of.end()) {
      out->names.insert(AddressOrId(seen));
    } else {
      const ObservedNode& node = cluster.nodes[index->second];
      if (!node.up && (node.slots > 0 || seen.slots.empty() || !later)) continue;
      out->nodes.insert(index->second);
      out->names.insert(node.label);
    }
    out->of_primary |= (seen.flags & flag::kPrimary) != 0;
    out->outage |= later && !seen.slots.empty();
  }
}

void CheckOtherLists(Diagnosis& d) {
  const ObservedCluster& cluster = d.cluster();
  if (!cluster.sources.saved) return;
  const int64_t audited_ms = LastPongMs(cluster.view);
  OtherFailures past;
  OtherFailures present;
  for (const NodesConf* list : UncomparedLists(cluster)) {
    const int64_t read_ms = LastPongMs(*list);
    const bool outdated = read_ms > 0 && read_ms < audited_ms && HaveOneAuthor(*list, cluster.view);
    AddFailuresIn(cluster, *list, audited_ms > 0 && read_ms > audited_ms,
                  outdated ? &past : &present);
  }
  const auto flags = [](const OtherFailures& found) {
    return " node list in the input flags " +
           Enumeration(std::vector(found.names.begin(), found.names.end()), 3) + " as failed.";
  };
  if (!present.names.empty()) {
    d.Add(
        {.kind = "other_list",
         .risk = present.of_primary ? Risk::kCritical : Risk::kWarning,
         .impact = present.outage ? Impact::kOutage : Impact::kBlocksAdvice,
         .nodes = Listed(present.nodes),
         .summary = (present.outage ? "The cluster is down: a later" : "Another") + flags(present),
         .cause = "The rest of this report is about a list that does not show that.",
         .repair = "Audit the present state",
         .instructions = "Audit the live cluster, or a file with only the whole current output "
                         "of CLUSTER NODES."});
  }
  if (past.names.empty()) return;
  d.Add({.kind = "other_list",
         .nodes = Listed(past.nodes),
         .summary = "An earlier" + flags(past),
         .cause = "The later list of the same node does not.",
         .repair = "Find the cause of the earlier failure in the logs"});
}

}  // namespace

SlotSet SlotsOfLine(const NodesConfNode& line) {
  SlotSet slots;
  for (const SlotRange range : line.slots) slots.SetRange(range);
  return slots;
}

Nodes ReturnedPrimaries(const ObservedCluster& cluster) {
  SlotSet of_ghosts;
  for (const ObservedNode& node : cluster.nodes) {
    if (node.lost_address) of_ghosts |= SlotsOfLine(node.line);
  }
  if (of_ghosts.empty()) return {};
  return cluster.UpWhere([&](const ObservedNode& node) {
    if (node.report.view == nullptr || node.is_replica()) return false;
    const std::vector<NodesConfNode>& lines = node.report.view->nodes;
    const auto own = std::ranges::find(lines, node.line.name, &NodesConfNode::name);
    if (own == lines.end()) return false;
    SlotSet disputed = SlotsOfLine(*own);
    disputed -= SlotsOfLine(node.line);
    if (disputed.empty()) return false;
    disputed -= of_ghosts;
    return disputed.empty();
  });
}

void CheckViews(Diagnosis& d) {
  const Nodes partitioned =
      HasMajority(d.cluster()) ? d.cluster().UpWhere(SeesNoMajority) : Nodes();
  ReportPartition(d, partitioned);
  ViewComparison found;
  found.returned = ReturnedPrimaries(d.cluster());
  found.partitioned.insert(partitioned.begin(), partitioned.end());
  for (size_t viewer = 0; viewer < d.cluster().nodes.size(); ++viewer) {
    if (found.partitioned.contains(viewer)) continue;
    if (const auto& view = d.node(viewer).report.view) CompareView(d, viewer, *view, &found);
  }
  d.AddForNodes({.kind = "two_owners",
                 .risk = Risk::kCritical,
                 .impact = Impact::kBlocksAdvice,
                 .nodes = Listed(found.rival_owners),
                 .summary = "$ {claims|claim} slots that another primary owns.",
                 .cause = "Clients can write to both, and the lower config epoch loses its keys "
                          "when the two reach each other.",
                 .repair = "End the split",
                 .instructions = "Stop the clients of $ and save {its|their} data. Then restore "
                                 "the cluster bus."});
  ReportDisagreement(d, found.slots, "{has|have} other slots for",
                     "clients are redirected wrongly. Check the cluster bus, and compare CLUSTER "
                     "COUNTKEYSINSLOT before any CLUSTER SETSLOT, which can lose keys.",
                     Risk::kCritical);
  ReportDisagreement(d, found.unreachable, "cannot reach the running node",
                     "open the cluster bus port between them, and check the announced addresses "
                     "and tls-cluster.",
                     Risk::kCritical);
  ReportDisagreement(
      d, found.unknown, "{does|do} not know",
      "introduce them with CLUSTER MEET, or finish the CLUSTER FORGET on all nodes.");
  ReportDisagreement(d, found.roles, "{has|have} another role for", "check the cluster bus.");
  ReportDisagreement(d, found.addresses, "{has|have} a different or stale address for",
                     "set cluster-announce-ip, since clients are sent to that address.");
  const std::vector<std::string> extra(found.extra_nodes.begin(), found.extra_nodes.end());
  d.AddForNodes({.kind = "views_disagree",
                 .impact = Impact::kBlocksAdvice,
                 .nodes = Listed(found.know_more),
                 .summary = "The views disagree: only $ {knows|know} " +
                            Verbatim(Enumeration(extra, 3)) + ".",
                 .repair = "Let the views converge",
                 .instructions = "Audit {that node|one of those nodes}. CLUSTER FORGET must reach "
                                 "all nodes within 60 s, or gossip undoes it."});
  CheckOutsiders(d);
  CheckOtherLists(d);
}

}  // namespace gossamer::sim::audit
