// Checks that the listed nodes exist, and can be reached at their addresses.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/bus/types.h"
#include "core/cluster/text/ip_literal.h"
#include "sim/check/health/common/enumeration.h"
#include "sim/check/health/diagnosis.h"
#include "sim/check/health/observe/copies.h"
#include "sim/check/health/observe/read_traits.h"
#include "sim/inventory/describe/cluster_address.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

// During an outage, a node without slots may still have the last copy of some.
std::optional<LastResort> ForgetIfHealthy(const Diagnosis& d, const Nodes& nodes,
                                          std::string title) {
  if (d.Found(Impact::kOutage) || d.cluster().partial) return std::nullopt;
  return LastResort{std::move(title), "", {Remedy::Kind::kForget, TargetsOf(d.cluster(), nodes)}};
}

// Reports the nodes whose files may have keys that no running node has, and removes them from
// `down`.
void ReportSilentCopies(Diagnosis& d, Nodes* down) {
  if (down->empty()) return;
  const ObservedCluster& cluster = d.cluster();
  const Nodes nearly_empty = NearlyEmptyPrimaries(cluster);
  std::set<size_t> emptied;
  Nodes copies;
  std::erase_if(*down, [&](size_t node) {
    const Nodes primaries = EmptiedPrimariesOf(cluster, nearly_empty, d.node(node));
    emptied.insert_range(primaries);
    if (!primaries.empty()) copies.push_back(node);
    return !primaries.empty();
  });
  d.AddForNodes(
      {.kind = "node_down",
       .risk = Risk::kCritical,
       .nodes = copies,
       .summary = "{Node|Nodes} $ {is|are} unreachable, and may have the last copy of keys that "
                  "are missing on " +
                  Verbatim(d.NamesWithKeys({emptied.begin(), emptied.end()})) + ".",
       .cause = "Other shards have far more keys.",
       .repair = "Copy the data files of $, then bring {it|them} back",
       .instructions =
           "A node that starts replaces its data with that of its primary. To recover missing "
           "keys, load the copy into a standalone server and send them with MIGRATE. If the files "
           "are lost, send CLUSTER FORGET to all nodes."});
}

void CheckDownNodes(Diagnosis& d) {
  const auto may_own_slots = [&](const ObservedNode& node) {
    return MayOwnUnlistedSlots(d.cluster(), node);
  };
  d.AddForNodes({.kind = "primary_down",
                 .risk = Risk::kCritical,
                 .impact = Impact::kBlocksAdvice,
                 .nodes = d.cluster().Where(may_own_slots),
                 .summary = "{Primary|Primaries} $ {is|are} unreachable, and may own the slots "
                            "that the list does not show.",
                 .cause = "Unless a replica has taken over, those slots are down.",
                 .repair = "Bring back $",
                 .instructions = "Audit the whole node list first. Until then, do not forget "
                                 "{it|them} or move {its|their} replicas, which may have the last "
                                 "copy."});
  Nodes down = d.cluster().Where([&](const ObservedNode& node) {
    return !node.up && node.slots == 0 && !node.lost_address && !may_own_slots(node);
  });
  ReportSilentCopies(d, &down);
  Problem problem{.kind = "node_down",
                  .nodes = down,
                  .summary = "{Node|Nodes} $ {is|are} unreachable; {it owns|they own} no slots.",
                  .cause = "The shard of such a replica or former primary has one copy less.",
                  .repair = "Bring back $",
                  .instructions = "A node that starts with its nodes.conf rejoins its shard.",
                  .last_resort = ForgetIfHealthy(d, down, "Or remove $ from the cluster")};
  if (d.cluster().partial) problem.summary = "{Node|Nodes} $ {is|are} unreachable.";
  d.AddForNodes(std::move(problem));
}

// A replica that announces the address of another node loses its own in all views.
void CheckRunningGhosts(Diagnosis& d) {
  const ObservedCluster& cluster = d.cluster();
  const Nodes nodes =
      cluster.Where([&](const auto& n) { return n.lost_address && StillReplicates(cluster, n); });
  std::set<std::string> addresses;
  for (const size_t node : nodes)
    addresses.insert_range(UnlistedReplicas(cluster, d.node(*d.node(node).primary)));
  const std::string where =
      Verbatim(Enumeration(std::vector(addresses.begin(), addresses.end()), 3));
  d.AddForNodes(
      {.kind = "wrong_address",
       .impact = Impact::kBlocksAdvice,
       .nodes = nodes,
       .summary = "{Replica|Replicas} $ {has|have} no address in the cluster, but "
                  "{runs|run} and {replicates|replicate} at " +
                  where + ".",
       .cause = "Another node answers at the announced address. Such a replica is never elected.",
       .repair = "Correct the address that " + where + " {announces|announce}",
       .instructions = "Set cluster-announce-ip, cluster-announce-port and "
                       "cluster-announce-bus-port. Do not forget the {node|nodes}."});
}

void CheckGhosts(Diagnosis& d) {
  Nodes ghosts = d.cluster().Where([&](const ObservedNode& n) {
    return n.lost_address && n.slots == 0 && !StillReplicates(d.cluster(), n);
  });
  ReportSilentCopies(d, &ghosts);
  d.AddForNodes(
      {.kind = "ghost_nodes",
       .nodes = ghosts,
       .summary = "$ {is a ghost node|are ghost nodes}: still listed, but without an address.",
       .cause = "A node with another ID has taken the address (noaddr), as after a restart without "
                "nodes.conf.",
       .repair = "Bring back or replace the ghost {node|nodes}",
       .instructions = "Add the node at its present address with CLUSTER MEET, and if it has a new "
                       "ID, give it a primary with CLUSTER REPLICATE.",
       .last_resort = ForgetIfHealthy(d, ghosts, "Forget the ghost {node|nodes}")});
}

void CheckHandshakes(Diagnosis& d) {
  std::set<std::string> addresses;
  const auto add_from = [&addresses](const NodesConf& view) {
    for (const NodesConfNode& line : view.nodes) {
      if ((line.flags & flag::kHandshake) == 0) continue;
      const Endpoint& at = line.address.endpoint;
      addresses.insert(HostAndPort(std::string(at.ip.view()), at.port));
    }
  };
  add_from(d.cluster().view);
  for (const ObservedNode& node : d.cluster().nodes) {
    if (node.report.view != nullptr) add_from(*node.report.view);
  }
  if (addresses.empty()) return;
  d.Add({.kind = "handshake",
         .summary = "The handshake with " +
                    Enumeration(std::vector(addresses.begin(), addresses.end()), 3) +
                    " has not finished.",
         .cause = "The cluster bus port is not reachable, or some node still gossips about a "
                  "removed node.",
         .repair = "Finish the handshake",
         .instructions =
             "Open the bus port (by default the client port + 10000) in both "
             "directions. Forget a removed node on every node that lists it as failed."});
}

void CheckAddresses(Diagnosis& d) {
  const auto is_loopback = [](const ObservedNode& node) {
    return node.host.starts_with("127.") || node.host == "::1";
  };
  const auto is_routable = [&](const auto& node) {
    return !node.host.empty() && !is_loopback(node);
  };
  if (!d.cluster().Where(is_routable).empty()) {
    d.AddForNodes({.kind = "wrong_address",
                   .impact = Impact::kBlocksAdvice,
                   .nodes = d.cluster().Where(is_loopback),
                   .summary = "$ {is a loopback address|are loopback addresses}, which clients "
                              "and nodes on other hosts cannot reach.",
                   .repair = "Announce reachable addresses",
                   .instructions = "Set cluster-announce-ip on $, and list that address first in "
                                   "bind."});
  }
  std::map<std::pair<std::string, uint16_t>, size_t> uses;
  for (const ObservedNode& node : d.cluster().nodes) {
    if (node.up && CanonicalIp(node.host)) ++uses[{node.host, node.port()}];
  }
  d.AddForNodes(
      {.kind = "wrong_address",
       .risk = Risk::kCritical,
       .impact = Impact::kBlocksAdvice,
       .nodes = d.cluster().UpWhere([&](const auto& n) { return uses[{n.host, n.port()}] > 1; }),
       .summary = "$ share addresses, so clients are redirected to the wrong node.",
       .cause = "An address is stale, or a proxy or NAT hides the real ones.",
       .repair = "Announce reachable addresses",
       .instructions = "Set cluster-announce-ip and cluster-announce-port on each node."});
}

// True for the ranges of RFC 1918.
bool IsPrivateIp(const std::string& ip) {
  const bool in_172_range = ip.size() > 6 && ip[6] == '.' && ip >= "172.16." && ip < "172.32.";
  return in_172_range || ip.starts_with("10.") || ip.starts_with("192.168.");
}

// Behind NAT, a node sees its own private address and the public ones of all others.
void CheckOwnAddress(Diagnosis& d) {
  const Nodes not_public = d.cluster().UpWhere([](const ObservedNode& n) {
    return !CanonicalIp(n.host) || IsPrivateIp(n.host) || n.host.starts_with("127.");
  });
  if (not_public.size() != 1 || d.cluster().UpNodes().size() < 3) return;
  const ObservedNode& node = d.node(not_public.front());
  if ((node.line.flags & flag::kMyself) == 0 || !IsPrivateIp(node.host)) return;
  d.AddForNodes(
      {.kind = "wrong_address",
       .impact = Impact::kBlocksAdvice,
       .nodes = not_public,
       .summary =
           "$ gives clients a private address for itself, but public ones for all other nodes.",
       .cause = "It is probably behind NAT, so clients outside its network cannot connect.",
       .repair = "Announce reachable addresses",
       .instructions = "Set cluster-announce-ip on each node."});
}

void CheckEndpoints(Diagnosis& d) {
  const auto prefers_names = [&](const ObservedNode& node) {
    return d.cluster().Config(node, "cluster-preferred-endpoint-type") == "hostname";
  };
  if (d.cluster().UpWhere(prefers_names).empty() || d.cluster().service != nullptr) return;
  d.AddForNodes(
      {.kind = "wrong_address",
       .risk = Risk::kCritical,
       .impact = Impact::kPinsNodes,
       .nodes = d.cluster().UpWhere([](const auto& n) { return n.line.address.hostname.empty(); }),
       .summary = "$ {announces|announce} no host name, so clients are redirected to \"?\".",
       .cause = "cluster-preferred-endpoint-type is hostname.",
       .repair = "Set cluster-announce-hostname on $"});
  d.AddForNodes({.kind = "wrong_address",
                 .impact = Impact::kPinsNodes,
                 .nodes = d.cluster().UpWhere([](const ObservedNode& n) {
                   return n.line.address.hostname == "localhost" && n.host != "127.0.0.1" &&
                          n.host != "::1";
                 }),
                 .summary = "Clients of $ are redirected to localhost.",
                 .cause = "That works only where these ports are forwarded.",
                 .repair = "Set cluster-announce-hostname on $"});
}

void CheckSilentNodes(Diagnosis& d) {
  const Nodes silent = UnansweringNodes(d.cluster());
  const bool has_slots = d.AnyOwnsSlots(silent);
  const bool saved = d.cluster().sources.saved && !silent.empty();
  const std::string quote =
      saved ? "The input reports \"" + Verbatim(d.node(silent.front()).report.error) + "\". " : "";
  d.AddForNodes({.kind = "no_reply",
                 .risk = has_slots ? Risk::kCritical : Risk::kWarning,
                 .impact = Impact::kBlocksAdvice,
                 .nodes = silent,
                 .summary = saved ? "A client could not connect to $."
                                  : "$ {does|do} not answer clients here, although other nodes do.",
                 .cause = quote +
                          "The cluster has not marked {it|them} as failed: the failure is recent, "
                          "a command blocks the server, the announced address is stale, or only "
                          "the client port is unreachable.",
                 .repair = "Check $",
                 .instructions = "Audit again after a node timeout. If this lasts, check the "
                                 "announced address and port."});
  const Nodes read =
      d.cluster().UpWhere([](const auto& n) { return n.report.contact == Contact::kAnswered; });
  if (read.size() < 2) return;
  d.AddForNodes({.kind = "settings_differ",
                 .impact = Impact::kBlocksAdvice,
                 .nodes = d.cluster().UpWhere([](const ObservedNode& n) {
                   return n.report.contact == Contact::kDenied &&
                          n.report.error.find("password") != std::string::npos;
                 }),
                 .summary = "$ {rejects|reject} a login that other nodes accept.",
                 .cause = "Passwords and ACL users are not replicated, so clients and replicas may "
                          "be rejected too.",
                 .repair = "Use the same requirepass and ACL users on all nodes"});
}

void CheckPods(Diagnosis& d) {
  std::vector<std::string> unready;
  std::vector<std::string> outside;
  const auto note_unready = [&unready](const KubernetesPod& pod) {
    if (pod.ready != false && !pod.terminating) return false;
    unready.push_back(pod.name + (pod.status.empty() ? "" : " (" + pod.status + ")"));
    return true;
  };
  const Nodes nodes =
      d.cluster().Where([&](const auto& n) { return n.pod && note_unready(*n.pod); });
  for (const KubernetesPod& pod : d.cluster().other_pods) {
    if (!note_unready(pod)) outside.push_back(pod.name);
  }
  std::ranges::sort(unready);
  const bool has_slots = d.AnyOwnsSlots(nodes);
  if (!unready.empty()) {
    d.Add({.kind = "pods_not_ready",
           .risk = has_slots ? Risk::kCritical : Risk::kWarning,
           .impact = Impact::kPinsNodes,
           .nodes = nodes,
           .summary =
               absl::StrCat(Plural(unready.size(), "pod"), unready.size() == 1 ? " is" : " are",
                            " not ready: ", Enumeration(unready, 3), "."),
           .repair = "Find out why the pods are not ready",
           .instructions = "See kubectl describe pod and kubectl logs --previous. Deleting a pod "
                           "without a persistent volume loses its data."});
  }
  if (outside.empty() || d.Found("isolated")) return;
  d.Add({.kind = "pods_outside",
         .summary =
             "The cluster has no node at the address of pod " + Enumeration(outside, 3, "or") + ".",
         .cause = "Such a pod has never joined, or has restarted with a new address.",
         .repair = "Add the pods to the cluster",
         .remedy = d.MeetPods()});
}

}  // namespace

void CheckMembers(Diagnosis& d) {
  CheckSilentNodes(d);
  CheckAddresses(d);
  CheckOwnAddress(d);
  CheckEndpoints(d);
  CheckPods(d);
  CheckDownNodes(d);
  CheckRunningGhosts(d);
  CheckGhosts(d);
  CheckHandshakes(d);
}

}  // namespace gossamer::sim::audit
