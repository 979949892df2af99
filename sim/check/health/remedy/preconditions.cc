#include "sim/check/health/remedy/preconditions.h"

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <utility>

#include "sim/check/health/observe/copies.h"
#include "sim/check/health/observe/node_files.h"
#include "sim/check/health/observe/read_traits.h"
#include "sim/check/health/remedy/slot_drain.h"
#include "sim/inventory/describe/node_contents.h"

namespace gossamer::sim::audit {
namespace {

// Returns the running nodes that the remedy concerns.
Nodes Involved(const ObservedCluster& cluster, const Remedy& remedy) {
  if (remedy.targets.empty()) return ReachableNodes(cluster);
  std::set<size_t> nodes;
  for (const Remedy::Target& target : remedy.targets) {
    nodes.insert({target.node, target.primary.value_or(target.node)});
    nodes.insert(target.siblings.begin(), target.siblings.end());
  }
  std::erase_if(nodes, [&](size_t node) { return !cluster.nodes[node].up; });
  return {nodes.begin(), nodes.end()};
}

template <class Predicate>
Nodes Among(const ObservedCluster& cluster, Nodes nodes, Predicate predicate) {
  std::erase_if(nodes, [&](size_t node) { return !predicate(cluster.nodes[node]); });
  return nodes;
}

void Violate(std::string text, OpenPreconditions* open) {
  constexpr size_t kMostReasons = 4;
  if (open->violated.size() < kMostReasons && std::ranges::count(open->violated, text) == 0)
    open->violated.push_back(std::move(text));
}

// "$" stands for the names of the nodes. Without any, nothing is violated.
void ViolateFor(const ObservedCluster& cluster, const Nodes& nodes, std::string text,
                OpenPreconditions* open) {
  if (!nodes.empty()) Violate(text.replace(text.find('$'), 1, cluster.Names(nodes)), open);
}

void AskFor(Claim claim, const Nodes& nodes, OpenPreconditions* open) {
  if (!nodes.empty()) open->unverified.insert(claim);
}

void RequireSame(const ObservedCluster& cluster, Aspect aspect, Claim claim,
                 const Remedy::Target& target, OpenPreconditions* open) {
  const Nodes both = {target.node, *target.primary};
  const ObservedNode& a = cluster.nodes[both[0]];
  const ObservedNode& b = cluster.nodes[both[1]];
  if (const auto names = Differences(aspect, a, b); !names.empty())
    ViolateFor(cluster, both,
               "$ differ in " + DifferencesText(aspect, names) + ". Make them equal first.", open);
  if (!IsKnown(aspect, a) || !IsKnown(aspect, b)) AskFor(claim, both, open);
}

void RequireOwnFile(const ObservedCluster& cluster, const Nodes& nodes, NodeFile file, Claim claim,
                    OpenPreconditions* open) {
  const auto concerns = [&nodes](const Nodes& group) {
    return std::ranges::any_of(
        group, [&](size_t node) { return std::ranges::binary_search(nodes, node); });
  };
  Nodes sharing;
  for (const Nodes& group : NodesSharing(file, cluster)) {
    if (concerns(group)) sharing.insert(sharing.end(), group.begin(), group.end());
  }
  if (!sharing.empty()) {
    ViolateFor(cluster, sharing,
               "$ would write the same file as another node of their host, such as " +
                   *PathOf(file, cluster.nodes[sharing.front()]) + ". First give each " +
                   SeparationText(file) + ".",
               open);
  }
  for (const Nodes& group : NodesByMachine(cluster)) {
    const auto unknown = [file](const ObservedNode& node) { return !PathOf(file, node); };
    if (concerns(group) && !Among(cluster, group, unknown).empty()) AskFor(claim, group, open);
  }
}

void RequireLinks(const ObservedCluster& cluster, const Nodes& nodes, OpenPreconditions* open) {
  ViolateFor(cluster, Among(cluster, nodes, [](const auto& n) { return n.traits.link_broken(); }),
             "The replication link of $ is down. Repair it first.", open);
  const auto unknown = [](const ObservedNode& node) {
    return node.primary && node.traits.link == LinkState::kUnknown;
  };
  AskFor(Claim::kInSync, Among(cluster, nodes, unknown), open);
}

void RequireContained(const ObservedCluster& cluster, size_t replica, size_t primary,
                      OpenPreconditions* open) {
  const ObservedNode& node = cluster.nodes[replica];
  if (!node.up || !cluster.nodes[primary].up) return;
  const CopyState state = CompareData(node, cluster.nodes[primary]);
  if (state == CopyState::kAhead) {
    ViolateFor(
        cluster, {replica},
        "A full sync would erase data that only $ may have. Save or promote that copy first.",
        open);
  } else if (state == CopyState::kUnknown &&
             (node.traits.link_broken() || node.primary != primary)) {
    AskFor(Claim::kPrimaryHasData, {replica, primary}, open);
  }
}

bool IsChained(const ObservedCluster& cluster, const ObservedNode& node) {
  return node.primary && cluster.nodes[*node.primary].is_replica();
}

// True if CONFIG REWRITE may write a user or a module that an included file defines too.
bool RewritesDefinitions(const ObservedNode& node) {
  const std::optional<ServerFields>& users = node.report.users;
  const bool stock_users =
      users && users->size() == 1 && users->begin()->second == "on nopass ~* &* +@all";
  return ModulesIn(node.report.info) != ServerFields() ||
         (!stock_users && FieldText(SettingsOf(node), "aclfile").empty());
}

bool CannotLogIn(const ObservedNode& node) {
  return node.report.lacks_primary_auth || node.report.primary_auth_accepted == false;
}

void RequireLogins(const ObservedCluster& cluster, const Nodes& nodes, OpenPreconditions* open) {
  ViolateFor(cluster, Among(cluster, nodes, CannotLogIn),
             "The primaryauth of $ is missing or wrong. Correct it first.", open);
}

}  // namespace

// ---- Data ----

void ReplicasAreInSync(const ObservedCluster& cluster, const Remedy& remedy,
                       OpenPreconditions* open) {
  // A chained replica is moved in order to get in sync.
  const Nodes nodes = Among(cluster, Involved(cluster, remedy),
                            [&](const auto& n) { return !IsChained(cluster, n); });
  RequireLinks(cluster, nodes, open);
  const auto replicas_in = [&](CopyState state) {
    return Among(cluster, nodes, [&](const ObservedNode& node) {
      return node.primary && CompareData(node, cluster.nodes[*node.primary]) == state;
    });
  };
  AskFor(Claim::kSameKeyCount, replicas_in(CopyState::kUnknown), open);
  ViolateFor(cluster, replicas_in(CopyState::kIncomplete),
             "Keys are missing on $. Force a full sync first.", open);
}

void NoReplicaIsAhead(const ObservedCluster& cluster, const Remedy& remedy,
                      OpenPreconditions* open) {
  for (const size_t index : Involved(cluster, remedy)) {
    const ObservedNode& node = cluster.nodes[index];
    if (node.primary) RequireContained(cluster, index, *node.primary, open);
    for (const size_t replica : node.replicas) RequireContained(cluster, replica, index, open);
  }
  for (const Remedy::Target& target : remedy.targets) {
    if (target.primary && IsChained(cluster, cluster.nodes[target.node]))
      RequireContained(cluster, target.node, *target.primary, open);
  }
}

void IdleNodesAreEmpty(const ObservedCluster& cluster, const Remedy& remedy,
                       OpenPreconditions* open) {
  const Nodes idle = Among(cluster, Involved(cluster, remedy),
                           [](const auto& n) { return !n.is_replica() && n.slots == 0; });
  ViolateFor(cluster, Among(cluster, idle, [](const auto& n) { return KeyCountOf(n) > 0u; }),
             "There are keys on $. Save and delete them first.", open);
  AskFor(Claim::kIsEmpty, Among(cluster, idle, [](const auto& n) { return !KeyCountOf(n); }), open);
}

void PromotedHasTheData(const ObservedCluster& cluster, const Remedy& remedy,
                        OpenPreconditions* open) {
  const auto uncounted = [](const ObservedNode& node) { return !KeyCountOf(node); };
  Nodes silent;
  for (const Remedy::Target& target : remedy.targets) {
    AskFor(Claim::kHasKeys, Among(cluster, {target.node}, uncounted), open);
    Nodes replicas = target.siblings;
    replicas.push_back(target.node);
    if (replicas.size() > 1 && !Among(cluster, replicas, uncounted).empty())
      AskFor(Claim::kNewestReplica, replicas, open);
    if (target.primary) silent.append_range(cluster.nodes[*target.primary].replicas);
  }
  silent = Among(cluster, silent, [](const ObservedNode& node) { return !node.up; });
  if (!silent.empty()) {
    open->conditions.push_back("Only if " + cluster.Names(silent) +
                               " cannot be started either, and the files are lost or older too");
  }
}

void KeysAreInOwnSlots(const ObservedCluster& cluster, const Remedy& remedy,
                       OpenPreconditions* open) {
  const Nodes owners =
      Among(cluster, Involved(cluster, remedy), [](const auto& n) { return !n.is_replica(); });
  const auto migrates = [](const ObservedNode& node) {
    return node.report.migrates_slots || !node.line.migrating.empty() ||
           !node.line.importing.empty();
  };
  ViolateFor(cluster, Among(cluster, owners, migrates),
             "Slots are migrating on $. Finish that first.", open);
  ViolateFor(cluster, Among(cluster, owners, [](const auto& n) { return ForeignKeyCount(n) > 0u; }),
             "There are keys outside the slots of $. Recover or delete them first.", open);
  const auto unknown = [](const ObservedNode& n) {
    return !ForeignKeyCount(n) || n.report.view == nullptr;
  };
  AskFor(Claim::kKeysInOwnSlots, Among(cluster, owners, unknown), open);
}

void ElectsNoStaleReplica(const ObservedCluster& cluster, const Remedy& remedy,
                          OpenPreconditions* open) {
  if (remedy.directive == "cluster-replica-validity-factor")
    RequireLinks(cluster, ReachableNodes(cluster), open);
}

// ---- Users and settings ----

void ServesLikePrimary(const ObservedCluster& cluster, const Remedy& remedy,
                       OpenPreconditions* open) {
  for (const Remedy::Target& target : remedy.targets) {
    RequireSame(cluster, Aspect::kUsers, Claim::kSameUsers, target, open);
    RequireSame(cluster, Aspect::kModules, Claim::kSameSoftware, target, open);
    RequireSame(cluster, Aspect::kSettings, Claim::kSameSettings, target, open);
    const ObservedNode& node = cluster.nodes[target.node];
    const ObservedNode& primary = cluster.nodes[*target.primary];
    if (HasTooLowLimit(node, primary, "maxmemory", "used_memory") ||
        HasTooLowLimit(node, primary, "maxclients", "connected_clients")) {
      ViolateFor(
          cluster, {target.node},
          "On $, maxmemory or maxclients is below what " + primary.label + " uses. Raise it first.",
          open);
    }
  }
}

void HasFunctionsOfPrimary(const ObservedCluster& cluster, const Remedy& remedy,
                           OpenPreconditions* open) {
  for (const Remedy::Target& target : remedy.targets)
    RequireSame(cluster, Aspect::kFunctions, Claim::kSameFunctions, target, open);
}

void IsAsDurableAsPrimary(const ObservedCluster& cluster, const Remedy& remedy,
                          OpenPreconditions* open) {
  AskFor(Claim::kSavedSettings, Among(cluster, NodesOfTargets(remedy), HasUnsavedSettings), open);
  Nodes weaker;
  for (const Remedy::Target& target : remedy.targets) {
    const NodeTraits& own = cluster.nodes[target.node].traits;
    if (!own.persistence_assumed &&
        own.persistence < cluster.nodes[*target.primary].traits.persistence)
      weaker.push_back(target.node);
  }
  if (weaker.empty()) return;
  // The advice turns the append-only file on before such a step, if it can.
  const auto possible = [&cluster](Remedy::Kind kind) {
    return EvaluatePreconditions(cluster, {kind}).violated.empty();
  };
  const bool is_step =
      remedy.kind == Remedy::Kind::kFailover || remedy.kind == Remedy::Kind::kReplicate;
  if (is_step && possible(Remedy::Kind::kEnableAof) && possible(Remedy::Kind::kRewriteConfig))
    return;
  ViolateFor(cluster, weaker,
             "A restart of $ would lose more than one of the present primary. First configure the "
             "same persistence.",
             open);
}

void CanReplicate(const ObservedCluster& cluster, const Remedy& remedy, OpenPreconditions* open) {
  const Nodes nodes = Involved(cluster, remedy);
  RequireLogins(cluster, nodes, open);
  ViolateFor(
      cluster,
      Among(cluster, nodes, [](const auto& n) { return n.report.permits_replication == false; }),
      "The ACL of $ denies PSYNC. Permit it first.", open);
  // Each node was asked only about its own primaryuser.
  const auto unknown = [&](const ObservedNode& node) {
    return !node.report.primary_auth_accepted.has_value() ||
           !node.report.permits_replication.has_value() ||
           cluster.Config(node, "masteruser") != FieldText(cluster.usual_config, "masteruser");
  };
  AskFor(Claim::kReplicationLogin, Among(cluster, nodes, unknown), open);
}

void LoadsTheData(const ObservedCluster& cluster, const Remedy& remedy, OpenPreconditions* open) {
  const Nodes nodes = Involved(cluster, remedy);
  for (const Remedy::Target& target : remedy.targets) {
    const bool promoted = remedy.kind == Remedy::Kind::kFailover;
    const ObservedNode& primary = cluster.nodes[promoted ? target.node : *target.primary];
    const auto too_old = [&](const ObservedNode& n) {
      return !n.traits.version.CanReplicate(primary.traits.version);
    };
    ViolateFor(
        cluster, Among(cluster, promoted ? nodes : Nodes{target.node}, too_old),
        "$ may be unable to load the data of " + primary.label + ". Finish the upgrade first.",
        open);
  }
}

// ---- Files ----

void DirectoriesExist(const ObservedCluster& cluster, const Remedy& /*remedy*/,
                      OpenPreconditions* open) {
  const Nodes nodes = ReachableNodes(cluster);
  ViolateFor(cluster, Among(cluster, nodes, HasLostDirectory),
             "The data directory of $ is gone. Restore it first.", open);
  AskFor(Claim::kDirectoryExists,
         Among(cluster, nodes, [](const auto& n) { return !n.report.config.contains("dir"); }),
         open);
}

void SavesSucceed(const ObservedCluster& cluster, const Remedy& remedy, OpenPreconditions* open) {
  const Nodes nodes = Involved(cluster, remedy);
  ViolateFor(cluster, Among(cluster, nodes, HasFailedSave), "Saving fails on $. Repair that first.",
             open);
  const auto unknown = [](const ObservedNode& n) {
    return n.Info("rdb_last_bgsave_status").empty();
  };
  AskFor(Claim::kSavesSucceed, Among(cluster, nodes, unknown), open);
}

void HasOwnSnapshot(const ObservedCluster& cluster, const Remedy& remedy, OpenPreconditions* open) {
  RequireOwnFile(cluster, Involved(cluster, remedy), NodeFile::kSnapshot, Claim::kOwnSnapshot,
                 open);
}

void HasOwnAppendOnlyFiles(const ObservedCluster& cluster, const Remedy& remedy,
                           OpenPreconditions* open) {
  RequireOwnFile(cluster, Involved(cluster, remedy), NodeFile::kAppendOnly,
                 Claim::kOwnAppendOnlyFiles, open);
  // An empty primary may have started with appendonly no, beside the files that have its data.
  const Nodes empty = Among(cluster, NearlyEmptyPrimaries(cluster), [](const ObservedNode& node) {
    return node.traits.persistence != Persistence::kAppendOnly;
  });
  if (empty.empty()) return;
  open->conditions.push_back(
      "Only if no append-only files from an earlier run have the keys that are missing on " +
      cluster.Names(empty));
}

void ConfigIsFitToSave(const ObservedCluster& cluster, const Remedy& remedy,
                       OpenPreconditions* open) {
  const Nodes nodes = Involved(cluster, remedy);
  ViolateFor(cluster, Among(cluster, nodes, std::not_fn(KeepsRewrite)),
             "There is no configuration file that $ could rewrite and keep. Edit the ConfigMap or "
             "the command line instead.",
             open);
  RequireOwnFile(cluster, nodes, NodeFile::kConfiguration, Claim::kOwnConfiguration, open);
  AskFor(Claim::kNoIncludedDefinitions, Among(cluster, nodes, RewritesDefinitions), open);
  // A restart would have undone a mistake that was made with CONFIG SET or ACL SETUSER.
  RequireLogins(cluster, nodes, open);
  for (const Remedy::Target& target : TargetsOf(cluster, nodes)) {
    if (!target.primary || !cluster.nodes[*target.primary].up) continue;
    RequireSame(cluster, Aspect::kUsers, Claim::kSameUsers, target, open);
    RequireSame(cluster, Aspect::kSettings, Claim::kSameSettings, target, open);
  }
}

// ---- Members and slots ----

void IsUnused(const ObservedCluster& cluster, const Remedy& remedy, OpenPreconditions* open) {
  std::set<NodeName> forgotten;
  for (const Remedy::Target& target : remedy.targets)
    forgotten.insert(cluster.nodes[target.node].line.name);
  const auto follows = [&](const ObservedNode& n) {
    return n.line.replicaof && forgotten.contains(*n.line.replicaof);
  };
  ViolateFor(cluster, cluster.UpWhere(follows),
             "A replica cannot forget its primary. First give $ another one.", open);
  const auto migrates = [&](const ObservedNode& node) {
    const auto with_target = [&](const auto& open_slot) {
      const auto& [slot, peer] = open_slot;
      return forgotten.contains(peer);
    };
    return std::ranges::any_of(node.line.importing, with_target) ||
           std::ranges::any_of(node.line.migrating, with_target);
  };
  ViolateFor(
      cluster, cluster.UpWhere(migrates),
      "Forgetting would close the open slots of $ and strand their keys. First finish their "
      "migration, or repeat CLUSTER SETSLOT with the ID of the new primary. If the target is lost "
      "with all its replicas, CLUSTER SETSLOT STABLE gives up the keys that had moved.",
      open);
  ViolateFor(cluster,
             Among(cluster, NodesOfTargets(remedy),
                   [&](const auto& n) { return StillReplicates(cluster, n); }),
             "$ still replicates from its primary. Make it reachable, or stop it first.", open);
  // A node that returns is ignored, or brings a forgotten ID back.
  const Nodes down = cluster.Where([&](const ObservedNode& n) {
    return !n.up && (!n.lost_address || forgotten.contains(n.line.name));
  });
  open->conditions.push_back("Only if " + cluster.Names(down) + (down.size() > 1 ? " are" : " is") +
                             " stopped for good, and the files are lost or no longer needed");
}

void PrimariesAreReachable(const ObservedCluster& cluster, const Remedy& /*remedy*/,
                           OpenPreconditions* open) {
  ViolateFor(cluster, cluster.Where([](const ObservedNode& n) { return !n.up && !n.is_replica(); }),
             "--cluster fix refuses to run while a listed primary is unreachable. First bring back "
             "or forget $.",
             open);
}

void NoSlotIsHalfMigrated(const ObservedCluster& cluster, const Remedy& /*remedy*/,
                          OpenPreconditions* open) {
  if (!DrainTargets(cluster).empty())
    Violate("--cluster fix can lose the keys of open slots. Finish their migration first.", open);
}

void SlotsAreCovered(const ObservedCluster& cluster, const Remedy& /*remedy*/,
                     OpenPreconditions* open) {
  size_t covered = 0;
  for (const ObservedNode& node : cluster.nodes) covered += node.slots;
  if (covered < kSlots) Violate("Not all slots have a known owner. Find their keys first.", open);
}

}  // namespace gossamer::sim::audit
