#include "sim/check/health/remedy/procedures.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/quoted_words.h"
#include "core/bus/types.h"
#include "sim/check/health/observe/copies.h"
#include "sim/check/health/remedy/slot_drain.h"

namespace gossamer::sim::audit {
namespace {

constexpr char kMinimum[] = "min-replicas-to-write";

void AddRun(const Script& commands, Runbook* out, std::string text = "Run") {
  out->blocks.push_back({Block::Kind::kRun, std::move(text), commands});
  out->commands.append_range(commands);
}

void AddWait(const std::string& goal, Script commands, Runbook* out) {
  out->blocks.push_back({Block::Kind::kWait, "Wait until " + goal, std::move(commands), Script()});
}

// Waits until the reply of each node has so many lines that match.
Script UntilEach(const ObservedCluster& cluster, const Nodes& nodes, const std::string& command,
                 const std::string& pattern, size_t lines = 1) {
  Script query = QueryEach(cluster, nodes, command);
  if (nodes.size() * lines == 1) return Until(Piped(std::move(query), {"grep -q " + pattern}));
  return Until(Piped(std::move(query),
                     {"grep -c " + pattern, absl::StrCat("grep -qx ", nodes.size() * lines)}));
}

Script UntilLinked(const ObservedCluster& cluster, const Nodes& replicas) {
  return UntilEach(cluster, replicas, "info replication", "master_link_status:up");
}

// A voter that has not learned of a replica's new primary denies it the vote in a later step.
Script UntilAllKnow(const ObservedCluster& cluster, size_t replica, size_t primary) {
  // Each step of a large cluster would otherwise list all addresses while a node is down.
  constexpr size_t kMostAddresses = 100;
  Nodes nodes = ReachableNodes(cluster);
  if (nodes.size() > kMostAddresses && !ClusterCommandCaveat(cluster).empty())
    nodes.resize(kMostAddresses);
  return UntilEach(cluster, nodes, "cluster replicas " + IdArgument(cluster, primary),
                   IdArgument(cluster, replica));
}

// A synchronous shard admits a replica to its in-sync set after the link is up.
Script UntilInSync(const ObservedCluster& cluster, Nodes replicas, size_t primary) {
  Script script = UntilLinked(cluster, replicas);
  std::erase_if(replicas, [&](size_t index) {
    const ObservedNode& node = cluster.nodes[index];
    return node.Info("sync_enabled").empty() ||
           FieldText(SettingsOf(node), "sync-eligible") == "no";
  });
  if (cluster.nodes[primary].Info("sync_enabled") == "1" && !replicas.empty())
    script.append_range(UntilEach(cluster, replicas, "info", "sync_is_in_sync:1"));
  return script;
}

void AddSlotsWait(const ObservedCluster& cluster, Runbook* out) {
  AddWait("the nodes agree on all slots", Until({ClusterCommand(cluster, "check") + " >/dev/null"}),
          out);
}

void AddCountReset(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  if (!remedy.resets_counts) return;
  out->blocks.push_back({Block::Kind::kRun,
                         "Reset the statistics, so that the audit warns until the change is saved",
                         CommandsOnAll(cluster, "config resetstat")});
}

// The traits will not do: where only INFO was read, they have a lower bound.
std::string MinimumOf(const ObservedCluster& cluster, const ObservedNode& node) {
  const std::string_view own = FieldText(node.report.config, kMinimum);
  if (!own.empty()) return std::string(own);
  if (const auto& given = cluster.given.min_replicas_to_write) return std::to_string(*given);
  const auto stated = cluster.sources.config.find(kMinimum);
  return stated == cluster.sources.config.end() ? "OLD_VALUE" : stated->second;
}

}  // namespace

// Valkey takes the time of the old link for the age of the data.
bool IsElectableWhileSyncing(const ObservedCluster& cluster, const ObservedNode& node) {
  const std::string_view factor = cluster.Config(node, "cluster-replica-validity-factor");
  return (node.is_replica() || factor == "0" || factor.empty()) &&
         (node.line.flags & flag::kNoFailover) == 0 &&
         cluster.Config(node, "cluster-replica-no-failover") != "if-empty" &&
         node.traits.version.product != ServerVersion::Product::kGossamer;
}

bool RefusesConfig(const ObservedCluster& cluster) {
  return std::ranges::any_of(cluster.nodes, [](const ObservedNode& node) {
    return node.report.contact == Contact::kAnswered && node.report.config.empty();
  });
}

// ---- Repairs ----

void AwaitLinks(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  AddWait("the link is up", UntilLinked(cluster, NodesOfTargets(remedy)), out);
}

void SaveSnapshots(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  const Nodes nodes = NodesOfTargets(remedy);
  Script commands;
  Script waits;
  for (const size_t node : nodes) {
    commands.push_back(CommandOn(cluster, node, "bgsave schedule"));
    waits.append_range(
        Until({absl::StrCat("[ \"$(", CommandOn(cluster, node, "lastsave"), ")\" -gt ",
                            cluster.nodes[node].InfoNumber("rdb_last_save_time"), " ]")}));
  }
  waits.append_range(UntilEach(cluster, nodes, "info persistence", "rdb_bgsave_in_progress:0"));
  AddRun(commands, out, "Run, and copy the snapshot to a safe place once it is written");
  AddWait("the snapshot is written", waits, out);
}

// Simultaneous elections compete for one epoch, so each waits for the one before.
void ForceFailovers(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  const char* const command = remedy.kind == Remedy::Kind::kTakeover ? "cluster failover takeover"
                                                                     : "cluster failover force";
  const size_t voters = cluster.Where([](const auto& n) { return n.slots > 0; }).size();
  size_t running = cluster.UpWhere([](const auto& n) { return n.slots > 0; }).size();
  const bool lacks_majority = !HasMajority(cluster);
  for (const Remedy::Target& target : remedy.targets) {
    const std::string line = CommandOn(cluster, target.node, command);
    AddRun({line}, out);
    // With a majority, the next audit shows which shards have not elected a replica by themselves.
    const bool may_elect = lacks_majority && running++ * 2 > voters;
    out->blocks.back().plain = may_elect ? Script() : Script{line};
    if (!target.primary ||
        cluster.sources.placeholder_ids.contains(cluster.nodes[*target.primary].line.name.str())) {
      out->blocks.back().text = "Unless its shard has a new primary by now, run";
      AddWait("it is a primary", UntilEach(cluster, {target.node}, "role", "-x master"), out);
      continue;
    }
    // Once a majority is back, another replica can be elected, which the command would depose.
    const std::string own_line = CommandOn(cluster, target.node, "cluster nodes | grep myself");
    const std::string old_id = IdArgument(cluster, *target.primary);
    out->blocks.back().commands = {"if " + own_line + " |", "  grep -q " + old_id + "; then",
                                   "  " + line, "fi"};
    AddWait("the old primary is replaced", Until(Piped({own_line}, {"grep -qv " + old_id})), out);
  }
}

void MeetNodes(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  const Remedy::Address& entry = remedy.addresses.front();
  Script commands;
  Script waits;
  for (size_t i = 1; i < remedy.addresses.size(); ++i) {
    const auto& [host, port, bus_port] = remedy.addresses[i];
    const bool usual = bus_port == 0 || bus_port == port + 10'000;
    commands.push_back(CommandAt(cluster, entry.host, entry.port,
                                 absl::StrCat("cluster meet ", ShellWord(host), " ", port,
                                              usual ? "" : absl::StrCat(" ", bus_port))));
    waits.append_range(
        Until(Piped({CommandAt(cluster, entry.host, entry.port, "cluster nodes")},
                    {"grep -vE 'handshake|disconnected'",
                     "grep -qF " + ShellWord(absl::StrCat(" ", host, ":", port, "@"))})));
  }
  AddRun(commands, out);
  AddWait("the nodes are connected", waits, out);
}

void ForgetNodes(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  constexpr size_t kMostCommands = 200;
  const Nodes nodes = ReachableNodes(cluster);
  const bool shortened =
      CommandsOnAll(cluster, "").size() > 1 && nodes.size() * remedy.targets.size() > kMostCommands;
  Script commands;
  std::string patterns = "-F";
  for (const size_t node : NodesOfTargets(remedy)) {
    const std::string command = "cluster forget " + IdArgument(cluster, node);
    commands.append_range(shortened ? Script{CommandOn(cluster, nodes.front(), command)}
                                    : CommandsOnAll(cluster, command));
    patterns += " -e " + IdArgument(cluster, node);
  }
  AddRun(commands, out,
         shortened ? "Run, and before version 7.2 repeat on every node within 60 s"
                   : "Run within 60 s");
  AddWait("all nodes have forgotten", UntilEach(cluster, nodes, "cluster nodes", patterns, 0), out);
}

void FinishMigrations(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  AddSlotDrains(cluster, out);
  Script waits;
  for (const Remedy::Target& target : remedy.targets) {
    const std::string open_slot = "-e '->-'" + IdArgument(cluster, target.node) + " -e '-<-'" +
                                  IdArgument(cluster, *target.primary);
    waits.append_range(
        UntilEach(cluster, {*target.primary, target.node}, "cluster nodes", open_slot, 0));
  }
  AddWait("the slots are closed", waits, out);
}

void FixSlots(const ObservedCluster& cluster, const Remedy& /*remedy*/, Runbook* out) {
  out->destroys += ClusterCommandCaveat(cluster);
  AddRun({ClusterCommand(cluster, "fix")}, out);
  AddSlotsWait(cluster, out);
}

// --cluster fix takes a claimed slot for covered, although the other nodes reject the claim while
// the ghost has the higher epoch. So it only assigns the slots that have no keys.
void ReassignSlots(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  out->destroys += ClusterCommandCaveat(cluster);
  Script bumps;
  Script waits;
  for (const size_t node : remedy.claimants) {
    bumps.push_back(CommandOn(cluster, node, "cluster bumpepoch"));
    waits.append_range(UntilEach(cluster, ReachableNodes(cluster), "cluster nodes",
                                 IdArgument(cluster, node) + "' .* connected [0-9]'"));
  }
  AddRun(bumps, out);
  AddWait("all nodes list slots under the new ID", waits, out);
  AddRun({ClusterCommand(cluster, "fix") + " --cluster-fix-with-unreachable-masters"}, out,
         "Assign the slots that have no keys");
  AddSlotsWait(cluster, out);
}

// ---- Placement ----

void RebalanceSlots(const ObservedCluster& cluster, const Remedy& /*remedy*/, Runbook* out) {
  out->destroys += ClusterCommandCaveat(cluster);
  AddRun({ClusterCommand(cluster, "rebalance") + " --cluster-use-empty-masters"}, out);
  AddSlotsWait(cluster, out);
}

void FailOver(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  const Remedy::Target& target = remedy.targets.front();
  AddRun({CommandOn(cluster, target.node, "cluster failover")}, out);
  Nodes replicas = target.siblings;
  replicas.push_back(*target.primary);
  Script waits;
  for (const size_t replica : replicas)
    waits.append_range(UntilAllKnow(cluster, replica, target.node));
  waits.append_range(UntilInSync(cluster, replicas, *target.primary));
  AddWait("its shard follows it (if its log says that the failover timed out, run it again)", waits,
          out);
}

void MoveReplicas(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  Script protect;
  Script release;
  Script commands;
  Script waits;
  for (const Remedy::Target& target : remedy.targets) {
    if (IsElectableWhileSyncing(cluster, cluster.nodes[target.node]) && !RefusesConfig(cluster)) {
      const std::string set =
          CommandOn(cluster, target.node, "config set cluster-replica-no-failover ");
      protect.push_back(set + "yes");
      release.push_back(set + "no");
    }
    commands.push_back(CommandOn(cluster, target.node,
                                 "cluster replicate " + IdArgument(cluster, *target.primary)));
    waits.append_range(UntilInSync(cluster, {target.node}, *target.primary));
    waits.append_range(UntilAllKnow(cluster, target.node, *target.primary));
  }
  if (!protect.empty())
    out->blocks.push_back({Block::Kind::kRun, "Prevent an election before the sync", protect});
  // After 5 s, replica migration would undo the first half of a swap.
  AddRun(commands, out, commands.size() > 1 ? "Run together" : "Run");
  AddWait("the sync has finished and all nodes know", waits, out);
  if (!release.empty())
    out->blocks.push_back(
        {Block::Kind::kRun, "Once the sync has finished, allow elections again", release});
}

// ---- Settings ----

void SetOption(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  AddCountReset(cluster, remedy, out);
  AddRun(CommandsOnAll(cluster, "config set " + remedy.directive + " " + ShellWord(remedy.value)),
         out);
  AddWait("all nodes have it",
          UntilEach(cluster, ReachableNodes(cluster), "config get " + remedy.directive,
                    "-x " + ShellWord(remedy.reply_pattern)),
          out);
}

void EnableAof(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  AddCountReset(cluster, remedy, out);
  AddRun(CommandsOnAll(cluster, "config set appendonly yes"), out);
  AddWait("all files are written",
          UntilEach(cluster, ReachableNodes(cluster), "info persistence",
                    "-E '^aof_(enabled:1|rewrite_(in|sch).*:0|last_bgrewrite.*:ok)'", 4),
          out);
}

void RewriteConfig(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  Script commands;
  for (const size_t node : NodesOfTargets(remedy))
    commands.push_back(CommandOn(cluster, node, "config rewrite"));
  if (commands.empty() || commands.size() == cluster.nodes.size())
    commands = CommandsOnAll(cluster, "config rewrite");
  AddRun(commands, out, "Run, and expect OK from every node");
}

void RunCommands(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out) {
  Script commands;
  for (const Remedy::Target& target : remedy.targets) {
    if (target.command.starts_with("config ") && RefusesConfig(cluster)) return;
    commands.push_back(CommandOn(cluster, target.node, target.command));
  }
  AddRun(commands, out);
}

void LowerMinimum(const ObservedCluster& cluster, const Remedy& /*remedy*/, Runbook* out) {
  SetOption(cluster, {.directive = kMinimum, .value = "0", .reply_pattern = "0"}, out);
}

void RestoreMinimum(const ObservedCluster& cluster, const Remedy& /*remedy*/, Runbook* out) {
  const std::string set = absl::StrCat("config set ", kMinimum, " ");
  Script commands;
  std::set<std::string> values;
  for (const size_t node : cluster.UpNodes()) {
    const std::string value = MinimumOf(cluster, cluster.nodes[node]);
    values.insert(value);
    commands.push_back(CommandOn(cluster, node, set + ShellWord(value)));
  }
  if (values.size() == 1) commands = CommandsOnAll(cluster, set + ShellWord(*values.begin()));
  AddRun(commands, out, "Run, and expect OK from every node");
}

}  // namespace gossamer::sim::audit
