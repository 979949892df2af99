#include "sim/audit/report/summary_text.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/audit/report/advice_text.h"
#include "sim/audit/report/finding_text.h"
#include "sim/audit/report/notes_text.h"
#include "sim/report/common/rounded_text.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

// Returns "any zone, or host a" for the single losses that are a risk in this way.
std::string RiskyLosses(const Audit& audit, bool (*counts)(const Harm&)) {
  std::vector<std::string> parts;
  for (const Level level : {Level::kZone, Level::kHost, Level::kNode}) {
    std::vector<std::string> names;
    for (const Finding& finding : audit.findings) {
      if (!finding.is_single_loss() || finding.group.level != level) continue;
      if (finding.risk == Risk::kNone || !counts(finding.today)) continue;
      std::ranges::move(CaseNames(audit, finding), std::back_inserter(names));
    }
    std::ranges::sort(names);
    const std::string noun(NameOf(level));
    if (names.size() > 1 && names.size() == audit.today.domains(level).size()) {
      parts.push_back("any " + noun);
    } else if (names.size() > 2) {
      parts.push_back("one of " + Plural(names.size(), noun));
    } else if (!names.empty()) {
      parts.push_back(noun + " " + Enumeration(names, 2, "or"));
    }
  }
  return parts.size() > 1 ? absl::StrJoin(parts, ", or ") + "," : absl::StrJoin(parts, "");
}

// Returns the worst single loss, today or after the advice, or null if none was simulated.
const Harm* WorstLoss(const Audit& audit, bool after) {
  const Harm* worst = nullptr;
  for (const Finding& finding : audit.findings) {
    const Harm& harm = after && finding.after ? *finding.after : finding.today;
    if (finding.is_single_loss() && (worst == nullptr || IsWorse(harm, *worst))) worst = &harm;
  }
  return worst;
}

std::string WorstLossText(const Harm& harm) {
  if (harm.slots_down == 0) return "interrupts nothing";
  return absl::StrCat("takes ", SlotShare(harm.slots_down), " of the slots down ",
                      harm.simulated && !harm.service_recovers ? "for " + RoundedLength(harm.outage)
                                                               : "until a failover");
}

std::string RecoveryVerdict(const Audit& audit) {
  const Harm* worst = WorstLoss(audit, false);
  if (worst == nullptr) {
    const auto is_ok = [](const NodeReport& report) {
      return FieldText(report.cluster_info, "cluster_state") == "ok";
    };
    return std::ranges::any_of(audit.facts.observed.sources.anonymous_reports, is_ok)
               ? "CLUSTER INFO has the state ok, and nothing that was checked is critical."
               : "Nothing that was checked is critical.";
  }
  if (worst->service_recovers) {
    return absl::StrCat("Losing ",
                        RiskyLosses(audit, [](const Harm& h) { return h.service_recovers; }),
                        " takes slots down until ", std::string(audit.facts.observed.service->name),
                        " recovers them; no election can.");
  }
  std::vector<std::string> levels;
  for (const Level level : kLevels) {
    const bool examined = std::ranges::any_of(audit.findings, [&](const Finding& finding) {
      return finding.is_single_loss() && finding.group.level == level;
    });
    if (examined) levels.emplace_back(NameOf(level));
  }
  return absl::StrCat("The cluster recovers from the loss of any ", Enumeration(levels, 3, "or"),
                      "; the worst ", WorstLossText(*worst), ".");
}

// Returns nothing if no single loss does lasting harm.
std::string LossVerdict(const Audit& audit) {
  const bool stops_all = std::ranges::all_of(audit.findings, [](const Finding& finding) {
    const uint32_t unserved = finding.today.slots_unserved;
    return !finding.is_single_loss() || unserved == 0 || unserved == kSlots;
  });
  const std::pair<bool (*)(const Harm&), const char*> effects[] = {
      {[](const Harm& h) { return h.slots_unserved > 0 && !h.service_recovers; },
       stops_all ? " stops the cluster until it is restored."
                 : " takes slots down until it is restored."},
      {[](const Harm& h) { return h.data_loss != DataLoss::kNone; }, " loses data."},
      {[](const Harm& h) { return h.slots_read_only > 0; },
       " stops writes to a shard until it is restored."},
      {[](const Harm& h) { return h.clients_stuck(); }, " leaves clients that do not recover."}};
  for (const auto& [counts, effect] : effects) {
    if (const std::string losses = RiskyLosses(audit, counts); !losses.empty())
      return "Losing " + losses + effect;
  }
  return "";
}

std::string FindingsVerdict(const Audit& audit) {
  if (audit.findings.empty() || audit.findings.front().risk != Risk::kCritical)
    return RecoveryVerdict(audit);
  if (std::string verdict = LossVerdict(audit); !verdict.empty()) return verdict;
  const Finding& first = audit.findings.front();
  if (first.today.data_loss == DataLoss::kAll) {
    return first.event == Event::kRestart ? "A quick restart of a primary erases its shard."
                                          : "A restart of all nodes erases data.";
  }
  if (IsRestart(first.event) && first.today.slots_read_only > 0)
    return "A restart of a primary stops writes to its shard.";
  if (first.event == Event::kFullSync)
    return "A replica that needs a full sync never completes it.";
  if (first.today.slots_unserved > 0 || first.today.clients_stuck() || !audit.options.max_outage) {
    return "Service does not return after a restart.";
  }
  const std::string slow = RiskyLosses(audit, [](const Harm&) { return true; });
  return absl::StrCat(slow.empty() ? "A restart of a primary" : "Losing " + slow,
                      " takes slots down for more than ", RoundedLength(*audit.options.max_outage),
                      ".");
}

// Returns the reason for the status "Warnings", followed by a space.
std::string WarningVerdict(const Audit& audit) {
  if (audit.risk() != Risk::kWarning || audit.findings.front().is_single_loss()) return "";
  const Finding& first = audit.findings.front();
  if (first.event == Event::kLoss) return "Two losses at once can keep slots down. ";
  if (first.event == Event::kShardLoss) return "Losing a whole shard stops the others too. ";
  if (first.event == Event::kLossDuringOutage) return "A network outage can prevent a failover. ";
  return first.today.data_loss != DataLoss::kNone && first.today.slots_unserved == 0
             ? "Without an append-only file, a restart loses recent writes. "
             : "Service may not return after a restart of all nodes. ";
}

std::string VerdictOf(const Audit& audit) {
  if (audit.facts.problems.empty()) return WarningVerdict(audit) + FindingsVerdict(audit);
  const Problem& worst = audit.facts.problems.front();
  if (worst.risk == Risk::kCritical || audit.facts.observed.partial) return worst.summary;
  return audit.risk() > worst.risk ? FindingsVerdict(audit) + " " + worst.summary
                                   : worst.summary + " " + FindingsVerdict(audit);
}

std::string LeadWithoutFix(const Audit& audit) {
  const std::vector<Shortfall>& shortfalls = audit.shortfalls;
  if (AdvisesRebalance(audit)) return "Give slots to the idle primaries, then audit again.";
  if (audit.minimum_blocks_steps)
    return "Moving replicas would help, but needs a lower min-replicas-to-write for that time.";
  const auto loses_committee = [](const Finding& f) {
    return !f.group.today.stalled_shards.empty();
  };
  if (shortfalls.empty() && std::ranges::any_of(audit.findings, loses_committee))
    return "Spread the committees: check availability-zone and sync-witnesses, or add witnesses.";
  if (shortfalls.empty()) return "No command fixes that.";
  if (std::ranges::any_of(shortfalls, [&](const auto& s) { return MayBeUnlisted(audit, s); })) {
    return absl::StrCat("A replica may only be missing from this output",
                        audit.facts.observed.sources.lists_failed_nodes
                            ? ""
                            : ", and a primary may be down already",
                        ": audit the whole of CLUSTER NODES.");
  }
  if (shortfalls.size() == 1 && shortfalls.front().kind == Shortfall::Kind::kMinReplicas)
    return absl::StrCat("Add replicas, or lower ", MinReplicasDirective(audit), ".");
  // The other shortfalls follow from the numbers of nodes and domains, but this one from a search.
  if (std::ranges::count(shortfalls, Shortfall::Kind::kElsewhere, &Shortfall::kind) ==
      std::ssize(shortfalls))
    return "No moves were found that fix that; a further replica would.";
  return "No command fixes that: something has to be added.";
}

std::string EffectOnWarnings(const Audit& audit) {
  std::vector<std::string> effects;
  for (const Change change : {Change::kFixed, Change::kBetter}) {
    const auto count = std::ranges::count_if(audit.findings, [change](const Finding& finding) {
      return finding.risk == Risk::kWarning && finding.change == change;
    });
    if (count > 0)
      effects.push_back(absl::StrCat(change == Change::kFixed ? "fixes " : "reduces ", count));
  }
  if (effects.empty()) return " is below.";
  const auto warnings = std::ranges::count(audit.findings, Risk::kWarning, &Finding::risk);
  return absl::StrCat(" ", Enumeration(effects, 2), " of ",
                      Plural(static_cast<uint64_t>(warnings), "warning"), ".");
}

std::string LeadOf(const Audit& audit) {
  const bool needs_repair = std::ranges::any_of(
      audit.facts.problems, [&](const Problem& p) { return !audit.AdviceEnds(p); });
  if (audit.facts.observed.partial && !audit.is_down())
    return "Audit the whole node list: nothing can be simulated without it.";
  if (audit.is_down())
    return "Repair that first, then audit again: further failures were not simulated.";
  if (audit.facts.Has(Impact::kBlocksAdvice))
    return "Repair what is wrong now, then audit again for advice on roles and settings.";
  if (needs_repair) return "Repair what is wrong now, then audit again.";
  const auto count = [&](Risk Finding::* when, Risk risk) {
    return static_cast<uint64_t>(std::ranges::count(audit.findings, risk, when));
  };
  const uint64_t critical = count(&Finding::risk, Risk::kCritical);
  const uint64_t remaining = count(&Finding::risk_after, Risk::kCritical);
  if (audit.rehearsal == Rehearsal::kFailed)
    return "No moves that finish in a simulation were found.";
  if (!audit.step_obstacles.empty() || !audit.withheld_settings.empty())
    return "Some advice is withheld, since it would do harm now. Remove the cause, then audit "
           "again.";
  if (critical > 0 && remaining >= critical) return LeadWithoutFix(audit);
  if (!audit.has_advice()) return "No command is advised.";
  size_t commands = 0;
  for (const Step& step : audit.steps) commands += step.size();
  std::vector<std::string> parts;
  if (commands > 0) parts.push_back(Plural(commands, "command"));
  if (!audit.settings.empty()) parts.push_back(Plural(audit.settings.size(), "setting"));
  if (audit.client_option != nullptr) parts.emplace_back("1 client option");
  const std::string advice = "The advice (" + Enumeration(parts, 3) + ")";
  if (remaining > 0) {
    return absl::StrCat(advice, " fixes ", critical - std::min(critical, remaining), " of ",
                        Plural(critical, "critical finding"), ".");
  }
  const Harm* worst = WorstLoss(audit, true);
  const std::string then =
      worst == nullptr ? "" : " The worst loss then " + WorstLossText(*worst) + ".";
  if (critical > 0) return advice + " fixes that, with no new machines." + then;
  return advice + EffectOnWarnings(audit) + (audit.timeout_search ? then : "");
}

std::vector<std::string> SetupOf(const Audit& audit) {
  const Placement& today = audit.today;
  if (audit.facts.observed.partial)
    return {Plural(audit.facts.observed.nodes.size(), "node") + " of an incomplete list"};
  if (today.nodes.empty()) return {"no running node is listed"};
  std::string size = Plural(today.nodes.size(), "node");
  const Nodes ghosts = audit.facts.observed.Where([](const auto& n) { return n.lost_address; });
  if (!ghosts.empty()) absl::StrAppend(&size, " and ", ghosts.size(), " without an address");
  size += ", " + Plural(today.voters, "shard");
  if (const auto hosts = std::ranges::count_if(today.hosts, &Domain::known); hosts > 0)
    size += ", " + Plural(static_cast<uint64_t>(hosts), "host");
  if (!today.zones.empty()) size += ", " + Plural(today.zones.size(), "zone");
  if (!audit.facts.sync_directives.empty()) size += ", sync-replication";
  if (const ManagedService* service = audit.facts.observed.service)
    size += ", " + std::string(service->name);
  const std::string rules = "rules " + audit.facts.scenario.rules;
  std::vector<std::string> setup = {
      size, audit.facts.server.empty() ? rules : audit.facts.server + " (" + rules + ")",
      "node timeout " + RoundedLength(audit.node_timeout)};
  if (std::ranges::count(audit.facts.problems, "cluster-node-timeout", &Problem::directive) > 0)
    setup.back() += " at most";
  if (audit.runs > 0 && audit.seeds > 0)
    setup.push_back(audit.seeds == 1 ? "1 seed" : absl::StrCat("worst of ", audit.seeds, " seeds"));
  return setup;
}

}  // namespace

Summary SummaryOf(const Audit& audit) {
  constexpr std::pair<const char*, Tone> kStatuses[] = {
      {"OK", Tone::kGood}, {"Warnings", Tone::kDoubt}, {"At risk", Tone::kBad}};
  const auto& [status, tone] = kStatuses[static_cast<size_t>(audit.risk())];
  Summary summary{status,         tone,           VerdictOf(audit),  LeadOf(audit),
                  SetupOf(audit), NotesOf(audit), UncheckedOf(audit)};
  if (audit.is_down()) summary.status = "Down";
  if (audit.facts.observed.partial && audit.risk() != Risk::kCritical)
    summary.status = "Incomplete";
  if (summary.unchecked.empty()) return summary;
  const std::string unchecked = "Not checked: " + absl::StrJoin(summary.unchecked, "; ") + ".";
  if (audit.risk() != Risk::kNone) {
    summary.notes.insert(summary.notes.begin(), unchecked);
    return summary;
  }
  summary.status = "Incomplete";
  summary.tone = Tone::kDoubt;
  summary.verdict += " " + unchecked;
  return summary;
}

std::string VerdictAfterStatus(const Summary& summary) {
  constexpr std::string_view kSameAsStatus = "The cluster is down: ";
  const bool repeats = summary.status == "Down" && summary.verdict.starts_with(kSameAsStatus);
  return summary.verdict.substr(repeats ? kSameAsStatus.size() : 0);
}

std::string ProblemText(const Problem& problem) {
  return problem.cause.empty() ? problem.summary : problem.summary + " " + problem.cause;
}

}  // namespace gossamer::sim::audit
