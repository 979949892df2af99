#include "sim/report/audit/advice_text.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/audit/observe/cli_command.h"
#include "sim/report/audit/finding_text.h"
#include "sim/report/common/rounded_text.h"
#include "sim/scenario/types/units.h"
#include "sim/text/escape.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

std::string CommandOf(const Audit& audit, const Move& move) {
  const ObservedCluster& cluster = audit.facts.observed;
  const size_t primary = audit.today.nodes[move.primary].line;
  return CommandOn(cluster, audit.today.nodes[move.node].line,
                   move.is_failover() ? "cluster failover"
                                      : "cluster replicate " + IdArgument(cluster, primary));
}

// Returns "from zone a to zone b", or the same about hosts.
std::string RouteOf(const Placement& placement, const Move& move) {
  for (const Level level : {Level::kZone, Level::kHost}) {
    if (placement.domains(level).empty()) continue;
    const std::string& from =
        placement.domains(level)[placement.DomainOf(move.primary, level)].name;
    const std::string& to = placement.domains(level)[placement.DomainOf(move.node, level)].name;
    const std::string noun(LevelName(level));
    if (from != to) return absl::StrCat(" from ", noun, " ", from, " to ", noun, " ", to);
  }
  return "";
}

// Returns what the full syncs of a step endanger. `before` is the placement when it starts.
std::string SyncNote(const Placement& before, const Step& step) {
  std::string note;
  std::vector<size_t> unprotected;
  uint64_t bytes = 0;
  bool load_known = true;
  bool electable_unsynced = false;
  for (const Move& move : step) {
    const PlacedShard& from = before.shards[move.from_shard];
    const PlacedShard& to = before.shards[move.to_shard];
    const auto copies =
        std::ranges::count_if(from.nodes, [&](size_t n) { return before.nodes[n].has_copy(); });
    if (from.slots > 0 && copies <= 2) unprotected.push_back(move.from_shard);
    bytes = std::max(bytes, to.data_bytes.value_or(0));
    load_known = load_known && to.data_bytes && (to.write_bytes_per_s || to.data_bytes == 0u);
    // Valkey takes the time of the old link for the age of the data.
    electable_unsynced |=
        before.nodes[move.node].electable &&
        before.nodes[move.node].traits.version.product != ServerVersion::Product::kGossamer;
  }
  std::ranges::sort(unprotected);
  if (!unprotected.empty()) {
    note += " Until then, " + ShardsText(unprotected) +
            (unprotected.size() > 1 ? " have" : " has") +
            " no replica; to avoid that, add a node instead.";
  } else if (step.size() > 1) {
    note += " Until then, both shards have one copy less.";
  }
  if (electable_unsynced)
    note +=
        " If a primary fails meanwhile, a moved node can be elected without the shard's data, "
        "unless you first send it CONFIG SET cluster-replica-no-failover yes. In that case, send "
        "CONFIG SET cluster-replica-no-failover no once it is in sync, before the next item.";
  if (bytes > 0) note += " A full sync copies about " + BytesText(bytes) + ".";
  return load_known ? note : note + " If a sync starts over, raise client-output-buffer-limit.";
}

Advice StepAdvice(const Audit& audit, const Placement& before, const Step& step) {
  const Move& move = step.front();
  const PlacedNode& node = before.nodes[move.node];
  Advice advice;
  std::vector<std::string> pods;
  for (const Move& one : step) {
    advice.commands.push_back(CommandOf(audit, one));
    const auto& pod = audit.facts.observed.nodes[before.nodes[one.node].line].pod;
    if (pod) pods.push_back(pod->name);
  }
  if (move.is_failover()) {
    advice.title = absl::StrCat("Move the primary of shard ", move.to_shard, RouteOf(before, move));
    advice.note =
        absl::StrCat(node.traits.min_replicas > 0
                         ? "The shard refuses writes until its replicas have reconnected."
                         : "Writes to the shard pause briefly.",
                     " Wait until ROLE on that node says master and its replicas are in sync.");
  } else if (before.shards[move.from_shard].slots == 0) {
    advice.title = absl::StrCat("Make an idle node a replica of shard ", move.to_shard);
    advice.note = "It serves no slots now. Wait until its INFO says master_link_status:up.";
  } else if (step.size() == 1) {
    advice.title =
        absl::StrCat("Move a replica from shard ", move.from_shard, " to shard ", move.to_shard);
    advice.note = "Wait until its INFO says master_link_status:up.";
  } else {
    advice.title =
        absl::StrCat("Swap two replicas of shards ", move.from_shard, " and ", move.to_shard);
    advice.note = "Send both together, then wait until INFO on both says master_link_status:up.";
  }
  for (const Move& one : step) {
    const PlacedNode& moved = before.nodes[one.node];
    if (moved.electable) continue;
    advice.note += " " + audit.facts.observed.nodes[moved.line].label +
                   " cannot be elected, since it has cluster-replica-no-failover yes.";
  }
  if (!move.is_failover()) advice.note += SyncNote(before, step);
  if (!pods.empty()) advice.title += " (pod " + Enumeration(pods, 2) + ")";
  return advice;
}

// Each node was asked only about its own primaryuser.
bool KnowsReplicationPermissions(const ObservedCluster& cluster) {
  const auto unknown = [&](const ObservedNode& node) {
    return !node.report.permits_replication.has_value() ||
           cluster.Config(node, "masteruser") != FieldText(cluster.usual_config, "masteruser");
  };
  return cluster.UpWhere(unknown).empty();
}

// Returns a warning if a node that must log in to another primary may be unable to.
std::string LoginWarning(const Audit& audit, const Placement& before, const Step& step) {
  const ObservedCluster& cluster = audit.facts.observed;
  const auto unknown = [&](size_t node) {
    return before.nodes[node].up &&
           !cluster.nodes[before.nodes[node].line].report.primary_auth_accepted.has_value();
  };
  const bool doubtful = std::ranges::any_of(step, [&](const Move& move) {
    if (move.is_failover()) return std::ranges::any_of(before.shards[move.to_shard].nodes, unknown);
    return unknown(move.node) || unknown(move.primary);
  });
  if (!doubtful) return "";
  return "Passwords could not be compared: first check that the new primary accepts the "
         "primaryauth of its replicas, or they never sync and the shard can lose its data. ";
}

void AddSteps(const Audit& audit, std::vector<Advice>* advice) {
  Placement placement = audit.today;
  const bool unread = std::ranges::any_of(placement.nodes, [](const PlacedNode& node) {
    return node.up && !node.primary && node.traits.link == LinkState::kUnknown;
  });
  for (const Step& step : audit.steps) {
    advice->push_back(StepAdvice(audit, placement, step));
    advice->back().note.insert(0, LoginWarning(audit, placement, step));
    if (unread && &step == audit.steps.data()) {
      advice->back().note.insert(0,
                                 "First check that all replicas are in sync and all nodes have one "
                                 "version. ");
    }
    if (&step == audit.steps.data() && !KnowsReplicationPermissions(audit.facts.observed)) {
      advice->back().note +=
          " ACLs were not checked: a new primary that denies PSYNC leaves its replicas unsynced.";
    }
    Apply(step, &placement);
  }
}

// CONFIG REWRITE needs a file, and that of a pod is usually read-only or generated at each start.
bool CanRewriteConfig(const ObservedCluster& cluster) {
  return cluster
      .UpWhere([](const ObservedNode& node) {
        return node.pod ||
               (node.report.info.contains("config_file") && node.Info("config_file").empty());
      })
      .empty();
}

Advice SettingAdvice(const Audit& audit, const Setting& setting) {
  constexpr std::pair<const char*, const char*> kTexts[] = {
      {"Use this node timeout on all nodes", "A node that pauses for longer is replaced."},
      {"Turn on the append-only file",
       "Every node forks and writes its data, which needs free memory and disk space. Before you "
       "save the setting, wait until INFO says aof_rewrite_in_progress:0 and "
       "aof_rewrite_scheduled:0, or a restart loads nothing."},
      {"Keep serving the other shards while one is down",
       "Only if the application can work with a part of its keys."},
      {"Let replicas be elected after a longer disconnection",
       "A shard then prefers data up to 150 s old to staying down."},
      {"Let the output buffer hold the writes of a full sync",
       "A primary needs this much free memory during a sync."}};
  const auto& [title, note] = kTexts[static_cast<size_t>(setting.kind)];
  const ObservedCluster& cluster = audit.facts.observed;
  const std::string line = "\"" + setting.directive() + " " + setting.text() + "\"";
  Advice advice{
      Advice::Kind::kSetting, title,
      CommandsOnAll(cluster, "config set " + setting.directive() + " " + ShellWord(setting.text())),
      note};
  const auto refuses_config = [](const ObservedNode& node) {
    return node.report.contact == Contact::kAnswered && node.report.config.empty();
  };
  if (std::ranges::any_of(cluster.nodes, refuses_config)) {
    advice.note +=
        " CONFIG was refused, so this needs another user or the name from rename-command.";
  }
  if (CanRewriteConfig(cluster)) {
    std::ranges::move(CommandsOnAll(cluster, "config rewrite"),
                      std::back_inserter(advice.commands));
    advice.note +=
        " Add " + line + " to any configuration file that is generated or not rewritten.";
  } else {
    advice.note += " To keep it after a restart, add " + line +
                   " to the configuration file, ConfigMap or command line.";
  }
  return advice;
}

Advice RepairAdvice(const Audit& audit, const Problem& problem) {
  Advice advice{Advice::Kind::kRepair, problem.repair, problem.commands, problem.instructions,
                &problem};
  if (problem.conditional_commands.empty()) return advice;
  advice.conditional_commands = problem.conditional_commands;
  advice.condition = problem.condition;
  if (const auto& unserved = audit.unserved_after_promotions;
      unserved && !problem.promoted.empty()) {
    advice.condition +=
        ". In a simulation, " +
        (*unserved == 0 ? "all slots are then served"
                        : SlotShare(*unserved) + " of the slots still need the other repairs");
  }
  advice.condition += ":";
  return advice;
}

void AddPodAdditions(const Audit& audit, std::vector<std::string>* additions) {
  const auto restart = std::ranges::find(audit.findings, Event::kFullRestart, &Finding::event);
  if (restart == audit.findings.end()) return;
  const auto any_has = [&](bool NodeTraits::*trait) {
    return std::ranges::any_of(audit.today.nodes,
                               [&](const PlacedNode& n) { return n.traits.*trait; });
  };
  if (any_has(&NodeTraits::ephemeral_volume)) {
    additions->emplace_back("Give the pods persistent volumes for their data and nodes.conf.");
  }
  if (any_has(&NodeTraits::pod_address) && restart->today.slots_unserved > 0) {
    additions->emplace_back(
        "Make sure that your chart or operator sends CLUSTER MEET or updates nodes.conf when pods "
        "get new addresses, or announce the address of one Service per pod.");
  }
}

std::string AdditionOf(const Audit& audit, const Shortfall& shortfall) {
  const std::string noun(LevelName(shortfall.level));
  const std::vector<Domain>& domains = audit.after.domains(shortfall.level);
  switch (shortfall.kind) {
    case Shortfall::Kind::kReplicas:
      return absl::StrCat(
          "Add a replica that can be elected to ", shortfall.shards.size() > 1 ? "each of " : "",
          ShardsText(shortfall.shards),
          shortfall.level == Level::kNode ? "" : ", outside the " + noun + " of its primary", ".");
    case Shortfall::Kind::kMinReplicas:
      return absl::StrCat("Add a replica to ", shortfall.shards.size() > 1 ? "each of " : "",
                          ShardsText(shortfall.shards), ", apart from its other nodes. Or lower ",
                          MinReplicasDirective(audit),
                          ", so that writes are accepted with fewer copies.");
    case Shortfall::Kind::kShards:
      if (!audit.facts.sync_directives.empty())
        return "A failover needs a committee of three nodes: add replicas, or a witness without "
               "slots.";
      return "Add " + Plural(shortfall.primaries, "shard") +
             ": a failover needs the votes of a majority of primaries, and so at least three." +
             (audit.today.shards.size() > audit.today.voters
                  ? " Idle nodes can get slots first, with --cluster rebalance "
                    "--cluster-use-empty-masters."
                  : "");
    case Shortfall::Kind::kElsewhere:
      return absl::StrCat("Add a replica outside ", noun, " ", domains[shortfall.domain].name,
                          " to ", shortfall.primaries,
                          " of the shards whose primary is there, in a ", noun,
                          " with few primaries, and fail over to it.");
    case Shortfall::Kind::kDomains:
      break;
  }
  const size_t spare = audit.after.SpareVoters();
  const size_t more = (shortfall.primaries + spare - 1) / spare;
  return absl::StrCat(
      "Add ", Plural(more, noun), " and move at least ", PrimariesText(shortfall.primaries),
      " there", domains.size() >= 3 ? ", or add a shard" : "", ". A majority survives only if no ",
      noun, " holds more than ", spare, " of the ", PrimariesText(audit.after.voters),
      ", which is impossible with ", Plural(domains.size(), noun), ". Then run the audit again.");
}

Advice RebalanceAdvice(const Audit& audit) {
  return {.title = "Give slots to the primaries that have none",
          .commands = {},
          .note =
              "A failover needs at least three primaries with slots. This moves keys and was not "
              "rehearsed, so audit again afterwards.",
          .condition = "Only if those primaries are not being removed" +
                       ClusterCommandCaveat(audit.facts.observed) + ":",
          .conditional_commands = {ClusterCommand(audit.facts.observed, "rebalance") +
                                   " --cluster-use-empty-masters"}};
}

Advice LowerMinimumAdvice(const Audit& audit) {
  return {.kind = Advice::Kind::kSetting,
          .title = "Lower min-replicas-to-write while replicas move",
          .commands = {},
          .note =
              "Further moves would help, but a shard would refuse writes until its new replica has "
              "synced. With the lower value, audit again and apply the steps, but leave out every "
              "CONFIG REWRITE, which would save it. Keep this report for the next item.",
          .condition =
              "Only if writes may be accepted without a replica for that time, which loses "
              "them if their primary fails:",
          .conditional_commands =
              CommandsOnAll(audit.facts.observed, "config set min-replicas-to-write 0")};
}

constexpr char kUnknownMinimum[] = "OLD_VALUE";

// The traits will not do: where only INFO was read, they have a lower bound.
std::string MinimumOf(const ObservedCluster& cluster, const ObservedNode& node) {
  constexpr char kDirective[] = "min-replicas-to-write";
  const std::string_view own = FieldText(node.report.config, kDirective);
  if (!own.empty()) return std::string(own);
  if (const auto& given = cluster.given.min_replicas_to_write) return std::to_string(*given);
  const auto stated = cluster.sources.config.find(kDirective);
  return stated == cluster.sources.config.end() ? kUnknownMinimum : stated->second;
}

Advice RestoreMinimumAdvice(const ObservedCluster& cluster) {
  const std::string set = "config set min-replicas-to-write ";
  Advice advice{.kind = Advice::Kind::kSetting,
                .title = "Restore min-replicas-to-write",
                .commands = {},
                .note = "A later audit cannot tell that the lower value was temporary.",
                .condition = "Only if you lowered it, and once the moved replicas are in sync:"};
  std::vector<std::string>& commands = advice.conditional_commands;
  std::set<std::string> values;
  for (const size_t node : cluster.UpNodes()) {
    const std::string value = MinimumOf(cluster, cluster.nodes[node]);
    values.insert(value);
    commands.push_back(CommandOn(cluster, node, set + ShellWord(value)));
  }
  if (values.size() == 1) commands = CommandsOnAll(cluster, set + ShellWord(*values.begin()));
  if (values.contains(kUnknownMinimum))
    advice.note += " The input lacks the value, so read it with CONFIG GET before you lower it.";
  if (CanRewriteConfig(cluster))
    std::ranges::move(CommandsOnAll(cluster, "config rewrite"), std::back_inserter(commands));
  return advice;
}

}  // namespace

bool AdvisesRebalance(const Audit& audit) {
  const auto lacking =
      std::ranges::find(audit.shortfalls, Shortfall::Kind::kShards, &Shortfall::kind);
  if (lacking == audit.shortfalls.end() || audit.facts.Has(Impact::kBlocksAdvice)) return false;
  const auto idle = std::ranges::count_if(audit.after.shards, [](const PlacedShard& shard) {
    return shard.slots == 0 && shard.nodes.size() > 1;
  });
  return static_cast<size_t>(idle) >= lacking->primaries;
}

std::vector<Advice> AdviceOf(const Audit& audit) {
  std::vector<Advice> advice;
  for (const Problem& problem : audit.facts.problems) {
    if (audit.AdviceEnds(problem)) continue;
    // A managed service has the same repair for most problems.
    const bool repeated = audit.facts.observed.service != nullptr &&
                          std::ranges::count(advice, problem.repair, &Advice::title) > 0;
    if (!repeated) advice.push_back(RepairAdvice(audit, problem));
  }
  const auto add_settings = [&](std::initializer_list<Setting::Kind> kinds) {
    for (const Setting::Kind kind : kinds) {
      const auto setting = std::ranges::find(audit.settings, kind, &Setting::kind);
      if (setting != audit.settings.end()) advice.push_back(SettingAdvice(audit, *setting));
    }
  };
  using enum Setting::Kind;
  // The full syncs of the steps need the buffer, and their new primaries the file.
  add_settings({kReplicaBuffer, kAppendOnly});
  AddSteps(audit, &advice);
  if (AdvisesRebalance(audit)) advice.push_back(RebalanceAdvice(audit));
  add_settings({kValidityFactor, kNodeTimeout, kFullCoverage});
  if (const ClientOption* option = audit.client_option) {
    advice.push_back(
        {Advice::Kind::kClient, std::string(option->title), {}, std::string(option->instructions)});
  }
  // These come last, or the CONFIG REWRITE of a setting would save the temporary value.
  if (audit.minimum_blocks_steps) {
    advice.push_back(LowerMinimumAdvice(audit));
    advice.push_back(RestoreMinimumAdvice(audit.facts.observed));
  }
  return advice;
}

bool MayBeUnlisted(const Audit& audit, const Shortfall& shortfall) {
  const ClusterSources& sources = audit.facts.observed.sources;
  return (!sources.lists_failed_nodes || sources.excerpt) &&
         shortfall.kind != Shortfall::Kind::kShards;
}

std::vector<std::string> AdditionsOf(const Audit& audit) {
  std::vector<std::string> additions;
  for (const Shortfall& shortfall : audit.shortfalls) {
    if (shortfall.kind == Shortfall::Kind::kShards && AdvisesRebalance(audit)) continue;
    additions.push_back(AdditionOf(audit, shortfall));
    if (MayBeUnlisted(audit, shortfall)) {
      additions.back() += audit.facts.observed.sources.lists_failed_nodes
                              ? " First check the lines that this node list lacks."
                              : " First check CLUSTER NODES, since this output omits replicas that "
                                "are down or have not synced, and flags no primary as failed.";
    }
  }
  AddPodAdditions(audit, &additions);
  return additions;
}

std::string TimeoutText(const Audit& audit) {
  if (!audit.timeout_search) return "";
  const TimeoutSearch& search = *audit.timeout_search;
  const std::string pauses =
      absl::StrCat(search.pauses, " pauses of ", FormatDuration(search.pause));
  if (!search.lowest) return "No node timeout that was tried survived " + pauses + ".";
  std::string text =
      absl::StrCat("Use ", FormatDuration(search.advised), ". No primary failed in ", pauses,
                   " with a node timeout of ", FormatDuration(*search.lowest), " or more");
  const auto lower =
      std::ranges::find_if(search.candidates.rbegin(), search.candidates.rend(),
                           [](const TimeoutSearch::Candidate& one) { return one.failures > 0; });
  if (lower != search.candidates.rend()) {
    absl::StrAppend(&text, ", and ", lower->failures, " did with ",
                    FormatDuration(lower->node_timeout));
  }
  text += search.advised == *search.lowest ? "." : "; the rest is margin.";
  const auto primary = std::ranges::find_if(audit.findings, [](const Finding& finding) {
    return finding.event == Event::kLoss && finding.after && finding.today.outage > Duration{} &&
           finding.after->outage > Duration{};
  });
  if (primary == audit.findings.end()) return text;
  return absl::StrCat(text, " An outage that lasts ", RoundedLength(primary->today.outage),
                      " today then lasts ", RoundedLength(primary->after->outage), ".");
}

}  // namespace gossamer::sim::audit
