// Checks the disk, the memory and the clients of each node.
#include <algorithm>
#include <functional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/check/health/diagnosis.h"
#include "sim/check/health/observe/copies.h"
#include "sim/check/health/observe/node_files.h"
#include "sim/check/health/observe/read_traits.h"

namespace gossamer::sim::audit {
namespace {

constexpr uint64_t kNearlyFullPercent = 90;

void CheckSaves(Diagnosis& d, bool refusing) {
  d.AddForNodes(
      {.kind = "saves_fail",
       .impact = refusing ? Impact::kRefusesWrites : Impact::kBlocksAdvice,
       .nodes = d.cluster().UpWhere([&](const ObservedNode& n) {
         return HasFailedSave(n) && refusing == (n.slots > 0 && n.traits.stopped_by_failed_save);
       }),
       .summary = refusing ? "{Primary|Primaries} $ {refuses|refuse} writes (MISCONF), because "
                             "saving to disk fails."
                           : "Saving to disk fails on $.",
       .cause = "The disk is full, the directory is not writable, or fork lacks memory. A primary "
                "that cannot write nodes.conf cannot vote either, which is not simulated.",
       .repair = "Let $ save again",
       .instructions = "Fix the cause that the log names, and run BGSAVE. A restart before that "
                       "loses the writes since the last good save."});
}

void CheckDirectories(Diagnosis& d) {
  d.AddForNodes(
      {.kind = "missing_directory",
       .risk = Risk::kCritical,
       .impact = Impact::kBlocksAdvice,
       .nodes = d.cluster().UpWhere(HasLostDirectory),
       .summary = "The data directory of $ has been deleted or unmounted.",
       .cause = "A node that cannot write nodes.conf exits at the next change of the cluster, and "
                "starts again without its ID and its data.",
       .repair = "Give $ a data directory",
       .instructions =
           "Create the directory, and send CONFIG SET dir with its path, CLUSTER SAVECONFIG, and "
           "BGREWRITEAOF, or BGSAVE with appendonly no. "
           "If dir is protected, as by default, fetch a primary's data with valkey-cli --rdb and "
           "fail it over to a sound replica. The node then exits, and must be added again."});
}

void CheckSharedFiles(Diagnosis& d, NodeFile file) {
  const bool snapshot = file == NodeFile::kSnapshot;
  const auto loads_it = [&](size_t node) {
    return d.node(node).traits.persistence ==
           (snapshot ? Persistence::kSnapshots : Persistence::kAppendOnly);
  };
  Nodes nodes;
  for (Nodes group : NodesSharing(file, d.cluster())) {
    // A full sync writes a snapshot whatever the persistence is.
    if (!snapshot) std::erase_if(group, std::not_fn(loads_it));
    if (group.size() > 1) nodes.insert(nodes.end(), group.begin(), group.end());
  }
  if (nodes.empty()) return;
  const bool loaded = std::ranges::any_of(nodes, loads_it);
  d.AddForNodes(
      {.kind = "shared_files",
       .risk = loaded ? Risk::kCritical : Risk::kWarning,
       .impact = Impact::kPinsNodes,
       .nodes = nodes,
       .summary =
           "$ share data files, such as " + Verbatim(*PathOf(file, d.node(nodes.front()))) + ".",
       .cause = loaded
                    ? "After a restart, a node can load the keys of another one and lose its own."
                    : "Their backups and full syncs overwrite each other.",
       .repair = "Separate the files of $",
       .instructions =
           "Give every one of them " + SeparationText(file) +
           ". Restart one replica at a time for that, and fail a primary over to a repaired "
           "replica first. "
           "A stopping node can overwrite the shared files, so after each restart run " +
           (snapshot ? "BGSAVE" : "BGREWRITEAOF") + " on the nodes that still use them."});
}

void CheckMemory(Diagnosis& d, bool refusing) {
  d.AddForNodes(
      {.kind = "memory",
       .impact = refusing ? Impact::kRefusesWrites : Impact::kPinsNodes,
       .nodes = d.cluster().UpWhere([&](const ObservedNode& n) {
         const bool tight = MemoryPercent(n) >= kNearlyFullPercent && !EvictsAnyKey(n);
         return (tight || n.traits.out_of_memory) &&
                refusing == (n.slots > 0 && n.traits.out_of_memory);
       }),
       .summary = refusing ? "{Primary|Primaries} $ {refuses|refuse} writes (OOM), because "
                             "memory is at maxmemory."
                           : "$ {uses|use} at least 90 % of maxmemory.",
       .cause =
           "At the limit, a primary refuses writes once maxmemory-policy finds no key to evict.",
       .repair = "Give $ more memory",
       .instructions = "Raise maxmemory if the host has room, or add a shard. An allkeys policy "
                       "also works, but deletes data."});
}

// A replica's limit takes effect when it is promoted.
void CheckReplicaLimit(Diagnosis& d, const std::string& limit, const char* usage, Problem problem) {
  problem.impact = Impact::kPinsNodes;
  problem.nodes = d.cluster().UpWhere([&](const ObservedNode& n) {
    return n.primary && HasTooLowLimit(n, d.node(*n.primary), limit.c_str(), usage);
  });
  problem.summary = "On {replica|replicas} $, " + limit + " is below what the primary uses.";
  problem.repair = "Raise " + limit + " on $ to that of the primary";
  const auto set = [&](const ObservedNode& n) {
    return absl::StrCat("config set ", limit, " ", d.node(*n.primary).InfoNumber(limit));
  };
  problem.remedy = d.CommandsFor(problem.nodes, set, "Only if the host has room for that");
  d.AddForNodes(std::move(problem));
}

// Until its first rewrite has finished, a restart finds no append-only file.
void CheckFirstRewrite(Diagnosis& d) {
  d.AddForNodes({.kind = "first_rewrite",
                 .impact = Impact::kBlocksAdvice,
                 .nodes = d.cluster().UpWhere([](const ObservedNode& n) {
                   return n.Info("aof_enabled") == "1" && n.Info("aof_base_size") == "0" &&
                          !HasFailedSave(n) &&
                          (n.Info("aof_rewrite_in_progress") == "1" ||
                           n.Info("aof_rewrite_scheduled") == "1");
                 }),
                 .summary = "$ {is|are} writing {its|their} first append-only file.",
                 .repair = "Wait for $",
                 .instructions = "Restart no node until INFO shows aof_rewrite_in_progress:0."});
}

void CheckBusy(Diagnosis& d) {
  const Nodes busy =
      d.cluster().UpWhere([](const auto& n) { return n.report.error.ends_with("(BUSY)"); });
  d.AddForNodes({.kind = "busy",
                 .impact = d.AnyOwnsSlots(busy) ? Impact::kOutage : Impact::kBlocksAdvice,
                 .nodes = busy,
                 .summary = "$ {refuses|refuse} requests (BUSY).",
                 .cause = "A script, function or module command has not returned.",
                 .repair = "End the command that blocks $",
                 .instructions = "Send SCRIPT KILL or FUNCTION KILL. A script that has written "
                                 "ends only with SHUTDOWN NOSAVE, which loses unsaved data: let a "
                                 "replica take over before you start the node again."});
}

void CheckClients(Diagnosis& d) {
  d.AddForNodes({.kind = "maxclients",
                 .risk = Risk::kCritical,
                 .impact = Impact::kBlocksAdvice,
                 .nodes = d.cluster().UpWhere([](const ObservedNode& n) {
                   return n.report.error.find("max number of clients") != std::string::npos;
                 }),
                 .summary = "$ {refuses|refuse} new clients and replicas (maxclients).",
                 .repair = "Close connections to $, or raise maxclients"});
  const Nodes paused = d.cluster().UpWhere([](const ObservedNode& n) {
    return n.slots > 0 && n.Info("paused_reason") == "client_pause";
  });
  d.AddForNodes({.kind = "paused",
                 .impact = Impact::kRefusesWrites,
                 .nodes = paused,
                 .summary = "Writes to $ hang, because of CLIENT PAUSE.",
                 .repair = "End the pause",
                 .remedy = d.CommandsFor(
                     paused, [](const ObservedNode&) { return "client unpause"; },
                     "Only if no maintenance depends on it")});
}

void CheckLoading(Diagnosis& d, bool with_slots) {
  d.AddForNodes(
      {.kind = "loading",
       .impact = with_slots ? Impact::kOutage : Impact::kBlocksAdvice,
       .nodes = d.cluster().UpWhere([&](const ObservedNode& n) {
         return (n.slots > 0) == with_slots && !n.is_replica() && n.Info("loading") == "1";
       }),
       .summary = "$ {is|are} loading data and {refuses|refuse} requests.",
       .repair = "Wait for $",
       .instructions = "INFO persistence shows the progress. A restart begins it again."});
}

}  // namespace

void CheckResources(Diagnosis& d) {
  if (d.cluster().service == nullptr) {
    CheckDirectories(d);
    CheckSharedFiles(d, NodeFile::kSnapshot);
    CheckSharedFiles(d, NodeFile::kAppendOnly);
  }
  for (const bool refusing : {true, false}) {
    CheckSaves(d, refusing);
    CheckMemory(d, refusing);
    CheckLoading(d, refusing);
  }
  CheckReplicaLimit(d, "maxmemory", "used_memory",
                    {.kind = "memory",
                     .summary = {},
                     .cause = "After a failover, the shard evicts keys or refuses writes."});
  CheckReplicaLimit(d, "maxclients", "connected_clients",
                    {.kind = "maxclients",
                     .summary = {},
                     .cause = "After a failover, some clients cannot connect."});
  CheckFirstRewrite(d);
  CheckBusy(d);
  CheckClients(d);
}

}  // namespace gossamer::sim::audit
