#include "sim/audit/report/advice_text.h"

#include <algorithm>
#include <functional>
#include <span>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/strings.h"
#include "sim/audit/plan_remedies.h"
#include "sim/audit/report/finding_text.h"
#include "sim/check/health/observe/read_traits.h"
#include "sim/check/health/remedy/procedures.h"
#include "sim/report/common/rounded_text.h"
#include "sim/scenario/types/units.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

// Returns "from zone a to zone b", or the same about hosts.
std::string RouteOf(const Placement& placement, const Move& move) {
  for (const Level level : {Level::kZone, Level::kHost}) {
    if (placement.domains(level).empty()) continue;
    const std::string& from =
        placement.domains(level)[placement.DomainOf(move.primary, level)].name;
    const std::string& to = placement.domains(level)[placement.DomainOf(move.node, level)].name;
    const std::string noun(NameOf(level));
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
  for (const Move& move : step) {
    const PlacedShard& from = before.shards[move.from_shard];
    const PlacedShard& to = before.shards[move.to_shard];
    const auto copies =
        std::ranges::count_if(from.nodes, [&](size_t n) { return before.nodes[n].has_copy(); });
    if (from.slots > 0 && copies <= 2) unprotected.push_back(move.from_shard);
    bytes = std::max(bytes, to.data_bytes.value_or(0));
    load_known = load_known && to.data_bytes && (to.write_bytes_per_s || to.data_bytes == 0u);
  }
  std::ranges::sort(unprotected);
  if (!unprotected.empty()) {
    note += " During the sync, " + ShardsText(unprotected) +
            (unprotected.size() > 1 ? " have" : " has") +
            " no replica; to avoid that, add a node instead.";
  } else if (step.size() > 1) {
    note += " During the sync, both shards have one copy less.";
  }
  if (bytes > 0) note += " A full sync copies about " + BytesText(bytes) + ".";
  return load_known ? note : note + " If a sync starts over, raise client-output-buffer-limit.";
}

// Says in words what the commands of the step do.
std::string MovesText(const Placement& placement, const Step& step) {
  std::string text;
  for (const Move& move : step) {
    absl::StrAppend(&text, placement.singles[move.node].name,
                    move.is_failover() ? " replaces " : " follows ",
                    placement.singles[move.primary].name, ". ");
  }
  return text;
}

Advice StepAdvice(const Audit& audit, const Placement& before, const Step& step,
                  bool follows_deferred) {
  const Move& move = step.front();
  const PlacedNode& node = before.nodes[move.node];
  Advice advice;
  advice.runbook = RunbookOf(audit.facts.observed, RemedyOf(step, before), follows_deferred);
  std::vector<std::string> pods;
  for (const Move& one : step) {
    const auto& pod = audit.facts.observed.nodes[before.nodes[one.node].line].pod;
    if (pod) pods.push_back(pod->name);
  }
  if (move.is_failover()) {
    advice.title = absl::StrCat("Move the primary of shard ", move.to_shard, RouteOf(before, move));
    advice.note = node.traits.min_replicas > 0
                      ? "The shard refuses writes until its replicas have reconnected."
                      : "Writes to the shard pause briefly.";
  } else if (before.shards[move.from_shard].slots == 0) {
    advice.title = absl::StrCat("Make an idle node a replica of shard ", move.to_shard);
    advice.note = "It serves no slots now.";
  } else if (step.size() == 1) {
    advice.title =
        absl::StrCat("Move a replica from shard ", move.from_shard, " to shard ", move.to_shard);
  } else {
    advice.title =
        absl::StrCat("Swap two replicas of shards ", move.from_shard, " and ", move.to_shard);
  }
  for (const Move& one : step) {
    const PlacedNode& moved = before.nodes[one.node];
    const ObservedCluster& cluster = audit.facts.observed;
    if (!one.is_failover() && RefusesConfig(cluster) &&
        IsElectableWhileSyncing(cluster, cluster.nodes[moved.line]))
      advice.note += " Without cluster-replica-no-failover, " + cluster.nodes[moved.line].label +
                     " can be elected before it has the data.";
    if (moved.electable) continue;
    advice.note += " " + audit.facts.observed.nodes[moved.line].label +
                   " cannot be elected, since it has cluster-replica-no-failover yes.";
  }
  if (advice.runbook.is_deferred) advice.note = MovesText(before, step) + advice.note;
  if (!move.is_failover()) advice.note += SyncNote(before, step);
  absl::RemoveExtraAsciiWhitespace(&advice.note);
  if (!pods.empty()) advice.title += " (pod " + Enumeration(pods, 2) + ")";
  return advice;
}

void AddSteps(const Audit& audit, bool follows_deferred, std::vector<Advice>* advice) {
  Placement placement = audit.today;
  for (const Step& step : audit.steps) {
    advice->push_back(StepAdvice(audit, placement, step, follows_deferred));
    follows_deferred = advice->back().runbook.is_deferred;
    Apply(step, &placement);
  }
}

std::string LineOf(const Setting& setting) {
  return "\"" + setting.directive() + " " + setting.text() + "\"";
}

Advice SettingAdvice(const Audit& audit, const Setting& setting, bool resets_counts = false) {
  constexpr std::pair<const char*, const char*> kTexts[] = {
      {"Use this node timeout on all nodes", "A node that pauses for longer is replaced."},
      {"Turn on the append-only file",
       "Every node forks and writes its data, which needs free memory and disk space."},
      {"Keep serving the other shards while one is down",
       "Only if the application can work with a part of its keys."},
      {"Let replicas be elected after a longer disconnection",
       "A shard then prefers data up to 150 s old to staying down."},
      {"Let the output buffer hold the writes of a full sync",
       "A primary needs this much free memory during a sync."}};
  const auto& [title, note] = kTexts[static_cast<size_t>(setting.kind)];
  const ObservedCluster& cluster = audit.facts.observed;
  Remedy remedy = RemedyOf(setting);
  remedy.resets_counts = resets_counts;
  Advice advice{Advice::Kind::kSetting, title, note, RunbookOf(cluster, remedy)};
  if (RefusesConfig(cluster)) {
    advice.note += " CONFIG was refused, so add " + LineOf(setting) +
                   " to the configuration files, and restart one node at a time.";
  } else if (advice.runbook.is_deferred) {
    advice.title += " (" + LineOf(setting) + ")";
  }
  return advice;
}

// True if the setting's present value is a guess.
bool IsAssumed(const ObservedCluster& cluster, const Setting& setting) {
  using enum Setting::Kind;
  if (setting.is_prerequisite || setting.kind == kNodeTimeout || setting.kind == kReplicaBuffer)
    return false;
  return cluster
      .UpWhere([&](const ObservedNode& node) {
        return setting.kind == kAppendOnly ? !node.traits.persistence_assumed
                                           : !cluster.Config(node, setting.directive()).empty();
      })
      .empty();
}

// When a setting is applied.
enum class Turn : uint8_t { kBeforeSteps, kAfterSteps, kLast };

// Adds the settings of this turn as one step, which ends with the item that saves them.
void AddSettings(const Audit& audit, Turn turn, std::vector<Advice>* advice) {
  const ObservedCluster& cluster = audit.facts.observed;
  const bool may_go_unnoticed = !cluster.UpWhere(HasRewrittenConfig).empty();
  std::vector<std::string> lines;
  bool all_deferred = true;
  // A lower node timeout shortens the validity of replicas, so the factor is raised before.
  std::vector<Setting> settings = audit.settings;
  std::ranges::sort(settings, std::greater{}, &Setting::kind);
  for (const Setting& setting : settings) {
    const Turn own = setting.is_prerequisite       ? Turn::kBeforeSteps
                     : IsAssumed(cluster, setting) ? Turn::kLast
                                                   : Turn::kAfterSteps;
    if (own != turn) continue;
    Advice& item =
        advice->emplace_back(SettingAdvice(audit, setting, may_go_unnoticed && lines.empty()));
    item.joins_previous = !lines.empty();
    lines.push_back(LineOf(setting));
    if (turn == Turn::kLast) item.assumed = lines.back();
    all_deferred = all_deferred && item.runbook.is_deferred;
  }
  if (lines.empty() || turn == Turn::kLast || all_deferred || RefusesConfig(cluster)) return;
  Runbook rewrite = RunbookOf(cluster, {Remedy::Kind::kRewriteConfig});
  const char* const where = rewrite.commands.empty()
                                ? "the configuration of every node."
                                : "any configuration that is generated or read-only, and to "
                                  "included files or command lines that would override it.";
  advice->push_back({.kind = Advice::Kind::kSetting,
                     .title = lines.size() > 1 ? "Keep the settings after a restart"
                                               : "Keep the setting after a restart",
                     .note = "Add " + Enumeration(lines, lines.size()) + " to " + where,
                     .runbook = std::move(rewrite),
                     .joins_previous = true});
}

Advice LastResortAdvice(const Audit& audit, const Problem& problem) {
  const LastResort& resort = *problem.last_resort;
  Advice item{Advice::Kind::kRepair, resort.title, resort.instructions, resort.runbook, &problem};
  item.is_last_resort = true;
  if (const auto& unserved = audit.unserved_after_promotions;
      unserved && PromotesReplicas(problem)) {
    item.runbook.destroys +=
        " In a simulation, " +
        (*unserved == 0 ? "all slots are then served."
                        : SlotShare(*unserved) + " of the slots still need the other repairs.");
  }
  return item;
}

// A repair that neither is critical nor holds anything up waits for the cure of a critical finding.
// That cure is planned for the running nodes with their present settings.
bool CanWait(const Audit& audit, const Problem& problem) {
  const bool changes_plan = problem.kind == "node_down" || problem.kind == "unsaved_settings";
  return problem.risk != Risk::kCritical && problem.impact == Impact::kNone && !changes_plan &&
         audit.has_advice() && !audit.findings.empty() &&
         audit.findings.front().risk == Risk::kCritical;
}

// A node without slots is only critical if its files may be the last copy.
bool ProtectsLastCopy(const Problem& problem) {
  return problem.kind == "last_copy" ||
         (problem.kind == "node_down" && problem.risk == Risk::kCritical);
}

void AddRepairs(const Audit& audit, bool waiting, std::vector<Advice>* advice) {
  std::vector<Advice> repairs;
  for (const Problem& problem : audit.facts.problems) {
    // A managed service has the same repair for most problems.
    const bool repeated = audit.facts.observed.service != nullptr &&
                          std::ranges::count(repairs, problem.repair, &Advice::title) > 0;
    if (repeated || audit.AdviceEnds(problem) || CanWait(audit, problem) != waiting) continue;
    Advice item{Advice::Kind::kRepair, problem.repair, problem.instructions, problem.runbook,
                &problem};
    // The instructions of these are their commands.
    if (item.runbook.withheld() && problem.remedy.kind <= Remedy::Kind::kResync) item.note.clear();
    repairs.push_back(std::move(item));
    if (problem.last_resort) repairs.push_back(LastResortAdvice(audit, problem));
  }
  // Any other repair may start the sync that erases a last copy, and a withheld one needs others.
  std::ranges::stable_sort(repairs, {}, [](const Advice& item) {
    return std::pair(!ProtectsLastCopy(*item.problem), item.problem->runbook.withheld());
  });
  advice->append_range(std::move(repairs));
}

void AddWithheld(const Audit& audit, std::vector<Advice>* advice) {
  for (const Setting& setting : audit.withheld_settings) {
    advice->push_back(SettingAdvice(audit, setting));
    advice->back().note.clear();
  }
  if (audit.step_obstacles.empty()) return;
  advice->push_back({Advice::Kind::kStep, "Improve the placement", ""});
  advice->back().runbook.open.violated = audit.step_obstacles;
}

// Numbers the steps. A person needs the command line of the live audit only once.
void FinishItems(std::vector<Advice>* advice) {
  size_t step = 0;
  bool has_live_audit = false;
  for (Advice& item : *advice) {
    item.step = step += item.joins_previous ? 0 : 1;
    for (Block& block : item.runbook.blocks) {
      if (block.kind == Block::Kind::kCheck && std::exchange(has_live_audit, true))
        block.plain.emplace();
    }
  }
}

void AddPodAdditions(const Audit& audit, std::vector<std::string>* additions) {
  const auto restart = std::ranges::find(audit.findings, Event::kFullRestart, &Finding::event);
  if (restart == audit.findings.end()) return;
  const auto any_has = [&](bool NodeTraits::* trait) {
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
  const std::string noun(NameOf(shortfall.level));
  const std::vector<Domain>& domains = audit.after.domains(shortfall.level);
  switch (shortfall.kind) {
    case Shortfall::Kind::kReplicas:
      return absl::StrCat(
          "Add a replica that can be elected to ", shortfall.shards.size() > 1 ? "each of " : "",
          ShardsText(shortfall.shards),
          shortfall.level == Level::kNode ? "" : ", outside the " + noun + " of its primary",
          std::ranges::contains(audit.facts.problems, "node_down", &Problem::kind)
              ? ", unless a node that you bring back becomes one."
              : ".");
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
  const ObservedCluster& cluster = audit.facts.observed;
  Remedy remedy{Remedy::Kind::kRebalance};
  for (const size_t owner : cluster.UpWhere([](const auto& n) { return n.slots > 0; })) {
    for (const PlacedNode& node : audit.after.nodes) {
      if (node.up && audit.after.shards[node.shard].slots == 0)
        remedy.targets.push_back({node.line, owner});
    }
  }
  return {Advice::Kind::kStep, "Give slots to the primaries that have none",
          "A failover needs at least three primaries with slots. This moves keys and was not "
          "rehearsed, so audit again afterwards.",
          RunbookOf(cluster, remedy)};
}

void AddTemporaryMinimum(const ObservedCluster& cluster, std::vector<Advice>* advice) {
  advice->push_back({Advice::Kind::kSetting, "Lower min-replicas-to-write while replicas move",
                     "Further moves would help, but a shard would refuse writes until its new "
                     "replica has synced. Note the present value, and keep this report "
                     "for the next item. With the lower value, audit again and apply the steps, "
                     "but no CONFIG REWRITE, which would save it.",
                     RunbookOf(cluster, {Remedy::Kind::kLowerMinimum})});
  advice->push_back({Advice::Kind::kSetting, "Restore min-replicas-to-write",
                     "A later audit cannot tell that the lower value was temporary. Afterwards, "
                     "run any CONFIG REWRITE that you left out.",
                     RunbookOf(cluster, {Remedy::Kind::kRestoreMinimum})});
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
  AddRepairs(audit, /*waiting=*/false, &advice);
  const size_t repairs = advice.size();
  AddSettings(audit, Turn::kBeforeSteps, &advice);
  const bool lacks_prerequisite =
      std::ranges::any_of(std::span(advice).subspan(repairs), [](const Advice& item) {
        return item.runbook.is_deferred && item.runbook.name != "rewrite_config";
      });
  AddSteps(audit, lacks_prerequisite, &advice);
  AddSettings(audit, Turn::kAfterSteps, &advice);
  AddRepairs(audit, /*waiting=*/true, &advice);
  if (AdvisesRebalance(audit)) advice.push_back(RebalanceAdvice(audit));
  if (const ClientOption* option = audit.client_option)
    advice.push_back(
        {Advice::Kind::kClient, std::string(option->title), std::string(option->instructions)});
  AddWithheld(audit, &advice);
  // These follow all CONFIG REWRITEs, which would save the temporary value.
  if (audit.minimum_blocks_steps) AddTemporaryMinimum(audit.facts.observed, &advice);
  AddSettings(audit, Turn::kLast, &advice);
  FinishItems(&advice);
  return advice;
}

std::string CautionOf(const Advice& item) {
  const Runbook& runbook = item.runbook;
  if (runbook.withheld()) return "Withheld: " + absl::StrJoin(runbook.open.violated, " ");
  std::vector<std::string> sentences;
  for (const std::string& condition : runbook.open.conditions) sentences.push_back(condition + ".");
  if (!sentences.empty() && !runbook.destroys.empty()) sentences.push_back(runbook.destroys);
  return absl::StrJoin(sentences, " ");
}

std::vector<Block> PlainBlocksOf(const Advice& item) {
  std::vector<Block> blocks;
  for (const Block& block : item.runbook.blocks) {
    const Script& commands = block.plain ? *block.plain : block.commands;
    if (commands.empty()) continue;
    const bool needs_no_caption =
        block.text == "Run" && (blocks.empty() || blocks.back().text.empty());
    if (needs_no_caption && !blocks.empty()) {
      blocks.back().commands.append_range(commands);
    } else {
      blocks.push_back({block.kind, needs_no_caption ? "" : block.text + ":", commands});
    }
  }
  return blocks;
}

std::string AssumedAdviceText(std::span<const Advice> advice) {
  std::vector<std::string> lines;
  for (const Advice& item : advice) {
    if (!item.assumed.empty()) lines.push_back(item.assumed);
  }
  if (lines.empty()) return "";
  return "If the nodes have the default settings, consider " + Enumeration(lines, lines.size()) +
         ".";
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
