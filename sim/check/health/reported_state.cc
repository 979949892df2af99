// Checks CLUSTER INFO, and the error messages in saved output.
#include <algorithm>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/check/health/common/enumeration.h"
#include "sim/check/health/diagnosis.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

bool ReportsOutage(const NodeReport& report) {
  return FieldText(report.cluster_info, "cluster_state") == "fail" ||
         FieldNumber(report.cluster_info, "cluster_slots_fail") > 0u ||
         FieldNumber(report.cluster_info, "cluster_slots_assigned").value_or(kSlots) < kSlots;
}

bool ReportsService(const NodeReport& report) {
  return FieldText(report.cluster_info, "cluster_state") == "ok" && !ReportsOutage(report);
}

// What the client or a server means by an error message.
struct KnownError {
  enum class Shows : uint8_t { kFault, kOutage, kUnfinishedCreation, kFailedCreation };
  const char* part;
  Shows shows;
  const char* cause;
};

const KnownError* Explain(const std::string& error) {
  using enum KnownError::Shows;
  static constexpr KnownError kKnown[] = {
      {"Creating cluster: ", kFailedCreation,
       "--cluster create has stopped, so its node list is only a plan. A busy slot is left from an "
       "earlier attempt or another cluster, and an invalid address is usually a host name."},
      {"cluster to join", kUnfinishedCreation,
       "--cluster create has not finished, so its node list is only a plan. The nodes cannot reach "
       "each other's cluster bus port (by default the client port + 10000), announce wrong "
       "addresses, or share a node ID from a copied nodes.conf."},
      {"slots are covered", kOutage,
       "Slots were never assigned, or their primary is unreachable and not replaced."},
      {"Hash slot not served", kOutage,
       "No node owns the slot: the cluster was never created, or a primary was forgotten or has "
       "lost its nodes.conf."},
      {"CLUSTERDOWN", kOutage,
       "Slots have no owner, a primary has failed and is not replaced, or the node reaches no "
       "majority."},
      {" has slots in ", kFault,
       "Slots are open: a resharding is running or was interrupted. CLUSTER SETSLOT STABLE loses "
       "access to the moved keys, and --cluster fix can lose the others unless they are moved "
       "first."},
      {"agree about", kFault,
       "The nodes have different slot maps, so clients can be redirected wrongly."},
      {"is not empty", kFault,
       "That node has keys or knows other nodes, so it may belong to a cluster already."},
      {"connect to", kFault, "That node is stopped, cut off, or at another address."}};
  const auto* const known = std::ranges::find_if(
      kKnown, [&](const KnownError& one) { return error.find(one.part) != std::string::npos; });
  return known == std::end(kKnown) ? nullptr : known;
}

bool IsOutageError(const std::string& error) {
  const KnownError* known = Explain(error);
  return known != nullptr && known->shows == KnownError::Shows::kOutage;
}

std::string CauseIn(const ServerFields& info) {
  const uint64_t assigned = FieldNumber(info, "cluster_slots_assigned").value_or(kSlots);
  const uint64_t failed = FieldNumber(info, "cluster_slots_fail").value_or(0);
  const uint64_t suspected = FieldNumber(info, "cluster_slots_pfail").value_or(0);
  const std::optional<uint64_t> served = FieldNumber(info, "cluster_slots_ok");
  if (assigned == 0) {
    return "No slot is assigned: the cluster was never created (--cluster create), or the node has "
           "not joined it or has lost its nodes.conf.";
  }
  if (assigned < kSlots) {
    return "It knows no owner of " + Plural(kSlots - assigned, "slot") +
           (FieldNumber(info, "cluster_known_nodes") == 1u
                ? ", and no other node: it has never joined, or has lost its nodes.conf and claims "
                  "the slots of its keys."
                : ": they were never assigned, or their primary was forgotten or has not joined.");
  }
  if (suspected > 0) {
    // The reply counts slots and not primaries. Of two primaries, one has a few slots less.
    const bool minority = failed + suspected > kSlots * 2 / 5;
    return "It cannot reach the primaries of " + Plural(failed + suspected, "slot") +
           (minority ? ", and without a majority none is replaced."
                     : ", which it suspects (fail?) and no replica has replaced.") +
           " They are stopped, cut off, or at new addresses.";
  }
  if (failed > 0)
    return "The primary of " + Plural(failed, "slot") + " has failed and is not replaced.";
  if (!served) return "Slots have no owner, a primary has failed, or the node reaches no majority.";
  if (*served < kSlots) return Plural(kSlots - *served, "slot") + " have no reachable primary.";
  return "A primary does so for a few seconds after it starts or rejoins the majority.";
}

void CheckClusterInfo(Diagnosis& d) {
  Problem problem{
      .kind = "cluster_state",
      .impact = Impact::kOutage,
      .nodes = d.cluster().UpWhere([](const auto& n) { return ReportsOutage(n.report); }),
      .summary = "The cluster is down for $: CLUSTER INFO reports unserved slots.",
      .repair = "Find the missing primaries",
      .instructions =
          "Audit again in a few seconds, with CLUSTER NODES of that node. With "
          "gossamer-server, CLUSTER EXPLAIN gives the reason."};
  if (d.Found("partitioned"))
    std::erase_if(problem.nodes, [&](size_t node) { return d.node(node).slots == 0; });
  // A node that serves, and only does not know a running owner, is reported for its view.
  std::erase_if(problem.nodes, [&](size_t node) {
    const NodeReport& report = d.node(node).report;
    return !d.cluster().sources.saved && report.view != nullptr && d.Found("views_disagree") &&
           FieldText(report.cluster_info, "cluster_state") == "ok";
  });
  if (!problem.nodes.empty()) {
    problem.cause = CauseIn(d.node(problem.nodes.front()).report.cluster_info);
    return d.AddForNodes(std::move(problem));
  }
  const std::vector<NodeReport>& reports = d.cluster().sources.anonymous_reports;
  const auto report = std::ranges::find_if(reports, ReportsOutage);
  if (report == reports.end()) return;
  problem.summary = "The cluster is down for the node whose CLUSTER INFO is in the input.";
  problem.cause = CauseIn(report->cluster_info);
  if (std::ranges::any_of(reports, ReportsService))
    problem.cause += " Another CLUSTER INFO, of another node or time, has the state ok.";
  d.Add(std::move(problem));
}

// Without a node list, the counts of a CLUSTER INFO with the state ok are all that is known.
void CheckCounts(Diagnosis& d) {
  const std::vector<NodeReport>& reports = d.cluster().sources.anonymous_reports;
  const auto report = std::find_if(reports.rbegin(), reports.rend(), ReportsService);
  if (report == reports.rend() || !d.cluster().nodes.empty()) return;
  const auto add = [&](std::string summary, const char* cause) {
    d.Add({.kind = "cluster_counts",
           .risk = Risk::kCritical,
           .summary = "CLUSTER INFO has the state ok, but " + std::move(summary) + ".",
           .cause = cause,
           .repair = "Audit the output of CLUSTER NODES"});
  };
  const ServerFields& info = report->cluster_info;
  const uint64_t suspected = FieldNumber(info, "cluster_slots_pfail").value_or(0);
  const uint64_t shards = FieldNumber(info, "cluster_size").value_or(0);
  const std::optional<uint64_t> nodes = FieldNumber(info, "cluster_known_nodes");
  if (suspected > 0) {
    add("the primary of " + Plural(suspected, "slot") + " does not answer",
        "It is suspected (fail?), and may be replaced soon.");
  } else if (nodes && *nodes / 2 < shards) {
    add("counts only " + Plural(*nodes, "node") + " for " + Plural(shards, "shard"),
        "A shard without a replica stays down if its primary is lost.");
  } else if (shards == 1 || shards == 2) {
    add("counts only " + Plural(shards, "shard"),
        "Unless a service manages it, a failover needs at least three primaries with slots.");
  }
}

// True if a problem of a listed node explains a failure to connect.
bool IsAboutListedNode(const Diagnosis& d, const std::string& error) {
  return std::ranges::any_of(d.cluster().nodes, [&](const ObservedNode& node) {
    return node.up ? node.report.error == error
                   : error.find("connect to") != std::string::npos &&
                         (error + ":").find(" " + node.label + ":") != std::string::npos;
  });
}

void CheckSavedErrors(Diagnosis& d) {
  const ClusterSources& sources = d.cluster().sources;
  Problem problem{
      .kind = "reported_error",
      .risk = Risk::kCritical,
      .impact = Impact::kBlocksAdvice,
      .summary = {},
      .repair = "Find the nodes behind the reported errors",
      .instructions = "Audit the live cluster, or a file with CLUSTER NODES of every node."};
  // Beside a whole node list without an outage, such an error is from another time or node.
  const bool unlisted = d.cluster().nodes.empty() || d.cluster().partial;
  std::vector<std::string> errors;
  for (const std::string& error : sources.reported_errors) {
    if (IsAboutListedNode(d, error) || (IsOutageError(error) && d.Found(Impact::kOutage))) continue;
    errors.push_back("\"" + error + "\"");
    const KnownError* known = Explain(error);
    if (known == nullptr || problem.cause.find(known->cause) != std::string::npos) continue;
    absl::StrAppend(&problem.cause, problem.cause.empty() ? "" : " ", known->cause);
    if (unlisted && IsOutageError(error)) problem.impact = Impact::kOutage;
    if (known->shows == KnownError::Shows::kFailedCreation) {
      problem.impact = Impact::kOutage;
      problem.repair = "Create the cluster again";
      problem.instructions =
          "It needs IP addresses, and nodes without slots or peers. Send CLUSTER RESET only to a "
          "node that has no keys (INFO keyspace) and belongs to no cluster in use (CLUSTER NODES).";
    }
    if (known->shows != KnownError::Shows::kUnfinishedCreation) continue;
    problem.impact = Impact::kOutage;
    problem.repair = "Let the nodes meet";
    problem.instructions =
        "Open the bus port in both directions, and check bind, cluster-announce-ip and CLUSTER "
        "MYID on each node. Then audit one of them.";
  }
  constexpr std::pair<const char*, const char*> kBadFields[] = {{"master_link_status", "down"},
                                                                {"rdb_last_bgsave_status", "err"},
                                                                {"aof_last_write_status", "err"}};
  for (const NodeReport& report : sources.anonymous_reports) {
    for (const auto& [field, value] : kBadFields) {
      if (FieldText(report.info, field) == value) errors.push_back(absl::StrCat(field, ":", value));
    }
  }
  if (errors.empty()) return;
  problem.summary = (problem.impact == Impact::kOutage ? "The cluster is down: the input reports "
                                                       : "The input reports ") +
                    Enumeration(errors, 3) + ".";
  d.Add(std::move(problem));
}

}  // namespace

bool InputReportsOutage(const ClusterSources& sources) {
  return std::ranges::any_of(sources.reported_errors, IsOutageError) ||
         std::ranges::any_of(sources.anonymous_reports, ReportsOutage) ||
         std::ranges::any_of(sources.reports,
                             [](const auto& one) { return ReportsOutage(one.second); });
}

void CheckReportedState(Diagnosis& d) {
  if (!d.Found(Impact::kOutage)) CheckClusterInfo(d);
  CheckSavedErrors(d);
  if (!d.Found(Impact::kOutage)) CheckCounts(d);
}

}  // namespace gossamer::sim::audit
