#include "sim/check/health/remedy/remedy.h"

#include <algorithm>
#include <array>
#include <iterator>

#include "core/base/words.h"
#include "sim/check/health/remedy/preconditions.h"
#include "sim/check/health/remedy/procedures.h"

namespace gossamer::sim::audit {
namespace {

struct RemedyRow {
  const char* name;
  Procedure* procedure;  // the commands, and the wait for their end
  const char* destroys;
  std::array<Precondition*, 10> preconditions;
  const char* condition = "";  // what only the operator can know
};

constexpr char kSyncErases[] = "A full sync replaces the replica's data with the primary's.";
constexpr char kPromotionLoses[] = "This loses the writes that the replica has not received.";

// In the order of Remedy::Kind.
constexpr RemedyRow kRemedies[] = {
    {.name = "manual",
     .procedure = nullptr,
     .destroys = kSyncErases,
     .preconditions = {NoReplicaIsAhead}},
    {.name = "resync",
     .procedure = AwaitLinks,
     .destroys = kSyncErases,
     .preconditions = {NoReplicaIsAhead, HasOwnSnapshot}},
    {.name = "save_copy",
     .procedure = SaveSnapshots,
     .destroys = "This replaces the node's snapshot file.",
     .preconditions = {DirectoriesExist, HasOwnSnapshot}},
    {.name = "promote_copy",
     .procedure = ForceFailovers,
     .destroys = "This loses whatever clients have written to the primary since the audit.",
     .preconditions = {PromotedHasTheData, DirectoriesExist},
     .condition = "Only if the shard was not emptied on purpose"},
    {.name = "forced_failover",
     .procedure = ForceFailovers,
     .destroys = kPromotionLoses,
     .preconditions = {PromotedHasTheData, DirectoriesExist},
     .condition = "Only if the old primary is stopped, its files are lost or older than the "
                  "replica's data, and no replica has replaced it since the audit"},
    {.name = "takeover",
     .procedure = ForceFailovers,
     .destroys = kPromotionLoses,
     .preconditions = {PromotedHasTheData, DirectoriesExist},
     .condition = "Only if each old primary is stopped and not just cut off, and its files are "
                  "lost or older than the replica's data"},
    {.name = "meet",
     .procedure = MeetNodes,
     .destroys = "MEET merges clusters. Where their slots overlap, one side loses its keys.",
     .preconditions = {NoReplicaIsAhead},
     .condition = "Only if these are the current addresses of nodes of this cluster"},
    {.name = "forget",
     .procedure = ForgetNodes,
     .destroys = "A forgotten node does not rejoin by itself.",
     .preconditions = {IsUnused, DirectoriesExist}},
    {.name = "finish_migration",
     .procedure = FinishMigrations,
     .destroys = "This breaks a resharding that is still running. A key that both sides have keeps "
                 "the value of the source.",
     .preconditions = {ServesLikePrimary, LoadsTheData, IsAsDurableAsPrimary, NoReplicaIsAhead,
                       DirectoriesExist, SavesSucceed},
     .condition = "Only if no resharding is running"},
    {.name = "close_slots",
     .procedure = FixSlots,
     .destroys = "This breaks a resharding that is still running.",
     .preconditions = {PrimariesAreReachable, SlotsAreCovered, NoReplicaIsAhead, DirectoriesExist,
                       SavesSucceed},
     .condition = "Only if no resharding is running"},
    {.name = "cover_slots",
     .procedure = FixSlots,
     .destroys = "The slots start empty unless a running primary has their keys.",
     .preconditions = {PrimariesAreReachable, NoSlotIsHalfMigrated, DirectoriesExist},
     .condition = "Only if no node outside the cluster owns these slots"},
    {.name = "reassign_slots",
     .procedure = ReassignSlots,
     .destroys = "Each slot goes to the running primary that has its keys, and starts empty if "
                 "there is none. This takes a minute or more.",
     .preconditions = {NoSlotIsHalfMigrated, DirectoriesExist},
     .condition = "Only if every node that has keys of these slots has joined (CLUSTER MEET)"},
    {.name = "rebalance",
     .procedure = RebalanceSlots,
     .destroys = "Keys move to nodes that may refuse their clients or fail to save them.",
     .preconditions = {SlotsAreCovered, KeysAreInOwnSlots, ServesLikePrimary, HasFunctionsOfPrimary,
                       LoadsTheData, IsAsDurableAsPrimary, DirectoriesExist, SavesSucceed,
                       HasOwnSnapshot},
     .condition = "Only if those primaries are not being removed"},
    {.name = "failover",
     .procedure = FailOver,
     .destroys = "Keys, users and settings that only the old primary has are lost to the shard.",
     .preconditions = {ReplicasAreInSync, NoReplicaIsAhead, KeysAreInOwnSlots, ServesLikePrimary,
                       IsAsDurableAsPrimary, CanReplicate, LoadsTheData, DirectoriesExist,
                       SavesSucceed, HasOwnSnapshot}},
    {.name = "replicate",
     .procedure = MoveReplicas,
     .destroys = "This erases the data and the snapshot of each moved node.",
     .preconditions = {ReplicasAreInSync, NoReplicaIsAhead, IdleNodesAreEmpty, ServesLikePrimary,
                       IsAsDurableAsPrimary, CanReplicate, LoadsTheData, DirectoriesExist,
                       SavesSucceed, HasOwnSnapshot}},
    {.name = "set_option",
     .procedure = SetOption,
     .destroys = "",
     .preconditions = {ElectsNoStaleReplica}},
    {.name = "enable_aof",
     .procedure = EnableAof,
     .destroys = "This replaces any append-only files at the same path.",
     .preconditions = {HasOwnAppendOnlyFiles, DirectoriesExist, SavesSucceed}},
    {.name = "rewrite_config",
     .procedure = RewriteConfig,
     .destroys = "This also saves every temporary change of a setting or a user.",
     .preconditions = {ConfigIsFitToSave, DirectoriesExist}},
    {.name = "lower_minimum",
     .procedure = LowerMinimum,
     .destroys = "Such writes are lost if their primary fails.",
     .preconditions = {},
     .condition = "Only if writes may be accepted without a replica for that time"},
    {.name = "restore_minimum",
     .procedure = RestoreMinimum,
     .destroys = "A shard with too few replicas then refuses writes.",
     .preconditions = {},
     .condition = "Only if you lowered it, and once the moved replicas are in sync"},
    {.name = "commands",
     .procedure = RunCommands,
     .destroys = "",
     .preconditions = {NoReplicaIsAhead}},
};
static_assert(std::size(kRemedies) == kCount<Remedy::Kind>);

const RemedyRow& RowOf(const Remedy& remedy) { return kRemedies[static_cast<size_t>(remedy.kind)]; }

// The server itself makes sure that a coordinated failover loses no write, and that a primary
// becomes a replica only while it is empty.
bool IsGuardedByServer(const ObservedCluster& cluster, const Remedy& remedy) {
  const auto is_idle = [&](const Remedy::Target& target) {
    return !cluster.nodes[target.node].is_replica() && cluster.nodes[target.node].slots == 0;
  };
  return remedy.kind == Remedy::Kind::kFailover ||
         (remedy.kind == Remedy::Kind::kReplicate && std::ranges::all_of(remedy.targets, is_idle));
}

bool SendsConfig(Remedy::Kind kind) {
  return kind >= Remedy::Kind::kSetOption && kind <= Remedy::Kind::kRestoreMinimum;
}

}  // namespace

std::vector<Remedy::Target> TargetsOf(const ObservedCluster& cluster, const Nodes& nodes) {
  std::vector<Remedy::Target> targets;
  for (const size_t node : nodes) {
    const std::optional<size_t> primary = cluster.nodes[node].primary;
    Nodes siblings = primary ? cluster.nodes[*primary].replicas : Nodes();
    std::erase_if(siblings,
                  [&](size_t other) { return other == node || !cluster.nodes[other].up; });
    targets.push_back({node, primary, siblings});
  }
  return targets;
}

Nodes NodesOfTargets(const Remedy& remedy) {
  Nodes nodes;
  for (const Remedy::Target& target : remedy.targets) nodes.push_back(target.node);
  return nodes;
}

OpenPreconditions EvaluatePreconditions(const ObservedCluster& cluster, const Remedy& remedy) {
  OpenPreconditions open;
  const std::string condition =
      remedy.condition.empty() ? RowOf(remedy).condition : remedy.condition;
  if (!condition.empty()) open.conditions.push_back(condition);
  for (Precondition* const precondition : RowOf(remedy).preconditions) {
    if (precondition != nullptr) precondition(cluster, remedy, &open);
  }
  return open.violated.empty() ? open : OpenPreconditions{open.violated, {}, {}};
}

Runbook RunbookOf(const ObservedCluster& cluster, const Remedy& remedy, bool follows_deferred) {
  const RemedyRow& row = RowOf(remedy);
  Runbook runbook{row.name, row.destroys, EvaluatePreconditions(cluster, remedy), {}, {}};
  if (runbook.withheld() || ReachableNodes(cluster).empty()) return runbook;
  const std::set<Claim>& unverified = runbook.open.unverified;
  if (follows_deferred || (cluster.sources.saved && !unverified.empty())) {
    runbook.is_deferred = follows_deferred || !IsGuardedByServer(cluster, remedy);
    runbook.blocks.push_back({Block::Kind::kCheck,
                              runbook.is_deferred ? "A saved list cannot show that this is safe. "
                                                    "For the commands, audit the live cluster"
                                                  : "A saved list cannot show that this is safe. "
                                                    "First see that a live audit advises it too",
                              {LiveAuditCommand(cluster)}});
    if (runbook.is_deferred) return runbook;
  }
  // The operator has to change the configuration files instead.
  if (SendsConfig(remedy.kind) && RefusesConfig(cluster)) return {.name = row.name};
  if (!cluster.sources.saved && !unverified.empty()) {
    std::vector<std::string> claims;
    for (const Claim claim : unverified) claims.emplace_back(ClaimText(claim));
    runbook.open.conditions.push_back("Only if " + Joined(claims, "; ") +
                                      " (the audit cannot see that)");
  }
  if (row.procedure != nullptr) row.procedure(cluster, remedy, &runbook);
  return runbook;
}

}  // namespace gossamer::sim::audit
