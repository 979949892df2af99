#include "sim/measure/run_report.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/base/strings.h"
#include "sim/check/evidence/program_report.h"
#include "sim/measure/outcome.h"
#include "sim/measure/outcome_text.h"
#include "sim/model/common/guest_programs.h"
#include "sim/scenario/expect/default_limits.h"
#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/expect/run_length.h"
#include "sim/scenario/schema/describe.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

// Says whether nobody could take over, although a replica was there. That is told also of a shard
// that was lost as a whole and whose replica came back.
bool TooOld(const VictimTimes& v) {
  return v.data_too_old && v.elections == 0 && !v.promoted && !v.returned && !v.covered;
}

// Names the phases that an incident lacks because of a victim that stayed away: "cluster ok".
std::vector<std::string> MissingPhases(const IncidentTimes& incident, const Outcome& outcome) {
  std::vector<std::string> missing;
  const auto stayed = [&](auto lacks) {
    return std::any_of(incident.victims.begin(), incident.victims.end(), [&](const VictimTimes& v) {
      return (v.has_survivor || TooOld(v)) && !v.returned && lacks(v);
    });
  };
  if (incident.observers == 0 || !stayed([](const VictimTimes&) { return true; })) return missing;
  if (stayed([](const VictimTimes& v) { return !v.detection_done && !v.fail_known.back(); })) {
    // A node that answers under another name is FAIL at once.
    if (!incident.FirstPfail() && !incident.FirstFail()) missing.emplace_back("first PFAIL");
    if (!incident.FirstFail()) missing.emplace_back("first FAIL");
    missing.emplace_back("FAIL known to all");
  }
  // Service can come back in ways that the phases of an incident do not show.
  if (!outcome.down_at_end() && incident.ok_at_end) return missing;
  if (stayed([](const VictimTimes& v) { return v.was_primary && !v.covered; })) {
    missing.emplace_back("slots covered");
  }
  if (!incident.ok.back()) missing.emplace_back("cluster ok");
  return missing;
}

// Says why nobody took over, as far as that is known.
std::string CauseText(const IncidentTimes& incident) {
  const auto& victims = incident.victims;
  if (const auto v = std::find_if(victims.begin(), victims.end(), TooOld); v != victims.end()) {
    if (!v->has_survivor) {
      return absl::StrCat("a replica of node ", v->node.value, " came back, but has not synced ",
                          "since its start: it may not take over");
    }
    return absl::StrCat("the replicas of node ", v->node.value,
                        " were cut off from it for too long: their data are too old to take over");
  }
  std::string quorum = QuorumText(incident);
  const auto loses = std::find_if(victims.begin(), victims.end(), [](const VictimTimes& v) {
    return v.elections > 0 && !v.promoted && !v.returned;
  });
  if (quorum.empty() && loses != victims.end()) {
    return absl::StrCat("replicas of node ", loses->node.value, " asked for votes ",
                        Plural(loses->elections, "time"), " and never won");
  }
  const auto abstains = std::find_if(victims.begin(), victims.end(), [](const VictimTimes& v) {
    return v.replicas_abstain && !v.promoted && !v.returned;
  });
  if (!quorum.empty() || abstains == victims.end()) return quorum;
  return absl::StrCat("the replicas of node ", abstains->node.value,
                      " never take over (nofailover)");
}

// Returns "incident 0 (kill 10% of nodes)".
std::string TitleOf(const IncidentTimes& incident) {
  return absl::StrCat("incident ", incident.number, " (", incident.text, ")");
}

// Returns "incident 0 (kill 10% of nodes): no slots covered, no cluster ok; ...", or nothing.
std::string MissingText(const IncidentTimes& incident, const Outcome& outcome) {
  std::string text;
  for (const std::string& phase : MissingPhases(incident, outcome)) {
    absl::StrAppend(&text, text.empty() ? "" : ", ", "no ", phase);
  }
  if (text.empty()) return text;
  const std::string cause = CauseText(incident);
  if (!cause.empty()) absl::StrAppend(&text, "; ", cause);
  return absl::StrCat(TitleOf(incident), ": ", text);
}

// Says what the run left open although it came to its end.
std::vector<std::string> OpenEnds(const RunReport& report) {
  std::vector<std::string> open;
  for (const TimelineStep& step : report.steps) {
    if (step.progress && !step.progress->took) {
      open.push_back(
          absl::StrCat("the run ended during ", step.text, ": ", ProgressText(*step.progress)));
    }
    // An action that restarts what is down may find nothing.
    if (!step.nodes.empty() || step.refusals.empty() || step.word == "restart") continue;
    open.push_back(absl::StrCat(step.text, " at ", SecondsText(step.at - Instant{}),
                                " s hit no node: nothing was tested"));
  }
  for (const RollingRestart& restart : report.rolling_restarts) {
    if (!restart.took)
      open.push_back("the run ended during a rolling restart: " + RollingText(restart));
  }
  return open;
}

// Every modeled node runs Gossamer's data plane, whatever its rules are.
void AddModelWarnings(RunReport* report) {
  const Scenario& scenario = report->scenario;
  if (!UsesSyncReplication(scenario)) return;
  std::set<std::string> rules = {report->rules};
  for (const NodeOverride& over : scenario.overrides) rules.insert(over.rules.value_or("gossamer"));
  for (const TimelineItem& item : scenario.timeline)
    rules.insert(item.pod.rules.value_or("gossamer"));
  rules.erase("gossamer");
  for (const std::string& name : rules) {
    report->warnings.push_back(name +
                               " has no sync-replication, but its simulated nodes use Gossamer's, "
                               "so this result does not apply to real ones");
  }
}

bool IsOfProgram(const Violation& violation) { return !InfoOf(violation.invariant).on_model(); }

std::string CrashReason(const Violation& violation) {
  return absl::StrCat("at ", violation.at.us, "us, ", violation.text);
}

// A crash or a hang fails a run by itself, and also through an expectation that covers it.
void DropRepeatedCrash(RunReport* report) {
  const auto first = std::ranges::find_if(report->violations, IsOfProgram);
  if (first == report->violations.end()) return;
  const bool reported = std::ranges::any_of(report->expectations, [&](const auto& result) {
    return result.reason.ends_with(first->text);
  });
  if (reported) std::erase(report->reasons, CrashReason(*first));
}

void AddRefusedStarts(RunReport* report) {
  if (report->result.clients == nullptr) return;
  for (const auto& [node, error] : report->result.clients->refused_starts)
    report->warnings.push_back(absl::StrCat("node ", node, " does not start: ", error));
}

// Real programs fail in ways that no expectation asks about.
void AddProgramWarnings(RunReport* report) {
  for (const ProgramFailure& exit : report->result.program_failures) {
    if (exit.exemption.empty()) continue;
    report->warnings.push_back(absl::StrCat("node ", exit.node.value, " ", exit.text));
  }
  for (const auto& step : report->steps) {
    if (!step.refusals.empty())
      report->warnings.push_back(absl::StrCat(step.text, " was refused: ", step.refusals.front()));
  }
}

// Says whether nothing happened that the invariant is about. That differs from cases that did
// happen, but could not be judged.
bool HadNoCase(const RunReport& report, const std::string& invariant) {
  const auto found = std::ranges::find(report.invariants, invariant, &InvariantVerdict::name);
  if (found == report.invariants.end()) return false;
  if (report.programs != nullptr && !InfoOf(found->invariant).on_binaries()) return false;
  return found->judged == 0 && found->exemptions.empty();
}

}  // namespace

RunCheck CheckRun(bool complete, const RunReport& report) {
  RunCheck check;
  std::vector<std::string> open;
  if (complete) open = OpenEnds(report);
  const auto& programs = report.result.programs;
  const bool needs_call = programs != nullptr && !programs->needed_call.empty();
  if (needs_call) {
    open.push_back("a server has failed just after a call that is not simulated: " +
                   programs->needed_call);
  }
  if (const uint64_t mismatches = report.result.codec_mismatches; mismatches > 0) {
    check.reasons.push_back(absl::StrCat("the codec changed ", mismatches, " messages"));
  }
  for (const Violation& violation : report.violations) {
    if (!IsOfProgram(violation)) continue;
    check.reasons.push_back(CrashReason(violation));
  }
  if (complete && DemandsRecovery(report.scenario)) {
    const Outcome outcome = OutcomeOf(report);
    for (const IncidentTimes& incident : report.incidents) {
      const std::string missing = MissingText(incident, outcome);
      if (missing.empty()) continue;
      const std::string too_short = TooShortText(report.scenario, incident.at - Instant{});
      if (too_short.empty()) {
        check.reasons.push_back(missing);
      } else {
        open.push_back(absl::StrCat(TitleOf(incident), ": ", too_short));
      }
    }
  }
  if (!check.reasons.empty()) {
    check.verdict = Verdict::kFail;
  } else if (!complete || !open.empty()) {
    check.verdict = Verdict::kInconclusive;
  }
  check.reasons.insert(check.reasons.end(), open.begin(), open.end());
  if (!complete && !needs_call) {
    check.reasons.push_back(
        absl::StrCat("the run ended early: ", ToAbsl(NameOf(report.result.end))));
  }
  return check;
}

bool IsComplete(const RunReport& report) {
  return (report.result.end == RunEnd::kDuration || report.result.end == RunEnd::kSettled) &&
         report.result.ended_at - Instant{} >= report.scenario.duration;
}

RunCheck CheckRun(const RunReport& report) { return CheckRun(IsComplete(report), report); }

void DecideVerdict(bool complete, RunReport* report) {
  const RunCheck check = CheckRun(complete, *report);
  bool failed = check.verdict == Verdict::kFail;
  bool undecided = check.verdict == Verdict::kInconclusive;
  const bool any_passed =
      std::ranges::count(report->expectations, Verdict::kPass, &ExpectationResult::verdict) > 0;
  std::vector<std::string> unjudged;
  for (const ExpectationResult& result : report->expectations) {
    if (result.verdict == Verdict::kPass) continue;
    // An invariant may be named as a guard against something that does not happen in every run.
    const Expectation& expected = report->scenario.expect[result.index];
    if (complete && any_passed && expected.kind == ExpectKind::kInvariant &&
        result.verdict == Verdict::kInconclusive && HadNoCase(*report, expected.name)) {
      unjudged.push_back(DescribeResult(expected, result.reason));
      continue;
    }
    (result.verdict == Verdict::kFail ? failed : undecided) = true;
    // What the early end left open needs no line each.
    if (!complete && result.verdict == Verdict::kInconclusive) continue;
    report->reasons.push_back(DescribeResult(expected, result.reason));
    if (result.over_default)
      report->reasons.push_back(kAcceptHint +
                                AcceptingExpectation(expected.name, *result.over_default));
  }
  report->reasons.insert(report->reasons.end(), check.reasons.begin(), check.reasons.end());
  DropRepeatedCrash(report);
  report->verdict = failed ? Verdict::kFail : undecided ? Verdict::kInconclusive : Verdict::kPass;
  if (report->programs != nullptr) {
    AddProgramWarnings(report);
  } else {
    AddModelWarnings(report);
    AddRefusedStarts(report);
  }
  if (failed) return;
  for (const std::string& problem : ProblemsOf(OutcomeOf(*report))) {
    const auto says = [&](const std::string& r) { return r.find(problem) != std::string::npos; };
    if (std::ranges::none_of(report->reasons, says) &&
        std::ranges::none_of(report->warnings, says)) {
      report->warnings.push_back(problem);
    }
  }
  report->warnings.insert(report->warnings.end(), unjudged.begin(), unjudged.end());
}

void SortByNumber(std::vector<IncidentTimes>* incidents) {
  std::sort(incidents->begin(), incidents->end(),
            [](const IncidentTimes& a, const IncidentTimes& b) { return a.number < b.number; });
}

std::span<const RunReport> TakeFile(std::span<const RunReport>* runs) {
  const std::string& file = runs->front().scenario.file;
  size_t count = 1;
  while (count < runs->size() && (*runs)[count].scenario.file == file) ++count;
  const std::span<const RunReport> taken = runs->first(count);
  *runs = runs->subspan(count);
  return taken;
}

std::string DigestText(const Digest& digest) {
  return absl::StrFormat("%016x%016x", digest.high(), digest.low());
}

std::string CpuText(const CpuSpec& cpu) {
  std::string text = cpu.preset;
  if (cpu.preset == "none") return text;
  if (cpu.scale_percent != 100) absl::StrAppend(&text, " x", cpu.scale_percent, " %");
  if (cpu.memory_scale_percent != 100) {
    absl::StrAppend(&text, ", memory x", cpu.memory_scale_percent, " %");
  }
  if (cpu.cores_per_machine != 0) {
    absl::StrAppend(&text, ", ", cpu.nodes_per_machine, " nodes on ", cpu.cores_per_machine,
                    " cores", cpu.shared_cache ? "" : " that share no cache");
  }
  if (cpu.background.value != 0) {
    absl::StrAppend(&text, ", others take ", cpu.background.value / 10'000, " %");
  }
  return text;
}

std::string NodesText(const RunReport& report) {
  return (report.programs != nullptr ? "binary " : "rules ") + RulesText(report);
}

std::string RulesText(const RunReport& report) {
  if (report.programs != nullptr) return report.programs->Text();
  std::string text = report.rules;
  for (const Bug bug : report.bugs) absl::StrAppend(&text, "+", ToAbsl(InfoOf(bug).name));
  return text;
}

std::string ExemptionsText(const Exemptions& exemptions) {
  std::string text;
  for (const auto& [reason, count] : exemptions) {
    absl::StrAppend(&text, text.empty() ? "" : ", ", CountText(count), " (", reason, ")");
  }
  return text;
}

std::string QuorumText(const IncidentTimes& incident) {
  if (incident.voters == 0 || incident.has_quorum()) return {};
  return absl::StrCat(incident.voters_left, " of ", incident.voters, " voting primaries are left, ",
                      incident.quorum(), " are needed");
}

std::string ProgressText(const Progress& progress) {
  const std::string slots = Plural(progress.moved_slots, "slot");
  const std::string so_far = progress.moved_slots == 0 ? "" : ", with " + slots + " moved";
  if (!progress.took) return "not finished" + so_far;
  const std::string time = SecondsText(*progress.took) + " s";
  if (progress.gave_up) return "gave up after " + time + so_far;
  return progress.moved_slots == 0 ? "finished in " + time : "moved " + slots + " in " + time;
}

std::string RollingText(const RollingRestart& restart) {
  std::string text =
      absl::StrCat(restart.restarted, " of ", restart.nodes, " nodes were restarted");
  if (restart.took) absl::StrAppend(&text, " in ", SecondsText(*restart.took), " s");
  if (!restart.took && restart.nodes > 0 && restart.restarted == restart.nodes) {
    text += ", but the last one is not ready";
  }
  if (restart.longest_pause == Duration{}) return text + "; writes did not pause";
  return absl::StrCat(text, "; writes to a shard paused for at most ",
                      SecondsText(restart.longest_pause), " s at a time, ",
                      SecondsText(restart.total_pause), " s in all");
}

}  // namespace gossamer::sim
