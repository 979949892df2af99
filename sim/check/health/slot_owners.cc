// Checks that every slot has one primary that is up.
#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/bus/types.h"
#include "sim/check/health/diagnosis.h"
#include "sim/check/health/observe/read_traits.h"
#include "sim/check/health/promotion.h"
#include "sim/check/health/remedy/slot_drain.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

// Why no replica has replaced a primary, although a majority could vote.
enum class Obstacle : uint8_t {
  kNoReplica,
  kOverwritten,
  kNeverSynced,
  kOutsideInSyncSet,
  kNoFailover,
  kStale,
  kUnknown,
  kNone,
  kUnlisted
};

constexpr char kMeetGhosts[] =
    "If a node still has its nodes.conf, start it and send CLUSTER MEET with its new address. If "
    "it has "
    "lost that file but kept its data, back up its data files, add it with CLUSTER MEET without "
    "resetting it, and audit again for the command that gives it the slots.";

bool OwnsSlots(const ObservedNode& node) { return node.slots > 0; }

// A cut between two lines leaves no trace but a gap of about the size of a shard, or more.
bool MayLackPrimaries(const ObservedCluster& cluster) {
  size_t covered = 0;
  for (const ObservedNode& node : cluster.nodes) covered += node.slots;
  const bool wide_gap = (kSlots - covered) * cluster.Where(OwnsSlots).size() * 2 > covered;
  return cluster.partial ||
         (cluster.sources.saved && wide_gap && !InputReportsOutage(cluster.sources));
}

Obstacle ObstacleOfReplica(const ObservedCluster& cluster, const ObservedNode& replica,
                           const ObservedNode& primary) {
  if (!replica.up) return Obstacle::kNoReplica;
  const uint64_t factor = cluster.ConfigNumber(replica, "cluster-replica-validity-factor", 10);
  const LinkState link = replica.traits.link;
  if (link == LinkState::kUp && primary.lost_address) return Obstacle::kOverwritten;
  if (link == LinkState::kNeverUp || link == LinkState::kSyncing) return Obstacle::kNeverSynced;
  if (IsOutsideInSyncSet(replica)) return Obstacle::kOutsideInSyncSet;
  if ((replica.line.flags & flag::kNoFailover) != 0) return Obstacle::kNoFailover;
  const uint64_t limit_ms = cluster.ConfigNumber(replica, "repl-ping-replica-period", 10) * 1000 +
                            static_cast<uint64_t>(cluster.NodeTimeout(replica).ms()) * (factor + 1);
  if (factor != 0 && std::cmp_greater(replica.traits.link_down_for.ms(), limit_ms)) {
    return Obstacle::kStale;
  }
  return IsFailoverOverdue(cluster, primary) || primary.lost_address ? Obstacle::kUnknown
                                                                     : Obstacle::kNone;
}

const char* ObstacleText(Obstacle obstacle) {
  constexpr const char* kTexts[] = {
      "{It has|They have} no running replica.",
      "The replicas have copied the data of the node that took the address, so the shard's keys "
      "are lost unless that node kept them or there is a backup.",
      "No replica has synced since it started, so none is elected.",
      "No replica is in the in-sync set; see sync_missing in their INFO.",
      "The replicas have cluster-replica-no-failover yes.",
      "The replicas have been disconnected for too long to be elected "
      "(cluster-replica-validity-factor).",
      "No replica was elected, although a majority can vote. Usually the replica has not synced "
      "since it started, or was disconnected for too long; its log gives the reason.",
      "A failover may be under way. If none comes, the replica has probably not synced since it "
      "started; its log gives the reason.",
      "The listed nodes do not show whether a replica and a majority are left."};
  return kTexts[static_cast<size_t>(obstacle)];
}

Nodes RefusingPrimaries(const Diagnosis& d) {
  return d.cluster().UpWhere([](const ObservedNode& node) {
    return OwnsSlots(node) && FieldText(node.report.cluster_info, "cluster_state") == "fail";
  });
}

// Returns "The cluster is down: " or "5,461 slots are down: ".
std::string OutageLead(const Diagnosis& d, size_t slots) {
  const Nodes serving = d.cluster().UpWhere([&](const ObservedNode& node) {
    const std::string_view state = FieldText(node.report.cluster_info, "cluster_state");
    return state.empty() ? d.cluster().Config(node, "cluster-require-full-coverage") == "no"
                         : state == "ok";
  });
  for (const size_t primary : RefusingPrimaries(d)) slots += d.node(primary).slots;
  if (serving.empty() || slots == kSlots) return "The cluster is down: ";
  if (d.cluster().partial) return "Slots are down: ";
  return Plural(slots, "slot") + (slots == 1 ? " is down: " : " are down: ");
}

// Returns a sentence after a space if the replica is known to lack more than the last writes.
std::string AgeText(const Diagnosis& d, size_t index) {
  const ObservedNode& replica = d.node(index);
  const LinkState link = replica.traits.link;
  const std::string name = d.NamesWithKeys({index});
  if (link == LinkState::kNeverUp || link == LinkState::kSyncing)
    return " " + name + " has not synced since it started, so the age of its data is unknown.";
  if (link != LinkState::kDown) return "";
  const auto seconds = [](Duration length) { return absl::StrCat(length.ms() / 1000, " s"); };
  const std::optional<Duration> silent = d.node(*replica.primary).down_for;
  return absl::StrCat(
      " ", name, " has received nothing for ", seconds(replica.traits.link_down_for),
      silent >= Seconds(1) ? ", and its primary has been silent for " + seconds(*silent) : "", ".");
}

// The files of a silent primary may be the best copy, so a promotion is only the last resort.
void AddPromotions(const Diagnosis& d, Problem* problem) {
  const Remedy::Kind kind =
      HasMajority(d.cluster()) ? Remedy::Kind::kForcedFailover : Remedy::Kind::kTakeover;
  Remedy remedy;
  std::string effects;
  for (const size_t primary : problem->nodes)
    effects += AddPromotion(d, d.node(primary).replicas, kind, &remedy);
  if (remedy.targets.empty()) return;
  const Nodes promoted = NodesOfTargets(remedy);
  constexpr size_t kMostAges = 3;
  for (size_t i = 0; i < std::min(promoted.size(), kMostAges); ++i)
    effects += AgeText(d, promoted[i]);
  problem->instructions +=
      " A primary that returns empty or with older data overwrites its replicas: first copy a "
      "snapshot of a replica to a safe place, and start no primary that has lost its files.";
  problem->last_resort = {"Or give up $, and promote " + Verbatim(d.Names(promoted)),
                          Verbatim(effects.empty() ? "" : effects.substr(1)), std::move(remedy)};
}

// Names the unreachable replicas, whose files can be newer than any running copy.
void AddStoppedReplicas(const Diagnosis& d, Problem* problem) {
  Nodes stopped;
  for (const size_t primary : problem->nodes) {
    std::ranges::copy_if(d.node(primary).replicas, std::back_inserter(stopped),
                         [&](size_t n) { return !d.node(n).up; });
  }
  if (!stopped.empty()) {
    problem->instructions +=
        " A copy may also be in the files of " +
        std::string(stopped.size() > 1 ? "the unreachable replicas " : "the unreachable replica ") +
        Verbatim(d.Names(stopped)) + ": if the primary is lost, start the replica and audit again.";
  }
}

void AddLastResorts(const Diagnosis& d, Problem* problem) {
  const Nodes slotless = d.cluster().UpWhere([](const ObservedNode& n) {
    return !n.is_replica() && !OwnsSlots(n) && KeyCountOf(n) != 0u;
  });
  if (!slotless.empty()) {
    problem->instructions += " A primary without slots may have the keys: check " +
                             Verbatim(d.NamesWithKeys(slotless)) + ".";
  }
  problem->instructions +=
      " Only if no copy is left, restore a backup, or give up the keys with --cluster fix "
      "--cluster-fix-with-unreachable-masters, which hangs for minutes on each host that is "
      "silent.";
}

// Advises reassigning the slots of ghosts where that brings keys back.
bool AddReturnedPrimaries(const Diagnosis& d, Problem* problem) {
  const ObservedCluster& cluster = d.cluster();
  const Nodes returned = ReturnedPrimaries(cluster);
  if (returned.empty()) return false;
  const std::string names = Verbatim(d.NamesWithKeys(returned));
  problem->cause += " Keys of those slots are on " + names + ", under a new ID.";
  problem->instructions = "Do not reset or flush " + names + ", and back up the data files.";
  // The command takes the slots of all unreachable primaries, and their replicas are then erased.
  const Nodes recoverable = cluster.Where([&](const ObservedNode& n) {
    const auto has_data = [&](size_t replica) { return MayHaveData(d.node(replica)); };
    return !n.up && OwnsSlots(n) && (!n.lost_address || std::ranges::any_of(n.replicas, has_data));
  });
  if (!recoverable.empty()) {
    problem->instructions +=
        " First bring back or replace " + Verbatim(d.Names(recoverable)) + ", then audit again.";
    return true;
  }
  problem->repair = "Give the slots of $ to the nodes that have the keys";
  problem->remedy.kind = Remedy::Kind::kReassignSlots;
  problem->remedy.claimants = returned;
  return true;
}

// A primary that starts during an election keeps its slots, whatever data it has loaded.
void AwaitElection(const Diagnosis& d, Problem* problem) {
  const Duration wait = ElectionDeadline(d.cluster(), d.node(problem->nodes.front()));
  problem->repair = "Wait for the failover of $";
  problem->instructions = absl::StrCat(
      "Audit again in ", wait.ms() / 1000,
      " s. Only if no replica is elected by then, start {it|them} with {its|their} data and "
      "nodes.conf, or restore the network.");
}

// Adds the ways back for primaries that are down.
void AddWithRecovery(Diagnosis& d, Problem problem, bool may_elect = false) {
  problem.impact = Impact::kOutage;
  problem.repair = "Bring back $";
  problem.instructions =
      "Start {it|them} with {its|their} data and nodes.conf, or restore the network and the "
      "cluster bus port.";
  if (may_elect) AwaitElection(d, &problem);
  const auto is_ghost = [&](size_t node) { return d.node(node).lost_address; };
  const bool has_ghosts = std::ranges::any_of(problem.nodes, is_ghost);
  if (has_ghosts) {
    problem.cause +=
        " A node with another ID answered at the old address, as after a restart without "
        "nodes.conf.";
    if (std::ranges::all_of(problem.nodes, is_ghost)) problem.instructions.clear();
    absl::StrAppend(&problem.instructions, problem.instructions.empty() ? "" : " ", kMeetGhosts);
  }
  if (!d.cluster().UpWhere([](const auto& n) { return n.Info("sync_enabled") == "1"; }).empty()) {
    problem.instructions +=
        " With sync-replication, CLUSTER EXPLAIN on a replica says what to do. If all nodes of a "
        "shard are lost for good, restore its slots from a backup.";
    return d.AddForNodes(std::move(problem));
  }
  if (MayLackPrimaries(d.cluster())) {
    problem.instructions += " For a forced failover, audit the whole node list.";
    return d.AddForNodes(std::move(problem));
  }
  const bool returned = has_ghosts && AddReturnedPrimaries(d, &problem);
  if (problem.remedy.kind == Remedy::Kind::kManual) AddPromotions(d, &problem);
  AddStoppedReplicas(d, &problem);
  const size_t replaceable = problem.last_resort ? problem.last_resort->remedy.targets.size() : 0;
  if (!returned && replaceable < problem.nodes.size()) AddLastResorts(d, &problem);
  d.AddForNodes(std::move(problem));
}

void ReportIsolation(Diagnosis& d, const Nodes& up) {
  Problem problem{
      .kind = "isolated",
      .impact = Impact::kOutage,
      .nodes = up,
      .summary = "The cluster is down for $, which reaches no other node and so no majority.",
      .cause =
          "The others are stopped, the cluster bus port is blocked, or their addresses are "
          "stale because all nodes restarted with new ones, as pods and containers do.",
      .repair = "Reconnect the nodes",
      .instructions =
          "Compare their addresses with CLUSTER NODES, and send CLUSTER MEET with "
          "each new one, which loses no data. If the addresses are right, start the "
          "other nodes or audit one of them. Do not reset any node.",
      .remedy = d.MeetPods()};
  const size_t ghosts = d.cluster().Where([](const auto& n) { return n.lost_address; }).size();
  if (ghosts > 0) {
    const bool all = ghosts + up.size() == d.cluster().nodes.size();
    problem.cause = absl::StrCat(
        "At the old address of ", all ? "every other node" : Plural(ghosts, "node"),
        ", a node with another ID answered (noaddr), as after a restart without nodes.conf or when "
        "pods exchange addresses.",
        all ? "" : " The rest are stopped, cut off, or at new addresses.");
    problem.instructions =
        absl::StrCat(all ? "" : "Start the nodes that are stopped. ", kMeetGhosts);
  }
  d.AddForNodes(std::move(problem));
}

void CheckDownPrimaries(Diagnosis& d) {
  const ObservedCluster& cluster = d.cluster();
  const Nodes down = cluster.Where([](const ObservedNode& n) { return !n.up && OwnsSlots(n); });
  if (down.empty()) return;
  size_t slots = 0;
  for (const size_t primary : down) slots += d.node(primary).slots;
  const Nodes up = cluster.UpNodes();
  // Primaries that the list lacks can only be judged by their share of the slots.
  const bool unlisted = MayLackPrimaries(cluster);
  const bool no_majority = !HasMajority(cluster) && (!unlisted || slots * 2 >= kSlots);
  const bool may_lack_replicas =
      cluster.sources.excerpt && std::ranges::none_of(cluster.nodes, &ObservedNode::is_replica);
  if (no_majority && up.size() == 1 && cluster.nodes.size() > 2 && !may_lack_replicas &&
      (!cluster.partial || (d.node(up.front()).line.flags & flag::kMyself) != 0)) {
    return ReportIsolation(d, up);
  }
  if (no_majority) {
    return AddWithRecovery(
        d, {.kind = "no_majority",
            .nodes = down,
            .summary = absl::StrCat("The cluster is down: ", down.size(), " of ",
                                    cluster.Where(OwnsSlots).size(), unlisted ? " listed" : "",
                                    " primaries {is|are} unreachable, so no majority is left."),
            .cause = "Without $, too few primaries can vote, and no replica is elected.",
            .repair = {}});
  }
  std::map<Obstacle, Nodes> by_obstacle;
  for (const size_t primary : down) {
    Obstacle least = Obstacle::kNoReplica;
    for (const size_t replica : d.node(primary).replicas) {
      least = std::max(least, ObstacleOfReplica(cluster, d.node(replica), d.node(primary)));
    }
    by_obstacle[unlisted ? Obstacle::kUnlisted : least].push_back(primary);
  }
  for (const auto& [obstacle, primaries] : by_obstacle) {
    AddWithRecovery(d,
                    {.kind = "primary_down",
                     .nodes = primaries,
                     .summary = OutageLead(d, slots) +
                                "{primary|primaries} $ {is|are} unreachable and not replaced.",
                     .cause = ObstacleText(obstacle),
                     .repair = {}},
                    /*may_elect=*/obstacle == Obstacle::kNone);
  }
}

Nodes OrphanedReplicas(const Diagnosis& d) {
  return d.cluster().UpWhere([&](const ObservedNode& node) {
    return node.is_replica() &&
           (!node.primary || !d.node(*node.primary).up || d.node(*node.primary).is_replica());
  });
}

// --cluster fix gives the slots to other primaries, whose data a leftover replica then copies.
void AddCoverageRemedy(const Diagnosis& d, Problem* problem) {
  const Nodes orphans = OrphanedReplicas(d);
  if (orphans.empty()) {
    problem->remedy.kind = Remedy::Kind::kCoverSlots;
    return;
  }
  problem->instructions += " Do not run --cluster fix yet: it would erase " + d.Names(orphans) +
                           ", which may have the last copy. Save that data first.";
  std::map<NodeName, Nodes> by_forgotten_primary;
  for (const size_t index : orphans) {
    const ObservedNode& node = d.node(index);
    if (!node.primary && node.line.replicaof)
      by_forgotten_primary[*node.line.replicaof].push_back(index);
  }
  Remedy remedy;
  std::string effects;
  for (const auto& [primary, replicas] : by_forgotten_primary)
    effects += AddPromotion(d, replicas, Remedy::Kind::kTakeover, &remedy);
  if (remedy.targets.empty()) return;
  problem->repair = "Bring back the forgotten primary";
  problem->last_resort = {"Or give it up, and promote " + d.Names(NodesOfTargets(remedy)),
                          effects.empty() ? "" : effects.substr(1), std::move(remedy)};
}

void ExplainEmptySlotMap(const Diagnosis& d, Problem* problem) {
  problem->cause = "The cluster was never created, or this node was reset or lost its nodes.conf.";
  problem->instructions =
      "If other nodes have the slots, audit one of them, and add this one with CLUSTER MEET. ";
  Nodes copies = OrphanedReplicas(d);
  if (!copies.empty())
    problem->cause = "The primaries have failed, were reset, or have lost their nodes.conf.";
  std::erase_if(copies, [&](size_t node) { return KeyCountOf(d.node(node)) == 0u; });
  for (const size_t node : d.cluster().UpWhere([](const auto& n) { return KeyCountOf(n) > 0u; })) {
    if (std::ranges::count(copies, node) == 0) copies.push_back(node);
  }
  if (copies.empty()) {
    problem->instructions += "Otherwise, create a new cluster with --cluster create.";
    return;
  }
  problem->cause += " " + d.NamesWithKeys(copies) + " may have the last copy of the data.";
  problem->instructions = "First save the data of " + d.Names(copies) +
                          ": a reset, CLUSTER REPLICATE or a new cluster would erase it. " +
                          problem->instructions +
                          "Only then consider --cluster create, which needs empty nodes.";
}

// Returns "slot 5" or "slots 0-9".
std::string SlotsText(const SlotSet& slots) {
  return (slots.count() == 1 ? "slot " : "slots ") + SlotList(slots);
}

void ReportPartialList(Diagnosis& d, const SlotSet& uncovered) {
  const Nodes orphans =
      d.cluster().Where([](const ObservedNode& n) { return n.line.replicaof && !n.primary; });
  Problem problem{
      .kind = "partial_list",
      .impact = Impact::kBlocksAdvice,
      .summary = "The node list is incomplete: it does not show " +
                 (uncovered.empty() ? "the primary of " + d.Names(orphans)
                                    : "who owns " + SlotsText(uncovered)) +
                 ".",
      .cause =
          "It was cut short, filtered, masked or edited, so only the listed nodes were checked.",
      .repair = "Audit the whole output",
      .instructions =
          "Save it with valkey-cli cluster nodes > nodes.txt, or audit the live cluster."};
  if (!uncovered.empty()) {
    problem.cause += " If those slots have no owner in the whole output either, they are down.";
    if (!orphans.empty()) {
      problem.instructions += " Do not run --cluster fix before that: if the primary of " +
                              d.Names(orphans) + " is gone, it would erase the last copy.";
    }
  }
  d.Add(std::move(problem));
}

void ExplainLoneNode(Problem* problem) {
  problem->cause =
      "The node knows no other one. Either it has lost its nodes.conf, since a server that starts "
      "with keys but without that file claims the slots of those keys, or the creation of the "
      "cluster stopped before the nodes met.";
  problem->instructions =
      "Back up its data files, and do not reset or flush it. Restore its nodes.conf, or audit a "
      "node of the cluster that it belongs to.";
  problem->remedy = {
      .kind = Remedy::Kind::kCoverSlots,
      .condition = "Only if this is meant to be the only primary, which then gets all slots"};
}

void CheckCoverage(Diagnosis& d) {
  const ObservedCluster& cluster = d.cluster();
  SlotSet uncovered;
  uncovered.SetRange({0, kSlots - 1});
  for (const ObservedNode& node : cluster.nodes) uncovered -= SlotsOfLine(node.line);
  if (cluster.partial) return ReportPartialList(d, uncovered);
  if (cluster.nodes.empty() || uncovered.empty()) return;
  const bool doubtful = MayLackPrimaries(cluster);
  Problem problem{.kind = "uncovered_slots",
                  .impact = Impact::kOutage,
                  .summary = absl::StrCat(OutageLead(d, uncovered.count()), "no node owns ",
                                          SlotsText(uncovered),
                                          doubtful ? ", unless the list was cut short." : "."),
                  .repair = "Cover all slots"};
  if (uncovered.count() == kSlots) {
    ExplainEmptySlotMap(d, &problem);
  } else if (!cluster.sources.lists_failed_nodes) {
    problem.cause = "Their primary is down, which this output does not show, or they have none.";
    problem.instructions = "Audit the output of CLUSTER NODES, which lists failed nodes too.";
  } else if (cluster.nodes.size() == 1) {
    ExplainLoneNode(&problem);
  } else if (d.Found("isolated") || d.Found("no_majority")) {
    problem.cause = "This view is cut off from the majority, so an unreachable node may own them.";
    problem.instructions =
        "Restore the majority, then audit again. Do not run --cluster fix before that: it would "
        "assign the slots without their keys.";
  } else if (doubtful && !cluster.Where([](auto& n) { return !n.up && OwnsSlots(n); }).empty()) {
    problem.instructions = "Bring back the failed primaries, then audit the whole node list.";
  } else {
    problem.cause = "They were never assigned, or their primary was forgotten or has not joined.";
    problem.instructions =
        "If a node outside the cluster owns them, start it and add it with CLUSTER MEET.";
    AddCoverageRemedy(d, &problem);
  }
  if (const Nodes refusing = RefusingPrimaries(d); !refusing.empty()) {
    problem.cause +=
        " The slots of " + d.Names(refusing) + " are refused too (cluster_state:fail).";
  }
  d.Add(std::move(problem));
}

void CheckOpenSlots(Diagnosis& d) {
  SlotSet open;
  const Nodes nodes = d.cluster().UpWhere([&](const ObservedNode& node) {
    if ((node.primary ? d.node(*node.primary) : node).report.migrates_slots) return false;
    for (const auto& [slot, peer] : node.line.migrating) open.set(slot);
    for (const auto& [slot, peer] : node.line.importing) open.set(slot);
    return !node.line.migrating.empty() || !node.line.importing.empty();
  });
  const std::vector<Remedy::Target> targets = DrainTargets(d.cluster());
  d.AddForNodes(
      {.kind = "open_slots",
       .impact = Impact::kBlocksAdvice,
       .nodes = nodes,
       .summary = absl::StrCat("$ {has|have} ", Plural(open.count(), "open slot"),
                               ", migrating or importing: ", SlotList(open), "."),
       .cause = "A resharding is running or was interrupted. Keys can be on both sides, and "
                "commands with several keys can fail.",
       .repair = "Finish the slot migration",
       .instructions = "Do not use CLUSTER SETSLOT STABLE, which loses access to the moved keys.",
       .remedy = {targets.empty() ? Remedy::Kind::kCloseSlots : Remedy::Kind::kFinishMigration,
                  targets}});
}

void CheckRunningMigrations(Diagnosis& d) {
  // Saved output shows a migration only by the memory of its connection.
  const auto migrates = [](const ObservedNode& node) {
    return !node.is_replica() &&
           (node.report.migrates_slots || node.InfoNumber("mem_cluster_slot_export") > 0 ||
            node.InfoNumber("mem_cluster_slot_import") > 0);
  };
  d.AddForNodes({.kind = "slot_migration",
                 .impact = Impact::kBlocksAdvice,
                 .nodes = d.cluster().UpWhere(migrates),
                 .summary = "A slot migration is running on $.",
                 .cause = "A failover of its source or target aborts it.",
                 .repair = "Wait for the slot migration",
                 .instructions =
                     "CLUSTER GETSLOTMIGRATIONS shows the state of an atomic one, and CLUSTER "
                     "CANCELSLOTMIGRATIONS on the source cancels it."});
}

}  // namespace

void CheckSlotOwners(Diagnosis& d) {
  CheckDownPrimaries(d);
  CheckSyncShards(d);
  CheckCoverage(d);
  CheckOpenSlots(d);
  CheckRunningMigrations(d);
}

}  // namespace gossamer::sim::audit
