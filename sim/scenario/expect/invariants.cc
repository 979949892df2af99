#include "sim/scenario/expect/invariants.h"

#include <cstddef>
#include <iterator>
#include <utility>

#include "core/base/enum_names.h"

namespace gossamer::sim {
namespace invariant_table {

using enum Invariant;
using enum InvariantKind;
using enum InvariantInfo::Engines;
using enum InvariantInfo::Topologies;
using enum InvariantInfo::Expected;

constexpr InvariantInfo kRows[] = {
    {kVoteOnce, kSafety, kAnyEngine, kCluster, kInAll,
     "a voter grants one vote per epoch, across restarts"},
    {kQuorumWin, kSafety, kAnyEngine, kCluster, kInAll,
     "an election is won with votes of a quorum in its own epoch", /*broken_by_releases=*/true},
    {kEpochOwner, kSafety, kAnyEngine, kCluster, kInAll,
     "an epoch won by election belongs to one node"},
    {kDurableVote, kSafety, kAnyEngine, kCluster, kInAll,
     "votes and vote requests are sent only after they are on disk"},
    {kEpochsMonotonic, kSafety, kAnyEngine, kCluster, kInAll,
     "epochs never decrease, except by RESET HARD"},
    {kReplicationTree, kSafety, kAnyEngine, kCluster, kInAll,
     "in every view, replicas follow primaries, without cycles or long chains"},
    {kOneOwner, kSafety, kAnyEngine, kCluster, kInAll,
     "two primaries that can reach each other do not both serve a slot for more than T"},
    {kOneWriter, kSafety, kModel, kCluster, kInAll,
     "with leases, no successor serves while the old primary may still accept writes"},
    {kMinorityStops, kSafety, kAnyEngine, kCluster, kInAll,
     "a primary that cannot reach a majority reports the cluster as down within 2 T"},
    {kSavedState, kSafety, kModel, kCluster, kInAll,
     "a node's nodes.conf reads back as the same state"},
    {kBoundedTables, kSafety, kAnyEngine, kCluster, kInAll,
     "no node table grows far beyond the real number of nodes"},
    {kQuorumFail, kSafety, kAnyEngine, kCluster, kInAll,
     "FAIL is decided by a quorum of primaries that suspected the node",
     /*broken_by_releases=*/true},
    {kFailoverEnds, kSafety, kModel, kCluster, kInAll,
     "a manual failover succeeds or ends within its timeout"},
    {kFitReplica, kSafety, kModel, kCluster, kInAll,
     "no replica starts an election if it is ineligible or its data is too old"},
    {kLostWrites, kSafety, kModel, kCluster, kInAll,
     "no acknowledged write is lost that the successor had received"},
    {kKeptWrites, kSafety, kAnyEngine, kAnyTopology, kInAll,
     "an acknowledged write is lost only if the configuration and the faults permit it",
     /*broken_by_releases=*/true},
    {kLinearizable, kSafety, kAnyEngine, kCluster, kInAll,
     "between failovers and restarts, mixed clients see each key as one copy; strict form: all "
     "clients, always"},
    {kExclusiveWrites, kSafety, kModel, kCluster, kInAll,
     "with leases, a replaced primary answers no command after its successor"},
    {kConfirmedWrites, kSafety, kAnyEngine, kAnyTopology, kInAll,
     "the copies that WAIT and WAITAOF count exist, and survive a promotion"},
    {kReplicaData, kSafety, kAnyEngine, kAnyTopology, kInAll,
     "a replica has the data that its primary had at the same offset"},
    {kRestoredData, kSafety, kAnyEngine, kAnyTopology, kInAll,
     "a node's files hold data that it once had, at least as recent as it has promised"},
    {kSyncStatus, kSafety, kModel, kCluster, kInAll,
     "the replication link status and acknowledged offsets are accurate"},
    {kCompleteScan, kSafety, kAnyEngine, kCluster, kInAll,
     "SCAN returns every key that existed throughout"},
    {kBoundedMemory, kSafety, kModel, kCluster, kInAll,
     "the replication backlog and the keys stay within their limits"},
    {kNoLostWrite, kSafety, kAnyEngine, kAnyTopology, kInAll,
     "no acknowledged write is lost; in `all` only with sync-replication; either way it makes "
     "linearizable strict"},
    {kSyncProgress, kLiveness, kModel, kCluster, kInAll,
     "with sync-replication, a shard whose complete copy reaches a majority of its committee "
     "accepts writes"},
    {kForgottenStay, kSafety, kModel, kCluster, kInAll,
     "gossip does not re-add a node that was removed with CLUSTER FORGET",
     /*broken_by_releases=*/true},
    {kShardSettles, kSafety, kAnyEngine, kCluster, kInAll,
     "no shard has more than ten elections won within T", /*broken_by_releases=*/true},
    {kInternalState, kSafety, kModel, kCluster, kInAll,
     "the data structures of each node satisfy their own invariants"},
    {kNeededEviction, kSafety, kModel, kCluster, kInAll,
     "no key is evicted while the data are well below maxmemory"},
    {kOwnedKeys, kSafety, kModel, kCluster, kInAll,
     "a serving primary keeps no keys of other nodes' slots, unless it imports them"},
    {kSyncRules, kSafety, kModel, kCluster, kInAll,
     "the terms, records and read leases of synchronous replication follow its safety rules"},
    {kDurableClaim, kSafety, kModel, kCluster, kInAll,
     "a primary accepts writes only for slots that its nodes.conf assigns to it"},
    {kFreshViews, kSafety, kModel, kCluster, kByName,
     "late messages do not undo what a node has learned about a failover"},
    {kNeededChanges, kSafety, kModel, kCluster, kByName,
     "slots, shards and members change only after an operator's command or as configured"},
    {kOnePrimary, kLiveness, kAnyEngine, kCluster, kInAll,
     "after faults have ended and the cluster has settled, no shard has two primaries",
     /*broken_by_releases=*/true},
    {kConvergence, kLiveness, kAnyEngine, kCluster, kInAll,
     "after faults have ended and the cluster has settled, live nodes agree on slots, roles and "
     "epochs"},
    {kProgress, kLiveness, kAnyEngine, kCluster, kByName,
     "a connected majority of sound primaries serves, whatever other faults persist"},
    {kPromptness, kLiveness, kModel, kCluster, kByName,
     "a calm cluster handles a single failure or planned failover in time"},
    {kFalseFail, kQuality, kAnyEngine, kCluster, kByName, "no live, reachable node is marked FAIL"},
    {kNoCrash, kSafety, kBinary, kAnyTopology, kInAll,
     "with --binary, no program crashes, fails an assertion or exits with an error"},
    {kNoHang, kSafety, kBinary, kAnyTopology, kInAll, "with --binary, no program loops forever"},
    {kSlotMaps, kSafety, kAnyEngine, kCluster, kInAll,
     "with a workload, CLUSTER SLOTS, SHARDS and NODES agree on each slot's owner"},
    {kReplicaProgress, kLiveness, kAnyEngine, kCluster, kInAll,
     "with a workload, every replica gets in sync once all faults have ended"},
    {kOperationProgress, kLiveness, kAnyEngine, kCluster, kInAll,
     "with a workload, planned failovers and slot migrations finish in a calm cluster"},
    {kDiskWaits, kSafety, kModel, kCluster, kInAll,
     "clients wait for an fsync only if the configuration or a command such as SAVE asks for it"},
    {kValidReplies, kSafety, kBinary, kAnyTopology, kInAll,
     "with --binary, every command gets exactly one reply, of its documented type"},
    {kNoAlarm, kSafety, kBinary, kAnyTopology, kInAll,
     "with --binary, no server logs a critical error or a protocol error"},
    {kConsistentInfo, kSafety, kBinary, kCluster, kInAll,
     "with --binary, a node's answers about itself agree with each other and with its keys"},
    {kOneLeader, kSafety, kBinary, kGroup, kInAll, "at most one Sentinel is elected in an epoch"},
    {kGroupSettles, kSafety, kBinary, kGroup, kInAll,
     "a group that is left alone agrees on one working primary, unless its settings or its lost "
     "members rule that out"},
    {kOperationsFinish, kLiveness, kAnyEngine, kCluster, kByName,
     "with a workload, every planned failover, slot migration and sync that has begun is finished "
     "at the end, whatever else has happened"},
};

consteval bool AreInOrder() {
  for (size_t i = 0; i < std::size(kRows); ++i) {
    if (kRows[i].id != static_cast<Invariant>(i)) return false;
  }
  return std::size(kRows) == kCount<Invariant>;
}
static_assert(AreInOrder(), "each invariant has one row, in the order of the enum");

}  // namespace invariant_table

std::span<const InvariantInfo> Invariants() { return invariant_table::kRows; }

const InvariantInfo& InfoOf(Invariant invariant) {
  return Invariants()[std::to_underlying(invariant)];
}

std::string InvariantName(Invariant invariant) {
  return std::string(gossamer::NameOf<'_'>(invariant));
}

std::optional<Invariant> InvariantNamed(std::string_view name) {
  return ValueNamed<Invariant, '_'>(name);
}

}  // namespace gossamer::sim
