#include "sim/report/audit/summary_text.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/report/audit/finding_text.h"
#include "sim/report/common/rounded_text.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

bool IsSingleLoss(const Finding& finding) {
  return finding.event == Event::kLoss && finding.group.cases.front().size() == 1;
}

// Returns "any zone, or host a" for the single losses that are critical in this way.
std::string CriticalLosses(const Audit& audit, bool (*counts)(const Harm&)) {
  std::vector<std::string> parts;
  for (const Level level : {Level::kZone, Level::kHost, Level::kNode}) {
    std::vector<std::string> names;
    for (const Finding& finding : audit.findings) {
      if (!IsSingleLoss(finding) || finding.group.level != level) continue;
      if (finding.risk != Risk::kCritical || !counts(finding.today)) continue;
      std::ranges::move(CaseNames(audit, finding), std::back_inserter(names));
    }
    std::ranges::sort(names);
    const std::string noun(LevelName(level));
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
    if (IsSingleLoss(finding) && (worst == nullptr || IsWorse(harm, *worst))) worst = &harm;
  }
  return worst;
}

std::string WorstLossText(const Harm& harm) {
  if (harm.slots_down == 0) return "interrupts nothing";
  return absl::StrCat("takes ", SlotShare(harm.slots_down), " of the slots down for ",
                      RoundedLength(harm.outage));
}

std::string VerdictOf(const Audit& audit) {
  if (audit.risk() != Risk::kCritical) {
    const Harm* worst = WorstLoss(audit, false);
    if (worst == nullptr) return "Nothing that was simulated is critical.";
    std::vector<std::string> levels;
    for (const Level level : kLevels) {
      const bool simulated = std::ranges::any_of(audit.findings, [&](const Finding& finding) {
        return IsSingleLoss(finding) && finding.group.level == level;
      });
      if (simulated) levels.emplace_back(LevelName(level));
    }
    return absl::StrCat("The cluster recovers from the loss of any ", Enumeration(levels, 3, "or"),
                        "; the worst ", WorstLossText(*worst), ".");
  }
  const Finding& first = audit.findings.front();
  if (first.event == Event::kNone) {
    return "The cluster does not serve " + SlotShare(first.today.slots_unserved) +
           " of its slots now.";
  }
  const std::string fatal = CriticalLosses(audit, [](const Harm& h) { return h.lasting(); });
  if (!fatal.empty()) {
    const bool all = std::ranges::all_of(audit.findings, [](const Finding& finding) {
      const uint32_t unserved = finding.today.slots_unserved;
      return !IsSingleLoss(finding) || unserved == 0 || unserved == kSlots;
    });
    return absl::StrCat("Losing ", fatal, all ? " stops the cluster" : " takes slots down",
                        " until it is restored.");
  }
  if (first.today.data_loss == DataLoss::kAll) {
    return first.event == Event::kRestart ? "A quick restart of a primary erases its shard."
                                          : "A restart of all nodes erases data.";
  }
  if (first.event == Event::kFullSync)
    return "A replica that needs a full sync never completes it.";
  if (first.today.lasting() || !audit.options.max_outage) {
    return "Service does not return after a restart.";
  }
  const std::string slow = CriticalLosses(audit, [](const Harm&) { return true; });
  return absl::StrCat(slow.empty() ? "A restart of a primary" : "Losing " + slow,
                      " takes slots down for more than ", RoundedLength(*audit.options.max_outage),
                      ".");
}

std::string LeadOf(const Audit& audit) {
  const auto count = [&](Risk Finding::*when, Risk risk) {
    return static_cast<uint64_t>(std::ranges::count(audit.findings, risk, when));
  };
  const uint64_t critical = count(&Finding::risk, Risk::kCritical);
  const uint64_t remaining = count(&Finding::risk_after, Risk::kCritical);
  if (critical > 0 && remaining >= critical) {
    return audit.shortfalls.empty() ? "No command fixes that."
                                    : "No command fixes that: something has to be added.";
  }
  if (!audit.has_advice()) return "There is nothing to change.";
  size_t commands = 0;
  for (const Step& step : audit.steps) commands += step.size();
  std::vector<std::string> parts;
  if (commands > 0) parts.push_back(Plural(commands, "command"));
  if (!audit.settings.empty()) parts.push_back(Plural(audit.settings.size(), "setting"));
  const std::string advice = "The advice (" + Enumeration(parts, 2) + ")";
  if (remaining > 0) {
    return absl::StrCat(advice, " fixes ", critical - std::min(critical, remaining), " of ",
                        Plural(critical, "critical finding"), ".");
  }
  const Harm* worst = WorstLoss(audit, true);
  const std::string then =
      worst == nullptr ? "" : " The worst loss then " + WorstLossText(*worst) + ".";
  if (critical > 0) return advice + " fixes that, with no new machines." + then;
  const uint64_t warnings = count(&Finding::risk, Risk::kWarning);
  const uint64_t left = std::min(count(&Finding::risk_after, Risk::kWarning), warnings);
  const std::string fixed = warnings == 0 ? ""
                                          : absl::StrCat(" fixes ", warnings - left, " of ",
                                                         Plural(warnings, "warning"), ".");
  return (warnings == 0 ? advice + " is below." : advice + fixed) +
         (audit.timeout_search ? then : "");
}

std::vector<std::string> SetupOf(const Audit& audit) {
  const Placement& today = audit.today;
  std::string size = Plural(today.nodes.size(), "node") + ", " + Plural(today.voters, "shard");
  if (!today.hosts.empty()) size += ", " + Plural(today.hosts.size(), "host");
  if (!today.zones.empty()) size += ", " + Plural(today.zones.size(), "zone");
  if (!audit.facts.sync_directives.empty()) size += ", sync-replication";
  const std::string rules = "rules " + audit.facts.scenario.rules;
  return {size, audit.facts.server.empty() ? rules : audit.facts.server + " (" + rules + ")",
          "node timeout " + RoundedLength(audit.node_timeout),
          audit.seeds == 1 ? "1 seed" : absl::StrCat("worst of ", audit.seeds, " seeds")};
}

std::vector<std::string> NotesOf(const Audit& audit) {
  std::vector<std::string> notes = audit.facts.assumptions;
  std::vector<std::string> unknown;
  if (audit.today.hosts.empty() && !audit.options.skipped.contains(Topic::kHosts)) {
    unknown.emplace_back("hosts");
  }
  if (audit.today.zones.empty() && !audit.options.skipped.contains(Topic::kZones)) {
    unknown.emplace_back("zones");
  }
  if (!unknown.empty()) {
    notes.push_back("The loss of " + Enumeration(unknown, 2) + " was not simulated.");
  }
  if (audit.cases_not_simulated > 0) {
    notes.push_back("Sampled: " + Plural(audit.cases_not_simulated, "case") +
                    " with less predicted harm than others of their kind were not simulated.");
  }
  if (audit.pairs_sampled) {
    notes.emplace_back("Sampled: all pairs that share a shard were examined, but not all others.");
  }
  if (audit.findings_without_clients > 0) {
    notes.push_back("Sampled: clients were not simulated for " +
                    Plural(audit.findings_without_clients, "lesser finding") + ".");
  }
  if (audit.full_sync_too_long) {
    notes.emplace_back(
        "Not checked: client-output-buffer-limit, because a full sync may take more than 30 "
        "minutes.");
  }
  if (audit.outage_settings_skipped) {
    notes.emplace_back(
        "Not checked: cluster-require-full-coverage and cluster-replica-validity-factor, which "
        "need a healthy cluster of three shards or more.");
  }
  if (!audit.replication && !audit.options.skipped.contains(Topic::kDurability)) {
    notes.emplace_back(
        "Not compared: sync-replication, which takes a healthy cluster with replicas.");
  }
  if (!audit.facts.sync_directives.empty() && audit.today.nodes.size() > kMostSyncNodes) {
    notes.push_back("With more than " + Plural(kMostSyncNodes, "node") +
                    ", the findings are simulated without sync-replication.");
  }
  if (audit.today.live_voters < audit.today.voters) {
    notes.emplace_back("A primary is down, so no moves are proposed. Repair the cluster first.");
  }
  if (audit.rehearsal_failed) {
    notes.emplace_back("Moves were found, but they failed in a simulation and are not proposed.");
  }
  return notes;
}

}  // namespace

Summary SummaryOf(const Audit& audit) {
  constexpr std::pair<const char*, Tone> kStatuses[] = {
      {"OK", Tone::kGood}, {"Warnings", Tone::kDoubt}, {"At risk", Tone::kBad}};
  const auto& [status, tone] = kStatuses[static_cast<size_t>(audit.risk())];
  return {status, tone, VerdictOf(audit), LeadOf(audit), SetupOf(audit), NotesOf(audit)};
}

}  // namespace gossamer::sim::audit
