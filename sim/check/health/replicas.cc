// Checks that replicas have the data of their primaries and can replace them.
#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/bus/types.h"
#include "sim/check/health/common/enumeration.h"
#include "sim/check/health/diagnosis.h"
#include "sim/check/health/observe/copies.h"
#include "sim/check/health/observe/read_traits.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

bool HasServingPrimary(const Diagnosis& d, const ObservedNode& node) {
  return node.primary && d.node(*node.primary).up && d.node(*node.primary).slots > 0 &&
         d.node(*node.primary).Info("sync_state") != "waiting";
}

bool IsInSync(const ObservedNode& node) { return node.up && !node.traits.link_broken(); }

bool HasNoFailover(const ObservedNode& node) { return (node.line.flags & flag::kNoFailover) != 0; }

bool ShardHasCandidate(const Diagnosis& d, const ObservedNode& replica) {
  return replica.primary && std::ranges::any_of(d.node(*replica.primary).replicas, [&](size_t n) {
           return IsInSync(d.node(n)) && !HasNoFailover(d.node(n));
         });
}

void CheckLinks(Diagnosis& d, LinkState state, const char* summary) {
  const ObservedCluster& cluster = d.cluster();
  const Nodes nodes = cluster.UpWhere([&](const ObservedNode& node) {
    const bool only_unready = node.report.info.empty() && node.pod && node.pod->ready == false;
    return node.traits.link == state && HasServingPrimary(d, node) && !only_unready &&
           CompareData(node, d.node(*node.primary)) != CopyState::kAhead;
  });
  const auto any = [&](auto predicate) {
    return std::ranges::any_of(nodes, [&](size_t node) { return predicate(d.node(node)); });
  };
  const bool exposed = any([&](const ObservedNode& n) { return !ShardHasCandidate(d, n); });
  std::string cause = exposed ? "No other replica can take over with the current data." : "";
  const auto electable_when_empty = [&](const auto& n) {
    return cluster.Config(n, "cluster-replica-validity-factor") == "0" &&
           cluster.Config(n, "cluster-replica-no-failover") != "if-empty";
  };
  const bool asynchronous = any([](const auto& n) { return n.Info("sync_enabled") != "1"; });
  if (asynchronous && any(std::not_fn(HasNoFailover)) &&
      (state != LinkState::kNeverUp || any(electable_when_empty))) {
    absl::StrAppend(&cause, exposed ? " " : "",
                    "While cluster-replica-validity-factor allows, {it|they} can be elected and "
                    "then overwrite the primary's data.");
  }
  d.AddForNodes(
      {.kind = "replica_not_synced",
       .risk = exposed ? Risk::kCritical : Risk::kWarning,
       .impact = Impact::kPinsNodes,
       .nodes = nodes,
       .summary = summary,
       .cause = cause,
       .repair = state == LinkState::kSyncing ? "Wait for the full sync of $" : "Get $ in sync",
       .instructions = "If INFO does not soon show master_link_status:up, the log gives the "
                       "reason: primaryauth or primaryuser, tls-replication, a firewall, a full "
                       "disk, an older version, or client-output-buffer-limit. Until then, a "
                       "forced failover loses data.",
       .remedy = {Remedy::Kind::kResync}});
}

// Returns "INFO shows 5 keys in db0 and db2.", since DBSIZE counts only one database.
std::string KeysText(const Diagnosis& d, const Nodes& nodes) {
  uint64_t keys = 0;
  std::set<std::string> databases;
  for (const size_t node : nodes) {
    keys += KeyCountOf(d.node(node)).value_or(0);
    for (const auto& [name, value] : d.node(node).report.info) {
      if (name.starts_with("db") && value.starts_with("keys=")) databases.insert(name);
    }
  }
  return "INFO shows " + CountText(keys) + (keys == 1 ? " key in " : " keys in ") +
         Verbatim(Enumeration(std::vector(databases.begin(), databases.end()), 5)) + ".";
}

// CLUSTER REPLICATE refuses such a node. During an outage or a resharding, its keys may be in use.
void CheckStrayKeys(Diagnosis& d) {
  if (d.Found(Impact::kBlocksAdvice)) return;
  const ClusterSources& sources = d.cluster().sources;
  const bool no_errors = sources.reported_errors.empty() && !InputReportsOutage(sources);
  const auto with_keys = [&](bool proven_unused) {
    return d.cluster().UpWhere([&](const ObservedNode& n) {
      // Only a node's own view shows that it imports a slot.
      const bool unused = no_errors && n.report.view != nullptr && n.Info("role") != "slave";
      return !n.is_replica() && n.slots == 0 && KeyCountOf(n) > 0u && unused == proven_unused;
    });
  };
  constexpr char kSummary[] = "{Primary|Primaries} $ {has|have} keys but no slots.";
  const Nodes doubtful = with_keys(false);
  d.AddForNodes({.kind = "stray_keys",
                 .impact = Impact::kBlocksAdvice,
                 .nodes = doubtful,
                 .summary = kSummary,
                 .cause = KeysText(d, doubtful) +
                          " The input does not rule out a slot migration, during which clients "
                          "reach such keys through ASK.",
                 .repair = "Check $ for a slot migration",
                 .instructions = "Do not delete the keys. Audit the live cluster through {that "
                                 "node|those nodes}, or add {its|their} own CLUSTER NODES."});
  const Nodes unused = with_keys(true);
  d.AddForNodes(
      {.kind = "stray_keys",
       .impact = Impact::kPinsNodes,
       .nodes = unused,
       .summary = kSummary,
       .cause = KeysText(d, unused) +
                " No client can reach them, and a node with keys cannot become a replica.",
       .repair = "Empty $",
       .instructions =
           "The keys may be the only copy of what a migration or a lost nodes.conf left "
           "behind, so save them first, and check that no resharding has started since. After "
           "FLUSHALL on {that node|those nodes}, the "
           "audit can use {it|them} as idle."});
}

void CheckMinReplicas(Diagnosis& d) {
  const auto lacks_replicas = [&](const ObservedNode& node) {
    const auto in_sync =
        std::ranges::count_if(node.replicas, [&](size_t n) { return IsInSync(d.node(n)); });
    const uint64_t good = FieldNumber(node.report.info, "min_slaves_good_slaves").value_or(in_sync);
    return node.slots > 0 && good < node.traits.min_replicas;
  };
  const Nodes nodes = d.cluster().UpWhere(lacks_replicas);
  if (nodes.empty()) return;
  const std::string directive =
      d.node(nodes.front()).traits.has_sync_minimum ? "min-sync-replicas" : "min-replicas-to-write";
  // A former primary becomes a replica when it returns.
  const Nodes stopped = d.cluster().Where([&](const ObservedNode& n) {
    return !n.up && !n.lost_address && n.slots == 0 &&
           (!n.primary || std::ranges::contains(nodes, *n.primary));
  });
  d.AddForNodes({.kind = "too_few_replicas",
                 .impact = Impact::kRefusesWrites,
                 .nodes = nodes,
                 .summary = "{Primary|Primaries} $ {refuses|refuse} writes: fewer replicas are in "
                            "sync than " +
                            directive + " requires.",
                 .repair = "Give $ enough replicas" +
                           (stopped.empty() ? "" : ": start " + Verbatim(d.Names(stopped))),
                 .instructions = "Repair a replica, or add one with CLUSTER REPLICATE. Lowering " +
                                 directive +
                                 " also works, but a failure can then lose more writes."});
}

// A replica that all nodes have forgotten shows only in the INFO of its primary.
void CheckUnlistedReplicas(Diagnosis& d) {
  if (d.cluster().service != nullptr) return;
  const bool complete = d.cluster().sources.lists_failed_nodes && !d.cluster().sources.excerpt;
  std::vector<std::string> unlisted;
  const Nodes primaries = d.cluster().UpWhere([&](const ObservedNode& node) {
    if (node.InfoNumber("connected_slaves") <= node.replicas.size()) return false;
    const std::vector<std::string> own = UnlistedReplicas(d.cluster(), node);
    unlisted.insert(unlisted.end(), own.begin(), own.end());
    return !own.empty();
  });
  d.AddForNodes(
      {.kind = "unlisted_replica",
       .nodes = primaries,
       .summary = "$ {replicates|replicate} to " + Verbatim(Enumeration(unlisted, 3)) +
                  ", which the cluster does not list.",
       .cause =
           complete
               ? "That is a forgotten node, which cannot be elected, or a tool that copies data."
               : "This output may omit replicas.",
       .repair = complete ? "Add a forgotten replica with CLUSTER MEET, or stop it"
                          : "Audit the whole output of CLUSTER NODES"});
}

// A node was asked about its own primaryuser, which matters only if another node logs in as that.
void CheckPermissions(Diagnosis& d) {
  const ObservedCluster& cluster = d.cluster();
  if (cluster.service != nullptr) return;
  const auto shares_user = [&](const ObservedNode& node) {
    return std::ranges::any_of(cluster.nodes, [&](const ObservedNode& other) {
      return &other != &node &&
             cluster.Config(other, "masteruser") == cluster.Config(node, "masteruser");
    });
  };
  constexpr char kInstructions[] =
      "Give the user in primaryuser, or else the default user, +psync +replconf +ping with ACL "
      "SETUSER, and save the ACL.";
  d.AddForNodes(
      {.kind = "replication_denied",
       .impact = Impact::kPinsNodes,
       .nodes = cluster.UpWhere([&](const ObservedNode& n) {
         return n.report.permits_replication == false && shares_user(n);
       }),
       .summary = "The ACL of $ denies PSYNC to the replication user.",
       .cause = "After a failover or a lost connection, replicas cannot sync from {it|them}.",
       .repair = "Permit replication on $",
       .instructions = kInstructions});
  d.AddForNodes(
      {.kind = "replconf_denied",
       .nodes = cluster.UpWhere([&](const ObservedNode& n) {
         return n.report.denies_replconf && n.report.permits_replication == true && shares_user(n);
       }),
       .summary = "The ACL of $ denies REPLCONF to the replication user.",
       .cause = "Asynchronous replicas still sync, but Valkey 9 drops their link at each "
                "acknowledgement, about once a second. Synchronous replication needs that command.",
       .repair = "Permit REPLCONF on $",
       .instructions = kInstructions});
}

void CheckPrimaryAuth(Diagnosis& d) {
  const ObservedCluster& cluster = d.cluster();
  const Nodes lacking = cluster.UpWhere(
      [&](const auto& n) { return n.report.lacks_primary_auth && cluster.service == nullptr; });
  // An empty value would do nothing, so the shell stops without the variable.
  const auto set_password = [](const ObservedNode&) {
    return R"(config set masterauth "${REDISCLI_AUTH:?}")";
  };
  d.AddForNodes(
      {.kind = "no_primary_auth",
       .impact = Impact::kPinsNodes,
       .nodes = lacking,
       .summary = "$ {requires|require} a password but {has|have} no primaryauth.",
       .cause = "After a failover or a lost connection, {it|they} cannot sync as a replica.",
       .repair = "Set primaryauth on $",
       .remedy = d.CommandsFor(
           lacking, set_password,
           "Only if REDISCLI_AUTH has the password of primaryuser, or else of the default user")});
  d.AddForNodes(
      {.kind = "wrong_primary_auth",
       .impact = Impact::kPinsNodes,
       .nodes = cluster.UpWhere([&](const auto& n) {
         return n.report.primary_auth_accepted == false && !n.report.lacks_primary_auth &&
                cluster.service == nullptr;
       }),
       .summary = "The primaryauth of $ does not match the password that nodes require.",
       .cause = "Links that are up keep working, but after a restart, a failover or a lost "
                "connection, {it|they} cannot sync as a replica.",
       .repair = "Correct primaryauth on $",
       .instructions = "Set it to the password of primaryuser, or else of the default user, and "
                       "clear it if that has none. The user must be enabled and have that password "
                       "on every node. Update the configuration files too. Until then, do not move "
                       "or restart a replica."});
}

// Returns the primary at the end of a chain of replicas, if that serves slots.
std::optional<size_t> HeadOfChain(const Diagnosis& d, size_t node) {
  // The bound ends a cycle.
  for (size_t hops = 0; hops < d.cluster().nodes.size() && d.node(node).primary; ++hops) {
    node = *d.node(node).primary;
  }
  return d.node(node).up && d.node(node).slots > 0 ? std::optional(node) : std::nullopt;
}

void CheckPrimariesOfReplicas(Diagnosis& d) {
  const ObservedCluster& cluster = d.cluster();
  const auto problem_of = [&](const std::string& followed, auto applies) {
    return Problem{.kind = "wrong_primary",
                   .impact = Impact::kBlocksAdvice,
                   .nodes = cluster.UpWhere(applies),
                   .summary = "{Replica|Replicas} $ {follows|follow} " + followed + ".",
                   .repair = "Give $ a primary",
                   .instructions =
                       "Use CLUSTER REPLICATE once all slots are served. It erases the replica's "
                       "data, so save that first if it may be the last copy."};
  };
  d.AddForNodes(problem_of("a node that is not listed", [&](const ObservedNode& n) {
    return n.is_replica() && !n.primary && !cluster.partial;
  }));
  d.AddForNodes(problem_of("a node that has failed and owns no slots", [&](const ObservedNode& n) {
    if (!n.primary) return false;
    const ObservedNode& primary = d.node(*n.primary);
    return !primary.is_replica() && !primary.up && primary.slots == 0 &&
           !MayOwnUnlistedSlots(cluster, primary);
  }));
  Problem chained = problem_of("another replica", [&](const ObservedNode& n) {
    return n.primary && d.node(*n.primary).is_replica();
  });
  std::set<size_t> followed;
  for (const size_t node : chained.nodes) {
    followed.insert(*d.node(node).primary);
    if (const std::optional<size_t> head = HeadOfChain(d, node)) {
      chained.remedy.kind = Remedy::Kind::kReplicate;
      chained.remedy.condition = "Only if the chain lasts";
      chained.remedy.targets.push_back({node, head});
    }
  }
  chained.cause = "A cluster does not support chained replication: a replica of " +
                  Verbatim(d.Names({followed.begin(), followed.end()})) +
                  " is never elected. A failover or CLUSTER REPLICATE can leave such a chain.";
  d.AddForNodes(std::move(chained));
}

// True for a replica of a synchronous shard that runs Valkey or Redis.
bool LacksSyncMode(const Diagnosis& d, const ObservedNode& node) {
  using enum ServerVersion::Product;
  const ServerVersion::Product product = node.traits.version.product;
  return node.primary && d.node(*node.primary).Info("sync_enabled") == "1" && product != kUnknown &&
         product != kGossamer && node.Info("sync_enabled").empty();
}

Remedy SetNoFailover(const Diagnosis& d, const Nodes& nodes, const std::string& value,
                     std::string condition = {}) {
  return d.CommandsFor(
      nodes, [&](const ObservedNode&) { return "config set cluster-replica-no-failover " + value; },
      std::move(condition));
}

// The advice sets nofailover for the time of a replica's move.
void CheckTemporaryNoFailover(Diagnosis& d) {
  const Nodes nodes = d.cluster().UpWhere([&](const ObservedNode& n) {
    return HasServingPrimary(d, n) && IsInSync(n) && ShardHasCandidate(d, n) &&
           MayHaveTemporaryNoFailover(n) && !LacksSyncMode(d, n);
  });
  d.AddForNodes({.kind = "temporary_nofailover",
                 .impact = Impact::kPinsNodes,
                 .nodes = nodes,
                 .summary = "{Replica|Replicas} $ cannot be elected (nofailover), probably since "
                            "{it was|they were} moved.",
                 .repair = "Let $ be elected again",
                 .instructions = "If that setting is intended, keep it with CONFIG REWRITE.",
                 .remedy = SetNoFailover(d, nodes, "no", "Only if that setting is not intended")});
}

void CheckCandidates(Diagnosis& d) {
  CheckTemporaryNoFailover(d);
  for (const bool lacks_mode : {false, true}) {
    const Nodes nodes = d.cluster().UpWhere([&](const ObservedNode& n) {
      return HasServingPrimary(d, n) && IsInSync(n) && !ShardHasCandidate(d, n) &&
             !IsOutsideInSyncSet(n) && LacksSyncMode(d, n) == lacks_mode;
    });
    d.AddForNodes(
        {.kind = "no_candidate",
         .nodes = nodes,
         .summary = "{Replica|Replicas} $ cannot be elected (nofailover), nor can any other in "
                    "{its shard|their shards}.",
         .repair = "Let a replica be elected",
         .instructions =
             lacks_mode ? "Keep cluster-replica-no-failover on $, and add replicas that support "
                          "sync-replication."
                        : "Set cluster-replica-no-failover no on $.",
         .remedy = lacks_mode
                       ? Remedy()
                       : SetNoFailover(d, nodes, "no", "Only if that setting is not intended")});
  }
  const Nodes asynchronous = d.cluster().UpWhere(
      [&](const ObservedNode& n) { return LacksSyncMode(d, n) && !HasNoFailover(n); });
  d.AddForNodes(
      {.kind = "asynchronous_candidate",
       .risk = Risk::kCritical,
       .impact = Impact::kPinsNodes,
       .nodes = asynchronous,
       .summary =
           "{Replica|Replicas} $ can be elected, but {does|do} not support sync-replication.",
       .cause = "A failover can lose acknowledged writes, and turns that mode off.",
       .repair = "Set cluster-replica-no-failover yes on $",
       .remedy = SetNoFailover(d, asynchronous, "yes")});
}

void CheckReplicaVersions(Diagnosis& d) {
  const auto cannot_load = [&d](bool diverged) {
    return d.cluster().UpWhere([&](const ObservedNode& n) {
      if (!n.primary || d.node(*n.primary).Info("server_name") == "gossamer") return false;
      const ServerVersion& primary = d.node(*n.primary).traits.version;
      return !n.traits.version.CanReplicate(primary) &&
             HaveDiverged(n.traits.version, primary) == diverged;
    });
  };
  d.AddForNodes(
      {.kind = "older_replica",
       .nodes = cannot_load(false),
       .summary = "{Replica|Replicas} $ may be unable to load the RDB version of a newer primary.",
       .cause = "The next full sync can then fail.",
       .repair = "Upgrade $"});
  d.AddForNodes({.kind = "older_replica",
                 .nodes = cannot_load(true),
                 .summary = "{Replica|Replicas} $ {runs|run} another product than the primary, and "
                            "may be unable to load its RDB format.",
                 .cause = "The formats of Valkey and of Redis 7.4 or later differ, and no upgrade "
                          "changes that.",
                 .repair = "Run the primary's product and version on $"});
}

}  // namespace

bool MayHaveTemporaryNoFailover(const ObservedNode& node) {
  return node.is_replica() && HasNoFailover(node) && !IsOutsideInSyncSet(node) &&
         HasUnsavedSettings(node);
}

void CheckReplicas(Diagnosis& d) {
  const ObservedCluster& cluster = d.cluster();
  CheckStrayKeys(d);
  CheckMinReplicas(d);
  CheckUnlistedReplicas(d);
  CheckPermissions(d);
  CheckPrimaryAuth(d);
  CheckLinks(d, LinkState::kNeverUp,
             "{Replica|Replicas} $ {has|have} not synced: the replication link is down.");
  CheckLinks(
      d, LinkState::kDown,
      "{Replica|Replicas} $ {is|are} falling behind: the replication link is down or stalled.");
  CheckLinks(d, LinkState::kSyncing, "{Replica|Replicas} $ {has|have} not finished a full sync.");
  d.AddForNodes(
      {.kind = "replica_not_synced",
       .impact = Impact::kPinsNodes,
       .nodes = cluster.UpWhere([&](const ObservedNode& n) {
         return n.traits.link == LinkState::kUnknown && ShardHealthOf(cluster, n) == "loading";
       }),
       .summary = "CLUSTER SHARDS shows $ as loading.",
       .cause = "Unless the cluster is new, {this replica has|these replicas have} not synced.",
       .repair = "Check master_link_status in INFO on $"});
  CheckCandidates(d);
  CheckPrimariesOfReplicas(d);
  CheckReplicaVersions(d);
}

}  // namespace gossamer::sim::audit
