#include "sim/report/audit/finding_text.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/strings.h"
#include "sim/report/common/brief.h"
#include "sim/report/common/rounded_text.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

std::string SlotShare(uint32_t slots) { return RoundedShare(slots, kSlots); }

bool IsSingleLoss(const Finding& finding) {
  return finding.event == Event::kLoss && finding.group.cases.front().size() == 1;
}

std::string LossReason(const Audit& audit, const Finding& finding) {
  const CaseGroup& group = finding.group;
  std::set<size_t> lost;
  std::set<size_t> unelectable;
  for (const Case& one : group.cases) {
    const Prediction prediction = Predict(audit.today, NodesOf(audit.today, group.level, one));
    lost.insert(prediction.lost_shards.begin(), prediction.lost_shards.end());
    unelectable.insert(prediction.unelectable_shards.begin(), prediction.unelectable_shards.end());
  }
  const auto shards = [&](const std::set<size_t>& all, size_t each) {
    const std::string names = ShardsText(std::vector(all.begin(), all.end()));
    return all.size() == each ? names : absl::StrCat(each, " of ", names);
  };
  std::vector<std::string> reasons;
  if (finding.today.quorum_lost) {
    reasons.push_back(absl::StrCat(
        group.today.primaries, " of ",
        audit.today.voters == 1 ? "1 primary" : absl::StrCat(audit.today.voters, " primaries"),
        ", so no majority is left for a failover"));
  }
  if (!lost.empty()) {
    reasons.push_back("every copy of " + shards(lost, group.today.lost_shards.size()));
  }
  if (!unelectable.empty()) {
    reasons.push_back("every node that may be primary of " +
                      shards(unelectable, group.today.unelectable_shards.size()));
  }
  if (!reasons.empty()) {
    return (group.cases.size() > 1 ? "Each holds " : "Holds ") + absl::StrJoin(reasons, "; and ");
  }
  if (finding.today.replicas_too_stale) return "The replicas become too stale to be elected";
  return audit.findings.front().event == Event::kNone ? "The cluster is damaged already"
                                                      : "No failover succeeds";
}

std::string RestartReason(const Finding& finding) {
  if (finding.today.data_loss == DataLoss::kNone) return "Service does not return";
  const bool empty = finding.today.data_loss == DataLoss::kAll;
  if (finding.event == Event::kFullRestart) {
    return empty ? "Primaries without persistence return empty"
                 : "Without an append-only file, primaries return with their last snapshot";
  }
  return absl::StrCat("It returns ", empty ? "empty" : "with its last snapshot",
                      " before a failover, and its replicas copy that");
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
  if (!audit.has_advice()) {
    return critical > 0 ? "No command or setting fixes that." : "There is nothing to change.";
  }
  size_t commands = 0;
  for (const Step& step : audit.steps) commands += step.size();
  std::vector<std::string> parts;
  if (commands > 0) parts.push_back(Plural(commands, "command"));
  if (!audit.settings.empty()) parts.push_back(Plural(audit.settings.size(), "setting"));
  const std::string advice = "The advice (" + Enumeration(parts, 2) + ")";
  if (remaining > 0) {
    return absl::StrCat(advice, " leaves ", Plural(remaining, "critical finding"), "; today there ",
                        critical == 1 ? "is " : "are ", critical, ".");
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
    notes.push_back(absl::StrCat(Capitalized(Enumeration(unknown, 2)),
                                 " are unknown, so their loss was not simulated: pass --",
                                 absl::StrJoin(unknown, ", --"), " or --kubernetes."));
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
  if (audit.today.live_voters < audit.today.voters) {
    notes.emplace_back("A primary is down, so no moves are proposed. Repair the cluster first.");
  }
  if (audit.rehearsal_failed) {
    notes.emplace_back("Moves were found, but they failed in a simulation and are not proposed.");
  }
  return notes;
}

}  // namespace

std::string Enumeration(std::span<const std::string> items, size_t most,
                        std::string_view conjunction) {
  std::vector<std::string> shown(
      items.begin(), items.begin() + static_cast<std::ptrdiff_t>(std::min(items.size(), most)));
  if (items.size() > most) shown.push_back(CountText(items.size() - most) + " more");
  if (shown.size() < 2) return absl::StrJoin(shown, "");
  const std::string last = shown.back();
  shown.pop_back();
  return absl::StrCat(absl::StrJoin(shown, ", "), " ", ToAbsl(conjunction), " ", last);
}

std::string ShardsText(std::span<const size_t> shards) {
  constexpr size_t kMostShards = 6;
  std::vector<std::string> numbers;
  for (const size_t shard : shards) numbers.push_back(absl::StrCat(shard));
  return (shards.size() == 1 ? "shard " : "shards ") + Enumeration(numbers, kMostShards);
}

std::string Capitalized(std::string text) {
  if (!text.empty()) text[0] = absl::ascii_toupper(static_cast<unsigned char>(text[0]));
  return text;
}

std::string_view LevelName(Level level) {
  constexpr std::string_view kNames[] = {"node", "host", "zone"};
  return kNames[static_cast<size_t>(level)];
}

std::string_view RiskName(Risk risk) {
  constexpr std::string_view kNames[] = {"none", "warning", "critical"};
  return kNames[static_cast<size_t>(risk)];
}

std::string_view ChangeName(Change change) {
  constexpr std::string_view kNames[] = {"fixed", "better", "same", "worse"};
  return kNames[static_cast<size_t>(change)];
}

std::vector<std::string> CaseNames(const Audit& audit, const Finding& finding) {
  const std::vector<Domain>& domains = audit.today.domains(finding.group.level);
  std::vector<std::string> names;
  for (const Case& one : finding.group.cases) {
    names.push_back(absl::StrJoin(
        one, " + ", [&](std::string* out, size_t domain) { *out += domains[domain].name; }));
  }
  return names;
}

std::string TitleOf(const Audit& audit, const Finding& finding, size_t most) {
  const CaseGroup& group = finding.group;
  const std::string names = Enumeration(CaseNames(audit, finding), most, "or");
  switch (finding.event) {
    case Event::kNone:
      return "The cluster as it is";
    case Event::kRestart:
      return "Restart primary " + names;
    case Event::kFullRestart:
      return "Restart all nodes";
    case Event::kShardLoss:
      return "Lose a whole shard";
    case Event::kLossDuringOutage:
      return "Lose a primary in a network outage";
    case Event::kFullSync:
      return "Restart a replica";
    case Event::kLoss:
      break;
  }
  std::string noun(LevelName(group.level));
  if (group.cases.front().size() > 1) return "Lose " + noun + "s " + names;
  if (group.level == Level::kNode && group.today.primaries > 0) noun = "primary";
  return "Lose " + noun + " " + names;
}

std::string ReasonOf(const Audit& audit, const Finding& finding) {
  if (!finding.today.lasting()) return "";
  switch (finding.event) {
    case Event::kNone:
      return "Slots have no owner, or their primary is down and is not replaced";
    case Event::kRestart:
    case Event::kFullRestart:
      return RestartReason(finding);
    case Event::kShardLoss:
      return "With cluster-require-full-coverage, the other shards refuse requests too";
    case Event::kLossDuringOutage:
      return "After " + RoundedLength(kNetworkOutageTime) +
             " its replicas are too stale to be elected (cluster-replica-validity-factor)";
    case Event::kFullSync:
      return "Writes during its full sync exceed client-output-buffer-limit, so it starts over";
    case Event::kLoss:
      break;
  }
  return LossReason(audit, finding);
}

std::string HarmText(const Harm& harm) {
  if (harm.slots_stay_down > 0) return SlotShare(harm.slots_stay_down) + " stay down";
  if (harm.slots_unserved > 0) return SlotShare(harm.slots_unserved) + " refused";
  if (harm.data_loss == DataLoss::kAll) return "all its data lost";
  if (harm.data_loss == DataLoss::kSinceSnapshot) return "recent writes lost";
  if (harm.aborted_syncs > 0) return "endless syncs";
  if (harm.outage == Duration{}) return "no outage";
  return SlotShare(harm.slots_down > 0 ? harm.slots_down : kSlots) + " for " +
         RoundedLength(harm.outage);
}

std::string ClientsText(const Audit& audit, const ClientOutcome& clients) {
  const std::string& library = audit.options.library;
  if (clients.unrecovered > 0) {
    return absl::StrCat(clients.unrecovered, " of ", clients.count, " ", library,
                        " clients have not recovered a minute later");
  }
  const std::string wait = "requests wait for up to " + RoundedLength(clients.slowest);
  if (clients.errors == 0) return library + " sees no errors; " + wait;
  return library + " sees errors for " + RoundedLength(clients.error_time) + "; " + wait;
}

std::vector<std::string> DetailsOf(const Audit& audit, const Harm& harm) {
  std::vector<std::string> details;
  if (harm.slots_lost > 0) {
    details.push_back("no copy is left of " + SlotShare(harm.slots_lost) + " of the slots");
  }
  if (harm.slots_unserved == kSlots && harm.slots_stay_down < kSlots) {
    details.emplace_back("the whole cluster refuses requests");
  } else if (harm.slots_unserved == 0 && harm.cluster_down >= kNotableRefusal) {
    details.push_back("the whole cluster refuses requests for " + RoundedLength(harm.cluster_down));
  }
  if (harm.lost_writes > Duration{}) {
    const bool rate_known = audit.facts.scenario.replication.write_bytes_per_s > 0;
    details.push_back("the last " + RoundedLength(harm.lost_writes) + " of acknowledged writes" +
                      (rate_known ? " (" + BytesText(harm.lost_bytes) + ")" : "") + " are lost");
  }
  if (harm.clients) details.push_back(ClientsText(audit, *harm.clients));
  return details;
}

Summary SummaryOf(const Audit& audit) {
  constexpr std::pair<const char*, Tone> kStatuses[] = {
      {"OK", Tone::kGood}, {"Warnings", Tone::kDoubt}, {"At risk", Tone::kBad}};
  const auto& [status, tone] = kStatuses[static_cast<size_t>(audit.risk())];
  return {status, tone, VerdictOf(audit), LeadOf(audit), SetupOf(audit), NotesOf(audit)};
}

}  // namespace gossamer::sim::audit
